/* tui/model/link.h - a moment of a run as a command line, which in a browser is a link.
 *
 * actions.c notes what the user does as the lines of --do, and seek.c plays them back:
 *
 *     1.2s kill A; 3s heal A B; heal A C; 4s press Enter; 9s back 2.5s; kill B
 *
 * A line with a time lets the ring run until then; one without is of the same instant.  The lines
 * call the same functions as the keys did, so a simulated run comes out the same.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "base/reader.h"
#include "base/text.h"
#include "scenario/scenario.h"

struct dashboard;

/* ==== Noting actions and writing links (actions.c) */

enum { ACTION_BYTES = 600, ACTIONS_BYTES = 1 << 15 }; /* one line; about 1500 keys */

struct actions {
    char bytes[ACTIONS_BYTES];
    struct text text;         /* in `bytes` */
    size_t before_detour;     /* its length when the lesson was left */
    char world[BESIDE_BYTES]; /* the second world when the run began; "": none */
    bool looked;              /* a line may have changed the page or the second world */
    bool borrowed;            /* all came from --do: no key has been pressed */
};

/* Starts the list, once the second world is open. */
void actions_begin(struct dashboard *d);
/* Adds what is about to be done at the moment that is shown. */
void actions_note(struct dashboard *d, const char *line);
/* Adds the page and the second world, which a lesson is about to adopt. */
void actions_note_look(struct dashboard *d);
void actions_truncate(struct dashboard *d, size_t length);

/* For pages that write lines into a link: a line; the lines that go to what is shown; "1.25s"; and
 * at the end of a line the moment just after an event, which actions_read_event() reads. */
void actions_add(struct text *out, const char *line);
void actions_add_now(const struct dashboard *d, struct text *out);
struct short_text actions_time(int64_t t_us);
void actions_add_event(const struct dashboard *d, size_t number, struct text *out);
bool actions_read_event(const struct dashboard *d, struct reader *in, size_t *number);

/* The arguments of `ringleader tui` that show this moment.  Returns NULL, or why there are none. */
const char *link_write(const struct dashboard *d, struct text *out);
/* Hands them to the browser.  False: this is not a browser, or there are none; no answer. */
bool link_to_page(const struct dashboard *d);
/* `:link`.  In a terminal, link_print() prints the last one when the program ends. */
void key_link(struct dashboard *d);
void link_print(FILE *out);
/* For --mark, "1-3fa2": a version, and a digest of the run and of the moment that is shown. */
struct short_text link_mark(const struct dashboard *d);

/* ==== Playing them back (seek.c) */

struct seek {
    bool active;      /* on the way to the moment of --do and --at */
    const char *rest; /* of --do */
    char end;         /* of each of its lines */
    int lines;        /* done so far */
    bool timed;       /* the next line waits for to_us */
    int64_t to_us;
};

/* Applies --view and --node, or sets out for the moment that the command line names. */
void seek_begin(struct dashboard *d);
/* Goes on for one turn of the loop.  Requires: active. */
void seek_continue(struct dashboard *d);
/* Shows the past at this time, after so many events. */
void look_back(struct dashboard *d, int64_t t_us, size_t count);
/* Ends it where it is. */
void seek_stop(struct dashboard *d, bool pause);
