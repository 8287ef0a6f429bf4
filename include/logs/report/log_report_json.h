/* The answer for logs as JSON, which assets/manual/logs.md describes. */
#pragma once

#include <stdio.h>

struct analysis;

/* Writes every statement. */
void log_report_json_write(FILE *file, const struct analysis *analysis);
