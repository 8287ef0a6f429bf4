/* Tracks finished lessons in $XDG_STATE_HOME/ringleader/done, or the file of --set progress.
 *
 * The file lists the built-in scenarios that reached their last page; other lines are preserved.
 * If the file is unusable, progress is kept in memory only.
 */
#pragma once

#include "runtime/io/builtin.h"
#include "tui/model/limits.h"
#include "tui/tui_options.h"

struct dashboard;

/* Finds and reads the file.  Call it before the other functions.  With scripted key presses
 * (--keys), the default file is ignored, so that the output is the same for every user.  Sets
 * `warning` if its path is too long, or if it is not UTF-8. */
void progress_read(const struct tui_options *options, char warning[STATUS_MESSAGE_BYTES]);
bool progress_is_finished(const struct builtin *scenario);
/* Returns the index in `builtins` of the first unfinished lesson, or -1. */
int progress_next_lesson(void);
/* Returns the name of the first unfinished lesson, or of the first lesson if all are finished. */
const char *progress_lesson_to_begin(void);
/* Records the scenario as finished.  Write errors are ignored. */
void progress_mark_finished(const struct builtin *scenario);
/* Clears all progress and removes the scenario names from the file. */
void progress_reset(struct dashboard *d);
