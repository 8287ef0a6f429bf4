/* The page of `:help`, which explains words, commands and statements. */
#pragma once

#include <stdbool.h>

#include "tui/model/dashboard.h"

/* Opens it with only the lines that contain `search`.  Returns true. */
bool glossary_open(struct dashboard *d, const char *search);
