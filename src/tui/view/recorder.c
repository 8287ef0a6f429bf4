#include "tui/view/recorder.h"

#include <string.h>

#include "io.h"
#include "scenario.h"

static struct recorded *add_row(struct recorder *self, int64_t t_us) {
    if (self->count == RECORDED_MAX) {
        self->cut = true;
        return NULL;
    }
    struct recorded *row = &self->row[self->count++];
    memset(row, 0, sizeof *row);
    row->t_us = t_us;
    return row;
}

/* L1's bound, and what the active list may take on top: a node that joins waits
 * P+H+R, and it changes by one node at a time. */
static int64_t patience_us(const struct elect_config *elect) {
    const struct timers *timers = &elect->timers;
    int64_t us = elect->system ? 20 * timers->promise_us : timers_recovery_us(timers);
    if (elect->policy == QUORUM_ACTIVE) {
        us += timers_join_us(timers) + elect->nodes * timers_hold_off_us(timers);
    }
    return (us / US_PER_S + 1) * US_PER_S;
}

static void add_seen(struct recorder *self, const struct view *after, const char *what,
                     const char *name) {
    struct recorded *row = add_row(self, after->state->now_us);
    if (row == NULL) return;
    row->expects = row->met = row->seen = true;
    struct text text = text_in(row->text, sizeof row->text);
    text_addf(&text, "expect %s%s within ", what, name);
    text_add_duration(&text, patience_us(&after->state->elect));
}

/* Nothing was disturbed: for as long as a lease lasts nothing comes of it. */
static void add_stable(struct recorder *self, const struct view *after) {
    struct recorded *row = add_row(self, after->state->now_us);
    if (row == NULL) return;
    row->expects = row->met = row->seen = true;
    struct text text = text_in(row->text, sizeof row->text);
    text_add(&text, "expect stable for ");
    text_add_duration(&text, after->state->elect.timers.lease_us);
}

/* What the story tells anew. */
static void add_beats(struct recorder *self, const struct view *after) {
    const struct story *story = &after->story;
    int first = story->count;
    while (first > 0 && story->step[first - 1].first >= self->events) first--;
    for (int i = first; i < story->count; i++) {
        const struct story_step *beat = &story->step[i];
        if (beat->kind == STORY_LEAD) add_seen(self, after, "leader ", node_name(beat->node));
        if (beat->kind == STORY_REFUSED) add_seen(self, after, "write refused", "");
        /* without a quorum it may only have outlasted another leader */
        if (beat->kind == STORY_STILL_LEAD && after->header.elect.policy != QUORUM_NONE) {
            add_stable(self, after);
        }
        if (beat->kind == STORY_LAPSE && state_leader(after->state, beat->t_us) == NODE_NONE) {
            add_seen(self, after, "no leader", "");
        }
    }
}

uint32_t recorder_stir(uint32_t digest, int64_t value) {
    return (uint32_t)(((uint64_t)value + digest + 1) * UINT64_C(0x9E3779B97F4A7C15) >> 32);
}

void recorder_event(struct recorder *self, const struct event *event, const struct view *after) {
    if (!after->header.elect.system) add_beats(self, after); /* which may elect another next time */
    self->events = after->state->events;
    if (event->kind != EVENT_CLOCK) /* which tells of real time */
        self->digest = recorder_stir(recorder_stir(self->digest, event->t_us),
                                     (int64_t)event->kind * 256 + event->node);
    if (event->kind == EVENT_VIOLATION && event->property < PROPERTY_COUNT) {
        const uint32_t broken = self->broken;
        self->broken |= UINT32_C(1) << event->property;
        if (broken != self->broken && !event->expected)
            add_seen(self, after, "violation ", property_name((enum property)event->property));
    }
    const bool expects = event->kind == EVENT_EXPECT;
    if (event->kind != EVENT_COMMAND && !expects) return;
    struct recorded *row = add_row(self, event->t_us);
    if (row == NULL) return;
    row->expects = expects;
    row->met = expects && event->met;
    if (expects) {
        text_copy(row->text, sizeof row->text, event->text);
    } else {
        row->command = event->command;
    }
}

/* ---- taking the last fault back ------------------------------------------------------- */

/* How strong a fault of messages or clocks is; 0: `loss 0%` mends. */
static int64_t strength(const struct command *command) {
    switch ((int)command->kind) {
    case COMMAND_DELAY: return command->delay_us;
    case COMMAND_LOSS:
    case COMMAND_DUPLICATE:
    case COMMAND_REORDER: return command->ppm;
    case COMMAND_DRIFT: return command->drift_ppm;
    case COMMAND_DISK: return command->fails || command->hangs ? 1 : command->delay_us;
    default: return 0;
    }
}

/* Has a later command mended this fault of messages or clocks? */
static bool is_mended(const struct recorder *self, int fault, int end) {
    const struct command *was = &self->row[fault].command;
    for (int i = fault + 1; i < end; i++) {
        const struct command *is = &self->row[i].command;
        if (self->row[i].expects || is->kind != was->kind || strength(is) != 0) continue;
        const bool of_links = command_affects_links(was->kind);
        if (!of_links && set_is_empty(set_minus(was->who, is->who))) return true;
        if (of_links && (is->x == NODE_NONE || (is->x == was->x && is->y == was->y))) {
            return true;
        }
    }
    return false;
}

static int add(struct command *out, int count, enum command_kind kind) {
    ENSURE(count < RECORDER_REPAIRS_MAX);
    out[count] = (struct command){ .kind = kind, .x = NODE_NONE, .y = NODE_NONE };
    return count + 1;
}

static int add_who(struct command *out, enum command_kind kind, struct node_set who) {
    if (set_is_empty(who)) return 0;
    (void)add(out, 0, kind);
    out[0].who = who;
    return 1;
}

/* Restore the links that this fault has cut. */
static int heal(const struct recorder *self, int fault, const struct state *state,
                struct command *out) {
    struct cuts before;
    int count = 0;
    cuts_init(&before, state->elect.nodes);
    for (int i = 0; i < fault; i++) {
        if (!self->row[i].expects) (void)cuts_command(&before, &self->row[i].command);
    }
    if (!cuts_any(&before)) return cuts_any(&state->cuts) ? add(out, 0, COMMAND_HEAL) : 0;
    for (uint8_t x = 0; x < state->elect.nodes; x++) {
        for (uint8_t y = (uint8_t)(x + 1); y < state->elect.nodes; y++) {
            const bool to = !cuts_reach(&state->cuts, x, y) && cuts_reach(&before, x, y);
            const bool back = !cuts_reach(&state->cuts, y, x) && cuts_reach(&before, y, x);
            if (!to && !back) continue;
            count = add(out, count, COMMAND_HEAL);
            out[count - 1].x = x;
            out[count - 1].y = y;
        }
    }
    return count;
}

static int repair(const struct recorder *self, int fault, int end, const struct state *state,
                  struct command *out) {
    const struct command *command = &self->row[fault].command;
    struct node_set down = SET_EMPTY, stalled = SET_EMPTY;
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (!state->node[i].live) down = set_with(down, i);
        else if (state->node[i].frozen) stalled = set_with(stalled, i);
    }
    switch (command->kind) {
    case COMMAND_SHUTDOWN:
    case COMMAND_KILL: return add_who(out, COMMAND_REVIVE, set_and(command->who, down));
    case COMMAND_STALL: return add_who(out, COMMAND_WAKE, set_and(command->who, stalled));
    case COMMAND_PARTITION:
    case COMMAND_ISOLATE:
    case COMMAND_CUT: return heal(self, fault, state, out);
    case COMMAND_DELAY:
    case COMMAND_LOSS:
    case COMMAND_DUPLICATE:
    case COMMAND_REORDER:
    case COMMAND_DRIFT:
    case COMMAND_DISK:
        if (strength(command) == 0 || is_mended(self, fault, end)) return 0;
        out[0] = *command;
        out[0].delay_us = 0;
        out[0].ppm = 0;
        out[0].drift_ppm = 0;
        out[0].fails = out[0].hangs = false;
        return 1;
    case COMMAND_REVIVE:
    case COMMAND_WAKE:
    case COMMAND_HEAL:
    case COMMAND_RESIGN:
    case COMMAND_TELL:
    case COMMAND_READ:
    case COMMAND_NOTE:
    case COMMAND_COUNT: return 0; /* no faults */
    }
    UNREACHABLE();
}

int recorder_repair(const struct recorder *self, const struct state *state, int64_t now_us,
                    int *fault, struct command out[RECORDER_REPAIRS_MAX]) {
    int end = self->count, count = 0;
    while (end > 0 && self->row[end - 1].t_us > now_us) end--;
    for (*fault = end - 1; *fault >= 0; --*fault) {
        if (self->row[*fault].expects) continue;
        count = repair(self, *fault, end, state, out);
        if (count > 0) break;
    }
    return count;
}

/* ---- the scenario ----------------------------------------------------------------------- */

static void write_header(FILE *out, const struct trace_header *header, const char *name) {
    struct settings settings;
    settings_of_run(header, &settings);
    text_copy(settings.name, sizeof settings.name, name);
    settings.given |= 1u << SETTING_NAME;
    struct text lines = text_local(1200);
    settings_print(&settings, &lines);
    ENSURE(!lines.cut);
    print(out, "# Recorded in the dashboard of %s", header->program);
    if (header->scenario[0] != '\0') print(out, ", which played %s", header->scenario);
    print(out, ".\n# Play it again: ringleader run FILE%s%s\n",
          header->elect.programs ? " -- " : "", header->programs.command);
    print_lines(out, lines.at);
    fputs("\n", out);
}

/* Messages are lost or late, rules are broken, clocks lie, or `check` chose what comes next:
 * nothing is promised at row `end`. */
static bool is_nothing_promised(const struct recorder *self, const struct trace_header *header,
                                int end) {
    if (header->elect.broken.bits != 0 || header->engine == ENGINE_CHECK) return true;
    if (timers_broken(&header->elect.timers) != INEQUALITY_COUNT) return true;
    for (int i = 0; i < end; i++) {
        const struct recorded *row = &self->row[i];
        const int64_t force = row->expects ? 0 : strength(&row->command);
        const int64_t bound =
            row->command.kind == COMMAND_DRIFT ? header->elect.timers.drift_ppm : 0;
        if ((force > bound || -force > bound) && !is_mended(self, i, end)) return true;
    }
    return false;
}

/* What stands before an expectation that replaying may not meet; else "". */
static const char *doubt(const struct recorder *self, const struct trace_header *header, int end,
                         const struct cuts *cuts) {
    if (is_nothing_promised(self, header, end)) return "# not promised as things are: ";
    return cuts_are_clean(cuts) ? "" : "# hard to say: ";
}

/* What must come of it, if links are either whole or cut between groups. */
static void write_end(const struct recorder *self, const struct state *state,
                      const struct trace_header *header, FILE *out) {
    const struct node_set awake = state_awake(state);
    struct node_set group = SET_EMPTY;
    char expect[160];
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        const struct node_set mutual = set_and(cuts_mutual(&state->cuts, i), awake);
        if (set_has(awake, i) && set_count(mutual) > set_count(group)) group = mutual;
    }
    const bool can = !set_is_empty(group) && quorum_holds(header->elect.policy, state->elect.nodes,
                                                          state_live(state), group);
    const char *unsure = doubt(self, header, self->count, &state->cuts);
    /* without a quorum the next election may make two leaders of one term */
    if (header->elect.policy == QUORUM_NONE &&
        state_agreed(state, group, state->now_us) == NODE_NONE) {
        unsure = "# not promised as things are: ";
    }
    struct text text = text_in(expect, sizeof expect);
    text_add(&text, can ? "expect agreement " : "expect no leader ");
    if (can && !set_equal(group, awake)) {
        text_add(&text, "in ");
        text_add_set(&text, group, " ");
        text_add_char(&text, ' ');
    }
    text_add(&text, "within ");
    text_add_duration(&text, patience_us(&header->elect));
    print(out, "%s+0s %s\n", unsure, expect);
}

/* Was there as much time before the next command as the row expects to be quiet? */
static bool has_time(const struct recorder *self, int i, const struct elect_config *elect) {
    if (!text_starts(self->row[i].text, "expect stable")) return true;
    const int64_t until_us = self->row[i].t_us + elect->timers.lease_us;
    while (++i < self->count && self->row[i].expects) continue;
    return i == self->count || self->row[i].t_us > until_us;
}

/* An expectation stands where it was decided: it holds there, unless it is about what comes.  A
 * trace may give any text for one. */
static const char *comment(const struct recorded *row) {
    struct statement statement;
    struct statement_error error;
    if (!row->expects) return "";
    if (!row->met) return "# not met: ";
    if (!statement_parse(row->text, strlen(row->text), NODES_MAX, &statement, &error) ||
        statement.kind != STATEMENT_EXPECT)
        return "# no expectation: ";
    return statement.condition.lasting ? "# met: " : "";
}

/* begun_us: when a scenario would have begun */
static void write_row(const struct recorded *row, int64_t begun_us, FILE *out) {
    const int64_t t_us = row->t_us > begun_us ? row->t_us - begun_us : 0;
    struct text text = text_local(500);
    text_add_duration(&text, t_us / US_PER_MS * US_PER_MS); /* fine enough, short to read */
    text_add_char(&text, ' ');
    if (row->expects) text_add(&text, row->text);
    else command_print(&row->command, &text);
    ENSURE(!text.cut);
    print(out, "%s%s\n", comment(row), text.at);
}

/* What came of the lines before it, soon after them.  What was broken on purpose breaks again. */
static void write_seen(const struct recorder *self, int i, const struct trace_header *header,
                       const struct cuts *cuts, FILE *out) {
    const char *text = self->row[i].text;
    const bool breaks = text_starts(text, "expect violation") && header->engine != ENGINE_CHECK;
    if (!has_time(self, i, &header->elect)) return;
    print(out, "%s+0s %s\n", breaks ? "" : doubt(self, header, i, cuts), text);
}

void recorder_write(const struct recorder *self, const struct state *state,
                    const struct trace_header *header, const char *name, FILE *out) {
    write_header(out, header, name);
    struct cuts cuts;
    cuts_init(&cuts, header->elect.nodes);
    for (int i = 0; i < self->count; i++) {
        const struct recorded *row = &self->row[i];
        if (!row->expects) (void)cuts_command(&cuts, &row->command);
        if (row->seen) write_seen(self, i, header, &cuts, out);
        else write_row(row, state->writes.ready_us, out);
    }
    if (self->cut) print(out, "# more was done; only %d lines are kept\n", self->count);
    write_end(self, state, header, out);
}
