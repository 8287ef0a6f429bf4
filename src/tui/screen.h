/* tui/screen.h - the whole screen: title, status, the open page, the timeline, the keys.
 *
 * Any size from 1x1 on; what does not fit gives way in steps (tui/draw/layout.h).
 */
#ifndef TUI_SCREEN_H
#define TUI_SCREEN_H

#include "tui/dashboard.h"

/* Into d->cells, at d->rows x d->cols.  With d->ascii every cell is in 0x20..0x7e. */
void screen_draw(struct dashboard *d);

#endif
