/* Output files and stdout.  Never overwrites a file by accident, and never loses output silently.
 * The path "-" means stdout, or stdin for an input. */
#include "runtime/io/output.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/io/print.h"
#include "runtime/threads/waiting.h"

static const struct {
    const char *name, *magic;
} kinds[] = {
    [OUTPUT_TRACE] = { "trace", "{\"type\":\"header\"," },
    [OUTPUT_RECORDING] = { "screen recording", "{\"version\": 2, " },
    [OUTPUT_SAVED_SCENARIO] = { "saved scenario", OUTPUT_SAVED_SCENARIO_BEGIN },
    [OUTPUT_HTML] = { "ringleader report", OUTPUT_HTML_BEGIN },
    [OUTPUT_MARKDOWN] = { "ringleader report", OUTPUT_MARKDOWN_BEGIN },
};

enum err output_error(const char *path, enum err err, const char *reason, struct err_info *info) {
    return err_describe(info, err, "cannot write %s: %s", text_excerpt(path, 200), reason);
}

/* Returns true if `path` is the file described by `status`.  `path` may be NULL, or "-" for
 * stdin. */
static bool is_same_file(const char *path, const struct stat *status) {
    struct stat other;
    if (path == NULL)
        return false;

    const int failed = text_equal(path, "-") ? fstat(STDIN_FILENO, &other) : stat(path, &other);
    return failed == 0 && other.st_dev == status->st_dev && other.st_ino == status->st_ino;
}

enum err output_check_overwrite(struct overwrite_policy policy, const char *path,
                                enum output_kind kind, struct err_info *info) {
    struct stat status;
    if (text_equal(path, "-") || stat(path, &status) != 0 || !S_ISREG(status.st_mode))
        return ERR_NONE;

    bool in_use = is_same_file(policy.key_script, &status) ||
                  (kind != OUTPUT_TRACE && is_same_file(policy.trace_path, &status));
    for (int i = 0; i < policy.input_count; i++)
        in_use |= is_same_file(policy.inputs[i], &status);
    if (in_use)
        return output_error(path, ERR_USAGE, "this command also uses the file for another purpose",
                            info);
    if (status.st_size == 0 || policy.force)
        return ERR_NONE;

    /* The first bytes identify the kind; `head` is longer than any kinds[].magic. */
    char head[40] = "";
    const int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0)
        return output_error(path, ERR_WRITE, strerror(errno), info);

    const bool same_kind =
        read(file, head, sizeof head - 1) > 0 && text_starts_with(head, kinds[kind].magic);
    close(file);
    if (same_kind)
        return ERR_NONE;

    return err_describe(
        info, ERR_USAGE,
        "cannot write %s: it exists and is not a %s; name another file, or add --force",
        text_excerpt(path, 200), kinds[kind].name);
}

/* Returns 0 if the file could be opened for writing, otherwise an errno value. */
static int try_writing(const char *path) {
    struct stat status;
    if (stat(path, &status) == 0) {
        if (S_ISDIR(status.st_mode))
            return EISDIR;
        return access(path, W_OK) == 0 ? 0 : errno;
    }

    /* A dangling symlink gives EEXIST, but is writable. */
    const int file = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);
    if (file < 0)
        return errno == EEXIST ? 0 : errno;

    close(file);
    unlink(path);
    return 0;
}

enum err output_check_writable(const char *path, struct err_info *info) {
    const int error = try_writing(path);
    return error == 0 ? ERR_NONE : output_error(path, ERR_WRITE, strerror(error), info);
}

enum err output_check_dir_writable(const char *path, struct err_info *info) {
    struct text nearest = text_local(PATH_MAX);
    text_append(&nearest, path[0] == '/' ? "" : "./");
    text_append(&nearest, path);
    text_append(&nearest, "/");
    int error = nearest.truncated ? ENAMETOOLONG : ENOENT;

    /* The nearest directory that exists decides.  With the final slash, a file gives ENOTDIR. */
    for (size_t end = nearest.length; path[0] != '\0' && error == ENOENT && end > 0; end--) {
        nearest.data[end] = '\0';
        if (nearest.data[end - 1] == '/')
            error = access(nearest.data, W_OK | X_OK) == 0 ? 0 : errno;
    }

    return error == 0 ? ERR_NONE : output_error(path, ERR_WRITE, strerror(error), info);
}

/* A file that is being replaced by renaming another one from the same directory. */
struct replacement {
    char path[PATH_MAX], temp_path[PATH_MAX];
    int temp_fd;
};

/* Creates the temporary file.  Returns NULL, or the reason for an error. */
static const char *begin_replacement(struct replacement *self, const char *path) {
    struct stat status;
    const bool exists = stat(path, &status) == 0;
    if (exists && !S_ISREG(status.st_mode))
        return "it is not a regular file";
    if (exists ? access(path, W_OK) != 0 || realpath(path, self->path) == NULL
               : errno != ENOENT || !text_copy_exact(self->path, sizeof self->path, path))
        return strerror(errno);
    if (!text_format_exact(self->temp_path, sizeof self->temp_path, "%s.%ld.new", self->path,
                           (long)getpid()))
        return strerror(errno);

    self->temp_fd = open(self->temp_path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);
    if (self->temp_fd < 0)
        return strerror(errno);
    if (exists)
        (void)fchmod(self->temp_fd, status.st_mode & 0777);
    return NULL;
}

enum err output_check_replaceable(const char *path, struct err_info *info) {
    struct replacement file = { .temp_fd = -1 };
    const char *reason = begin_replacement(&file, path);
    if (reason != NULL)
        return output_error(path, ERR_WRITE, reason, info);

    (void)close(file.temp_fd);
    (void)unlink(file.temp_path);
    return ERR_NONE;
}

enum err output_replace(const char *path, const struct text *content, struct err_info *info) {
    struct replacement file = { .temp_fd = -1 };
    const char *reason = begin_replacement(&file, path);
    if (reason != NULL)
        return output_error(path, ERR_WRITE, reason, info);

    errno = ENOSPC; /* reported for a short write */
    if (write(file.temp_fd, content->data, content->length) != (ssize_t)content->length ||
        fsync(file.temp_fd) != 0)
        reason = strerror(errno);
    if (close(file.temp_fd) != 0 || (reason == NULL && rename(file.temp_path, file.path) != 0))
        reason = strerror(errno);
    if (reason == NULL)
        return ERR_NONE;

    (void)unlink(file.temp_path);
    return output_error(path, ERR_WRITE, reason, info);
}

void output_make_parents(const char *path, mode_t mode) {
    for (const char *slash = strchr(path, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        struct text parent = text_local(PATH_MAX);
        text_append_n(&parent, path, (size_t)(slash - path));
        if (parent.length > 0 && !parent.truncated)
            (void)mkdir(parent.data, mode);
    }
}

FILE *output_open(struct overwrite_policy policy, const char *path, enum output_kind kind,
                  struct err_info *info) {
    if (output_check_overwrite(policy, path, kind, info) != ERR_NONE)
        return NULL;

    /* Opening a named pipe waits for its reader. */
    struct stat status;
    struct wait_handle waiting = {};
    if (stat(path, &status) == 0 && S_ISFIFO(status.st_mode))
        waiting = waiting_begin(text_temp("a reader of %s", text_excerpt(path, 200)), TIME_NEVER);

    FILE *file = text_equal(path, "-") ? stdout : fopen(path, "we");
    waiting_end(&waiting);
    if (file == NULL)
        output_error(path, ERR_WRITE, strerror(errno), info);
    return file;
}

bool output_is_step_summary(const char *path) {
    const char *summary = getenv("GITHUB_STEP_SUMMARY");
    return summary != NULL && summary[0] != '\0' && text_equal(path, summary);
}

/* Returns true if every directory in `path` is below the working directory and none is a symlink.
 */
static bool is_below_working_directory(const char *path) {
    for (const char *name = path, *slash; (slash = strchr(name, '/')) != NULL; name = slash + 1) {
        struct text dir = text_local(PATH_MAX);
        struct stat status;
        text_append_n(&dir, path, (size_t)(slash - path));

        if (slash == name || text_starts_with(name, "../"))
            return false;
        /* lstat() reports a symlink as a non-directory.  A missing directory passes here, and fails
         * when the file is created. */
        if (lstat(dir.data, &status) == 0 && !S_ISDIR(status.st_mode))
            return false;
    }

    return true;
}

FILE *output_create(const char *path, bool is_confined, struct err_info *info) {
    const char *reason =
        "a script can write only below its working directory, and not through symbolic links";
    if (!is_confined || is_below_working_directory(path)) {
        FILE *file = fopen(path, "wxe"); /* x: fail if the path exists, even as a symlink */
        if (file != NULL)
            return file;
        reason = errno == EEXIST ? "it already exists" : strerror(errno);
    }

    output_error(path, ERR_WRITE, reason, info);
    return NULL;
}

static int output_errno;

void output_record_error(FILE *out) {
    if (ferror(out) && output_errno == 0)
        output_errno = errno;
}

enum err output_close(FILE *file, const char *path, struct err_info *info) {
    const bool written = fflush(file) == 0 && !ferror(file);
    if (!written)
        output_record_error(file);
    /* stdout stays open.  If all was written, the error is that of fclose(), which is in errno. */
    if ((file == stdout || fclose(file) == 0) && written)
        return ERR_NONE;
    return output_error(path, ERR_WRITE, strerror(written ? errno : output_errno), info);
}

bool output_close_created(FILE *file, const char *path, struct err_info *info) {
    if (file == NULL)
        return false;
    if (output_close(file, path, info) == ERR_NONE)
        return true;
    unlink(path);
    return false;
}

int output_end(int exit_code) {

    if (fflush(stdout) == 0 && !ferror(stdout))
        return exit_code;

    output_record_error(stdout);
    if (output_errno == 0)
        output_errno = errno; /* fflush() failed without marking the stream */
    /* A closed pipe (`| head -1`) is not an error, and neither is a run that it interrupted. */
    if (output_errno == EPIPE)
        return exit_code == EXIT_INCONCLUSIVE ? EXIT_PASS : exit_code;

    print(stderr, "ringleader: cannot write to stdout: %s\n", strerror(output_errno));
    clearerr(stdout);

    return exit_code_most_severe(exit_code, EXIT_ENVIRONMENT);
}

void output_expand_trace_path(const char *pattern, const char *name, struct text *out) {
    const size_t before = strcspn(pattern, "%");
    text_append_n(out, pattern, before);
    if (pattern[before] == '\0')
        return;

    for (; *name != '\0'; name++)
        text_append_n(out, *name == '/' ? "-" : name, 1);
    text_append(out, pattern + before + 1);
}
