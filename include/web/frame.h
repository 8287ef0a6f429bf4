/* web/frame.h - a screen as JSON, for assets/web/screen.js. */
#ifndef WEB_FRAME_H
#define WEB_FRAME_H

#include <stdio.h>

#include "tui/dashboard.h"

/* {"rows":24,"cols":80,"lines":[[[TEXT,STYLE,REVERSE],...],...],"looks":[[INK,PAPER,ATTRIBUTES],...]}
 */
void frame_write(const struct dashboard *d, FILE *out);

#endif
