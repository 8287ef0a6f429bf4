/* tui/deeds.h - what a person has done in this run, as the lines of --do; and doing it once more.
 *
 *     1.2s kill A; 3s heal A B; heal A C; 4s press Enter; 9s back 2.5s; kill B
 *
 * A line with a time lets the ring run until then, and looks at its present; one without is of the
 * same instant.  A line is a command or an `expect` of the scenario language, or a row of the table
 * in deeds_again.c.  All is done again by the functions that did it for the keys, so a simulated
 * run comes out the same, with its branches and its lesson.  Times are cluster time.
 */
#ifndef TUI_DEEDS_H
#define TUI_DEEDS_H

#include "run.h"

struct dashboard;

enum { DEED_BYTES = 600, DEEDS_BYTES = 1 << 15 }; /* one line; those of some 1500 keys */

struct deeds {
    char done[DEEDS_BYTES];
    size_t length;
    size_t before_detour;     /* `length` as it was when the lesson was left */
    bool cut;                 /* more was done than it holds */
    char world[BESIDE_BYTES]; /* that was beside the run when it began; "": none */
    bool looked;              /* one of them may have changed the page or the second world */
    bool borrowed;            /* all was somebody else's doing: no key has been pressed */
    struct {
        bool goes_on;     /* the command line's moment is not yet there */
        const char *rest; /* of --do; borrowed */
        char end;         /* of each of its lines */
        int lines;        /* that are done */
        bool timed;       /* the time of the next one is to_us */
        int64_t to_us;    /* where the clock is to stand */
    } again;
};

/* ---- noting them (tui/deeds.c) */

/* This is about to be done, at the moment that is shown. */
void deeds_note(struct dashboard *d, const char *word, const char *rest);
void deeds_note_commands(struct dashboard *d, const struct command *commands, int count);
/* The page and the second world, which a lesson is about to take for its own. */
void deeds_note_look(struct dashboard *d);
/* Forget all behind this length: it could not be done, or nothing is left of it. */
void deeds_take_back(struct dashboard *d, size_t length);

/* Adds `;` if need be, the present's time, and how to get from there to what is shown. */
void deeds_say_now(const struct dashboard *d, struct text *out);
/* Behind that, adds a line of the same instant: its word, and what follows it ("": nothing). */
void deeds_say(const char *word, const char *rest, struct text *out);
/* "1.204331s" */
void deeds_say_time(int64_t t_us, struct text *out);
/* The moment at t_us after `count` events: "2.5s", or "2.5s -3" without the last 3 of that time. */
void deeds_say_moment(const struct dashboard *d, int64_t t_us, size_t count, struct text *out);
/* The same for the moment after this event, behind a blank unless `out` is empty; and back. */
void deeds_say_event(const struct dashboard *d, size_t number, struct text *out);
bool deeds_read_event(const struct dashboard *d, struct reader *in, size_t *number);
/* The second world as --beside takes it; nothing if there is none. */
void deeds_say_world(const struct dashboard *d, struct text *out);
/* A line that opens or closes it, unless it is sure to be as the run began. */
void deeds_say_other_world(const struct dashboard *d, struct text *out);

/* ---- doing them again (tui/deeds_again.c) */

/* The screen is there: set out for what the command line names with --do, --at, --view, --node. */
void deeds_begin(struct dashboard *d);
/* On towards that, as far as one turn allows.  A line that cannot be done ends the way, and the
 * answer says why.  Requires: again.goes_on. */
void deeds_follow(struct dashboard *d);
/* The person does not wait: the clock stands where it is. */
void deeds_interrupt(struct dashboard *d);

#endif
