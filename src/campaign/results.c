/* Collects results and computes the overall verdict.  Entries and strings are freed together. */
#include "campaign/results.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "campaign/campaign.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/checker/unchecked.h"
#include "core/checker/verdict.h"
#include "core/trace/summary.h"
#include "report/run_record.h"
#include "runtime/io/version.h"
#include "runtime/threads/memory.h"

enum { LINES_BYTES = 32768, REASON_BYTES = 4000, ALTERED_NAMED_MAX = 5 };

struct allocation {
    struct allocation *next;
    max_align_t data[];
};

static void *allocate(struct results *self, size_t bytes) {
    struct allocation *allocation = xmalloc(sizeof *allocation + bytes);
    allocation->next = self->allocations;
    self->allocations = allocation;
    return allocation->data;
}

void results_init(struct results *self, const struct results_kind *kind) {
    *self = (struct results){ .kind = kind, .version = program_version, .shard = { 1, 1 } };
    self->subject = self->command = self->inputs_json = self->missing_shards = self->reason = "";
    self->setup = self->altered_settings = self->notes = self->saved_dirs = self->show_command = "";
    self->unread = "";

    for (int i = 0; i < PROPERTY_COUNT; i++)
        self->unchecked_reasons[i] = "";
}

void results_free(struct results *self) {
    for (size_t i = 0; i < self->count; i++)
        run_record_free(self->entries[i]->record);
    free(self->entries);

    while (self->allocations != NULL) {
        struct allocation *next = self->allocations->next;
        free(self->allocations);
        self->allocations = next;
    }

    results_init(self, self->kind);
}

const char *results_copy_string(struct results *self, const char *string) {
    const size_t bytes = strlen(string) + 1;
    return bytes > 1 ? memcpy(allocate(self, bytes), string, bytes) : "";
}

const char *results_format_command(struct results *self, const struct command_line_edits *changes) {
    struct text command = text_local(COMMAND_LINE_BYTES);
    command_line_format(self->command_line, changes, &command);
    return results_copy_string(self, command.data);
}

bool results_next_line(const char **lines, struct text *line) {
    if (**lines == '\0')
        return false;

    const size_t bytes = strcspn(*lines, "\n");
    *line = text_init(line->data, line->capacity);
    text_append_n(line, *lines, bytes);
    *lines += bytes + ((*lines)[bytes] == '\n');
    return true;
}

const char *entry_verdict_word(const struct entry *self) {
    if (self->is_skipped)
        return "SKIP";
    if (self->expectation != EXPECTATION_NONE)
        return self->expectation == EXPECTATION_XFAIL ? "XFAIL" : "XPASS";

    return self->cause == CAUSE_TRUNCATED_TRACE ? "CUT" : verdict_label(self->exit_code);
}

void entry_describe_quotes(const struct entry *self, struct text *out) {
    struct text line = text_local(ENTRY_QUOTES_BYTES);
    const char *quotes = self->log_excerpts, *advice = self->log_advice;
    while (results_next_line(&quotes, &line)) {
        text_appendf(out, "%s\n", line.data);
        if (results_next_line(&advice, &line) && line.length > 0)
            text_appendf(out, "  %s\n", line.data);
    }
}

bool entry_is_worse(const struct entry *self, const struct entry *other) {
    if (self->exit_code == other->exit_code)
        return self->expectation > other->expectation;
    return exit_code_most_severe(other->exit_code, self->exit_code) != other->exit_code;
}

/* ---- adding ---- */

static void append(struct results *self, struct entry *entry) {
    self->entries = xrealloc(self->entries, (self->count + 1) * sizeof(struct entry *));
    self->entries[self->count++] = entry;
}

struct entry *results_add(struct results *self, const char *name, const char *group) {
    struct entry *entry = allocate(self, sizeof *entry);

    *entry = (struct entry){ .name = results_copy_string(self, name),
                             .group = results_copy_string(self, group),
                             .summary = summary_unmeasured() };
    entry->reason = entry->notes = entry->details = entry->incident = entry->advice = "";
    entry->log_excerpts = entry->log_advice = entry->setup = entry->altered_settings = "";
    entry->label = entry->repeat_command = entry->failure_kinds = entry->expected_kinds = "";
    entry->extra_json = entry->loaded_json = "";
    append(self, entry);
    return entry;
}

static bool has_line(const char *lines, const char *target, size_t target_bytes) {
    for (const char *at = lines, *end = at + strlen(lines); at < end;) {
        size_t bytes;
        const char *line = text_next_line(&at, end, &bytes);
        if (bytes == target_bytes && memcmp(line, target, bytes) == 0)
            return true;
    }

    return false;
}

void results_add_lines(struct results *self, const char **lines, const char *new_lines) {
    results_add_other_lines(self, lines, new_lines, "");
}

void results_add_other_lines(struct results *self, const char **lines, const char *new_lines,
                             const char *known) {
    struct text all = text_local(LINES_BYTES);
    text_append(&all, *lines);

    for (const char *end = new_lines + strlen(new_lines); new_lines < end;) {
        size_t bytes;
        const char *line = text_next_line(&new_lines, end, &bytes);
        if (bytes > 0 && !has_line(all.data, line, bytes) && !has_line(known, line, bytes)) {
            text_append_n(&all, line, bytes);
            text_append_char(&all, '\n');
        }
    }

    if (!text_equal(all.data, *lines))
        *lines = results_copy_string(self, all.data);
}

void results_describe_altered(const char *altered_settings, const char *separator,
                              struct text *out) {
    struct text name = text_local(REASON_BYTES);
    int count = 0;
    while (results_next_line(&altered_settings, &name)) {
        if (++count == 1)
            text_appendf(out, "%snot tested as configured: %s", separator, name.data);
        else if (count <= ALTERED_NAMED_MAX)
            text_appendf(out, ", %s", name.data);
    }

    if (count > ALTERED_NAMED_MAX)
        text_appendf(out, " and %d more", count - ALTERED_NAMED_MAX);
}

static void intersect_unchecked(struct results *self, const char *const reasons[PROPERTY_COUNT]) {
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if (!self->has_checked || reasons[i][0] == '\0')
            self->unchecked_reasons[i] = reasons[i];
    }

    self->has_checked = true;
}

void results_add_checked(struct results *self, const struct unchecked *unchecked) {
    const char *reasons[PROPERTY_COUNT];
    for (int i = 0; i < PROPERTY_COUNT; i++)
        reasons[i] = unchecked->reason[i] != UNCHECKED_NONE
                         ? unchecked_text(unchecked, unchecked->reason[i])
                         : "";

    intersect_unchecked(self, reasons);
}

void results_add_campaign(struct results *self, const struct campaign *campaign) {
    const bool is_complete = campaign->ending == ENDING_TIME_LIMIT && campaign->runs_remaining == 0;

    self->runs_executed += campaign->runs_executed;
    self->runs_remaining += campaign->runs_remaining;
    if (!is_complete && campaign->ending > self->ending)
        self->ending = campaign->ending;
}

static void merge_totals(struct results *self, const struct results *shard) {
    for (int i = 0; i < RESULTS_TOTALS_MAX; i++) {
        int64_t *total = &self->totals[i];
        if (self->kind->totals[i].merge_rule == TOTAL_IS_SUM)
            *total += shard->totals[i] < INT64_MAX - *total ? shard->totals[i] : INT64_MAX - *total;
        else if (self->kind->totals[i].merge_rule == TOTAL_IS_BITS)
            *total |= shard->totals[i];
        else if (shard->totals[i] > *total)
            *total = shard->totals[i];
    }

    self->runs_executed += shard->runs_executed;
    self->runs_remaining += shard->runs_remaining;
    if (shard->ending > self->ending)
        self->ending = shard->ending;
}

void results_merge(struct results *self, struct results *shard) {
    merge_totals(self, shard);
    results_add_lines(self, &self->setup, shard->setup);
    results_add_lines(self, &self->altered_settings, shard->altered_settings);
    results_add_lines(self, &self->notes, shard->notes);
    results_add_lines(self, &self->unread, shard->unread);
    results_add_lines(self, &self->saved_dirs, shard->saved_dirs);
    if (self->show_command[0] == '\0')
        self->show_command = shard->show_command;
    if (shard->has_checked)
        intersect_unchecked(self, shard->unchecked_reasons);

    for (size_t i = 0; i < shard->count; i++)
        append(self, shard->entries[i]);
    shard->count = 0;

    while (shard->allocations != NULL) {
        struct allocation *moved = shard->allocations;
        shard->allocations = moved->next;
        moved->next = self->allocations;
        self->allocations = moved;
    }

    results_free(shard);
}

/* ---- overall verdict ---- */

bool results_is_worst_so_far(const struct results *self, const struct entry *entry) {
    size_t i = self->count - 1;
    while (self->entries[i] != entry)
        i--;

    while (i-- > 0) {
        const struct entry *other = self->entries[i];
        if (!entry_is_worse(entry, other) && text_equal(other->group, entry->group))
            return false;
    }

    return true;
}

bool results_are_complete(const struct results *self) {
    return self->ending == ENDING_COMPLETE && self->missing_shards[0] == '\0' &&
           self->unread[0] == '\0';
}

int results_worst_exit(const struct results *self) {
    int exit = EXIT_PASS;
    for (size_t i = 0; i < self->count; i++) {
        if (!self->entries[i]->is_skipped)
            exit = exit_code_most_severe(exit, self->entries[i]->exit_code);
    }

    return exit;
}

size_t results_count_exit(const struct results *self, int exit) {
    size_t count = 0;
    for (size_t i = 0; i < self->count; i++)
        count += !self->entries[i]->is_skipped && self->entries[i]->exit_code == exit;

    return count;
}

static int compare_entries(const void *a, const void *b) {
    const struct entry *one = *(struct entry *const *)a, *other = *(struct entry *const *)b;

    if (one->order.position != other->order.position)
        return one->order.position < other->order.position ? -1 : 1;
    if (one->order.part != other->order.part)
        return one->order.part < other->order.part ? -1 : 1;
    if (one->order.repeat != other->order.repeat)
        return one->order.repeat < other->order.repeat ? -1 : 1;
    return strcmp(one->name, other->name);
}

static void describe_incomplete(const struct results *self, struct text *out) {
    static const char *const endings[CAMPAIGN_ENDING_COUNT] = {
        [ENDING_TIME_LIMIT] = "the time limit was reached",
        [ENDING_INTERRUPTED] = "interrupted",
        [ENDING_START_FAILED] = "no cluster started",
        [ENDING_ERROR] = "stopped after an error",
    };

    if (self->missing_shards[0] != '\0')
        text_appendf(out, "missing or incomplete shards: %s; ", self->missing_shards);
    else if (self->unread[0] != '\0')
        text_appendf(out, "%.*s; ", (int)strcspn(self->unread, "\n"), self->unread);
    else if (self->runs_remaining > 0)
        text_appendf(out, "%s, with %s run%s remaining; ", endings[self->ending],
                     short_count(self->runs_remaining).data, plural(self->runs_remaining));
    else
        text_appendf(out, "%s; ", endings[self->ending]);
}

void results_conclude(struct results *self, int signal) {
    struct text reason = text_local(REASON_BYTES);
    if (self->count > 0)
        qsort(self->entries, self->count, sizeof(struct entry *), compare_entries);
    if (signal != 0)
        self->ending = ENDING_INTERRUPTED;

    /* A shard that was ended by a signal only makes the results incomplete. */
    self->exit_code = results_worst_exit(self);
    if (self->exit_code > EXIT_SIGNAL_BASE)
        self->exit_code = EXIT_INCONCLUSIVE;
    if (self->ending == ENDING_ERROR)
        self->exit_code = exit_code_most_severe(self->exit_code, EXIT_ENVIRONMENT);
    if (!results_are_complete(self)) {
        self->exit_code = exit_code_most_severe(self->exit_code, EXIT_INCONCLUSIVE);
        describe_incomplete(self, &reason);
    }

    const int kind_exit = self->kind->conclude(self, &reason);
    results_describe_altered(self->altered_settings, "; ", &reason);
    self->exit_code =
        signal != 0 ? EXIT_SIGNAL_BASE + signal : exit_code_most_severe(self->exit_code, kind_exit);
    self->reason = results_copy_string(self, reason.data);
}
