/* The `:help` page, a glossary of terms, commands and statements. */
#pragma once

#include <stdbool.h>

#include "tui/model/dashboard.h"

/* Opens the glossary, filtered by `search`.  Always returns true. */
bool glossary_open(struct dashboard *d, const char *search);
