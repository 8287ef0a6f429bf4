/* Explains a failure from the topology and the roles. */
#include "systems/subject/report/failure_report.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/trace/term.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"

static bool has_failed(const struct finished_run *run) {
    return run->exit_code == EXIT_VIOLATED || run->exit_code == EXIT_INCONCLUSIVE;
}

/* Appends nothing if the system, as configured, may not need a majority. */
static void append_remedy(const struct finished_run *run, struct text *out) {
    const struct system_state *state = run->private_state;
    server_settings_filter_advice(&state->settings,
                                  system_setup(run->header)->advice[ADVICE_NO_MAJORITY], out);
}

static bool needs_majority(const struct finished_run *run) {
    struct text remedy = text_local(ADAPTER_ADVICE_BYTES);
    append_remedy(run, &remedy);
    return remedy.length > 0;
}

bool failure_report_lacks_majority(const struct finished_run *run) {
    const struct system_state *state = run->private_state;
    return has_failed(run) && !set_is_empty(state->failure.voters_left) && needs_majority(run);
}

bool failure_report_could_not_fail_over(const struct finished_run *run) {
    const struct system_state *state = run->private_state;
    return state->failure.was_all_down || (state->failure.had_no_majority && needs_majority(run));
}

/* Returns the advice on syncing, or "" if the failure has nothing to do with that. */
static const char *advice_on_syncing(const struct finished_run *run, enum property violated) {
    const struct system_state *state = run->private_state;
    const struct failure_context *failure = &state->failure;
    const char *advice = system_setup(run->header)->advice[ADVICE_LOST_ON_RESTART];
    const bool has_lost_data = state->power.largest.lost_bytes > 0;
    if (failure->was_all_wiped || failure->had_restored_leader || failure->had_empty_leader)
        return ""; /* no setting brings back a disk */

    /* Without lost writes, the dropped data may have kept a server from starting or rejoining. */
    if (violated != PROPERTY_DURABILITY && violated != PROPERTY_STORE_DURABILITY) {
        bool has_exit = false;
        for (uint8_t node = 0; node < NODES_MAX; node++)
            has_exit |= state->quotes.exit[node].count > 0;
        return has_failed(run) && has_lost_data && has_exit ? advice : "";
    }

    if (advice[0] != '\0')
        return has_lost_data || failure->was_all_down ? advice : "";
    return has_lost_data && (failure->was_all_down || run->summary->failover_count == 0)
               ? "make the server sync a write before it acknowledges it"
               : "";
}

/* Adds the clauses of `advice` that apply, and that `out` does not have yet. */
static void add_clauses(const struct finished_run *run, const char *advice, struct text *out) {
    const struct system_state *state = run->private_state;
    struct text applicable = text_local(ADAPTER_ADVICE_BYTES);
    server_settings_filter_advice(&state->settings, advice, &applicable);
    for (char *clause = applicable.data, *next; *clause != '\0'; clause = next) {
        char *end = strstr(clause, "; ");
        next = end != NULL ? end + strlen("; ") : clause + strlen(clause);
        if (end != NULL)
            *end = '\0';
        if (strstr(out->data, clause) == NULL)
            text_appendf(out, "%s%s", out->length > 0 ? "; " : "", clause);
    }
}

void failure_report_advise(const struct finished_run *run, enum property violated,
                           struct text *out) {
    const struct system_state *state = run->private_state;
    const int left = set_count(state->failure.voters_left),
              voters = set_count(state->failure.voters);
    if (!failure_report_lacks_majority(run)) {
        add_clauses(run, advice_on_syncing(run, violated), out);
        return;
    }

    text_appendf(out, "only %d of %s%d voters %s left, which is no majority", left,
                 state->has_store ? "the store's " : "", voters, left == 1 ? "was" : "were");
    if (2 * left == voters) {
        text_append(out, "; ");
        append_remedy(run, out);
    }
}

void failure_report_describe_return(const struct finished_run *run, struct text *out) {
    const struct system_state *state = run->private_state;
    const struct failure_context *context = &state->failure;
    if (has_failed(run) && !set_is_empty(context->returned_leader) &&
        !system_setup(run->header)->preempts)
        text_appendf(out,
                     "At %s the old leader %s took over again from %s, which was running and "
                     "connected.\n",
                     short_seconds(context->returned_us).data,
                     short_names(context->returned_leader).data,
                     short_names(context->successor).data);
}

void failure_report_describe_stuck_client(const struct finished_run *run, struct text *out) {
    const struct system_state *state = run->private_state;
    const struct failure_context *context = &state->failure;
    const int64_t stuck_us = state->health.client_stuck_us;
    if (!context->had_stuck_client && stuck_us <= state->writes.client[CLIENT_EXTERNAL].last_us)
        return;

    text_appendf(out, "At %s ", short_seconds(stuck_us).data);
    health_describe_stuck_client(state->health.client_error, out);
    text_append_char(out, '\n');
    if (context->latest_term < context->highest_term)
        text_appendf(out, "The leader's term went back from %s to %s.\n",
                     short_term(context->highest_term).data, short_term(context->latest_term).data);
}
