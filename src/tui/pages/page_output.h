/* What the nodes' programs have written. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/widgets/sheet.h"

/* The last line that the node's program wrote to stderr; "" if there is none.  That of a log is
 * left out: it is too long for a panel, and rarely about its role. */
const char *output_last_line(const struct dashboard *d, uint8_t node);
/* Fills a sheet with the end of a file, above a row of status.  Returns false if the file is
 * empty or cannot be read. */
bool output_add_tail(struct sheet *sheet, const char *path, enum style style, const char *status);
