/* A counterexample, written out: as text and as a trace. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "commands/check.h"

/* Readable times: a tick is 10 ms; 12 ms with drifting clocks, whose times come out even. */
enum {
    SHOWN_UNIT_US = 10000,
    SHOWN_UNIT_DRIFT_US = 2400,
    SHOWN_ROUNDS = 30, /* of a loop, in a trace; in words one is enough */
};

struct path_writer {
    struct path_sink steps;       /* come in here; their events go on into the monitor ... */
    struct event_sink events;     /* ... and come out of it here */
    struct explore_config config; /* that of the search, in readable times */
    const struct search_result *result;
    int mark;   /* the step after which nothing goes wrong any more, or the loop begins */
    FILE *text; /* NULL: not wanted */
    struct trace_header header;
    struct monitor monitor; /* looks for the one violation that the search found */
    struct trace_file trace;
    struct history history;     /* all events, to be asked why */
    struct violation violation; /* in readable times */
    bool found;                 /* by the monitor */
    struct path_replay retelling;
};

static void take_event(struct event_sink *sink, const struct event *event) {
    struct path_writer *self =
        (struct path_writer *)((char *)sink - offsetof(struct path_writer, events));
    trace_file_event(&self->trace, event);
    history_add(&self->history, event);
    if (event->kind != EVENT_VIOLATION) return;
    self->found = true;
    self->monitor.judged = 0; /* once is enough */
    memcpy(self->violation.detail, event->text, sizeof self->violation.detail);
}

/* What a replay of a livelock opens with: nothing in it breaks at one moment. */
static void put_mark(struct path_writer *self, int64_t t_us) {
    struct event event;
    memset(&event, 0, sizeof event);
    event.kind = EVENT_COMMAND;
    event.node = NODE_NONE;
    event.t_us = t_us;
    event.command.kind = COMMAND_NOTE;
    event.command.x = event.command.y = NODE_NONE;
    const struct search_path *path = &self->result->path;
    if (path->loop >= 0) {
        snprintf(event.command.note, sizeof event.command.note,
                 "from here on the next %d steps can repeat for ever", path->length - path->loop);
    } else {
        snprintf(event.command.note, sizeof event.command.note, "from here on no further fault%s",
                 self->result->race ? ", and yet terms keep rising" : "");
    }
    monitor_event(&self->monitor, &event);
}

static void write_step(struct path_sink *sink, const struct path_step *step) {
    struct path_writer *self = (struct path_writer *)sink; /* its first member */
    const size_t first = self->history.count;
    for (int i = 0; i < step->log->count; i++) monitor_event(&self->monitor, &step->log->event[i]);
    if (self->text != NULL && step->number <= self->result->path.length) {
        check_step_say(self->text, &self->history, first, step);
        if (step->number == self->result->path.loop) {
            fputs("----- what follows can repeat for ever -----\n", self->text);
        }
    }
    self->violation.t_us = step->after->now_us;
    if (step->number == self->mark && property_is_liveness(self->violation.property)) {
        put_mark(self, step->after->now_us);
    }
}

/* Before anything is written: when does the last fault happen? */
static void note_fault(struct path_sink *sink, const struct path_step *step) {
    struct path_writer *self = (struct path_writer *)sink;
    if (step->number > 0 && move_is_fault(step->move)) self->mark = step->number;
}

/* L1: the loop comes round often enough for every bound on recovery to pass. */
static void repeat_loop(struct search_path *path) {
    const int length = path->length - path->loop;
    if (path->loop < 0) return;
    for (int i = 1; i < SHOWN_ROUNDS && path->length + length <= PATH_MAX_MOVES; i++) {
        memcpy(path->move + path->length, path->move + path->loop, (size_t)length);
        path->length += length;
    }
}

static void prepare(struct path_writer *self, const struct counterexample *found) {
    const struct check_options *options = &found->options;
    struct trace_header *header = &self->header;
    self->config = options->config;
    self->result = &found->result;
    self->violation = found->result.violation;
    (void)explore_config_timers(&self->config, options->config.elect.nodes,
                                options->config.elect.policy, &options->ticks,
                                options->config.drift ? SHOWN_UNIT_DRIFT_US : SHOWN_UNIT_US);
    text_copy(header->program, sizeof header->program, program_version);
    header->engine = ENGINE_CHECK;
    header->elect = self->config.elect;
    for (uint8_t i = 0; i < header->elect.nodes; i++) header->ring[i] = i;
    /* a hop within the tick takes some time, but none that the model sees */
    if (header->elect.timers.hop_us == 0) header->elect.timers.hop_us = 1;
}

/* The search judged packed states; the judges of every trace must agree.  That something never
 * ends shows on the graph of all states alone. */
static enum err write_all(struct path_writer *self, FILE *file, struct err_info *info) {
    static struct search_path path;
    const enum property property = self->violation.property;
    path = self->result->path;
    repeat_loop(&path);
    self->steps.step = note_fault;
    replay_path(&self->retelling, &self->config, &path, &self->steps);
    if (path.loop >= 0) self->mark = path.loop;
    self->steps.step = write_step;
    self->events.put = take_event;
    monitor_init(&self->monitor, &self->header, &self->events);
    self->monitor.judged = property_is_liveness(property) ? 0 : UINT32_C(1) << property;
    trace_file_begin(&self->trace, &self->header, file);
    replay_path(&self->retelling, &self->config, &path, &self->steps);
    const bool agreed = self->found || property_is_liveness(property);
    if (!self->found) monitor_violation(&self->monitor, &self->violation);
    trace_file_end(&self->trace, &self->monitor.verdict);
    if (agreed) return ERR_NONE;
    return err_say(info, ERR_TRACE,
                   "the trace's judge does not find this violation: a bug of the explorer");
}

/* "shortened from 50 steps to 12: 2 nodes instead of 5" */
static void say_shortened(FILE *out, const struct explore_config *was,
                          const struct counterexample *found) {
    static const char *const names[] = {
#define X(symbol, name, count, help) [BOUND_##symbol] = name,
        BOUNDS(X)
#undef X
    };
    const struct explore_config *is = &found->options.config;
    const char *between = ": ";
    if (found->steps_found == 0) return;
    print(out, "shortened from %d steps to %d", found->steps_found, found->result.path.length);
    if (is->elect.nodes != was->elect.nodes) {
        print(out, "%s%d nodes instead of %d", between, is->elect.nodes, was->elect.nodes);
        between = ", ";
    }
    for (int i = 0; i < BOUND_COUNT; i++) {
        if (is->bound[i] == was->bound[i]) continue;
        print(out, "%s%s %d instead of %d", between, names[i], is->bound[i], was->bound[i]);
        between = ", ";
    }
    if (found->result.race) print(out, "%sthe first rounds of the race of terms", between);
    fputs(" (--no-shorten tells it as found)\n", out);
}

enum err check_write(FILE *out, const struct check_options *options,
                     const struct counterexample *found, struct err_info *info) {
    const char *path = options_text(options->line, "trace");
    FILE *trace = path != NULL ? output_open(options->line, path, OUTPUT_TRACE, info) : NULL;
    struct path_writer *self = calloc(1, sizeof *self); /* large */
    if (self != NULL) prepare(self, found);
    if (self == NULL || !history_open(&self->history, &self->header)) {
        free(self);
        return ERR_NO_MEMORY;
    }
    history_follow(&self->history, &self->monitor.state);
    self->text = options_has(options->line, "quiet") ? NULL : out;
    if (out != NULL) {
        print(out, "\ncounterexample, %d steps; a tick is shown as %" PRId64 " ms\n",
              found->result.path.length, self->config.tick_us / US_PER_MS);
        say_shortened(out, &options->config, found);
    }
    enum err err = write_all(self, trace, info);
    if (self->text != NULL && found->result.race) {
        fputs("----- and so on: the search followed it until terms were too far apart -----\n",
              self->text);
    }
    if (out != NULL) print(out, "VIOLATED: %s\n", self->violation.detail);
    if (trace != NULL && err == ERR_NONE) err = output_close(trace, path, info);
    if (path != NULL && trace == NULL) err = ERR_WRITE; /* *info has the reason */
    if (out != NULL && path == NULL) {
        print_again(out, "to see it in the dashboard: add --trace FILE, then ringleader replay ",
                    "FILE");
    } else if (out != NULL && err == ERR_NONE && strcmp(path, "-") != 0) {
        print_again(out, "open it: ringleader replay ", path);
    }
    if (out != NULL) fputs("\n", out);
    history_close(&self->history);
    free(self);
    return err;
}
