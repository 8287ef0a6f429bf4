/* Formats phrases. */
#include "core/describe/phrase.h"

#include <stdarg.h>

#include "core/base/text.h"

struct phrase phrase_format(const char *format, ...) {
    struct phrase phrase;
    struct text text = text_init(phrase.data, sizeof phrase.data);

    va_list arguments;
    va_start(arguments, format);
    text_vappendf(&text, format, arguments);
    va_end(arguments);
    return phrase;
}
