/* The lists of a trace's account as tables, and the choice of the rows that matter most. */
#pragma once

#include <stddef.h>

#include "bench/account/trace_account.h"
#include "core/trace/summary.h"
#include "report/document.h"

/* Returns the period that is still open, or else the longest; NULL if there is none. */
const struct trace_period *trace_tables_gravest(const struct trace_account *account,
                                                enum summary_number number);
/* Returns what an outage of this run is: "no write succeeded". */
const char *trace_tables_outage_words(const struct trace_account *account);

/* Adds the tables with at most rows_max rows in all, and says how many are left out.  It keeps the
 * gravest periods, and the leads and faults that are nearest to the gravest of all. */
void trace_tables_add(struct document *document, const struct trace_account *account,
                      size_t rows_max);
/* Adds all rows, but not the faults, for which a report has a section of its own. */
void trace_tables_add_to_report(struct document *document, const struct trace_account *account);
