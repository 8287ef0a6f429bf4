/* Draws the status line, panels and work bars of a service. */
#include "systems/subject/tui/service_tui.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "core/describe/node_faults.h"
#include "core/describe/view.h"
#include "core/describe/compact.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/describe/service_status.h"
#include "systems/subject/describe/system_view.h"
#include "systems/subject/describe/work_log.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/tui/sandbox_tui.h"
#include "tui/draw/appearance.h"
#include "tui/draw/strip.h"
#include "tui/draw/style.h"
#include "tui/pages/bars.h"
#include "tui/pages/panel_format.h"
#include "tui/pages/panel_lines.h"
#include "tui/subject_tui.h"

#define BAR_STEP_US (30 * US_PER_S) /* a bar shows this much time, or a multiple of it */

static bool is_store(const struct state *state, uint8_t node) {
    return set_has(state_store_nodes(state), node);
}

static void describe_node(const struct state *state, uint8_t node, int64_t now_us,
                          struct node_appearance *out) {
    out->status = service_node_status(state, node, now_us);
    out->appearance = appearance_of_status[out->status];
    out->role = service_node_label(state, node, now_us);
    out->log_name = is_store(state, node) ? "log" : "output";
    if (out->status == STATUS_FOLLOWER && is_store(state, node))
        out->appearance = (struct appearance){ STYLE_TITLE, "■", U'│' };
}

static void describe_title(const struct trace_header *header, int cols, struct run_title *out) {
    const struct system_setup *setup = system_setup(header);
    const unsigned instances = header->cluster.node_count - setup->store_node_count;
    (void)cols;

    out->product = setup->system_version;
    out->size_text = short_format("%u %s", instances, instances == 1 ? "instance" : "instances");
    out->verdict_name = header->programs.command;
    text_format(out->name, sizeof out->name, "store: %s", text_excerpt(setup->system_version, 30));
}

/* ---- the status line ---- */

/* Returns how long no instance has worked under idle_lock, or under any lock if idle_lock is
 * NULL. */
static int64_t idle_for_us(const struct view *view, int64_t now_us,
                           const struct work_lock *idle_lock) {
    const struct work *work = &system_state(view->state)->work;
    int64_t last_us = idle_lock != NULL ? idle_lock->last_us : 0;
    for (uint8_t lock = 0; lock < work->lock_count && idle_lock == NULL; lock++)
        last_us = time_max(last_us, work->lock[lock].last_us);
    return time_minus(now_us, last_us);
}

static void add_status(const struct view *view, int64_t now_us, struct strip *strip) {
    const struct state *state = view->state;
    const struct node_set workers = service_workers(state, now_us);
    const struct node_set split = summary_split_brain_at(state, now_us);
    const struct node_set instances = state_instances(state);
    const struct work_lock *idle_lock = service_find_idle_lock(state, now_us);
    const char *problem = service_store_problem(state, NULL);

    if (!state_is_ready(state))
        strip_add(strip, 20, STYLE_WARN, "starting");
    else if (!set_is_empty(split))
        strip_add(strip, 20, STYLE_BAD, "SPLIT BRAIN: %s", compact_node_names(split).data);
    else if (set_is_empty(workers))
        strip_add(strip, 20, idle_lock != NULL ? STYLE_WARN : STYLE_PLAIN, "nobody works for %s",
                  panel_format_outage(idle_for_us(view, now_us, NULL)).data);
    else if (set_count(workers) > 1)
        strip_add(strip, 20, STYLE_LEADER, "★ %s work %s", compact_node_names(workers).data,
                  system_state(state)->work.groups.has_job ? "on different jobs"
                                                           : "under different locks");
    else
        strip_add(strip, 20, STYLE_LEADER, "★ %s works", compact_node_names(workers).data);

    sandbox_add_access_status(&view->header, strip);
    if (idle_lock != NULL && !set_is_empty(workers))
        strip_add(strip, 17, STYLE_WARN, "no work under %s for %s", idle_lock->name,
                  panel_format_outage(idle_for_us(view, now_us, idle_lock)).data);
    if (problem != NULL && state_is_ready(state))
        strip_add(strip, 17, STYLE_WARN, "the store %s", problem);
    const uint64_t lost = system_state(state)->writes.lost;
    if (lost > 0)
        strip_add(strip, 16, STYLE_BAD, "the store lost %s write%s", short_count(lost).data,
                  plural(lost));

    const struct jobs jobs = jobs_at(&system_state(state)->jobs, now_us);
    if (jobs.repeated > 0)
        strip_add(strip, 18, STYLE_BAD, "%s repeated", short_count((uint64_t)jobs.repeated).data);
    if (jobs.skipped > 0)
        strip_add(strip, 18, jobs.failure_count > 0 ? STYLE_BAD : STYLE_WARN, "%s skipped",
                  short_count((uint64_t)jobs.skipped).data);

    strip_add(strip, 8, STYLE_PLAIN, "%u of %u live",
              set_count(set_intersect(instances, state_live(state))), set_count(instances));
    strip_add(strip, 12, STYLE_PLAIN, "measured by %s",
              system_state(state)->work.uses_begin_end ? "claims" : "work");
}

/* ---- the panels ---- */

/* Adds `text` as a line, or `brief` if `text` does not fit.  Skips an empty text. */
static void add_line_or_brief(struct panel *panel, enum style style, const char *text,
                              const char *brief) {
    if (text[0] != '\0')
        panel_add_line(panel, style, text_columns(text) <= panel->cols ? text : brief);
}

static void add_line(struct panel *panel, enum style style, const char *text) {
    add_line_or_brief(panel, style, text, text);
}

/* Adds a work line, truncated at the start, because lines tend to begin with a timestamp or log
 * level. */
static void add_line_tail(struct panel *panel, enum style style, const char *line) {
    const char *end = line;
    while (*end != '\0' && (text_is_continuation(*end) || text_columns(end) >= panel->cols))
        end++;
    add_line_or_brief(panel, style, line, text_temp("…%s", end));
}

static void add_fault(struct panel *panel) {
    const uint8_t node = panel->node;
    const struct state_node *status = panel->state;
    const struct short_text since =
        panel_format_outage(time_minus(panel->now_us, status->changed_us));
    if (!status->started)
        add_line(panel, STYLE_PLAIN, "not started");
    else if (!status->live || status->paused)
        add_line(panel, STYLE_PLAIN,
                 text_temp("%s for %s", status->live ? "paused" : "down", since.data));

    add_line(panel, STYLE_ERROR, panel->report->error);
    add_line(panel, STYLE_WARN, node_faults_describe(panel->view->state, node, panel->cols).data);
    if (panel->view->state->clock_offset_us[node] != 0)
        add_line(
            panel, STYLE_WARN,
            text_temp("clock %s", short_offset(panel->view->state->clock_offset_us[node]).data));
}

static void add_unreachable(struct panel *panel, struct node_set among) {
    const uint8_t node = panel->node;
    const struct node_set unreachable =
        set_minus(among, cuts_two_way_peers(&panel->view->state->cuts, node));
    if (!set_is_empty(unreachable) && set_has(state_running(panel->view->state), node))
        add_line_or_brief(panel, STYLE_DIM,
                          text_temp("cannot reach %s", short_letters(unreachable).data),
                          text_temp("✂ %s", short_letters(unreachable).data));
}

/* Adds the store's nonzero metrics, the most severe first. */
static void add_store_metrics(struct panel *panel) {
    struct summary store;
    (void)summary_of_store(panel->view->state, panel->now_us, &store);

    for (enum summary_metric metric = SUMMARY_METRIC_COUNT; metric-- > 0;) {
        struct text line = text_local(64);
        if (summary_value(&store, metric) > 0)
            summary_describe_metric(&store, metric, &line);
        add_line(panel, metric >= SUMMARY_SPLIT_BRAIN ? STYLE_ERROR : STYLE_PLAIN, line.data);
    }
}

static void add_store(struct panel *panel) {
    const uint8_t node = panel->node;
    const char *role = panel->state->role_name;
    const bool runs = set_has(state_running(panel->view->state), node);
    if (runs && text_equal(role, ROLE_NAME_STARTING))
        add_line(panel, STYLE_PLAIN, "starting");
    if (runs && text_equal(role, ROLE_NAME_UNKNOWN))
        add_line(panel, STYLE_WARN, "no response");

    const char *version = system_state(panel->view->state)->settings.version[node];
    add_line(panel, STYLE_PLAIN,
             version[0] != '\0' ? version : system_setup(&panel->view->header)->system_version);
    add_unreachable(panel, set_all(panel->view->node_count));
    if (set_has(system_state(panel->view->state)->store.leaders, node))
        add_store_metrics(panel);
}

/* Adds how long a running instance has waited for the store, or that the store is unreachable. */
static void add_wait(struct panel *panel) {
    const uint8_t node = panel->node;
    const int64_t wait_since_us =
        system_state(panel->view->state)->work.instance[node].store_wait_since_us;
    const struct short_text waited = panel_format_time(time_minus(panel->now_us, wait_since_us));
    const char *brief = text_temp("waits %s (store)", waited.data);
    if (wait_since_us != TIME_NEVER)
        add_line_or_brief(panel, STYLE_WARN, text_temp("waits for the store for %s", waited.data),
                          text_columns(brief) <= panel->cols ? brief
                                                             : text_temp("waits %s", waited.data));
    else if (service_is_partitioned_from_store(panel->view->state, node))
        add_line_or_brief(panel, STYLE_WARN, "cannot reach the store",
                          panel->cols >= 18 ? "cannot reach store" : "✂ store");
    else
        add_unreachable(panel, state_store_nodes(panel->view->state));
}

static void add_instance(struct panel *panel) {
    const uint8_t node = panel->node;
    const struct state *state = panel->view->state;
    const struct work_instance *instance = &system_state(state)->work.instance[node];
    const struct work_log *log = &system_view(panel->view)->work;
    const bool works = panel->status == STATUS_LEADER;
    struct text locks = text_local(WORK_LOCKS_MAX * EVENT_WORD_BYTES);
    if (!set_has(state_running(state), node))
        return;

    add_wait(panel);
    if (text_equal(state->node[node].role_name, ROLE_NAME_RESTARTING)) {
        add_line(panel, STYLE_WARN, text_temp("exit status %u", (unsigned)log->exit_status[node]));
        add_line(panel, STYLE_DIM, log->stderr_tail[node]);
    } else if (works) {
        service_append_locks(state, node, panel->now_us, &locks);
        add_line_tail(panel, STYLE_LEADER, log->last_line[node]);
        add_line(panel, STYLE_PLAIN, locks.length > 0 ? text_temp("under %s", locks.data) : "");
    } else if (instance->worked_us == TIME_DISTANT_PAST) {
        add_line(panel, STYLE_DIM, "no work so far");
    } else {
        /* A job that began with --begins has lasted until its --ends, or for an unknown time. */
        const int64_t line_us = time_max(instance->worked_us, instance->ended_us);
        const struct short_text ago = panel_format_time(time_minus(panel->now_us, line_us));
        add_line_or_brief(panel, STYLE_PLAIN, text_temp("last line %s ago", ago.data),
                          text_temp("%s ago", ago.data));
        add_line_tail(panel, STYLE_DIM, log->last_line[node]);
    }
}

static void add_panel_lines(struct panel *panel) {
    const struct state *state = panel->view->state;
    const unsigned exits = system_state(state)->work.instance[panel->node].exit_count;
    if (exits > 0)
        panel->warning = short_format("%u restart%s", exits, plural(exits));
    if (is_store(state, panel->node) && !panel->is_running)
        panel->role = "store";

    sandbox_set_loss(panel);
    add_fault(panel);
    if (is_store(state, panel->node))
        add_store(panel);
    else
        add_instance(panel);
}

/* ---- the bars ---- */

/* Returns the time range of a bar: enough for several lines even if the service rarely prints. */
static int64_t bar_span_us(const struct work *work) {
    enum { IDLE_TIMES = 5, MULTIPLE_MAX = 2880 };
    int64_t idle_us = 0;
    for (uint8_t lock = 0; lock < work->lock_count; lock++)
        idle_us = time_max(idle_us, work_idle_timeout_us(work, lock));
    return time_min(idle_us / (BAR_STEP_US / IDLE_TIMES) + 1, MULTIPLE_MAX) * BAR_STEP_US;
}

/* The index of each mark in struct bars, which is also its place in the legend. */
enum { CELL_WORKS, CELL_OVERLAP, CELL_DOWNTIME, CELL_SILENT, CELL_IDLE, CELL_UNKNOWN };

static int work_cell(const struct view *view, uint8_t node, int64_t from_us, int64_t to_us,
                     int64_t now_us) {
    static const int cells[WORK_ACTIVITY_COUNT] = {
        [WORK_ACTIVITY_UNKNOWN] = CELL_UNKNOWN, [WORK_ACTIVITY_IDLE] = CELL_IDLE,
        [WORK_ACTIVITY_SILENT] = CELL_SILENT,   [WORK_ACTIVITY_DOWNTIME] = CELL_DOWNTIME,
        [WORK_ACTIVITY_WORKS] = CELL_WORKS,     [WORK_ACTIVITY_OVERLAP] = CELL_OVERLAP,
    };
    const struct work *work = &system_state(view->state)->work;
    return cells[work_log_activity(&system_view(view)->work, work, node, from_us, to_us, now_us)];
}

void service_describe_bars(const struct view *view, struct bars *out) {
    const struct work *work = &system_state(view->state)->work;
    const char *works = work->uses_begin_end ? "claims work" : "works";
    const char *two = work->lock_count > 1 ? "two under one lock" : "two work";
    const char *none = work->lock_count > 1 ? "none under a lock" : "none works";

    /* The marks differ in shape as well as in colour.  STYLE_BAD would reverse a full block into a
     * blank. */
    *out = (struct bars){
        .nodes = state_instances(view->state),
        .span_us = bar_span_us(work),
        .marks[CELL_WORKS] = { "━", "=", STYLE_GOOD, works },
        .marks[CELL_OVERLAP] = { "█", "#", STYLE_ERROR, two },
        .marks[CELL_DOWNTIME] = { "░", "_", STYLE_WARN, none },
        .marks[CELL_SILENT] = { "╌", "-", STYLE_GOOD, NULL },
        .marks[CELL_IDLE] = { "·", ".", STYLE_DIM, NULL },
        .marks[CELL_UNKNOWN] = { " ", " ", STYLE_PLAIN, NULL },
        .choose_mark = work_cell,
    };
    text_format(out->title, sizeof out->title, "last %s:", compact_duration(out->span_us).data);
}

/* ---- the keys ---- */

/* Returns true if an instance can begin to work without a repair, which requires a running
 * store. */
static bool can_work_resume(const struct state *state) {
    const struct node_set store = state_store_nodes(state), running = state_running(state);
    return !state_is_ready(state) || (!set_is_empty(set_minus(running, store)) &&
                                      !set_is_empty(set_intersect(running, store)));
}

/* Chooses the nodes that the dashboard's fault keys affect.  The leader is a working instance.  A
 * partition isolates only the leader.  Without a leader, it isolates the selected instance, or the
 * first instance if a store node is selected. */
static struct key_targets choose_key_targets(const struct state *state, int64_t now_us,
                                             uint8_t selected) {
    const struct node_set instances = state_instances(state);
    const struct work *work = &system_state(state)->work;
    const struct node_set holders = work_is_scheduled(work)
                                        ? work_leaders(work, now_us)
                                        : service_workers_of_lock(state, 0, now_us);
    const uint8_t leader =
        set_first(set_is_empty(holders) ? service_workers(state, now_us) : holders);
    const uint8_t fallback =
        set_has(instances, selected) || set_is_empty(instances) ? selected : set_first(instances);

    return (struct key_targets){
        .leader = leader,
        .minority = set_of(leader != NODE_NONE ? leader : fallback),
        .can_elect_leader = can_work_resume(state),
    };
}

/* Returns true if a running instance reaches a healthy store.  Otherwise the service need not
 * work. */
static bool must_work(const struct state *state) {
    const struct node_set running = set_intersect(state_instances(state), state_running(state));
    bool can_work = false;
    for (uint8_t node = 0; node < state->cluster.node_count; node++)
        can_work |= set_has(running, node) && !service_is_partitioned_from_store(state, node);

    return can_work && service_store_problem(state, NULL) == NULL;
}

static void describe_saved(const struct state *state, struct saved_run_params *out) {
    /* An overlap may be a single batch, which has no length. */
    if (system_state(state)->work.overlap_count > 0)
        out->overlap_us = OVERLAP_FORBIDDEN_US;
    out->expects_leader = must_work(state);
}

const struct subject_tui service_tui = {
    .hides_election = true,
    .add_panel_lines = add_panel_lines,
    .add_status = add_status,
    .describe_node = describe_node,
    .describe_title = describe_title,
    .describe_bars = service_describe_bars,
    .glyphs = sandbox_glyphs,
    .help = sandbox_help,
    .offer_faults = sandbox_offer_faults,
    .invert_fault = sandbox_undo_fault,
    .exec = &sandbox_exec,
    .choose_targets = choose_key_targets,
    .describe_saved_run = describe_saved,

    .phrases[PHRASE_LEADER] = "lock holder",
    .phrases[PHRASE_ELECTION] = "takeover",
    .phrases[PHRASE_BECOMES_LEADER] = "works, and so is the leader",
    .phrases[PHRASE_NO_LEADER_TO_KILL] = "nobody works; k kills the selected node",
    .phrases[PHRASE_NONE_ELECTED] = "nobody started to work",
    .phrases[PHRASE_NONE_ELECTABLE] = "nobody started to work",
    .phrases[PHRASE_PARTITION] = "cut it from the store",
    .phrases[PHRASE_PARTITION_NEXT] = "partition the next lock holder?",
    .phrases[PHRASE_OTHER_CLUSTER] = "another service...",
    .phrases[PHRASE_OTHER_CLUSTER_HELP] = "Type its command: python3 fixed.py",
};
