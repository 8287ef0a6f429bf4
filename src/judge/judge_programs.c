#include "judge.h"

#include <string.h>

/* Two lead for about one hop when the best of them returns; machines are slower than virtual time.
 */
enum { OVERLAP_HOPS = 3 };
#define OVERLAP_MIN_US (25 * US_PER_MS)
/* Whoever is followed may find out by its own timer, or has to ask somebody first. */
#define PATIENCE_MIN_US US_PER_S
#define ANSWER_US (25 * US_PER_MS) /* what a node writes at once is heard within that */
/* No run goes on for longer because of a message that is still on its way. */
#define LATEST_NEWS_US (10 * US_PER_S)

void judge_programs_init(struct judge_programs *self, const struct trace_header *header) {
    const struct programs *programs = &header->programs;
    const int64_t hops_us = OVERLAP_HOPS * header->elect.timers.hop_us;
    *self = (struct judge_programs){ .judged = header->elect.programs,
                                     .checked = header->engine == ENGINE_CHECK,
                                     .recover_us = programs->recover_us,
                                     .late_us = TIME_NEVER };
    self->overlap_us = programs->overlap_us > 0   ? programs->overlap_us
                       : hops_us > OVERLAP_MIN_US ? hops_us
                                                  : OVERLAP_MIN_US;
    if (header->elect.system && programs->overlap_us == 0) self->overlap_us = TIME_NEVER;
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        self->node[i].term = TERM_NONE;
        self->node[i].sent_us = self->node[i].missed_us = TIME_PAST;
        self->node[i].leads_us = TIME_NEVER;
    }
}

static int64_t later(int64_t a, int64_t b) {
    return a > b ? a : b;
}

/* What one call works on. */
struct judging {
    struct judge_programs *self;
    const struct state *state;
    int64_t now_us;
    struct violations *out;
};

#define ACCUSE(j, property, ...) (void)violations_add((j)->out, property, __VA_ARGS__)

/* ---- S1 and S3 -------------------------------------------------------------------------- */

static void judge_term(const struct judging *j, const struct event *event) {
    struct judged_program *node = &j->self->node[event->node];
    if (event->term == TERM_NONE || j->state->elect.system) return;
    j->self->tells_term = true;
    if (term_is_newer(node->term, event->term)) {
        ACCUSE(j, PROPERTY_S3, "%s fell from term %s to %s%s", node_name(event->node),
               short_term(node->term).at, short_term(event->term).at,
               !node->restarted ? ""
               : node->stored   ? ": it was restarted, and made too little of what it had stored"
                                : ": it was restarted and had stored nothing");
    }
    node->term = event->term;
    node->restarted = false;
}

/* It says that it leads there. */
static void judge_leader(const struct judging *j, const struct event *event) {
    struct judge_programs *self = j->self;
    struct judged_program *node = &self->node[event->node];
    node->ever_led = true;
    if (j->state->elect.system) return;
    if (event->term == TERM_NONE || term_set_has(&node->led, event->term)) return;
    term_set_add(&node->led, event->term);
    for (uint8_t other = 0; other < j->state->elect.nodes; other++) {
        if (other == event->node || !term_set_has(&self->node[other].led, event->term)) continue;
        ACCUSE(j, PROPERTY_S1, "%s leads in term %s, in which %s has led", node_name(event->node),
               short_term(event->term).at, node_name(other));
    }
}

/* ---- S2 --------------------------------------------------------------------------------- */

/* Who stops leading may begin anew.  A node that is frozen does not act as a leader. */
static void note_leaders(const struct judging *j) {
    struct judge_programs *self = j->self;
    for (uint8_t i = 0; i < j->state->elect.nodes; i++) {
        struct judged_program *node = &self->node[i];
        const bool leads = state_leads(j->state, i, j->now_us) && !j->state->node[i].stalled;
        const bool led = node->leads_us != TIME_NEVER && j->now_us <= node->lease_us;
        if (!leads || !led) {
            node->leads_us = leads ? j->now_us : TIME_NEVER;
            node->overlaps = SET_EMPTY;
            for (uint8_t k = 0; k < j->state->elect.nodes; k++) {
                self->node[k].overlaps = set_without(self->node[k].overlaps, i);
            }
        }
        node->lease_us = j->state->node[i].lease_us;
    }
}

static void note_overlap(struct judge_programs *self, uint8_t one, uint8_t other) {
    self->node[one].overlaps = set_with(self->node[one].overlaps, other);
    self->node[other].overlaps = set_with(self->node[other].overlaps, one);
}

static bool holds_lease(const struct judging *j, uint8_t node) {
    return j->state->node[node].lease_us != TIME_NEVER && state_leads(j->state, node, j->now_us);
}

static void judge_leases(const struct judging *j, uint8_t holder) {
    struct judge_programs *self = j->self;
    for (uint8_t other = 0; other < j->state->elect.nodes; other++) {
        if (other == holder || set_has(self->node[holder].overlaps, other)) continue;
        if (!holds_lease(j, holder) || !holds_lease(j, other)) continue;
        ACCUSE(j, PROPERTY_S2, "%s holds a lease while %s's runs for another %s", node_name(holder),
               node_name(other), short_time(j->state->node[other].lease_us - j->now_us).at);
        note_overlap(self, holder, other);
    }
}

/* Do more than half of the nodes run and reach each other both ways?  And does all they send come
 * in time? */
static bool is_calm(const struct state *state) {
    for (uint8_t from = 0; from < state->elect.nodes; from++) {
        for (uint8_t to = 0; to < state->elect.nodes; to++) {
            if (state->delay_us[from][to] != 0 || state->fault_ppm[0][from][to] != 0) return false;
        }
    }
    return quorum_is_connected(QUORUM_MAJORITY, state->elect.nodes, state->members,
                               state_awake(state), state->cuts.blocked);
}

static bool tell_terms(const struct judge_programs *self, uint8_t one, uint8_t other) {
    return self->node[one].term != TERM_NONE && self->node[other].term != TERM_NONE;
}

/* By when one of two leaders has to give way.  TIME_NEVER: not at all, as a lease ends before, or
 * it is reported.  Unless both tell terms, nobody can tell an old leader from a new one.  With
 * terms the old one may not have heard yet; but with `recover` it has to, if they reach each other.
 */
static int64_t overlap_ends_us(const struct judge_programs *self, const struct state *state,
                               uint8_t one, uint8_t other) {
    const struct judged_program *a = &self->node[one], *b = &self->node[other];
    if (a->leads_us == TIME_NEVER || b->leads_us == TIME_NEVER) return TIME_NEVER;
    if (set_has(a->overlaps, other)) return TIME_NEVER;
    const int64_t from_us = later(a->leads_us, b->leads_us);
    const int64_t lease_us = a->lease_us < b->lease_us ? a->lease_us : b->lease_us;
    int64_t end_us = time_plus(from_us, self->overlap_us);
    if (tell_terms(self, one, other)) {
        const bool hears = set_has(cuts_mutual(&state->cuts, one), other) && is_calm(state);
        if (self->recover_us == 0 || !hears) return TIME_NEVER;
        end_us = time_plus(later(from_us, self->faulted_us), self->recover_us);
    }
    return end_us < lease_us ? end_us : TIME_NEVER;
}

static void judge_overlaps(const struct judging *j) {
    struct judge_programs *self = j->self;
    for (uint8_t one = 0; one < j->state->elect.nodes; one++) {
        for (uint8_t other = 0; other < one; other++) {
            if (j->now_us <= overlap_ends_us(self, j->state, one, other)) continue;
            const bool terms = tell_terms(self, one, other);
            ACCUSE(j, terms ? PROPERTY_L1 : PROPERTY_S2, "%s lead at once for more than %s%s",
                   short_set(set_with(set_of(one), other)).at,
                   short_time(terms ? self->recover_us : self->overlap_us).at,
                   terms ? ", and hear each other" : "");
            note_overlap(self, one, other);
        }
    }
}

/* ---- S6 --------------------------------------------------------------------------------- */

static bool may_have(const struct term_set *terms, uint32_t term) {
    return term_set_has(terms, term) || term_set_forgot(terms, term);
}

static bool has_led(const struct judged_program *leader, uint32_t term) {
    if (term == TERM_NONE) return leader->ever_led || leader->ever_unsaid;
    return may_have(&leader->led, term) || may_have(&leader->unsaid, term) ||
           leader->unsaid_anywhere || (leader->ever_led && leader->term == TERM_NONE);
}

static int64_t patience_us(const struct judge_programs *self) {
    return self->overlap_us > PATIENCE_MIN_US ? self->overlap_us : PATIENCE_MIN_US;
}

/* Can the leader still say so in time? */
static bool is_open(const struct judging *j, const struct question *question) {
    return j->now_us <= question->due_us || question->coming > 0 ||
           j->state->node[question->leader].stalled;
}

static void judge_followers(const struct judging *j) {
    struct judge_programs *self = j->self;
    int open = 0;
    for (int i = 0; i < self->question_count; i++) {
        const struct question question = self->question[i];
        const bool waits = is_open(j, &question);
        const bool led = has_led(&self->node[question.leader], question.term);
        if (!led && !waits && !question.missed) {
            struct text text =
                violations_add(j->out, PROPERTY_S6, "%s follows %s", node_name(question.follower),
                               node_name(question.leader));
            if (question.term != TERM_NONE)
                text_addf(&text, " in term %s", short_term(question.term).at);
            text_add(&text, ", which never had the role `leader`");
        } else if (!led && waits) {
            self->question[open++] = question;
        }
    }
    self->question_count = open;
}

static void on_follow(const struct judging *j, const struct event *event) {
    struct judge_programs *self = j->self;
    self->tells_leader = true;
    if (j->state->elect.system) return;
    if (event->leader == event->node || event->leader >= j->state->elect.nodes) return;
    for (int i = 0; i < self->question_count; i++) {
        const struct question *known = &self->question[i];
        if (known->leader == event->leader && known->term == event->term) return;
    }
    if (self->question_count == QUESTIONS_MAX) return;
    self->question[self->question_count++] = (struct question){
        .follower = event->node,
        .leader = event->leader,
        .term = event->term,
        .asked_us = j->now_us,
        .last_id = self->last_id,
        .coming = self->node[event->leader].coming,
        .due_us = time_plus(j->now_us, patience_us(self)),
        .missed = j->now_us <= time_plus(self->node[event->leader].missed_us, patience_us(self)),
    };
}

static void on_send(const struct judging *j, const struct event *event) {
    struct judged_program *node = &j->self->node[event->from];
    if (event->id > j->self->last_id) j->self->last_id = event->id;
    node->sent_us = j->now_us;
    node->sent_term = event->term;
    j->self->node[event->to].coming++;
}

/* Something has come to a node, or never will.  Who is in a later term by now makes nothing of it.
 */
static void on_arrival(const struct judging *j, const struct event *event) {
    struct judge_programs *self = j->self;
    struct judged_program *node = &self->node[event->to];
    const bool lost = event->kind == EVENT_DROP && !(self->checked && event->reason == DROP_FULL);
    node->coming -= node->coming > 0;
    if (lost) node->missed_us = j->now_us;
    for (int i = 0; i < self->question_count; i++) {
        struct question *question = &self->question[i];
        if (question->leader != event->to || event->id > question->last_id) continue;
        const bool late = node->term != TERM_NONE && node->term > question->term;
        question->missed |= lost || late;
        question->coming -= question->coming > 0;
        question->due_us = time_plus(j->now_us, patience_us(self));
    }
}

/* It could say nothing while it was stalled. */
static void on_wake(const struct judging *j, uint8_t node) {
    for (int i = 0; i < j->self->question_count; i++) {
        struct question *question = &j->self->question[i];
        if (question->leader == node) question->due_us = time_plus(j->now_us, patience_us(j->self));
    }
}

/* The answer in which it has just sent something lasts until its value is stored. */
static void on_hang(const struct judging *j, uint8_t node) {
    struct judged_program *program = &j->self->node[node];
    program->hung = true;
    program->hung_sender |= j->now_us <= time_plus(program->sent_us, ANSWER_US);
    j->self->faulted_us = j->now_us;
}

static void end_hang(const struct judging *j, uint8_t node) {
    struct judged_program *program = &j->self->node[node];
    if (program->hung) on_wake(j, node);
    if (program->hung_sender) program->sent_us = j->now_us;
    program->hung = program->hung_sender = false;
}

/* It may have led in the very answer in which it died. */
static void note_death(const struct judging *j, uint8_t node) {
    struct judged_program *program = &j->self->node[node];
    program->missed_us = j->now_us;
    for (int i = 0; i < j->self->question_count; i++) {
        struct question *question = &j->self->question[i];
        question->missed |= question->leader == node;
    }
    if (j->now_us > time_plus(program->sent_us, ANSWER_US)) return;
    program->ever_unsaid = true;
    if (program->sent_term != TERM_NONE) term_set_add(&program->unsaid, program->sent_term);
    else program->unsaid_anywhere = true;
}

/* ---- L1 --------------------------------------------------------------------------------- */

/* Do more than half of the nodes reach it both ways, or follow it and reach it through others?  A
 * database may have told them.  Where nobody tells, who leads is taken for a leader. */
static bool is_of_use(const struct judge_programs *self, const struct state *state,
                      uint8_t leader) {
    const struct node_set group = state_component(state, leader);
    struct node_set served = cuts_mutual(&state->cuts, leader);
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        const struct state_node *n = &state->node[i];
        const bool there = set_has(group, i) && !term_is_newer(n->term, n->follows_term);
        if (n->role == ROLE_FOLLOWER && n->follows == leader && there) served = set_with(served, i);
    }
    return !self->tells_leader || 2 * set_count(served) > state->elect.nodes;
}

static void note_use(const struct judging *j) {
    const struct node_set leaders = j->state->availability.leaders;
    struct judge_programs *self = j->self;
    bool any = false;
    for (uint8_t i = 0; i < j->state->elect.nodes && !set_is_empty(leaders); i++) {
        any |= set_has(leaders, i) && is_of_use(self, j->state, i);
    }
    if (any) self->unled_us = TIME_NEVER;
    else if (self->unled_us == TIME_NEVER) self->unled_us = j->now_us;
}

/* Since when nobody leads, or nobody of use; TIME_NEVER: somebody does. */
static int64_t unled_since(const struct judge_programs *self, const struct availability *spent) {
    const bool lapsed = set_is_empty(spent->leaders) && spent->since_us < self->unled_us;
    return lapsed ? spent->since_us : self->unled_us;
}

/* By when somebody has to lead.  TIME_NEVER: that is not judged, or somebody does. */
static int64_t recovery_ends_us(const struct judge_programs *self, const struct state *state,
                                const struct availability *spent) {
    const int64_t since_us = unled_since(self, spent);
    if (self->recover_us == 0 || since_us == TIME_NEVER) return TIME_NEVER;
    if (self->late_us == since_us || !is_calm(state)) return TIME_NEVER;
    return later(self->faulted_us, since_us) + self->recover_us;
}

static void judge_recovery(const struct judging *j) {
    struct judge_programs *self = j->self;
    const struct availability spent = state_availability(j->state, j->now_us);
    if (j->now_us <= recovery_ends_us(self, j->state, &spent)) return;
    self->late_us = unled_since(self, &spent);
    struct text text = violations_add(j->out, PROPERTY_L1, "nobody leads");
    if (!set_is_empty(spent.leaders))
        text_addf(&text, " but %s, which most nodes neither reach nor follow,",
                  short_set(spent.leaders).at);
    text_addf(&text, " %s after the last fault", short_time(self->recover_us).at);
}

/* ---- what is open ------------------------------------------------------------------------- */

int64_t judge_programs_open_us(const struct judge_programs *self, const struct state *state,
                               int64_t asked_us) {
    const struct availability spent = state_availability(state, state->now_us);
    const int64_t recovery_us = recovery_ends_us(self, state, &spent);
    int64_t open_us = TIME_PAST;
    if (!self->judged) return TIME_PAST;
    if (recovery_us <= time_plus(asked_us, self->recover_us)) open_us = recovery_us;
    for (int i = 0; i < self->question_count; i++) {
        const struct question *question = &self->question[i];
        if (question->asked_us > asked_us || state->node[question->leader].stalled) continue;
        const int64_t latest_us = question->asked_us + LATEST_NEWS_US;
        open_us = later(open_us, question->coming > 0 ? latest_us : question->due_us);
    }
    for (uint8_t one = 0; one < state->elect.nodes; one++) {
        for (uint8_t other = 0; other < one; other++) {
            const int64_t end_us = overlap_ends_us(self, state, one, other);
            const bool new = later(self->node[one].leads_us, self->node[other].leads_us) > asked_us;
            if (end_us != TIME_NEVER && !new) open_us = later(open_us, end_us);
        }
    }
    return open_us;
}

/* ---- all together ----------------------------------------------------------------------- */

void judge_programs_time(struct judge_programs *self, const struct state *state, int64_t now_us,
                         struct violations *out) {
    const struct judging j = { self, state, now_us, out };
    if (!self->judged || !writes_ready(&state->writes)) return;
    judge_overlaps(&j);
    judge_recovery(&j);
    judge_followers(&j);
}

/* `Leader`, `leading`, `master` */
static bool may_mean_leader(const char *role) {
    static const char *const others[] = { "master", "primary", "coordinator", "chief" };
    struct text lower = text_local(EVENT_WORD_BYTES);
    for (; *role != '\0'; role++)
        text_add_char(&lower, (char)(*role >= 'A' && *role <= 'Z' ? *role - 'A' + 'a' : *role));
    bool may = text_starts(lower.at, "lead");
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        may |= text_equal(lower.at, others[i]);
    }
    return may;
}

static void on_role(const struct judging *j, const struct event *event) {
    struct judged_program *node = &j->self->node[event->node];
    if (event->role != ROLE_LEADER && may_mean_leader(event->word))
        memcpy(j->self->misnamed, event->word, sizeof event->word);
    judge_term(j, event);
    if (event->role == ROLE_LEADER && !j->state->node[event->node].led) {
        judge_leader(j, event);
    } else if (event->role == ROLE_LEADER && event->term != TERM_NONE) {
        term_set_add(&node->unsaid, event->term); /* a LEASE follows if it says so */
    }
}

static void on_end(const struct judging *j, uint8_t node) {
    j->self->node[node].restarted = true;
    j->self->faulted_us = j->now_us;
    end_hang(j, node);
    note_death(j, node);
}

void judge_programs_event(struct judge_programs *self, const struct state *state,
                          const struct event *event, struct violations *out) {
    const struct judging j = { self, state, event->t_us, out };
    if (!self->judged) return;
    note_leaders(&j);
    note_use(&j);
    self->tells |= event->kind == EVENT_ROLE || event->kind == EVENT_FOLLOW ||
                   event->kind == EVENT_ALARM || event->kind == EVENT_STORE;
    switch ((int)event->kind) {
    case EVENT_START: self->faulted_us = event->t_us; break;
    case EVENT_STOP: on_end(&j, event->node); break;
    case EVENT_WAKE: on_wake(&j, event->node); break;
    case EVENT_SEND: on_send(&j, event); break;
    case EVENT_DELIVER:
    case EVENT_DROP: on_arrival(&j, event); break;
    case EVENT_STORE:
        self->node[event->node].stored = true;
        end_hang(&j, event->node);
        break;
    case EVENT_HANG: on_hang(&j, event->node); break;
    case EVENT_ROLE: on_role(&j, event); break;
    case EVENT_LEASE:
        if (event->until_us != TIME_NEVER) self->tells_lease = true;
        judge_leader(&j, event);
        judge_leases(&j, event->node);
        break;
    case EVENT_FOLLOW: on_follow(&j, event); break;
    case EVENT_ERROR: ACCUSE(&j, PROPERTY_N1, "%s", event->text); break;
    case EVENT_COMMAND:
        if (command_disturbs(event->command.kind)) self->faulted_us = event->t_us;
        break;
    default: break;
    }
    judge_followers(&j); /* what has just happened may have answered it */
}

void judge_programs_unjudged(const struct judge_programs *self, const struct state *state,
                             int64_t now_us, struct unjudged *out) {
    if (!self->judged) return;
    if (!writes_ready(&state->writes)) {
        out->why[PROPERTY_W1] = UNJUDGED_UNSTARTED;
    } else if (state->elect.clients) {
        if (!writes_read_back(&state->writes)) out->why[PROPERTY_W1] = UNJUDGED_UNREAD;
        if (self->overlap_us == TIME_NEVER) out->why[PROPERTY_S2] = UNJUDGED_OVERLAP;
    } else if (state->elect.system) {
        out->why[PROPERTY_W1] = UNJUDGED_CLIENT;
    } else {
        if (!self->tells_term) out->why[PROPERTY_S1] = out->why[PROPERTY_S3] = UNJUDGED_TERM;
        if (self->tells_term && !self->tells_lease) out->why[PROPERTY_S2] = UNJUDGED_LEASE;
        if (!self->tells_leader) out->why[PROPERTY_S6] = UNJUDGED_LEADER;
    }
    if (self->recover_us == 0) out->why[PROPERTY_L1] = UNJUDGED_RECOVER;
    else if (set_is_empty(state_availability(state, now_us).leaders) && !is_calm(state))
        out->why[PROPERTY_L1] = UNJUDGED_FAULTS;
}
