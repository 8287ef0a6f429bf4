/* The picture of who led when. */
#pragma once

#include "logs/report/wording.h"
#include "report/document.h"

/* Draws the leads and the incidents into an empty timeline, and adds that.  It adds
 * nothing if there is neither a lead nor an incident. */
void chart_add(struct document *out, const struct wording *words, struct timeline *timeline);
