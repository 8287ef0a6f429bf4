/* Main page: what lies between the panels: what matters now, and how it came to that. */
#include "tui/draw/draw.h"
#include "tui/pages/pages.h"
#include "tui/pages/scene.h"

/* ---- the headline ------------------------------------------------------------------------- */

static void say_split(const struct scene *self, struct text line[HEADLINE_LINES]) {
    text_add(&line[0], "SPLIT BRAIN");
    words_add_names(&line[1], state_leaders(self->view->state, self->now_us));
    text_add(&line[1], set_count(state_leaders(self->view->state, self->now_us)) == 2
                           ? " both lead"
                           : " all lead");
    text_add(&line[2], "for ");
    add_tenths(&line[2], self->now_us - self->spent.since_us);
}

/* Its lease runs out while its heartbeats do not come home with enough votes. */
static bool cannot_renew(const struct scene *self, uint8_t leader) {
    return self->need > 0 && !state_reaches_quorum(self->view->state, leader);
}

static void say_leader(const struct scene *self, uint8_t leader, struct text line[HEADLINE_LINES]) {
    const struct state *state = self->view->state;
    const struct state_node *node = &state->node[leader];
    text_addf(&line[0], "★ %s leads", node_name(leader));
    if (cannot_renew(self, leader)) {
        text_add(&line[0], " for ");
        add_tenths(&line[0], node->lease_us - self->now_us);
        text_add(&line[0], " more");
        text_add(&line[1], "it reaches ");
        scene_add_count(self, state_votes(state, state_component(state, leader)), &line[1]);
        text_addf(&line[2], "and needs %u", self->need);
        return;
    }
    text_add(&line[1], "term ");
    words_add_term(&line[1], node->lease_term);
    text_add(&line[2], "for ");
    add_tenths(&line[2], self->now_us - self->spent.since_us);
}

/* Of several candidates that can win the one with most votes, else the best. */
static uint8_t candidate_of(const struct scene *self) {
    const struct state *state = self->view->state;
    uint8_t best = NODE_NONE, most = 0;
    for (uint8_t node = 0; node < self->view->nodes; node++) {
        const enum node_status status = state_status(state, node, self->now_us);
        const uint8_t votes = status == STATUS_ELECTED
                                  ? (uint8_t)(1 + state_votes(state, state_signers(state, node)))
                                  : 1;
        if ((status != STATUS_ELECTED && status != STATUS_STANDING) || votes <= most) continue;
        if (!state_reaches_quorum(state, node)) continue;
        best = node;
        most = votes;
    }
    return best;
}

static void say_candidate(const struct scene *self, uint8_t candidate,
                          struct text line[HEADLINE_LINES]) {
    const struct state *state = self->view->state;
    if (state_status(state, candidate, self->now_us) == STATUS_STANDING) {
        text_addf(&line[0], "◇ %s stands for election", node_name(candidate));
        text_add(&line[1], "no votes yet");
        return;
    }
    text_addf(&line[0], self->need > 0 ? "◆ %s asks for votes" : "◆ %s tells the others",
              node_name(candidate));
    if (self->need == 0) return;
    scene_add_count(self, scene_votes(self, candidate), &line[1]);
    text_addf(&line[1], ", %u needed", self->need);
}

/* How long nobody can be elected yet: not before enough promises are over.  0: now. */
static int64_t promised_us(const struct scene *self, uint8_t *whom) {
    const struct state *state = self->view->state;
    const struct node_set side = state_connected(state);
    int64_t least_us = TIME_NEVER;
    for (uint8_t node = 0; node < self->view->nodes; node++) {
        const int64_t promise_us = state->node[node].promise_us;
        if (!set_has(side, node) || promise_us >= least_us) continue;
        least_us = promise_us;
        *whom = state->node[node].voted;
    }
    return least_us == TIME_NEVER || least_us <= self->now_us ? 0 : least_us - self->now_us;
}

static void add_vacancy(const struct scene *self, struct text *out) {
    text_add(out, "no leader for ");
    add_tenths(out, self->now_us - self->spent.since_us);
}

static enum style say_nobody(const struct scene *self, struct text line[HEADLINE_LINES]) {
    const struct state *state = self->view->state;
    const uint8_t candidate = candidate_of(self);
    uint8_t whom = NODE_NONE;
    const int64_t wait_us = promised_us(self, &whom);
    const bool possible = state_is_quorum(state, state_connected(state));
    if (candidate != NODE_NONE && possible) {
        say_candidate(self, candidate, line);
        add_vacancy(self, &line[2]);
        return status_style(state_status(state, candidate, self->now_us));
    }
    add_vacancy(self, &line[0]);
    if (!possible) {
        if (set_is_empty(state_live(state))) text_add(&line[1], "all nodes are down");
        else text_addf(&line[1], "no side has %u vote%s", self->need, self->need == 1 ? "" : "s");
    } else if (wait_us > 0) {
        text_addf(&line[1], whom == NODE_NONE ? "nobody may vote yet" : "votes are promised to %s",
                  node_name(whom));
        text_add(&line[2], "for another ");
        add_tenths(&line[2], wait_us);
    } else {
        text_add(&line[1], "somebody will stand soon");
    }
    return STYLE_WARN;
}

/* ---- where the nodes are other people's programs ---------------------------------------- */

static void add_told_term(const struct scene *self, uint8_t node, const char *before,
                          struct text *out) {
    const uint32_t term = self->view->state->node[node].term;
    if (term == TERM_NONE) return;
    text_add(out, before);
    words_add_term(out, term);
}

static enum style say_several(const struct scene *self, struct node_set leaders,
                              struct text line[HEADLINE_LINES]) {
    const bool late = told_is_late(self->view->state, leaders);
    if (late) {
        text_add(&line[0], "★ ");
        words_add_names(&line[0], leaders);
        text_add(&line[0], " lead");
        for (uint8_t node = 0, said = 0; node < self->view->nodes; node++) {
            if (!set_has(leaders, node)) continue;
            text_addf(&line[1], "%s%s", said++ > 0 ? ", " : "", node_name(node));
            add_told_term(self, node, " in term ", &line[1]);
        }
    } else {
        text_add(&line[0], "SPLIT BRAIN");
        words_add_names(&line[1], leaders);
        text_add(&line[1], set_count(leaders) == 2 ? " both lead" : " all lead");
    }
    text_add(&line[2], "for ");
    add_tenths(&line[2], self->now_us - self->spent.since_us);
    return late ? STYLE_WARN : STYLE_BAD;
}

/* Candidates, or that there are none. */
static enum style say_vacant(const struct scene *self, struct text line[HEADLINE_LINES]) {
    const struct state *state = self->view->state;
    struct node_set ask = SET_EMPTY;
    for (uint8_t node = 0; node < self->view->nodes; node++) {
        if (state_status(state, node, self->now_us) == STATUS_ELECTED) ask = set_with(ask, node);
    }
    const uint8_t count = set_count(ask);
    if (count == 0) {
        add_vacancy(self, &line[0]);
        if (set_is_empty(state_live(state))) text_add(&line[1], "all nodes are down");
        return STYLE_WARN;
    }
    text_add(&line[0], "◆ ");
    text_add_set(&line[0], ask, NULL);
    text_add(&line[0], count > 1 ? " are candidates" : " is a candidate");
    if (count == 1) add_told_term(self, set_first(ask), "in term ", &line[1]);
    add_vacancy(self, &line[line[1].length > 0 ? 2 : 1]);
    return STYLE_ELECTED;
}

static enum style say_told(const struct scene *self, struct text line[HEADLINE_LINES]) {
    const struct node_set leaders = told_leaders(self->view->state, self->now_us);
    if (set_is_empty(leaders)) return say_vacant(self, line);
    if (set_count(leaders) > 1) return say_several(self, leaders, line);
    const uint8_t leader = set_first(leaders);
    text_addf(&line[0], "★ %s leads", node_name(leader));
    add_told_term(self, leader, "term ", &line[1]);
    struct text *last = &line[line[1].length > 0 ? 2 : 1];
    text_add(last, "for ");
    add_tenths(last, self->now_us - self->view->state->node[leader].changed_us);
    return STYLE_LEADER;
}

/* That nobody can write matters more than who says that it leads. */
static enum style say_system(const struct scene *self, struct text line[HEADLINE_LINES]) {
    const struct state *state = self->view->state;
    const int64_t stopped_us = writes_stopped_us(&state->writes, self->now_us);
    if (!writes_ready(&state->writes)) {
        text_add(&line[0], "starting");
        text_add(&line[1], "for ");
        add_tenths(&line[1], self->now_us);
        return STYLE_WARN;
    }
    if (stopped_us == 0 || set_count(self->spent.leaders) > 1) return say_told(self, line);
    struct text below[HEADLINE_LINES] = { line[2], text_local(1), text_local(1) };
    text_add(&line[0], "NO WRITE CONFIRMED");
    text_addf(&line[1], "for %ld s", (long)(stopped_us / US_PER_S));
    (void)say_told(self, below);
    return STYLE_BAD;
}

enum style headline_say(const struct scene *self, char line[HEADLINE_LINES][HEADLINE_BYTES]) {
    const uint8_t leader = state_leader(self->view->state, self->now_us);
    struct text text[HEADLINE_LINES];
    for (int i = 0; i < HEADLINE_LINES; i++) text[i] = text_in(line[i], HEADLINE_BYTES);
    if (self->view->header.elect.system) return say_system(self, text);
    if (self->view->header.elect.programs) return say_told(self, text);
    if (set_count(state_leaders(self->view->state, self->now_us)) > 1) {
        say_split(self, text);
        return STYLE_BAD;
    }
    if (leader == NODE_NONE) return say_nobody(self, text);
    say_leader(self, leader, text);
    return cannot_renew(self, leader) ? STYLE_WARN : STYLE_LEADER;
}

static void draw_headline(const struct scene *self, struct rect rect, struct cells *cells) {
    char line[HEADLINE_LINES][HEADLINE_BYTES];
    const enum style style = headline_say(self, line);
    for (int i = 0; i < HEADLINE_LINES && i < rect.rows; i++) {
        const int cols = cells_width(line[i]), left = (rect.cols - cols) / 2;
        draw_text_cut(cells, rect, i, left > 0 ? left : 0, rect.cols, i == 0 ? style : STYLE_PLAIN,
                      line[i]);
    }
}

/* ---- the story ------------------------------------------------------------------------------- */

static enum style beat_style(const struct story_step *beat) {
    switch ((int)beat->kind) {
    case STORY_CUT: return STYLE_CUT;
    case STORY_KILL:
    case STORY_LAPSE:
    case STORY_REFUSED: return STYLE_WARN;
    case STORY_STALL: return STYLE_STALLED;
    case STORY_STAND: return STYLE_TOKEN_ELECTION;
    case STORY_ASK: return beat->need == 0 ? STYLE_ELECTED : STYLE_TOKEN_LEADER;
    case STORY_LEAD:
    case STORY_STILL_LEAD: return STYLE_LEADER;
    case STORY_HEARTBEAT:
    case STORY_STUCK:
    case STORY_GIVE_UP:
    case STORY_IGNORED:
    case STORY_TWO_LEADERS:
    case STORY_LOST:
    case STORY_ENDED:
    case STORY_ERROR:
    case STORY_VIOLATION: return STYLE_BAD;
    case STORY_STEP_DOWN: return STYLE_WARN;
    default: return STYLE_FOLLOWER;
    }
}

static void draw_beat(const struct scene *self, const struct story_step *beat, int64_t began_us,
                      struct rect rect, int row, struct cells *cells) {
    enum { SIGN_COL = 5, WORDS_COL = 7, SENTENCE_COLS = 42 };
    const bool ahead = beat->t_us > self->now_us;
    char words[64], time[16];
    struct text text = text_in(time, sizeof time);
    const int64_t after_us = beat->t_us - began_us;
    if (after_us < 10000 * US_PER_S) text_addf(&text, "+%d", (int)(after_us / US_PER_S));
    else text_addf(&text, "+%dh", (int)(after_us / (3600 * US_PER_S))); /* or the sign covers it */
    if (after_us < 10 * US_PER_S) text_addf(&text, ".%d", (int)(after_us / (US_PER_S / 10) % 10));
    text = text_in(words, sizeof words);
    if (rect.cols >= SENTENCE_COLS) story_step_say(beat, &text);
    else story_step_say_short(beat, &text);
    (void)cells_text(cells, rect, row, 0, STYLE_DIM, time);
    (void)cells_text(cells, rect, row, SIGN_COL, ahead ? STYLE_DIM : beat_style(beat),
                     story_step_sign(beat));
    draw_text_cut(cells, rect, row, WORDS_COL, rect.cols - WORDS_COL,
                  ahead ? STYLE_DIM : STYLE_PLAIN, words);
}

/* The cause stays, and of the rest the newest; the one under the cursor always. */
int story_beat_at(const struct story *story, int picked, int rows, int row) {
    int first = story->count > rows ? story->count - rows + 1 : 1;
    if (picked > 0 && picked < first) first = picked;
    return row == 0 ? 0 : first + row - 1;
}

void story_draw(const struct scene *self, struct rect rect, struct cells *cells) {
    const struct story *story = &self->story;
    for (int row = 0; row < rect.rows && row < story->count; row++) {
        const int at = story_beat_at(story, self->picked, rect.rows, row);
        /* of two worlds the first is gone back in */
        cells_begin(cells, self->view == self->d->view ? CLICK_BEAT : CLICK_NOTHING, (uint32_t)at);
        draw_beat(self, &story->step[at], story->began_us, rect, row, cells);
        if (at == self->picked) cells_mark(cells, rect, row, 0, rect.cols, true);
        cells_end(cells);
    }
}

/* What to try, until a first key is pressed. */
static bool first_steps_draw(const struct scene *self, struct rect rect, struct cells *cells) {
    static const struct {
        const char *key;
        const char *text;
    } lines[] = {
        { "K", "kill the leader" },
        { "p", "cut the ring in two" },
        { "L", "begin the course" },
        { "?", "every key" },
    };
    enum { LINES = sizeof lines / sizeof lines[0] };
    if (!self->d->first_start || rect.rows < LINES || rect.rows == 0) return false;
    if (state_leader(self->view->state, self->now_us) == NODE_NONE) return false;
    if (!writes_ready(&self->view->state->writes)) return false;
    for (int i = 0; i < LINES; i++) {
        cells_begin(cells, CLICK_KEY, (uint32_t)lines[i].key[0]);
        (void)cells_text(cells, rect, i, 2, STYLE_KEY, lines[i].key);
        (void)cells_text(cells, rect, i, 5, STYLE_PLAIN, lines[i].text);
        cells_end(cells);
    }
    return true;
}

static struct rect on_screen(const struct scene *self, struct rect rect) {
    rect.row += self->rect.row;
    rect.col += self->rect.col;
    return rect;
}

void middle_draw(const struct scene *self, struct cells *cells) {
    const struct rect story = on_screen(self, self->stage.story);
    draw_headline(self, on_screen(self, self->stage.headline), cells);
    if (!first_steps_draw(self, story, cells)) story_draw(self, story, cells);
    if (self->stage.events.rows > 0 && !self->d->projector) {
        events_draw(self->d, self->view, on_screen(self, self->stage.events), cells);
    }
}
