/* logs/read/parsing.h - the stages from the bytes of log files to `struct facts`:
 *
 *     log_files.c -> log_input.c -> log_line.c, timestamp.c, log_rules.c -> log_builder.c
 *
 * log_reader.c owns them all and assembles the result.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "base/error.h"
#include "logs/facts.h"
#include "logs/read/string_pool.h"

/* ---- timestamp.c ----------------------------------------------------------------------------- */

enum stamp_form {
    STAMP_PLAIN,
    STAMP_SYSLOG, /* as written by syslog or journalctl: a host name may follow */
    STAMP_CLOCK,  /* a time of day alone */
};

struct stamp {
    enum stamp_form form;
    int year;         /* 0: not given */
    int month, day;   /* from 1; 0 with STAMP_CLOCK */
    int64_t day_us;   /* since midnight; an epoch time is all in here */
    int32_t grain_us; /* the value of its last digit, 1 to a million */
    bool zoned;
    int32_t zone_s; /* east of UTC */
};

/* Parses the stamp that starts exactly at `at`.  Returns its end, or NULL if there is none. */
const char *stamp_read(const char *at, struct stamp *out);
/* The same for an epoch time in s, ms, µs or ns, from 2001 on: "1709622489.25", "1.7096e+09". */
const char *stamp_read_count(const char *at, struct stamp *out);

/* What earlier lines have shown about year, date and zone.  Starts zeroed, except `written_us`. */
struct date_state {
    int64_t written_us; /* when the file was last written to, or now */
    bool begun, has_days, dated, zoned;
    int32_t zone_s;
    int64_t last_us; /* of the previous line */
    bool last_zoned;
    bool knows_local; /* in a log with both kinds, the zone of unzoned stamps is known */
    int32_t local_zone_s;
    int64_t unzoned_lead; /* lines without a zone minus lines with one */
};

enum { STAMPS_MAX = 4 };

/* The time of a line with 1 to STAMPS_MAX stamps, outermost first.  False: they do not give one.
 * *moved_us must be added to all earlier results: a year or zone has become known. */
bool stamps_resolve(struct date_state *self, const struct stamp *stamps, int count,
                    struct span *out, int64_t *moved_us);

/* The shift by whole years that brings a time closest to another. */
int64_t year_shift_us(int64_t time_us, int64_t near_us);

/* ---- log_line.c ------------------------------------------------------------------------------ */

enum {
    LOG_LINE_BYTES = 65536, /* longer lines are truncated */
    LOG_SLACK_BYTES = 32,   /* after a line's NUL, so it can be read eight bytes at a time */
};

struct record_buffers {
    char message[LOG_LINE_BYTES + LOG_SLACK_BYTES];
    char pairs[2 * LOG_LINE_BYTES + LOG_SLACK_BYTES];
};

/* Large, but only touched as far as lines are long. */
struct line_buffers {
    char line[LOG_LINE_BYTES + LOG_SLACK_BYTES];
    char wrapped[LOG_LINE_BYTES + LOG_SLACK_BYTES]; /* the line inside a record or RFC 5424 */
    char text[4 * LOG_LINE_BYTES];
    struct record_buffers record;
};

enum line_kind {
    LINE_MESSAGE,
    LINE_TAIL_HEADER, /* tail's `==> a.log <==`: the following lines belong to this `part` */
    LINE_REMARK,      /* journalctl's `-- Boot … --`, grep's `--` */
};

/* Points into the buffers; valid until the next line is read.  Absent pieces are empty. */
struct log_line {
    enum line_kind kind;
    struct piece part;               /* the file or container named by grep, tail or kubectl */
    struct piece source;             /* as in `struct log` */
    struct stamp stamps[STAMPS_MAX]; /* the outermost first */
    int stamp_count;
    struct piece text;  /* what patterns are matched against */
    size_t bar;         /* offset of the `|` that replaces the stamp; SIZE_MAX: none */
    struct piece plain; /* the original text, unless it is JSON */
    bool damaged;
    struct piece rest; /* another line that follows without a line break */
};

/* Copies a line (no NULs, at most LOG_LINE_BYTES) into the buffers, dropping colours, a byte order
 * mark and trailing blanks. */
struct piece line_load(struct line_buffers *buffers, struct piece bytes);
/* Parses a loaded line or a `rest` of it, which must not be empty. */
void line_read(struct line_buffers *buffers, struct piece line, struct log_line *out);

/* Where in `plain` another line starts in mid-word, or NULL.  Too slow to call for every line. */
const char *line_splice(const struct log_line *self);

/* A readable excerpt that includes `match`, of at most FACT_TEXT_BYTES with the NUL. */
void line_excerpt(const struct log_line *self, struct piece match, char *out);

/* ---- log_rules.c ----------------------------------------------------------------------------- */

/* The rules of all systems; log_reader_rules() adds to them. */
struct matcher *matcher_open(void); /* NULL: no memory */
void matcher_close(struct matcher *self);
/* Call before matching; afterwards no rules can be added.  False: no memory. */
bool matcher_compile(struct matcher *self);
/* Starts on the `text` of a parsed line. */
void matcher_begin(struct matcher *self, struct piece line);
/* The part of the line that the next rule matches, or NULL.  Per system only the first matching
 * rule counts, plus all that only declare something.  `same` counts as often as it matches. */
const struct piece *matcher_next(struct matcher *self);
/* The fact for that match, without time, line number and text.  False: no memory. */
bool matcher_fact(const struct matcher *self, struct pool *pool, struct fact *out);

/* Does the rule only state names or settings, rather than an event? */
static inline bool rule_only_declares(const struct log_rule *rule) {
    const uint32_t declaring =
        MEANS(NOTE) | MEANS(SAME) | MEANS(TIMEOUT) | MEANS(TIMES) | MEANS(WATCHER);
    return (rule->means & ~declaring) == 0 && rule->sends[0] == '\0' && rule->receives[0] == '\0';
}

/* ---- log_builder.c --------------------------------------------------------------------------- */

/* A fact in the queue, with its text. */
struct queued_fact {
    struct fact fact;
    char text[FACT_TEXT_BYTES];
};

/* Whether a file runs forward or backward in time, by counting steps between its lines. */
struct direction {
    uint64_t forward, back;
    bool decided, newest_first;
};

/* Zeroed, it is empty.  If the file is newest first, all times are negated until builder_take().
 * Its functions return false when memory runs out. */
struct builder {
    LIST(struct queued_line) lines;
    LIST(struct queued_fact) queued;
    size_t negated; /* how many queued lines are negated already */
    LIST(struct segment) segments;
    bool stamped;       /* a line with a time was added … */
    struct span newest; /* … and the last such time, never negated */
    bool settled;       /* such a line has left the queue … */
    struct span last;   /* … and the last such time */
    int64_t high_us;    /* the latest time in the current segment */
};

/* Adds a line whose facts the caller has appended to `queued`.  `at` is NULL if it has no time.
 * The texts of facts that are kept go into `texts`. */
bool builder_add(struct builder *self, struct piece text, const struct span *at, size_t facts,
                 struct direction *direction, struct pool *texts);
/* Empties the queue at the end of the file. */
bool builder_flush(struct builder *self, struct direction *direction, struct pool *texts);
/* Shifts the times of all lines so far. */
void builder_shift(struct builder *self, int64_t by_us, const struct direction *direction);
/* A deep copy.  It needs builder_free() even after a failure. */
bool builder_copy(struct builder *out, const struct builder *self);
/* After a flush: moves the facts and spans of a segment to `out`.  Segment 0 is the oldest. */
void builder_take(struct builder *self, size_t index, const struct direction *direction,
                  struct log *out);
void builder_free(struct builder *self);

/* If `later` starts within `earlier` and repeats its lines, removes those.  It may end up empty. */
void log_cut_overlap(const struct log *earlier, struct log *later);

/* ---- log_input.c, log_reader.c --------------------------------------------------------------- */

/* One of the processes whose lines are in an input. */
struct origin {
    const char *part, *source; /* as in `struct log_line`; interned */
    size_t part_length, source_length;
    struct date_state dates;
    struct builder builder;
};

/* A line kept to recognise copies of an input. */
struct sample {
    const char *text; /* interned */
    int64_t stamp_us; /* without the year, which may be guessed differently for a copy */
};

/* A line split by a container runtime, waiting for its last fragment. */
struct split_line {
    LIST(char) bytes;
    uint64_t line_no; /* of the first */
};

struct log_input {
    struct log_reader *reader;
    const char *path, *stem; /* stem: NULL unless it was given */
    int64_t written_us;      /* when the file last changed; 0: it is a stream */
    dev_t device;            /* with `inode`, identifies the file; else 0 */
    ino_t inode;
    LIST(struct origin) origins;
    size_t last;           /* the origin of the previous line */
    const char *tail_file; /* the file in tail's last header */
    struct direction direction;
    LIST(char) partial;         /* an unfinished line */
    bool overlong;              /* … which was truncated */
    struct split_line split[2]; /* of stdout and of stderr */
    int64_t first_us;           /* of its first line with a stamp */
    uint64_t line_no, lines, unstamped, damaged;
    LIST(struct sample) samples; /* the first few stamped lines, then ever fewer */
    bool has_facts;
    bool needs_facts;    /* not named like a log, so it only counts if it has facts */
    const char *refusal; /* why it is not a log, to follow its name in a message; or NULL */
    bool ended;
};

struct log_reader {
    struct matcher *matcher;
    struct line_buffers *buffers;
    struct pool pool;
    LIST(struct log_input *) inputs;
    /* The last result of log_reader_facts(). */
    struct facts facts;
    LIST(struct log) logs;
    LIST(const char *) skipped;
    struct pool texts; /* of facts that were still queued */
};

/* out[i] is the part of paths[i] that distinguishes it from the others; empty only if the path is.
 */
void stems_find(const char *const *paths, size_t count, struct piece *out);

static inline enum err logs_no_memory(struct err_info *info) {
    return err_say(info, ERR_NO_MEMORY, "%s", err_text(ERR_NO_MEMORY));
}
