/* Renders the analysis of logs as a document. */
#pragma once

#include "report/document.h"

struct analysis;

enum log_report_detail {
    LOG_REPORT_BRIEF, /* only the latest rows of each long list */
    LOG_REPORT_ALL,   /* every row */
};

/* Appends the report to `out`.  If `timeline` is not NULL, it must be empty, and receives a chart
 * of the leadership periods.  The document borrows the timeline, and the caller frees it. */
void log_report_add(struct document *out, const struct analysis *analysis,
                    enum log_report_detail detail, struct timeline *timeline);

/* Returns the name of the detected system. */
const char *log_report_title(const struct analysis *analysis);
