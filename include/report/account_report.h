/* The report of `explain`. */
#pragma once

#include "logs/report/account.h"
#include "report/document.h"
#include "report/run_record.h"
#include "report/timeline.h"

/* Adds the findings, the four numbers, the timeline, the tables, what cannot be told, and the
 * story.  The account and the record are of the same events.  Only the record is borrowed. */
void account_report_run(struct document *document, const struct account *account,
                        const struct run_record *record);

/* Adds the same for log files, which have no story.  It fills *timeline, which the caller frees.
 * That and the chronicle are borrowed until the document is freed. */
void account_report_logs(struct document *document, const struct account *account,
                         const struct chronicle *chronicle, struct timeline *timeline);
