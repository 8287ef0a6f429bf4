/* The main page: the ring and its story; selecting nodes and beats. */
#include "tui/draw/draw.h"
#include "tui/pages/pages.h"
#include "tui/pages/scene.h"
#include "tui/terminal/display.h"

/* ---- the page -------------------------------------------------------------------------------- */

/* What matters in one line, the nodes, and what there is room for of the story. */
static void list_draw(const struct scene *scene, struct cells *cells) {
    const struct rect rect = scene->rect;
    const int nodes = scene->view->nodes, spare = rect.rows - nodes;
    int row = 0;
    if (spare > 0) {
        char line[HEADLINE_LINES][HEADLINE_BYTES];
        const enum style style = headline_say(scene, line);
        int col = 1;
        for (int i = 0; i < HEADLINE_LINES && line[i][0] != '\0'; i++) {
            if (i > 0 && col + 3 + cells_width(line[i]) > rect.cols) break;
            if (i > 0) col += cells_text(cells, rect, row, col, STYLE_DIM, " · ");
            col += cells_text(cells, rect, row, col, i == 0 ? style : STYLE_PLAIN, line[i]);
        }
        row++;
    }
    for (uint8_t node = 0; node < nodes; node++, row++) {
        panel_line_draw(scene, node, (struct rect){ rect.row + row, rect.col, 1, rect.cols },
                        cells);
    }
    if (spare < 4) return;
    story_draw(
        scene,
        (struct rect){ rect.row + row + 1, rect.col + 1, rect.rows - row - 1, rect.cols - 2 },
        cells);
}

static void scene_draw(const struct scene *scene, struct cells *cells) {
    if (!scene->stage.fits) {
        list_draw(scene, cells);
        return;
    }
    links_draw(scene, cells);
    middle_draw(scene, cells);
    panels_draw(scene, cells);
    writes_draw(scene, cells);
    if (display_is_calm() && !time_stands(scene->d)) return;
    if (scene->view->header.elect.programs) messages_of_programs_draw(scene, cells);
    else tokens_draw(scene, cells);
}

/* One of two worlds: its status in the first row, and below it what it has cost. */
static void world_draw(struct dashboard *d, bool second, struct rect rect, struct cells *cells) {
    static struct scene scene;
    const struct view *view = second ? second_view(d->second, d->now_us) : d->view;
    world_status_draw(d, view, second, (struct rect){ rect.row, rect.col - 1, 1, rect.cols + 2 },
                      cells);
    struct rect costs = rect;
    costs.rows = costs_rows(&d->view->header.elect, rect.rows - 1);
    costs.row += rect.rows - costs.rows;
    rect.row++;
    rect.rows -= 1 + costs.rows;
    scene_compute(d, view, second ? second_time_us(d->second, d->now_us) : d->now_us, rect, &scene);
    scene_draw(&scene, cells);
    costs_draw(&scene, costs, cells);
}

/* Two worlds: the same faults under two elections, side by side; on a screen that is narrow and
 * tall, one above the other. */
static void worlds_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    enum { BESIDE_COLS = 70 };
    const int cols = layout->body.cols, rows = layout->body.rows + 1, top = layout->status.row;
    const int half = (cols - 5) / 4 * 2, upper = (rows - 1) / 2;
    const bool stacked = cols < BESIDE_COLS && upper >= d->view->nodes + 2;
    struct rect place[2] = { { top, 1, rows, half }, { top, cols - 1 - half, rows, half } };
    struct rect line = { top, (cols - 1) / 2, rows, 1 };
    if (stacked) {
        place[0] = (struct rect){ top, 1, upper, cols - 2 };
        place[1] = (struct rect){ top + upper + 1, 1, upper, cols - 2 };
        line = (struct rect){ top + upper, 0, 1, cols };
    }
    const bool swapped = d->second->left;
    draw_erase(cells, layout->status);
    world_draw(d, false, place[swapped], cells);
    world_draw(d, true, place[!swapped], cells);
    for (int row = 0; row < line.rows; row++) cells_put(cells, line, row, 0, 0x2502, STYLE_FRAME);
    if (stacked) /* as lessons call them */
        (void)draw_frame(cells, line, false, STYLE_FRAME, "", "↑ left world, ↓ right world");
}

/* In the past the story stays what it was when a beat was picked, lest it be shorter.  In the
 * present it goes on, also in a branch where it ends in another way. */
static void follow_story(struct dashboard *d) {
    if (!d->beats.picked || d->playhead.past) return;
    const int64_t began_us = d->beats.story.began_us;
    const uint64_t first = d->beats.story.step[d->beats.at].first;
    d->beats.picked = false;
    d->beats.story = scene_story(d);
    d->beats.picked = d->beats.story.count > d->beats.at && d->beats.story.began_us == began_us;
    /* a long story has lost some that were told before it */
    while (d->beats.at > 0 && d->beats.story.step[d->beats.at].first > first) d->beats.at--;
}

static void main_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    static struct scene scene;
    struct rect rect = layout->body;
    follow_story(d);
    if (d->second != NULL) {
        worlds_draw(d, layout, cells);
        return;
    }
    rect.col++;
    rect.cols -= 2;
    scene_compute(d, d->view, d->now_us, rect, &scene);
    scene_draw(&scene, cells);
}

/* What was begun last is left first. */
static void main_leave(struct dashboard *d, int code) {
    struct player_page page;
    if (d->playhead.past && d->live) key_now(d, code);
    else if (d->beats.picked) d->beats.picked = false;
    else if (player_page(&d->session->player, d->present_us, &page)) library_stop(d);
    else if (display_is_page()) answer_with(d, "nothing to go back from");
    else answer_with(d, "nothing to go back from; %s quits", "q");
}

/* ---- beats ----------------------------------------------------------------------------------- */

void beat_pick(struct dashboard *d, int at) {
    d->beats.story = scene_story(d);
    d->beats.picked = d->beats.story.count > 0;
    if (!d->beats.picked) answer_refuse(d, "nothing has happened yet");
    d->beats.at = at < 0 ? 0 : at >= d->beats.story.count ? d->beats.story.count - 1 : at;
}

static void key_beat(struct dashboard *d, int code) {
    const int from = d->beats.picked ? d->beats.at : scene_story(d).count;
    beat_pick(d, from + (code == CODE_UP ? -1 : 1));
}

static void key_beat_go(struct dashboard *d, int code) {
    if (!d->beats.picked) key_read_on(d, code);
    else go_to(d, d->beats.story.step[d->beats.at].t_us);
}

bool main_click(struct dashboard *d, struct click click) {
    if (click.on != CLICK_BEAT) return false;
    beat_pick(d, (int)click.number);
    key_beat_go(d, CODE_ENTER);
    return true;
}

static bool beat_is_picked(const struct dashboard *d) {
    return d->beats.picked;
}

const struct key main_keys[] = {
    { "Enter", key_beat_go, "go there", .useful = beat_is_picked },
    { "Enter", key_read_on, "begins the next", .useful = playlist_waits },
    { "Up Down", key_beat, "story",
      "pick a moment of the story; Enter goes there, e lists its events", .rank = 7 },
    { "Esc", main_leave, .also = "^G" },
    { 0 },
};

const struct page main_page = {
    .name = "dashboard",
    .title = "Keys",
    .keys = main_keys,
    .draw = main_draw,
    .click = main_click,
};
