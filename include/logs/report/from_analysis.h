/* The chronicle of log files. */
#pragma once

struct analysis;
struct chronicle;

/* Returns the chronicle of an analysis, which it borrows, or NULL if memory runs out.  The caller
 * frees it with chronicle_free(). */
struct chronicle *from_analysis(const struct analysis *analysis);
