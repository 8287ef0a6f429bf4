#include "trace.h"

struct short_text short_term(uint32_t term) {
    struct short_text out;
    struct text text = text_in(out.at, sizeof out.at);
    text_add_uint(&text, term_number(term));
    if (term_name(term) != NODE_NONE) text_addf(&text, "/%s", node_name(term_name(term)));
    return out;
}

/* How long what the event grants or promises still lasts. */
static struct short_text left(const struct event *event) {
    return short_time(event->until_us - event->t_us);
}

/* ", term 3", of a program that tells it */
static void add_term(const struct event *event, struct text *out) {
    if (event->term != TERM_NONE) text_addf(out, ", term %s", short_term(event->term).at);
}

static void add_own_why(const struct event *event, struct text *out) {
    if (event->text[0] != '\0') text_addf(out, ": %s", event->text);
}

/* "B > C heartbeat of A, term 3"; a program's "B > C ask, term 3" */
static void say_message(const struct event *event, struct text *out) {
    if (event->word[0] != '\0') {
        text_addf(out, "%s > %s %s", node_name(event->from), node_name(event->to), event->word);
        add_term(event, out);
        return;
    }
    text_addf(out, "%s > %s%s %s of %s", node_name(event->from), node_name(event->to),
              event->direct ? " direct" : "", message_table[event->message].words,
              node_name(event->origin));
    if (event->message == MESSAGE_LEADER || event->message == MESSAGE_RELEASE) {
        text_addf(out, ", term %u", event->term);
    }
}

static void say_send(const struct event *event, struct text *out) {
    if (event->copy_of != 0) text_add(out, "copy ");
    say_message(event, out);
    if (event->word[0] != '\0') return;
    if (event->message == MESSAGE_ELECTION || event->message == MESSAGE_LEADER) {
        text_add(out, event->message == MESSAGE_LEADER ? ", votes of " : ", passed on by ");
        text_add_set(out, event->signatures, NULL);
    }
    if (event->need != 0) text_addf(out, ", needs term %u", event->need);
}

static void say_drop(const struct event *event, struct text *out) {
    if (drop_table[event->reason].arrived) {
        const bool own = event->origin == event->node;
        text_addf(out, "%s ignores %s%s %s", node_name(event->node),
                  own ? "its own" : node_name(event->origin), own ? "" : "'s",
                  message_table[event->message].words);
    } else {
        say_message(event, out);
        text_add(out, " dropped");
    }
    text_addf(out, ": %s", drop_table[event->reason].words);
}

/* "; nobody counts its votes (--break home-quorum)" */
static void add_broken(struct rule_set broken, enum rule rule, const char *words,
                       struct text *out) {
    if (rule_broken(broken, rule))
        text_addf(out, "; %s (--break %s)", words, rule_table[rule].name);
}

/* The reasons of the protocol, less what a broken rule leaves out. */
static void add_why(enum reason why, struct rule_set broken, struct text *out) {
    const bool send = rule_broken(broken, RULE_LEASE_FROM_SEND);
    const bool quorum = rule_broken(broken, RULE_HOME_QUORUM);
    const bool term = rule_broken(broken, RULE_HOME_TERM);
    if (why == WHY_TOKEN_HOME && rule_broken(broken, RULE_ELECTION_QUORUM)) {
        text_add(out, "its candidacy came back while it was free to vote");
        add_broken(broken, RULE_ELECTION_QUORUM, "whoever passed it on", out);
    } else if (why == WHY_QUORUM_SIGNED && (send || quorum || term)) {
        text_addf(out, "its heartbeat came back%s%s%s", send ? "" : " in time",
                  quorum ? "" : ", with the votes of a quorum",
                  term     ? ""
                  : quorum ? ", in its term"
                           : " in its term");
        add_broken(broken, RULE_HOME_QUORUM, "nobody counts its votes", out);
        add_broken(broken, RULE_HOME_TERM, "any term will do", out);
        add_broken(broken, RULE_LEASE_FROM_SEND, "the lease counts from its arrival", out);
    } else {
        text_add(out, reason_table[why].words);
    }
}

static void say_role(const struct event *event, struct rule_set broken, struct text *out) {
    static const char *const becomes[] = { [ROLE_FOLLOWER] = "is a follower again",
                                           [ROLE_ELECTED] = "asks for votes",
                                           [ROLE_LEADER] = "leads" };
    if (event->word[0] != '\0') {
        const bool other = event->role == ROLE_FOLLOWER && !text_equal(event->word, "follower");
        if (event->role == ROLE_LEADER) text_addf(out, "%s leads", node_name(event->node));
        else text_addf(out, "%s is %s%s", node_name(event->node), other ? "" : "a ", event->word);
        add_term(event, out);
        add_own_why(event, out);
        return;
    }
    text_addf(out, "%s %s, term %u: ", node_name(event->node), becomes[event->role], event->term);
    add_why(event->why, broken, out);
}

static void say_lease(const struct event *event, struct text *out) {
    const char *node = node_name(event->node);
    const bool program = set_is_empty(event->signatures);
    if (event->until_us == TIME_NEVER) {
        text_addf(out, "%s leads until it says otherwise", node);
    } else if (program) {
        text_addf(out, "%s holds a lease for %s", node, left(event).at);
        add_term(event, out);
    } else {
        text_addf(out, "%s holds the lease of term %u for %s, by the votes of ", node, event->term,
                  left(event).at);
        text_add_set(out, event->signatures, NULL);
    }
}

static void say_follow(const struct event *event, struct text *out) {
    text_addf(out, "%s follows %s", node_name(event->node), node_name(event->leader));
    if (event->term != TERM_NONE) text_addf(out, " in term %s", short_term(event->term).at);
    add_own_why(event, out);
}

static void say_start(const struct event *event, struct text *out) {
    if (event->term == TERM_NONE) {
        text_addf(out, "%s %s", node_name(event->node), event->revived ? "is revived" : "starts");
        return;
    }
    text_addf(out, "%s %s, term %u", node_name(event->node),
              event->revived ? "is revived" : "starts", event->term);
    if (event->leader == NODE_NONE) return;
    text_addf(out, ", had voted for %s; ", node_name(event->leader));
    if (event->until_us > event->t_us)
        text_addf(out, "votes for nobody else for %s", left(event).at);
    else text_add(out, "does not wait"); /* --break abstain */
}

static void say_sign(const struct event *event, struct text *out) {
    text_addf(out, "%s votes for %s in term %u", node_name(event->node),
              event->leader == event->node ? "itself" : node_name(event->leader), event->term);
    if (event->until_us > event->t_us) text_addf(out, " (promised for %s)", left(event).at);
    else text_add(out, " without a promise"); /* --break promise, self-promise */
}

static void say_list(const struct event *event, struct text *out) {
    text_addf(out, "active list %u: %s", event->version,
              set_is_empty(event->members) ? "empty" : short_set(event->members).at);
    if (!set_is_empty(event->joining)) {
        text_addf(out, "; to join: %s", short_set(event->joining).at);
    }
    if (!set_is_empty(event->leaving)) {
        text_addf(out, "; to leave: %s", short_set(event->leaving).at);
    }
}

static void say_write(const struct event *event, struct text *out) {
    text_addf(out, "resource %s %s's write %u, fencing token %u",
              event->accepted ? "accepts" : "REFUSES", node_name(event->node), event->count,
              event->term);
    if (!event->accepted) text_addf(out, " (it has seen %u)", event->highest);
}

void event_say(const struct event *event, struct text *out) {
    event_say_broken(event, (struct rule_set){ 0 }, out);
}

void event_say_broken(const struct event *event, struct rule_set broken, struct text *out) {
    const char *node = node_name(event->node);
    switch (event->kind) {
    case EVENT_START: say_start(event, out); return;
    case EVENT_STOP: text_addf(out, "%s is dead", node); return;
    case EVENT_STALL: text_addf(out, "%s is stalled", node); return;
    case EVENT_WAKE: text_addf(out, "%s wakes up", node); return;
    case EVENT_STAND: text_addf(out, "%s stands for election", node); return;
    case EVENT_ROLE: say_role(event, broken, out); return;
    case EVENT_SIGN: say_sign(event, out); return;
    case EVENT_LEASE: say_lease(event, out); return;
    case EVENT_FOLLOW: say_follow(event, out); return;
    case EVENT_RELEASE:
        text_addf(out, "%s is free: %s has resigned", node, node_name(event->leader));
        return;
    case EVENT_DUTY:
        text_addf(out, "%s sends write %u of term %u", node, event->count, event->term);
        return;
    case EVENT_WRITE: say_write(event, out); return;
    case EVENT_SEND: say_send(event, out); return;
    case EVENT_DELIVER:
        say_message(event, out);
        text_add(out, " arrives");
        return;
    case EVENT_DROP: say_drop(event, out); return;
    case EVENT_SKIP: text_addf(out, "%s skips %s: no answer", node, node_name(event->to)); return;
    case EVENT_LIST: say_list(event, out); return;
    case EVENT_COMMAND: command_print(&event->command, out); return;
    case EVENT_EXPECT:
        text_addf(out, "%s: %s", event->text, event->met ? "met" : "not met");
        return;
    case EVENT_VIOLATION:
        text_addf(out, "%s: %s", event->expected ? "expected violation" : "VIOLATION", event->text);
        return;
    case EVENT_CLOCK:
        text_addf(out, "the process did not run for %s; that time is left out",
                  short_time(event->until_us).at);
        return;
    case EVENT_ALARM: text_addf(out, "%s is woken, as it had asked", node); return;
    case EVENT_HANG: text_addf(out, "%s waits for its disk", node); return;
    case EVENT_STORE: text_addf(out, "%s stores %s", node, event->text); return;
    case EVENT_ERROR: text_addf(out, "%s", event->text); return;
    case EVENT_READY: text_add(out, "the cluster has started"); return;
    case EVENT_CONFIRM:
    case EVENT_LOST: writes_say_event(event, out); return;
    case EVENT_READ:
        text_addf(out, "the writes up to %s are read back, through %s",
                  short_seconds(event->until_us).at, short_set(event->signatures).at);
        return;
    case EVENT_LOG: /* logged_say() knows the names */
        text_addf(out, "a log says: %s", event->logged.text);
        return;
    case EVENT_COUNT: break;
    }
    UNREACHABLE();
}
