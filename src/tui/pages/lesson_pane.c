/* Below the page, while a lesson plays: its text, and what it waits for.  Also a speaker's notes.
 */
#include "tui/pages/pages.h"

enum { TEXT_BYTES = EVENT_TEXT_BYTES + 40 };

bool reader_say_wants(const struct dashboard *d, const struct player_page *page, struct text *out) {
    if (lesson_off_track(d, out)) return true;
    if (playlist_say_last_page(d, out)) return false;
    switch (page->wants) {
    case PAGE_NOTHING: text_add(out, "..."); break;
    case PAGE_KEY:
        if (text_equal(page->text, "Enter")) text_add(out, "Enter to continue");
        else text_addf(out, "now you: press %s  (Enter does it for you)", page->text);
        break;
    case PAGE_DEED: text_addf(out, "now you: %s  (Enter does it for you)", page->text); break;
    case PAGE_EVENT:
        if (page->line_count == 0) text_addf(out, "until: %s", page->text);
        else if (page->by_itself) text_add(out, "watch ...");
        else text_addf(out, "until: %s  (Enter skips it)", page->text);
        break;
    case PAGE_GUESS:
        text_addf(out, "what do you think? press 1 %s %d  (Enter: no guess)",
                  page->choice_count == 2 ? "or" : "to", page->choice_count);
        break;
    case PAGE_RIDDLE: text_add(out, "now you, with any keys  (Enter gives you help)"); break;
    }
    return false;
}

/* The last row: what to do, and a remark on what was done.  What does not fit goes into the `spare`
 * rows above it. */
static void draw_request(const struct dashboard *d, const struct player_page *page,
                         struct cells *cells, struct rect rect, int spare) {
    const struct player *player = &d->session->player;
    struct text text = text_local(TEXT_BYTES);
    const bool off_track = reader_say_wants(d, page, &text);
    const enum style style = off_track ? STYLE_WARN : STYLE_KEY;
    const int rows = spare > 0 && text_columns(text.at) > rect.cols - 4 ? 2 : 1;
    const int row = rect.rows - rows, col = 6 + text_columns(text.at);
    (void)cells_text(cells, rect, row, 1, style, "▸");
    (void)draw_lines(cells, (struct rect){ rect.row + row, rect.col + 2, rows, rect.cols - 2 }, 0,
                     style, text.at);

    const bool remarks = player->here.remark[0] != '\0';
    const char *remark =
        remarks ? player->here.remark : "you changed the ring: the text may be off";
    const enum style tone = remarks && !player->here.amiss ? STYLE_GOOD : STYLE_WARN;
    if (off_track || !(remarks || d->lesson.differs)) return;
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
    if (rect.rows == 0 || !player_page(&d->session->player, d->present_us, &page)) return;
    if (rect.rows == reader_rows(d)) { /* else the text needs this row */
        struct text title = text_local(TEXT_BYTES);
        if (d->played.scenario == NULL && rect.cols >= 60) playlist_say_place(d, &title);
        text_addf(&title, "%s%s", title.length > 0 ? ": " : "", plays->header.name);
        rect = draw_frame(cells, rect, false, STYLE_FRAME, title.at,
                          text_temp("%d of %d, Esc ends it", page.step, page.steps));
    }
    const struct rect words = { rect.row, rect.col + 1, rect.rows - 1, rect.cols - 2 };
    const bool aside = d->session->player.detour && page.wants != PAGE_RIDDLE;
    const enum style style = aside ? STYLE_DIM : STYLE_PLAIN;
    struct rect shown = words;
    const bool fits = lesson_draw(&page, NULL, words, style) <= words.rows || page.line_count == 0;
    if (!fits && shown.rows > 0) shown.rows--;
    const int used = lesson_draw(&page, cells, shown, style);
    draw_request(d, &page, cells, rect, shown.rows - used);
    if (fits) return;
    const char *enlarge = words.rows > 0 ? "… enlarge the window to read" : " … enlarge to read ";
    const int col = words.rows > 0 ? 1 : rect.cols - text_columns(enlarge);
    (void)cells_text(cells, rect, shown.rows, col, STYLE_WARN, enlarge);
}

/* For rehearsing: it covers the top of the page, and all keys keep working. */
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
    rect = draw_sheet(cells, rect, "speaker's notes", "N hides them");
    (void)draw_lines(cells, rect, 0, STYLE_PLAIN, notes.at);
}
