/* Builds the lines of a node's panel.  Start reading at build_lines(), near the end. */
#include "tui/pages/panel_lines.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/timers.h"
#include "core/describe/node_faults.h"
#include "core/describe/situation.h"
#include "core/describe/view.h"
#include "core/describe/compact.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/kinds.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/term.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/model/targets.h"
#include "tui/model/touch.h"
#include "tui/pages/panel_format.h"
#include "tui/pages/page_output.h"
#include "tui/pages/scene.h"
#include "tui/subject_tui.h"
#include "tui/widgets/key.h"

enum {
    /* Fits the longest quote in one row, with its quotation marks in the margins. */
    QUOTE_COLS = 21,
    SHORT_QUOTE_COLS = 19,
    LAG_COLS = 11,      /* fits "lag unknown" */
    VALUE_GAP_COLS = 2, /* minimum gap between a label and its value */
    OVERDUE_HOPS = 60,  /* a guess, since a program's heartbeat period is unknown */
};

struct panel_line *panel_add_line(struct panel *panel, enum style style, const char *text) {
    /* On overflow, replace the last line, which no panel is tall enough to show. */
    if (panel->line_count < PANEL_LINES_MAX)
        panel->line_count++;

    struct panel_line *line = &panel->lines[panel->line_count - 1];
    *line = (struct panel_line){ .style = style };
    text_copy(line->text, sizeof line->text, text);
    return line;
}

static struct panel_line *panel_add_pair(struct panel *panel, const char *label, enum style style,
                                         const char *value) {
    struct panel_line *line = panel_add_line(panel, STYLE_PLAIN, label);
    line->value = short_format("%s", value);
    line->value_style = style;
    return line;
}

/* Adds a label, a bar showing left_us of total_us, and the time left. */
static void add_timer(struct panel *panel, const char *label, enum style style, int64_t left_us,
                      int64_t total_us) {
    struct panel_line *line =
        panel_add_pair(panel, label, STYLE_PLAIN, panel_format_time(left_us).data);
    line->bar_style = style;
    line->bar_part = left_us;
    line->bar_whole = total_us;
}

/* Adds a label with the first of the NULL-terminated `variants` that fits. */
static void add_longest(struct panel *panel, const char *label, enum style style,
                        const char *const *variants) {
    while (variants[1] != NULL &&
           text_columns(label) + VALUE_GAP_COLS + text_columns(*variants) > panel->cols)
        variants++;
    panel_add_pair(panel, label, style, *variants);
}

const char *panel_heartbeat_symbol(const struct panel *panel) {
    return panel->scene->d->is_ascii ? "hb" : "♥";
}

enum style panel_heartbeat_style(const struct panel *panel, int64_t age_us) {
    const struct scene *scene = panel->scene;
    const struct timers *timers = &scene->view->header.cluster.timers;
    /* The next heartbeat is due after one period, and may take round_us to come round the ring. */
    const int64_t overdue_us = scene->runs_programs ? OVERDUE_HOPS * timers->hop_us
                                                    : timers->heartbeat_us + timers->round_us;
    return panel->is_running && age_us > overdue_us ? STYLE_WARN : STYLE_PLAIN;
}

static void add_heartbeat(struct panel *panel, const char *label) {
    const struct scene *scene = panel->scene;
    const char *heart = panel_heartbeat_symbol(panel);
    if (panel->state->heartbeat_us == TIME_DISTANT_PAST) {
        /* A program's heartbeats may have a type that is not recognised. */
        const char *const none[] = { "no heartbeat yet", text_temp("no %s yet", heart),
                                     text_temp("no %s", heart), NULL };
        const char *const unknown[] = { "heartbeat unknown", text_temp("%s unknown", heart),
                                        text_temp("%s ?", heart), NULL };
        add_longest(panel, label, STYLE_DIM, scene->runs_programs ? unknown : none);
        return;
    }

    const int64_t age_us = time_minus(scene->now_us, panel->state->heartbeat_us);
    const struct short_text age = panel_format_time(age_us);
    const char *const variants[] = { text_temp("heartbeat %s ago", age.data),
                                     text_temp("heartbeat %s", age.data),
                                     text_temp("%s %s ago", heart, age.data),
                                     text_temp("%s %s", heart, age.data), NULL };
    add_longest(panel, label, panel_heartbeat_style(panel, age_us), variants);
}

static bool lag_fits_beside_address(const struct panel *panel) {
    return text_columns(panel->address.data) + VALUE_GAP_COLS + LAG_COLS <= panel->cols;
}

/* Returns true if the panel is tall enough for the lag of add_address().  Call it before adding the
 * term and the report, which come first. */
static bool has_row_for_lag(const struct panel *panel) {
    const struct scene *scene = panel->scene;
    const struct rect *outer = &scene->layout.panel[scene_place(scene, panel->node)];
    const int lines = panel->line_count + (lag_fits_beside_address(panel) ? 3 : 4);
    return scene->layout.fits && lines <= outer->rows - 2;
}

/* Adds a line such as "term 3   ♥ 0.2 s ago".  The left side is the term, or the followed node for
 * a program without terms.  The right side is the last heartbeat's age, or the time down.  Subjects
 * that send packets have no known heartbeats, so they show the time in the current role, or a lag
 * that has no other place. */
static void add_term(struct panel *panel) {
    const struct scene *scene = panel->scene;
    const struct state_node *node = panel->state;
    const bool follows = panel->status == STATUS_FOLLOWER && node->follows != NODE_NONE;
    if (!node->started) {
        panel_add_line(panel, STYLE_PLAIN, "not started");
        return;
    }

    struct text label = text_local(24);
    if (!scene->runs_programs || node->term != TERM_NONE)
        text_appendf(&label, "term %s", compact_term(node->term).data);
    else if (follows)
        text_appendf(&label, "follows %s", node_name(node->follows));
    else if (panel->status == STATUS_LEADER)
        text_append(&label, "leads");

    const int64_t since_us = follows ? panel->report->leader_changed_us : node->changed_us;
    const int64_t age_us = time_minus(scene->now_us, since_us);
    const struct short_text since =
        panel->status == STATUS_DOWN ? panel_format_outage(age_us) : panel_format_time(age_us);
    if (panel->status == STATUS_DOWN) {
        const char *const variants[] = { text_temp("down for %s", since.data),
                                         text_temp("down %s", since.data),
                                         text_temp("✖ %s", since.data), NULL };
        add_longest(panel, label.data, STYLE_PLAIN, variants);
    } else if (panel->is_behind && !has_row_for_lag(panel)) {
        panel_add_pair(panel, label.data, STYLE_WARN, panel->lag.data);
    } else if (scene->view->header.subject->sends_packets) {
        panel_add_pair(panel, label.data, STYLE_PLAIN,
                       since_us == TIME_DISTANT_PAST ? "" : text_temp("for %s", since.data));
    } else {
        add_heartbeat(panel, label.data);
    }
}

static void add_paused(struct panel *panel) {
    const int64_t paused_us = time_minus(panel->scene->now_us, panel->state->changed_us);
    panel_add_line(panel, STYLE_PLAIN,
                   text_temp("paused for %s", panel_format_outage(paused_us).data));
}

/* Adds the keys that revive a down node, unless the user may not act or a lesson is shown. */
static void add_revive(struct panel *panel) {
    const struct dashboard *d = panel->scene->d;
    const uint8_t node = panel->scene->main_node[panel->node];
    if (panel->status != STATUS_DOWN || !panel->state->started || d->playhead->is_past ||
        dashboard_readonly_reason(d) != NULL || dashboard_shows_lesson(d))
        return;

    /* A touch screen has a button for this. */
    if (touch_is_enabled())
        return;

    const bool is_next = targets_revive(d) == node;
    const int key = key_for_node(node);
    struct short_text keys = short_format("%c, then r, revives it", key);
    if (text_columns(keys.data) > panel->cols)
        keys = short_format("keys: %c r", key);
    panel_add_line(panel, STYLE_DIM, is_next ? "r revives it" : keys.data);
}

/* Returns true if the panel has a row for its quote, and that names `leader` as the leader. */
static bool quote_names(const struct panel *panel, uint8_t leader) {
    enum { ROWS_WITH_QUOTE = 5 }; /* the border, the term, the vote and the quote */
    const struct scene *scene = panel->scene;
    return scene->layout.fits && scene->layout.panel[0].rows >= ROWS_WITH_QUOTE &&
           leader != NODE_NONE &&
           state_named_leader(scene->state, panel->node, scene->now_us) == leader;
}

/* Adds the voting line: a leader's lease (as a warning in its last quarter), a follower's vote, a
 * candidate's votes, or a short status. */
static void add_vote(struct panel *panel) {
    static const char *const status_texts[STATUS_COUNT] = {
        [STATUS_FOLLOWER] = "free to vote",
        [STATUS_CANDIDATE] = "announces itself",
        [STATUS_LEASE_EXPIRED] = "lease expired",
        [STATUS_PRE_CANDIDATE] = "in a pre-vote",
    };
    const struct scene *scene = panel->scene;
    const struct timers *timers = &scene->view->header.cluster.timers;
    const uint8_t voted = panel->state->voted_for;
    const int64_t lease_us = time_minus(panel->state->lease_until_us, scene->now_us);
    const int64_t vote_until_us = time_minus(panel->state->vote_until_us, scene->now_us);

    if (panel->status == STATUS_DOWN) {
        add_revive(panel);
    } else if (panel->status == STATUS_PAUSED) {
        add_paused(panel);
    } else if (panel->status == STATUS_LEASE_EXPIRED &&
               state_reported_expired_lease(panel->state)) {
        panel_add_line(panel, STYLE_DIM, "holds no lease");
    } else if (set_has(situation_joining_nodes(scene->state), panel->node)) {
        const char *joining = "joining: no vote yet";
        panel_add_line(panel, STYLE_WARN,
                       text_columns(joining) <= panel->cols ? joining : "still joining");
    } else if (panel->status == STATUS_LEADER) {
        add_timer(panel, "lease", lease_us < timers->lease_us / 4 ? STYLE_WARN : STYLE_LEADER,
                  lease_us, timers->lease_us);
    } else if (panel->status == STATUS_FOLLOWER && vote_until_us > 0) {
        const struct short_text named =
            short_format("vote: %s", voted == NODE_NONE ? "–" : node_name(voted));
        add_timer(panel, quote_names(panel, voted) ? "vote" : named.data, STYLE_BAR, vote_until_us,
                  timers->vote_timeout_us);
    } else if (panel->status == STATUS_CANDIDATE && scene->votes_needed > 0) {
        const struct node_set voters = state_votes_for(scene->state, panel->node);
        panel_add_pair(
            panel, panel_format_votes(scene->state, voters).data, STYLE_PLAIN,
            panel_format_vote_dots(state_count_votes(scene->state, voters), scene->votes_needed)
                .data);
    } else {
        panel_add_line(panel, STYLE_PLAIN, status_texts[panel->status]);
    }
}

/* Adds a built-in node's quote about who leads.  It may take two rows. */
static void add_quote(struct panel *panel) {
    const struct scene *scene = panel->scene;
    const uint8_t leader = state_accepted_leader(scene->state, panel->node, scene->now_us);
    const char *quote =
        text_temp(scene->votes_needed > 0 ? "I vote for %s." : "I follow %s.", node_name(leader));
    const char *named = text_temp("Node %s is the leader.", node_name(leader));
    if (!panel->is_running)
        return;
    if (leader == panel->node)
        quote = "I am the leader!";
    else if (leader == NODE_NONE && panel->status == STATUS_CANDIDATE)
        quote = scene->votes_needed > 0 ? "Vote for me." : "Follow me.";
    else if (leader == NODE_NONE)
        quote = panel->status == STATUS_PRE_CANDIDATE ? "May I lead?" : "I know no leader.";
    else if (state_named_leader(scene->state, panel->node, scene->now_us) == leader)
        quote = named;

    panel_add_line(panel, leader == panel->node ? STYLE_LEADER : STYLE_PLAIN, quote)->is_quote =
        true;
}

/* Returns a program's one-row quote about who leads.  The text may be stored in `buffer`. */
static const char *quote_of_program(const struct panel *panel, char buffer[32]) {
    const bool brief = panel->cols < SHORT_QUOTE_COLS;
    const bool is_polled = panel->scene->view->header.subject->is_polled;
    const uint8_t leader = panel->state->follows;
    const enum kind kind = kinds_of_node(&panel->scene->state->voters.kinds, panel->node);
    if (panel->status == STATUS_LEADER && panel->scene->state->is_multi_primary)
        return brief ? "\"I lead!\"" : "\"I am a primary.\"";
    if (panel->status == STATUS_LEADER)
        return brief ? "\"I lead!\"" : "\"I am the leader!\"";
    if (panel->status == STATUS_CANDIDATE)
        return brief ? "\"May I lead?\"" : "\"I want to lead.\"";
    if (is_polled && text_equal(panel->report->role, ROLE_NAME_UNKNOWN))
        return "does not reply";
    if (kind != KIND_MEMBER)
        return text_format(buffer, 32, brief ? "%s %s" : "\"I am %s %s.\"",
                           kind == KIND_ARBITER ? "an" : "a", kind_names[kind]);
    if (!set_has(state_participants(panel->scene->state), panel->node))
        return brief ? "has no vote" : "\"I have no vote.\"";
    if (!set_has(state_electable(panel->scene->state), panel->node))
        return brief ? "only votes" : "\"I only vote.\"";
    if (is_polled && panel->state->reports_no_leader)
        return "\"I do not lead.\"";
    if (leader == NODE_NONE || leader == panel->node)
        return brief ? "\"Who leads?\"" : "\"I know no leader.\"";

    const bool has_won =
        state_named_leader(panel->scene->state, panel->node, panel->scene->now_us) == leader;
    return text_format(buffer, 32, brief || !has_won ? "\"I follow %s.\"" : "\"%s is the leader.\"",
                       node_name(leader));
}

/* Adds a node program's error or fault, if any.  Otherwise adds the reason that the program
 * reported for its role, or else a quote derived from the role. */
static void add_report(struct panel *panel) {
    const struct view_report *report = panel->report;
    const bool down = panel->status == STATUS_DOWN;
    /* The status line has the whole error, and add_output() shows the last line of stderr. */
    if (report->error[0] != '\0')
        panel_add_line(panel, STYLE_ERROR,
                       report->error_is_exit ? "exited unexpectedly" : report->error);
    else if (node_faults_any(panel->scene->state, panel->node))
        panel_add_line(panel, STYLE_WARN,
                       node_faults_describe(panel->scene->state, panel->node, panel->cols).data);
    else if (panel->status == STATUS_PAUSED)
        add_paused(panel);
    else if (down && report->stored[0] != '\0')
        panel_add_line(panel, STYLE_PLAIN, text_temp("stored %s", report->stored));
    else if (down)
        panel_add_line(panel, STYLE_PLAIN,
                       report->role[0] != '\0' ? text_temp("was %s", report->role) : "");
    else if (report->reason[0] != '\0')
        panel_add_line(panel, STYLE_PLAIN, report->reason);
    else
        panel_add_line(panel, panel->status == STATUS_LEADER ? STYLE_LEADER : STYLE_PLAIN,
                       quote_of_program(panel, (char[32]){}));
}

/* Adds a program's last stderr line (available only for the main cluster in the present), or else
 * its stored state. */
static void add_output(struct panel *panel) {
    const struct dashboard *d = panel->scene->d;
    const bool present = !d->playhead->is_past && panel->scene->view == d->view;
    const char *last = present ? output_last_line(d, panel->node) : "";
    if (last[0] != '\0')
        panel_add_line(panel, STYLE_DIM, last);
    else if (panel->is_running && panel->report->stored[0] != '\0')
        panel_add_line(panel, STYLE_DIM, text_temp("stored %s", panel->report->stored));
    else
        panel_add_line(panel, STYLE_DIM, ""); /* keeps the next line in its row */
}

/* Adds a real node's address and lag, on one line if they fit. */
static void add_address(struct panel *panel) {
    const enum style style = panel->is_behind ? STYLE_WARN : STYLE_DIM;
    const bool shares_line = lag_fits_beside_address(panel);
    panel_add_pair(panel, panel->address.data, style, shares_line ? panel->lag.data : "")->style =
        STYLE_DIM;
    if (!shares_line && panel->lag.data[0] != '\0')
        panel_add_line(panel, style, panel->lag.data);
}

/* Adds which nodes a running node cannot send to, or else which it cannot receive from. */
static void add_connectivity(struct panel *panel) {
    const struct scene *scene = panel->scene;
    const struct node_set disconnected = set_minus(
        set_all(scene->view->node_count), cuts_two_way_peers(&scene->state->cuts, panel->node));
    if (!scene->runs_programs && panel->cols < QUOTE_COLS)
        return; /* the quote needs this row */
    if (!panel->is_running || set_is_empty(disconnected))
        return;

    const struct node_set unreached = scene->state->cuts.blocked[panel->node];
    if (set_is_empty(unreached))
        panel_add_line(panel, STYLE_DIM,
                       text_temp("cannot hear %s", short_letters(disconnected).data));
    else
        panel_add_line(panel, STYLE_DIM,
                       text_temp("cannot reach %s", short_letters(unreached).data));
}

static void add_builtin_lines(struct panel *panel) {
    add_term(panel);
    panel->detail_index = panel->line_count;
    add_vote(panel);
    add_quote(panel);
    add_connectivity(panel);
}

static void add_loss(struct panel *panel) {
    if (panel->loss.data[0] == '\0')
        return;

    panel_add_line(panel, STYLE_WARN, panel->loss.data);
    panel_add_line(panel, STYLE_PLAIN, panel->loss_place.data);
}

static void add_program_lines(struct panel *panel) {
    /* add_report() shows faults such as a hung disk, and then needs the second line. */
    const bool shows_lease = panel->status == STATUS_LEADER &&
                             panel->state->lease_until_us != TIME_NEVER &&
                             !node_faults_any(panel->scene->state, panel->node);

    add_term(panel);
    panel->detail_index = panel->line_count;
    if (shows_lease)
        add_vote(panel);
    add_loss(panel);
    add_report(panel);
    if (panel->address.data[0] != '\0')
        add_address(panel);
    else if (!shows_lease)
        add_output(panel);
    add_connectivity(panel);
}

/* Adds a panel's lines, most important first, since a small screen shows only one or two. */
static void build_lines(struct panel *panel) {
    const struct subject_tui *tui = panel->scene->tui;
    if (tui->add_panel_lines != NULL)
        tui->add_panel_lines(panel);

    if (tui->hides_election) {
        add_loss(panel);
        add_revive(panel);
    } else if (panel->scene->runs_programs) {
        add_program_lines(panel);
    } else {
        add_builtin_lines(panel);
    }
}

struct panel panel_build(const struct scene *scene, uint8_t node, int cols) {
    const enum node_status status = scene->status[node];
    struct panel panel = {
        .scene = scene,
        .view = scene->view,
        .now_us = scene->now_us,
        .node = node,
        .status = status,
        .is_running = status != STATUS_DOWN && status != STATUS_PAUSED,
        .state = &scene->state->node[node],
        .report = &scene->view->reported[node],
        .cols = cols,
        .role = subject_node_appearance(scene->state, node, scene->now_us).role,
    };

    build_lines(&panel);
    return panel;
}
