/* Who led, and until when it could act. */
#pragma once

#include "logs/analyse/analyzer.h"

/* Adds all tenures, oldest first, and the absences of leaders.  The entries must be in order of
 * time.  May narrow an assumed election timeout, and set analyzer->no_memory. */
void tenures_find(struct analyzer *analyzer);
