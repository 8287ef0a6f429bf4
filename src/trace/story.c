/* The fold: which beats an incident has.  Their words stand in story_say.c. */
#include "trace.h"

#include <string.h>

void story_init(struct story *self) {
    memset(self, 0, sizeof *self);
    self->over = true;
}

/* ---- the list ------------------------------------------------------------------ */

/* The last beat of this kind and node in the incident; NULL: none. */
static struct story_step *find_any(struct story *self, enum story_kind kind, uint8_t node) {
    for (int i = self->count - 1; i >= 0; i--) {
        if (self->step[i].kind == kind && self->step[i].node == node) return &self->step[i];
    }
    return NULL;
}

/* The same since the last cause; term 0: of any term. */
static struct story_step *find(struct story *self, enum story_kind kind, uint8_t node,
                               uint32_t term) {
    for (int i = self->count - 1; i >= 0; i--) {
        struct story_step *beat = &self->step[i];
        if (beat->kind == kind && beat->node == node && (term == 0 || beat->term == term)) {
            return beat;
        }
        if (story_step_is_cause(beat)) break;
    }
    return NULL;
}

static struct story_step *newest(struct story *self) {
    return self->count > 0 ? &self->step[self->count - 1] : NULL;
}

static struct story_step *append(struct story *self, const struct story_step *beat) {
    if (self->count == STORY_STEPS_MAX) { /* the cause stays */
        self->count--;
        memmove(&self->step[1], &self->step[2], (STORY_STEPS_MAX - 2) * sizeof self->step[0]);
    }
    self->step[self->count] = *beat;
    return &self->step[self->count++];
}

static struct story_step a_beat(const struct state *state, enum story_kind kind, int64_t t_us,
                                uint8_t node) {
    struct story_step beat;
    memset(&beat, 0, sizeof beat);
    beat.kind = kind;
    beat.t_us = beat.last_us = t_us;
    beat.first = beat.last = state->events;
    beat.node = node;
    beat.who = node < NODES_MAX ? set_of(node) : SET_EMPTY;
    beat.times = 1;
    beat.nodes = state->elect.nodes;
    beat.voters = set_count(state_voters(state));
    beat.need = state_quorum_size(state);
    if (state->elect.programs) beat.voters = beat.need = 0;
    beat.x = beat.y = NODE_NONE;
    return beat;
}

/* A new beat; if all was well, it begins an incident. */
static struct story_step *add(struct story *self, const struct story_step *beat) {
    if (self->over) {
        self->over = false;
        self->count = 0;
        self->began_us = beat->t_us;
        if (self->omen.times > 0 && !story_step_is_cause(beat)) {
            self->began_us = self->omen.t_us;
            append(self, &self->omen);
        }
    }
    return append(self, beat);
}

/* Of what lasts until somebody leads: has it been told? */
static bool is_told(const struct story *self, enum story_kind kind) {
    for (int i = self->count - 1; i >= 0 && self->step[i].kind != STORY_LEAD; i--) {
        if (self->step[i].kind == kind) return true;
    }
    return false;
}

/* When the last cause was, or (`harmful`) the last that can take a leader's majority away. */
static int64_t last_cause_us(const struct story *self, bool harmful) {
    for (int i = self->count - 1; i >= 0; i--) {
        const struct story_step *beat = &self->step[i];
        const bool mends =
            beat->kind == STORY_REVIVE || beat->kind == STORY_WAKE || beat->kind == STORY_HEAL;
        if (story_step_is_cause(beat) && !(harmful && mends)) return beat->last_us;
    }
    return TIME_PAST;
}

static void repeat(struct story_step *beat, const struct state *state, int64_t t_us) {
    beat->times++;
    beat->last_us = t_us;
    beat->last = state->events;
}

/* ---- causes -------------------------------------------------------------------- */

static struct story_step *add_cause(struct story *self, const struct state *state,
                                    const struct story_step *beat) {
    struct story_step *last = self->over ? NULL : newest(self);
    const bool fault = beat->kind == STORY_FAULT;
    if (last == NULL || last->kind != beat->kind ||
        (fault && (last->command != beat->command || beat->command == COMMAND_DISK))) {
        return add(self, beat);
    }
    repeat(last, state, beat->t_us);
    last->who = set_or(last->who, beat->who);
    last->amount = beat->amount;
    if (last->x != beat->x || last->y != beat->y) last->x = last->y = NODE_NONE;
    if (beat->term != 0) last->term = beat->term;
    return last;
}

static void on_node(struct story *self, const struct state *before, const struct event *event,
                    enum story_kind kind) {
    struct story_step beat = a_beat(before, kind, event->t_us, event->node);
    struct story_step *starts = kind == STORY_START && !self->over ? &self->step[0] : NULL;
    if (starts != NULL && starts->kind == kind && starts->t_us == event->t_us) {
        repeat(starts, before, event->t_us); /* whatever a program has said meanwhile */
        starts->who = set_with(starts->who, event->node);
        return;
    }
    const bool led = state_leads(before, event->node, event->t_us);
    if (led) beat.term = before->node[event->node].lease_term;
    (void)add_cause(self, before, &beat);
}

static void on_command(struct story *self, const struct state *before, const struct event *event) {
    const struct command *command = &event->command;
    struct cuts cuts = before->cuts;
    const bool cut = cuts_command(&cuts, command);
    const bool disk = command->kind == COMMAND_DISK &&
                      (command->hangs || !set_is_empty(set_and(command->who, before->hung_disks)));
    const bool fault =
        !cut && (disk || command_affects_links(command->kind) || command->kind == COMMAND_DRIFT);
    if ((!cut && !fault) || state_reflects(before, command)) return;
    struct story_step beat = a_beat(before, STORY_FAULT, event->t_us, NODE_NONE);
    const bool heals = command->kind == COMMAND_HEAL || !cuts_any(&cuts); /* be it in part */
    if (cut) beat.kind = heals ? STORY_HEAL : STORY_CUT;
    beat.command = (uint8_t)command->kind;
    beat.who = command->who;
    beat.x = command->x;
    beat.y = command->y;
    beat.amount = command->kind == COMMAND_DELAY   ? command->delay_us
                  : command->kind == COMMAND_DRIFT ? (int64_t)command->drift_ppm
                                                   : command->ppm;
    if (disk) beat.amount = command->hangs;
    if (fault && !disk && beat.amount == 0 && self->over)
        return; /* it mends what has disturbed nobody */
    struct story_step *told = add_cause(self, before, &beat);
    if (cut) told->side_count = cuts_sides(&cuts, told->side);
}

/* ---- what comes of them ----------------------------------------------------------- */

static void on_lapse(struct story *self, const struct state *state, uint8_t node, int64_t t_us) {
    const uint32_t term = state->node[node].lease_term;
    if (!set_is_empty(set_without(state_leaders(state, t_us), node)) && self->over) return;
    if (find(self, STORY_LAPSE, node, term) != NULL) return;
    struct story_step beat = a_beat(state, STORY_LAPSE, t_us, node);
    beat.term = term;
    (void)add(self, &beat);
}

/* A heartbeat has not reached a majority, or will not. */
static void on_drop(struct story *self, const struct state *before, const struct event *event) {
    const uint8_t leader = event->origin;
    if (event->message != MESSAGE_LEADER || leader >= before->elect.nodes) return;
    if (!state_leads(before, leader, event->t_us) || before->node[leader].stalled) return;
    const bool in_vain = event->reason == DROP_NO_QUORUM || event->reason == DROP_UNANSWERED;
    if (!in_vain && drop_table[event->reason].arrived) return;
    if (!in_vain && state_reaches_quorum(before, leader)) return;
    struct story_step *told = self->over ? self->omen.times > 0 ? &self->omen : NULL
                                         : find(self, STORY_HEARTBEAT, leader, 0);
    if (told != NULL) {
        repeat(told, before, event->t_us);
        return;
    }
    const struct story_step beat = a_beat(before, STORY_HEARTBEAT, event->t_us, leader);
    if (self->over) self->omen = beat;
    else (void)add(self, &beat);
}

/* Does somebody lead whom it can talk to? */
static bool is_led(const struct state *state, uint8_t node, int64_t t_us) {
    const struct node_set leaders = state_leaders(state, t_us);
    return !set_is_empty(leaders) && !set_is_empty(set_and(leaders, state_component(state, node)));
}

/* Simultaneous candidates are one beat, and so is whoever stands again. */
static void on_stand(struct story *self, const struct state *before, const struct event *event) {
    if (self->over || is_led(before, event->node, event->t_us)) return;
    const bool may_win = state_reaches_quorum(before, event->node);
    if (!may_win && state_is_quorum(before, state_connected(before))) return;
    for (int i = self->count - 1; i >= 0; i--) {
        struct story_step *beat = &self->step[i];
        if (story_step_is_cause(beat)) break;
        const bool again = beat->kind == STORY_STAND && set_has(beat->who, event->node);
        if (!again && (beat->kind != STORY_STAND || i < self->count - 1)) continue;
        if (again) repeat(beat, before, event->t_us);
        beat->who = set_with(beat->who, event->node);
        beat->last = before->events;
        return;
    }
    const struct story_step beat = a_beat(before, STORY_STAND, event->t_us, event->node);
    (void)add(self, &beat);
}

/* The node's last beat of this kind goes on until now: what is behind it is a token's whole way. */
static void goes_on(struct story *self, const struct state *state, enum story_kind kind,
                    uint8_t node) {
    for (int i = self->count - 1; i >= 0 && !self->over; i--) {
        struct story_step *beat = &self->step[i];
        if (beat->kind != kind || !set_has(beat->who, node)) continue;
        beat->last = state->events;
        return;
    }
}

static void add_or_repeat(struct story *self, const struct state *before,
                          const struct story_step *beat) {
    struct story_step *told = self->over ? NULL : find(self, beat->kind, beat->node, 0);
    if (told == NULL) {
        (void)add(self, beat);
        return;
    }
    repeat(told, before, beat->t_us);
    told->term = beat->term;
}

static void on_role(struct story *self, const struct state *before, const struct event *event) {
    if (event->role == ROLE_FOLLOWER && event->why == WHY_LEASE_ENDED) {
        if (state_leads(before, event->node, event->t_us)) { /* by its own clock */
            on_lapse(self, before, event->node, event->t_us);
        }
        struct story_step *told = self->over ? NULL : find(self, STORY_LAPSE, event->node, 0);
        if (told != NULL) told->last = before->events;
    }
    if (event->role == ROLE_FOLLOWER && event->why == WHY_RESIGNED) {
        on_node(self, before, event, STORY_RESIGN);
    }
    const bool in_vain = event->role == ROLE_FOLLOWER && event->why == WHY_NEVER_LED;
    if (event->role != ROLE_ELECTED && (!in_vain || self->over)) return;
    goes_on(self, before, in_vain ? STORY_ASK : STORY_STAND, event->node);
    struct story_step beat =
        a_beat(before, in_vain ? STORY_GIVE_UP : STORY_ASK, event->t_us, event->node);
    beat.term = event->term;
    add_or_repeat(self, before, &beat);
}

static void on_lease(struct story *self, const struct state *before, const struct event *event) {
    self->omen.times = 0;
    if (before->node[event->node].led) {
        struct story_step *told = find(self, STORY_LEAD, event->node, 0);
        if (told != NULL) told->term = event->term;
        return;
    }
    goes_on(self, before, STORY_ASK, event->node);
    struct story_step beat = a_beat(before, STORY_LEAD, event->t_us, event->node);
    beat.term = event->term;
    beat.votes = state_votes(before, event->signatures);
    (void)add(self, &beat);
}

/* Somebody finds a leader that leads already. */
static void on_sign(struct story *self, const struct state *before, const struct event *event) {
    if (self->over || event->leader == event->node || event->leader >= before->elect.nodes) return;
    if (!state_leads(before, event->leader, event->t_us)) return;
    if (state_acknowledged(before, event->node, event->t_us) == event->leader) return;
    struct story_step *told = find(self, STORY_FOLLOW, event->leader, 0);
    if (told == NULL) {
        struct story_step beat = a_beat(before, STORY_FOLLOW, event->t_us, event->leader);
        beat.who = set_of(event->node);
        (void)add(self, &beat);
        return;
    }
    repeat(told, before, event->t_us);
    told->who = set_with(told->who, event->node);
}

/* An effect, never a cause: told of an incident that is over, too. */
static void on_broken(struct story *self, const struct state *before,
                      const struct story_step *beat) {
    struct story_step *told = find_any(self, beat->kind, beat->node);
    if (told != NULL && told->property == beat->property) repeat(told, before, beat->t_us);
    else (void)append(self, beat);
}

static void on_two_leaders(struct story *self, const struct state *state, struct node_set leaders,
                           int64_t now_us) {
    struct story_step *told = self->over ? NULL : find_any(self, STORY_TWO_LEADERS, NODE_NONE);
    if (told != NULL && set_count(leaders) <= set_count(told->who)) return;
    if (told != NULL && now_us - told->t_us <= state->elect.timers.promise_us) {
        told->who = leaders; /* in the same breath */
        return;
    }
    struct story_step beat = a_beat(state, STORY_TWO_LEADERS, now_us, NODE_NONE);
    beat.who = leaders;
    (void)add(self, &beat);
}

static void on_violation(struct story *self, const struct state *before,
                         const struct event *event) {
    const struct node_set leaders = state_leaders(before, event->t_us);
    if (event->property == PROPERTY_N1) return;                     /* its ERROR has told it */
    if (event->property == PROPERTY_W1) return;                     /* and LOST this */
    if (event->property == PROPERTY_S2 && set_count(leaders) > 1) { /* the same in other words */
        on_two_leaders(self, before, leaders, event->t_us);
        return;
    }
    struct story_step beat = a_beat(before, STORY_VIOLATION, event->t_us, NODE_NONE);
    beat.property = event->property;
    if (event->property < PROPERTY_COUNT) on_broken(self, before, &beat);
}

/* ---- what programs say ----------------------------------------------------------------- */

/* Its last candidacy was in vain.  Whoever has said nothing to it may have refused its vote. */
static void on_ignored(struct story *self, const struct state *before, const struct event *event) {
    struct story_step beat = a_beat(before, STORY_IGNORED, event->t_us, event->node);
    beat.who = before->node[event->node].ignored_by;
    if (!self->over) add_or_repeat(self, before, &beat);
}

static void on_told_role(struct story *self, const struct state *before,
                         const struct event *event) {
    const enum role was = before->node[event->node].role;
    struct story_step beat = a_beat(before, STORY_STEP_DOWN, event->t_us, event->node);
    beat.term = event->term;
    if (event->role == ROLE_FOLLOWER && was == ROLE_LEADER && !self->over) (void)add(self, &beat);
    if (event->role != ROLE_ELECTED) return;
    /* whom somebody leads elsewhere, it asks in vain, again and again */
    if (self->over && !is_led(before, event->node, event->t_us) &&
        !set_is_empty(state_leaders(before, event->t_us)))
        return;
    if (!set_is_empty(before->node[event->node].ignored_by)) on_ignored(self, before, event);
    beat.kind = STORY_ASK;
    struct story_step *last = self->over ? NULL : newest(self);
    if (last == NULL || last->kind != STORY_ASK) {
        add_or_repeat(self, before, &beat);
        return;
    }
    repeat(last, before, event->t_us); /* several in a row are one beat */
    last->who = set_with(last->who, event->node);
    last->term = event->term;
}

static void on_told_leader(struct story *self, const struct state *before,
                           const struct event *event) {
    if (self->over || event->leader >= before->elect.nodes || event->leader == event->node) return;
    if (event->leader == before->node[event->node].follows) return;
    struct story_step *told = find(self, STORY_FOLLOW, event->leader, 0);
    if (told == NULL) {
        struct story_step beat = a_beat(before, STORY_FOLLOW, event->t_us, event->leader);
        beat.who = set_of(event->node);
        (void)add(self, &beat);
        return;
    }
    repeat(told, before, event->t_us);
    told->who = set_with(told->who, event->node);
}

/* Its end is told twice, as an error and as that of any node: it is one beat. */
static bool is_its_end(struct story *self, enum story_kind kind, const struct event *event) {
    struct story_step *last = self->over ? NULL : newest(self);
    if (last == NULL || last->kind != kind || last->last_us != event->t_us) return false;
    if (last->node != event->node && !set_has(last->who, event->node)) return false;
    last->kind = STORY_ENDED;
    return true;
}

static void on_error(struct story *self, const struct state *before, const struct event *event) {
    if (event->ended && is_its_end(self, STORY_KILL, event)) return;
    on_node(self, before, event, event->ended ? STORY_ENDED : STORY_ERROR);
}

static void on_lost(struct story *self, const struct state *before, const struct event *event) {
    const struct story_step beat = a_beat(before, STORY_LOST, event->t_us, NODE_NONE);
    on_broken(self, before, &beat);
    struct story_step *told = find_any(self, STORY_LOST, NODE_NONE);
    if (told != NULL) told->amount += event->count;
}

static void on_program(struct story *self, const struct state *before, const struct event *event) {
    if (event->kind == EVENT_ROLE) on_told_role(self, before, event);
    if (event->kind == EVENT_FOLLOW) on_told_leader(self, before, event);
    if (event->kind == EVENT_LOST) on_lost(self, before, event);
    if (event->kind == EVENT_ERROR) on_error(self, before, event);
}

/* ---- what logs say ----------------------------------------------------------------------- */

/* One leader has been alone for a moment before something happens, or for long nothing has. */
static bool begins_incident(const struct story *self, const struct state *before,
                            const struct event *event) {
    enum { CALM_US = 5000000, QUIET_US = 60000000 };
    if (self->count == 0) return true;
    const int64_t after_us = event->t_us - self->step[self->count - 1].last_us;
    const bool one = set_count(logs_claimants(&before->logs)) == 1;
    if (before->logs.outage_us != TIME_NEVER) return false;
    return after_us > QUIET_US ||
           (one && after_us > CALM_US && logged_weight(event) == WEIGHT_MARK);
}

/* Whoever does the same again is told once. */
static void on_logged(struct story *self, const struct state *before, const struct event *event) {
    const enum logged_weight weight = logged_weight(event);
    if (event->kind != EVENT_LOG || weight < WEIGHT_STORY) return;
    self->over = begins_incident(self, before, event);
    for (int i = self->count - 1; i >= 0 && !self->over && weight == WEIGHT_STORY; i--) {
        struct story_step *told = &self->step[i];
        if (told->amount == WEIGHT_MARK) break;
        if (told->command != event->logged.what || told->node != event->node) continue;
        if (told->x != event->leader) continue;
        repeat(told, before, event->t_us);
        return;
    }
    struct story_step beat = a_beat(before, STORY_LOGGED, event->t_us, event->node);
    beat.command = event->logged.what;
    beat.amount = weight;
    beat.x = event->leader;
    (void)add(self, &beat);
}

/* ---- what time brings about ------------------------------------------------------------ */

/* Nobody is bound any more who could be elected, or vote for who is. */
static void on_free(struct story *self, const struct state *state, uint8_t node, int64_t t_us) {
    const struct state_node *n = &state->node[node];
    if (self->over || !n->live || n->stalled || n->voted == node || n->voted == NODE_NONE) return;
    for (int i = 0; i < self->count; i++) {
        const struct story_step *beat = &self->step[i];
        if (beat->kind == STORY_FREE && beat->node == n->voted && beat->term == n->term) return;
    }
    if (!state_reaches_quorum(state, node) || is_led(state, node, t_us)) return;
    struct story_step beat = a_beat(state, STORY_FREE, t_us, n->voted);
    beat.term = n->term;
    (void)add(self, &beat);
}

/* Whatever ends at this instant. */
static void pass(struct story *self, const struct state *state, int64_t t_us) {
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (state->node[i].led && state->node[i].lease_us == t_us) on_lapse(self, state, i, t_us);
    }
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (state->node[i].promise_us == t_us) on_free(self, state, i, t_us);
    }
}

static void on_no_leader(struct story *self, const struct state *state, int64_t now_us) {
    if (now_us <= last_cause_us(self, false) + state->elect.timers.hop_us) return;
    if (is_told(self, STORY_STUCK)) return;
    if (state_is_quorum(state, state_connected(state)) && !set_is_empty(state_awake(state))) return;
    struct story_step beat = a_beat(state, STORY_STUCK, newest(self)->last_us, NODE_NONE);
    beat.votes = set_count(state_connected(state));
    (void)add(self, &beat);
}

/* When the token left home that granted its lease, which its own clock measures. */
static int64_t granted_us(const struct state *state, uint8_t leader) {
    const int64_t rate_ppm = PPM_PER_ONE + state->drift_ppm[leader];
    const int64_t lease_us = state->elect.timers.lease_us / rate_ppm * PPM_PER_ONE +
                             state->elect.timers.lease_us % rate_ppm * PPM_PER_ONE / rate_ppm;
    return state->node[leader].lease_us - lease_us;
}

/* Of programs nobody knows what they need.  It is enough that all hear and follow it, or that it
 * has led for a while, for some may be cut off, and not all say whom they follow. */
static bool is_steady_program(const struct story *self, const struct state *state, uint8_t leader,
                              int64_t now_us) {
    enum { WHILE_HOPS = 100 };
    const int64_t while_us = WHILE_HOPS * state->elect.timers.hop_us;
    const int64_t caused_us = last_cause_us(self, false), led_us = state->availability.since_us;
    if (state->node[leader].stalled || !set_is_empty(state->hung_disks)) return false;
    const struct node_set awake = state_awake(state), side = state_component(state, leader);
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (set_has(side, i) && state->node[i].role == ROLE_ELECTED) return false;
    }
    if (state->elect.system) /* it may take a failover's time (P) to notice a fault */
        return writes_ready(&state->writes) && !cuts_any(&state->cuts) &&
               (caused_us < state->writes.ready_us ||
                now_us >= time_plus(led_us > caused_us ? led_us : caused_us,
                                    state->elect.timers.promise_us));
    return (set_equal(side, awake) && state_agreed(state, awake, now_us) == leader) ||
           now_us >= time_plus(led_us > caused_us ? led_us : caused_us, while_us);
}

/* Has the leader had a majority since something last went wrong, and does everybody know it who
 * can?  Where links are cut one way that may never be; then it is enough that it leads on.  Without
 * a quorum each side has a leader of its own. */
static bool is_steady(struct story *self, const struct state *state, uint8_t leader,
                      int64_t now_us) {
    if (state->elect.programs) return is_steady_program(self, state, leader, now_us);
    const int64_t sent_us = granted_us(state, leader);
    const struct story_step *lead = find(self, STORY_LEAD, leader, 0);
    const int64_t since_us = lead == NULL ? last_cause_us(self, false) : lead->t_us;
    if (sent_us < last_cause_us(self, true)) return false;
    const struct node_set side = state_component(state, leader);
    const bool agreed = state_agreed(state, side, now_us) == leader;
    if (state->elect.policy == QUORUM_NONE) return agreed && set_equal(side, state_awake(state));
    return agreed || sent_us > since_us + state->elect.timers.promise_us;
}

/* Has the last thing told said so?  What a write or a property says is beside that. */
static bool ends_with(const struct story *self, uint8_t leader) {
    int i = self->count - 1;
    while (i > 0 && (self->step[i].kind == STORY_REFUSED || self->step[i].kind == STORY_LOST ||
                     self->step[i].kind == STORY_VIOLATION)) {
        i--;
    }
    const struct story_step *last = &self->step[i];
    return (last->kind == STORY_LEAD || last->kind == STORY_FOLLOW) && last->node == leader;
}

static void end(struct story *self, const struct state *state, uint8_t leader, int64_t now_us) {
    if (!ends_with(self, leader)) {
        struct story_step beat = a_beat(state, STORY_STILL_LEAD, now_us, leader);
        beat.term = state->node[leader].lease_term;
        beat.votes = state_votes(state, state->node[leader].signatures);
        (void)add(self, &beat);
    }
    self->over = true;
    self->omen.times = 0;
}

/* How things stand at the end of an instant. */
static void settle(struct story *self, const struct state *state, int64_t now_us) {
    const struct node_set leaders = state_leaders(state, now_us);
    const uint8_t count = set_count(leaders);
    enum { ASKED_US = 500000 }; /* members of a real system are not all asked at the same instant */
    const bool lasts = set_count(state->availability.leaders) > 1 &&
                       now_us - state->availability.since_us > ASKED_US;
    if (count > 1 && (lasts || !state->elect.system)) on_two_leaders(self, state, leaders, now_us);
    if (self->over) return;
    if (count == 0) on_no_leader(self, state, now_us);
    if (count != 1) return;
    const uint8_t leader = set_first(leaders);
    if (is_steady(self, state, leader, now_us)) end(self, state, leader, now_us);
}

void story_time(struct story *self, const struct state *state, int64_t now_us) {
    if (state->elect.logs) return;
    settle(self, state, state->now_us);
    int64_t t_us = state->now_us;
    while ((t_us = state_next_change(state, t_us)) <= now_us && t_us != TIME_NEVER) {
        pass(self, state, t_us);
        settle(self, state, t_us);
    }
    if (now_us > state->now_us) settle(self, state, now_us);
}

void story_event(struct story *self, const struct state *before, const struct event *event) {
    if (before->elect.logs) {
        on_logged(self, before, event);
        return;
    }
    /* Between two steps, too, all that belongs to an instant has been told. */
    if (event->t_us > before->now_us || event->kind == EVENT_COMMAND) {
        story_time(self, before, event->t_us);
    }
    if (event->kind == EVENT_COMMAND) on_command(self, before, event);
    if (event->kind == EVENT_DROP) on_drop(self, before, event);
    if (event->kind == EVENT_VIOLATION) on_violation(self, before, event);
    if (event->node >= before->elect.nodes) return;
    if (before->elect.programs) on_program(self, before, event);
    switch ((int)event->kind) {
    case EVENT_START:
        on_node(self, before, event, event->revived ? STORY_REVIVE : STORY_START);
        return;
    case EVENT_STOP:
        if (!is_its_end(self, STORY_ENDED, event)) on_node(self, before, event, STORY_KILL);
        return;
    case EVENT_HANG:
    case EVENT_STALL: on_node(self, before, event, STORY_STALL); return;
    case EVENT_WAKE: on_node(self, before, event, STORY_WAKE); return;
    case EVENT_STAND: on_stand(self, before, event); return;
    case EVENT_ROLE:
        if (!before->elect.programs) on_role(self, before, event);
        return;
    case EVENT_LEASE: on_lease(self, before, event); return;
    case EVENT_SIGN: on_sign(self, before, event); return;
    case EVENT_WRITE:
        if (event->accepted) return;
        const struct story_step beat = a_beat(before, STORY_REFUSED, event->t_us, event->node);
        on_broken(self, before, &beat);
        return;
    default: return;
    }
}
