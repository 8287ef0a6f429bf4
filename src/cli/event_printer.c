/* Prints a run as text, mostly as quotes from the nodes.  Tracks the leader, the candidates and
 * whom each node follows, so that only changes are printed. */
#include "cli/event_printer.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/describe/event_text.h"
#include "core/describe/subject_describe.h"
#include "core/describe/compact.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "core/trace/subject.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "runtime/session/history.h"

static const char *scenario_name(const struct trace_header *header) {
    return header->scenario[0] != '\0' ? header->scenario : "no scenario";
}

static void print_programs_header(FILE *out, const struct trace_header *header) {
    const struct cluster_config *cluster = &header->cluster;
    print(out, "%s: %d nodes, ", scenario_name(header), cluster->node_count);
    if (header->programs.command[0] != '\0')
        print(out, "each `%s`, ", header->programs.command);
    print(out, "engine %s, seed %" PRIu64 ", hop %s\n", engine_name(header->engine), header->seed,
          short_duration(cluster->timers.hop_us).data);

    if (!set_is_empty(header->programs.voters))
        print(out, "voters: %s\n", short_names(header->programs.voters).data);

    struct text kinds = text_local(200);
    kinds_describe(&header->programs.kinds, &kinds);
    if (kinds.length > 0)
        print(out, "%s\n", kinds.data);
}

static void print_election_header(FILE *out, const struct trace_header *header) {
    const struct cluster_config *cluster = &header->cluster;
    const struct timers *timers = &cluster->timers;
    const char *meaning = cluster->policy == QUORUM_ACTIVE ? " (a majority of the live nodes)" : "";
    print(out, "%s: %d nodes, quorum %s%s, engine %s, seed %" PRIu64 "\n", scenario_name(header),
          cluster->node_count, quorum_table[cluster->policy].name, meaning,
          engine_name(header->engine), header->seed);
    print(out,
          "heartbeat %s, lease %s, vote timeout %s, pre-vote interval %s, hop %s, hop timeout %s\n",
          short_time(timers->heartbeat_us).data, short_time(timers->lease_us).data,
          short_time(timers->vote_timeout_us).data, short_time(timers->pre_vote_interval_us).data,
          short_time(timers->hop_us).data, short_time(timers->hop_timeout_us).data);

    for (enum rule rule = 0; rule < RULE_COUNT; rule++) {
        if (rule_is_broken(cluster->broken_rules, rule))
            print(out, "broken on purpose: %s (%s)\n", rule_table[rule].name,
                  rule_table[rule].change);
    }
}

static void print_header(FILE *out, const struct trace_header *header) {
    const struct subject_describe *describe = subject_describe_of(header->subject);
    struct text headline = text_local(2 * PROGRAM_BYTES), note = text_local(2 * PROGRAM_BYTES);
    if (describe->narrate_setup != NULL)
        describe->narrate_setup(header, &headline, &note);

    if (headline.length > 0)
        print(out, "%s: %s\n", scenario_name(header), headline.data);
    else if (header->subject->has_known_rules)
        print_election_header(out, header);
    else
        print_programs_header(out, header);

    if (note.length > 0)
        print(out, "%s\n", note.data);
}

static void print_line(struct narration_sink *sink, int64_t t_us, const char *line) {
    const struct event_printer *self = (const struct event_printer *)sink;
    print(self->out, "%10s  %s\n", compact_timestamp(t_us).data, line);
}

void event_printer_begin(struct event_printer *self, FILE *out, enum print_level level,
                         const struct trace_header *header) {
    *self = (struct event_printer){
        .sink = { .put_line = print_line, .is_verbose = level == PRINT_VERBOSE },
        .out = out,
        .level = level,
        .header = header,
    };
    memset(self->reported_leader, NODE_NONE, sizeof self->reported_leader);
    state_init(&self->state, header);
    if (level <= PRINT_QUIET)
        return;

    print_header(out, header);
    fflush(out);
}

/* Returns how many leader writes to print as one line, for about one line per second. */
static int64_t writes_per_line(const struct timers *timers) {
    const int64_t interval_us = time_max(timers->leader_write_us, 1);
    return time_max((US_PER_S + interval_us / 2) / interval_us, 1);
}

/* Returns true if the event is printed only with --verbose. */
static bool is_routine(const struct event *event, const struct timers *timers) {
    const enum event_kind kind = event->kind;
    if (kind == EVENT_LEADER_WRITE)
        return (event->write_number - 1) % writes_per_line(timers) != 0;
    if (kind == EVENT_ERROR)
        return true; /* the resulting violation is printed instead */
    if (kind == EVENT_COMMAND && (command_is_note(&event->command, NOTE_TIME) ||
                                  command_has_trait(&event->command, IS_IMPLICIT)))
        return true;
    if (kind == EVENT_RELEASE || kind == EVENT_STORE)
        return true;

    /* Let leases through: event_describe_announcement() distinguishes a new lease from a renewal.
     */
    return kind != EVENT_LEASE && history_kind(event) != HISTORY_CHANGES;
}

/* Appends a command.  For revive and resume, lists only the affected nodes if there are any, since
 * `revive all` ignores running nodes. */
static void describe_command(const struct event_printer *self, struct command command,
                             struct text *out) {
    struct node_set affected = SET_EMPTY;
    if (command.kind == COMMAND_REVIVE)
        affected = set_intersect(command.nodes, state_revivable(&self->state));
    if (command.kind == COMMAND_RESUME)
        affected = set_intersect(command.nodes, state_resumable(&self->state));
    if (!set_is_empty(affected))
        command.nodes = affected;

    text_append(out, "--- ");
    command_describe(&command, out);
}

/* Returns true if the event adds nothing to what has been printed. */
static bool is_redundant(const struct event_printer *self, const struct event *event) {
    if (event->node >= NODES_MAX)
        return false;

    const bool is_candidate = self->is_candidate[event->node];
    if (event->kind == EVENT_PRE_VOTE)
        return is_candidate && self->level != PRINT_VERBOSE;
    if (event->kind != EVENT_ROLE)
        return event->kind == EVENT_FOLLOW; /* see print_vote() */
    if (text_equal(event->role_name, "follower"))
        return !is_candidate && !self->state.node[event->node].has_led;
    return self->header->subject->is_polled && text_equal(event->role_name, ROLE_NAME_STARTING);
}

/* Tracks which nodes are candidates.  In the built-in election, a node counts as one from its
 * pre-vote. */
static void track_candidates(struct event_printer *self, const struct event *event) {
    const enum event_kind kind = event->kind;
    if (event->node >= NODES_MAX)
        return;

    if (kind == EVENT_PRE_VOTE)
        self->is_candidate[event->node] = true;
    else if (kind == EVENT_ROLE && self->header->subject->reports_roles)
        self->is_candidate[event->node] = event->role == ROLE_CANDIDATE;
    else if (kind == EVENT_START || kind == EVENT_STOP || kind == EVENT_LEASE ||
             kind == EVENT_FOLLOW)
        self->is_candidate[event->node] = false;
}

static void print_quote(const struct event_printer *self, int64_t t_us, uint8_t node,
                        const char *quote) {
    print(self->out, "%10s  Node %s: \"%s\"\n", compact_timestamp(t_us).data, node_name(node),
          quote);
}

static void print_event(struct event_printer *self, const struct event *event) {
    struct text text = text_local(1000);
    if (event_describe_announcement(event, &self->state, &text)) {
        if (text.length > 0)
            print_quote(self, event->t_us, event->node, text.data);
        return;
    }

    if (event->kind == EVENT_EXPECT)
        text_append(&text, event->met ? "ok      " : "FAILED  ");
    if (event->kind == EVENT_COMMAND)
        describe_command(self, event->command, &text);
    else
        event_describe(event, &self->header->cluster, &text);

    if (text.length > 0)
        print_line(&self->sink, event->t_us, text.data);
}

/* Prints the event if the level includes it.  Call before applying the event to the state. */
static void print_if_selected(struct event_printer *self, const struct event *event) {
    const struct subject_describe *describe = subject_describe_of(self->header->subject);
    const bool failed =
        event->kind == EVENT_VIOLATION || (event->kind == EVENT_EXPECT && !event->met);
    if (self->level == PRINT_QUIET && !failed)
        return;
    if (self->level != PRINT_QUIET && describe->narrate_event != NULL &&
        describe->narrate_event(&self->sink, &self->state, event))
        return;
    if (self->level != PRINT_VERBOSE && is_routine(event, &self->header->cluster.timers))
        return;

    if (!is_redundant(self, event))
        print_event(self, event);
    track_candidates(self, event);
}

/* Prints a node's vote for another node, unless the voter already knows a leader. */
static void print_vote(const struct event_printer *self, const struct event *follow) {
    const struct state *state = &self->state;
    if (follow->leader == NODE_NONE || follow->leader == follow->node ||
        state_named_leader(state, follow->node, follow->t_us) != NODE_NONE)
        return;

    const bool votes = state->subject->has_known_rules && state->cluster.policy != QUORUM_NONE;
    print_quote(self, follow->t_us, follow->node,
                text_temp(votes ? "I vote for %s." : "I follow %s.", node_name(follow->leader)));
}

/* Prints a line for each unpaused node whose known leader has changed. */
static void print_leader_changes(struct event_printer *self, int64_t now_us) {
    for (uint8_t node = 0; node < self->state.cluster.node_count; node++) {
        const uint8_t leader = state_named_leader(&self->state, node, now_us);
        if (leader == self->reported_leader[node] || self->state.node[node].paused)
            continue;

        self->reported_leader[node] = leader;
        if (leader != NODE_NONE)
            print_quote(self, now_us, node, text_temp("Node %s is the leader.", node_name(leader)));
    }
}

void event_printer_handle_event(struct event_printer *self, const struct event *event) {
    if (self->level == PRINT_SILENT)
        return;

    print_if_selected(self, event);
    if (self->level != PRINT_QUIET) {
        state_apply_event(&self->state, event);
        if (event->kind == EVENT_FOLLOW)
            print_vote(self, event);
        print_leader_changes(self, event->t_us);
    }

    fflush(self->out);
    output_record_error(self->out);
}
