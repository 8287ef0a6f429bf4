/* What a subject adds to the dashboard.
 *
 * It hands over lines, words and marks, and the dashboard lays them out and draws them.  Where a
 * function gets a view and now_us, they are the moment on the screen, which may be in the past. */
#pragma once

#include <stdbool.h>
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

/* The phrases that a subject can replace: symbol, usual words */
#define PHRASES(X)                                                                                 \
    X(LEADER, "leader")                                                                            \
    X(ELECTION, "election")                                                                        \
    X(BECOMES_LEADER, NULL) /* after the name of a node; NULL: as in a trace */                    \
    X(NO_LEADER_TO_KILL, "there is no leader to kill")                                             \
    X(NONE_ELECTED, "no leader was elected")                                                       \
    X(NONE_ELECTABLE, "no leader can be elected any more")                                         \
    X(PARTITION, "partition the network")                                                          \
    X(PARTITION_NEXT, "partition the next leader from the majority?")                              \
    X(OTHER_CLUSTER, "another...")                                                                 \
    X(OTHER_CLUSTER_HELP, "Type a program's command, or settings: python3 node.py, lease 4s")

enum tui_phrase {
#define X(symbol, words) PHRASE_##symbol,
    PHRASES(X)
#undef X
    PHRASE_COUNT
};

/* How a node appears on every page. */
struct node_appearance {
    enum node_status status;
    struct appearance appearance;
    bool is_leaderless;   /* it runs, but neither leads nor has a working leader */
    const char *role;     /* a word for it; NULL: the usual one */
    const char *log_name; /* what its output is called; NULL: it is only its stderr */
};

/* How a run is named.  The pointers point into its header. */
struct run_title {
    const char *product;         /* the software under test, or "" */
    char name[STRIP_TEXT_BYTES]; /* the product as the title bar has it, or "" */
    struct short_text size;      /* "": the number of nodes */
    const char *command;         /* what `name` has not told of the nodes' command */
    const char *verdict_name;    /* in the verdict after the dashboard is left, or "" */
};

/* The nodes that keys aim at. */
struct key_targets {
    uint8_t leader;           /* K kills it; may be NODE_NONE */
    struct node_set minority; /* p cuts them off */
    bool can_elect_leader;    /* without a repair, so that these keys may wait for one */
};

/* What a run that is saved as a scenario needs besides its faults. */
struct saved_run {
    int64_t overlap_us;  /* a limit that its split brain exceeded; 0: it had none */
    bool expects_leader; /* at its end */
};

/* A word of the `:` line, "WORD NODE TEXT", that starts a job and shows its output in a sheet. */
struct node_job {
    const char *word, *syntax, *help;
    const char *usage; /* the answer to a line that lacks the node or the text */
    /* Returns the job, or NULL and why in *info. */
    void *(*start)(uint8_t node, const char *text, struct err_info *info);
    /* Returns its exit status, or -1 while it runs. */
    int (*poll)(void *job);
    /* Adds the path of the file that has its output. */
    void (*add_path)(const void *job, struct text *out);
    /* Ends it if it still runs, and frees it. */
    void (*close)(void *job);
};

struct subject_tui {
    /* ---- what is shown ---- */

    /* Adds lines to a node's panel, above the usual ones:
     * panel_add(panel, STYLE_PLAIN, "hello"). */
    void (*add_panel_lines)(struct panel *panel);
    /* Adds lines, each with a newline, above the usual headline in the middle of the ring.  Returns
     * the style of the first. */
    enum style (*add_headline)(const struct view *view, int64_t now_us, struct text *out);
    /* Adds items to the status line, after the usual ones.  Who leads has the weight 20. */
    void (*add_status)(const struct view *view, int64_t now_us, struct strip *strip);
    /* The usual lines and items, and all else about terms, votes and claims to lead, are left out.
     */
    bool hides_election;

    /* These change *out, which comes filled in as usual.  The title bar has `cols` columns. */
    void (*describe_node)(const struct state *state, uint8_t node, int64_t now_us,
                          struct node_appearance *out);
    void (*describe_title)(const struct trace_header *header, int cols, struct run_title *out);
    void (*describe_bars)(const struct view *view, struct bars *out);

    const struct glyph *glyphs;        /* one for each row of subject_trace.events */
    const char *phrases[PHRASE_COUNT]; /* NULL: the usual words */
    const struct builtin *help; /* sections that replace those of assets/dashboard-help.txt */

    /* ---- what keys do ---- */

    /* Chooses the nodes for K and p, where those do not follow from the roles. */
    struct key_targets (*choose_targets)(const struct state *state, int64_t now_us,
                                         uint8_t selected);
    /* Adds to the menu of f what the table of faults cannot know.  NULL: its own commands. */
    void (*offer_faults)(const struct fault_menu *menu);
    /* Sets *out to the command with which z undoes one of its own faults.  False: there is none. */
    bool (*undo)(const struct command *fault, struct command *out);
    /* Fills in *out, which is zeroed, for w.  `state` is that at the end of the run. */
    void (*describe_saved)(const struct state *state, struct saved_run *out);
    /* Completes a header that has only the subject with all that a run of it can have.  L plays a
     * scenario on the subject if it suits that header. */
    void (*assume_setup)(struct trace_header *header);

    const struct node_job *job;
};

/* Returns this part of a subject, or an empty one. */
static inline const struct subject_tui *subject_tui_of(const struct subject *subject) {
    static const struct subject_tui empty;
    return subject->tui != NULL ? subject->tui : &empty;
}

/* These return what the subject says, or else what is usual. */
const char *subject_phrase(const struct subject *subject, enum tui_phrase phrase);
struct node_appearance subject_node_appearance(const struct state *state, uint8_t node,
                                               int64_t now_us);
struct run_title subject_title(const struct trace_header *header, int cols);
struct glyph subject_glyph(const struct subject *subject, const struct event *event);
