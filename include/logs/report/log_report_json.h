/* Writes the analysis of logs as JSON, in the format described in assets/manual/logs.md. */
#pragma once

#include <stdio.h>

struct analysis;

/* Writes all findings, without the row limits of the text report. */
void log_report_json_write(FILE *file, const struct analysis *analysis);
