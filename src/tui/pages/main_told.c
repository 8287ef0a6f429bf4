/* Main page: what stands on the panel of a node that is somebody else's program: what it says. */
#include "tui/draw/draw.h"
#include "tui/pages/panel.h"
#include "tui/pages/pages.h"

enum { HEARTBEAT_COLS = 26, SAYING_COLS = 23, BRIEF_COLS = 19, OVERDUE_HOPS = 60 };

static const struct view_report *told_of(const struct panel *panel) {
    return &panel->scene->view->reported[panel->node];
}

const char *told_role(const struct panel *panel) {
    const char *own = told_of(panel)->role;
    switch ((int)panel->status) {
    case STATUS_DOWN:
    case STATUS_STALLED: return status_word(panel->status);
    case STATUS_LAPSED: return "no lease";
    default: return own[0] != '\0' ? own : status_word(STATUS_FOLLOWER);
    }
}

/* "term 3   ♥ 0.2 s": when it last heard its leader, or for how long it is what it is. */
static void put_term(const struct panel *panel, int row) {
    const struct state_node *node = panel->state;
    const int64_t now_us = panel->scene->now_us, age_us = time_minus(now_us, node->beat_us);
    const bool system = panel->scene->view->header.elect.system; /* few heartbeats have events */
    const bool heard = panel->status == STATUS_FOLLOWER && node->follows != NODE_NONE;
    const int64_t hop_us = panel->scene->view->header.elect.timers.hop_us;
    struct text label = text_local(24), figure = text_local(24);
    enum style style = STYLE_PLAIN;
    if (!node->started) text_add(&label, "not started");
    else if (node->term != TERM_NONE) {
        text_add(&label, "term ");
        words_add_term(&label, node->term);
    } else if (heard) {
        text_addf(&label, system ? "follows %s" : "hears %s", node_name(node->follows));
    } else if (panel->status == STATUS_LEADER || panel->status == STATUS_ELECTED) {
        text_add(&label, panel->status == STATUS_LEADER ? "leads" : "asks");
    }
    if (heard && system) {
        text_add(&figure, "for ");
        add_tenths(&figure, time_minus(now_us, told_of(panel)->follows_us));
    } else if (heard && node->beat_us != TIME_PAST) {
        if (age_us > OVERDUE_HOPS * hop_us) style = STYLE_WARN;
        text_add(&figure, panel->inside.cols >= HEARTBEAT_COLS ? "heartbeat " : "♥ ");
        add_tenths(&figure, age_us);
    } else if (node->started && panel->status != STATUS_FOLLOWER) {
        text_add(&figure, "for ");
        add_tenths(&figure, time_minus(now_us, node->changed_us));
    }
    panel_put(panel, row, label.at, STYLE_BAR, 0, 0, style, figure.at);
}

static void put_saying(const struct panel *panel, int row) {
    const uint8_t leader = panel->state->follows;
    const bool knows = leader != NODE_NONE && leader != panel->node;
    const int room = panel->inside.cols;
    struct text text = text_local(40);
    if (panel->status == STATUS_LEADER)
        text_add(&text, room < BRIEF_COLS ? "\"I lead!\"" : "\"I am the leader!\"");
    else if (panel->status == STATUS_ELECTED)
        text_add(&text, room < BRIEF_COLS ? "\"May I lead?\"" : "\"I want to lead.\"");
    else if (panel->scene->view->header.elect.system && text_equal(told_role(panel), "unknown"))
        text_add(&text, "does not answer");
    else if (panel->scene->view->header.elect.system &&
             panel->scene->view->state->node[panel->node].silent)
        text_add(&text, "\"I do not lead.\"");
    else if (!knows)
        text_add(&text, room < BRIEF_COLS ? "\"Who leads?\"" : "\"I know no leader.\"");
    else
        text_addf(&text,
                  room < BRIEF_COLS    ? "\"I follow %s.\""
                  : room < SAYING_COLS ? "\"%s is the leader.\""
                                       : "\"Node %s is the leader.\"",
                  node_name(leader));
    draw_text_cut(panel->cells, panel->inside, row, 0, panel->inside.cols,
                  panel->status == STATUS_LEADER ? STYLE_LEADER : STYLE_PLAIN, text.at);
}

/* What is wrong with it, in few words: its own last ones, if it has said any. */
static void put_error(const struct panel *panel, int row) {
    static const char last[] = "last words: ", by_itself[] = "by itself ";
    const char *error = told_of(panel)->error;
    const int words = text_find(error, strlen(error), last);
    const int end = text_find(error, strlen(error), by_itself);
    if (words >= 0) error += words + (int)sizeof last - 1;
    else if (end >= 0) error += end + (int)sizeof by_itself - 1;
    else if (error[0] != '\0' && error[1] == ':') error += 2; /* whose panel it is says the panel */
    while (*error == ' ') error++;
    struct text text = text_local(EVENT_TEXT_BYTES);
    text_addf(&text, "%s", error);
    draw_text_cut(panel->cells, panel->inside, row, 0, panel->inside.cols, STYLE_ERROR, text.at);
}

/* What it has kept. */
static void put_rest(const struct panel *panel, int row) {
    const struct view_report *told = told_of(panel);
    struct text text = text_local(EVENT_TEXT_BYTES + 8);
    if (panel->status == STATUS_STALLED) text_add(&text, "does nothing");
    else if (told->stored[0] != '\0') text_addf(&text, "keeps %s", told->stored);
    else if (told->role[0] != '\0') text_addf(&text, "was %s", told->role);
    draw_text_cut(panel->cells, panel->inside, row, 0, panel->inside.cols, STYLE_PLAIN, text.at);
}

static bool disk_hangs(const struct panel *panel) {
    return set_has(panel->scene->view->state->hung_disks, panel->node);
}

static bool has_lease(const struct panel *panel) {
    return panel->status == STATUS_LEADER && panel->state->lease_us != TIME_NEVER &&
           !disk_hangs(panel);
}

/* In its own words, if it gives any. */
static void put_words(const struct panel *panel, int row) {
    const char *why = told_of(panel)->why;
    if (told_of(panel)->error[0] != '\0') put_error(panel, row);
    else if (disk_hangs(panel))
        draw_text_cut(panel->cells, panel->inside, row, 0, panel->inside.cols, STYLE_WARN,
                      "its disk hangs");
    else if (!panel_runs(panel)) put_rest(panel, row);
    else if (why[0] == '\0') put_saying(panel, row);
    else draw_text_cut(panel->cells, panel->inside, row, 0, panel->inside.cols, STYLE_PLAIN, why);
}

/* Whom it cannot talk to. */
static void put_cut(const struct panel *panel, int row) {
    const struct scene *scene = panel->scene;
    const struct node_set all = set_all(scene->view->nodes);
    const struct node_set away =
        set_without(set_minus(all, cuts_mutual(&scene->cuts, panel->node)), panel->node);
    struct text text = text_local(40);
    if (set_is_empty(away) || !panel_runs(panel)) return;
    text_add(&text, "cut off from ");
    text_add_set(&text, away, " ");
    draw_text_cut(panel->cells, panel->inside, row, 0, panel->inside.cols, STYLE_DIM, text.at);
}

/* What it has written to its stderr last; else to its stable storage. */
static void put_written(const struct panel *panel, int row) {
    const struct dashboard *d = panel->scene->d;
    const char *stored = told_of(panel)->stored;
    struct text text = text_local(EVENT_TEXT_BYTES + 8);
    if (!d->playhead.past && panel->scene->view == d->view)
        text_addf(&text, "%s", output_last_line(d, panel->node));
    if (text.length == 0 && stored[0] != '\0' && panel_runs(panel))
        text_addf(&text, "stored %s", stored);
    draw_text_cut(panel->cells, panel->inside, row, 0, panel->inside.cols, STYLE_DIM, text.at);
}

void told_put(const struct panel *panel, int row, int line) {
    const bool lease = has_lease(panel);
    if (row < 0 || row >= panel->inside.rows) return;
    if (line == 0) put_term(panel, row);
    if (line == 1 && lease) panel_put_lease(panel, row);
    if (line == (lease ? 2 : 1)) put_words(panel, row);
    if (line == 2 && !lease) put_written(panel, row);
    if (line == 3) put_cut(panel, row);
}
