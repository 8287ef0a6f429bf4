/* A stream of bytes that are read from a descriptor, or unpacked from another stream.  Nothing is
 * written to disk, and no other program runs.
 *
 * A failure ends a stream like the end of its data.  stream_failure() tells them apart.
 */
#pragma once

#include <stdint.h>

#include "logs/read/slice.h"

/* For decompression, by all streams of a chain together.  An archive chooses the size of its
 * window, and this is enough for `xz -9` and `zstd -19`. */
enum { STREAM_WINDOW_MIB_MAX = 64 };

enum stream_format { STREAM_PLAIN, STREAM_COMPRESSED, STREAM_ARCHIVE, STREAM_UNSUPPORTED_ARCHIVE };

struct stream_failure {
    enum {
        STREAM_UNREADABLE = 1, /* read() failed */
        STREAM_NO_LIBRARY,     /* libarchive is missing, or lacks the format */
        STREAM_TOO_LARGE,      /* exceeds STREAM_WINDOW_MIB_MAX */
        STREAM_NESTED,         /* compressed more than once */
        STREAM_DAMAGED,        /* only the current member, if the next one can still be read */
    } kind;
    const char *format; /* that was being unpacked, as from stream_detect(), or "" */
    char detail[160];   /* from the system or the library, as display text */
};

struct archive_member {
    const char *name; /* untrusted; valid until the next member */
    enum { MEMBER_FILE, MEMBER_DIRECTORY, MEMBER_LINK, MEMBER_SPECIAL } type;
    bool is_encrypted;
    int64_t modified_s; /* since 1970; 0 if unknown */
};

struct stream;

/* `head` holds the bytes that were already read from `fd`.  Both are borrowed. */
struct stream *stream_open(int fd, struct slice head);
/* Returns the content of `from`, which must be STREAM_COMPRESSED or STREAM_ARCHIVE, and is
 * borrowed. The stream of an archive has the bytes of the current member. */
struct stream *stream_unpack(struct stream *from);
void stream_close(struct stream *self);

/* Detects the format from the first bytes, without consuming them.  Call it before reading.  Unless
 * it is STREAM_PLAIN, sets *name, as to "gzip" or "tar". */
enum stream_format stream_detect(struct stream *self, const char **name);

/* Returns the next bytes, which are valid until the next call, or none at the end. */
struct slice stream_read(struct stream *self);

/* Moves to the next member of an archive.  Returns false at its end, or after a failure. */
bool stream_next_member(struct stream *self, struct archive_member *out);

/* Returns the failure of the stream or of one that it reads from, the earliest cause first, or
 * NULL. */
const struct stream_failure *stream_failure(const struct stream *self);
