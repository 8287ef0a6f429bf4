/* UTF-8 for curses in the static program, which must also run where no locale is installed.
 *
 * There the C library knows only ASCII, and curses would draw a blank for every other character.
 * So `make static` has the linker call __wrap_NAME() in place of the library's NAME(), which is
 * then known as __real_NAME() (ld --wrap).  No other build links this module. */
#pragma once

#include <langinfo.h>
#include <stddef.h>
#include <wchar.h>

/* A character that the locale does not know takes one column, as in text_columns(). */
int __wrap_wcwidth(wchar_t character);
/* Always encodes as UTF-8. */
size_t __wrap_wcrtomb(char *bytes, wchar_t character, mbstate_t *state);
/* Always names UTF-8 as the CODESET. */
char *__wrap_nl_langinfo(nl_item item);

/* The C library's own functions. */
int __real_wcwidth(wchar_t character);
char *__real_nl_langinfo(nl_item item);
