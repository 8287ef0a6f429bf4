/* Key bindings shared between pages. */
#include "tui/pages/key_bindings.h"

#include "tui/keys/key_faults.h"
#include "tui/keys/key_kill_revive.h"
#include "tui/keys/key_navigation.h"
#include "tui/keys/key_time.h"
#include "tui/keys/suspend.h"
#include "tui/model/course.h"
#include "tui/model/dashboard.h"
#include "tui/model/playback.h"
#include "tui/model/compare_mode.h"
#include "tui/pages/menu_faults.h"
#include "tui/pages/menu_examples.h"
#include "tui/pages/save_to_file.h"
#include "tui/widgets/key.h"

static void toggle_comparison(struct dashboard *d) {
    if (!compare_mode_toggle(d))
        menu_open_comparison(d);
}

const struct key_binding key_bindings_full[] = {
    /* Keys that repair the cluster or resume time rank before a page's own keys. */
    { "h", key_heal, "heal", "heal the network", .rank = -1, KEY_CHANGES_CLUSTER, IF_CUT },
    { "s", key_kill_or_pause, "resume", .rank = -1, KEY_CHANGES_CLUSTER, IF_NODE_PAUSED },
    { "Space", key_pause, "start clock", .rank = -1, .footer_condition = IF_CAN_RESUME },
    { "Space", key_pause, "play", .rank = -1, .footer_condition = IF_PAST_STOPPED },
    { "Space", key_pause, "stop", .rank = -1, .footer_condition = IF_PAST_PLAYING },
    { ".", key_step, "one hop", .rank = -1, .footer_condition = IF_CAN_STEP },
    { ",", key_jump, "back", "step back in time", .rank = -1, .footer_condition = IF_PAST },
    { ".", key_step, "forward", "step forward", .rank = -1, .footer_condition = IF_PAST },
    { "n", playback_go_to_present, "now", "go to the present", .rank = -1,
      .footer_condition = IF_PAST },

    { "K", key_kill_leader, "kill leader", "kill the leader", .rank = 1, KEY_CHANGES_CLUSTER,
      IF_LEADER },
    { "k", key_kill_or_pause, "kill", "kill the selected node", .rank = 1,
      KEY_CHANGES_CLUSTER | KEY_ESSENTIAL | KEY_NAMES_NODE, IF_NODE_RUNS },
    { "r", key_revive, "revive", "revive a node", .rank = 1,
      KEY_CHANGES_CLUSTER | KEY_ESSENTIAL | KEY_PINNED, IF_ANY_DOWN },
    { "i", key_isolate, "isolate", "isolate the node, or undo", .rank = 3, KEY_CHANGES_CLUSTER },
    { "f", fault_menu_open, "more faults", "list more faults", .rank = 2, KEY_CHANGES_CLUSTER },
    { "o", key_toggle_page, "log", .rank = 2, .footer_condition = IF_LOGS },
    { ",", key_jump, "back", .rank = 5, .footer_condition = IF_PRESENT },
    { "L", menu_open_examples, "examples", "lessons and scenarios", "P", .rank = 3,
      .footer_condition = IF_PRESENT, .availability = IF_CAN_RESTART },
    { "Space", key_pause, "stop clock", "stop or start the clock", .rank = 4,
      .footer_condition = IF_CAN_PAUSE },
    { "s", key_kill_or_pause, "pause", "pause or resume the node", .rank = 4, KEY_CHANGES_CLUSTER,
      IF_NODE_RUNS },
    { "z", key_undo, "undo", "undo the last fault", .rank = 5, KEY_CHANGES_CLUSTER },
    { "< >", key_jump, "marks", "jump along the timeline", .rank = 6, .footer_condition = IF_PAST },
    { "w", save_scenario_by_key, "save", "save the run as a scenario", .rank = 6, KEY_WRITES_FILE,
      IF_PRESENT },
    { "W", toggle_comparison, "two clusters", "show/hide a second cluster", .rank = 6,
      .footer_condition = IF_BUILTIN, .availability = IF_CAN_COMPARE },
    { "+ - =", key_change_speed, .help = "faster, slower, automatic", .aliases = "_", .rank = 7,
      .availability = IF_CAN_SET_SPEED },
    { "1-9 0", key_select, .help = "select a node by number", .rank = 7 },
    { "arrows", key_select, .help = "select a node", .aliases = "Left Right Up Down Tab S-Tab",
      .rank = 7 },
    { "C", course_begin, .help = "begin the course", .rank = 8, .availability = IF_CAN_RESTART },
    { "Enter", course_handle_unclaimed_enter_key, .rank = 8 },
    { "y", key_toggle_page, "why?", "show a real node's log", .rank = 2,
      .availability = IF_POLLED },
    {},
};

const struct key_binding key_bindings_global[] = {
    { "E", save_report_by_key, .help = "export a report", .rank = 8, KEY_WRITES_FILE },
    { "Esc", key_close, "close", "close (also q)", "^G", .rank = 9, KEY_PINNED },
    { "?", key_toggle_page, "help", "show this help", .aliases = "F1", .rank = 9, KEY_PINNED },
    { "q", key_close, .rank = 9 },
    { "F10", key_quit, .flags = KEY_NEEDS_SHELL },
    { "^L", key_redraw, .aliases = "Resize", .rank = 9 },
    { "^Z", suspend_handle_key, .rank = 9, KEY_NEEDS_SHELL },
    {},
};
