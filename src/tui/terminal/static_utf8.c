/* What curses asks the C library about characters, answered for UTF-8 in any locale. */
#include "tui/terminal/static_utf8.h"

#include <string.h>

#include "base/text.h"

/* Stands in for wcwidth().  A printable character that the locale does not know takes one
 * column. */
int __wrap_wcwidth(wchar_t character) {
    const int columns = __real_wcwidth(character);
    return columns < 0 && character >= 0xa0 ? 1 : columns;
}

/* Stands in for wcrtomb(): stores the character as UTF-8, and returns the number of bytes. */
size_t __wrap_wcrtomb(char *bytes, wchar_t character, mbstate_t *state) {
    (void)state;
    struct text utf8 = text_local(8);
    text_add_code(&utf8, (uint32_t)character);

    const size_t length = character == L'\0' ? 1 : utf8.length;
    if (bytes != NULL)
        memcpy(bytes, utf8.data, length);
    return length;
}

char *__wrap_nl_langinfo(nl_item item) {
    static char utf8[] = "UTF-8";
    return item == CODESET ? utf8 : __real_nl_langinfo(item);
}
