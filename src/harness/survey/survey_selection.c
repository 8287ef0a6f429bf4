/* Resolves the statements of each fault on a model of the cluster, and compares their effects. */
#include "harness/survey/survey_selection.h"

#include <stdlib.h>

#include "core/base/require.h"
#include "core/scenario/scenario.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/kinds.h"
#include "runtime/session/diagnostics.h"
#include "runtime/threads/memory.h"
#include "systems/network/external_client.h"
#include "systems/subject/session/machine_probe.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/system_setup.h"

/* What a row does to the cluster. */
struct row_effect {
    bool is_comparable;
    enum survey_sequence sequence;
    struct cuts cuts;
    /* Empty if no client or application runs outside the cluster. */
    struct external_client_reachability reach;
    char other_commands[SURVEY_STATEMENTS_BYTES]; /* those that change no link */
    const char *repair;
};

struct cluster_model {
    struct trace_header header;
    /* A cluster in which the first member leads.  The choice does not matter, since the faults name
     * their targets by role. */
    struct selector_context roles;
    struct scenario injection;
    struct command commands[STATEMENT_COMMANDS_MAX];
    struct row_effect effects[SURVEY_FAULTS_MAX];
};

static void init_model(struct cluster_model *self, const struct trace_header *header) {
    const struct node_set stores = header_store_nodes(header);
    const uint8_t leader =
        set_first(set_minus(header_instances(header), kinds_non_members(&header->programs.kinds)));

    /* Each row turns on what it needs. */
    self->header = *header;
    system_setup(&self->header)->movable_clocks = true;
    system_setup(&self->header)->movable_addresses = true;
    self->roles = (struct selector_context){
        .cluster = &self->header.cluster,
        .leader = leader,
        .anchor = leader,
        .followers = set_without(header_instances(header), leader),
        .stores = stores,
        .store_leader = set_is_empty(stores) ? stores : set_of(set_first(stores)),
        .kinds = header->programs.kinds,
    };
}

/* One link stands for all the rows of `link-cut`: it isolates a node only if there is no other. */
static void parse_injection(struct cluster_model *self, const struct fault_template *fault) {
    const uint8_t leader = self->roles.leader;
    const struct fault_params link = { .from = node_name(leader),
                                       .to = node_name(leader == 0 ? 1 : 0) };
    struct text statements = text_local(SURVEY_STATEMENTS_BYTES),
                lines = text_local(2 * SURVEY_STATEMENTS_BYTES);

    survey_fault_format_injection(fault, link, &statements);
    survey_statements_append(statements.data, 0, &lines);
    survey_statements_parse(lines.data, &self->injection);
}

/* On an error, sets `reason` to a short clause, and *info to the whole message. */
static enum err check_support(const struct cluster_model *self, struct text *reason,
                              struct err_info *info) {
    struct statement_error error;
    for (int i = 0; i < self->injection.count; i++) {
        if (!statement_check_supported(&self->injection.line[i].statement, &self->header, &error)) {
            text_append(reason, error.reason);
            return err_describe(info, ERR_USAGE, "%s", error.message);
        }
    }

    const struct scenario_line *line;
    const enum err err = machine_probe_scenario(&self->injection, &line, info);
    if (err != ERR_NONE)
        text_append(reason, "not supported on this machine; --only FAULT gives the reason");
    return err;
}

/* ---- duplicates ---- */

static bool has_procedure(const struct trace_header *header, const struct fault_template *fault) {
    const struct system_setup *setup = system_setup(header);
    const char *key = survey_fault_procedure_key(fault, header, false);
    return action_for_fault(setup->pre_fault_actions, key).data[0] != '\0' ||
           action_for_fault(setup->post_fault_actions, key).data[0] != '\0';
}

static void find_effect(struct cluster_model *self, const struct fault_template *fault,
                        struct row_effect *out) {
    const enum survey_sequence sequence = fault->survey->sequence;
    *out = (struct row_effect){
        /* An operator's procedure acts on the row's own target. */
        .is_comparable = !has_procedure(&self->header, fault),
        .sequence = sequence == SEQUENCE_EACH_LINK ? SEQUENCE_FAILOVER : sequence,
        .repair = survey_fault_repair(fault),
    };

    struct text other_commands = text_init(out->other_commands, sizeof out->other_commands);
    struct external_client client;
    cuts_init(&out->cuts, self->header.cluster.node_count);
    external_client_init(&client, self->header.cluster.node_count);

    for (int i = 0; i < self->injection.count; i++) {
        const int count = statement_resolve_commands(&self->injection.line[i].statement,
                                                     &self->roles, self->commands);
        out->is_comparable &= count > 0;
        for (const struct command *next = self->commands; next < self->commands + count; next++) {
            if (cuts_apply(&out->cuts, next))
                external_client_update(&client, &out->cuts, next, self->roles.leader);
            else
                command_print(next, &other_commands);
        }
    }

    if (system_setup(&self->header)->has_external_client || header_has_app_host(&self->header))
        out->reach = client.reach;
}

static bool is_same_effect(const struct row_effect *self, const struct row_effect *other) {
    return self->is_comparable && other->is_comparable && self->sequence == other->sequence &&
           cuts_equal(&self->cuts, &other->cuts) && set_equal(self->reach.to, other->reach.to) &&
           set_equal(self->reach.from, other->reach.from) &&
           text_equal(self->other_commands, other->other_commands) &&
           text_equal(self->repair, other->repair);
}

/* ---- the selection ---- */

static enum err select_fault(struct survey_selection *self, struct cluster_model *model,
                             int position, struct err_info *info) {
    const struct survey_request *request = self->request;
    const struct fault_template *fault = request->faults[position];
    struct text reason = text_init(self->skip_reason[position], STATEMENT_REASON_BYTES);

    struct err_info problem;
    parse_injection(model, fault);
    const enum err err = check_support(model, &reason, &problem);
    if (err != ERR_NONE)
        return request->requires_all_faults
                   ? err_describe(info, err, "--only %s: %s", fault->name, problem.text)
                   : ERR_NONE;

    find_effect(model, fault, &model->effects[position]);
    for (int i = 0; i < position && reason.length == 0; i++) {
        if (is_same_effect(&model->effects[i], &model->effects[position]))
            text_appendf(&reason, "same as %s", request->faults[i]->name);
    }

    return ERR_NONE;
}

int survey_select(struct survey_selection *self, const struct survey_request *request) {
    struct cluster_model *model = xcalloc(1, sizeof *model);
    struct err_info info;
    enum err err = ERR_NONE;
    self->request = request;
    init_model(model, &request->spec.header);
    for (int i = 0; err == ERR_NONE && i < request->fault_count; i++)
        err = select_fault(self, model, i, &info);

    free(model);
    return diagnostics_report(err, &info);
}

static bool is_in_shard(const struct survey_selection *self, int position) {
    const struct shard_number shard = self->request->limits.shard;
    return shard.count == 0 || (uint64_t)position % shard.count == shard.index - 1;
}

bool survey_selection_runs(const struct survey_selection *self, int position) {
    REQUIRE(position < self->request->fault_count);
    return self->skip_reason[position][0] == '\0' && is_in_shard(self, position);
}

void survey_selection_describe_skipped(const struct survey_selection *self, struct text *out) {
    const struct survey_request *request = self->request;
    for (int first = 0; first < request->fault_count; first++) {
        const char *reason = self->skip_reason[first];
        int positions[SURVEY_FAULTS_MAX] = {}, count = 0;
        bool concerns_shard = false;
        for (int i = 0; i < request->fault_count && reason[0] != '\0'; i++) {
            if (text_equal(self->skip_reason[i], reason)) {
                positions[count++] = i;
                concerns_shard |= is_in_shard(self, i);
            }
        }

        if (!concerns_shard || positions[0] != first)
            continue;

        for (int i = 0; i < count; i++) {
            text_append_separator(out, i, count, " and ");
            text_append(out, request->faults[positions[i]]->name);
        }
        text_appendf(out, " %s skipped: %s.\n", count == 1 ? "was" : "were", reason);
    }
}
