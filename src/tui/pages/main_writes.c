/* Main page: which writes of clients were confirmed, and which of them are gone. */
#include "tui/draw/draw.h"
#include "tui/pages/scene.h"

#define SHOWN_US (60 * US_PER_S)

/* A young run grows to the right.  Then the bar moves by whole cells, so that no gap flickers. */
void writes_bar_draw(const struct scene *self, uint8_t node, struct rect rect,
                     struct cells *cells) {
    static const struct {
        uint16_t rune;
        enum style style;
    } looks[] = {
        [WRITES_NONE] = { 0x00b7, STYLE_DIM },  /* · */
        [WRITES_KEPT] = { 0x2501, STYLE_GOOD }, /* ━ */
        [WRITES_GONE] = { 0x2717, STYLE_BAD },  /* ✗ */
    };
    const struct writes *writes = &self->view->state->writes;
    if (rect.cols <= 0) return;
    const int64_t cell_us = SHOWN_US / rect.cols, last = self->now_us / cell_us;
    const int64_t first = last < rect.cols ? 0 : last - rect.cols + 1;
    for (int64_t i = first; i <= last; i++) {
        const enum write_fate fate = writes_fate(writes, node, i * cell_us, (i + 1) * cell_us);
        if (fate == WRITES_NONE && i * cell_us > self->now_us - WRITES_LAG_US) continue;
        cells_put(cells, rect, 0, (int)(i - first), looks[fate].rune, looks[fate].style);
    }
}

void add_write_counts(struct text *out, uint64_t confirmed, uint64_t gone) {
    text_addf(out, "%s confirmed", short_count(confirmed).at);
    if (gone > 0) text_addf(out, ", %s gone", short_count(gone).at);
}

void writes_draw(const struct scene *self, struct cells *cells) {
    enum { NAME_COLS = 2, COUNT_COLS = 28 };
    struct rect rect = self->writes;
    const int bar_cols = rect.cols - NAME_COLS - (rect.cols >= 70 ? COUNT_COLS : 0);
    if (rect.rows == 0) return;
    if (rect.rows > self->view->nodes) {
        int col = cells_text(cells, rect, 0, 0, STYLE_DIM, "writes of the last minute:");
        col += cells_text(cells, rect, 0, col, STYLE_GOOD, "  ━ confirmed");
        (void)cells_text(cells, rect, 0, col + 2, STYLE_BAD, "✗ gone");
        rect.row++;
        rect.rows--;
    }
    for (uint8_t node = 0; node < self->view->nodes; node++) {
        const struct node_writes *its = &self->view->state->writes.node[node];
        struct text counts = text_local(80);
        (void)cells_text(cells, rect, node, 0, STYLE_TITLE, node_name(node));
        writes_bar_draw(self, node,
                        (struct rect){ rect.row + node, rect.col + NAME_COLS, 1, bar_cols }, cells);
        add_write_counts(&counts, its->confirmed, its->gone);
        draw_text_cut(cells, rect, node, NAME_COLS + bar_cols + 1, COUNT_COLS - 1,
                      its->gone > 0 ? STYLE_BAD : STYLE_PLAIN, counts.at);
    }
}

/* ---- below one of two worlds ------------------------------------------------------------- */

int costs_rows(const struct elect_config *elect, int rows) {
    const int clients = elect->system ? 1 : SIDE_CLIENTS;
    return rows >= 1 + elect->nodes + clients + 1 ? clients + 1 : 1; /* headline and nodes first */
}

static void draw_client(const struct side_client *client, struct rect rect, int row,
                        struct cells *cells) {
    static const struct {
        const char *sign, *says, *brief;
        enum style style;
    } looks[] = {
        [SIDE_UNCONFIRMED] = { "·", "write not confirmed", "no answer", STYLE_WARN },
        [SIDE_CONFIRMED] = { "✓", "write confirmed by ", "confirmed", STYLE_GOOD },
        [SIDE_KEPT] = { "✓", "confirmed write kept", "kept", STYLE_GOOD },
        [SIDE_GONE] = { "✗", "confirmed write GONE", "confirmed, GONE", STYLE_BAD },
    };
    struct text side = text_local(NODES_MAX + 1), words = text_local(80);
    if (set_is_empty(client->side)) return;
    text_add_set(&side, client->side, NULL);
    text_addf(&words, "%s %s's client: %s%s", looks[client->write].sign, side.at,
              looks[client->write].says,
              client->write == SIDE_CONFIRMED ? node_name(client->leader) : "");
    if (cells_width(words.at) > rect.cols) {
        words = text_in(words.at, words.bytes);
        text_addf(&words, "%s %s's write: %s", looks[client->write].sign, side.at,
                  looks[client->write].brief);
    }
    draw_text_cut(cells, rect, row, 0, rect.cols, looks[client->write].style, words.at);
}

/* In as many words as there is room for. */
static void draw_times(const struct availability *spent, struct rect rect, struct cells *cells) {
    static const char *const labels[][2] = {
        { "nobody could act ", " · two did harm " },
        { "nobody could act ", " · harm " },
        { "outage ", " · harm " },
        { NULL, "harm " },
    };
    struct text words = text_local(80);
    for (size_t i = 0; i < sizeof labels / sizeof labels[0]; i++) {
        words = text_in(words.at, words.bytes);
        if (labels[i][0] != NULL) {
            text_add(&words, labels[i][0]);
            add_tenths(&words, spent->unable_us);
        }
        text_add(&words, labels[i][1]);
        add_tenths(&words, spent->harm_us);
        if (cells_width(words.at) <= rect.cols) break;
    }
    draw_text_cut(cells, rect, rect.rows - 1, 0, rect.cols,
                  spent->harm_us > 0 ? STYLE_BAD : STYLE_PLAIN, words.at);
}

void costs_draw(const struct scene *self, struct rect rect, struct cells *cells) {
    const struct writes *writes = &self->view->state->writes;
    const bool real_clients = self->view->header.elect.clients;
    draw_erase(cells, rect); /* on a tiny screen the list of nodes is longer than its room */
    if (real_clients) {
        struct text counts = text_local(80);
        add_write_counts(&counts, writes->confirmed, writes->gone);
        draw_text_cut(cells, rect, 0, 0, rect.cols, writes->gone > 0 ? STYLE_BAD : STYLE_PLAIN,
                      counts.at);
    }
    for (int i = 0; rect.rows > SIDE_CLIENTS && i < SIDE_CLIENTS; i++)
        draw_client(&self->view->clients.client[i], rect, i, cells);
    if (rect.rows > 1 || !real_clients) draw_times(&self->spent, rect, cells);
}
