/* What a page is, and the stack of open pages.  pages/pages.h shows how to add one. */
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
    PAGE_FULL,   /* fills the body; the keys for faults and time work on it */
    PAGE_SHEET,  /* lies on top of a full page, until Esc or its own key closes it */
    PAGE_DIALOG, /* lies on top, and Esc cancels it */
    PAGE_INPUT,  /* a dialog in which text is typed; see input_open() */
};

struct sheet;
typedef void page_function(struct dashboard *d, const struct layout *layout, struct cells *cells);

/* Only the title, and `fill` or `draw`, are required. */
struct page {
    const char *name;  /* for --view; a PAGE_FULL must have one */
    const char *title; /* of its keys in the manual */
    enum page_kind kind;
    struct key key;         /* opens it from any full page; its function is key_page */
    const struct key *keys; /* its own keys; they take precedence over shared ones */
    /* For a sheet or dialog: the keys for faults that it does not use itself close it and act. */
    bool passes_fault_keys;
    /* Adds the lines of a PAGE_SHEET that scrolls.  It is called twice for every frame. */
    void (*fill)(const struct dashboard *d, struct sheet *sheet);
    page_function *draw; /* for every frame; a sheet without it is drawn in the usual place */
    /* Its key was pressed.  False: do not open it; the answer says why. */
    bool (*open)(struct dashboard *d);
    void (*close)(void); /* a sheet or dialog is taken away */
    /* A click on something that was drawn after cells_begin_clickable().  False: not handled here.
     */
    bool (*click)(struct dashboard *d, struct click click);
    /* What a screen reader says after a key.  NULL: all text of the page. */
    void (*describe_for_screen_reader)(const struct dashboard *d, struct text *out);
    void *state; /* private to its file; zeroed when a run begins */
    size_t state_bytes;
};

/* The pages, and the keys that they share. */
struct page_set {
    const struct page *const *pages; /* the first is home; ends with NULL */
    const struct key *full_keys;     /* on every full page */
    const struct key *global_keys;   /* on every page */
};

enum { NOT_DRAWN = INT16_MAX }; /* top_max of a sheet that has just been opened */

/* What is kept for every sheet until it is closed. */
struct sheet_state {
    int top, top_max; /* the first line that is shown */
    struct line search;
};

/* Makes these the pages of the run, zeroes their state and shows the first. */
void page_reset_all(struct dashboard *d, const struct page_set *set);
/* The page that fills the body, below all sheets and dialogs. */
const struct page *page_full(const struct dashboard *d);
/* The page that gets the keys: the topmost sheet or dialog, or else the full page. */
const struct page *page_on_top(const struct dashboard *d);
/* Shows a full page, or lays another kind on top. */
void page_open(struct dashboard *d, const struct page *page);
/* Opens the page of this name; a sheet or dialog replaces those that are open.  Returns false only
 * if there is no such page, not if the page declines to open. */
bool page_open_named(struct dashboard *d, const char *name);
/* Takes away the topmost sheet or dialog, if there is one. */
void page_close(struct dashboard *d);
/* Takes away all sheets and dialogs. */
void page_close_overlays(struct dashboard *d);
/* The state of this sheet.  One that is not open gets the state that it will have. */
struct sheet_state *page_sheet_state(const struct dashboard *d, const struct page *page);
