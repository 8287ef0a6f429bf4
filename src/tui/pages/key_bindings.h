/* Key bindings shared between pages. */
#pragma once

#include "tui/widgets/key.h"

/* Bindings for every full-screen page.  A key appears once for each label that it can have in the
 * footer. */
extern const struct key_binding key_bindings_full[];
/* Bindings for every page, including overlays.  During text input, only the non-character keys
 * apply. */
extern const struct key_binding key_bindings_global[];
