/* Collects results, and draws the conclusion.  Entries and strings are freed all at once. */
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

enum { LINES_BYTES = 32768, REASON_BYTES = 4000 };

struct allocation {
    struct allocation *next;
    max_align_t data[];
};

static void *allocate(struct results *self, size_t bytes) {
    struct allocation *allocation = malloc(sizeof *allocation + bytes);
    if (allocation == NULL) {
        self->lacks_memory = true;
        return NULL;
    }

    allocation->next = self->allocations;
    self->allocations = allocation;
    return allocation->data;
}

void results_init(struct results *self, const struct results_kind *kind) {
    *self = (struct results){ .kind = kind, .version = program_version, .shard = { 1, 1 } };
    self->subject = self->command = self->missing = self->reason = "";
    self->setup = self->notes = self->kept = self->show = "";

    for (int i = 0; i < PROPERTY_COUNT; i++)
        self->unchecked[i] = "";
}

void results_free(struct results *self) {
    for (size_t i = 0; i < self->count; i++)
        run_record_free(self->entry[i]->record);
    free(self->entry);

    while (self->allocations != NULL) {
        struct allocation *next = self->allocations->next;
        free(self->allocations);
        self->allocations = next;
    }

    results_init(self, self->kind);
}

const char *results_copy(struct results *self, const char *string) {
    const size_t bytes = strlen(string) + 1;
    char *copy = bytes > 1 ? allocate(self, bytes) : NULL;

    return copy != NULL ? memcpy(copy, string, bytes) : "";
}

const char *results_command(struct results *self, const struct line_changes *changes) {
    struct text command = text_local(COMMAND_LINE_BYTES);
    command_line_repeat(self->line, changes, &command);
    return results_copy(self, command.data);
}

bool results_next_line(const char **lines, struct text *line) {
    if (**lines == '\0')
        return false;

    const size_t bytes = strcspn(*lines, "\n");
    *line = text_in(line->data, line->bytes);
    text_add_n(line, *lines, bytes);
    *lines += bytes + ((*lines)[bytes] == '\n');
    return true;
}

const char *entry_verdict_word(const struct entry *self) {
    if (self->is_skipped)
        return "SKIP";

    return self->cause == CAUSE_CUT_TRACE ? "CUT" : verdict_word(self->exit);
}

/* ---- adding ---- */

static bool append(struct results *self, struct entry *entry) {
    struct entry **all = realloc(self->entry, (self->count + 1) * sizeof(struct entry *));
    if (all == NULL) {
        self->lacks_memory = true;
        return false;
    }

    self->entry = all;
    all[self->count++] = entry;
    return true;
}

struct entry *results_add(struct results *self, const char *name, const char *group) {
    struct entry *entry = allocate(self, sizeof *entry);
    if (entry == NULL)
        return NULL;

    *entry = (struct entry){ .name = results_copy(self, name),
                             .group = results_copy(self, group),
                             .summary = summary_unmeasured() };
    entry->reason = entry->remarks = entry->details = entry->story = entry->advice = "";
    entry->quotes = "";
    entry->label = entry->repeat = entry->facts = entry->saved = "";
    return append(self, entry) ? entry : NULL;
}

static bool has_line(const struct text *lines, const char *wanted, size_t wanted_bytes) {
    for (const char *at = lines->data, *end = at + lines->length; at < end;) {
        size_t bytes;
        const char *line = text_next_line(&at, end, &bytes);
        if (bytes == wanted_bytes && memcmp(line, wanted, bytes) == 0)
            return true;
    }

    return false;
}

void results_add_lines(struct results *self, const char **lines, const char *more) {
    struct text all = text_local(LINES_BYTES);
    text_add(&all, *lines);

    for (const char *end = more + strlen(more); more < end;) {
        size_t bytes;
        const char *line = text_next_line(&more, end, &bytes);
        if (bytes > 0 && !has_line(&all, line, bytes)) {
            text_add_n(&all, line, bytes);
            text_add_char(&all, '\n');
        }
    }

    if (!text_equal(all.data, *lines))
        *lines = results_copy(self, all.data);
}

static void intersect_unchecked(struct results *self, const char *const why[PROPERTY_COUNT]) {
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if (!self->has_checked || why[i][0] == '\0')
            self->unchecked[i] = why[i];
    }

    self->has_checked = true;
}

void results_add_checked(struct results *self, const struct unjudged *unjudged) {
    const char *why[PROPERTY_COUNT];
    for (int i = 0; i < PROPERTY_COUNT; i++)
        why[i] = unjudged->why[i] != UNJUDGED_NOT ? unjudged_words(unjudged, unjudged->why[i]) : "";

    intersect_unchecked(self, why);
}

void results_add_campaign(struct results *self, const struct campaign *campaign) {
    const bool is_complete = campaign->ending == ENDING_TIME_UP && campaign->unplayed == 0;

    self->played += campaign->played;
    self->unplayed += campaign->unplayed;
    if (!is_complete && campaign->ending > self->ending)
        self->ending = campaign->ending;
}

static void absorb_totals(struct results *self, const struct results *shard) {
    for (int i = 0; i < RESULTS_TOTALS_MAX; i++) {
        int64_t *total = &self->total[i];
        if (self->kind->total[i].rule == TOTAL_IS_SUM)
            *total += shard->total[i] < INT64_MAX - *total ? shard->total[i] : INT64_MAX - *total;
        else if (self->kind->total[i].rule == TOTAL_IS_BITS)
            *total |= shard->total[i];
        else if (shard->total[i] > *total)
            *total = shard->total[i];
    }

    self->played += shard->played;
    self->unplayed += shard->unplayed;
    if (shard->ending > self->ending)
        self->ending = shard->ending;
}

void results_absorb(struct results *self, struct results *shard) {
    absorb_totals(self, shard);
    results_add_lines(self, &self->setup, shard->setup);
    results_add_lines(self, &self->notes, shard->notes);
    results_add_lines(self, &self->kept, shard->kept);
    if (self->show[0] == '\0')
        self->show = shard->show;
    if (shard->has_checked)
        intersect_unchecked(self, shard->unchecked);

    for (size_t i = 0; i < shard->count; i++)
        (void)append(self, shard->entry[i]);
    shard->count = 0;

    while (shard->allocations != NULL) {
        struct allocation *moved = shard->allocations;
        shard->allocations = moved->next;
        moved->next = self->allocations;
        self->allocations = moved;
    }

    results_free(shard);
}

/* ---- the conclusion ---- */

bool results_is_worst_so_far(const struct results *self, const struct entry *entry) {
    size_t i = self->count - 1;
    while (self->entry[i] != entry)
        i--;

    while (i-- > 0) {
        const struct entry *other = self->entry[i];
        if (exit_code_worse(other->exit, entry->exit) == other->exit &&
            text_equal(other->group, entry->group))
            return false;
    }

    return true;
}

bool results_are_complete(const struct results *self) {
    return self->ending == ENDING_COMPLETE && self->missing[0] == '\0';
}

int results_worst_exit(const struct results *self) {
    int exit = EXIT_HOLDS;
    for (size_t i = 0; i < self->count; i++) {
        if (!self->entry[i]->is_skipped)
            exit = exit_code_worse(exit, self->entry[i]->exit);
    }

    return exit;
}

size_t results_count_exit(const struct results *self, int exit) {
    size_t count = 0;
    for (size_t i = 0; i < self->count; i++)
        count += !self->entry[i]->is_skipped && self->entry[i]->exit == exit;

    return count;
}

static int by_place(const void *a, const void *b) {
    const struct entry *one = *(struct entry *const *)a, *other = *(struct entry *const *)b;

    if (one->place.position != other->place.position)
        return one->place.position < other->place.position ? -1 : 1;
    if (one->place.part != other->place.part)
        return one->place.part < other->place.part ? -1 : 1;
    if (one->place.repeat != other->place.repeat)
        return one->place.repeat < other->place.repeat ? -1 : 1;
    return strcmp(one->name, other->name);
}

static void describe_gap(const struct results *self, struct text *out) {
    static const char *const endings[CAMPAIGN_ENDINGS] = {
        [ENDING_TIME_UP] = "the time was up",
        [ENDING_INTERRUPTED] = "interrupted",
        [ENDING_NO_START] = "no cluster has started",
        [ENDING_ERROR] = "ended by an error",
    };

    if (self->missing[0] != '\0')
        text_addf(out, "shards that are missing or incomplete: %s; ", self->missing);
    else if (self->unplayed > 0)
        text_addf(out, "%s, with %s run%s still to play; ", endings[self->ending],
                  short_count(self->unplayed).data, plural(self->unplayed));
    else
        text_addf(out, "%s; ", endings[self->ending]);
}

void results_conclude(struct results *self, int signal) {
    struct text reason = text_local(REASON_BYTES);
    if (self->count > 0)
        qsort(self->entry, self->count, sizeof(struct entry *), by_place);
    if (signal != 0)
        self->ending = ENDING_INTERRUPTED;

    /* The signal that another process has got only leaves a gap. */
    self->exit = results_worst_exit(self);
    if (self->exit > EXIT_SIGNAL_BASE)
        self->exit = EXIT_INCONCLUSIVE;
    if (self->ending == ENDING_ERROR || self->lacks_memory)
        self->exit = exit_code_worse(self->exit, EXIT_ENVIRONMENT);
    if (!results_are_complete(self)) {
        self->exit = exit_code_worse(self->exit, EXIT_INCONCLUSIVE);
        describe_gap(self, &reason);
    }

    const int own_exit = self->kind->conclude(self, &reason);
    self->exit = signal != 0 ? EXIT_SIGNAL_BASE + signal : exit_code_worse(self->exit, own_exit);
    self->reason = results_copy(self, reason.data);
}
