/* Creates the log directory and removes the logs of an earlier run. */
#include "systems/subject/session/saved_logs.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/io/output.h"
#include "runtime/session/subject_session.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/system_setup.h"

/* Returns the name of the next log file from an earlier run, such as A.log or A.sentinel.log, or
 * NULL.  That run may have had more nodes than this one. */
static const char *next_log(DIR *dir) {
    static_assert(NODES_MAX == 10, "A to J");
    static_assert(APP_PROCESSES_MAX == 8, "app-1 to app-8");
    if (dir == NULL)
        return NULL;

    for (const struct dirent *file = readdir(dir); file != NULL; file = readdir(dir)) {
        if (text_equal(file->d_name, APP_NAME ".log") ||
            fnmatch(APP_NAME "-[12345678].log", file->d_name, 0) == 0)
            return file->d_name;
        if (fnmatch("[ABCDEFGHIJ].*", file->d_name, 0) == 0 &&
            fnmatch("*.log", file->d_name, 0) == 0)
            return file->d_name;
    }

    return NULL;
}

static enum err check_dir(struct log_dir logs, const char *path, struct err_info *info) {
    enum err err = ERR_NONE;
    DIR *dir = opendir(path);
    if (dir == NULL)
        return errno == ENOENT ? ERR_NONE
                               : output_error(path, errno == ENOTDIR ? ERR_USAGE : ERR_WRITE,
                                              strerror(errno), info);

    const char *log = logs.force ? NULL : next_log(dir);
    if (log != NULL)
        err = err_describe(info, ERR_USAGE,
                           "%s already contains %s; choose another directory, or add --force",
                           text_excerpt(path, 200), text_excerpt(log, 60));

    closedir(dir);
    return err;
}

static bool is_copied(struct log_dir logs, const char *name) {
    char path[PATH_MAX];
    return logs.copied_from != NULL &&
           text_format_exact(path, sizeof path, "%s/%s", logs.copied_from, name) &&
           access(path, F_OK) == 0;
}

static enum err open_dir(struct log_dir logs, const char *path, struct trace_header *header,
                         struct err_info *info) {
    char absolute[PATH_MAX];
    enum err err = ERR_NONE;

    output_make_parents(path, 0777);
    const bool made = mkdir(path, 0777) == 0 || errno == EEXIST;
    DIR *dir = made && realpath(path, absolute) != NULL ? opendir(absolute) : NULL;
    if (dir == NULL)
        return output_error(path, ERR_WRITE, strerror(errno), info);
    if (!text_copy_exact(system_setup(header)->log_dir, LOG_DIR_BYTES, absolute))
        err = output_error(path, ERR_WRITE,
                           text_temp("the absolute path of a log directory is limited to %d bytes",
                                     LOG_DIR_BYTES - 1),
                           info);

    while (err == ERR_NONE) {
        const char *log = next_log(dir);
        if (log == NULL)
            break;
        if (!is_copied(logs, log) && unlinkat(dirfd(dir), log, 0) != 0)
            err = err_describe(info, ERR_WRITE, "cannot replace %s/%s: %s", text_excerpt(path, 200),
                               text_excerpt(log, 60), strerror(errno));
    }

    closedir(dir);
    return err;
}

enum err saved_logs_open(struct log_dir logs, const char *run, struct trace_header *header,
                         struct err_info *info) {
    struct text path = text_local_exact(PATH_MAX);
    text_append(&path, logs.path);
    if (run != NULL)
        output_expand_trace_path("/%", run, &path);

    if (path.truncated)
        return output_error(logs.path, ERR_WRITE, strerror(ENAMETOOLONG), info);

    const enum err err = check_dir(logs, path.data, info);
    return err != ERR_NONE ? err : open_dir(logs, path.data, header, info);
}
