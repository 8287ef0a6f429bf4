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
struct quote {
    struct span at;   /* as wide as its stamp is coarse; without one, that of the line before it */
    uint64_t number;  /* in its file, from 1 */
    const char *text; /* a readable part of it, without passwords */
};

/* A line that matches a rule. */
struct fact {
    struct quote line;
    const struct log_rule *rule;
    struct fact_names names;
    int64_t long_us;        /* {long}, {ms}, {s}; -1 */
    int64_t position;       /* orders the lines of one file, from its oldest end */
    uint32_t term;          /* {term}, {hex}; FACT_NO_TERM */
    uint32_t count;         /* {count}; 0 */
    uint32_t times;         /* 1, plus the equal lines next to it that were only counted */
    uint32_t steps_back;    /* how often the stamps of its log have run backwards before it */
    uint32_t steps_forward; /* what that is made from if the file has its newest line first */
};

/* Two lines in a row whose stamps run backwards. */
struct log_step {
    struct quote before, after;
};

static inline int64_t log_step_us(const struct log_step *step) {
    return step->before.at.from_us - step->after.at.from_us;
}

/* What one process wrote into one file.  Its names are interned. */
struct log {
    const char *path;   /* as it was given or found; "stdin" */
    const char *stem;   /* the part of the path that distinguishes it from the others */
    const char *source; /* who wrote it, if the lines say so (syslog's host, `redis-1 | `); "" */
    bool is_paste; /* its stem would fit any member, so its file may have the lines of several */
    uint32_t excerpt, pid;    /* as in `struct excerpts` */
    uint32_t file;            /* the index of its file; rotated parts are in order */
    bool follows_hole;        /* the rotated part before it is missing */
    bool zoned, dated;        /* its stamps have a zone; a year (else guessed from the file) */
    bool lacks_days;          /* they are times of day without a date */
    int32_t zone_s;           /* east of UTC, if zoned */
    const struct fact *facts; /* of all systems, in the order of their positions */
    size_t fact_count;
    uint32_t steps_back;
    struct log_step largest_step; /* if there is any */
};

/* Logs of no more lines than this are an excerpt, of which every line is worth telling. */
enum { EXCERPT_LINES_MAX = 60 };

/* In a longer file, a time that goes back is rather a clock's than another member's. */
enum { PASTE_LINES_MAX = 400 };

/* A line of an excerpt that warns or speaks of an election, whether or not a rule knows it. */
struct notable_line {
    const char *path;
    uint64_t line_no;
    const char *text; /* without its prefix and stamp */
};

struct facts {
    struct log *logs; /* in the order of the operands; rotated parts oldest first */
    size_t log_count;
    uint64_t lines;             /* all that are not empty */
    uint64_t unstamped;         /* of these, without a time */
    uint64_t damaged;           /* of these, truncated, too long or not text */
    const char *const *skipped; /* files of a folder that are no logs */
    size_t skipped_count;
    const char *skipped_because; /* of the first of them, to follow its name in a sentence */
    size_t broken_count;         /* of archives that could not be unpacked to their end … */
    const char *broken_path;     /* … the first of them … */
    uint64_t broken_line_no;     /* … and its last line that could */
    const struct notable_line *notable; /* none unless the logs are an excerpt */
    size_t notable_count;
    const char *programs; /* as in `struct vocabulary` */
};
