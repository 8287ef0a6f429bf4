/* Why an event happened.  The decisions of the built-in election are in decision.c; here are
 * commands, the network, the lives of nodes, verdicts, and the events of programs. */
#include "core/tell/why_event.h"

#include <stdlib.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/config.h"
#include "core/election/message.h"
#include "core/election/protocol.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/tell/decision.h"
#include "core/tell/event_words.h"
#include "core/tell/why.h"
#include "core/tell/why_lines.h"
#include "core/tell/words.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/term.h"

/* The lines of an answer that need no numbers; any may be NULL. */
struct fixed_lines {
    const char *rule, *so, *what_if, *see;
};

/* Adds those of the fixed lines that are not NULL. */
static void describe_fixed(const struct fixed_lines *lines, struct why *out) {
    if (lines->rule != NULL)
        why_add_plain(out, WHY_IS_RULE, "%s", lines->rule);
    if (lines->so != NULL)
        why_so(out, "%s", lines->so);
    if (lines->what_if != NULL)
        why_if(out, "%s", lines->what_if);
    if (lines->see != NULL)
        why_see(out, "%s", lines->see);
}

/* ---- commands -------------------------------------------------------------------------------- */

/* Replaces the help text of commands where that also describes their other forms. */
static const char *const effects[COMMAND_COUNT] = {
    [COMMAND_KILL] = "the node stops at once, as in a power loss",
    [COMMAND_PAUSE] = "a paused node does nothing until it resumes",
    [COMMAND_RESIGN] = "the leader gives up its role",
    [COMMAND_HEAL] = "the links were healed",
};

/* A command without a row here is explained by its help text alone. */
static const struct fixed_lines by_command[COMMAND_COUNT] = {
    [COMMAND_KILL] = { .what_if = "a paused node would have kept its memory, and under quorum "
                                  "active its place in the membership" },
    [COMMAND_REVIVE] = { .what_if = "left down, it would be skipped" },
    [COMMAND_PAUSE] = { .so = "its clock keeps running, and messages wait for it until its queue "
                              "is full",
                        .what_if = "a killed node would also forget its lease, and when its vote "
                                   "expires" },
    [COMMAND_RESUME] = { .what_if = "left paused, it would be skipped" },
    [COMMAND_RESIGN] = { .what_if = "had it been killed instead, the others would have to wait "
                                    "until their votes expire" },
    [COMMAND_CLOCK] = { .so = "only the time of day jumps; a monotonic clock goes on as before" },
    [COMMAND_CUT] = { .so = "messages or their acknowledgements are lost, so the two nodes skip "
                            "each other" },
    [COMMAND_HEAL] = { .so = "messages get through again, and nodes that were skipped take part",
                       .what_if = "without it, only a group with a quorum can have a leader" },
};

/* Adds what a partition means for the nodes on one side: whether they are a quorum and can
 * elect. */
static void describe_side(const struct state *state, struct node_set side, struct why *out) {
    if (set_is_empty(side))
        return;
    if (state->elect.policy == QUORUM_NONE) {
        why_so(out, "the side of %s may have a leader of its own, because no quorum is required",
               words_names(side).data);
        return;
    }

    const char *outlook = "it cannot elect a leader";
    if (state_is_quorum(state, side))
        outlook = "it can elect a leader";
    else if (!set_is_empty(set_and(side, state_leaders(state, state->now_us))))
        outlook = "its leader's lease will expire";

    why_so(out, "the side of %s has %s nodes and a quorum is %u, so %s", words_names(side).data,
           words_votes(state, side).data, state_quorum_size(state), outlook);
}

/* Explains a command: what it does and how to undo it; for a partition or isolation the outlook
 * of each side; for a drift whether it is within rho. */
static void explain_command(const struct state *state, const struct command *command,
                            struct why *out) {
    const enum command_shape shape = command_info_of(command)->shape;
    const char *word = command_word(command);
    const char *effect = effects[command->kind];
    why_so(out, "%s", effect != NULL ? effect : command_info_of(command)->help);
    describe_fixed(&by_command[command->kind], out);
    if (command_has(command, CUTS_LINKS))
        why_if(out, "`heal` (the key h) restores all links");
    /* These are the faults of messages: delay, loss and the like. */
    if (shape == SHAPE_DURATION || shape == SHAPE_PERCENT)
        why_if(out, "`%s 0` turns it off", word);

    if (command->kind == COMMAND_ISOLATE || command->kind == COMMAND_UNPLUG) {
        for (uint8_t node = 0; node < state->elect.nodes; node++) {
            if (set_has(command->who, node))
                describe_side(state, set_of(node), out);
        }
        describe_side(state, set_minus(state_connected(state), command->who), out);
    } else if (command->kind == COMMAND_PARTITION) {
        /* The nodes that no group names are one more side. */
        struct node_set rest = set_all(state->elect.nodes);
        for (uint8_t i = 0; i < command->group_count && i < NODES_MAX; i++) {
            describe_side(state, set_and(command->group[i], rest), out);
            rest = set_minus(rest, command->group[i]);
        }
        describe_side(state, rest, out);
    } else if (command->kind == COMMAND_DRIFT) {
        const unsigned ppm = (unsigned)abs(command->drift_ppm);
        const unsigned rho = (unsigned)state->elect.timers.drift_ppm;
        why_guard(out, ppm <= rho,
                  "within the allowed drift: the clock is %u ppm %s at %s, and the timers allow "
                  "for %u ppm",
                  ppm, command->drift_ppm < 0 ? "slow" : "fast", words_names(command->who).data,
                  rho);
        why_so(
            out,
            ppm <= rho
                ? "votes still outlast the leases that rest on them"
                : "a lease may outlast the votes that it rests on, which can cause a split brain");
        why_if(out, "with --set drift=%u the vote timeout would be long enough for it", ppm);
    }
}

/* ---- the network, and rule 7 ----------------------------------------------------------------- */

/* Explains a message that the network lost: why, how to prevent that, and what the node that
 * waits for the hop does now. */
static void explain_loss(const struct state *state, const struct why_case *about, struct why *out) {
    const struct event *event = about->event;
    const char *from = node_name(event->from), *to = node_name(event->to);
    const bool ack = event->message == MESSAGE_ACKNOWLEDGEMENT;
    why_add_plain(out, WHY_IS_RULE,
                  "no rule applies: the network lost the message before it arrived");

    switch (event->reason) {
    case DROP_PARTITION:
        why_guard(out, false, "the link is open: the link from %s to %s is cut", from, to);
        why_if(out, "`heal` (the key h) restores all links, `heal %s %s` this one", from, to);
        break;
    case DROP_DOWN:
        why_guard(out, false, "the receiver is up: %s is down", to);
        why_if(out, "`revive %s` (the key r) starts it from stable storage", to);
        break;
    case DROP_FULL:
        why_guard(out, false, "the message fits into the queue: that of %s is full", to);
        why_if(out, "a receiver that is not paused empties its queue");
        break;
    /* Any other loss is by the fault `loss`. */
    default:
        why_guard(out, false, "delivered: the message was lost at random on the link from %s to %s",
                  from, to);
        why_if(out, "`loss 0` turns the fault off; the seed decides which are lost");
    }

    /* The node that waits is the sender of the message, and so the receiver of a lost
     * acknowledgement. */
    if (!ack && about->sent != NULL && about->sent->direct)
        why_so(out, "nobody waits for this message, because all nodes were asked at once");
    else
        why_so(out, "without an answer %s skips %s after %s", ack ? to : from, ack ? from : to,
               short_time(state->elect.timers.hop_timeout_us).data);

    why_see(out, "ringleader list statements");
}

/* Explains why a node gave up waiting for the next one on the ring.  The node sees only silence;
 * the state shows the real cause. */
static void explain_skip(const struct state *state, const struct why_case *about, struct why *out) {
    const uint8_t node = about->event->node, next = about->event->skipped;
    const char *me = node_name(node), *to = node_name(next);
    const int64_t timeout_us = state->elect.timers.hop_timeout_us;
    const int64_t waited_us =
        about->sent != NULL ? time_minus(about->event->t_us, about->sent->t_us) : 0;
    why_rule(PROTOCOL_HOP, out);
    why_guard(out, false, "answered: no answer came from %s within the hop timeout of %s", to,
              short_time(timeout_us).data);
    /* A node doubles its timeout when acknowledgements come late. */
    if (waited_us >= 2 * timeout_us)
        why_so(out, "it even waited %s, because other answers had come late",
               short_time(waited_us).data);
    if (next >= state->elect.nodes)
        return; /* the event names no node of this ring */

    if (!state->node[next].live)
        why_so(out, "%s is down%s", to,
               state->elect.policy == QUORUM_ACTIVE ? ", but still in the membership" : "");
    else if (state->node[next].paused)
        why_so(out, "%s is paused and reads no messages", to);
    else if (!state_reaches(state, node, next))
        why_so(out, "the link from %s to %s is cut, so the message is lost", me, to);
    else if (!state_reaches(state, next, node))
        why_so(out, "the link from %s to %s is cut, so the answer is lost", to, me);
    else if (state->delay_us[node][next] > 0 || state->delay_us[next][node] > 0)
        why_so(out, "the link is slow: it adds %s there and %s back to the usual %s",
               short_time(state->delay_us[node][next]).data,
               short_time(state->delay_us[next][node]).data,
               short_time(state->elect.timers.hop_us).data);
    else
        why_so(out, "%s is running and reachable, so the message or its answer was lost or late",
               to);

    why_so(out, "the message goes to the node after %s. The next message will try %s again", to,
           to);
    why_if(out, "without skipping, one silent node would stop every message (--break hop-skip)");
}

/* Explains a SEND, DELIVER or DROP.  Losses, duplicates, acknowledgements and repeated attempts
 * belong to the network and rule 7; all others follow from a decision of the election. */
static void explain_message(const struct state *state, const struct why_case *about,
                            struct why *out) {
    static const struct fixed_lines duplicate = {
        "no rule applies: the fault `duplicate` doubled a message",
        "a repeated vote counts once, and every copy ends at its origin",
        "`duplicate 0` turns it off", "ringleader list statements: duplicate"
    };
    const struct event *event = about->event;
    const char *from = node_name(event->from), *to = node_name(event->to);
    const struct short_text timeout = short_time(state->elect.timers.hop_timeout_us);
    const bool sends = event->kind == EVENT_SEND, drops = event->kind == EVENT_DROP;
    const bool skipped = about->cause != NULL && about->cause->kind == EVENT_SKIP;

    /* The drops first.  SUPERSEDED: a newer message replaced one that still waited for its
     * acknowledgement.  UNANSWERED: every node up to the origin was tried in vain.  An
     * acknowledgement that is dropped here is no decision of the election either. */
    if (drops && !drop_table[event->reason].arrived) {
        explain_loss(state, about, out);
    } else if (drops && event->reason == DROP_SUPERSEDED) {
        why_rule(PROTOCOL_HOP, out);
        why_guard(out, true, "a newer one: another %s of %s is to be sent from here",
                  message_names[event->message], node_name(event->origin));
        why_so(out, "the older message, which has not been acknowledged, is given up");
        why_if(out, "had its acknowledgement come first, both would have travelled on");
    } else if (drops &&
               (event->reason == DROP_UNANSWERED || event->message == MESSAGE_ACKNOWLEDGEMENT)) {
        why_rule(PROTOCOL_HOP, out);
        why_guard(out, false,
                  "somebody answered: no node between %s and the message's origin %s answered",
                  node_name(event->node), node_name(event->origin));
        why_if(out, "one answer within %s would have carried it on", timeout.data);
    } else if (sends && event->copy_of != 0) {
        describe_fixed(&duplicate, out);
    } else if (event->message == MESSAGE_ACKNOWLEDGEMENT) {
        why_rule(PROTOCOL_HOP, out);
        why_guard(out, true, "answered: %s has the message, so %s need not try another", from, to);
        why_if(out, "without it %s would skip %s after %s", to, from, timeout.data);
    } else if (sends && (event->why == WHY_SILENCE || skipped)) {
        /* The next attempt after a skip.  The SEND says so itself (WHY_SILENCE), but only the
         * SKIP, if it is known, names the silent node. */
        const char *silent = skipped ? node_name(about->cause->skipped) : "the node before";
        why_rule(PROTOCOL_HOP, out);
        why_guard(
            out, false,
            "answered: %s did not answer within the hop timeout of %s, so the next node is tried",
            silent, timeout.data);
        why_if(out, "had %s answered, the message would be past it by now", silent);
    } else {
        decision_explain(state, about, out);
    }
}

/* ---- other events of the built-in election --------------------------------------------------- */

static const struct fixed_lines by_kind[EVENT_COUNT] = {
    [EVENT_COMMAND] = { "no rule applies: this is a command", .see = "ringleader list statements" },
    [EVENT_STOP] = { "no rule applies: `kill` ends the node's thread", NULL,
                     "a paused node would remember its lease and when its vote expires. A killed "
                     "one forgets both, which is why it waits after a revival",
                     "ringleader list statements: kill, revive" },
    [EVENT_PAUSE] = { "no rule applies: `pause` stops the node where it is",
                      "its clock keeps running, so its vote and any lease can expire during the "
                      "pause",
                      "had it been killed, it would forget its lease and when its vote expires",
                      "ringleader list statements: pause" },
    [EVENT_RESUME] = { "no rule applies: `resume` lets the node continue where it stopped",
                       "if it was the leader and its lease has expired, it steps down before it "
                       "reads any message",
                       "were a message read first, it could renew an expired lease while another "
                       "node leads",
                       "ringleader list statements: resume" },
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
                           "were it always to change at once, a quorum of the old membership and "
                           "one of the new could have no node in common (--break membership-delay)",
                           "ringleader help protocol; src/core/election/active.c" },
    [EVENT_EXPECT] = { "an expectation of the scenario", .see = "ringleader list statements" },
    [EVENT_VIOLATION] = { .what_if =
                              "with a quorum, no broken rule and clocks within the allowed drift, "
                              "the model checker finds no such case",
                          .see = "ringleader list properties; "
                                 "tests/oracles/model_checker/README.md" },
    [EVENT_CLOCK] = { "no rule applies: the whole process was suspended",
                      "that time is left out of the cluster's clock, so that no lease expires "
                      "because of it",
                      "by the wall clock every lease and vote would have expired at once",
                      "src/DECISIONS.md" },
    [EVENT_BUSY] = { "no rule applies: threads were ready to run, and no core was free",
                     "the times of the run can be too long by that much, or by an election that it "
                     "spoilt",
                     "a time limit that is missed meanwhile would be blamed on the nodes",
                     "ringleader help results" },
    [EVENT_OWN] = { "no rule applies: this event is no part of the election",
                    .see = "ringleader list events" },
};

/* Explains a node's start.  event->leader is whom it had last voted for: if anybody, it has
 * forgotten when its vote expires and must wait a whole P before it votes for another. */
static void explain_start(const struct state *state, const struct event *event, struct why *out) {
    why_rule(PROTOCOL_START, out);
    if (event->leader == NODE_NONE) {
        why_guard(out, true, "no vote on stable storage: %s has never voted",
                  node_name(event->node));
        /* Its term has fallen, so it has lost what it had stored. */
        if (state->node[event->node].term > event->term)
            (void)why_broken(state, RULE_STABLE_STORAGE, out);

        why_so(
            out,
            "it is free to vote at once, in term %u, and will start a pre-vote when it is its turn",
            event->term);
        why_if(out, "had it ever voted, it would vote for no other node for the first %s",
               short_time(state->elect.timers.vote_timeout_us).data);
        return;
    }

    why_guard(out, true,
              "a vote on stable storage: its stable storage holds a vote for %s in term %u",
              event->leader == event->node ? "itself" : node_name(event->leader), event->term);
    if (!why_broken(state, RULE_WAIT_AFTER_REVIVE, out))
        why_so(out,
               "it has forgotten when that vote expires, so it votes for no other node for a whole "
               "vote timeout, %s",
               short_time(time_minus(event->vote_until_us, event->t_us)).data);

    why_if(out, "without the wait it could vote for another while a leader still leads by its old "
                "vote (--break wait-after-revive shows it)");
}

/* Explains an event of the active list, the membership that `quorum active` counts by: whether
 * it has changed, the quorum now, and why pending changes must wait. */
static void explain_list(const struct state *state, const struct event *event, struct why *out) {
    const struct elect_config *elect = &state->elect;
    /* Each change of the list raises its version; `state` has the one before the event. */
    const bool changed = event->membership_version != state->version;
    why_guard(out, changed,
              changed ? "the membership changes: version %u of the membership is %s"
                      : "the membership changes: version %u of the membership remains %s for now",
              event->membership_version, words_names(event->members).data);
    if (elect->policy != QUORUM_ACTIVE)
        why_so(out, "the membership does not matter in this run, which has quorum %s",
               quorum_table[elect->policy].name);
    else
        why_so(out, "%u of %u votes are a quorum now",
               quorum_size(elect->policy, elect->nodes, event->members), set_count(event->members));
    if (!set_is_empty(event->leaving))
        why_so(out,
               "the removal of %s must wait: two changes are at least %s apart, so that any lease "
               "can expire in between",
               words_names(event->leaving).data,
               short_time(timers_membership_delay_us(&elect->timers)).data);
    if (!set_is_empty(event->joining))
        why_so(out,
               "%s can join %s after being revived, when it is free to vote and has voted for "
               "the leader",
               words_names(event->joining).data, short_time(timers_join_us(&elect->timers)).data);

    (void)why_broken(state, RULE_MEMBERSHIP_DELAY, out);
}

/* Explains a violation: what the property demands, and settings of the run that allow it. */
static void explain_violation(const struct state *state, const struct event *event,
                              struct why *out) {
    const enum property property = (enum property)event->property;
    why_add_plain(out, WHY_IS_RULE, "no rule applies: this is the result of a check");
    why_guard(out, false, "the property holds: %s is violated. It requires: %s",
              property_title(property), property_info(property)->help);

    if (state->elect.policy == QUORUM_NONE)
        why_add_plain(out, WHY_IS_NOTE,
                      "with quorum none, as in the textbook ring election, nothing prevents this");
    if (!timers_hold(&state->elect.timers, INEQUALITY_VOTE_COVERS_LEASE))
        why_add_plain(out, WHY_IS_NOTE,
                      "the timers of this run let a lease outlast the votes that it rests on");
}

/* A trace may come from anywhere: does this ring have the nodes that the event is about? */
static bool has_nodes(const struct state *state, const struct event *event) {
    const uint8_t nodes = state->elect.nodes;
    switch (event->kind) {
    case EVENT_MEMBERSHIP:
    case EVENT_COMMAND:
    case EVENT_EXPECT:
    case EVENT_VIOLATION:
    case EVENT_CLOCK:
    case EVENT_BUSY:
    case EVENT_OWN:
        return true;
    case EVENT_SEND:
    case EVENT_DELIVER:
        return event->from < nodes && event->to < nodes && event->origin < nodes;
    case EVENT_DROP:
        /* A loss in the network is explained without looking up any node's state. */
        return !drop_table[event->reason].arrived || (event->node < nodes && event->origin < nodes);
    default:
        return event->node < nodes;
    }
}

/* Explains any event of the built-in election: the fixed lines of its kind, then those with
 * numbers. */
static void explain_election(const struct state *state, const struct why_case *about,
                             struct why *out) {
    const struct event *event = about->event;
    if (!has_nodes(state, event)) {
        why_add_plain(out, WHY_IS_RULE,
                      "the trace names a node that this ring does not have, or none");
        why_see(out, "ringleader list events");
        return;
    }

    /* An event about the whole ring has no node; then node_state is not used.  lease_us is how
     * long its lease still runs. */
    const struct state_node *node_state = &state->node[event->node < NODES_MAX ? event->node : 0];
    const int64_t lease_us = time_minus(node_state->lease_us, event->t_us);
    describe_fixed(&by_kind[event->kind], out);

    switch (event->kind) {
    case EVENT_COMMAND:
        explain_command(state, &event->command, out);
        break;
    case EVENT_SEND:
    case EVENT_DELIVER:
    case EVENT_DROP:
        explain_message(state, about, out);
        break;
    case EVENT_SKIP:
        explain_skip(state, about, out);
        break;
    case EVENT_START:
        explain_start(state, event, out);
        break;
    case EVENT_MEMBERSHIP:
        explain_list(state, event, out);
        break;
    case EVENT_VIOLATION:
        explain_violation(state, event, out);
        break;
    case EVENT_EXPECT:
        why_guard(out, event->met, "true in time: the expectation was %s",
                  event->met ? "met in time" : "not met");
        break;
    case EVENT_OWN:
        why_so(out, "%s", event->own_info->help);
        break;
    case EVENT_STOP:
        if (state_leads(state, event->node, event->t_us))
            why_so(out, "it was the leader, and its lease would have been valid for another %s",
                   short_time(lease_us).data);
        if (why_broken(state, RULE_STABLE_STORAGE, out))
            why_so(out, "it forgets everything, including its term and its vote");
        else
            why_so(out,
                   "term %u and its vote for %s stay on stable storage. It forgets everything else",
                   node_state->term, node_name(node_state->voted));
        break;
    case EVENT_LEADER_WRITE:
        if (lease_us <= 0)
            why_guard(out, false, "a valid lease: according to the trace, its lease has expired");
        else
            why_guard(out, true, "a valid lease: its lease of term %u is valid for another %s",
                      event->term, short_time(lease_us).data);
        break;
    case EVENT_WRITE:
        why_guard(
            out, event->accepted,
            "a current fencing token: the write has fencing token %u, and the highest so far is %u",
            event->term, event->highest_token);
        if (!event->accepted)
            why_so(out, "a leader of a later term has written already, so this late write is "
                        "refused and does no harm");
        break;
    default:
        /* A kind with a fixed rule is explained already; the rest are decisions, or the effect
         * of a changed clock. */
        if (by_kind[event->kind].rule != NULL)
            break;
        if (event->why != WHY_CLOCK) {
            decision_explain(state, about, out);
            break;
        }
        why_add_plain(out, WHY_IS_RULE, "no rule applies: the rate of its clock has changed");
        why_so(
            out,
            "its vote or lease lasts as long on its own clock, but expires at another real time");
        why_if(out, "beyond a drift of %d ppm, a lease may outlast the votes that it rests on",
               (int)state->elect.timers.drift_ppm);
        why_see(out, "ringleader list statements: drift");
    }
}

/* Marks the lines that the first answer leaves out: the rule, the what-ifs, the sources, and the
 * guards that did not decide.  If no guard is known to have decided, all of them stay. */
static void mark_on_request(struct why *out) {
    bool has_decisive = false;
    for (const struct why_line *line = out->line; line < out->line + out->count; line++)
        has_decisive |= (line->kind == WHY_IS_HELD || line->kind == WHY_IS_FAILED) && !line->minor;

    for (struct why_line *line = out->line; line < out->line + out->count; line++) {
        line->on_request = line->kind == WHY_IS_RULE || line->kind == WHY_IS_WHEN ||
                           line->kind == WHY_IS_WHAT_IF || line->kind == WHY_IS_SOURCE ||
                           (line->minor && has_decisive);
    }
}

/* ---- programs -------------------------------------------------------------------------------- */

/* Says what a node was doing when a leader was due. */
static void describe_standing(const struct state *state, uint8_t node, struct why *out) {
    const struct state_node *self = &state->node[node];
    struct text text = text_local(WHY_TEXT_BYTES);
    if (!self->live)
        text_add(&text, "is down");
    else if (self->paused)
        text_add(&text, "is paused");
    else if (state_leads(state, node, state->now_us))
        text_add(&text, "leads");
    else if (self->role == ROLE_LEADER)
        text_add(&text, "has the role leader, but no lease that runs");
    else if (self->role != ROLE_FOLLOWER)
        text_add(&text, "is a candidate");
    else if (self->follows != NODE_NONE)
        text_addf(&text, "last named %s as its leader", node_name(self->follows));
    else
        text_add(&text, "names no leader");

    if (self->live && self->term != TERM_NONE)
        text_addf(&text, ", term %s", words_term(self->term).data);
    why_fact(out, "node", "%s %s", node_name(node), text.data);
}

/* Explains a violation of L1 (recovery) where the rules are unknown.  No event causes it, so this
 * tells who could have elected, and how far each node has got. */
static void explain_recovery(const struct state *state, struct why *out) {
    why_fact(out, "voters", "%s", words_names(state_voters(state)).data);
    why_fact(out, "network", "%s are running and connected",
             words_names(state_connected(state)).data);
    for (uint8_t i = 0; i < state->elect.nodes; i++)
        describe_standing(state, i, out);

    why_so(out, "they had the time of --recover to settle on one leader, and did not");
}

/* Does the command heal a link that is held? */
static bool releases_messages(const struct cuts *before, const struct command *command) {
    struct cuts after = *before;
    (void)cuts_command(&after, command);

    for (uint8_t from = 0; from < after.nodes; from++) {
        if (!set_is_empty(set_minus(before->held[from], after.blocked[from])))
            return true;
    }

    return false;
}

/* Adds what the trace shows where the rules are unknown: the input that the node responded to, and
 * the body of the message. */
static void why_event_by_reports(const struct state *state, const struct why_case *about,
                                 struct why *out) {
    const struct event *event = about->event, *cause = about->cause, *sent = about->sent;
    const bool arrives = event->kind == EVENT_DELIVER || event->kind == EVENT_DROP;
    if (event->kind == EVENT_VIOLATION && event->property == PROPERTY_L1)
        explain_recovery(state, out);

    /* What the program responded to; an arrival is itself such an input.  An ALARM is a program
     * being woken at the time that it had asked for. */
    /* In real time that is only the last input, and the answer may belong to an earlier one. */
    const char *label = state->answers_at_once ? "answers" : "last got";
    if (!arrives && cause != NULL && cause->kind == EVENT_ALARM)
        why_fact(out, label, "its own timer");
    if (!arrives && cause != NULL && cause->kind == EVENT_DELIVER)
        why_fact(out, label, "%s from %s%s%s", cause->message_type, node_name(cause->from),
                 sent != NULL ? ": " : "", sent != NULL ? sent->body : "");

    const struct event *message = event->kind == EVENT_SEND ? event : NULL;
    if (arrives)
        message = sent;
    if (message != NULL && message->body[0] != '\0')
        why_fact(out, "body", "%s", message->body);

    if (event->kind == EVENT_VOTERS)
        why_so(out, "a new list of voters counts once a majority of it goes by it, and no majority "
                    "of the old list is left that does not");

    /* HANG: the node waits for a disk that hangs, in the middle of storing a value. */
    if (event->kind == EVENT_HANG)
        why_so(out, "it neither receives nor sends until its disk is freed. If it is killed first, "
                    "the value is lost");
    if (event->kind != EVENT_COMMAND)
        return;

    why_so(out, "%s", command_info_of(&event->command)->help);
    if (releases_messages(&state->cuts, &event->command))
        why_so(out, "the messages that were held back can arrive now");
}

void why_event(const struct state *before, const struct why_case *about, struct why *out) {
    const struct event *event = about->event;
    const bool violation = event->kind == EVENT_VIOLATION;
    struct text says = text_local(WHY_TEXT_BYTES);
    *out = (struct why){ .rule = -1 };
    event_describe(event, &before->elect, &says);
    why_answer(out, "%s", says.data);

    if (before->subject->has_known_rules) {
        explain_election(before, about, out);
        mark_on_request(out);
    } else {
        why_event_by_reports(before, about, out);
    }

    if (violation && event->cause_seq > 0)
        why_so(out, "the cause is event %u of the trace", event->cause_seq);

    /* Rules that are switched off and may have to do with it, unless they are named already. */
    for (unsigned i = 0; i < RULE_COUNT; i++) {
        const enum rule rule = (enum rule)i;
        const bool related = violation || (out->rule >= 0 && rule_table[rule].number == out->rule);
        if (related && rule_broken(before->elect.broken, rule) && !rule_broken(out->broken, rule))
            why_add_plain(out, WHY_IS_NOTE, "this run breaks a rule on purpose (--break %s): %s",
                          rule_table[rule].name, rule_table[rule].change);
    }

    why_sort(out);
}
