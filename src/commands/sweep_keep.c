/* What is kept of a failing seed: a shortened plan, its trace, its scenario. */
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "commands/sweep.h"

/* Some seconds, also where each life is a new process of Python. */
enum { SHRINK_RUNS_MAX = 400, SHRINK_LIVES_MAX = 300 };

/* ---- the trace ---------------------------------------------------------------------- */

struct kept_trace {
    struct event_sink sink;
    struct trace_file file;
};

static void put(struct event_sink *sink, const struct event *event) {
    trace_file_event(&((struct kept_trace *)sink)->file, event); /* its first member */
}

static enum err write_trace(const struct options *line, struct trial *trial,
                            const struct fault_plan *plan, const char *path,
                            struct err_info *info) {
    const struct trace_header header = plan_header(plan, program_version);
    struct kept_trace kept = { .sink = { put } };
    FILE *file = output_open(line, path, OUTPUT_TRACE, info);
    if (file == NULL) return ERR_WRITE;
    trace_file_begin(&kept.file, &header, file);
    (void)trial_run(trial, plan, &kept.sink);
    trace_file_end(&kept.file, &trial->monitor.verdict);
    return output_close(file, path, info);
}

/* ---- the scenario --------------------------------------------------------------------- */

/* What time alone brings about shows at the very moment at which somebody looks; an event may be
 * one of several at its time. */
static enum err write_scenario(const struct options *line, const struct fault_plan *plan,
                               const struct trial *trial, const char *path, struct err_info *info) {
    const bool exact = plan->programs != NULL && trial->by_time;
    const struct violation *violation = &trial->violation;
    const struct trace_header header = plan_header(plan, "");
    struct settings settings;
    char lines[1200];
    FILE *file = output_open(line, path, OUTPUT_FOUND, info);
    if (file == NULL) return ERR_WRITE;
    /* all timers: those of a shortened ring are not the ones its nodes would get */
    settings_of_run(&header, &settings);
    struct text header_text = text_in(lines, sizeof lines);
    settings_print(&settings, &header_text);
    print(file, "# found by a sweep: %s\n", violation->detail);
    print_lines(file, lines);
    for (uint16_t i = 0; i < plan->count; i++) {
        char buffer[256];
        struct text text = text_in(buffer, sizeof buffer);
        command_print(&plan->fault[i].command, &text);
        print(file, "%" PRId64 "us %s\n", plan->fault[i].at_us, buffer);
    }
    print(file, "%" PRId64 "us note the property is violated by now\n", violation->t_us + !exact);
    return output_close(file, path, info);
}

/* A scenario has no drawn ties and names nodes: does it fail in the same way? */
static bool fails_alike(struct trial *trial, const struct fault_plan *plan,
                        enum property property) {
    if (trial_run(trial, plan, NULL)) return false;
    return trial->violation.property == property;
}

/* ---- both -------------------------------------------------------------------------------- */

static struct sweep_failure failure_of(const struct sweep_options *options,
                                       const struct fault_plan *plan,
                                       const struct violation *violation) {
    struct sweep_failure out = { .seed = plan->seed,
                                 .t_us = violation->t_us,
                                 .nodes = plan->config.nodes };
    for (uint16_t i = 0; i < plan->count; i++) out.faults += !plan->fault[i].cure;
    snprintf(out.property, sizeof out.property, "%s", property_name(violation->property));
    snprintf(out.detail, sizeof out.detail, "%s", violation->detail);
    text_copy(out.version, sizeof out.version, program_version);
    snprintf(out.replay, sizeof out.replay, "ringleader sweep --seeds %" PRIu64 "..%" PRIu64 "%s",
             plan->seed, plan->seed, options->replay);
    return out;
}

enum err sweep_keep(const struct sweep_options *options, struct trial *trial,
                    struct fault_plan *plan, struct fault_plan *scratch, struct sweep_failure *out,
                    struct err_info *info) {
    if (plan->programs != NULL) *plan = trial->done;
    if (trial->violation.property != PROPERTY_N1) programs_end_twins(plan->seed);
    const int effort = plan->programs != NULL ? SHRINK_LIVES_MAX : SHRINK_RUNS_MAX;
    if (!options->as_found) (void)trial_shrink(trial, plan, scratch, effort);
    const enum property property = trial->violation.property;
    *out = failure_of(options, plan, &trial->violation);
    if (options->out == NULL) return ERR_NONE;
    snprintf(out->trace, sizeof out->trace, "%s/sweep-%" PRIu64 ".jsonl", options->out, plan->seed);
    enum err err = write_trace(options->line, trial, plan, out->trace, info);
    if (err == ERR_NONE && trial->broken_off)
        (void)unlink(out->trace); /* half of it shows nothing */
    if (err != ERR_NONE || trial->broken_off) out->trace[0] = '\0';
    *scratch = trial->done;
    if (err != ERR_NONE || !fails_alike(trial, scratch, property)) return err;
    snprintf(out->scenario, sizeof out->scenario, "%s/sweep-%" PRIu64 ".ring", options->out,
             plan->seed);
    err = write_scenario(options->line, scratch, trial, out->scenario, info);
    if (err != ERR_NONE) out->scenario[0] = '\0';
    return err;
}
