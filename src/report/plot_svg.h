/* Renders a timeline as an SVG figure for the HTML report.  The colours are in
 * src/report/report.css. */
#pragma once

#include <stdio.h>

#include "report/timeline.h"

/* Writes the fill patterns of the figures.  Call once per page. */
void plot_svg_write_patterns(FILE *out);
/* Writes a figure with its legend.  The figure has a wide and a narrow version, of which the style
 * sheet shows one, so that its text stays readable on a phone. */
void plot_svg_write_figure(FILE *out, struct timeline_window window);
