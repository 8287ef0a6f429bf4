/* Main page: the panels of the nodes, which stand on the ring, and the links between them. */
#include "tui/draw/draw.h"
#include "tui/pages/panel.h"
#include "tui/terminal/display.h"
#include "tui/pages/pages.h"

enum { BAR_COLS_MIN = 4, HEARTBEAT_COLS = 26 };

/* ---- a line of a panel: a word, a bar where there is room, a figure ------------------------- */

void panel_put(const struct panel *panel, int row, const char *label, enum style bar, int64_t part,
               int64_t whole, enum style style, const char *figure) {
    const struct rect rect = panel->inside;
    const int used = cells_width(label), room = rect.cols - used - cells_width(figure) - 2;
    if (row >= rect.rows) return;
    draw_text_cut(panel->cells, rect, row, 0, rect.cols, STYLE_PLAIN, label);
    if (whole > 0 && room < BAR_COLS_MIN && display_is_page()) { /* it cannot be made wider */
        draw_bar(panel->cells, rect, row, used + 1, rect.cols - used - 1, bar, part, whole);
        return;
    }
    if (whole > 0 && room >= BAR_COLS_MIN) {
        draw_bar(panel->cells, rect, row, used + 1, room, bar, part, whole);
    }
    if (room >= -1) draw_text_right(panel->cells, rect, row, rect.cols, style, figure);
}

/* ---- its lines --------------------------------------------------------------------------- */

bool panel_runs(const struct panel *panel) {
    return panel->status != STATUS_DOWN && panel->status != STATUS_STALLED;
}

static void put_term(const struct panel *panel, int row) {
    const struct timers *timers = &panel->scene->view->header.elect.timers;
    const int64_t age_us = time_minus(panel->scene->now_us, panel->state->beat_us);
    char label[24], figure[24];
    struct text left = text_in(label, sizeof label), right = text_in(figure, sizeof figure);
    enum style style = STYLE_PLAIN;
    if (panel->state->started) {
        text_add(&left, "term ");
        words_add_term(&left, panel->state->term);
    }
    if (!panel->state->started) {
        text_add(&left, "not started");
    } else if (!panel_runs(panel) ||
               panel->status == STATUS_ELECTED) { /* in which it hears nobody */
        text_add(&right, "for ");
        add_tenths(&right, panel->scene->now_us - panel->state->changed_us);
    } else if (panel->state->beat_us != TIME_PAST) {
        if (age_us > timers->heartbeat_us + timers->ring_us) style = STYLE_WARN;
        text_add(&right, panel->inside.cols >= HEARTBEAT_COLS ? "heartbeat " : "♥ ");
        add_tenths(&right, age_us);
    }
    panel_put(panel, row, label, STYLE_BAR, 0, 0, style, figure);
}

void panel_put_lease(const struct panel *panel, int row) {
    const int64_t whole_us = panel->scene->view->header.elect.timers.lease_us;
    const int64_t left_us = panel->state->lease_us - panel->scene->now_us;
    const enum style style = left_us < whole_us / 4 ? STYLE_WARN : STYLE_LEADER;
    struct text figure = text_local(24);
    add_tenths(&figure, left_us);
    panel_put(panel, row, "lease", style, left_us, whole_us, STYLE_PLAIN, figure.at);
}

/* "2 of 5 votes  ●●○": a dot for each that it needs, where there is room. */
static void put_votes(const struct panel *panel, int row) {
    const uint8_t votes = scene_votes(panel->scene, panel->node);
    struct text count = text_local(24), dots = text_local(48);
    scene_add_count(panel->scene, votes, &count);
    add_votes(&dots, votes, panel->scene->need);
    panel_put(panel, row, count.at, STYLE_BAR, 0, 0, STYLE_PLAIN, dots.at);
}

static void put_promise(const struct panel *panel, int row) {
    const int64_t left_us = time_minus(panel->state->promise_us, panel->scene->now_us);
    const int64_t whole_us = panel->scene->view->header.elect.timers.promise_us;
    char label[16], figure[24];
    struct text left = text_in(label, sizeof label), right = text_in(figure, sizeof figure);
    if (left_us <= 0) {
        panel_put(panel, row, "free to vote", STYLE_BAR, 0, 0, STYLE_PLAIN, "");
        return;
    }
    text_addf(&left, "vote: %s",
              panel->state->voted == NODE_NONE ? "–" : node_name(panel->state->voted));
    add_tenths(&right, left_us);
    panel_put(panel, row, label, STYLE_BAR, left_us, whole_us, STYLE_PLAIN, figure);
}

static void put_bond(const struct panel *panel, int row) {
    const char *says = NULL;
    switch (panel->status) {
    case STATUS_LEADER: panel_put_lease(panel, row); return;
    case STATUS_LAPSED: says = "lease over"; break;
    case STATUS_ELECTED:
        if (panel->scene->need > 0) {
            put_votes(panel, row);
            return;
        }
        says = "tells the others";
        break;
    case STATUS_STANDING: says = "no votes yet"; break;
    case STATUS_STALLED: says = "does nothing"; break;
    case STATUS_DOWN: says = panel->state->voted == NODE_NONE ? "" : "keeps its vote"; break;
    case STATUS_FOLLOWER: put_promise(panel, row); return;
    case STATUS_COUNT: return;
    }
    panel_put(panel, row, says, STYLE_BAR, 0, 0, STYLE_PLAIN, "");
}

enum { WORDS_COLS = 23 }; /* in fewer they take a second row */

/* What it would say if it was asked. */
static void put_words(const struct panel *panel, int row) {
    const struct scene *scene = panel->scene;
    const struct state *state = scene->view->state;
    const uint8_t leader = state_acknowledged(state, panel->node, scene->now_us);
    struct text text = text_local(40);
    if (!panel_runs(panel)) return;
    if (leader == panel->node) text_add(&text, "\"I am the leader!\"");
    else if (leader != NODE_NONE)
        text_addf(&text,
                  scene->need > 0 && state_status(state, leader, scene->now_us) == STATUS_ELECTED
                      ? "\"I vote for %s.\""
                      : "\"Node %s is the leader.\"",
                  node_name(leader));
    else if (panel->status == STATUS_ELECTED)
        text_add(&text, scene->need > 0 ? "\"I ask for your votes.\"" : "\"Follow me.\"");
    else if (panel->status == STATUS_STANDING) text_add(&text, "\"May I lead?\"");
    else text_add(&text, "\"I know no leader.\"");
    const enum style style = leader == panel->node ? STYLE_LEADER : STYLE_PLAIN;
    struct rect rect = panel->inside;
    rect.col--; /* the margins of its lines are the panel's own */
    rect.cols += 2;
    (void)draw_lines(panel->cells, rect, row, style, text.at);
}

/* The next that can answer, and whom it passes over. */
static void put_next(const struct panel *panel, int row) {
    const struct scene *scene = panel->scene;
    const uint8_t *after = scene->view->header.elect.next;
    const struct node_set answer =
        set_and(state_awake(scene->view->state), cuts_mutual(&scene->cuts, panel->node));
    struct node_set passed = SET_EMPTY;
    uint8_t next = after[panel->node];
    struct text text = text_local(40);
    if (!panel_runs(panel)) return;
    while (next != panel->node && !set_has(answer, next)) {
        passed = set_with(passed, next);
        next = after[next];
    }
    text_addf(&text, next == panel->node ? "reaches nobody" : "sends to %s", node_name(next));
    if (next != panel->node && !set_is_empty(passed)) {
        text_add(&text, ", not ");
        text_add_set(&text, passed, " ");
    }
    draw_text_cut(panel->cells, panel->inside, row, 0, panel->inside.cols, STYLE_DIM, text.at);
}

/* ---- its frame ------------------------------------------------------------------------------- */

static const char *role_word(enum node_status status) {
    if (status == STATUS_ELECTED || status == STATUS_STANDING) return "candidate";
    return status == STATUS_LAPSED ? "no lease" : status_word(status);
}

/* Red where several lead.  It holds a token while that has hardly left, or waits in vain for an
 * answer. */
static enum style frame_style(const struct panel *panel) {
    const struct scene *scene = panel->scene;
    const struct state *state = scene->view->state;
    if (set_count(scene->spent.leaders) > 1 && set_has(scene->spent.leaders, panel->node) &&
        writes_ready(&state->writes)) {
        return STYLE_BAD;
    }
    const bool programs = scene->view->header.elect.programs; /* which hold no token */
    for (int i = programs ? 0 : state->flight_count; i-- > 0;) {
        const struct state_flight *flight = &state->flight[i];
        const int64_t gone_us = scene->now_us - flight->sent_us;
        if (flight->from != panel->node || flight->message == MESSAGE_HOPACK) continue;
        if (gone_us >= 0 && gone_us < (flight->due_us - flight->sent_us) / 3) {
            return scene_token_style(flight);
        }
    }
    if (panel->status == STATUS_DOWN) return STYLE_DOWN;
    if (scene->sides > 1) return scene_side_style(scene_side(scene, panel->node));
    return scene->d->selected == scene->in_first[panel->node] ? STYLE_SELECTED : STYLE_LINK;
}

/* "▸A ★ leader" from column 1 on; "▸A n0 ★ leader" where programs have names of their own. */
static void put_head(const struct panel *panel, struct rect outer, enum style frame) {
    const struct scene *scene = panel->scene;
    const enum style style = status_style(panel->status);
    const bool selected = scene->d->selected == scene->in_first[panel->node];
    struct cells *cells = panel->cells;
    cells_put(cells, outer, 0, 1, selected ? 0x25b8 : ' ', selected ? STYLE_KEY : frame);
    (void)cells_text(cells, outer, 0, 2, selected ? STYLE_SELECTED : style, node_name(panel->node));
    if (selected) cells_mark(cells, outer, 0, 2, 1, true);
    cells_put(cells, outer, 0, 3, ' ', frame);
    int col = 4;
    if (scene->view->header.programs.names[0] != '\0') {
        struct text name = text_local(16);
        header_add_name(&scene->view->header, panel->node, &name);
        col += cells_text(cells, outer, 0, col, STYLE_DIM, name.at);
        cells_put(cells, outer, 0, col++, ' ', frame);
    }
    (void)cells_text(cells, outer, 0, col, style, status_glyph(panel->status));
    cells_put(cells, outer, 0, col + 1, ' ', frame);
    const bool program = scene->view->header.elect.programs;
    col += 2 + cells_text(cells, outer, 0, col + 2, style,
                          program ? told_role(panel) : role_word(panel->status));
    cells_put(cells, outer, 0, col, ' ', frame);
}

/* Whose votes this side has, of those that count: "CDE · 3 of 5", or "CDE 3/5" on all panels if the
 * longest does not fit. */
static void add_side(const struct scene *self, uint8_t side, bool brief, struct text *out) {
    const struct node_set members = scene_members(self, side);
    if (page_on_top(self->d) == &partition_page) { /* as its key has it */
        text_addf(out, "%u: ", links_group(self->in_first[set_first(members)]) + 1u);
    }
    text_add_set(out, members, NULL);
    const struct node_set voters = state_voters(self->view->state);
    text_addf(out, brief ? " %u/%u" : " · %u of %u", set_count(set_and(members, voters)),
              set_count(voters));
}

static void put_side(const struct panel *panel, struct rect outer, enum style frame) {
    const struct scene *scene = panel->scene;
    const uint8_t own = scene_side(scene, panel->node);
    bool brief = false;
    char words[64];
    if (scene->sides < 2 || !set_has(scene_members(scene, own), panel->node)) return;
    for (uint8_t side = 0; side < scene->sides; side++) {
        struct text text = text_in(words, sizeof words);
        add_side(scene, side, false, &text);
        if (cells_width(words) > outer.cols - 6) brief = true;
    }
    struct text text = text_in(words, sizeof words);
    add_side(scene, own, brief, &text);
    const int col = outer.cols - 3 - cells_width(words);
    cells_put(panel->cells, outer, outer.rows - 1, col - 1, ' ', frame);
    (void)cells_text(panel->cells, outer, outer.rows - 1, col, frame, words);
    cells_put(panel->cells, outer, outer.rows - 1, outer.cols - 3, ' ', frame);
}

static void dash(const struct panel *panel, struct rect outer, enum style style) {
    for (int col = 1; col < outer.cols - 1; col++) {
        cells_put(panel->cells, outer, 0, col, 0x254c, style);
        cells_put(panel->cells, outer, outer.rows - 1, col, 0x254c, style);
    }
}

static struct panel panel_of(const struct scene *self, uint8_t node, struct rect inside,
                             struct cells *cells) {
    return (struct panel){
        .scene = self,
        .cells = cells,
        .inside = inside,
        .node = node,
        .status = state_status(self->view->state, node, self->now_us),
        .state = &self->view->state->node[node],
    };
}

static void draw_panel(const struct scene *self, uint8_t node, struct cells *cells) {
    struct rect outer = self->stage.panel[scene_place(self, node)];
    outer.row += self->rect.row;
    outer.col += self->rect.col;
    const struct rect inside = { outer.row + 1, outer.col + 2, outer.rows - 2, outer.cols - 4 };
    const struct panel panel = panel_of(self, node, inside, cells);
    const enum style frame = frame_style(&panel);
    cells_begin(cells, CLICK_NODE, self->in_first[node]);
    draw_erase(cells, outer);
    (void)draw_frame(cells, outer, true, frame, "", "");
    if (panel.status == STATUS_DOWN) dash(&panel, outer, frame);
    put_head(&panel, outer, frame);
    put_side(&panel, outer, frame);
    if (self->view->header.elect.programs) {
        const int first = panel.inside.rows > 1 ? 0 : 1; /* the headline has the leader's term */
        for (int i = first; i < TOLD_LINES; i++) told_put(&panel, i - first, i);
        cells_end(cells);
        return;
    }
    if (panel.inside.rows > 1) put_term(&panel, 0); /* the headline has the leader's */
    put_bond(&panel, panel.inside.rows > 1 ? 1 : 0);
    if (panel.inside.rows > 2) put_words(&panel, 2);
    if (panel.inside.rows > 3 && inside.cols >= WORDS_COLS) put_next(&panel, 3);
    cells_end(cells);
}

void panels_draw(const struct scene *self, struct cells *cells) {
    for (uint8_t node = 0; node < self->view->nodes; node++) draw_panel(self, node, cells);
}

/* ---- the same in a line, where the stage does not fit ---------------------------------------- */

void panel_line_draw(const struct scene *self, uint8_t node, struct rect rect,
                     struct cells *cells) {
    enum { HEAD = 16, TERM = 16, BOND = 24, GAP = 2, WORDS = 25 };
    struct panel panel = panel_of(self, node, rect, cells);
    cells_begin(cells, CLICK_NODE, self->in_first[node]);
    put_head(&panel, rect, STYLE_PLAIN);
    int left = rect.cols - HEAD - 1;
    const bool program = self->view->header.elect.programs;
    panel.inside = (struct rect){ rect.row, rect.col + HEAD, 1, left };
    if (left >= TERM + GAP + TERM) {
        panel.inside.cols = TERM;
        if (program) told_put(&panel, 0, 0);
        else put_term(&panel, 0);
        panel.inside.col += TERM + GAP;
        left -= TERM + GAP;
    }
    panel.inside.cols = program || left < BOND ? left : BOND;
    if (self->view->header.elect.clients) {
        if (set_has(self->view->state->hung_disks, node)) {
            const int used = cells_text(cells, panel.inside, 0, 0, STYLE_WARN, "disk hangs ");
            panel.inside.col += used;
            panel.inside.cols -= used;
        }
        writes_bar_draw(self, node, panel.inside, cells);
    } else if (program) told_put(&panel, 0, 1);
    else put_bond(&panel, 0);
    panel.inside.col += BOND + GAP;
    panel.inside.cols = left - BOND - GAP;
    if (panel.inside.cols >= WORDS && !program) put_words(&panel, 0);
    cells_end(cells);
}

/* ---- links ----------------------------------------------------------------------------------- */

/* A hole where nothing passes; cut one way, an arrow shows which. */
static void draw_cut(const struct scene *self, int place, bool on, bool back, struct cells *cells) {
    const struct stage *stage = &self->stage;
    const int cell = stage_cut_cell(stage, place);
    const struct stage_cell at = stage->path[cell];
    const struct stage_cell before =
        stage->path[(cell + stage->path_count - 1) % stage->path_count];
    const bool upright = stage_upright(stage, cell);
    const int holes = upright ? 1 : 2;
    for (int i = -holes; i <= holes; i++) {
        const int off =
            (cell + i - stage->first[place] + 2 * stage->path_count) % stage->path_count;
        const struct stage_cell hole =
            stage->path[(cell + i + stage->path_count) % stage->path_count];
        if (off < stage->length[place]) {
            cells_put(cells, self->rect, hole.row, hole.col, ' ', STYLE_LINK);
        }
    }
    cells_put(cells, self->rect, at.row, at.col, 0x2702, STYLE_CUT);
    if (on == back) return;
    /* the side that nothing leaves from; clockwise is away from `before` */
    const int rows = at.row - before.row, cols = at.col - before.col, sign = on ? 1 : -1;
    static const uint16_t arrows[2][2] = { { 0x2190, 0x2192 }, { 0x2191, 0x2193 } };
    const int forward = (upright ? rows : cols) * -sign;
    cells_put(cells, self->rect, at.row + rows * sign, at.col + cols * sign,
              arrows[upright][forward > 0], STYLE_CUT);
}

void links_draw(const struct scene *self, struct cells *cells) {
    const struct stage *stage = &self->stage;
    for (uint8_t node = 0; node < self->view->nodes; node++) {
        const uint8_t next = self->view->header.elect.next[node];
        const int place = scene_place(self, node);
        for (int i = 0; i < stage->length[place]; i++) {
            const int cell = (stage->first[place] + i) % stage->path_count;
            const struct stage_cell at = stage->path[cell];
            cells_put(cells, self->rect, at.row, at.col, stage_rune(stage, cell, false),
                      STYLE_LINK);
        }
        const bool on = cuts_reach(&self->cuts, node, next);
        const bool back = cuts_reach(&self->cuts, next, node);
        if (!on || !back) draw_cut(self, place, on, back, cells);
    }
}
