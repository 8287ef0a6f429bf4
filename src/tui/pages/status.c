/* Draws the title row, the status line and the message line. */
#include "tui/pages/status.h"

#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/checker/monitor.h"
#include "core/checker/unchecked.h"
#include "core/scenario/condition.h"
#include "core/describe/situation.h"
#include "core/describe/view.h"
#include "core/describe/compact.h"
#include "core/trace/availability.h"
#include "core/trace/header.h"
#include "core/trace/leaders.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "core/trace/term.h"
#include "runtime/session/comparison.h"
#include "runtime/session/session_wait.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/layout.h"
#include "tui/draw/strip.h"
#include "tui/draw/style.h"
#include "tui/model/course.h"
#include "tui/model/dashboard.h"
#include "tui/model/lesson.h"
#include "tui/model/pending.h"
#include "tui/model/speed.h"
#include "tui/model/targets.h"
#include "tui/model/touch.h"
#include "tui/pages/lesson_pane.h"
#include "tui/pages/panel_format.h"
#include "tui/pages/scene.h"
#include "tui/subject_tui.h"

/* Removes the items that a lesson has not explained yet. */
static void remove_hidden(const struct dashboard *d, struct strip *strip) {
    for (struct strip_item *item = strip->item; item < strip->item + strip->count; item++) {
        if (lesson_hides(d, item->text))
            item->text[0] = '\0';
    }
}

static void add_clock(const struct dashboard *d, enum style style, struct strip *strip) {
    const char *glyph = d->playhead->is_playing ? "▸" : "‖";
    const bool past = d->playhead->is_past;
    if (past && d->is_live) {
        strip_add(strip, 19, STYLE_WARN, "%s PAST %s ago%s", glyph,
                  compact_duration(dashboard_newest_us(d) - d->now_us).data,
                  if_keyboard(", n returns"));
    } else if (past) {
        strip_add(strip, 19, STYLE_WARN, "REPLAY %s %s of %s", glyph,
                  compact_bare_timestamp(d->now_us).data,
                  compact_timestamp(dashboard_newest_us(d)).data);
    } else if (d->has_ended || d->is_paused) {
        strip_add(strip, 9, STYLE_WARN, d->has_ended ? "over" : "‖ STOPPED");
    }

    struct text text = strip_begin_item(strip, 5, style);
    speed_describe(d, &text);
    /* A replay shows its time in the first item. */
    if (!d->is_live)
        return;

    const bool exact = past || (d->is_paused && !d->has_ended);
    strip_add(strip, 6, style, "%s",
              (exact ? compact_timestamp(d->now_us) : compact_clock(d->now_us)).data);
}

/* Adds the disabled rules (naming the first two), unsafe timers and the breakpoint to the title. */
static void add_setup(const struct dashboard *d, enum style style, struct strip *strip) {
    enum { RULES_NAMED = 2 };
    const struct cluster_config *config = &d->view->header.cluster;
    struct text names = text_local(STRIP_TEXT_BYTES);
    int broken = 0;

    /* The third disabled rule is written as "...", and later ones are only counted. */
    for (int i = 0; i < RULE_COUNT; i++) {
        if (!rule_is_broken(config->broken_rules, (enum rule)i) || broken++ > RULES_NAMED)
            continue;
        text_appendf(&names, "%s%s", broken > 1 ? ", " : "",
                     broken > RULES_NAMED ? "..." : rule_table[i].name);
    }

    if (broken > 0)
        strip_add(strip, 12, STYLE_WARN, "BROKEN RULE%s: %s", broken > 1 ? "S" : "", names.data);
    /* Only the built-in election's timers are known. */
    if (d->view->header.subject->has_known_rules &&
        timers_first_violation(&config->timers) != INEQUALITY_COUNT)
        strip_add(strip, 11, STYLE_WARN, "UNSAFE TIMERS");
    if (!d->breakpoint.is_armed)
        return;

    struct text text = strip_begin_item(strip, 7, style);
    text_append(&text, "stops at: ");
    condition_print(&d->breakpoint.condition, &text);
}

void status_draw_title(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    const struct trace_header *header = &d->view->header;
    const struct rect rect = layout->title;
    /* Seed and engine mean nothing for a subject that runs in real time. */
    const bool details = !header->subject->runs_in_real_time;
    const bool is_behind =
        /* The cluster keeps running, so highlight the whole bar. */
        d->playhead->is_past && d->is_live;
    const enum style style = is_behind ? STYLE_WARN : STYLE_STATUS;
    const struct run_title title = subject_title(header, d->cols);
    struct strip strip = { .separator = "   " };
    if (rect.rows == 0)
        return;

    strip_add(&strip, 5, style, "ringleader");
    strip_add(&strip, 20, style, "%s", title.name);
    add_setup(d, is_behind ? style : STYLE_TITLE, &strip);
    if (title.size_text.data[0] != '\0')
        strip_add(&strip, 3, style, "%s", title.size_text.data);
    else
        strip_add(&strip, 4, style, "%u node%s", d->view->node_count, plural(d->view->node_count));
    if (details)
        strip_add(&strip, 3, style, "seed %" PRIu64, header->seed);

    /* The node command without directories: "python3 raft.py". */
    struct text text = strip_begin_item(&strip, 4, style);
    for (const char *word = title.command; *word != '\0';) {
        const size_t length = strcspn(word, " /");
        if (word[length] != '/') {
            if (text.length > 0)
                text_append_char(&text, ' ');
            text_append_n(&text, word, length);
        }

        word += length + strspn(word + length, " /");
    }

    if (details)
        strip_add(&strip, 1, style, "%s", engine_name(header->engine));
    strip_add(&strip, 2, style, "%s", header->scenario);
    /* While a lesson page is shown, its pane has the course position. */
    text = strip_begin_item(&strip, 7, style);
    if (!dashboard_shows_lesson(d) || d->started.scenario != NULL)
        course_describe_position(d, &text);
    strip.is_right_aligned = true;
    if (d->is_readonly)
        strip_add(&strip, 7, style, "read-only");

    add_clock(d, style, &strip);
    remove_hidden(d, &strip);
    strip_draw_bar(&strip, cells, rect, style);
    if (is_behind)
        cells_set_reverse(cells, rect, 0, 0, rect.cols, true);
}

/* ---- the status line ---- */

static void add_leader(const struct dashboard *d, const struct state *state, int64_t now_us,
                       struct strip *strip) {
    const struct node_set leaders = situation_leaders(state, now_us);
    const struct node_set split = summary_split_brain_at(state, now_us);
    const struct short_text names = compact_node_names(leaders);
    if (!state_is_ready(state)) {
        strip_add(strip, 20, STYLE_WARN, "starting");
    } else if (set_is_empty(leaders)) {
        strip_add(strip, 20, STYLE_WARN, "no leader for %s",
                  panel_format_outage(now_us - state_availability(state, now_us).since_us).data);
    } else if (!set_is_empty(split)) {
        strip_add(strip, 20, STYLE_BAD, "SPLIT BRAIN: %s", compact_node_names(split).data);
    } else if (state_leaders_conflict(state, leaders)) {
        strip_add(strip, 20, STYLE_WARN, "★ %s claim to lead", names.data);
    } else if (leaders_are_several(leaders)) {
        strip_add(strip, 20, STYLE_LEADER, "★ %s lead", names.data);
    } else {
        const uint32_t term = state->node[set_first(leaders)].lease_term;
        const bool has_term = term != TERM_NONE && !lesson_hides(d, "term");
        strip_add(strip, 20, STYLE_LEADER, has_term ? "★ %s leads term %s" : "★ %s leads",
                  names.data, compact_term(term).data);
    }
}

/* Adds the quorum size to the status line, and names any nodes that are joining or leaving the
 * membership.  Returns true if the item also gives the number of live nodes. */
static bool add_quorum(const struct state *state, struct strip *strip) {
    const struct node_set voters = state_voters(state), joining = situation_joining_nodes(state);
    if (state->cluster.policy == QUORUM_NONE) {
        strip_add(strip, 10, STYLE_PLAIN, "no votes needed");
        return false;
    }

    /* Hide the count while the membership of the `active` quorum lags behind kills and revivals,
     * when it would be confusing. */
    if (state_quorum_is_pending(state) || set_is_empty(voters)) {
        strip_add(strip, 10, STYLE_PLAIN, "membership is changing");
        return false;
    }

    /* One item, so that the numbers are never shown without their explanation. */
    struct text text = strip_begin_item(strip, 10, STYLE_PLAIN);
    text_appendf(&text, "quorum %u of %u", state_quorum_size(state), set_count(voters));
    const bool is_active = state->cluster.policy == QUORUM_ACTIVE;
    const bool counts_live = is_active && set_equal(voters, state_live(state));
    if (counts_live)
        text_appendf(&text, " live node%s", plural(set_count(voters)));
    else if (!set_is_empty(joining))
        text_appendf(&text, ", not yet counting %s", short_letters(joining).data);
    else if (is_active && !set_is_empty(state->leaving))
        text_appendf(&text, ", still counting %s", short_letters(state->leaving).data);
    else if (!is_active)
        text_append(&text, " nodes");
    return counts_live;
}

static void add_counts(const struct state *state, struct strip *strip) {
    const uint8_t live = set_count(state_live(state));
    if (live == 0) {
        if (situation_any_node_started(state))
            strip_add(strip, 8, STYLE_PLAIN, "all nodes are down");
        return;
    }

    /* The quorum of programs is unknown. */
    bool shows_live = false;
    if (state->subject->has_known_rules)
        shows_live = add_quorum(state, strip);
    else if (set_count(state_voters(state)) < state->cluster.node_count)
        strip_add(strip, 10, STYLE_PLAIN, "voter%s %s", plural(set_count(state_voters(state))),
                  short_letters(state_voters(state)).data);
    if (!shows_live)
        strip_add(strip, 8, STYLE_PLAIN, "%u live", live);
}

void status_add_cluster(const struct dashboard *d, const struct view *view, int64_t now_us,
                        struct strip *strip) {
    const struct subject_tui *tui = subject_tui_of(view->header.subject);
    if (!tui->hides_election) {
        add_leader(d, view->state, now_us, strip);
        add_counts(view->state, strip);
    }
    if (tui->add_status != NULL)
        tui->add_status(view, now_us, strip);
}

/* Adds the verdict for a run without violations: "safe ✓" if all safety properties were checked, or
 * else what the programs do not report, as in "leases not checked". */
static void add_passing_verdict(const struct monitor *monitor, int64_t now_us,
                                struct strip *strip) {
    static const char *const topics[PROPERTY_RECOVERY] = {
        [PROPERTY_ELECTION_SAFETY] = "terms",
        [PROPERTY_SINGLE_LEADER] = "leases",
        [PROPERTY_KNOWN_LEADER] = "followers"
    }; /* vote-and-term goes with election-safety; the others are always checked */
    const struct unchecked unchecked = monitor_unchecked(monitor, now_us);
    struct text names = text_local(40);

    for (unsigned i = 0; i < PROPERTY_RECOVERY; i++) {
        if (unchecked.reason[i] != UNCHECKED_NONE && topics[i] != NULL)
            text_appendf(&names, "%s%s", names.length > 0 ? ", " : "", topics[i]);
    }

    /* Before the first election, it is too early to know what the programs report. */
    if (names.length == 0)
        strip_add(strip, 15, STYLE_GOOD, "safe ✓");
    else if (monitor->state.elections == 0)
        strip_add(strip, 15, STYLE_PLAIN, "no violation");
    else
        strip_add(strip, 15, STYLE_PLAIN, "%s not checked", names.data);
}

/* Adds the verdict for a run without violations whose subject may reveal them late.  Such a run is
 * never called safe. */
static void add_provisional_verdict(const struct state *state, int64_t now_us,
                                    struct strip *strip) {
    const struct node_set leaders = subject_tui_of(state->subject)->hides_election
                                        ? summary_split_brain_at(state, now_us)
                                        : situation_leaders(state, now_us);
    const bool has_conflict = state_leaders_conflict(state, leaders);
    if (state_is_ready(state))
        strip_add(strip, 13, has_conflict ? STYLE_WARN : STYLE_PLAIN,
                  has_conflict ? "at risk" : "no violation yet");
}

/* Adds the verdict on the right, such as "single leader violated at 3.1 s +1 · UNSAFE ✗": the first
 * violated property and the number of others.  Expected violations count only if there are no
 * unexpected ones. */
static void add_verdict(const struct view *view, const struct monitor *monitor, int64_t now_us,
                        struct strip *strip) {
    const bool expected = view->unexpected_violations == 0;
    int count = 0, first = 0;
    bool is_unsafe = false;
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        const struct view_property *property = &view->property[i];
        /* Skip those that have held and, if there are unexpected violations, those that were
         * only violated as expected. */
        if (property->first_us == TIME_DISTANT_PAST || (!expected && property->unexpected == 0))
            continue;

        is_unsafe |= property_is_safety((enum property)i);
        if (count++ == 0 || property->first_us < view->property[first].first_us)
            first = i;
    }

    strip->is_right_aligned = true;
    if (count > 0) {
        const enum style style = expected ? STYLE_WARN : STYLE_BAD;
        struct text text = strip_begin_item(strip, 2, style);
        text_appendf(&text, "%s violated %s", property_info(first)->title,
                     expected ? "as expected" : "at ");
        if (!expected)
            text_append(&text, compact_clock(view->property[first].first_us).data);
        if (count > 1)
            text_appendf(&text, " +%d", count - 1);

        strip_add(strip, 15, style, is_unsafe ? "UNSAFE ✗" : "FAILED ✗");
    } else if (view->header.subject->has_startup) {
        add_provisional_verdict(view->state, now_us, strip);
    } else {
        add_passing_verdict(monitor, now_us, strip);
    }
}

void status_draw_cluster(const struct scene *self, struct rect rect) {
    enum { NARROW_COLS = 30 }; /* below this, the cluster's name has priority */
    const struct dashboard *d = self->d;
    const bool second = self->view != d->view;
    struct strip strip = { .separator = " · " };
    struct text name = strip_begin_item(&strip, rect.cols < NARROW_COLS ? 20 : 12, STYLE_TITLE);
    comparison_append_label(d->comparison, second ? COMPARISON_SECOND : COMPARISON_FIRST, &name);
    add_verdict(self->view, second ? &d->comparison->session.monitor : &d->session->monitor,
                d->now_us, &strip);
    strip_draw(&strip, self->cells, rect);

    /* The name gets a margin of one column, and leaves a blank before the verdict. */
    const int end = strip.count > 1 ? strip.item[strip.count - 1].col : rect.cols;
    if (strip.item[0].cols == 0)
        draw_text_truncated(self->cells, rect, 0, 1, end - 2, STYLE_TITLE, name.data);
}

/* ---- the message line ---- */

/* Appends what a real-time run has been waiting for, and returns true, if the wait is long and the
 * present is shown.  A scenario's planned wait is omitted, since its pane counts it down. */
static bool describe_long_wait(const struct dashboard *d, struct text *out) {
    struct session_wait wait;
    if (d->playhead->is_past || !d->view->header.subject->runs_in_real_time ||
        !session_current_wait(d->session, &wait) || wait.is_scheduled)
        return false;

    const int64_t waited_us = d->now_us - wait.since_us;
    if (waited_us < waiting_display_delay_us() && !wait.is_urgent)
        return false;

    waiting_describe(wait.description, waited_us,
                     wait.until_us == TIME_NEVER ? TIME_NEVER : wait.until_us - wait.since_us, out);
    return true;
}

/* Appends the keys for `advice`, such as "; h heals the network" or "; 4 s resumes D", where the
 * digit selects the node.  Repairs are offered only if the user can act. */
static void append_advice(const struct dashboard *d, enum advice advice, struct text *out) {
    if (advice == ADVICE_EXPLAIN && !d->view->header.subject->is_polled)
        text_append(out, "; y explains why");
    if (advice == ADVICE_NONE || advice == ADVICE_EXPLAIN)
        return;
    if (d->playhead->is_past || dashboard_readonly_reason(d) != NULL)
        return;

    if (advice == ADVICE_HEAL) {
        text_append(out, "; h heals the network");
        return;
    }

    if (advice == ADVICE_REVIVE) {
        if (targets_revive(d) != NODE_NONE)
            text_appendf(out, "; r revives %s", node_name(targets_revive(d)));
        return;
    }

    /* The affected nodes: those that are paused, or whose disk hangs or is full. */
    const struct state *state = d->view->state;
    const bool resumes = advice == ADVICE_RESUME;
    const struct node_set faulty =
        resumes ? set_minus(state_live(state), state_running(state)) : state_stuck_disks(state);
    const char *action = resumes ? "s resumes" : "f repairs";

    /* Prefer the leader, then the selected node, then one whose vote counts. */
    const struct node_set voters = set_intersect(faulty, state_voters(state));
    uint8_t node = state_leader(state, d->now_us);
    if (node == NODE_NONE || !set_has(faulty, node))
        node = d->selected_node;
    if (!set_has(faulty, node))
        node = set_first(set_is_empty(voters) ? faulty : voters);
    /* Another node has to be selected first: by the keys 1 to 9, or 0 for the tenth. */
    if (node == d->selected_node)
        text_appendf(out, "; %s %s", action, node_name(node));
    else
        text_appendf(out, "; %d %s %s", (node + 1) % 10, action, node_name(node));
}

/* Appends a sentence about the displayed time, and returns its style.  In order of priority: the
 * end of the run, a node's recent error, a hint for a program's author, or a leadership summary
 * with advice. */
static enum style describe_situation(const struct dashboard *d, struct text *out) {
    enum { ERROR_SHOWN_US = 3000000 };
    static const enum style styles[] = { [SITUATION_OK] = STYLE_PLAIN,
                                         [SITUATION_WARN] = STYLE_WARN,
                                         [SITUATION_BAD] = STYLE_BAD };
    const struct view *view = d->view;

    if (d->has_ended && set_is_empty(state_live(view->state))) {
        text_append(out, "the run is over");
        return STYLE_PLAIN;
    }

    /* The selected node's own error is preferred to the last one of any program. */
    if (view->error[0] != '\0' && time_minus(d->now_us, view->error_us) <= ERROR_SHOWN_US) {
        const char *node_error = view->reported[d->selected_node].error;
        text_appendf(out, "%s", node_error[0] != '\0' ? node_error : view->error);
        return STYLE_BAD;
    }

    if (d->is_live && view->header.subject->speaks_node_protocol &&
        state_leader(view->state, d->now_us) == NODE_NONE &&
        monitor_hint(&d->session->monitor, out))
        return STYLE_WARN;

    struct situation summary, other;
    situation_summarize(view->state, d->now_us, &summary);
    /* During a lesson, show only alarms. */
    if (summary.severity != SITUATION_BAD && lesson_pane_replaces_hints(d))
        return STYLE_PLAIN;

    /* Only the main page shows both clusters. */
    if (d->comparison != NULL && dashboard_is_home(d)) {
        /* Describe the cluster with the more severe situation, or the one that still has no
         * leader. */
        const struct state *state = comparison_view(d->comparison, d->now_us)->state;
        situation_summarize(state, comparison_time_us(d->comparison, d->now_us), &other);

        const bool elects = state_leader(state, d->now_us) == NODE_NONE &&
                            state_leader(view->state, d->now_us) != NODE_NONE;
        const bool second =
            other.severity > summary.severity || (other.severity == summary.severity && elects);
        if (second)
            summary = other;

        comparison_append_label(d->comparison, second ? COMPARISON_SECOND : COMPARISON_FIRST, out);
        text_append(out, ": ");
    }

    text_append(out, summary.text);

    /* The footer also shows the keys, so omit the advice rather than truncate it. */
    struct text advice = text_local(40);
    append_advice(d, summary.advice, &advice);
    if (text_columns(out->data) + text_columns(advice.data) <= d->cols - 2)
        text_append(out, if_keyboard(advice.data));

    return styles[summary.severity];
}

void status_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    enum { TITLE_REST_COLS = 56 }; /* with fewer beside the name, the title may lose its clock */
    struct strip strip = { .separator = " · " };
    const int name_cols = text_columns(subject_title(&d->view->header, d->cols).product);
    /* Without a title row, or with a long product name, the title's clock cannot show that time is
     * stopped. */
    const bool has_no_clock =
        layout->title.rows == 0 || (name_cols > 0 && d->cols < name_cols + TITLE_REST_COLS);
    if (has_no_clock) {
        if (d->playhead->is_past)
            strip_add(&strip, 19, STYLE_WARN, "%s %s", d->playhead->is_playing ? "▸" : "‖",
                      d->is_live ? "PAST" : "REPLAY");
        else if (d->has_ended || d->is_paused)
            strip_add(&strip, 19, STYLE_WARN, d->has_ended ? "over" : "‖ STOPPED");
    }

    status_add_cluster(d, d->view, d->now_us, &strip);
    add_verdict(d->view, &d->session->monitor, d->now_us, &strip);
    remove_hidden(d, &strip);
    strip_draw(&strip, cells, layout->status);

    /* The status message replaces the sentence, but a command echo does not hide a warning. */
    struct text sentence = text_local(240);
    enum style style = STYLE_KEY;
    if (d->pending.count > 0)
        pending_describe(d, &sentence);
    else if (describe_long_wait(d, &sentence))
        style = STYLE_WARN;
    else
        style = describe_situation(d, &sentence);

    const bool has_warning =
        style != STYLE_PLAIN || state_leader(d->view->state, d->now_us) == NODE_NONE;
    const bool shows_message =
        d->status_message[0] != '\0' && (d->status_is_error || !d->status_is_echo || !has_warning);
    if (shows_message)
        style = d->status_is_error ? STYLE_ERROR : STYLE_TITLE;

    draw_wrapped_text(cells, layout->message, 0, style,
                      shows_message ? d->status_message : sentence.data);
}
