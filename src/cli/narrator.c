/* Tells a run as lines of text, mostly as what the nodes would say: Node A: "I am the leader!".  It
 * remembers who leads, who is a candidate and whom each node follows, so that only changes are
 * told. */
#include "cli/narrator.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/config.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/timers.h"
#include "core/tell/subject_tell.h"
#include "core/tell/words.h"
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

/* Prints how a run of programs is set up. */
static void narrate_programs_header(FILE *out, const struct trace_header *header) {
    const struct elect_config *elect = &header->elect;
    print(out, "%s: %d nodes, ", scenario_name(header), elect->nodes);
    if (header->programs.command[0] != '\0')
        print(out, "each `%s`, ", header->programs.command);
    print(out, "engine %s, seed %" PRIu64 ", hop %s\n", engine_name(header->engine), header->seed,
          short_duration(elect->timers.hop_us).data);

    if (!set_is_empty(header->programs.voters))
        print(out, "voters: %s\n", short_names(header->programs.voters).data);

    struct text kinds = text_local(200);
    kinds_describe(&header->programs.kinds, &kinds);
    if (kinds.length > 0)
        print(out, "%s\n", kinds.data);
}

/* Prints how a run of the built-in election is set up: its nodes, quorum, seed and timers, and
 * the rules that are broken on purpose. */
static void narrate_election_header(FILE *out, const struct trace_header *header) {
    const struct elect_config *elect = &header->elect;
    const struct timers *timers = &elect->timers;
    const char *meaning = elect->policy == QUORUM_ACTIVE ? " (a majority of the live nodes)" : "";
    print(out, "%s: %d nodes, quorum %s%s, engine %s, seed %" PRIu64 "\n", scenario_name(header),
          elect->nodes, quorum_table[elect->policy].name, meaning, engine_name(header->engine),
          header->seed);
    print(out,
          "heartbeat %s, lease %s, vote timeout %s, pre-vote interval %s, hop %s, hop timeout %s\n",
          short_time(timers->heartbeat_us).data, short_time(timers->lease_us).data,
          short_time(timers->vote_timeout_us).data, short_time(timers->pre_vote_interval_us).data,
          short_time(timers->hop_us).data, short_time(timers->hop_timeout_us).data);
    print_broken_rules(out, elect->broken);
}

static void narrate_header(FILE *out, const struct trace_header *header) {
    const struct subject_tell *tell = subject_tell_of(header->subject);
    struct text headline = text_local(2 * PROGRAM_BYTES), remark = text_local(2 * PROGRAM_BYTES);
    if (tell->narrate_setup != NULL)
        tell->narrate_setup(header, &headline, &remark);

    if (headline.length > 0)
        print(out, "%s: %s\n", scenario_name(header), headline.data);
    else if (header->subject->has_known_rules)
        narrate_election_header(out, header);
    else
        narrate_programs_header(out, header);

    if (remark.length > 0)
        print(out, "%s\n", remark.data);
}

static void print_line(struct narration_sink *sink, int64_t t_us, const char *line) {
    const struct narrator *self = (const struct narrator *)sink;
    print(self->out, "%10s  %s\n", words_moment(t_us).data, line);
}

void narrator_begin(struct narrator *self, FILE *out, enum narration level,
                    const struct trace_header *header) {
    *self = (struct narrator){
        .sink = { .put_line = print_line, .is_verbose = level == NARRATE_VERBOSE },
        .out = out,
        .level = level,
        .header = header,
    };
    memset(self->named, NODE_NONE, sizeof self->named);
    state_init(&self->state, header);
    if (level <= NARRATE_QUIET)
        return;

    narrate_header(out, header);
    fflush(out);
}

/* Returns why a node of the built-in election becomes a follower, as it would say that itself. */
static const char *own_reason(enum reason why) {
    switch (why) {
    case WHY_LEASE_ENDED:
        return "my lease expired before I could renew it";
    case WHY_NEVER_LED:
        return "too few nodes voted for me in time";
    case WHY_RESIGNED:
        return "I was asked to resign";
    case WHY_VOTED_FOR_ANOTHER:
        return "I have voted for another node";
    case WHY_BETTER_LEADER:
        return "I have heard from a better leader";
    default:
        return reason_table[why].words;
    }
}

/* Does this role make a sentence, as "a witness" and "syncing" do, but "error" does not? */
static bool can_follow_i_am(const char *role) {
    const size_t length = strlen(role);
    return role_article(role)[0] != '\0' || (length > 3 && text_equal(role + length - 3, "ing"));
}

/* Appends what a node says about the new role in `event`, if that is news.  A new leader says
 * nothing yet: it speaks when it gets its lease. */
static void quote_role(const struct narrator *self, const struct event *event, struct text *out) {
    const bool led = self->state.node[event->node].led;
    const char *giving_up = led ? "I am no longer the leader" : "I give up";
    if (led && programs_have_many_leaders(&self->header->programs))
        giving_up = "I am no longer a primary";
    if (event->role == ROLE_LEADER)
        return;
    /* The built-in election gives a reason in `why`, and becomes a follower only by giving up. */
    if (!self->header->subject->reports_roles) {
        if (event->role == ROLE_CANDIDATE)
            text_addf(out, "I request your votes in term %" PRIu32 ".", event->term);
        else if (event->role == ROLE_FOLLOWER)
            text_addf(out, "%s: %s.", giving_up, own_reason(event->why));
        return;
    }

    /* A program has words of its own.  That it begins as a follower is not news. */
    const bool follower = text_equal(event->role_name, "follower");
    if (follower && !led && !self->is_candidate[event->node])
        return;
    if (led || follower)
        text_add(out, giving_up);
    else if (self->header->subject->is_polled && !can_follow_i_am(event->role_name))
        text_addf(out, "My role is now `%s`", event->role_name);
    else
        text_addf(out, "I am %s%s", role_article(event->role_name), event->role_name);

    text_addf(out, "%s%s.", event->explanation[0] != '\0' ? ": " : "", event->explanation);
}

/* Returns whether an event is too ordinary to be printed without --verbose.  Of a leader's
 * writes fewer and fewer are printed: 1 2 3 10 20 30 100 ... */
static bool is_routine(const struct event *event) {
    const enum event_kind kind = event->kind;
    /* Without its trailing zeros, the number of a write that is printed is 1, 2 or 3. */
    uint32_t count = event->write_number;
    while (count > 3 && count % 10 == 0)
        count /= 10;
    if (kind == EVENT_LEADER_WRITE)
        return count > 3;
    if (kind == EVENT_ERROR)
        return true; /* its violation is printed */
    if (kind == EVENT_RELEASE || kind == EVENT_STORE)
        return true;

    /* Leases pass, since put_into_words() tells a new one from a renewal. */
    return kind != EVENT_LEASE && history_kind(event) != HISTORY_TURNS;
}

/* Writes a command.  One that revives or resumes nodes names only those that it affects, if there
 * are any: `revive all` does nothing to a node that runs. */
static void describe_command(const struct narrator *self, struct command command,
                             struct text *out) {
    struct node_set affected = SET_EMPTY;
    if (command.kind == COMMAND_REVIVE)
        affected = set_and(command.who, state_revivable(&self->state));
    if (command.kind == COMMAND_RESUME)
        affected = set_and(command.who, state_resumable(&self->state));
    if (!set_is_empty(affected))
        command.who = affected;

    text_add(out, "--- ");
    command_describe(&command, out);
}

/* Is this lease the node's first as the leader, or its first by the votes of a new term? */
static bool is_victory(const struct state *before, const struct event *lease) {
    const struct state_node *node = &before->node[lease->node];
    return !node->led || (before->subject->has_vote_timeout && node->lease_term != lease->term);
}

/* Updates what the narrator remembers of the event's node, and puts the event into words.  They
 * go to `quote` if the node says them, to `line` if they are a plain report, or nowhere if
 * nothing has changed. */
static void put_into_words(struct narrator *self, const struct event *event, struct text *quote,
                           struct text *line) {
    /* An event about the whole cluster has no node; its cases do not use this one. */
    const uint8_t node = event->node < NODES_MAX ? event->node : 0;
    const bool reports_roles = self->header->subject->reports_roles;
    const bool is_polled = self->header->subject->is_polled;

    switch (event->kind) {
    case EVENT_START:
    case EVENT_STOP:
    case EVENT_PRE_VOTE:
        /* A start or a stop is described below.  Repeated pre-votes are told only if verbose. */
        if (event->kind != EVENT_PRE_VOTE) {
            self->is_candidate[node] = false;
            break;
        }
        if (!self->is_candidate[node] || self->level == NARRATE_VERBOSE)
            text_add(quote, "I am starting a pre-vote.");
        self->is_candidate[node] = true;
        return;
    case EVENT_ROLE:
        /* A polled member has the role "unknown" if it does not answer, and "starting" while it
         * comes up, which is not news. */
        if (is_polled && text_equal(event->role_name, "unknown"))
            text_addf(line, "%s does not answer", node_name(node));
        else if (!is_polled || !text_equal(event->role_name, "starting"))
            quote_role(self, event, quote);
        /* A candidacy in the built-in election is tracked from its pre-vote instead. */
        if (reports_roles)
            self->is_candidate[node] = event->role == ROLE_CANDIDATE;
        return;
    case EVENT_LEASE:
        if (is_victory(&self->state, event))
            text_add(quote, programs_have_many_leaders(&self->header->programs)
                                ? "I am a primary."
                                : "I am the leader!");
        self->is_candidate[node] = false;
        return;
    case EVENT_FOLLOW:
        self->is_candidate[node] = false;
        return;
    case EVENT_LEADER_WRITE:
        text_addf(quote, "Periodic work: write %" PRIu32 " in term %" PRIu32 ".",
                  event->write_number, event->term);
        return;
    case EVENT_COMMAND:
        describe_command(self, event->command, line);
        return;
    case EVENT_EXPECT:
        text_add(line, event->met ? "ok      " : "FAILED  ");
        break;
    default:
        break;
    }

    event_describe_in(event, &self->header->elect, line);
}

static void print_quote(const struct narrator *self, int64_t t_us, uint8_t node,
                        const char *quote) {
    print(self->out, "%10s  Node %s: \"%s\"\n", words_moment(t_us).data, node_name(node), quote);
}

/* Prints the event, which the state does not have yet, if the level of narration asks for it. */
static void tell_event(struct narrator *self, const struct event *event) {
    const struct subject_tell *tell = subject_tell_of(self->header->subject);
    const bool failed =
        event->kind == EVENT_VIOLATION || (event->kind == EVENT_EXPECT && !event->met);
    if (self->level == NARRATE_QUIET && !failed)
        return;
    if (self->level != NARRATE_QUIET && tell->narrate_event != NULL &&
        tell->narrate_event(&self->sink, &self->state, event))
        return;
    if (self->level != NARRATE_VERBOSE && is_routine(event))
        return;

    struct text quote = text_local(1000), line = text_local(1000);
    put_into_words(self, event, &quote, &line);
    if (quote.length > 0)
        print_quote(self, event->t_us, event->node, quote.data);
    else if (line.length > 0)
        print_line(&self->sink, event->t_us, line.data);
}

/* Lets a node that has just acknowledged another say so, if it cannot call it the leader yet. */
static void tell_choice(const struct narrator *self, const struct event *follow) {
    const struct state *state = &self->state;
    if (follow->leader == NODE_NONE || follow->leader == follow->node ||
        state_named_leader(state, follow->node, follow->t_us) != NODE_NONE)
        return;

    const bool votes = state->subject->has_vote_timeout && state->elect.policy != QUORUM_NONE;
    print_quote(self, follow->t_us, follow->node,
                text_temp(votes ? "I vote for %s." : "I follow %s.", node_name(follow->leader)));
}

/* Lets each node that is awake name its leader, if that is news. */
static void tell_leaders(struct narrator *self, int64_t now_us) {
    for (uint8_t node = 0; node < self->state.elect.nodes; node++) {
        const uint8_t leader = state_named_leader(&self->state, node, now_us);
        if (leader == self->named[node] || self->state.node[node].paused)
            continue;

        self->named[node] = leader;
        if (leader != NODE_NONE)
            print_quote(self, now_us, node, text_temp("Node %s is the leader.", node_name(leader)));
    }
}

void narrator_event(struct narrator *self, const struct event *event) {
    if (self->level == NARRATE_SILENT)
        return;

    tell_event(self, event);
    if (self->level != NARRATE_QUIET) {
        state_event(&self->state, event);
        if (event->kind == EVENT_FOLLOW)
            tell_choice(self, event);
        tell_leaders(self, event->t_us);
    }

    fflush(self->out);
    output_note(self->out);
}
