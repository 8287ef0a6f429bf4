/* The table of events, and events in words. */
#include "core/trace/event.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/config.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/trace/command.h"
#include "core/trace/term.h"
#include "core/trace/voters.h"

#define X(symbol, word, bits, text) { .name = word, .traits = bits, .help = text },
const struct event_info event_info[] = { EVENTS(X) };
#undef X

enum role role_by_name(const char *word) {
    if (text_equal(word, "leader"))
        return ROLE_LEADER;
    return text_equal(word, "candidate") ? ROLE_CANDIDATE : ROLE_FOLLOWER;
}

const char *role_article(const char *word) {
    const bool is_special = standing_after(STANDING_FULL, word) != STANDING_FULL;
    if (is_special && !text_equal(word, "removed"))
        return strchr("aeiou", word[0]) != NULL ? "an " : "a ";
    return text_equal(word, "follower") || text_equal(word, "candidate") ? "a " : "";
}

/* ---- events in words ---- */

/* Writes the link and content of a message: "B > C heartbeat of A, term 3", or for a program "B
 * > C ask, term 3".  At its sending, the votes that it carries and the term that it asks for
 * follow. */
static void describe_message(const struct event *event, struct text *out) {
    const bool send = event->kind == EVENT_SEND, heartbeat = event->message == MESSAGE_HEARTBEAT;
    if (send && event->copy_of != 0)
        text_add(out, "copy ");
    text_addf(out, "%s > %s ", node_name(event->from), node_name(event->to));
    if (event->message_type[0] != '\0') {
        text_addf(out, "%s", event->message_type);
        term_describe(", ", event->term, out);
        return;
    }

    text_addf(out, "%s%s of %s", event->direct ? "direct " : "", message_names[event->message],
              node_name(event->origin));
    /* In the built-in election only heartbeats and releases are shown with a term.  `votes`
     * holds the voters of a heartbeat, or the nodes that have passed a pre-vote on. */
    if (heartbeat || event->message == MESSAGE_RESIGNATION)
        text_addf(out, ", term %u", event->term);
    if (send && (heartbeat || event->message == MESSAGE_PRE_VOTE))
        text_addf(out, heartbeat ? ", votes of %s" : ", passed on by %s",
                  short_letters(event->votes).data);
    if (send && event->need != 0)
        text_addf(out, ", needs term %u", event->need);
}

/* Writes that a message arrived and was ignored, or was lost on its way, and why. */
static void describe_drop(const struct event *event, struct text *out) {
    if (drop_table[event->reason].arrived) {
        const char *whose =
            event->origin == event->node ? "its own" : text_temp("%s's", node_name(event->origin));
        text_addf(out, "%s ignores %s %s", node_name(event->node), whose,
                  message_names[event->message]);
    } else {
        describe_message(event, out);
        text_add(out, " dropped");
    }

    text_addf(out, ": %s", drop_table[event->reason].words);
}

/* Writes the reason for a change of role.  The usual words name the checks that were passed, so
 * if a broken rule skips one of them, this says so instead. */
static void describe_reason(enum reason why, struct rule_set broken, struct text *out) {
    /* The three checks of a heartbeat that has returned, each true unless it is switched off:
     * the lease counts from its sending, it has a quorum's votes, and it is of the node's term. */
    const bool in_time = !rule_broken(broken, RULE_LEASE_FROM_SEND);
    const bool quorum = !rule_broken(broken, RULE_REPLY_QUORUM);
    const bool term = !rule_broken(broken, RULE_REPLY_TERM);
    if (why == WHY_PRE_VOTE_WON && rule_broken(broken, RULE_PRE_VOTE_QUORUM)) {
        text_add(
            out,
            "its pre-vote returned, and no quorum is required for that (--break pre-vote-quorum)");
    } else if (why == WHY_QUORUM_VOTED && !(in_time && quorum && term)) {
        text_addf(out, "its heartbeat returned%s", in_time ? " in time" : "");
        if (quorum)
            text_add(out, ", with the votes of a quorum");
        if (term)
            text_add(out, quorum ? " in its term" : ", in its term");
        if (!quorum)
            text_add(out, "; nobody counts its votes (--break reply-quorum)");
        if (!term)
            text_add(out, "; any term will do (--break reply-term)");
        if (!in_time)
            text_add(out, "; the lease counts from its arrival (--break lease-from-send)");
    } else {
        text_add(out, reason_table[why].words);
    }
}

/* Writes a node's new role and term, with the reason.  A program, which has a role_name, is
 * quoted in its own words. */
static void describe_role(const struct event *event, struct rule_set broken, struct text *out) {
    static const char *const becomes[] = { [ROLE_FOLLOWER] = "is a follower again",
                                           [ROLE_CANDIDATE] = "requests votes",
                                           [ROLE_LEADER] = "leads" };
    const char *node = node_name(event->node);
    if (event->role_name[0] == '\0') {
        text_addf(out, "%s %s, term %u: ", node, becomes[event->role], event->term);
        describe_reason(event->why, broken, out);
        return;
    }

    if (event->role == ROLE_LEADER)
        text_addf(out, "%s leads", node);
    else
        text_addf(out, "%s is %s%s", node, role_article(event->role_name), event->role_name);

    term_describe(", ", event->term, out);
    if (event->explanation[0] != '\0')
        text_addf(out, ": %s", event->explanation);
}

/* Writes that a node starts, with the term and vote that it recalls.  A node that had voted
 * waits before it votes for another, unless a broken rule leaves that wait out. */
static void describe_start(const struct event *event, struct text *out) {
    text_addf(out, "%s %s", node_name(event->node), event->revived ? "is revived" : "starts");
    term_describe(", ", event->term, out);
    /* voted_for means something only together with a term. */
    if (event->term == TERM_NONE || event->voted_for == NODE_NONE)
        return;

    text_addf(out, "; it had voted for %s, and ", node_name(event->voted_for));
    if (event->vote_until_us > event->t_us) {
        text_addf(out, "votes for nobody else for %s",
                  short_time(time_minus(event->vote_until_us, event->t_us)).data);
    } else {
        text_add(out, "is free to vote at once");
    }
}

/* Writes a vote and how long it is valid.  A broken rule can make it expire at once. */
static void describe_vote(const struct event *event, struct text *out) {
    text_addf(out, "%s votes for %s in term %u", node_name(event->node),
              event->leader == event->node ? "itself" : node_name(event->leader), event->term);

    if (event->vote_until_us > event->t_us) {
        text_addf(out, " (valid for %s)",
                  short_time(time_minus(event->vote_until_us, event->t_us)).data);
    } else {
        text_add(out, " (the vote expires at once)");
    }
}

/* Writes a lease: how long it runs and, in the built-in election, whose votes it rests on.  A
 * program that reports no lease leads without an end. */
static void describe_lease(const struct event *event, struct text *out) {
    const char *node = node_name(event->node);
    const struct short_text left = short_time(time_minus(event->lease_until_us, event->t_us));

    if (event->lease_until_us == TIME_NEVER) {
        text_addf(out, "%s leads until it says otherwise", node);
    } else if (set_is_empty(event->votes) && event->lease_until_us <= event->t_us) {
        text_addf(out, "%s holds no lease", node);
        term_describe(", ", event->term, out);
    } else if (set_is_empty(event->votes)) { /* a program */
        text_addf(out, "%s holds a lease for %s", node, left.data);
        term_describe(", ", event->term, out);
    } else {
        text_addf(out, "%s holds the lease of term %u for %s, by the votes of %s", node,
                  event->term, left.data, short_letters(event->votes).data);
    }
}

/* Writes whom a node takes for the voters. */
static void describe_voters(const struct event *event, struct text *out) {
    if (set_is_empty(event->voters)) {
        text_addf(out, "%s does not say who votes", node_name(event->node));
        return;
    }

    text_addf(out, "%s counts the vote%s of %s", node_name(event->node),
              set_count(event->voters) == 1 ? "" : "s", short_names(event->voters).data);
    if (!set_is_empty(event->next_voters))
        text_addf(out, ", and needs a majority of %s, too", short_names(event->next_voters).data);
}

void event_add_statement(const char *statement, const struct timers *timers, struct text *out) {
    for (const char *at = statement; *at != '\0';) {
        const size_t length = *at == ' ' ? 1 : strcspn(at, " ");
        struct duration duration;
        struct reader word;
        reader_init(&word, at, length, NODES_MAX);

        const bool is_multiple = *at >= '0' && *at <= '9' && reader_counted(&word, &duration) &&
                                 duration.unit != DURATION_US;
        const int64_t us = is_multiple ? timers_duration_us(timers, duration) : 0;
        /* A timer that the run does not have is 0, and is left as it was written. */
        if (us > 0)
            text_add(out, short_time(us).data);
        else
            text_add_n(out, at, length);

        at += length;
    }
}

void event_describe(const struct event *event, struct text *out) {
    static const struct elect_config unknown = { 0 };
    event_describe_in(event, &unknown, out);
}

void event_describe_in(const struct event *event, const struct elect_config *elect,
                       struct text *out) {
    const char *node = node_name(event->node);
    switch (event->kind) {
    case EVENT_START:
        describe_start(event, out);
        return;
    case EVENT_VOTE:
        describe_vote(event, out);
        return;
    case EVENT_LEASE:
        describe_lease(event, out);
        return;
    case EVENT_STOP:
        text_addf(out, "%s is down", node);
        return;
    case EVENT_PAUSE:
        text_addf(out, "%s is paused", node);
        return;
    case EVENT_RESUME:
        text_addf(out, "%s resumes", node);
        return;
    case EVENT_PRE_VOTE:
        text_addf(out, "%s starts a pre-vote", node);
        return;
    case EVENT_ROLE:
        describe_role(event, elect->broken, out);
        return;
    case EVENT_FOLLOW:
        text_addf(out, "%s follows %s", node, node_name(event->leader));
        term_describe(" in ", event->term, out);
        if (event->explanation[0] != '\0')
            text_addf(out, ": %s", event->explanation);
        return;
    case EVENT_RELEASE:
        text_addf(out, "%s is free to vote: %s has resigned", node, node_name(event->leader));
        return;
    case EVENT_LEADER_WRITE:
        text_addf(out, "%s sends write %u of term %u", node, event->write_number, event->term);
        return;
    case EVENT_WRITE:
        text_addf(out, "resource %s %s's write %u, fencing token %u",
                  event->accepted ? "accepts" : "REFUSES", node, event->write_number, event->term);
        if (!event->accepted)
            text_addf(out, " (it has seen %u)", event->highest_token);
        return;
    case EVENT_SEND:
        describe_message(event, out);
        return;
    case EVENT_DELIVER:
        describe_message(event, out);
        text_add(out, " arrives");
        return;
    case EVENT_DROP:
        describe_drop(event, out);
        return;
    case EVENT_SKIP:
        text_addf(out, "%s skips %s: no answer", node, node_name(event->skipped));
        return;
    case EVENT_MEMBERSHIP:
        text_addf(out, "the membership is %s",
                  set_is_empty(event->members) ? "empty" : short_set(event->members).data);
        if (!set_is_empty(event->joining))
            text_addf(out, "; waiting to join: %s", short_set(event->joining).data);
        if (!set_is_empty(event->leaving))
            text_addf(out, "; waiting to leave: %s", short_set(event->leaving).data);
        return;
    case EVENT_COMMAND:
        command_describe(&event->command, out);
        return;
    case EVENT_EXPECT:
        event_add_statement(event->statement, &elect->timers, out);
        text_add(out, event->met ? ": met" : ": not met");
        return;
    case EVENT_VIOLATION:
        text_addf(out, "%s: %s", event->expected ? "expected violation" : "VIOLATION",
                  event->detail);
        return;
    case EVENT_CLOCK:
        text_addf(out, "the process did not run for %s; that time is left out",
                  short_time(event->left_out_us).data);
        return;
    case EVENT_ALARM:
        text_addf(out, "%s's timer fires", node);
        return;
    case EVENT_HANG:
        text_addf(out, "%s waits for its disk", node);
        return;
    case EVENT_STORE:
        text_addf(out, "%s stores %s", node, event->stored_value);
        return;
    case EVENT_ERROR:
        text_addf(out, "%s", event->detail);
        return;
    case EVENT_READY:
        text_add(out, "the cluster has started");
        return;
    case EVENT_VOTERS:
        describe_voters(event, out);
        return;
    case EVENT_BUSY:
        text_addf(out, "the machine is busy: the run waited up to %s for a core",
                  short_time(event->core_wait_us).data);
        return;
    case EVENT_OWN:
        event->own_info->describe(event, out);
        return;
    case EVENT_COUNT:
        break;
    }

    UNREACHABLE();
}
