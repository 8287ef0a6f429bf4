/* Collects the problem lines of the current phase, and keeps them if a check fails. */
#include "systems/subject/trace/log_quotes.h"

#include <stddef.h>
#include <string.h>

#include "core/base/hash.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/failure_context.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/system_state.h"

const char *const match_class_names[MATCH_CLASS_COUNT] = {
    "none",  "event",    "routine",     "unreachable", "symptom", "routine-if-faulty",
    "cause", "obstacle", "data-dropped"
};

static bool keys_have(const struct quote_keys *self, uint32_t key) {
    for (int i = 0; i < self->count; i++) {
        if (self->key[i] == key)
            return true;
    }

    return false;
}

static void keys_add(struct quote_keys *self, uint32_t key) {
    if (self->count < QUOTE_KEYS_MAX && !keys_have(self, key))
        self->key[self->count++] = key;
}

static uint32_t saturated_sum(uint32_t a, uint32_t b) {
    return a <= UINT32_MAX - b ? a + b : UINT32_MAX;
}

/* Returns true if `a` is more likely than `b` to be relevant to a failure. */
static bool outranks(const struct log_quote *a, const struct log_quote *b) {
    if (a->class != b->class)
        return a->class > b->class;
    if (a->was_in_startup != b->was_in_startup)
        return b->was_in_startup;
    return (uint64_t)a->count + a->pending_count > (uint64_t)b->count + b->pending_count;
}

static bool is_same_problem(const struct log_quote *a, const struct log_quote *b) {
    return text_equal(a->rules, b->rules) && text_equal(a->problem, b->problem);
}

/* ---- events ---- */

/* Returns true if the injected faults explain the line even in a healthy cluster. */
static bool is_expected(const struct system_state *system, const struct event *event) {
    const struct log_quotes *self = &system->quotes;
    const struct node_set faulty = system->failure.faulty;
    const struct system_event *line = system_event(event);
    if (line->match_class == MATCH_ROUTINE)
        return self->phase == QUOTES_FAULTS;
    if (line->match_class == MATCH_ROUTINE_IF_FAULTY)
        return set_has(faulty, event->node);
    if (line->match_class != MATCH_UNREACHABLE)
        return false;
    if (self->had_link_fault || set_has(faulty, event->node))
        return true;
    return line->peer < NODES_MAX ? set_has(faulty, line->peer) : !set_is_empty(faulty);
}

/* Inserts a quote.  If the table is full, replaces the least relevant quote whose problem appears
 * twice.  If there is none, replaces the least relevant quote that belongs to no failure, unless
 * its class is higher than that of `quote`. */
static void insert(struct log_quotes *self, const struct log_quote *quote) {
    if (self->count < QUOTES_STORED_MAX) {
        self->quote[self->count++] = *quote;
        return;
    }

    struct log_quote *least = NULL, *redundant = NULL;
    for (struct log_quote *a = self->quote; a < self->quote + self->count; a++) {
        if (a->count == 0 && (least == NULL || outranks(least, a)))
            least = a;
        for (const struct log_quote *b = self->quote; b < self->quote + self->count; b++) {
            if (a != b && is_same_problem(a, b) && !outranks(a, b) && a->count <= b->count &&
                (redundant == NULL || !outranks(a, redundant)))
                redundant = a;
        }
    }

    if (redundant != NULL)
        *redundant = *quote;
    else if (least != NULL && quote->class >= least->class)
        *least = *quote;
}

static struct log_quote quote_of(const struct log_quotes *self, const struct event *event) {
    const struct system_event *line = system_event(event);
    struct log_quote quote = { .first_us = event->t_us,
                               .key = line->line_key,
                               .pending_count = line->line_count,
                               .min_count = line->min_lines,
                               .node = event->node,
                               .class = line->match_class,
                               .was_in_startup = keys_have(&self->startup_keys, line->line_key) };
    text_copy(quote.rules, sizeof quote.rules, event->custom_name);
    text_copy(quote.problem, sizeof quote.problem, logged_line(event)->problem);
    text_copy(quote.text, sizeof quote.text, logged_line(event)->text);
    return quote;
}

static void add_line(struct log_quotes *self, const struct event *event) {
    const struct system_event *line = system_event(event);
    for (struct log_quote *known = self->quote; known < self->quote + self->count; known++) {
        if (known->key != line->line_key)
            continue;

        if (known->node != event->node)
            known->others = set_with(known->others, event->node);
        else
            known->pending_count = saturated_sum(known->pending_count, line->line_count);
        return;
    }

    const struct log_quote quote = quote_of(self, event);
    insert(self, &quote);
}

/* The line may be read before or after the check that the step-down makes fail. */
static void keep_step_down(struct log_quotes *self) {
    if (self->search.has_failed && self->step_down.count == 0)
        self->step_down = self->search.line;
}

static void track_step_down(struct log_quotes *self, const struct state *state,
                            const struct event *event) {
    struct step_down_search *search = &self->search;
    const struct node_set acting = state_system_availability(state)->leaders;
    const bool is_fault = event->kind == EVENT_COMMAND && command_is_fault(&event->command);

    /* A leader that has logged its reason may not have been polled since. */
    const bool has_leader = !set_is_empty(
        search->line.count > 0 && event->t_us < time_plus(search->line.first_us, US_PER_S)
            ? set_without(acting, search->line.node)
            : acting);
    if (event->kind == EVENT_READY || (is_fault && has_leader))
        *search = (struct step_down_search){};

    /* A node that restarts in its old role, beside its successor, is not the leader. */
    struct node_set leaders =
        set_union(acting, set_intersect(state_claimants(state), system_state(state)->system_nodes));
    if (set_count(leaders) > 1 && !system_state(state)->writes.is_multi_primary)
        leaders = set_minus(leaders, search->restarted);
    search->leaders = set_union(search->leaders, leaders);
    if (event->kind == EVENT_START && event->node < NODES_MAX) {
        search->leaders = set_without(search->leaders, event->node);
        search->restarted = set_with(search->restarted, event->node);
    }

    if (system_event_kind(event) != SYSTEM_EVENT_LOG || !system_event(event)->is_step_down_reason ||
        !set_has(search->leaders, event->node) || search->line.count > 0)
        return;

    search->line = quote_of(self, event);
    search->line.count = 1;
    keep_step_down(self);
}

static void on_line(struct system_state *system, const struct event *event) {
    struct log_quotes *self = &system->quotes;
    const struct system_event *line = system_event(event);
    if (line->match_class < MATCH_ROUTINE || is_expected(system, event) ||
        (self->phase == QUOTES_FAULTS && keys_have(&self->baseline_keys, line->line_key)))
        return;

    add_line(self, event);
    if (self->phase != QUOTES_FAULTS)
        keys_add(self->phase == QUOTES_STARTUP ? &self->startup_keys : &self->baseline_keys,
                 line->line_key);
}

static void add_last_line(struct last_line *lines, const struct event *event) {
    const char *text = logged_line(event)->text;
    int same = LAST_LINES_MAX - 1;
    while (same > 0 && hash_without_numbers(lines[same].text) != hash_without_numbers(text))
        same--;

    memmove(lines + same, lines + same + 1, (size_t)(LAST_LINES_MAX - 1 - same) * sizeof *lines);
    lines[LAST_LINES_MAX - 1].at_us = event->t_us;
    text_copy(lines[LAST_LINES_MAX - 1].text, sizeof lines->text, text);
}

static void on_server_exit(struct state *state, const struct event *event) {
    struct quoted_exit *last = &system_state(state)->quotes.exit[event->node];
    if (state_exit_is_expected(state, event))
        return;

    last->at_us = event->t_us;
    last->count++;
    last->status = system_event(event)->exit_status;
    text_copy(last->error, sizeof last->error, event->custom_text);
}

/* Discards the lines and exits of passed phases, except for servers that are still down. */
static void begin_phase(struct state *state, bool is_baseline) {
    struct log_quotes *self = &system_state(state)->quotes;
    self->phase = is_baseline ? QUOTES_BASELINE : QUOTES_FAULTS;
    self->has_checked = false;
    self->are_last_lines_final = self->has_failed;

    int kept = 0;
    for (int i = 0; i < self->count; i++) {
        self->quote[i].pending_count = 0;
        if (self->quote[i].count > 0)
            self->quote[kept++] = self->quote[i];
    }
    self->count = kept;

    const struct node_set down = set_union(health_exited_nodes(state), state_down(state));
    for (uint8_t node = 0; node < NODES_MAX && !self->has_failed; node++) {
        if (!set_has(down, node))
            self->exit[node].count = 0;
    }
}

void log_quotes_mark_failed(struct log_quotes *self) {
    self->has_failed = true;
    self->has_checked = true;
    self->search.has_failed = true;
    keep_step_down(self);
    for (struct log_quote *quote = self->quote; quote < self->quote + self->count; quote++) {
        quote->count = saturated_sum(quote->count, quote->pending_count);
        quote->pending_count = 0;
    }
}

/* Giving up after an undecided check is not a second failure. */
static bool is_failure(const struct log_quotes *self, const struct event *event) {
    if (event->kind == EVENT_COMMAND)
        return command_is_note(&event->command, NOTE_UNDECIDED) ||
               (command_is_note(&event->command, NOTE_GAVE_UP) && !self->has_failed);
    return (event->kind == EVENT_EXPECT && !event->met) ||
           (event->kind == EVENT_VIOLATION && !event->expected);
}

void log_quotes_handle_event(struct state *state, const struct event *event) {
    struct log_quotes *self = &system_state(state)->quotes;
    const enum system_event_kind kind = system_event_kind(event);
    const bool is_of_node = event->node < state->cluster.node_count;
    self->had_link_fault |=
        self->phase == QUOTES_FAULTS &&
        (cuts_any(&state->cuts) || state->link_faults != 0 || !set_is_empty(state->obstructed));
    failure_context_handle_event(state, event, is_failure(self, event));
    track_step_down(self, state, event);

    if (kind == SYSTEM_EVENT_LOG && is_of_node) {
        on_line(system_state(state), event);
        if (system_state(state)->has_roles_by_work && !self->are_last_lines_final &&
            set_has(state_instances(state), event->node))
            add_last_line(self->last_line[event->node], event);
    } else if (kind == SYSTEM_EVENT_SERVER_EXIT && is_of_node) {
        on_server_exit(state, event);
    } else if (is_failure(self, event)) {
        log_quotes_mark_failed(self);
    } else if (event->kind == EVENT_EXPECT) {
        self->has_checked = true;
    } else if (event->kind == EVENT_READY) {
        begin_phase(state, self->phase == QUOTES_STARTUP);
    } else if (event->kind == EVENT_COMMAND && command_disturbs(&event->command) &&
               (self->has_checked || self->phase != QUOTES_FAULTS)) {
        begin_phase(state, false);
    }
}

/* ---- queries ---- */

int log_quotes_select(const struct log_quotes *self, int limit, bool has_lost_writes,
                      const struct log_quote *out[QUOTES_SHOWN_MAX]) {
    int count = 0;
    for (; count < limit; count++) {
        const struct log_quote *best = NULL;
        for (const struct log_quote *next = self->quote; next < self->quote + self->count; next++) {
            bool is_new = next->count > 0 && next->count >= next->min_count &&
                          (has_lost_writes || next->class != MATCH_DATA_DROPPED) &&
                          (self->step_down.count == 0 || !is_same_problem(&self->step_down, next));
            for (int i = 0; i < count; i++)
                is_new &= !is_same_problem(out[i], next);
            if (is_new && (best == NULL || outranks(next, best)))
                best = next;
        }

        if (best == NULL)
            break;

        int at = count;
        for (; at > 0 && out[at - 1]->first_us > best->first_us; at--)
            out[at] = out[at - 1];
        out[at] = best;
    }

    return count;
}

void log_quotes_describe_event(const struct event *event, struct text *out) {
    const uint32_t count = system_event(event)->line_count;
    text_appendf(out, "%s logs: %s", node_name(event->node), logged_line(event)->text);
    if (count > 1)
        text_appendf(out, " (%s times)", short_count(count).data);
}
