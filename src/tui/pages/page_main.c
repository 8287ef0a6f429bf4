/* The main page: the ring, with a headline and the last incident in its middle.  In compare mode,
 * the comparison cluster is drawn next to the main one. */

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/incident.h"
#include "core/describe/incident_text.h"
#include "core/describe/view.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "runtime/session/comparison.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/layout.h"
#include "tui/draw/ring_layout.h"
#include "tui/draw/strip.h"
#include "tui/draw/style.h"
#include "tui/keys/key_navigation.h"
#include "tui/model/status_message.h"
#include "tui/model/course.h"
#include "tui/model/dashboard.h"
#include "tui/model/lesson.h"
#include "tui/model/scenario_control.h"
#include "tui/model/playback.h"
#include "tui/model/touch.h"
#include "tui/pages/bars.h"
#include "tui/pages/panel_format.h"
#include "tui/pages/headline.h"
#include "tui/pages/last_incident.h"
#include "tui/pages/main_metrics.h"
#include "tui/pages/main_ring.h"
#include "tui/pages/page_events.h"
#include "tui/pages/panel_draw.h"
#include "tui/pages/scene.h"
#include "tui/pages/status.h"
#include "tui/subject_tui.h"
#include "tui/terminal/display.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"

/* ---- the incident summary ---- */

static enum style step_style(const struct incident_step *step) {
#define X(symbol) STYLE_##symbol,
    static const enum style styles[] = { INCIDENT_STYLES(X) };
#undef X
    return styles[incident_step_info_of(step)->style];
}

/* Formats the time of a step for five columns, rounded like the failover time below the ring. */
static struct short_text format_offset(int64_t us) {
    const long long tenths = (us / (US_PER_S / 20) + 1) / 2,
                    seconds = (us / (US_PER_S / 2) + 1) / 2;
    if (tenths < 1000)
        return short_format("+%lld.%lld", tenths / 10, tenths % 10);
    return seconds < 10000 ? short_format("+%lld", seconds)
                           : short_format("+%lldh", seconds / 3600);
}

/* Draws the incident summary, one step per row: the time offset, a glyph and the text.  Steps after
 * the displayed time are dim, and the selected step is highlighted. */
static void draw_incident(const struct scene *self, struct rect rect) {
    enum { GLYPH_COL = 5, TEXT_COL = 7, SENTENCE_COLS = 42 };
    /* Only the main cluster's steps are selectable. */
    const bool is_main = self->view == self->d->view;
    const struct incident incident = is_main
                                         ? last_incident_shown(self->d)
                                         : last_incident_of_view(self->d, self->view, self->now_us);
    const int selected =
        is_main && self->d->incident_cursor.is_selected ? self->d->incident_cursor.step : -1;

    /* Drop steps that do not fit.  index[] maps each row to its step in `incident`. */
    int index[INCIDENT_STEPS_MAX];
    const struct incident shown = incident_condense(&incident, rect.rows, selected, index);
    const int64_t from_us =
        shown.count > 0 && index[0] > 0 ? shown.steps[0].first_us : incident.began_us;
    /* The widest times extend into the left margin. */
    const struct rect times = { rect.row, rect.col - 1, rect.rows, GLYPH_COL };

    for (int i = 0, row = 0; i < shown.count; i++) {
        const int at = index[i];
        const struct incident_step *step = &shown.steps[i];
        const bool is_future = step->t_us > self->now_us;
        struct text text = text_local(INCIDENT_SENTENCE_BYTES);

        incident_step_describe(step, rect.cols < SENTENCE_COLS ? INCIDENT_BRIEF : INCIDENT_SHORT,
                               &text);
        if (lesson_hides(self->d, text.data))
            continue;

        cells_begin_clickable(self->cells, is_main ? CLICK_STEP : CLICK_NOTHING, (uint32_t)at);
        draw_text_right(self->cells, times, row, times.cols, STYLE_DIM,
                        format_offset(step->t_us - from_us).data);

        /* A long sentence also uses the glyph's column. */
        if (step->kind == INCIDENT_SECOND_LEADER && rect.cols < SENTENCE_COLS) {
            draw_text_truncated(self->cells, rect, row, GLYPH_COL, rect.cols,
                                is_future ? STYLE_DIM : step_style(step), text.data);
        } else {
            cells_put_text(self->cells, rect, row, GLYPH_COL,
                           is_future ? STYLE_DIM : step_style(step),
                           incident_step_info_of(step)->glyph);
            draw_text_truncated(self->cells, rect, row, TEXT_COL, rect.cols,
                                is_future ? STYLE_DIM : STYLE_PLAIN, text.data);
        }

        if (at == selected)
            cells_set_reverse(self->cells, rect, row, 0, rect.cols, true);

        cells_end_clickable(self->cells);
        row++;
    }
}

/* Draws the suggested keys until the first key press, in place of the incident summary and, if
 * needed, part of the headline.  Returns the number of headline lines left, or -1 if nothing was
 * drawn. */
static int draw_suggested_keys(const struct scene *self) {
    enum { TEXT_COL = 4, COLS = 25 };
    const struct subject *subject = self->state->subject;
    /* The course covers only the built-in election, so for nodes with logs suggest the log
     * instead. */
    const bool has_logs = dashboard_has_logs(self->d);
    const char *const lines[][2] = {
        { "K", text_temp("kill the %s", subject_phrase(subject, PHRASE_LEADER)) },
        { "r", "revive it" },
        { "p", subject_phrase(subject, PHRASE_PARTITION) },
        { text_temp("1-%d", clamp(self->view->node_count, 2, 9)), "select; k kills it" },
        { has_logs ? "o" : "C", has_logs ? "read a node's log" : "begin the course" },
        { "?", "help" },
    };
    const struct rect headline = scene_to_screen(self, self->layout.headline);
    const struct rect incident = scene_to_screen(self, self->layout.incident);
    /* A touch screen has buttons for all this. */
    if (!self->d->shows_welcome || incident.rows == 0 || self->view != self->d->view ||
        touch_is_enabled())
        return -1;

    /* On a narrow ring, panels lie between the headline and the incident summary.  Otherwise the
     * keys may move up until one headline line and an empty row remain above them. */
    const bool adjoins = incident.row == headline.row + headline.rows + 1;
    const int raised =
        adjoins ? clamp((int)COUNT_OF(lines) - incident.rows, 0, headline.rows - 1) : 0;
    const struct rect rect = draw_centred_rect(
        (struct rect){ incident.row - raised, incident.col, incident.rows + raised, incident.cols },
        COLS);

    for (int i = 0; i < (int)COUNT_OF(lines); i++) {
        cells_begin_clickable(self->cells, CLICK_KEY, (uint32_t)lines[i][0][0]);
        cells_put_text(self->cells, rect, i, 0, STYLE_KEY, lines[i][0]);
        cells_put_text(self->cells, rect, i, TEXT_COL, STYLE_PLAIN, lines[i][1]);
    }

    cells_end_clickable(self->cells);
    return headline.rows - raised;
}

/* ---- one ring ---- */

/* Draws the scene as a list, for screens too small for the ring: the headline, a row per node, then
 * the incident summary. */
static void draw_list(const struct scene *self, struct strip *headline) {
    const struct rect rect = self->rect;
    const int spare = rect.rows - self->view->node_count;
    if (spare > 0)
        strip_draw(headline, self->cells, rect);

    int row = spare > 0 ? 1 : 0;
    for (uint8_t node = 0; node < self->view->node_count; node++)
        panel_draw_row(self, node, scene_to_screen(self, (struct rect){ row++, 0, 1, rect.cols }));
    /* The incident summary needs 2 rows in addition to the headline and an empty row. */
    if (spare >= 4)
        draw_incident(self,
                      scene_to_screen(self, (struct rect){ row + 1, 1, spare - 2, rect.cols - 2 }));
}

static void draw_scene(const struct scene *self) {
    const struct dashboard *d = self->d;
    const struct ring_layout *layout = &self->layout;
    struct strip headline = { .separator = " · " };
    headline_describe(self, &headline);

    main_metrics_draw(self, self->metrics_rect);
    bars_draw(self, self->bars_rect);
    if (!layout->fits) {
        draw_list(self, &headline);
        return;
    }

    main_ring_draw_links(self);
    const int lines_left = draw_suggested_keys(self);
    const int headline_lines = lines_left < 0 ? HEADLINE_LINES : lines_left;
    for (int i = 0; i < headline_lines && i < headline.count; i++) {
        const struct strip_item *line = &headline.item[i];
        const struct rect place =
            draw_centred_rect(scene_to_screen(self, layout->headline), text_columns(line->text));
        draw_text_truncated(self->cells, place, i, 0, place.cols, line->style, line->text);
    }

    if (lines_left < 0)
        draw_incident(self, scene_to_screen(self, layout->incident));
    /* The events speak of quorums throughout. */
    if (layout->events.rows > 0 && !lesson_hides(d, "quorum"))
        events_draw(d, self->view, scene_to_screen(self, layout->events), self->cells);
    if (!display_traits().reduces_motion || dashboard_time_is_stopped(d))
        main_ring_draw_messages(self);
    for (uint8_t node = 0; node < self->view->node_count; node++)
        panel_draw(self, node);
}

/* Records the positions of the main cluster's nodes, for the arrow keys. */
static void record_positions(struct dashboard *d, const struct scene *scene) {
    for (uint8_t node = 0; node < scene->view->node_count; node++) {
        const struct rect place = scene->layout.fits ? scene->layout.panel[scene_place(scene, node)]
                                                     : (struct rect){ .row = node };
        d->panel_at[node].row = place.row;
        d->panel_at[node].col = place.col;
    }
}

/* ---- compare mode ---- */

/* Draws the outcome of the simulated client's write on one side of a partition, abbreviated if
 * necessary.  Draws nothing if there is no such client. */
static void draw_client(const struct side_client *client, struct rect rect, int row,
                        struct cells *cells) {
    static const struct {
        const char *glyph, *text, *brief;
        enum style style;
    } outcomes[] = {
        [SIDE_UNACKNOWLEDGED] = { "·", "no reply", "no reply", STYLE_WARN },
        [SIDE_ACKNOWLEDGED] = { "✓", "acknowledged by ", "acknowledged", STYLE_GOOD },
        [SIDE_PRESERVED] = { "✓", "write kept", "kept", STYLE_GOOD },
        [SIDE_LOST] = { "✗", "write LOST", "LOST", STYLE_BAD },
    };
    if (set_is_empty(client->side))
        return;

    const struct short_text side = short_letters(client->side);
    const char *glyph = outcomes[client->write].glyph;
    const char *full =
        text_temp("%s %s's client: %s%s", glyph, side.data, outcomes[client->write].text,
                  client->write == SIDE_ACKNOWLEDGED ? node_name(client->leader) : "");
    const char *brief =
        text_temp("%s %s's write: %s", glyph, side.data, outcomes[client->write].brief);
    draw_text_truncated(cells, rect, row, 0, rect.cols, outcomes[client->write].style,
                        text_columns(full) <= rect.cols ? full : brief);
}

/* Draws the impact of the faults below a cluster: client writes in the first `clients` rows, and
 * the metrics in the rest. */
static void draw_impact(const struct scene *self, struct rect rect, int clients) {
    draw_erase(self->cells, rect); /* on a tiny screen the node list overlaps it */

    /* A subject's own count replaces the simulated clients. */
    const struct bar_counter *total = &self->bars.total;
    if (clients > 0)
        draw_text_truncated(self->cells, rect, 0, 0, rect.cols, total->style, total->text);
    for (int i = 0; total->text[0] == '\0' && i < clients; i++)
        draw_client(&self->view->clients.client[i], rect, i, self->cells);

    main_metrics_draw(
        self, (struct rect){ rect.row + clients, rect.col, rect.rows - clients, rect.cols });
}

/* Draws both clusters side by side, or stacked on a narrow, tall screen.  Each has a status row
 * above it, replacing the screen's status line, and its impact below. */
static void draw_comparison(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    enum { SIDE_BY_SIDE_COLS = 70, METRICS_COLS = 76 /* all four metrics fit in one row */ };
    /* The + 1 is the status row.  The 5 columns are two margins and the padded divider.  A stacked
     * cluster needs a row per node, plus status and impact. */
    const int cols = layout->body.cols, rows = layout->body.rows + 1, top = layout->status.row;
    const int half = (cols - 5) / 4 * 2; /* an even width, without margins and the divider */
    const int upper = (rows - 1) / 2;    /* height of a stacked cluster */
    const int nodes = d->view->node_count;
    const bool stacked = cols < SIDE_BY_SIDE_COLS && upper >= nodes + 2;
    /* One row for a subject's own count, or one per simulated client. */
    const int clients = d->view->header.subject->runs_in_real_time ? 1 : SIDE_CLIENTS;
    draw_erase(cells, layout->status);

    for (enum comparison_side cluster = COMPARISON_FIRST; cluster <= COMPARISON_SECOND; cluster++) {
        struct scene scene;
        const bool right = cluster == COMPARISON_SECOND;
        struct rect rect = { top, right ? cols - 1 - half : 1, rows, half };
        if (stacked)
            rect = (struct rect){ right ? top + upper + 1 : top, 1, upper, cols - 2 };

        /* Rows go first to the nodes, status and headline, then to one row of metrics, the clients,
         * and a second row of metrics. */
        const int spare = rect.rows - nodes - 2;
        const int client_rows = spare > clients ? clients : 0;
        const int metric_rows = spare - client_rows >= 2 && rect.cols < METRICS_COLS ? 2 : 1;
        const int impact_rows = client_rows + metric_rows;
        const struct rect ring = { rect.row + 1, rect.col, rect.rows - 1 - impact_rows, rect.cols };
        scene_compute(&scene, d, cluster, ring, cells);
        if (cluster == COMPARISON_FIRST)
            record_positions(d, &scene);
        /* The status row includes the margins, since it adds its own. */
        status_draw_cluster(&scene, (struct rect){ rect.row, rect.col - 1, 1, rect.cols + 2 });
        draw_scene(&scene);
        draw_impact(&scene, (struct rect){ ring.row + ring.rows, rect.col, impact_rows, rect.cols },
                    client_rows);
    }

    if (stacked)
        draw_border(cells, (struct rect){ top + upper, 0, 1, cols }, BORDER_TOP_LINE, STYLE_FRAME,
                    "", "");
    for (int row = 0; !stacked && row < rows; row++)
        cells_put(cells, (struct rect){ top, 0, rows, cols }, row, (cols - 1) / 2, U'│',
                  STYLE_FRAME);
}

/* ---- the page and its keys ---- */

static void main_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    if (!d->playhead->is_past)
        d->incident_cursor.is_selected = false;

    if (d->comparison != NULL) {
        draw_comparison(d, layout, cells);
        return;
    }

    struct scene scene;
    const struct rect rect = draw_centred_rect(layout->body, layout->body.cols - 2);
    scene_compute(&scene, d, COMPARISON_FIRST, rect, cells);
    record_positions(d, &scene);
    draw_scene(&scene);
}

/* Handles Esc.  Each press does the first of these that applies: return to the present, deselect
 * the incident step, stop the scenario. */
static void handle_escape_key(struct dashboard *d) {
    if (d->playhead->is_past && d->is_live)
        playback_go_to_present(d);
    else if (d->incident_cursor.is_selected)
        d->incident_cursor.is_selected = false;
    else if (dashboard_is_running_scenario(d))
        scenario_control_stop(d);
    else
        status_message_info(d, "there is nothing to close%s",
                            display_can_quit() ? "; q quits" : "");
}

static bool main_handle_click(struct dashboard *d, struct click click) {
    if (click.target != CLICK_STEP)
        return false;
    last_incident_select_step(d, (int)click.number);
    if (d->incident_cursor.is_selected)
        playback_seek(d, d->incident_cursor.incident.steps[d->incident_cursor.step].t_us);
    return true;
}

static const struct key_binding main_keys[] = {
    { "Enter", course_handle_unclaimed_enter_key, "begins the next",
      .is_useful = course_is_next_ready },
    { "Esc", handle_escape_key, .help = "leave the past or a lesson", .aliases = "^G", .rank = 9 },
    { "q", key_quit, "quit", "quit", .rank = 10, KEY_PINNED | KEY_NEEDS_SHELL },
    {},
};

const struct page main_page = {
    .name = HOME_PAGE_NAME,
    .title = "Keys",
    .keys = main_keys,
    .draw = main_draw,
    .handle_click = main_handle_click,
};
