/* The page interface and the stack of open pages.  pages/pages.h shows how to add a page. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/text.h"
#include "tui/draw/cells.h"
#include "tui/draw/layout.h"
#include "tui/model/dashboard.h"
#include "tui/widgets/key.h"
#include "tui/widgets/line.h"

enum page_kind {
    PAGE_FULL,   /* fills the body; the fault and time keys work on it */
    PAGE_SHEET,  /* an overlay, closed by Esc or its own key */
    PAGE_DIALOG, /* an overlay, cancelled by Esc */
    PAGE_INPUT,  /* a dialog for text input; see input_open() */
};

struct sheet;
typedef void page_draw_function(struct dashboard *d, const struct layout *layout,
                                struct cells *cells);

/* Only the title, and `fill` or `draw`, are required. */
struct page {
    const char *name;  /* for --view; a PAGE_FULL must have one */
    const char *title; /* heading of its keys in the manual */
    enum page_kind kind;
    struct key_binding key; /* opens it from any full page; the handler is key_toggle_page */
    const struct key_binding *keys; /* its own keys; they take precedence over shared ones */
    /* For a sheet or dialog: a fault key that it does not bind closes it and takes effect. */
    bool passes_fault_keys;
    /* Adds the lines of a scrolling PAGE_SHEET.  Called twice per frame. */
    void (*fill)(const struct dashboard *d, struct sheet *sheet);
    page_draw_function *draw; /* called per frame; if NULL, a sheet gets the default placement */
    /* Called when the page's key is pressed.  Returns false, usually with an error message, to stay
     * closed. */
    bool (*open)(struct dashboard *d);
    void (*close)(void); /* called when a sheet or dialog closes */
    /* Handles a click on a clickable region.  Returns false if it is not handled. */
    bool (*handle_click)(struct dashboard *d, struct click click);
    /* Appends the text for a screen reader after a key press.  NULL: all text of the page. */
    void (*describe_for_screen_reader)(const struct dashboard *d, struct text *out);
    void *state; /* private to its file; zeroed when a run begins */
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
    int top, top_max; /* first visible line, and its maximum */
    struct line search;
};

/* Installs `set`, zeroes the pages' state and shows the main page. */
void page_reset_all(struct dashboard *d, const struct page_set *set);
/* Returns the full page below all sheets and dialogs. */
const struct page *page_current_full(const struct dashboard *d);
/* Returns the page that receives keys: the topmost sheet or dialog, or else the full page. */
const struct page *page_on_top(const struct dashboard *d);
/* Switches to a full page, or pushes a sheet or dialog. */
void page_open(struct dashboard *d, const struct page *page);
/* Opens the page of this name; a sheet or dialog replaces those that are open.  Returns false only
 * if there is no such page, not if the page declines to open. */
bool page_open_named(struct dashboard *d, const char *name);
/* Closes the topmost sheet or dialog, if any. */
void page_close(struct dashboard *d);
/* Closes all sheets and dialogs. */
void page_close_overlays(struct dashboard *d);
/* Returns the state of a sheet.  For a sheet that is not open, returns the state that it will get
 * on opening. */
struct sheet_state *page_sheet_state(const struct dashboard *d, const struct page *page);
