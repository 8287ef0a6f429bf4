/* What happens when an assertion fails. */
#include "base/require.h"

#include <stddef.h>
#include <stdio.h>

void (*require_on_failure)(const char *text);

/* Hands the message to the hook, if there is one, and traps.  It formats with snprintf(), because
 * text_format() has assertions of its own. */
void require_failed(const char *kind, const char *expr, const char *file, int line) {
    char text[256];
    (void)snprintf(text, sizeof text, "%s:%d: %s failed: %s", file, line, kind, expr);
    /* The hook is the program's last chance to clean up and to show the message. */
    if (require_on_failure != NULL)
        require_on_failure(text);
    __builtin_trap();
}
