/* The headline in the middle of the ring: who leads, or why nobody does. */
#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>

#include "base/node.h"
#include "base/text.h"
#include "trace/state.h"
#include "tui/draw/style.h"
#include "tui/pages/scene.h"

#pragma once

/* Who leads.  *lingers: several do, but only because an old leader has not heard of the new one. */
struct node_set headline_leaders(const struct state *state, int64_t now_us, bool *lingers);
/* Adds the lines of the headline, each with a newline.  Returns the style of the first. */
enum style headline_describe(const struct scene *self, struct text *out);
