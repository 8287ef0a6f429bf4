/* Logs: which keys have a meaning there, and what they are called. */
#include "tui/logs/logs.h"
#include "tui/terminal/display.h"

/* NULL: as everywhere else.  A row of the table without a word, or without help, stays so. */
static const struct {
    key_function *key, *instead;
    const char *word, *help;
} changed[] = {
    { key_pause, NULL, NULL, "play or hold; long quiet is skipped" },
    { key_step, NULL, NULL, "one event forward" },
    { key_now, NULL, "end", "to the end of the logs" },
    { key_why, NULL, "line", "the line of the log that an event comes from" },
    { key_why_event, NULL, NULL, "the event before or after" },
    { key_space_time, NULL, NULL, "space-time diagram: one row an event, votes as arrows" },
    { key_beliefs, NULL, "members", "what each member says, and how its clock differs" },
    { key_prompt, NULL, "", "theme, speed, save-screen and other words of the dashboard" },
    { key_automatic, NULL, NULL, "play at the speed of real time again" },
    { key_faster, NULL, NULL, NULL },
    { key_slower, NULL, NULL, NULL },
    { key_event_pick, key_lanes_move, NULL, "the event before or after" },
    { key_stretch_scroll, key_lanes_move, NULL, "earlier, later; Home: the beginning" },
    { key_stretch_zoom, key_lanes_zoom, "more, less", "more lines of the logs, or fewer" },
    { key_link_move, key_member_move, "member", "select another member" },
};

/* Beside those that act on a ring. */
static key_function *const meaningless[] = {
    key_library,      key_save,    key_worlds,      key_elections,     key_branches,   key_output,
    key_stretch_acks, key_read_on, key_continue,    key_act_again,     key_act_before, key_act_next,
    key_act_first,    key_notes,   key_menu_search, key_worlds_choose,
};

bool key_here(const struct dashboard *d, const struct key_row *row, struct key_row *out) {
    *out = *row;
    if (display_is_page() && (row->function == key_quit || row->function == key_suspend))
        return false;
    if (row->function == key_save && display_is_page()) {
        out->word = "link";
        out->help = "copy a link to this very moment (:save NAME downloads a scenario)";
    }
    if (!d->view->header.elect.logs) return row->function != key_line;
    for (size_t i = 0; i < sizeof changed / sizeof changed[0]; i++) {
        if (changed[i].key != row->function) continue;
        if (row->function == key_now && d->live) return true; /* followed logs have a present */
        if (changed[i].instead != NULL) out->function = changed[i].instead;
        if (changed[i].word != NULL && row->word[0] != '\0') out->word = changed[i].word;
        if (changed[i].help != NULL && row->help[0] != '\0') out->help = changed[i].help;
        out->acts = false;
        return true;
    }
    for (size_t i = 0; i < sizeof meaningless / sizeof meaningless[0]; i++) {
        if (meaningless[i] == row->function) return false;
    }
    return !row->acts && (row->where & ~(unsigned)(IN_PARTITION | IN_CUT | IN_CONFIRM)) != 0;
}
