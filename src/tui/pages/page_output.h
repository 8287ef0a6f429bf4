/* The page that shows a node's stderr or log. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/widgets/sheet.h"

/* Returns the last line that the node wrote to stderr, or "".  Log lines are not returned, because
 * they are too long for a panel and rarely about the role. */
const char *output_last_line(const struct dashboard *d, uint8_t node);
/* Fills a sheet with the tail of a file, above a status row.  Returns false if the file is empty or
 * unreadable. */
bool output_add_tail(struct sheet *sheet, const char *path, enum style style, const char *status);
