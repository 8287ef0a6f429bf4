/* Why an event happened: what nodes do, and what is done to them. */
#include "why.h"

/* ---- starting, ending ------------------------------------------------------------- */

static void on_start(const struct state *before, const struct event *event, struct why *out) {
    const char *name = node_name(event->node);
    const int64_t promise_us = before->elect.timers.promise_us;
    const uint32_t stored = before->node[event->node].term;
    why_rule(before, PROTOCOL_START, out);
    if (event->leader == NODE_NONE) {
        why_guard(out, true, "no vote on stable storage: %s has never voted", name);
        if (stored > event->term) {
            why_breach(before, RULE_STABLE_STORAGE, "what it had stored is lost", out);
        }
        why_so(out, "it is free to vote at once, in term %u, and stands by rule 1", event->term);
        why_if(out, "had it ever voted, it would vote for nobody else for P = %s first",
               why_time(promise_us));
    } else {
        why_guard(out, true, "a vote on stable storage: for %s, in term %u",
                  event->leader == event->node ? "itself" : node_name(event->leader), event->term);
        if (event->until_us > event->t_us) {
            why_so(out,
                   "a kill lost its promise, so it votes for nobody else for %s: whatever it had "
                   "promised is over by then",
                   why_time(time_minus(event->until_us, event->t_us)));
        } else {
            why_breach(before, RULE_ABSTAIN, "what it may have promised is not waited for", out);
        }
        why_if(out, "without the wait it could vote for another while a leader still leads by its "
                    "old vote (--break abstain shows it)");
    }
    why_source(out, "");
}

static void on_stop(const struct state *before, const struct event *event, struct why *out) {
    const struct state_node *n = &before->node[event->node];
    why_no_rule("a statement, not the protocol: kill ends the node's thread", out);
    if (state_leads(before, event->node, event->t_us)) {
        why_so(out, "it led: its lease had %s to run, and until then nobody else leads",
               why_time(time_minus(n->lease_us, event->t_us)));
    }
    if (why_broken(before, RULE_STABLE_STORAGE)) {
        why_so(out, "all is lost, term and vote as well (--break stable-storage)");
    } else {
        why_so(out, "term %u and its vote (%s) stay on stable storage; all else is lost", n->term,
               node_name(n->voted));
    }
    why_if(
        out,
        "a stalled node keeps its promise and its lease; a killed one forgets both, hence rule 0");
    why_source(out, "ringleader list statements: kill, revive");
}

static void on_stall(struct why *out) {
    why_no_rule("a statement, not the protocol: the node freezes where it stands", out);
    why_so(out, "its clock runs on: promise and lease run out while it sleeps");
    why_if(out, "had it been killed, its promise and lease would be forgotten");
    why_source(out, "ringleader list statements: stall");
}

static void on_wake(struct why *out) {
    why_no_rule("a statement, not the protocol: the node continues where it stopped", out);
    why_so(out, "rule 6 comes first in its next step: if its lease is over it steps down before it "
                "reads any message");
    why_if(out,
           "were a message read first, it could renew a lease that was over, beside a new leader");
    why_source(out, "ringleader list statements: wake");
}

/* ---- a leader's work ------------------------------------------------------------------ */

static void on_duty(const struct state *before, const struct event *event, struct why *out) {
    const int64_t left_us = time_minus(before->node[event->node].lease_us, event->t_us);
    why_no_rule("a leader's write: sent only while the lease runs, asked at that very instant",
                out);
    if (left_us > 0) {
        why_guard(out, true, "its lease runs: in term %u, for another %s", event->term,
                  why_time(left_us));
        why_if(out, "%s later, without a renewal, it would not have acted", why_time(left_us));
    } else {
        why_guard(out, false, "its lease runs: as events tell it, it does not");
        why_if(out, "with its lease over it must not act: lease exclusivity (S2), fencing (S8)");
    }
    why_source(out, "src/election/duty.c");
}

static void on_write(const struct event *event, struct why *out) {
    why_no_rule("the fence: the shared resource takes no write with a fencing token below the "
                "greatest it has seen",
                out);
    why_guard(out, event->accepted, "its number is high enough: it writes with %u, seen so far: %u",
              event->term, event->highest);
    if (event->accepted) {
        why_if(out, "had a leader of a later term written before, it would be refused");
    } else {
        why_so(out, "a leader of a later term has written: this one is late, and does no harm");
        why_if(out, "without the fence a leader that dozed off between test and write would "
                    "overwrite its successor's work");
    }
    why_source(out, "ringleader list properties: fencing (S8); src/election/duty.c");
}

/* ---- what is done to the ring ------------------------------------------------------------ */

static void on_list(const struct state *before, const struct event *event, struct why *out) {
    const struct timers *t = &before->elect.timers;
    const bool changed = event->version != before->version;
    why_no_rule("the active list: who counts under quorum active. A killed node leaves it, a "
                "revived one joins it",
                out);
    why_guard(out, changed,
              changed ? "the list changes: version %u is now %s"
                      : "the list changes: not yet, version %u stays %s",
              event->version, why_names(event->members));
    if (before->elect.policy != QUORUM_ACTIVE) {
        why_so(out, "nobody counts by it: the quorum of this run is %s",
               quorum_table[before->elect.policy].name);
    } else {
        why_so(out, "%u of %u votes are a quorum now",
               quorum_size(before->elect.policy, before->elect.nodes, event->members),
               set_count(event->members));
    }
    if (!set_is_empty(event->leaving)) {
        why_so(out, "%s must wait: two changes lie L/(1-rho) = %s apart", why_names(event->leaving),
               why_time(timers_hold_off_us(t)));
    }
    if (!set_is_empty(event->joining)) {
        why_so(out,
               "%s joins P+H+R = %s after its revival, when it is free to vote and has voted for "
               "the leader",
               why_names(event->joining), why_time(timers_join_us(t)));
    }
    why_breach(before, RULE_HOLD_OFF, "nothing holds the change off", out);
    why_if(out, "did it always change at once, a quorum of the old list and one of the new could "
                "have no node in common (--break hold-off)");
    why_source(out, "README: Quorum policies; src/election/active.c");
}

static void on_expect(const struct event *event, struct why *out) {
    why_no_rule("an expectation of the scenario", out);
    why_guard(out, event->met, "true in time: %s", event->text);
    why_source(out, "ringleader list statements");
}

/* The detail of a violation begins with the property's name and title, and a colon. */
static const char *after_title(const char *detail, enum property property) {
    const size_t length =
        strlen(property_name(property)) + 1 + strlen(property_info[property].title) + 2;
    return strlen(detail) > length && detail[length - 1] == ' ' && detail[length - 2] == ':'
               ? detail + length
               : detail;
}

static void on_violation(const struct state *before, const struct event *event, struct why *out) {
    const struct elect_config *config = &before->elect;
    if (event->property >= PROPERTY_COUNT) {
        why_no_rule("a property that this program does not know", out);
        why_guard(out, false, "it holds: %s", event->text);
    } else {
        const enum property property = (enum property)event->property;
        why_say(out, WHY_IS_RULE, "property %s, %s: %s", property_name(property),
                property_info[property].title, property_info[property].help);
        why_guard(out, false, "%s holds: %s", property_name(property),
                  after_title(event->text, property));
    }
    if (event->line > 0) {
        why_so(out, "broken by event %u of the trace: ask why of that", event->line);
    }
    for (unsigned i = 0; i < RULE_COUNT; i++) {
        if (!rule_broken(config->broken, (enum rule)i)) continue;
        why_say(out, WHY_IS_NOTE, "this run breaks a rule on purpose (--break %s): %s",
                rule_table[i].name, rule_table[i].change);
    }
    if (config->policy == QUORUM_NONE) {
        why_say(out, WHY_IS_NOTE, "quorum none promises nothing: the textbook ring");
    }
    if (!timers_hold(&config->timers, INEQUALITY_PROMISE_COVERS_LEASE)) {
        why_say(out, WHY_IS_NOTE, "the timers of this run let a lease outlast its promises");
    }
    why_if(out, "the protocol with no rule broken, with a quorum and clocks within rho, was "
                "explored without such a case: ringleader check");
    why_source(out, "ringleader list properties; tests/prove/README.md");
}

static void on_clock(const struct event *event, struct why *out) {
    why_no_rule("no rule: the whole process did not run (suspended, lid closed)", out);
    why_so(out, "%s were left out of the cluster's clock, so that no lease runs out by it",
           why_time(event->until_us));
    why_if(
        out,
        "on the wall's clock every lease and promise would have ended at once: an election storm");
    why_source(out, "src/README.md: D6");
}

/* ---- all of them -------------------------------------------------------------------------- */

static bool is_token(const struct event *event) {
    return event->message != MESSAGE_HOPACK;
}

static void on_clock_rate(const struct state *before, const struct event *event, struct why *out) {
    const bool sign = event->kind == EVENT_SIGN;
    why_rule(before,
             !sign                          ? PROTOCOL_HOME
             : event->leader == event->node ? PROTOCOL_BEAT
                                            : PROTOCOL_SIGN,
             out);
    why_so(out,
           "nothing was %s: its clock's rate changed, so the same %s is told anew in cluster time",
           sign ? "voted" : "granted", sign ? "promise" : "lease");
    why_if(out, "beyond the bound rho = %d ppm leases may outlast promises",
           (int)before->elect.timers.drift_ppm);
    why_source(out, "ringleader list statements: drift");
}

static void on_message(const struct state *before, const struct why_case *about, struct why *out) {
    const struct event *event = about->event;
    const bool gave_up = event->reason == DROP_SUPERSEDED || event->reason == DROP_UNANSWERED;
    const bool is_retry = about->cause != NULL && about->cause->kind == EVENT_SKIP;
    if (event->kind == EVENT_DROP) {
        if (gave_up || !drop_table[event->reason].arrived || !is_token(event)) {
            why_lost(before, about, out);
        } else {
            why_decided(before, about, out);
        }
    } else if (event->kind == EVENT_SEND && event->copy_of != 0) {
        why_copy(out);
    } else if (!is_token(event)) {
        why_hopack(before, event, out);
    } else if (event->kind == EVENT_SEND && (event->why == WHY_SILENCE || is_retry)) {
        why_retry(before, about, out);
    } else {
        why_decided(before, about, out);
    }
}

/* Does this ring have everybody that the event is about? */
static bool is_known(const struct state *before, const struct event *event) {
    const uint8_t nodes = before->elect.nodes;
    switch ((int)event->kind) {
    case EVENT_SEND:
    case EVENT_DELIVER: return event->from < nodes && event->to < nodes && event->origin < nodes;
    case EVENT_DROP:
        return !drop_table[event->reason].arrived || (event->node < nodes && event->origin < nodes);
    default: return event->node < nodes;
    }
}

static void on_node(const struct state *before, const struct why_case *about, struct why *out) {
    const struct event *event = about->event;
    if (!is_known(before, event)) {
        why_no_rule("the trace names a node that this ring does not have, or none", out);
        why_source(out, "ringleader list events");
        return;
    }
    switch ((int)event->kind) {
    case EVENT_START: on_start(before, event, out); return;
    case EVENT_STOP: on_stop(before, event, out); return;
    case EVENT_STALL: on_stall(out); return;
    case EVENT_WAKE: on_wake(out); return;
    case EVENT_DUTY: on_duty(before, event, out); return;
    case EVENT_WRITE: on_write(event, out); return;
    case EVENT_SKIP: why_skip(before, about, out); return;
    case EVENT_SEND:
    case EVENT_DELIVER:
    case EVENT_DROP: on_message(before, about, out); return;
    default: break;
    }
    if (event->why == WHY_CLOCK) on_clock_rate(before, event, out);
    else why_decided(before, about, out);
}

static void explain(const struct state *before, const struct why_case *about, struct why *out) {
    const struct event *event = about->event;
    switch ((int)event->kind) {
    case EVENT_LIST: on_list(before, event, out); return;
    case EVENT_COMMAND: why_command(before, event, out); return;
    case EVENT_EXPECT: on_expect(event, out); return;
    case EVENT_VIOLATION: on_violation(before, event, out); return;
    case EVENT_CLOCK: on_clock(event, out); return;
    default: on_node(before, about, out); return;
    }
}

void why_event(const struct state *before, const struct why_case *about, struct why *out) {
    *out = (struct why){ .rule = -1 };
    struct text text = text_local(WHY_TEXT_BYTES);
    event_say_broken(about->event, before->elect.broken, &text);
    why_say(out, WHY_IS_SAYS, "%s", text.at);
    if (before->elect.programs) told_event(before, about, out);
    else explain(before, about, out);
    why_order(out);
}

void why_add_short(const struct why *why, struct text *out) {
    const char *before = why->rule >= 0 ? ": " : "";
    if (why->rule >= 0) text_addf(out, "rule %d", why->rule);
    for (int i = 0; i < why->count; i++) {
        const struct why_line *line = &why->line[i];
        if (line->kind != WHY_IS_HELD && line->kind != WHY_IS_FAILED && line->kind != WHY_IS_BROKEN)
            continue;
        if (line->aside) continue;
        text_add(out, before);
        if (line->kind == WHY_IS_FAILED) text_add(out, "not ");
        if (line->kind == WHY_IS_BROKEN) text_add(out, "but ");
        text_add(out, line->text);
        before = "; ";
    }
}
