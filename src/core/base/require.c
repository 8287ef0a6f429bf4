/* The assertion failure handler. */
#include "core/base/require.h"

#include <stddef.h>
#include <stdio.h>

void (*require_on_failure)(const char *text);

void require_failed(const char *kind, const char *expr, const char *file, int line) {
    /* text_format() cannot be used here, because it has assertions of its own. */
    char text[256];
    (void)snprintf(text, sizeof text, "%s:%d: %s failed: %s", file, line, kind, expr);
    if (require_on_failure != NULL)
        require_on_failure(text);
    __builtin_trap();
}
