/* Looks up a page's key bindings, and decides which to show. */
#pragma once

#include "tui/model/dashboard.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"

/* Returns the binding of `code` on the top page, or NULL.  The key that opens a PAGE_SHEET also
 * closes it. */
const struct key_binding *keymap_find(const struct dashboard *d, int code);

/* Whether a lookup includes the keys shared between pages. */
enum key_scope { KEYS_PAGE_ONLY, KEYS_PAGE_AND_SHARED };

/* Returns the binding of `code` on `page`, or NULL. */
const struct key_binding *keymap_find_on(const struct dashboard *d, const struct page *page,
                                         enum key_scope scope, int code);
/* Stores all keys of a page, sorted by rank, and returns their number. */
int keymap_list_keys(const struct page_set *set, const struct page *page,
                     const struct key_binding *out[KEYS_MAX]);
/* Stores the keys that the manual lists for a page, and returns their number.  Shared keys are
 * listed only once, for the first page. */
int keymap_list_manual_keys(const struct page_set *set, const struct page *page,
                            const struct key_binding *out[KEYS_MAX]);
/* Returns a code that triggers `key` on `page`, or CODE_NONE if the footer should hide `key`.
 * It is hidden if a condition is false, if it would be rejected, or if other bindings shadow all
 * its codes. */
int keymap_footer_code(const struct dashboard *d, const struct page *page,
                       const struct key_binding *key);
/* Returns true if the help of `page` lists `key`.  It omits a key that does not work in this run,
 * and a shared key if the page has a help line of its own for each of its codes. */
bool keymap_is_in_help(const struct dashboard *d, const struct page *page,
                       const struct key_binding *key);
