/* The formats of `export` that show one screen of the dashboard: text, ansi and svg. */
#pragma once

#include <stdbool.h>

#include "commands/option_row.h"
#include "commands/options.h"

/* The options that choose the screen. */
extern const struct option_row export_screen_options[];

/* Was a screen asked for, by --format or by an option that only screens have? */
bool export_screen_is_asked(const struct options *options);

/* Prints the screen for one moment of the trace or logs.  Returns the exit code. */
int export_screen(const struct options *options);
