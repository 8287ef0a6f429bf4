/* Validates scenario statements for real systems and services, and recognizes the responses to
 * commands. */
#include "systems/subject/scenario/statements.h"

#include <stddef.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/removed_words.h"
#include "core/base/text.h"
#include "core/scenario/completion.h"
#include "core/scenario/condition.h"
#include "core/scenario/statement.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "systems/subject/scenario/conditions.h"
#include "systems/subject/scenario/system_faults.h"
#include "systems/subject/scenario/workload_meter.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"

#define NEEDS_REAL_SYSTEM "this is for real systems (ringleader help systems)"
#define NO_STORE "this run has no store; a service that is run with --store has one"
#define NO_NODE_PROTOCOL                                                                           \
    "a real system does not use the node protocol; try `shutdown`, or `ringleader exec`"
#define CANNOT_HOLD                                                                                \
    "the packets of a real system cannot be held; use `cut`, after which TCP retransmits them"

/* ---- adapter capabilities ---- */

static const char *title_of(const struct system_setup *setup) {
    return setup->title[0] != '\0' ? setup->title : "this system";
}

static const struct removed_word removed_actions[] = {
    { "restore", .new_name = "restore-snapshot" },
    {},
};

static bool check_action(const struct system_setup *setup, const char *action,
                         struct statement_error *error) {
    const char *system = title_of(setup);
    const struct action_names offered = action_list_split(setup->actions);
    const char *names[ACTIONS_MAX];
    if (action_is_listed(setup->actions, action))
        return true;

    const struct removed_word *removed = removed_word_find(removed_actions, action, strlen(action));
    if (removed != NULL && action_is_listed(setup->actions, removed->new_name)) {
        struct text message = text_local(STATEMENT_MESSAGE_BYTES);
        removed_word_describe(removed, &message);
        return statement_fail(error, 1, "the action %s", message.data);
    }

    struct text available = text_local(STATEMENT_MESSAGE_BYTES);
    text_append(&available, offered.count > 0 ? "its adapter offers "
                                              : "it needs an adapter with `# actions:`");
    for (int i = 0; i < offered.count; i++) {
        names[i] = offered.name[i];
        text_append_separator(&available, i, offered.count, " and ");
        text_appendf(&available, "`%s`", names[i]);
    }

    if (text_equal(action, VERB_RESIGN))
        return statement_fail(error, 1, "%s has no action `resign` for a switchover", system) ||
               statement_advise(error, text_temp(": %s; try `shutdown`", available.data));

    if (action_restarts_node(action))
        return statement_fail(error, 1, "`%s` needs the system's option upgrade-to=DIR", action);

    const char *suggestion = text_closest_match(action, names, (size_t)offered.count);
    if (suggestion != NULL)
        return statement_fail(error, 1, "%s has no action `%s`; did you mean `%s`?", system, action,
                              suggestion);
    return statement_fail(error, 1, "%s has no action `%s`: %s", system, action, available.data);
}

static bool check_component(const struct system_setup *setup, const struct command *command,
                            struct statement_error *error) {
    const char *system = title_of(setup);
    const char *alternative = command_info[command_kills_component(command)   ? COMMAND_CRASH
                                           : command_stops_component(command) ? COMMAND_SHUTDOWN
                                                                              : COMMAND_PAUSE]
                                  .keyword;
    if (setup->component[command_component(command)][0] != '\0')
        return true;

    if (command_component(command) == COMPONENT_MANAGER)
        return statement_fail(error, 1, "%s has no separate manager", system) ||
               statement_advise(
                   error, text_temp(" (its adapter has no `# manager:`); try `%s`", alternative));

    return statement_fail(error, 1, "the adapter of %s names no server", system) ||
           statement_advise(error, text_temp(" with `# server:`; try `%s`", alternative));
}

/* Checks that an action has a target if it needs one, and none that it would ignore. */
static bool check_target(const struct statement *self, const struct system_setup *setup,
                         struct statement_error *error) {
    const char *action = command_action(&self->command);
    const bool is_required = action_is_listed(setup->required_target_actions, action);
    if (!command_has_target(&self->command, &self->selectors))
        return !is_required ||
               statement_fail(
                   error, 1,
                   "`%s` needs a target, such as B in `call %s A to B` or `call %s B on A`", action,
                   action, action);

    const bool has_only_names =
        self->selectors.selectors[0] == 0 && !set_is_empty(self->command.target);
    if (has_only_names && set_equal(self->command.nodes, self->command.target))
        return statement_fail(error, 1, "a node cannot be its own target; call `%s` on another one",
                              action);

    return is_required || action_is_listed(setup->optional_target_actions, action) ||
           statement_fail(error, 1,
                          "`%s` of %s takes no target: its adapter does not list it under `# "
                          "optional-target:`",
                          action, setup->title);
}

PRIVATE_DATA_FITS(struct action_names, struct completions);

/* Offers action names if the word at the cursor follows `call`. */
static void complete_action(struct completions *completion, const struct trace_header *run,
                            const char *text, size_t cursor) {
    struct reader in;
    reader_init(&in, text, completion->start, NODES_MAX);
    if (!reader_word(&in, system_commands[SYSTEM_COMMAND_CALL].keyword) || reader_has_word(&in))
        return;

    struct action_names *names = PRIVATE_DATA(struct action_names, completion);
    *names = action_list_split(system_setup(run)->actions);
    for (int i = 0; i < names->count; i++)
        completion_offer(completion, names->name[i], text, cursor);
}

/* ---- statement validation ---- */

static bool needs_clients(const struct statement *statement) {
    return system_command_kind(&statement->command) == SYSTEM_COMMAND_READ ||
           system_condition_needs_clients(&statement->condition);
}

static bool names_store(const struct statement *statement) {
    return selectors_in_use(&statement->selectors, SELECTORS_STORE) ||
           selectors_in_use(&statement->condition.selectors, SELECTORS_STORE);
}

static bool has_store(const struct trace_header *run) {
    return programs_are_service(&run->programs) || run->programs.is_store ||
           system_setup(run)->quorum == SYSTEM_QUORUM_STORE;
}

/* Returns why this run does not support the statement, or NULL. */
static const char *unsupported_reason(const struct statement *statement,
                                      const struct trace_header *run) {
    const struct command *command = &statement->command;
    const struct system_setup *setup = system_setup(run);

    if (command->kind == COMMAND_CLOCK && !setup->movable_clocks)
        return "clock jumps need --set movable-clocks, or `:movable-clocks` in the dashboard";
    if (command->kind == COMMAND_DISK && command_is_fault(command) && setup->has_reliable_disks)
        return "this row of the survey was started without disk faults";
    if (command->kind == COMMAND_DRIFT)
        return "the clocks of a real system cannot drift; use `clock` to make one jump";
    if (command->kind == COMMAND_DISK && command->is_full && sizeof(void *) < sizeof(uint64_t))
        return "a full disk needs a 64-bit machine";
    if (command_changes_firewall(command) && system_command(command)->filter.with_external &&
        !setup->has_external_client)
        return "this run has no external client (ringleader help faults)";
    if (command_is_deferred(command))
        return NO_NODE_PROTOCOL;

    return system_condition_unsupported_reason(&statement->condition, run);
}

/* Returns true if the command requires a system that can fail over. */
static bool needs_replicas(const struct command *command) {
    if (command_targets_component(command))
        return command_component(command) == COMPONENT_MANAGER;
    return command_action(command) != NULL && text_equal(command_action(command), VERB_RESIGN);
}

/* Our clients use names even where the user's files have addresses, as do the nodes of some
 * adapters, so a name that vanishes would cause failures that production cannot have. */
static bool check_addresses(const struct statement *statement, const struct trace_header *run,
                            struct statement_error *error) {
    const struct system_setup *setup = system_setup(run);
    const bool may_select_system_node =
        !programs_are_service(&run->programs) ||
        selectors_in_use(&statement->selectors, SELECTORS_STORE | 1u << SELECTOR_ALL) ||
        !set_is_empty(set_intersect(statement->command.nodes, header_store_nodes(run)));
    if (setup->fixed_addresses[0] != '\0' && may_select_system_node)
        return statement_fail(error, 1, "no node can %s: %s",
                              system_command_kind(&statement->command) == SYSTEM_COMMAND_READDRESS
                                  ? "change its address"
                                  : "lose its name",
                              setup->fixed_addresses);

    return setup->movable_addresses ||
           statement_fail(
               error, 1,
               "`%s` needs --set movable-addresses, or `:movable-addresses` in the dashboard",
               command_keyword(&statement->command));
}

static bool validate_system_statement(const struct statement *statement,
                                      const struct trace_header *run,
                                      struct statement_error *error) {
    const struct command *command = &statement->command;
    const struct system_setup *setup = system_setup(run);

    if (names_store(statement) && !has_store(run))
        return statement_fail(error, 1, NO_STORE);
    if (set_count(header_system_nodes(run)) == 1 && needs_replicas(command))
        return statement_fail(
            error, 1, "a single-node store has no switchover and no manager; see --store-nodes");
    if (needs_clients(statement) && !setup->has_clients)
        return statement_fail(error, 1,
                              "this run has no clients (--client), so try `expect ready`");
    if (command_changes_addresses(command) && command_is_fault(command))
        return check_addresses(statement, run, error);
    if (command_targets_component(command))
        return check_component(setup, command, error);
    if (command_action(command) != NULL)
        return check_action(setup, command_action(command), error) &&
               check_target(statement, setup, error);

    return statement_fail_if(error, unsupported_reason(statement, run));
}

/* Returns true if the command's nodes or target can include an instance of the service. */
static bool may_select_instance(const struct statement *statement, const struct trace_header *run) {
    const struct node_set named = set_union(statement->command.nodes, statement->command.target);
    return selectors_in_use(&statement->selectors, ~(unsigned)SELECTORS_STORE) ||
           !set_is_empty(set_minus(named, header_store_nodes(run)));
}

static bool validate_service_statement(const struct statement *statement,
                                       const struct trace_header *run,
                                       struct statement_error *error) {
    const struct command *command = &statement->command;
    const bool needs_adapter =
        command_targets_component(command) || command_action(command) != NULL;

    if (needs_adapter && may_select_instance(statement, run))
        return statement_fail(error, 1,
                              "an instance of a service has no actions, manager or server; name a "
                              "node of its store (%s), or `store leader`",
                              short_names(header_store_nodes(run)).data);
    if (system_condition_is(&statement->condition, SYSTEM_CONDITION_NO_STALE_READS))
        return statement_fail(error, 1, "the clients of a store do not check for stale reads");

    return validate_system_statement(statement, run, error);
}

/* ---- scenario requirements ---- */

static bool needs_operator(const struct system_setup *setup, const char *fault) {
    return action_for_fault(setup->post_fault_actions, fault).data[0] != '\0';
}

static bool has_equal_voters(const struct trace_header *run) {
    const struct node_set voters = run->programs.voters;
    return system_setup(run)->quorum != SYSTEM_QUORUM_STORE &&
           set_is_empty(kinds_non_members(&run->programs.kinds)) &&
           (set_is_empty(voters) || set_count(voters) == run->cluster.node_count);
}

static const char *unmet_reason(enum requirement requirement, const struct trace_header *run) {
    /* For a service, the setup describes its store, whose election is not under test. */
    const struct system_setup *setup = system_setup(run);
    const bool is_service = programs_are_service(&run->programs);
    const struct {
        enum requirement requirement;
        bool applies;
        const char *reason;
    } obstacles[] = {
        { REQUIRES_NODE_PROTOCOL, true, "real servers do not use it, and have their own timing" },
        { REQUIRES_ONE_LEADER, programs_are_multi_primary(&run->programs),
          "several members of this system lead at the same time" },
        { REQUIRES_QUORUM, !is_service && setup->quorum == SYSTEM_QUORUM_NONE,
          "this system elects a leader on each side of a partition" },
        { REQUIRES_EQUAL_VOTERS, is_service || !has_equal_voters(run),
          "not every node of this cluster can both vote and lead" },
        { REQUIRES_NO_PREEMPTION, !is_service && setup->preempts,
          "this system's preferred node takes the leadership back" },
        { REQUIRES_NO_PREEMPTION, header_is_scheduled(run), "any instance may run the next job" },
        { REQUIRES_CRASH_RECOVERY, !is_service && needs_operator(setup, "kill"),
          "this system needs an operator to bring a stopped leader back" },
        { REQUIRES_PARTITION_RECOVERY, !is_service && needs_operator(setup, "partition"),
          "this system needs an operator after a partition" },
        { REQUIRES_OUTAGE_RECOVERY, needs_operator(setup, "kill-all"),
          "this system needs an operator after all nodes were down" },
    };

    for (size_t i = 0; i < COUNT_OF(obstacles); i++) {
        if (obstacles[i].requirement == requirement && obstacles[i].applies)
            return obstacles[i].reason;
    }

    return NULL;
}

/* ---- responses ---- */

static struct node_set responding_nodes(const struct command *command, const struct state *state) {
    if (command_action(command) != NULL || command_targets_component(command))
        return command->nodes;
    if (command->kind != COMMAND_REVIVE)
        return SET_EMPTY;

    /* On a running node, `revive` starts the manager, or a server that no manager would start. */
    struct node_set found = SET_EMPTY;
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        const enum component awaited =
            system_state(state)->has_manager ? COMPONENT_MANAGER : COMPONENT_SERVER;
        if (system_state(state)->node[node].component[awaited] == COMPONENT_IS_DOWN &&
            !state->node[node].paused_by_command)
            found = set_with(found, node);
    }

    return set_intersect(found, command->nodes);
}

/* `call` waits for its action to end.  `resign` waits only for the start, so that faults can be
 * injected during a switchover. */
static bool is_response(const struct command *command, const struct event *event) {
    const struct system_event *payload = system_event(event);
    if (command->kind == COMMAND_REVIVE)
        return event->kind == EVENT_START || action_event_component(event) != COMPONENT_COUNT;
    if (command_targets_component(command))
        return action_event_component(event) == command_component(command) &&
               payload->component_change != COMPONENT_STARTED &&
               payload->component_change != COMPONENT_RESUMED;

    return system_event_kind(event) == SYSTEM_EVENT_ACTION &&
           (command->kind == COMMAND_RESIGN || action_has_ended(event));
}

/* ---- `ready` ---- */

static bool request_comparison(const struct state *state, struct command *out) {
    *out = health_compare_command();
    return system_state(state)->health.compares_data;
}

static const struct condition_health member_health = {
    .request = request_comparison,
    .unhealthy = health_unhealthy_nodes,
    .describe = health_describe,
    .broken = health_broken_nodes,
};

static const struct removed_word removed_settings[] = {
    { "outside-client", .new_name = "external-client" },
    {},
};

const struct subject_scenario system_scenario = {
    .removed_settings = removed_settings,
    .features = {
        [FEATURE_WIPE] = { .is_supported = true },
        [FEATURE_CLOCK] = { .is_supported = true },
        [FEATURE_DISK] = { .is_supported = true },
        [FEATURE_STORE] = { .is_supported = true },
        [FEATURE_BACKUP] = { true, NEEDS_REAL_SYSTEM },
        [FEATURE_SHUTDOWN] = { true, NEEDS_REAL_SYSTEM },
        [FEATURE_VOLUME] = { true, NEEDS_REAL_SYSTEM },
        [FEATURE_SUCCESSOR] = { true, "only a real system accepts a named successor" },
        [FEATURE_KINDS] = { true, KINDS_NEED_SYSTEM },
        [FEATURE_TELL] = { .unsupported_message = NO_NODE_PROTOCOL },
        [FEATURE_BEFORE_WRITE] = { .unsupported_message = NO_NODE_PROTOCOL },
        [FEATURE_HOLD] = { .unsupported_message = CANNOT_HOLD },
    },
    .conditions = system_conditions,
    .faults = sandbox_faults,
    .unsupported_message = NEEDS_REAL_SYSTEM,
    .validate = validate_system_statement,
    .unmet_reason = unmet_reason,
    .complete = complete_action,
    .responding_nodes = responding_nodes,
    .is_response = is_response,
    .begin_watch = system_begin_watch,
    .meter = workload_meter,
    .health = &member_health,
};

const struct subject_scenario service_scenario = {
    .features = {
        [FEATURE_WIPE] = { .is_supported = true },
        [FEATURE_CLOCK] = { .is_supported = true },
        [FEATURE_DISK] = { .is_supported = true },
        [FEATURE_BACKUP] = { .is_supported = true },
        [FEATURE_SHUTDOWN] = { .is_supported = true },
        [FEATURE_VOLUME] = { .is_supported = true },
        [FEATURE_STORE] = { true, NO_STORE },
        [FEATURE_SUCCESSOR] = { .is_supported = true },
        [FEATURE_TELL] = { .unsupported_message = NO_NODE_PROTOCOL },
        [FEATURE_BEFORE_WRITE] = { .unsupported_message = NO_NODE_PROTOCOL },
        [FEATURE_HOLD] = { .unsupported_message = CANNOT_HOLD },
    },
    .conditions = system_conditions,
    .faults = sandbox_faults,
    .unsupported_message = NEEDS_REAL_SYSTEM,
    .validate = validate_service_statement,
    .unmet_reason = unmet_reason,
    .complete = complete_action,
    .responding_nodes = responding_nodes,
    .is_response = is_response,
    .begin_watch = system_begin_watch,
    .meter = workload_meter,
};
