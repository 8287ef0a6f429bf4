/* The comparison cluster.  It follows the history of the first run and repeats each command at the
 * same time, with its nodes mapped so that, where possible, the two leaders correspond. */
#include "runtime/session/comparison.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/timers.h"
#include "core/scenario/setting.h"
#include "core/describe/view.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "runtime/io/builtin.h"
#include "runtime/session/catalog.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/engine.h"
#include "runtime/session/history.h"
#include "runtime/session/programs.h"
#include "runtime/session/run_header.h"
#include "runtime/session/session.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/memory.h"

/* About 25 ms of work, so that catching up does not delay key handling.  Programs are much
 * slower. */
enum { EVENTS_PER_CALL = 50000, PROGRAM_EVENTS_PER_CALL = 200 };

#define BUILT_IN "built-in"

/* ---- settings ---- */

/* Returns true if the first word is a setting or a misspelled one, rather than a program name.  An
 * empty argument counts as an empty list of settings. */
static bool starts_with_setting(const char *argument) {
    const char *known[SETTINGS_MAX];
    struct text word = text_local(NAME_BYTES);
    text_append_n(&word, argument, strcspn(argument, " =,+"));

    for (enum setting i = 0; i < settings_count(); i++) {
        known[i] = setting_name(i);
        if (word.length == 0 || text_equal(known[i], word.data))
            return true;
    }

    if (example_program_find(argument) != NULL || catalog_find(argument) != NULL ||
        subject_by_name(argument) != NULL)
        return false;

    /* A word counts as a misspelled setting only if it is not a path, file name or installed
     * program. */
    return strpbrk(word.data, "/.") == NULL && !programs_is_on_path(word.data) &&
           text_closest_match(word.data, known, settings_count()) != NULL;
}

bool comparison_parse(struct settings *overrides, const char *argument,
                      struct statement_error *error) {
    const char *rest = argument + strspn(argument, " ");
    const bool built_in =
        text_starts_with(rest, BUILT_IN) && strcspn(rest, " ,") == strlen(BUILT_IN);
    if (built_in) {
        rest += strlen(BUILT_IN);
    } else if (!starts_with_setting(rest)) {
        settings_init(overrides);
        return settings_set(overrides, SETTING_PROGRAM, rest, error);
    }

    if (!settings_parse(overrides, rest, error)) {
        /* The column counts from `rest`, but the caller shows `argument`. */
        error->column += (uint32_t)(rest - argument);
        return false;
    }

    /* A program setting that is specified but empty selects the built-in election. */
    if (built_in)
        overrides->specified_mask |= SETTING_BIT(PROGRAM);
    return true;
}

/* Removes from `all` the first run's settings that do not apply to the second run, because they
 * belong to another subject or catalog entry.  Returns the subject of the second run. */
static const struct subject *drop_not_inherited(const struct trace_header *first,
                                                const struct settings *overrides,
                                                struct settings *all) {
    const struct builtin *entry = catalog_find(all->programs.command);

    /* Remove these first, since they could affect the choice of subject. */
    if (settings_have(overrides, SETTING_PROGRAM) && !settings_have_command(overrides))
        all->specified_mask &= overrides->specified_mask | ~SETTINGS_CUSTOM_MASK;
    else if (entry != NULL && entry != catalog_find(first->programs.command))
        all->specified_mask &= overrides->specified_mask | ~catalog_in_use()->uninherited_settings;

    const struct subject *subject = subject_select(all);
    all->specified_mask &= overrides->specified_mask | settings_supported_by(subject);
    if (subject->has_known_rules && (all->quorum == QUORUM_NONE || all->unsafe))
        all->specified_mask &= overrides->specified_mask | ~SETTING_BIT(RECOVER);

    return subject;
}

bool comparison_make_header(const struct trace_header *first, struct settings *overrides,
                            struct trace_header *out, struct err_info *info) {
    const struct cluster_config *cluster = &first->cluster;

    /* A setting such as `quorum none` implies the built-in election. */
    if (first->subject->speaks_node_protocol &&
        (overrides->specified_mask & SETTINGS_BUILT_IN_ONLY) != 0)
        overrides->specified_mask |= SETTING_BIT(PROGRAM);

    if (first->engine == ENGINE_CHECK)
        return err_describe(info, false, "a trace from the model checker cannot be simulated");
    if (settings_have(overrides, SETTING_ENGINE) && overrides->engine != ENGINE_SIM)
        return err_describe(info, false, "%s",
                            first->subject->runs_in_real_time
                                ? "a real system has only one engine"
                                : "the comparison cluster is always simulated");
    if (settings_have(overrides, SETTING_NODES) && overrides->nodes < cluster->node_count)
        return err_describe(
            info, false,
            "the comparison cluster must include the nodes A to %s, because commands apply to both",
            node_name((uint8_t)(cluster->node_count - 1)));

    /* Use the first run's timers, so that nothing else differs.  If they are invalid for the new
     * hop time or node count, derive all but the heartbeat.  If that fails too, derive all. */
    struct diagnostics diagnostics;
    for (int attempt = 0; attempt < 3; attempt++) {
        struct settings all;
        struct timers *timers = &all.timers;
        settings_from_header(first, &all);
        if (attempt > 0) { /* a timer of 0 is derived from the others */
            timers->hop_timeout_us = 0;
            timers->lease_us = 0;
            timers->vote_timeout_us = 0;
            timers->pre_vote_interval_us = 0;
        }
        if (attempt > 1)
            timers->heartbeat_us = 0;

        if (settings_have(overrides, SETTING_NODES))
            all.ring.count = 0;

        settings_override(&all, overrides);
        const struct subject *subject = drop_not_inherited(first, overrides, &all);
        if (subject->runs_in_real_time != first->subject->runs_in_real_time)
            return err_describe(info, false,
                                "a real system can only be compared with another real system; see "
                                "ringleader run --with");

        if (!run_header_build(&all, NULL, NULL, out, &diagnostics))
            continue;

        text_copy(out->scenario, sizeof out->scenario, first->scenario);
        if (!first->subject->runs_in_real_time)
            out->engine = ENGINE_SIM;
        return true;
    }

    *info = diagnostics.first_error;
    return false;
}

void comparison_append_label(const struct comparison *self, enum comparison_side side,
                             struct text *out) {
    struct settings all;
    const struct trace_header *header =
        side == COMPARISON_SECOND ? &self->header : &self->first_header;
    settings_from_header(header, &all);
    /* With this flag an empty set of broken rules is printed, as "break none". */
    all.break_none = all.broken_rules.bits == 0;
    const bool program = settings_have_command(&all);

    const uint64_t hidden = SETTING_BIT(NAME) | SETTING_BIT(UNSAFE) | SETTING_BIT(ENGINE) |
                            SETTING_BIT(PROGRAM) |
                            (header->subject->has_known_rules ? 0 : SETTINGS_BUILT_IN_ONLY);
    const size_t begin = out->length;
    if (settings_have(&self->overrides, SETTING_PROGRAM))
        text_appendf(out, "%s", program ? all.programs.command : BUILT_IN);

    for (enum setting i = 0; i < settings_count(); i++) {
        if (((self->overrides.specified_mask & ~hidden) >> i & 1) == 0)
            continue;
        if (out->length > begin)
            text_append(out, ", ");
        setting_print(&all, i, out);
    }
}

/* ---- opening ---------------------------------------------------------------------------- */

static bool start(struct comparison *self, struct err_info *info) {
    self->mapped_us = TIME_DISTANT_PAST;
    for (uint8_t i = 0; i < NODES_MAX; i++)
        self->node_map.counterpart[i] = i;
    history_open(&self->history, &self->header);

    /* It is interactive so that it does not end by itself. */
    const struct session_options options = { .header = &self->header, .interactive = true };
    /* The screen is blocked meanwhile, so use short timeouts. */
    programs_launcher.is_interactive = true;
    const enum err err = session_open(&self->session, &options);
    programs_launcher.is_interactive = false;
    *info = self->session.info;
    return err == ERR_NONE;
}

struct comparison *comparison_open(const struct trace_header *first,
                                   const struct settings *overrides, struct err_info *info) {
    struct comparison *self = xcalloc(1, sizeof *self);
    self->first_header = *first;
    self->overrides = *overrides;
    if (!comparison_make_header(first, &self->overrides, &self->header, info) ||
        !start(self, info)) {
        comparison_close(self);
        return NULL;
    }

    return self;
}

void comparison_close(struct comparison *self) {
    if (self == NULL)
        return;
    (void)session_close(&self->session);
    history_close(&self->history);
    free(self);
}

/* ---- node mapping ---- */

/* Maps `node` of the first run to `counterpart`, by swapping with its old counterpart.  Does
 * nothing unless the two are interchangeable in the second run: both healthy, and with the same
 * links cut. */
static void remap(const struct comparison *self, const struct state *second, uint8_t node,
                  uint8_t counterpart, struct node_map *node_map) {
    const struct node_set healthy = set_minus(state_running(second), self->impaired);
    const uint8_t old = node_map->counterpart[node];
    if (!set_has(healthy, old) || !set_has(healthy, counterpart))
        return;

    /* Exchanging the two must leave every link as it is, in both directions. */
    for (uint8_t i = 0; i < second->cluster.node_count; i++) {
        uint8_t swapped = i == old ? counterpart : i;
        if (i == counterpart)
            swapped = old;
        if (state_reaches(second, old, i) != state_reaches(second, counterpart, swapped) ||
            state_reaches(second, i, old) != state_reaches(second, swapped, counterpart))
            return;
    }

    /* Swap the two mappings.  The search terminates because the map is a permutation. */
    uint8_t other = 0;
    while (node_map->counterpart[other] != counterpart)
        other++;
    node_map->counterpart[other] = old;
    node_map->counterpart[node] = counterpart;
}

struct node_map comparison_node_map(const struct comparison *self, const struct state *first,
                                    const struct state *second, int64_t now_us) {
    struct node_map node_map = self->node_map;

    /* With several leaders, the current counterpart may also lead, and is then left unchanged. */
    const int64_t second_us = comparison_time_us(self, now_us);
    const uint8_t leader = state_leader(first, now_us),
                  second_leader = state_leader(second, second_us);

    for (uint8_t i = 0; i < second->cluster.node_count; i++)
        remap(self, second, i, i, &node_map);
    if (leader != NODE_NONE && second_leader != NODE_NONE &&
        !state_is_leader(second, node_map.counterpart[leader], second_us))
        remap(self, second, leader, second_leader, &node_map);

    return node_map;
}

static struct node_set map_nodes(const struct node_map *self, struct node_set nodes) {
    struct node_set mapped = SET_EMPTY;
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (set_has(nodes, i))
            mapped = set_with(mapped, self->counterpart[i]);
    }
    return mapped;
}

void node_map_apply(const struct node_map *self, struct command *command) {
    command->nodes = map_nodes(self, command->nodes);
    command->target = map_nodes(self, command->target);
    if (command->from < NODES_MAX)
        command->from = self->counterpart[command->from];
    if (command->to < NODES_MAX)
        command->to = self->counterpart[command->to];
    for (uint8_t i = 0; i < command->group_count; i++)
        command->group[i] = map_nodes(self, command->group[i]);
}

/* ---- following the first run ------------------------------------------------------------ */

/* Submits the command of `event`, number self->followed in the first run's history, to the second
 * run.  Commands of the same instant use the same mapping. */
static void mirror_command(struct comparison *self, const struct history *first,
                           struct event *event) {
    struct command *command = &event->command;
    if (event->t_us != self->mapped_us) {
        const struct state *first_state =
            history_view(first, &self->first_cursor, self->events_followed)->state;
        self->node_map =
            comparison_node_map(self, first_state, &self->session.monitor.state, event->t_us);
        self->mapped_us = event->t_us;
    }

    node_map_apply(&self->node_map, command);

    engine_submit(&self->session.engine, command, 1);

    /* Track the nodes with a faulty link, disk or clock, which must not be remapped. */
    struct node_set nodes = command->nodes;
    const bool fault = command->fails || command->hangs || command->delay_us != 0 ||
                       command->ppm != 0 || command->drift_ppm != 0 || command->step_us != 0;

    /* A command for all links does not distinguish nodes, and remap() compares cuts itself.  Link
     * commands name no nodes, so healing a link leaves its ends impaired. */
    if (command_affects_links(command) && command->from < NODES_MAX && command->to < NODES_MAX) {
        if (fault)
            nodes = set_with(set_of(command->from), command->to);
    } else if (command->kind != COMMAND_DISK && command->kind != COMMAND_DRIFT &&
               command->kind != COMMAND_CLOCK) {
        return;
    }

    self->impaired = fault ? set_union(self->impaired, nodes) : set_minus(self->impaired, nodes);
}

/* Adds the second run's events up to `to_us` to its history, decrementing *budget for each.
 * Returns false if the budget runs out first, or if the run has failed. */
static bool run_until(struct comparison *self, int64_t to_us, int *budget) {
    struct event event;

    self->session.until_us = to_us;
    for (; *budget > 0; --*budget) {
        if (session_next(&self->session, ENGINE_POLL, &event) != ENGINE_EVENT)
            return self->session.err == ERR_NONE;
        history_add(&self->history, &event);
    }

    return false;
}

/* Repeats the first run's commands up to to_us, and advances the second run to that time.  Returns
 * false if the event budget runs out first, or if the run has failed.  A real-time run cannot be
 * fast-forwarded, so it gets each command late, once it is ready. */
static bool catch_up(struct comparison *self, const struct history *first, int64_t to_us) {
    const bool is_real_time = self->header.subject->runs_in_real_time;
    int budget =
        self->header.subject->speaks_node_protocol ? PROGRAM_EVENTS_PER_CALL : EVENTS_PER_CALL;
    if (is_real_time)
        self->lag_us = to_us - engine_now_us(&self->session.engine);

    for (; !is_real_time || state_is_ready(&self->session.monitor.state); self->events_followed++) {
        struct event event;
        self->events_followed =
            history_find(first, HISTORY_CHANGES, self->events_followed, HISTORY_FORWARD, &event);
        if (self->events_followed == first->count || event.t_us > to_us)
            break;

        if (event.kind != EVENT_COMMAND || (is_real_time && event.command.kind == COMMAND_NOTE))
            continue;
        if (!is_real_time && !run_until(self, event.t_us, &budget))
            return false;

        mirror_command(self, first, &event);
    }

    /* In real time, consume all events produced so far. */
    return run_until(self, is_real_time ? TIME_NEVER : to_us, &budget);
}

bool comparison_follow(struct comparison *self, const struct history *first, int64_t to_us,
                       struct err_info *info) {
    self->history.bytes_max = first->bytes_max;
    if (self->events_followed < first->first_retained)
        return err_describe(info, false,
                            "the start of the run is no longer in memory (--set memory)");

    self->caught_up = catch_up(self, first, to_us);
    *info = self->session.info;
    return self->session.err == ERR_NONE;
}

const struct view *comparison_view(struct comparison *self, int64_t now_us) {
    const int64_t second_us = comparison_time_us(self, now_us);
    if (second_us >= self->session.now_us)
        return history_newest_view(&self->history);
    return history_view(&self->history, &self->cursor,
                        history_count_until(&self->history, second_us));
}
