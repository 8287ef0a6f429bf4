/* What the user has done, as the lines of --do.  keys/link.c puts them into a link, and seek.c
 * plays them back:
 *
 *     1.2s kill A; 3s heal A B; heal A C; 4s press Enter; 9s back 2.5s; kill B
 *
 * A line with a time lets the ring run until then; one without is of the same instant.  The lines
 * call the same functions as the keys did, so a simulated run comes out the same. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/reader.h"
#include "base/text.h"
#include "scenario/scenario.h"

struct dashboard;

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
/* Forgets what was noted after the first `length` bytes. */
void actions_truncate(struct dashboard *d, size_t length);

/* ---- writing and reading single lines ---- */

/* Adds a line to *out, with the separator and escapes that it needs. */
void actions_add(struct text *out, const char *line);
/* Adds the lines that go to the moment that is shown. */
void actions_add_now(const struct dashboard *d, struct text *out);
/* Adds a line that opens or closes the second world, unless that is sure to be as the run began. */
void actions_add_world(const struct dashboard *d, struct text *out);
/* A time as the lines have it: "1.25s". */
struct short_text actions_time(int64_t t_us);
/* Adds the moment just after an event to the last line; nothing if the event is forgotten. */
void actions_add_event(const struct dashboard *d, size_t number, struct text *out);
/* Reads "2.5s" or "2.5s -3" at the end of a line: a time, and the number of events up to it.
 * False: the reader has failed. */
bool actions_read_moment(const struct dashboard *d, struct reader *in, int64_t *t_us,
                         size_t *count);
/* Reads what actions_add_event() wrote.  False: the reader has failed. */
bool actions_read_event(const struct dashboard *d, struct reader *in, size_t *number);
