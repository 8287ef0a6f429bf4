/* Formats each kind of event as a sentence, and as a first-person announcement. */
#include "core/describe/event_text.h"

#include <inttypes.h>
#include <string.h>

#include "core/base/json.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/term.h"
#include "core/trace/voters.h"

/* Returns "a ", "an " or "" to precede a role name that a node reports.  Only known nouns get an
 * article: "is a follower", but "is starting". */
static const char *role_article(const char *role) {
    const bool is_special = voter_status_from_role(VOTER_STATUS_FULL, role) != VOTER_STATUS_FULL;
    if (is_special && !text_equal(role, "removed"))
        return strchr("aeiou", role[0]) != NULL ? "an " : "a ";
    return text_equal(role, "follower") || text_equal(role, "candidate") ? "a " : "";
}

/* ---- event descriptions ---- */

/* Appends the link and content of a message: "B > C heartbeat of A, term 3", or for a program "B >
 * C ask, term 3".  For an EVENT_SEND, also appends its votes and the term that it requests. */
static void describe_message(const struct event *event, struct text *out) {
    const bool send = event->kind == EVENT_SEND, heartbeat = event->message == MESSAGE_HEARTBEAT;
    if (send && event->duplicate_of != 0)
        text_append(out, "copy ");
    text_appendf(out, "%s > %s ", node_name(event->from), node_name(event->to));
    if (event->message_type[0] != '\0') {
        text_appendf(out, "%s", event->message_type);
        term_describe(", ", event->term, out);
        return;
    }

    text_appendf(out, "%s%s of %s", event->direct ? "direct " : "", message_names[event->message],
                 node_name(event->origin));
    /* In the built-in election only heartbeats and releases are shown with a term.  `votes`
     * holds the voters of a heartbeat, or the nodes that have passed a pre-vote on. */
    if (heartbeat || event->message == MESSAGE_RESIGNATION)
        text_appendf(out, ", term %u", event->term);
    if (send && (heartbeat || event->message == MESSAGE_PRE_VOTE))
        text_appendf(out, heartbeat ? ", votes of %s" : ", passed on by %s",
                     short_letters(event->votes).data);
    if (send && event->needed_term != 0)
        text_appendf(out, ", needs term %u", event->needed_term);
}

static void describe_drop(const struct event *event, struct text *out) {
    if (drop_table[event->drop_reason].arrived) {
        const char *whose =
            event->origin == event->node ? "its own" : text_temp("%s's", node_name(event->origin));
        text_appendf(out, "%s ignores %s %s", node_name(event->node), whose,
                     message_names[event->message]);
    } else {
        describe_message(event, out);
        text_append(out, " dropped");
    }

    text_appendf(out, ": %s", drop_table[event->drop_reason].description);
}

/* Appends the reason for a role change.  The standard text lists the checks that passed, so it is
 * replaced if a broken rule skips one of them. */
static void describe_reason(enum reason reason, struct rule_set broken, struct text *out) {
    /* The three checks of a returned heartbeat, each true unless disabled: the lease counts from
     * the send time, a quorum has voted, and the term is the node's own. */
    const bool in_time = !rule_is_broken(broken, RULE_LEASE_FROM_SEND);
    const bool quorum = !rule_is_broken(broken, RULE_REPLY_QUORUM);
    const bool term = !rule_is_broken(broken, RULE_REPLY_TERM);
    if (reason == REASON_PRE_VOTE_WON && rule_is_broken(broken, RULE_PRE_VOTE_QUORUM)) {
        text_append(
            out,
            "its pre-vote returned, and no quorum is required for that (--break pre-vote-quorum)");
    } else if (reason == REASON_QUORUM_VOTED && !(in_time && quorum && term)) {
        text_appendf(out, "its heartbeat returned%s", in_time ? " in time" : "");
        if (quorum)
            text_append(out, ", with the votes of a quorum");
        if (term)
            text_append(out, quorum ? " in its term" : ", in its term");
        if (!quorum)
            text_append(out, "; its votes are not counted (--break reply-quorum)");
        if (!term)
            text_append(out, "; any term is accepted (--break reply-term)");
        if (!in_time)
            text_append(out, "; the lease counts from its arrival (--break lease-from-send)");
    } else {
        text_append(out, reason_table[reason].description);
    }
}

/* Returns true if this EVENT_ROLE only records a failed poll. */
static bool is_no_response(const struct event *event) {
    return text_equal(event->role_name, ROLE_NAME_UNKNOWN);
}

/* Appends a node's new role and term, with the reason.  A program's role_name is used verbatim. */
static void describe_role(const struct event *event, struct rule_set broken, struct text *out) {
    static const char *const becomes[] = { [ROLE_FOLLOWER] = "is a follower again",
                                           [ROLE_CANDIDATE] = "requests votes",
                                           [ROLE_LEADER] = "leads" };
    const char *node = node_name(event->node);
    if (event->role_name[0] == '\0') {
        text_appendf(out, "%s %s, term %u: ", node, becomes[event->role], event->term);
        describe_reason(event->reason, broken, out);
        return;
    }

    if (is_no_response(event)) {
        text_appendf(out, "%s does not answer", node);
        return;
    }

    if (event->role == ROLE_LEADER)
        text_appendf(out, "%s leads", node);
    else
        text_appendf(out, "%s is %s%s", node, role_article(event->role_name), event->role_name);

    term_describe(", ", event->term, out);
    if (event->explanation[0] != '\0')
        text_appendf(out, ": %s", event->explanation);
}

/* Appends that a node starts, with its persisted term and vote.  A node that had voted waits before
 * it votes for another, unless that rule is broken. */
static void describe_start(const struct event *event, struct text *out) {
    text_appendf(out, "%s %s", node_name(event->node), event->revived ? "is revived" : "starts");
    term_describe(", ", event->term, out);
    /* voted_for is valid only together with a term. */
    if (event->term == TERM_NONE || event->voted_for == NODE_NONE)
        return;

    text_appendf(out, "; it had voted for %s, and ", node_name(event->voted_for));
    if (event->vote_until_us > event->t_us) {
        text_appendf(out, "votes for nobody else for %s",
                     short_time(time_minus(event->vote_until_us, event->t_us)).data);
    } else {
        text_append(out, "is free to vote immediately");
    }
}

/* Appends a vote and how long it is valid.  A broken rule can make it expire immediately. */
static void describe_vote(const struct event *event, struct text *out) {
    text_appendf(out, "%s votes for %s in term %u", node_name(event->node),
                 event->leader == event->node ? "itself" : node_name(event->leader), event->term);

    if (event->vote_until_us > event->t_us) {
        text_appendf(out, " (valid for %s)",
                     short_time(time_minus(event->vote_until_us, event->t_us)).data);
    } else {
        text_append(out, " (the vote expires immediately)");
    }
}

/* Appends a lease's duration and, in the built-in election, its voters.  A program that reports no
 * lease leads indefinitely. */
static void describe_lease(const struct event *event, struct text *out) {
    const char *node = node_name(event->node);
    const struct short_text left = short_time(time_minus(event->lease_until_us, event->t_us));

    if (event->lease_until_us == TIME_NEVER) {
        text_appendf(out, "%s leads until it reports otherwise", node);
    } else if (set_is_empty(event->votes) && event->lease_until_us <= event->t_us) {
        text_appendf(out, "%s holds no lease", node);
        term_describe(", ", event->term, out);
    } else if (set_is_empty(event->votes)) { /* a program */
        text_appendf(out, "%s holds a lease for %s", node, left.data);
        term_describe(", ", event->term, out);
    } else {
        text_appendf(out, "%s holds the lease of term %u for %s, by the votes of %s", node,
                     event->term, left.data, short_letters(event->votes).data);
    }
}

static void describe_voters(const struct event *event, struct text *out) {
    if (set_is_empty(event->voters)) {
        text_appendf(out, "%s does not report who votes", node_name(event->node));
        return;
    }

    text_appendf(out, "%s counts the vote%s of %s", node_name(event->node),
                 plural(set_count(event->voters)), short_names(event->voters).data);
    if (!set_is_empty(event->next_voters))
        text_appendf(out, ", and needs a majority of %s, too",
                     short_names(event->next_voters).data);
}

void event_describe(const struct event *event, const struct cluster_config *cluster,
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
        text_appendf(out, "%s is down", node);
        return;
    case EVENT_PAUSE:
        text_appendf(out, "%s is paused", node);
        return;
    case EVENT_RESUME:
        text_appendf(out, "%s resumes", node);
        return;
    case EVENT_PRE_VOTE:
        text_appendf(out, "%s starts a pre-vote", node);
        return;
    case EVENT_ROLE:
        describe_role(event, cluster->broken_rules, out);
        return;
    case EVENT_FOLLOW:
        text_appendf(out, "%s follows %s", node, node_name(event->leader));
        term_describe(" in ", event->term, out);
        if (event->explanation[0] != '\0')
            text_appendf(out, ": %s", event->explanation);
        return;
    case EVENT_RELEASE:
        text_appendf(out, "%s is free to vote: %s has resigned", node, node_name(event->leader));
        return;
    case EVENT_LEADER_WRITE:
        text_appendf(out, "%s sends write %u of term %u", node, event->write_number, event->term);
        return;
    case EVENT_WRITE:
        text_appendf(out, "resource %s %s's write %u, fencing token %u",
                     event->accepted ? "accepts" : "REFUSES", node, event->write_number,
                     event->term);
        if (!event->accepted)
            text_appendf(out, " (it has seen %u)", event->highest_token);
        return;
    case EVENT_SEND:
        describe_message(event, out);
        return;
    case EVENT_DELIVER:
        describe_message(event, out);
        text_append(out, " arrives");
        return;
    case EVENT_DROP:
        describe_drop(event, out);
        return;
    case EVENT_SKIP:
        text_appendf(out, "%s skips %s: no answer", node, node_name(event->skipped));
        return;
    case EVENT_MEMBERSHIP:
        text_appendf(out, "the membership is %s",
                     set_is_empty(event->members) ? "empty" : short_set(event->members).data);
        if (!set_is_empty(event->joining))
            text_appendf(out, "; waiting to join: %s", short_set(event->joining).data);
        if (!set_is_empty(event->leaving))
            text_appendf(out, "; waiting to leave: %s", short_set(event->leaving).data);
        return;
    case EVENT_COMMAND:
        command_describe(&event->command, out);
        return;
    case EVENT_EXPECT:
        event_append_statement(event->statement, &cluster->timers, out);
        text_append(out, event->met ? ": met" : ": not met");
        return;
    case EVENT_VIOLATION:
        text_appendf(out, "%s: %s", event->expected ? "expected violation" : "VIOLATION",
                     event->detail);
        return;
    case EVENT_CLOCK:
        text_appendf(out, "the process did not run for %s; that time is left out",
                     short_time(event->skipped_us).data);
        return;
    case EVENT_ALARM:
        text_appendf(out, "%s's timer fires", node);
        return;
    case EVENT_HANG:
        text_appendf(out, "%s waits for its disk", node);
        return;
    case EVENT_STORE:
        text_appendf(out, "%s stores %s", node, event->stored_value);
        return;
    case EVENT_ERROR:
        text_appendf(out, "%s", event->detail);
        return;
    case EVENT_READY:
        text_append(out, "the cluster has started");
        return;
    case EVENT_VOTERS:
        describe_voters(event, out);
        return;
    case EVENT_BUSY:
        text_appendf(out, "the run waited up to %s for a core",
                     short_time(event->cpu_wait_us).data);
        return;
    case EVENT_CUSTOM:
        event->custom_info->describe(event, out);
        return;
    case EVENT_COUNT:
        break;
    }

    UNREACHABLE();
}

/* ---- message details ---- */

void event_append_body(const struct event *send, struct text *out) {
    enum { FIELDS_MAX = 3, FIELD_BYTES_MAX = 16 };
    const char *body = send->body;
    struct json_member field;
    if (!json_is_object(body))
        return;

    for (int count = 0; count < FIELDS_MAX && json_next(&body, &field);) {
        if (json_string_equals(field.name, "type") || json_string_equals(field.name, "term"))
            continue;
        if (json_length(field.name) > FIELD_BYTES_MAX || json_length(field.value) > FIELD_BYTES_MAX)
            continue;

        text_appendf(out, ", %.*s ", (int)json_length(field.name) - 2, field.name + 1);
        json_copy_raw(field.value, out);
        count++;
    }
}

void event_describe_reply(const struct event *send, struct text *out) {
    const bool is_heartbeat = send->message == MESSAGE_HEARTBEAT;
    text_appendf(out, "%s %s%s%s", node_name(send->from),
                 send->message == MESSAGE_PRE_VOTE ? "grants the pre-vote and " : "",
                 send->direct ? "sends it back" : "passes it on",
                 is_heartbeat ? " without a vote" : "");

    if (is_heartbeat && send->needed_term != 0)
        text_appendf(out, ", asking for term %u", send->needed_term);
}

void event_describe_broadcast(const struct event *send, struct node_set receivers,
                              const struct state *state, struct text *out) {
    if (state->subject->has_message_types) {
        const bool is_to_all = set_count(receivers) == state->cluster.node_count - 1;
        text_appendf(out, "%s sends %s to %s", node_name(send->from), send->message_type,
                     is_to_all ? "all others" : short_set(receivers).data);
        return;
    }

    text_appendf(out, "%s asks the others directly: %s on the ring has failed",
                 node_name(send->from),
                 send->message == MESSAGE_PRE_VOTE ? "a pre-vote" : "its last heartbeat");
}

/* ---- announcements ---- */

/* Returns why a node of the built-in election becomes a follower, in the first person. */
static const char *first_person_reason(enum reason reason) {
    switch (reason) {
    case REASON_LEASE_EXPIRED:
        return "my lease expired before I could renew it";
    case REASON_CANDIDATE_TIMEOUT:
        return "too few nodes voted for me in time";
    case REASON_RESIGNED:
        return "I was asked to resign";
    case REASON_VOTED_FOR_ANOTHER:
        return "I have voted for another node";
    case REASON_HIGHER_PRIORITY_LEADER:
        return "I have heard from a better leader";
    default:
        return reason_table[reason].description;
    }
}

/* Returns true if "I am ROLE" is grammatical, as for "a witness" and "syncing", but not "error". */
static bool can_follow_i_am(const char *role) {
    const size_t length = strlen(role);
    return role_article(role)[0] != '\0' || (length > 3 && text_equal(role + length - 3, "ing"));
}

/* Appends a node's announcement of its new role.  A new leader announces itself only when it gets
 * its lease. */
static void announce_role(const struct event *event, const struct state *before, struct text *out) {
    const bool led = before->node[event->node].has_led;
    const char *giving_up = led ? "I am no longer the leader" : "I give up";
    if (led && before->is_multi_primary)
        giving_up = "I am no longer a primary";
    if (event->role == ROLE_LEADER)
        return;
    /* The built-in election supplies a reason, and becomes a follower only by giving up. */
    if (!before->subject->reports_roles) {
        if (event->role == ROLE_CANDIDATE)
            text_appendf(out, "I request your votes in term %" PRIu32 ".", event->term);
        else if (event->role == ROLE_FOLLOWER)
            text_appendf(out, "%s: %s.", giving_up, first_person_reason(event->reason));
        return;
    }

    /* A program supplies its own role name and explanation. */
    const bool follower = text_equal(event->role_name, "follower");
    if (led || follower)
        text_append(out, giving_up);
    else if (before->subject->is_polled && !can_follow_i_am(event->role_name))
        text_appendf(out, "My role is now `%s`", event->role_name);
    else
        text_appendf(out, "I am %s%s", role_article(event->role_name), event->role_name);

    text_appendf(out, "%s%s.", event->explanation[0] != '\0' ? ": " : "", event->explanation);
}

/* Returns true if this is the node's first lease as leader, or its first in a new term. */
static bool is_newly_elected(const struct state *before, const struct event *lease) {
    const struct state_node *node = &before->node[lease->node];
    return !node->has_led || (before->subject->has_known_rules && node->lease_term != lease->term);
}

bool event_describe_announcement(const struct event *event, const struct state *before,
                                 struct text *out) {
    if (event->node >= NODES_MAX)
        return false;

    switch (event->kind) {
    case EVENT_PRE_VOTE:
        text_append(out, "I am starting a pre-vote.");
        return true;
    case EVENT_ROLE:
        if (is_no_response(event))
            return false;
        announce_role(event, before, out);
        return true;
    case EVENT_LEASE:
        if (is_newly_elected(before, event))
            text_append(out, before->is_multi_primary ? "I am a primary." : "I am the leader!");
        return true;
    case EVENT_LEADER_WRITE:
        text_appendf(out, "Periodic work: %" PRIu32 " write%s so far in term %" PRIu32 ".",
                     event->write_number, plural(event->write_number), event->term);
        return true;
    default:
        return false;
    }
}
