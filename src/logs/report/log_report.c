/* The three parts of the answer.  No statement goes beyond its lines, and each names them. */
#include "logs/report/log_report.h"

#include "core/base/text.h"
#include "logs/report/chart.h"
#include "logs/report/caveats.h"
#include "logs/report/log_format.h"

enum { SENTENCE_BYTES = 4096 };

/* The most rows of each list. */
struct limits {
    size_t leads, overlaps, changes, problems_of_kind, remarks;
};

struct account {
    struct document *out;
    const struct analysis *analysis;
    struct wording words;
    struct limits limits;
};

/* How many rows at the beginning of a list are left out. */
static size_t excess(size_t count, size_t limit) {
    return count > limit ? count - limit : 0;
}

static void add_left_out(const struct account *self, size_t count, const char *noun) {
    if (count > 0)
        document_add(self->out, BLOCK_REMARK, "-v adds %zu earlier %s%s.", count, noun,
                     plural(count));
}

static void add_counts(const struct account *self) {
    const struct analysis *analysis = self->analysis;
    const size_t leads = analysis->leads.count, overlaps = analysis->overlaps.count;
    const size_t changes = analysis->changes.count, problems = analysis->problems.count;
    document_add(self->out, BLOCK_VERDICT, "\t%zu lead%s%s, %zu event%s, %zu known problem%s.",
                 leads, plural(leads),
                 overlaps > 0 ? text_temp(" with %zu overlap%s", overlaps, plural(overlaps)) : "",
                 changes, plural(changes), problems, plural(problems));
}

/* ---- who led --------------------------------------------------------------------------------- */

/* Adds what follows the last line of a lead. */
static void add_ending(const struct account *self, const struct lead *lead, struct text *out) {
    const struct wording *words = &self->words;
    const struct log_entry *sequel = lead->sequel;
    if (lead->is_ended)
        text_addf(out, "; it %s", wording_deed(words, lead->last).data);
    else if (sequel == NULL)
        text_addf(out, "; no known line ends it, and its log ends at %s",
                  wording_second(words, self->analysis->nodes[lead->node].covered.to_us).data);
    else if (wording_deed(words, sequel).data[0] != '\0')
        text_addf(out, "; later it %s (%s)", wording_deed(words, sequel).data,
                  wording_place(words, sequel).data);
}

static void add_lead(const struct account *self, const struct lead *lead) {
    const struct wording *words = &self->words;
    const struct log_entry *first = lead->first, *last = lead->last;
    const bool is_one_line = entry_same_line(first, last);
    struct text lines = text_local(SENTENCE_BYTES);
    text_add(&lines, wording_place(words, first).data);
    if (first->log->path != last->log->path)
        text_addf(&lines, " to %s", wording_place(words, last).data);
    else if (!is_one_line)
        text_addf(&lines, " to %llu", (unsigned long long)last->fact->line.number);
    add_ending(self, lead, &lines);

    document_add(self->out, BLOCK_ROW, "%s\t%s\t%s%s\t%s%s\t%s",
                 wording_node(words, lead->node).data,
                 lead->term != FACT_NO_TERM ? short_format("%u", (unsigned)lead->term).data : "",
                 wording_time(words, first).data, entry_means(first, MEANS(LEADER)) ? "" : "?",
                 is_one_line && !lead->is_ended ? "" : wording_time(words, last).data,
                 lead->is_ended ? "" : "?", lines.data);
}

static void add_overlap(const struct account *self, const struct overlap *overlap) {
    const struct wording *words = &self->words;
    const bool has_length = overlap->interval.is_known;
    document_add(
        self->out, BLOCK_ITEM, "%s %s and %s both claim the lead%s%s%s (%s, %s).%s",
        wording_time(words, overlap->first).data, wording_node(words, overlap->earlier->node).data,
        wording_node(words, overlap->later->node).data, has_length ? " for " : "",
        has_length ? wording_interval(overlap->interval).data : "",
        overlap->assumes_clocks ? ", by clocks that were not compared" : "",
        wording_place(words, overlap->later->first).data,
        wording_place(words, overlap->earlier->last).data,
        self->analysis->system->leading == LEADS_BY_MAJORITY ? " Only one can have had a majority."
                                                             : "");
}

static void add_leads(const struct account *self, struct timeline *picture) {
    const struct analysis *analysis = self->analysis;
    const struct log_system *system = analysis->system;
    const char *verb = system->leading == LEADS_TOGETHER ? "was in " : "led";
    document_add(self->out, BLOCK_HEADING, "Who %s%s%s", verb, system->together_in,
                 analysis->leads.count > 0 ? " (? it may have begun earlier, or ended later)" : "");
    if (analysis->leads.count == 0) {
        document_add(self->out, BLOCK_REMARK, "No lead can be taken from a node's own lines.");
        return;
    }

    if (picture != NULL)
        chart_add(self->out, &self->words, picture);

    size_t skipped = excess(analysis->leads.count, self->limits.leads);
    add_left_out(self, skipped, "lead");
    document_add(self->out, BLOCK_LOG, "node\t%s\tfrom\tuntil\tlines", system->term);
    for (size_t i = skipped; i < analysis->leads.count; i++)
        add_lead(self, &analysis->leads.data[i]);

    skipped = excess(analysis->overlaps.count, self->limits.overlaps);
    add_left_out(self, skipped, "overlap");
    for (size_t i = skipped; i < analysis->overlaps.count; i++)
        add_overlap(self, &analysis->overlaps.data[i]);
}

/* ---- the timeline ---------------------------------------------------------------------------- */

/* "3 such lines until 10:00:09" */
static void add_repetitions(const struct account *self, uint64_t count,
                            const struct log_entry *first, const struct log_entry *last,
                            struct text *out) {
    text_addf(out, "%llu such lines", (unsigned long long)count);
    if (last->fact->has_time && last->at_us - first->at_us >= US_PER_S)
        text_addf(out, " until %s", wording_time(&self->words, last).data);
}

static void add_timeline(const struct account *self) {
    const struct analysis *analysis = self->analysis;
    const struct wording *words = &self->words;
    document_add(self->out, BLOCK_HEADING, "Timeline");
    if (analysis->changes.count == 0) {
        document_add(self->out, BLOCK_REMARK, "No known line shows a role, a start or a stop.");
        return;
    }

    const size_t skipped = excess(analysis->changes.count, self->limits.changes);
    add_left_out(self, skipped, "event");
    document_add(self->out, BLOCK_LOG, "time\tline\twhat it says");
    for (size_t i = skipped; i < analysis->changes.count; i++) {
        const struct change *change = &analysis->changes.data[i];
        struct text says = text_local(SENTENCE_BYTES);
        text_add(&says, wording_entry(words, change->first).data);
        if (change->count > 1) {
            text_add(&says, " (");
            add_repetitions(self, change->count, change->first, change->last, &says);
            text_add(&says, ")");
        }

        document_add(self->out, BLOCK_ROW, "%s\t%s\t%s", wording_time(words, change->first).data,
                     wording_place(words, change->first).data, says.data);
    }
}

/* ---- problems -------------------------------------------------------------------------------- */

static void add_problem(const struct account *self, const struct problem *problem) {
    const struct wording *words = &self->words;
    const struct log_entry *first = problem->first, *worst = problem->worst;
    struct text text = text_local(SENTENCE_BYTES);
    text_addf(&text, "%s %s%s (%s",
              first->fact->has_time ? wording_time(words, first).data : "(no time)",
              wording_entry(words, worst).data, worst->in_shutdown ? ", during its shutdown" : "",
              wording_place(words, worst).data);
    if (worst != first && worst->fact->has_time)
        text_addf(&text, " at %s", wording_time(words, worst).data);
    if (problem->count > 1) {
        text_add(&text, "; ");
        add_repetitions(self, problem->count, first, problem->last, &text);
    }

    document_add(self->out, BLOCK_ITEM, "%s)", text.data);
}

/* Adds the problems from one block of rules, one of their lines, and the advice. */
static void add_kind(const struct account *self, const struct problem *problems, size_t count) {
    const struct wording *words = &self->words;
    const size_t left_out = excess(count, self->limits.problems_of_kind);
    unsigned long long lines = 0;
    for (size_t i = 0; i < count; i++) {
        if (i < count - left_out)
            add_problem(self, &problems[i]);
        else
            lines += problems[i].count;
    }

    if (left_out > 0)
        document_add(self->out, BLOCK_ITEM,
                     "and %zu more of this kind in %llu line%s, which -v shows", left_out, lines,
                     plural(lines));

    const struct log_cause *cause = problem_cause(problems);
    const struct log_phrase play = wording_play(words, cause);
    document_add(self->out, BLOCK_QUOTE, "%s: %s", wording_place(words, problems->worst).data,
                 wording_quote(problems->worst->fact->line.text).data);
    document_add(self->out, BLOCK_REMARK, "General advice: %s%s", cause->advice,
                 play.data[0] != '\0' ? " To reproduce it:" : "");
    if (play.data[0] != '\0')
        document_add(self->out, BLOCK_CODE, "%s", play.data);
}

static void add_problems(const struct account *self) {
    const struct problem *all = self->analysis->problems.data;
    const size_t count = self->analysis->problems.count;
    document_add(self->out, BLOCK_HEADING, "Known problems");
    if (count == 0)
        document_add(self->out, BLOCK_REMARK, "None. That does not mean that all was well.");

    for (size_t first = 0, end = 0; first < count; first = end) {
        while (end < count && problem_cause(&all[end]) == problem_cause(&all[first]))
            end++;
        add_kind(self, all + first, end - first);
    }
}

/* ---- the answer ------------------------------------------------------------------------------ */

void account_add(struct document *out, const struct analysis *analysis, enum account_extent extent,
                 struct timeline *picture) {
    static const struct limits limits[] = {
        [ACCOUNT_BRIEF] = { .leads = 10,
                            .overlaps = 5,
                            .changes = 20,
                            .problems_of_kind = 4,
                            .remarks = 6 },
        [ACCOUNT_ALL] = { SIZE_MAX, SIZE_MAX, SIZE_MAX, SIZE_MAX, SIZE_MAX },
    };
    const struct account self = { out, analysis, wording_of(analysis), limits[extent] };
    add_counts(&self);
    remarks_add_warnings(out, &self.words);
    add_leads(&self, picture);
    add_timeline(&self);
    add_problems(&self);

    document_add(out, BLOCK_HEADING, "%s", remarks_source(&self.words).data);
    const size_t left_out =
        excess(remarks_add(out, &self.words, self.limits.remarks), self.limits.remarks);
    if (left_out > 0)
        document_add(out, BLOCK_ITEM, "-v adds %zu remark%s.", left_out, plural(left_out));
}

const char *account_subject(const struct analysis *analysis) {
    return analysis->title;
}
