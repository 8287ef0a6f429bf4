#include <inttypes.h>
#include <string.h>

#include "tui/draw/draw.h"
#include "tui/pages/pages.h"
#include "tui/pages/scene.h"

/* ---- title -------------------------------------------------------------------------- */

enum { RULES_SAID = 2 }; /* by name; of more the title only says that there are */

/* To the millisecond, steps are that small: "12.345 s", "1:02:03.456". */
static void add_moment(struct text *out, int64_t us, bool unit) {
    const bool hours = us >= 3600 * US_PER_S;
    if (hours) words_add_hours(out, us);
    else text_add_int(out, us / US_PER_S);
    text_addf(out, ".%03d%s", (int)(us / US_PER_MS % 1000), unit && !hours ? " s" : "");
}

static const char *playing(const struct dashboard *d) {
    return d->playhead.playing ? "▸ " : "‖ ";
}

static void add_mark(const struct dashboard *d, struct strip *strip) {
    struct text words;
    if (!d->playhead.past && !d->ended && !d->paused) return;
    strip_begin(strip, 19, STYLE_WARN, &words); /* only who leads matters more */
    if (d->playhead.past) {
        text_addf(&words, "%s%s", playing(d), d->live ? "PAST" : "REPLAY");
    } else {
        text_add(&words, d->ended ? "over" : "‖ PAUSED");
    }
}

/* Unmistakably not the present: where the playhead is, and the way back. */
static void add_past_items(const struct dashboard *d, bool marked, struct strip *strip,
                           enum style style) {
    struct text words;
    strip_begin(strip, marked ? 11 : 19, STYLE_WARN, &words);
    if (d->live) {
        if (!marked) text_add(&words, playing(d));
        if (!marked) text_add(&words, "PAST ");
        words_add_duration(&words, newest_us(d) - d->now_us);
        text_addf(&words, " back, %s now", "n");
    } else {
        if (!marked) text_add(&words, "REPLAY ");
        if (!marked) text_add(&words, playing(d));
        add_moment(&words, d->now_us, false);
        text_add(&words, " of ");
        add_moment(&words, newest_us(d), true);
    }
    strip_right(strip);
    strip_begin(strip, 5, style, &words);
    speed_say(d, &words);
    strip_right(strip);
    if (why_not_act(d) == NULL) {
        strip_say(strip, 1, style, "a fault here makes a branch");
        strip_right(strip);
    }
    if (!d->live) return;
    strip_begin(strip, 6, style, &words);
    add_moment(&words, d->now_us, true);
    strip_right(strip);
}

static void add_clock_items(const struct dashboard *d, bool marked, struct strip *strip,
                            enum style style) {
    struct text words;
    if (d->playhead.past) {
        add_past_items(d, marked, strip, style);
        return;
    }
    if (!marked && (d->ended || d->paused)) {
        strip_say(strip, 9, STYLE_WARN, d->ended ? "over" : "‖ PAUSED");
        strip_right(strip);
    }
    strip_begin(strip, 5, style, &words);
    speed_say(d, &words);
    strip_right(strip);
    strip_begin(strip, 6, style, &words);
    if (d->paused && !d->ended) { /* `.` goes on by a hop, which may be less than 0.1 s */
        add_moment(&words, d->now_us, true);
    } else {
        words_add_clock(&words, d->now_us);
    }
    strip_right(strip);
}

/* What makes the run another than that of the protocol, and what will stop it. */
static void add_setup_items(const struct dashboard *d, struct strip *strip, enum style style) {
    const struct elect_config *config = &d->view->header.elect;
    struct text words;
    int broken = 0;
    for (int i = 0; i < RULE_COUNT; i++) broken += rule_broken(config->broken, (enum rule)i);
    if (broken > 0) {
        strip_begin(strip, 12, STYLE_WARN, &words);
        text_add(&words, broken > 1 ? "BROKEN RULES:" : "BROKEN RULE:");
        for (int i = 0, said = 0; i < RULE_COUNT; i++) {
            if (!rule_broken(config->broken, (enum rule)i)) continue;
            if (said++ == RULES_SAID) {
                text_add(&words, ", ...");
                break;
            }
            text_addf(&words, "%s%s", said > 1 ? ", " : " ", rule_table[i].name);
        }
    }
    if (!config->programs && timers_broken(&config->timers) != INEQUALITY_COUNT)
        strip_say(strip, 11, STYLE_WARN, "UNSAFE TIMERS");
    if (!d->breakpoint.active) return;
    strip_begin(strip, 7, style, &words);
    text_add(&words, "stops at: ");
    condition_print(&d->breakpoint.condition, &words);
}

/* What the nodes run, without folders: "python3 raft.py". */
static void add_program_item(const struct dashboard *d, struct strip *strip, enum style style) {
    const char *command = d->view->header.programs.command;
    struct text words;
    if (command[0] == '\0') return;
    strip_begin(strip, 4, style, &words);
    for (const char *word = command; *word != '\0';) {
        const size_t length = strcspn(word, " ");
        size_t from = length;
        while (from > 0 && word[from - 1] != '/') from--;
        if (word > command) text_add_char(&words, ' ');
        text_add_n(&words, word + from, length - from);
        word += length + strspn(word + length, " ");
    }
}

/* "Redis 7.0.15, short time-outs"; of a long name as much as fits. */
static void add_system_item(const struct dashboard *d, int weight, enum style style,
                            struct strip *strip) {
    struct trace_header header = d->view->header;
    struct text words;
    if (header.programs.system[0] == '\0') return;
    strip_begin(strip, weight, style, &words);
    for (size_t bytes = sizeof header.programs.system; bytes > 1; bytes--) {
        text_copy(header.programs.system, bytes, d->view->header.programs.system);
        words = text_in(words.at, words.bytes);
        header_add_system(&header, &words);
        if (!words.cut && cells_width(words.at) <= d->cols - 2) return;
    }
}

void title_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    const struct rect rect = layout->title;
    struct strip strip = { .separator = "   " };
    struct text words;
    const bool system = d->view->header.elect.system;
    if (rect.rows == 0) return;
    const bool elsewhere =
        d->playhead.past && d->live; /* the cluster runs on: the whole bar says so */
    const enum style style = elsewhere ? STYLE_WARN : STYLE_STATUS;
    for (int col = 0; col < rect.cols; col++) cells_put(cells, rect, 0, col, ' ', style);
    strip_say(&strip, 5, style, "ringleader"); /* the clock matters more */
    add_system_item(d, 20, style, &strip);
    add_setup_items(d, &strip, elsewhere ? style : STYLE_TITLE);
    strip_begin(&strip, 4, style, &words);
    text_addf(&words, "%u nodes", d->view->nodes);
    if (!system && !d->projector) {
        strip_begin(&strip, 3, style, &words);
        text_addf(&words, "seed %" PRIu64, d->view->header.seed);
    }
    add_program_item(d, &strip, style);
    if (!system && !d->projector) strip_say(&strip, 1, style, engine_name(d->view->header.engine));
    strip_say(&strip, 2, style, d->view->header.scenario);
    struct text place = text_local(48);
    playlist_say_place(d, &place);
    strip_say(&strip, 7, style, place.at);
    if (d->readonly) {
        strip_say(&strip, 7, style, "read-only");
        strip_right(&strip);
    }
    add_clock_items(d, false, &strip, style);
    strip_fit(&strip, rect.cols);
    strip_draw(&strip, cells, rect);
    if (elsewhere) cells_mark(cells, rect, 0, 0, rect.cols, true);
    for (int i = 0; i < strip.count; i++) {
        const struct strip_item *item = &strip.item[i];
        if (item->style != STYLE_WARN || item->cols == 0) continue;
        cells_put(cells, rect, 0, item->col - 1, ' ', STYLE_WARN);
        cells_put(cells, rect, 0, item->col + item->cols, ' ', STYLE_WARN);
        cells_mark(cells, rect, 0, item->col - 1, item->cols + 2, true);
    }
}

/* ---- status line ------------------------------------------------------------------ */

/* Of programs several may lead by right: an old leader has not heard yet. */
static void add_leader_item(const struct dashboard *d, struct strip *strip) {
    const struct state *state = d->view->state;
    const bool programs = state->elect.programs;
    const struct node_set leaders =
        programs ? told_leaders(state, d->now_us) : state_leaders(state, d->now_us);
    const uint8_t count = set_count(leaders);
    const bool late = programs && count > 1 && told_is_late(state, leaders);
    struct text words;
    if (count == 0 || !writes_ready(&state->writes)) {
        strip_say(strip, 20, STYLE_WARN, writes_ready(&state->writes) ? "no leader" : "starting");
        return;
    }
    strip_begin(strip, 20, count == 1 ? STYLE_LEADER : late ? STYLE_WARN : STYLE_BAD, &words);
    text_add(&words, count == 1 || late ? "★ " : "SPLIT BRAIN: ");
    words_add_names(&words, leaders);
    if (count == 1 || late) text_add(&words, count == 1 ? " leads" : " lead");
    const uint32_t term = state->node[set_first(leaders)].lease_term;
    if (count > 1 || term == TERM_NONE) return;
    text_add(&words, " term ");
    words_add_term(&words, term);
}

/* How long nobody could act, at most.  What is over at once is none. */
static void add_outage_item(const struct dashboard *d, struct strip *strip) {
    enum { SHORT_US = 100000 };
    const struct outage longest = state_availability(d->view->state, d->now_us).longest;
    struct text words;
    if (longest.length_us < SHORT_US) return;
    strip_begin(strip, 1, STYLE_PLAIN, &words);
    text_add(&words, "longest outage ");
    add_tenths(&words, longest.length_us);
}

/* Where clients write, they know better. */
static void add_writes_items(const struct dashboard *d, struct strip *strip) {
    const struct writes *writes = &d->view->state->writes;
    const int64_t stopped_us = writes_stopped_us(writes, d->now_us);
    struct text words;
    if (stopped_us > 0) {
        strip_begin(strip, 17, STYLE_BAD, &words);
        text_addf(&words, "no write confirmed for %ld s", (long)(stopped_us / US_PER_S));
    }
    strip_begin(strip, writes->gone > 0 ? 16 : 14, writes->gone > 0 ? STYLE_BAD : STYLE_PLAIN,
                &words);
    add_write_counts(&words, writes->confirmed, writes->gone);
}

static void add_votes_item(const struct view *view, struct strip *strip) {
    const uint8_t voters = set_count(state_voters(view->state));
    struct text words;
    if (!view->header.elect.programs) strip_begin(strip, 10, STYLE_PLAIN, &words);
    if (view->header.elect.programs) (void)voters; /* nobody knows what it takes */
    else if (view->header.elect.policy == QUORUM_NONE) text_add(&words, "no votes needed");
    else if (voters == 0) text_add(&words, "nobody may vote"); /* the active list is empty */
    else text_addf(&words, "%u of %u votes needed", state_quorum_size(view->state), voters);
    if (voters > 0 && voters < view->nodes)
        strip_say(strip, 9, STYLE_PLAIN, "the dead are struck off");
    strip_begin(strip, 8, STYLE_PLAIN, &words);
    text_addf(&words, "%u live", set_count(state_live(view->state)));
}

/* "AB join" */
static void add_change(struct strip *strip, struct node_set who, const char *does) {
    struct text words;
    if (set_is_empty(who)) return;
    strip_begin(strip, 3, STYLE_DIM, &words);
    text_add_set(&words, who, NULL);
    text_addf(&words, " %s%s", does, set_count(who) > 1 ? "" : "s");
}

static void add_list_items(const struct view *view, struct strip *strip) {
    if (view->header.elect.policy != QUORUM_ACTIVE) return;
    add_change(strip, view->state->joining, "join");
    add_change(strip, view->state->leaving, "leave");
}

/* How many properties broke, and which of them first; only unexpected ones if there are any. */
static int count_broken(const struct view *view, enum property *first) {
    int count = 0;
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        const struct view_property *property = &view->property[i];
        if (property->first_us == TIME_PAST) continue;
        if (view->violations > 0 && property->unexpected == 0) continue;
        if (count++ == 0 || property->first_us < view->property[*first].first_us) {
            *first = (enum property)i;
        }
    }
    return count;
}

/* "safe ✓", or what the programs do not tell: "leases not judged".  Before anybody leads nobody can
 * know. */
static void add_safe_item(const struct monitor *monitor, int64_t now_us, struct strip *strip) {
    const struct unjudged unjudged = monitor_unjudged(monitor, now_us);
    static const char *const about[PROPERTY_L1] = {
        [PROPERTY_S1] = "terms", [PROPERTY_S2] = "leases", [PROPERTY_S6] = "followers"
    }; /* S3 goes with S1, the others are always judged */
    struct text names = text_local(40), words;
    for (unsigned i = 0; i < PROPERTY_L1; i++) {
        if (unjudged.why[i] == UNJUDGED_NOT || about[i] == NULL) continue;
        text_addf(&names, "%s%s", names.length > 0 ? ", " : "", about[i]);
    }
    strip_begin(strip, 15, names.length > 0 ? STYLE_PLAIN : STYLE_GOOD, &words);
    if (names.length == 0) text_add(&words, "safe ✓");
    else if (monitor->state.elections == 0) text_add(&words, "no violation");
    else text_addf(&words, "%s not judged", names.at);
    strip_right(strip);
}

/* "lease exclusivity broken at 3.1 s +1   UNSAFE ✗" */
static void add_safety_item(const struct view *view, const struct monitor *monitor, int64_t now_us,
                            struct strip *strip) {
    enum property first = PROPERTY_COUNT;
    const int count = count_broken(view, &first);
    const bool only_expected = view->violations == 0;
    struct text words;
    if (count == 0 && view->header.elect.system) { /* a loss shows only later: it is never "safe" */
        const bool two = set_count(told_leaders(view->state, now_us)) > 1;
        if (!writes_ready(&view->state->writes)) return;
        strip_say(strip, 13, two ? STYLE_WARN : STYLE_PLAIN, two ? "at risk" : "no violation yet");
        strip_right(strip);
        return;
    }
    if (count == 0) {
        add_safe_item(monitor, now_us, strip);
        return;
    }
    const enum style style = only_expected ? STYLE_WARN : STYLE_BAD;
    strip_begin(strip, 2, style, &words);
    text_addf(&words, "%s broken ", property_info[first].title);
    text_add(&words, only_expected ? "as expected" : "at ");
    if (!only_expected) words_add_clock(&words, view->property[first].first_us);
    if (count > 1) text_addf(&words, " +%d", count - 1);
    strip_right(strip);
    strip_say(strip, 15, style, "UNSAFE ✗");
    strip_right(strip);
}

void world_status_draw(struct dashboard *d, const struct view *view, bool second, struct rect rect,
                       struct cells *cells) {
    enum { NARROW = 30 }; /* there it matters most which world this is */
    struct strip strip = { .separator = " · " };
    const struct strip_item *name = &strip.item[0], *verdict;
    struct text words;
    strip_begin(&strip, rect.cols < NARROW ? 20 : 12, STYLE_TITLE, &words);
    second_label(d->second, second, &words);
    add_safety_item(view, second ? &d->second->session.monitor : &d->session->monitor, d->now_us,
                    &strip);
    verdict = &strip.item[strip.count - 1];
    strip_fit(&strip, rect.cols);
    strip_draw(&strip, cells, rect);
    if (name->cols == 0)
        draw_text_cut(cells, rect, 0, 1, (verdict == name ? rect.cols : verdict->col) - 2,
                      name->style, name->text);
}

static void draw_status(const struct dashboard *d, const struct layout *layout,
                        struct cells *cells) {
    struct strip strip = { .separator = " · " };
    const bool alone = layout->title.rows == 0;
    /* a system's name may leave no room for the clock in the title */
    const int name_cols = cells_width(d->view->header.programs.system);
    if (alone || (name_cols > 0 && d->cols < name_cols + 56)) add_mark(d, &strip);
    add_leader_item(d, &strip);
    add_votes_item(d->view, &strip);
    if (d->view->header.elect.clients) add_writes_items(d, &strip);
    else if (writes_ready(&d->view->state->writes)) add_outage_item(d, &strip);
    add_list_items(d->view, &strip);
    if (alone) add_system_item(d, 12, STYLE_PLAIN, &strip);
    if (alone) add_clock_items(d, true, &strip, STYLE_DIM);
    add_safety_item(d->view, &d->session->monitor, d->now_us, &strip);
    strip_fit(&strip, layout->status.cols);
    strip_draw(&strip, cells, layout->status);
}

/* ---- the sentence ------------------------------------------------------------------ */

/* May a person do something about it now? */
static bool in_our_hands(const struct dashboard *d) {
    return d->live && !d->readonly && !d->ended && !d->playhead.past;
}

/* Whom to wake or revive: the leader, else the selected node, else one that counts. */
static uint8_t patient(const struct dashboard *d, enum remedy way) {
    const struct state *state = d->view->state;
    const struct node_set awake = state_awake(state), live = state_live(state);
    const struct node_set lie = way == REMEDY_FREE   ? state->hung_disks
                                : way == REMEDY_WAKE ? set_minus(live, awake)
                                                     : set_minus(set_all(state->elect.nodes), live);
    const struct node_set count = set_and(lie, state_voters(state));
    const uint8_t leader = state_leader(state, d->now_us);
    if (leader != NODE_NONE && set_has(lie, leader)) return leader;
    if (set_has(lie, d->selected)) return d->selected;
    return set_first(set_is_empty(count) ? lie : count);
}

/* "h heals the ring", "4 r revives D"; the labels stand in the table, so that they are never wrong.
 */
static void add_remedy(const struct dashboard *d, enum remedy way, struct text *out) {
    if (way == REMEDY_ASK_WHY) text_addf(out, "; %s says why", "y");
    if (way == REMEDY_NONE || way == REMEDY_ASK_WHY || !in_our_hands(d)) return;
    if (way == REMEDY_HEAL) {
        text_addf(out, "; %s heals the ring", "h");
        return;
    }
    const uint8_t node = patient(d, way);
    text_add(out, "; ");
    if (node != d->selected) text_addf(out, "%d ", (node + 1) % 10);
    if (way == REMEDY_WAKE) text_addf(out, "%s wakes ", "s");
    else if (way == REMEDY_FREE) text_addf(out, "%s frees ", "d");
    else text_addf(out, "%s revives ", "r");
    text_add(out, node_name(node));
}

/* Of two worlds the one that is worse off, or has no leader yet. */
static void summarize(const struct dashboard *d, struct summary *brief, struct text *out) {
    beliefs_summary(d->view->state, d->now_us, brief);
    if (d->second == NULL || d->page != &main_page) return;
    struct summary other;
    const struct state *beside = second_view(d->second, d->now_us)->state;
    beliefs_summary(beside, second_time_us(d->second, d->now_us), &other);
    const bool elects = state_leader(beside, d->now_us) == NODE_NONE &&
                        state_leader(d->view->state, d->now_us) != NODE_NONE;
    const bool second = other.tone > brief->tone || (other.tone == brief->tone && elects);
    if (second) *brief = other;
    second_label(d->second, second, out);
    text_add(out, ": ");
}

/* What is wrong with a program matters more than who leads, for a while. */
static bool say_error(const struct dashboard *d, struct text *out) {
    enum { WHILE_US = 3000000 };
    const struct view *view = d->view;
    const char *own = view->reported[d->selected].error;
    if (view->error[0] == '\0' || time_minus(d->now_us, view->error_us) > WHILE_US) return false;
    text_addf(out, "%s", own[0] != '\0' ? own : view->error);
    return true;
}

static enum style explain(const struct dashboard *d, struct text *out) {
    static const enum style styles[] = {
        [TONE_CALM] = STYLE_PLAIN, [TONE_WARN] = STYLE_WARN, [TONE_BAD] = STYLE_BAD
    };
    struct summary brief;
    if (d->ended && set_is_empty(state_live(d->view->state))) {
        text_add(out, "the run is over");
        return STYLE_PLAIN;
    }
    if (say_error(d, out)) return STYLE_BAD;
    if (d->live && !d->view->header.elect.system && monitor_hint(&d->session->monitor, out))
        return STYLE_WARN;
    summarize(d, &brief, out);
    text_add(out, brief.says);
    add_remedy(d, brief.way, out);
    return styles[brief.tone];
}

static void draw_message(const struct dashboard *d, struct rect rect, struct cells *cells) {
    struct text words = text_local(240);
    enum style style = explain(d, &words);
    /* a command is seen in what it does, too: why nobody leads is worth more */
    const bool matters =
        style != STYLE_PLAIN || state_leader(d->view->state, d->now_us) == NODE_NONE;
    if (d->answer[0] != '\0' && (d->answer_bad || !d->answer_echo || !matters)) {
        text_copy(words.at, words.bytes, d->answer);
        style = d->answer_bad ? STYLE_ERROR : STYLE_TITLE;
    }
    (void)draw_lines(cells, rect, 0, style, words.at);
}

void status_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    draw_status(d, layout, cells);
    draw_message(d, layout->message, cells);
}
