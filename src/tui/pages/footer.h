/* The footer: the few keys that matter most on the top page.  The help lists them all. */
#pragma once

#include "core/base/text.h"
#include "tui/draw/cells.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"

enum { FOOTER_KEYS_MAX = 8 };

struct footer_item {
    const struct key_binding *key;
    int code;         /* pressed by a click */
    enum style style; /* of the label */
    struct short_text text;
};

/* Stores what the footer shows while `page` is on top, from left to right.  Returns the number of
 * items. */
int footer_list_items(const struct dashboard *d, const struct page *page,
                      struct footer_item out[FOOTER_KEYS_MAX]);
void footer_draw(const struct dashboard *d, struct rect rect, struct cells *cells);
