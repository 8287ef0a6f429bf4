#include "base.h"

static const struct {
    const char *text;
    enum exit_code code;
} rows[] = {
#define X(symbol, code, help) [symbol] = { help, code },
    ERRS(X)
#undef X
};
_Static_assert(sizeof rows / sizeof rows[0] == ERR_COUNT, "one row per error");

void err_info_say(struct err_info *self, const char *format, ...) {
    va_list arguments;
    struct text text = text_in(self->text, sizeof self->text);
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
}

const char *err_text(enum err err) {
    REQUIRE(err < ERR_COUNT);
    return rows[err].text;
}

enum exit_code err_exit_code(enum err err) {
    REQUIRE(err < ERR_COUNT);
    return rows[err].code;
}

static int rank(int code) {
    switch (code) {
    case EXIT_HOLDS: return 0;
    case EXIT_INCONCLUSIVE: return 1;
    case EXIT_USAGE: return 2;
    case EXIT_ENVIRONMENT: return 3;
    case EXIT_VIOLATED: return 5;
    default: return 4;
    }
}

int exit_code_worse(int a, int b) {
    return rank(b) > rank(a) ? b : a;
}
