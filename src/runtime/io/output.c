/* Never overwrites a file by accident, and never loses output silently.  The path "-" means stdout,
 * or stdin for an input. */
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
#include "runtime/io/output_file.h"
#include "runtime/io/print.h"

static const struct {
    const char *name, *magic;
} kinds[] = {
    [OUTPUT_TRACE] = { "trace", "{\"type\":\"header\"," },
    [OUTPUT_RECORDING] = { "ringleader recording", OUTPUT_RECORDING_BEGIN },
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
    char head[64] = "";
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

enum err output_check(struct overwrite_policy policy, const char *path, enum output_kind kind,
                      struct err_info *info) {
    const enum err err = output_check_overwrite(policy, path, kind, info);
    return err != ERR_NONE ? err : output_file_check(path, OUTPUT_REPLACE, info);
}

enum err output_check_dir_writable(const char *path, struct err_info *info) {
    struct text nearest = text_local_exact(PATH_MAX);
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

enum err output_check_replaceable(const char *path, struct err_info *info) {
    struct stat status;
    if (stat(path, &status) == 0 && !S_ISREG(status.st_mode))
        return output_error(path, ERR_WRITE, "it is not a regular file", info);
    return output_file_check(path, OUTPUT_REPLACE, info);
}

enum err output_replace(const char *path, const struct text *content, struct err_info *info) {
    struct output_file file;
    const enum err err = output_file_open(&file, path, OUTPUT_REPLACE, info);
    if (err != ERR_NONE)
        return err;

    (void)fwrite(content->data, 1, content->length, file.stream);
    return output_file_close(&file, info);
}

void output_make_parents(const char *path, mode_t mode) {
    for (const char *slash = strchr(path, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        struct text parent = text_local_exact(PATH_MAX);
        text_append_n(&parent, path, (size_t)(slash - path));
        if (parent.length > 0 && !parent.truncated)
            (void)mkdir(parent.data, mode);
    }
}

enum err output_open(struct output_file *out, struct overwrite_policy policy, const char *path,
                     enum output_kind kind, struct err_info *info) {
    const bool is_stream = kind == OUTPUT_TRACE || kind == OUTPUT_RECORDING;
    *out = (struct output_file){ .stream = text_equal(path, "-") ? stdout : NULL, .name = path };

    const enum err err = output_check_overwrite(policy, path, kind, info);
    if (err != ERR_NONE || out->stream == stdout)
        return err;
    return output_file_open(out, path, is_stream ? OUTPUT_STREAM : OUTPUT_REPLACE, info);
}

bool output_keep_earlier(const char *path) {
    if (text_equal(path, "-") || !output_file_has_content(path))
        return false;

    print(stderr, "ringleader: %s was not replaced, because there is no result\n", path);
    return true;
}

enum err output_close_stream(struct output_file *file, bool has_result, int write_errno,
                             struct err_info *info) {
    if (file->stream == NULL)
        return ERR_NONE;
    if (write_errno != 0 ||
        (!has_result && file->place == PLACE_NAMELESS && output_keep_earlier(file->name)))
        output_file_discard(file);

    return write_errno != 0 ? output_error(file->name, ERR_WRITE, strerror(write_errno), info)
                            : output_file_close(file, info);
}

bool output_is_step_summary(const char *path) {
    const char *summary = getenv("GITHUB_STEP_SUMMARY");
    return summary != NULL && summary[0] != '\0' && text_equal(path, summary);
}

/* Returns true if every directory in `path` is below the working directory and none is a symlink.
 */
static bool is_below_working_directory(const char *path) {
    for (const char *name = path, *slash; (slash = strchr(name, '/')) != NULL; name = slash + 1) {
        struct text dir = text_local_exact(PATH_MAX);
        struct stat status;
        text_append_n(&dir, path, (size_t)(slash - path));

        if (dir.truncated || slash == name || text_starts_with(name, "../"))
            return false;
        /* lstat() reports a symlink as a non-directory.  A missing directory passes here, and fails
         * when the file is created. */
        if (lstat(dir.data, &status) == 0 && !S_ISDIR(status.st_mode))
            return false;
    }

    return true;
}

enum err output_create(struct output_file *out, const char *path, bool is_confined,
                       struct err_info *info) {
    if (!is_confined || is_below_working_directory(path))
        return output_file_open(out, path, OUTPUT_CREATE, info);

    return output_error(
        path, ERR_WRITE,
        "a script can write only below its working directory, and not through symbolic links",
        info);
}

static int output_errno;

void output_record_error(FILE *out) {
    if (ferror(out) && output_errno == 0)
        output_errno = errno;
}

int output_end(int exit_code) {
    if (fflush(stdout) == 0 && !ferror(stdout))
        return exit_code;

    output_record_error(stdout);
    if (output_errno == 0)
        output_errno = errno; /* fflush() failed without marking the stream */
    if (output_errno == EPIPE)
        return exit_code;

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
