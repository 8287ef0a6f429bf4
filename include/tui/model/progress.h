/* Progress: $XDG_STATE_HOME/ringleader/done, or the file of --set progress.
 *
 * It lists the built-in scenarios that were played to their last page; other lines are kept.  With
 * --keys only --set progress is used.  If the file is unusable, progress lasts until the program
 * ends.
 */
#pragma once

#include <stdbool.h>

#include "runtime/io/builtin.h"
#include "tui/tui_options.h"

struct dashboard;

/* Finds and reads the file.  Call it before the other functions.  A script of keys uses no file
 * unless --set progress names one, because what it sees must not depend on who runs it. */
void progress_read(const struct tui_options *options);
/* Was this scenario played to its last page? */
bool progress_has(const struct builtin *scenario);
/* The index in `builtins` of the first lesson that is not done; -1: all are. */
int progress_next_lesson(void);
/* The name of that lesson.  If all are done, the course starts over with the first. */
const char *progress_lesson_to_begin(void);
/* Notes the scenario as done.  A failure to write the file is not reported. */
void progress_add(const struct builtin *scenario);
/* Forgets all progress, and removes the scenarios' names from the file; other lines stay. */
void progress_reset(struct dashboard *d);
