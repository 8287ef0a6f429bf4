/* What pages show only of a real system, such as Redis: its clients' writes, and its name. */
#include "tui/pages/system_parts.h"

#include <string.h>
#include <sys/stat.h>

#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "trace/header.h"
#include "trace/kinds.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "trace/summary.h"
#include "trace/writes.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/strip.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/pages/figure.h"
#include "tui/pages/headline.h"
#include "tui/pages/scene.h"
#include "why/node_faults.h"
#include "why/situation.h"
#include "systems/adapters.h"

enum style system_describe_headline(const struct scene *self, struct text *out) {
    const struct writes *writes = &self->state->writes;
    const int64_t stopped_us = writes_stopped_us(writes, self->now_us);
    if (!writes_ready(writes)) {
        text_addf(out, "starting\nfor %s\n", figure_time(self->now_us).data);
        return STYLE_WARN;
    }

    if (stopped_us == 0 || self->availability.are_rivals)
        return headline_describe(self, out);

    text_addf(out, "WRITE OUTAGE\nfor %ld s\n", (long)(stopped_us / US_PER_S));
    headline_describe(self, out);
    return STYLE_BAD;
}

/* Formats "695 acknowledged, 194 lost" in a static buffer, which is valid until the next call. */
static const char *figure_writes(uint64_t acknowledged, uint64_t lost) {
    static char out[80];
    return text_format(out, sizeof out, lost > 0 ? "%s acknowledged, %s lost" : "%s acknowledged",
                       short_count(acknowledged).data, short_count(lost).data);
}

/* Draws the node's writes of the last minute as a bar: kept, lost, or none; the newest cells
 * stay blank until their writes can be known.  It grows to the right, then moves by whole cells
 * so that no gap flickers. */
static void draw_writes_bar(const struct scene *self, uint8_t node, struct rect rect) {
    if (rect.cols <= 0)
        return;

    const struct kinds *kinds = &self->state->voters.kinds;
    if (set_has(set_minus(kinds_non_members(kinds), kinds_with_client(kinds, NODES_MAX)), node)) {
        cells_text(self->cells, rect, 0, 0, STYLE_DIM, "no client");
        return;
    }

    /* Cells are numbered from the start of the run, cell_us each. */
    const int64_t cell_us = 60 * US_PER_S / rect.cols, last = self->now_us / cell_us;
    const int64_t first = last < rect.cols ? 0 : last - rect.cols + 1;
    for (int64_t i = first; i <= last; i++) {
        const int col = (int)(i - first);
        /* The event of an acknowledged write may come up to WRITES_LAG_US late. */
        const enum write_fate fate =
            writes_fate(&self->state->writes, node, i * cell_us, (i + 1) * cell_us);
        if (fate == WRITES_KEPT)
            cells_put(self->cells, rect, 0, col, U'━', STYLE_GOOD);
        else if (fate == WRITES_LOST)
            cells_put(self->cells, rect, 0, col, U'✗', STYLE_BAD);
        else if (i * cell_us <= self->now_us - WRITES_LAG_US)
            cells_put(self->cells, rect, 0, col, U'·', STYLE_DIM);
    }
}

void system_draw_costs(const struct scene *self, struct rect rect) {
    const struct writes *writes = &self->state->writes;
    draw_text_cut(self->cells, rect, 0, 0, rect.cols, writes->lost > 0 ? STYLE_BAD : STYLE_PLAIN,
                  figure_writes(writes->acknowledged, writes->lost));
}

void system_draw_row(const struct scene *self, uint8_t node, struct rect rect) {
    const char *faults = node_faults_describe(self->state, node, 0);
    const int cols =
        faults[0] != '\0' ? cells_text(self->cells, rect, 0, 0, STYLE_WARN, faults) + 1 : 0;
    draw_writes_bar(self, node, (struct rect){ rect.row, rect.col + cols, 1, rect.cols - cols });
}

void system_draw_writes(const struct scene *self, struct rect rect) {
    enum { NAME_COLS = 2, COUNT_COLS = 32 };
    /* Below 70 columns the bar takes the space of the counts, which are then clipped away. */
    const int bar_cols = rect.cols - NAME_COLS - (rect.cols >= 70 ? COUNT_COLS : 0);
    int row = 0;
    if (rect.rows > self->view->nodes) {
        const struct writes *writes = &self->state->writes;
        const bool by_leader = writes->span_count > 0 && writes->span[0].by_leader;
        int col = cells_text(self->cells, rect, 0, 0, STYLE_DIM,
                             by_leader ? "writes to each node, last minute:"
                                       : "writes of each client, last minute:");
        col += cells_text(self->cells, rect, 0, col, STYLE_GOOD, "  ━ acknowledged");
        cells_text(self->cells, rect, row++, col + 2, STYLE_BAD, "✗ lost");
    }

    for (uint8_t node = 0; row < rect.rows; node++, row++) {
        const struct node_writes *writes = &self->state->writes.node[node];
        cells_text(self->cells, rect, row, 0, STYLE_TITLE, node_name(node));
        draw_writes_bar(self, node,
                        (struct rect){ rect.row + row, rect.col + NAME_COLS, 1, bar_cols });
        draw_text_cut(self->cells, rect, row, NAME_COLS + bar_cols + 1, COUNT_COLS - 1,
                      writes->lost > 0 ? STYLE_BAD : STYLE_PLAIN,
                      figure_writes(writes->acknowledged, writes->lost));
    }
}

void system_add_writes(const struct dashboard *d, struct strip *strip) {
    const struct writes *writes = &d->view->state->writes;
    const int64_t stopped_us = writes_stopped_us(writes, d->now_us);
    const bool lost = writes->lost > 0;
    /* The weights put these below who leads (20 in status.c).  Lost writes outrank the verdict
     * (13 or 15), whereas a count without losses gives way to a violation. */
    if (stopped_us > 0)
        strip_add(strip, 17, STYLE_BAD, "write outage for %ld s", (long)(stopped_us / US_PER_S));

    strip_add(strip, lost ? 16 : 14, lost ? STYLE_BAD : STYLE_PLAIN, "%s",
              figure_writes(writes->acknowledged, writes->lost));

    const uint64_t stale = d->view->state->stale.count;
    if (stale > 0)
        strip_add(strip, 15, STYLE_BAD, "%s stale read%s", short_count(stale).data, plural(stale));
}

void system_add_verdict(const struct state *state, int64_t now_us, struct strip *strip) {
    const bool two = state_leaders_conflict(state, subject_info[state->subject].reports_work
                                                       ? summary_split_brain_at(state, now_us)
                                                       : situation_leaders(state, now_us));
    if (writes_ready(&state->writes))
        strip_add(strip, 13, two ? STYLE_WARN : STYLE_PLAIN, two ? "at risk" : "no violation yet");
}

int64_t system_election_us(const struct dashboard *d, int rows, int64_t row_us) {
    const struct state *state = d->view->state;
    int64_t us = 0;
    if (state_leader(state, d->now_us) == NODE_NONE)
        return d->now_us;

    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        /* changed_us, its last change of role or state, stands for the time of its election. */
        if (state_leads(state, i, d->now_us))
            us = time_max(us, state->node[i].changed_us);
    }

    return us + rows / 4 * row_us;
}

void system_add_name(const struct dashboard *d, int weight, enum style style, struct strip *strip) {
    if (d->view->header.programs.system[0] == '\0')
        return;

    struct trace_header header = d->view->header;
    struct text text = strip_begin(strip, weight, style);
    if (subject_info[header.subject].reports_work) {
        text_addf(&text, "store: %.30s", header.programs.system);
        return;
    }

    /* Try a copy of the header with an ever shorter name, until the text is not cut off and fits
     * between margins of one column. */
    for (size_t bytes = sizeof header.programs.system; bytes > 1; bytes--) {
        text_copy(header.programs.system, bytes, d->view->header.programs.system);
        text = text_in(text.data, text.bytes);
        header_add_system(&header, &text);
        if (!text.cut && text_columns(text.data) <= d->cols - 2)
            return;
    }
}

const char *system_options(const struct trace_header *header) {
    const char *command = header->programs.command;
    if (header->programs.system[0] == '\0' || subject_info[header->subject].reports_work ||
        system_find(command) == NULL)
        return command;

    command += strcspn(command, " ");
    return command + strspn(command, " ");
}
