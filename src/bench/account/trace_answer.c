/* Puts the account of a trace into sentences, around the tables of bench/account/trace_tables.h. */
#include "bench/account/trace_answer.h"

#include <stdint.h>

#include "bench/account/trace_account.h"
#include "bench/account/trace_tables.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/tell/words.h"
#include "core/trace/header.h"
#include "core/trace/summary.h"
#include "report/document.h"
#include "report/phrases.h"
#include "report/repeat.h"
#include "report/run_record.h"
#include "report/sections.h"
#include "report/terminal.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/writes.h"

enum { SENTENCE_BYTES = 1024 };

/* Adds words about one thing, or nothing if the run did not have it. */
typedef void describer(const struct trace_account *account, struct text *out);

/* ---- findings ---- */

static size_t count_periods(const struct trace_account *account, enum summary_number number) {
    size_t count;
    (void)trace_account_periods(account, number, &count);
    return count;
}

static void describe_period(const struct trace_period *period, struct text *out) {
    text_addf(out, " for %s from %s", summary_time(period->length_us).data,
              words_moment(period->from_us).data);
}

static void describe_open_outage(const struct trace_account *account, struct text *out) {
    const struct trace_period *outage = trace_tables_gravest(account, SUMMARY_DOWNTIME);
    if (outage == NULL || !outage->is_open)
        return;

    text_addf(out, "The run ends in an outage: %s", trace_tables_outage_words(account));
    describe_period(outage, out);
}

static void describe_split_brain(const struct trace_account *account, struct text *out) {
    const struct trace_period *split = trace_tables_gravest(account, SUMMARY_SPLIT_BRAIN);
    if (split == NULL)
        return;

    const struct short_text names = short_names(split->nodes);
    const bool are_many = set_count(split->nodes) > 2;
    text_add(out, "Split brain: ");
    if (account->is_of_service)
        text_addf(out, are_many ? "two or more of %s worked" : "%s both worked", names.data);
    else if (account->summary.counts_writes)
        text_addf(out, "%s %s acknowledged writes", names.data, are_many ? "all" : "both");
    else
        text_addf(out, "%s could %s act as the leader", names.data, are_many ? "all" : "both");
    describe_period(split, out);

    const size_t count = count_periods(account, SUMMARY_SPLIT_BRAIN);
    if (count > 1)
        text_addf(out, ", the longest of %zu such periods", count);
}

/* The work of two copies can overlap for no measurable time. */
static void describe_overlap(const struct trace_account *account, struct text *out) {
    const struct work *work = &system_state(&account->state)->work;
    if (work->worst.number == 0 || count_periods(account, SUMMARY_SPLIT_BRAIN) > 0)
        return;

    text_add(out, "Overlap: ");
    work_describe_overlap(work, &work->worst, out);
}

static void describe_loss(const struct trace_account *account, struct text *out) {
    if (account->summary.lost_writes <= 0)
        return;

    text_add(out, "Data loss: ");
    summary_describe_writes(&account->summary, out);
}

static void describe_longest_outage(const struct trace_account *account, struct text *out) {
    const struct trace_period *outage = trace_tables_gravest(account, SUMMARY_DOWNTIME);
    if (count_periods(account, SUMMARY_DOWNTIME) < 2 || outage->is_open)
        return;

    text_addf(out, "Longest outage: %s", trace_tables_outage_words(account));
    describe_period(outage, out);
}

static struct short_text counted(size_t count, const char *noun) {
    return count == 0 ? short_format("no %s", noun)
                      : short_format("%zu %s%s", count, noun, plural(count));
}

static void describe_counts(const struct trace_account *account, struct text *out) {
    size_t leads;
    (void)trace_account_leads(account, &leads);
    if (leads == 0) {
        text_add(out, account->is_of_service ? "No copy has worked" : "No leader was elected");
        return;
    }

    const size_t outages = count_periods(account, SUMMARY_DOWNTIME);
    text_addf(out, "This run had %s",
              counted(count_periods(account, SUMMARY_FAILOVER), "failover").data);
    if (outages > 0 || account->summary.downtime_us == 0)
        text_addf(out, " and %s", counted(outages, "outage").data);
}

/* Returns when a leader was partitioned or lost its lead, or TIME_NEVER.  An end before the cluster
 * was ready is a part of its start. */
static int64_t incident_us(const struct trace_account *account, const struct trace_lead *lead) {
    const bool was_ready = lead->until_us >= account->state.ready_us;
    return time_min(lead->partitioned_us, was_ready ? lead->until_us : TIME_NEVER);
}

static void describe_first_incident(const struct trace_account *account, struct text *out) {
    size_t count;
    const struct trace_lead *leads = trace_account_leads(account, &count), *first = NULL;
    int64_t first_us = TIME_NEVER;
    for (size_t i = 0; i < count; i++) {
        if (incident_us(account, &leads[i]) < first_us) {
            first = &leads[i];
            first_us = incident_us(account, first);
        }
    }

    /* The loss of one of many primaries is no incident. */
    if (first == NULL || account->summary.has_many_leaders)
        return;

    text_addf(out, "First incident: at %s the %s, %s, ", words_moment(first_us).data,
              account->is_of_service ? "working copy" : "leader", node_name(first->node));
    if (first_us == first->partitioned_us)
        text_addf(out, "was partitioned%s", account->is_of_service ? "" : " from the majority");
    else
        trace_lead_describe_end(first, out);
}

/* The gravest finding is the verdict. */
static void add_findings(struct document *document, const struct trace_account *account) {
    static describer *const findings[] = {
        describe_open_outage,    describe_split_brain, describe_overlap,        describe_loss,
        describe_longest_outage, describe_counts,      describe_first_incident,
    };
    const bool has_damage = account->summary.lost_writes > 0 ||
                            sections_is_above_zero(&account->summary, SUMMARY_SPLIT_BRAIN);

    bool has_verdict = false;
    for (size_t i = 0; i < COUNT_OF(findings); i++) {
        struct text words = text_local(SENTENCE_BYTES);
        findings[i](account, &words);
        if (words.length == 0)
            continue;

        if (has_verdict)
            document_add(document, BLOCK_PARAGRAPH, "%s.", words.data);
        else
            document_add_toned(document, BLOCK_VERDICT, has_damage ? TONE_BAD : TONE_PLAIN, "\t%s.",
                               words.data);
        has_verdict = true;
    }
}

/* ---- what was measured ---- */

static void add_source(struct document *document, const struct trace_account *account) {
    const struct trace_header *header = &account->header;
    struct text setup = text_local(SENTENCE_BYTES);
    if (header->scenario[0] != '\0')
        text_addf(&setup, "%s on ", header->scenario);
    text_addf(&setup, "%s", phrases_of(header).name);

    /* Only a simulated run is repeated by its seed. */
    const char *seed = header->engine == ENGINE_SIM
                           ? text_temp(", seed %llu", (unsigned long long)header->seed)
                           : "";
    document_add(document, BLOCK_HEADING, "Trace of %.300s%s: %s, %s", setup.data, seed,
                 counted(header->elect.nodes, "node").data,
                 words_moment(account->state.now_us).data);
}

static void add_totals(struct document *document, const struct summary *summary) {
    struct text numbers = text_local(SENTENCE_BYTES);
    summary_describe(summary, 0, &numbers);
    document_add(document, BLOCK_PARAGRAPH, "Totals: %s%s",
                 summary->failover_us != SUMMARY_UNMEASURED ? "longest " : "", numbers.data);
}

/* Tells of claims to lead that were no split brain.  Clients tell the length of a split brain only
 * to within WRITES_GAP_US. */
static void add_claims(struct document *document, const struct trace_account *account) {
    const struct summary *summary = &account->summary;
    const int64_t split_us = summary->split_brain_us;
    const int64_t margin_us = summary->counts_writes && split_us > 0 ? WRITES_GAP_US : 0;
    if (account->is_of_service || summary->claimed_us <= time_max(split_us, 0) + margin_us)
        return;

    struct text words = text_local(SENTENCE_BYTES);
    text_addf(&words, "Two %s claimed to lead for a total of %s.",
              summary->has_many_leaders ? "sides" : "nodes",
              summary_time(summary->claimed_us).data);
    if (split_us != SUMMARY_UNMEASURED)
        text_addf(&words, " That counts as a split brain only while both %s.",
                  summary->counts_writes ? "acknowledge writes" : "can commit");
    document_add(document, BLOCK_PARAGRAPH, "%s", words.data);
}

/* Tells how the work of a service was judged, or what the clients wrote if they lost nothing. */
static void add_workload(struct document *document, const struct trace_account *account) {
    struct text words = text_local(SENTENCE_BYTES);
    if (system_state(&account->state)->work.lock_count > 0) {
        work_describe_measure(&system_state(&account->state)->work, &words);
        document_add(document, BLOCK_PARAGRAPH, "%s", words.data);
    } else if (account->summary.counts_writes && account->summary.lost_writes <= 0) {
        summary_describe_writes(&account->summary, &words);
        document_add(document, BLOCK_PARAGRAPH, "Clients: %s.", words.data);
    }
}

/* Returns what the run has not measured and why, or NULL. */
static const char *unmeasured(const struct trace_account *account) {
    const struct summary *summary = &account->summary;
    if (account->is_of_service)
        return "who held the lock in the store: only the copies' lines are known";
    if (summary->leadership == LEADERSHIP_NEVER)
        return NULL;

    if (!summary->counts_writes && summary->split_brain_us == SUMMARY_UNMEASURED)
        return "whether both leaders took writes, or any were lost: the run had no clients";
    if (!summary->counts_writes)
        return "whether writes were lost: only the clients of a real system measure that";
    if (summary->acknowledged_writes == 0)
        return "what the faults cost the clients: none of their writes was acknowledged";
    if (summary->lost_writes == SUMMARY_UNMEASURED)
        return "whether writes were lost: they were not read back (the statement `read` does that)";
    return NULL;
}

static void add_limits(struct document *document, const struct trace_account *account) {
    const char *limit = unmeasured(account);
    if (limit != NULL || account->is_cut_short)
        document_add(document, BLOCK_HEADING, "This trace cannot tell");
    if (limit != NULL)
        document_add(document, BLOCK_ITEM, "%s", limit);
    if (account->is_cut_short)
        document_add(document, BLOCK_ITEM, "what happened later: the trace is cut short");
}

/* ---- the whole ---- */

static void add_answer(struct document *document, const struct trace_account *account,
                       size_t rows_max) {
    add_findings(document, account);
    add_source(document, account);
    add_totals(document, &account->summary);
    add_claims(document, account);
    add_workload(document, account);
    trace_tables_add(document, account, rows_max);
    add_limits(document, account);
}

void trace_answer_whole(struct document *document, const struct trace_account *account) {
    add_answer(document, account, SIZE_MAX);
}

void trace_answer_within(struct document *document, const struct trace_account *account,
                         int lines_max) {
    for (size_t rows = (size_t)lines_max;; rows--) {
        add_answer(document, account, rows);
        if (rows == 0 || document->lacks_memory || terminal_count_lines(document) <= lines_max)
            return;
        document_free(document);
    }
}

void trace_answer_report(struct document *document, const struct trace_account *account,
                         const struct run_record *record) {
    sections_add_run_title(document, &record->header);
    add_findings(document, account);
    sections_add_numbers(document, &account->summary, &record->header);

    document_add(document, BLOCK_HEADING, "Timeline");
    sections_add_timeline(document, record, record->timeline.end_us);

    document_add(document, BLOCK_HEADING, "Findings");
    add_claims(document, account);
    add_workload(document, account);
    trace_tables_add_to_report(document, account);
    add_limits(document, account);
    sections_add_events(document, record);

    document_add(document, BLOCK_HEADING, "How to repeat it");
    repeat_add_recorded(document, record);
    sections_add_settings(document, &record->header);
}
