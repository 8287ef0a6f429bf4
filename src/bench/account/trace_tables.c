/* Each row has a weight.  A table shows its heaviest rows, in the order of time. */
#include "bench/account/trace_tables.h"

#include <stdint.h>

#include "bench/account/trace_account.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/tell/words.h"
#include "core/trace/command.h"
#include "core/trace/summary.h"
#include "core/trace/term.h"
#include "report/document.h"
#include "systems/subject/trace/state.h"

enum { CELL_BYTES = 1024 };

/* In the order in which they are shown. */
enum table_kind { SPLIT_BRAINS, OUTAGES, FAILOVERS, LEADS, FAULTS, TABLE_COUNT };

struct table {
    enum table_kind kind;
    union {
        const struct trace_period *periods;
        const struct trace_lead *leads;
        const struct trace_fault *faults;
    };
    size_t rows, shown_rows;
    int64_t incident_us; /* when the gravest period of the run began */
};

/* ---- which rows are shown ---- */

static int64_t weigh_period(const struct trace_period *period) {
    return period->is_open ? TIME_NEVER : period->length_us;
}

const struct trace_period *trace_tables_gravest(const struct trace_account *account,
                                                enum summary_number number) {
    size_t count;
    const struct trace_period *periods = trace_account_periods(account, number, &count);
    const struct trace_period *gravest = NULL;
    for (size_t i = 0; i < count; i++) {
        if (gravest == NULL || weigh_period(&periods[i]) > weigh_period(gravest))
            gravest = &periods[i];
    }

    return gravest;
}

static int64_t gravest_incident_us(const struct trace_account *account) {
    const struct trace_period *outage = trace_tables_gravest(account, SUMMARY_DOWNTIME);
    const struct trace_period *split = trace_tables_gravest(account, SUMMARY_SPLIT_BRAIN);
    if (outage != NULL && (outage->is_open || split == NULL))
        return outage->from_us;
    return split != NULL ? split->from_us : 0;
}

static int64_t distance_us(int64_t t_us, int64_t from_us, int64_t until_us) {
    return t_us > until_us ? t_us - until_us : time_max(from_us - t_us, 0);
}

static int64_t weigh(const struct table *table, size_t row) {
    if (table->kind == LEADS)
        return -distance_us(table->incident_us, table->leads[row].from_us,
                            table->leads[row].until_us);
    if (table->kind == FAULTS)
        return -distance_us(table->incident_us, table->faults[row].t_us, table->faults[row].t_us);
    return weigh_period(&table->periods[row]);
}

/* Of two rows with the same weight, the earlier counts as heavier. */
static bool is_heavier(const struct table *table, size_t row, size_t other) {
    const int64_t weight = weigh(table, row), other_weight = weigh(table, other);
    return weight != other_weight ? weight > other_weight : row < other;
}

/* Returns the heaviest row that is left out, or SIZE_MAX if all are shown. */
static size_t heaviest_left_out(const struct table *table) {
    if (table->shown_rows == table->rows)
        return SIZE_MAX;

    size_t found = SIZE_MAX;
    for (size_t rank = 0; rank <= table->shown_rows; rank++) {
        const size_t above = found;
        found = SIZE_MAX;
        for (size_t row = 0; row < table->rows; row++) {
            const bool is_below = above == SIZE_MAX || is_heavier(table, above, row);
            if (is_below && (found == SIZE_MAX || is_heavier(table, row, found)))
                found = row;
        }
    }

    return found;
}

/* Returns a table that shows all its rows. */
static struct table table_of(const struct trace_account *account, enum table_kind kind) {
    static const enum summary_number numbers[] = {
        [SPLIT_BRAINS] = SUMMARY_SPLIT_BRAIN,
        [OUTAGES] = SUMMARY_DOWNTIME,
        [FAILOVERS] = SUMMARY_FAILOVER,
    };

    struct table table = { .kind = kind, .incident_us = gravest_incident_us(account) };
    if (kind == LEADS)
        table.leads = trace_account_leads(account, &table.rows);
    else if (kind == FAULTS)
        table.faults = trace_account_faults(account, &table.rows);
    else
        table.periods = trace_account_periods(account, numbers[kind], &table.rows);

    table.shown_rows = table.rows;
    return table;
}

/* Takes a row from the table that shows the most, and of equal ones from the last. */
static void leave_out_row(struct table tables[TABLE_COUNT]) {
    struct table *longest = tables;
    for (struct table *table = tables; table < tables + TABLE_COUNT; table++) {
        if (table->shown_rows >= longest->shown_rows)
            longest = table;
    }

    longest->shown_rows--;
}

/* ---- their words ---- */

const char *trace_tables_outage_words(const struct trace_account *account) {
    if (!account->is_of_service)
        return account->summary.counts_writes ? "no write succeeded" : "there was no leader";
    return system_state(&account->state)->work.lock_count > 1
               ? "no copy worked under one of the locks"
               : "no copy worked";
}

static struct short_text name_leaders(const struct trace_period *period) {
    const uint8_t before = period->old_leader, after = period->new_leader;
    if (!set_is_empty(period->nodes))
        return short_names(period->nodes);
    if (before == NODE_NONE && after == NODE_NONE)
        return (struct short_text){ "" };

    if (before == NODE_NONE)
        return short_format("before %s", node_name(after));
    if (after == NODE_NONE)
        return short_format("after %s", node_name(before));
    if (before == after)
        return short_format("%s again", node_name(after));
    return short_format("%s to %s", node_name(before), node_name(after));
}

static void add_period(struct document *document, const struct trace_period *period) {
    document_add(document, BLOCK_ROW, "%s\t%s\t%s\t%s", words_moment(period->from_us).data,
                 summary_time(period->length_us).data, name_leaders(period).data,
                 period->is_open ? "not over when the run ends" : "");
}

static void add_lead(struct document *document, const struct trace_account *account,
                     const struct trace_lead *lead) {
    struct text course = text_local(CELL_BYTES);
    if (lead->is_resumed)
        text_add(&course, "resumed");
    if (lead->partitioned_us != TIME_NEVER)
        text_addf(&course, "%swas partitioned%s at %s", course.length > 0 ? "; " : "",
                  account->is_of_service ? "" : " from the majority",
                  words_moment(lead->partitioned_us).data);
    if (lead->end != TRACE_LEAD_OPEN) {
        text_add(&course, course.length > 0 ? "; " : "");
        trace_lead_describe_end(lead, &course);
    }

    document_add(document, BLOCK_ROW, "%s\t%s\t%s\t%s\t%s", node_name(lead->node),
                 lead->term != TERM_NONE ? short_term(lead->term).data : "",
                 words_moment(lead->from_us).data,
                 lead->end != TRACE_LEAD_OPEN ? words_moment(lead->until_us).data : "the end",
                 course.data);
}

static void add_fault(struct document *document, const struct trace_fault *fault) {
    struct text statement = text_local(CELL_BYTES);
    command_print(&fault->command, &statement);
    document_add(document, BLOCK_ROW, "%s\t%s", words_moment(fault->t_us).data, statement.data);
}

static void add_table(struct document *document, const struct trace_account *account,
                      const struct table *table) {
    if (table->shown_rows == 0)
        return;

    const struct {
        const char *title, *columns;
    } heads[TABLE_COUNT] = {
        [SPLIT_BRAINS] = { "Split brain", ">from\t>for\tnodes" },
        [OUTAGES] = { text_temp("Outages (%s)", trace_tables_outage_words(account)),
                      ">from\t>for\tleader\tremark" },
        [FAILOVERS] = { "Failovers", ">from\t>for\tleader" },
        [LEADS] = { account->is_of_service ? "Who worked when" : "Who led when",
                    "node\tterm\t>from\t>until\twhat happened to it" },
        [FAULTS] = { "Faults and repairs", ">at\twhat was done" },
    };
    document_add_text(document, BLOCK_SUBHEADING, TONE_PLAIN, heads[table->kind].title);
    document_add_text(document, BLOCK_LOG, TONE_PLAIN, heads[table->kind].columns);

    const size_t left_out = heaviest_left_out(table);
    for (size_t row = 0; row < table->rows; row++) {
        if (left_out != SIZE_MAX && !is_heavier(table, row, left_out))
            continue;

        if (table->kind == LEADS)
            add_lead(document, account, &table->leads[row]);
        else if (table->kind == FAULTS)
            add_fault(document, &table->faults[row]);
        else
            add_period(document, &table->periods[row]);
    }
}

void trace_tables_add(struct document *document, const struct trace_account *account,
                      size_t rows_max) {
    struct table tables[TABLE_COUNT];
    size_t rows = 0;
    for (enum table_kind kind = 0; kind < TABLE_COUNT; kind++) {
        tables[kind] = table_of(account, kind);
        rows += tables[kind].rows;
    }

    const size_t left_out = rows > rows_max ? rows - rows_max : 0;
    for (size_t i = 0; i < left_out; i++)
        leave_out_row(tables);

    for (enum table_kind kind = 0; kind < TABLE_COUNT; kind++)
        add_table(document, account, &tables[kind]);
    if (left_out > 0)
        document_add(document, BLOCK_PARAGRAPH, "--all adds %zu row%s to the tables.", left_out,
                     plural(left_out));
}

void trace_tables_add_to_report(struct document *document, const struct trace_account *account) {
    for (enum table_kind kind = 0; kind < FAULTS; kind++) {
        const struct table table = table_of(account, kind);
        add_table(document, account, &table);
    }
}
