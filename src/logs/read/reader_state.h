/* What a reader and its inputs consist of.  The bytes of a log pass through
 *
 *     files.c -> layout.c -> input.c -> line.c, timestamp.c, matcher.c -> builder.c
 *
 * and reader.c, which owns all inputs, assembles `struct facts` from them. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "logs/read/builder.h"
#include "logs/read/excerpts.h"
#include "logs/read/fact.h"
#include "logs/read/line.h"
#include "logs/read/list.h"
#include "logs/read/mentions.h"
#include "logs/read/string_pool.h"
#include "logs/read/timestamp.h"

/* One of the processes whose lines are in an input. */
struct origin {
    const char *part, *source; /* as in `struct log_line`; interned */
    size_t part_length, source_length;
    bool has_labels; /* as in `struct log_line` */
    bool has_facts;
    int64_t grain_us;      /* the precision of its first line's only stamp, or 0 */
    uint32_t excerpt, pid; /* as in `struct excerpts` */
    bool is_sentinel;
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
    const char *path;
    int64_t written_us; /* when the file last changed; 0: it is a stream */
    dev_t device;       /* with `inode`, identifies the file; else 0 */
    ino_t inode;
    LIST(struct origin) origins;
    size_t last;           /* the origin of the previous line */
    const char *tail_file; /* the file in tail's last header */
    struct excerpts excerpts;
    LIST(char) partial;         /* an unfinished line */
    bool partial_is_cut;        /* … which was truncated */
    struct split_line split[2]; /* of stdout and of stderr */
    int64_t first_us;           /* of its first line with a stamp */
    uint64_t line_no, lines, unstamped, damaged;
    uint64_t pasted_line_no;     /* of the last line that needed a thorough reading */
    bool is_export;              /* some line has had `is_exported` */
    bool was_doubtful;           /* `is_doubtful` of the last line with a stamp */
    struct stamp lone_stamp;     /* one on a line of its own, for the lines after it … */
    bool has_lone_stamp;         /* … until one of them has its own */
    LIST(struct sample) samples; /* the first few stamped lines, then ever fewer */
    bool has_nul, has_escape;    /* among its bytes so far; if not, no line is searched for one */
    bool has_facts;
    bool is_broken;      /* it is an archive that could not be unpacked to its end */
    bool needs_facts;    /* not named like a log, so it only counts if it has facts */
    const char *refusal; /* why it is not a log, to follow its name in a message; or NULL */
    bool ended;
};

struct log_reader {
    struct matcher *matcher;
    struct line_buffers *buffers;
    struct pool pool;
    LIST(struct log_input *) inputs;
    size_t origin_count, fact_count; /* of all inputs */
    struct mentions mentions;
    LIST(struct notable_line) notable;
    LIST(struct fact) matches;  /* of the current line */
    LIST(struct slice) matched; /* the part of the line that each has matched */
    /* The result of log_reader_finish(). */
    struct facts facts;
    LIST(struct log) logs;
    LIST(const char *) skipped;
};
