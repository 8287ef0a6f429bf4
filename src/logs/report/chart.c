/* Turns the periods of a chronicle into bars.  Of a time that is a range it takes the middle. */
#include "logs/report/chart.h"

#include "base/calendar.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/report/chronicle.h"
#include "logs/report/periods.h"

struct chart chart_of(const struct chronicle *chronicle) {
    struct chart chart = {
        .title = chronicle->title,
        .term_word = chronicle->term,
        .nodes = chronicle->nodes,
        .has_bars = chronicle->leads.count > 0 || chronicle->vacancies.count > 0,
        .end_us = chronicle->covered.to_us - chronicle->covered.from_us,
        .began_us = chronicle->covered.from_us + chronicle->zone_us,
        .has_year = chronicle->dated,
        .clock_node = chronicle->reference,
    };
    for (uint8_t node = 0; node < chronicle->nodes; node++)
        chart.name[node] = chronicle->name[node];

    struct text zone = text_in(chart.zone.data, sizeof chart.zone.data);
    if (chronicle->zoned)
        calendar_add_zone(&zone, (int32_t)(chronicle->zone_us / US_PER_S));
    else
        text_add(&zone, "(no zone)");
    return chart;
}

struct painter {
    struct span covered;
    chart_draw_function *draw;
    void *context;
};

/* Converts a time of the chronicle to the nearest one on the axis. */
static int64_t on_axis_us(const struct painter *self, int64_t t_us) {
    const struct span covered = self->covered;
    return time_min(time_max(t_us, covered.from_us), covered.to_us) - covered.from_us;
}

/* Draws a bar between two times of the chronicle.  An instant gets a microsecond, to be seen. */
static void paint(const struct painter *self, struct chart_bar bar, int64_t from_us,
                  int64_t until_us) {
    bar.from_us = on_axis_us(self, from_us);
    bar.until_us = time_max(on_axis_us(self, until_us), bar.from_us + 1);
    self->draw(self->context, &bar);
}

static void paint_lead(const struct painter *self, const struct lead *lead) {
    const struct chart_bar bar = { BAR_LEADER, !lead->hearsay, .node = lead->node,
                                   .term = lead->term };
    const int64_t from_us = lead->start_unknown ? TIME_PAST : span_middle(lead->from);
    const int64_t until_us = lead->ending == ENDING_NONE ? TIME_NEVER : span_middle(lead->until);
    paint(self, bar, from_us, until_us);
}

static void paint_vacancy(const struct painter *self, const struct vacancy *vacancy) {
    const struct chart_bar bar = { BAR_DOWNTIME, .is_certain = vacancy->length.least_us > 0 };
    const int64_t surely_until_us = vacancy->from.to_us + vacancy->length.least_us;
    int64_t until_us = vacancy->after == NODE_NONE ? TIME_NEVER : surely_until_us;
    if (!bar.is_certain && vacancy->before != NODE_NONE)
        until_us = time_plus(vacancy->from.from_us, vacancy->length.most_us);
    paint(self, bar, span_middle(vacancy->from), until_us);
}

/* A split brain is drawn for as long as it is certain, or else for as long as it is possible. */
static void paint_split_brain(const struct painter *self, const struct rivalry *rivalry) {
    const struct chart_bar bar = { BAR_SPLIT_BRAIN, .is_certain = rivalry->length.least_us > 0 };
    const int64_t from_us = span_middle(rivalry->from);
    const int64_t length_us = bar.is_certain ? rivalry->length.least_us : rivalry->length.most_us;
    paint(self, bar, from_us, time_plus(from_us, length_us));
}

void chart_draw_bars(const struct chronicle *chronicle, chart_draw_function *draw, void *context) {
    const struct painter painter = { chronicle->covered, draw, context };
    for (size_t i = 0; i < chronicle->leads.count; i++)
        paint_lead(&painter, &chronicle->leads.data[i]);

    for (size_t i = 0; i < chronicle->vacancies.count; i++) {
        if (!chronicle_is_start_up(chronicle, &chronicle->vacancies.data[i]))
            paint_vacancy(&painter, &chronicle->vacancies.data[i]);
    }

    for (size_t i = 0; i < chronicle->rivalries.count; i++) {
        if (chronicle->rivalries.data[i].both_acted)
            paint_split_brain(&painter, &chronicle->rivalries.data[i]);
    }
}
