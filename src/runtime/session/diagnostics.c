/* Formats errors and warnings as "FILE:LINE:COLUMN: message" or "ringleader: message". */
#include "runtime/session/diagnostics.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "runtime/io/print.h"

int diagnostics_report(enum err err, const struct err_info *info) {
    if (err == ERR_NONE || err == ERR_PIPE_CLOSED)
        return err_exit_code(err);

    const bool has_message = info->text[0] != '\0';
    fputs("ringleader: ", stderr);
    print_lines(stderr, has_message ? info->text : err_text(err));
    print_lines(stderr, has_message ? info->details : "");
    fputs("\n", stderr);
    return err_exit_code(err);
}

int diagnostics_usage_error(const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    fputs("ringleader: ", stderr);
    print_va_list(stderr, format, arguments);
    fputs("\n", stderr);
    va_end(arguments);
    return EXIT_USAGE;
}

void diagnostics_init(struct diagnostics *self, const char *source) {
    self->source = source != NULL && text_equal(source, "-") ? "stdin" : source;
    self->exit_code = EXIT_PASS;
    self->lines[0] = '\0';
}

void diagnostics_add(struct diagnostics *self, int exit, uint32_t line, uint32_t column,
                     const char *message) {
    const char *location =
        line > 0 ? text_temp("%s:%u:%u: ", text_excerpt(self->source, 300), line, column) : "";
    const size_t length = strlen(self->lines);
    (void)text_format(self->lines + length, sizeof self->lines - length, "%s%s%s\n",
                      line > 0 ? location : "ringleader: ", exit == EXIT_PASS ? "warning: " : "",
                      message);
    if (self->exit_code != EXIT_PASS)
        return;

    err_info_set(&self->first_error, "%s%s", location, message);
    self->exit_code = exit;
}

void diagnostics_add_errors(struct diagnostics *self, const struct statement_error *errors,
                            int count) {
    for (int i = 0; i < count; i++)
        diagnostics_add(self, EXIT_USAGE, errors[i].line, errors[i].column, errors[i].message);
}

int diagnostics_print(const struct diagnostics *self) {
    print_lines(stderr, self->lines);
    return self->exit_code;
}
