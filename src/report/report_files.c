/* Checks and writes the files of --report. */
#include "report/report_files.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "report/document.h"
#include "report/html.h"
#include "report/markdown.h"
#include "runtime/io/output.h"
#include "runtime/io/output_file.h"
#include "runtime/io/print.h"
#include "runtime/session/diagnostics.h"

bool document_format_of(const char *path, enum document_format *out) {
    const char *dot = strrchr(path, '.');
    if (dot == NULL)
        return false;

    const bool is_html = strcasecmp(dot, ".html") == 0 || strcasecmp(dot, ".htm") == 0;
    *out = is_html ? DOCUMENT_HTML : DOCUMENT_MARKDOWN;
    return is_html || strcasecmp(dot, ".md") == 0 || strcasecmp(dot, ".markdown") == 0;
}

void document_write(const struct document *document, enum document_format format, FILE *out) {
    if (format == DOCUMENT_MARKDOWN)
        markdown_write(out, document);
    else
        html_write(out, document);
}

static enum output_kind output_kind_of(enum document_format format) {
    return format == DOCUMENT_HTML ? OUTPUT_HTML : OUTPUT_MARKDOWN;
}

static enum err check_file(struct overwrite_policy policy, const char *path,
                           struct err_info *info) {
    enum document_format format = DOCUMENT_MARKDOWN;
    if (path[0] == '\0')
        return err_describe(info, ERR_USAGE,
                            "--report: the name of the file is empty; $GITHUB_STEP_SUMMARY is set "
                            "only in GitHub Actions");
    if (!output_is_step_summary(path) && !document_format_of(path, &format))
        return err_describe(info, ERR_USAGE,
                            "--report: `%s`; expected a name that ends in .html or .md, or "
                            "\"$GITHUB_STEP_SUMMARY\"",
                            text_excerpt(path, 200));
    /* output_check_overwrite() cannot see this, since the trace does not exist yet. */
    if (policy.trace_path != NULL && text_equal(policy.trace_path, path))
        return output_error(path, ERR_USAGE, "--trace names the same file", info);

    if (!output_is_step_summary(path))
        return output_check(policy, path, output_kind_of(format), info);

    /* Appending destroys nothing, so the summary may be a file of any kind. */
    policy.force = true;
    const enum err err = output_check_overwrite(policy, path, OUTPUT_MARKDOWN, info);
    return err != ERR_NONE ? err : output_file_check(path, OUTPUT_APPEND, info);
}

enum err report_file_write(struct overwrite_policy policy, const char *path,
                           const struct document *document, struct err_info *info) {
    enum document_format format = DOCUMENT_MARKDOWN;
    const bool appends = output_is_step_summary(path);
    if (!appends)
        (void)document_format_of(path, &format);

    struct output_file file;
    if ((appends ? output_file_open(&file, path, OUTPUT_APPEND, info)
                 : output_open(&file, policy, path, output_kind_of(format), info)) != ERR_NONE)
        return ERR_WRITE;

    if (appends && file.old_bytes > 0)
        (void)fputs("\n\n", file.stream); /* ends any preceding paragraph or table */
    document_write(document, format, file.stream);
    return output_file_close(&file, info);
}

int report_files_check(const struct report_request *request) {
    struct err_info info = {};
    enum err err = ERR_NONE;

    for (int i = 0; i < request->path_count && err == ERR_NONE; i++)
        err = check_file(request->overwrite, request->paths[i], &info);

    return diagnostics_report(err, &info);
}

int report_files_write(const struct report_request *request, const struct document *document) {
    int code = EXIT_PASS;
    fflush(stdout); /* so that the line about a report comes after the results */

    for (int i = 0; i < request->path_count; i++) {
        const char *path = request->paths[i];
        struct err_info info = {};
        if (request->keeps_earlier && !output_is_step_summary(path) && output_keep_earlier(path))
            continue;

        const enum err err = report_file_write(request->overwrite, path, document, &info);
        code = exit_code_most_severe(code, diagnostics_report(err, &info));
        if (err == ERR_NONE && !request->is_quiet)
            print(stderr, "The report is in %s.\n", path);
    }

    return code;
}
