/* The page as the dashboard's display, in the place of tui/terminal. */
#include "tui/terminal/display.h"

#include <stdlib.h>
#include <string.h>

#include "web/frame.h"
#include "web/page.h"

enum { CALM_FRAME_US = 2000000 }; /* so often figures and bars are brought up to date */

static bool ascii;
static bool opened, theme_chosen;
static bool keyed = true; /* since the last frame */

static bool prefers(const char *what) {
    return page_prefers(what, strlen(what));
}

enum err display_open(const struct display_options *options, struct err_info *info) {
    (void)info;
    ascii = options->ascii;
    if (!opened) theme_chosen = options->theme != THEME_DARK; /* then it is remembered */
    opened = true;
    return ERR_NONE;
}

bool display_has_terminal(void) {
    return true;
}

bool display_is_page(void) {
    return true;
}

bool display_is_calm(void) {
    return prefers("calm");
}

bool display_is_unicode(void) {
    return !ascii;
}

bool display_link(const char *line) {
    page_link(line, strlen(line));
    return true;
}

static int within(int count, int most) {
    return count < 1 ? 1 : count > most ? most : count;
}

void display_size(int *rows, int *cols) {
    page_size(rows, cols);
    *rows = within(*rows, CELLS_ROWS_MAX);
    *cols = within(*cols, CELLS_COLS_MAX);
}

void display_theme(enum theme theme) {
    (void)theme;
    theme_chosen = true;
}

/* The browser's, until somebody chooses one. */
static void follow_theme(struct dashboard *d) {
    if (theme_chosen || options_has(d->next->given, "theme")) return;
    const bool light = prefers("light");
    if (prefers("forced")) d->theme = THEME_MONO;
    else if (prefers("contrast")) d->theme = light ? THEME_COLOUR_BLIND_LIGHT : THEME_CONTRAST;
    else d->theme = light ? THEME_LIGHT : THEME_DARK;
}

static uint32_t mixed(uint32_t hash, uint32_t value) {
    return (hash ^ value) * 16777619u;
}

static uint32_t mixed_view(uint32_t hash, const struct view *view, int64_t now_us) {
    struct story story = view->story;
    story_time(&story, view->state, now_us);
    hash = mixed(mixed(hash, (uint32_t)story.began_us), (uint32_t)story.count);
    for (uint8_t i = 0; i < view->nodes; i++) {
        const struct state_node *node = &view->state->node[i];
        hash = mixed(mixed(hash, state_status(view->state, i, now_us)), node->term);
        hash = mixed(mixed(hash, node->voted), node->follows);
    }
    return hash;
}

/* Another number when more has happened than that time has passed and heartbeats gone round. */
static uint32_t news_of(const struct dashboard *d) {
    uint32_t hash = mixed((uint32_t)d->session->player.index, (uint32_t)d->session->player.page);
    hash = mixed(mixed(hash, (uint32_t)strlen(d->answer)), time_stands(d));
    hash = mixed_view(hash, d->view, d->now_us);
    if (d->second == NULL) return hash;
    return mixed_view(hash, second_view(d->second, d->now_us),
                      second_time_us(d->second, d->now_us));
}

/* False: there is no memory for it. */
static bool send_frame(struct dashboard *d, bool themed) {
    char *json = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&json, &length);
    if (out == NULL) return false;
    frame_write(d, keyed, themed, out);
    const bool whole = fclose(out) == 0;
    if (whole) page_frame(json, length);
    free(json);
    return whole;
}

bool display_draw(const struct cells *cells) {
    static struct sent {
        enum theme theme;
        uint32_t news;
        int64_t real_us;
    } sent = { .theme = THEME_COUNT };
    struct dashboard *d = (void *)((uintptr_t)cells - offsetof(struct dashboard, cells));
    const uint32_t news = news_of(d);
    const bool only_moves = !keyed && !time_stands(d) && news == sent.news;
    if (only_moves && display_is_calm() && d->real_us - sent.real_us < CALM_FRAME_US) return true;
    follow_theme(d);
    if (!page_is_ready() || !send_frame(d, d->theme != sent.theme)) return false;
    sent = (struct sent){ d->theme, news, d->real_us };
    keyed = false;
    return true;
}

void display_wait(int ms, int *keys) {
    page_wait(ms);
    *keys = 1;
}

enum term_answer display_read(int keys, struct term_key *out) {
    char name[16];
    (void)keys;
    if (!page_key(name, sizeof name, &out->row, &out->col)) return TERM_NOTHING;
    out->code = strcmp(name, "Click") == 0 ? CODE_MOUSE : code_by_name(name, strlen(name));
    keyed = true;
    return TERM_KEY;
}

/* ---- what only a terminal needs ------------------------------------------------------------ */

void display_close(void) {}
void display_redraw(void) {}
void display_suspend(void) {}
void display_resume(void) {}
void display_release_signals(void) {}
void display_reopen_stdin(void) {}

void display_resize(int rows, int cols) {
    (void)rows, (void)cols;
}

enum err display_catch_signals(struct err_info *info) {
    (void)info;
    return ERR_NONE;
}

struct display_signals display_take_signals(void) {
    return (struct display_signals){ 0 };
}
