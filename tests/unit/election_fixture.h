/* A fixture that drives one election node step by step.  A script gives the state, then inputs:
 *
 *     B follower, term 4, voted C, bound 10
 *     10 A's pre-vote => pass to C, votes AB | tried 10
 *
 * A state is a node, its role, and any of:
 *     term N, voted X, follows, bound T   its vote, and the time until which that binds it
 *     tried T                             when it last campaigned, or yielded to another node
 *     since T, beat T, lease T, token N   when it was elected; its next heartbeat; its lease
 *     answers XY                          the nodes that have answered its last message
 *     resigned, backoff N                 it has handed over; its timeout was doubled N times
 * By default a follower has none of these.  A candidate has term 1, bound 300, tried 0, since 0 and
 * beat 100, and a leader also has lease 200.
 *
 * An input is a time, optionally followed by `restart`, `resign`, `ack N` (for the node's N-th hop,
 * with optional `took T`) or a message.  A message may have `from X`, `direct`, `term N`, `sent T`,
 * `votes XY` and `need N`.  By default it comes from the predecessor, with term 1, sent 0 and the
 * vote of its origin.  `absent XY`, `members XY` and `granted N` set the active list for this step.
 *
 * The output lists the effects and, after `|`, all other state changes.  For a sent message it
 * shows only the differences from the received message, or from a new message of this node.
 * Acknowledgements and hop numbers are not shown, but are checked at every step.
 *
 * `deadline` and `waiting` are queries.  `without RULE` repeats the last step with that rule
 * broken.
 */
#pragma once

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"
#include "core/election/timers.h"

#include "unit/notation.h"

static struct cluster_config config;
static struct elect node;
static struct effects effects; /* of the last step */
static struct rule_set tried_without;

static inline void ring_of(uint8_t nodes, enum quorum_policy policy) {
    config = config_of(nodes, policy, (struct timers){});
    config.timers = (struct timers){ .hop_us = MS(1),                /* d */
                                     .hop_timeout_us = MS(10),       /* TH */
                                     .heartbeat_us = MS(100),        /* H */
                                     .lease_us = MS(200),            /* L */
                                     .vote_timeout_us = MS(300),     /* P */
                                     .pre_vote_interval_us = MS(50), /* E */
                                     .stagger_us = MS(2),            /* D */
                                     .round_us = MS(30),             /* R */
                                     .leader_write_us = MS(100) };
}

/* ---- parsing ---- */

static inline void set_state(const char *text) {
    char *line = text_temp("%s", text);
    memset(&node, 0, sizeof node);
    node.id = node_of(next_word(&line));
    const char *word = next_word(&line);
    while (!text_equal(word, role_names[node.role]))
        REQUIRE(++node.role < ROLE_COUNT);
    node.hard_state.voted_for = NODE_NONE;
    node.last_pre_vote_us = node.lease_until_us = node.candidate_since_us = node.next_heartbeat_us =
        TIME_DISTANT_PAST;
    if (node.role != ROLE_FOLLOWER) {
        node.hard_state = (struct hard_state){ 1, node.id };
        node.vote_until_us = MS(300);
        node.last_pre_vote_us = node.candidate_since_us = 0;
        node.next_heartbeat_us = MS(100);
    }
    if (node.role == ROLE_LEADER)
        node.lease_until_us = MS(200);
    while (*(word = next_word(&line)) != '\0') {
        if (text_equal(word, "term"))
            node.hard_state.term = next_number(&line);
        else if (text_equal(word, "voted"))
            node.hard_state.voted_for = node_of(next_word(&line));
        else if (text_equal(word, "follows"))
            node.is_following = true;
        else if (text_equal(word, "bound"))
            node.vote_until_us = next_time(&line);
        else if (text_equal(word, "tried"))
            node.last_pre_vote_us = next_time(&line);
        else if (text_equal(word, "since"))
            node.candidate_since_us = next_time(&line);
        else if (text_equal(word, "beat"))
            node.next_heartbeat_us = next_time(&line);
        else if (text_equal(word, "lease"))
            node.lease_until_us = next_time(&line);
        else if (text_equal(word, "token"))
            node.lease_term = next_number(&line);
        else if (text_equal(word, "answers"))
            node.collected_votes = nodes_of(next_word(&line));
        else if (text_equal(word, "resigned"))
            node.resigned = true;
        else if (text_equal(word, "backoff"))
            node.backoff_exponent = (uint8_t)next_number(&line);
        else
            fail_msg("`%s` in `%s`", word, text);
    }
    if (node.role == ROLE_LEADER && node.lease_term == 0)
        node.lease_term = node.hard_state.term;
}

static inline struct message new_message(enum message_kind kind, uint8_t origin, uint32_t term,
                                         int64_t sent_us) {
    return (struct message){ .kind = kind,
                             .origin = origin,
                             .votes = kind == MESSAGE_RESIGNATION ? SET_EMPTY : set_of(origin),
                             .term = kind == MESSAGE_PRE_VOTE ? 0 : term,
                             .sent_us = kind == MESSAGE_HEARTBEAT ? sent_us : 0 };
}

static inline struct input input_of(const char *text) {
    char *line = text_temp("%s", text);
    struct input input = { .kind = INPUT_TIME,
                           .now_us = next_time(&line),
                           .membership = { .members = set_all(config.node_count) } };
    struct message *message = &input.message;
    for (const char *word; *(word = next_word(&line)) != '\0';) {
        if (text_equal(word + 1, "'s")) {
            input.kind = INPUT_MESSAGE;
            *message = new_message(message_by_word(next_word(&line)), node_of(word), 1, 0);
            message->hop = 7;
            message->hop_sent_us = MS(1234); /* on the sender's clock */
            while (config.next[message->from] != node.id)
                message->from++;
        } else if (text_equal(word, "ack")) {
            input.kind = INPUT_MESSAGE;
            *message = (struct message){ .kind = MESSAGE_ACKNOWLEDGEMENT,
                                         .from = config.next[node.id],
                                         .hop = next_number(&line),
                                         .hop_sent_us = input.now_us };
        } else if (text_equal(word, "resign"))
            input.kind = INPUT_RESIGN;
        else if (text_equal(word, "from"))
            message->from = node_of(next_word(&line));
        else if (text_equal(word, "direct"))
            message->direct = true;
        else if (text_equal(word, "term"))
            message->term = next_number(&line);
        else if (text_equal(word, "sent"))
            message->sent_us = next_time(&line);
        else if (text_equal(word, "votes"))
            message->votes = nodes_of(next_word(&line));
        else if (text_equal(word, "need"))
            message->needed_term = next_number(&line);
        else if (text_equal(word, "hop"))
            message->hop = next_number(&line);
        else if (text_equal(word, "took"))
            message->hop_sent_us -= next_time(&line);
        else if (text_equal(word, "absent"))
            input.membership.absent = nodes_of(next_word(&line));
        else if (text_equal(word, "members"))
            input.membership.members = nodes_of(next_word(&line));
        else if (text_equal(word, "granted"))
            input.membership.granted_term = next_number(&line);
        else
            fail_msg("`%s` in `%s`", word, text);
    }
    if (message->direct)
        message->hop = 0;
    input.membership.members = set_minus(input.membership.members, input.membership.absent);
    return input;
}

/* ---- printing ---- */

static inline struct short_text term_of(uint32_t term) {
    return term == UINT32_MAX ? short_format("max") : short_format("%u", term);
}

static inline struct short_text name_of(const struct message *message) {
    return short_format("%s's %s", node_name(message->origin), message_names[message->kind]);
}

static inline void show_differences(struct text *out, const struct message *sent,
                                    const struct message *usual) {
    assert_int_equal(sent->kind, usual->kind);
    assert_int_equal(sent->origin, usual->origin);
    if (sent->term != usual->term)
        text_appendf(out, ", term %s", term_of(sent->term).data);
    if (sent->sent_us != usual->sent_us)
        text_appendf(out, ", sent %s", ms_of(sent->sent_us).data);
    if (sent->needed_term != usual->needed_term)
        text_appendf(out, ", need %s", term_of(sent->needed_term).data);
    if (set_equal(sent->votes, usual->votes))
        return;
    text_appendf(out, ", votes %s", letters(sent->votes).data);
}

/* `known` is the node's state as implied by the effects so far, and `received` is the input
 * message. */
static inline void show_effect(struct text *out, const struct effect *effect, struct elect *known,
                               struct message *received, int64_t now_us) {
    const struct message *message = &effect->message;
    const char *directly = message->direct ? " directly" : "";
    switch (effect->kind) {
    case EFFECT_PERSIST:
        known->hard_state = effect->hard_state;
        text_appendf(out, "store term %s for %s", term_of(known->hard_state.term).data,
                     node_name(known->hard_state.voted_for));
        return;
    case EFFECT_SEND:
        if (message->origin != node.id || message->reason == REASON_HOP_TIMEOUT) {
            text_appendf(out, "%s %s", message->direct ? "answer" : "pass to",
                         node_name(effect->to));
            show_differences(out, message, received);
        } else {
            const struct message fresh =
                new_message(message->kind, node.id, known->hard_state.term, now_us);
            text_appendf(out, "%s%s to %s", message_names[message->kind], directly,
                         node_name(effect->to));
            show_differences(out, message, &fresh);
        }
        return;
    case EFFECT_SKIP:
        *received = *message;
        text_appendf(out, "skip %s", node_name(effect->to));
        return;
    case EFFECT_DROP:
        text_appendf(out, "drop%s", effect->drop_reason == DROP_SUPERSEDED ? " " : "");
        if (effect->drop_reason == DROP_SUPERSEDED)
            text_append(out, name_of(message).data);
        else
            assert_string_equal(name_of(message).data, name_of(received).data);
        text_appendf(out, ": %s", drop_table[effect->drop_reason].name);
        return;
    case EFFECT_PRE_VOTE:
        known->last_pre_vote_us = now_us;
        text_append(out, "campaign");
        break;
    case EFFECT_ROLE:
        known->role = effect->role;
        if (known->role == ROLE_FOLLOWER) { /* guaranteed by elect_check_invariants() */
            known->lease_until_us = known->candidate_since_us = known->next_heartbeat_us =
                TIME_DISTANT_PAST;
            known->lease_term = 0;
        }
        text_appendf(out, "%s by rule %d", role_names[effect->role],
                     reason_table[effect->reason].rule);
        break;
    case EFFECT_LEASE:
        known->lease_until_us = effect->until_us;
        known->lease_term = effect->term;
        text_appendf(out, "lease %s by %s", ms_of(effect->until_us).data,
                     letters(effect->votes).data);
        break;
    case EFFECT_VOTE:
        known->vote_until_us = effect->until_us;
        text_appendf(out, "bound %s", ms_of(effect->until_us).data);
        assert_int_equal(effect->hard_state.voted_for, known->hard_state.voted_for);
        break;
    case EFFECT_FOLLOW:
        known->is_following = true;
        text_appendf(out, "follow %s", node_name(effect->hard_state.voted_for));
        break;
    case EFFECT_RELEASE:
        text_appendf(out, "free of %s", node_name(effect->hard_state.voted_for));
        break;
    }
    assert_int_equal(effect->term, known->hard_state.term);
}

static inline void show_changes(struct text *out, const struct elect *known) {
    struct text all = text_local(200);
    assert_int_equal(node.role, known->role);
    assert_int_equal(node.hard_state.term, known->hard_state.term);
    assert_int_equal(node.hard_state.voted_for, known->hard_state.voted_for);
    assert_int_equal(node.lease_until_us, known->lease_until_us);
    assert_int_equal(node.lease_term, known->lease_term);
    if (node.vote_until_us != known->vote_until_us) {
        text_appendf(&all, ", bound %s", ms_of(node.vote_until_us).data);
    }
    if (node.is_following != known->is_following)
        text_append(&all, node.is_following ? ", follows" : ", no leader");
    if (node.last_pre_vote_us != known->last_pre_vote_us)
        text_appendf(&all, ", tried %s", ms_of(node.last_pre_vote_us).data);
    if (node.candidate_since_us != known->candidate_since_us) {
        text_appendf(&all, ", since %s", ms_of(node.candidate_since_us).data);
    }
    if (node.next_heartbeat_us != known->next_heartbeat_us)
        text_appendf(&all, ", beat %s", ms_of(node.next_heartbeat_us).data);
    if (!set_equal(node.collected_votes, known->collected_votes)) {
        text_appendf(&all, ", answers %s", letters(node.collected_votes).data);
    }
    if (node.resigned != known->resigned) {
        text_append(&all, node.resigned ? ", resigned" : ", not resigned");
    }
    if (node.backoff_exponent != known->backoff_exponent)
        text_appendf(&all, ", backoff %d", node.backoff_exponent);
    if (all.length > 0)
        text_appendf(out, "%s| %s", out->length > 0 ? " " : "", all.data + 2);
}

/* ---- invariants of every step ---- */

static inline bool is_awaited(const struct effect *send, int64_t now_us) {
    for (int i = 0; i < node.pending_hop_count; i++) {
        const struct pending_hop *hop = &node.pending_hops[i];
        if (hop->message.hop != send->message.hop || hop->to != send->to)
            continue;
        return hop->deadline_us == now_us + elect_hop_timeout_us(&node, &config.timers);
    }
    return false;
}

/* A message received over the ring must be acknowledged first.  A message sent over the ring must
 * have the next hop number, and stays pending until it is acknowledged, skipped or superseded. */
static inline void check_hops(const struct elect *before, const struct input *input) {
    const struct message *received = &input->message;
    const bool is_ack = input->kind == INPUT_MESSAGE && received->kind == MESSAGE_ACKNOWLEDGEMENT;
    bool needs_ack =
        input->kind == INPUT_MESSAGE && !is_ack && !received->direct && effects.count > 0;
    int waiting = before->pending_hop_count;
    uint32_t hop = before->last_hop;
    for (int i = 0; i < before->pending_hop_count; i++) {
        waiting -= is_ack && before->pending_hops[i].message.hop == received->hop;
    }
    for (const struct effect *effect = effects.items; effect < effects.items + effects.count;
         effect++) {
        const struct message *sent = &effect->message;
        waiting -= effect->kind == EFFECT_SKIP;
        waiting -= effect->kind == EFFECT_DROP && effect->drop_reason == DROP_SUPERSEDED;
        if (effect->kind != EFFECT_SEND)
            continue;
        assert_true(sent->from == node.id && effect->to != node.id);
        assert_int_equal(sent->kind == MESSAGE_ACKNOWLEDGEMENT, needs_ack);
        if (needs_ack) {
            assert_true(effect->to == received->from && sent->origin == received->origin);
            assert_true(sent->hop == received->hop && sent->hop_sent_us == received->hop_sent_us);
            assert_true(!sent->direct && set_is_empty(sent->votes));
            needs_ack = false;
        } else if (!sent->direct) {
            assert_true(sent->hop == ++hop && sent->hop_sent_us == input->now_us);
            assert_true(is_awaited(effect, input->now_us));
            waiting++;
        }
    }
    assert_false(needs_ack);
    assert_int_equal(node.pending_hop_count, waiting);
    for (int i = waiting; i < PENDING_HOPS_MAX; i++) { /* equal nodes must be bytewise equal */
        static const struct pending_hop nothing;
        assert_memory_equal(&node.pending_hops[i], &nothing, sizeof nothing);
    }
}

/* ---- a step ---- */

static inline void apply(const char *line, struct text *out) {
    const bool restarts = strstr(line, "restart") != NULL;
    struct input input = input_of(restarts ? text_temp("%d", atoi(line)) : line);
    struct elect known = node;
    if (restarts) {
        set_state(text_temp("%s follower, bound %d", node_name(node.id), atoi(line)));
        node.hard_state = known.hard_state;
        known = node;
        memset(&node, 0xee, sizeof node);
        elect_start(&node, &config, known.id, known.hard_state, 77, input.now_us, &effects);
        known.last_hop = 77;
        assert_int_equal(node.last_hop, 77);
    } else {
        elect_step(&node, &config, &input, &effects);
    }
    elect_check_invariants(&node, &config);
    check_hops(&known, &input);
    for (const struct effect *effect = effects.items; effect < effects.items + effects.count;
         effect++) {
        const bool sends = effect->kind == EFFECT_SEND;
        if (sends && effect->message.kind == MESSAGE_ACKNOWLEDGEMENT)
            continue;
        if (sends && effect > effects.items && effect[-1].kind == EFFECT_SEND &&
            effect[-1].message.direct && effect->message.direct) {
            text_append(out, node_name(effect->to)); /* the same message to several nodes */
            show_differences(out, &effect->message, &effect[-1].message);
            continue;
        }
        if (out->length > 0)
            text_append(out, "; ");
        show_effect(out, effect, &known, &input.message, input.now_us);
    }
    show_changes(out, &known);
}

static inline void step(const char *line, struct text *out) {
    static struct elect before;
    static char last[200];
    if (consume(&line, "deadline")) {
        text_append(out, ms_of(elect_deadline_us(&node, &config)).data);
    } else if (consume(&line, "waiting")) {
        for (int i = 0; i < node.pending_hop_count; i++) {
            const struct pending_hop *hop = &node.pending_hops[i];
            text_appendf(out, "%s%s at %s until %s", i > 0 ? ", " : "", name_of(&hop->message).data,
                         node_name(hop->to), ms_of(hop->deadline_us).data);
        }
    } else if (consume(&line, "without")) {
        assert_uint_in_range(rule_by_name(line), 0, RULE_COUNT - 1);
        node = before;
        config.broken_rules = rule_set_with(config.broken_rules, rule_by_name(line));
        tried_without.bits |= config.broken_rules.bits;
        apply(last, out);
        config.broken_rules = (struct rule_set){};
    } else if (node_of(line) != NODE_NONE) {
        set_state(line);
    } else {
        before = node;
        text_copy(last, sizeof last, line);
        apply(line, out);
    }
}
