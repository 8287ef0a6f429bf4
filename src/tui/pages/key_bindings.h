/* The tables of the keys that pages share. */
#pragma once

#include "tui/widgets/key.h"

/* On every full page.  A key has one row for each word that the footer may call it. */
extern const struct key key_bindings_full[];
/* On every page; where text is typed, only those that are no characters. */
extern const struct key key_bindings_global[];
