/* Opens the operands of `explain`.  A pipe can be read only once, so its content type is not
 * detected until it is read. */
#include "cli/full/explain_input.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/survey/survey_results.h"
#include "harness/test_suite/test_results.h"
#include "campaign/scenario_results.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "logs/analysis/analysis.h"
#include "logs/read/files.h"
#include "logs/read/load.h"
#include "logs/read/log_reader.h"
#include "runtime/io/builtin.h"
#include "runtime/io/lines.h"
#include "runtime/io/file_type.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/memory.h"

static const struct results_kind *const kinds[] = { &scenario_results, &survey_results,
                                                    &test_results, NULL };

/* Returns true if `path` can be read only once.  A missing file is reported later, on opening. */
static bool is_pipe(const char *path) {
    struct stat file_info;
    if (text_equal(path, "-"))
        return true;
    return stat(path, &file_info) == 0 && !S_ISREG(file_info.st_mode) &&
           !S_ISDIR(file_info.st_mode);
}

static void close_logs(struct explain_input *self) {
    analysis_free(self->analysis);
    log_reader_close(self->reader);
    self->analysis = NULL;
    self->reader = NULL;
}

static bool has_extension(const char *path, const char *extension) {
    const char *dot = strrchr(path, '.');
    return dot != NULL && text_equal(dot, extension);
}

/* ---- traces ---- */

static enum err reject_mixed_input(const char *path, const char *description,
                                   struct err_info *info) {
    return err_describe(info, ERR_USAGE, "explain cannot mix traces, logs and results; %s is %s",
                        text_excerpt(path, 200), description);
}

static void add_trace(struct explain_input *self, const char *path) {
    buffer_add(&self->trace_paths, path, strlen(path) + 1);
}

/* Also adds a file that cannot be read, so that its error is reported. */
static void add_if_type(struct explain_input *self, const char *dir, const char *name,
                        enum file_type type) {
    char *path;
    if (asprintf(&path, "%s%s%s", dir, dir[strlen(dir) - 1] == '/' ? "" : "/", name) < 0)
        out_of_memory();

    if (access(path, R_OK) == 0 ? file_type_detect(path) == type : type == FILE_TYPE_TRACE)
        add_trace(self, path);
    free(path);
}

/* Adds the traces in `dir`, unless `dir` also contains logs.  A --keep directory has its logs in
 * subdirectories. */
static void add_saved_traces(struct explain_input *self, const char *dir) {
    struct dirent **files;
    const int count = scandir(dir, &files, NULL, alphasort);
    if (count < 0 && errno == ENOMEM)
        out_of_memory();
    if (count < 0)
        return;

    bool has_logs = false;
    for (int i = 0; i < count; i++)
        has_logs |= has_extension(files[i]->d_name, ".log");

    const size_t bytes = buffer_bytes(&self->trace_paths);
    for (int i = 0; !has_logs && i < count; i++) {
        if (has_extension(files[i]->d_name, ".jsonl"))
            add_if_type(self, dir, files[i]->d_name, FILE_TYPE_TRACE);
    }

    /* Beside traces, an empty file is a lost one. */
    for (int i = 0; i < count; i++) {
        if (buffer_bytes(&self->trace_paths) > bytes && has_extension(files[i]->d_name, ".jsonl"))
            add_if_type(self, dir, files[i]->d_name, FILE_TYPE_EMPTY);
        free(files[i]);
    }

    free(files);
}

/* Adds the traces of `path`, and returns its content type.  A pipe gives FILE_TYPE_EMPTY. */
static enum file_type list_path(struct explain_input *self, const char *path) {
    const enum file_type content = is_pipe(path) ? FILE_TYPE_EMPTY : file_type_detect(path);
    if (content != FILE_TYPE_OTHER) {
        add_trace(self, path);
        return content;
    }

    const size_t bytes = buffer_bytes(&self->trace_paths);
    add_saved_traces(self, path);
    return buffer_bytes(&self->trace_paths) > bytes ? FILE_TYPE_TRACE : content;
}

bool explain_input_has_trace(const struct explain_input *self) {
    return self->has_traces && self->next_offset < buffer_bytes(&self->trace_paths);
}

enum err explain_input_open_next_trace(struct explain_input *self, struct trace_source *out,
                                       const char **name, struct err_info *info) {
    const char *path = self->trace_paths.data + self->next_offset;
    self->next_offset += strlen(path) + 1;
    *name = text_equal(path, "-") ? "stdin" : path;

    const struct lines pipe = self->pipe;
    self->pipe = (struct lines){};
    return pipe.path != NULL ? trace_source_adopt(out, pipe, info)
                             : trace_source_open(out, path, info);
}

/* ---- results and logs ---- */

/* Reads the saved results in request->paths[from] onwards. */
static enum err read_results(struct explain_input *self, const struct explain_request *request,
                             int from, struct err_info *info) {
    enum err err = ERR_NONE;
    for (int i = from; err == ERR_NONE && i < request->path_count; i++) {
        struct lines file;
        err = lines_open(&file, request->paths[i], TRACE_LINE_READ_BYTES, info);
        if (err == ERR_NONE)
            err = shards_read(&self->shards, &file, info);
        lines_close(&file);
    }

    self->has_surveys = err == ERR_NONE && shards_are_pair(&self->shards);
    if (!self->has_surveys)
        return err == ERR_NONE ? shards_merge(&self->shards, &self->results, info) : err;

    for (enum survey_side side = 0; side < SIDE_COUNT; side++)
        self->surveys[side].name = shards_take(&self->shards, &self->surveys[side].results);
    return ERR_NONE;
}

/* Returns the display name of input `number` (from 1): its path, "stdin" for -, or "pipe2" for
 * /dev/fd/63.  Only the last form is stored in *out. */
static const char *pipe_name(const char *path, int number, struct text *out) {
    if (text_equal(path, "-"))
        return "stdin";
    if (!text_starts_with(path, "/dev/fd/") && !text_starts_with(path, "/proc/self/fd/"))
        return path;
    text_appendf(out, "pipe%d", number);
    return out->data;
}

/* Reads the pipe request->paths[index] as a log.  If the pipe holds results, or if it is the first
 * path and holds a trace, closes the log reader and switches to that type of input. */
static enum err read_pipe(struct explain_input *self, const struct explain_request *request,
                          int index, struct err_info *info) {
    const char *path = request->paths[index];
    struct lines pipe;
    enum file_type content;
    enum err err = file_type_peek(&pipe, path, &content, info);
    if (content == FILE_TYPE_TRACE && index == 0) {
        close_logs(self);
        self->has_traces = true;
        self->pipe = pipe;
        return ERR_NONE;
    }

    if (content == FILE_TYPE_RESULTS) {
        close_logs(self);
        err = shards_read(&self->shards, &pipe, info);
        lines_close(&pipe);
        return err == ERR_NONE ? read_results(self, request, index + 1, info) : err;
    }

    struct text name = text_local(16);
    if (content == FILE_TYPE_TRACE)
        err = reject_mixed_input(pipe.path, "a trace", info);
    if (err == ERR_NONE)
        err = log_files_read_descriptor(self->reader, pipe_name(path, index + 1, &name), pipe.fd,
                                        pipe.unread.data, pipe.unread.end, info);
    lines_close(&pipe);
    return err;
}

static enum err read_logs(struct explain_input *self, const struct explain_request *request,
                          struct err_info *info) {
    enum err err = logs_load(&self->reader, request->rules, info);
    if (err == ERR_NONE)
        err = log_reader_set_times(self->reader, &request->times, info);

    const char *system = request->analysis.system;
    if (err == ERR_NONE && system != NULL && !log_reader_has_system(self->reader, system))
        return err_describe(
            info, ERR_USAGE,
            "--system: unknown system `%s`; omit the option to detect it (ringleader help logs)",
            text_excerpt(system, 40));

    for (int i = 0; err == ERR_NONE && self->reader != NULL && i < request->path_count; i++) {
        const char *path = request->paths[i];
        err = is_pipe(path) ? read_pipe(self, request, i, info)
                            : log_files_read(self->reader, path, info);
    }

    if (err != ERR_NONE || self->reader == NULL)
        return err;

    err = log_reader_check_has_logs(self->reader, info);
    if (err != ERR_NONE)
        return err;

    err = analysis_new(&self->analysis, log_reader_finish(self->reader), &request->analysis, info);
    if (err != ERR_NONE)
        log_reader_print_unread(self->reader);
    return err;
}

/* ---- all input types ---- */

static bool is_scenario(const char *path) {
    return access(path, F_OK) == 0 ? has_extension(path, ".ring") : builtin_find(path) != NULL;
}

enum err explain_input_open(struct explain_input *self, const struct explain_request *request,
                            struct err_info *info) {
    *self =
        (struct explain_input){ .shards = { .kinds = kinds, .compared_kind = &survey_results } };
    const char *non_trace = NULL; /* a path that is known not to be a trace */
    bool has_results = false;

    for (int i = 0; i < request->path_count; i++) {
        const char *path = request->paths[i];
        if (is_scenario(path))
            return err_describe(info, ERR_USAGE, "%s is a scenario; run it with `ringleader run`",
                                text_excerpt(path, 200));

        const enum file_type content = list_path(self, path);

        self->has_traces |= content == FILE_TYPE_TRACE;
        has_results |= content == FILE_TYPE_RESULTS;
        if (content == FILE_TYPE_RESULTS || content == FILE_TYPE_OTHER)
            non_trace = path;
    }

    enum err err = ERR_NONE;
    if (!self->has_traces)
        err = has_results ? read_results(self, request, 0, info) : read_logs(self, request, info);
    return self->has_traces && non_trace != NULL
               ? reject_mixed_input(non_trace, "not a trace", info)
               : err;
}

void explain_input_close(struct explain_input *self) {
    shards_free(&self->shards);
    results_free(&self->results);
    for (enum survey_side side = 0; side < SIDE_COUNT; side++)
        results_free(&self->surveys[side].results);
    free(self->trace_paths.data);
    lines_close(&self->pipe);
    close_logs(self);
}
