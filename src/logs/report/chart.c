/* Draws the leadership chart.  Each bar spans two log lines.  Time 0 is the earliest entry. */
#include "logs/report/chart.h"

#include <stdlib.h>

#include "core/base/calendar.h"
#include "core/base/text.h"
#include "logs/read/list.h"
#include "report/timeline.h"

struct bar {
    int lane;
    const struct log_entry *first, *last;
    enum lane_state state;
    uint32_t term;
};

struct chart {
    const struct log_formatter *formatter;
    struct timeline *timeline;
    uint8_t nodes[NODES_MAX]; /* the node of each lane */
    LIST(struct bar) bars;
    bool is_out_of_lanes;
};

static int64_t on_axis_us(const struct chart *self, const struct log_entry *entry) {
    return entry->at_us - self->formatter->time_range.from_us;
}

/* Returns the lane of a node, or -1 if all are taken. */
static int find_or_add_lane(struct chart *self, uint8_t node) {
    struct names *names = &self->timeline->names;
    for (int lane = 0; lane < names->count; lane++) {
        if (self->nodes[lane] == node)
            return lane;
    }

    if (names->count == NODES_MAX) {
        self->is_out_of_lanes = true;
        return -1;
    }

    self->nodes[names->count] = node;
    text_copy(names->name[names->count], sizeof *names->name,
              log_format_node(self->formatter, node).data);
    return names->count++;
}

static void add_bar(struct chart *self, struct bar bar) {
    if (bar.lane >= 0)
        list_add(&self->bars, bar);
}

static int by_start(const void *left, const void *right) {
    const struct bar *a = left, *b = right;
    return a->first->at_us != b->first->at_us ? compare(a->first->at_us, b->first->at_us)
                                              : compare(a->first - b->first, 0);
}

/* A bar of zero length is widened to a microsecond, so that it is visible. */
static void draw_bars(struct chart *self) {
    list_sort(&self->bars, by_start);
    LIST_EACH (const struct bar, bar, &self->bars) {
        const int64_t from_us = on_axis_us(self, bar->first);
        const int64_t until_us = time_max(on_axis_us(self, bar->last), from_us + 1);
        timeline_begin_interval(self->timeline, bar->lane,
                                (struct lane_interval){ from_us, bar->state, bar->term });
        timeline_begin_interval(self->timeline, bar->lane,
                                (struct lane_interval){ .from_us = until_us });
    }
}

static void set_axis(struct chart *self) {
    const struct log_formatter *formatter = self->formatter;
    const struct analysis *analysis = formatter->analysis;
    struct wall_clock *clock = &self->timeline->wall_clock;
    self->timeline->term_name = analysis->system->term_word;
    self->timeline->end_us =
        time_max(formatter->time_range.to_us - formatter->time_range.from_us + 1, US_PER_S);
    clock->origin_us = log_format_local_us(formatter, formatter->time_range.from_us);
    clock->has_year = formatter->log->has_year;
    clock->node = (uint8_t)find_or_add_lane(self, analysis->clocks[analysis->common_clock].node);

    struct text zone = text_init(clock->zone.data, sizeof clock->zone.data);
    if (formatter->log->has_zone)
        calendar_append_zone(&zone, formatter->log->utc_offset_s);
    else
        text_append(&zone, "(no zone)");
}

void chart_add(struct document *out, const struct log_formatter *formatter,
               struct timeline *timeline) {
    const struct analysis *analysis = formatter->analysis;
    struct chart self = { .formatter = formatter, .timeline = timeline };
    if (analysis->leaderships.count == 0)
        return;

    set_axis(&self);
    LIST_EACH (const struct leadership, leadership, &analysis->leaderships)
        add_bar(&self,
                (struct bar){ find_or_add_lane(&self, leadership->node), leadership->first,
                              leadership->last, LANE_LEADER,
                              leadership->term != FACT_NO_TERM ? leadership->term : TERM_NONE });
    LIST_EACH (const struct overlap, overlap, &analysis->overlaps)
        add_bar(&self, (struct bar){ TIMELINE_SPLIT_BRAIN, overlap->first,
                                     overlap->interval.is_known ? overlap->last : overlap->first,
                                     LANE_TWO_CLAIMS, TERM_NONE });

    draw_bars(&self);
    free(self.bars.data);

    document_add_plots(out, (struct timeline_window){ timeline, 0, timeline->end_us });
    document_add(
        out, BLOCK_NOTE,
        "Each bar spans two log lines. Where a lane is empty, the logs have no information.%s",
        self.is_out_of_lanes ? " Only the first leaders are shown." : "");
}
