/* Puts the result of a check into words. */
#pragma once

#include "harness/program_model/model_check.h"
#include "campaign/results.h"

/* Replaces the reason, remarks, story and facts of an entry. */
void check_words_fill(const struct check *check, struct results *results, struct entry *entry);

/* Adds to the notes what the model leaves out, beside what its bounds say. */
void check_words_note_gaps(const struct check *check, struct results *results);
