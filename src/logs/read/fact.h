/* The result of reading logs.  A fact is a line that matches a rule.  For all other lines, only a
 * count and the backward timestamp jumps are recorded.
 *
 * Times are microseconds since 1970 on the writer's clock: UTC if the timestamp has a zone,
 * otherwise local time treated as UTC.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/time.h"
#include "logs/read/log_rules.h"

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

/* The names captured by the pattern fields {me} (the node that wrote the line), {who} (another
 * node), {as} (a second name of that node), {group} (the election) and {key}.  A name is "" if the
 * pattern has no such field, never NULL.  Names are interned and live as long as the facts. */
struct fact_names {
    /* {ip} and {port} are joined as "ip:port".  If the pattern has a {who}, the result goes into
     * `as`.  Otherwise it goes into `who`. */
    const char *me, *who, *as;
    const char *group, *key;
};

/* Returns true if both interned names are non-empty and different. */
static inline bool fact_names_differ(const char *a, const char *b) {
    return a != b && a[0] != '\0' && b[0] != '\0';
}

/* A log line quoted as evidence. */
struct log_quote {
    struct span at;   /* as wide as the timestamp's resolution */
    uint64_t line_no; /* starts at 1 */
    const char *text; /* an excerpt, without passwords */
};

/* The process that wrote a line, as far as the line says. */
struct log_process {
    const char *program; /* syslog's tag, interned; "" if the program wrote its id itself */
    uint32_t id;         /* 0 if unknown */
    char role;           /* the letter after the id in a log of Redis, or NUL */
    bool has_helpers;    /* other processes of the same server write to the log, too */
};

/* A line that matches a rule. */
struct fact {
    struct log_quote line;
    bool has_time; /* if false, `line.at` is from a nearby line and is used only for sorting */
    const struct log_rule *rule;
    struct fact_names names;
    struct log_process process;
    int64_t duration_us;     /* from the field {long}, {ms} or {s}; -1 if absent */
    int64_t position;        /* order within the file, oldest line first */
    uint32_t term;           /* {term} or {hex}; FACT_NO_TERM if absent */
    uint32_t count;          /* {count}; 0 if absent */
    uint32_t occurrences;    /* 1 plus the repetitions merged into this fact */
    uint32_t backward_jumps; /* backward timestamp jumps in the log before this line */
    uint32_t forward_jumps;  /* used to compute backward_jumps if the file is newest first */
};

/* Compares the peer, group and key that the descriptions of two problems mention.  Both facts must
 * have the same description.  The order is arbitrary but stable. */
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

/* Two consecutive lines between which the timestamps jump backwards. */
struct time_jump {
    struct log_quote before, after;
};

static inline int64_t time_jump_us(const struct time_jump *jump) {
    return jump->before.at.from_us - jump->after.at.from_us;
}

/* The lines that one process wrote to one file.  The strings are interned. */
struct log {
    const char *path; /* as specified or found, or "stdin" */
    const char *stem; /* the part of the path that distinguishes it from the other paths */
    /* The writer named in the line prefix (syslog's host, `redis-1 | `), or "". */
    const char *source;
    const char *label;    /* see label.h; "" unless `source` is made from it */
    uint32_t file;        /* index of the file; rotated files are numbered oldest first */
    bool follows_gap;     /* the preceding file of a rotated log is missing */
    bool is_mixed;        /* a leader wrote on after another server had stated its role */
    uint64_t timed_lines; /* lines with a timestamp */
    bool has_time;        /* some line has a timestamp; if false, the next five fields are unset */
    struct span time_range;     /* earliest and latest timestamp */
    bool has_zone, has_year;    /* a missing year is guessed from the file's mtime */
    bool is_time_only;          /* the timestamps have no date */
    int32_t utc_offset_s;       /* east of UTC; valid if has_zone */
    const char *unknown_zone;   /* an abbreviation that does not determine the zone, or NULL */
    bool is_date_order_assumed; /* nothing shows whether 03/05 is in March or May */
    const struct fact *facts;   /* from the rules of all systems, sorted by position */
    size_t fact_count;
    uint32_t backward_jumps;
    struct time_jump largest_jump; /* valid if backward_jumps > 0 */
};

/* A file that may hold log lines which were not read. */
struct unread_file {
    const char *path;
    const char *reason;           /* follows the path in a message */
    const char *recovery_command; /* a shell command that may recover more, or "" */
};

struct facts {
    struct log *logs; /* in command-line order; the files of a rotated log oldest first */
    size_t log_count;
    uint64_t lines; /* non-empty lines */
    uint64_t lines_without_time;
    uint64_t damaged_lines;           /* lines that are truncated, too long or not text */
    const char *const *skipped_paths; /* files in a directory that are not logs */
    size_t skipped_count;
    const char *skip_reason; /* for the first skipped file; follows its name in a message */
    const char
        *not_utf8_path; /* with not_utf8_line_no, the first line that is not UTF-8, or NULL */
    uint64_t not_utf8_line_no;
    size_t rejected_count; /* the skipped files, and those of which nothing could be read */
    size_t broken_count;   /* archives that could not be fully decompressed */
    const struct unread_file *unread; /* a file may appear with several reasons */
    size_t unread_count;
};
