/* The text of a lesson below the page. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"
#include "core/scenario/runner.h"
#include "tui/draw/cells.h"
#include "tui/draw/layout.h"
#include "tui/model/dashboard.h"

/* The display's button that stands for Enter while a lesson is shown. */
#define LESSON_CONTINUE "continue"

/* Appends the text of a page as one line.  A touch screen gets it without asides on keys. */
void lesson_pane_add_text(const struct runner_page *page, struct text *out);
/* Appends the label of the button that does what the page asks for. */
void lesson_pane_name_button(const struct dashboard *d, const struct runner_page *page,
                             struct text *out);
/* Returns whether a lesson's page describes the screen, so that it needs no other hint. */
bool lesson_pane_explains(const struct dashboard *d);
/* Rows for the lesson's page, the same for all of up to three lines; 0: there is none. */
int lesson_pane_rows(const struct dashboard *d);
/* What the reader of a lesson should do.  True: return to it first (lesson_is_off_track()). */
bool lesson_pane_describe_prompt(const struct dashboard *d, const struct runner_page *page,
                                 struct text *out);
/* Draws the lesson's page and its request, if a lesson plays.  If the text does not fit, its last
 * row asks for a larger window instead. */
void lesson_pane_draw(struct dashboard *d, const struct layout *layout, struct cells *cells);
