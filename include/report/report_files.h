/* Writes reports to files.  The file's extension selects the format. */
#pragma once

#include <stdio.h>

#include "core/base/error.h"
#include "report/command_line.h"
#include "report/document.h"
#include "runtime/io/output.h"

enum document_format { DOCUMENT_HTML, DOCUMENT_MARKDOWN };

/* Determines the format from a file's extension.  Returns false if the extension is unknown. */
bool document_format_of(const char *path, enum document_format *out);
/* Writes the document.  The caller checks `out` for write errors. */
void document_write(const struct document *document, enum document_format format, FILE *out);

/* Writes the document to a file that has passed report_files_check().  If `path` is the file named
 * by $GITHUB_STEP_SUMMARY, appends Markdown instead.  Fails with ERR_WRITE. */
enum err report_file_write(struct overwrite_policy policy, const char *path,
                           const struct document *document, struct err_info *info);

/* The --report options of a command.  All pointers are borrowed. */
struct report_request {
    const char *paths[PARSED_OPTIONS_MAX]; /* the files to write, all different */
    int path_count;
    struct overwrite_policy overwrite;
    bool keeps_earlier; /* there is no result, so no earlier report is replaced */
    bool is_quiet;      /* do not print the report's location */
    struct command_line line;
};

/* Check or write all files of a request.  Both return EXIT_PASS, or print an error and return its
 * exit code. */
int report_files_check(const struct report_request *request);
int report_files_write(const struct report_request *request, const struct document *document);
