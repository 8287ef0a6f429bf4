/* The dashboard's display in a web page, replacing tui/terminal.
 *
 * The screen is sent as a JSON frame, with each row split into slices that are drawn as a unit.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/describe/incident.h"
#include "core/describe/view.h"
#include "core/trace/state.h"
#include "runtime/io/writer.h"
#include "runtime/session/comparison.h"
#include "runtime/threads/memory.h"
#include "tui/draw/cells.h"
#include "tui/draw/layout.h"
#include "tui/draw/screenshot.h"
#include "tui/draw/style.h"
#include "tui/draw/theme.h"
#include "tui/model/dashboard.h"
#include "tui/pages/page_prompt.h"
#include "tui/pages/pages.h"
#include "tui/pages/screen.h"
#include "tui/terminal/keycodes.h"
#include "tui/terminal/display.h"
#include "tui/themes.h"
#include "tui/tui_main.h"
#include "tui/widgets/keymap.h"
#include "tui/widgets/page.h"
#include "web/web_imports.h"

#pragma clang diagnostic ignored "-Wunused-parameter"

/* ---- a screen as JSON, for src/web/browser/screen.js ----------------------------------------- */

/* Returns true if a cell has foreign text (characters of uncertain width) or begins a double-width
 * character.  Returns false for a column beyond the row. */
static bool is_foreign(const struct cells *cells, int row, int col) {
    if (col >= cells->cols)
        return false;
    const struct cell *cell = &cells->cell[row][col];
    return cell_has_uncertain_width(cell) ||
           (col + 1 < cells->cols && cell[1].rune == RUNE_RIGHT_HALF);
}

/* Returns whether the cell at `col` belongs to the slice that begins at column `first`.  A slice
 * has one style, and is either clickable throughout or not at all.  A glyph that may be missing
 * from the font gets its own slice, so that it cannot displace its neighbours, unless it is a
 * repeated stroke.  Foreign text stays together, so that the browser can join and order its
 * letters. */
static bool continues_slice(const struct cells *cells, int row, int first, int col) {
    const struct cell *head = &cells->cell[row][first], *cell = &cells->cell[row][col];
    if (cell->rune == RUNE_RIGHT_HALF)
        return true;
    if (cell_style_key(head) != cell_style_key(cell) ||
        (cells->click_at[row][first].target != CLICK_NOTHING) !=
            (cells->click_at[row][col].target != CLICK_NOTHING))
        return false;
    if (is_foreign(cells, row, first))
        /* A blank stays in the slice if foreign text follows it. */
        return is_foreign(cells, row, col + (cell->rune == ' '));
    /* An ASCII slice takes more ASCII without combining marks. */
    if (head->rune < 0x80)
        return cell->rune < 0x80 && cell->mark[0] == 0;

    return head->rune == cell->rune && cell->mark[0] == 0 &&
           screenshot_find_stroke(head->rune) != NULL;
}

/* Writes the slice that begins at column `first` in the form that frame_write() describes, and
 * returns the column after it. */
static int write_slice(struct writer *json, const struct cells *cells, int row, int first) {
    char buffer[CELLS_ROW_BYTES];
    struct text text = text_init(buffer, sizeof buffer);
    const struct cell *line = cells->cell[row];
    int col = first;
    do
        cell_append_text(&line[col++], &text);
    while (col < cells->cols && continues_slice(cells, row, first, col));

    writer_begin(json, NULL, '[');
    writer_put(json, NULL, buffer);
    writer_put(json, NULL, cell_style_key(&line[first]));
    writer_put(json, NULL, (cells->click_at[row][first].target != CLICK_NOTHING) ? 1 : 0);
    if (is_foreign(cells, row, first))
        writer_put(json, NULL, col - first);

    writer_end(json);
    return col;
}

/* Writes the screen to `out` as one JSON object, with these members:
 *     lines     the rows, each a list of slices [TEXT, STYLE, FLAGS, COLUMNS]; a slice is
 *               ASCII, one character repeated, or foreign text.  FLAGS is 1 if clickable.
 *               COLUMNS is present only for foreign text
 *     styles    by STYLE, [FOREGROUND, BACKGROUND, ATTRIBUTES], as 0xRRGGBB and THEME_* bits
 *     keyStyle  the STYLE of keys
 *     strokes   {CHARACTER: [WIDTH, PATH]} from screenshot_find_stroke()
 *     timeline  its row, or -1
 *     typing    a line is being edited
 *     error     the error in that line
 *     scrolls   the mouse wheel has an effect
 *     lesson    a lesson page is shown
 * "styles", "keyStyle" and "strokes" are sent only if the theme has changed.  buttons_write() and
 * screen_reader_write() add further members. */
static void frame_write(struct dashboard *d, bool was_key_pressed, bool is_theme_changed,
                        FILE *out) {
    const struct cells *cells = d->cells;
    const struct page *page = page_on_top(d);
    struct writer json = { .out = out };
    struct layout layout;
    screen_compute_layout(d, &layout);
    writer_begin(&json, NULL, '{');
    writer_begin(&json, "lines", '[');

    for (int row = 0; row < cells->rows; row++) {
        writer_begin(&json, NULL, '[');
        for (int col = 0; col < cells->cols;)
            col = write_slice(&json, cells, row, col);
        writer_end(&json);
    }

    writer_end(&json);
    if (is_theme_changed) {
        writer_begin(&json, "styles", '[');

        /* Each style has two entries: the even one is normal, the odd one reversed. */
        for (int i = 0; i < 2 * STYLE_COUNT; i++) {
            const struct theme_attrs style = theme_attrs(d->theme, DEPTH_256, (enum style)(i / 2));
            writer_begin(&json, NULL, '[');
            writer_put(&json, NULL, theme_foreground_rgb(d->theme, style));
            writer_put(&json, NULL, theme_background_rgb(d->theme, style));
            writer_put(&json, NULL, style.attributes ^ (i % 2 != 0 ? THEME_REVERSE : 0));
            writer_end(&json);
        }

        writer_end(&json);
        writer_put(&json, "keyStyle", 2 * STYLE_KEY);
        enum { LINES_FIRST = 0x2500, LINES_END = 0x25a0 }; /* Unicode's box drawing and blocks */
        writer_begin(&json, "strokes", '{');

        for (uint32_t rune = LINES_FIRST; rune < LINES_END; rune++) {
            const struct screenshot_stroke *stroke = screenshot_find_stroke(rune);
            struct text name = text_local(CELL_BYTES + 1);
            if (stroke == NULL)
                continue;

            text_append_codepoint(&name, rune);
            writer_begin(&json, name.data, '[');
            writer_put(&json, NULL, stroke->width_px);
            writer_put(&json, NULL, stroke->path);
            writer_end(&json);
        }

        writer_end(&json);
    }

    writer_put(&json, "timeline", layout.timeline.rows > 0 ? layout.timeline.row : -1);
    writer_bool(&json, "typing", page->kind == PAGE_INPUT);
    writer_put(&json, "error", page == &prompt_page ? prompt_error() : "");
    writer_bool(&json, "scrolls", keymap_find(d, CODE_WHEEL_UP) != NULL);
    writer_put(&json, "lesson", dashboard_shows_lesson(d));
    buttons_write(d, &json);
    screen_reader_write(d, was_key_pressed, &json);
    writer_end(&json);
}

/* ---- the display ----------------------------------------------------------------------------- */

enum { REDUCED_MOTION_FRAME_US = 2000000 }; /* between frames, with reduced motion */

static bool was_key_pressed = true; /* since the last frame */

static bool prefers(const char *preference) {
    return page_prefers(preference, strlen(preference));
}

enum err display_open(bool terminal, struct err_info *info) {
    return ERR_NONE;
}

bool display_has_terminal(void) {
    return true;
}

struct display_traits display_traits(void) {
    return (struct display_traits){
        .has_buttons = true,
        .has_fixed_width = true,
        .is_touch = prefers("touch"),
        .reduces_motion = prefers("reducedMotion"),
        .quit_hint = "close the tab to quit",
    };
}

bool display_is_unicode(void) {
    return true;
}

void display_get_size(int *rows, int *cols) {
    page_size(rows, cols);
    *rows = clamp(*rows, 1, CELLS_ROWS_MAX);
    *cols = clamp(*cols, 1, CELLS_COLS_MAX);
}

/* Uses the browser's theme until the user chooses one. */
static void apply_browser_theme(struct dashboard *d) {
    if (d->is_theme_chosen)
        return;

    const bool light = prefers("light");
    /* "forced": the browser imposes its own colours. */
    if (prefers("forced"))
        d->theme = THEME_MONO;
    else if (prefers("contrast"))
        d->theme = light ? THEME_COLOUR_BLIND_LIGHT : THEME_CONTRAST;
    else
        d->theme = light ? THEME_LIGHT : THEME_DARK;
}

/* Returns the hash with a value mixed in, by one step of FNV-1a. */
static uint32_t mix(uint32_t hash, uint32_t value) {
    return (hash ^ value) * 16777619u;
}

/* Mixes a view at now_us into the hash: the progress of its incident, and each node's status, term,
 * vote and leader. */
static uint32_t mix_view(uint32_t hash, const struct view *view, int64_t now_us) {
    struct incident incident = view->incident;
    incident_handle_time(&incident, view->state, now_us);
    hash = mix(mix(hash, (uint32_t)incident.began_us), (uint32_t)incident.count);

    for (uint8_t i = 0; i < view->node_count; i++) {
        const struct state_node *node = &view->state->node[i];
        hash = mix(mix(hash, state_status(view->state, i, now_us)), node->term);
        hash = mix(mix(hash, node->voted_for), node->follows);
    }

    return hash;
}

/* Returns a hash that changes with every event except heartbeats and the passing of time. */
static uint32_t content_hash(const struct dashboard *d) {
    uint32_t hash = mix((uint32_t)d->session->runner.line_index, (uint32_t)d->session->runner.page);
    /* The status message's length stands in for its text: a missed change only delays a frame. */
    hash = mix(mix(hash, (uint32_t)strlen(d->status_message)), dashboard_time_is_stopped(d));
    hash = mix_view(hash, d->view, d->now_us);
    if (d->comparison == NULL)
        return hash;
    /* The second run may lag behind the first, so it has a time of its own. */
    return mix_view(hash, comparison_view(d->comparison, d->now_us),
                    comparison_time_us(d->comparison, d->now_us));
}

bool display_draw(const struct cells *cells, enum theme theme) {
    /* With reduced motion, frames that only animate are skipped, except for one every
     * REDUCED_MOTION_FRAME_US. */

    /* State of the last frame sent.  THEME_COUNT forces the first frame to include the styles. */
    static struct sent {
        enum theme theme;
        uint32_t content;
        int64_t real_us;
    } sent = { .theme = THEME_COUNT };
    /* A frame needs more than the cells, so use the global dashboard, which must own them. */
    struct dashboard *d = tui_dashboard();
    REQUIRE(cells == d->cells);

    const uint32_t content = content_hash(d);
    const bool is_only_animation =
        !was_key_pressed && !dashboard_time_is_stopped(d) && content == sent.content;
    if (is_only_animation && prefers("reducedMotion") &&
        d->real_now_us - sent.real_us < REDUCED_MOTION_FRAME_US)
        return true;

    apply_browser_theme(d);

    if (!page_is_ready())
        return false;

    struct memory_stream stream;
    frame_write(d, was_key_pressed, d->theme != sent.theme, memory_stream_open(&stream));
    char *json = memory_stream_close(&stream);
    page_frame(json, stream.bytes);
    free(json);

    sent = (struct sent){ d->theme, content, d->real_now_us };
    was_key_pressed = false;
    return true;
}

bool display_wait(int ms, struct wake_fds others) {
    page_wait(ms);
    return true;
}

struct term_key display_read_key(void) {
    struct term_key key = { .code = CODE_NONE };
    char name[16];
    if (!page_key(name, sizeof name, &key.row, &key.col))
        return key;

    /* An unknown key must be distinguishable from no key. */
    key.code = strcmp(name, "Click") == 0 ? CODE_MOUSE : key_code_by_name(name, strlen(name));
    if (key.code == CODE_NONE)
        key.code = CODE_OTHER;
    was_key_pressed = true;
    return key;
}

/* ---- no-ops, needed only for a terminal ---- */

void display_close(void) {}
void display_invalidate(void) {}
void display_suspend(void) {}
void display_resume(void) {}
void display_reopen_stdin(void) {}

struct display_signals display_take_signals(void) {
    return (struct display_signals){};
}
