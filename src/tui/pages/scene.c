/* One ring as it is to be drawn: what its panels, links, tokens and texts ask in common. */
#include "tui/pages/scene.h"

#include "tui/draw/draw.h"
#include "tui/logs/logs.h"

enum { LEGEND_ROWS = 22 };   /* with fewer the story needs the row of the bars' legend */
enum { GLANCE_US = 600000 }; /* of real time */

int scene_place(const struct scene *self, uint8_t node) {
    const struct view *view = self->view;
    return (view->place[node] + view->nodes - view->place[0]) % view->nodes;
}

uint8_t scene_votes(const struct scene *self, uint8_t node) {
    const struct state *state = self->view->state;
    return state_votes(state, state_signers(state, node));
}

void scene_add_count(const struct scene *self, uint8_t votes, struct text *out) {
    text_addf(out, "%u of %u votes", votes, set_count(state_voters(self->view->state)));
}

uint8_t scene_side(const struct scene *self, uint8_t node) {
    uint8_t side = 0;
    while (!set_has(self->side[side], node)) side++;
    return side;
}

struct node_set scene_members(const struct scene *self, uint8_t side) {
    /* who does not run can neither vote nor pass anything on */
    return page_on_top(self->d) == &partition_page
               ? self->side[side]
               : set_and(self->side[side], state_awake(self->view->state));
}

enum style scene_side_style(int side) {
    static const enum style styles[] = { STYLE_SIDE_1, STYLE_SIDE_2, STYLE_SIDE_3, STYLE_SIDE_4 };
    return styles[side % (int)(sizeof styles / sizeof styles[0])];
}

/* Two worlds tell of their clients' writes.  Those to the shared resource are others, and would
 * only be taken for them. */
static struct story story_of(const struct dashboard *d, const struct view *view, int64_t now_us) {
    struct story story = view->story;
    story_time(&story, view->state, now_us);
    if (d->second == NULL) return story;
    const int count = story.count;
    story.count = 0;
    for (int i = 0; i < count; i++) {
        if (story.step[i].kind != STORY_REFUSED) story.step[story.count++] = story.step[i];
    }
    return story;
}

struct story scene_story(const struct dashboard *d) {
    if (d->beats.picked) return d->beats.story;
    return d->view->header.elect.logs ? logs_story(d) : story_of(d, d->view, d->now_us);
}

/* Nobody could read what is on the screen for less than this; where time stands still, all is. */
static bool is_hurrying(const struct dashboard *d, const struct view *view) {
    enum { READ_US = 100000 };
    return !time_stands(d) && view->header.elect.timers.hop_us * 1000 / READ_US < speed_now(d);
}

/* Of what has ended; where time stands still, only of this very moment. */
static int64_t glance_of(const struct dashboard *d, const struct view *view) {
    const int64_t glance_us = GLANCE_US / 1000 * speed_now(d);
    const int64_t hop_us = view->header.elect.timers.hop_us;
    if (!view->header.elect.programs || is_hurrying(d, view)) return glance_us;
    return glance_us < 2 * hop_us ? glance_us : 2 * hop_us;
}

/* Whom keys would hit in this world, and the cuts that an open dialog would make there. */
static void place_keys(struct scene *self) {
    const struct dashboard *d = self->d;
    struct partners partners;
    struct command does[LINK_COMMANDS_MAX];
    for (uint8_t i = 0; i < NODES_MAX; i++) partners.of[i] = i;
    if (d->second != NULL && self->view != d->view)
        partners = second_partners(d->second, d->view->state, self->view->state, d->now_us);
    for (uint8_t i = 0; i < NODES_MAX; i++) self->in_first[partners.of[i]] = i;
    self->cuts = self->view->state->cuts;
    const int count = links_commands(d, does);
    for (int i = 0; i < count; i++) {
        partners_apply(&partners, &does[i]);
        (void)cuts_command(&self->cuts, &does[i]);
    }
    self->sides = cuts_sides(&self->cuts, self->side);
}

void scene_compute(const struct dashboard *d, const struct view *view, int64_t now_us,
                   struct rect rect, struct scene *out) {
    out->d = d;
    out->view = view;
    out->now_us = now_us;
    out->rect = rect;
    out->glance_us = glance_of(d, view);
    out->hurries = is_hurrying(d, view);
    out->need = view->header.elect.policy == QUORUM_NONE ? 0 : state_quorum_size(view->state);
    const int bars = view->header.elect.clients ? view->nodes + (rect.rows >= LEGEND_ROWS) : 0;
    stage_compute(view->nodes, rect.cols, rect.rows - bars, &out->stage);
    if (out->stage.fits) out->rect.rows -= bars; /* else each node's line has its bar */
    out->writes =
        (struct rect){ rect.row + out->rect.rows, rect.col, rect.rows - out->rect.rows, rect.cols };
    out->spent = state_availability(view->state, now_us);
    place_keys(out);
    out->picked = view == d->view && d->beats.picked ? d->beats.at : -1;
    out->story = view == d->view ? scene_story(d) : story_of(d, view, now_us);
}

enum style scene_token_style(const struct state_flight *flight) {
    if (flight->message == MESSAGE_RELEASE) return STYLE_FOLLOWER;
    return flight->message == MESSAGE_LEADER ? STYLE_TOKEN_LEADER : STYLE_TOKEN_ELECTION;
}

enum style scene_message_style(const struct scene *self, const struct state_flight *flight) {
    const struct state *state = self->view->state;
    return status_style(state_status(state, flight->from, self->now_us));
}

/* Only lines and the dots of a trail may be covered; panels stay as they are. */
static bool has_words(const struct scene *self, struct rect part, const struct cells *cells) {
    for (int col = part.col; col < part.col + part.cols; col++) {
        const uint32_t rune = cells_at(cells, self->rect, part.row, col);
        const bool line = rune == 0x00b7 || (rune >= 0x2500 && rune < 0x2580);
        if (rune != ' ' && !line && !stage_is_panel(&self->stage, part.row, col)) return true;
    }
    return false;
}

static void fill(const struct scene *self, struct rect part, enum style style,
                 struct cells *cells) {
    if (has_words(self, part, cells)) return;
    for (int col = part.col; col < part.col + part.cols; col++) {
        if (stage_is_panel(&self->stage, part.row, col)) continue;
        cells_put(cells, self->rect, part.row, col, ' ', style);
        cells_mark(cells, self->rect, part.row, col, 1, true);
    }
}

void scene_enlarge(const struct scene *self, struct rect label, enum style style,
                   struct cells *cells) {
    if (!self->d->projector) return;
    cells_mark(cells, self->rect, label.row, label.col, label.cols, true);
    for (int side = -1; side <= 1; side += 2) {
        const int beside = side < 0 ? label.col - 1 : label.col + label.cols;
        fill(self, (struct rect){ label.row, beside, 1, 1 }, style, cells);
        fill(self, (struct rect){ label.row + side, label.col - 1, 1, label.cols + 2 }, style,
             cells);
    }
}

/* ---- figures ----------------------------------------------------------------------------- */

void add_tenths(struct text *out, int64_t us) {
    if (us >= US_PER_S) words_add_duration(out, us);
    else text_addf(out, "0.%d s", us > 0 ? (int)(us / (US_PER_S / 10)) : 0);
}

void add_votes(struct text *out, uint8_t votes, uint8_t need) {
    for (int i = 0; i < need; i++) text_add(out, i < votes ? "●" : "○");
}
