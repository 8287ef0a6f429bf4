/* The tables of the keys that pages share.
 *
 * A key has one row for each word that the footer may call it. */
#include "tui/pages/shared_keys.h"

#include "tui/keys/key_faults.h"
#include "tui/keys/key_navigation.h"
#include "tui/keys/key_time.h"
#include "tui/keys/suspend.h"
#include "tui/model/course.h"
#include "tui/model/dashboard.h"
#include "tui/model/past.h"
#include "tui/model/worlds.h"
#include "tui/pages/menu_faults.h"
#include "tui/pages/menu_library.h"
#include "tui/pages/menu_worlds.h"
#include "tui/pages/save.h"
#include "tui/pages/save_report.h"
#include "tui/widgets/key.h"

/* Switches the second world, a cluster beside the first for comparison, on or off; or opens the
 * menu of worlds if there is none to switch on. */
static void toggle_worlds(struct dashboard *d) {
    if (!worlds_toggle(d))
        menu_worlds(d);
}

const struct key shared_keys_full[] = {
    /* what repairs the cluster or lets time go on comes even before a page's own keys */
    { "h", key_heal, "heal", "heal the network: end every partition and restore every link",
      .rank = -1, KEY_ACTS, IF_CUT },
    { "r", key_revive, "revive",
      "revive the selected node if it is down, or else the one that went down last", .rank = -1,
      KEY_ACTS | KEY_PINNED, IF_ANY_DOWN },
    { "s", key_kill_or_stall, "resume", .rank = -1, KEY_ACTS, IF_NODE_STALLED },
    { "Space", key_pause, "start clock", .rank = -1, .when = IF_CAN_RESUME },
    { "Space", key_pause, "play", .rank = -1, .when = IF_PAST_HELD },
    { "Space", key_pause, "stop", .rank = -1, .when = IF_PAST_PLAYING },
    { ".", key_step, "one hop", .rank = -1, .when = IF_CAN_STEP },
    { ",", key_jump, "back", .rank = -1, .when = IF_PAST },
    { ".", key_step, "forward",
      "step forward by one event; if the clock is stopped, let the time of one hop pass",
      .rank = -1, .when = IF_PAST },
    { "n", past_leave, "now", "return to the present, or go to the end of a recording", .rank = -1,
      .when = IF_PAST },

    { "K", key_kill_leader, "kill leader",
      "kill the leader; during an election, wait for the next one and kill it", .rank = 1, KEY_ACTS,
      IF_LEADER },
    { "i", key_isolate, "isolate", "isolate the selected node from all others, or reconnect it",
      .rank = 3, KEY_ACTS },
    { "f", menu_faults, "more faults", "list more faults for the selected node", .rank = 2,
      KEY_ACTS },
    { "o", key_page, "log", .rank = 2, .when = IF_SYSTEM },
    { ",", key_jump, "back", "step back in time by one event", .rank = 2, .when = IF_PRESENT },
    { "L", menu_library, "library", "open the library of lessons and failure scenarios", "P",
      .rank = 3, .when = IF_PRESENT },
    { "Space", key_pause, "stop clock",
      "stop or start the clock; in the past, start or stop the playback", .rank = 4,
      .when = IF_CAN_PAUSE },
    { "k", key_kill_or_stall, "kill", "kill the selected node", .rank = 4, KEY_ACTS, IF_NODE_RUNS },
    { "s", key_kill_or_stall, "pause", "pause the selected node, or resume it", .rank = 4, KEY_ACTS,
      IF_NODE_RUNS },
    { "z", key_undo, "undo", "undo the last fault", .rank = 5, KEY_ACTS },
    { "<", key_jump, "last mark",
      "go to the previous mark on the timeline: a new leader, a fault or a violation", .rank = 6,
      .when = IF_PAST },
    { ">", key_jump, "next mark", "go to the next mark on the timeline", .rank = 6,
      .when = IF_PAST },
    { "w", save_by_key, "save", "save the session as a scenario that repeats it (also :save NAME)",
      .rank = 6, KEY_WRITES, IF_PRESENT },
    { "W", toggle_worlds, "two clusters",
      "show or hide a second cluster that gets the same faults (at first one without a quorum)",
      .rank = 6, .when = IF_BUILTIN },
    { "+", key_speed, .help = "run faster, up to 10 times real time", .rank = 7 },
    { "-", key_speed, .help = "run slower, down to a hundredth of real time", "_", .rank = 7 },
    { "=", key_speed, .help = "set the speed automatically: slow during an election", .rank = 7 },
    { "1-9 0", key_select, .help = "select a node (0 is the tenth); a click does the same",
      .rank = 7 },
    { "arrows", key_select, .help = "select the next or the previous node",
      .also = "Left Right Up Down Tab S-Tab", .rank = 7 },
    { "C", course_begin, .help = "begin the course, at the first lesson that is not done",
      .rank = 8 },
    { "Enter", course_continue, .help = "continue the lesson", .rank = 8 },
    { 0 },
};

const struct key shared_keys_global[] = {
    { "E", save_report_by_key,
      .help = "export a report with a timeline, as new .html and .md files", .rank = 8,
      KEY_TERMINAL | KEY_WRITES },
    { "click", .help = "select the node, message, key or time that is under the mouse", .rank = 8 },
    { "Esc", key_close, "close", "close or cancel, return to the present, or leave a lesson", "^G",
      .rank = 9, KEY_PINNED },
    { "?", key_page, "help", "this help (also F1)", "F1", .rank = 9, KEY_PINNED },
    { "q", key_close, .rank = 9 },
    { "F10", key_quit, .flags = KEY_TERMINAL },
    { "^L", key_redraw, .help = "redraw the whole screen", "Resize", .rank = 9 },
    { "^Z", suspend_by_key, .help = "suspend the program; fg continues it", .rank = 9,
      KEY_TERMINAL },
    { 0 },
};
