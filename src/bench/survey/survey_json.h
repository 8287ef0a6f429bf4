/* The entry of a measured fault in the JSON of `survey`. */
#pragma once

#include "bench/survey/survey.h"
#include "bench/survey/survey_line.h"

/* Fills line->json, as the last part of the line.  `worst` is one of its `count` runs. */
void survey_json_of_line(struct survey_line *line, const struct survey *survey,
                         const struct survey_row *worst, const struct survey_row runs[], int count);
