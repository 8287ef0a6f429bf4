/* commands/export.h - a recorded run as pictures that other programs draw.
 *
 * Both write to stdout and return the exit code; a trace that was cut short is exported as far as
 * it goes.  Every text of a trace may be a stranger's, and is escaped by the rules of the format.
 */
#ifndef COMMANDS_EXPORT_H
#define COMMANDS_EXPORT_H

#include "run.h"

/* The stretch of cluster time that was asked for, both ends included. */
struct export_window {
    int64_t from_us, to_us; /* 0 and TIME_NEVER where nothing was said */
    bool given;
};

/* recording_take(), and what --from and --to are there.  On failure nothing is left open. */
enum err export_open(struct recording *recording, const struct options *options,
                     struct export_window *window, struct err_info *info);

/* A Mermaid sequence diagram, as GitHub draws it in an issue: of the window, else of the last
 * incident in which somebody was elected, or of the first in which something failed.  What is
 * routine is left out.  Of logs: of the window, else of all. */
int export_mermaid(const struct options *options);

/* Chrome's Trace Event Format, which Perfetto opens: the whole trace, or the window.  Written while
 * it is read. */
int export_perfetto(const struct options *options);

/* The window begins after the last event.  EXIT_USAGE. */
int export_refuse_late(const struct trace_header *header, int64_t last_us);

/* The message that is under way with this number; NULL: none is. */
const struct state_flight *export_flight(const struct state *state, uint64_t id);

#endif
