/* Handles the lines listed in instance_output.h and requests.h. */
#include "systems/workload/application.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/kinds.h"
#include "runtime/program/stderr_tail.h"
#include "systems/network/app_flows.h"
#include "systems/node/query.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/app_baseline.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/workload/instance_output.h"
#include "systems/workload/job_history.h"
#include "systems/workload/patterns.h"
#include "systems/workload/repeats.h"

#define FLUSH_INTERVAL_US (80 * US_PER_MS) /* minimum intervals between events */
#define STATUS_INTERVAL_US (500 * US_PER_MS)
#define START_TIMEOUT_US (60 * US_PER_S) /* or --set wait-timeout, if that is longer */
/* With several processes, each counts as started once it works or has run this long without
 * exiting. */
#define PROCESS_START_US (10 * US_PER_S)
enum { EXITS_MAX = 3 };

static struct network *network_of(const struct application *self) {
    return &self->host->sim.network;
}

static const struct system_setup *setup_of(const struct application *self) {
    return system_setup(&self->host->header);
}

static bool has_worked(const struct application *self, uint8_t source) {
    return self->baseline.signal[source].count > 0;
}

static int64_t parse_time_us(const struct application *self, const char **at) {
    return instance_output_to_cluster_us(instance_output_parse_number(at),
                                         network_of(self)->now_us);
}

/* ---- events ---- */

static struct event event_of(const struct application *self, enum system_event_kind kind,
                             uint8_t source, int64_t happened_us) {
    struct event event;
    system_event_init(&event, network_of(self)->now_us, kind, NODE_NONE);
    system_event(&event)->app_source = source;
    system_event(&event)->printed_us = happened_us;
    return event;
}

/* The cluster state computes the same baseline from the same events. */
static void emit(struct application *self, struct event *event, bool is_ready) {
    if (!is_ready)
        app_baseline_handle_event(&self->baseline, event);
    network_emit(network_of(self), event);
}

static void flush(struct application *self, enum system_event_kind kind, bool is_ready) {
    const bool lacks_reply = self->reply_count == self->flows->reply_count;
    for (uint8_t i = 0; i < APP_SOURCES; i++) {
        struct pending_count *pending =
            kind == SYSTEM_EVENT_APP_SERVED ? &self->sources[i].served : &self->sources[i].failed;
        if (pending->count == 0)
            continue;

        struct event event = event_of(self, kind, i, pending->last_us);
        system_event(&event)->app_count = pending->count;
        if (kind == SYSTEM_EVENT_APP_SERVED) {
            system_event(&event)->matched_works = pending->matched_works;
            system_event(&event)->lacks_reply = lacks_reply;
            self->reply_count = self->flows->reply_count;
        } else {
            system_event(&event)->names_error = pending->names_error;
        }

        emit(self, &event, is_ready);
        *pending = (struct pending_count){};
    }
}

static void emit_status(struct application *self, int64_t clock_us) {
    struct event event = event_of(self, SYSTEM_EVENT_APP_STATUS, 0, clock_us);
    struct system_event *fields = system_event(&event);
    struct app_status *status = app_status(&event);

    /* The application's own output is more informative than a failed request. */
    for (uint8_t i = 0; i < APP_SOURCES; i++) {
        const char *line = repeats_find_recurring(&self->sources[i].errors, clock_us);
        if (line[0] != '\0' && !stderr_tail_is_error_line(status->error) &&
            (status->error[0] == '\0' || i != APP_REQUESTS)) {
            text_copy(status->error, sizeof status->error, line);
            fields->is_from_request = i == APP_REQUESTS;
        }
    }

    app_flows_summarize(self->flows, event.t_us, app_baseline_max_gap_us(&self->baseline),
                        &status->connections);
    if (self->blocked_on != NODE_NONE) {
        const int64_t blocked_ms = time_max(clock_us - self->blocked_since_us, 0) / US_PER_MS;
        status->connections.blocked = set_of(self->blocked_on);
        status->connections.blocked_ms = (uint32_t)time_min(blocked_ms, UINT32_MAX);
    }

    text_copy(event.custom_name, sizeof event.custom_name, self->intermediary);
    text_copy(status->oldest_job, sizeof status->oldest_job, job_history_oldest_open(self->jobs));
    network_emit(network_of(self), &event);
}

/* ---- lines ---- */

/* Everything up to clock_us has been reported. */
static void on_clock(struct application *self, int64_t clock_us, bool is_ready) {
    if (clock_us < self->flushed_us + FLUSH_INTERVAL_US)
        return;

    self->flushed_us = clock_us;
    flush(self, SYSTEM_EVENT_APP_ERROR, is_ready);
    flush(self, SYSTEM_EVENT_APP_SERVED, is_ready);
    if (is_ready && clock_us >= self->status_us + STATUS_INTERVAL_US) {
        self->status_us = clock_us;
        emit_status(self, clock_us);
    }
}

static void add_pending(struct pending_count *self, int64_t count, int64_t t_us) {
    self->count += (uint32_t)count;
    self->last_us = t_us;
}

static void on_served(struct application *self, uint8_t source, int64_t count, int64_t served_us) {
    /* Lines printed before any fault are not errors, unless they come from a failed start. */
    for (uint8_t i = 0; i < APP_SOURCES && !self->has_had_fault; i++)
        repeats_clear(&self->sources[i].errors,
                      i != APP_REQUESTS &&
                          (has_worked(self, setup_first_same_app(setup_of(self), i)) ||
                           self->sources[i].exits == 0));
    add_pending(&self->sources[source].served, count, served_us);
}

static void on_work(struct application *self, uint8_t source, const char *at, bool is_ready) {
    const int64_t kind = instance_output_parse_number(&at);
    struct event event = event_of(self, SYSTEM_EVENT_APP_JOB, source, parse_time_us(self, &at));
    struct system_event *fields = system_event(&event);
    const int64_t merged = instance_output_parse_number(&at);
    const uint8_t works = (uint8_t)instance_output_parse_number(&at);
    if (kind < WORK_PIECE || kind > WORK_ENDS || *at++ != '\t')
        return;

    self->has_matched[kind] = true;
    self->sources[source].served.matched_works |= works;
    if (kind != WORK_BEGINS)
        on_served(self, source, 1 + merged, fields->printed_us);
    if (*at == '\t')
        return;

    struct text job = text_init(work_line(&event)->job, WORK_JOB_BYTES);
    text_append_n(&job, at, strcspn(at, "\t"));
    fields->work_kind = (uint8_t)kind;
    job_history_annotate_app(self->jobs, &event);

    /* A worker's line may arrive before the producer's. */
    self->has_complete_job |=
        kind == WORK_BEGINS ? fields->job_status >= JOB_FINISHED : fields->job_number > 0;
    emit(self, &event, is_ready);
}

static void on_other_line(struct application *self, uint8_t index, const char *line) {
    struct application_source *source = &self->sources[index];
    const int64_t now_us = network_of(self)->now_us;
    if (repeats_add(&source->errors, line, now_us) || index == APP_REQUESTS) {
        add_pending(&source->failed, 1, now_us);
        source->failed.names_error |= stderr_tail_is_error_line(line);
    }
    text_copy(source->last_line, sizeof source->last_line, line);
}

static void on_exit_line(struct application *self, uint8_t index, const char *at, bool is_ready) {
    struct application_source *source = &self->sources[index];
    const uint8_t status = (uint8_t)instance_output_parse_number(&at);
    struct event event = event_of(self, SYSTEM_EVENT_APP_EXIT, index, parse_time_us(self, &at));
    system_event(&event)->exit_status = status;
    text_copy(event.custom_text, sizeof event.custom_text, at);
    emit(self, &event, is_ready);

    source->exits++;
    source->started_us = 0;
    if (at[0] != '\0')
        text_copy(source->last_line, sizeof source->last_line, at);
}

static void on_blocked(struct application *self, const char *at) {
    self->blocked_since_us = parse_time_us(self, &at);
    self->blocked_on = text_equal(at, "127.0.0.1")
                           ? self->entry_node
                           : query_find_node(self->host, text_temp("%s", at));
}

static const char *after_word(const char *line) {
    const char *rest = line + strcspn(line, " ");
    return rest + (*rest == ' ');
}

static void on_process_line(struct application *self, const char *line, bool is_ready) {
    const int64_t index = instance_output_parse_number(&line);
    const char *rest = after_word(line);
    if (index < 0 || index >= APP_PROCESSES_MAX)
        return;

    if (text_starts_with(line, "work "))
        on_work(self, setup_first_same_app(setup_of(self), (uint8_t)index), rest, is_ready);
    else if (text_starts_with(line, "output "))
        on_other_line(self, (uint8_t)index, rest);
    else if (text_starts_with(line, "exit "))
        on_exit_line(self, (uint8_t)index, rest, is_ready);
    else if (text_starts_with(line, "started "))
        self->sources[index].started_us = network_of(self)->now_us;
}

void application_handle_line(struct application *self, const char *line, bool is_ready) {
    const char *rest = after_word(line);

    if (text_starts_with(line, "process "))
        on_process_line(self, rest, is_ready);
    else if (text_starts_with(line, "succeeded "))
        on_served(self, APP_REQUESTS, 1, parse_time_us(self, &rest));
    else if (text_starts_with(line, "failed "))
        on_other_line(self, APP_REQUESTS, rest);
    else if (text_starts_with(line, "clock "))
        on_clock(self, parse_time_us(self, &rest), is_ready);
    else if (text_starts_with(line, "blocked "))
        on_blocked(self, rest);
    else if (text_equal(line, "unblocked"))
        self->blocked_on = NODE_NONE;
    else if (text_starts_with(line, "intermediary "))
        text_copy(self->intermediary, sizeof self->intermediary, rest);
    else if (text_starts_with(line, "warning "))
        network_emit_note(network_of(self), NOTE_WARNING, text_temp("your application %s", rest));
}

/* ---- startup ---- */

/* Returns a process that has not started yet, or APP_SOURCES.  A single process counts as started
 * once requests succeed. */
static uint8_t find_unstarted(const struct application *self) {
    const uint8_t count = setup_of(self)->app_count;
    uint8_t found = APP_SOURCES;

    for (uint8_t i = 0; i < count && !(count == 1 && has_worked(self, APP_REQUESTS)); i++) {
        const struct application_source *process = &self->sources[i];
        const bool stays_up = process->started_us > 0 &&
                              network_of(self)->now_us - process->started_us >= PROCESS_START_US;
        if (!has_worked(self, setup_first_same_app(setup_of(self), i)) && !stays_up &&
            (found == APP_SOURCES || process->exits > self->sources[found].exits))
            found = i;
    }

    return found;
}

/* Describes the first option that has had no effect yet, if any.  A check based on it would always
 * pass. */
static void describe_unmatched(const struct application *self, struct text *out) {
    const struct system_setup *setup = setup_of(self);
    const char *const patterns[PATTERN_KINDS] = { setup->works, setup->begins, setup->ends };
    if (setup->request_command[0] != '\0' && !has_worked(self, APP_REQUESTS)) {
        text_append(out, "no --request to your application has succeeded");
        return;
    }

    for (enum work_kind kind = WORK_PIECE; kind <= WORK_ENDS; kind++) {
        if (patterns[kind][0] != '\0' && !self->has_matched[kind]) {
            text_append(out, "no output line of your application has matched ");
            patterns_describe_option(setup, kind, out);
            return;
        }
    }

    if (setup->begins[0] != '\0' && !self->has_complete_job)
        text_appendf(out, "no job that began, such as `%s`, has ended with the same name",
                     job_history_oldest_open(self->jobs));
}

static bool has_started(const struct application *self) {
    struct text unmatched = text_local(APP_LINE_BYTES);
    describe_unmatched(self, &unmatched);
    return unmatched.length == 0 && find_unstarted(self) == APP_SOURCES;
}

/* Returns true if the baseline cannot be completed in time.  The run is then inconclusive. */
static bool is_too_sparse(const struct application *self) {
    const struct app_baseline *baseline = &self->baseline;
    const int64_t now_us = network_of(self)->now_us;
    const int64_t limit_us =
        time_max(time_max(self->host->header.programs.wait_timeout_us, APP_DEFAULT_LIMIT_US),
                 (APP_WINDOWS + 1) * baseline->idle_timeout_us);

    return now_us - self->requested_us > time_plus(limit_us, PROCESS_START_US) ||
           (APP_WINDOWS - 1) * app_baseline_window_us(baseline) > limit_us;
}

bool application_poll_start(struct application *self, uint8_t leader) {
    const struct trace_header *header = &self->host->header;
    const struct node_set proxies = header->programs.kinds.declared[KIND_PROXY];
    const struct app_baseline *baseline = &self->baseline;
    const int64_t now_us = network_of(self)->now_us;
    if (!header_has_app_host(header))
        return true;

    if (self->stage == APPLICATION_NOT_REQUESTED) {
        self->stage = APPLICATION_REQUESTED;
        self->entry_node = !set_is_empty(proxies) ? set_first(proxies)
                           : leader != NODE_NONE  ? leader
                                                  : set_first(header_system_nodes(header));
        self->blocked_on = NODE_NONE;
        self->requested_us = now_us;
        app_baseline_init(&self->baseline, setup_of(self));
    }

    if (!setup_of(self)->has_app)
        return self->stage == APPLICATION_RUNNING;

    const bool is_served = now_us - baseline->all.last_us <= app_baseline_max_gap_us(baseline);
    return has_started(self) && ((is_served && app_baseline_is_complete(baseline)) ||
                                 baseline->has_failed_exit || is_too_sparse(self));
}

void application_describe_startup_delay(const struct application *self, struct text *out) {
    const size_t length = out->length;
    const uint8_t process = find_unstarted(self);
    if (setup_of(self)->has_app)
        describe_unmatched(self, out);
    else
        text_append(out, "the application's host is starting");
    if (out->length > length)
        return;

    if (process != APP_SOURCES)
        text_appendf(out, "%s has not started",
                     app_source_name(setup_of(self)->app_count, process).data);
    else
        text_append(out, "the baseline of your application is being measured");
}

/* Appends the last output of each process that may be at fault. */
static void describe_output(const struct application *self, struct text *message,
                            struct err_info *info) {
    const uint8_t count = setup_of(self)->app_count, unstarted = find_unstarted(self);
    for (uint8_t i = 0; i < count; i++) {
        const char *line = self->sources[i].last_line;
        if (unstarted != APP_SOURCES && i != unstarted)
            continue;

        if (line[0] != '\0')
            err_info_add_detail(info, "Last output of %s: %s", app_source_name(count, i).data,
                                line);
        else if (count == 1 && !has_worked(self, i))
            text_append(message, "; it printed nothing");
    }

    if (self->sources[APP_REQUESTS].last_line[0] != '\0')
        err_info_add_detail(info, "Last request: %s", self->sources[APP_REQUESTS].last_line);
}

enum err application_check_start(const struct application *self, struct err_info *info) {
    const uint8_t count = setup_of(self)->app_count, process = find_unstarted(self);
    const int64_t limit_us =
        time_max(self->host->header.programs.wait_timeout_us, START_TIMEOUT_US);
    const int64_t waited_us = network_of(self)->now_us - self->requested_us;

    /* A process may legitimately keep exiting until another one is up. */
    const bool keeps_exiting =
        process != APP_SOURCES && self->sources[process].exits >= EXITS_MAX &&
        self->sources[process].started_us == 0 && (count == 1 || waited_us >= PROCESS_START_US);
    if (!keeps_exiting && (waited_us < limit_us || has_started(self)))
        return ERR_NONE;

    struct text text = err_info_begin(info);
    text_append(&text, "the cluster is up, but ");
    if (keeps_exiting && count > 1)
        text_appendf(&text, "%s has not started", app_source_name(count, process).data);
    else
        application_describe_startup_delay(self, &text);

    if (keeps_exiting)
        text_appendf(&text, ", and it exited %u times", (unsigned)self->sources[process].exits);
    else
        text_appendf(&text, " within %s (--set wait-timeout)", short_seconds(limit_us).data);
    describe_output(self, &text, info);
    return ERR_USAGE;
}
