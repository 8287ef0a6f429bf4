/* A timeline as a figure of an HTML page.  Its colours are in src/report/report.css. */
#pragma once

#include <stdio.h>

#include "report/timeline.h"

/* Writes the patterns that the figures are filled with.  A page needs them once. */
void plot_svg_patterns(FILE *out);
/* Writes a figure with its legend.  It has a wide and a narrow picture, of which the style sheet
 * shows one, so that the text in it keeps its size on a phone. */
void plot_svg_figure(FILE *out, struct timeline_window window);
