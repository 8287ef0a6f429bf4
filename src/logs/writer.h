/* logs/writer.h - the lines of one writer in one file, put in order and boiled down to `struct
 * log`.
 *
 * Lines wait in a short queue, in which their neighbours can be seen.  What leaves it is sorted,
 * folded and joined to spans.
 */
#ifndef LOGS_WRITER_H
#define LOGS_WRITER_H

#include "logs.h"

/* A fact with its text, while it waits. */
struct waiting_fact {
    struct fact fact;
    char text[FACT_TEXT_BYTES];
};

/* A line that waits. */
struct mark {
    struct span at;
    uint64_t hash;         /* of its text and a fine stamp; 0: it has none */
    int64_t order_us;      /* what it is sorted by */
    uint32_t number;       /* … and then by this: its place in the queue */
    uint32_t first, facts; /* its waiting facts */
    bool stamped;
    bool late; /* a later stamp came before it */
};

/* A fact that later ones may be folded into. */
struct fold {
    size_t fact;    /* its index */
    int64_t gap_us; /* from the last like it that is not folded into it; -1: there is none */
};
enum { FOLDS_MAX = 64 };

/* What becomes one `struct log`. */
struct stretch {
    LIST(struct fact) facts;
    LIST(struct span) spans;
    size_t spans_most;  /* at so many the short pauses are forgotten; 0: not yet set */
    bool late;          /* some fact came too late to be sorted in */
    uint64_t last_hash; /* of its last mark that has one */
    bool echoes;        /* it has that line of the stretch before it, too */
    struct fold folds[FOLDS_MAX];
    int fold_count;
};

/* Which way the stamps of a file go, from each line of a writer to its next. */
struct direction {
    uint64_t forward, back;
    bool decided, newest_first;
};

/* All 0: it has written nothing.  While a file is newest first, all its times are negated. */
struct writer {
    LIST(struct mark) marks;
    LIST(struct waiting_fact) waiting;
    size_t mirrored; /* so many marks have been negated, if that is due */
    LIST(struct stretch) stretches;
    bool stamped;       /* some line had a time … */
    struct span newest; /* … and the last one this, never negated */
    bool settled;       /* some such line has left the queue … */
    struct span last;   /* … and the last one had this time */
    int64_t high_us;    /* the latest of this stretch */
};

/* Every function that answers false had no memory. */

/* A line's facts come first, then the line; `at` is NULL if it has no time.
 *   texts  for the facts that are kept */
struct waiting_fact *writer_fact(struct writer *self); /* to be filled in; NULL */
bool writer_line(struct writer *self, struct piece text, const struct span *at, size_t facts,
                 struct direction *direction, struct pool *texts);
/* Empties the queue: the file is at its end. */
bool writer_flush(struct writer *self, struct direction *direction, struct pool *texts);
/* Adds to the times of all lines so far. */
void writer_move(struct writer *self, int64_t by_us, const struct direction *direction);
/* Makes `out` one with the same lines.  It needs writer_free() either way. */
bool writer_copy(struct writer *out, const struct writer *self);
/* Of a flushed writer: gives away facts and spans of its stretch `index`, oldest first. */
void writer_give(struct writer *self, size_t index, const struct direction *direction,
                 struct log *out);
void writer_free(struct writer *self);

/* ---- of src/logs/stretch.c, for the writer ---- */

bool stretch_add_span(struct stretch *self, struct span at);
/* `fact` has its time; its text is copied if it is kept. */
bool stretch_add_fact(struct stretch *self, const struct fact *fact, struct pool *texts);
/* Is that very line among its newest facts? */
bool stretch_has_fact(const struct stretch *self, const struct fact *fact);

/* ---- and for the reader ---- */

/* If `later` begins within `earlier` and repeats its lines, it is cut to what follows them; that
 * may leave it without a span. */
void stretch_cut_overlap(const struct log *earlier, struct log *later);

#endif
