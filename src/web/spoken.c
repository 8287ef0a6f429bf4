/* What a screen reader is told. */
#include "tui/pages/pages.h"
#include "tui/pages/scene.h"
#include "web/frame.h"

enum { SHEET_BYTES = 4096 };

/* The words in these rows, without lines and gaps. */
static void add_rows(const struct cells *cells, int from, int to, struct text *out) {
    bool gap = false;
    for (int at = from * cells->cols; at < to * cells->cols; at++) {
        const struct cell *cell = &cells->cell[at / cells->cols][at % cells->cols];
        const uint32_t rune = cell->rune;
        gap |= at % cells->cols == 0;
        if (rune == ' ' || (rune >= 0x2500 && rune < 0x25a0)) {
            gap = true;
            continue;
        }
        if (gap && out->length > 0) text_add_char(out, ' ');
        cell_add_text(cell, out);
        gap = false;
    }
}

/* "B: follower, term 2, follows A, does not reach C D. " */
static void say_node(const struct dashboard *d, uint8_t node, struct text *out) {
    const struct state *state = d->view->state;
    const uint8_t leader = state_acknowledged(state, node, d->now_us);
    struct node_set unreached = SET_EMPTY;
    text_addf(out, "%s: %s, term %u", node_name(node),
              status_word(state_status(state, node, d->now_us)), (unsigned)state->node[node].term);
    if (leader != NODE_NONE && leader != node) text_addf(out, ", follows %s", node_name(leader));
    for (uint8_t other = 0; other < d->view->nodes; other++) {
        if (other != node && !cuts_reach(&state->cuts, node, other))
            unreached = set_with(unreached, other);
    }
    if (!set_is_empty(unreached)) text_add(out, ", does not reach ");
    if (!set_is_empty(unreached)) text_add_set(out, unreached, " ");
    text_add(out, ". ");
}

static void say_ring(const struct dashboard *d, struct text *out) {
    if (d->playhead.past) text_addf(out, "In the past, at %s. ", short_time(d->now_us).at);
    else if (d->paused) text_add(out, "The clock stands. ");
    text_add(out, "Selected is ");
    say_node(d, d->selected, out);
}

/* What a key has opened or moved, as it is at this moment. */
static void say_opened(const struct dashboard *d, struct text *out) {
    const struct page *page = page_on_top(d);
    struct layout layout;
    layout_of(d, &layout);
    if (layout.too_small) return;
    if (page == &search_page && d->on_top[d->on_top_count - 2] == &menu_page) page = &menu_page;
    if (page->speak != NULL) {
        page->speak(d, out);
    } else if (page->kind == PAGE_DIALOG || page == &space_time_page) {
        add_rows(&d->cells, layout.message.row, d->cells.rows, out);
    } else if (page == &help_page) {
        add_rows(&d->cells, 0, layout.message.row - layout.timeline.rows, out);
    } else if (page == &main_page) {
        say_ring(d, out);
    } else if (page == &beliefs_page) {
        for (uint8_t node = 0; node < d->view->nodes; node++) say_node(d, node, out);
        text_addf(out, "The cursor is on the link from %s to %s.", node_name(d->selected),
                  node_name(beliefs_cursor()));
    } else if (page == &prompt_page) {
        text_add(out, prompt_error());
    } else if (page->kind != PAGE_INPUT) {
        add_rows(&d->cells, layout.body.row, layout.body.row + layout.body.rows, out);
    }
}

static void write_story(const struct story *story, const char *before, struct writer *json) {
    for (int i = 0; i < story->count; i++) {
        struct story_step once = story->step[i];
        struct text words = text_local(ANSWER_BYTES);
        once.times = 1;
        text_add(&words, before);
        story_step_say(&once, &words);
        writer_put(json, NULL, words.at);
    }
}

static void write_lesson(const struct dashboard *d, struct writer *json) {
    struct player_page page;
    struct text words = text_local(SHEET_BYTES), wants = text_local(ANSWER_BYTES);
    if (!is_reading(d) || !player_page(&d->session->player, d->present_us, &page)) return;
    for (int i = 0; i < page.line_count; i++) text_addf(&words, "%s ", page.line[i]);
    for (int i = 0; i < page.choice_count; i++)
        text_addf(&words, "Answer %d: %s. ", i + 1, page.choice[i]);
    writer_put(json, NULL, d->session->player.here.remark);
    writer_put(json, NULL, words.at);
    const bool astray = reader_say_wants(d, &page, &wants);
    const bool by_itself = page.wants == PAGE_NOTHING || page.wants == PAGE_EVENT;
    if (astray || !by_itself) writer_put(json, NULL, wants.at);
}

void spoken_write(const struct dashboard *d, bool keyed, struct writer *json) {
    static char opened[SHEET_BYTES];
    const struct story story = story_shown(d);
    if (keyed) {
        struct text anew = text_in(opened, sizeof opened);
        say_opened(d, &anew);
    }
    writer_begin(json, "says", '[');
    writer_put(json, NULL, d->answer_echo ? "" : d->answer); /* the story tells what is echoed */
    writer_put(json, NULL, page_on_top(d) == &main_page ? "" : page_on_top(d)->title);
    writer_put(json, NULL, opened);
    write_lesson(d, json);
    write_story(&story, "", json);
    if (d->second != NULL)
        write_story(&second_view(d->second, d->now_us)->story, "in the second world ", json);
    writer_end(json);
}
