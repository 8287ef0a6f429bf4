/* logs/line.h - one line of a log, taken apart: who wrote it, its stamps, and what it says. */
#ifndef LOGS_LINE_H
#define LOGS_LINE_H

#include "logs/record.h"

/* Large, and only touched as far as lines are long. */
struct line_room {
    char line[LOG_LINE_BYTES + LOG_SLACK_BYTES];
    char wrapped[LOG_LINE_BYTES + LOG_SLACK_BYTES]; /* the line that a record or RFC 5424 carries */
    char text[4 * LOG_LINE_BYTES];
    struct record_room record;
};

enum line_kind {
    LINE_SAYS,
    LINE_HEADS,  /* `==> a.log <==` of tail: the lines behind it are of this `part` */
    LINE_REMARK, /* `-- Boot … --` of journalctl, `--` of grep */
};

/* Its pieces are in the room, until the next line is read. */
struct log_line {
    enum line_kind kind;
    struct piece part;   /* the file or container that grep, tail or kubectl has it from; none */
    struct piece source; /* as in `struct log`; none */
    struct stamp stamps[STAMPS_MAX]; /* the outermost first */
    int stamp_count;
    struct piece text;  /* what patterns are looked for in, as sieve_sift() needs it */
    size_t bar;         /* where in it `|` stands for the stamp; SIZE_MAX: nowhere */
    struct piece plain; /* as it was written; none if it is JSON */
    bool damaged;
    struct piece rest; /* another line that stands behind it, with no line break between; none */
};

/* Copies a line without its end, NULs or more than LOG_LINE_BYTES into the room, and leaves out
 * colours, a byte order mark and blanks at its end. */
struct piece line_load(struct line_room *room, struct piece bytes);
/* `line` is what was loaded, or a `rest` of it; it is not empty. */
void line_read(struct line_room *room, struct piece line, struct log_line *out);

/* Where another line begins in the middle of a word of this one, which is then cut in half, as a
 * part of `plain`; NULL.  It is too slow to be asked of every line. */
const char *line_seam(const struct log_line *self);

/* The line for people, at most FACT_TEXT_BYTES with its NUL: with `fit`, a part of its text. */
void line_excerpt(const struct log_line *self, struct piece fit, char *out);

#endif
