/* logs/input.h - what the sources behind logs/reader.c share. */
#ifndef LOGS_INPUT_H
#define LOGS_INPUT_H

#include <sys/types.h>

#include "logs/line.h"
#include "logs/sieve.h"
#include "logs/writer.h"

/* One of those whose lines are in an input. */
struct author {
    const char *part, *source; /* as in `struct log_line`; names of the reader's pool */
    size_t part_length, source_length;
    struct dating dating;
    struct writer writer;
};

/* A line by which a copy of its input is known. */
struct sample {
    const char *text; /* a name of the reader's pool */
    int64_t stamp_us; /* from its month on: a year may be guessed, and for a copy otherwise */
};

/* A line that a container runtime has split, until its last fragment comes. */
struct split_line {
    LIST(char) bytes;
    uint64_t line_no; /* of the first */
};

struct log_input {
    struct log_reader *reader;
    const char *path, *stem; /* stem: NULL unless it was given */
    int64_t written_us;      /* when the file last changed; 0: it is a stream */
    dev_t device;            /* with `inode`: which file it is; both 0 */
    ino_t inode;
    LIST(struct author) authors;
    size_t last;        /* the author of the line before */
    const char *headed; /* what tail's last header has said */
    struct direction direction;
    LIST(char) partial;         /* the beginning of a line */
    bool overlong;              /* … of which some has been left out */
    struct split_line split[2]; /* of stdout and of stderr */
    int64_t first_us;           /* of its first line with a stamp */
    uint64_t line_no, lines, unstamped, damaged;
    LIST(struct sample) samples; /* of the lines with a stamp the first few, then ever fewer */
    bool has_facts;
    bool needs_facts;    /* its name is not that of a log: without facts it is none */
    const char *refusal; /* it is no log, whatever its lines: "is no text"; NULL */
    bool ended;
};

struct log_reader {
    LIST(struct rule_file *) files;
    struct sieve *sieve; /* NULL until the first line */
    struct line_room *room;
    struct pool pool;
    LIST(struct log_input *) inputs;
    /* What log_reader_facts() has last answered. */
    struct facts facts;
    LIST(struct log) logs;
    LIST(const char *) skipped;
    struct pool texts; /* of facts that were still waiting */
};

/* Why it is no log, to stand behind its name: "is empty".  NULL: it is one. */
const char *log_input_lack(const struct log_input *self);
void log_input_free(struct log_input *self);

static inline enum err logs_no_memory(struct err_info *info) {
    return err_say(info, ERR_NO_MEMORY, "%s", err_text(ERR_NO_MEMORY));
}

#endif
