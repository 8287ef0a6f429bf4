/* What pages show only of a service: who works, the panels of its copies and its store, and a bar
 * of each copy's work. */
#include "tui/pages/service_parts.h"

#include "base/macros.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "trace/cuts.h"
#include "trace/event.h"
#include "trace/state.h"
#include "trace/summary.h"
#include "trace/work.h"
#include "trace/work_stretches.h"
#include "trace/writes.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/look.h"
#include "tui/draw/strip.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/pages/figure.h"
#include "tui/pages/scene.h"
#include "view/view.h"
#include "view/work_log.h"
#include "why/node_faults.h"
#include "why/why_service.h"
#include "why/words.h"

#define BAR_STEP_US (30 * US_PER_S) /* a bar shows this much time, or a multiple of it */

static bool is_store(const struct state *state, uint8_t node) {
    return set_has(why_service_store(state), node);
}

struct look service_look(const struct state *state, uint8_t node, int64_t now_us) {
    const enum node_status status = why_service_status(state, node, now_us);
    if (status == STATUS_FOLLOWER && is_store(state, node))
        return (struct look){ STYLE_TITLE, "■", U'│' };
    return look_of_status[status];
}

const char *service_heading(const struct state *state, uint8_t node, int64_t now_us) {
    if (is_store(state, node) && !set_has(state_awake(state), node))
        return "store";
    return why_service_word(state, node, now_us);
}

/* ---- the headline and the status line ---- */

/* Returns for how long no copy has worked under this lock, or under any if it is NULL. */
static int64_t vacant_for_us(const struct scene *self, const struct work_lock *vacant) {
    const struct work *work = &self->state->work;
    int64_t last_us = vacant != NULL ? vacant->last_us : 0;
    for (uint8_t lock = 0; lock < work->lock_count && vacant == NULL; lock++)
        last_us = time_max(last_us, work->lock[lock].last_us);
    return time_minus(self->now_us, last_us);
}

enum style service_describe_headline(const struct scene *self, struct text *out) {
    const struct state *state = self->state;
    const struct node_set workers = why_service_workers(state, self->now_us);
    const struct node_set split = summary_split_brain_at(state, self->now_us);
    const struct work_lock *vacant = why_service_vacant_lock(state, self->now_us);
    const char *trouble = why_service_store_trouble(state, NULL);
    enum style style = STYLE_LEADER;

    if (!writes_ready(&state->writes)) {
        text_addf(out, "starting\nfor %s\n", figure_time(self->now_us).data);
        return STYLE_WARN;
    }

    if (!set_is_empty(split)) {
        text_addf(out, "SPLIT BRAIN\n%s %s work\n", words_names(split).data,
                  set_count(split) == 2 ? "both" : "all");
        style = STYLE_BAD;
    } else if (set_is_empty(workers)) {
        text_addf(out, "no copy works\nfor %s\n", figure_time(vacant_for_us(self, NULL)).data);
        style = vacant != NULL ? STYLE_WARN : STYLE_PLAIN;
    } else if (vacant != NULL) {
        text_addf(out, "no work under %s\nfor %s\n", vacant->name,
                  figure_time(vacant_for_us(self, vacant)).data);
        style = STYLE_WARN;
    } else if (set_count(workers) > 1) {
        text_addf(out, "★ %s work\nunder different locks\n", words_names(workers).data);
    } else {
        const int64_t since_us =
            work_stretches_from_us(&state->work, set_first(workers), self->now_us);
        text_addf(out, "★ %s works\nfor %s\n", words_names(workers).data,
                  figure_time(self->now_us - since_us).data);
    }

    if (trouble != NULL)
        text_addf(out, "the store %s\n", trouble);
    return style;
}

void service_add_status(const struct dashboard *d, struct strip *strip) {
    const struct state *state = d->view->state;
    const struct node_set workers = why_service_workers(state, d->now_us);
    const struct node_set split = summary_split_brain_at(state, d->now_us);
    const struct node_set copies = why_service_copies(state);
    const struct work_lock *vacant = why_service_vacant_lock(state, d->now_us);
    const char *trouble = why_service_store_trouble(state, NULL);

    if (!writes_ready(&state->writes))
        strip_add(strip, 20, STYLE_WARN, "starting");
    else if (!set_is_empty(split))
        strip_add(strip, 20, STYLE_BAD, "SPLIT BRAIN: %s", words_names(split).data);
    else if (set_is_empty(workers))
        strip_add(strip, 20, vacant != NULL ? STYLE_WARN : STYLE_PLAIN, "no copy works");
    else
        strip_add(strip, 20, STYLE_LEADER, "★ %s work%s", words_names(workers).data,
                  set_count(workers) > 1 ? "" : "s");

    if (vacant != NULL && !set_is_empty(workers))
        strip_add(strip, 16, STYLE_WARN, "no work under %s", vacant->name);
    if (trouble != NULL && writes_ready(&state->writes))
        strip_add(strip, 17, STYLE_WARN, "the store %s", trouble);
    strip_add(strip, 8, STYLE_PLAIN, "%u of %u live", set_count(set_and(copies, state_live(state))),
              set_count(copies));
    strip_add(strip, 12, STYLE_PLAIN, "measured by %s", state->work.is_belief ? "belief" : "work");
}

/* ---- the panels ---- */

/* The rows of a panel that are still free. */
struct rows {
    struct cells *cells;
    struct rect rect;
    int row;
};

/* Draws `text` in the next row, or `brief` if only that fits.  An empty text takes no row. */
static void put_either(struct rows *rows, enum style style, const char *text, const char *brief) {
    if (text[0] != '\0' && rows->row < rows->rect.rows)
        draw_text_cut(rows->cells, rows->rect, rows->row++, 0, rows->rect.cols, style,
                      text_columns(text) <= rows->rect.cols ? text : brief);
}

static void put(struct rows *rows, enum style style, const char *text) {
    put_either(rows, style, text, text);
}

/* Draws a line of work, or its end: lines tend to begin alike, with a time stamp or a level. */
static void put_end(struct rows *rows, enum style style, const char *line) {
    const char *end = line;
    while (*end != '\0' && (text_is_continuation(*end) || text_columns(end) >= rows->rect.cols))
        end++;
    put_either(rows, style, line, text_temp("…%s", end));
}

/* Draws what is wrong with a node itself, be it a copy or one of the store. */
static void put_fault(const struct scene *self, uint8_t node, struct rows *rows) {
    const struct state_node *own = &self->state->node[node];
    const struct short_text since = figure_time(time_minus(self->now_us, own->changed_us));
    if (!own->started)
        put(rows, STYLE_PLAIN, "not started");
    else if (!own->live || own->paused)
        put(rows, STYLE_PLAIN, text_temp("%s for %s", own->live ? "paused" : "down", since.data));

    put(rows, STYLE_ERROR, self->view->reported[node].error);
    put(rows, STYLE_WARN, node_faults_describe(self->state, node, rows->rect.cols));
    if (self->state->clock_offset_us[node] != 0)
        put(rows, STYLE_WARN,
            text_temp("clock %s", short_offset(self->state->clock_offset_us[node]).data));
}

/* Draws with which of these nodes a running node has no working link. */
static void put_unreached(const struct scene *self, uint8_t node, struct node_set among,
                          struct rows *rows) {
    const struct node_set away = set_minus(among, cuts_mutual(&self->state->cuts, node));
    if (!set_is_empty(away) && set_has(state_awake(self->state), node))
        put_either(rows, STYLE_DIM, text_temp("cannot reach %s", short_letters(away).data),
                   text_temp("✂ %s", short_letters(away).data));
}

static void put_store(const struct scene *self, uint8_t node, struct rows *rows) {
    const char *role = self->state->node[node].role_name;
    const bool runs = set_has(state_awake(self->state), node);
    if (runs && text_equal(role, ROLE_NAME_STARTING))
        put(rows, STYLE_PLAIN, "starting");
    if (runs && text_equal(role, ROLE_NAME_UNKNOWN))
        put(rows, STYLE_WARN, "does not answer");

    put(rows, STYLE_PLAIN, self->view->header.programs.system);
    put_unreached(self, node, set_all(self->view->nodes), rows);
}

/* Draws for how long a running copy has waited for the store, or that it cannot reach it. */
static void put_wait(const struct scene *self, uint8_t node, struct rows *rows) {
    const int64_t unanswered_us = self->state->work.copy[node].unanswered_us;
    const struct short_text waited = figure_time(time_minus(self->now_us, unanswered_us));
    const char *brief = text_temp("waits %s (store)", waited.data);
    if (unanswered_us != TIME_NEVER)
        put_either(rows, STYLE_WARN, text_temp("waits for the store for %s", waited.data),
                   text_columns(brief) <= rows->rect.cols ? brief
                                                          : text_temp("waits %s", waited.data));
    else if (why_service_is_cut_off(self->state, node))
        put_either(rows, STYLE_WARN, "cannot reach the store",
                   rows->rect.cols >= 18 ? "cannot reach store" : "✂ store");
    else
        put_unreached(self, node, why_service_store(self->state), rows);
}

static void put_copy(const struct scene *self, uint8_t node, struct rows *rows) {
    const struct state *state = self->state;
    const struct work_copy *copy = &state->work.copy[node];
    const struct work_log *log = &self->view->work_log;
    const bool works = self->status[node] == STATUS_LEADER;
    struct text locks = text_local(WORK_LOCKS_MAX * EVENT_WORD_BYTES);
    if (!set_has(state_awake(state), node))
        return;

    put_wait(self, node, rows);
    if (text_equal(state->node[node].role_name, ROLE_NAME_RESTARTING)) {
        put(rows, STYLE_WARN, text_temp("exit status %u", (unsigned)log->exit_status[node]));
        put(rows, STYLE_DIM, log->last_words[node]);
    } else if (works) {
        why_service_add_locks(state, node, self->now_us, &locks);
        put_end(rows, STYLE_LEADER, log->last_line[node]);
        put(rows, STYLE_PLAIN, locks.length > 0 ? text_temp("under %s", locks.data) : "");
    } else if (copy->worked_us == TIME_PAST) {
        put(rows, STYLE_DIM, "no work so far");
    } else {
        /* A job that began with --begins has lasted until its --ends, or for an unknown time. */
        const int64_t line_us = time_max(copy->worked_us, copy->told_us);
        const struct short_text ago = figure_time(time_minus(self->now_us, line_us));
        put_either(rows, STYLE_PLAIN, text_temp("last line %s ago", ago.data),
                   text_temp("%s ago", ago.data));
        put_end(rows, STYLE_DIM, log->last_line[node]);
    }
}

int service_draw_lines(const struct scene *self, uint8_t node, struct rect rect) {
    struct rows rows = { self->cells, rect, 0 };
    put_fault(self, node, &rows);
    (is_store(self->state, node) ? put_store : put_copy)(self, node, &rows);
    return rows.row;
}

void service_draw_restarts(const struct scene *self, uint8_t node, struct rect outer) {
    const unsigned exits = self->state->work.copy[node].exits;
    if (exits > 0)
        draw_text_right(self->cells, outer, outer.rows - 1, outer.cols - 2, STYLE_WARN,
                        text_temp(" %u restart%s ", exits, plural(exits)));
}

/* ---- the bars ---- */

/* They differ in shape as well as in colour.  STYLE_BAD would reverse a full block into a blank. */
static const struct bar_look {
    const char *glyph, *ascii;
    enum style style;
} bar_looks[WORK_MARK_COUNT] = {
    [WORK_MARK_UNKNOWN] = { " ", " ", STYLE_PLAIN },
    [WORK_MARK_IDLE] = { "·", ".", STYLE_DIM },
    [WORK_MARK_OPEN] = { "╌", "-", STYLE_GOOD },
    [WORK_MARK_DOWNTIME] = { "░", "_", STYLE_WARN },
    [WORK_MARK_WORKS] = { "━", "=", STYLE_GOOD },
    [WORK_MARK_OVERLAP] = { "█", "#", STYLE_ERROR },
};

static const char *glyph_of(const struct scene *self, enum work_mark mark) {
    return self->d->ascii ? bar_looks[mark].ascii : bar_looks[mark].glyph;
}

/* Returns how much time a bar shows: enough for some lines of a service that seldom prints one. */
static int64_t bar_span_us(const struct work *work) {
    enum { IDLE_TIMES = 5, MULTIPLE_MAX = 2880 };
    int64_t idle_us = 0;
    for (uint8_t lock = 0; lock < work->lock_count; lock++)
        idle_us = time_max(idle_us, work_idle_us(work, lock));
    return time_min(idle_us / (BAR_STEP_US / IDLE_TIMES) + 1, MULTIPLE_MAX) * BAR_STEP_US;
}

/* The bar grows to the right, and then moves by whole cells, so that no mark flickers. */
static void draw_work_bar(const struct scene *self, uint8_t node, struct rect rect) {
    const struct work *work = &self->state->work;
    if (rect.cols <= 0)
        return;

    const int64_t now_us = time_max(self->now_us, self->state->now_us);
    const int64_t cell_us = bar_span_us(work) / rect.cols, last = now_us / cell_us;
    const int64_t first = time_max(last - rect.cols + 1, 0);
    for (int64_t i = first; i <= last; i++) {
        const enum work_mark mark = work_log_mark(&self->view->work_log, work, node, i * cell_us,
                                                  (i + 1) * cell_us, now_us);
        cells_text(self->cells, rect, 0, (int)(i - first), bar_looks[mark].style,
                   glyph_of(self, mark));
    }
}

void service_draw_row(const struct scene *self, uint8_t node, struct rect rect) {
    enum { LINE_COLS = 22, BAR_COLS_MIN = 20 };
    struct rect line = rect;
    if (is_store(self->state, node)) {
        service_draw_lines(self, node, line);
        return;
    }

    line.cols = rect.cols >= LINE_COLS + 1 + BAR_COLS_MIN ? LINE_COLS : 0;
    const int used = line.cols > 0 ? line.cols + 1 : 0;
    if (line.cols > 0)
        service_draw_lines(self, node, line);
    draw_work_bar(self, node, (struct rect){ rect.row, rect.col + used, 1, rect.cols - used });
}

static void draw_legend(const struct scene *self, struct rect rect) {
    const struct work *work = &self->state->work;
    const struct {
        enum work_mark mark;
        const char *words;
    } entries[] = {
        { WORK_MARK_WORKS, work->is_belief ? "says it works" : "works" },
        { WORK_MARK_OVERLAP, work->lock_count > 1 ? "two under one lock" : "two work" },
        { WORK_MARK_DOWNTIME, work->lock_count > 1 ? "none under a lock" : "none works" },
    };
    int col = cells_text(self->cells, rect, 0, 0, STYLE_DIM,
                         text_temp("last %s:", words_duration(bar_span_us(work)).data));

    for (size_t i = 0; i < COUNT_OF(entries); i++) {
        const char *entry = text_temp("  %s %s", glyph_of(self, entries[i].mark), entries[i].words);
        if (col + text_columns(entry) <= rect.cols)
            col += cells_text(self->cells, rect, 0, col, bar_looks[entries[i].mark].style, entry);
    }
}

void service_draw_bars(const struct scene *self, struct rect rect) {
    enum { NAME_COLS = 2 };
    const struct node_set copies = why_service_copies(self->state);
    int row = 0;
    if (rect.rows > set_count(copies)) {
        draw_legend(self, rect);
        row++;
    }

    for (uint8_t node = 0; node < self->view->nodes && row < rect.rows; node++) {
        if (!set_has(copies, node))
            continue;

        cells_text(self->cells, rect, row, 0, STYLE_TITLE, node_name(node));
        draw_work_bar(
            self, node,
            (struct rect){ rect.row + row++, rect.col + NAME_COLS, 1, rect.cols - NAME_COLS });
    }
}
