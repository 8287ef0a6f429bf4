/* Writes a file whole or not at all. */
#include "runtime/io/output_file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/io/output.h"
#include "runtime/threads/waiting.h"

enum { LINKS_MAX = 40, COPY_BLOCK_BYTES = 1 << 15 };

static thread_local const struct output_file *unfinished; /* see output_file_abandon() */

/* ---- where to write ---- */

/* Returns the length of the path's directory, with its final slash. */
static int dir_length(const char *path) {
    const char *slash = strrchr(path, '/');
    return slash != NULL ? (int)(slash + 1 - path) : 0;
}

/* Returns true for the name of an open descriptor, which would not follow a renamed file. */
static bool is_descriptor(const char *path) {
    return text_starts_with(path, "/dev/fd/") || text_starts_with(path, "/proc/");
}

/* Sets self->path to the file that self->name links to, which need not exist. */
static bool follow_links(struct output_file *self) {
    char target[PATH_MAX];
    if (!text_copy_exact(self->path, sizeof self->path, self->name))
        return false;

    for (int i = 0; i < LINKS_MAX && !is_descriptor(self->path); i++) {
        const ssize_t length = readlink(self->path, target, sizeof target - 1);
        if (length <= 0)
            break;

        target[length] = '\0';
        const size_t kept = target[0] == '/' ? 0 : (size_t)dir_length(self->path);
        if (!text_copy_exact(self->path + kept, sizeof self->path - kept, target))
            return false;
    }

    return true;
}

/* Sets self->path and self->place.  *old describes the existing file, or is zeroed.  Returns false
 * and sets errno if the file may not be written. */
static bool choose_place(struct output_file *self, enum output_mode mode, struct stat *old) {
    *old = (struct stat){};
    self->place = PLACE_NEW;
    if (mode == OUTPUT_CREATE)
        return text_copy_exact(self->path, sizeof self->path, self->name);
    if (!follow_links(self))
        return false;

    if (stat(self->name, old) != 0) {
        *old = (struct stat){};
        self->place = mode == OUTPUT_REPLACE ? PLACE_RENAMED : PLACE_NEW;
        return errno == ENOENT && self->path[0] != '\0';
    }

    self->old_bytes = old->st_size;
    if (!S_ISREG(old->st_mode) || is_descriptor(self->path))
        self->place = PLACE_DIRECT;
    else if (mode == OUTPUT_APPEND || old->st_size == 0)
        self->place = PLACE_END;
    else
        self->place = mode == OUTPUT_STREAM ? PLACE_NAMELESS : PLACE_RENAMED;

    errno = EISDIR;
    return !S_ISDIR(old->st_mode) && access(self->name, W_OK) == 0;
}

bool output_file_has_content(const char *path) {
    struct output_file file = { .name = path };
    struct stat old;
    return choose_place(&file, OUTPUT_STREAM, &old) && file.place == PLACE_NAMELESS;
}

/* ---- opening ---- */

/* A signal could otherwise end the process while the file is half written. */
static void block_signals(struct output_file *self) {
    sigset_t all;
    (void)sigfillset(&all);
    self->blocks_signals = pthread_sigmask(SIG_BLOCK, &all, &self->old_signal_mask) == 0;
}

static void unblock_signals(struct output_file *self) {
    if (!self->blocks_signals)
        return;

    unfinished = NULL;
    self->blocks_signals = false;
    (void)pthread_sigmask(SIG_SETMASK, &self->old_signal_mask, NULL);
}

/* Creates a file beside self->path, with the owner and mode of `old`.  Returns its descriptor, or
 * -1. */
static int create_temp(struct output_file *self, const struct stat *old) {
    const bool exists = S_ISREG(old->st_mode);
    int fd = -1;
    errno = EEXIST;
    for (unsigned number = 0; fd < 0 && errno == EEXIST; number++) {
        if (text_format_exact(self->temp_path, sizeof self->temp_path, "%.*s.ringleader-%ld-%u",
                              dir_length(self->path), self->path, (long)getpid(), number))
            fd = open(self->temp_path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, exists ? 0600 : 0666);
    }

    if (fd >= 0 && exists) {
        /* Only root can give a file away, but any member can keep its group. */
        if (fchown(fd, old->st_uid, old->st_gid) != 0)
            (void)!fchown(fd, (uid_t)-1, old->st_gid);
        (void)fchmod(fd, old->st_mode & 0777);
    }
    if (fd >= 0 && self->place == PLACE_NAMELESS)
        (void)unlink(self->temp_path);
    return fd;
}

static int open_in_place(const struct output_file *self, enum output_mode mode,
                         const struct stat *old) {
    const int creates = mode == OUTPUT_CREATE ? O_CREAT | O_EXCL : O_CREAT;
    struct wait_handle waiting = {};
    if (S_ISFIFO(old->st_mode))
        waiting =
            waiting_begin(text_temp("a reader of %s", text_excerpt(self->name, 200)), TIME_NEVER);

    const int fd =
        open(self->name, O_WRONLY | O_APPEND | O_CLOEXEC | (self->place == PLACE_NEW ? creates : 0),
             0666);
    const int error = errno;
    waiting_end(&waiting);
    errno = error;
    return fd;
}

static void undo(const struct output_file *self) {
    if (self->place == PLACE_NEW)
        (void)unlink(self->path);
    else if (self->place == PLACE_END)
        (void)!truncate(self->path, self->old_bytes);
    else if (self->place == PLACE_RENAMED)
        (void)unlink(self->temp_path);
}

static enum err describe_open_error(const struct output_file *self, int error,
                                    bool needs_other_file, struct err_info *info) {
    if (error == EEXIST)
        return output_error(self->name, ERR_USAGE, "it already exists", info);
    if (needs_other_file && (error == EACCES || error == EROFS))
        return output_error(self->name, ERR_WRITE,
                            "its directory is not writable, so it cannot be replaced safely", info);
    return output_error(self->name, ERR_WRITE, strerror(error), info);
}

enum err output_file_open(struct output_file *self, const char *path, enum output_mode mode,
                          struct err_info *info) {
    struct stat old;
    *self = (struct output_file){ .name = path };
    if (!choose_place(self, mode, &old))
        return describe_open_error(self, errno, false, info);
    if (self->place != PLACE_DIRECT)
        block_signals(self);

    const bool has_temp = self->place == PLACE_RENAMED || self->place == PLACE_NAMELESS;
    const int fd = has_temp ? create_temp(self, &old) : open_in_place(self, mode, &old);
    self->stream = fd >= 0 ? fdopen(fd, has_temp ? "w+" : "w") : NULL;
    const int error = errno;
    if (fd >= 0 && self->stream == NULL) {
        (void)close(fd);
        undo(self);
    }

    if (self->stream == NULL || mode == OUTPUT_STREAM)
        unblock_signals(self);
    if (self->blocks_signals)
        unfinished = self;
    return self->stream != NULL
               ? ERR_NONE
               : describe_open_error(self, error, has_temp && S_ISREG(old.st_mode), info);
}

enum err output_file_check(const char *path, enum output_mode mode, struct err_info *info) {
    struct output_file file = { .name = path };
    struct stat old;
    if (!choose_place(&file, mode, &old))
        return describe_open_error(&file, errno, false, info);
    /* A pipe would lose its reader, and a file what another process appends meanwhile. */
    if (file.place == PLACE_DIRECT || file.place == PLACE_END)
        return ERR_NONE;

    const enum err err = output_file_open(&file, path, mode, info);
    output_file_discard(&file);
    return err;
}

/* ---- closing ---- */

/* Returns 0, or the errno of a write that has failed. */
static int flush(FILE *stream) {
    if (fflush(stream) == 0 && !ferror(stream))
        return 0;

    const int error = errno != 0 ? errno : EIO;
    if (stream == stdout)
        output_record_error(stdout);
    return error;
}

/* Closes the stream.  Unless `error` is set, puts the file in its place.  Returns 0, or the errno
 * because of which the path is as it was before. */
static int finish(struct output_file *self, int error) {
    const bool renames = self->place == PLACE_RENAMED;
    /* Otherwise a power failure could leave neither the old content nor the new. */
    if (error == 0 && renames && self->old_bytes > 0 && fsync(fileno(self->stream)) != 0)
        error = errno;
    if (self->stream != stdout && fclose(self->stream) != 0 && error == 0)
        error = errno;
    if (error == 0 && renames && rename(self->temp_path, self->path) != 0)
        error = errno;

    if (error != 0)
        undo(self);
    self->stream = NULL;
    unblock_signals(self);
    return error;
}

void output_file_discard(struct output_file *self) {
    if (self->stream != NULL)
        (void)finish(self, ECANCELED);
}

void output_file_abandon(void) {
    if (unfinished != NULL)
        undo(unfinished);
}

enum err output_file_copy(struct output_file *self, FILE *from, struct err_info *info) {
    char block[COPY_BLOCK_BYTES];
    while (!ferror(self->stream) && !feof(from) && !ferror(from))
        (void)fwrite(block, 1, fread(block, 1, sizeof block, from), self->stream);
    if (!ferror(from))
        return ERR_NONE;

    return output_error(self->name, ERR_READ, strerror(finish(self, errno != 0 ? errno : EIO)),
                        info);
}

static enum err commit(struct output_file *self, struct err_info *info) {
    const int error = finish(self, flush(self->stream));
    return error == 0 ? ERR_NONE : output_error(self->name, ERR_WRITE, strerror(error), info);
}

/* An unlinked file cannot be given a name again, so it is copied. */
static enum err commit_copy(const struct output_file *self, struct err_info *info) {
    struct output_file copy;
    if (flush(self->stream) != 0 || fseek(self->stream, 0, SEEK_SET) != 0)
        return output_error(self->name, ERR_WRITE, strerror(errno), info);

    enum err err = output_file_open(&copy, self->name, OUTPUT_REPLACE, info);
    if (copy.stream != NULL)
        err = output_file_copy(&copy, self->stream, info);
    return copy.stream != NULL ? commit(&copy, info) : err;
}

enum err output_file_close(struct output_file *self, struct err_info *info) {
    if (self->stream == NULL)
        return ERR_NONE;
    if (self->place != PLACE_NAMELESS)
        return commit(self, info);

    const enum err err = commit_copy(self, info);
    output_file_discard(self);
    return err;
}
