/* tui/view/recorder.h - what was done to the ring so far and what came of it, for saving it as a
 * scenario.
 *
 * A fold of events: it holds what a scenario did as well as what the person did, at their cluster
 * times and with `leader` resolved to names, and what the story told of it, as expectations.
 */
#ifndef TUI_VIEW_RECORDER_H
#define TUI_VIEW_RECORDER_H

#include <stdio.h>

#include "trace.h"

enum { RECORDED_MAX = 2000 };

struct recorded {
    int64_t t_us;
    bool expects; /* `text`, an expectation that was met or not at t_us; else `command` */
    bool met;
    bool seen; /* `text` is what the story told, within some time of the line before */
    struct command command;
    char text[120];
};

/* Some 900 kB: keep it static. */
struct recorder {
    int count;
    bool cut;        /* more happened than it holds */
    uint64_t events; /* whose beats it has */
    uint32_t broken; /* bit i: enum property i, ever */
    uint32_t digest; /* of what happened when and to whom: another run has another */
    struct recorded row[RECORDED_MAX];
};

/* The digest with one more value in it. */
uint32_t recorder_stir(uint32_t digest, int64_t value);

/* after: the view that has the event already, and maybe what it broke. */
void recorder_event(struct recorder *self, const struct event *event, const struct view *after);

/* What takes back the last fault that is still in force at now_us: commands in order, at most
 * RECORDER_REPAIRS_MAX.  Only repairs: it never breaks again what a later fault had mended.
 *   fault  receives its row, -1 when there is none
 * Returns how many commands. */
enum { RECORDER_REPAIRS_MAX = NODES_MAX * NODES_MAX };
int recorder_repair(const struct recorder *self, const struct state *state, int64_t now_us,
                    int *fault, struct command out[RECORDER_REPAIRS_MAX]);

/* Write the scenario: header, each command at its time, what came of it and what was expected
 * meanwhile (as a comment if it was not met, or is left to chance), and as the last line what must
 * come of it: agreement of the nodes that can have it, or that nobody leads.
 *   state  the ring after all that */
void recorder_write(const struct recorder *self, const struct state *state,
                    const struct trace_header *header, const char *name, FILE *out);

#endif
