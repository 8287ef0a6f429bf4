/* Saves runs to a directory.  Scratch files are copied, not renamed, because they may be on another
 * file system. */
#include "campaign/save.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "campaign/campaign.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "campaign/run_entry.h"
#include "campaign/scratch.h"
#include "core/base/error.h"
#include "core/base/range.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "report/command_line.h"
#include "report/document.h"
#include "report/report_files.h"
#include "report/reproduce.h"
#include "report/run_record.h"
#include "runtime/io/output.h"
#include "runtime/io/output_file.h"
#include "runtime/io/print.h"
#include "runtime/session/subject_session.h"
#include "runtime/session/trace_source.h"

enum { FILE_STEM_BYTES = NAME_MAX - sizeof ".jsonl" };

/* ---- files ---- */

/* Joins `dir`, `name` and `suffix` into the path `out`, and returns `out`. */
static const char *join_path(char out[PATH_MAX], const char *dir, const char *name,
                             const char *suffix) {
    const char *slash = dir[0] == '\0' || dir[strlen(dir) - 1] == '/' ? "" : "/";
    ENSURE(text_format_exact(out, PATH_MAX, "%s%s%s%s", dir, slash, name, suffix));
    return out;
}

/* Appends an untrusted name as a safe file name: "lossy, seed 4" becomes lossy-seed-4. */
static void append_file_name(const char *name, struct text *out) {
    for (; *name != '\0'; name++) {
        const unsigned char c = (unsigned char)*name;
        if (c > SCHAR_MAX || isalnum(c) || (out->length > 0 && strchr("._=+", c) != NULL))
            text_append_char(out, *name);
        else if (out->length > 0 && out->data[out->length - 1] != '-')
            text_append_char(out, '-');
    }

    if (out->length == 0)
        text_append(out, "run");
}

/* ---- trace, logs and scenario ---- */

enum err save_trace(struct campaign_run *run, struct overwrite_policy overwrite, const char *path,
                    struct err_info *info) {
    const enum err err = campaign_run_ensure_trace(run, info);

    return err == ERR_NONE ? scratch_copy_file(run->scratch.trace_path, overwrite, path, info)
                           : err;
}

enum err save_load_record(struct entry *entry, struct campaign_run *run, struct err_info *info) {
    if (entry->record != NULL)
        return ERR_NONE;

    struct trace_source trace;
    enum err err = campaign_run_ensure_trace(run, info);
    if (err == ERR_NONE)
        err = trace_source_open(&trace, run->scratch.trace_path, info);
    if (err != ERR_NONE)
        return err;

    entry->record = run_record_new(&run->spec.header);
    for (struct event event; trace_source_next(&trace, &event, &err, info) == ENGINE_EVENT;)
        run_record_handle_event(entry->record, &event);
    run_record_finish(entry->record, run->result.end_us);

    trace_source_close(&trace);
    return err;
}

/* Copies only regular files, because the nodes can write to their log directory. */
static enum err copy_logs(const struct campaign_run *run, const char *to, struct err_info *info) {
    DIR *dir = opendir(run->scratch.log_dir);
    if (dir == NULL)
        return output_error(to, ERR_WRITE, strerror(errno), info);

    enum err err = ERR_NONE;
    if (mkdir(to, 0777) != 0 && errno != EEXIST)
        err = output_error(to, ERR_WRITE, strerror(errno), info);

    for (const struct dirent *file; err == ERR_NONE && (file = readdir(dir)) != NULL;) {
        char log[PATH_MAX], copy[PATH_MAX];
        struct stat status;
        if (lstat(join_path(log, run->scratch.log_dir, file->d_name, ""), &status) == 0 &&
            S_ISREG(status.st_mode))
            err = scratch_copy_file(log, (struct overwrite_policy){ .force = true },
                                    join_path(copy, to, file->d_name, ""), info);
    }

    closedir(dir);
    if (err != ERR_NONE || run->spec.header.subject->speaks_node_protocol)
        return err;

    /* Only now remove the other logs of an earlier run, so that an error loses nothing. */
    struct trace_header header = run->spec.header;
    const struct log_dir logs = { .path = to, .force = true, .copied_from = run->scratch.log_dir };
    return log_dir_open(logs, NULL, &header, info);
}

static enum err write_scenario(struct save_dir *self, const struct entry *entry,
                               const struct run_spec *spec, const char *path) {
    if (entry->scenario == NULL && reproduce_unavailable_reason(entry->record) != NULL)
        return ERR_NONE;

    struct output_file output;
    if (output_open(&output, self->overwrite, path, OUTPUT_SAVED_SCENARIO, &self->info) != ERR_NONE)
        return ERR_WRITE;

    FILE *file = output.stream;
    struct text command = text_local(COMMAND_LINE_BYTES);
    reproduce_format_file_command(&spec->header, path,
                                  entry->scenario != NULL ? spec->min_duration_us : 0, &command);
    print(file, OUTPUT_SAVED_SCENARIO_BEGIN "%s\n# %s\n", entry->reason, command.data);

    if (entry->scenario != NULL)
        reproduce_print_scenario(file, entry->scenario, &spec->header);
    else
        reproduce_print_recorded(file, entry->record);

    return output_file_close(&output, &self->info);
}

/* ---- the directory ---- */

static enum err make_dir(struct save_dir *self) {
    for (unsigned number = 1; self->path[0] == '\0'; number++) {
        char numbered[NAME_MAX];
        ENSURE(text_format_exact(numbered, sizeof numbered, "ringleader-failure-%u", number));
        const char *path = self->requested_path != NULL ? self->requested_path : numbered;

        output_make_parents(path, 0777);
        if (mkdir(path, 0777) == 0 || (errno == EEXIST && self->requested_path != NULL))
            ENSURE(text_copy_exact(self->path, sizeof self->path, path));
        else if (errno != EEXIST)
            return output_error(path, ERR_WRITE, strerror(errno), &self->info);
    }

    return ERR_NONE;
}

static void record_saved_dir(const struct save_dir *self, struct results *results) {
    struct text dir = text_local(PATH_MAX);
    text_appendf(&dir, "%s", self->path);
    results_add_lines(results, &results->saved_dirs, dir.data);
}

void save_create_dir(struct save_dir *self, struct results *results) {
    if (self->err == ERR_NONE)
        self->err = make_dir(self);
    if (self->err == ERR_NONE)
        record_saved_dir(self, results);
}

static void record_saved_run(const struct save_dir *self, struct results *results,
                             const struct entry *entry, const struct run_result *result,
                             const char *trace) {
    record_saved_dir(self, results);
    if (results->show_command[0] != '\0' || entry->exit_code != EXIT_VIOLATED)
        return;

    struct text command = text_local(COMMAND_LINE_BYTES);
    text_append(&command, "ringleader ");
    text_append_shell_path(&command, trace);
    text_appendf(&command, " --at %s", short_duration(run_failure_replay_time_us(result)).data);
    results->show_command = results_copy_string(results, command.data);
}

/* Returns true if another entry was saved under this file name, as with "a b" and "a-b". */
static bool is_name_taken(const struct save_dir *self, const struct results *results,
                          const struct entry *entry, const char *name) {
    char path[PATH_MAX];
    if (access(join_path(path, self->path, name, ".jsonl"), F_OK) != 0)
        return false;

    for (size_t i = 0; i < results->count; i++) {
        struct text other = text_local(FILE_STEM_BYTES);
        append_file_name(results->entries[i]->name, &other);
        if (results->entries[i] != entry && text_equal(other.data, name))
            return true;
    }

    return false;
}

bool save_is_failed_start(const struct campaign_run *run) {
    return run->spec.header.subject->has_startup && !run->result.has_started &&
           run->result.cause != CAUSE_INTERRUPTED && scratch_has_logs(&run->scratch);
}

/* Returns false if the run has no result, and would replace an earlier one.  The logs of a failed
 * start are needed all the same, so it gets another name. */
static bool spare_earlier_run(const struct save_dir *self, const struct campaign_run *run,
                              struct text *name) {
    char path[PATH_MAX];
    if (run_has_result(&run->result) || self->requested_path == NULL ||
        !output_keep_earlier(join_path(path, self->requested_path, name->data, ".jsonl")))
        return true;

    text_append(name, "--not-started");
    return save_is_failed_start(run) && !name->truncated;
}

void save_run(struct save_dir *self, struct results *results, struct entry *entry,
              struct campaign_run *run) {
    char path[PATH_MAX];
    struct text name = text_local(FILE_STEM_BYTES);
    append_file_name(entry->name, &name);
    if (is_name_taken(self, results, entry, name.data))
        text_appendf(&name, "--%" PRIu64, entry->order.position + 1);
    if (self->err != ERR_NONE || !spare_earlier_run(self, run, &name))
        return;

    self->err = save_load_record(entry, run, &self->info);
    if (self->err == ERR_NONE)
        self->err = make_dir(self);
    if (self->err == ERR_NONE)
        self->err = save_trace(run, self->overwrite,
                               join_path(path, self->path, name.data, ".jsonl"), &self->info);
    if (self->err != ERR_NONE) {
        if (self->requested_path == NULL && rmdir(self->path) == 0) /* it was still empty */
            self->path[0] = '\0';
        return;
    }

    record_saved_run(self, results, entry, &run->result, path);
    if (access(run->scratch.log_dir, F_OK) == 0)
        self->err = copy_logs(run, join_path(path, self->path, name.data, "-logs"), &self->info);
    if (self->err == ERR_NONE && self->start_logs_path[0] == '\0' && save_is_failed_start(run))
        ENSURE(text_copy_exact(self->start_logs_path, sizeof self->start_logs_path, path));
    if (self->err == ERR_NONE)
        self->err = write_scenario(self, entry, &run->spec,
                                   join_path(path, self->path, name.data, ".ring"));
}

void save_campaign_report(struct save_dir *self, const struct document *report,
                          struct shard_number shard, bool has_result) {
    const char *name = shard.count > 1 ? text_temp("report-%" PRIu64, shard.index) : "report";
    char path[PATH_MAX];

    join_path(path, self->path, name, ".html");
    if (self->err == ERR_NONE && (has_result || !output_keep_earlier(path)))
        self->err = report_file_write(self->overwrite, path, report, &self->info);
}
