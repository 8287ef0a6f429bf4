/* Executes a scenario line by line, and checks its expectations.
 *
 * The runner has no side effects: runner_next() returns one action at a time in *out.  The static
 * functions that advance it return true when they have set *out, and false when the line is done
 * and the next one can start.
 */
#include "core/scenario/runner.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/timers.h"
#include "core/scenario/anchor.h"
#include "core/scenario/condition.h"
#include "core/scenario/repair.h"
#include "core/scenario/scenario.h"
#include "core/scenario/statement.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"
#include "core/trace/subject.h"

static int64_t length_us(const struct runner *self, struct duration duration) {
    return timers_duration_us(&self->state->cluster.timers, duration);
}

int64_t runner_due_us(const struct runner *self) {
    const struct scenario_line *line = &self->lines[self->line_index];
    return (line->is_relative ? self->done_us : self->origin_us) + length_us(self, line->time);
}

/* Returns the context for resolving the current command's selectors, given `leader`. */
static struct selector_context context_of(const struct runner *self, uint8_t leader) {
    struct selector_context context = selector_context_current(self->state, leader);
    anchor_adjust_context(&self->watch.anchor, &runner_statement(self)->command,
                          &runner_statement(self)->selectors, &context);
    return context;
}

/* Resolves the current statement into commands.  Returns their number, or 0 if the statement cannot
 * be resolved yet. */
static int commands_of(const struct runner *self, uint8_t leader,
                       struct command out[STATEMENT_COMMANDS_MAX]) {
    const struct selector_context context = context_of(self, leader);
    return statement_resolve_commands(runner_statement(self), &context, out);
}

/* Returns true if the current command uses `minority`, but the cluster has none. */
static bool has_empty_minority(const struct runner *self, uint8_t leader) {
    const struct selector_context context = context_of(self, leader);
    return selectors_have_empty_minority(&context, &runner_statement(self)->selectors);
}

static void update_anchor(struct runner *self, uint8_t leader) {
    const struct statement *statement = runner_statement(self);
    const struct selector_context now = selector_context_current(self->state, leader);
    anchor_handle_command(&self->watch.anchor, &statement->command, &statement->selectors,
                          self->state, &now);
}

/* Returns the kind of event that confirms a command, or EVENT_COUNT if the command takes effect
 * immediately. */
static enum event_kind confirming_event_kind(enum command_kind kind) {
    switch (kind) {
    case COMMAND_KILL:
    case COMMAND_CRASH:
    case COMMAND_SHUTDOWN:
        return EVENT_STOP;
    case COMMAND_REVIVE:
        return EVENT_START;
    case COMMAND_PAUSE:
        return EVENT_PAUSE;
    case COMMAND_RESUME:
        return EVENT_RESUME;
    case COMMAND_RESIGN:
        return EVENT_ROLE;
    default:
        return EVENT_COUNT;
    }
}

/* Compares the commands' canonical text. */
static bool commands_equal(const struct command *a, const struct command *b) {
    struct text text_a = text_local(EVENT_TEXT_BYTES), text_b = text_local(EVENT_TEXT_BYTES);
    command_print(a, &text_a);
    command_print(b, &text_b);
    return text_equal(text_a.data, text_b.data);
}

bool runner_is_in_riddle(const struct runner *self) {
    return self->stage == STAGE_WATCH && runner_statement(self)->kind == STATEMENT_RIDDLE;
}

static bool is_last_page(const struct runner *self) {
    for (int i = self->line_index; i < self->line_count; i++) {
        if (self->lines[i].statement.kind == STATEMENT_SAY)
            return false;
    }
    return true;
}

/* An interrupted runner ignores the run, unless a `riddle` is pending. */
static bool is_suspended(const struct runner *self) {
    return self->is_interrupted && !runner_is_in_riddle(self);
}

void runner_start(struct runner *self, const struct scenario_line *lines, int count,
                  const struct state *state, int64_t now_us) {
    *self = (struct runner){
        .lines = lines, .line_count = count, .state = state, .origin_us = now_us, .done_us = now_us
    };
    condition_watch_init(&self->watch, state);
}

void runner_start_background(struct runner *self, struct scenario_line *copy,
                             const struct scenario_line *line, const struct runner *parent,
                             int64_t now_us) {
    *copy = *line;
    copy->is_relative = true;
    copy->time = (struct duration){ .amount = 0 };
    runner_start(self, copy, 1, parent->state, now_us);
    self->in_background = true; /* otherwise it would request another runner for the same line */
    self->watch.anchor = parent->watch.anchor;
}

void runner_interrupt(struct runner *self) {
    self->is_interrupted = true;
}

/* ---- event handling ---- */

/* Returns the last instant at which the current condition may come true.  "No deadline" is
 * TIME_NEVER - 1, so that callers can add 1. */
static int64_t deadline_us(const struct runner *self) {
    const struct condition *condition = &runner_statement(self)->condition;
    const int64_t wait_timeout_us = self->state->wait_timeout_us;
    const int64_t lag_us = condition_info_of(condition)->lag_us;
    const int64_t end_us = self->start_us + lag_us + condition_duration_us(condition, self->state);

    /* `outage below D` needs a deadline only if it has requested a measurement, which may never
     * arrive. */
    if (condition->kind == CONDITION_OUTAGE && self->watch.has_requested_measurement)
        return end_us + length_us(self, condition->limit) + wait_timeout_us;
    if (condition->kind == CONDITION_OUTAGE || condition_is_endless(condition))
        return TIME_NEVER - 1;
    if (statement_is_expectation(runner_statement(self)))
        return end_us;

    /* The user can skip a `wait` or a `riddle`, so only non-interactive runs need a limit. */
    return self->is_interactive ? TIME_NEVER - 1 : end_us + wait_timeout_us;
}

/* Evaluates the current condition, and sets self->satisfied_us once it is satisfied.  Events after
 * the deadline are ignored. */
static void poll_condition(struct runner *self, int64_t now_us) {
    if (self->stage != STAGE_WATCH || self->satisfied_us != TIME_NEVER)
        return;

    const int64_t end_us = deadline_us(self);
    if (self->state->now_us > end_us)
        return;

    self->satisfied_us = condition_poll(&self->watch, &runner_statement(self)->condition,
                                        self->state, time_min(now_us, end_us));
}

/* Returns true if the user has completed the current `ask`: either its effect is in place, or
 * `event` (which may be NULL) is the requested command and no confirming event is expected. */
static bool user_has_acted(const struct runner *self, const struct event *event) {
    struct command requested[STATEMENT_COMMANDS_MAX];
    const int count = runner_requested_commands(self, requested);
    for (int i = 0; i < count; i++) {
        const bool was_issued = event != NULL && event->kind == EVENT_COMMAND &&
                                (confirming_event_kind(requested[i].kind) == EVENT_COUNT ||
                                 command_is_deferred(&requested[i])) &&
                                commands_equal(&event->command, &requested[i]);
        if (!was_issued && !state_reflects_command(self->state, &requested[i]))
            return false;
    }

    return count > 0;
}

void runner_handle_time(struct runner *self, int64_t now_us) {
    if (is_suspended(self))
        return;

    poll_condition(self, now_us);
    if (self->stage != STAGE_ASK || self->satisfied_us != TIME_NEVER)
        return;

    /* In an `ask`, `leader` is the leader before the event, since the event may be its kill. */
    const uint8_t leader = state_leader(self->state, now_us);
    if (leader == NODE_NONE || leader == self->ask_leader)
        return;

    /* Keep the sides of a partition fixed while the user cuts one link after another. */
    if (self->ask_leader == NODE_NONE || runner_statement(self)->command.kind != COMMAND_PARTITION)
        update_anchor(self, leader);
    self->ask_leader = leader;
}

/* Returns true if the event confirms that its node has executed the submitted command. */
static bool is_confirming_event(const struct runner *self, const struct event *event) {
    const enum command_kind kind = self->submitted.kind;

    /* An event that precedes the command does not count, unless it makes a repair unnecessary. */
    if (set_has(self->responding_nodes, event->node))
        return (self->pending_commands <= 0 || command_has_trait(&self->submitted, ENDS_FAULT)) &&
               subject_scenario_of(self->state->subject)->is_response(&self->submitted, event);

    /* Each paused part of a node resumes with a separate event. */
    if (kind == COMMAND_RESUME)
        return (event->kind == EVENT_RESUME || event->kind == EVENT_CUSTOM) &&
               !set_has(state_resumable(self->state), event->node);
    return event->kind == confirming_event_kind(kind);
}

void runner_handle_event(struct runner *self, const struct event *event) {
    const struct state *state = self->state;
    if (is_suspended(self))
        return;

    /* Startup is complete; the scenario's time counts from here. */
    if (event->kind == EVENT_READY) {
        self->origin_us = event->t_us;
        self->done_us = event->t_us;
        condition_reset_outages(&self->watch, event->t_us);
    }

    condition_handle_event(&self->watch, state);
    poll_condition(self, event->t_us);
    if (self->stage == STAGE_ASK && self->satisfied_us == TIME_NEVER && user_has_acted(self, event))
        self->satisfied_us = event->t_us;
    if (self->stage != STAGE_EFFECT)
        return;

    if (event->kind == EVENT_COMMAND &&
        command_info_of(&event->command) == command_info_of(&self->submitted)) {
        self->pending_commands--;

        /* The resigning node is known only now.  External programs may ignore the request. */
        if (self->submitted.kind == COMMAND_RESIGN && state->subject->has_known_rules) {
            /* Claimants are nodes in the leader role, with or without a valid lease.  A paused node
             * cannot resign. */
            const struct node_set leaders =
                set_intersect(state_claimants(state), state_running(state));
            self->awaited_nodes =
                set_union(self->awaited_nodes, set_intersect(event->command.nodes, leaders));
        }
    }

    /* A stopped node produces no more events, unless `revive` has cut its shutdown short. */
    const bool is_revived =
        self->submitted.kind == COMMAND_REVIVE && !set_has(self->responding_nodes, event->node);
    if (is_confirming_event(self, event) ||
        (event->kind == EVENT_STOP && !state->node[event->node].is_restarting && !is_revived))
        self->awaited_nodes = set_without(self->awaited_nodes, event->node);
}

/* ---- executing a line ---- */

/* Ends the current line at done_us and moves on.  Always returns false: there is no action yet. */
static bool next_line(struct runner *self, int64_t done_us) {
    self->stage = STAGE_NEXT;
    self->line_index++;
    self->done_us = done_us;
    while (self->line_index < self->line_count &&
           !scenario_line_applies(&self->lines[self->line_index], self->state->cluster.node_count))
        self->line_index++;
    return false;
}

/* Sets *out to a wait until until_us.  Always returns true: there is an action. */
static bool wait_until(int64_t until_us, struct runner_action *out) {
    out->kind = RUNNER_WAIT;
    out->until_us = until_us;
    return true;
}

static void set_page_note(struct runner *self, bool is_failure, const char *prefix,
                          const char *text) {
    self->this_page.is_failure = is_failure;
    text_format(self->this_page.note, sizeof self->this_page.note, "%s%s", prefix, text);
}

/* Adds a reason inside the parentheses that end a failure's text. */
static void add_reason(struct runner_action *failure, const char *reason) {
    char before[EVENT_TEXT_BYTES];
    text_copy(before, sizeof before, failure->text);
    text_format(failure->text, sizeof failure->text, "%.*s; %s)", (int)strlen(before) - 1, before,
                reason);
}

/* Appends the current statement.  Trace readers convert `2P` with the header's timers, so it is
 * converted here if the timers have changed.  The commands of a `repair` are in the trace already,
 * so it appears as the expectation that remains. */
static void print_statement(const struct runner *self, struct text *out) {
    struct text written = text_local(EVENT_TEXT_BYTES);
    struct statement statement = *runner_statement(self);
    if (statement.kind == STATEMENT_REPAIR)
        statement.kind = STATEMENT_EXPECT;

    statement_print(&statement, &written);
    if (self->state->has_new_timers)
        event_append_statement(written.data, &self->state->cluster.timers, out);
    else
        text_append(out, written.data);
}

/* Sets *out to the result of the current line, explained by the state at now_us, and ends the
 * line as of done_us.  Always returns true. */
static bool report_result(struct runner *self, bool is_met, int64_t now_us, int64_t done_us,
                          struct runner_action *out) {
    const struct condition *condition = &runner_statement(self)->condition;
    struct text text = text_init(out->text, sizeof out->text);
    is_met = is_met && !condition_is_vacuous(condition, &self->watch, self->state, now_us);
    out->kind = RUNNER_EXPECT;
    out->is_met = is_met;
    out->is_unexecutable = !is_met && !statement_is_expectation(runner_statement(self));
    out->line = self->lines[self->line_index].line;
    print_statement(self, &text);
    if (!is_met && condition->has_within && condition->has_default_duration)
        text_appendf(&text, " within %s",
                     short_time(condition_duration_us(condition, self->state)).data);
    condition_explain(condition, &self->watch, is_met, self->state, now_us, &text);

    const char *no_store = selectors_missing_store_reason(&condition->selectors, self->state);
    if (!is_met && no_store != NULL)
        add_reason(out, no_store);

    /* Make this part of the text, so that it reaches the trace and all reports. */
    if (!is_met && self->lines[self->line_index].extra_index > 0 &&
        !self->state->subject->has_known_rules)
        add_reason(out, EXTRA_REQUIREMENT_TEXT);

    if (!is_met) {
        out->interval = condition_failure_interval(condition, &self->watch, self->state,
                                                   self->start_us, now_us);

        struct text expanded = text_local(EVENT_TEXT_BYTES);
        event_append_statement(out->text, &self->state->cluster.timers, &expanded);
        set_page_note(self, true, "failed: ", expanded.data);
        self->keeps_page_open = true;
    }

    condition_handle_result(&self->watch, condition, self->state, now_us);
    (void)next_line(self, done_us);
    return true;
}

void runner_finish(struct runner *self, int64_t scenario_end_us, int64_t now_us,
                   struct runner_action *out) {
    REQUIRE(self->stage == STAGE_WATCH);

    const bool was_watched = scenario_end_us > self->start_us;
    (void)report_result(self, was_watched, now_us, now_us, out);
    if (was_watched)
        return;

    add_reason(out, "the run ended as soon as this line began: add `for` and a duration");
    out->interval = (struct condition_interval){ .needs_leader = false }; /* not timing-related */
}

/* Returns true if all programs have exited and there is no user to restart them.  Returns false for
 * `outage below`, since the outage grows until the condition fails, and for conditions with `for`,
 * which may still hold. */
static bool is_wait_futile(const struct runner *self) {
    const struct state *state = self->state;
    if (!state->subject->runs_command || self->is_interactive ||
        condition_has_flag(&runner_statement(self)->condition, WAITS_AFTER_EXIT) ||
        runner_statement(self)->condition.is_sustained)
        return false;

    bool started = false;
    for (uint8_t node = 0; node < state->cluster.node_count; node++)
        started |= state->node[node].started;
    return started && set_is_empty(state_live(state));
}

/* Sets *out to a `note` command saying that the current `wait` timed out.  The line ends with that
 * command's event.  Always returns true. */
static bool note_wait_timeout(struct runner *self, int64_t now_us, struct runner_action *out) {
    out->kind = RUNNER_SUBMIT;
    out->command_count = 1;
    out->commands[0] = (struct command){ .kind = COMMAND_NOTE };
    struct text text = text_init(out->commands[0].note, sizeof out->commands[0].note);
    text_appendf(&text, "line %u timed out, and the scenario continues",
                 (unsigned)self->lines[self->line_index].line);
    condition_explain(&runner_statement(self)->condition, &self->watch, false, self->state, now_us,
                      &text);

    self->stage = STAGE_EFFECT;
    self->start_us = now_us;
    self->pending_commands = 1;
    self->submitted.kind = COMMAND_NOTE;
    self->awaited_nodes = SET_EMPTY;
    self->responding_nodes = SET_EMPTY;
    return true;
}

/* Advances a line that waits for a condition.  Events at the deadline still count, so an `expect`
 * fails only after it; with `for`, it fails as soon as the condition is false.  A `wait` or a
 * `riddle` never fails, and the user can skip it with Enter. */
static bool advance_watch(struct runner *self, int64_t now_us, struct runner_action *out) {
    poll_condition(self, now_us);
    const struct condition *condition = &runner_statement(self)->condition;
    const bool is_expect = statement_is_expectation(runner_statement(self)),
               is_met = self->satisfied_us != TIME_NEVER;
    /* A condition with `for` must have held continuously since the line began. */
    const bool has_failed =
        (is_expect && condition->is_sustained && self->watch.since_us != self->start_us) ||
        condition_is_unsatisfiable(&self->watch, condition, self->state, now_us);
    const int64_t end_us = deadline_us(self);

    if (!is_met && !has_failed && !self->is_key_pressed && !is_wait_futile(self) &&
        now_us <= end_us) {
        /* Wake up when the result may change without an event, or just after the deadline. */
        const int64_t recheck_us = condition_recheck_us(&self->watch, self->state, now_us);
        return wait_until(time_min(recheck_us, end_us + 1), out);
    }

    const int64_t done_us = is_met ? self->satisfied_us : time_min(now_us, end_us);

    /* If the wait took time, keep the last page open so that the user sees the result. */
    self->keeps_page_open =
        !self->is_key_pressed &&
        (self->keeps_page_open || (done_us > self->start_us && is_last_page(self)));
    if (is_met && runner_is_in_riddle(self)) { /* skip its solution */
        set_page_note(self, false, "✓ solved, well done!", "");
        self->this_page.pauses_clock = true;
        self->keeps_page_open = true;

        /* scenario_find_solution() returns the index of the `expect` that ends the solution, which
         * next_line() then skips.  The parser guarantees that it exists. */
        self->line_index = scenario_find_solution(self->lines, self->line_count, self->line_index);
        self->is_interrupted = false;
    }

    if (!is_met && !self->is_interactive && runner_statement(self)->kind == STATEMENT_WAIT)
        return note_wait_timeout(self, now_us, out);
    return is_expect ? report_result(self, is_met, now_us, done_us, out) : next_line(self, done_us);
}

/* Starts watching the current line's condition, which may need a command first. */
static bool begin_watch(struct runner *self, int64_t now_us, struct runner_action *out) {
    self->stage = STAGE_WATCH;
    condition_watch_reset(&self->watch);
    if (!condition_prepare(&self->watch, &runner_statement(self)->condition, self->state, now_us,
                           out->commands))
        return advance_watch(self, now_us, out);

    out->kind = RUNNER_SUBMIT;
    out->command_count = 1;
    return true;
}

/* Returns the nodes that will confirm the command with an event, i.e. those not yet in the
 * requested state.  A deferred command acts only during a later write or reply, so no node is
 * awaited. */
static struct node_set affected_nodes(const struct command *command, const struct state *state) {
    struct node_set affected = SET_EMPTY;
    for (uint8_t node = 0; node < state->cluster.node_count && !command_is_deferred(command);
         node++) {
        const struct state_node *node_state = &state->node[node];
        const bool live = node_state->live || !node_state->started; /* all nodes start at time 0 */
        if ((command_kills(command->kind) && live) ||
            (command->kind == COMMAND_REVIVE &&
             (!live || node_state->stop_cause == STOP_SHUTDOWN)) ||
            (command->kind == COMMAND_PAUSE && live && !node_state->paused_by_command) ||
            (command->kind == COMMAND_RESUME && set_has(state_resumable(state), node)))
            affected = set_with(affected, node);
    }

    return set_intersect(affected, command->nodes);
}

/* Returns how long a line waits for the leader that its selectors need.  For the built-in election,
 * this allows for an old lease and its votes to expire, plus a pre-vote and an election (four trips
 * round the ring).  Other subjects use the wait timeout. */
static int64_t leader_deadline_us(const struct runner *self) {
    const struct timers *timers = &self->state->cluster.timers;
    if (!self->state->subject->has_known_rules)
        return self->start_us + self->state->wait_timeout_us;

    return self->start_us + timers->lease_us + timers->vote_timeout_us +
           timers->pre_vote_interval_us + 4 * timers->round_us;
}

/* Returns true for a fault whose selectors, such as `next`, match only nodes that are down, which
 * would make later expectations vacuous.  `all` and named nodes may be down on purpose. */
static bool targets_only_down_nodes(const struct runner *self, const struct command *command) {
    const uint16_t selectors = runner_statement(self)->selectors.selectors[0];
    return command_has_trait(command, NEEDS_LIVE_NODE) &&
           (selectors & ~(1u << SELECTOR_ALL)) != 0 &&
           set_is_empty(set_intersect(command->nodes, state_live(self->state)));
}

/* Submits the commands in *out, and records which events will confirm them.  Always returns
 * true. */
static bool await_effect(struct runner *self, int64_t now_us, struct runner_action *out) {
    const struct state *state = self->state;
    const struct subject_scenario *hooks = subject_scenario_of(state->subject);
    out->kind = RUNNER_SUBMIT;
    self->stage = STAGE_EFFECT;
    self->start_us = now_us;
    self->pending_commands = out->command_count;
    /* All commands of a line have the same kind.  Only link commands come in groups, and those
     * await no node, so the first is representative. */
    self->submitted = out->commands[0];
    self->responding_nodes = hooks->responding_nodes != NULL
                                 ? hooks->responding_nodes(&self->submitted, state)
                                 : SET_EMPTY;
    self->awaited_nodes =
        set_union(self->responding_nodes, affected_nodes(&self->submitted, state));
    self->watch.rejected_writes = state->rejected_writes;
    return true;
}

/* Sets *out to the commands of the current line.  If they need a leader and there is none, waits as
 * long as an election may take, and then fails. */
static bool submit(struct runner *self, int64_t now_us, struct runner_action *out) {
    const struct state *state = self->state;
    const uint8_t leader = anchor_leader(&self->watch.anchor, state, now_us);
    update_anchor(self, leader);
    out->command_count = commands_of(self, leader, out->commands);
    if (out->command_count == 0) {
        const int64_t end_us = leader_deadline_us(self);
        self->stage = STAGE_LEADER;
        /* Once there is a leader, neither a store nor a minority will appear. */
        const bool is_missing = leader != NODE_NONE && state_is_ready(state) &&
                                (statement_lacks_store(runner_statement(self), state) ||
                                 has_empty_minority(self, leader));
        if (now_us <= end_us && !is_wait_futile(self) && !is_missing)
            return wait_until(end_us + 1, out);

        const char *no_store =
            selectors_missing_store_reason(&runner_statement(self)->selectors, state);
        (void)report_result(self, false, now_us, time_min(now_us, end_us), out);
        if (no_store != NULL)
            add_reason(out, no_store);
        else if (leader != NODE_NONE && has_empty_minority(self, leader))
            add_reason(out, "its selectors match no node" NO_MINORITY_HINT);
        else if (leader != NODE_NONE)
            add_reason(out, "its selectors match no node or link");
        return true;
    }

    if (targets_only_down_nodes(self, &out->commands[0])) {
        const struct node_set targets = out->commands[0].nodes;
        (void)report_result(self, false, now_us, now_us, out);
        add_reason(out,
                   text_temp("it affects no node: %s %s already down", short_names(targets).data,
                             set_count(targets) == 1 ? "is" : "are"));
        return true;
    }

    struct text reason = text_local(EVENT_TEXT_BYTES);
    if (command_lacks_backup(&out->commands[0], self->state->backed_up, &reason)) {
        (void)report_result(self, false, now_us, now_us, out);
        add_reason(out, reason.data);
        return true;
    }

    return await_effect(self, now_us, out);
}

/* Submits the next command of a `repair`, or starts watching for `ready` after the last. */
static bool advance_repair(struct runner *self, int64_t now_us, struct runner_action *out) {
    out->command_count = 1;
    if (repair_next_command(self->state, &self->repair_step, out->commands))
        return await_effect(self, now_us, out);

    self->start_us = now_us;
    return begin_watch(self, now_us, out);
}

/* Advances an `ask`, a `wait key` or a question, once the user has acted or pressed a key. */
static bool await_user(struct runner *self, int64_t now_us, struct runner_action *out) {
    const bool done = self->satisfied_us != TIME_NEVER;
    if (!done && !self->is_key_pressed)
        return wait_until(TIME_NEVER, out);

    self->is_page_read = true;
    /* Keep the page open after an `ask`, so that the user can watch its effects. */
    self->keeps_page_open = self->stage == STAGE_ASK;
    if (self->stage == STAGE_ASK && !done)
        return submit(self, now_us, out); /* the user pressed Enter to have it executed */

    if (self->stage == STAGE_CHOICE)
        self->line_index +=
            scenario_count_choices(self->lines, self->line_count, self->line_index) - 1;

    return next_line(self, now_us);
}

/* Starts the current line.  In non-interactive mode, an `ask` is executed, and `riddle` lines, keys
 * and questions are skipped. */
static bool begin_line(struct runner *self, int64_t now_us, struct runner_action *out) {
    const struct statement *statement = runner_statement(self);
    self->start_us = now_us;
    self->satisfied_us = TIME_NEVER;
    self->is_key_pressed = false;

    switch (statement->kind) {
    case STATEMENT_COMMAND:
        return submit(self, now_us, out);
    case STATEMENT_REPAIR:
        self->repair_step = 0;
        return advance_repair(self, now_us, out);
    case STATEMENT_WAIT:
        return begin_watch(self, now_us, out);
    case STATEMENT_RIDDLE:
        if (self->is_interactive)
            return begin_watch(self, now_us, out);
        break;
    case STATEMENT_EXPECT:
        /* `never leader` gets its own runner, so that later lines run concurrently.  The caller
         * creates that runner, with `in_background` set, for the line in out->background. */
        if (self->in_background || !condition_has_flag(&statement->condition, IS_INVARIANT))
            return begin_watch(self, now_us, out);
        out->kind = RUNNER_BACKGROUND;
        out->background = &self->lines[self->line_index];
        (void)next_line(self, now_us);
        return true;
    case STATEMENT_ASK:
        if (!self->is_interactive)
            return submit(self, now_us, out);
        self->stage = STAGE_ASK;
        self->ask_leader = NODE_NONE;
        /* Resolve `leader`, and skip an `ask` whose effect is already in place. */
        runner_handle_time(self, now_us);
        if (user_has_acted(self, NULL))
            break;
        self->watch.rejected_writes = self->state->rejected_writes;
        return wait_until(TIME_NEVER, out);
    case STATEMENT_SAY:
        self->page = self->line_index;
        self->page_lines =
            scenario_count_page_lines(self->lines, self->line_count, self->line_index);
        self->line_index += self->page_lines - 1;
        self->is_page_read = false;
        self->keeps_page_open = false;
        memset(&self->this_page, 0, sizeof self->this_page);
        break;
    case STATEMENT_CHOICE:
        self->first_choice = self->line_index;
        self->user_choice = 0;
        [[fallthrough]];
    case STATEMENT_KEY:
        self->stage = statement->kind == STATEMENT_KEY ? STAGE_KEY : STAGE_CHOICE;
        if (!self->is_interactive)
            self->satisfied_us = now_us;
        return await_user(self, now_us, out);
    case STATEMENT_ANSWER: {
        const char *correct =
            self->lines[self->first_choice + statement->correct_choice - 1].statement.text;
        if (self->user_choice == statement->correct_choice)
            set_page_note(self, false, "✓ you were right: ", correct);
        else if (self->user_choice == 0)
            set_page_note(self, false, "the answer: ", correct);
        else
            set_page_note(self, true, "✗ no; the answer: ", correct);
        self->keeps_page_open = true;
        break;
    }
    case STATEMENT_STOP_CLOCK:
        /* The dashboard reads these flags to stop or slow down its clock. */
        self->this_page.pauses_clock = true;
        self->keeps_page_open = true;
        break;
    case STATEMENT_SLOW:
        self->this_page.slow_factor = statement->slow_factor;
        break;
    case STATEMENT_HIDE:
    case STATEMENT_END:
    case STATEMENT_KIND_COUNT:
        break;
    }

    return next_line(self, now_us);
}

static bool is_immediate(const struct scenario_line *line) {
    return line->is_relative && line->time.amount == 0;
}

/* Returns true if the next line replaces the displayed text. */
static bool page_ends(const struct runner *self) {
    return self->line_index == self->line_count || runner_statement(self)->kind == STATEMENT_SAY ||
           runner_statement(self)->kind == STATEMENT_END;
}

bool runner_awaits_page_turn(const struct runner *self) {
    if (self->stage != STAGE_NEXT || !self->is_interactive || self->page_lines == 0)
        return false;
    if (page_ends(self))
        return !self->is_page_read || self->keeps_page_open;

    /* Lines that are shown below the page may begin while it is still being read. */
    const enum statement_kind kind = runner_statement(self)->kind;
    const bool shown_below =
        kind == STATEMENT_STOP_CLOCK || kind == STATEMENT_SLOW || kind == STATEMENT_HIDE ||
        (kind != STATEMENT_COMMAND && is_immediate(&self->lines[self->line_index]));
    return !self->is_page_read && !shown_below;
}

/* Starts the current line once the page is turned and the line is due.  Lines marked `built-in` are
 * skipped for other subjects. */
static bool await_line(struct runner *self, int64_t now_us, struct runner_action *out) {
    const struct cluster_config *cluster = &self->state->cluster;
    if (runner_awaits_page_turn(self))
        return wait_until(TIME_NEVER, out);
    if (self->is_page_turned)
        self->done_us = now_us; /* reading time does not count as scenario time */
    self->is_page_turned = false;

    if (self->line_index == self->line_count) {
        out->kind = RUNNER_DONE;
        return true;
    }

    if (self->lines[self->line_index].is_built_in_only && !self->state->subject->has_known_rules) {
        /* The delay lets a fault take effect; real processes need a failover time to notice it. */
        if (self->state->subject->runs_in_real_time &&
            !is_immediate(&self->lines[self->line_index])) {
            const int64_t resume_us = runner_due_us(self) + cluster->timers.vote_timeout_us;
            if (now_us < resume_us)
                return wait_until(resume_us, out);
            self->done_us = now_us;
        }

        return next_line(self, self->done_us);
    }

    if (now_us >= runner_due_us(self))
        return begin_line(self, now_us, out);

    /* Let the user see what happens during the delay before the last page closes. */
    self->keeps_page_open |= !page_ends(self) && is_last_page(self);
    return wait_until(runner_due_us(self), out);
}

void runner_next(struct runner *self, int64_t now_us, struct runner_action *out) {
    bool has_action = false;
    if (!state_is_ready(self->state) || is_suspended(self))
        has_action = wait_until(TIME_NEVER, out);

    while (!has_action) {
        switch (self->stage) {
        case STAGE_NEXT:
            has_action = await_line(self, now_us, out);
            break;
        case STAGE_LEADER:
            has_action = submit(self, now_us, out);
            break;
        case STAGE_WATCH:
            has_action = advance_watch(self, now_us, out);
            break;
        case STAGE_ASK:
        case STAGE_CHOICE:
        case STAGE_KEY:
            has_action = await_user(self, now_us, out);
            break;
        case STAGE_EFFECT:
            if (self->pending_commands > 0 || !set_is_empty(self->awaited_nodes))
                has_action = wait_until(TIME_NEVER, out);
            else if (runner_statement(self)->kind == STATEMENT_REPAIR)
                has_action = advance_repair(self, now_us, out);
            else
                has_action = next_line(self, now_us);
        }
    }
}

int runner_pending_expectations(const struct runner *self) {
    if (self->line_count == 0)
        return 0;
    return scenario_count_expectations(self->lines + self->line_index,
                                       self->line_count - self->line_index, self->state->subject,
                                       self->state->cluster.node_count);
}

const char *runner_next_text(struct runner *self) {
    while (self->lines_printed < self->line_index) {
        const struct statement *statement = &self->lines[self->lines_printed++].statement;
        if (statement->kind == STATEMENT_SAY)
            return statement->text;
    }
    return NULL;
}

/* ---- describing waits ---- */

bool runner_describe_wait(const struct runner *self, int64_t now_us, int64_t *since_us,
                          int64_t *until_us, struct text *out) {
    if (self->line_index >= self->line_count || runner_awaits_page_turn(self))
        return false;

    struct text written = text_local(EVENT_TEXT_BYTES), statement = text_local(EVENT_TEXT_BYTES);
    statement_print(runner_statement(self), &written);
    event_append_statement(written.data, &self->state->cluster.timers, &statement);
    *since_us = self->start_us;
    *until_us = TIME_NEVER;

    switch (self->stage) {
    case STAGE_NEXT:
        *since_us = self->done_us;
        *until_us = runner_due_us(self);
        if (self->lines[self->line_index].is_built_in_only &&
            self->state->subject->runs_in_real_time)
            *until_us += self->state->cluster.timers.vote_timeout_us; /* see await_line() */
        if (runner_statement(self)->kind == STATEMENT_END)
            text_append(out, "the end of the scenario");
        else
            text_appendf(out, "the scenario's next line, `%s`", statement.data);
        return true;
    case STAGE_LEADER:
        *until_us = leader_deadline_us(self);
        text_appendf(out, "a leader, which `%s` needs", statement.data);
        return true;
    case STAGE_EFFECT:
        text_appendf(out, "`%s` to take effect", statement.data);
        return true;
    case STAGE_WATCH:
        if (deadline_us(self) < TIME_NEVER - 1)
            *until_us = deadline_us(self);
        text_appendf(out, "`%s`", statement.data);
        condition_explain(&runner_statement(self)->condition, &self->watch, false, self->state,
                          now_us, out);
        return true;
    case STAGE_ASK:
    case STAGE_KEY:
    case STAGE_CHOICE:
        break;
    }

    return false;
}

enum runner_wait_limit runner_wait_limit(const struct runner *self) {
    if (self->stage == STAGE_LEADER)
        return LIMIT_WAIT_TIMEOUT;
    if (self->stage != STAGE_WATCH || runner_statement(self)->condition.is_sustained)
        return LIMIT_FIXED;

    const struct condition *condition = &runner_statement(self)->condition;
    if (!statement_is_expectation(runner_statement(self)) ||
        (condition->has_default_duration && !condition->has_within))
        return LIMIT_WAIT_TIMEOUT;
    if (condition->kind == CONDITION_OUTAGE)
        return LIMIT_FIXED;

    return condition_duration_us(condition, self->state) > self->state->wait_timeout_us
               ? LIMIT_LONG_WITHIN
               : LIMIT_WITHIN;
}

/* ---- interactive mode ---- */

bool runner_handle_key(struct runner *self, const char *name) {
    const bool enter = text_equal(name, "Enter");
    const int digit = name[0] - '0';
    if (self->is_interrupted)
        return false;

    switch (self->stage) {
    case STAGE_NEXT:
        if (!enter || !runner_awaits_page_turn(self))
            return false;
        self->is_page_turned = true;
        self->is_page_read = true;
        self->keeps_page_open = false;
        return true;
    case STAGE_WATCH:
        if (!enter || statement_is_expectation(runner_statement(self)))
            return false;
        self->is_key_pressed = true;
        self->is_page_read = true;
        break;
    case STAGE_ASK:
        self->is_key_pressed = enter;
        break;
    case STAGE_KEY:
        self->is_key_pressed = enter || text_equal(name, runner_statement(self)->text);
        break;
    case STAGE_CHOICE:
        self->is_key_pressed =
            digit >= 1 &&
            digit <= scenario_count_choices(self->lines, self->line_count, self->line_index);
        if (self->is_key_pressed)
            self->user_choice = digit;
        self->is_key_pressed |= enter;
        break;
    default:
        return false;
    }

    return self->is_key_pressed;
}

int runner_requested_commands(const struct runner *self,
                              struct command out[STATEMENT_COMMANDS_MAX]) {
    return self->stage == STAGE_ASK ? commands_of(self, self->ask_leader, out) : 0;
}

bool runner_allows(const struct runner *self, const struct command *command) {
    if (!command_disturbs(command))
        return true;
    if (self->stage == STAGE_WATCH)
        return runner_statement(self)->kind == STATEMENT_WAIT;

    struct command requested[STATEMENT_COMMANDS_MAX];
    const int count = runner_requested_commands(self, requested);

    /* The cut links after the user's command, and after the requested commands. */
    struct cuts actual = self->state->cuts, expected = actual;

    for (int i = 0; i < count; i++) {
        struct command part = requested[i]; /* the request, restricted to the user's nodes */
        part.nodes = set_intersect(part.nodes, command->nodes);
        /* Other than for cuts, the command must be the requested one, for a subset of its nodes. */
        if (!cuts_apply(&expected, &requested[i]) && commands_equal(&part, command))
            return true;
    }

    if (count == 0 || !cuts_apply(&expected, &requested[0]) || !cuts_apply(&actual, command))
        return false;

    /* The command may change only links that the `ask` would change. */
    for (uint8_t i = 0; i < actual.node_count; i++) {
        const unsigned now = self->state->cuts.blocked[i].bits;
        if (((actual.blocked[i].bits ^ now) & ~(expected.blocked[i].bits ^ now)) != 0)
            return false;
    }

    return true;
}
