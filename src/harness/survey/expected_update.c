/* Edits only the terms of the lines that change, so that comments and layout survive. */
#include "harness/survey/expected_update.h"

#include <stdlib.h>
#include <string.h>

#include "harness/survey/survey_checks.h"
#include "campaign/table.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/summary.h"
#include "runtime/io/output.h"
#include "runtime/session/diagnostics.h"
#include "runtime/threads/memory.h"
#include "systems/subject/trace/system_setup.h"

#define NEW_FILE_COMMENT "# Accepted failures and limits of each row: ringleader help expected\n"
enum { NAME_COLS = 18, TERMS_BYTES = 1024 };

/* ---- one row ---- */

/* To keep diffs small, an old limit stays if it has at least half the margin, and is within the
 * margin of the new one.  So does a limit of 0 that was met.  A term without a limit gets none.  A
 * new limit is at most `ceiling`. */
static int64_t choose_limit(const struct expected_row *old, enum survey_check check, int64_t value,
                            bool has_failed, int64_t ceiling) {
    const bool is_listed = (old->checks & CHECK_BIT(check)) != 0;
    const int64_t old_limit = is_listed ? old->limits[check] : EXPECTED_NO_LIMIT;
    if (value == SUMMARY_UNMEASURED || (is_listed && old_limit == EXPECTED_NO_LIMIT) ||
        (old_limit == 0 && value == 0 && !has_failed))
        return old_limit;

    const int64_t limit = survey_check_add_margin(check, value);
    return old_limit >= (value + limit) / 2 && old_limit <= survey_check_add_margin(check, limit)
               ? old_limit
               : time_min(limit, ceiling);
}

/* Returns how much of a failure the command line tolerates in a row that has no term for it. */
static int64_t tolerance_of(const struct trace_header *header, enum survey_check check) {
    const struct system_setup *setup = system_setup(header);
    switch (check) {
    case CHECK_STORE_LOST_WRITES:
        return setup->max_lost.is_specified ? setup->max_lost.count : EXPECTED_NO_LIMIT;
    case CHECK_LOST_WRITES:
        return setup->max_lost.count;
    case CHECK_SPLIT_BRAIN:
        return header->programs.overlap_us;
    case CHECK_DUPLICATE_JOBS:
        return setup->max_duplicate_jobs;
    case CHECK_LOST_JOBS:
        return setup->max_lost_jobs;
    default:
        return 0;
    }
}

static struct expected_row update_row(const struct trace_header *header,
                                      const struct expected_row *old,
                                      const struct entry_group *runs) {
    const uint32_t downtimes = CHECK_BIT(CHECK_DOWNTIME) | CHECK_BIT(CHECK_APP_DOWNTIME);
    const uint32_t accepted = expected_row_accepted(old);
    struct expected_row row = *old;
    row.checks = 0;

    for (enum survey_check check = 0; check < SURVEY_CHECK_COUNT; check++) {
        const uint32_t bit = CHECK_BIT(check);
        const bool is_listed = (old->checks & bit) != 0;
        int64_t value = SUMMARY_UNMEASURED;
        bool has_failed = false;
        for (size_t i = 0; i < runs->count; i++) {
            value = time_max(value, survey_check_value(check, runs->entries[i]));
            has_failed |= (survey_checks_failed_in(runs->entries[i]) & bit) != 0;
        }

        /* The row's own limit takes over from an option such as --max-lost, but does not loosen
         * one that was met. */
        const int64_t tolerance = tolerance_of(header, check);
        const bool is_tolerated_loss =
            survey_checks[check].type == CHECK_IS_COUNT && tolerance != EXPECTED_NO_LIMIT;
        const int64_t ceiling =
            is_tolerated_loss && !has_failed && value <= tolerance ? tolerance : EXPECTED_NO_LIMIT;
        if (has_failed || (value > 0 && (is_listed || is_tolerated_loss)) ||
            ((downtimes & bit) != 0 && value != SUMMARY_UNMEASURED)) {
            row.checks |= bit;
            row.limits[check] = choose_limit(old, check, value, has_failed, ceiling);
        } else if (is_listed && ((accepted & bit) == 0 || old->limits[check] < tolerance)) {
            row.checks |= bit; /* removing it would loosen the check */
        }
    }

    return row;
}

/* ---- the file ---- */

struct update {
    const struct expected_file *file;
    struct text content;
    size_t copied_bytes; /* of file->text */
    struct text changes;
    char content_bytes[EXPECTED_FILE_BYTES], changes_bytes[EXPECTED_FILE_BYTES];
};

static bool is_conclusive(const struct entry_group *runs, size_t repeats) {
    for (size_t i = 0; i < runs->count; i++) {
        if (runs->entries[i]->exit_code != EXIT_PASS)
            return false;
    }

    return runs->count == repeats;
}

static void copy_until(struct update *self, size_t offset) {
    text_append_n(&self->content, self->file->text + self->copied_bytes,
                  offset - self->copied_bytes);
    self->copied_bytes = offset;
}

/* Appends the name and the terms, which begin in the column in which they began before. */
static void append_row(const struct expected_row *row, const char *terms, struct text *out) {
    const int length = (int)strlen(row->name.data), columns = (int)(row->terms_at - row->name_at);
    text_append(out, row->name.data);
    if (terms[0] != '\0')
        text_append_spaces(out, columns > length     ? columns - length
                                : length < NAME_COLS ? NAME_COLS - length + 2
                                                     : 2);
    text_append(out, terms);
}

static void update_line(struct update *self, const struct expected_row *old,
                        const struct entry_group *runs) {
    const struct expected_row row = update_row(self->file->header, old, runs);
    struct text before = text_local(TERMS_BYTES), after = text_local(TERMS_BYTES);
    expected_row_format_terms(old, &before);
    expected_row_format_terms(&row, &after);
    if (old->is_skipped || text_equal(before.data, after.data))
        return;

    if (old->line > 0) {
        text_append(&self->changes, "- ");
        append_row(old, before.data, &self->changes);
        text_append_char(&self->changes, '\n');
    }
    text_append(&self->changes, "+ ");
    append_row(&row, after.data, &self->changes);
    text_append_char(&self->changes, '\n');

    if (old->line > 0) {
        copy_until(self, old->name_at);
        append_row(&row, after.data, &self->content);
        self->copied_bytes = old->end_at;
        return;
    }

    const char *newline = strstr(self->file->text, "\r\n") != NULL ? "\r\n" : "\n";
    if (self->content.length == 0)
        text_append(&self->content, NEW_FILE_COMMENT);
    else if (self->content.data[self->content.length - 1] != '\n')
        text_append(&self->content, newline);
    append_row(&row, after.data, &self->content);
    text_append(&self->content, newline);
}

/* Updates the row on `line` of the file, or appends all new rows if `line` is 0. */
static void update_rows(struct update *self, uint32_t line, const struct results *results,
                        size_t repeats) {
    for (struct entry_group runs = {}; table_next_group(results, &runs);) {
        const struct expected_row old = expected_file_find(self->file, runs.worst->group);
        if (old.line == line && !runs.worst->is_skipped && is_conclusive(&runs, repeats))
            update_line(self, &old, &runs);
    }
}

static void describe_undecided(const struct results *results, size_t repeats, struct text *out) {
    int count = 0;
    for (struct entry_group runs = {}; table_next_group(results, &runs);) {
        if (!runs.worst->is_skipped && !is_conclusive(&runs, repeats))
            text_appendf(out, "%s%s",
                         count++ == 0 ? "Not updated, for lack of a full result: " : ", ",
                         runs.worst->group);
    }

    text_append(out, count > 0 ? ".\n" : "");
}

int expected_update_file(const struct expected_file *file, bool may_write,
                         const struct results *results, size_t repeats, struct text *out) {
    struct update *self = xcalloc(1, sizeof *self);
    self->file = file;
    self->content = text_init_exact(self->content_bytes, sizeof self->content_bytes);
    self->changes = text_init(self->changes_bytes, sizeof self->changes_bytes);
    for (int i = 0; i < file->row_count; i++)
        update_rows(self, file->rows[i].line, results, repeats);
    copy_until(self, strlen(file->text));
    update_rows(self, 0, results, repeats);

    struct err_info info;
    enum err err = ERR_NONE;
    if (self->content.truncated)
        err = output_error(file->path, ERR_WRITE,
                           text_temp("it would exceed %d KiB", EXPECTED_FILE_BYTES >> 10), &info);
    else if (self->changes.length > 0 && may_write)
        err = output_replace(file->path, &self->content, &info);

    if (self->changes.length == 0)
        text_appendf(out, "Nothing changed in %s.\n", file->path);
    else if (err == ERR_NONE && may_write)
        text_appendf(out, "Updated %s:\n", file->path);
    else
        text_appendf(out, "These changes could not be saved in %s:\n", file->path);
    text_append(out, self->changes.data);
    describe_undecided(results, repeats, out);
    free(self);
    return diagnostics_report(err, &info);
}
