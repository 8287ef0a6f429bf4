/* Validates batches, and drives their runners. */
#include "core/scenario/batch.h"

#include <string.h>

#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/condition.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"

/* ---- validation ---- */

/* Returns the number of a line that describes the run instead of acting on it, or 0. */
static uint32_t find_header_line(const struct scenario *scenario) {
    for (enum setting setting = 0; setting < settings_count(); setting++) {
        if (scenario->settings.line[setting] > 0)
            return scenario->settings.line[setting];
    }

    for (enum requirement i = 0; i < REQUIREMENT_COUNT; i++) {
        if (scenario->requires_line[i] > 0)
            return scenario->requires_line[i];
    }

    if (scenario->extra_count > 0)
        return scenario->extras[0].line;
    if (scenario->intended_for[0] != '\0')
        return 1;
    return scenario->needs_line;
}

/* Returns why a batch cannot contain the line, or NULL. */
static const char *rejection_reason(const struct scenario_line *line, bool is_read_only) {
    const struct statement *statement = &line->statement;
    const bool disturbs =
        statement->kind == STATEMENT_REPAIR ||
        (statement->kind == STATEMENT_COMMAND && command_disturbs(&statement->command));

    if (!line->is_relative)
        return "the cluster is already running, so a time must be relative, such as +1s";
    if (statement->kind == STATEMENT_END)
        return "`end` works only in a scenario";
    if (statement->kind != STATEMENT_COMMAND && statement->kind != STATEMENT_WAIT &&
        !statement_is_expectation(statement))
        return "the statements of lessons work only in a scenario";
    if (condition_is_endless(&statement->condition))
        return "add `for` and a duration, since this would otherwise wait until the run ends";
    if (disturbs && is_read_only)
        return "the cluster was started with --readonly, and cannot be changed";
    return NULL;
}

bool batch_validate(const struct scenario *scenario, const struct trace_header *header,
                    bool is_read_only, struct statement_error *error) {
    error->line = find_header_line(scenario);
    if (error->line > 0)
        return statement_fail(error, 1, "settings cannot be changed in a running cluster");

    int invariant_count = 0;
    for (const struct scenario_line *line = scenario->line; line < scenario->line + scenario->count;
         line++) {
        const char *reason = rejection_reason(line, is_read_only);
        invariant_count += scenario_line_applies(line, header->cluster.node_count) &&
                           condition_has_flag(&line->statement.condition, IS_INVARIANT);
        error->line = line->line;
        if (reason != NULL)
            return statement_fail(error, line->column, "%s", reason);
        if (invariant_count > BATCH_INVARIANTS_MAX)
            return statement_fail(error, line->column, "at most %d `expect never leader` at once",
                                  BATCH_INVARIANTS_MAX);
    }

    return scenario_validate(scenario, header, error, 1) == 0;
}

bool batch_check_store(const struct scenario *scenario, const struct state *state,
                       struct statement_error *error) {
    for (const struct scenario_line *line = scenario->line; line < scenario->line + scenario->count;
         line++) {
        error->line = line->line;
        if (statement_lacks_store(&line->statement, state))
            return statement_fail(error, line->column, NO_STORE_ROLE);
    }

    return true;
}

/* ---- execution ---- */

void batch_start(struct batch *self, const struct scenario_line *lines, int count,
                 struct runner *context, int64_t now_us) {
    *self = (struct batch){ .context = context, .runner_count = 1 };
    runner_start(&self->runners[0], lines, count, context->state, now_us);
    self->runners[0].watch = context->watch;
}

void batch_handle_time(struct batch *self, int64_t now_us) {
    for (int i = 0; i < self->runner_count; i++)
        runner_handle_time(&self->runners[i], now_us);
}

void batch_handle_event(struct batch *self, const struct event *event) {
    for (int i = 0; i < self->runner_count; i++)
        runner_handle_event(&self->runners[i], event);
}

/* Returns the nodes that a command names.  A link command that names no link affects all. */
static struct node_set nodes_of(const struct command *command, uint8_t node_count) {
    if (command_affects_links(command))
        return command->from == NODE_NONE ? set_all(node_count)
                                          : set_with(set_of(command->from), command->to);

    struct node_set nodes = command->nodes;
    for (uint8_t i = 0; i < command->group_count; i++)
        nodes = set_union(nodes, command->group[i]);
    return nodes;
}

/* Records the commands, and passes the anchor that they may have moved on to later batches. */
static void on_submit(struct batch *self, const struct runner *runner,
                      const struct runner_action *action) {
    const uint8_t node_count = runner->state->cluster.node_count;
    for (int i = 0; i < action->command_count && command_disturbs(&action->commands[i]); i++) {
        const size_t length = strlen(self->commands);
        struct text line = text_local(EVENT_TEXT_BYTES);
        command_print(&action->commands[i], &line);
        text_append_char(&line, '\n');
        if (self->unlisted_count == 0 && length + line.length < sizeof self->commands)
            text_copy(self->commands + length, sizeof self->commands - length, line.data);
        else
            self->unlisted_count++;

        self->affected_nodes =
            set_union(self->affected_nodes, nodes_of(&action->commands[i], node_count));
        self->context->watch.anchor = runner->watch.anchor;
    }
}

/* Passes on what the expectation has consumed, such as outages.  The context's anchor is newer than
 * this batch's if another batch has injected a fault meanwhile. */
static void on_result(struct batch *self, const struct runner *runner,
                      const struct runner_action *action) {
    struct condition_watch *shared = &self->context->watch;
    const struct anchor anchor = shared->anchor;
    if (runner == &self->runners[0])
        *shared = runner->watch;
    if (!set_is_empty(anchor.node))
        shared->anchor = anchor;

    struct text failure = text_init(self->failure, sizeof self->failure);
    if (!action->is_met)
        event_append_statement(action->text, &runner->state->cluster.timers, &failure);
}

/* Like runner_next(), but fails the batch if the runner's command does not take effect in time. */
static void advance_runner(struct batch *self, struct runner *runner, int64_t now_us,
                           int64_t effect_timeout_us, struct runner_action *out) {
    runner_next(runner, now_us, out);
    if (out->kind != RUNNER_WAIT || runner->stage != STAGE_EFFECT)
        return;

    out->until_us = time_plus(runner->start_us, effect_timeout_us);
    if (now_us < out->until_us)
        return;

    struct text failure = text_init(self->failure, sizeof self->failure);
    command_print(&runner->submitted, &failure);
    text_appendf(&failure, " (it had no effect within %s)", short_seconds(effect_timeout_us).data);
}

void batch_next(struct batch *self, int64_t now_us, int64_t effect_timeout_us,
                struct runner_action *out) {
    int64_t until_us = TIME_NEVER;
    bool is_running = false;

    for (int i = 0; i < self->runner_count && self->failure[0] == '\0';) {
        struct runner *runner = &self->runners[i];
        advance_runner(self, runner, now_us, effect_timeout_us, out);
        switch (out->kind) {
        case RUNNER_SUBMIT:
            on_submit(self, runner, out);
            return;
        case RUNNER_EXPECT:
            on_result(self, runner, out);
            out->line = 0;
            return;
        case RUNNER_BACKGROUND:
            runner_start_background(&self->runners[self->runner_count],
                                    &self->invariants[self->runner_count - 1], out->background,
                                    runner, now_us);
            self->runner_count++;
            continue;
        case RUNNER_WAIT:
            until_us = time_min(until_us, out->until_us);
            is_running = true;
            break;
        case RUNNER_DONE:
            break;
        }

        i++;
    }

    out->kind = is_running && self->failure[0] == '\0' ? RUNNER_WAIT : RUNNER_DONE;
    out->until_us = until_us;
}
