/* Classifies node names as numbers, random ids, addresses or host names. */
#include "logs/analysis/name.h"

#include <string.h>

#include "core/base/text.h"

enum { ID_DIGITS_MIN = 8 };

enum name_kind name_kind_of(const char *name) {
    if (strspn(name, "0123456789abcdef") >= ID_DIGITS_MIN)
        return NAME_ID;
    if (*skip_digits(name) == '\0')
        return NAME_NUMBER;
    if (text_starts_with(name, "127.") || text_starts_with(name, "[::1]"))
        return NAME_LOOPBACK;

    const struct slice host = name_host(name);
    const bool is_ipv6 = memchr(host.data, ':', host.length) != NULL;
    const bool is_ipv4 = host.length > 0 && strspn(host.data, "0123456789.") >= host.length;
    return is_ipv6 || is_ipv4 ? NAME_ADDRESS : NAME_HOST;
}

struct slice name_host(const char *name) {
    const char *scheme = strstr(name, "://"), *user = strrchr(name, '@');
    if (user != NULL)
        name = user + 1;
    else if (scheme != NULL)
        name = scheme + strlen("://");

    const char *colon = strrchr(name, ':');
    const bool has_port = colon != NULL && *skip_digits(colon + 1) == '\0';
    return has_port ? slice_between(name, colon) : slice_of(name);
}

bool name_is_specific(const char *name) {
    return name[0] != '\0' && name[0] != ':' && name[0] != '/' &&
           !text_starts_with(name, "0.0.0.0") && !text_starts_with(name, "[::]");
}

bool name_is_variant(const char *a, const char *b) {
    size_t same = 0;
    while (a[same] != '\0' && a[same] == b[same])
        same++;

    const char *random = memrchr(a, '_', same);
    if (random != NULL && name_kind_of(random + 1) == NAME_ID)
        return true;
    if (name_kind_of(a) == NAME_ID)
        return same >= ID_DIGITS_MIN &&
               (strchr(a, '-') != NULL || a[same] == '\0' || b[same] == '\0');
    return strchr(".:", a[same]) != NULL && strchr(".:", b[same]) != NULL;
}

bool name_differs_only_in_digits(const char *a, const char *b) {
    for (;; a++, b++) {
        a = skip_digits(a);
        b = skip_digits(b);
        if (*a != *b || *a == '\0')
            return *a == *b;
    }
}
