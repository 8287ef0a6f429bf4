/* Formats the evidence of a row for the trace, -v, reports and JSON. */
#include "harness/survey/survey_evidence.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/impact.h"

const char *const survey_phase_names[SURVEY_PHASE_COUNT] = { "baseline", "fault", "failover",
                                                             "recovery", "last step" };
static const char *const result_names[] = {
    [PHASE_NOT_REACHED] = "not-reached",
    [PHASE_SKIPPED] = "skipped",
    [PHASE_PASSED] = "passed",
    [PHASE_ACCEPTED] = "xfailed",
    [PHASE_INCONCLUSIVE] = "inconclusive",
    [PHASE_FAILED] = "failed",
};

static bool checks_health(enum survey_phase phase) {
    return phase == PHASE_BASELINE || phase == PHASE_RECOVERY;
}

static int64_t served_us(const struct phase_evidence *phase) {
    const struct served_interval *interval = &phase->served;
    return interval->first_us != TIME_NEVER ? interval->last_us - interval->first_us : 0;
}

static const char *name_or_null(uint8_t node) {
    return node != NODE_NONE ? node_name(node) : NULL;
}

/* ---- passed and skipped phases ---- */

static void describe_node_health(const struct survey_row *row, const struct phase_evidence *phase,
                                 struct text *out) {
    static const char *const method_names[HEALTH_METHOD_COUNT] = {
        [HEALTH_BY_ROLE] = "by role only",
        [HEALTH_BY_LOCAL_READ] = "with the leader's data",
        [HEALTH_BY_STATUS] = "by the system's own replication status",
    };

    for (enum health_method method = 0; method < HEALTH_METHOD_COUNT; method++) {
        struct node_set nodes = SET_EMPTY;
        for (uint8_t node = 0; node < NODES_MAX; node++) {
            if (set_has(phase->checked_nodes, node) && phase->node_health[node].method == method)
                nodes = set_with(nodes, node);
        }

        if (set_is_empty(nodes))
            continue;
        if (survey_row_tests_service(row))
            text_appendf(out, "; %s running", short_names(nodes).data);
        else
            text_appendf(out, "; %s healthy, %s", short_names(nodes).data, method_names[method]);
    }
}

static void describe_passed(const struct survey_row *row, enum survey_phase which,
                            struct text *out) {
    const struct phase_evidence *phase = &row->phase[which];
    if (which == PHASE_FAULT) {
        impacts_describe(&row->impacts, out);
        if (row->impacts.count[row->plan.fault->survey->expected_impact] == 0)
            text_append(out, "SIGTERM was sent");
        return;
    }

    text_appendf(out, "%s continuously for %s", survey_row_tests_service(row) ? "worked" : "served",
                 summary_time(served_us(phase)).data);
    if (checks_health(which))
        describe_node_health(row, phase, out);
    else if (phase->successor != NODE_NONE)
        text_appendf(out, "; %s led", node_name(phase->successor));
    else
        text_append(out, "; no other node took over");
}

bool evidence_describe_bypass(const struct survey_row *row, struct text *out) {
    for (enum impact impact = 0; impact < IMPACT_COUNT; impact++) {
        if (impact_bypass_name(impact) != NULL && row->impacts.count[impact] > 0) {
            text_appendf(out, "the server can write through %s, which disk faults do not affect",
                         impact_bypass_name(impact));
            return true;
        }
    }

    return false;
}

static void describe_skipped(const struct survey_row *row, enum survey_phase which,
                             struct text *out) {
    if (which == PHASE_FAULT) {
        if (evidence_describe_bypass(row, out))
            return;

        impact_describe(row->plan.fault->survey->expected_impact, 0, out);
        text_append(out, ", so the fault had no effect");
    } else {
        text_append(out, row->plan.fault->survey->is_total_outage
                             ? "no failover is possible during this fault"
                             : "no failover was needed");
    }
}

/* ---- failed and inconclusive phases ---- */

/* Says in which round the phase was, if the row has several. */
static void describe_round(const struct survey_row *row, enum survey_phase which,
                           struct text *out) {
    if (which == PHASE_BASELINE || which == PHASE_LAST_STEP)
        return;

    if (survey_row_is_before_restore(row))
        text_appendf(out, "in failover %d before the restore, ", row->round_count + 1);
    else if (survey_row_restores(row))
        text_append(out, "after the restore, ");
    else if (row->round_count > 0)
        text_appendf(out, "in round %d, after the fault of %s, ",
                     row->round_count + (row->round_count < SURVEY_ROUNDS),
                     short_names(row->targets).data);
    else if (row->is_rolling && which == PHASE_FAILOVER &&
             row->repair_us >= row->phase[which].until_us)
        text_appendf(out, "while %s was down, ", short_names(row->targets).data);
}

static void describe_not_passed(const struct survey_row *row, enum survey_phase which,
                                struct text *out) {
    const struct phase_evidence *phase = &row->phase[which];
    const struct short_text waited = summary_time(phase->until_us - phase->from_us);
    const char *noun = survey_row_tests_service(row) ? "instance" : "node";

    describe_round(row, which, out);
    if (phase->problem == PROBLEM_VIOLATION)
        text_append(out, "a property was violated");
    else if (phase->problem == PROBLEM_APP)
        text_append(out, phase->problem_text);
    else if (phase->problem == PROBLEM_NO_SHUTDOWN)
        text_appendf(out, "%s did not shut down within %s", short_names(row->targets).data,
                     waited.data);
    else if (phase->problem == PROBLEM_UPGRADE)
        text_appendf(out, "the upgrade is incomplete: %s", phase->problem_text);
    else if (phase->problem == PROBLEM_FAULT_TOO_SHORT)
        text_appendf(out, "the fault was too short to be detected, since a takeover took %s",
                     summary_time(survey_row_final_takeover_us(row)).data);
    else if (phase->problem == PROBLEM_NO_TAKEOVER)
        text_appendf(out, "leadership did not move within %s", waited.data);
    else if (which == PHASE_BASELINE)
        text_appendf(out, "no steady state was reached within %s: %s", waited.data,
                     phase->problem_text);
    else if (which == PHASE_RECOVERY)
        text_appendf(out, "the steady state did not return within %s%s: %s", waited.data,
                     row->is_rolling ? text_temp(" of %s's restart", short_names(row->targets).data)
                                     : "",
                     phase->problem_text);
    else if (phase->successor != NODE_NONE)
        text_appendf(out, "%s led%s, but after %s %s", node_name(phase->successor),
                     which == PHASE_LAST_STEP ? " in the last step" : "", waited.data,
                     phase->problem_text);
    else if (which == PHASE_LAST_STEP && phase->problem == PROBLEM_NOT_SERVED &&
             row->last_survivor != NODE_NONE)
        text_appendf(out,
                     "%s did not work again within %s when the other instances were "
                     "crashed in the last step",
                     node_name(row->last_survivor), waited.data);
    else if (which == PHASE_LAST_STEP && phase->problem == PROBLEM_NOT_SERVED)
        text_appendf(out, "no %s took over within %s when the leader was crashed in the last step",
                     noun, waited.data);
    else
        text_appendf(out, "no %s took over within %s, and %s", noun, waited.data,
                     phase->problem_text);

    if (phase->was_overloaded)
        text_append(out, ", but CPU contention may be the cause");
}

void evidence_describe(const struct survey_row *row, enum survey_phase phase, struct text *out) {
    switch (row->phase[phase].result) {
    case PHASE_NOT_REACHED:
        text_append(out, "the run ended before this phase");
        break;
    case PHASE_SKIPPED:
        describe_skipped(row, phase, out);
        break;
    case PHASE_PASSED:
        describe_passed(row, phase, out);
        break;
    case PHASE_ACCEPTED:
    case PHASE_INCONCLUSIVE:
    case PHASE_FAILED:
        describe_not_passed(row, phase, out);
        break;
    }
}

void evidence_describe_labelled(const struct survey_row *row, enum survey_phase phase,
                                struct text *out) {
    const enum phase_result result = row->phase[phase].result;
    text_appendf(out, "%s %s: ", survey_phase_names[phase],
                 result == PHASE_NOT_REACHED ? "not reached" : result_names[result]);
    evidence_describe(row, phase, out);
}

void evidence_describe_rounds(const struct survey_row *row, struct text *out) {
    for (int i = 0; i < row->round_count; i++) {
        const struct survey_round *round = &row->rounds[i];
        text_appendf(out, "round %d %s", i + 1,
                     result_names[round->has_passed ? PHASE_PASSED : PHASE_ACCEPTED]);
        if (round->leader != NODE_NONE && round->successor != NODE_NONE)
            text_appendf(out, ": %s took over from %s", node_name(round->successor),
                         node_name(round->leader));
        text_append_char(out, '\n');
    }
}

static void describe_procedure(const struct operator_procedure *call, const char *when,
                               struct text *out) {
    const bool has_failed = !set_is_empty(call->failed);
    if (set_is_empty(call->nodes))
        return;

    text_appendf(out, "%s, the operator procedure `%s` %s on %s%s%s\n", when, call->action.data,
                 has_failed ? "failed" : "ran",
                 short_names(has_failed ? call->failed : call->nodes).data,
                 call->output[0] != '\0' ? ": " : "", call->output);
}

void evidence_describe_procedures(const struct survey_row *row, struct text *out) {
    describe_procedure(&row->preparation, "before the fault", out);
    describe_procedure(&row->procedure, "as part of the repair", out);
}

void evidence_advise(const struct survey_row *row, enum survey_phase phase, struct text *out) {
    const struct phase_evidence *missed = &row->phase[phase];
    if (missed->result != PHASE_INCONCLUSIVE || missed->problem == PROBLEM_VIOLATION ||
        missed->problem == PROBLEM_UPGRADE || missed->problem == PROBLEM_APP)
        return;

    if (missed->was_overloaded || missed->problem == PROBLEM_STORE_DOWN)
        text_append(out, SURVEY_TIMEOUT_ADVICE "\n");
    else if (survey_row_tests_service(row))
        text_append(out, "specify the lease duration of your lock with --lease DUR\n");
    else
        text_append(out, "specify the maximum failover time with --set failover=DUR\n");
}

/* ---- JSON ---- */

static void write_nodes(struct writer *out, const char *key, struct node_set nodes) {
    writer_begin(out, key, '[');
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(nodes, node))
            writer_put(out, NULL, node_name(node));
    }
    writer_end(out);
}

static void write_members(struct writer *out, const struct phase_evidence *phase) {
    write_nodes(out, "unhealthy", phase->unhealthy_nodes);
    writer_begin(out, "members", '{');

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        const struct member_health *member = &phase->node_health[node];
        if (!set_has(phase->checked_nodes, node))
            continue;

        writer_begin(out, node_name(node), '{');
        writer_put(out, "check", health_method_names[member->method]);
        if (member->method == HEALTH_BY_LOCAL_READ && member->result != COMPARISON_PENDING) {
            writer_put(out, "compared", member->leader_writes);
            writer_put(out, "missing", member->missing_writes);
            writer_put(out, "extra", member->extra_writes);
        }
        writer_end(out);
    }

    writer_end(out);
}

static void write_procedure(struct writer *out, const char *key,
                            const struct operator_procedure *call) {
    if (set_is_empty(call->nodes))
        return;

    writer_begin(out, key, '{');
    writer_put(out, "action", call->action.data);
    write_nodes(out, "nodes", call->nodes);
    write_nodes(out, "failed", call->failed);
    writer_put(out, "output", call->output);
    writer_end(out);
}

/* Opens the JSON object of a phase, and writes the common members. */
static void begin_phase_json(struct writer *out, const struct survey_row *row,
                             enum survey_phase which, enum phase_result result) {
    const struct phase_evidence *phase = &row->phase[which];
    writer_begin(out, which == PHASE_LAST_STEP ? "last_step" : survey_phase_names[which], '{');
    writer_put(out, "result", result_names[result]);
    if (phase->until_us == 0)
        return;

    writer_put(out, "from_us", phase->from_us);
    writer_put(out, "until_us", phase->until_us);
    if (which == PHASE_FAULT) {
        write_nodes(out, "targets", row->targets);
        return;
    }

    writer_put(out, "timeout_us", phase->timeout_us);
    writer_put(out, "served_us", served_us(phase));
    if (checks_health(which)) {
        write_members(out, phase);
    } else {
        writer_put(out, "old_leader", name_or_null(phase->leader));
        writer_put(out, "new_leader", name_or_null(phase->successor));
    }
}

static void write_phases_of_fault(struct writer *out, const struct survey_row *row) {
    for (enum survey_phase phase = PHASE_FAULT; phase < PHASE_RECOVERY; phase++) {
        begin_phase_json(out, row, phase, row->phase[phase].result);
        writer_end(out);
    }

    /* The last step is reported as part of the recovery, and runs only if the rest has passed. */
    const enum survey_phase last = survey_row_has_last_step(row) ? PHASE_LAST_STEP : PHASE_RECOVERY;
    begin_phase_json(out, row, PHASE_RECOVERY, row->phase[last].result);
    write_procedure(out, "preparation", &row->preparation);
    write_procedure(out, "procedure", &row->procedure);
    if (last == PHASE_LAST_STEP) {
        begin_phase_json(out, row, last, row->phase[last].result);
        writer_end(out);
    }

    writer_end(out);
}

static void write_rounds(struct writer *out, const struct survey_row *row) {
    writer_begin(out, "passed_rounds", '[');
    for (int i = 0; i < row->round_count; i++) {
        if (!row->rounds[i].has_passed)
            continue;

        writer_begin(out, NULL, '{');
        writer_put(out, "old_leader", name_or_null(row->rounds[i].leader));
        writer_put(out, "new_leader", name_or_null(row->rounds[i].successor));
        writer_end(out);
    }
    writer_end(out);
}

void evidence_write_json(const struct survey_row *row, struct writer *out) {
    writer_begin(out, "impact", '{');
    for (enum impact impact = 0; impact < IMPACT_COUNT; impact++) {
        if (row->impacts.count[impact] > 0)
            writer_put(out, impact_names[impact], row->impacts.count[impact]);
    }
    writer_end(out);

    if (row->plan.fault->survey->sequence == SEQUENCE_REPEATED || survey_row_restores(row))
        write_rounds(out, row);

    writer_begin(out, "phases", '{');
    begin_phase_json(out, row, PHASE_BASELINE, row->phase[PHASE_BASELINE].result);
    writer_end(out);
    if (survey_row_has_fault(row))
        write_phases_of_fault(out, row);
    writer_end(out);
}
