/* copy_output.h and requests.h list the lines that are taken here. */
#include "systems/workload/application.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/ring/ring.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/kinds.h"
#include "systems/node/query.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/setup.h"
#include "systems/workload/copy_output.h"

#define SERVED_EVERY_US (80 * US_PER_MS) /* these two are the least times between such events */
#define UNSERVED_EVERY_US (500 * US_PER_MS)
#define LEARN_US (2 * US_PER_S)  /* its rhythm is watched at least so long */
#define START_US (60 * US_PER_S) /* it has so long to be served, or --set patience if longer */
enum { LEARN_COUNT = 3, EXITS_MOST = 3 };

static struct ring *ring_of(const struct application *self) {
    return &self->host->sim.ring;
}

static const struct system_setup *setup_of(const struct application *self) {
    return system_setup(&self->host->header);
}

/* Reads a real time, and returns it as cluster time. */
static int64_t take_time_us(const struct application *self, const char **at) {
    return copy_output_cluster_us(copy_output_take_number(at), ring_of(self)->now_us);
}

/* ---- lines ---- */

static void on_served(struct application *self, int64_t served_us, bool is_ready) {
    /* What it prints at a good start comes again after each exit, and is no error either. */
    repeats_clear(&self->printed, !is_ready && (self->rhythm.count > 0 || self->exits == 0));
    repeats_clear(&self->refused, false);
    if (served_us < self->served_us + SERVED_EVERY_US)
        return;

    self->served_us = served_us;
    if (!is_ready)
        app_rhythm_add(&self->rhythm, served_us);

    struct event event;
    system_event_make(&event, ring_of(self)->now_us, SYSTEM_EVENT_APP_SERVED, NODE_NONE);
    system_event(&event)->printed_us = served_us;
    ring_emit(ring_of(self), &event);
}

/* All that has happened until clock_us is reported. */
static void on_clock(struct application *self, int64_t clock_us) {
    const int64_t gap_us = clock_us - self->served_us;
    if (gap_us <= app_rhythm_idle_us(&self->rhythm, setup_of(self)->idle_us) ||
        clock_us < self->unserved_us + UNSERVED_EVERY_US)
        return;

    struct event event;
    struct system_event *own = system_event(&event);
    system_event_make(&event, ring_of(self)->now_us, SYSTEM_EVENT_APP_UNSERVED, NODE_NONE);
    own->printed_us = self->unserved_us = clock_us;

    const char *printed = repeats_find(&self->printed, clock_us);
    const char *refused = repeats_find(&self->refused, clock_us);
    own->is_of_request = printed[0] == '\0' && refused[0] != '\0';
    text_copy(event.own_text, sizeof event.own_text, own->is_of_request ? refused : printed);

    /* One that gives up each try with an error does not lack a timeout. */
    const bool retries =
        event.own_text[0] != '\0' && clock_us - self->awaited_since_us < gap_us / 2;
    own->server = retries ? NODE_NONE : self->awaited;
    ring_emit(ring_of(self), &event);
}

static void on_exit_line(struct application *self, const char *at) {
    struct event event;
    system_event_make(&event, ring_of(self)->now_us, SYSTEM_EVENT_APP_EXIT, NODE_NONE);
    system_event(&event)->exit_status = (uint8_t)copy_output_take_number(&at);
    system_event(&event)->printed_us = take_time_us(self, &at);
    text_copy(event.own_text, sizeof event.own_text, at);
    ring_emit(ring_of(self), &event);

    self->exits++;
    if (at[0] != '\0')
        text_copy(self->last_printed, sizeof self->last_printed, at);
}

static void on_waits(struct application *self, const char *at) {
    self->awaited_since_us = take_time_us(self, &at);
    self->awaited = text_equal(at, "127.0.0.1") ? self->entry
                                                : query_node_named(self->host, text_temp("%s", at));
}

void application_take_line(struct application *self, const char *line, bool is_ready) {
    if (text_starts(line, "process ")) {
        line += strlen("process ");
        (void)copy_output_take_number(&line);
    }

    const char *rest = line + strcspn(line, " ");
    rest += *rest == ' ';

    if (text_starts(line, "work ")) {
        (void)copy_output_take_number(&rest); /* there is only one kind of pattern */
        on_served(self, take_time_us(self, &rest), is_ready);
    } else if (text_starts(line, "served ")) {
        on_served(self, take_time_us(self, &rest), is_ready);
    } else if (text_starts(line, "clock ") && is_ready) {
        on_clock(self, take_time_us(self, &rest));
    } else if (text_starts(line, "said ")) {
        repeats_add(&self->printed, rest, ring_of(self)->now_us);
        text_copy(self->last_printed, sizeof self->last_printed, rest);
    } else if (text_starts(line, "refused ")) {
        repeats_add(&self->refused, rest, ring_of(self)->now_us);
        text_copy(self->last_refused, sizeof self->last_refused, rest);
    } else if (text_starts(line, "exit ")) {
        on_exit_line(self, rest);
    } else if (text_starts(line, "waits ")) {
        on_waits(self, rest);
    } else if (text_equal(line, "answered")) {
        self->awaited = NODE_NONE;
    } else if (text_starts(line, "warning ")) {
        ring_note(ring_of(self), NOTE_WARNING, text_temp("your application %s", rest));
    }
}

/* ---- the start ---- */

static bool knows_rhythm(const struct application *self) {
    const struct app_rhythm *rhythm = &self->rhythm;
    if (setup_of(self)->idle_us > 0)
        return rhythm->count > 0;
    return rhythm->count >= LEARN_COUNT && rhythm->last_us - rhythm->first_us >= LEARN_US;
}

bool application_await(struct application *self, uint8_t leader) {
    const struct node_set proxies = self->host->header.programs.kinds.declared[KIND_PROXY];
    const int64_t now_us = ring_of(self)->now_us;
    if (!setup_of(self)->has_app)
        return true;

    if (self->stage == APPLICATION_UNWANTED) {
        self->stage = APPLICATION_WANTED;
        self->entry = set_is_empty(proxies) ? leader : set_first(proxies);
        self->awaited = NODE_NONE;
        self->wanted_us = now_us;
    }

    return knows_rhythm(self) &&
           now_us - self->served_us <= app_rhythm_idle_us(&self->rhythm, setup_of(self)->idle_us);
}

void application_describe_start(const struct application *self, struct text *out) {
    if (self->rhythm.count > 0)
        text_add(out, "your application was served too seldom to know its rhythm");
    else if (setup_of(self)->request[0] != '\0')
        text_add(out, "no --request to your application has succeeded");
    else
        text_addf(out, "no line of your application has matched --works `%.50s`",
                  setup_of(self)->works);
}

enum err application_check_start(const struct application *self, struct err_info *info) {
    const int64_t given_us = self->host->header.programs.patience_us;
    const int64_t limit_us = time_max(given_us, START_US);
    const bool keeps_exiting = self->rhythm.count == 0 && self->exits >= EXITS_MOST;
    if (!keeps_exiting &&
        ring_of(self)->now_us - time_max(self->wanted_us, self->served_us) < limit_us)
        return ERR_NONE;

    struct text text = text_in(info->text, sizeof info->text);
    text_add(&text, "the cluster serves, but ");
    application_describe_start(self, &text);
    if (keeps_exiting)
        text_addf(&text, ", and it has exited %d times", EXITS_MOST);
    else
        text_addf(&text, " within %s (--set patience)", short_seconds(limit_us).data);

    if (self->last_printed[0] != '\0')
        text_addf(&text, "\nIts last words: %s", self->last_printed);
    else if (self->rhythm.count == 0)
        text_add(&text, "; it has printed nothing");
    if (self->last_refused[0] != '\0')
        text_addf(&text, "\nThe last request: %s", self->last_refused);
    return ERR_USAGE;
}
