/* The page interface and the stack of open pages.  One full page fills the screen's body.  Sheets
 * and dialogs are overlays, which are drawn over it.  pages/pages.h shows how to add a page. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/text.h"
#include "tui/draw/cells.h"
#include "tui/draw/layout.h"
#include "tui/model/dashboard.h"
#include "tui/widgets/key.h"
#include "tui/widgets/line_editor.h"

enum page_kind {
    PAGE_FULL,   /* fills the body; the fault and time keys work on it */
    PAGE_SHEET,  /* an overlay of scrolling text, closed by Esc or the key that opened it */
    PAGE_DIALOG, /* an overlay, cancelled by Esc */
    PAGE_INPUT,  /* a dialog for text input; see input_open() */
};

struct sheet;
typedef void page_draw_function(struct dashboard *d, const struct layout *layout,
                                struct cells *cells);

/* Only the title, and `fill` or `draw`, are required. */
struct page {
    const char *name;  /* identifies a PAGE_FULL */
    const char *title; /* heading of the page's keys in the manual */
    enum page_kind kind;
    struct key_binding key; /* opens the page from any full page; the handler is key_toggle_page */
    /* The page's own keys, which take precedence over shared keys. */
    const struct key_binding *keys;
    /* For overlays.  If true, a fault key that the page does not bind closes the page and takes
     * effect. */
    bool passes_fault_keys;
    /* Adds the lines of a scrolling PAGE_SHEET.  Called twice per frame. */
    void (*fill)(const struct dashboard *d, struct sheet *sheet);
    /* Called once per frame.  If NULL, the sheet from `fill` is drawn at the default position. */
    page_draw_function *draw;
    /* Called when the page's key is pressed.  If it returns false, usually after showing an error,
     * the page stays closed. */
    bool (*open)(struct dashboard *d);
    void (*close)(void); /* called when a sheet or dialog closes */
    /* Handles a click on a clickable region.  Returns false if it is not handled. */
    bool (*handle_click)(struct dashboard *d, struct click click);
    /* Appends the text for a screen reader after a key press.  If NULL, all text of the page is
     * read. */
    void (*describe_for_screen_reader)(const struct dashboard *d, struct text *out);
    void *state; /* private to the page; zeroed when a run begins */
    size_t state_bytes;
};

/* The pages, and the keys that they share. */
struct page_set {
    const struct page *const *pages;       /* NULL-terminated; the first is the main page */
    const struct key_binding *full_keys;   /* on every full page */
    const struct key_binding *global_keys; /* on every page */
};

enum { SHEET_NOT_DRAWN = INT16_MAX }; /* top_max of a sheet that has just been opened */

/* Per-sheet state, reset when the sheet closes. */
struct sheet_state {
    int top, top_max; /* index of the first visible line, and the largest such index */
    struct line_editor search;
};

/* Installs `set`, zeroes the pages' state and shows the main page. */
void page_reset_all(struct dashboard *d, const struct page_set *set);
/* Returns the full page below all sheets and dialogs. */
const struct page *page_current_full(const struct dashboard *d);
/* Returns the page that receives keys: the topmost sheet or dialog, or else the full page. */
const struct page *page_on_top(const struct dashboard *d);
/* Switches to a full page, or pushes a sheet or dialog. */
void page_open(struct dashboard *d, const struct page *page);
/* Closes the topmost sheet or dialog, if any. */
void page_close(struct dashboard *d);
void page_close_overlays(struct dashboard *d);
/* Returns the state of a sheet.  For a sheet that is not open, returns the state that it will get
 * on opening. */
struct sheet_state *page_sheet_state(const struct dashboard *d, const struct page *page);
