/* The pane at the bottom of the screen that shows the current page of a lesson. */
#pragma once

#include "core/base/text.h"
#include "core/scenario/runner_page.h"
#include "tui/draw/cells.h"
#include "tui/draw/layout.h"
#include "tui/model/dashboard.h"

/* Appends a page's text as one line.  On a touch screen, omits the hints about keys. */
void lesson_pane_append_text(const struct runner_page *page, struct text *out);
/* Appends the label of the button that performs the page's requested action. */
void lesson_pane_append_button_label(const struct dashboard *d, const struct runner_page *page,
                                     struct text *out);
/* Returns true if a lesson page describes the screen, so that no other hint is needed. */
bool lesson_pane_replaces_hints(const struct dashboard *d);
/* Returns the pane's height in rows, or 0 if there is no lesson.  All pages of up to three lines
 * get the same height. */
int lesson_pane_rows(const struct dashboard *d);
/* Appends what the user should do next.  Returns lesson_is_off_track(). */
bool lesson_pane_describe_prompt(const struct dashboard *d, const struct runner_page *page,
                                 struct text *out);
/* Draws the lesson's page and prompt, if a lesson is running.  If the text does not fit, the last
 * row asks for a larger window. */
void lesson_pane_draw(struct dashboard *d, const struct layout *layout, struct cells *cells);
