/* The lines that speak of leaders and elections.  They are all that can be shown of logs that no
 * rules understand. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "logs/read/fact.h"
#include "logs/read/line.h"
#include "logs/read/list.h"
#include "logs/read/string_pool.h"

struct log_input;
struct log_system;

struct mention {
    const struct log_input *input;
    size_t origin; /* its index in the input */
    uint64_t line_no;
    size_t number;      /* in the order of reading */
    int64_t at_us;      /* of its stamp or the last before it; TIME_NEVER: there is none */
    const char *writer; /* the host or container that it names, or "" */
    const char *text;   /* without its prefix and stamp */
    /* Of a line without a time, the cause or step that it shows; otherwise its rule is NULL.  It
     * has no text. */
    struct fact cause;
};

/* Zeroed, it is empty. */
struct mentions {
    LIST(struct mention) lines;
    struct pool texts;
    uint64_t total;                     /* also those for which there was no space */
    const struct log_system *misreader; /* one whose rules have met a `foreign` line, or NULL */
    bool is_closed;                     /* the logs are understood, so none is kept */
};

/* Keeps the line if it has a word such as "leader" or "quorum", or a cause.  `mention` says where
 * and when it was written.  Returns false if memory runs out. */
bool mentions_add(struct mentions *self, const struct log_line *line, struct mention mention);

/* Has the line such a word, or one that warns?  Then writes its message to `out`, which has
 * FACT_TEXT_BYTES. */
bool mentions_may_matter(const struct log_line *line, char *out);

/* Sorts them by time.  Those without a time come last. */
void mentions_sort(struct mentions *self);

/* Frees them all. */
void mentions_close(struct mentions *self);
