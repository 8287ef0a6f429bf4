/* The panel of each node on the main page: a frame with its name and role, and up to four lines.
 *
 * A side is a group of nodes that the cut links leave connected.
 *
 * The put_ functions draw into the current row, panel->line. */
#include "tui/pages/main_panels.h"

#include <string.h>
#include <sys/stat.h>

#include "base/macros.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "election/timers.h"
#include "threads/sys.h"
#include "trace/cuts.h"
#include "trace/header.h"
#include "trace/kinds.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "trace/summary.h"
#include "trace/term.h"
#include "trace/writes.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/look.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/model/targets.h"
#include "tui/pages/figure.h"
#include "tui/pages/page_partition.h"
#include "tui/pages/page_output.h"
#include "tui/pages/pages.h"
#include "tui/pages/scene.h"
#include "tui/pages/service_parts.h"
#include "tui/pages/system_parts.h"
#include "tui/widgets/page.h"
#include "tui/widgets/touch.h"
#include "view/view.h"
#include "why/node_faults.h"
#include "why/situation.h"
#include "why/words.h"

enum {
    BAR_COLS_MIN = 4,
    QUOTE_COLS = 21, /* for the longest quote in one row, with its quotation marks in the margins */
    SHORT_QUOTE_COLS = 19,
    OVERDUE_HOPS = 60,   /* a program's heartbeat period is unknown */
    LONG_HEAD_COLS = 22, /* of a panel that holds "A ◇ pre-candidate" between its corners */
    HEAD_FRAME_COLS = 9, /* of "╭ D witness ● standby ╮", all but its two words */
    PANEL_LINES = 4,
    EDGE_HEARTBEAT_COLS = 8, /* that " ♥ 0.2 s " takes from the label of a side */
};

struct panel {
    const struct scene *scene;
    uint8_t node;
    enum node_status status;
    bool runs; /* neither down nor paused */
    const struct state_node *state;
    const struct view_report *report; /* what a program has said about itself */
    struct rect line;                 /* from the row that is being drawn down to the frame */
};

/* Gathers what is needed to draw a node; the caller sets `line`. */
static struct panel panel_of(const struct scene *scene, uint8_t node) {
    const enum node_status status = scene->status[node];
    return (struct panel){
        .scene = scene,
        .node = node,
        .status = status,
        .runs = status != STATUS_DOWN && status != STATUS_PAUSED,
        .state = &scene->state->node[node],
        .report = &scene->view->reported[node],
    };
}

static void put_text(const struct panel *panel, enum style style, const char *text) {
    draw_text_cut(panel->scene->cells, panel->line, 0, 0, panel->line.cols, style, text);
}

/* Draws a label, and at the right end a figure in `style` if both fit. */
static void put_pair(const struct panel *panel, const char *label, enum style style,
                     const char *figure) {
    put_text(panel, STYLE_PLAIN, label);
    /* At least one blank stays between them. */
    if (text_columns(label) + text_columns(figure) < panel->line.cols)
        draw_text_right(panel->scene->cells, panel->line, 0, panel->line.cols, style, figure);
}

/* Draws a label, a bar that shows left_us of whole_us, and the time left.  A narrow panel has no
 * bar; in a browser, which cannot be made wider, it has no time instead. */
static void put_timer(const struct panel *panel, const char *label, enum style style,
                      int64_t left_us, int64_t whole_us) {
    struct short_text figure = figure_time(left_us);
    /* One blank on each side of the bar. */
    const int col = text_columns(label) + 1;
    int cols = panel->line.cols - col - text_columns(figure.data) - 1;
    if (whole_us > 0 && cols < BAR_COLS_MIN && IN_BROWSER) {
        figure.data[0] = '\0';
        cols = panel->line.cols - col;
    } else if (whole_us <= 0 || cols < BAR_COLS_MIN) {
        cols = 0;
    }

    put_pair(panel, label, STYLE_PLAIN, figure.data);
    draw_bar(panel->scene->cells, panel->line, 0, col, cols, style, left_us, whole_us);
}

/* Draws a label, and at the right end the first of `figures` that fits.  The list ends with NULL.
 */
static void put_longest(const struct panel *panel, const char *label, enum style style,
                        const char *const *figures) {
    while (figures[1] != NULL && text_columns(label) + text_columns(*figures) >= panel->line.cols)
        figures++;
    put_pair(panel, label, style, *figures);
}

/* Returns the style for the age of the last heartbeat: a warning if a node that waits for the next
 * one has waited too long. */
static enum style heartbeat_style(const struct panel *panel, int64_t age_us) {
    const struct scene *scene = panel->scene;
    const struct timers *timers = &scene->view->header.elect.timers;
    /* The next heartbeat is due after one period, and may take ring_us to come round the ring. */
    const int64_t overdue_us =
        scene->programs ? OVERDUE_HOPS * timers->hop_us : timers->heartbeat_us + timers->ring_us;
    return panel->runs && age_us > overdue_us ? STYLE_WARN : STYLE_PLAIN;
}

/* Draws a label, and the age of the node's last heartbeat. */
static void put_heartbeat(const struct panel *panel, const char *label) {
    const struct scene *scene = panel->scene;
    if (panel->state->heartbeat_us == TIME_PAST) {
        /* A program may get heartbeats without saying whom it follows. */
        static const char *const none[] = { "no heartbeat yet", "no ♥ yet", "no ♥", NULL };
        static const char *const unknown[] = { "heartbeat unknown", "♥ unknown", "♥ ?", NULL };
        put_longest(panel, label, STYLE_DIM, scene->programs ? unknown : none);
        return;
    }

    const int64_t age_us = time_minus(scene->now_us, panel->state->heartbeat_us);
    const struct short_text age = figure_time(age_us);
    const char *const figures[] = { text_temp("heartbeat %s ago", age.data),
                                    text_temp("♥ %s ago", age.data), text_temp("♥ %s", age.data),
                                    NULL };
    put_longest(panel, label, heartbeat_style(panel, age_us), figures);
}

/* Draws a line such as "term 3   ♥ 0.2 s ago".  On the left is the term, or for a program without
 * terms whom it follows.  On the right is the last heartbeat, or for how long the node is down. Few
 * heartbeats of a real system are events, so there it is for how long the node has had its role. */
static void put_term(const struct panel *panel) {
    const struct scene *scene = panel->scene;
    const struct state_node *node = panel->state;
    const bool follows = panel->status == STATUS_FOLLOWER && node->follows != NODE_NONE;
    if (!node->started) {
        put_text(panel, STYLE_PLAIN, "not started");
        return;
    }

    struct text label = text_local(24);
    if (!scene->programs || node->term != TERM_NONE)
        text_addf(&label, "term %s", words_term(node->term).data);
    else if (follows)
        text_addf(&label, "follows %s", node_name(node->follows));
    else if (panel->status == STATUS_LEADER)
        text_add(&label, "leads");

    const int64_t since_us = follows ? panel->report->follows_us : node->changed_us;
    const struct short_text since = figure_time(time_minus(scene->now_us, since_us));
    if (panel->status == STATUS_DOWN) {
        const char *const figures[] = { text_temp("down for %s", since.data),
                                        text_temp("down %s", since.data),
                                        text_temp("✖ %s", since.data), NULL };
        put_longest(panel, label.data, STYLE_PLAIN, figures);
    } else if (subject_info[scene->view->header.subject].sends_packets) {
        put_pair(panel, label.data, STYLE_PLAIN,
                 since_us == TIME_PAST ? "" : text_temp("for %s", since.data));
    } else {
        put_heartbeat(panel, label.data);
    }
}

/* Draws for how long a node has been paused. */
static void put_paused(const struct panel *panel) {
    const int64_t paused_us = time_minus(panel->scene->now_us, panel->state->changed_us);
    put_text(panel, STYLE_PLAIN, text_temp("paused for %s", figure_time(paused_us).data));
}

/* Draws which keys revive a node that is down, if the user may press them.  A lesson tells that
 * itself. */
static void put_revive(const struct panel *panel) {
    const struct dashboard *d = panel->scene->d;
    const uint8_t node = panel->scene->in_first[panel->node];
    if (!panel->state->started || d->playhead->past || dashboard_why_not_act(d) != NULL ||
        dashboard_shows_lesson(d))
        return;

    /* A touch screen has a button for this. */
    if (touch_is_on())
        return;

    /* The keys 1 to 9 select a node, and 0 the tenth. */
    const bool is_next = targets_revive(d) == node;
    const int key = (node + 1) % 10;
    const char *keys = text_temp("%d, then r, revives it", key);
    if (text_columns(keys) > panel->line.cols)
        keys = text_temp("keys: %d r", key);
    put_text(panel, STYLE_DIM, is_next ? "r revives it" : keys);
}

/* Draws the line about voting: a leader's lease (as a warning in its last quarter), a follower's
 * vote, a candidate's votes, or else a few words for the status. */
static void put_vote(const struct panel *panel) {
    static const char *const otherwise[STATUS_COUNT] = {
        [STATUS_FOLLOWER] = "free to vote",
        [STATUS_CANDIDATE] = "announces itself",
        [STATUS_LAPSED] = "lease expired",
        [STATUS_PRE_CANDIDATE] = "in a pre-vote",
    };
    const struct scene *scene = panel->scene;
    const struct timers *timers = &scene->view->header.elect.timers;
    const uint8_t voted = panel->state->voted;
    const int64_t lease_us = time_minus(panel->state->lease_us, scene->now_us);
    const int64_t vote_until_us = time_minus(panel->state->vote_until_us, scene->now_us);

    if (panel->status == STATUS_DOWN) {
        put_revive(panel);
    } else if (panel->status == STATUS_PAUSED) {
        put_paused(panel);
    } else if (panel->status == STATUS_LAPSED && state_denies_lease(panel->state)) {
        put_text(panel, STYLE_DIM, "holds no lease");
    } else if (set_has(situation_joining(scene->state), panel->node)) {
        const char *joining = "joining: no vote yet";
        put_text(panel, STYLE_WARN,
                 text_columns(joining) <= panel->line.cols ? joining : "still joining");
    } else if (panel->status == STATUS_LEADER) {
        put_timer(panel, "lease", lease_us < timers->lease_us / 4 ? STYLE_WARN : STYLE_LEADER,
                  lease_us, timers->lease_us);
    } else if (panel->status == STATUS_FOLLOWER && vote_until_us > 0) {
        put_timer(panel, text_temp("vote: %s", voted == NODE_NONE ? "–" : node_name(voted)),
                  STYLE_BAR, vote_until_us, timers->vote_timeout_us);
    } else if (panel->status == STATUS_CANDIDATE && scene->need > 0) {
        /* The line reads "2 of 5 votes ●●○". */
        const struct node_set voters = state_votes_for(scene->state, panel->node);
        put_pair(panel, figure_votes(scene->state, voters).data, STYLE_PLAIN,
                 figure_dots(state_votes(scene->state, voters), scene->need).data);
    } else {
        put_text(panel, STYLE_PLAIN, otherwise[panel->status]);
    }
}

/* Draws what a node of the built-in election would answer if asked who leads; it may take two
 * rows. */
static void put_quote(const struct panel *panel) {
    const struct scene *scene = panel->scene;
    const uint8_t leader = state_acknowledged(scene->state, panel->node, scene->now_us);
    const char *quote =
        text_temp(scene->need > 0 ? "I vote for %s." : "I follow %s.", node_name(leader));
    const char *named = text_temp("Node %s is the leader.", node_name(leader));
    if (!panel->runs)
        return;
    if (leader == panel->node)
        quote = "I am the leader!";
    else if (leader == NODE_NONE && panel->status == STATUS_CANDIDATE)
        quote = scene->need > 0 ? "Vote for me." : "Follow me.";
    else if (leader == NODE_NONE)
        quote = panel->status == STATUS_PRE_CANDIDATE ? "May I lead?" : "I know no leader.";
    else if (state_named_leader(scene->state, panel->node, scene->now_us) == leader)
        quote = named;

    /* draw_lines() leaves margins, which the line has already.  The quotation marks may use them if
     * that saves a row. */
    const struct rect line = panel->line;
    const int columns = text_columns(quote);
    const int margin = columns <= line.cols && columns + 2 > line.cols ? 2 : 1;
    draw_lines(scene->cells,
               (struct rect){ line.row, line.col - margin, line.rows, line.cols + 2 * margin }, 0,
               leader == panel->node ? STYLE_LEADER : STYLE_PLAIN, text_temp("\"%s\"", quote));
}

/* Returns what a program would answer if asked who leads, short enough for one row; the text may
 * be in `buffer`.  A polled system is one whose roles we learn by asking its nodes. */
static const char *quote_of_program(const struct panel *panel, char buffer[32]) {
    const bool brief = panel->line.cols < SHORT_QUOTE_COLS;
    const bool is_polled = subject_info[panel->scene->view->header.subject].is_polled;
    const uint8_t leader = panel->state->follows;
    const enum kind kind = kinds_of_node(&panel->scene->state->voters.kinds, panel->node);
    if (panel->status == STATUS_LEADER && panel->scene->state->has_many_leaders)
        return brief ? "\"I lead!\"" : "\"I am a primary.\"";
    if (panel->status == STATUS_LEADER)
        return brief ? "\"I lead!\"" : "\"I am the leader!\"";
    if (panel->status == STATUS_CANDIDATE)
        return brief ? "\"May I lead?\"" : "\"I want to lead.\"";
    if (is_polled && text_equal(panel->report->role, ROLE_NAME_UNKNOWN))
        return "does not answer";
    if (kind != KIND_MEMBER)
        return text_format(buffer, 32, brief ? "%s %s" : "\"I am %s %s.\"",
                           kind == KIND_ARBITER ? "an" : "a", kind_words[kind]);
    if (!set_has(state_participants(panel->scene->state), panel->node))
        return brief ? "has no vote" : "\"I have no vote.\"";
    if (!set_has(state_electable(panel->scene->state), panel->node))
        return brief ? "only votes" : "\"I only vote.\"";
    if (is_polled && panel->state->silent)
        return "\"I do not lead.\"";
    if (leader == NODE_NONE || leader == panel->node)
        return brief ? "\"Who leads?\"" : "\"I know no leader.\"";

    const bool has_won =
        state_named_leader(panel->scene->state, panel->node, panel->scene->now_us) == leader;
    return text_format(buffer, 32, brief || !has_won ? "\"I follow %s.\"" : "\"%s is the leader.\"",
                       node_name(leader));
}

/* Returns the informative end of a node's error message: what follows a known lead-in, or else
 * all but a leading node letter such as "A:", which the panel shows anyway. */
static const char *gist_of(const char *error) {
    static const char *const leads[] = { "last output: ", "by itself " };
    for (size_t i = 0; i < COUNT_OF(leads); i++) {
        const char *found = strstr(error, leads[i]);
        if (found != NULL)
            return found + strlen(leads[i]);
    }

    return error[1] == ':' ? error + 2 : error;
}

/* Draws what is wrong with a program; or else the reason that it gives for its role; or else a
 * quote made up from that role. */
static void put_report(const struct panel *panel) {
    const struct view_report *report = panel->report;
    const bool down = panel->status == STATUS_DOWN;
    /* The buffer has a fixed size, so gist_of() may look at the second byte of an empty error. */
    const char *gist = gist_of(report->error);
    if (report->error[0] != '\0')
        put_text(panel, STYLE_ERROR, gist + strspn(gist, " "));
    else if (node_faults_any(panel->scene->state, panel->node))
        put_text(panel, STYLE_WARN,
                 node_faults_describe(panel->scene->state, panel->node, panel->line.cols));
    else if (panel->status == STATUS_PAUSED)
        put_paused(panel);
    else if (down && report->stored[0] != '\0')
        put_text(panel, STYLE_PLAIN, text_temp("stored %s", report->stored));
    else if (down)
        put_text(panel, STYLE_PLAIN,
                 report->role[0] != '\0' ? text_temp("was %s", report->role) : "");
    else if (report->why[0] != '\0')
        put_text(panel, STYLE_PLAIN, report->why);
    else
        put_text(panel, panel->status == STATUS_LEADER ? STYLE_LEADER : STYLE_PLAIN,
                 quote_of_program(panel, (char[32]){ 0 }));
}

/* Draws a program's last line on stderr, which is known only for the present of the first world,
 * or else what it has stored. */
static void put_output(const struct panel *panel) {
    const struct dashboard *d = panel->scene->d;
    const bool present = !d->playhead->past && panel->scene->view == d->view;
    const char *last = present ? output_last_line(d, panel->node) : "";
    if (last[0] != '\0')
        put_text(panel, STYLE_DIM, last);
    else if (panel->runs && panel->report->stored[0] != '\0')
        put_text(panel, STYLE_DIM, text_temp("stored %s", panel->report->stored));
}

/* Draws which nodes a running node cannot send to, or else which it cannot receive from. */
static void put_reach(const struct panel *panel) {
    const struct scene *scene = panel->scene;
    const struct node_set away =
        set_minus(set_all(scene->view->nodes), cuts_mutual(&scene->state->cuts, panel->node));
    if (!scene->programs && panel->line.cols < QUOTE_COLS)
        return; /* the quote needs this row */
    if (!panel->runs || set_is_empty(away))
        return;

    const struct node_set unreached = scene->state->cuts.blocked[panel->node];
    if (set_is_empty(unreached))
        put_text(panel, STYLE_DIM, text_temp("cannot hear %s", short_letters(away).data));
    else
        put_text(panel, STYLE_DIM, text_temp("cannot reach %s", short_letters(unreached).data));
}

/* Draws line number `line` of the panel.  The lines are in the order of their importance, and
 * depend on what kind of node it is. */
static void put_line(const struct panel *panel, int line) {
    static void (*const lines[][PANEL_LINES])(const struct panel *) = {
        { put_term, put_vote, put_quote, put_reach },    /* the built-in election */
        { put_term, put_report, put_output, put_reach }, /* a program */
        { put_term, put_vote, put_report, put_reach },   /* a program that holds a lease */
    };
    /* A hung disk and its like are told by put_report(), which then keeps the second line. */
    const bool lease = panel->status == STATUS_LEADER && panel->state->lease_us != TIME_NEVER &&
                       !node_faults_any(panel->scene->state, panel->node);
    const int kind = panel->scene->programs ? 1 + lease : 0; /* the row of lines[] */
    lines[kind][line](panel);
}

/* Draws all lines of a service's copy or store. */
static void put_service(struct panel *panel) {
    const int used = service_draw_lines(panel->scene, panel->node, panel->line);
    panel->line.row += used;
    panel->line.rows -= used;
    if (panel->status == STATUS_DOWN && panel->line.rows > 0)
        put_revive(panel);
}

/* Returns the line to show if there is space for only one: that with term and heartbeat.  But
 * lessons are about leases and votes, which a node that is down does not have, and a program's
 * trouble must not be missed. */
static int only_line(const struct panel *panel) {
    const bool has_trouble =
        panel->report->error[0] != '\0' ||
        (panel->scene->programs && node_faults_any(panel->scene->state, panel->node));
    const bool is_taught = dashboard_shows_lesson(panel->scene->d) && panel->status != STATUS_DOWN;
    return has_trouble || is_taught ? 1 : 0;
}

/* ---- the frame ---- */

/* Draws the heading on the top edge of `outer`: "▸A ★ leader ", or "▸A n0 ★ leader " if programs
 * have names of their own.  `frame` is the style of the blanks between the words.
 * `is_wide` says that the longest role fits.  Returns the column after the heading. */
static int put_head(const struct panel *panel, struct rect outer, enum style frame, bool is_wide) {
    const struct scene *scene = panel->scene;
    struct cells *cells = scene->cells;
    const bool is_service = subject_info[scene->state->subject].reports_work;
    const struct look look = is_service ? service_look(scene->state, panel->node, scene->now_us)
                                        : look_of_status[panel->status];
    const enum style style = look.style;
    const bool selected = scene->d->selected == scene->in_first[panel->node];
    const char *role = status_word(panel->status);
    /* A running program is shown with its own word for its role, and as a follower until it has
     * reported one. */
    if (is_service)
        role = service_heading(scene->state, panel->node, scene->now_us);
    else if (panel->status == STATUS_LAPSED)
        role = "no lease";
    else if (panel->status == STATUS_PAUSED)
        role = "paused";
    else if (scene->programs && panel->runs)
        role = panel->report->role[0] != '\0' ? panel->report->role : status_word(STATUS_FOLLOWER);
    else if (panel->status == STATUS_CANDIDATE)
        role = "candidate";
    else if (panel->status == STATUS_PRE_CANDIDATE)
        role = is_wide ? "pre-candidate" : "pre-vote";

    struct short_text name = { "" };
    if (scene->view->header.programs.names[0] != '\0')
        name = header_name(&scene->view->header, panel->node);

    /* A node of another kind has that in the same place, unless its role says the same. */
    const enum kind kind = kinds_of_node(&scene->state->voters.kinds, panel->node);
    if (kind != KIND_MEMBER && !text_equal(role, kind_words[kind]) &&
        (int)(strlen(kind_words[kind]) + strlen(role)) + HEAD_FRAME_COLS <= outer.cols)
        name = short_format("%s", kind_words[kind]);

    const char *const words[] = { node_name(panel->node), name.data, look.glyph, role };
    const enum style styles[] = { selected ? STYLE_SELECTED : style, STYLE_DIM, style, style };
    /* Column 0 is the frame's corner, 1 the cursor's arrow, and 2 the node's letter. */
    cells_put(cells, outer, 0, 1, selected ? U'▸' : ' ', selected ? STYLE_KEY : frame);

    int col = 2;
    for (int i = 0; i < 4; i++) {
        if (words[i][0] == '\0')
            continue;
        col += cells_text(cells, outer, 0, col, styles[i], words[i]);
        cells_put(cells, outer, 0, col++, ' ', frame);
    }

    if (selected)
        cells_mark(cells, outer, 0, 2, 1, true);

    return col;
}

/* Returns the nodes of a side that can vote: they are awake, and have joined the membership. */
static struct node_set voters_of(const struct scene *self, int side) {
    return set_and(set_and(self->side[side], state_awake(self->state)), state_voters(self->state));
}

/* Formats the label of a side: its voters, and how many of all they are.  `length` is 2 for
 * " CDE · 3 of 5 votes ", 1 for " CDE · 3 of 5 " and 0 for " CDE 3/5 ". */
static struct short_text side_label(const struct scene *self, int side, int length) {
    const struct node_set voters = voters_of(self, side);
    const bool all_vote = set_count(state_voters(self->state)) == self->state->elect.nodes;
    const char *unit =
        (self->programs && all_vote) || (!self->programs && self->need == 0) ? "nodes " : "votes ";
    return short_format(length == 0 ? " %s %u/%u %s" : " %s · %u of %u %s",
                        short_letters(voters).data, set_count(voters),
                        set_count(state_voters(self->state)), length == 2 ? unit : "");
}

/* Draws on the panel's bottom edge, at least 2 columns from each end, the side that the node is on,
 * or the group that the partition dialog would put it into.  It tries to leave `spare_cols` free.
 * Returns the label's width, or 0 if there is none. */
static int put_side(const struct panel *panel, struct rect outer, int side, enum style frame,
                    int spare_cols) {
    const struct scene *scene = panel->scene;
    if (page_on_top(scene->d) == &partition_page) {
        /* partition_group[] counts the groups from 0, and the keys from 1. */
        const char *group =
            text_temp(" group %u? ", partition_group[scene->in_first[panel->node]] + 1u);
        draw_text_right(scene->cells, outer, outer.rows - 1, outer.cols - 2, frame, group);
        return text_columns(group);
    }

    /* The copies of a service do not vote, so it does not matter how many are on a side. */
    if (subject_info[scene->state->subject].reports_work) {
        service_draw_restarts(scene, panel->node, outer);
        return 0;
    }

    if (scene->sides == 1 || !set_has(voters_of(scene, side), panel->node))
        return 0;

    /* All panels get the same length. */
    const int cols = outer.cols - 4 - spare_cols;
    int length = 2;
    for (int i = 0; i < scene->sides; i++) {
        while (length > 0 && text_columns(side_label(scene, i, length).data) > cols)
            length--;
    }

    const struct short_text label = side_label(scene, side, length);
    draw_text_right(scene->cells, outer, outer.rows - 1, outer.cols - 2, frame, label.data);
    return text_columns(label.data);
}

/* Draws the term on the top edge, to the right of the heading, which ends before head_col.  A
 * narrow panel has "t2" for "term 2". */
static void put_term_on_edge(const struct panel *panel, struct rect outer, int head_col) {
    if (panel->scene->programs && panel->state->term == TERM_NONE)
        return;

    /* The heading ends with a blank, which the term's first blank may cover. */
    const int cols = outer.cols - head_col;
    const char *term = text_temp(" term %s ", words_term(panel->state->term).data);
    if (text_columns(term) > cols)
        term = text_temp(" t%s ", words_term(panel->state->term).data);
    if (text_columns(term) <= cols)
        draw_text_right(panel->scene->cells, outer, 0, outer.cols - 1, STYLE_PLAIN, term);
}

/* Draws the age of the last heartbeat at the left of the bottom edge, if it fits beside the label
 * of the side, which has side_cols columns. */
static void put_heartbeat_on_edge(const struct panel *panel, struct rect outer, int side_cols) {
    const struct scene *scene = panel->scene;
    if (subject_info[scene->view->header.subject].sends_packets)
        return;

    const char *heartbeat = scene->programs ? " ♥ ? " : " no ♥ ";
    enum style style = STYLE_DIM;
    if (panel->state->heartbeat_us != TIME_PAST) {
        const int64_t age_us = time_minus(scene->now_us, panel->state->heartbeat_us);
        heartbeat = text_temp(" ♥ %s ", figure_time(age_us).data);
        style = heartbeat_style(panel, age_us);
    }

    if (text_columns(heartbeat) + side_cols <= outer.cols - 3)
        cells_text(scene->cells, outer, outer.rows - 1, 1, style, heartbeat);
}

/* Draws how far the node's wall clock is off, at the left of the bottom edge.  The label of the
 * side has side_cols columns there.  Returns false if the clock is true. */
static bool put_clock_on_edge(const struct panel *panel, struct rect outer, int side_cols) {
    const int64_t offset_us = panel->scene->state->clock_offset_us[panel->node];
    if (offset_us == 0)
        return false;

    const char *words = text_temp(" clock %s ", short_offset(offset_us).data);
    if (text_columns(words) + side_cols > outer.cols - 3)
        words += strlen(" clock");
    if (text_columns(words) + side_cols <= outer.cols - 3)
        cells_text(panel->scene->cells, outer, outer.rows - 1, 1, STYLE_WARN, words);
    return true;
}

/* Chooses the style of the frame: red for one of several leaders (once a real system has started
 * up), grey for a dead node, the colour of its side in a partition, and else by selection. */
static enum style frame_style(const struct panel *panel, int side) {
    const struct scene *scene = panel->scene;
    const struct node_set leaders = subject_info[scene->state->subject].reports_work
                                        ? summary_split_brain_at(scene->state, scene->now_us)
                                        : scene->availability.leaders;
    if (state_leaders_conflict(scene->state, leaders) && set_has(leaders, panel->node) &&
        writes_ready(&scene->state->writes))
        return STYLE_BAD;
    if (panel->status == STATUS_DOWN)
        return STYLE_DOWN;
    if (scene->sides > 1)
        return (enum style)(STYLE_SIDE_1 + side % 4); /* there are four colours */

    return scene->d->selected == scene->in_first[panel->node] ? STYLE_SELECTED : STYLE_LINK;
}

void main_panels_draw_node(const struct scene *self, uint8_t node) {
    const struct rect outer = scene_rect(self, self->stage.panel[scene_place(self, node)]);
    struct panel panel = panel_of(self, node);
    /* Every node is on exactly one side. */
    int side = 0;
    while (!set_has(self->side[side], node))
        side++;

    const enum style frame = frame_style(&panel, side);
    cells_begin(self->cells, CLICK_NODE, self->in_first[node]);
    draw_erase(self->cells, outer);
    draw_frame(self->cells, outer, FRAME_BOX, frame, "", "");

    for (int col = 1; panel.status == STATUS_DOWN && col < outer.cols - 1; col++) {
        cells_put(self->cells, outer, 0, col, U'╌', frame);
        cells_put(self->cells, outer, outer.rows - 1, col, U'╌', frame);
    }

    /* Inside the frame, with one more blank on the left and on the right. */
    panel.line = (struct rect){ outer.row + 1, outer.col + 2, outer.rows - 2, outer.cols - 4 };
    const bool is_service = subject_info[self->state->subject].reports_work;
    const int first_line = panel.line.rows > 1 || is_service ? 0 : only_line(&panel);
    const bool uses_edges = first_line > 0 && panel.state->started;

    const int head_col =
        put_head(&panel, outer, frame, outer.cols >= LONG_HEAD_COLS && !uses_edges);
    const int side_cols =
        put_side(&panel, outer, side, frame, uses_edges ? EDGE_HEARTBEAT_COLS : 0);
    const bool shows_clock = !is_service && put_clock_on_edge(&panel, outer, side_cols);
    if (uses_edges)
        put_term_on_edge(&panel, outer, head_col);
    if (uses_edges && !shows_clock)
        put_heartbeat_on_edge(&panel, outer, side_cols);

    if (is_service)
        put_service(&panel);
    for (int line = first_line; !is_service && line < PANEL_LINES && panel.line.rows > 0; line++) {
        put_line(&panel, line);
        panel.line.row++;
        panel.line.rows--;
    }

    cells_end(self->cells);
}

void main_panels_draw_row(const struct scene *self, uint8_t node, struct rect rect) {
    enum { HEAD = 16, TERM = 16, VOTE = 24, QUOTE = 25, GAP = 2 }; /* columns */
    struct panel panel = panel_of(self, node);
    /* The last column is a margin. */
    const int end = rect.col + rect.cols - 1;
    cells_begin(self->cells, CLICK_NODE, self->in_first[node]);
    put_head(&panel, rect, STYLE_PLAIN, false);
    panel.line = (struct rect){ rect.row, rect.col + HEAD, 1, TERM };
    if (subject_info[self->state->subject].reports_work) {
        const int col = rect.col + HEAD + GAP + 1; /* "store leader" is longer than any role */
        service_draw_row(self, node, (struct rect){ rect.row, col, 1, end - col });
        cells_end(self->cells);
        return;
    }

    /* Two lines are shown if as much again is left for the second. */
    const bool has_two = end - panel.line.col >= TERM + GAP + TERM;
    if (has_two) {
        put_line(&panel, 0);
        panel.line.col += TERM + GAP;
    }

    panel.line.cols = end - panel.line.col;
    if (self->state->clock_offset_us[node] != 0) {
        const struct short_text offset = short_offset(self->state->clock_offset_us[node]);
        const int cols = cells_text(self->cells, panel.line, 0, 0, STYLE_WARN,
                                    text_temp("clock %s ", offset.data));
        panel.line.col += cols;
        panel.line.cols -= cols;
    }

    /* The built-in election's vote leaves space for its quote; a program's line takes all. */
    if (!self->programs && panel.line.cols > VOTE)
        panel.line.cols = VOTE;
    if (self->view->header.has_clients)
        system_draw_row(self, node, panel.line);
    else
        put_line(&panel, has_two ? 1 : only_line(&panel));

    panel.line.col += VOTE + GAP;
    panel.line.cols = end - panel.line.col;
    if (!self->programs && panel.line.cols >= QUOTE)
        put_line(&panel, 2);
    cells_end(self->cells);
}
