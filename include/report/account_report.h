/* The report of `explain`. */
#pragma once

#include "logs/report/account.h"
#include "report/document.h"
#include "report/timeline.h"

/* Adds the findings, the numbers, the timeline and the tables.  It fills *timeline, which the
 * caller frees. That and the chronicle are borrowed until the document is freed. */
void account_report_logs(struct document *document, const struct account *account,
                         const struct chronicle *chronicle, struct timeline *timeline);
