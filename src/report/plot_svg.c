/* Draws a timeline in SVG.  From top to bottom: the labels of the marks, the lanes, the bars for
 * the application and the writes, and the axis.  Downtime and split brain are shaded in the
 * background.
 *
 * States differ in height and pattern as well as in colour, so that they are distinguishable in
 * print.  All lengths are in pixels, and a column of the plot is one pixel.
 */
#include "report/plot_svg.h"

#include <inttypes.h>
#include <stdint.h>
#include <stdio.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "report/escape.h"
#include "report/names.h"
#include "report/plot.h"
#include "report/timeline.h"
#include "runtime/io/print.h"

enum {
    WIDE = 920,
    NARROW = 360,
    RIGHT_MARGIN = 8,
    LETTER_WIDTH = 7, /* upper bound on the average; the font is the browser's */
    LABEL_ROWS_MAX = 4,
    LABEL_ROW_HEIGHT = 17,
    MARK_HEIGHT = 10,
    MARK_SPACE_MIN = 20, /* minimum average spacing for marks to get labels */
    LANE_HEIGHT = 26,
    WRITES_HEIGHT = 84,
    WRITES_MARGIN = 14,
    SERIES_HEIGHT = 60,
    SERIES_MARGIN = 18,
    AXIS_HEIGHT = 24,
    BAR_WIDTH_MIN = 4,
};

/* What a figure has drawn, for its legend. */
struct legend {
    const struct lane_style *lane_styles[LANE_STATE_COUNT]; /* NULL if not drawn */
    bool mark[MARK_FAILURE + 1];
    bool writes, lost_writes;
    bool series[SERIES_COUNT];
    double baseline_per_s; /* 0 if not drawn */
    int unlabelled;        /* marks whose label did not fit in the wide version */
};

struct drawing {
    FILE *out;
    struct plot plot;
    struct legend *legend;
    bool is_crowded;                   /* too many faults to label any */
    int left;                          /* where column 0 is */
    int lanes_top, writes_top, bottom; /* `bottom` is the axis */
};

static const struct {
    const char *style, *legend;
    const char *shape; /* a path that starts at the symbol's tip */
} mark_kinds[] = {
    [MARK_NOTE] = { "remark", "note", "v-9h7v5h-7z" },
    [MARK_FAULT] = { "fault", "fault or repair", "l-4-8h8z" },
    [MARK_FAILURE] = { "failure", "failed check", "l-5-5 5-5 5 5z" },
};

static const char *const series_styles[SERIES_COUNT] = { "successes", "errors" };

static int text_width(const char *string) {
    return text_columns(string) * LETTER_WIDTH;
}

static void put_text(FILE *out, const char *style, double x, int y, const char *string) {
    print(out, "<text class=\"%s\" x=\"%.0f\" y=\"%d\">", style, x, y);
    escape_html(out, string);
    fputs("</text>\n", out);
}

/* Begins the rectangle for a state, centred on the line `middle`, and leaves its tag open. */
static void begin_bar(FILE *out, const struct lane_style *style_info, int x, int width,
                      int middle) {
    const int height = (int)style_info->height;
    print(out, "<rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\"",
          style_info->css_class, x, middle - height / 2, width, height);
}

/* Draws the symbol of a mark, with its tip at x and y: a flag for a note, a triangle for a fault,
 * and a diamond for a failure.  The tag is left open. */
static void begin_mark(FILE *out, enum mark_kind kind, int x, int y) {
    print(out, "<path class=\"%s\" d=\"M%d %d%s\"", mark_kinds[kind].style, x, y,
          mark_kinds[kind].shape);
}

/* Closes the open tag of an element, and adds a tooltip. */
static void end_with_title(FILE *out, const char *element, const char *title) {
    fputs("><title>", out);
    escape_html(out, title);
    print(out, "</title></%s>\n", element);
}

/* ---- marks ---- */

/* The position of a mark's label. */
struct label {
    struct text text;
    int x;    /* of the mark */
    int info; /* counted upwards from the lanes; -1 if there is no space */
    bool to_the_left;
};

/* Where the last label of each row ends.  Labels are laid out from left to right. */
struct label_rows {
    int end[LABEL_ROWS_MAX];
    int count;
};

/* Builds one label for the marks from mark[*next] that fall on the same pixel, and finds the lowest
 * row with space for it.  Advances *next past those marks. */
static void place_label(const struct drawing *self, const struct timeline_mark *mark, int count,
                        int *next, struct label_rows *rows, struct label *label) {
    const struct timeline_mark *first = &mark[(*next)++];
    const int column = (int)plot_time_to_column(&self->plot, first->t_us);
    uint64_t others = first->merged_count;
    for (; *next < count && mark[*next].kind == first->kind &&
           (int)plot_time_to_column(&self->plot, mark[*next].t_us) == column;
         ++*next)
        others += 1 + mark[*next].merged_count;

    text_append(&label->text, first->label);
    if (others > 0)
        text_appendf(&label->text, " (and %" PRIu64 " more event%s)", others, plural(others));

    const int width = text_width(label->text.data) + 6;
    label->x = self->left + column;
    /* The label also moves to the left of its line if the next mark's line would cross it. */
    const bool is_crossed =
        *next < count && plot_time_to_column(&self->plot, mark[*next].t_us) < column + width;
    label->to_the_left = column + width > self->plot.columns + RIGHT_MARGIN ||
                         (is_crossed && label->x - width >= rows->end[0]);
    const int begin = label->to_the_left ? label->x - width : label->x;

    label->info = -1;
    if (self->is_crowded && first->kind == MARK_FAULT)
        return;

    for (int info = 0; info < LABEL_ROWS_MAX && label->info < 0; info++) {
        if (begin < rows->end[info])
            continue;
        label->info = info;
        rows->end[info] = begin + width;
        if (info >= rows->count)
            rows->count = info + 1;
    }
}

static int count_marks(const struct plot *plot) {
    int count, shown = 0;
    const struct timeline_mark *mark = timeline_marks(plot->window.timeline, &count);
    for (int i = 0; i < count; i++)
        shown += plot_contains_time(plot, mark[i].t_us);
    return shown;
}

enum mark_layer { MEASURE_MARKS, DRAW_LINES, DRAW_LABELS };

/* Draws one layer of a mark.  Only labelled marks get a line, since hundreds of lines would hide
 * the lanes. */
static void draw_mark(struct drawing *self, const struct timeline_mark *mark,
                      const struct label *label, enum mark_layer layer) {
    const int baseline = self->lanes_top - MARK_HEIGHT - 4 - label->info * LABEL_ROW_HEIGHT;
    if (layer == DRAW_LINES && label->info >= 0)
        print(self->out, "<path class=\"%s-line\" d=\"M%d %dV%d\"/>\n",
              mark_kinds[mark->kind].style, label->x, baseline - 10, self->bottom);
    if (layer != DRAW_LABELS)
        return;

    struct text title = text_local(200);
    timeline_append_time(self->plot.window.timeline, mark->t_us, &title);
    text_appendf(&title, ": %s", label->text.data);
    begin_mark(self->out, mark->kind, label->x, self->lanes_top - 1);
    end_with_title(self->out, "path", title.data);
    self->legend->mark[mark->kind] = true;
    self->legend->unlabelled += label->info < 0;

    if (label->info >= 0)
        put_text(
            self->out,
            text_temp("%s-label%s", mark_kinds[mark->kind].style, label->to_the_left ? " end" : ""),
            label->x + (label->to_the_left ? -4 : 4), baseline, label->text.data);
}

/* Lays out the marks in the window, and draws one layer of them.  Returns the number of label
 * rows. */
static int draw_marks(struct drawing *self, enum mark_layer layer) {
    int count;
    const struct timeline_mark *mark = timeline_marks(self->plot.window.timeline, &count);
    struct label_rows rows = {};

    for (int next = 0; next < count;) {
        const struct timeline_mark *first = &mark[next];
        struct label label = { .text = text_local(100) };
        if (!plot_contains_time(&self->plot, first->t_us)) {
            next++;
            continue;
        }

        place_label(self, mark, count, &next, &rows, &label);
        draw_mark(self, first, &label, layer);
    }

    return rows.count;
}

/* ---- lanes ---- */

/* Shades the whole height of the picture wherever this lane shows something. */
static void draw_shade(const struct drawing *self, int lane, const char *style) {
    struct plot_segment segment[PLOT_COLUMNS_MAX];
    const int count = plot_segments(&self->plot, lane, segment);

    for (int i = 0; i < count; i++) {
        if (segment[i].interval.state == LANE_MIXED)
            continue;
        print(self->out, "<rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\"/>\n",
              style, self->left + segment[i].column, self->lanes_top, segment[i].width,
              self->bottom - self->lanes_top);
    }
}

/* Draws a piece of a lane, with as much of its description as fits into it. */
static void draw_segment(struct drawing *self, int lane, const struct plot_segment *segment,
                         int middle) {
    const enum lane_state state = segment->interval.state;
    const struct lane_style *style_info = plot_lane_style(&self->plot, state);
    const int x = self->left + segment->column;
    struct text description = text_local(800), title = text_local(1000);
    plot_describe_segment(&self->plot, segment, &description);
    if (lane < NODES_MAX)
        text_appendf(&title, "%s: ", plot_lane_name(&self->plot, lane));
    text_appendf(&title, "%s, from ", description.data);
    timeline_append_time(self->plot.window.timeline, segment->interval.from_us, &title);
    text_append(&title, " to ");
    timeline_append_time(self->plot.window.timeline, segment->until_us, &title);

    begin_bar(self->out, style_info, x, segment->width, middle);
    /* Slivers are too narrow to hover over, and thousands of tooltips would double the file
     * size. */
    if (segment->width > 2)
        end_with_title(self->out, "rect", title.data);
    else
        fputs("/>\n", self->out);
    self->legend->lane_styles[state] = style_info;

    const int space = segment->width - 6;
    const char *label =
        text_width(description.data) <= space ? description.data : style_info->label;
    if (style_info->height != BAR_FULL || lane > TIMELINE_NETWORK || text_width(label) > space)
        return;

    /* A pattern would make the label hard to read, so give the label a plain background. */
    const bool is_solid = state == LANE_LEADER;
    if (!is_solid)
        print(self->out, "<rect class=\"plate\" x=\"%d\" y=\"%d\" width=\"%d\" height=\"14\"/>\n",
              x + 2, middle - 7, text_width(label) + 3);
    put_text(self->out, is_solid ? "on-leader" : "on-bar", x + 5, middle + 4, label);
}

static void draw_lanes(struct drawing *self) {
    struct plot_segment segment[PLOT_COLUMNS_MAX];

    for (int info = 0; info < self->plot.lane_count; info++) {
        const int lane = self->plot.lane[info];
        const int middle = self->lanes_top + info * LANE_HEIGHT + LANE_HEIGHT / 2;
        put_text(self->out, lane < NODES_MAX ? "node end" : "axis end", self->left - 8, middle + 4,
                 plot_lane_name(&self->plot, lane));

        const int count = plot_segments(&self->plot, lane, segment);
        for (int i = 0; i < count; i++)
            draw_segment(self, lane, &segment[i], middle);
    }
}

/* ---- writes and the axis ---- */

/* Returns a round number that is at least `rate`, for the top of the scale. */
static double round_up(double rate) {
    double unit = rate > 0 && rate < 1 ? 0.1 : 1;
    while (rate > 10 * unit)
        unit *= 10;

    double top = unit;
    while (top < rate)
        top += unit;
    return top;
}

/* Draws the part of a bar between two heights above the line `bottom`. */
static void draw_bar(const struct drawing *self, const char *style, int bottom, double from_column,
                     double until_column, double low, double high) {
    if (high > low && until_column > from_column)
        print(self->out,
              "<rect class=\"%s\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\"/>\n", style,
              self->left + from_column, bottom - high, until_column - from_column, high - low);
}

static void draw_rule(const struct drawing *self, const char *style, double y) {
    print(self->out, "<path class=\"%s\" d=\"M%d %.0fh%d\"/>\n", style, self->left, y,
          self->plot.columns);
}

/* Labels a chart that reaches from 0 at `bottom` to top_rate at `top`. */
static void draw_scale(const struct drawing *self, const char *name, double top_rate, int top,
                       int bottom) {
    draw_rule(self, "grid", top);
    put_text(self->out, "axis end", self->left - 8, top + 4, plot_format_rate(top_rate).data);
    put_text(self->out, "axis end", self->left - 8, (top + bottom) / 2 + 4, name);
    put_text(self->out, "axis end", self->left - 8, bottom, "0");
}

/* Draws the application's successes or errors.  Each has its own scale, because errors can be far
 * more frequent than successes. */
static void draw_series(struct drawing *self, const struct plot_series *bars, int top) {
    const struct plot *plot = &self->plot;
    const int64_t bar_us = bars->bar_us;
    const int64_t from_us = time_max(plot->window.from_us, plot->window.timeline->app_from_us);
    const int64_t end_us = time_min(plot->window.until_us, plot->window.timeline->end_us);
    const double top_rate = round_up(bars->highest_per_s);
    const int bottom = top + SERIES_HEIGHT;
    draw_scale(self, bars->name, top_rate, top, bottom);
    draw_rule(self, "base", bottom);

    for (int64_t t_us = from_us / bar_us * bar_us; t_us < end_us; t_us += bar_us) {
        const double height = plot_app_rate(plot, bars, t_us) / top_rate * SERIES_HEIGHT;
        draw_bar(self, series_styles[bars->series], bottom,
                 plot_time_to_column(plot, time_max(t_us, from_us)),
                 plot_time_to_column(plot, time_min(t_us + bar_us, end_us)) - 1, 0,
                 height > 0 && height < 2 ? 2 : height);
    }

    self->legend->series[bars->series] = true;
    if (bars->baseline_per_s > 0) {
        draw_rule(self, "baseline", bottom - bars->baseline_per_s / top_rate * SERIES_HEIGHT);
        self->legend->baseline_per_s = bars->baseline_per_s;
    }
}

/* Draws a bar for the acknowledged writes of each interval.  The lost ones are its lower part. */
static void draw_writes(struct drawing *self) {
    const struct plot *plot = &self->plot;
    const int64_t bar_us = plot_bar_us(plot, BAR_WIDTH_MIN);
    const int64_t end_us = time_min(plot->window.until_us, plot->window.timeline->end_us);
    const double top_rate = round_up(plot_highest_write_rate(plot, bar_us));
    draw_scale(self, "writes/s", top_rate, self->writes_top, self->bottom);

    for (int64_t t_us = plot->window.from_us / bar_us * bar_us; t_us < end_us; t_us += bar_us) {
        const struct plot_rate rate = plot_write_rate(plot, bar_us, t_us);
        const double from = plot_time_to_column(plot, time_max(t_us, plot->window.from_us));
        const double until = plot_time_to_column(plot, time_min(t_us + bar_us, end_us)) - 1;
        double lost = rate.lost / top_rate * WRITES_HEIGHT;
        /* A single lost write among thousands must still be seen. */
        if (lost > 0 && lost < 3)
            lost = 3;

        draw_bar(self, "writes", self->bottom, from, until, lost,
                 rate.acknowledged / top_rate * WRITES_HEIGHT);
        draw_bar(self, "lost", self->bottom, from, until, 0, lost);
        self->legend->lost_writes |= lost > 0;
    }

    self->legend->writes = true;
}

/* Draws the axis, and a faint line through the picture for each of its ticks. */
static void draw_axis(const struct drawing *self) {
    struct plot_tick tick[PLOT_TICKS_MAX];
    const int count = plot_ticks(&self->plot, 72, tick);
    print(self->out, "<path class=\"base\" d=\"M%d %dh%d\"/>\n", self->left, self->bottom,
          self->plot.columns);

    for (int i = 0; i < count; i++) {
        const double x = self->left + tick[i].column;
        const double overhang = tick[i].column + text_width(tick[i].label.data) / 2.0 -
                                (self->plot.columns + RIGHT_MARGIN);
        print(self->out, "<path class=\"grid\" d=\"M%.0f %dV%d\"/>\n", x, self->lanes_top,
              self->bottom + 5);
        put_text(self->out, "axis middle", overhang > 0 ? x - overhang : x, self->bottom + 18,
                 tick[i].label.data);
    }
}

/* ---- the figure ---- */

/* Draws the figure at one width, and records in *legend what it shows. */
static void draw(FILE *out, struct timeline_window window, int width, struct legend *legend) {
    struct drawing self = { .out = out, .legend = legend };
    const bool has_writes = window.timeline->acknowledged > 0;
    plot_init(&self.plot, window, width == WIDE ? 24 : 10);
    self.left = names_max_cols(&self.plot.names) * LETTER_WIDTH + 14;
    if (self.left < text_width("split brain"))
        self.left = text_width("split brain");
    self.plot.columns = width - self.left - RIGHT_MARGIN;

    self.is_crowded = count_marks(&self.plot) > self.plot.columns / MARK_SPACE_MIN;
    self.lanes_top = draw_marks(&self, MEASURE_MARKS) * LABEL_ROW_HEIGHT + MARK_HEIGHT + 2;
    struct plot_series series[SERIES_COUNT];
    const int series_count = plot_app_series(&self.plot, BAR_WIDTH_MIN, series);
    const int series_top = self.lanes_top + self.plot.lane_count * LANE_HEIGHT + WRITES_MARGIN;
    self.writes_top = series_top + series_count * (SERIES_HEIGHT + SERIES_MARGIN);
    self.bottom = self.writes_top + (has_writes ? WRITES_HEIGHT : 4 - WRITES_MARGIN);

    /* Without the style sheet, only the wide picture is shown. */
    print(out,
          "<svg %s viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"A timeline of the roles of the "
          "nodes. The incident summary has the same as text.\">\n",
          width == WIDE ? "class=\"wide\"" : "class=\"narrow\" display=\"none\"", width,
          self.bottom + AXIS_HEIGHT);
    draw_shade(&self, TIMELINE_SPLIT_BRAIN, "split-shade");
    draw_shade(&self, TIMELINE_DOWNTIME, "downtime-shade");
    draw_axis(&self);
    for (int i = 0; i < series_count; i++)
        draw_series(&self, &series[i], series_top + i * (SERIES_HEIGHT + SERIES_MARGIN));
    draw_marks(&self, DRAW_LINES);
    draw_lanes(&self);
    if (has_writes)
        draw_writes(&self);
    draw_marks(&self, DRAW_LABELS);
    fputs("</svg>\n", out);
}

/* A legend entry is a small picture with one element, whose tag end_entry() closes. */
static void begin_entry(FILE *out) {
    fputs("<li><svg width=\"22\" height=\"20\" aria-hidden=\"true\">", out);
}

static void end_entry(FILE *out, const char *description) {
    print(out, "/></svg>%s</li>\n", description);
}

static void put_bar_entry(FILE *out, const char *style, const char *description) {
    begin_entry(out);
    print(out, "<rect class=\"%s\" x=\"6\" y=\"2\" width=\"10\" height=\"16\"", style);
    end_entry(out, description);
}

static void put_legend(FILE *out, const struct legend *legend) {
    fputs("<ul class=\"legend\">\n", out);
    for (enum lane_state state = 0; state < LANE_STATE_COUNT; state++) {
        const struct lane_style *style_info = legend->lane_styles[state];
        if (style_info == NULL)
            continue;
        begin_entry(out);
        begin_bar(out, style_info, 1, 20, 10);
        end_entry(out, style_info->label);
    }

    if (legend->series[SERIES_SUCCESSES])
        put_bar_entry(out, series_styles[SERIES_SUCCESSES], "application's throughput");
    if (legend->baseline_per_s > 0) {
        begin_entry(out);
        fputs("<path class=\"baseline\" d=\"M1 10h20\"", out);
        end_entry(out, text_temp("its baseline, %s per second",
                                 plot_format_rate(legend->baseline_per_s).data));
    }

    if (legend->series[SERIES_ERRORS])
        put_bar_entry(out, series_styles[SERIES_ERRORS], "application's errors");
    if (legend->writes)
        put_bar_entry(out, "writes", "acknowledged writes");
    if (legend->lost_writes)
        put_bar_entry(out, "lost", "acknowledged, then lost");

    for (enum mark_kind kind = 0; kind <= MARK_FAILURE; kind++) {
        if (!legend->mark[kind])
            continue;
        begin_entry(out);
        begin_mark(out, kind, 11, 15);
        end_entry(out, mark_kinds[kind].legend);
    }

    fputs("</ul>\n", out);
}

void plot_svg_write_figure(FILE *out, struct timeline_window window) {
    struct legend legend = {};
    struct plot plot;
    struct text caption = text_local(400);
    fputs("<figure>\n", out);
    draw(out, window, NARROW, &legend);
    legend.unlabelled = 0;
    draw(out, window, WIDE, &legend);

    plot_init(&plot, window, NAME_COLS_MIN);
    plot_describe_axis(&plot, &caption);
    if (legend.unlabelled > 0)
        text_append(&caption, " Some labels do not fit; hover over a mark to read its label.");

    fputs("<figcaption>", out);
    put_legend(out, &legend);
    escape_html(out, caption.data);
    fputs("</figcaption>\n</figure>\n", out);
}

void plot_svg_write_patterns(FILE *out) {
    static const struct {
        const char *name, *path;
        int degrees;
    } patterns[] = {
        { "down", "M3 0v6M0 3h6", 45 }, { "paused", "M3 0v6", 0 }, { "partition", "M3 0v6", 45 },
        { "links", "M3 0v6", -45 },     { "mixed", "M0 3h6", 0 },  { "split", "M3 0v6", -45 },
        { "lost", "M3 0v6", 45 },
    };

    fputs("<svg class=\"patterns\" width=\"0\" height=\"0\" aria-hidden=\"true\"><defs>\n", out);
    for (size_t i = 0; i < COUNT_OF(patterns); i++)
        print(out,
              "<pattern id=\"%s\" width=\"6\" height=\"6\" patternUnits=\"userSpaceOnUse\" "
              "patternTransform=\"rotate(%d)\"><rect width=\"6\" height=\"6\"/><path "
              "d=\"%s\"/></pattern>\n",
              patterns[i].name, patterns[i].degrees, patterns[i].path);
    fputs("</defs></svg>\n", out);
}
