/* Lays out the metrics below a cluster.  trace/summary.h computes and formats them, up to the
 * displayed time. */
#include "tui/pages/main_metrics.h"

#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "core/trace/summary.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/style.h"
#include "tui/model/command_log.h"
#include "tui/model/dashboard.h"
#include "tui/model/lesson.h"
#include "tui/pages/scene.h"

#define SEPARATOR " · "

/* Returns true if a command was issued up to the displayed time. */
static bool has_had_command(const struct dashboard *d) {
    const struct command_log *log = d->command_log;
    for (int i = 0; i < log->count && log->rows[i].t_us <= d->now_us; i++) {
        if (log->rows[i].kind == LOGGED_COMMAND && log->rows[i].command.kind != COMMAND_NOTE)
            return true;
    }

    return false;
}

/* Returns true if the first outage or split brain starts at exactly this instant. */
static bool has_just_begun(const struct summary *summary, enum summary_metric metric) {
    return metric < SUMMARY_TIME_METRIC_COUNT && summary->is_ongoing[metric] &&
           summary_value(summary, metric) == 0;
}

/* Returns true if the metrics should be shown.  After a fault, even "no downtime" is
 * informative. */
static bool should_show_metrics(const struct scene *self, const struct summary *summary) {
    struct text text = text_local(120);
    for (enum summary_metric metric = 0; metric < SUMMARY_TIME_METRIC_COUNT; metric++)
        summary_describe_metric(summary, metric, &text);
    if (summary->leadership == LEADERSHIP_NEVER || lesson_hides(self->d, text.data))
        return false;

    for (enum summary_metric metric = 0; metric < SUMMARY_METRIC_COUNT; metric++) {
        if (summary_value(summary, metric) > 0 || has_just_begun(summary, metric))
            return true;
    }

    return has_had_command(self->d);
}

/* Appends one metric.  If is_detailed, adds qualifiers: "longest" if there were several failovers,
 * "so far" if the value may still rise, and where the downtime was measured. */
static void describe_metric(const struct summary *summary, enum summary_metric metric,
                            bool is_detailed, struct text *out) {
    if (is_detailed && metric == SUMMARY_FAILOVER && summary->failover_count > 1)
        text_append(out, "longest ");

    summary_describe_metric(summary, metric, out);

    const bool can_rise = metric == SUMMARY_DOWNTIME && summary_downtime_is_provisional(summary);
    if (is_detailed && (can_rise || has_just_begun(summary, metric)))
        text_append(out, " so far");
    if (is_detailed && metric == SUMMARY_DOWNTIME && summary->downtime_place != NULL)
        text_appendf(out, " (%s)", summary->downtime_place);
}

/* Lays the metrics out left to right, wrapping between them, and draws them unless `cells` is NULL.
 * Returns the number of rows. */
static int lay_out(const struct summary *summary, bool is_detailed, struct rect rect,
                   struct cells *cells) {
    const enum summary_metric end =
        summary->counts_writes ? SUMMARY_METRIC_COUNT : SUMMARY_TIME_METRIC_COUNT;
    const int gap = text_columns(SEPARATOR);
    int row = 0, col = 0;

    for (enum summary_metric metric = 0; metric < end; metric++) {
        struct text text = text_local(64);
        describe_metric(summary, metric, is_detailed, &text);
        const int cols = text_columns(text.data);
        if (col > 0 && col + gap + cols > rect.cols) {
            row++;
            col = 0;
        }

        const bool is_alarming =
            metric >= SUMMARY_SPLIT_BRAIN &&
            (summary_value(summary, metric) > 0 || has_just_begun(summary, metric));
        if (col > 0 && cells != NULL)
            cells_put_text(cells, rect, row, col, STYLE_FRAME, SEPARATOR);
        col += col > 0 ? gap : 0;
        if (cells != NULL)
            cells_put_text(cells, rect, row, col, is_alarming ? STYLE_BAD : STYLE_TITLE, text.data);
        col += cols;
    }

    return row + 1;
}

void main_metrics_draw(const struct scene *self, struct rect rect) {
    struct summary summary = summary_of(self->state, time_max(self->now_us, self->state->now_us));

    /* A visibly growing time needs no "ongoing" marker. */
    for (enum summary_metric metric = 0; metric < SUMMARY_TIME_METRIC_COUNT; metric++)
        summary.is_ongoing[metric] = has_just_begun(&summary, metric);
    if (rect.rows <= 0 || !should_show_metrics(self, &summary))
        return;

    /* Omit the details if they would need another row. */
    const int rows = lay_out(&summary, false, rect, NULL);
    if (rows <= rect.rows) {
        lay_out(&summary, lay_out(&summary, true, rect, NULL) == rows, rect, self->cells);
        return;
    }

    /* draw_wrapped_text() leaves a margin of one column on each side, which `rect` has already. */
    struct text brief = text_local(120);
    const bool has_alarm = summary.split_brain_us > 0 || summary.is_ongoing[SUMMARY_SPLIT_BRAIN] ||
                           summary.lost_writes > 0;
    summary_describe(&summary, SUMMARY_SHORT | SUMMARY_WITH_LOST, &brief);
    draw_wrapped_text(self->cells,
                      (struct rect){ rect.row, rect.col - 1, rect.rows, rect.cols + 2 }, 0,
                      has_alarm ? STYLE_BAD : STYLE_TITLE, brief.data);
}
