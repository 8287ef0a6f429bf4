/* Renders a timeline as a Markdown code block. */
#pragma once

#include <stdio.h>

#include "report/timeline.h"

/* Writes the block, with its legend and the labels of its marks. */
void plot_text_write_block(FILE *out, struct timeline_window window);
