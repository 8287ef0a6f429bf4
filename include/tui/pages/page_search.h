/* The search dialog, which filters the sheet (a scrollable overlay) below it. */
#pragma once

#include "tui/model/dashboard.h"
#include "tui/widgets/page.h"

/* Opens the dialog.  It edits sheet_state.search of the current top page. */
void search_open(struct dashboard *d);
/* Returns true if `page` is directly below the search dialog. */
bool search_is_open_on(const struct dashboard *d, const struct page *page);
