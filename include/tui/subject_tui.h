/* The hooks through which a subject (a kind of system under test) customizes the dashboard.
 *
 * The subject supplies text and symbols, and the dashboard lays them out.  The parameters `view`
 * and now_us refer to the displayed time, which may be in the past.
 */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/view.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "runtime/io/builtin.h"
#include "tui/draw/appearance.h"
#include "tui/draw/strip.h"
#include "tui/draw/style.h"
#include "tui/pages/bars.h"
#include "tui/pages/menu_faults.h"
#include "tui/pages/panel_lines.h"

/* Phrases that a subject can override: symbol, default text. */
#define PHRASES(X)                                                                                 \
    X(LEADER, "leader")                                                                            \
    X(ELECTION, "election")                                                                        \
    /* Follows a node's name in the event list; NULL uses the trace's text. */                     \
    X(BECOMES_LEADER, NULL)                                                                        \
    X(NO_LEADER_TO_KILL, "there is no leader to kill")                                             \
    X(NONE_ELECTED, "no leader was elected")                                                       \
    X(NONE_ELECTABLE, "no leader can be elected any more")                                         \
    X(PARTITION, "partition the network")                                                          \
    X(PARTITION_NEXT, "partition the next leader from the majority?")                              \
    X(OTHER_CLUSTER, "another...")                                                                 \
    X(OTHER_CLUSTER_HELP, "Type a program's command, or settings: python3 node.py, lease 4s")

enum tui_phrase {
#define X(symbol, text) PHRASE_##symbol,
    PHRASES(X)
#undef X
    PHRASE_COUNT
};

/* How a node appears on every page. */
struct node_appearance {
    enum node_status status;
    struct appearance appearance;
    bool is_leaderless;   /* running, but is not a leader and cannot reach a working one */
    const char *role;     /* role name, or NULL for the default */
    const char *log_name; /* name of the node's log, or NULL if it only has stderr */
};

/* The names under which a run is shown.  The pointers point into the run's trace_header. */
struct run_title {
    const char *product;         /* the software under test, or "" */
    char name[STRIP_TEXT_BYTES]; /* the product as shown in the title bar, or "" */
    struct short_text size_text; /* the cluster size; if "", the number of nodes is shown */
    const char *command;         /* the part of the node command that `name` does not cover */
    const char *verdict_name;    /* name in the final verdict, or "" */
};

/* The nodes that the fault keys target. */
struct key_targets {
    uint8_t leader;           /* the node that the K key kills; may be NODE_NONE */
    struct node_set minority; /* the side that the p key partitions off */
    /* True if a leader can be elected without a repair.  K and p may then wait for a leader. */
    bool can_elect_leader;
};

/* Extra parameters for saving a run as a scenario. */
struct saved_run_params {
    /* If the run had a split brain, an overlap limit that it exceeded.  Otherwise 0. */
    int64_t overlap_us;
    bool expects_leader; /* expect a leader at the end */
};

/* A prompt command of the form "WORD NODE TEXT".  It starts a background process in a node, and the
 * dashboard shows the process's output. */
struct node_exec {
    const char *word, *syntax, *help;
    const char *usage; /* shown if the node or the text is missing */
    /* Returns the process, or NULL with an error in *info. */
    void *(*start)(uint8_t node, const char *text, struct err_info *info);
    /* Returns the process's exit status, or -1 while it runs. */
    int (*poll)(void *process);
    /* Appends the path of the process's output file. */
    void (*append_output_path)(const void *process, struct text *out);
    /* Stops the process if it is still running, and frees it. */
    void (*close)(void *process);
};

struct subject_tui {
    /* ---- display ---- */

    /* Adds lines to a node's panel, above the standard ones: panel_add_line(panel, STYLE_PLAIN,
     * "hello"). */
    void (*add_panel_lines)(struct panel *panel);
    /* Appends newline-terminated lines above the standard headline in the middle of the ring.
     * They must not repeat the status line.  Returns the style of the first line. */
    enum style (*append_headline)(const struct view *view, int64_t now_us, struct text *out);
    /* Adds items to the status line, after the standard ones.  For reference, the leader item has
     * priority 20.  Compare mode shows only the items from priority 17 on. */
    void (*add_status)(const struct view *view, int64_t now_us, struct strip *strip);
    /* If true, the dashboard omits its standard panel lines, headline and status items, and
     * everything else about terms, votes and leadership claims. */
    bool hides_election;

    /* These may modify *out, which holds the defaults.  `cols` is the width of the title bar. */
    void (*describe_node)(const struct state *state, uint8_t node, int64_t now_us,
                          struct node_appearance *out);
    void (*describe_title)(const struct trace_header *header, int cols, struct run_title *out);
    void (*describe_bars)(const struct view *view, struct bars *out);

    const struct glyph *glyphs;        /* one for each element of subject_trace.events */
    const char *phrases[PHRASE_COUNT]; /* NULL selects the default in PHRASES */
    const struct builtin *help; /* sections that replace those of assets/dashboard-help.txt */

    /* ---- keys ---- */

    /* Chooses the targets of the K and p keys.  If NULL, they follow from the nodes' roles. */
    struct key_targets (*choose_targets)(const struct state *state, int64_t now_us,
                                         uint8_t selected);
    /* Adds entries to the fault menu, in addition to the standard fault templates.  If NULL, the
     * subject's commands that take only a node are added. */
    void (*offer_faults)(const struct fault_menu *menu);
    /* Sets *out to the command that undoes a subject-specific fault (key z).  Returns false if
     * there is none. */
    bool (*invert_fault)(const struct command *fault, struct command *out);
    /* Fills in the zeroed *out when the run is saved (key w).  `state` is the final state. */
    void (*describe_saved_run)(const struct state *state, struct saved_run_params *out);
    /* Given a header with only `subject` set, fills in the setup that supports the most features.
     * The examples menu keeps this subject for a scenario only if the scenario is valid for that
     * header. */
    void (*fill_most_capable_header)(struct trace_header *header);

    const struct node_exec *exec;
};

/* Returns the subject's dashboard hooks, or a zeroed struct if it has none. */
static inline const struct subject_tui *subject_tui_of(const struct subject *subject) {
    static const struct subject_tui empty;
    return subject->tui != NULL ? subject->tui : &empty;
}

/* These return the subject's override, or else the default. */
const char *subject_phrase(const struct subject *subject, enum tui_phrase phrase);
struct node_appearance subject_node_appearance(const struct state *state, uint8_t node,
                                               int64_t now_us);
struct run_title subject_title(const struct trace_header *header, int cols);
struct glyph subject_glyph(const struct subject *subject, const struct event *event);
