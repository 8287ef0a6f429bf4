/* Draws a timeline with characters, since GitHub does not show inline images.
 *
 * The block's language is `diff`, so that lines that begin with a minus are red: those for split
 * brain and lost writes.  Every other line begins with a blank.
 */
#include "report/plot_text.h"

#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/trace/summary.h"
#include "report/escape.h"
#include "report/names.h"
#include "report/plot.h"
#include "report/timeline.h"

/* An issue on GitHub shows about 90 columns without scrolling. */
enum { LINE_COLUMNS = 86, NAME_COLUMNS_MAX = 18 };

/* The names of the marks that are listed.  Any further ones are drawn as a star. */
static const char mark_names[] = "123456789abcdefghijk";

struct text_plot {
    struct plot plot;
    struct text *text;
    int name_columns;
    bool drawn[LANE_STATE_COUNT];
};

/* Adds a line, without the blanks at its end. */
static void add_line(struct text_plot *self, bool is_red, const char *name, const char *cells) {
    struct text *text = self->text;
    text_append(text, is_red ? "- " : "  ");
    text_append_padded(text, name, self->name_columns);
    text_appendf(text, " %s", cells);
    while (text->length > 0 && text->data[text->length - 1] == ' ')
        text->data[--text->length] = '\0';
    text_append_char(text, '\n');
}

/* Adds the line of marks, if there are any, and appends their legend to *labels. */
static void append_marks(struct text_plot *self, struct text *labels) {
    const struct plot *plot = &self->plot;
    char cells[LINE_COLUMNS + 1] = "";
    int count, named = 0, listed = 0, unnamed = 0;
    const struct timeline_mark *mark = timeline_marks(plot->window.timeline, &count);
    memset(cells, ' ', (size_t)plot->columns);

    for (int i = 0; i < count; i++) {
        if (!plot_contains_time(plot, mark[i].t_us))
            continue;

        const int column = (int)plot_time_to_column(plot, mark[i].t_us);
        char *cell = &cells[column < plot->columns ? column : plot->columns - 1];
        if (*cell == ' ')
            *cell = listed < (int)strlen(mark_names) ? mark_names[named++] : '*';
        if (listed == (int)strlen(mark_names)) {
            unnamed += 1 + (int)mark[i].merged_count;
            continue;
        }

        /* Marks in one column share its name. */
        struct text time = text_local(32);
        timeline_append_time(plot->window.timeline, mark[i].t_us, &time);
        text_appendf(labels, "%c %c %10s  %s\n", mark[i].kind == MARK_FAILURE ? '-' : ' ', *cell,
                     time.data, mark[i].label);
        unnamed += (int)mark[i].merged_count;
        listed++;
    }

    if (unnamed > 0)
        text_appendf(labels, "  * and %d more\n", unnamed);
    if (named > 0)
        add_line(self, false, "", cells);
}

static void add_lane(struct text_plot *self, int lane) {
    struct plot_segment segment[PLOT_COLUMNS_MAX];
    const int count = plot_segments(&self->plot, lane, segment);
    struct text cells = text_local(4 * LINE_COLUMNS);
    int column = 0;

    for (int i = 0; i < count; i++) {
        for (; column < segment[i].column + segment[i].width; column++)
            text_append(&cells,
                        column < segment[i].column
                            ? " "
                            : plot_lane_style(&self->plot, segment[i].interval.state)->glyph);
        self->drawn[segment[i].interval.state] = true;
    }

    add_line(self, lane == TIMELINE_SPLIT_BRAIN, plot_lane_name(&self->plot, lane), cells.data);
}

/* Returns the character for a rate, on a scale that ends at `highest`. */
static const char *bar_of(double rate, double highest) {
    static const char *const bars[] = { "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█" };
    const size_t level = rate < highest ? (size_t)(rate / highest * 8) : COUNT_OF(bars) - 1;
    return rate > 0 ? bars[level] : " ";
}

/* Adds a line of bars for the acknowledged writes, and one on the same scale for the lost ones.
 * Returns the rate that a full bar stands for. */
static double add_writes(struct text_plot *self) {
    const struct plot *plot = &self->plot;
    const int64_t bar_us = plot_bar_us(plot, 1);
    const double highest = plot_highest_write_rate(plot, bar_us);

    for (int lost = 0; lost <= (plot->window.timeline->lost > 0); lost++) {
        struct text cells = text_local(4 * LINE_COLUMNS);
        for (int column = 0; column < plot->columns; column++) {
            const struct plot_rate both =
                plot_write_rate(plot, bar_us, plot_column_to_time_us(plot, column + 0.5));
            text_append(&cells, bar_of(lost ? both.lost : both.acknowledged, highest));
        }

        add_line(self, lost, lost ? "lost writes" : "writes/s", cells.data);
    }

    return highest;
}

static void add_axis(struct text_plot *self) {
    struct plot_tick tick[PLOT_TICKS_MAX];
    const int count = plot_ticks(&self->plot, 13, tick);
    struct text line = text_local(4 * LINE_COLUMNS), labels = text_local(2 * LINE_COLUMNS);

    for (int column = 0, next = 0; column < self->plot.columns; column++) {
        const bool is_tick = next < count && (int)tick[next].column == column;
        text_append(&line, is_tick ? "┬" : "─");
        if (is_tick)
            text_appendf(&labels, "%*s%s", column - (int)labels.length, "",
                         tick[next++].label.data);
    }

    add_line(self, false, "", line.data);
    add_line(self, false, "", labels.data);
}

/* Adds an entry to the legend, on a new line if the last one is full. */
static void append_entry(struct text *legend, const char *entry) {
    const char *newline = strrchr(legend->data, '\n');
    if (text_columns(newline != NULL ? newline + 1 : legend->data) + text_columns(entry) + 2 >
        LINE_COLUMNS)
        text_append_char(legend, '\n');
    text_appendf(legend, "  %s", entry);
}

static void add_series(struct text_plot *self, const struct plot_series *bars) {
    const struct plot *plot = &self->plot;
    const struct timeline *timeline = plot->window.timeline;
    struct text cells = text_local(4 * LINE_COLUMNS);

    for (int column = 0; column < plot->columns; column++) {
        const int64_t t_us = plot_column_to_time_us(plot, column + 0.5);
        const bool runs = plot_column_to_time_us(plot, column + 1) > timeline->app_from_us &&
                          t_us <= timeline->end_us;
        text_append(&cells,
                    bar_of(runs ? plot_app_rate(plot, bars, t_us) : 0, bars->highest_per_s));
    }

    add_line(self, bars->series == SERIES_ERRORS, bars->name, cells.data);
}

static void append_series_entry(struct text *legend, const struct plot_series *bars) {
    struct text entry = text_local(LINE_COLUMNS);
    text_appendf(&entry, "▁▄█ up to %s %s", plot_format_rate(bars->highest_per_s).data, bars->name);
    if (bars->baseline_per_s > 0)
        text_appendf(&entry, " (baseline: %s)", plot_format_rate(bars->baseline_per_s).data);
    append_entry(legend, entry.data);
}

void plot_text_write_block(FILE *out, struct timeline_window window) {
    struct text text = text_local(16384);
    struct text labels = text_local(2400), legend = text_local(1200), caption = text_local(400);
    struct text_plot self = { .text = &text, .name_columns = (int)strlen("split brain") };
    plot_init(&self.plot, window, NAME_COLUMNS_MAX);
    if (names_max_cols(&self.plot.names) > self.name_columns)
        self.name_columns = names_max_cols(&self.plot.names);
    self.plot.columns = LINE_COLUMNS - self.name_columns - 3;

    append_marks(&self, &labels);
    for (int info = 0; info < self.plot.lane_count; info++)
        add_lane(&self, self.plot.lane[info]);

    struct plot_series series[SERIES_COUNT];
    const int series_count = plot_app_series(&self.plot, 1, series);
    for (int i = 0; i < series_count; i++)
        add_series(&self, &series[i]);
    const double highest = window.timeline->acknowledged > 0 ? add_writes(&self) : 0;
    add_axis(&self);

    for (enum lane_state state = 0; state < LANE_STATE_COUNT; state++) {
        const struct lane_style *style = plot_lane_style(&self.plot, state);
        if (self.drawn[state])
            append_entry(&legend, text_temp("%s %s", style->glyph, style->label));
    }

    for (int i = 0; i < series_count; i++)
        append_series_entry(&legend, &series[i]);
    if (highest > 0)
        append_entry(&legend, text_temp("▁▄█ up to %.0f acknowledged writes per second", highest));
    text_append_char(&text, '\n');
    text_append(&text, legend.data);
    text_append(&text, labels.length > 0 ? "\n\n" : "\n");
    text_append(&text, labels.data);
    escape_markdown_code(out, "diff", text.data);

    plot_describe_axis(&self.plot, &caption);
    text_appendf(&caption, " One character is %s, and shorter states are widened to that.",
                 summary_time(plot_column_to_time_us(&self.plot, 1) - window.from_us).data);
    fputs("\n<sub>", out);
    escape_markdown(out, caption.data);
    fputs("</sub>\n", out);
}
