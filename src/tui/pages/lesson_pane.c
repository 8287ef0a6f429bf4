/* Above every page, while a scenario plays: what there is to read, and what it waits for. */
#include <string.h>

#include "tui/draw/draw.h"
#include "tui/pages/pages.h"

enum { TEXT_BYTES = EVENT_TEXT_BYTES + 40 };

#define BY_ENTER "  (Enter does it for you)"

/* What the scenario waits for, and how that is done. */
static void add_wants(const struct player_page *page, struct text *out) {
    switch (page->wants) {
    case PAGE_NOTHING: text_add(out, "..."); return;
    case PAGE_KEY:
        text_addf(out,
                  text_equal(page->text, code_name(CODE_ENTER)) ? "%s to continue"
                                                                : "now you: press %s" BY_ENTER,
                  page->text);
        return;
    case PAGE_DEED: text_addf(out, "now you: %s" BY_ENTER, page->text); return;
    case PAGE_EVENT:
        if (page->line_count > 0 && page->by_itself) text_add(out, "watch ...");
        else
            text_addf(out, "until: %s%s", page->text,
                      page->line_count > 0 ? "  (Enter skips it)" : "");
        return;
    case PAGE_GUESS:
        text_addf(out, "what do you think? press 1 %s %d  (Enter: no guess)",
                  page->choice_count == 2 ? "or" : "to", page->choice_count);
        return;
    case PAGE_RIDDLE: text_add(out, "now you, with any keys  (Enter gives you help)"); return;
    }
}

bool reader_say_wants(const struct dashboard *d, const struct player_page *page, struct text *out) {
    if (lesson_off_track(d, out)) return true;
    if (!playlist_say_last_page(d, out)) add_wants(page, out);
    return false;
}

/* The last row: what is to be done, and what there is to remark on.
 *   spare  so many rows above it are free for what does not fit */
static void draw_wants(const struct dashboard *d, const struct player_page *page,
                       struct cells *cells, struct rect rect, int spare) {
    const struct player *player = &d->session->player;
    struct text text = text_local(TEXT_BYTES);
    const bool astray = reader_say_wants(d, page, &text);
    const enum style style = astray ? STYLE_WARN : STYLE_KEY;
    const int rows = spare > 0 && text_columns(text.at) > rect.cols - 4 ? 2 : 1;
    const int row = rect.rows - rows, col = 6 + text_columns(text.at);
    (void)cells_text(cells, rect, row, 1, style, "▸");
    (void)draw_lines(cells, (struct rect){ rect.row + row, rect.col + 2, rows, rect.cols - 2 }, 0,
                     style, text.at);
    const bool remarks = player->here.remark[0] != '\0';
    const char *remark =
        remarks ? player->here.remark : "you changed the ring: the text may be off";
    const enum style tone = remarks && !player->here.amiss ? STYLE_GOOD : STYLE_WARN;
    if (astray || !(remarks || d->lesson.differs)) return;
    if (spare >= rows && col + text_columns(remark) >= rect.cols) {
        rect.rows = row;
        const bool two = spare > rows && text_columns(remark) > rect.cols - 2;
        (void)draw_lines(cells, rect, row - (two ? 2 : 1), tone, remark);
    } else if (rows == 1 && col < rect.cols - 2) {
        draw_text_cut(cells, rect, row, col, rect.cols - col - 1, tone, remark);
    }
}

void reader_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    const struct scenario *plays =
        d->played.scenario != NULL ? d->played.scenario : d->session->scenario;
    struct rect rect = layout->reader;
    struct player_page page;
    char buffer[TEXT_BYTES];
    struct text text;
    if (rect.rows == 0 || !player_page(&d->session->player, d->present_us, &page)) return;
    if (rect.rows == reader_rows(d)) { /* else the words need its row */
        text = text_in(buffer, sizeof buffer);
        text_addf(&text, "%d of %d, Esc ends it", page.step, page.steps);
        struct text title = text_local(TEXT_BYTES);
        if (d->played.scenario == NULL && rect.cols >= 60) playlist_say_place(d, &title);
        text_addf(&title, "%s%s", title.length > 0 ? ": " : "", plays->header.name);
        rect = draw_frame(cells, rect, false, STYLE_FRAME, title.at, buffer);
    }
    const struct rect words = { rect.row, rect.col + 1, rect.rows - 1, rect.cols - 2 };
    const bool aside = d->session->player.detour && page.wants != PAGE_RIDDLE;
    const enum style style = aside ? STYLE_DIM : STYLE_PLAIN;
    struct rect shown = words;
    const bool fits = lesson_draw(&page, NULL, words, style) <= words.rows || page.line_count == 0;
    if (!fits && shown.rows > 0) shown.rows--;
    const int used = lesson_draw(&page, cells, shown, style);
    draw_wants(d, &page, cells, rect, shown.rows - used);
    if (fits) return;
    const char *enlarge = words.rows > 0 ? "… enlarge the window to read" : " … enlarge to read ";
    const int col = words.rows > 0 ? 1 : rect.cols - text_columns(enlarge);
    (void)cells_text(cells, rect, shown.rows, col, STYLE_WARN, enlarge);
}

/* For rehearsing: over the upper part of the page, while all keys work as ever. */
void notes_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    struct text notes = text_local(NOTES_BYTES);
    if (!d->rehearsal) return;
    notes_say(d, &notes);
    if (notes.length == 0) text_add(&notes, "none here: `speaker TEXT` below a page is one");
    struct rect rect = layout->body;
    for (char *end = notes.at; (end = strchr(end, '\n')) != NULL;) *end = ' ';
    int rows = 2;
    for (const char *at = notes.at; *at != '\0'; rows++) (void)draw_wrap(at, rect.cols - 4, &at);
    if (rows < rect.rows) rect.rows = rows;
    struct text hide = text_local(32);
    text_addf(&hide, "%s hides them", "N");
    rect = draw_sheet(cells, rect, "speaker's notes", hide.at);
    (void)draw_lines(cells, rect, 0, STYLE_PLAIN, notes.at);
}
