/* Loads the locale for UTF-8 when it is first needed. */
#include "io/utf8_locale.h"

#include <errno.h>
#include <locale.h>
#include <pthread.h>
#include <wchar.h>

static const char utf8_name[] = "C.UTF-8";
static locale_t loaded; /* stays 0 if there is none */

void utf8_locale_set(void) {
    if (setlocale(LC_CTYPE, utf8_name) == NULL)
        (void)setlocale(LC_CTYPE, "");
}

/* Measuring a text must not change errno, which its caller may be about to report. */
static void load(void) {
    const int saved_errno = errno;
    loaded = newlocale(LC_CTYPE_MASK, utf8_name, (locale_t)0);
    if (loaded == (locale_t)0)
        loaded = newlocale(LC_CTYPE_MASK, "", (locale_t)0);
    errno = saved_errno;
}

int utf8_locale_width(uint32_t code) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    (void)pthread_once(&once, load);

    /* With 0, uselocale() changes nothing. */
    const locale_t before = uselocale(loaded);
    const int columns = wcwidth((wchar_t)code);
    (void)uselocale(before);
    return columns;
}
