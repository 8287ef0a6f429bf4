/* Implements the command log.  A row is a command, a met or failed expectation, a violation, or an
 * outcome (a new leader, a refused write) stored as an `expect` statement. */
#include "tui/model/command_log.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/network/network.h"
#include "core/scenario/roles.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/describe/incident.h"
#include "core/describe/view.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "report/command_line.h"
#include "runtime/io/print.h"
#include "tui/subject_tui.h"
#include "report/reproduce.h"

#define NOT_GUARANTEED "# not guaranteed in this run: "

/* ---- recording -------------------------------------------------------------------------- */

static void add_row(struct command_log *self, int64_t t_us, enum command_log_kind kind,
                    const char *text) {
    self->is_truncated |= self->count == COMMAND_LOG_ROWS_MAX;
    if (self->is_truncated)
        return;
    struct command_log_row *row = &self->rows[self->count++];
    *row = (struct command_log_row){ t_us, .kind = kind };
    text_copy(row->text, sizeof row->text, text);
}

/* Returns the timeout of a saved expectation: max(took_us, bound), rounded up to whole seconds.
 * The bound is the recovery time limit, or a generous guess for real-time subjects.  With
 * QUORUM_ACTIVE, it also includes the time for all nodes to join the membership. */
static struct short_text expectation_timeout(const struct state *state, int64_t took_us) {
    const struct cluster_config *cluster = &state->cluster;
    const struct timers *timers = &cluster->timers;
    int64_t us = state->subject->runs_in_real_time ? 20 * timers->vote_timeout_us
                                                   : timers_recovery_us(timers);
    if (cluster->policy == QUORUM_ACTIVE)
        us +=
            timers_join_delay_us(timers) + cluster->node_count * timers_membership_delay_us(timers);

    return short_duration((time_max(us, took_us) / US_PER_S + 1) * US_PER_S);
}

/* Appends a row that expects `condition`, which has just come true, within a deadline. */
static void add_outcome(struct command_log *self, const struct state *state,
                        const char *condition) {
    const struct short_text span =
        expectation_timeout(state, state->now_us - self->last_command_us);
    add_row(self, state->now_us, LOGGED_OUTCOME,
            text_temp("expect %s within %s", condition, span.data));
}

static void add_violation(struct command_log *self, const struct state *state,
                          enum property property) {
    add_outcome(self, state, text_temp("violation %s", property_name(property)));
    if (self->is_truncated)
        return;

    self->rows[self->count - 1].kind = LOGGED_VIOLATION;
    self->rows[self->count - 1].property = property;
}

/* Logs an expectation for each incident step that began with the newest event. */
static void add_incident(struct command_log *self, const struct incident *incident,
                         const struct state *state) {
    int first = incident->count;
    while (first > 0 && incident->steps[first - 1].first_event >= self->event_count)
        first--;

    for (int i = first; i < incident->count; i++) {
        const struct incident_step *step = &incident->steps[i];
        if (step->kind == INCIDENT_LEAD)
            add_outcome(self, state, text_temp("leader %s", node_name(step->node)));
        if (step->kind == INCIDENT_WRITE_REFUSED)
            add_outcome(self, state, "write refused");
        if (step->kind == INCIDENT_LEASE_EXPIRED && state_leader(state, step->t_us) == NODE_NONE)
            add_outcome(self, state, "no leader");

        /* Without a quorum the leader may only have outlasted a competing leader, so expect nothing
         * then. */
        if (step->kind == INCIDENT_STILL_LEAD && state->cluster.policy != QUORUM_NONE)
            add_row(self, state->now_us, LOGGED_STABLE,
                    text_temp("expect stable for %s",
                              short_duration(state->cluster.timers.lease_us).data));
    }
}

void command_log_handle_event(struct command_log *self, const struct event *event,
                              const struct view *after) {
    const struct state *state = after->state;
    if (!state->subject->runs_in_real_time)
        add_incident(self, &after->incident, state); /* real-time runs are not reproducible */
    self->event_count = state->event_count;

    const struct roles roles = role_tracker_handle_event(&self->tracker, event, state);
    if (event->kind == EVENT_COMMAND && !command_has_trait(&event->command, IS_IMPLICIT)) {
        add_row(self, event->t_us, LOGGED_COMMAND, "");
        self->last_command_us = event->t_us;
        if (!self->is_truncated) {
            self->rows[self->count - 1].command = event->command;
            self->rows[self->count - 1].roles = roles;
        }
    } else if (event->kind == EVENT_EXPECT) {
        add_row(self, event->t_us, event->met ? LOGGED_MET : LOGGED_FAILED, event->statement);
    } else if (event->kind == EVENT_VIOLATION && event->property < PROPERTY_COUNT) {
        /* An expected violation is logged through its expectation. */
        if ((self->violated_properties >> event->property & 1u) == 0 && !event->expected)
            add_violation(self, state, event->property);
        self->violated_properties |= UINT32_C(1) << event->property;
    }
}

/* ---- undoing the last fault ------------------------------------------------------------- */

/* Returns the magnitude of a message, clock or disk fault in the command's unit (1 for a disk that
 * fails or hangs).  Returns 0 for other rows, and for repairs such as `loss 0%`. */
static int64_t magnitude(const struct command_log_row *row) {
    const struct command *command = &row->command;
    if (row->kind != LOGGED_COMMAND)
        return 0;
    if (command->kind != COMMAND_DISK)
        return command_amount(command);
    return command->fails || command->hangs ? 1 : command->delay_us;
}

/* Returns true if a row between `fault` and `end` repairs the fault: a command of the same kind
 * with magnitude 0 that covers its link or all its nodes. */
static bool is_repaired(const struct command_log *self, int fault, int end) {
    const struct command *injected = &self->rows[fault].command;
    for (const struct command_log_row *row = &self->rows[fault + 1]; row < &self->rows[end];
         row++) {
        const struct command *later = &row->command;
        if (row->kind != LOGGED_COMMAND || later->kind != injected->kind || magnitude(row) != 0)
            continue;
        if (command_affects_links(injected)
                ? later->from == NODE_NONE ||
                      (later->from == injected->from && later->to == injected->to)
                : set_is_empty(set_minus(injected->nodes, later->nodes)))
            return true;
    }

    return false;
}

static struct cuts cuts_before(const struct command_log *self, int end, uint8_t nodes) {
    struct cuts cuts;
    cuts_init(&cuts, nodes);
    for (int i = 0; i < end; i++) {
        if (self->rows[i].kind == LOGGED_COMMAND)
            cuts_apply(&cuts, &self->rows[i].command);
    }

    return cuts;
}

/* Stores the commands that restore the links cut since row `fault`, and returns their number.  If
 * no link was cut before that row, uses a single `heal`. */
static int heal(const struct command_log *self, int fault, const struct state *state,
                struct command *out) {
    const struct cuts all_before = cuts_before(self, fault, state->cluster.node_count);
    const struct cuts before = cuts_if_plugged(&all_before), now = cuts_if_plugged(&state->cuts);
    int count = 0;
    /* A heal without a link heals all links.  It is needed only if a link is cut now. */
    out[0] = command_for(COMMAND_HEAL, SET_EMPTY);
    if (!cuts_any(&all_before) && set_is_empty(state->obstructed))
        return cuts_any(&now);

    for (uint8_t x = 0; x < state->cluster.node_count; x++) {
        for (uint8_t y = (uint8_t)(x + 1); y < state->cluster.node_count; y++) {
            const bool forward = !cuts_can_reach(&now, x, y) && cuts_can_reach(&before, x, y);
            const bool backward = !cuts_can_reach(&now, y, x) && cuts_can_reach(&before, y, x);
            if (!forward && !backward)
                continue;

            /* Keep holding a direction that an earlier fault holds. */
            const uint8_t from = forward || !cuts_is_held(&before, x, y) ? x : y;
            const uint8_t to = from == x ? y : x;
            out[count++] = (struct command){ .kind = COMMAND_HEAL,
                                             .from = from,
                                             .to = to,
                                             .one_way = cuts_is_held(&before, to, from) };
        }
    }

    return count;
}

bool command_log_invert_fault(const struct subject *subject, const struct command *fault,
                              struct command *out) {
    const struct subject_tui *tui = subject_tui_of(subject);
    if (fault->kind == COMMAND_UNPLUG)
        *out = command_for(COMMAND_PLUG, fault->nodes);
    else if (fault->kind == COMMAND_PAUSE)
        *out = command_for(COMMAND_RESUME, fault->nodes);
    else if (command_kills(fault->kind) || fault->kind == COMMAND_SHUTDOWN)
        *out = command_for(COMMAND_REVIVE, fault->nodes);
    else
        return fault->kind == COMMAND_CUSTOM && tui->invert_fault != NULL &&
               tui->invert_fault(fault, out);

    return true;
}

/* Restricts a repair to the nodes that still need it.  Returns false if there are none. */
static bool restrict_to_needed(const struct state *state, struct command *repair) {
    if (repair->kind == COMMAND_PLUG)
        repair->nodes = set_intersect(repair->nodes, state->cuts.unplugged);
    else if (repair->kind == COMMAND_RESUME)
        repair->nodes = set_intersect(repair->nodes, state_resumable(state));
    else if (repair->kind == COMMAND_REVIVE)
        repair->nodes = set_intersect(repair->nodes, state_revivable(state));
    else
        return !state_reflects_command(state, repair);

    return !set_is_empty(repair->nodes);
}

/* Stores the commands that undo row `fault`, and returns their number: 0 if the row is not an
 * active fault.  `state` reflects the rows before `end`. */
static int repair(const struct command_log *self, int fault, int end, const struct state *state,
                  struct command *out) {
    const struct command *injected = &self->rows[fault].command;
    if (command_log_invert_fault(state->subject, injected, out))
        return restrict_to_needed(state, out);

    /* The other commands that cut links are cut, hold, partition and isolate. */
    if (command_has_trait(injected, CUTS_LINKS))
        return heal(self, fault, state, out);

    if (magnitude(&self->rows[fault]) == 0 || is_repaired(self, fault, end))
        return 0;

    /* The repair is the same command with magnitude 0. */
    *out = *injected;
    out->delay_us = 0;
    out->ppm = 0;
    out->drift_ppm = 0;
    out->step_us = 0;
    out->fails = false;
    out->hangs = false;
    out->is_full = false;
    return 1;
}

int command_log_find_repair(const struct command_log *self, const struct state *state,
                            int64_t now_us, int *fault,
                            struct command out[COMMAND_LOG_REPAIRS_MAX]) {
    /* Ignore rows after now_us, since the screen may show the past. */
    int end = self->count;
    while (end > 0 && self->rows[end - 1].t_us > now_us)
        end--;

    for (*fault = end - 1; *fault >= 0; --*fault) {
        if (self->rows[*fault].kind != LOGGED_COMMAND)
            continue;
        const int count = repair(self, *fault, end, state, out);
        if (count > 0)
            return count;
    }

    return 0;
}

/* ---- writing a scenario ----------------------------------------------------------------- */

/* Returns "" if the election guarantees the expectation at row `end`, or else a prefix that
 * comments it out.  Nothing is guaranteed if rules or timer constraints are broken, the model
 * checker chose the events, a message, clock or disk fault is active, or the cuts do not form a
 * clean partition. */
static const char *guarantee_prefix(const struct command_log *self,
                                    const struct trace_header *header, int end,
                                    const struct cuts *cuts) {
    const struct timers *timers = &header->cluster.timers;
    if (header->cluster.broken_rules.bits != 0 || header->engine == ENGINE_CHECK ||
        timers_first_violation(timers) != INEQUALITY_COUNT)
        return NOT_GUARANTEED;

    for (int i = 0; i < end; i++) {
        const int64_t amount = magnitude(&self->rows[i]);
        /* The timers allow for clocks that are wrong by drift_ppm, in either direction. */
        const int64_t allowed = self->rows[i].command.kind == COMMAND_DRIFT ? timers->drift_ppm : 0;
        if ((amount > allowed || -amount > allowed) && !is_repaired(self, i, end))
            return NOT_GUARANTEED;
    }

    return cuts_are_clean(cuts) ? "" : "# uncertain: ";
}

/* Writes outcome row `i` as a "+0s" expectation.  Omits `expect stable` if the next command came
 * within one lease. */
static void write_outcome(const struct command_log *self, int i, const struct trace_header *header,
                          FILE *out) {
    const struct command_log_row *row = &self->rows[i];
    int next = i + 1;
    while (next < self->count && self->rows[next].kind != LOGGED_COMMAND)
        next++;
    if (row->kind == LOGGED_STABLE && next < self->count &&
        self->rows[next].t_us <= row->t_us + header->cluster.timers.lease_us)
        return;

    const struct cuts cuts = cuts_before(self, i, header->cluster.node_count);
    print(out, "%s+0s %s\n", guarantee_prefix(self, header, i, &cuts), row->text);
}

/* Writes a violation's expectation commented out, so that the violation fails the scenario. */
static void write_violation(const struct command_log_row *row, FILE *out) {
    print(out,
          "# Here %s was violated.  This scenario fails for as long as that happens.\n"
          "# To make it pass only if that happens, remove the # from the next line.\n"
          "# +0s %s\n",
          property_title(row->property), row->text);
}

/* Writes a statement that keeps the run going until shortly after the last violation, unless the
 * last command already does.  Otherwise the run could end before the violation. */
static void write_wait_for_violation(const struct command_log *self, const struct state *state,
                                     const struct trace_header *header, bool has_overlap,
                                     FILE *out) {
    int64_t until_us = has_overlap ? state->now_us : TIME_DISTANT_PAST;
    for (int i = 0; i < self->count; i++) {
        if (self->rows[i].kind == LOGGED_VIOLATION)
            until_us = time_max(until_us, self->rows[i].t_us + US_PER_S / 2);
    }

    if (until_us <= self->last_command_us)
        return;

    const int64_t seconds = reproduce_scenario_us(state, header, until_us) / US_PER_S + 1;
    print(out, "%s note the violation had happened by now\n",
          short_duration(seconds * US_PER_S).data);
}

/* Returns the subject's parameters for saving this run, or the defaults. */
static struct saved_run_params describe_saved(const struct trace_header *header,
                                              const struct state *state) {
    const struct subject_tui *tui = subject_tui_of(header->subject);
    struct saved_run_params saved = {};
    if (tui->describe_saved_run != NULL) {
        tui->describe_saved_run(state, &saved);
        return saved;
    }

    const int64_t split_us = summary_of(state, state->now_us).split_brain_us;
    if (header->subject->reports_roles)
        saved.overlap_us = time_min(split_us / 2 / US_PER_MS * US_PER_MS, US_PER_S);
    return saved;
}

/* Nodes that report their roles may be leaders at the same time unless `overlap` is set.  If the
 * run had a split brain that was not a violation, sets an overlap limit in *settings that the split
 * brain exceeds, and returns true. */
static bool forbid_split_brain(const struct command_log *self, const struct saved_run_params *saved,
                               struct settings *settings) {
    const uint32_t two_leaders = 1u << PROPERTY_ELECTION_SAFETY | 1u << PROPERTY_SINGLE_LEADER;
    if (saved->overlap_us == 0 || (self->violated_properties & two_leaders) != 0)
        return false;

    settings->programs.overlap_us = saved->overlap_us;
    settings->specified_mask |= SETTING_BIT(OVERLAP);
    return true;
}

/* Returns the prefix that comments a row out, or "" if the row can be rerun.  A met expectation is
 * written at the time it was decided, which is too late for a `for` condition.  The text may come
 * from an untrusted trace, so it is parsed first. */
static const char *comment_prefix(const struct command_log_row *row) {
    struct statement statement;
    struct statement_error error;
    if (row->kind != LOGGED_MET)
        return row->kind == LOGGED_FAILED ? "# not met: " : "";
    if (!statement_parse(row->text, strlen(row->text), NODES_MAX, &statement, &error) ||
        statement.kind != STATEMENT_EXPECT)
        return "# no expectation: ";

    return statement.condition.is_sustained ? "# met: " : "";
}

/* Writes the final expectation: agreement in the largest connected group of running nodes if it is
 * a quorum, and otherwise no leader. */
static void write_end(const struct command_log *self, const struct state *state,
                      const struct trace_header *header, FILE *out) {
    const enum quorum_policy policy = header->cluster.policy;
    const struct node_set running = state_running(state);
    struct node_set group = SET_EMPTY;

    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        const struct node_set mutual = set_intersect(cuts_two_way_peers(&state->cuts, i), running);
        if (set_has(running, i) && set_count(mutual) > set_count(group))
            group = mutual;
    }

    /* Use the running nodes as the membership, which only QUORUM_ACTIVE needs. */
    const bool quorum = !set_is_empty(group) &&
                        quorum_reached(policy, state->cluster.node_count, state_live(state), group);
    const char *among =
        quorum && !set_equal(group, running) ? text_temp(" in %s", short_set(group).data) : "";

    /* Without a quorum, the next election may produce two leaders in one term.  An election is
     * still to come if the group has not agreed on a leader. */
    const bool is_undecided =
        policy == QUORUM_NONE && state_agreed_leader(state, group, state->now_us) == NODE_NONE;
    print(out, "%s+0s expect %s%s within %s\n",
          is_undecided ? NOT_GUARANTEED : guarantee_prefix(self, header, self->count, &state->cuts),
          quorum ? "agreement" : "no leader", among, expectation_timeout(state, 0).data);
}

void command_log_write_scenario(const struct command_log *self, const struct state *state,
                                const struct trace_header *header, const char *name, FILE *out) {
    struct settings settings;
    struct text lines = text_local(1200);
    settings_from_header(header, &settings);
    text_copy(settings.name, sizeof settings.name, name);
    settings.specified_mask |= SETTING_BIT(NAME);
    const struct saved_run_params saved = describe_saved(header, state);
    const bool has_overlap = forbid_split_brain(self, &saved, &settings);
    settings_print(&settings, &lines);
    ENSURE(!lines.truncated);
    print(out, "# Recorded in the dashboard of %s", header->tool_version);
    if (header->scenario[0] != '\0')
        print(out, ", which ran %s", header->scenario);

    struct text command = text_local(COMMAND_LINE_BYTES);
    reproduce_format_file_command(header, "FILE", 0, &command);
    print(out, ".\n# Run it again: %s\n", command.data);
    if (has_overlap)
        fputs("# The run had a split brain.  The line `overlap` makes this scenario fail for as "
              "long as\n"
              "# that happens; remove it to allow the split brain.\n",
              out);

    print_lines(out, lines.data);
    fputs("\n", out);

    for (int i = 0; i < self->count; i++) {
        const struct command_log_row *row = &self->rows[i];
        if (row->kind == LOGGED_OUTCOME || row->kind == LOGGED_STABLE) {
            write_outcome(self, i, header, out);
            continue;
        }

        if (row->kind == LOGGED_VIOLATION) {
            write_violation(row, out);
            continue;
        }

        const int64_t t_us = reproduce_scenario_us(state, header, row->t_us);
        struct text text = text_local(500);
        if (row->kind == LOGGED_COMMAND)
            roles_print(&row->roles, &row->command, header, &text);
        else
            text_append(&text, row->text);

        ENSURE(!text.truncated);
        print_lines(out, roles_format_warning(&row->roles, header).line);
        print(out, "%s%s %s\n", comment_prefix(row), short_duration(t_us).data, text.data);
    }

    if (self->is_truncated)
        print(out, "# truncated: only the first %d lines were saved\n", self->count);
    write_wait_for_violation(self, state, header, has_overlap, out);
    if (subject_tui_of(header->subject)->describe_saved_run == NULL)
        write_end(self, state, header, out);
    else if (saved.expects_leader)
        print(out, "+0s expect leader within %s\n", expectation_timeout(state, 0).data);
}
