/* The files that a report is written to.  The name of a file tells its format. */
#pragma once

#include <stdbool.h>
#include <stdio.h>

#include "core/base/error.h"
#include "report/document.h"
#include "runtime/io/output.h"

enum document_format { DOCUMENT_HTML, DOCUMENT_MARKDOWN };

/* Finds the format that a file's extension asks for.  Returns false if it is none of ours. */
bool document_format_of(const char *path, enum document_format *out);
/* Writes the document.  Returns false if memory ran out, now or while it was made; the caller asks
 * `out` for other errors. */
bool document_write(const struct document *document, enum document_format format, FILE *out);

/* Can a report be written to this file?  It changes no file, so it can be asked before a long run.
 * ERR_USAGE for an unknown extension or a file that may not be replaced, else ERR_WRITE. */
enum err report_file_check(struct overwrite_policy policy, const char *path, struct err_info *info);
/* Writes the document to a file that has passed report_file_check().  The file that
 * $GITHUB_STEP_SUMMARY names gets Markdown, after what it has already.  ERR_WRITE or
 * ERR_NO_MEMORY. */
enum err report_file_write(struct overwrite_policy policy, const char *path,
                           const struct document *document, struct err_info *info);
