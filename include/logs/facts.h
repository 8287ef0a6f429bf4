/* logs/facts.h - log files, read: the few lines that mean something, and when each log was written
 * to.  All else is counted and forgotten.
 *
 * Times are microseconds since 1970 by the clock of whoever wrote the line: UTC if its stamp has a
 * zone, else the wall time as though it were UTC.
 */
#ifndef LOGS_FACTS_H
#define LOGS_FACTS_H

#include "logs/meaning.h"

/* Both ends belong to it. */
struct span {
    int64_t from_us, to_us;
};

#define FACT_NO_TERM UINT32_MAX
enum { FACT_TEXT_BYTES = 200 };

/* A line that a rule fits.  Strings are never NULL, "" where the pattern has no such field; equal
 * names are the same pointer.  They live as long as the facts. */
struct fact {
    struct span at; /* when it was written: a stamp of whole seconds leaves a second, less what the
                       lines around it tell; a line without a stamp lies between them */
    const struct log_rule *rule;
    const char *me, *who, *as; /* {ip} {port} is `who`, "ip:port"; beside {who} it is `as` */
    const char *group, *key;
    uint32_t term;   /* {term}, {hex}; FACT_NO_TERM */
    uint32_t count;  /* {count}; 0 */
    int64_t long_us; /* {long}, {ms}, {s}; -1 */
    /* Lines that say the same again and again, at a steady pace, are one fact. */
    uint32_t times;  /* 1 or more */
    int64_t last_us; /* of the last of them; at.from_us if there is one */
    uint64_t line_no;
    const char *text; /* the line for people: what fits of it, with the part that the rule fits */
};

/* What one writer has written into one file, while its clock did not go back. */
struct log {
    const char *path;   /* as it was given or found; "stdin"; of --follow the command */
    const char *stem;   /* the file's name up to its first dot, or what tells it from others */
    const char *source; /* who wrote it, if the lines say so (syslog's host, `redis-1 | `); "" */
    bool resumes;       /* the log before it in the list is of the same file and source, and between
                           them the stamps go back: a clock has jumped, or files were joined */
    bool echoes;        /* … and it has the last line of that one, too: they were joined */
    bool zoned, dated;  /* its stamps tell a zone; a year (else that is guessed from the file) */
    int32_t zone_s;     /* east of UTC, if zoned */
    bool newest_first;  /* so it was written; here all is oldest first */
    struct fact *facts; /* of all systems, in the order in which they happened */
    size_t fact_count;
    /* When it has lines, oldest first, at least one.  Between two spans it has none, for half a
     * second or more.  In a long log short pauses far from any fact are forgotten. */
    struct span *spans;
    size_t span_count;
};

struct facts {
    struct log *logs; /* in the order of the operands; rotated parts oldest first */
    size_t log_count;
    uint64_t lines;             /* all that are not empty */
    uint64_t unstamped;         /* of these, without a time */
    uint64_t damaged;           /* of these, cut in half, too long or no text */
    const char *const *skipped; /* files of a folder that are no logs */
    size_t skipped_count;
};

#endif
