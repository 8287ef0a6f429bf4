/* What pages show only of a service.  Call these only if subject_info[].reports_work. */
#pragma once

#include <stdint.h>

#include "base/text.h"
#include "trace/state.h"
#include "tui/draw/cells.h"
#include "tui/draw/look.h"
#include "tui/draw/strip.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/pages/scene.h"

/* Returns how a node looks: as its status does, unless it is a running node of the store. */
struct look service_look(const struct state *state, uint8_t node, int64_t now_us);
/* Returns the word after a node's name in its panel, which for the store always says "store". */
const char *service_heading(const struct state *state, uint8_t node, int64_t now_us);

/* Adds the lines of the headline, each with a newline, and returns the style of the first. */
enum style service_describe_headline(const struct scene *self, struct text *out);
/* Adds to the status line who works, how the store is, and whether work or belief is shown. */
void service_add_status(const struct dashboard *d, struct strip *strip);

/* Draws what a node does into the inside of its panel, as far as there are rows.  Returns how many
 * it has used. */
int service_draw_lines(const struct scene *self, uint8_t node, struct rect rect);
/* Draws on the bottom edge of a panel how often the copy has been started again, if at all. */
void service_draw_restarts(const struct scene *self, uint8_t node, struct rect outer);
/* Draws a node in a list: a copy's bar, or the name of the store. */
void service_draw_row(const struct scene *self, uint8_t node, struct rect rect);
/* Draws a bar of work for each copy, under a legend if `rect` has a row for it. */
void service_draw_bars(const struct scene *self, struct rect rect);
