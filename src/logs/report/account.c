/* The order of the statements, and which of them fit into a brief answer. */
#include "logs/report/account.h"

#include "core/base/macros.h"
#include "core/base/text.h"
#include "logs/report/chart.h"
#include "logs/report/remarks.h"
#include "logs/report/statements.h"
#include "logs/report/wording.h"
#include "report/terminal.h"

enum part { INCIDENTS, ADVICE, BRIEF_TROUBLES, LEADS, UNEXPLAINED, TIMELINE, REMARKS, PART_COUNT };

/* A brief answer grows by these steps, each as far as it still fits. */
static const struct growth {
    enum part part;
    size_t count;
} growths[] = {
    { INCIDENTS, 1 },   { REMARKS, 2 },   { ADVICE, 1 },          { LEADS, 2 },
    { REMARKS, 4 },     { INCIDENTS, 2 }, { BRIEF_TROUBLES, 2 },  { LEADS, 6 },
    { ADVICE, 2 },      { INCIDENTS, 3 }, { BRIEF_TROUBLES, 4 },  { LEADS, 10 },
    { INCIDENTS, 10 },  { REMARKS, 10 },  { BRIEF_TROUBLES, 10 }, { ADVICE, 5 },
    { UNEXPLAINED, 3 },
};

struct account {
    const struct analysis *analysis;
    struct wording words;
    size_t limit[PART_COUNT]; /* of the statements in each part */
    struct timeline *picture;
};

static size_t at_most(size_t count, size_t limit) {
    return count < limit ? count : limit;
}

/* Without an incident, the answer begins with what the lines do not show. */
static void add_silence(struct document *out, const struct analysis *analysis) {
    const struct log_system *system = analysis->system;
    const char *what = analysis->leads.count == 0 ? "who led" : "a failover";
    document_add(out, BLOCK_VERDICT,
                 "\tNo line that the rules know shows %s%s. That does not mean that all was well.",
                 system->leading == LEADS_TOGETHER ? "a node outside " : what, system->together_in);
}

static const struct incident *longest_failover(const struct analysis *analysis) {
    LIST_EACH (const struct incident, incident, &analysis->incidents) {
        if (incident->kind == INCIDENT_FAILOVER)
            return incident;
    }

    return NULL;
}

/* This and the next functions return how many statements they have left out. */
static size_t add_incidents(struct document *out, const struct account *self) {
    const struct analysis *analysis = self->analysis;
    const size_t count = at_most(analysis->incidents.count, self->limit[INCIDENTS]);
    if (analysis->incidents.count == 0)
        add_silence(out, analysis);
    else if (count > 0)
        statements_add_incident(out, &self->words, analysis->incidents.data, BLOCK_VERDICT);

    if (self->picture != NULL)
        chart_add(out, &self->words, self->picture);

    /* The longest failover is told however many incidents are graver. */
    const struct incident *failover = longest_failover(analysis);
    for (size_t i = 1; i < count; i++) {
        const struct incident *incident = &analysis->incidents.data[i];
        const bool gives_way = i + 1 == count && failover != NULL && failover > incident;
        statements_add_incident(out, &self->words, gives_way ? failover : incident,
                                BLOCK_SUBHEADING);
    }

    return analysis->incidents.count - count;
}

/* Has an earlier trouble the same advice? */
static bool is_repeated(const struct analysis *analysis, const struct trouble *trouble) {
    for (const struct trouble *other = analysis->troubles.data; other < trouble; other++) {
        if (other->worst->fact->rule->cause == trouble->worst->fact->rule->cause)
            return true;
    }

    return false;
}

/* One trouble of each kind comes first, and then those of other nodes. */
static size_t add_troubles(struct document *out, const struct account *self) {
    const struct analysis *analysis = self->analysis;
    size_t advised = 0, brief = 0;
    if (analysis->troubles.count > 0)
        document_add(out, BLOCK_HEADING, "Trouble that the lines show");
    else if (analysis->incidents.count > 0)
        document_add(out, BLOCK_PARAGRAPH,
                     "No other line that the rules know says why. The logs of all nodes and their "
                     "system journals may.");

    LIST_EACH (const struct trouble, trouble, &analysis->troubles) {
        if (is_repeated(analysis, trouble))
            continue;

        if (advised < self->limit[ADVICE] && !trouble->worst->in_shutdown) {
            statements_add_trouble(out, &self->words, trouble);
            advised++;
        } else if (brief < self->limit[BRIEF_TROUBLES]) {
            statements_add_brief_trouble(out, &self->words, trouble);
            brief++;
        }
    }

    LIST_EACH (const struct trouble, trouble, &analysis->troubles) {
        if (brief < self->limit[BRIEF_TROUBLES] && is_repeated(analysis, trouble)) {
            statements_add_brief_trouble(out, &self->words, trouble);
            brief++;
        }
    }

    return analysis->troubles.count - advised - brief;
}

/* Of too many leads, those up to the gravest incident are shown. */
static size_t add_leads(struct document *out, const struct account *self) {
    const struct analysis *analysis = self->analysis;
    const size_t count = at_most(analysis->leads.count, self->limit[LEADS]);
    size_t end = analysis->leads.count;
    while (end > count && analysis->incidents.count > 0 &&
           analysis->leads.data[end - 1].first > analysis->incidents.data->last)
        end--;

    if (count > 0)
        statements_add_leads(out, &self->words, analysis->leads.data + end - count, count);
    return analysis->leads.count - count;
}

static bool is_explained(const struct analysis *analysis, const struct notable_line *line) {
    LIST_EACH (const struct log_entry, entry, &analysis->entries) {
        if (entry->log->path == line->path && entry->fact->line.number == line->line_no &&
            !rule_only_declares(entry->fact->rule))
            return true;
    }

    return false;
}

static size_t add_unexplained(struct document *out, const struct account *self) {
    const struct facts *facts = self->analysis->facts;
    size_t count = 0;
    for (size_t i = 0; i < facts->notable_count; i++) {
        const struct notable_line *line = &facts->notable[i];
        if (is_explained(self->analysis, line) || count++ >= self->limit[UNEXPLAINED])
            continue;

        if (count == 1)
            document_add(out, BLOCK_HEADING, "Lines that may matter, but that no rule explains");
        document_add(out, BLOCK_QUOTE, "%s:%llu: %s", wording_path(&self->words, line->path),
                     (unsigned long long)line->line_no, wording_quote(line->text).data);
    }

    return count - at_most(count, self->limit[UNEXPLAINED]);
}

static void count_left_out(struct text *out, size_t count, const char *noun) {
    if (count > 0)
        text_addf(out, "%s%zu %s%s", out->length > 0 ? ", " : "", count, noun, plural(count));
}

static void add_parts(struct document *out, const struct account *self) {
    struct text more = text_local(256);
    count_left_out(&more, add_incidents(out, self), "incident");
    count_left_out(&more, add_troubles(out, self), "trouble");
    count_left_out(&more, add_leads(out, self), "lead");
    count_left_out(&more, add_unexplained(out, self), "unexplained line");
    if (self->limit[TIMELINE] > 0)
        statements_add_timeline(out, &self->words);

    document_add(out, BLOCK_HEADING, "%s", remarks_source(&self->words).data);
    const size_t remarks = remarks_add(out, &self->words, self->limit[REMARKS]);
    count_left_out(&more, remarks - at_most(remarks, self->limit[REMARKS]), "remark");
    if (more.length > 0)
        document_add(out, BLOCK_ITEM, "-v adds %s and the timeline.", more.data);
}

/* Raises the limit of a part as far as the answer fits. */
static void grow(struct document *out, struct account *self, struct growth growth) {
    const size_t fitting = self->limit[growth.part];
    for (self->limit[growth.part] = growth.count; self->limit[growth.part] > fitting;
         self->limit[growth.part]--) {
        struct document trial = { 0 };
        add_parts(&trial, self);
        out->lacks_memory |= trial.lacks_memory;

        const int lines = terminal_count_lines(&trial);
        document_free(&trial);
        if (lines <= ANSWER_LINES_MAX)
            return;
    }
}

void account_add(struct document *out, const struct analysis *analysis, enum account_extent extent,
                 struct timeline *picture) {
    struct account self = { .analysis = analysis, .words = wording_of(analysis) };
    for (enum part part = 0; extent == ACCOUNT_ALL && part < PART_COUNT; part++)
        self.limit[part] = SIZE_MAX;
    for (size_t i = 0; extent == ACCOUNT_BRIEF && i < COUNT_OF(growths); i++)
        grow(out, &self, growths[i]);

    /* Of a few lines that show nothing amiss, it helps to know what each means. */
    if (analysis->incidents.count + analysis->troubles.count == 0 && extent == ACCOUNT_BRIEF &&
        analysis->facts->lines <= EXCERPT_LINES_MAX)
        grow(out, &self, (struct growth){ TIMELINE, 1 });

    self.picture = picture;
    add_parts(out, &self);
}

const char *account_subject(const struct analysis *analysis) {
    return analysis->title;
}
