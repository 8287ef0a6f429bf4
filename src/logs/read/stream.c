/* Decodes gzip with zlib, and all other formats with libarchive, which is loaded on first use.
 * src/DECISIONS.md explains both. */
#include "logs/read/stream.h"

#include <archive.h>
#include <archive_entry.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#define ZLIB_CONST
#include <zlib.h>

#include "core/base/macros.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/io/lines.h"
#include "runtime/threads/memory.h"

enum {
    CHUNK_BYTES = 32768,
    DETECT_BYTES = 2048, /* also what the first stream_read() returns, if there are as many */
    TAR_BLOCK_BYTES = 512,
    BUFFERS_MIB_MAX = 8, /* what the decoders may use besides their windows */
};

/* ---- libarchive ------------------------------------------------------------------------------ */

#define LIBARCHIVE_FILE "libarchive.so.13"
static_assert(ARCHIVE_VERSION_NUMBER / 1000000 == 3, "another major version has another file");

/* clang-format off */
#define LIBARCHIVE_FUNCTIONS(X) \
    X(read_new) X(read_free) X(read_open) X(read_set_seek_callback) X(read_next_header) \
    X(read_data_block) X(filter_count) X(filter_bytes) X(error_string) \
    X(read_support_filter_bzip2) X(read_support_filter_xz) X(read_support_filter_zstd) \
    X(read_support_format_empty) X(read_support_format_raw) X(read_support_format_tar) \
    X(read_support_format_zip) \
    X(entry_pathname) X(entry_filetype) X(entry_hardlink) X(entry_is_encrypted) X(entry_mtime)
/* clang-format on */

/* libarchive.NAME is the function archive_NAME. */
static struct {
    void *handle;
#define X(name) typeof(archive_##name) *(name);
    LIBARCHIVE_FUNCTIONS(X)
#undef X
} libarchive;

/* Returns false if it fails, and dlerror() then has the reason. */
static bool load_libarchive(void) {
    if (libarchive.handle != NULL)
        return true;

    void *handle = dlopen(LIBARCHIVE_FILE, RTLD_NOW);
    bool ok = handle != NULL;
#define X(name)                                                                                    \
    ok = ok && (libarchive.name = (typeof(libarchive.name))dlsym(handle, "archive_" #name)) != NULL;
    LIBARCHIVE_FUNCTIONS(X)
#undef X
    libarchive.handle = ok ? handle : NULL;
    return ok;
}

/* ---- streams --------------------------------------------------------------------------------- */

static const struct format {
    const char *name;
    enum stream_format kind;
    size_t offset;
    struct slice magic;
    int (*const *enable)(struct archive *); /* NULL if libarchive does not read it */
} formats[] = {
#define MAGIC(bytes) { bytes, sizeof(bytes) - 1 }
    /* A tar file begins with a name, which may look like another format. */
    { "tar", STREAM_ARCHIVE, 256, MAGIC("\0ustar"), &libarchive.read_support_format_tar },
    { "zip", STREAM_ARCHIVE, 0, MAGIC("PK\3\4"), &libarchive.read_support_format_zip },
    { "zip", STREAM_ARCHIVE, 0, MAGIC("PK\5\6"), &libarchive.read_support_format_zip }, /* empty */
    { "gzip", STREAM_COMPRESSED, 0, MAGIC("\x1F\x8B"), NULL },
    { "zstd", STREAM_COMPRESSED, 0, MAGIC("\x28\xB5\x2F\xFD"),
      &libarchive.read_support_filter_zstd },
    { "xz", STREAM_COMPRESSED, 0, MAGIC("\3757zXZ"), &libarchive.read_support_filter_xz },
    { "bzip2", STREAM_COMPRESSED, 0, MAGIC("BZh"), &libarchive.read_support_filter_bzip2 },
    { "7z", STREAM_UNSUPPORTED_ARCHIVE, 0, MAGIC("7z\xBC\xAF"), NULL },
    { "rar", STREAM_UNSUPPORTED_ARCHIVE, 0, MAGIC("Rar!\x1A"), NULL },
#undef MAGIC
};

struct stream {
    /* Returns the next bytes, or none at the end. */
    struct slice (*produce)(struct stream *self);
    struct slice pending; /* produced, and not yet read */
    bool has_ended;       /* it produces no more */
    bool is_drained;      /* stream_read() has reported the end */
    size_t final_nuls;    /* at the end of what was read, counted up to a block of tar */
    int64_t supplied_bytes, data_bytes; /* given to libarchive; the latter without final NULs */
    struct stream_failure failure;

    struct stream *from; /* NULL for a descriptor */
    int fd;
    z_stream gzip;
    bool is_between_gzip_members;
    struct archive *archive;
    bool has_member;
    int64_t held_bytes; /* the memory that `archive` has allocated */

    const struct format *format; /* of this stream's bytes, after stream_detect(); NULL: plain */
    struct slice start;          /* what stream_detect() has put into `start_buffer` */
    char start_buffer[DETECT_BYTES], buffer[CHUNK_BYTES];
};

/* Keeps the first failure.  Returns no bytes. */
static struct slice fail(struct stream *self, typeof(self->failure.kind) kind, const char *detail) {
    if (self->failure.kind == 0) {
        self->failure.kind = kind;
        self->failure.format = self->from != NULL ? self->from->format->name : "";
        text_format(self->failure.detail, sizeof self->failure.detail, "%s", detail);
    }

    self->has_ended = true;
    return (struct slice){};
}

const struct stream_failure *stream_failure(const struct stream *self) {
    const struct stream_failure *cause = NULL;
    for (; self != NULL; self = self->from) {
        if (self->failure.kind != 0)
            cause = &self->failure;
        if (self->from != NULL && !self->from->is_drained) /* its failure lies further on */
            break;
    }

    return cause;
}

/* Returns false if there are no more bytes for self->pending. */
static bool fill(struct stream *self) {
    if (self->pending.length == 0 && !self->has_ended) {
        self->pending = self->produce(self);
        self->has_ended |= self->pending.length == 0;
    }

    return self->pending.length > 0;
}

struct slice stream_read(struct stream *self) {
    if (self->start.length == 0)
        (void)fill(self);

    struct slice *next = self->start.length > 0 ? &self->start : &self->pending;
    const struct slice bytes = *next;
    *next = (struct slice){};
    self->is_drained = bytes.length == 0;

    size_t nuls = 0;
    while (nuls < bytes.length && nuls < TAR_BLOCK_BYTES &&
           bytes.data[bytes.length - 1 - nuls] == 0)
        nuls++;
    self->final_nuls = nuls + (nuls == bytes.length ? self->final_nuls : 0);
    return bytes;
}

enum stream_format stream_detect(struct stream *self, const char **name) {
    size_t length = self->start.length;
    while (length < DETECT_BYTES && fill(self)) {
        struct slice *pending = &self->pending;
        const size_t space = DETECT_BYTES - length;
        const size_t taken = pending->length < space ? pending->length : space;
        memcpy(self->start_buffer + length, pending->data, taken);
        *pending = (struct slice){ pending->data + taken, pending->length - taken };
        length += taken;
    }

    self->start = (struct slice){ self->start_buffer, length };
    for (size_t i = 0; i < COUNT_OF(formats); i++) {
        const struct format *format = &formats[i];
        if (length >= format->offset + format->magic.length &&
            memcmp(self->start.data + format->offset, format->magic.data, format->magic.length) ==
                0) {
            self->format = format;
            *name = format->name;
            return format->kind;
        }
    }

    return STREAM_PLAIN;
}

void stream_close(struct stream *self) {
    if (self->archive != NULL)
        (void)libarchive.read_free(self->archive);
    (void)inflateEnd(&self->gzip);
    free(self);
}

/* ---- a descriptor ---- */

static struct slice read_descriptor(struct stream *self) {
    const ssize_t got =
        lines_read_waiting(self->fd, self->buffer, CHUNK_BYTES, "more log data or end of input");
    return got < 0 ? fail(self, STREAM_UNREADABLE, strerror(errno))
                   : (struct slice){ self->buffer, (size_t)got };
}

struct stream *stream_open(int fd, struct slice head) {
    struct stream *self = xcalloc(1, sizeof *self);
    self->produce = read_descriptor;
    self->fd = fd;
    self->pending = head;
    return self;
}

/* ---- gzip ---- */

static struct slice read_gzip(struct stream *self) {
    z_stream *gzip = &self->gzip;
    gzip->next_out = (Bytef *)self->buffer;
    gzip->avail_out = CHUNK_BYTES;

    while (gzip->avail_out == CHUNK_BYTES && !self->has_ended) {
        if (gzip->avail_in == 0) {
            const struct slice in = stream_read(self->from);
            gzip->next_in = (const Bytef *)in.data;
            gzip->avail_in = (uInt)in.length;
        }

        /* A file may be several compressed files in a row, and be padded with zeros. */
        if (self->is_between_gzip_members && gzip->avail_in == 0)
            break;
        if (self->is_between_gzip_members && *gzip->next_in == 0) {
            gzip->next_in++;
            gzip->avail_in--;
            continue;
        }

        const int result = inflate(gzip, Z_NO_FLUSH);
        self->is_between_gzip_members = result == Z_STREAM_END;
        if (result == Z_MEM_ERROR)
            out_of_memory();
        if (result == Z_STREAM_END)
            (void)inflateReset(gzip);
        else if (result != Z_OK)
            (void)fail(self, STREAM_DAMAGED, gzip->msg != NULL ? gzip->msg : "truncated gzip data");
    }

    return (struct slice){ self->buffer, CHUNK_BYTES - gzip->avail_out };
}

/* ---- the memory limit ------------------------------------------------------------------------ */

/* libarchive has no limit of its own, so the growth of the process during each call is measured.
 * That shows a window as soon as it is allocated, before much of it is used. */

/* Returns the size of the process's writable memory, or 0 without /proc. */
static int64_t process_bytes(void) {
    enum { DATA_FIELD = 6 };
    char fields[128] = "", *at = fields;
    const int fd = open("/proc/self/statm", O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return 0;

    (void)!read(fd, fields, sizeof fields - 1);
    (void)close(fd);
    int64_t pages = 0;
    for (int i = 0; i < DATA_FIELD; i++)
        pages = strtoll(at, &at, 10);
    return pages * sysconf(_SC_PAGESIZE);
}

static int64_t chain_bytes(const struct stream *self) {
    int64_t bytes = 0;
    for (; self != NULL; self = self->from)
        bytes += self->held_bytes;
    return bytes;
}

/* A call may read from self->from, which counts its own memory. */
static void begin_call(struct stream *self) {
    self->held_bytes -= process_bytes() - chain_bytes(self->from);
}

/* Records any failure of the call that returned `result`.  Returns true if the call has a result.
 */
static bool end_call(struct stream *self, int result) {
    self->held_bytes += process_bytes() - chain_bytes(self->from);
    if (chain_bytes(self) > (int64_t)(STREAM_WINDOW_MIB_MAX + BUFFERS_MIB_MAX) << 20) {
        (void)fail(self, STREAM_TOO_LARGE, "");
    } else if (result != ARCHIVE_OK && result != ARCHIVE_EOF) {
        const char *reason = libarchive.error_string(self->archive);
        reason = reason != NULL ? reason : "truncated or corrupt data";
        (void)fail(self, STREAM_DAMAGED, text_temp("%.*s", (int)strcspn(reason, "\n"), reason));
    }

    return result == ARCHIVE_OK && self->failure.kind == 0;
}

/* ---- what libarchive reads ------------------------------------------------------------------- */

static la_ssize_t supply(struct archive *, void *from, const void **out) {
    struct stream *self = from;
    const struct slice bytes = stream_read(self);
    size_t length = bytes.length;
    while (length > 0 && bytes.data[length - 1] == '\0')
        length--;
    if (length > 0)
        self->data_bytes = self->supplied_bytes + (int64_t)length;
    self->supplied_bytes += (int64_t)bytes.length;
    *out = bytes.data;
    return (la_ssize_t)bytes.length;
}

static la_int64_t seek(struct archive *, void *stream, la_int64_t offset, int whence) {
    struct stream *file = stream;
    if (whence == SEEK_CUR)
        offset -= (la_int64_t)(file->start.length + file->pending.length);
    file->start = file->pending = (struct slice){};
    file->has_ended = false;

    const off_t position = lseek(file->fd, offset, whence);
    return position < 0 ? ARCHIVE_FATAL : position;
}

/* A decoder may end without an error at bytes that begin no further stream.  Only zeros are
 * padding. */
static void check_rest(struct stream *self) {
    struct stream *from = self->from;
    if (from->format->kind != STREAM_COMPRESSED || self->failure.kind != 0)
        return;

    const int64_t decoded_bytes = libarchive.filter_bytes(self->archive, -1);
    for (const void *rest; from->data_bytes <= decoded_bytes && supply(NULL, from, &rest) > 0;)
        continue;
    if (from->data_bytes > decoded_bytes)
        (void)fail(self, STREAM_DAMAGED,
                   text_temp("other data follows the %s data", from->format->name));
}

/* Skips the holes of a sparse file, which may be of any size. */
static struct slice read_archive(struct stream *self) {
    const void *data = NULL;
    size_t length = 0;
    la_int64_t offset;
    while (length == 0) {
        begin_call(self);
        if (!end_call(self, libarchive.read_data_block(self->archive, &data, &length, &offset))) {
            check_rest(self);
            return (struct slice){};
        }
    }

    return (struct slice){ data, length };
}

/* Returns NULL at the end, or after a failure. */
static struct archive_entry *next_entry(struct stream *self) {
    struct archive_entry *entry;
    begin_call(self);
    const int result = libarchive.read_next_header(self->archive, &entry);
    /* A warning is about metadata, such as a name in another character set. */
    self->has_ended = !end_call(self, result == ARCHIVE_WARN ? ARCHIVE_OK : result);
    return self->has_ended ? NULL : entry;
}

static void open_archive(struct stream *self, const struct format *format) {
    if (!load_libarchive()) {
        (void)fail(self, STREAM_NO_LIBRARY, dlerror());
        return;
    }

    /* Without built-in support for a format, libarchive warns, and would run a program. */
    struct archive *archive = self->archive = memory_check(libarchive.read_new());
    if ((*format->enable)(archive) != ARCHIVE_OK) {
        (void)fail(self, STREAM_NO_LIBRARY, text_temp("it was built without %s", format->name));
        return;
    }

    /* Only the index at the end of a zip file says which members are links. */
    struct stat file;
    if (format->kind == STREAM_COMPRESSED) {
        (void)libarchive.read_support_format_raw(archive);
        (void)libarchive.read_support_format_empty(archive);
    } else if (text_equal(format->name, "zip") && self->from->from == NULL &&
               fstat(self->from->fd, &file) == 0 && S_ISREG(file.st_mode)) {
        (void)libarchive.read_set_seek_callback(archive, seek);
    }

    begin_call(self);
    if (!end_call(self, libarchive.read_open(archive, self->from, NULL, supply, NULL)))
        return;
    if (libarchive.filter_count(archive) > 2) /* the first one only calls supply() */
        (void)fail(self, STREAM_NESTED, "");
    else if (format->kind == STREAM_COMPRESSED && libarchive.filter_count(archive) < 2)
        (void)fail(self, STREAM_DAMAGED, text_temp("invalid %s header", format->name));
    else if (format->kind == STREAM_COMPRESSED && next_entry(self) == NULL)
        check_rest(self);
}

struct stream *stream_unpack(struct stream *from) {
    REQUIRE(from->format != NULL && from->format->kind != STREAM_UNSUPPORTED_ARCHIVE);

    struct stream *self = xcalloc(1, sizeof *self);
    self->from = from;
    self->produce = from->format->enable != NULL ? read_archive : read_gzip;
    if (from->format->enable != NULL)
        open_archive(self, from->format);
    else if (inflateInit2(&self->gzip, MAX_WBITS + 16) != Z_OK) /* 16 selects gzip's header */
        out_of_memory();
    return self;
}

bool stream_next_member(struct stream *self, struct archive_member *out) {
    const struct stream_failure damage = self->failure;
    if (damage.kind != 0 && (damage.kind != STREAM_DAMAGED || !self->has_member))
        return false;

    self->failure.kind = 0;
    self->start = self->pending = (struct slice){};
    struct archive_entry *entry = next_entry(self);
    self->has_member = entry != NULL;
    if (entry == NULL) {
        if (self->failure.kind == STREAM_DAMAGED && damage.kind != 0)
            self->failure = damage;
        /* The checksum of a compressed archive follows the archive's end. */
        while (self->failure.kind == 0 && stream_read(self->from).length > 0)
            continue;
        /* libarchive accepts a tar file that is cut between two members. */
        if (text_equal(self->from->format->name, "tar") && self->from->final_nuls < TAR_BLOCK_BYTES)
            (void)fail(self, STREAM_DAMAGED, "the end of the archive is missing");
        return false;
    }

    const char *name = libarchive.entry_pathname(entry);
    const mode_t type = libarchive.entry_filetype(entry);
    *out = (struct archive_member){
        .name = name != NULL ? name : "unnamed",
        .type = type == AE_IFLNK || libarchive.entry_hardlink(entry) != NULL ? MEMBER_LINK
                : type == AE_IFREG                                           ? MEMBER_FILE
                : type == AE_IFDIR                                           ? MEMBER_DIRECTORY
                                                                             : MEMBER_SPECIAL,
        .is_encrypted = libarchive.entry_is_encrypted(entry) != 0,
        .modified_s = libarchive.entry_mtime(entry),
    };
    return true;
}
