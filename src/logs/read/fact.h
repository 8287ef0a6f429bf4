/* What reading leaves of the logs.  A fact is one of the few lines that match a rule.  Of all other
 * lines only their number is kept, and when they were written.
 *
 * Times are microseconds since 1970 on the writer's clock: UTC if the stamp has a zone, else the
 * wall time counted as UTC. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/time.h"
#include "logs/read/rules.h"

/* Both ends are inclusive. */
struct span {
    int64_t from_us, to_us;
};

/* A growable array, for the macros of list.h. */
typedef struct {
    struct span *data;
    size_t count, capacity;
} span_list;

/* The time halfway between the ends of a span.  Both ends must be finite. */
static inline int64_t span_middle(struct span span) {
    return span.from_us + (span.to_us - span.from_us) / 2;
}

/* Both ends must be finite. */
static inline int64_t span_length_us(struct span span) {
    return span.to_us - span.from_us;
}

/* A span of no length: a time that is known exactly. */
static inline struct span span_at(int64_t t_us) {
    return (struct span){ t_us, t_us };
}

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

static inline bool fact_names_equal(const struct fact_names *a, const struct fact_names *b) {
    return a->me == b->me && a->who == b->who && a->as == b->as && a->group == b->group &&
           a->key == b->key;
}

/* A line that matches a rule. */
struct fact {
    struct span at; /* when it was written: within the precision of its stamp, narrowed by the
                       lines around it */
    const struct log_rule *rule;
    const struct fact_names *names;
    uint32_t term;   /* {term}, {hex}; FACT_NO_TERM */
    uint32_t count;  /* {count}; 0 */
    int64_t long_us; /* {long}, {ms}, {s}; -1 */
    /* Equal lines repeated at a steady pace are folded into one fact. */
    int64_t last_us;  /* of the last of them; at.from_us if there is one */
    uint32_t times;   /* 1 or more */
    const char *text; /* a readable excerpt of its line that includes the match */
    uint64_t line_no;
};

/* What one process wrote into one file, between backward jumps of its clock. */
struct log {
    const char *path;   /* as it was given or found; "stdin" */
    const char *stem;   /* the part of the path that distinguishes it from the others */
    const char *source; /* who wrote it, if the lines say so (syslog's host, `redis-1 | `); "" */
    bool is_paste; /* its stem would fit any member, so its file may have the lines of several */
    uint32_t excerpt, pid; /* as in `struct excerpts` */
    bool resumes;          /* it continues the previous log in the list, after the stamps went back:
                              the clock jumped, or files were concatenated */
    bool echoes;           /* … and it repeats that log's last line, so they were concatenated */
    bool zoned, dated;     /* its stamps have a zone; a year (else guessed from the file) */
    bool lacks_days;       /* they are times of day without a date */
    int32_t zone_s;        /* east of UTC, if zoned */
    bool newest_first;     /* in the file; here everything is oldest first */
    struct fact *facts;    /* of all systems, in the order in which they happened */
    size_t fact_count;
    /* When it has lines, oldest first; at least one span.  The gaps are half a second or longer.
     * In a long log, short gaps far from any fact are dropped. */
    struct span *spans;
    size_t span_count;
};

/* Logs of no more lines than this are an excerpt, of which every line is worth telling. */
enum { EXCERPT_LINES_MAX = 60 };

/* In a longer file, a time that goes back is rather a clock's than another member's. */
enum { PASTE_LINES_MAX = 400 };

enum { UNEXPLAINED_RULES_MAX = 6 };

/* A line of an excerpt that warns or speaks of an election.  It is unexplained unless one of its
 * rules counts for the system that is chosen. */
struct unexplained {
    const char *path;
    uint64_t line_no;
    const char *text;                                    /* without its prefix and stamp */
    const struct log_rule *rules[UNEXPLAINED_RULES_MAX]; /* that match it; NULL after the last */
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
    const struct unexplained *unexplained; /* complete only for an excerpt */
    size_t unexplained_count;
};
