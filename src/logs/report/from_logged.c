/* Reads the periods back from the events that to_events.c has made of an analysis, so that a trace
 * of logs tells the same facts as the logs.  What only the log lines and their rules say, such as
 * the reason for which a leader stepped down, is not in a trace. */
#include "logs/report/from_logged.h"

#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/analyse/ending.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/report/chronicle.h"
#include "logs/report/periods.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/logged.h"

void from_logged_begin(struct from_logged *self, struct chronicle *chronicle,
                       const struct trace_header *header) {
    const struct logs_header *logs = &header->logs;
    *self = (struct from_logged){ .chronicle = chronicle,
                                  .began_us = logs->began_us,
                                  .over_us = TIME_PAST };

    chronicle->of_logs = true;
    text_format(chronicle->title, sizeof chronicle->title, "%s", logs->system);
    text_format(chronicle->term, sizeof chronicle->term, "%s", logs->term);
    chronicle->covered = (struct span){ logs->began_us, logs->began_us + logs->last_us };
    if (logs->incident_us < TRACE_TIME_MAX_US && logs->incident_us >= 0)
        chronicle->incident_us = logs->began_us + logs->incident_us;

    chronicle->nodes = header->elect.nodes;
    for (uint8_t i = 0; i < chronicle->nodes; i++) {
        text_format(chronicle->name[i], sizeof chronicle->name[i], "%s", logs->name[i]);
        chronicle->clock[i].within_us = logs->within_us[i];
        if (logs->ahead_us[i] != TIME_NEVER)
            chronicle->clock[i].ahead_us = logs->ahead_us[i];
    }

    /* A node leaves `unheard` with its first line. */
    chronicle->unheard = set_all(chronicle->nodes);
    chronicle->with_log = set_minus(set_all(chronicle->nodes), logs->unlogged);
    chronicle->needs_majority = logs->majority;
    chronicle->together = logs->together;
    chronicle->zoned = logs->zoned;
    chronicle->dated = logs->dated;
    chronicle->zone_us = logs->zone_us;
    chronicle->reference = logs->clock;
}

/* Returns the span in which the event happened, in the time of the chronicle. */
static struct span span_of(const struct from_logged *self, const struct event *event) {
    return (struct span){ self->began_us + event->earliest_us,
                          self->began_us + time_max(event->earliest_us, event->latest_us) };
}

/* Returns the latest lead of a node if that has not ended, and otherwise NULL. */
static struct lead *open_lead(const struct from_logged *self, uint8_t node) {
    if (!set_has(self->have_led, node))
        return NULL;

    struct lead *lead = &self->chronicle->leads.data[self->lead[node]];
    return lead->ending == ENDING_NONE ? lead : NULL;
}

/* Adds the lead that the event begins. */
static void begin_lead(struct from_logged *self, const struct event *event) {
    struct chronicle *chronicle = self->chronicle;
    const enum logged_kind what = event->logged.what;
    const bool led_before = event->unsure || what == LOGGED_LED;
    const struct lead lead = {
        .node = event->node,
        .term = event->term_after,
        .from = span_of(self, event),
        .ready = span_of(self, event),
        .seen_us = span_of(self, event).from_us + time_min(event->least_us, TRACE_TIME_MAX_US),
        .successor = NODE_NONE,
        .led_before = led_before,
        .start_unknown = led_before,
        .hearsay = what == LOGGED_HEARSAY,
        .resumed = what == LOGGED_LEADS_ON,
    };

    if (!list_add(&chronicle->leads, lead)) {
        chronicle->no_memory = true;
        return;
    }

    self->have_led = set_with(self->have_led, event->node);
    self->lead[event->node] = chronicle->leads.count - 1;
}

/* Applies an event about a node to its lead, which has not ended. */
static void update_lead(struct from_logged *self, struct lead *lead, const struct event *event) {
    const enum logged_kind what = event->logged.what;
    const enum member_status status = event->logged.status;
    if (what == LOGGED_READY)
        lead->ready = span_of(self, event);

    if (what == LOGGED_STOPPING && !lead->asked_to_stop) {
        lead->asked_to_stop = true;
        lead->asked = span_of(self, event);
    }

    if (status == MEMBER_LEADER || status == MEMBER_HEARSAY || status == MEMBER_ELECTED) {
        if (what == LOGGED_CUT_OFF && !lead->partitioned) {
            lead->partitioned = true;
            lead->since = span_of(self, event);
        }
        return;
    }

    /* A leader gives up because it is cut off. */
    const enum logged_kind cause = what == LOGGED_GIVES_UP ? LOGGED_CUT_OFF : what;
    for (enum ending ending = ENDING_UNKNOWN; ending <= ENDING_REPLACED; ending++) {
        if (ending_table[ending].event != cause)
            continue;

        lead->ending = ending;
        lead->until = span_of(self, event);
        if (event->other_member < self->chronicle->nodes)
            lead->successor = event->other_member;
    }
}

/* Adds the vacancy that the event begins.  Its other node is the leader before it. */
static void begin_vacancy(struct from_logged *self, const struct event *event) {
    const uint8_t before = event->other_member;
    const bool has_before = before < NODES_MAX && set_has(self->have_led, before);
    const struct vacancy vacancy = {
        .from = span_of(self, event),
        .length = logged_duration(event),
        .before = has_before ? before : NODE_NONE,
        .after = NODE_NONE,
        .lead = has_before ? self->lead[before] : 0,
        .one_side = event->logged.what == LOGGED_UNLED,
        .unsure = event->unsure,
    };

    self->chronicle->no_memory |= !list_add(&self->chronicle->vacancies, vacancy);
}

/* Makes the node of the event, which has begun to lead or to act, the next leader of each vacancy
 * that has none yet.  Where two begin within one range of time, it is the one that begins at the
 * very moment at which the vacancy is over.
 * Case: keepalived, tests/logs/cases/keepalived-1955. */
static void end_vacancies(struct from_logged *self, const struct event *event) {
    struct vacancy *vacancies = self->chronicle->vacancies.data;
    for (; self->settled < self->chronicle->vacancies.count; self->settled++)
        vacancies[self->settled].after = event->node;

    if (event->t_us != self->over_us || self->settled == 0)
        return;

    vacancies[self->settled - 1].after = event->node;
    self->over_us = TIME_PAST;
}

void from_logged_event(struct from_logged *self, const struct event *event) {
    struct chronicle *chronicle = self->chronicle;
    if (event->kind != EVENT_LOG)
        return;

    const enum logged_kind what = event->logged.what;
    chronicle->assumes_clocks |= event->logged.assumed;
    if (what == LOGGED_BEGIN)
        chronicle->covered.from_us = self->began_us + event->t_us;
    if (what == LOGGED_OUTAGE || what == LOGGED_UNLED)
        begin_vacancy(self, event);
    if (what == LOGGED_OUTAGE_OVER)
        self->over_us = event->t_us;
    if (event->node >= chronicle->nodes)
        return;

    if (what == LOGGED_WRITES || what == LOGGED_WATCHES)
        chronicle->unheard = set_without(chronicle->unheard, event->node);

    const bool two = what == LOGGED_TWO_ACT || what == LOGGED_TWO_MAY || what == LOGGED_TWO_SAY;
    if (two && event->other_member < chronicle->nodes && set_has(self->have_led, event->node)) {
        /* It begins with the lead of the event's node, which is the newer one. */
        const struct rivalry rivalry = {
            .nodes = set_with(set_of(event->other_member), event->node),
            .older = event->other_member,
            .newer = event->node,
            .from = chronicle->leads.data[self->lead[event->node]].from,
            .length = logged_duration(event),
            .both_acted = what != LOGGED_TWO_SAY,
        };
        chronicle_add_rivalry(chronicle, &rivalry);
    }

    const bool begins = what == LOGGED_LEADS || what == LOGGED_ELECTED || what == LOGGED_LED ||
                        what == LOGGED_LEADS_ON || what == LOGGED_HEARSAY;
    struct lead *lead = open_lead(self, event->node);
    if (begins)
        begin_lead(self, event);
    else if (lead != NULL)
        update_lead(self, lead, event);

    if (begins || what == LOGGED_READY)
        end_vacancies(self, event);
}
