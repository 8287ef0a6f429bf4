#include "program.h"

#include <string.h>

/* What the budget is counted in: BOUND_MAX of each. */
enum { KILL = 1, LOSS = BOUND_MAX + 1, DUPLICATE = LOSS * LOSS, RESIGN = DUPLICATE * LOSS };

static unsigned left(const struct world *self, const uint16_t *state, unsigned unit) {
    return state[self->budget] / unit % (BOUND_MAX + 1);
}

static bool may(const struct world *self, const uint16_t *state, unsigned fault) {
    return !self->calm && left(self, state, fault) > 0;
}

static uint16_t whole_budget(const struct world_config *config) {
    return (uint16_t)(config->kills * KILL + config->losses * LOSS +
                      config->duplicates * DUPLICATE + config->resigns * RESIGN);
}

void world_init(struct world *self, const struct world_config *config, struct book *book) {
    const uint16_t nodes = config->nodes;
    *self = (struct world){ .config = config, .book = book, .budget = nodes, .asks = true };
    self->full = nodes + 1;
    self->led = nodes + 2;
    self->names = book->named ? nodes + 1 : 1;
    self->links = (uint16_t)(self->led + (config->terms + 1) * self->names + 1);
    self->length = (uint16_t)(self->links + nodes * nodes * config->channel);
}

bool world_send(const struct world *self, uint16_t *state, uint8_t from, struct sending sending) {
    uint16_t *link = world_link(self, state, from, (uint8_t)sending.to);
    const uint8_t room = self->config->channel;
    uint8_t count = 0;
    while (count < room && link[count] != 0) count++;
    if (count > 0 && link[count - 1] == sending.body) return false;
    if (count == room) {
        if (self->config->overflows) state[self->full] = 1;
        return false;
    }
    link[count] = sending.body;
    return true;
}

void world_take_first(const struct world *self, uint16_t *link) {
    const int last = self->config->channel - 1;
    for (int i = 0; i < last; i++) link[i] = link[i + 1];
    link[last] = 0;
}

/* ---- judging -------------------------------------------------------------------------- */

static bool is_judged(const struct world *self, enum property property) {
    return (self->config->properties >> property & 1) != 0;
}

/* The sets of a term, or of those who lead without one. */
static uint16_t *sets_of(const struct world *self, uint16_t *state, uint32_t term) {
    const uint32_t name = term_is_named(term) ? term % TERM_NAMES : 0;
    if (term == TERM_NONE) return state + self->links - 1;
    return state + self->led + term_number(term) * self->names + name;
}

/* Whose sets stand there. */
static uint32_t term_at(const struct world *self, uint16_t at) {
    const uint32_t i = at - self->led, number = i / self->names, name = i % self->names;
    if (at == self->links - 1) return TERM_NONE;
    if (self->names == 1) return number;
    return term_with_name(number, name == 0 ? NODE_NONE : (uint8_t)(name - 1));
}

static bool has_led(const struct world *self, uint16_t *state, uint8_t node, uint32_t term) {
    unsigned sets = *sets_of(self, state, term) | *sets_of(self, state, TERM_NONE);
    for (uint16_t i = self->led; term == TERM_NONE && i < self->links; i++) sets |= state[i];
    return ((sets >> WORLD_LED | sets >> WORLD_UNSAID) >> node & 1) != 0;
}

/* What a node's answer does to what is known of leaders. */
static uint8_t judge(struct world *self, uint16_t *state, uint8_t node, const struct upshot *upshot,
                     bool whole) {
    uint16_t *sets = sets_of(self, state, upshot->term);
    const unsigned bit = 1u << node;
    if (upshot->leads && (*sets & bit) == 0) {
        if (!whole || !upshot->claims) {
            *sets |= (uint16_t)(whole || upshot->sendings > 0 ? bit << WORLD_UNSAID : 0);
            return PROPERTY_COUNT;
        }
        self->led_ever = true;
        const bool second = (*sets & WORLD_SET) != 0 && upshot->term != TERM_NONE;
        *sets = (uint16_t)((*sets & ~(bit << WORLD_UNSAID | bit << WORLD_FOLLOWED)) | bit);
        if (second && is_judged(self, PROPERTY_S1)) return PROPERTY_S1;
    }
    if (upshot->follows != NODE_NONE && is_judged(self, PROPERTY_S6) &&
        !has_led(self, state, upshot->follows, upshot->term)) {
        *sets |= (uint16_t)(1u << upshot->follows << WORLD_FOLLOWED);
    }
    return PROPERTY_COUNT;
}

/* Is news under way, or could it have been, had nothing been lost? */
static bool has_news(const struct world *self, const uint16_t *state) {
    bool news = state[self->full] != 0 || left(self, state, KILL) != self->config->kills ||
                left(self, state, LOSS) != self->config->losses;
    for (uint16_t i = self->links; i < self->length; i++) news |= state[i] != 0;
    return news;
}

static bool may_hear(const struct world *self, const uint16_t *state) {
    bool may = has_news(self, state);
    for (uint8_t node = 0; node < self->config->nodes; node++) {
        may |= self->book->local[state[node]].waits;
    }
    return may;
}

static inline bool follows_any(const struct world *self, const uint16_t *state) {
    unsigned sets = 0;
    for (uint16_t i = self->led; i < self->links; i++) sets |= state[i];
    return sets >> WORLD_FOLLOWED != 0;
}

/* S6.  Whoever has gone on to a later term leads in no earlier one any more: there the question
 * ends.
 *   node, term  who has just answered, and its term then
 *   hears       that may be because of news, or news may come too late; else its timer ran out */
static bool follows_in_vain(const struct world *self, uint16_t *state, uint8_t node, uint32_t term,
                            bool hears) {
    for (uint16_t i = self->led; i < self->links; i++) {
        const unsigned followed_set = state[i] >> WORLD_FOLLOWED;
        const uint32_t in = term_at(self, i);
        for (uint8_t leader = 0; followed_set >> leader != 0; leader++) {
            if ((followed_set >> leader & 1) == 0) continue;
            const bool ends = leader == node && term != TERM_NONE && in < term;
            const bool may_learn = ends ? hears : may_hear(self, state);
            if (!has_led(self, state, leader, in) && !may_learn) return true;
            if (ends) state[i] &= (uint16_t) ~(1u << leader << WORLD_FOLLOWED);
        }
    }
    return false;
}

/* ---- moves ------------------------------------------------------------------------------- */

static void apply(struct world *self, uint16_t *state, struct world_move *move,
                  const struct upshot *upshot) {
    state[move->node] = upshot->local;
    if (move->upshot > 0) state[self->budget] -= KILL;
    const struct sending *sending = &self->book->sending[upshot->first];
    for (uint16_t i = 0; i < upshot->sendings; i++) {
        self->no_room += !world_send(self, state, move->node, sending[i]);
    }
    if (!self->calm) move->broken = judge(self, state, move->node, upshot, move->upshot == 0);
    else if (upshot->leads) move->broken = PROPERTY_L1;
}

static uint16_t *begin(const struct world *self, const uint16_t *state, struct world_sink *sink) {
    memcpy(sink->fresh, state, self->length * sizeof *state);
    return sink->fresh;
}

static bool is_beyond(const struct world *self, const struct upshot *upshot) {
    const uint32_t highest = self->calm ? self->calm_terms : self->config->terms;
    const bool named = term_is_named(upshot->term) && self->names == 1;
    return upshot->term != TERM_NONE && (named || term_number(upshot->term) > highest);
}

/* A node is told something: all that can come of it. */
static void answer(struct world *self, const uint16_t *state, struct world_move move,
                   uint32_t input, struct world_sink *sink) {
    struct book *book = self->book;
    move.step = self->asks ? book_step(book, state[move.node], input)
                           : book_known(book, state[move.node], input);
    self->unknown |= move.step == 0;
    if (move.step == 0) return;
    const struct step *step = &book->step[move.step];
    const struct upshot *upshot = &book->upshot[step->first];
    if (self->calm && step->wrong) return;
    if (step->wrong || (step->falls && is_judged(self, PROPERTY_S3))) {
        (void)begin(self, state, sink);
        move.broken = step->wrong ? PROPERTY_N1 : PROPERTY_S3;
        sink->take(sink, &move);
        return;
    }
    const bool hears = move.kind != WORLD_WAKE || has_news(self, state);
    if (is_beyond(self, upshot)) {
        self->beyond_terms++;
        if (self->calm) return;
        if (!follows_in_vain(self, begin(self, state, sink), move.node, upshot->term, hears))
            return;
        move.broken = PROPERTY_S6;
        sink->take(sink, &move);
        return;
    }
    const bool breaks_off = may(self, state, KILL) && !self->config->whole_answers;
    const uint32_t upshots = breaks_off ? step->upshots : 1;
    for (move.upshot = 0; move.upshot < upshots; move.upshot++) {
        uint16_t *fresh = begin(self, state, sink);
        if (move.doubled) {
            fresh[self->budget] -= DUPLICATE;
        } else if (move.kind == WORLD_RESIGN) {
            fresh[self->budget] -= RESIGN;
        } else if (move.kind == WORLD_DELIVER) {
            world_take_first(self, world_link(self, fresh, move.from, move.node));
        }
        apply(self, fresh, &move, &upshot[move.upshot]);
        const uint32_t term = move.upshot == 0 ? upshot->term : TERM_NONE;
        if (!self->calm && follows_any(self, fresh) && move.broken == PROPERTY_COUNT &&
            follows_in_vain(self, fresh, move.node, term, hears)) {
            move.broken = PROPERTY_S6;
        }
        sink->take(sink, &move);
    }
}

void world_expand_link(struct world *self, const uint16_t *state, uint8_t from, uint8_t to,
                       struct world_sink *sink) {
    const struct book *book = self->book;
    const uint16_t first =
        state[self->links + (from * self->config->nodes + to) * self->config->channel];
    struct world_move move = { .node = to, .from = from, .broken = PROPERTY_COUNT };
    if (first == 0) return;
    if (book->local[state[to]].alive) {
        answer(self, state, move, input_message(from, first), sink);
        move.doubled = may(self, state, DUPLICATE);
        if (move.doubled) answer(self, state, move, input_message(from, first), sink);
        move.doubled = false;
    } else {
        move.kind = WORLD_DOWN;
        world_take_first(self, world_link(self, begin(self, state, sink), from, to));
        sink->take(sink, &move);
    }
    if (!may(self, state, LOSS) || move.kind == WORLD_DOWN) return;
    move.kind = WORLD_LOSE;
    uint16_t *fresh = begin(self, state, sink);
    world_take_first(self, world_link(self, fresh, from, to));
    fresh[self->budget] -= LOSS;
    sink->take(sink, &move);
}

void world_expand_node(struct world *self, const uint16_t *state, uint8_t node,
                       struct world_sink *sink) {
    struct world_move move = { .node = node, .from = NODE_NONE, .broken = PROPERTY_COUNT };
    if (!self->book->local[state[node]].alive) {
        const unsigned kills = left(self, state, KILL);
        move.kind = WORLD_REVIVE;
        answer(self, state, move, INPUT_INIT + 1 + self->config->kills - kills, sink);
    } else if (self->book->local[state[node]].waits) {
        move.kind = WORLD_WAKE;
        answer(self, state, move, INPUT_WAKE, sink);
    }
}

static void kill_node(struct world *self, const uint16_t *state, uint8_t node,
                      struct world_sink *sink) {
    const struct world_move move = {
        .kind = WORLD_KILL, .node = node, .from = NODE_NONE, .broken = PROPERTY_COUNT
    };
    uint16_t *fresh = begin(self, state, sink);
    fresh[node] = book_dead(self->book, state[node]);
    fresh[self->budget] -= KILL;
    sink->take(sink, &move);
}

bool world_is_quiet(const struct world *self, const uint16_t *state) {
    for (uint16_t i = self->links; i < self->length; i++) {
        if (state[i] != 0) return false;
    }
    return true;
}

bool world_has_leader(const struct world *self, const uint16_t *state) {
    for (uint8_t node = 0; node < self->config->nodes; node++) {
        const struct local *local = &self->book->local[state[node]];
        if (local->alive && reported_leads(&local->standing)) return true;
    }
    return false;
}

int world_faults(const struct world *self, const uint16_t *state) {
    int faults = 0;
    unsigned used = whole_budget(self->config) - state[self->budget]; /* of none too many */
    for (; used > 0; used /= BOUND_MAX + 1) faults += (int)(used % (BOUND_MAX + 1));
    return faults;
}

static void resign(struct world *self, const uint16_t *state, uint8_t node,
                   struct world_sink *sink) {
    const struct local *local = &self->book->local[state[node]];
    const struct world_move move = {
        .kind = WORLD_RESIGN, .node = node, .from = NODE_NONE, .broken = PROPERTY_COUNT
    };
    if (local->alive && reported_leads(&local->standing)) {
        answer(self, state, move, INPUT_HAND_OVER, sink);
    }
}

/* Plain deaths first: of two shortest ways the one is told that was found first. */
void world_expand(struct world *self, const uint16_t *state, struct world_sink *sink) {
    const uint8_t nodes = self->config->nodes;
    self->unknown = false;
    for (uint8_t node = 0; may(self, state, KILL) && node < nodes; node++) {
        if (self->book->local[state[node]].alive) kill_node(self, state, node, sink);
    }
    for (uint8_t from = 0; from < nodes; from++) {
        for (uint8_t to = 0; to < nodes; to++) world_expand_link(self, state, from, to, sink);
    }
    for (uint8_t node = 0; node < nodes; node++) world_expand_node(self, state, node, sink);
    for (uint8_t node = 0; may(self, state, RESIGN) && node < nodes; node++) {
        resign(self, state, node, sink);
    }
}

static void refuse_term(struct book *book, uint8_t node, uint32_t term) {
    book->err =
        err_say(&book->info, ERR_USAGE, "check: %s begins in term %u: --terms has to be more",
                node_name(node), term);
}

bool world_begin(struct world *self, uint16_t *state, struct world_move *move) {
    struct book *book = self->book;
    memset(state, 0, self->length * sizeof *state);
    state[self->budget] = whole_budget(self->config);
    for (uint8_t node = 0; node < self->config->nodes; node++) {
        *move = (struct world_move){
            .kind = WORLD_REVIVE, .node = node, .from = NODE_NONE, .broken = PROPERTY_COUNT
        };
        move->step = book_step(book, book_unborn(book, node), INPUT_INIT + 1);
        if (move->step == 0) return false;
        const struct upshot *upshot = &book->upshot[book->step[move->step].first];
        if (book->step[move->step].wrong) move->broken = PROPERTY_N1;
        else if (book->named && self->names == 1) return false; /* it needs more room */
        else if (is_beyond(self, upshot)) refuse_term(book, node, term_number(upshot->term));
        else apply(self, state, move, upshot);
        if (book->err != ERR_NONE) return false;
        if (move->broken != PROPERTY_COUNT) return false;
    }
    if (!follows_in_vain(self, state, NODE_NONE, TERM_NONE, true)) return true;
    move->broken = PROPERTY_S6;
    return false;
}
