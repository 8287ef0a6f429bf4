/* Key bindings shared between pages. */
#pragma once

#include "tui/widgets/key.h"

/* Bindings for every full page.  A key has one row per footer label. */
extern const struct key_binding key_bindings_full[];
/* Bindings for every page.  In text input, only the non-character keys apply. */
extern const struct key_binding key_bindings_global[];
