/* The names of the themes. */
#include "tui/themes.h"

#include <stddef.h>

const char *const theme_names[] = {
#define X(symbol, name) name,
    THEMES(X)
#undef X
    NULL
};
