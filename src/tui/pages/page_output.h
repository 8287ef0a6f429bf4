/* The page that shows a node's stderr or log. */
#pragma once

#include <stdint.h>

#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/widgets/sheet.h"

/* Returns the last line that `node` wrote to stderr, or "".  Returns "" for nodes with log files,
 * whose lines are too long for a node's panel and rarely concern its role. */
const char *output_last_line(const struct dashboard *d, uint8_t node);
/* Fills `sheet` with the end of the file at `path`, above a row that shows `status`.  Returns false
 * if the file is empty or unreadable. */
bool output_add_tail(struct sheet *sheet, const char *path, enum style style, const char *status);
