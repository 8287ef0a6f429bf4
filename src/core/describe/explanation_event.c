/* Explains commands, network events, node starts and stops, verdicts, and the events of programs.
 * The decisions of the built-in election are in decision.c. */
#include "core/describe/explanation_event.h"

#include <stdlib.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/election/protocol.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/describe/decision.h"
#include "core/describe/event_text.h"
#include "core/describe/explanation.h"
#include "core/describe/explanation_lines.h"
#include "core/describe/compact.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/term.h"

/* The constant lines of an explanation; any may be NULL. */
struct fixed_lines {
    const char *rule, *consequence, *what_if, *reference;
};

static void describe_fixed(const struct fixed_lines *lines, struct explanation *out) {
    if (lines->rule != NULL)
        explanation_add(out, EXPLANATION_RULE, "%s", lines->rule);
    if (lines->consequence != NULL)
        explanation_add_effect(out, "%s", lines->consequence);
    if (lines->what_if != NULL)
        explanation_add_what_if(out, "%s", lines->what_if);
    if (lines->reference != NULL)
        explanation_add_reference(out, "%s", lines->reference);
}

/* ---- commands -------------------------------------------------------------------------------- */

/* Overrides the help text of commands whose help also covers other forms. */
static const char *const effects[COMMAND_COUNT] = {
    [COMMAND_KILL] = "the node stops immediately, as in a power loss",
    [COMMAND_PAUSE] = "a paused node does nothing until it resumes",
    [COMMAND_RESIGN] = "the leader gives up its role",
    [COMMAND_HEAL] = "the links were healed",
};

/* A command without an entry here is explained by its help text alone. */
static const struct fixed_lines by_command[COMMAND_COUNT] = {
    [COMMAND_KILL] = { .what_if = "a paused node would have kept its memory, and under quorum "
                                  "active its place in the membership" },
    [COMMAND_REVIVE] = { .what_if = "a node that stayed down would be skipped" },
    [COMMAND_PAUSE] = { .consequence =
                            "its clock keeps running, and messages wait for it until its queue "
                            "is full",
                        .what_if = "a killed node would also forget its lease, and when its vote "
                                   "expires" },
    [COMMAND_RESUME] = { .what_if = "a node that stayed paused would be skipped" },
    [COMMAND_RESIGN] = { .what_if = "had it been killed instead, the others would have to wait "
                                    "until their votes expire" },
    [COMMAND_CLOCK] = { .consequence =
                            "only the time of day jumps; a monotonic clock is not affected" },
    [COMMAND_CUT] = { .consequence =
                          "messages or their acknowledgements are lost, so the two nodes skip "
                          "each other" },
    [COMMAND_HEAL] = { .consequence =
                           "messages get through again, and nodes that were skipped take part",
                       .what_if = "without it, only a group with a quorum can have a leader" },
};

/* Adds whether one side of a partition is a quorum and can elect a leader. */
static void describe_side(const struct state *state, struct node_set side,
                          struct explanation *out) {
    if (set_is_empty(side))
        return;
    if (state->cluster.policy == QUORUM_NONE) {
        explanation_add_effect(
            out, "the side of %s may have a leader of its own, because no quorum is required",
            compact_node_names(side).data);
        return;
    }

    const char *forecast = "it cannot elect a leader";
    if (state_is_quorum(state, side))
        forecast = "it can elect a leader";
    else if (!set_is_empty(set_intersect(side, state_leaders(state, state->now_us))))
        forecast = "its leader's lease will expire";

    explanation_add_effect(out, "the side of %s has %s nodes and a quorum is %u, so %s",
                           compact_node_names(side).data, compact_votes(state, side).data,
                           state_quorum_size(state), forecast);
}

static void explain_command(const struct state *state, const struct command *command,
                            struct explanation *out) {
    const enum command_shape shape = command_info_of(command)->shape;
    const char *word = command_keyword(command);
    const char *effect = effects[command->kind];
    explanation_add_effect(out, "%s", effect != NULL ? effect : command_info_of(command)->help);
    describe_fixed(&by_command[command->kind], out);
    if (command_has_trait(command, CUTS_LINKS))
        explanation_add_what_if(out, "`heal` (the key h) restores all links");
    /* Message faults: delay, loss and the like. */
    if (shape == SHAPE_DURATION || shape == SHAPE_PERCENT)
        explanation_add_what_if(out, "`%s 0` turns it off", word);

    if (command->kind == COMMAND_ISOLATE || command->kind == COMMAND_UNPLUG) {
        for (uint8_t node = 0; node < state->cluster.node_count; node++) {
            if (set_has(command->nodes, node))
                describe_side(state, set_of(node), out);
        }
        describe_side(state, set_minus(state_main_component(state), command->nodes), out);
    } else if (command->kind == COMMAND_PARTITION) {
        /* The nodes that no group names are one more side. */
        struct node_set rest = set_all(state->cluster.node_count);
        for (uint8_t i = 0; i < command->group_count && i < NODES_MAX; i++) {
            describe_side(state, set_intersect(command->group[i], rest), out);
            rest = set_minus(rest, command->group[i]);
        }
        describe_side(state, rest, out);
    } else if (command->kind == COMMAND_DRIFT) {
        const unsigned ppm = (unsigned)abs(command->drift_ppm);
        const unsigned max_ppm = (unsigned)state->cluster.timers.drift_ppm;
        explanation_add_guard(out, ppm <= max_ppm, "within the allowed drift",
                              "the clock is %u ppm %s at %s, and the timers allow "
                              "for %u ppm",
                              ppm, command->drift_ppm < 0 ? "slow" : "fast",
                              compact_node_names(command->nodes).data, max_ppm);
        explanation_add_effect(
            out,
            ppm <= max_ppm
                ? "votes still outlast the leases that rest on them"
                : "a lease may outlast the votes that it rests on, which can cause a split brain");
        explanation_add_what_if(
            out, "with --set drift=%u the vote timeout would be long enough for it", ppm);
    }
}

/* ---- the network and hops ---- */

static void explain_loss(const struct state *state, const struct explanation_query *query,
                         struct explanation *out) {
    const struct event *event = query->event;
    const char *from = node_name(event->from), *to = node_name(event->to);
    const bool ack = event->message == MESSAGE_ACKNOWLEDGEMENT;
    explanation_add(out, EXPLANATION_RULE,
                    "no rule applies: the network lost the message before it arrived");

    switch (event->drop_reason) {
    case DROP_PARTITION:
        explanation_add_guard(out, false, "the link is open", "the link from %s to %s is cut", from,
                              to);
        explanation_add_what_if(out, "`heal` (the key h) restores all links, `heal %s %s` this one",
                                from, to);
        break;
    case DROP_DOWN:
        explanation_add_guard(out, false, "the receiver is up", "%s is down", to);
        explanation_add_what_if(out, "`revive %s` (the key r) starts it from stable storage", to);
        break;
    case DROP_FULL:
        explanation_add_guard(out, false, "the message fits into the queue",
                              "the queue of %s is full", to);
        explanation_add_what_if(out, "a receiver that is not paused empties its queue");
        break;
    /* Any other loss is due to the fault `loss`. */
    default:
        explanation_add_guard(out, false, "delivered",
                              "the message was lost at random on the link from %s to %s", from, to);
        explanation_add_what_if(out,
                                "`loss 0` turns the fault off; the seed decides which are lost");
    }

    /* The node that waits is the sender of the message, and so the receiver of a lost
     * acknowledgement. */
    if (!ack && query->sent != NULL && query->sent->direct)
        explanation_add_effect(
            out, "no node waits for this message, because it was sent to all nodes in parallel");
    else
        explanation_add_effect(out, "without an answer %s skips %s after %s", ack ? to : from,
                               ack ? from : to,
                               short_time(state->cluster.timers.hop_timeout_us).data);

    explanation_add_reference(out, "ringleader list statements faults");
}

/* Explains why a node skipped its successor on the ring.  The node sees only a timeout, but the
 * state shows the real cause. */
static void explain_skip(const struct state *state, const struct explanation_query *query,
                         struct explanation *out) {
    const uint8_t node = query->event->node, next = query->event->skipped;
    const char *from = node_name(node), *to = node_name(next);
    const int64_t timeout_us = state->cluster.timers.hop_timeout_us;
    const int64_t waited_us =
        query->sent != NULL ? time_minus(query->event->t_us, query->sent->t_us) : 0;
    explanation_add_rule(PROTOCOL_HOP, out);
    explanation_add_guard(out, false, "answered",
                          "no answer came from %s within the hop timeout of %s", to,
                          short_time(timeout_us).data);
    /* A node doubles its timeout when acknowledgements come late. */
    if (waited_us >= 2 * timeout_us)
        explanation_add_effect(out,
                               "it extended the wait to %s, because other answers had been late",
                               short_time(waited_us).data);
    if (next >= state->cluster.node_count)
        return; /* the event names no node of this ring */

    if (!state->node[next].live)
        explanation_add_effect(
            out, "%s is down%s", to,
            state->cluster.policy == QUORUM_ACTIVE ? ", but still in the membership" : "");
    else if (state->node[next].paused)
        explanation_add_effect(out, "%s is paused and reads no messages", to);
    else if (!state_reaches(state, node, next))
        explanation_add_effect(out, "the link from %s to %s is cut, so the message is lost", from,
                               to);
    else if (!state_reaches(state, next, node))
        explanation_add_effect(out, "the link from %s to %s is cut, so the answer is lost", to,
                               from);
    else if (state->delay_us[node][next] > 0 || state->delay_us[next][node] > 0)
        explanation_add_effect(out,
                               "the link is slow: it adds %s there and %s back to the usual %s",
                               short_time(state->delay_us[node][next]).data,
                               short_time(state->delay_us[next][node]).data,
                               short_time(state->cluster.timers.hop_us).data);
    else
        explanation_add_effect(
            out, "%s is running and reachable, so the message or its answer was lost or late", to);

    explanation_add_effect(
        out, "the message goes to the node after %s. The next message will try %s again", to, to);
    explanation_add_what_if(
        out, "without skipping, one silent node would stop every message (--break hop-skip)");
}

/* Explains a SEND, DELIVER or DROP.  Losses, duplicates, acknowledgements and retries belong to the
 * network and PROTOCOL_HOP.  All others follow from a decision of the election. */
static void explain_message(const struct state *state, const struct explanation_query *query,
                            struct explanation *out) {
    static const struct fixed_lines duplicate = {
        "no rule applies: the fault `duplicate` doubled a message",
        "a repeated vote counts once, and every copy ends at its origin",
        "`duplicate 0` turns it off", "ringleader list statements faults"
    };
    const struct event *event = query->event;
    const char *from = node_name(event->from), *to = node_name(event->to);
    const struct short_text timeout = short_time(state->cluster.timers.hop_timeout_us);
    const bool sends = event->kind == EVENT_SEND, drops = event->kind == EVENT_DROP;
    const bool skipped = query->cause != NULL && query->cause->kind == EVENT_SKIP;

    /* Handle drops first.  SUPERSEDED: a newer message replaced an unacknowledged one.  UNANSWERED:
     * no node up to the origin responded.  A dropped acknowledgement is not a decision of the
     * election either. */
    if (drops && !drop_table[event->drop_reason].arrived) {
        explain_loss(state, query, out);
    } else if (drops && event->drop_reason == DROP_SUPERSEDED) {
        explanation_add_rule(PROTOCOL_HOP, out);
        explanation_add_guard(out, true, "a newer message",
                              "another %s of %s is about to be sent from this node",
                              message_names[event->message], node_name(event->origin));
        explanation_add_effect(out,
                               "the older message, which has not been acknowledged, is discarded");
        explanation_add_what_if(
            out, "had its acknowledgement come first, both would have been forwarded");
    } else if (drops && (event->drop_reason == DROP_UNANSWERED ||
                         event->message == MESSAGE_ACKNOWLEDGEMENT)) {
        explanation_add_rule(PROTOCOL_HOP, out);
        explanation_add_guard(out, false, "answered",
                              "no node between %s and the message's origin %s answered",
                              node_name(event->node), node_name(event->origin));
        explanation_add_what_if(
            out, "with one answer within %s, the message would have been forwarded", timeout.data);
    } else if (sends && event->duplicate_of != 0) {
        describe_fixed(&duplicate, out);
    } else if (event->message == MESSAGE_ACKNOWLEDGEMENT) {
        explanation_add_rule(PROTOCOL_HOP, out);
        explanation_add_guard(out, true, "answered",
                              "%s has the message, so %s need not try another", from, to);
        explanation_add_what_if(out, "without it %s would skip %s after %s", to, from,
                                timeout.data);
    } else if (sends && (event->reason == REASON_HOP_TIMEOUT || skipped)) {
        /* A retry after a skip.  The SEND has that as its reason, but only the SKIP, if known,
         * names the silent node. */
        const char *silent = skipped ? node_name(query->cause->skipped) : "the skipped node";
        explanation_add_rule(PROTOCOL_HOP, out);
        explanation_add_guard(
            out, false, "answered",
            "%s did not answer within the hop timeout of %s, so the next node is tried", silent,
            timeout.data);
        explanation_add_what_if(out, "had %s answered, the message would be past it by now",
                                silent);
    } else {
        decision_explain(state, query, out);
    }
}

/* ---- other events of the built-in election --------------------------------------------------- */

static const struct fixed_lines by_kind[EVENT_COUNT] = {
    [EVENT_COMMAND] = { "no rule applies: this is a command",
                        .reference = "ringleader list statements" },
    [EVENT_STOP] = { "no rule applies: `kill` ends the node's thread", NULL,
                     "a paused node would remember its lease and when its vote expires. A killed "
                     "one forgets both, which is why it waits after a revival",
                     "ringleader list statements faults" },
    [EVENT_PAUSE] = { "no rule applies: `pause` stops the node where it is",
                      "its clock keeps running, so its vote and any lease can expire during the "
                      "pause",
                      "had it been killed, it would forget its lease and when its vote expires",
                      "ringleader list statements faults" },
    [EVENT_RESUME] = { "no rule applies: `resume` lets the node continue where it stopped",
                       "if it was the leader and its lease has expired, it steps down before it "
                       "reads any message",
                       "reading a message first could renew an expired lease while another "
                       "node leads",
                       "ringleader list statements faults" },
    [EVENT_LEADER_WRITE] = { "a leader sends a write only if its lease is valid at that instant",
                             NULL,
                             "with an expired lease it must not write: see the properties single "
                             "leader and "
                             "fencing",
                             "src/core/election/leader_write.c" },
    [EVENT_WRITE] = { "the shared resource refuses a write whose fencing token is lower than the "
                      "highest that it has seen",
                      NULL,
                      "without fencing, a leader that was paused between checking its lease and "
                      "writing would "
                      "overwrite its successor's work",
                      "ringleader list properties: fencing; "
                      "src/core/election/leader_write.c" },
    [EVENT_MEMBERSHIP] = { "under quorum active, a quorum is a majority of the membership. A "
                           "killed node leaves it, and a revived one joins it",
                           NULL,
                           "with immediate changes, a quorum of the old membership and a "
                           "quorum of the new one could have no node in common (--break "
                           "membership-delay)",
                           "ringleader help protocol; src/core/election/membership.c" },
    [EVENT_EXPECT] = { "an expectation of the scenario",
                       .reference = "ringleader list statements expect" },
    [EVENT_VIOLATION] = { .what_if =
                              "with a quorum, no broken rule and clocks within the allowed drift, "
                              "the model checker finds no such case",
                          .reference =
                              "ringleader list properties; tests/oracles/model_checker/README.md" },
    [EVENT_CLOCK] = { "no rule applies: the whole process was suspended",
                      "that time is excluded from the cluster's clock, so that no lease expires "
                      "because of it",
                      "by the wall clock, all leases and votes would have expired together",
                      "src/DECISIONS.md" },
    [EVENT_BUSY] = { "no rule applies: threads were ready to run, and no core was free",
                     "measured times can be too long by that much, or by an election that the "
                     "delay disrupted",
                     "a time limit missed during the delay would be wrongly attributed to the "
                     "nodes",
                     "ringleader help results" },
    [EVENT_CUSTOM] = { "no rule applies: this event is not part of the election",
                       .reference = "ringleader list events" },
};

/* Explains a node's start.  event->leader is its last vote; if there is one, the node has forgotten
 * when it expires, and must wait a whole vote timeout before voting for another node. */
static void explain_start(const struct state *state, const struct event *event,
                          struct explanation *out) {
    explanation_add_rule(PROTOCOL_START, out);
    if (event->leader == NODE_NONE) {
        explanation_add_guard(out, true, "no vote on stable storage", "%s has never voted",
                              node_name(event->node));
        /* The term has decreased, so the node has lost its stable storage. */
        if (state->node[event->node].term > event->term)
            (void)explanation_add_if_broken(state, RULE_STABLE_STORAGE, out);

        explanation_add_effect(out,
                               "it is free to vote immediately, in term %u, and will start a "
                               "pre-vote when it is its turn",
                               event->term);
        explanation_add_what_if(
            out, "had it ever voted, it would vote for no other node for the first %s",
            short_time(state->cluster.timers.vote_timeout_us).data);
        return;
    }

    explanation_add_guard(
        out, true, "a vote on stable storage", "its stable storage holds a vote for %s in term %u",
        event->leader == event->node ? "itself" : node_name(event->leader), event->term);
    if (!explanation_add_if_broken(state, RULE_WAIT_AFTER_REVIVE, out))
        explanation_add_effect(
            out,
            "it has forgotten when that vote expires, so it votes for no other node for a whole "
            "vote timeout, %s",
            short_time(time_minus(event->vote_until_us, event->t_us)).data);

    explanation_add_what_if(out,
                            "without the wait it could vote for another node while a leader still "
                            "relies on its old vote (--break wait-after-revive shows it)");
}

static void explain_membership(const struct state *state, const struct event *event,
                               struct explanation *out) {
    const struct cluster_config *cluster = &state->cluster;
    /* Each change raises the version; `state` has the version before the event. */
    const bool changed = event->membership_version != state->membership_version;
    explanation_add_guard(out, changed, "the membership changes",
                          changed ? "version %u of the membership is %s"
                                  : "version %u of the membership remains %s for now",
                          event->membership_version, compact_node_names(event->members).data);
    if (cluster->policy != QUORUM_ACTIVE)
        explanation_add_effect(out,
                               "the membership does not matter in this run, which has quorum %s",
                               quorum_table[cluster->policy].name);
    else
        explanation_add_effect(out, "%u of %u votes are a quorum now",
                               quorum_size(cluster->policy, cluster->node_count, event->members),
                               set_count(event->members));
    if (!set_is_empty(event->leaving))
        explanation_add_effect(
            out,
            "the removal of %s must wait: two changes are at least %s apart, so that any lease "
            "can expire in between",
            compact_node_names(event->leaving).data,
            short_time(timers_membership_delay_us(&cluster->timers)).data);
    if (!set_is_empty(event->joining))
        explanation_add_effect(
            out,
            "%s can join %s after being revived, when it is free to vote and has voted for "
            "the leader",
            compact_node_names(event->joining).data,
            short_time(timers_join_delay_us(&cluster->timers)).data);

    (void)explanation_add_if_broken(state, RULE_MEMBERSHIP_DELAY, out);
}

static void explain_violation(const struct state *state, const struct event *event,
                              struct explanation *out) {
    const enum property property = (enum property)event->property;
    explanation_add(out, EXPLANATION_RULE, "no rule applies: this is the result of a check");
    explanation_add_guard(out, false, "the property holds", "%s is violated. It requires: %s",
                          property_title(property), property_info(property)->help);

    if (state->cluster.policy == QUORUM_NONE)
        explanation_add(
            out, EXPLANATION_NOTE,
            "with quorum none, as in the textbook ring election, nothing prevents this");
    if (!timers_satisfy(&state->cluster.timers, INEQUALITY_VOTE_COVERS_LEASE))
        explanation_add(out, EXPLANATION_NOTE,
                        "the timers of this run let a lease outlast the votes that it rests on");
}

/* Returns true if the event's nodes exist.  Traces are untrusted. */
static bool has_valid_nodes(const struct state *state, const struct event *event) {
    const uint8_t nodes = state->cluster.node_count;
    switch (event->kind) {
    case EVENT_MEMBERSHIP:
    case EVENT_COMMAND:
    case EVENT_EXPECT:
    case EVENT_VIOLATION:
    case EVENT_CLOCK:
    case EVENT_BUSY:
    case EVENT_CUSTOM:
        return true;
    case EVENT_SEND:
    case EVENT_DELIVER:
        return event->from < nodes && event->to < nodes && event->origin < nodes;
    case EVENT_DROP:
        /* A loss in the network is explained without looking up any node's state. */
        return !drop_table[event->drop_reason].arrived ||
               (event->node < nodes && event->origin < nodes);
    default:
        return event->node < nodes;
    }
}

static void explain_election(const struct state *state, const struct explanation_query *query,
                             struct explanation *out) {
    const struct event *event = query->event;
    if (!has_valid_nodes(state, event)) {
        explanation_add(out, EXPLANATION_RULE,
                        "the event names no node, or a node that is not in this ring");
        explanation_add_reference(out, "ringleader list events");
        return;
    }

    /* node_state is unused for cluster-wide events.  lease_us is the node's remaining lease. */
    const struct state_node *node_state = &state->node[event->node < NODES_MAX ? event->node : 0];
    const int64_t lease_us = time_minus(node_state->lease_until_us, event->t_us);
    describe_fixed(&by_kind[event->kind], out);

    switch (event->kind) {
    case EVENT_COMMAND:
        explain_command(state, &event->command, out);
        break;
    case EVENT_SEND:
    case EVENT_DELIVER:
    case EVENT_DROP:
        explain_message(state, query, out);
        break;
    case EVENT_SKIP:
        explain_skip(state, query, out);
        break;
    case EVENT_START:
        explain_start(state, event, out);
        break;
    case EVENT_MEMBERSHIP:
        explain_membership(state, event, out);
        break;
    case EVENT_VIOLATION:
        explain_violation(state, event, out);
        break;
    case EVENT_EXPECT:
        explanation_add_guard(out, event->met, "true in time", "the expectation was %s",
                              event->met ? "met in time" : "not met");
        break;
    case EVENT_CUSTOM:
        explanation_add_effect(out, "%s", event->custom_info->help);
        break;
    case EVENT_STOP:
        if (state_is_leader(state, event->node, event->t_us))
            explanation_add_effect(
                out, "it was the leader, and its lease would have been valid for another %s",
                short_time(lease_us).data);
        if (explanation_add_if_broken(state, RULE_STABLE_STORAGE, out))
            explanation_add_effect(out, "it forgets everything, including its term and its vote");
        else
            explanation_add_effect(
                out,
                "term %u and its vote for %s stay on stable storage. It forgets everything else",
                node_state->term, node_name(node_state->voted_for));
        break;
    case EVENT_LEADER_WRITE:
        if (lease_us <= 0)
            explanation_add_guard(out, false, "a valid lease",
                                  "according to the trace, its lease has expired");
        else
            explanation_add_guard(out, true, "a valid lease",
                                  "its lease of term %u is valid for another %s", event->term,
                                  short_time(lease_us).data);
        break;
    case EVENT_WRITE:
        explanation_add_guard(out, event->accepted, "a current fencing token",
                              "the write has fencing token %u, and the highest so far is %u",
                              event->term, event->highest_token);
        if (!event->accepted)
            explanation_add_effect(
                out, "a leader of a later term has written already, so this late write is "
                     "refused and does no harm");
        break;
    default:
        /* A kind with a constant rule is explained already; the rest are decisions, or the effect
         * of a clock change. */
        if (by_kind[event->kind].rule != NULL)
            break;
        if (event->reason != REASON_CLOCK_RATE_CHANGED) {
            decision_explain(state, query, out);
            break;
        }
        explanation_add(out, EXPLANATION_RULE,
                        "no rule applies: the rate of its clock has changed");
        explanation_add_effect(out, "its vote or lease has the same duration on its own clock, but "
                                    "expires at a different real time");
        explanation_add_what_if(
            out, "beyond a drift of %d ppm, a lease may outlast the votes that it rests on",
            (int)state->cluster.timers.drift_ppm);
        explanation_add_reference(out, "ringleader list statements faults");
    }
}

/* Marks the lines that the simplified form omits: the rule, the what-ifs, the references, and the
 * guards that did not decide.  If no guard is known to have decided, all guards remain. */
static void mark_details(struct explanation *out) {
    bool has_decisive = false;
    for (const struct explanation_line *line = out->line; line < out->line + out->count; line++)
        has_decisive |=
            (line->kind == EXPLANATION_HELD || line->kind == EXPLANATION_FAILED) && !line->is_minor;

    for (struct explanation_line *line = out->line; line < out->line + out->count; line++) {
        line->is_detail = line->kind == EXPLANATION_RULE || line->kind == EXPLANATION_WHEN ||
                          line->kind == EXPLANATION_WHAT_IF ||
                          line->kind == EXPLANATION_REFERENCE || (line->is_minor && has_decisive);
    }
}

/* ---- programs -------------------------------------------------------------------------------- */

/* Adds the status of a node at the recovery deadline. */
static void describe_node_status(const struct state *state, uint8_t node, struct explanation *out) {
    const struct state_node *self = &state->node[node];
    struct text text = text_local(EXPLANATION_TEXT_BYTES);
    if (!self->live)
        text_append(&text, "is down");
    else if (self->paused)
        text_append(&text, "is paused");
    else if (state_is_leader(state, node, state->now_us))
        text_append(&text, "leads");
    else if (self->role == ROLE_LEADER)
        text_append(&text, "has the role leader, but no valid lease");
    else if (self->role != ROLE_FOLLOWER)
        text_append(&text, "is a candidate");
    else if (self->follows != NODE_NONE)
        text_appendf(&text, "last named %s as its leader", node_name(self->follows));
    else
        text_append(&text, "names no leader");

    if (self->live && self->term != TERM_NONE)
        text_appendf(&text, ", term %s", compact_term(self->term).data);
    explanation_add_fact(out, "node", "%s %s", node_name(node), text.data);
}

/* Explains a recovery violation when the rules are unknown.  No event causes it, so this lists the
 * nodes that could have elected a leader, and the status of each node. */
static void explain_recovery(const struct state *state, struct explanation *out) {
    explanation_add_fact(out, "voters", "%s", compact_node_names(state_voters(state)).data);
    explanation_add_fact(out, "network", "%s are running and connected",
                         compact_node_names(state_main_component(state)).data);
    for (uint8_t i = 0; i < state->cluster.node_count; i++)
        describe_node_status(state, i, out);

    explanation_add_effect(out, "they did not agree on one leader within the --recover limit");
}

/* Returns true if the command heals a link that holds messages back. */
static bool releases_messages(const struct cuts *before, const struct command *command) {
    struct cuts after = *before;
    (void)cuts_apply(&after, command);

    for (uint8_t from = 0; from < after.node_count; from++) {
        if (!set_is_empty(set_minus(before->held[from], after.blocked[from])))
            return true;
    }

    return false;
}

/* Explains an event when the rules are unknown: adds the input that the node responded to, and the
 * message body. */
static void explain_from_reports(const struct state *state, const struct explanation_query *query,
                                 struct explanation *out) {
    const struct event *event = query->event, *cause = query->cause, *sent = query->sent;
    const bool arrives = event->kind == EVENT_DELIVER || event->kind == EVENT_DROP;
    if (event->kind == EVENT_VIOLATION && event->property == PROPERTY_RECOVERY)
        explain_recovery(state, out);

    /* Add the program's input, unless the event is itself a delivery.  An ALARM is the program's
     * own timer. */
    /* In real time this is only the last input; the response may belong to an earlier one. */
    const char *label = state->responds_synchronously ? "answers" : "last got";
    if (!arrives && cause != NULL && cause->kind == EVENT_ALARM)
        explanation_add_fact(out, label, "its own timer");
    if (!arrives && cause != NULL && cause->kind == EVENT_DELIVER)
        explanation_add_fact(out, label, "%s from %s%s%s", cause->message_type,
                             node_name(cause->from), sent != NULL ? ": " : "",
                             sent != NULL ? sent->body : "");

    const struct event *message = event->kind == EVENT_SEND ? event : NULL;
    if (arrives)
        message = sent;
    if (message != NULL && message->body[0] != '\0')
        explanation_add_fact(out, "body", "%s", message->body);

    if (event->kind == EVENT_VOTERS)
        explanation_add_effect(out, "a new list of voters takes effect once a majority of it uses "
                                    "it, and no majority of the old list still uses the old one");

    if (event->kind == EVENT_HANG)
        explanation_add_effect(out, "it neither receives nor sends until its disk responds again. "
                                    "If it is killed first, the value is lost");
    if (event->kind != EVENT_COMMAND)
        return;

    explanation_add_effect(out, "%s", command_info_of(&event->command)->help);
    if (releases_messages(&state->cuts, &event->command))
        explanation_add_effect(out, "the messages that were held back can arrive now");
}

void explanation_for_event(const struct state *before, const struct explanation_query *query,
                           struct explanation *out) {
    const struct event *event = query->event;
    const bool violation = event->kind == EVENT_VIOLATION;
    struct text summary = text_local(EXPLANATION_TEXT_BYTES);
    *out = (struct explanation){ .rule = -1 };
    event_describe(event, &before->cluster, &summary);
    explanation_add_summary(out, "%s", summary.data);

    if (before->subject->has_known_rules) {
        explain_election(before, query, out);
        mark_details(out);
    } else {
        explain_from_reports(before, query, out);
    }

    if (violation && event->cause_seq > 0)
        explanation_add_effect(out, "the cause is event %u of the trace", event->cause_seq);

    /* Mention the broken rules that may be related, unless they are named already. */
    for (unsigned i = 0; i < RULE_COUNT; i++) {
        const enum rule rule = (enum rule)i;
        const bool related = violation || (out->rule >= 0 && rule_table[rule].number == out->rule);
        if (related && rule_is_broken(before->cluster.broken_rules, rule) &&
            !rule_is_broken(out->broken_rules, rule))
            explanation_add(out, EXPLANATION_NOTE,
                            "this run breaks a rule on purpose (--break %s): %s",
                            rule_table[rule].name, rule_table[rule].change);
    }

    explanation_sort(out);
}
