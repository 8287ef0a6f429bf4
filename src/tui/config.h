/* What the dashboard keeps between sessions: the user's config file, which is only read, and which
 * lessons are done. */
#ifndef TUI_CONFIG_H
#define TUI_CONFIG_H

#include "tui/dashboard.h"

/* ---- $XDG_CONFIG_HOME/ringleader/config ----
 *
 * Its lines are `theme NAME` and `speed X`, as at the prompt.  Scripts of keys never read it: what
 * they see must not depend on who runs them. */

struct choices {
    enum theme theme;
    uint32_t speed_permille; /* of the cluster's clock; 0: automatic */
};

/* Applies one line, given without its line break.  False: *out is unchanged, and *error says why.
 */
bool config_parse(const char *line, size_t length, struct choices *out,
                  struct statement_error *error);
/* Reads every valid line.  `wrong` gets the first mistake as "FILE:LINE:COLUMN: ...", or "". */
void config_read(struct choices *out, char wrong[ANSWER_BYTES]);

/* ---- $XDG_STATE_HOME/ringleader/done, or the file of --progress ----
 *
 * It lists the built-in scenarios that were played to their last page; other lines are kept.  With
 * --keys only --progress is used.  If the file is unusable, progress lasts until the program ends.
 */

/* Call it before the others. */
void progress_read(const struct options *options);
bool progress_has(const struct builtin *scenario);
void progress_add(const struct builtin *scenario);
/* Forgets all progress, and says so in the answer. */
void progress_forget(struct dashboard *d);

#endif
