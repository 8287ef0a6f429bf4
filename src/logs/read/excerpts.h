/* Notices where one excerpt of a paste ends and the next begins. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "logs/read/line.h"
#include "logs/read/timestamp.h"

/* The state of one input.  It starts zeroed, except for its first three fields. */
struct excerpts {
    const char *programs; /* as in `struct vocabulary` */
    bool is_paste;        /* its name is no member's, or it begins with a heading */
    bool is_log_file;   /* it is named as programs name their logs, which may begin with a banner */
    bool has_preface;   /* it begins with other text, which may be a heading of an unknown form */
    uint32_t number;    /* of the current excerpt, from 0 */
    uint32_t pid;       /* of the process that wrote the last line, if that says so; else 0 */
    bool is_sentinel;   /* that process has the mark of a sentinel */
    char heading[64];   /* the member that the heading of the current excerpt names, or "" */
    char announced[64]; /* the same for the next excerpt */
    bool output_follows; /* that heading is a command or a tool's, so the next line is of the log */
    bool is_output;      /* the current excerpt stands under such a heading */
    bool awaits_stamp;   /* the current excerpt has only lines without a stamp so far */
    bool has_banner;     /* a tool writes its headings, so no other text is one */
    uint64_t line_no;    /* of the last line with a stamp; 0: none */
    struct stamp stamp;  /* of that line */
    bool ascends;        /* the stamps up to it were in order */
};

/* Moves on to the excerpt to which a line without a stamp belongs. */
void excerpts_see_unstamped(struct excerpts *self, const struct log_line *line);

/* Takes note of a line that has no stamp and matches no rule. */
void excerpts_see_text(struct excerpts *self, const struct log_line *line);

/* Moves on to the excerpt to which a line belongs.  `stamp` is its outermost one. */
void excerpts_see_stamp(struct excerpts *self, const struct log_line *line,
                        const struct stamp *stamp, uint64_t line_no);
