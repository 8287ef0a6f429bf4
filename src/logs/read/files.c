/* Reads files, directories and standard input.  zstd is linked; gzip, xz and bzip2 run as programs.
 */
#include "logs/read/files.h"

#include <dirent.h>
#include <errno.h>
#include <poll.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/types.h>
#include <sys/wait.h>
#include <unistd.h>
#include <zstd.h>
#include <zstd_errors.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "logs/read/input.h"
#include "logs/read/reader_state.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"
#include "runtime/io/lines.h"
#include "runtime/threads/memory.h"

/* The start of a trace file.  A trace reaches this reader only if it is compressed or inside a
 * directory. */
#define TRACE_START "{\"type\":\"header\",\"v\":"

/* Completes the message "waiting for ..." when a source is slow. */
#define WAITING_FOR "more log data or end of input"

enum { CHUNK_BYTES = 32768, MAGIC_BYTES = 6, SNIFF_BYTES = 2048 };

/* Limit on the decompression window, whose size the archive controls.  It is enough for `xz -9` and
 * `zstd -19`.  The windows of gzip and bzip2 are always small. */
enum { WINDOW_LOG2_MAX = 26, WINDOW_MIB_MAX = 1 << (WINDOW_LOG2_MAX - 20) };

struct file_source {
    struct log_input *input;
    int fd;
    struct slice head;    /* already read from fd by the caller */
    struct slice pending; /* the unconsumed part of `in` */
    bool at_eof, has_delivered;
    bool is_damaged;
    char *in, *out; /* CHUNK_BYTES each; `out` is used only for decompression */
};

/* Reads until self->pending holds `min_bytes` bytes or the source ends.  Uses self->head before the
 * descriptor. */
static enum err fill(struct file_source *self, size_t min_bytes, struct err_info *info) {
    struct slice *head = &self->head;
    /* `pending` starts at `in` whenever a read happens, because callers request more than one byte
     * only before consuming any. */
    if (self->pending.length == 0)
        self->pending.data = self->in;

    while (self->pending.length < min_bytes && !self->at_eof) {
        char *to = self->in + self->pending.length;
        const size_t space = CHUNK_BYTES - self->pending.length;
        ssize_t got = (ssize_t)(head->length < space ? head->length : space);

        if (got > 0) {
            memcpy(to, head->data, (size_t)got);
            *head = (struct slice){ head->data + got, head->length - (size_t)got };
        } else {
            got = lines_read_waiting(self->fd, to, space, WAITING_FOR);
        }

        if (got < 0)
            return err_describe(info, ERR_READ, "cannot read %s: %s",
                                text_excerpt(self->input->path, 400), strerror(errno));

        self->pending.length += (size_t)got;
        self->at_eof = got == 0;
    }

    return ERR_NONE;
}

static void consume(struct file_source *self, size_t bytes) {
    self->pending = (struct slice){ self->pending.data + bytes, self->pending.length - bytes };
}

/* Rejects the input.  `reason` is copied, and follows the input's name in a message. */
static enum err reject(struct log_input *input, const char *reason, struct err_info *info) {
    input->rejection_reason = pool_intern(&input->reader->pool, slice_of(reason));
    return err_describe(info, ERR_TRACE, "%s %s", text_excerpt(input->path, 300), reason);
}

static enum err reject_large_window(struct log_input *input, struct err_info *info) {
    const char *reason = text_temp("needs more than %d MiB of memory to decompress; if you trust "
                                   "the file, decompress it first",
                                   WINDOW_MIB_MAX);
    return reject(input, reason, info);
}

/* Returns the rejection message if `head` is the start of a multi-file archive, otherwise NULL. */
static const char *archive_rejection(struct slice head) {
#define UNPACK_IT " archive: extract it and pass the directory"
    static const struct {
        size_t offset;
        const char *magic, *rejection;
    } archives[] = { { 257, "ustar", "is a tar" UNPACK_IT },
                     { 0, "PK\3\4", "is a zip" UNPACK_IT },
                     { 0, "7z\xBC\xAF", "is a 7z" UNPACK_IT },
                     { 0, "Rar!\x1A", "is a rar" UNPACK_IT } };
#undef UNPACK_IT

    for (size_t i = 0; i < COUNT_OF(archives); i++) {
        const size_t offset = archives[i].offset, length = strlen(archives[i].magic);
        /* In a tar header a NUL precedes the magic.  Plain text could contain "ustar" there by
         * chance. */
        if (head.length >= offset + length && (offset == 0 || head.data[offset - 1] == '\0') &&
            memcmp(head.data + offset, archives[i].magic, length) == 0)
            return archives[i].rejection;
    }

    return NULL;
}

/* Feeds decompressed bytes to the input, unless the first chunk shows that it is not a log. */
static enum err deliver(struct file_source *self, struct slice bytes, struct err_info *info) {
    struct log_input *input = self->input;
    if (bytes.length == 0)
        return ERR_NONE;
    if (!self->has_delivered) {
        /* Text has few control characters, and NULs only where a block was lost. */
        const size_t length = bytes.length < SNIFF_BYTES ? bytes.length : SNIFF_BYTES;
        size_t control_bytes = 0;

        for (size_t i = 0; i < length; i++) {
            const unsigned char c = (unsigned char)bytes.data[i];
            /* A run of NULs counts once.  ESC (colours) and \a to \r are normal in text. */
            if (c == '\0')
                control_bytes += i > 0 && bytes.data[i - 1] != '\0';
            else
                control_bytes += c < ' ' && c != '\x1b' && (c < '\a' || c > '\r');
        }

        /* Tolerate two control bytes, plus one per 128 bytes. */
        const char *rejection = archive_rejection(bytes);
        if (rejection != NULL)
            return reject(input, rejection, info);
        if (control_bytes > 2 + length / 128)
            return reject(input, "is not a log: it is not text", info);
        if (bytes.length > strlen(TRACE_START) &&
            memcmp(bytes.data, TRACE_START, strlen(TRACE_START)) == 0)
            return reject(input,
                          "is a trace: decompress it if necessary, and do not pass logs with it",
                          info);
    }

    self->has_delivered = true;
    return log_input_feed(input, bytes.data, bytes.length, info);
}

/* Decompresses the source into its input.  A damaged archive is read as far as it goes. */
static enum err decompress_zstd(struct file_source *self, struct err_info *info) {
    ZSTD_DCtx *context = memory_check(ZSTD_createDCtx());
    (void)ZSTD_DCtx_setParameter(context, ZSTD_d_windowLogMax, WINDOW_LOG2_MAX);

    enum err err = ERR_NONE;
    size_t size_hint = 1; /* 0 at the end of a frame */
    /* If the output buffer was `full` within a frame, zstd may hold more even without new input. */
    for (bool full = false;
         err == ERR_NONE && (self->pending.length > 0 || (full && size_hint > 0));) {
        ZSTD_inBuffer in = { self->pending.data, self->pending.length, 0 };
        ZSTD_outBuffer out = { self->out, CHUNK_BYTES, 0 };
        size_hint = ZSTD_decompressStream(context, &out, &in);

        if (ZSTD_isError(size_hint)) {
            if (ZSTD_getErrorCode(size_hint) == ZSTD_error_memory_allocation)
                out_of_memory();
            if (ZSTD_getErrorCode(size_hint) == ZSTD_error_frameParameter_windowTooLarge)
                err = reject_large_window(self->input, info);
            break;
        }

        consume(self, in.pos);
        full = out.pos == out.size;
        err = deliver(self, (struct slice){ self->out, out.pos }, info);
        if (err == ERR_NONE)
            err = fill(self, 1, info);
    }

    ZSTD_freeDCtx(context);
    /* size_hint is nonzero after an error or in the middle of a frame. */
    self->is_damaged = size_hint != 0;
    return err;
}

/* ---- external decompressors ------------------------------------------------------------------ */

/* Starts `PROGRAM -dc` with the socket as stdin and stdout and `errors` as stderr, and stores its
 * process id in `out`.  Returns 0 or an errno. */
static int spawn(const char *program, int socket, int errors, pid_t *out) {
    char name[8], option[] = "-dc";
    char *const arguments[] = { name, option, NULL };
    text_copy(name, sizeof name, program);

    /* xz needs some memory beyond its window.  Without a locale, its errors are in English. */
    char *const xz_environment[] = { text_temp("XZ_OPT=--memlimit=%dMiB", WINDOW_MIB_MAX + 2),
                                     NULL };
    char *const *environment = text_equal(program, "xz") ? xz_environment : environ;

    posix_spawn_file_actions_t actions;
    int error = posix_spawn_file_actions_init(&actions);
    if (error != 0)
        return error;

    error = posix_spawn_file_actions_adddup2(&actions, socket, STDIN_FILENO);
    if (error == 0)
        error = posix_spawn_file_actions_adddup2(&actions, socket, STDOUT_FILENO);
    if (error == 0)
        error = posix_spawn_file_actions_adddup2(&actions, errors, STDERR_FILENO);
    if (error == 0)
        error = posix_spawnp(out, name, &actions, NULL, arguments, environment);

    (void)posix_spawn_file_actions_destroy(&actions);
    return error;
}

static enum err cannot_decompress(const char *path, struct err_info *info) {
    return err_describe(info, ERR_NO_FD, "cannot decompress %s: %s", path, strerror(errno));
}

/* Pipes the source through a decompressor, alternating writes and reads so that neither blocks. */
static enum err pipe_through(struct file_source *self, const char *program, int errors,
                             struct err_info *info) {
    const char *path = self->input->path;
    int sockets[2], status = 0;
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets) != 0)
        return cannot_decompress(path, info);

    pid_t child;
    const int fd = sockets[0], error = spawn(program, sockets[1], errors, &child);
    (void)close(sockets[1]);
    enum err err = error == 0 ? ERR_NONE : ERR_READ;

    for (bool sending = true; err == ERR_NONE;) {
        struct pollfd wait = { .fd = fd, .events = sending ? POLLIN | POLLOUT : POLLIN };
        if (poll(&wait, 1, -1) < 0 && errno != EINTR) {
            err = err_describe(info, ERR_READ, "cannot read %s: %s", path, strerror(errno));
        } else if ((wait.revents & ~POLLOUT) != 0) {
            /* There is output, or the program has closed its end or failed. */
            const ssize_t got = lines_read_waiting(fd, self->out, CHUNK_BYTES, WAITING_FOR);
            if (got <= 0)
                break;
            err = deliver(self, (struct slice){ self->out, (size_t)got }, info);
        }

        if (err != ERR_NONE || (wait.revents & POLLOUT) == 0)
            continue;

        const ssize_t sent =
            send(fd, self->pending.data, self->pending.length, MSG_DONTWAIT | MSG_NOSIGNAL);
        const bool send_failed = sent < 0 && errno != EAGAIN && errno != EINTR;
        if (sent > 0)
            consume(self, (size_t)sent);

        err = fill(self, 1, info);
        /* At the end of the source, or if the program accepts no more, close its input and keep
         * reading. */
        sending = !send_failed && self->pending.length > 0;
        if (!sending)
            (void)shutdown(fd, SHUT_WR);
    }

    (void)close(fd);
    if (error == ENOENT)
        return err_describe(info, err, "%s is compressed with %s, which is not installed", path,
                            program);
    if (error != 0)
        return err_describe(info, err, "cannot start %s for %s: %s", program, path,
                            strerror(error));

    while (waitpid(child, &status, 0) < 0 && errno == EINTR)
        continue;
    self->is_damaged = status != 0;
    return err;
}

static enum err decompress_with(struct file_source *self, const char *program,
                                struct err_info *info) {
    int errors[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, errors) != 0)
        return cannot_decompress(self->input->path, info);

    enum err err = pipe_through(self, program, errors[1], info);

    /* Only the error message distinguishes an oversized window from a damaged archive. */
    char diagnostic[256] = "";
    if (err == ERR_NONE && read(errors[0], diagnostic, sizeof diagnostic - 1) > 0 &&
        strstr(diagnostic, "usage limit reached") != NULL)
        err = reject_large_window(self->input, info);

    (void)close(errors[0]);
    (void)close(errors[1]);
    return err;
}

/* Reads the whole source, detecting the compression from its magic bytes. */
static enum err decompress(struct file_source *self, struct err_info *info) {
    enum err err = fill(self, MAGIC_BYTES, info);
    if (err != ERR_NONE)
        return err;

    char magic[MAGIC_BYTES + 1] = "";
    memcpy(magic, self->in,
           self->pending.length < MAGIC_BYTES ? self->pending.length : MAGIC_BYTES);
    if (text_starts_with(magic, "\x28\xB5\x2F\xFD"))
        return decompress_zstd(self, info);
    if (text_starts_with(magic, "\x1F\x8B"))
        return decompress_with(self, "gzip", info);
    if (text_starts_with(magic, "\3757zXZ"))
        return decompress_with(self, "xz", info);
    if (text_starts_with(magic, "BZh") && is_digit(magic[3]))
        return decompress_with(self, "bzip2", info);

    while (err == ERR_NONE && self->pending.length > 0) {
        err = deliver(self, self->pending, info);
        consume(self, self->pending.length);
        if (err == ERR_NONE)
            err = fill(self, 1, info);
    }

    return err;
}

/* ---- one file -------------------------------------------------------------------------------- */

/* Extensions of notes, tables and configuration files that are often stored next to logs. */
#define OTHER_EXTENSIONS "md csv tsv html yml yaml toml ini conf cfg py sh ring logs "

static bool has_extension(const char *path, const char *extensions) {
    const char *dot = strrchr(path, '.');
    return dot != NULL && slice_in_list(slice_of(dot + 1), extensions);
}

enum err log_files_read_descriptor(struct log_reader *self, const char *path, int fd,
                                   const char *head, size_t head_bytes, struct err_info *info) {
    struct stat file;
    const bool is_file = fstat(fd, &file) == 0 && S_ISREG(file.st_mode);
    for (size_t i = 0; is_file && i < self->inputs.count; i++) { /* read each file only once */
        const struct log_input *known = self->inputs.data[i];
        if (known->inode == file.st_ino && known->device == file.st_dev)
            return ERR_NONE;
    }

    struct log_input *input = log_input_open(self, path);
    char *chunks = xmalloc(2 * (size_t)CHUNK_BYTES);
    if (is_file) {
        /* The mtime is used to guess missing years.  Some archives set it to 1970, so accept only
         * 2001 to 2191. */
        const bool is_plausible =
            file.st_mtime > INT64_C(1000000000) && file.st_mtime < INT64_C(7000000000);
        input->modified_us = is_plausible ? file.st_mtime * US_PER_S : 0;
        input->device = file.st_dev;
        input->inode = file.st_ino;
    }

    /* A file that is not named like a log counts only if some line matches a rule. */
    input->needs_facts = has_extension(path, OTHER_EXTENSIONS);
    struct file_source source = { input, fd, .head = { head, head_bytes }, .in = chunks,
                                  .out = chunks + CHUNK_BYTES };
    const enum err err = decompress(&source, info);
    free(chunks);

    if (err != ERR_NONE) {
        /* The rest of the directory is still read, so flush the buffers of a rejected input. */
        log_input_end(input);
        return err;
    }

    if (source.is_damaged && !source.has_delivered)
        input->rejection_reason = "is a damaged archive";
    input->is_broken = source.is_damaged;
    /* Count the damage once.  If there is an unfinished last line, log_input_end() counts it as
     * truncated. */
    if (source.is_damaged && input->partial.count > 0)
        input->partial_is_truncated = true;
    else if (source.is_damaged)
        input->damaged_lines++;

    log_input_end(input);
    return ERR_NONE;
}

static enum err cannot_open(const char *path, struct err_info *info) {
    if (errno == ENOMEM)
        out_of_memory();
    return err_describe(info, ERR_USAGE, "cannot open %s: %s", text_excerpt(path, 400),
                        strerror(errno));
}

static enum err read_file(struct log_reader *self, const char *path, struct err_info *info) {
    const int fd = lines_open_waiting(path);
    if (fd < 0)
        return cannot_open(path, info);
    const enum err err = log_files_read_descriptor(self, path, fd, NULL, 0, info);
    (void)close(fd);
    return err;
}

/* ---- directories ---- */

/* Records that `path` is not a log, with the reason, for the report. */
static enum err skip(struct log_reader *self, const char *path, const char *reason) {
    struct log_input *input = log_input_open(self, path);
    input->rejection_reason = reason;
    input->has_ended = true;
    return ERR_NONE;
}

static int is_visible(const struct dirent *entry) {
    return entry->d_name[0] != '.';
}

static int by_name(const struct dirent **a, const struct dirent **b) {
    return strcmp((*a)->d_name, (*b)->d_name);
}

static enum err read_dir(struct log_reader *self, const char *path, struct err_info *info);

/* Reads one entry of a directory, or skips it if it is not a log.  An entry that cannot be read is
 * an error, because it may be the log of a node. */
static enum err read_entry(struct log_reader *self, const char *path, struct err_info *info) {
    struct stat file;
    if (lstat(path, &file) == 0 && S_ISDIR(file.st_mode))
        return read_dir(self, path, info);
    if (has_extension(path, OTHER_EXTENSIONS))
        return skip(self, path, "is not a log");
    if (stat(path, &file) != 0)
        return cannot_open(path, info);
    if (S_ISDIR(file.st_mode))
        return skip(self, path, "is a link to a directory");
    if (!S_ISREG(file.st_mode))
        return skip(self, path, "is not a regular file");

    /* After ERR_TRACE, the input is already marked as rejected. */
    const enum err err = read_file(self, path, info);
    return err == ERR_TRACE ? ERR_NONE : err;
}

/* Reads all logs under a directory recursively, in name order. */
static enum err read_dir(struct log_reader *self, const char *path, struct err_info *info) {
    struct dirent **entries;
    const int count = scandir(path, &entries, is_visible, by_name);
    if (count < 0)
        return cannot_open(path, info);

    const char *slash = path[strlen(path) - 1] == '/' ? "" : "/";
    enum err err = ERR_NONE;
    for (int i = 0; i < count; i++) {
        char *inner;
        if (err == ERR_NONE && asprintf(&inner, "%s%s%s", path, slash, entries[i]->d_name) < 0)
            out_of_memory();
        if (err == ERR_NONE) {
            err = read_entry(self, inner, info);
            free(inner);
        }
        free(entries[i]);
    }

    free(entries);
    return err;
}

enum err log_files_read(struct log_reader *self, const char *path, struct err_info *info) {
    if (text_equal(path, "-"))
        return log_files_read_descriptor(self, "stdin", STDIN_FILENO, NULL, 0, info);

    struct stat file;
    if (stat(path, &file) != 0 || !S_ISDIR(file.st_mode))
        return read_file(self, path, info);

    const size_t before = self->inputs.count;
    const enum err err = read_dir(self, path, info);
    /* Each file that is read or skipped adds an input.  If none did, record the directory itself.
     */
    if (err == ERR_NONE && self->inputs.count == before)
        return skip(self, path, "is a directory without logs");

    return err;
}
