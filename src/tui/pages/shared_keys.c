/* The tables of the keys that pages share.  A row has the key's label, its function, its word in
 * the footer and its help; `rank` orders the footer, and the IF_ value says when the key is
 * offered.
 *
 * A key has one row for each word that the footer may call it.  A string after the help lists
 * more keys that do the same.  KEY_ACTS: it changes the cluster, and is refused where that is
 * not allowed.  KEY_REPLAYS: a link may press it.  KEY_WRITES: it may write a file.  KEY_PINNED:
 * it stays in the narrowest footer.  KEY_TERMINAL and KEY_BROWSER: it exists only there. */
#include "tui/pages/shared_keys.h"

#include "tui/keys/key_faults.h"
#include "tui/keys/key_navigation.h"
#include "tui/keys/key_playlist.h"
#include "tui/keys/key_time.h"
#include "tui/keys/press.h"
#include "tui/keys/suspend.h"
#include "tui/model/dashboard.h"
#include "tui/model/past.h"
#include "tui/model/worlds.h"
#include "tui/pages/menu_branches.h"
#include "tui/pages/menu_library.h"
#include "tui/pages/menu_worlds.h"
#include "tui/pages/save.h"
#include "tui/widgets/key.h"

/* Switches the second world, a cluster beside the first for comparison, on or off; or opens the
 * menu of worlds if there is none to switch on. */
static void toggle_worlds(struct dashboard *d) {
    if (!worlds_toggle(d))
        menu_worlds(d);
}

const struct key shared_keys_full[] = {
    /* what repairs the cluster or lets time go on comes even before a page's own keys */
    { "h", key_heal, "heal", "restore all links", .rank = -1, KEY_ACTS, IF_CUT },
    { "r", key_revive, "revive", "restart the selected node from stable storage", .rank = -1,
      KEY_ACTS, IF_NODE_DOWN },
    { "s", key_kill_or_stall, "wake", .rank = -1, KEY_ACTS, IF_NODE_STALLED },
    { "d", key_toggle_disk, "free disk", .rank = -1, KEY_ACTS, IF_DISK_HANGS },
    { "Space", key_pause, "resume", .rank = -1, KEY_REPLAYS, IF_CAN_RESUME },
    { "Space", key_pause, "play", .rank = -1, .when = IF_PAST_HELD },
    { "Space", key_pause, "hold", .rank = -1, .when = IF_PAST_PLAYING },
    { ".", key_step, "one hop", .rank = -1, KEY_REPLAYS, IF_CAN_STEP },
    { ",", key_jump, "back", .rank = -1, KEY_REPLAYS, IF_PAST },
    { ".", key_step, "on", "one event forward; with the clock stopped: let one hop's time pass",
      .rank = -1, .when = IF_PAST },
    { "n", past_leave, "now", "back to the present; in a recording: to its end", .rank = -1,
      KEY_REPLAYS, IF_PAST },

    { "K", key_end_leader, "kill leader", "kill the leader", .rank = 1, KEY_ACTS, IF_LEADER },
    { "i", key_isolate, "isolate", "cut the selected node off from all others, or reconnect it",
      .rank = 2, KEY_ACTS },
    { "o", key_page, "log", .rank = 2, .when = IF_SYSTEM },
    { ",", key_jump, "back", "step back in time by one event", .rank = 2, .when = IF_PRESENT },
    { "L", menu_library, "library", "lessons and failures, each on a fresh ring", "P", .rank = 3,
      .when = IF_PRESENT },
    { "Space", key_pause, "pause", "stop the clock, or let it run; in the past: play or hold it",
      .rank = 4, .when = IF_CAN_PAUSE },
    { "k", key_kill_or_stall, "kill", "kill the selected node: its thread ends", .rank = 4,
      KEY_ACTS, IF_NODE_RUNS },
    { "s", key_kill_or_stall, "stall", "freeze the selected node, or wake it", .rank = 4, KEY_ACTS,
      IF_NODE_RUNS },
    { "d", key_toggle_disk, "hang disk",
      "make the selected node's disk hang, or free it (programs, real systems)", .rank = 4,
      KEY_ACTS, IF_DISK_WORKS },
    { "R", key_end_leader, "hand over",
      "make the leader resign: another takes over at once, without a timeout", .rank = 5, KEY_ACTS,
      IF_CAN_RESIGN },
    { "z", key_undo, "undo", "undo the last fault", .rank = 5, KEY_ACTS },
    { "Left <", key_jump, "last mark",
      "back to the last mark of the timeline: a leader, a fault, a violation", .rank = 6,
      KEY_REPLAYS, IF_PAST },
    { "Right >", key_jump, "next mark", "forward to its next mark", .rank = 6, KEY_REPLAYS,
      IF_PAST },
    { "w", save_by_key, "save", "save what was done so far as a scenario (:save NAME)", .rank = 6,
      KEY_TERMINAL | KEY_WRITES, IF_PRESENT },
    { "w", save_by_key, "link", "copy a link to this very moment (:save NAME downloads a scenario)",
      .rank = 6, KEY_BROWSER | KEY_WRITES, IF_PRESENT },
    { "W", toggle_worlds, "two worlds",
      "a second world with the same faults (at first: no quorum), or back to one", .rank = 6,
      KEY_REPLAYS, IF_BUILTIN },
    { "V", menu_worlds, .help = "choose the second world: another quorum, algorithm or system",
      .rank = 6 },
    { "A", menu_elections,
      .help = "the same ring with another algorithm: the gallery's, or the built-in one", .rank = 6,
      .when = IF_PRESENT },
    { "B", menu_branches, "branches", "the branches of the run", .rank = 6, .when = IF_CAN_BRANCH },
    { "+", key_speed, .help = "faster, up to 10 times", .rank = 7, KEY_REPLAYS },
    { "-", key_speed, .help = "slower, down to a hundredth", "_", .rank = 7, KEY_REPLAYS },
    { "=", key_speed, .help = "automatic speed: slow while a leader is elected", .rank = 7,
      KEY_REPLAYS },
    { "1-9 0", key_select, .help = "select a node (0: the tenth); so does a click", .rank = 7 },
    { "Tab S-Tab", key_select, .help = "select the next or the previous node", .rank = 7 },
    { "Enter", key_read_on, .help = "lesson: continue", .rank = 8 },
    { "PgDn", press_continue, .help = "lesson: continue, as Enter does; for a presenter's clicker",
      .rank = 8 },
    { "PgUp", key_act_again, .help = "restart this act or lesson; at its start: the one before it",
      .rank = 8 },
    { "[", key_playlist, .help = "the previous act or lesson", .rank = 8 },
    { "]", key_playlist, .help = "the next act or lesson", .rank = 8 },
    { "Home", key_playlist, .help = "the first act or lesson", .rank = 8 },
    { "N", key_notes, .help = "show or hide the speaker's notes", .rank = 8 },
    { 0 },
};

const struct key shared_keys_logs[] = {
    { "Space", key_pause, "play", "play or pause; long quiet periods are skipped", .rank = -1,
      .when = IF_PAST_HELD },
    { "Space", key_pause, "hold", .rank = -1, .when = IF_PAST_PLAYING },
    { ",", key_jump, "back", "step back in time by one event", .rank = -1 },
    { ".", key_step, "on", "one event forward", .rank = -1, .when = IF_PAST },
    { "n", past_leave, "now", .rank = -1, .when = IF_PAST_OF_LIVE },
    { "y", key_page, "line", "the line of the log that an event comes from", .rank = 2 },
    { "t", key_page, "time", "space-time diagram: one row an event, votes as arrows", .rank = 3 },
    { "b", key_page, "members", "what each member says, and how its clock differs", .rank = 3 },
    { "Space", key_pause, "pause", .rank = 4, .when = IF_PRESENT },
    { "e", key_page, "events", "every event, one per line; those of the picked moment first",
      .rank = 5 },
    { "Left <", key_jump, "last mark",
      "back to the last mark of the timeline: a leader, a fault, a violation", .rank = 6,
      .when = IF_PAST },
    { "Right >", key_jump, "next mark", "forward to its next mark", .rank = 6, .when = IF_PAST },
    { "n", past_leave, "end", "to the end of the logs", .rank = 6, .when = IF_RECORDING },
    { ":", key_page, .help = "theme, speed, save-screen and other dashboard commands", .rank = 7 },
    { "+", key_speed, .help = "faster, up to 10 times", .rank = 7 },
    { "-", key_speed, .help = "slower, down to a hundredth", "_", .rank = 7 },
    { "=", key_speed, .help = "play at the speed of real time again", .rank = 7 },
    { "1-9 0", key_select, .help = "select a member (0: the tenth); so does a click", .rank = 7 },
    { "Tab S-Tab", key_select, .help = "select the next or the previous member", .rank = 7 },
    { 0 },
};

const struct key shared_keys_global[] = {
    { "S", save_screen_by_key, .help = "write what is on the screen as a new .svg picture",
      .rank = 8, KEY_WRITES },
    { "click",
      .help = "select the node, pick the message, press the key, go to the time under the mouse",
      .rank = 8 },
    { "Esc", key_close, "close", "one step back: close or cancel, return to now, leave a lesson",
      "^G", .rank = 9, KEY_PINNED },
    { "?", key_page, "help", "this help (also F1)", "F1", .rank = 9, KEY_PINNED },
    { "q", key_quit, "quit", "quit, from anywhere but text (there F10, or :q)", .rank = 9,
      KEY_PINNED | KEY_TERMINAL },
    { "F10", key_quit, .flags = KEY_TERMINAL },
    { "^L", key_redraw, .help = "redraw the whole screen", "Resize", .rank = 9 },
    { "^Z", suspend_by_key, .help = "suspend the program; fg comes back", .rank = 9, KEY_TERMINAL },
    { 0 },
};
