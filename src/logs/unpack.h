/* logs/unpack.h - the bytes of a descriptor, unpacked if they are gzip, zstd, xz or bzip2.
 *
 * zstd is linked; each of the others is unpacked by its own program, which must be installed.
 */
#ifndef LOGS_UNPACK_H
#define LOGS_UNPACK_H

#include "logs.h"

/* Is handed the bytes, piece after piece.  What it answers but ERR_NONE ends the reading. */
typedef enum err unpack_takes(void *context, struct piece bytes, struct err_info *info);

struct unpacking {
    const char *path; /* for messages */
    int fd;
    struct piece head; /* what has been read from it already */
    unpack_takes *takes;
    void *context;
    bool broken; /* afterwards: the archive is cut short or damaged, and has given what it had */
};

/* Reads to the end.  ERR_READ, ERR_NO_FD, ERR_NO_MEMORY, or what `takes` has answered. */
enum err unpack(struct unpacking *job, struct err_info *info);

#endif
