/* The dialog that searches the sheet below it. */
#pragma once

#include <stdbool.h>

#include "tui/model/dashboard.h"
#include "tui/widgets/page.h"

/* Opens the dialog, which edits the `search` of the sheet on top. */
void search_open(struct dashboard *d);
/* Returns true if `page` is directly below the search dialog. */
bool search_is_open_on(const struct dashboard *d, const struct page *page);
