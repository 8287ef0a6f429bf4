/* Defines the set of pages and their shared keys. */
#include "tui/pages/pages.h"

#include "tui/pages/key_bindings.h"
#include "tui/widgets/page.h"

static const struct page *const list[] = {
#define X(name) &name##_page,
    PAGES(X)
#undef X
    NULL,
};

const struct page_set dashboard_pages = { list, key_bindings_full, key_bindings_global };
