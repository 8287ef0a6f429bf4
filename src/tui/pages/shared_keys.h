/* The tables of the keys that pages share. */
#pragma once

#include "tui/widgets/key.h"

/* On every full page.  A key has one row for each word that the footer may call it. */
extern const struct key full_keys[];
/* On every full page when log files are shown. */
extern const struct key logs_keys[];
/* On every page; where text is typed, only those that are no characters. */
extern const struct key global_keys[];
