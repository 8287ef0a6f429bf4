/* Explains commands and settings to a reader who does not know ringleader.  The help of the
 * options says what one may give; these words say what was the case in one run. */
#pragma once

#include "base/text.h"
#include "report/run_record.h"
#include "scenario/setting.h"
#include "trace/command.h"
#include "trace/header.h"
#include "view/story.h"

/* Adds a command as a scenario has it, with `all` in place of the names of all nodes. */
void caption_name_command(const struct command *command, const struct trace_header *header,
                          struct text *out);
/* Returns what a report adds to the sentence of a step, which is short for the screen; or "". */
const char *caption_step(const struct story_step *step);

/* Adds a sentence about what a command did. */
void caption_command(const struct command *command, const struct record_scene *scene,
                     const struct trace_header *header, struct text *out);

/* Returns what a setting meant for this run, or NULL if it does not matter to its result. */
const char *caption_setting(enum setting setting, const struct trace_header *header);
