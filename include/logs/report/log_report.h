/* The answer for logs, as a document. */
#pragma once

#include "report/document.h"

struct analysis;

enum account_extent {
    ACCOUNT_BRIEF, /* only the latest rows of each long list */
    ACCOUNT_ALL,   /* every row */
};

/* Adds the answer.  If `picture` is not NULL, it draws who led when into that empty timeline, which
 * the document borrows and the caller frees. */
void account_add(struct document *out, const struct analysis *analysis, enum account_extent extent,
                 struct timeline *picture);

/* The name of the system, for a title. */
const char *account_subject(const struct analysis *analysis);
