/* The two sets of pages: for a cluster that runs or is replayed, and for log files. */
#include "tui/pages/pages.h"

#include "tui/pages/shared_keys.h"
#include "tui/widgets/page.h"

static const struct page *const ring_list[] = {
#define X(name) &name##_page,
    PAGES(X)
#undef X
        NULL,
};

static const struct page *const logs_list[] = {
    &logs_main_page, &logs_lanes_page, &logs_members_page, &logs_why_page, &events_page,
    &prompt_page,    &help_page,       &search_page,       NULL,
};

const struct page_set pages_of_ring = { ring_list, shared_keys_full, shared_keys_global,
                                        .is_for_logs = false };
const struct page_set pages_of_logs = { logs_list, shared_keys_logs, shared_keys_global,
                                        .is_for_logs = true };
