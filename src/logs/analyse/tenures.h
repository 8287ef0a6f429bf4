/* Who led, and until when it could act. */
#pragma once

#include "logs/analyse/analyzer.h"

void tenures_find(struct analyzer *analyzer);
