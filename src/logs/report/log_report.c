/* Renders the three sections of the log report: leaders, timeline and problems.  Every statement
 * cites the log lines that support it. */
#include "logs/report/log_report.h"

#include "core/base/text.h"
#include "logs/report/chart.h"
#include "logs/report/caveats.h"
#include "logs/report/log_format.h"

enum { SENTENCE_BYTES = 4096 };

/* Maximum number of rows in each list. */
struct limits {
    size_t leaderships, overlaps, changes, problems_per_cause, notes, unread_files;
};

struct log_report {
    struct document *out;
    const struct analysis *analysis;
    struct log_formatter formatter;
    struct limits limits;
};

static size_t excess(size_t count, size_t limit) {
    return count > limit ? count - limit : 0;
}

static void add_omitted_note(const struct log_report *self, size_t count, const char *noun) {
    if (count > 0)
        document_add(self->out, BLOCK_NOTE, "Use -v to show %zu earlier %s%s.", count, noun,
                     plural(count));
}

/* These come first, because everything else may be incomplete. */
static void add_unread_files(const struct log_report *self) {
    const struct facts *facts = self->analysis->facts;
    const size_t omitted = excess(facts->unread_count, self->limits.unread_files);
    for (size_t i = 0; i < facts->unread_count - omitted; i++) {
        const struct unread_file *file = &facts->unread[i];
        const bool has_command = *file->recovery_command != '\0';
        document_add_with_tone(self->out, BLOCK_VERDICT, TONE_WARNING, "INCONCLUSIVE\t%s %s.%s",
                               file->path, file->reason,
                               has_command ? " This may recover more:" : "");
        if (has_command)
            document_add(self->out, BLOCK_CODE, "%s", file->recovery_command);
    }

    if (omitted > 0)
        document_add(self->out, BLOCK_NOTE, "Use -v to show %zu more such file%s.", omitted,
                     plural(omitted));
}

static void add_counts(const struct log_report *self) {
    const struct analysis *analysis = self->analysis;
    const size_t leaderships = analysis->leaderships.count, overlaps = analysis->overlaps.count;
    const size_t changes = analysis->changes.count, problems = analysis->problems.count;
    document_add(self->out, BLOCK_VERDICT,
                 "\t%s%zu leadership period%s%s, %zu event%s, %zu known problem%s.",
                 analysis->facts->unread_count > 0 ? "In what was read: " : "", leaderships,
                 plural(leaderships),
                 overlaps > 0 ? text_temp(" with %zu overlap%s", overlaps, plural(overlaps)) : "",
                 changes, plural(changes), problems, plural(problems));
}

/* ---- leaders ---- */

static void append_ending(const struct log_report *self, const struct leadership *leadership,
                          struct text *out) {
    const struct log_formatter *formatter = &self->formatter;
    const struct log_entry *superseded_by = leadership->superseded_by;
    if (leadership->is_ended)
        text_appendf(out, "; it %s", log_format_action(formatter, leadership->last).data);
    else if (superseded_by == NULL)
        text_appendf(out, "; no end was logged, and its log ends at %s",
                     log_format_time_seconds(
                         formatter, self->analysis->nodes[leadership->node].time_range.to_us)
                         .data);
    else if (log_format_action(formatter, superseded_by).data[0] != '\0')
        text_appendf(out, "; later it %s (%s)", log_format_action(formatter, superseded_by).data,
                     log_format_location(formatter, superseded_by).data);
}

static void add_leadership(const struct log_report *self, const struct leadership *leadership) {
    const struct log_formatter *formatter = &self->formatter;
    const struct log_entry *first = leadership->first, *last = leadership->last;
    const bool is_one_line = entry_is_same_line(first, last);
    struct text lines = text_local(SENTENCE_BYTES);
    text_append(&lines, log_format_location(formatter, first).data);
    if (first->log->path != last->log->path)
        text_appendf(&lines, " to %s", log_format_location(formatter, last).data);
    else if (!is_one_line)
        text_appendf(&lines, " to %llu", (unsigned long long)last->fact->line.line_no);
    append_ending(self, leadership, &lines);

    document_add(
        self->out, BLOCK_ROW, "%s\t%s\t%s%s\t%s%s\t%s",
        log_format_node(formatter, leadership->node).data,
        leadership->term != FACT_NO_TERM ? short_format("%u", (unsigned)leadership->term).data : "",
        log_format_time(formatter, first).data, entry_has_meaning(first, MEANS(LEADER)) ? "" : "?",
        is_one_line && !leadership->is_ended ? "" : log_format_time(formatter, last).data,
        leadership->is_ended ? "" : "?", lines.data);
}

static void add_overlap(const struct log_report *self, const struct overlap *overlap) {
    const struct log_formatter *formatter = &self->formatter;
    const bool has_length = overlap->interval.is_known;
    document_add(self->out, BLOCK_ITEM,
                 "%s %s and %s both claim to be the leader%s%s%s (%s, %s).%s",
                 log_format_time(formatter, overlap->first).data,
                 log_format_node(formatter, overlap->earlier->node).data,
                 log_format_node(formatter, overlap->later->node).data, has_length ? " for " : "",
                 has_length ? log_format_interval(overlap->interval).data : "",
                 overlap->assumes_clocks_agree ? ", assuming that their clocks agree" : "",
                 log_format_location(formatter, overlap->later->first).data,
                 log_format_location(formatter, overlap->earlier->last).data,
                 self->analysis->system->leadership_model == LEADS_BY_MAJORITY
                     ? " Only one can have had a majority."
                     : "");
}

static void add_leaderships(const struct log_report *self, struct timeline *timeline) {
    const struct analysis *analysis = self->analysis;
    const struct log_system *system = analysis->system;
    const char *verb = system->leadership_model == LEADS_TOGETHER ? "was in " : "led";
    document_add(self->out, BLOCK_HEADING, "Who %s%s%s", verb, system->together_in,
                 analysis->leaderships.count > 0 ? " (? = may have started earlier or ended later)"
                                                 : "");
    if (analysis->leaderships.count == 0) {
        bool has_claim = false;
        LIST_EACH (const struct role_change, change, &analysis->changes)
            has_claim |= entry_has_meaning(change->first, MEANS_LEADING);
        document_add_text(self->out, BLOCK_NOTE, TONE_PLAIN,
                          has_claim ? "The lines that claim leadership could not be used."
                                    : "No node's own log shows that it was the leader.");
        return;
    }

    if (timeline != NULL)
        chart_add(self->out, &self->formatter, timeline);

    size_t skipped = excess(analysis->leaderships.count, self->limits.leaderships);
    add_omitted_note(self, skipped, "period");
    document_add(self->out, BLOCK_LOG, "node\t%s\tfrom\tuntil\tlines", system->term_word);
    for (size_t i = skipped; i < analysis->leaderships.count; i++)
        add_leadership(self, &analysis->leaderships.data[i]);

    skipped = excess(analysis->overlaps.count, self->limits.overlaps);
    add_omitted_note(self, skipped, "overlap");
    for (size_t i = skipped; i < analysis->overlaps.count; i++)
        add_overlap(self, &analysis->overlaps.data[i]);
}

/* ---- the timeline ---------------------------------------------------------------------------- */

/* "3 such lines until 10:00:09" */
static void append_repetitions(const struct log_report *self, uint64_t count,
                               const struct log_entry *first, const struct log_entry *last,
                               struct text *out) {
    text_appendf(out, "%llu similar lines", (unsigned long long)count);
    if (last->fact->has_time && last->at_us - first->at_us >= US_PER_S)
        text_appendf(out, " until %s", log_format_time(&self->formatter, last).data);
}

static void add_timeline(const struct log_report *self) {
    const struct analysis *analysis = self->analysis;
    const struct log_formatter *formatter = &self->formatter;
    document_add(self->out, BLOCK_HEADING, "Timeline");
    if (analysis->changes.count == 0) {
        document_add(self->out, BLOCK_NOTE, "No recognized line shows a role, a start or a stop.");
        return;
    }

    const size_t skipped = excess(analysis->changes.count, self->limits.changes);
    add_omitted_note(self, skipped, "event");
    document_add(self->out, BLOCK_LOG, "time\tline\tevent");
    for (size_t i = skipped; i < analysis->changes.count; i++) {
        const struct role_change *change = &analysis->changes.data[i];
        struct text description = text_local(SENTENCE_BYTES);
        text_append(&description, log_format_entry(formatter, change->first).data);
        if (change->count > 1) {
            text_append(&description, " (");
            append_repetitions(self, change->count, change->first, change->last, &description);
            text_append(&description, ")");
        }

        document_add(self->out, BLOCK_ROW, "%s\t%s\t%s",
                     log_format_time(formatter, change->first).data,
                     log_format_location(formatter, change->first).data, description.data);
    }
}

/* ---- problems -------------------------------------------------------------------------------- */

static void add_problem(const struct log_report *self, const struct problem *problem) {
    const struct log_formatter *formatter = &self->formatter;
    const struct log_entry *first = problem->first, *worst = problem->worst;
    struct text text = text_local(SENTENCE_BYTES);
    text_appendf(&text, "%s %s%s (%s",
                 first->fact->has_time ? log_format_time(formatter, first).data : "(no time)",
                 log_format_entry(formatter, worst).data,
                 worst->in_shutdown ? ", during its shutdown" : "",
                 log_format_location(formatter, worst).data);
    if (worst != first && worst->fact->has_time)
        text_appendf(&text, " at %s", log_format_time(formatter, worst).data);
    if (problem->count > 1) {
        text_append(&text, "; ");
        append_repetitions(self, problem->count, first, problem->last, &text);
    }

    document_add(self->out, BLOCK_ITEM, "%s)", text.data);
}

/* Adds the problems from one rule block, a sample line, and the advice. */
static void add_problem_group(const struct log_report *self, const struct problem *problems,
                              size_t count) {
    const struct log_formatter *formatter = &self->formatter;
    const size_t omitted = excess(count, self->limits.problems_per_cause);
    unsigned long long lines = 0;
    for (size_t i = 0; i < count; i++) {
        if (i < count - omitted)
            add_problem(self, &problems[i]);
        else
            lines += problems[i].count;
    }

    if (omitted > 0)
        document_add(self->out, BLOCK_ITEM,
                     "and %zu more of this kind in %llu line%s, which -v shows", omitted, lines,
                     plural(lines));

    const struct log_cause *cause = problem_cause(problems);
    const struct log_phrase repro_command = log_format_repro_command(formatter, cause);
    document_add(self->out, BLOCK_QUOTE, "%s: %s",
                 log_format_location(formatter, problems->worst).data,
                 log_format_quote(problems->worst->fact->line.text).data);
    document_add(self->out, BLOCK_NOTE, "General advice: %s%s", cause->advice,
                 repro_command.data[0] != '\0' ? " To reproduce it:" : "");
    if (repro_command.data[0] != '\0')
        document_add(self->out, BLOCK_CODE, "%s", repro_command.data);
}

static void add_problems(const struct log_report *self) {
    const struct problem *all = self->analysis->problems.data;
    const size_t count = self->analysis->problems.count;
    document_add(self->out, BLOCK_HEADING, "Known problems");
    if (count == 0)
        document_add(self->out, BLOCK_NOTE,
                     "None found. The logs may still contain problems that no rule matches.");

    for (size_t first = 0, end = 0; first < count; first = end) {
        while (end < count && problem_cause(&all[end]) == problem_cause(&all[first]))
            end++;
        add_problem_group(self, all + first, end - first);
    }
}

/* ---- report ---- */

void log_report_add(struct document *out, const struct analysis *analysis,
                    enum log_report_detail detail, struct timeline *timeline) {
    static const struct limits limits[] = {
        [LOG_REPORT_BRIEF] = { .leaderships = 10,
                               .overlaps = 5,
                               .changes = 20,
                               .problems_per_cause = 4,
                               .notes = 6,
                               .unread_files = 10 },
        [LOG_REPORT_ALL] = { SIZE_MAX, SIZE_MAX, SIZE_MAX, SIZE_MAX, SIZE_MAX, SIZE_MAX },
    };
    const struct log_report self = { out, analysis, log_formatter_of(analysis), limits[detail] };
    add_unread_files(&self);
    add_counts(&self);
    caveats_add_warnings(out, &self.formatter);
    add_leaderships(&self, timeline);
    add_timeline(&self);
    add_problems(&self);

    document_add(out, BLOCK_HEADING, "%s", caveats_describe_source(&self.formatter).data);
    const size_t omitted =
        excess(caveats_add(out, &self.formatter, self.limits.notes), self.limits.notes);
    if (omitted > 0)
        document_add(out, BLOCK_ITEM, "Use -v to show %zu more note%s.", omitted, plural(omitted));
}

const char *log_report_title(const struct analysis *analysis) {
    return analysis->title;
}
