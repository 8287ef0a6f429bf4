/* tui/remember.h - the file with what a person has chosen: $XDG_CONFIG_HOME/ringleader/config.
 *
 * Only `:remember` writes it, and only a dashboard reads it that a person plays: what scripts and
 * CI see must not depend on who runs them.  Its language is that of tui/choices.h; comments and
 * lines that begin with another word stay in it.
 */
#ifndef TUI_REMEMBER_H
#define TUI_REMEMBER_H

#include "tui/choices.h"
#include "tui/dashboard.h"

/* How a dashboard is to begin.
 *   wrong  the first mistake, "FILE:LINE:COLUMN: ..."; "": there is none.  All the rest is read. */
void remembered(struct choices *out, char wrong[ANSWER_BYTES]);

/* Remember what is chosen now, or (nothing) forget all of it.  The answer says where.  False: `why`
 * says why not, and the file is as it was. */
bool remember(struct dashboard *d, bool nothing, char why[ANSWER_BYTES]);

/* ---- which built-in scenarios were played to their last page
 *
 * Their names, a line each, in $XDG_STATE_HOME/ringleader/done or the file of --progress; other
 * lines stay.  With --keys there is no file but that of --progress.  One that cannot be read or
 * written is left alone: what is done is then known until the program ends. */

/* Reads it; before any of the others. */
void remembered_done(const struct options *options);
bool is_done(const struct builtin *scenario);
void remember_done(const struct builtin *scenario);
/* Nothing is done.  The answer says so, or why the file stays as it is. */
void forget_done(struct dashboard *d);

#endif
