/* The report of `outage`, which the dashboard also writes for log files. */
#pragma once

#include "logs/report/account.h"
#include "report/document.h"
#include "report/run_record.h"

/* Adds the findings, the four numbers, the timeline, the tables, what cannot be told, and the
 * story.  The account and the record are of the same events.  Only the record is borrowed. */
void account_report(struct document *document, const struct account *account,
                    const struct run_record *record);
