/* The four numbers below a cluster: failover time, downtime, split brain and lost writes.
 *
 * trace/summary.h computes and words them, for the run up to the moment shown.  This file only fits
 * them into the rows that it is given. */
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
#include "tui/pages/scene.h"

#define SEPARATOR " · "

/* Has a command been given up to the moment shown? */
static bool has_had_command(const struct dashboard *d) {
    const struct command_log *log = d->command_log;
    for (int i = 0; i < log->count && log->row[i].t_us <= d->now_us; i++) {
        if (log->row[i].kind == RECORDED_COMMAND && log->row[i].command.kind != COMMAND_NOTE)
            return true;
    }

    return false;
}

/* Has the first outage or split brain begun at this very instant? */
static bool has_just_begun(const struct summary *summary, enum summary_number number) {
    return number < SUMMARY_TIMES && summary->goes_on[number] &&
           summary_value(summary, number) == 0;
}

/* Are the numbers worth showing?  After a fault, even "no downtime" is news. */
static bool has_news(const struct scene *self, const struct summary *summary) {
    if (summary->leadership == LEADERSHIP_NEVER)
        return false;

    for (enum summary_number number = 0; number < SUMMARY_NUMBERS; number++) {
        if (summary_value(summary, number) > 0 || has_just_begun(summary, number))
            return true;
    }

    return has_had_command(self->d);
}

/* Writes one of the numbers.  With `explains` it says if the failover is the longest of several,
 * if the downtime can still rise, as it does when writes turn out to be lost, and whose it is. */
static void describe(const struct summary *summary, enum summary_number number, bool explains,
                     struct text *out) {
    if (explains && number == SUMMARY_FAILOVER && summary->failovers > 1)
        text_add(out, "longest ");

    summary_describe_number(summary, number, out);

    const bool can_rise = number == SUMMARY_DOWNTIME && summary_downtime_is_provisional(summary);
    if (explains && (can_rise || has_just_begun(summary, number)))
        text_add(out, " so far");
    if (explains && number == SUMMARY_DOWNTIME && summary->downtime_place != NULL)
        text_addf(out, " (%s)", summary->downtime_place);
}

/* Lays the numbers out from left to right, and wraps between two of them.  Draws them unless
 * `cells` is NULL.  Returns the number of rows that they take. */
static int lay_out(const struct summary *summary, bool explains, struct rect rect,
                   struct cells *cells) {
    const enum summary_number end = summary->counts_writes ? SUMMARY_NUMBERS : SUMMARY_TIMES;
    const int gap = text_columns(SEPARATOR);
    int row = 0, col = 0;

    for (enum summary_number number = 0; number < end; number++) {
        struct text words = text_local(64);
        describe(summary, number, explains, &words);
        const int cols = text_columns(words.data);
        if (col > 0 && col + gap + cols > rect.cols) {
            row++;
            col = 0;
        }

        const bool is_damage =
            number >= SUMMARY_SPLIT_BRAIN &&
            (summary_value(summary, number) > 0 || has_just_begun(summary, number));
        if (col > 0 && cells != NULL)
            cells_text(cells, rect, row, col, STYLE_FRAME, SEPARATOR);
        col += col > 0 ? gap : 0;
        if (cells != NULL)
            cells_text(cells, rect, row, col, is_damage ? STYLE_BAD : STYLE_TITLE, words.data);
        col += cols;
    }

    return row + 1;
}

void main_numbers_draw(const struct scene *self, struct rect rect) {
    struct summary summary = summary_of(self->state, time_max(self->now_us, self->state->now_us));

    /* A time that is seen to grow needs no mark. */
    for (enum summary_number number = 0; number < SUMMARY_TIMES; number++)
        summary.goes_on[number] = has_just_begun(&summary, number);
    if (rect.rows <= 0 || !has_news(self, &summary))
        return;

    /* The explanations are left out where they would cost a row. */
    const int rows = lay_out(&summary, false, rect, NULL);
    if (rows <= rect.rows) {
        lay_out(&summary, lay_out(&summary, true, rect, NULL) == rows, rect, self->cells);
        return;
    }

    /* draw_lines() leaves a margin of one column on each side, which `rect` has already. */
    struct text brief = text_local(120);
    const bool has_damage = summary.split_brain_us > 0 || summary.goes_on[SUMMARY_SPLIT_BRAIN] ||
                            summary.lost_writes > 0;
    summary_describe(&summary, SUMMARY_SHORT | SUMMARY_WITH_LOST, &brief);
    draw_lines(self->cells, (struct rect){ rect.row, rect.col - 1, rect.rows, rect.cols + 2 }, 0,
               has_damage ? STYLE_BAD : STYLE_TITLE, brief.data);
}
