/* The headline in the middle of the ring: the current leader, or the reason why there is none. */
#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/state.h"
#include "tui/draw/style.h"
#include "tui/pages/scene.h"

#pragma once

/* Appends the headline's lines, each with a newline.  Returns the style of the first line. */
enum style headline_describe(const struct scene *self, struct text *out);
