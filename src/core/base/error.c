/* Descriptions and exit codes of errors. */
#include "core/base/error.h"

#include <stddef.h>
#include <stdio.h>

#include "core/base/macros.h"

static const struct {
    enum exit_code code;
    const char *text;
} errors[ERR_COUNT] = {
#define X(symbol, code, text) { code, text },
    ERRS(X)
#undef X
};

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
