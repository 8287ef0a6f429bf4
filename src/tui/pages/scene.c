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

/* Divides `rect` among the ring, the subject's bars and the metrics row.  The metrics are dropped
 * if the ring or a node would not fit, in compare mode (which has its own rows for them), and
 * during a lesson on a small screen. */
static void divide_rows(struct scene *out, struct rect rect) {
    enum { TALL_ROWS = 22 }; /* with fewer rows, the bars' legend is dropped */
    const uint8_t nodes = out->view->node_count;
    const bool is_tall = rect.rows >= TALL_ROWS;
    int bars = bars_count(&out->bars) == 0 ? 0 : bars_count(&out->bars) + is_tall;
    int metrics = out->d->comparison == NULL && rect.rows > nodes + 1 &&
                  (is_tall || !dashboard_shows_lesson(out->d));

    ring_layout_compute(nodes, PANEL_LINES_SHOWN, rect.cols, rect.rows - bars - metrics,
                        &out->layout);
    if (!out->layout.fits && metrics > 0) {
        ring_layout_compute(nodes, PANEL_LINES_SHOWN, rect.cols, rect.rows - bars, &out->layout);
        metrics = !out->layout.fits;
    }

    /* In list layout, the nodes' bars are drawn in their rows instead. */
    if (!out->layout.fits)
        bars = out->bars.extra_name != NULL && rect.rows > nodes + 1 + metrics;

    out->rect = (struct rect){ rect.row, rect.col, rect.rows - bars - metrics, rect.cols };
    out->bars_rect = (struct rect){ rect.row + out->rect.rows, rect.col, bars, rect.cols };
    out->metrics_rect = (struct rect){ out->bars_rect.row + bars, rect.col, metrics, rect.cols };
}

void scene_compute(struct scene *out, const struct dashboard *d, enum comparison_side cluster,
                   struct rect rect, struct cells *cells) {
    const bool is_comparison = cluster == COMPARISON_SECOND;
    const struct view *view = is_comparison ? comparison_view(d->comparison, d->now_us) : d->view;
    out->d = d;
    out->cells = cells;
    out->view = view;
    out->state = view->state;
    out->tui = subject_tui_of(view->header.subject);
    /* A real-time comparison cluster started later, so its clock is behind. */
    out->now_us = is_comparison ? comparison_time_us(d->comparison, d->now_us) : d->now_us;
    out->runs_programs = view->header.subject->reports_roles;
    out->votes_needed =
        view->header.cluster.policy == QUORUM_NONE ? 0 : state_quorum_size(view->state);
    out->availability = state_availability(view->state, out->now_us);
    for (uint8_t i = 0; i < view->node_count; i++)
        out->status[i] = subject_node_appearance(view->state, i, out->now_us).status;

    out->bars = (struct bars){};
    if (out->tui->describe_bars != NULL)
        out->tui->describe_bars(view, &out->bars);
    divide_rows(out, rect);

    /* Map the main cluster's nodes to this cluster's. */
    struct node_map partners;
    struct command planned;
    for (uint8_t i = 0; i < NODES_MAX; i++)
        partners.counterpart[i] = i;
    if (is_comparison)
        partners = comparison_node_map(d->comparison, d->view->state, view->state, d->now_us);
    for (uint8_t i = 0; i < NODES_MAX; i++)
        out->main_node[partners.counterpart[i]] = i;

    /* Add the open dialog's cuts, mapped to this cluster's nodes. */
    out->cuts = view->state->cuts;
    if (partition_get_command(d, &planned)) {
        node_map_apply(&partners, &planned);
        cuts_apply(&out->cuts, &planned);
    }

    out->side_count = cuts_split_into_groups(&out->cuts, out->sides);
}
