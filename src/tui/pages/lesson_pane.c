/* Draws the lesson pane: a few lines of text, optional numbered choices, a prompt that says how to
 * continue, and feedback on the user's last action. */
#include "tui/pages/lesson_pane.h"

#include <string.h>

#include "core/base/text.h"
#include "core/scenario/runner.h"
#include "core/scenario/runner_page.h"
#include "core/scenario/scenario.h"
#include "core/trace/event.h"
#include "core/trace/subject.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/layout.h"
#include "tui/draw/style.h"
#include "tui/model/course.h"
#include "tui/model/dashboard.h"
#include "tui/model/lesson.h"
#include "tui/model/touch.h"
#include "tui/terminal/keycodes.h"
#include "tui/widgets/key.h"
#include "tui/widgets/keymap.h"
#include "tui/widgets/page.h"

enum { TEXT_BYTES = EVENT_TEXT_BYTES + 40, PAGE_BYTES = PAGE_LINES_MAX * EVENT_TEXT_BYTES };

void lesson_pane_append_text(const struct runner_page *page, struct text *out) {
    struct text lines = text_local(PAGE_BYTES);
    for (int i = 0; i < page->line_count; i++)
        text_appendf(&lines, "%s%s", i > 0 ? " " : "", page->line[i]);

    if (touch_is_enabled())
        touch_strip_key_parentheticals(lines.data, out);
    else
        text_append(out, lines.data);
}

static void write_wrapped(struct pen *pen, enum style style, const char *at) {
    for (; *at != '\0'; at += strspn(at, " ")) {
        struct text word = text_local(EVENT_TEXT_BYTES);
        text_append_n(&word, at, strcspn(at, " "));
        at += strcspn(at, " ");
        pen_write(pen, style, word.data, 1);
    }
}

/* Draws a page's text and choices, and returns the rows needed.  Only measures if `cells` is NULL.
 * Keeps the author's line breaks if every line fits, except on a touch screen, where key hints are
 * removed. */
static int draw_page_text(const struct runner_page *page, struct cells *cells, struct rect rect,
                          enum style style) {
    struct pen pen = { .cells = cells, .rect = rect };
    bool fits = !touch_is_enabled();
    for (int i = 0; i < page->line_count; i++)
        fits &= text_columns(page->line[i]) <= rect.cols;

    if (fits) {
        for (int i = 0; cells != NULL && i < page->line_count; i++)
            cells_put_text(cells, rect, i, 0, style, page->line[i]);
        pen.row = page->line_count;
    } else {
        struct text joined = text_local(PAGE_BYTES);
        lesson_pane_append_text(page, &joined);
        write_wrapped(&pen, style, joined.data);
    }

    pen_new_line(&pen);

    /* Each choice gets a row of its own if there are enough; a click on it presses its digit. */
    const bool row_each = pen.row + page->choice_count <= rect.rows;
    for (int i = 0; i < page->choice_count; i++) {
        /* A choice has 4 columns before its text: an indent of 2, its digit and a blank. */
        if (row_each || pen.col + 4 + text_columns(page->choice[i]) > rect.cols)
            pen_new_line(&pen);
        pen.col += 2;
        if (cells != NULL)
            cells_begin_clickable(cells, CLICK_KEY, (uint32_t)('1' + i));

        write_wrapped(&pen, STYLE_KEY, text_temp("%d", i + 1));
        write_wrapped(&pen, style, page->choice[i]);
        if (cells != NULL)
            cells_end_clickable(cells);
    }

    pen_new_line(&pen);
    return pen.row;
}

int lesson_pane_rows(const struct dashboard *d) {
    enum { LINES = 3, LINE_COLS = 76, TALL_ROWS = 34 }; /* pages are written as 3 lines of 76 */
    /* The text has a margin of one column on each side. */
    const int cols = d->cols > 3 ? d->cols - 2 : 1;
    struct runner_page page;
    if (!dashboard_lesson_page(d, &page))
        return 0;

    /* On a narrow screen, reserve the rows that the same amount of text needs. */
    const int default_rows = cols >= LINE_COLS ? LINES : (LINES * LINE_COLS + cols - 1) / cols;
    int needed =
        draw_page_text(&page, NULL, (struct rect){ 0, 0, default_rows, cols }, STYLE_PLAIN);

    /* A phone has spare rows for the prompt and the feedback to wrap. */
    if (cols < LINE_COLS && d->rows >= TALL_ROWS)
        needed += d->session->runner.this_page.note[0] != '\0' ? 2 : 1;
    return 2 + (needed > default_rows ? needed : default_rows);
}

/* Returns the key's current footer label, or else its name. */
static struct short_text label_of_key(const struct dashboard *d, int code) {
    const struct key_binding *keys[KEYS_MAX];
    const int count = keymap_list_keys(d->page_set, page_on_top(d), keys);
    for (int i = 0; i < count; i++) {
        if (keys[i]->footer_text != NULL && keymap_footer_code(d, page_on_top(d), keys[i]) == code)
            return short_format("%s", keys[i]->footer_text);
    }

    const struct key_binding *key = keymap_find(d, code);
    return key != NULL && key->footer_text != NULL ? short_format("%s", key->footer_text)
                                                   : key_code_name(code);
}

void lesson_pane_append_button_label(const struct dashboard *d, const struct runner_page *page,
                                     struct text *out) {
    enum { BUTTON_COLS = 12 };
    if (page->awaits == PAGE_COMMAND && text_columns(page->text) <= BUTTON_COLS)
        text_append(out, page->text);
    else if (page->awaits == PAGE_COMMAND)
        text_append_n(out, page->text, strcspn(page->text, " "));
    else if (page->awaits == PAGE_KEY && !text_equal(page->text, "Enter"))
        text_append(out, label_of_key(d, key_code_by_name(page->text, strlen(page->text))).data);
    else
        text_append(out, LESSON_CONTINUE);
}

/* Appends the tap that the page asks for.  Returns false if the page only waits for the cluster. */
static bool describe_tap(const struct dashboard *d, const struct runner_page *page,
                         struct text *out) {
    struct text button = text_local(TEXT_BYTES);
    lesson_pane_append_button_label(d, page, &button);

    if (page->awaits == PAGE_CHOICE)
        text_append(out, "what do you think? tap an answer");
    else if (page->awaits == PAGE_RIDDLE)
        text_appendf(out, "your turn: try any button, or tap \"%s\" for a hint", button.data);
    else if (page->awaits == PAGE_KEY || page->awaits == PAGE_COMMAND)
        text_appendf(out, "tap \"%s\"", button.data);
    else
        return false;

    return true;
}

bool lesson_pane_describe_prompt(const struct dashboard *d, const struct runner_page *page,
                                 struct text *out) {
    if (lesson_describe_off_track(d, out))
        return true;
    if (course_describe_last_page(d, out))
        return false;
    if (touch_is_enabled() && describe_tap(d, page, out))
        return false;

    switch (page->awaits) {
    case PAGE_NOTHING:
        text_append(out, "...");
        break;
    case PAGE_KEY:
        if (text_equal(page->text, "Enter"))
            text_append(out, "Enter to continue");
        else
            text_appendf(out, "your turn: press %s  (Enter does it for you)", page->text);
        break;
    case PAGE_COMMAND:
        text_appendf(out, "your turn: %s  (Enter does it for you)", page->text);
        break;
    case PAGE_EVENT:
        /* A page without text belongs to a plain scenario, not a lesson. */
        if (page->line_count == 0)
            text_appendf(out, "until: %s", page->text);
        else if (page->is_automatic)
            text_append(out, "watch ...");
        else
            text_appendf(out, "until: %s%s", page->text, if_keyboard("  (Enter skips it)"));
        break;
    case PAGE_CHOICE:
        text_appendf(out, "what do you think? press 1 %s %d  (Enter: no guess)",
                     page->choice_count == 2 ? "or" : "to", page->choice_count);
        break;
    case PAGE_RIDDLE:
        text_append(out, "your turn, with any keys  (Enter gives a hint)");
        break;
    }

    return false;
}

bool lesson_pane_replaces_hints(const struct dashboard *d) {
    struct runner_page page;
    /* Pages do not describe real-time subjects, and a puzzle page cannot predict the screen. */
    return dashboard_lesson_page(d, &page) && page.awaits != PAGE_RIDDLE &&
           !d->view->header.subject->runs_in_real_time && !lesson_is_off_track(d);
}

/* Draws the pane's title, such as "terms: lesson 2 of 9, page 1 of 11".  Returns the rest of
 * `rect`. */
static struct rect draw_title(const struct dashboard *d, const struct runner_page *page,
                              struct cells *cells, struct rect rect) {
    enum { FRAME_COLS = 8 }; /* columns around the two texts */
    const char *exit_hint = if_keyboard("Esc ends it");
    struct text position = text_local(TEXT_BYTES);

    /* A scenario started with `:run` is not part of the course. */
    if (d->started.scenario == NULL)
        course_describe_position(d, &position);
    text_appendf(&position, "%spage %d of %d", position.length > 0 ? ", " : "", page->step,
                 page->steps);

    /* On a narrow screen, drop the name first, then the key hint. */
    const char *title = text_temp("%s: %s", dashboard_scenario(d)->settings.name, position.data);
    if (text_columns(title) + text_columns(exit_hint) + FRAME_COLS > rect.cols)
        title = position.data;
    if (text_columns(title) + text_columns(exit_hint) + FRAME_COLS > rect.cols)
        exit_hint = "";

    return draw_border(cells, rect, BORDER_TOP_LINE, STYLE_KEY, title, exit_hint);
}

/* Draws the prompt in the last row of `rect`, and any feedback.  Both may use the `spare` empty
 * rows above. */
static void draw_prompt(const struct dashboard *d, const struct runner_page *page,
                        struct cells *cells, struct rect rect, int spare) {
    const struct runner *runner = &d->session->runner;
    struct text text = text_local(TEXT_BYTES);
    const bool off_track = lesson_pane_describe_prompt(d, page, &text);
    const enum style style = off_track ? STYLE_WARN : STYLE_KEY;
    /* The prompt starts in column 3, after the arrow, with a right margin of 1.  The feedback
     * starts at `col`, 3 blanks later. */
    const int rows = spare > 0 && text_columns(text.data) > rect.cols - 4 ? 2 : 1;
    const int row = rect.rows - rows, col = 6 + text_columns(text.data);
    cells_put_text(cells, rect, row, 1, style, "▸");
    draw_wrapped_text(cells, (struct rect){ rect.row + row, rect.col + 2, rows, rect.cols - 2 }, 0,
                      style, text.data);

    const char *feedback = runner->this_page.note;
    const enum style feedback_style = runner->this_page.is_failure ? STYLE_WARN : STYLE_GOOD;
    if (off_track || feedback[0] == '\0')
        return;

    /* The feedback goes above the prompt if there is a spare row, and otherwise beside it. */
    if (spare >= rows) {
        /* Use two rows if the feedback wraps and two are spare. */
        rect.rows = row;
        const bool two = spare > rows && text_columns(feedback) > rect.cols - 2;
        draw_wrapped_text(cells, rect, row - (two ? 2 : 1), feedback_style, feedback);
    } else if (rows == 1 && col < rect.cols - 2) {
        draw_text_truncated(cells, rect, row, col, rect.cols - col - 1, feedback_style, feedback);
    }
}

void lesson_pane_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    struct rect rect = layout->lesson;
    struct runner_page page;
    if (rect.rows == 0 || !dashboard_scenario_step(d, &page))
        return;
    /* In a short pane, the text takes the title's row. */
    if (rect.rows == lesson_pane_rows(d))
        rect = draw_title(d, &page, cells, rect);

    /* The text gets all rows except the prompt's, with one-column margins.  It is bright, but
     * dimmed after an interruption, when it no longer describes the screen (except on a puzzle
     * page). */
    const struct rect text_area = { rect.row, rect.col + 1, rect.rows - 1, rect.cols - 2 };
    const bool is_dimmed = d->session->runner.is_interrupted && page.awaits != PAGE_RIDDLE;
    const enum style style = is_dimmed ? STYLE_DIM : STYLE_SELECTED;
    struct rect shown = text_area;
    const bool fits =
        draw_page_text(&page, NULL, text_area, style) <= text_area.rows || page.line_count == 0;
    if (!fits && shown.rows > 0)
        shown.rows--;

    const int used = draw_page_text(&page, cells, shown, style);
    draw_prompt(d, &page, cells, rect, shown.rows - used);
    if (fits)
        return;

    /* With no row for the text, put the hint at the right end of the prompt. */
    const char *enlarge =
        text_area.rows > 0 ? "… enlarge the window to read" : " … enlarge to read ";
    const int col = text_area.rows > 0 ? 1 : rect.cols - text_columns(enlarge);
    cells_put_text(cells, rect, shown.rows, col, STYLE_WARN, enlarge);
}
