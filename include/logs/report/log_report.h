/* The answer for logs, as a document. */
#pragma once

#include "report/document.h"

struct analysis;

enum log_report_detail {
    LOG_REPORT_BRIEF, /* only the latest rows of each long list */
    LOG_REPORT_ALL,   /* every row */
};

/* Adds the answer.  If `timeline` is not NULL, it draws who led when into that empty timeline,
 * which the document borrows and the caller frees. */
void log_report_add(struct document *out, const struct analysis *analysis,
                    enum log_report_detail detail, struct timeline *timeline);

/* The name of the system, for a title. */
const char *log_report_title(const struct analysis *analysis);
