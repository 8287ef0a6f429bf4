/* Generates the dashboard's part of the help and the man page. */
#include "tui/reference.h"

#include "runtime/io/manual.h"
#include "tui/pages/pages.h"
#include "tui/widgets/key.h"
#include "tui/widgets/keymap.h"
#include "tui/widgets/page.h"

void reference_print_keys(struct manual *out) {
    for (const struct page *const *page = dashboard_pages.pages; *page != NULL; page++) {
        const struct key_binding *keys[KEYS_MAX];
        /* The keys that all pages share are listed only for the first page. */
        const int count = keymap_list_manual_keys(&dashboard_pages, *page, keys);
        if (count > 0)
            manual_print_heading(out, (*page)->title);
        for (int i = 0; i < count; i++)
            manual_print_row(out, keys[i]->label, keys[i]->help);
    }
}
