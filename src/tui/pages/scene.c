/* Computes what the parts of the main page need to draw one cluster. */
#include "tui/pages/scene.h"

#include "core/base/node.h"
#include "core/election/quorum.h"
#include "core/describe/view.h"
#include "core/trace/availability.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "runtime/session/comparison.h"
#include "tui/draw/cells.h"
#include "tui/draw/ring_layout.h"
#include "tui/model/dashboard.h"
#include "tui/pages/bars.h"
#include "tui/pages/page_partition.h"
#include "tui/pages/panel_lines.h"
#include "tui/subject_tui.h"

/* Divides `rect` among the stage, the subject's bars, and the row of the four numbers.  The
 * numbers give way if they would cost the ring its panels or a node its row.  Two clusters have
 * rows of their own for them, and a lesson needs the space on a small screen. */
static void divide_rows(struct scene *out, struct rect rect) {
    enum { ROOMY_ROWS = 22 }; /* with fewer, the story needs the row of the bars' legend */
    const uint8_t nodes = out->view->nodes;
    const bool is_roomy = rect.rows >= ROOMY_ROWS;
    int bars = bars_count(&out->bars) == 0 ? 0 : bars_count(&out->bars) + is_roomy;
    int numbers = out->d->second == NULL && rect.rows > nodes + 1 &&
                  (is_roomy || !dashboard_shows_lesson(out->d));

    stage_compute(nodes, PANEL_LINES_SHOWN, rect.cols, rect.rows - bars - numbers, &out->stage);
    if (!out->stage.fits && numbers > 0) {
        stage_compute(nodes, PANEL_LINES_SHOWN, rect.cols, rect.rows - bars, &out->stage);
        numbers = !out->stage.fits;
    }

    /* In a list, each node's row has its bar. */
    if (!out->stage.fits)
        bars = out->bars.extra_name != NULL && rect.rows > nodes + 1 + numbers;

    out->rect = (struct rect){ rect.row, rect.col, rect.rows - bars - numbers, rect.cols };
    out->bar_rows = (struct rect){ rect.row + out->rect.rows, rect.col, bars, rect.cols };
    out->numbers = (struct rect){ out->bar_rows.row + bars, rect.col, numbers, rect.cols };
}

void scene_compute(struct scene *out, const struct dashboard *d, enum which_run world,
                   struct rect rect, struct cells *cells) {
    const bool second = world == RUN_SECOND;
    const struct view *view = second ? second_run_view(d->second, d->now_us) : d->view;
    out->d = d;
    out->cells = cells;
    out->view = view;
    out->state = view->state;
    out->tui = subject_tui_of(view->header.subject);
    /* A second cluster in real time started later, so its time is behind. */
    out->now_us = second ? second_run_time_us(d->second, d->now_us) : d->now_us;
    out->programs = view->header.subject->reports_roles;
    out->need = view->header.elect.policy == QUORUM_NONE ? 0 : state_quorum_size(view->state);
    out->availability = state_availability(view->state, out->now_us);
    for (uint8_t i = 0; i < view->nodes; i++)
        out->status[i] = subject_node_look(view->state, i, out->now_us).status;

    out->bars = (struct bars){ 0 };
    if (out->tui->describe_bars != NULL)
        out->tui->describe_bars(view, &out->bars);
    divide_rows(out, rect);

    /* Whom keys would hit in this world, and which cuts an open dialog would make there. */
    struct partners partners;
    struct command planned;
    for (uint8_t i = 0; i < NODES_MAX; i++)
        partners.of[i] = i;
    if (second)
        partners = second_run_partners(d->second, d->view->state, view->state, d->now_us);
    for (uint8_t i = 0; i < NODES_MAX; i++)
        out->in_first[partners.of[i]] = i;

    /* Add to the cuts in force those of the open dialog, renamed to this world's nodes. */
    out->cuts = view->state->cuts;
    if (partition_command(d, &planned)) {
        partners_apply(&partners, &planned);
        cuts_command(&out->cuts, &planned);
    }

    out->sides = cuts_sides(&out->cuts, out->side);
}
