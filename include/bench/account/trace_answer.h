/* The answer of `explain` for a trace, with the gravest finding first.  The account must have
 * ended, and the document must be empty. */
#pragma once

#include "bench/account/trace_account.h"
#include "report/document.h"
#include "report/run_record.h"

/* Makes the whole answer for a terminal. */
void trace_answer_whole(struct document *document, const struct trace_account *account);
/* Makes it with as many rows of its tables as fit into lines_max lines. */
void trace_answer_within(struct document *document, const struct trace_account *account,
                         int lines_max);
/* Makes it a report, with the timeline, the story and the settings.  The record is of the same
 * events, must have ended, and is borrowed until the document is freed. */
void trace_answer_report(struct document *document, const struct trace_account *account,
                         const struct run_record *record);
