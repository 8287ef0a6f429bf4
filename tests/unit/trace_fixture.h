/* A fixture for hand-written traces.  Each line has a time, optionally followed by a command such
 * as `cut A B`, by `list 2 AB [joining X] [leaving X]`, or by an action of one or more nodes:
 *
 *     A starts [in term 1, voted B, until T]  stops, pauses, resumes, wakes, campaigns, resigns
 *     A is elected in term 1                  follower, leader, or any role of a program
 *     B votes for A in term 1 until T         follows A; releases A
 *     A leases term 1 by AB until T [list N]  leads: is leader, and leases
 *     A wins term 1 by AB until T [bound T]   votes, heartbeat, followers, role and lease in one
 *     A writes in term 1                      passes, bounces: the fence accepts or refuses it
 *     A sends [C's pre-vote] [#1] to B        direct, reordered, copy N, term N, type WORD
 *     B gets [#1] from A                      drops [#1] from A, reason WORD
 *     A fails saying TEXT                     stores saying TEXT
 *
 * By default a vote lasts P and a lease L, but a program's lease never expires.  The default
 * message is the sender's heartbeat of term 1, and the default arrival is the last message sent.
 */
#pragma once

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "core/trace/term.h"
#include "runtime/session/subject_builtin.h"
#include "runtime/session/subject_program.h"
#include "systems/subject/trace/events.h"

#include "unit/notation.h"

static struct {
    struct trace_header header;
    void (*put)(const struct event *event);
    int64_t now_us;
    uint64_t last_id;
    uint32_t version; /* of the active list */
} trace;

static inline void trace_begin(struct cluster_config config, void (*put)(const struct event *)) {
    memset(&trace, 0, sizeof trace);
    trace.header = (struct trace_header){ .subject = &subject_builtin,
                                          .engine = ENGINE_SIM,
                                          .cluster = config };
    for (uint8_t i = 0; i < config.node_count; i++)
        trace.header.ring[i] = i;
    trace.put = put;
    trace.version = 1;
}

/* Starts a trace of three external programs. */
static inline void trace_begin_programs(void (*put)(const struct event *)) {
    trace_begin(
        (struct cluster_config){ .node_count = 3, .policy = QUORUM_NONE, .timers.hop_us = MS(5) },
        put);
    trace.header.subject = &subject_program;
}

static inline bool trace_reports_roles(void) {
    return trace.header.subject->reports_roles;
}

static inline struct event blank_event(enum event_kind kind, uint8_t node) {
    struct event event;
    memset(&event, 0, sizeof event);
    event.t_us = trace.now_us;
    event.kind = kind;
    event.node = node;
    event.leader = event.from = event.to = event.origin = NODE_NONE;
    event.term = trace_reports_roles() ? TERM_NONE : 0;
    return event;
}

static inline struct event blank_system_event(enum system_event_kind kind, uint8_t node) {
    struct event event = blank_event(EVENT_CUSTOM, node);
    event.custom_info = &system_events[kind];
    return event;
}

/* Returns the field with the expiry of the lease or vote that the event starts. */
static inline int64_t *end_of(struct event *event) {
    return event->kind == EVENT_LEASE ? &event->lease_until_us : &event->vote_until_us;
}

/* Parses the text after the verb.  A node without a preceding keyword is stored in `leader`. */
static inline void read_details(char *line, struct event *event, int64_t *vote_until_us) {
    for (const char *word; *(word = next_word(&line)) != '\0';) {
        if (strstr(" in for to from ", text_temp(" %s ", word)) != NULL)
            continue;
        if (word[0] == '#')
            event->id = strtoull(word + 1, NULL, 10);
        else if (text_equal(word + 1, "'s"))
            event->origin = node_of(word);
        else if (message_by_word(word) != MESSAGE_COUNT)
            event->message = message_by_word(word);
        else if (node_of(word) != NODE_NONE || text_equal(word, "-"))
            event->leader = node_of(word);
        else if (text_equal(word, "voted"))
            event->voted_for = node_of(next_word(&line));
        else if (text_equal(word, "term"))
            event->term = next_number(&line);
        else if (text_equal(word, "until"))
            *end_of(event) = next_time(&line);
        else if (text_equal(word, "bound"))
            *vote_until_us = next_time(&line);
        else if (text_equal(word, "by"))
            event->votes = nodes_of(next_word(&line));
        else if (text_equal(word, "list"))
            event->membership_version = next_number(&line);
        else if (text_equal(word, "joining"))
            event->joining = nodes_of(next_word(&line));
        else if (text_equal(word, "leaving"))
            event->leaving = nodes_of(next_word(&line));
        else if (text_equal(word, "direct"))
            event->direct = true;
        else if (text_equal(word, "reordered"))
            event->reordered = true;
        else if (text_equal(word, "copy"))
            event->duplicate_of = next_number(&line);
        else if (text_equal(word, "type"))
            text_copy(event->message_type, EVENT_WORD_BYTES, next_word(&line));
        else if (text_equal(word, "reason")) {
            word = next_word(&line);
            while (!text_equal(word, drop_table[event->drop_reason].name))
                event->drop_reason++;
        } else if (text_equal(word, "saying")) {
            text_copy(event->explanation, sizeof event->explanation, line);
            return;
        } else
            fail_msg("what is `%s`?", word);
    }
}

static inline void put_role(struct event event, const char *role) {
    static const enum reason usual[] = { REASON_LEASE_EXPIRED, REASON_PRE_VOTE_WON,
                                         REASON_QUORUM_VOTED };
    event.kind = EVENT_ROLE;
    event.role = text_equal(role, "elected") ? ROLE_CANDIDATE : role_by_name(role);
    if (trace_reports_roles())
        text_copy(event.role_name, sizeof event.role_name, role);
    else if (event.reason != REASON_RESIGNED)
        event.reason = usual[event.role];
    trace.put(&event);
}

static inline void put_as(struct event event, enum event_kind kind, uint8_t node) {
    event.kind = kind;
    event.node = node;
    trace.put(&event);
}

static inline void put_votes(const struct event *lease, int64_t vote_until_us) {
    struct event vote = blank_event(EVENT_VOTE, lease->node);
    vote.leader = lease->node;
    vote.term = lease->term;
    vote.vote_until_us = vote_until_us;
    trace.put(&vote);

    struct event heartbeat = blank_event(EVENT_SEND, lease->node);
    heartbeat.id = ++trace.last_id;
    heartbeat.message = MESSAGE_HEARTBEAT;
    heartbeat.from = heartbeat.origin = lease->node;
    heartbeat.to = trace.header.cluster.next[lease->node];
    heartbeat.term = lease->term;
    heartbeat.sent_us = trace.now_us;
    trace.put(&heartbeat);

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (node == lease->node || !set_has(lease->votes, node))
            continue;
        put_as(vote, EVENT_VOTE, node);
        put_as(vote, EVENT_FOLLOW, node);
    }
}

static inline bool is_verb(const char *word, const char *verb) {
    return text_equal(word, verb) || text_equal(text_temp("%ss", word), verb);
}

/* Returns the event for one node's action, with defaults.  For `wins` and `leads`, this is the
 * lease event. */
static inline struct event event_of(uint8_t node, const char *verb, const char *details,
                                    int64_t *vote_until_us) {
    static const struct {
        const char *verb;
        enum event_kind kind;
    } verbs[] = {
        { "starts", EVENT_START },       { "stops", EVENT_STOP },
        { "pauses", EVENT_PAUSE },       { "resumes", EVENT_RESUME },
        { "campaigns", EVENT_PRE_VOTE }, { "is", EVENT_ROLE },
        { "resigns", EVENT_ROLE },       { "votes", EVENT_VOTE },
        { "follows", EVENT_FOLLOW },     { "releases", EVENT_RELEASE },
        { "leases", EVENT_LEASE },       { "leads", EVENT_LEASE },
        { "wins", EVENT_LEASE },         { "writes", EVENT_LEADER_WRITE },
        { "passes", EVENT_WRITE },       { "bounces", EVENT_WRITE },
        { "sends", EVENT_SEND },         { "gets", EVENT_DELIVER },
        { "wakes", EVENT_ALARM },        { "drops", EVENT_DROP },
        { "fails", EVENT_ERROR },        { "stores", EVENT_STORE },
    };
    const struct cluster_config *config = &trace.header.cluster;
    size_t row = 0;
    while (!is_verb(verb, verbs[row].verb)) {
        if (++row == COUNT_OF(verbs))
            fail_msg("what is `%s`?", verb);
    }
    struct event event = blank_event(verbs[row].kind, node);
    const bool sends = event.kind == EVENT_SEND;
    const bool is_message = sends || event.kind == EVENT_DELIVER || event.kind == EVENT_DROP;
    if (is_message) {
        event.id = trace.last_id + sends;
        event.message = MESSAGE_HEARTBEAT;
        if (!trace_reports_roles())
            event.term = 1;
    } else if (event.kind == EVENT_LEASE) {
        event.lease_until_us =
            trace_reports_roles() ? TIME_NEVER : trace.now_us + config->timers.lease_us;
        if (!trace_reports_roles())
            event.votes = set_of(node);
    } else if (event.kind == EVENT_VOTE || event.kind == EVENT_START) {
        event.vote_until_us =
            trace.now_us + (event.kind == EVENT_VOTE ? config->timers.vote_timeout_us : 0);
    }
    event.membership_version = trace.version;
    event.revived = event.kind == EVENT_START && trace.now_us > 0;
    event.accepted = is_verb(verb, "passes");
    event.has_ended = event.kind == EVENT_ERROR;
    if (is_verb(verb, "resigns"))
        event.reason = REASON_RESIGNED;

    *vote_until_us = TIME_DISTANT_PAST;
    read_details(text_temp("%s", details), &event, vote_until_us);
    if (*vote_until_us == TIME_DISTANT_PAST) {
        *vote_until_us = time_plus(event.lease_until_us,
                                   config->timers.vote_timeout_us - config->timers.lease_us);
    }
    if (is_message) {
        event.from = sends ? node : event.leader;
        event.to = sends ? event.leader : node;
        event.leader = NODE_NONE;
        if (event.origin == NODE_NONE)
            event.origin = event.from;
        if (sends && event.id > trace.last_id)
            trace.last_id = event.id;
    } else if (trace_reports_roles()) {
        event.from = event.to = event.origin = 0; /* as in events from the network */
    }
    return event;
}

/* Consumes the optional time at the start of the line. */
static inline const char *consume_time(const char *line) {
    char *end;
    const double ms = strtod(line, &end);
    if (end != line)
        trace.now_us = (int64_t)(ms * 1000 + 0.5);
    return end + strspn(end, " ");
}

/* Passes the events of a line, without its time, to trace.put(). */
static inline void put_line(const char *text) {
    struct event event = blank_event(EVENT_COMMAND, NODE_NONE);
    int64_t vote_until_us;
    if (command_parse(text, trace.header.cluster.node_count, &event.command)) {
        trace.put(&event);
        return;
    }
    char *line = text_temp("%s", text);
    const char *node_word = next_word(&line);
    if (text_equal(node_word, "list")) {
        event = blank_event(EVENT_MEMBERSHIP, NODE_NONE);
        event.membership_version = trace.version = next_number(&line);
        event.members = nodes_of(next_word(&line));
        read_details(line, &event, &vote_until_us);
        trace.put(&event);
        return;
    }
    if (*node_word != '\0' && node_of(node_word) == NODE_NONE)
        fail_msg("what is `%s`?", text);
    const char *verb = next_word(&line);
    const char *role = text_equal(verb, "is") ? next_word(&line) : "follower";
    for (; *node_word != '\0'; node_word++) {
        event = event_of((uint8_t)(*node_word - 'A'), verb, line, &vote_until_us);
        if (is_verb(verb, "wins"))
            put_votes(&event, vote_until_us);
        if (is_verb(verb, "wins") || is_verb(verb, "leads"))
            put_role(event, "leader");
        if (event.kind == EVENT_ROLE)
            put_role(event, role);
        else
            trace.put(&event);
    }
}
