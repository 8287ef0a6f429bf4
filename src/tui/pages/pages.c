/* The lists of pages. */
#include "tui/pages/pages.h"

#include "trace/subject.h"
#include "tui/model/dashboard.h"
#include "tui/widgets/page.h"

const struct page *const pages_of_ring[] = {
#define X(name) &name##_page,
    PAGES(X)
#undef X
        NULL,
};

const struct page *const pages_of_logs[] = {
    &logs_main_page, &logs_lanes_page, &logs_members_page, &logs_why_page, &events_page,
    &prompt_page,    &help_page,       &search_page,       NULL,
};

const struct page *const *pages_of(const struct dashboard *d) {
    return d != NULL && d->session->header.subject == SUBJECT_LOGS ? pages_of_logs : pages_of_ring;
}
