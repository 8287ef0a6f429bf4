#include "base.h"

#include <stddef.h>

void (*require_on_failure)(const char *text);

/* Needs nothing, not even base/text.c: that is checked, too. */
void require_failed(const char *kind, const char *expr, const char *file, int line) {
    char buffer[256], digits[12] = "", *number = &digits[sizeof digits - 1];
    for (; line > 0; line /= 10) *--number = (char)('0' + line % 10);
    const char *const parts[] = { file, ":", number, ": ", kind, " failed: ", expr };
    size_t length = 0;
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
        for (const char *at = parts[i]; *at != '\0' && length + 1 < sizeof buffer; at++) {
            buffer[length++] = *at;
        }
    }
    buffer[length] = '\0';
    if (require_on_failure != NULL) require_on_failure(buffer);
    __builtin_trap(); /* no abort(): base may need nothing but memcpy and kin */
}
