/* What pages show only of a real system. */
#pragma once

#include <stdint.h>
#include <sys/stat.h>

#include "base/text.h"
#include "trace/header.h"
#include "trace/state.h"
#include "tui/draw/cells.h"
#include "tui/draw/strip.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/pages/scene.h"

/* Adds the lines of the headline, each with a newline, and returns the style of the first.  That no
 * write is acknowledged comes before who leads. */
enum style system_describe_headline(const struct scene *self, struct text *out);
/* Draws, below one of two clusters, how many writes were acknowledged and how many are lost. */
void system_draw_costs(const struct scene *self, struct rect rect);
/* Draws one node's writes as a bar, in a list of nodes. */
void system_draw_row(const struct scene *self, uint8_t node, struct rect rect);
/* Draws a bar of writes for each node, under a legend if `rect` has a row for it. */
void system_draw_writes(const struct scene *self, struct rect rect);

/* Adds the system's name to the title, as an item of this weight; nothing if it is no real
 * system. */
void system_add_name(const struct dashboard *d, int weight, enum style style, struct strip *strip);
/* What the title still has to show of the nodes' command: all of it, unless it begins with the
 * name of a built-in system, which system_add_name() has shown.  It points into the header. */
const char *system_options(const struct trace_header *header);
/* Adds the counts of writes to the status line, and for how long none was acknowledged. */
void system_add_writes(const struct dashboard *d, struct strip *strip);
/* Adds the verdict of a run without violations: "at risk" while several lead.  It never says
 * "safe", as lost writes show up late. */
void system_add_verdict(const struct state *state, int64_t now_us, struct strip *strip);
/* The time of the diagram's last row that keeps the election of the newest leader in view. */
int64_t system_election_us(const struct dashboard *d, int rows, int64_t row_us);
