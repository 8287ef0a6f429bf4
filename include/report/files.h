/* The files that a report is written to.  The name of a file tells its format. */
#pragma once

#include <stdbool.h>
#include <stdio.h>

#include "core/base/error.h"
#include "report/command_line.h"
#include "report/document.h"
#include "runtime/io/output.h"

enum document_format { DOCUMENT_HTML, DOCUMENT_MARKDOWN };

/* Finds the format that a file's extension asks for.  Returns false if it is none of ours. */
bool document_format_of(const char *path, enum document_format *out);
/* Writes the document.  Returns false if memory ran out, now or while it was made; the caller asks
 * `out` for other errors. */
bool document_write(const struct document *document, enum document_format format, FILE *out);

/* Writes the document to a file that has passed report_files_check().  The file that
 * $GITHUB_STEP_SUMMARY names gets Markdown, after what it has already.  ERR_WRITE or
 * ERR_NO_MEMORY. */
enum err report_file_write(struct overwrite_policy policy, const char *path,
                           const struct document *document, struct err_info *info);

/* All pointers are borrowed. */
struct report_request {
    const char *paths[PARSED_OPTIONS_MAX]; /* the files to write, all different */
    int path_count;
    struct overwrite_policy overwrite;
    bool is_quiet; /* does not say where the report is */
    struct command_line line;
};

/* Check and write all files of a request.  They return EXIT_PASS, or the exit code of an error
 * that they have printed. */
int report_files_check(const struct report_request *request);
int report_files_write(const struct report_request *request, const struct document *document);
