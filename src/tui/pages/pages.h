/* tui/pages/pages.h - what a page of the dashboard is, and the list of all pages.
 *
 * To add a page, write pages/page_NAME.c and add X(NAME_page) to PAGES below.  Footer, help, man
 * page, --view and the browser follow from that (`make golden` updates the tests that show them).
 * This is a whole page.  v opens it, Up and Down scroll it, Esc closes it:
 *
 *     #include "trace/term.h"
 *     #include "tui/pages/pages.h"
 *
 *     static void fill(const struct dashboard *d, struct sheet *sheet) {
 *         struct event event;
 *         sheet_line(sheet, STYLE_TITLE, text_temp("now: %s", short_time(d->now_us).at));
 *         for (size_t at = 0; next_event(d, &at, &event);) {
 *             if (event.kind != EVENT_ROLE || event.role != ROLE_LEADER) continue;
 *             sheet_add(sheet, STYLE_DIM, short_time(event.t_us).at, STYLE_LEADER,
 *                       text_temp("%s wins %s", node_name(event.node), short_term(event.term).at));
 *         }
 *     }
 *
 *     const struct page winners_page = {
 *         .name = "winners",
 *         .title = "Winners",
 *         .kind = PAGE_SHEET,
 *         .key = { "v", key_page, "winners", "who has won each term", .rank = 6 },
 *         .fill = fill,
 *     };
 *
 * - Free keys are f l m u v and C to J, M O Q T U Y.  `make unit ONLY=tui` reports a clash.
 * - Every event has kind, t_us (microseconds from 0) and node (from 0, or NODE_NONE).  EVENT_ROLE
 *   and EVENT_SIGN (a vote) have the node's term, or TERM_NONE.  include/trace.h lists the others.
 * - Text: text_temp() formats a string; text_local(bytes) and text_addf() build one in `.at`.  Sets
 *   of nodes: SET_EMPTY, set_with(set, node), set_has(set, node), short_names(set).at.
 * - d->now_us is the time on the screen, which may be in the past.  At that time, node i below
 *   d->view->nodes has d->view->state->node[i].term, .role and .live.
 * - Styles are meanings: STYLE_PLAIN, _DIM, _TITLE, _LEADER, _FOLLOWER, _GOOD, _WARN and _BAD.
 * - For more than lines of text, give the page `draw` in place of `fill`, as page_beliefs.c does.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/node.h"
#include "base/reader.h"
#include "base/text.h"
#include "run/history.h"
#include "scenario/player.h"
#include "scenario/statement.h"
#include "trace/command.h"
#include "trace/event.h"
#include "tui/draw/draw.h"
#include "tui/model/dashboard.h"
#include "tui/terminal/display.h"
#include "view/story.h"
#include "view/view.h"
#include "why/why.h"

/* ==== The list.  The first page is home; the help lists the others in this order. */

#define PAGES(X)                                                                                   \
    X(main_page)                                                                                   \
    X(space_time_page)                                                                             \
    X(beliefs_page)                                                                                \
    X(why_page)                                                                                    \
    X(wrong_page)                                                                                  \
    X(events_page)                                                                                 \
    X(output_page)                                                                                 \
    X(menu_page)                                                                                   \
    X(partition_page)                                                                              \
    X(cut_page)                                                                                    \
    X(prompt_page)                                                                                 \
    X(help_page)                                                                                   \
    X(search_page)

/* ==== A page and its keys */

enum key_flags {
    KEY_ACTS = 1 << 0,     /* changes the cluster: refused unless may_act() */
    KEY_REPLAYS = 1 << 1,  /* a link may press it, like those that act: it writes no file */
    KEY_PINNED = 1 << 2,   /* stays in the footer however narrow the screen is */
    KEY_TERMINAL = 1 << 3, /* exists only in a terminal */
    KEY_BROWSER = 1 << 4,  /* exists only in a browser */
    KEY_LOGS = 1 << 5,     /* exists only when log files are shown */
};

/* When the footer shows a key. */
enum key_when {
    IF_ALWAYS,
    IF_PRESENT,
    IF_PAST,
    IF_PAST_PLAYING,
    IF_PAST_HELD,
    IF_PAST_OF_LIVE, /* there is a present to return to */
    IF_RECORDING,
    IF_BUILTIN,
    IF_PROGRAMS, /* but not a real system */
    IF_SYSTEM,
    IF_CAN_PAUSE,
    IF_CAN_RESUME,
    IF_CAN_STEP,
    IF_CAN_BRANCH,
    IF_CAN_RESIGN,
    IF_LEADER,
    IF_CUT,
    IF_NODE_RUNS, /* the selected one */
    IF_NODE_DOWN,
    IF_NODE_STALLED,
    IF_DISK_WORKS,
    IF_DISK_HANGS,
};

/* One row of a table of keys.  A table ends with { 0 }. */
struct key {
    const char *label; /* names of keys as in scripts: "Z X", "Up Down", "1-9" */
    key_function *press;
    const char *word; /* for the footer; NULL: not there */
    const char *help; /* for the help; NULL: not there */
    const char *also; /* more keys that do the same, but are not in the label */
    int rank;         /* order in the footer and the help: 0 first, 9 last */
    unsigned flags;   /* enum key_flags */
    enum key_when when;
    bool (*useful)(const struct dashboard *d); /* a further condition for the footer; may be NULL */
};

enum page_kind {
    PAGE_FULL,   /* fills the body; the keys for faults and time (keys.c) work on it */
    PAGE_SHEET,  /* lies on top of a full page, until Esc or its own key closes it */
    PAGE_DIALOG, /* lies on top, and Esc cancels it */
    PAGE_INPUT,  /* a dialog in which text is typed; see input_open() */
};

struct sheet;
typedef void page_function(struct dashboard *d, const struct layout *layout, struct cells *cells);

/* Only the title, and `fill` or `draw`, are required. */
struct page {
    const char *name;  /* for --view and links */
    const char *title; /* of its keys in the help */
    enum page_kind kind;
    struct key key;         /* opens it from any full page; its function is key_page */
    const struct key *keys; /* its own keys; they take precedence over shared ones */
    /* Adds the lines of a PAGE_SHEET that scrolls.  It is called twice for every frame. */
    void (*fill)(const struct dashboard *d, struct sheet *sheet);
    page_function *draw; /* for every frame; a sheet without it is drawn in the usual place */
    /* Its key was pressed.  False: do not open it; the answer says why. */
    bool (*open)(struct dashboard *d);
    void (*close)(void); /* a sheet or dialog is taken away */
    /* A click on something that was drawn after cells_begin().  False: not handled here. */
    bool (*click)(struct dashboard *d, struct click click);
    /* What a screen reader says after a key.  NULL: all text of the page. */
    void (*speak)(const struct dashboard *d, struct text *out);
    /* If a link has to restore more than the page's name: adds lines to it with actions_add(), and
     * reads the rest of a line that begins with one of link_words (which ends with NULL). */
    void (*write_link)(const struct dashboard *d, struct text *out);
    bool (*read_link)(struct dashboard *d, const char *word, struct reader *in);
    const char *const *link_words;
    size_t *event; /* an event number in its state; corrected when log files are reread */
    void *state;   /* private to its file; zeroed when a run begins */
    size_t state_bytes;
};

#define X(symbol) extern const struct page symbol;
PAGES(X)
#undef X

/* ==== Opening pages (screen.c) */

/* The pages of the list, or those for log files; ends with NULL. */
const struct page *const *pages_of(const struct dashboard *d);
extern const struct page *const pages[];
/* Zeroes the state of every page and shows the first. */
void pages_reset(struct dashboard *d);

const struct page *page_on_top(const struct dashboard *d);
/* Shows a full page, or lays another kind on top. */
void page_open(struct dashboard *d, const struct page *page);
/* Takes away what is on top; page_home(): all of it. */
void page_close(struct dashboard *d);
void page_home(struct dashboard *d);
/* Opens the page of this name, as --view does.  False: there is none. */
bool page_open_named(struct dashboard *d, const char *name);
/* Opens the page whose key this is; on that page itself, returns home. */
key_function key_page;

/* Draws everything into d->cells, at d->rows x d->cols; any size from 1x1 works. */
void screen_draw(struct dashboard *d);

/* Walks over the events up to the time that is shown, but not over messages and renewals of leases.
 * Begin with *at = 0.  False: there are no more.  (run.h has other ways to search the history.) */
static inline bool next_event(const struct dashboard *d, size_t *at, struct event *out) {
    *at = history_find(&d->playhead->history, HISTORY_TURNS, *at, true, out) + 1;
    return *at <= shown_events(d);
}

/* ==== Sheets of wrapped, scrolling text (screen.c) */

enum { SHEET_COLS = 110 }; /* the usual width, if there is room */

struct sheet {
    const char *title;
    struct rect outer;      /* with its frame */
    int margin, label_cols; /* columns left of the labels, and for them */
    bool shrinks;           /* it is no higher than its lines need */
    bool follows;           /* it shows its end until it is scrolled up */
    const char *highlight;  /* text to mark wherever it occurs; NULL: none */
    struct short_text note; /* for the upper right corner; "": which lines are shown */
    int row;                /* of the next line; add 1 for an empty line */
    struct rect inner;      /* set by sheet_draw(), as is ... */
    struct cells *cells;    /* ... this; NULL while the lines are only counted */
};

/* A text behind a label, or across the whole width. */
void sheet_add(struct sheet *self, enum style label_style, const char *label, enum style style,
               const char *text);
static inline void sheet_line(struct sheet *self, enum style style, const char *text) {
    sheet_add(self, style, NULL, style, text);
}
/* For a page that places its sheet itself: draws the frame, and the lines of its `fill`. */
void sheet_draw(struct dashboard *d, const struct page *page, struct sheet *self);

/* What is kept for every sheet until it is closed. */
struct sheet_state {
    int top, top_max; /* the first line that is shown */
    int section;      /* if it has several, the one that is shown */
    struct line {
        char text[TYPED_BYTES]; /* ASCII */
        int length, cursor;
    } search;
};
struct sheet_state *sheet_state(const struct dashboard *d, const struct page *page);

/* ==== Typing a line (page_search.c) */

/* Edits the `search` of the sheet on top. */
key_function key_search;
/* Is this sheet right below the search dialog? */
bool is_searched(const struct dashboard *d, const struct page *page);
/* Opens a PAGE_INPUT that edits this line; `changed` is called after each edit. */
void input_open(struct dashboard *d, const struct page *page, struct line *edited,
                void (*changed)(struct dashboard *d));
/* Types a character.  False: no line is being edited. */
bool input_type(struct dashboard *d, int code);
extern const struct key input_keys[];

/* Puts the cursor at the end. */
void line_set(struct line *self, const char *text);
/* Replaces the characters from `from` up to the cursor.  Does nothing if they do not fit. */
void line_replace(struct line *self, int from, const char *text, size_t length);
/* Draws it behind a sign, and as an error from error_at on.  Returns the first byte shown. */
int line_draw(const struct line *self, char sign, int error_at, struct rect rect,
              struct cells *cells);

/* ==== Keys (keys.c) */

enum { KEYS_MAX = 128, KEY_CODES_MAX = 128 };
#define KEYS_SCROLL_ALSO "PgUp PgDn Home End Space k j WheelUp WheelDown"

/* One key or click from the terminal or from a script. */
void key_press(struct dashboard *d, const struct term_key *pressed);
/* A key that a lesson waits for, replayed from a link.  False: no lesson waits for it. */
bool key_press_again(struct dashboard *d, int code);
/* What the key does on the page on top; NULL: nothing. */
const struct key *key_find(const struct dashboard *d, int code);
/* All keys of this page, by rank.  d NULL: in a terminal, of a ring.  Returns their number. */
int keys_of(const struct dashboard *d, const struct page *page, const struct key *out[KEYS_MAX]);
/* Of those, the ones that the help lists under the page's title. */
int keys_in_help(const struct dashboard *d, const struct page *page,
                 const struct key *out[KEYS_MAX]);
/* The codes of its label and of `also`.  Returns their number. */
int key_codes(const struct key *key, int out[KEY_CODES_MAX]);
/* A code that presses it on the page on top; CODE_NONE: it is of no use there now. */
int key_if_useful(const struct dashboard *d, const struct key *key);

/* Lines that d->key scrolls or moves a cursor; negative: up. */
int key_lines(const struct dashboard *d);
/* Selects the node of a digit, or the next or previous one (Tab, S-Tab, arrows). */
key_function key_select;
/* The same from any node.  False: there is no such node, and the answer says so. */
bool key_to_node(struct dashboard *d, uint8_t *node);

/* ==== Saving (save.c).  The path "" stands for a new name with date and time.  The answer gives
 * the name or, on false, the error. */

bool save_scenario(struct dashboard *d, const char *path);
/* The extension chooses the format: .svg, .ans or .txt. */
bool save_screen(struct dashboard *d, const char *path);

/* ==== What single pages offer to others */

/* Around every page. */
page_function title_draw, status_draw, lesson_pane_draw, notes_draw, timeline_draw;
/* What the reader of a lesson should do.  True: return to it first (lesson_off_track()). */
bool lesson_say_request(const struct dashboard *d, const struct player_page *page,
                        struct text *out);
/* When a column of the timeline begins; for the one after the last, its end. */
int64_t timeline_us(int col);
/* Goes to the mark in this column of the timeline, or to its time. */
void timeline_go(struct dashboard *d, uint32_t column);

/* The main page. */
extern const struct key main_keys[];
bool main_click(struct dashboard *d, struct click click);
extern struct story_cursor {
    bool picked;
    int at;
    struct story story; /* as it was when picked: seen from the past, it would be shorter */
} story_cursor;
void story_pick(struct dashboard *d, int at);
/* The story of the last incident, up to the moment shown. */
struct story story_shown(const struct dashboard *d);
/* Which step goes into a row.  The first, the newest and the `picked` one (or -1) always show. */
int story_step_in_row(const struct story *story, int picked, int rows, int row);

/* On the page of beliefs, the cursor is on the link from the selected node to this one. */
extern uint8_t beliefs_cursor;

/* The newest events, one a line. */
void events_draw(const struct dashboard *d, const struct view *view, struct rect rect,
                 struct cells *cells);
/* The lines of a view's log that match the filter, newest first; valid until the next call. */
struct event_list {
    const struct view *view;
    int count;
    const struct view_line *line[VIEW_NOTABLE_MAX];
};
const struct event_list *events_matching(const struct view *view, const char *filter);

/* Adds an answer below a heading, which may be NULL. */
void sheet_add_why(const struct dashboard *d, struct sheet *sheet, const char *heading,
                   const struct why *why);
/* Lets "could this have gone wrong?" search for one turn of the loop.  False: it does not. */
bool wrong_continue(struct dashboard *d);

/* The last line that the node's program wrote to stderr; "" if there is none. */
const char *output_last_line(const struct dashboard *d, uint8_t node);
/* Fills a sheet with the end of a file, above a row of status.  False: the file is empty. */
bool tail_add(struct sheet *sheet, const char *path, enum style style, const char *status);
/* `:exec NODE COMMAND`.  False: the answer says what is wrong with the line. */
bool exec_command(struct dashboard *d, const char *line);

enum { MENU_ROWS_MAX = 96 };
struct menu {
    int count, at; /* at: the row under the cursor */
    struct menu_row {
        char name[40], help[116];
        enum { MENU_CHOICE, MENU_NOTE, MENU_HEADING } kind; /* the cursor stops at choices only */
    } row[MENU_ROWS_MAX];
};
typedef void menu_choice(struct dashboard *d, const struct menu *menu);
/* Opens an empty menu.  With `fill`, it can be searched, and that adds the rows which match. */
struct menu *menu_open(struct dashboard *d, const char *title, menu_choice *on_choice,
                       void (*fill)(struct menu *menu, const char *search));
/* Returns the new row, a choice. */
struct menu_row *menu_add(struct menu *self, const char *name, const char *help);

/* What the dialog on top would do to the links.  Returns the number of commands. */
enum { LINK_COMMANDS_MAX = 2 };
int links_commands(const struct dashboard *d, struct command out[LINK_COMMANDS_MAX]);
extern uint8_t links_group[NODES_MAX]; /* of each node in the partition dialog, from 0 */
/* Cuts the link from x to y, that way only, or restores it. */
void links_toggle(struct dashboard *d, uint8_t x, uint8_t y);

/* A word of the `:` line that is no statement of the scenario language. */
struct prompt_word {
    const char *word, *syntax, *help; /* help NULL: not listed */
    /* rest: what follows the word.  False: the answer says what is wrong with it. */
    bool (*run)(struct dashboard *d, const char *rest);
    key_function *action;       /* instead of `run`, for a word that stands alone */
    const char *(*name)(int i); /* the i-th name that may follow; NULL: no more */
    bool for_logs;              /* it works on log files, too */
};
extern const struct prompt_word prompt_words[]; /* ends with { 0 } */
/* Opens the `:` line with this text in it. */
void prompt_begin(struct dashboard *d, const char *text);
/* What is wrong with the line; "" if nothing is. */
const char *prompt_error(void);
/* Starts to judge an expectation.  False: the answer says why not. */
bool prompt_expect(struct dashboard *d, const struct statement *statement);

/* Opens the help with only the lines that contain `search`.  Returns true. */
bool help_open(struct dashboard *d, const char *search);
/* A line of assets/dashboard-help.txt. */
enum { HELP_TEXT_BYTES = 128 };
struct help_line {
    enum style style;
    char label[HELP_TEXT_BYTES], text[HELP_TEXT_BYTES], more[HELP_TEXT_BYTES];
};
/* Where the section of this name begins, for d's kind of run. */
const char *help_section(const struct dashboard *d, const char *name);
/* Reads the line at *at and moves on.  False: the section ends there. */
bool help_next_line(const char **at, struct help_line *out);
