/* The `:help` page, a glossary of terms, commands and statements. */
#pragma once

#include "tui/model/dashboard.h"

/* Opens the glossary, filtered by `search`.  Always returns true, so that it can serve as a prompt
 * command. */
bool glossary_open(struct dashboard *d, const char *search);
