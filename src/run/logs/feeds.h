/* run/logs/feeds.h - logs that are still written: what `replay --follow` reads.
 *
 * An operand is a file, which is followed by its name, a folder of such files, a pipe ("-" is
 * stdin), or else a command for a shell, whose stdout and stderr are the log.  Commands have no
 * input and no terminal, and end with us (program/launcher.c).
 */
#ifndef RUN_LOGS_FEEDS_H
#define RUN_LOGS_FEEDS_H

#include "logs.h"
#include "program.h"

enum { FEEDS_MAX = 3 * NODES_MAX, FEED_TAIL_BYTES = 512 };

struct feed {
    char path[PROGRAM_COMMAND_BYTES]; /* as in `struct log` */
    char name[MEMBER_NAME_BYTES];     /* of its member, as far as the path tells */
    enum { FEED_COMMAND, FEED_FILE, FEED_PIPE } kind;
    struct process process;  /* of a pipe it only has `out` */
    struct log_input *input; /* the reader's */
    bool ended;
    size_t tail_bytes;
    char tail[FEED_TAIL_BYTES]; /* the last that came */
};

struct feeds {
    int count;
    struct feed feed[FEEDS_MAX];
    bool news;   /* something has come, or one has ended; for the caller to clear */
    bool behind; /* the last feeds_read() has left something unread */
};

/* Starts all of them, into zeroed memory; reader is borrowed.  ERR_USAGE, and the errors of
 * process_start().  feeds_close() is needed all the same. */
enum err feeds_open(struct feeds *self, struct log_reader *reader, char *const *operands, int count,
                    struct err_info *info);
/* Gives the reader what has come, for some milliseconds at most.  Errors are the reader's. */
enum err feeds_read(struct feeds *self, struct err_info *info);
void feeds_close(struct feeds *self);

/* Of one that has ended: "b: ssh: connect to host b port 22: Connection refused (status 255)". */
void feed_say_end(const struct feed *self, struct text *out);

/* Gives each a name by its path and kind: the pod of kubectl, the host of ssh, a container, a file.
 * Those of one member have the same. */
void feeds_name(struct feeds *self);

#endif
