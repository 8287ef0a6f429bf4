/* tui/lesson.h - keeps the screen and the page of a lesson together.
 *
 * A lesson is any scenario that says something.  What its reader does to the ring, and the page
 * does not ask for, happens on a branch: a detour, while the lesson's own ring stands still.  Enter
 * returns from there, as from the past or another page, before it does anything else.  So no page
 * tells of a ring that is not on the screen.
 */
#ifndef TUI_LESSON_H
#define TUI_LESSON_H

#include "tui/draw/draw.h"
#include "run.h"

struct dashboard;
struct page;

struct lesson {
    const struct scenario_line *page; /* the first line of the page that was seen last; NULL */
    bool keyed;                       /* a key that the page asks for is at work */
    bool holds;                       /* the page has stopped the clock */
    bool differs;                     /* there could be no detour: its own ring was changed */
    struct node_set asked;            /* to whom the reader has still to do something */
    struct {                          /* the screen as the lesson has it */
        const struct page *page;
        bool past, paused, two_worlds;
        struct settings beside;
        char differs[EVENT_TEXT_BYTES]; /* beside_say() of that */
    } look;
    struct {
        int home, branches; /* the lesson's own branch, and how many there were; 0: no detour */
        struct command first;
        bool keyed; /* that was given by a key which the page asks for, in the past */
    } detour;
};

/* Is there a page of a scenario to be read, or something to be done? */
bool is_reading(const struct dashboard *d);
/* After all that may have turned a page: the clock, the selected node and the screen follow it. */
void lesson_follow(struct dashboard *d);
/* The clock's speed at most; SPEED_MAX_PERMILLE: the page does not care. */
uint32_t lesson_permille(const struct dashboard *d);
/* The reader is about to give these commands; a detour begins if need be.  False: they cannot be
 * given, and the answer says why. */
bool lesson_before_act(struct dashboard *d, const struct command *commands, int count);

/* A key was pressed.  True: the lesson takes it, and *code is what is still to be done: the key
 * that the page asks for, also in the place of Enter, or CODE_NONE.  lesson_keyed() follows that.
 */
bool lesson_key(struct dashboard *d, int *code);
/* The same of a key that is known to be for the scenario: Enter returns from nowhere. */
bool lesson_takes(struct dashboard *d, int *code);
void lesson_keyed(struct dashboard *d);
/* How the screen differs from the lesson's, and what Enter does then.  False: it does not. */
bool lesson_say_astray(const struct dashboard *d, struct text *out);
/* The second world has failed and is about to be closed: if it is the lesson's, that goes on
 * without it. */
void lesson_lose_world(struct dashboard *d);
/* The answer to a key that would move a clock which the page holds. */
void lesson_refuse_clock(struct dashboard *d);

/* A heading, the text, and what is waited for; the same for all pages of up to three lines, so that
 * nothing above moves.  0: there is nothing to read. */
int reader_rows(const struct dashboard *d);
/* Draws text and choices into rect, unless cells is NULL.  Returns the rows that they need. */
int lesson_words(const struct dashboard *d, const struct player_page *page, struct cells *cells,
                 struct rect rect, enum style style);

#endif
