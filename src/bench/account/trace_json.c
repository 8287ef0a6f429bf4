/* Writes the account of a trace as JSON. */
#include "bench/account/trace_json.h"

#include "bench/account/trace_account.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/summary.h"
#include "core/trace/term.h"
#include "runtime/io/writer.h"

enum { VALUE_BYTES = 1024 };

static void put_node(struct writer *out, const char *key, uint8_t node) {
    writer_put(out, key, node != NODE_NONE ? node_name(node) : NULL);
}

static void put_leads(struct writer *out, const struct trace_account *account) {
    size_t count;
    const struct trace_lead *leads = trace_account_leads(account, &count);

    writer_begin(out, "leaders", '[');
    for (size_t i = 0; i < count; i++) {
        const struct trace_lead *lead = &leads[i];
        struct text end = text_local(VALUE_BYTES);
        trace_lead_describe_end(lead, &end);

        writer_begin(out, NULL, '{');
        put_node(out, "node", lead->node);
        if (lead->term != TERM_NONE)
            writer_put(out, "term", term_number(lead->term));
        writer_put(out, "from_us", lead->from_us);
        if (lead->end != TRACE_LEAD_OPEN)
            writer_put(out, "until_us", lead->until_us);
        writer_put(out, "ended", end.data);
        writer_put(out, "went_on", lead->is_resumed);
        writer_end(out);
    }

    writer_end(out);
}

static void put_nodes(struct writer *out, struct node_set nodes) {
    writer_begin(out, "nodes", '[');
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(nodes, node))
            put_node(out, NULL, node);
    }

    writer_end(out);
}

static void put_periods(struct writer *out, const char *key, const struct trace_account *account,
                        enum summary_number number) {
    size_t count;
    const struct trace_period *periods = trace_account_periods(account, number, &count);

    writer_begin(out, key, '[');
    for (size_t i = 0; i < count; i++) {
        writer_begin(out, NULL, '{');
        writer_put(out, "from_us", periods[i].from_us);
        writer_put(out, "length_us", periods[i].length_us);
        if (number == SUMMARY_SPLIT_BRAIN) {
            put_nodes(out, periods[i].nodes);
            writer_bool(out, "can_have_acted", true, NULL);
        } else {
            put_node(out, "old_leader", periods[i].old_leader);
            put_node(out, "new_leader", periods[i].new_leader);
        }
        writer_end(out);
    }

    writer_end(out);
}

static void put_faults(struct writer *out, const struct trace_account *account) {
    size_t count;
    const struct trace_fault *faults = trace_account_faults(account, &count);

    writer_begin(out, "faults", '[');
    for (size_t i = 0; i < count; i++) {
        struct text statement = text_local(VALUE_BYTES);
        command_print(&faults[i].command, &statement);

        writer_begin(out, NULL, '{');
        writer_put(out, "t_us", faults[i].t_us);
        writer_put(out, "statement", statement.data);
        writer_end(out);
    }

    writer_end(out);
}

void trace_json_write(const struct trace_account *account, FILE *file) {
    struct writer out = { .out = file, .json = true };
    writer_begin(&out, NULL, '{');
    writer_put(&out, "cut_short", account->is_cut_short);
    put_leads(&out, account);
    put_periods(&out, "outages", account, SUMMARY_DOWNTIME);
    put_periods(&out, "two_leaders", account, SUMMARY_SPLIT_BRAIN);
    put_faults(&out, account);
    put_periods(&out, "failovers", account, SUMMARY_FAILOVER);
    writer_summary(&out, "summary", &account->summary);
    writer_end(&out);
}
