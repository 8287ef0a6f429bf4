/* tui/keys.h - every key of the dashboard, in one table.
 *
 * A row names the function that the key calls.  The footer, the `?` help, `ringleader list keys`
 * and the README come from this table, too.
 */
#ifndef TUI_KEYS_H
#define TUI_KEYS_H

#include <stdbool.h>

#include "tui/terminal/term.h"

/* Pages, and what lies on top of one: symbol, title of its keys in the help. */
#define PAGES(X)                                                                                   \
    X(MAIN, "Keys")                                                                                \
    X(SPACE_TIME, "On the page of space and time")                                                 \
    X(BELIEFS, "On the page who believes what")                                                    \
    X(WHY, "In why?") /* from here on: on top of a page */                                         \
    X(EVENTS, "In the list of events")                                                             \
    X(OUTPUT, "In what a program has written")                                                     \
    X(MENU, "In a menu")                                                                           \
    X(PARTITION, "While you divide the ring into groups")                                          \
    X(CUT, "While you cut a link")                                                                 \
    X(PROMPT, "While you type")                                                                    \
    X(FILTER, "While you type a filter")                                                           \
    X(CONFIRM, "When asked")                                                                       \
    X(HELP, "In this help")                                                                        \
    X(SEARCH, "While you search")

enum page {
#define X(symbol, title) PAGE_##symbol,
    PAGES(X)
#undef X
    PAGE_COUNT
};

/* Sets of pages. */
enum {
#define X(symbol, title) IN_##symbol = 1 << PAGE_##symbol,
    PAGES(X)
#undef X
        IN_ALL = (1 << PAGE_COUNT) - 1,
    IN_PAGES = IN_MAIN | IN_SPACE_TIME | IN_BELIEFS,
    IN_NODES = IN_PAGES | IN_PARTITION | IN_CUT,
    IN_LINES = IN_PROMPT | IN_FILTER | IN_SEARCH,
    IN_DIALOGS = IN_PARTITION | IN_CUT | IN_CONFIRM | IN_LINES,
    IN_SHEETS = IN_WHY | IN_EVENTS | IN_OUTPUT | IN_MENU | IN_HELP,
};

/* Function; pages; label; codes; word of the footer ("": not there); when it is useful there;
 * whether it acts on the ring; what it does, for the help ("": told by another row).
 *
 * The most useful come first, in the footer as in the help.  The first row that has the code and
 * the page is meant. */
#define KEYS(X)                                                                                    \
    /* what mends the ring, and what goes on, before all else */                                   \
    X(key_heal, IN_PAGES, "h", ('h'), "heal", a_link_is_cut, true, "restore all links")            \
    X(key_revive, IN_PAGES, "r", ('r'), "revive", it_is_down, true,                                \
      "restart the selected node from stable storage")                                             \
    X(key_stall, IN_PAGES, "s", ('s'), "wake", it_is_stalled, true, "")                            \
    X(key_disk, IN_PAGES, "d", ('d'), "free disk", its_disk_hangs, true, "")                       \
    X(key_pause, IN_PAGES, "Space", (' '), "resume", the_clock_stands, true, "")                   \
    X(key_pause, IN_PAGES, "Space", (' '), "play", the_past_stands, false, "")                     \
    X(key_pause, IN_PAGES, "Space", (' '), "hold", the_past_plays, false, "")                      \
    X(key_step, IN_PAGES, ".", ('.'), "one hop", it_can_step, true, "")                            \
    X(key_back, IN_PAGES, ",", (','), "back", in_the_past, false, "")                              \
    X(key_step, IN_PAGES, ".", ('.'), "on", in_the_past, false,                                    \
      "one event forward; with the clock stopped: let one hop's time pass")                        \
    X(key_now, IN_PAGES, "n", ('n'), "now", in_the_past, false,                                    \
      "back to the present; of a recording: to its end")                                           \
    /* the pages' own */                                                                           \
    X(key_beat_go, IN_MAIN, "Enter", (CODE_ENTER), "go there", a_moment_is_picked, false, "")      \
    X(key_read_on, IN_MAIN, "Enter", (CODE_ENTER), "begins the next", acts_wait, false, "")        \
    X(key_event_pick, IN_SPACE_TIME, "Up Down", (CODE_UP, CODE_DOWN), "pick", always, false,       \
      "the event before or after, on the selected node's line")                                    \
    X(key_event_go, IN_SPACE_TIME, "Enter", (CODE_ENTER), "go there", an_event_is_picked, false,   \
      "look at the ring as it was at the picked event")                                            \
    X(key_stretch_zoom, IN_SPACE_TIME, "Z X", ('Z', 'X', 'x'), "zoom", always, false,              \
      "less time on the screen, or more")                                                          \
    X(key_stretch_scroll, IN_SPACE_TIME, "PgUp PgDn",                                              \
      (CODE_PAGE_UP, CODE_PAGE_DOWN, CODE_WHEEL_UP, CODE_WHEEL_DOWN, CODE_HOME), "scroll", always, \
      false, "earlier, later; Home: the beginning of the run")                                     \
    X(key_stretch_follow, IN_SPACE_TIME, "End", (CODE_END), "follow", always, false,               \
      "follow what happens; pick nothing")                                                         \
    X(key_stretch_acks, IN_SPACE_TIME, "a", ('a'), "routine", it_is_a_system, false, "")           \
    X(key_stretch_acks, IN_SPACE_TIME, "a", ('a'), "acks", it_is_no_system, false,                 \
      "show or hide the acknowledgements of hops, or routine packets")                             \
    X(key_link_move, IN_BELIEFS, "arrows", (CODE_UP, CODE_DOWN, CODE_LEFT, CODE_RIGHT), "link",    \
      always, false, "move over the links, from row to column")                                    \
    X(key_link, IN_BELIEFS, "Enter", (CODE_ENTER), "cut/restore", always, true,                    \
      "cut or restore the link, this way only")                                                    \
    X(key_why_go, IN_WHY, "Enter", (CODE_ENTER), "go there", always, false,                        \
      "look at the ring as it was then")                                                           \
    X(key_why_event, IN_WHY, "Left Right", (CODE_LEFT, CODE_RIGHT, ',', '.'), "earlier, later",    \
      always, false, "what happened to the node before and after; , and . with each message")      \
    X(key_why_node, IN_WHY, "Tab 1-9", (CODE_TAB, DIGITS, CODE_BACKTAB), "node", always, false,    \
      "ask about another node")                                                                    \
    X(key_help_section, IN_HELP, "Left Right", (CODE_LEFT, CODE_RIGHT, CODE_BACKTAB, CODE_TAB),    \
      "more", always, false, "the previous or next section")                                       \
    X(key_scroll, IN_WHY | IN_OUTPUT | IN_HELP, "Up Down",                                         \
      (CODE_UP, CODE_DOWN, CODE_PAGE_UP, CODE_PAGE_DOWN, CODE_HOME, CODE_END, ' ', 'k', 'j',       \
       CODE_WHEEL_UP, CODE_WHEEL_DOWN),                                                            \
      "scroll", always, false, "scroll (also PgUp, PgDn, Home, End)")                              \
    X(key_help_search, IN_HELP, "/", ('/'), "search", always, false,                               \
      "show only lines that contain a text")                                                       \
    X(key_menu_choose, IN_MENU, "Enter", (CODE_ENTER, ' '), "choose", always, false,               \
      "choose the row under the cursor")                                                           \
    X(key_menu_move, IN_MENU, "Up Down",                                                           \
      (CODE_UP, CODE_DOWN, CODE_TAB, CODE_BACKTAB, CODE_PAGE_UP, CODE_PAGE_DOWN, CODE_HOME,        \
       CODE_END, 'k', 'j', CODE_WHEEL_UP, CODE_WHEEL_DOWN),                                        \
      "move", always, false, "from row to row")                                                    \
    X(key_menu_move, IN_SEARCH, "Up Down", (CODE_UP, CODE_DOWN), "move", menu_is_searched, false,  \
      "")                                                                                          \
    X(key_menu_search, IN_MENU, "/", ('/'), "search", it_has_a_search, false,                      \
      "library: show only rows that contain a text")                                               \
    X(key_apply, IN_PARTITION | IN_CUT, "Enter", (CODE_ENTER), "do it", always, true, "do it")     \
    X(key_group, IN_PARTITION, "1-9", (DIGITS), "to group", always, true,                          \
      "put the selected node into this group")                                                     \
    X(key_group_next, IN_PARTITION, "Space", (' ', LETTERS), "next group", always, true,           \
      "put it into the next group; a-j: node A to J")                                              \
    X(key_cut_direction, IN_CUT, "Space", (' '), "direction", always, true,                        \
      "both ways, or one of them")                                                                 \
    X(key_cut_other, IN_CUT, "Tab a-j",                                                            \
      (CODE_TAB, LETTERS, DIGITS, CODE_BACKTAB, CODE_UP, CODE_DOWN, CODE_LEFT, CODE_RIGHT),        \
      "other end", always, true, "choose the other end of the link")                               \
    X(key_yes, IN_CONFIRM, "y", ('y', 'Y'), "yes, do it", always, true, "do it")                   \
    X(key_accept, IN_LINES, "Enter", (CODE_ENTER), "do it", always, false,                         \
      "run the line; a filter stays in force")                                                     \
    X(key_complete, IN_PROMPT, "Tab", (CODE_TAB), "complete", always, false, "complete the word")  \
    X(key_history, IN_PROMPT, "Up Down", (CODE_UP, CODE_DOWN, CONTROL('P'), CONTROL('N')),         \
      "history", always, false, "earlier and later statements")                                    \
    X(key_edit, IN_LINES, "Left Right",                                                            \
      (CODE_LEFT, CODE_RIGHT, CODE_HOME, CODE_END, CONTROL('B'), CONTROL('F'), CONTROL('A'),       \
       CONTROL('E')),                                                                              \
      "", always, false, "move in the line (also Home, End, ^A, ^E)")                              \
    X(key_edit, IN_LINES, "Backspace",                                                             \
      (CODE_BACKSPACE, CODE_DELETE, CONTROL('H'), CONTROL('D'), CONTROL('W'), CONTROL('U')), "",   \
      always, false, "delete a character (also Delete); ^W a word, ^U the line")                   \
    /* every page */                                                                               \
    X(key_kill_leader, IN_PAGES, "K", ('K'), "kill leader", somebody_leads, true,                  \
      "kill the leader")                                                                           \
    X(key_partition, IN_PAGES, "p", ('p'), "partition", in_the_present, true,                      \
      "divide the ring into groups that cannot reach one another")                                 \
    X(key_isolate, IN_PAGES, "i", ('i'), "isolate", in_the_present, true,                          \
      "cut the selected node off from all others, or reconnect it")                                \
    X(key_output, IN_PAGES, "o", ('o'), "log", it_is_a_system, false, "")                          \
    X(key_back, IN_PAGES, ",", (','), "back", in_the_present, false,                               \
      "step back in time by one event")                                                            \
    X(key_why, IN_PAGES, "y", ('y'), "why?", always, false,                                        \
      "why did this happen, and why does this node not lead?")                                     \
    X(key_library, IN_PAGES, "L", ('L', 'P'), "library", in_the_present, false,                    \
      "lessons and failures, each on a fresh ring")                                                \
    X(key_space_time, IN_PAGES, "t", ('t'), "time", always, false,                                 \
      "space-time diagram: messages as lines, leases as bars")                                     \
    X(key_beliefs, IN_PAGES, "b", ('b'), "beliefs", always, false,                                 \
      "who believes what, and who reaches whom")                                                   \
    X(key_pause, IN_PAGES, "Space", (' '), "pause", the_clock_runs, true,                          \
      "stop the clock, or let it run; in the past: play or hold it")                               \
    X(key_kill, IN_PAGES, "k", ('k'), "kill", it_runs, true,                                       \
      "kill the selected node: its thread ends")                                                   \
    X(key_stall, IN_PAGES, "s", ('s'), "stall", it_runs, true,                                     \
      "freeze the selected node where it stands, or wake it")                                      \
    X(key_disk, IN_PAGES, "d", ('d'), "hang disk", its_disk_works, true,                           \
      "make the selected node's disk hang, or free it (programs, real systems)")                   \
    X(key_cut, IN_PAGES, "c", ('c'), "cut", in_the_present, true,                                  \
      "cut or restore one link, both ways or one way")                                             \
    X(key_hand_over, IN_PAGES, "R", ('R'), "hand over", it_can_resign, true,                       \
      "make the leader resign: another takes over at once, without a timeout")                     \
    X(key_undo, IN_PAGES, "z", ('z'), "undo", in_the_present, true, "undo the last fault")         \
    X(key_prompt, IN_PAGES, ":", (':'), "statement", in_the_present, false,                        \
      "type any statement of the scenario language")                                               \
    X(key_previous, IN_SPACE_TIME | IN_PARTITION, "Left", (CODE_LEFT, CODE_UP), "", always, false, \
      "")                                                                                          \
    X(key_next, IN_SPACE_TIME | IN_PARTITION, "Right", (CODE_RIGHT, CODE_DOWN), "", always, false, \
      "")                                                                                          \
    X(key_mark_before, IN_PAGES, "Left <", ('<', CODE_LEFT), "last mark", in_the_past, false,      \
      "back to the last mark of the timeline: a leader, a fault, a violation")                     \
    X(key_mark_after, IN_PAGES, "Right >", ('>', CODE_RIGHT), "next mark", in_the_past, false,     \
      "forward to its next mark")                                                                  \
    X(key_save, IN_PAGES, "w", ('w'), "save", in_the_present, false,                               \
      "save what was done so far as a scenario (:save NAME)")                                      \
    X(key_worlds, IN_PAGES, "W", ('W'), "two worlds", a_quorum_counts, false,                      \
      "a second world with the same faults (at first: no quorum), or back to one")                 \
    X(key_worlds_choose, IN_PAGES, "V", ('V'), "", always, false,                                  \
      "choose the second world: another quorum, algorithm or system")                              \
    X(key_elections, IN_PAGES, "A", ('A'), "", in_the_present, false,                              \
      "the same ring with another algorithm: the gallery's, or the built-in one")                  \
    X(key_branches, IN_PAGES, "B", ('B'), "branches", it_can_branch, false,                        \
      "the branches of the run")                                                                   \
    X(key_events, IN_PAGES, "e", ('e'), "events", always, false,                                   \
      "every event, one per line; those of the picked moment first")                               \
    X(key_output, IN_PAGES, "o", ('o'), "output", it_has_stderr, false,                            \
      "what the selected node's program has written to its stderr")                                \
    X(key_filter, IN_EVENTS, "/", ('/'), "filter", always, false,                                  \
      "show only lines that contain a text")                                                       \
    X(key_line, IN_EVENTS, "y", ('y'), "log line", always, false, "")                              \
    X(key_faster, IN_PAGES, "+", ('+'), "", always, true, "faster, up to 10 times")                \
    X(key_slower, IN_PAGES, "-", ('-', '_'), "", always, true, "slower, down to a hundredth")      \
    X(key_automatic, IN_PAGES, "=", ('='), "", always, true,                                       \
      "automatic speed: slow while a leader is elected")                                           \
    X(key_select, IN_PAGES | IN_OUTPUT, "1-9 0", (DIGITS), "", always, false,                      \
      "select a node (0: the tenth); so does a click")                                             \
    X(key_beat, IN_MAIN, "Up Down", (CODE_UP, CODE_DOWN), "story", always, false,                  \
      "pick a moment of the story; Enter goes there, e lists its events")                          \
    X(key_next, IN_NODES | IN_OUTPUT, "Tab", (CODE_TAB), "", always, false,                        \
      "select the next node")                                                                      \
    X(key_previous, IN_NODES | IN_OUTPUT, "S-Tab", (CODE_BACKTAB), "", always, false,              \
      "select the previous node")                                                                  \
    X(key_log_scroll, IN_EVENTS, "Up Down",                                                        \
      (CODE_UP, CODE_DOWN, CODE_PAGE_UP, CODE_PAGE_DOWN, CODE_WHEEL_UP, CODE_WHEEL_DOWN,           \
       CODE_HOME, CODE_END, ' ', 'k', 'j'),                                                        \
      "scroll", always, false, "scroll (also PgUp, PgDn, Home, End)")                              \
    X(key_picture, IN_PAGES | IN_SHEETS | IN_PARTITION | IN_CUT, "S", ('S'), "", always, false,    \
      "write what is on the screen as a new .svg picture")                                         \
    X(key_click, IN_ALL, "click", (CODE_MOUSE), "", always, false,                                 \
      "select the node, pick the message, press the key, go to the time under the mouse")          \
    X(key_read_on, IN_PAGES, "Enter", (CODE_ENTER), "", always, false, "lesson: continue")         \
    X(key_continue, IN_MAIN | IN_BELIEFS, "PgDn", (CODE_PAGE_DOWN), "", always, false,             \
      "lesson: continue, as Enter does; for a presenter's clicker")                                \
    X(key_act_again, IN_MAIN | IN_BELIEFS, "PgUp", (CODE_PAGE_UP), "", always, false,              \
      "this act or lesson from its beginning; there: the one before it")                           \
    X(key_act_before, IN_PAGES, "[", ('['), "", always, false, "the previous act or lesson")       \
    X(key_act_next, IN_PAGES, "]", (']'), "", always, false, "the next act or lesson")             \
    X(key_act_first, IN_MAIN | IN_BELIEFS, "Home", (CODE_HOME), "", always, false,                 \
      "the first act or lesson")                                                                   \
    X(key_notes, IN_PAGES, "N", ('N'), "", always, false, "show or hide the speaker's notes")      \
    X(key_leave, IN_DIALOGS, "Esc", (CODE_ESC, CONTROL('G')), "cancel", always, false,             \
      "one step back, and nothing changes")                                                        \
    X(key_leave, IN_CONFIRM, "n", ('n'), "no", always, false,                                      \
      "do not do it; so does any other key")                                                       \
    X(key_leave, IN_SPACE_TIME | IN_BELIEFS | IN_SHEETS, "Esc", (CODE_ESC, CONTROL('G')), "close", \
      always, false, "one step back: close it")                                                    \
    X(key_leave, IN_MAIN, "Esc", (CODE_ESC, CONTROL('G')), "", always, false,                      \
      "one step back: to now, out of the story, out of a lesson")                                  \
    X(key_leave, IN_OUTPUT, "o", ('o'), "", always, false, "")                                     \
    X(key_leave, IN_WHY, "y", ('y'), "", always, false, "")                                        \
    X(key_help, IN_PAGES | IN_WHY | IN_MENU | IN_PARTITION | IN_CUT, "?", ('?', CODE_F1), "help",  \
      always, false, "this help (also F1)")                                                        \
    X(key_leave, IN_HELP, "?", ('?', CODE_F1, CODE_ENTER), "", always, false, "")                  \
    X(key_quit, IN_ALL & ~IN_LINES, "q", ('q'), "quit", always, false,                             \
      "quit, from anywhere but text (there F10, or :q)")                                           \
    X(key_quit, IN_ALL, "F10", (CODE_F10), "", always, false, "")                                  \
    X(key_redraw, IN_ALL, "^L", (CONTROL('L'), CODE_RESIZE), "", always, false,                    \
      "redraw the whole screen")                                                                   \
    X(key_suspend, IN_ALL, "^Z", (CONTROL('Z')), "", always, false,                                \
      "suspend the program; fg comes back")

struct dashboard;
typedef void key_function(struct dashboard *d, int code);

#define X(function, where, label, codes, word, useful, acts, help) key_function function;
KEYS(X) /* a key's function is declared here and nowhere else */
#undef X

struct key_row {
    key_function *function;
    unsigned where;   /* IN_* */
    char label[12];   /* of the key, for people; follows it when it moves (tui/moved.h) */
    const int *codes; /* enum code or characters; ends with CODE_NONE */
    const char *word; /* for the footer */
    bool (*useful)(const struct dashboard *d);
    bool acts; /* on the ring: refused with --readonly */
    const char *help;
};

#endif
