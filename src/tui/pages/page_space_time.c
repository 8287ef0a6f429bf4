/* The space-time page: one column a node, time downwards; messages are lines, leases are bars. */
#include "tui/draw/draw.h"
#include "tui/time.h"
#include "tui/pages/diagram.h"
#include "tui/pages/pages.h"

enum {
    GUTTER = 10, /* "  12.340 " */
    SPACING_MIN = 3,
    SPACING_MAX = 24,
    BESIDE_COLS = 44,   /* of the words, where they stand beside */
    BESIDE_SPACING = 9, /* only if the lanes keep this distance */
    WORD_BYTES = 80,
};

static struct moment moment;
static struct stretch window;

/* ---- which stretch ----------------------------------------------------------------------- */

static const int64_t scale_us[] = { 100,   200,   500,   1000,   2000,  5000,
                                    10000, 20000, 50000, 100000, 200000 };
enum { SCALES = sizeof scale_us / sizeof scale_us[0] };

/* What fits without being asked: one and a half rounds, and a heartbeat where it fits; a hop is at
 * least two rows high. */
static int scale_default(const struct view *view, int rows) {
    const int64_t hop_us = view->header.elect.timers.hop_us;
    const int64_t round_us = hop_us * view->nodes * 3 / 2;
    const int64_t beat_us = view->header.elect.timers.heartbeat_us * 9 / 8;
    const int64_t wanted_us = rows > 0 ? (round_us > beat_us ? round_us : beat_us) / rows : hop_us;
    int at = 0;
    if (view->header.elect.system) return SCALES - 2; /* its elections take seconds, not hops */
    while (at + 1 < SCALES && scale_us[at] < wanted_us) at++;
    while (at > 0 && scale_us[at] > hop_us / 2) at--;
    return at;
}

static int zoom_limit(const struct view *view, const struct place *place, int zoom) {
    const int at = scale_default(view, place->rect.rows);
    if (zoom > at) return at;
    return zoom < at - (SCALES - 1) ? at - (SCALES - 1) : zoom;
}

/* A journey has more to say than the legend. */
static int detail_rows(const struct dashboard *d, int rows) {
    const int most = d->stretch.picked ? 9 : 4;
    const int wanted = rows >= 30 ? 9 : rows >= 20 ? 5 : rows >= 14 ? 4 : rows >= 9 ? 2 : 0;
    return wanted < most ? wanted : most;
}

/* The time of the last row, when it follows.  Of a steady leader there is little to see but how it
 * came to lead; and while all wait for a promise to end, what they wait for stays in the middle. */
static int64_t last_row_us(const struct dashboard *d, const struct place *place) {
    const struct story *story = &d->view->story;
    const struct state *ring = d->view->state;
    const uint8_t leader = state_leader(ring, d->now_us);
    int64_t us = d->now_us;
    if (!d->stretch.election || story->count == 0) return us;
    if (ring->elect.system && leader != NODE_NONE) { /* of two leaders the newer one */
        us = 0;
        for (uint8_t i = 0; i < ring->elect.nodes; i++) {
            if (state_leads(ring, i, d->now_us) && ring->node[i].changed_us > us)
                us = ring->node[i].changed_us;
        }
        us += place->rect.rows / 4 * place->row_us;
    } else if (story->over && leader != NODE_NONE) {
        us = ring->node[leader].changed_us + place->row_us;
    } else if (leader == NODE_NONE && !ring->elect.system &&
               !view_any_travels(d->view, d->now_us)) {
        us = story->step[story->count - 1].last_us + place->rect.rows / 2 * place->row_us;
    }
    return us < d->now_us ? us : d->now_us;
}

static void place_of(const struct dashboard *d, const struct layout *layout, struct place *out) {
    struct rect rect = layout->body;
    *out = (struct place){ .lanes = d->view->nodes + 1 };
    if (layout->boxed && rect.rows > 2) {
        rect = (struct rect){ rect.row + 1, rect.col + 1, rect.rows - 2, rect.cols - 2 };
    } else {
        rect = (struct rect){ rect.row + 1, rect.col, rect.rows - 1, rect.cols };
    }
    out->head = (struct rect){ rect.row, rect.col, rect.rows > 1 ? 1 : 0, rect.cols };
    int cols = rect.cols, rows = rect.rows - 1;
    if (cols - BESIDE_COLS - GUTTER >= BESIDE_SPACING * out->lanes) {
        cols -= BESIDE_COLS;
        out->detail = (struct rect){ rect.row, rect.col + cols + 2, rect.rows, BESIDE_COLS - 2 };
    } else {
        const int words = detail_rows(d, rows);
        rows -= words;
        out->detail = (struct rect){ rect.row + 1 + rows, rect.col, words, cols };
    }
    if (rows > STRETCH_ROWS_MAX) rows = STRETCH_ROWS_MAX;
    out->head.cols = cols;
    out->rect = (struct rect){ rect.row + 1, rect.col, rows > 0 ? rows : 0, cols };
    out->first_col = GUTTER;
    out->spacing = (cols - GUTTER - 3) / (out->lanes - 1);
    if (out->spacing < SPACING_MIN) out->spacing = SPACING_MIN;
    if (out->spacing > SPACING_MAX) out->spacing = SPACING_MAX;
    const int zoom = zoom_limit(d->view, out, d->stretch.zoom);
    out->row_us = scale_us[scale_default(d->view, rows) - zoom];
    /* a young run grows downwards, and what is forgotten is not shown */
    const int64_t first_us = history_from_us(&d->playhead.history);
    out->top_us =
        d->stretch.held ? d->stretch.top_us : last_row_us(d, out) - (rows - 1) * out->row_us;
    if (out->top_us < first_us) out->top_us = first_us;
    out->top_us = floor_to(out->top_us, out->row_us);
}

/* ---- lanes ------------------------------------------------------------------------------ */

static uint32_t lane_rune(enum node_status status) {
    switch (status) {
    case STATUS_DOWN: return 0x00b7;    /* · */
    case STATUS_STALLED: return 0x2016; /* ‖ */
    case STATUS_LEADER: return 0x2588;  /* █ */
    case STATUS_LAPSED: return 0x2591;  /* ░ */
    case STATUS_ELECTED: return 0x2503; /* ┃ */
    case STATUS_STANDING:
    case STATUS_FOLLOWER:
    case STATUS_COUNT: return 0x2502; /* │ */
    }
    return 0x2502;
}

static void draw_lanes(const struct pen *pen, const struct view *view) {
    for (int lane = 0; lane < pen->place->lanes; lane++) {
        const uint8_t node = view->header.ring[lane % view->nodes];
        const int col = lane_col(pen->place, lane);
        for (int row = 0; row < window.known_rows && row < pen->place->rect.rows; row++) {
            const struct stretch_cell *cell = &window.cell[node][row];
            cells_begin(pen->cells, CLICK_NODE, node);
            pen_put(pen, row, col, lane_rune(cell->status), status_style(cell->status));
            if (cell->promised) pen_put(pen, row, col + 1, 0x250a, STYLE_BAR); /* ┊ */
        }
    }
    cells_end(pen->cells);
}

static void draw_times(const struct pen *pen) {
    const int64_t ms = US_PER_MS;
    const bool fine = pen->place->row_us < ms;
    for (int row = 0; row < pen->place->rect.rows; row++) {
        const int64_t t_us = pen->place->top_us + row * pen->place->row_us;
        if (t_us < 0 || (row > 0 && floor_to(t_us, 2 * pen->place->row_us) != t_us)) continue;
        struct text text = text_local(32);
        const int64_t seconds = t_us / US_PER_S;
        if (seconds < (fine ? 1000 : 10000)) text_add_int(&text, seconds);
        else text_addf(&text, ":%02d", (int)(seconds % 60)); /* of the minute */
        text_add_char(&text, '.');
        for (int64_t unit = 100 * ms; unit >= (fine ? ms / 10 : ms); unit /= 10) {
            text_add_char(&text, (char)('0' + t_us / unit % 10));
        }
        draw_text_right(pen->cells, pen->place->rect, row, GUTTER - 2, STYLE_DIM, text.at);
    }
}

/* ---- marks --------------------------------------------------------------------------------- */

struct sign {
    uint32_t rune; /* 0: none */
    enum style style;
    int weight;
    char word[12];
};

static struct sign role_sign(const struct stretch_mark *mark) {
    if (mark->role == ROLE_LEADER) return (struct sign){ 0x2605, STYLE_LEADER, 7, "" };
    if (mark->role == ROLE_ELECTED) return (struct sign){ 0x25c6, STYLE_ELECTED, 6, "" };
    return (struct sign){ 0x25cf, STYLE_FOLLOWER, 5, "" };
}

static struct sign sign_of(const struct stretch_mark *mark) {
    switch ((int)mark->kind) {
    case EVENT_STOP: return (struct sign){ 0x2716, STYLE_BAD, 9, "killed" };
    case EVENT_START: return (struct sign){ 0x25cf, STYLE_GOOD, 9, "starts" };
    case EVENT_STALL: return (struct sign){ 0x2016, STYLE_STALLED, 8, "stalls" };
    case EVENT_HANG: return (struct sign){ 0x2016, STYLE_STALLED, 8, "disk" };
    case EVENT_WAKE: return (struct sign){ 0x25cf, STYLE_GOOD, 8, "wakes" };
    case EVENT_ROLE: return role_sign(mark);
    case EVENT_STAND: return (struct sign){ 0x25b2, STYLE_STANDING, 4, "" };
    case EVENT_LEASE: return (struct sign){ 0x2605, STYLE_LEADER, mark->begins ? 7 : 1, "" };
    case EVENT_SIGN: return (struct sign){ 0x2713, STYLE_GOOD, 3, "" };
    case EVENT_RELEASE: return (struct sign){ 0x25cb, STYLE_FOLLOWER, 3, "free" };
    case EVENT_SKIP: return (struct sign){ 0x00bb, STYLE_WARN, 2, "" };
    case EVENT_LOST: return (struct sign){ 0x2717, STYLE_BAD, 9, "writes gone" };
    case EVENT_ERROR: return (struct sign){ 0x2717, STYLE_BAD, 9, "error" };
    default: return (struct sign){ 0, STYLE_PLAIN, 0, "" };
    }
}

static void draw_mark(const struct pen *pen, const struct view *view,
                      const struct stretch_mark *mark, const struct sign *sign) {
    const int row = row_at(pen->place, mark->t_us);
    cells_begin(pen->cells, CLICK_EVENT, (uint32_t)mark->number);
    for (int lane = 0; lane < pen->place->lanes; lane++) {
        if (view->header.ring[lane % view->nodes] != mark->node) continue;
        pen_put(pen, row, lane_col(pen->place, lane), sign->rune, sign->style);
    }
}

/* "killed", beside the lane where there is room; lines across the row go over it. */
static void draw_mark_word(const struct pen *pen, const struct view *view,
                           const struct stretch_mark *mark, const struct sign *sign) {
    const int row = row_at(pen->place, mark->t_us);
    const int room = pen->place->spacing - 2;
    if (sign->word[0] == '\0' || room < cells_width(sign->word)) return;
    cells_begin(pen->cells, CLICK_EVENT, (uint32_t)mark->number);
    for (int lane = 0; lane < view->nodes; lane++) {
        if (view->header.ring[lane] != mark->node) continue;
        (void)cells_text(pen->cells, pen->place->rect, row, lane_col(pen->place, lane) + 1,
                         sign->style, sign->word);
    }
}

/* Across all lanes: what was done to the ring, and what broke. */
static void draw_across(const struct pen *pen, const struct stretch_mark *mark) {
    static struct event event;
    const struct place *place = pen->place;
    const int row = row_at(place, mark->t_us), end = lane_col(place, place->lanes - 1);
    const bool bad = mark->kind != EVENT_COMMAND;
    const enum style style = bad ? STYLE_BAD : STYLE_CUT;
    history_get(&pen->d->playhead.history, mark->number, &event);
    cells_begin(pen->cells, CLICK_EVENT, (uint32_t)mark->number);
    struct text text = text_local(WORD_BYTES);
    text_add_char(&text, ' ');
    if (mark->kind == EVENT_COMMAND) {
        command_print(&event.command, &text);
    } else if (mark->kind == EVENT_VIOLATION) {
        text_addf(&text, "%s: %s%s", property_info[event.property].breach,
                  property_name((enum property)event.property),
                  event.expected ? " broken, as expected" : " BROKEN");
    } else {
        text_addf(&text, "not met: %s", event.text);
    }
    text_add_char(&text, ' ');
    for (int col = GUTTER - 1; col <= end; col++) {
        if (!is_lane(place, col) && cells_at(pen->cells, place->rect, row, col) == ' ') {
            pen_put(pen, row, col, bad ? 0x2550 : 0x254c, style); /* ═ ╌ */
        }
    }
    draw_text_cut(pen->cells, place->rect, row, GUTTER + 1, end - GUTTER - 1, style, text.at);
}

static void draw_marks(const struct pen *pen, const struct view *view) {
    for (int i = 0; i < window.mark_count; i++) {
        const struct sign sign = sign_of(&window.mark[i]);
        if (window.mark[i].node != NODE_NONE) draw_mark_word(pen, view, &window.mark[i], &sign);
    }
    for (int i = 0; i < window.mark_count; i++) {
        if (window.mark[i].node == NODE_NONE) draw_across(pen, &window.mark[i]);
    }
    for (int pass = 0; pass < 10; pass++) {
        for (int i = 0; i < window.mark_count; i++) {
            const struct stretch_mark *mark = &window.mark[i];
            const struct sign sign = sign_of(mark);
            if (mark->node == NODE_NONE || sign.rune == 0 || sign.weight != pass) continue;
            draw_mark(pen, view, mark, &sign);
        }
    }
    cells_end(pen->cells);
}

/* ---- all of it ------------------------------------------------------------------------------ */

static void draw_head(const struct pen *pen, const struct view *view) {
    const struct place *place = pen->place;
    for (int lane = 0; lane < place->lanes; lane++) {
        const uint8_t node = view->header.ring[lane % view->nodes];
        const enum node_status status = state_status(view->state, node, pen->d->now_us);
        const char *name = node_name(node);
        const int col = lane_col(place, lane);
        const bool selected = node == pen->d->selected;
        const bool again = lane == view->nodes;
        cells_begin(pen->cells, CLICK_NODE, node);
        if (selected && !again)
            (void)cells_text(pen->cells, place->head, 0, col - 1, STYLE_KEY, "▸");
        (void)cells_text(pen->cells, place->head, 0, col,
                         again      ? STYLE_DIM
                         : selected ? STYLE_KEY
                                    : STYLE_TITLE,
                         name);
        if (again) continue;
        (void)cells_text(pen->cells, place->head, 0, col + 1, status_style(status),
                         status_glyph(status));
        if (place->spacing >= 11) {
            (void)cells_text(pen->cells, place->head, 0, col + 2, status_style(status),
                             status_word(status));
        }
    }
    cells_end(pen->cells);
}

static void heading(const struct dashboard *d, const struct place *place, struct text *out) {
    const bool system = d->view->header.elect.system;
    text_add_duration(out, place->row_us);
    text_add(out, " a row");
    if (d->stretch.acks) text_add(out, system ? ", routine" : ", hop-acks");
    if (window.crowded) text_add(out, ", not all shown");
    if (d->stretch.held) text_add(out, ", held: End follows");
    else if (last_row_us(d, place) < d->now_us) {
        text_add(out, d->view->story.over || system ? ", the last election" : ", nothing since");
        text_add(out, ": End follows");
    } else if (d->playhead.past) {
        text_add(out, ", up to the playhead");
    }
}

/* The picked event's place on its lane. */
static void draw_cursor(const struct pen *pen) {
    static struct event event;
    const struct dashboard *d = pen->d;
    if (!history_has(&d->playhead.history, d->stretch.pick)) return;
    history_get(&d->playhead.history, d->stretch.pick, &event);
    const int row = row_at(pen->place, event.t_us);
    if (row < 0 || row >= pen->place->rect.rows) return;
    cells_mark(pen->cells, pen->place->rect, row, lane_col(pen->place, d->view->place[d->selected]),
               1, true);
    (void)cells_text(pen->cells, pen->place->rect, row, GUTTER - 2, STYLE_KEY, "▸");
}

/* False: there is nothing to draw. */
static bool look(const struct dashboard *d, const struct place *place, struct journey *journey) {
    window.rows = place->rect.rows;
    window.row_us = place->row_us;
    window.top_us = place->top_us;
    window.now_us = d->now_us;
    window.acks = d->stretch.acks;
    window.crowded = false;
    journey->count = 0;
    if (place->rect.rows <= 0) return false;
    stretch_fill(&moment, &d->playhead.history, shown_events(d), &window);
    if (d->stretch.picked)
        (void)journey_of(&d->playhead.history, shown_events(d), d->stretch.pick, journey);
    return true;
}

static void draw_diagram(const struct pen *pen, const struct view *view,
                         const struct journey *journey) {
    draw_times(pen);
    draw_lanes(pen, view);
    messages_draw(pen, &window, journey);
    draw_marks(pen, view);
    if (pen->d->stretch.picked) draw_cursor(pen);
}

static void draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    static struct journey journey;
    struct place place;
    place_of(d, layout, &place);
    const bool told = look(d, &place, &journey);
    struct text text = text_local(WORD_BYTES);
    heading(d, &place, &text);
    (void)draw_frame(cells, layout->body, layout->boxed, STYLE_FRAME, "space-time", text.at);
    if (place.head.rows == 0) return;
    const struct pen pen = { &place, d, cells };
    draw_head(&pen, d->view);
    if (told) draw_diagram(&pen, d->view, &journey);
    picked_draw(d, journey.count > 0 ? &journey : NULL, place.detail, cells);
}

/* ---- keys: which stretch --------------------------------------------------------------------- */

static void place_now(const struct dashboard *d, struct place *out) {
    struct layout layout;
    layout_of(d, &layout);
    place_of(d, &layout, out);
}

static int64_t stretch_us(const struct place *place) {
    return place->rect.rows * place->row_us;
}

/* Hold the stretch that begins at top_us; one that reaches beyond the newest may follow. */
static void hold(struct dashboard *d, const struct place *place, int64_t top_us, bool may_follow) {
    const int64_t last_us = d->now_us - stretch_us(place) + place->row_us;
    d->stretch.election = false;
    if (may_follow && top_us >= last_us) {
        d->stretch.held = false;
        return;
    }
    d->stretch.held = true;
    d->stretch.top_us = top_us < last_us ? top_us : last_us;
}

static bool open_diagram(struct dashboard *d) {
    d->stretch.election = true;
    return true;
}

static void key_stretch_scroll(struct dashboard *d, int code) {
    struct place place;
    place_now(d, &place);
    const int leaf = place.rect.rows > 3 ? place.rect.rows - 2 : 1;
    const int rows = code == CODE_PAGE_UP     ? -leaf
                     : code == CODE_PAGE_DOWN ? leaf
                                              : key_lines(d, code);
    if (code == CODE_HOME) hold(d, &place, 0, false);
    else hold(d, &place, place.top_us + rows * place.row_us, rows > 0);
}

static void key_stretch_follow(struct dashboard *d, int code) {
    (void)code;
    d->stretch.held = d->stretch.picked = d->stretch.election = false;
}

static void key_stretch_acks(struct dashboard *d, int code) {
    (void)code;
    const bool system = d->view->header.elect.system;
    if (d->view->header.elect.programs && !system) {
        answer_refuse(d, "programs have no hop acknowledgements; all their messages are shown");
        return;
    }
    d->stretch.acks = !d->stretch.acks;
    answer_with(d, "%s are %s",
                system ? "routine packets, about one a second for each link,"
                       : "acknowledgements of hops",
                d->stretch.acks ? "shown" : "hidden");
}

/* What is picked, or else the middle, stays on the screen. */
static void key_stretch_zoom(struct dashboard *d, int code) {
    static struct event event;
    struct place place;
    const int step = code == 'X' ? -1 : 1;
    place_now(d, &place);
    const int wanted = zoom_limit(d->view, &place, d->stretch.zoom + step);
    if (wanted == d->stretch.zoom) {
        answer_refuse(d, step > 0 ? "as near as it goes" : "as far as it goes");
        return;
    }
    int64_t middle_us = place.top_us + stretch_us(&place) / 2;
    d->stretch.zoom = wanted;
    if (!d->stretch.held) return;
    if (d->stretch.picked && history_has(&d->playhead.history, d->stretch.pick))
        middle_us = history_get(&d->playhead.history, d->stretch.pick, &event)->t_us;
    place_now(d, &place);
    hold(d, &place, middle_us - stretch_us(&place) / 2, false);
}

/* ---- keys: what is picked -------------------------------------------------------------------- */

/* It stays where the eye is: no nearer to an end than two rows.  The words about it may take
 * rows that the diagram had. */
static void bring_into_view(struct dashboard *d, int64_t top_us, int64_t t_us) {
    struct place place;
    place_now(d, &place);
    const int64_t margin_us = place.rect.rows > 6 ? 2 * place.row_us : 0;
    if (t_us < top_us + margin_us) top_us = t_us - margin_us;
    if (t_us >= top_us + stretch_us(&place) - margin_us)
        top_us = t_us - stretch_us(&place) + margin_us + place.row_us;
    d->stretch.held = true;
    d->stretch.top_us = top_us;
}

/* Where to look on from: what is picked, or the first or the last on the screen. */
static size_t pick_from(const struct dashboard *d, const struct place *place, bool forward) {
    const struct history *history = &d->playhead.history;
    const size_t end = shown_events(d);
    if (d->stretch.picked && history_has(history, d->stretch.pick) && d->stretch.pick < end)
        return d->stretch.pick;
    if (forward) {
        const size_t before = history_until(history, place->top_us - 1);
        return before > history->first ? before - 1 : history->first;
    }
    const size_t last = history_until(history, place->top_us + stretch_us(place) - 1);
    return last < end ? last : end;
}

static void key_event_pick(struct dashboard *d, int code) {
    static struct event event;
    struct place place;
    const struct history *history = &d->playhead.history;
    const bool forward = code == CODE_DOWN;
    place_now(d, &place);
    size_t at = pick_from(d, &place, forward);
    do {
        if (!stretch_next(history, shown_events(d), at, forward, d->selected, d->stretch.acks,
                          &at)) {
            const char *none = "nothing later on this node's lane; End follows";
            if (!forward)
                none = playhead_none_before(&d->playhead, "nothing earlier on this node's lane");
            answer_refuse(d, "%s", none);
            return;
        }
        history_get(history, at, &event);
        /* the active list concerns nobody where nobody counts by it */
    } while (event.kind == EVENT_LIST && d->view->header.elect.policy != QUORUM_ACTIVE);
    d->stretch.picked = true;
    d->stretch.pick = at;
    bring_into_view(d, place.top_us, event.t_us);
}

static void key_event_go(struct dashboard *d, int code) {
    static struct event event;
    if (!d->stretch.picked || !history_has(&d->playhead.history, d->stretch.pick)) {
        key_read_on(d, code);
        return;
    }
    d->page = &main_page; /* the ring is to be seen */
    go_to(d, history_get(&d->playhead.history, d->stretch.pick, &event)->t_us);
}

static void space_time_pick(struct dashboard *d, size_t number) {
    static struct event event;
    struct place place;
    if (!history_has(&d->playhead.history, number)) return;
    history_get(&d->playhead.history, number, &event);
    place_now(d, &place);
    const uint8_t node = event.kind == EVENT_SEND ? event.from : event.node;
    if (node < d->view->nodes) d->selected = node;
    d->stretch.picked = true;
    d->stretch.pick = number;
    d->stretch.held = true; /* nothing moves under the mouse ... */
    d->stretch.top_us = place.top_us;
    const int64_t top_us = place.top_us;
    place_now(d, &place); /* ... but what the words about it would cover */
    if (event.t_us >= top_us + stretch_us(&place)) bring_into_view(d, top_us, event.t_us);
}

static bool click(struct dashboard *d, struct click what) {
    if (what.on == CLICK_EVENT) space_time_pick(d, what.number);
    return what.on == CLICK_EVENT;
}

static bool is_picked(const struct dashboard *d) {
    return d->stretch.picked;
}

static bool is_system(const struct dashboard *d) {
    return d->view->header.elect.system;
}

static bool is_no_system(const struct dashboard *d) {
    return !is_system(d);
}

static const struct key keys[] = {
    { "Up Down", key_event_pick, "pick",
      .help = "the event before or after, on the selected node's line" },
    { "Enter", key_event_go, "go there", "look at the ring as it was at the picked event",
      .useful = is_picked },
    { "Z X", key_stretch_zoom, "zoom", "less time on the screen, or more", .also = "x" },
    { "PgUp PgDn", key_stretch_scroll, "scroll", "earlier, later; Home: the beginning of the run",
      .also = "WheelUp WheelDown Home" },
    { "End", key_stretch_follow, "follow", .help = "follow what happens; pick nothing" },
    { "a", key_stretch_acks, "routine", .useful = is_system },
    { "a", key_stretch_acks, "acks",
      "show or hide the acknowledgements of hops, or routine packets", .useful = is_no_system },
    { "Left Right", key_select, .help = "select another node" },
    { 0 },
};

const struct page space_time_page = {
    .name = "space",
    .title = "Space-time diagram",
    .key = { "t", key_page, "time", "space-time diagram: messages as lines, leases as bars",
             .rank = 3 },
    .keys = keys,
    .draw = draw,
    .open = open_diagram,
    .click = click,
};
