/* Takes what has happened into the model, and brings all that depends on it up to date. */
#pragma once

#include <stdbool.h>

struct dashboard;

/* Takes what has happened, as much as one turn of the loop allows. */
void ingest_events(struct dashboard *d);
/* Lets the second world follow the first; call it before each frame.  False: it has not caught up
 * yet. */
bool ingest_comparison(struct dashboard *d);
