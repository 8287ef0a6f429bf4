/* What a reader and its inputs consist of.  The bytes of a log pass through
 *
 *     files.c -> input.c -> line.c, timestamp.c, matcher.c -> builder.c
 *
 * and reader.c, which owns all inputs, assembles `struct facts` from them. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "logs/read/builder.h"
#include "logs/read/fact.h"
#include "logs/read/line.h"
#include "logs/read/list.h"
#include "logs/read/string_pool.h"
#include "logs/read/timestamp.h"

/* The lines of an input that have the same file and host in their prefix. */
struct origin {
    const char *file_label, *source; /* as in `struct log_line`; interned */
    size_t file_label_length, source_length;
    struct date_state dates;
    struct builder builder;
};

/* A line kept to recognise copies of an input. */
struct sample {
    const char *text;     /* interned */
    int64_t timestamp_us; /* without the year, which may be guessed differently for a copy */
};

/* A line split by a container runtime, waiting for its last fragment. */
struct split_line {
    LIST(char) bytes;
    uint64_t line_no; /* of the first */
};

struct log_input {
    struct log_reader *reader;
    const char *path;
    int64_t modified_us; /* when the file last changed; 0: it is a stream */
    dev_t device;        /* with `inode`, identifies the file; else 0 */
    ino_t inode;
    LIST(struct origin) origins;
    size_t last_origin;         /* the origin of the previous line */
    const char *tail_file;      /* the file in tail's last header */
    LIST(char) partial;         /* an unfinished line */
    bool partial_is_truncated;  /* … which was truncated */
    struct split_line split[2]; /* of stdout and of stderr */
    int64_t first_us;           /* of its first line with a stamp */
    uint64_t line_no, lines, lines_without_time, damaged;
    struct timestamp lone_timestamp; /* one on a line of its own, which heads the next line … */
    uint64_t lone_timestamp_line_no; /* … with this number; 0: none */
    LIST(struct sample) samples;     /* the first few stamped lines, then ever fewer */
    bool has_nul, has_escape; /* among its bytes so far; if not, no line is searched for one */
    bool has_facts;
    bool is_broken;        /* it is an archive that could not be unpacked to its end */
    bool needs_facts;      /* not named like a log, so it only counts if it has facts */
    const char *rejection; /* why it is not a log, to follow its name in a message; or NULL */
    bool has_ended;
};

struct log_reader {
    struct matcher *matcher;
    struct line_buffers *buffers;
    struct pool pool;
    LIST(struct log_input *) inputs;
    size_t origin_count, fact_count; /* of all inputs */
    LIST(struct fact) matches;       /* of the current line */
    LIST(struct slice) matched_text; /* the part of the line that each has matched */
    /* The result of log_reader_finish(). */
    struct facts facts;
    LIST(struct log) logs;
    LIST(const char *) skipped;
};
