/* Names, copies and removes scratch files. */
#include "campaign/scratch.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "campaign/run.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/io/output.h"
#include "runtime/io/output_file.h"
#include "runtime/program/redact_file.h"
#include "runtime/session/engine.h"
#include "runtime/session/programs.h"
#include "runtime/session/subject_session.h"

void scratch_reserve(struct scratch *self) {
    static_assert(sizeof programs_launcher.dir + sizeof "/run-4294967295" <=
                      sizeof self->path_prefix,
                  "every scratch path fits");
    static unsigned count;
    struct err_info ignored;

    if (programs_open(&ignored) == ERR_NONE)
        ENSURE(text_format_exact(self->path_prefix, sizeof self->path_prefix, "%s/run-%u",
                                 programs_launcher.dir, ++count));
}

void scratch_prepare(struct scratch *self, struct run_spec *spec) {
    if (self->path_prefix[0] == '\0')
        return;

    ENSURE(text_format_exact(self->trace_path, sizeof self->trace_path, "%s-%d.jsonl",
                             self->path_prefix, (int)getpid()));
    spec->scratch_trace_path = self->trace_path;

    const struct log_dir logs = { .path = self->log_dir, .force = true };
    struct err_info ignored;
    ENSURE(text_format_exact(self->log_dir, sizeof self->log_dir, "%s-%d-logs", self->path_prefix,
                             (int)getpid()));
    if (spec->header.subject->speaks_node_protocol)
        spec->scratch_log_dir = self->log_dir;
    else if (log_dir_open(logs, NULL, &spec->header, &ignored) != ERR_NONE)
        self->log_dir[0] = '\0';
}

enum err scratch_copy_file(const char *from, struct overwrite_policy overwrite, const char *to,
                           struct err_info *info) {
    FILE *in = fopen(from, "re");
    if (in == NULL)
        return output_error(to, ERR_WRITE, strerror(errno), info);

    struct output_file out = { .stream = stdout, .name = to };
    enum err err = output_check_overwrite(overwrite, to, OUTPUT_TRACE, info);
    if (err == ERR_NONE && !text_equal(to, "-"))
        err = output_file_open(&out, to, OUTPUT_REPLACE, info);
    if (err == ERR_NONE)
        err = output_file_copy(&out, in, info);
    if (err == ERR_NONE)
        err = output_file_close(&out, info);

    (void)fclose(in);
    return err == ERR_USAGE ? ERR_WRITE : err;
}

static void save_log(const struct engine *engine, uint8_t node, const char *dir) {
    struct text last_line = text_local(RUN_LINE_BYTES), log = text_local_exact(PATH_MAX);
    engine_append_stderr(engine, node, &last_line, &log);
    ENSURE(!log.truncated);
    if (last_line.length == 0)
        return;

    char copy[PATH_MAX];
    struct err_info ignored;
    ENSURE(text_format_exact(copy, sizeof copy, "%s/%s.log", dir, node_name(node)));
    (void)mkdir(dir, 0700);
    (void)scratch_copy_file(log.data, (struct overwrite_policy){ .force = true }, copy, &ignored);
}

void scratch_save_logs(const struct run_spec *spec, const struct engine *engine) {
    for (uint8_t node = 0; node < spec->header.cluster.node_count && spec->scratch_log_dir != NULL;
         node++)
        save_log(engine, node, spec->scratch_log_dir);
    if (spec->scratch_log_dir != NULL)
        redact_files(spec->scratch_log_dir);
}

bool scratch_has_logs(const struct scratch *self) {
    DIR *dir = self->log_dir[0] != '\0' ? opendir(self->log_dir) : NULL;
    if (dir == NULL)
        return false;

    bool has_logs = false;
    for (const struct dirent *file; !has_logs && (file = readdir(dir)) != NULL;) {
        struct stat status;
        has_logs = fstatat(dirfd(dir), file->d_name, &status, AT_SYMLINK_NOFOLLOW) == 0 &&
                   S_ISREG(status.st_mode) && status.st_size > 0;
    }

    closedir(dir);
    return has_logs;
}

void scratch_remove(const struct scratch *self) {
    if (self->trace_path[0] != '\0')
        (void)unlink(self->trace_path);

    DIR *dir = self->log_dir[0] != '\0' ? opendir(self->log_dir) : NULL;
    if (dir == NULL)
        return;

    for (const struct dirent *file; (file = readdir(dir)) != NULL;)
        (void)unlinkat(dirfd(dir), file->d_name, 0);
    closedir(dir);
    (void)rmdir(self->log_dir);
}
