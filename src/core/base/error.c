/* Descriptions and exit codes of errors. */
#include "core/base/error.h"

#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include "core/base/macros.h"

static const struct {
    enum exit_code code;
    const char *text;
} errors[ERR_COUNT] = {
#define X(symbol, code, text) { code, text },
    ERRS(X)
#undef X
};

struct text err_info_begin(struct err_info *self) {
    self->details[0] = '\0';
    return text_init(self->text, sizeof self->text);
}

void err_info_set(struct err_info *self, const char *format, ...) {
    struct text message = err_info_begin(self);
    va_list arguments;
    va_start(arguments, format);
    text_vappendf(&message, format, arguments);
    va_end(arguments);
}

void err_info_add_detail(struct err_info *self, const char *format, ...) {
    const size_t used_bytes = strlen(self->details);
    struct text line = text_init(self->details + used_bytes, sizeof self->details - used_bytes);
    va_list arguments;
    va_start(arguments, format);
    text_append_char(&line, '\n');
    text_vappendf(&line, format, arguments);
    va_end(arguments);
}

const char *err_text(enum err err) {
    return errors[err].text;
}

enum exit_code err_exit_code(enum err err) {
    return errors[err].code;
}

static int severity(int code) {
    /* Codes outside this table are 128 plus a signal number. */
    static const int severities[] = {
        [EXIT_INCONCLUSIVE] = 1, [EXIT_USAGE] = 2, [EXIT_ENVIRONMENT] = 3, [EXIT_VIOLATED] = 5
    };
    return (size_t)code < COUNT_OF(severities) ? severities[code] : 4; /* a signal */
}

int exit_code_most_severe(int a, int b) {
    return severity(b) > severity(a) ? b : a;
}
