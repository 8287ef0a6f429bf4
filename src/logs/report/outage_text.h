/* An analysis in words. */
#pragma once

#include <stdbool.h>

#include "logs/analyse/findings.h"

enum { STORY_LINES_MAX = 10 };

/* Receives a report line by line, without line breaks; foreign text is made visible. */
struct line_sink {
    void (*put)(struct line_sink *self, const char *line);
};

/* The story of the outage, in at most STORY_LINES_MAX lines unless `all` tenures are wanted. */
void outage_text_story(const struct analysis *analysis, bool all, struct line_sink *to);

/* What these logs cannot tell, which other log would, and how much was read. */
void outage_text_limits(const struct analysis *analysis, struct line_sink *to);
