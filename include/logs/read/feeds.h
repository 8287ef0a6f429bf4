/* Logs that are still written: what `replay --follow` reads.
 *
 * An operand is a file, which is followed by its name, a folder of such files, a pipe ("-" is
 * stdin), or else a command for a shell, whose stdout and stderr are the log.  Commands have no
 * input and no terminal, and end with us (program/process.c).
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/error.h"
#include "base/text.h"
#include "logs/read/input.h"
#include "program/launcher.h"
#include "program/process.h"
#include "trace/header.h"

enum { FEEDS_MAX = LOG_SOURCES_MAX, FEED_TAIL_BYTES = 512 };

struct feed {
    char path[PROGRAM_COMMAND_BYTES]; /* as in `struct log` */
    char name[NAME_BYTES];            /* of its member, guessed from the path */
    enum { FEED_COMMAND, FEED_FILE, FEED_PIPE } kind;
    struct process process;  /* a pipe only uses `out` */
    struct log_input *input; /* owned by the reader */
    bool ended;
    size_t tail_bytes;
    char tail[FEED_TAIL_BYTES]; /* the most recent output */
};

/* How the commands of feeds are started. */
struct feed_shell {
    struct launcher *launcher;
    enum err (*open)(struct err_info *info); /* opens the launcher, unless it is open */
    bool (*has_command)(const char *word);   /* is there a program of this name? */
};

struct feeds {
    const struct feed_shell *shell; /* borrowed */
    int count;
    struct feed feed[FEEDS_MAX];
    bool news;   /* data has arrived or a feed has ended; the caller clears it */
    bool behind; /* the last feeds_read() left data unread */
};

/* Starts all feeds.  `self` must be zeroed; `reader` and `shell` are borrowed.  Fails with
 * ERR_USAGE or as process_start().  Call feeds_close() even after a failure. */
enum err feeds_open(struct feeds *self, struct log_reader *reader, const struct feed_shell *shell,
                    char *const *operands, int count, struct err_info *info);
/* Passes new data to the reader, for a few milliseconds at most.  Errors are the reader's. */
enum err feeds_read(struct feeds *self, struct err_info *info);
/* Closes all pipes and ends the processes of the feeds. */
void feeds_close(struct feeds *self);

/* Why a feed has ended: "b: ended with status 255: ssh: connect to host b port 22: …". */
void feeds_describe_end(const struct feed *self, struct text *out);

/* Names each feed after its kubectl pod, ssh host, container or file. */
void feeds_name(struct feeds *self);
