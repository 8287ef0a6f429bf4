/* What the page that answers "why?" shares with that of logs. */
#pragma once

#include "tui/model/dashboard.h"
#include "tui/widgets/sheet.h"
#include "why/why.h"

/* Adds an answer below a heading, which may be NULL. */
void why_add_to_sheet(const struct dashboard *d, struct sheet *sheet, const char *heading,
                      const struct why *why);
