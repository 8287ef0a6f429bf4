/* What the commands with --report have in common: checking and writing the files, and telling the
 * command line again. */
#include "report/report_job.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "report/document.h"
#include "report/files.h"
#include "report/repeat.h"
#include "report/run_record.h"
#include "runtime/io/builtin.h"
#include "runtime/io/print.h"
#include "runtime/session/catalog.h"
#include "runtime/session/setup.h"

int report_job_open(struct report_job *self, struct report_request request) {
    struct err_info info = { "" };
    enum err err = ERR_NONE;
    *self = (struct report_job){ .request = request };

    for (int i = 0; i < request.path_count && err == ERR_NONE; i++)
        err = report_file_check(request.overwrite, request.paths[i], &info);

    return exit_code_report(err, &info);
}

int report_job_close(struct report_job *self, int code) {
    const struct report_request *request = &self->request;
    const bool has_content = self->document.first != NULL || self->document.lacks_memory;
    fflush(stdout); /* so that the line about a report comes after the results */

    for (int i = 0; i < request->path_count && has_content; i++) {
        const char *path = request->paths[i];
        struct err_info info = { "" };

        const enum err err = report_file_write(request->overwrite, path, &self->document, &info);
        code = exit_code_worse(code, exit_code_report(err, &info));
        if (err == ERR_NONE && !request->is_quiet)
            print(stderr, "The report is in %s.\n", path);
    }

    document_free(&self->document);
    while (self->records != NULL)
        report_job_discard(self, self->records);
    return code;
}

struct run_record *report_job_record(struct report_job *self, const struct trace_header *header) {
    if (!report_is_wanted(self))
        return NULL;

    struct run_record *record = run_record_new(header);
    if (record == NULL) {
        self->document.lacks_memory = true;
        return NULL;
    }

    record->next = self->records;
    self->records = record;
    return record;
}

void report_job_discard(struct report_job *self, struct run_record *record) {
    for (struct run_record **link = &self->records; *link != NULL; link = &(*link)->next) {
        if (*link == record) {
            *link = record->next;
            run_record_free(record);
            return;
        }
    }
}

/* ---- the command line ---- */

/* Does the option only say where and how the results are shown? */
static bool is_about_output(const char *name) {
    static const char *const names[] = { "report", "trace", "logs",    "out",  "format",
                                         "force",  "quiet", "verbose", "jobs", "headless" };
    for (size_t i = 0; i < COUNT_OF(names); i++) {
        if (text_equal(name, names[i]))
            return true;
    }

    return false;
}

/* Adds the program's name, the command, and its options as they were given, but for those that
 * choose what the command gets anew: `own` is "seed", "only", "shard" or "". */
static void add_options(const struct command_line *line, const char *own, struct text *out) {
    text_addf(out, "ringleader %s", line->command);
    for (const struct option_given *given = line->given; given < line->given + line->given_count;
         given++) {
        const char *chooses = text_equal(given->name, "seeds") ? "seed" : given->name;
        const bool is_other_part = text_equal(own, "only") && text_equal(given->name, "shard");
        if (is_about_output(given->name) || text_equal(chooses, own) || is_other_part)
            continue;

        text_addf(out, " --%s", given->name);
        if (given->has_text) {
            text_add_char(out, ' ');
            text_add_shell_word(out, given->text);
        }
    }
}

static void add_operand(const char *operand, struct text *out) {
    text_add_char(out, ' ');
    text_add_shell_path(out, operand);
}

/* Adds the words after `--`, if there are any. */
static void add_program(const struct command_line *line, struct text *out) {
    if (line->program == NULL)
        return;

    text_add(out, " --");
    for (char *const *word = line->program; *word != NULL; word++) {
        /* The parser has ignored a pasted comment with the version, but it is still there. */
        if (text_equal(*word, "#") && word[1] != NULL && text_equal(word[1], "ringleader"))
            break;
        text_add_char(out, ' ');
        text_add_shell_word(out, *word);
    }
}

/* Adds a command, unless it has not fitted into its text. */
static void add_whole(struct document *document, const struct text *command,
                      const struct scenario *scenario) {
    if (command->cut)
        document_add(document, BLOCK_PARAGRAPH, "The command is too long to be shown here.");
    else
        repeat_add_command(document, command->data, scenario);
}

void report_job_add_scenario_command(struct report_job *self, const char *source,
                                     const struct scenario *scenario,
                                     const struct trace_header *seeded) {
    struct text command = text_local(REPORT_COMMAND_BYTES);
    /* A file is loaded in place of a built-in scenario of the same name. */
    const bool is_built_in = (builtin_find(source) != NULL || catalog_scenario(source) != NULL) &&
                             access(source, F_OK) != 0;

    add_options(&self->request.line, seeded != NULL ? "seed" : "", &command);
    if (seeded != NULL)
        text_addf(&command, " --seed %" PRIu64, seeded->seed);
    add_operand(is_built_in ? source : "-", &command);
    add_program(&self->request.line, &command);
    if (!is_built_in && self->request.line.program == NULL)
        settings_print_program(&scenario->header, &command);

    add_whole(&self->document, &command, is_built_in ? NULL : scenario);
    if (!is_built_in || seeded == NULL)
        return;

    document_add(&self->document, BLOCK_FOLD, "The steps of the scenario");
    repeat_add_steps(&self->document, scenario, seeded);
    document_add(&self->document, BLOCK_FOLD_END, "%s", "");
}

void report_job_add_command(struct report_job *self) {
    struct text command = text_local(REPORT_COMMAND_BYTES);
    add_options(&self->request.line, "", &command);
    for (int i = 0; i < self->request.line.operand_count; i++)
        add_operand(self->request.line.operands[i], &command);

    add_program(&self->request.line, &command);
    add_whole(&self->document, &command, NULL);
}

void report_job_describe_part(const struct command_line *line, const char *word, const char *more,
                              struct text *out) {
    add_options(line, "only", out);
    text_addf(out, " --only %s%s", word, more);
    add_program(line, out);
}

void report_job_describe_whole(const struct command_line *line, struct text *out) {
    add_options(line, "shard", out);
    for (int i = 0; i < line->operand_count; i++)
        add_operand(line->operands[i], out);
    add_program(line, out);
}
