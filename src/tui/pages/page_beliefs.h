/* What the page of beliefs offers to others. */
#pragma once

#include <stdint.h>

/* On the page of beliefs, the cursor is on the link from the selected node to this one. */
extern uint8_t beliefs_cursor;
