/* Internal state of the log reader and its inputs.  The bytes of a log pass through
 *
 *     stream.c -> files.c -> input.c -> line.c, record.c, timestamp.c, date_state.c, matcher.c ->
 * builder.c
 *
 * and log_reader.c, which owns all inputs, assembles `struct facts` from them.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "logs/read/builder.h"
#include "logs/read/date_state.h"
#include "logs/read/fact.h"
#include "logs/read/line.h"
#include "logs/read/list.h"
#include "logs/read/string_pool.h"
#include "logs/read/time_options.h"
#include "logs/read/timestamp.h"

/* One process that wrote to an input: the lines with the same file, host and label in their prefix.
 */
struct origin {
    const char *file_label, *source, *label; /* as in `struct log_line`; interned */
    size_t file_label_length, source_length, label_length;
    struct date_state date_state;
    struct builder builder;
    bool has_unlisted_zone; /* one that timestamp.c does not know */

    /* For a server with helpers: the process that leads, since when, and whether another process
     * has followed since without a restart. */
    uint32_t leader_id;
    int64_t leader_us;
    bool has_follower, is_mixed;
};

/* A line saved to detect duplicates of an input. */
struct sample {
    const char *text;     /* interned */
    int64_t timestamp_us; /* without the year, which may be guessed differently for a duplicate */
};

/* A line split by a container runtime, waiting for its last fragment. */
struct split_line {
    LIST(char) bytes;
    uint64_t line_no;
};

struct log_input {
    struct log_reader *reader;
    const char *path;        /* of an archive's member: ARCHIVE/NAME */
    const char *naming_path; /* for stems.h: `path`, or where a member would be extracted */
    int64_t modified_us;     /* the file's mtime; 0 for a stream */
    dev_t device;            /* with `inode`, identifies the file; 0 for a stream */
    ino_t inode;
    LIST(struct origin) origins;
    size_t last_origin;
    const char *tail_file; /* the file named in the last `==> FILE <==` header from tail(1) */
    LIST(char) partial;    /* an unfinished line */
    bool partial_is_truncated;
    struct split_line split[2]; /* of stdout and of stderr */
    int64_t first_us;           /* time of the first line with a timestamp */
    uint64_t line_no, lines, lines_without_time, damaged_lines;
    const char *first_damage; /* what is wrong with line first_damaged_line_no, or NULL */
    uint64_t first_damaged_line_no;
    /* A timestamp alone on a line, which applies to the next line. */
    struct timestamp lone_timestamp;
    const char *lone_label; /* of that line, interned; NULL unless it was the previous line */
    /* The first few lines with a timestamp, then exponentially fewer. */
    LIST(struct sample) samples;
    /* Seen in the input so far; if not, lines are not scanned for them. */
    bool has_nul, has_special_bytes;
    bool has_labels;
    bool has_thread_labels; /* so its labels name no nodes */
    bool has_unknown_month;
    uint64_t newlines; /* until there is one, carriage returns count the lines */
    bool has_facts;
    bool is_broken;       /* an archive that could not be fully decompressed */
    bool is_unpacked;     /* a tar or zip archive whose members are the next inputs */
    bool needs_facts;     /* not named like a log, so it only counts if it has facts */
    bool is_meant_as_log; /* the user has passed it by name, or it is named like a log */
    bool is_unread;       /* it is in the reader's list of that name */
    /* Why the input is not a log, or NULL.  In a message, it follows the input's name. */
    const char *rejection_reason;
    bool has_ended;
};

struct log_reader {
    struct matcher *matcher;
    struct line_buffers *buffers;
    struct pool pool;
    struct time_options time_options;
    bool has_time_options;
    LIST(struct log_input *) inputs;
    size_t origin_count, fact_count, member_count; /* totals of all inputs */
    LIST(struct fact) matches;                     /* of the current line */
    LIST(struct slice) matched_text; /* the matched part of the line, for each of `matches` */
    LIST(struct unread_file) unread;
    /* The result of log_reader_finish(). */
    struct facts facts;
    LIST(struct log) logs;
    LIST(const char *) skipped_paths;
};
