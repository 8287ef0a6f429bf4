/* Which keys a page has, and which of them are useful now. */
#pragma once

#include <stdbool.h>

#include "tui/model/dashboard.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"

/* What the key does on the page on top; NULL: nothing.  The key that opens a sheet also closes
 * it. */
const struct key *keymap_find(const struct dashboard *d, int code);

/* Which keys count: only those of a page's own table, or also those that pages share. */
enum key_scope { KEYS_PAGE_ONLY, KEYS_PAGE_AND_SHARED };

/* What the key does on this page; NULL: nothing. */
const struct key *keymap_find_on(const struct dashboard *d, const struct page *page,
                                 enum key_scope scope, int code);
/* All keys of this page, by rank.  Returns their number. */
int keymap_of_page(const struct page_set *set, const struct page *page,
                   const struct key *out[KEYS_MAX]);
/* Stores the keys that the manual lists for a page, and returns their number.  Shared keys are
 * listed only once, for the first page. */
int keymap_in_manual(const struct page_set *set, const struct page *page,
                     const struct key *out[KEYS_MAX]);
/* Returns a code that presses this row on the topmost page, or CODE_NONE if the footer should not
 * offer it now: its condition is false, it would be refused, or other rows hide all its codes. */
int keymap_footer_code(const struct dashboard *d, const struct key *key);
/* Does the help of this page list the key?  It does if the key works in this run, and the page has
 * no other explanation for it. */
bool keymap_is_in_help(const struct dashboard *d, const struct page *page, const struct key *key);
