/* What reading leaves of the logs.  A fact is one of the few lines that match a rule.  Of all other
 * lines only their number is kept, and where their stamps run backwards.
 *
 * Times are microseconds since 1970 on the writer's clock: UTC if the stamp has a zone, else the
 * wall time counted as UTC. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/time.h"
#include "logs/read/rules.h"

/* Both ends are inclusive. */
struct span {
    int64_t from_us, to_us;
};

/* Returns -1, 0 or 1 as `a` is less than, equal to or greater than `b`, for qsort(). */
static inline int compare(int64_t a, int64_t b) {
    return a < b ? -1 : a > b;
}

#define HOUR_US (3600 * US_PER_S)

#define FACT_NO_TERM UINT32_MAX

enum { FACT_TEXT_BYTES = 200 };

/* The names in a line.  They are never NULL, but "" if the pattern has no such field.  Equal names
 * are the same pointer.  They live as long as the facts. */
struct fact_names {
    const char *me, *who, *as; /* {ip} {port} is `who`, "ip:port"; beside {who} it is `as` */
    const char *group, *key;
};

/* Are both interned names given, and different? */
static inline bool fact_names_differ(const char *a, const char *b) {
    return a != b && a[0] != '\0' && b[0] != '\0';
}

/* A line as evidence. */
struct log_quote {
    struct span at;   /* as wide as its stamp is coarse */
    uint64_t number;  /* in its file, from 1 */
    const char *text; /* a readable part of it, without passwords */
};

/* A line that matches a rule. */
struct fact {
    struct log_quote line;
    bool has_time; /* else `line.at` is that of a stamp nearby, and serves only for sorting */
    const struct log_rule *rule;
    struct fact_names names;
    int64_t duration_us;     /* {long}, {ms}, {s}; -1 */
    int64_t position;        /* orders the lines of one file, from its oldest end */
    uint32_t term;           /* {term}, {hex}; FACT_NO_TERM */
    uint32_t count;          /* {count}; 0 */
    uint32_t occurrences;    /* 1, plus the equal lines next to it that were only counted */
    uint32_t backward_jumps; /* how often the stamps of its log have run backwards before it */
    uint32_t forward_jumps;  /* what that is made from if the file has its newest line first */
};

/* Compares what the sentences of two problems name besides the writer: a peer, a group or a key.
 * Both facts must have the same sentence.  The order is arbitrary but fixed. */
static inline int fact_compare_names(const struct fact *a, const struct fact *b) {
    const char *const fields[][3] = {
        { "{who}", a->names.who, b->names.who },
        { "{as}", a->names.as, b->names.as },
        { "{group}", a->names.group, b->names.group },
        { "{key}", a->names.key, b->names.key },
    };
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        if (fields[i][1] != fields[i][2] && rule_description_has(a->rule, fields[i][0]))
            return strcmp(fields[i][1], fields[i][2]);
    }

    return 0;
}

/* Two lines in a row whose stamps run backwards. */
struct time_jump {
    struct log_quote before, after;
};

static inline int64_t time_jump_us(const struct time_jump *step) {
    return step->before.at.from_us - step->after.at.from_us;
}

/* What one process wrote into one file.  Its names are interned. */
struct log {
    const char *path;   /* as it was given or found; "stdin" */
    const char *stem;   /* the part of the path that distinguishes it from the others */
    const char *source; /* who wrote it, if the lines say so (syslog's host, `redis-1 | `); "" */
    uint32_t file;      /* the index of its file; rotated parts are in order */
    bool follows_gap;   /* the rotated part before it is missing */
    bool has_time;      /* some line has a timestamp; else the next five fields say nothing */
    struct span time_range;   /* from its earliest to its latest timestamp */
    bool has_zone, has_year;  /* its stamps have a zone; a year (else guessed from the file) */
    bool is_time_only;        /* they are times of day without a date */
    int32_t zone_s;           /* east of UTC, if zoned */
    const struct fact *facts; /* of all systems, in the order of their positions */
    size_t fact_count;
    uint32_t backward_jumps;
    struct time_jump largest_jump; /* if there is any */
};

struct facts {
    struct log *logs; /* in the order of the operands; rotated parts oldest first */
    size_t log_count;
    uint64_t lines;              /* all that are not empty */
    uint64_t lines_without_time; /* of these, without a time */
    uint64_t damaged;            /* of these, truncated, too long or not text */
    const char *const *skipped;  /* files of a folder that are no logs */
    size_t skipped_count;
    const char *skip_reason; /* of the first of them, to follow its name in a sentence */
    size_t broken_count;     /* of archives that could not be unpacked to their end … */
    const char *broken_path; /* … the first of them … */
    uint64_t broken_line_no; /* … and its last line that could */
};
