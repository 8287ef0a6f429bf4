/* Log files: their pages, and the keys that replace those for faults and time. */
#include "tui/logs/logs.h"

const struct page *const logs_pages[] = {
    &logs_main_page, &logs_lanes_page, &logs_members_page, &why_page, &events_page,
    &prompt_page,    &help_page,       &search_page,       NULL,
};

const struct key logs_keys[] = {
    { "Space", key_pause, "play", "play or hold; long quiet is skipped", .rank = -1,
      .when = IF_PAST_HELD },
    { "Space", key_pause, "hold", .rank = -1, .when = IF_PAST_PLAYING },
    { ",", key_jump, "back", "step back in time by one event", .rank = -1 },
    { ".", key_step, "on", "one event forward", .rank = -1, .when = IF_PAST },
    { "n", key_now, "now", .rank = -1, .when = IF_PAST_OF_LIVE },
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
    { "n", key_now, "end", "to the end of the logs", .rank = 6, .when = IF_RECORDING },
    { ":", key_page, .help = "theme, speed, save-screen and other words of the dashboard",
      .rank = 7 },
    { "+", key_speed, .help = "faster, up to 10 times", .rank = 7 },
    { "-", key_speed, .help = "slower, down to a hundredth", "_", .rank = 7 },
    { "=", key_speed, .help = "play at the speed of real time again", .rank = 7 },
    { "1-9 0", key_select, .help = "select a member (0: the tenth); so does a click", .rank = 7 },
    { "Tab S-Tab", key_select, .help = "select the next or the previous member", .rank = 7 },
    { 0 },
};
