/* Traces made from log files: their state, and their events and times in words. */
#include "trace/logged.h"

#include <string.h>

#include "base/calendar.h"
#include "base/node.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "election/config.h"
#include "election/elect.h"
#include "election/quorum.h"
#include "election/timers.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/names.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "trace/term.h"

#define X(symbol, name, sign, weight, ...) { name, sign, WEIGHT_##weight, __VA_ARGS__ },
const struct logged_info logged_info[] = { LOGGED_KINDS(X) };
#undef X

#define X(symbol, name, word, sign) { name, word, sign, (word)[sizeof(word) - 2] == '?' },
const struct member_status_info member_status_info[] = { MEMBER_STATUSES(X) };
#undef X

enum logged_weight logged_weight(const struct event *event) {
    return event->kind == EVENT_LOG ? logged_info[event->logged.what].weight : WEIGHT_MARK;
}

const char *logged_glyph(const struct event *event) {
    return event->kind == EVENT_LOG ? logged_info[event->logged.what].sign : "!";
}

void header_of_logs(struct trace_header *self, uint8_t members) {
    REQUIRE(members >= 1 && members <= NODES_MAX);

    self->subject = SUBJECT_LOGS;
    self->has_clients = false;
    self->elect = (struct elect_config){
        .nodes = members,
        .policy = QUORUM_NONE,
        .timers = timers_derive(NODES_MAX, QUORUM_NONE, &(struct timers){ 0 }),
    };

    for (uint8_t i = 0; i < members; i++) {
        self->ring[i] = i;
        self->elect.next[i] = (uint8_t)((i + 1) % members);
    }
}

/* ---- the state ---- */

static struct node_set members_with(const struct logs_state *self, enum member_status one,
                                    enum member_status other) {
    struct node_set set = SET_EMPTY;
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (self->member[i].status == one || self->member[i].status == other)
            set = set_with(set, i);
    }
    return set;
}

struct node_set logs_actors(const struct logs_state *self) {
    return members_with(self, MEMBER_LEADER, MEMBER_HEARSAY);
}

struct node_set logs_claimants(const struct logs_state *self) {
    return set_or(logs_actors(self), members_with(self, MEMBER_ELECTED, MEMBER_POWERLESS));
}

static void note_alive(struct logs_state *self, uint8_t node, int64_t t_us) {
    if (node < NODES_MAX)
        self->member[node].heard_us = time_max(self->member[node].heard_us, t_us);
}

/* Each event carries the status of its member. */
static void update_member(struct logs_state *self, const struct event *event) {
    struct logged_member *member = &self->member[event->node];
    const enum logged_kind what = event->logged.what;
    const enum member_status status = event->logged.status;
    const bool changes = status != member->status;
    const bool leads =
        status == MEMBER_ELECTED || status == MEMBER_LEADER || status == MEMBER_HEARSAY;
    const bool joins =
        status == MEMBER_STARTED || status == MEMBER_FOLLOWER || status == MEMBER_CANDIDATE;
    if (what == LOGGED_TWO_ACT && event->other_member < NODES_MAX)
        self->two_act = set_with(set_of(event->node), event->other_member);
    if (what == LOGGED_VANISHES ||
        (what == LOGGED_LOG_ENDS && set_has(logs_actors(self), event->node)))
        self->accounted = false;

    if (changes && leads)
        self->term = event->term_after;
    if ((changes && joins) || what == LOGGED_FOLLOWS)
        member->term_logged = false;
    if (leads || (event->term != TERM_NONE && event->term == event->term_after))
        member->term_logged = true;
    if (changes)
        member->since_us = event->t_us;
    if (status != MEMBER_UNKNOWN)
        member->was = status;

    member->status = status;
    member->cut_off = event->logged.cut_off;

    self->accounted |= !set_is_empty(logs_actors(self));
    if (!set_is_empty(set_minus(self->two_act, logs_actors(self))))
        self->two_act = SET_EMPTY;
}

void logs_state_event(struct state *state, const struct event *event) {
    struct logs_state *self = &state->logs;
    const enum logged_kind what = event->logged.what;
    if (what == LOGGED_OUTAGE_OVER)
        self->outage_us = TIME_NEVER;
    if (what == LOGGED_OUTAGE || what == LOGGED_UNLED) {
        self->outage_us = event->t_us;
        self->outage = logged_duration(event);

        /* The longest lasts at least as long as each must, and at most as long as any may. */
        if (event->most_us > self->longest.most_us)
            self->longest.assumed = event->logged.assumed;
        self->longest.least_us = time_max(self->longest.least_us, event->least_us);
        self->longest.most_us = time_max(self->longest.most_us, event->most_us);
    }

    if (what == LOGGED_HEARS || what == LOGGED_RIVAL || what == LOGGED_COPIES ||
        what == LOGGED_FOLLOWS)
        note_alive(self, event->other_member, event->t_us);
    if (what == LOGGED_WRITES)
        note_alive(self, event->node, event->latest_us);
    if (event->log_line > 0 && !event->logged.inferred && !event->logged.watcher &&
        what != LOGGED_PAUSES)
        note_alive(self, event->node, event->t_us);

    note_alive(self, event->from, event->t_us);
    if (event->node >= state->elect.nodes)
        return;

    update_member(self, event);

    /* The same in the terms of any other node. */
    struct state_node *node = &state->node[event->node];
    const enum member_status status = event->logged.status;
    state->elections += what == LOGGED_LEADS || what == LOGGED_ELECTED || what == LOGGED_HEARSAY;
    node->started = true;
    node->live = status != MEMBER_STOPPED && status != MEMBER_DEAD;
    node->stalled = node->frozen = status == MEMBER_PAUSED || status == MEMBER_FROZEN;
    node->role = status == MEMBER_CANDIDATE ? ROLE_CANDIDATE : ROLE_FOLLOWER;
    if (set_has(logs_claimants(self), event->node))
        node->role = ROLE_LEADER;

    node->changed_us = self->member[event->node].since_us;
    node->term = node->lease_term = node->follows_term = event->term_after;
    node->follows = event->follows < state->elect.nodes ? event->follows : NODE_NONE;
    node->led = set_has(logs_actors(self), event->node);
    node->lease_us = node->led ? TIME_NEVER : TIME_PAST;
    if (status == MEMBER_POWERLESS)
        node->lease_us = node->changed_us;
}

/* ---- durations ---- */

#define TENTH_US (US_PER_S / 10)

int64_t duration_grain_us(int64_t us) {
    if (us < TENTH_US)
        return US_PER_MS;
    if (us < 100 * US_PER_S)
        return TENTH_US;
    return us < 3600 * US_PER_S ? US_PER_S : 60 * US_PER_S;
}

/* us is a multiple of its grain. */
static void add_amount(struct text *out, int64_t us, int64_t grain_us, bool unit) {
    const long seconds = (long)(us / US_PER_S);
    if (grain_us == US_PER_MS)
        text_addf(out, "%ld%s", (long)(us / US_PER_MS), unit ? " ms" : "");
    else if (grain_us == TENTH_US)
        text_addf(out, "%ld.%ld%s", seconds, (long)(us / TENTH_US % 10), unit ? " s" : "");
    else if (seconds < 100)
        text_addf(out, "%ld s", seconds);
    else if (seconds < 3600)
        text_addf(out, "%ld min %ld s", seconds / 60, seconds % 60);
    else
        text_addf(out, "%ld h %ld min", seconds / 3600, seconds / 60 % 60);
}

/* The ends are rounded outwards, unless they are very close. */
void duration_range_describe(struct duration_range range, struct text *out) {
    const bool open = range.most_us > TIME_NEVER / 4;
    const int64_t grain_us = duration_grain_us(open ? range.least_us : range.most_us);
    int64_t least_us = range.least_us / grain_us * grain_us;
    if (open) {
        text_add(out, least_us > 0 ? "at least " : "an unknown time");
        if (least_us > 0)
            add_amount(out, least_us, grain_us, true);
        return;
    }

    int64_t most_us = (range.most_us + grain_us - 1) / grain_us * grain_us;
    if (range.most_us - range.least_us <= grain_us / 2)
        least_us = most_us = (range.least_us + range.most_us + grain_us) / 2 / grain_us * grain_us;
    if (least_us > 0 && least_us < most_us)
        add_amount(out, least_us, grain_us, false);
    if (least_us < most_us)
        text_add(out, least_us > 0 ? " to " : "up to ");

    add_amount(out, most_us, grain_us, true);
}

/* ---- events ---- */

void logged_describe(const struct trace_header *header, const struct names *names,
                     const struct event *event, bool brief, struct text *out) {
    if (event->kind != EVENT_LOG) {
        event_describe(event, out);
        return;
    }

    const enum logged_kind what = event->logged.what;
    const bool named = event->other_member < header->elect.nodes;
    const char *other = what == LOGGED_FOLLOWS ? "a leader" : "one of the others";
    if (what == LOGGED_MISSES && event->logged.status == MEMBER_FOLLOWER)
        other = "its leader";
    if (named)
        other = names->of[event->other_member];

    const char *at = logged_info[what].brief;
    if (!brief || *at == '\0')
        at = logged_info[what].sentence;

    for (; *at != '\0'; at++) {
        if (*at == '[' && !named) {
            at = strchr(at, ']');
        } else if (*at == '@') {
            text_add(out, event->node < header->elect.nodes ? names->of[event->node] : "somebody");
            if (event->logged.watcher && !event->logged.inferred)
                text_add(out, "'s watcher");
        } else if (*at == '$') {
            text_add(out, other);
        } else if (*at == '#') {
            text_addf(out, "%s", event->topic[0] != '\0' ? event->topic : "trouble");
        } else if (*at == '%') {
            duration_range_describe(logged_duration(event), out);
        } else if (*at == '*' && event->term != TERM_NONE) {
            text_addf(out, ", %s %u", header->logs.term, event->term);
        } else if (*at != '*' && *at != '[' && *at != ']') {
            text_add_char(out, *at);
        }
    }

    if (event->logged.assumed && !brief)
        text_add(out, ", if the clocks agree");
}

/* ---- times ---- */

int64_t logs_local_us(const struct logs_header *logs, int64_t t_us) {
    return time_plus(logs->began_us + logs->zone_us, t_us);
}

void logs_add_date(const struct logs_header *logs, int64_t t_us, struct text *out) {
    calendar_add_date(out, logs_local_us(logs, t_us), logs->dated);
}

void logs_add_time(const struct logs_header *logs, int64_t t_us, int digits, struct text *out) {
    calendar_add_time(out, logs_local_us(logs, t_us), digits);
}

void logs_add_zone(const struct logs_header *logs, struct text *out) {
    if (logs->zoned)
        calendar_add_zone(out, (int32_t)(logs->zone_us / US_PER_S));
    else
        text_add(out, "(no zone)");
}

void logs_add_moment(const struct logs_header *logs, int64_t t_us, struct text *out) {
    logs_add_date(logs, t_us, out);
    text_add_char(out, ' ');
    logs_add_time(logs, t_us, 1, out);
    text_add_char(out, ' ');
    logs_add_zone(logs, out);
}

bool logs_same_day(const struct logs_header *logs, int64_t one_us, int64_t other_us) {
    return calendar_days(calendar_date(logs_local_us(logs, one_us))) ==
           calendar_days(calendar_date(logs_local_us(logs, other_us)));
}

void logged_add_time(const struct logs_header *logs, const struct event *event, struct text *out) {
    const bool logged = event->kind == EVENT_LOG, inferred = logged && event->logged.inferred;
    const int64_t doubt_us = logged ? event->latest_us - event->earliest_us : US_PER_S;
    int digits = doubt_us <= 200 * US_PER_MS ? 1 : 0;
    if (doubt_us <= 5 * US_PER_MS && !inferred)
        digits = 3;

    text_add_char(out, inferred || doubt_us > US_PER_S ? '~' : ' ');
    logs_add_time(logs, event->t_us, digits, out);
}

void logged_add_span(const struct logs_header *logs, const struct event *event, struct text *out) {
    if (event->kind != EVENT_LOG || event->latest_us - event->earliest_us <= US_PER_MS)
        return;

    const int digits = event->latest_us - event->earliest_us < US_PER_S / 5 ? 3 : 1;
    const int64_t ends_us[] = { event->earliest_us,
                                event->latest_us + (digits == 1 ? US_PER_S / 10 : US_PER_MS) - 1 };

    for (int i = 0; i < 2; i++) {
        text_add(out, i == 0 ? "between " : " and ");
        if (!logs_same_day(logs, ends_us[0], ends_us[1])) {
            logs_add_date(logs, ends_us[i], out);
            text_add_char(out, ' ');
        }
        logs_add_time(logs, ends_us[i], digits, out);
    }
}

/* Reads the character `before` (unless 0) and a number; -1 if they are missing or it is too big. */
static int take_number(const char **at, char before, int digits, int most) {
    const char *next = *at;
    int number = 0;
    if (before != '\0' && *next++ != before)
        return -1;

    for (; digits > 0; digits--, next++) {
        if (*next < '0' || *next > '9')
            return -1;
        number = number * 10 + *next - '0';
    }

    if (number > most)
        return -1;

    *at = next;
    return number;
}

/* Microseconds since midnight; -1: the string is not a time of day. */
static int64_t parse_time_of_day(const char *at) {
    int hours = take_number(&at, '\0', 2, 23);
    if (hours < 0)
        hours = take_number(&at, '\0', 1, 9);
    const int minutes = take_number(&at, ':', 2, 59);
    const int seconds = *at == '\0' ? 0 : take_number(&at, ':', 2, 59);
    if (hours < 0 || minutes < 0 || seconds < 0)
        return -1;

    int64_t us = (hours * 3600 + minutes * 60 + seconds) * US_PER_S, unit_us = US_PER_S;
    for (int digit = take_number(&at, '.', 1, 9); digit >= 0;
         digit = take_number(&at, '\0', 1, 9)) {
        unit_us /= 10;
        us += digit * unit_us;
    }

    return *at == '\0' ? us : -1;
}

bool logs_parse_time(const struct logs_header *logs, const char *string, int64_t *out_us) {
    const char *at = string;
    struct date date;
    date.year = take_number(&at, '\0', 4, 9999);
    date.month = take_number(&at, '-', 2, 12);
    date.day = take_number(&at, '-', 2, 31);
    const bool dated =
        date.year > 0 && date.month > 0 && date.day > 0 && (*at == 'T' || *at == ' ');
    const int64_t of_day_us = parse_time_of_day(dated ? at + 1 : string);
    if (of_day_us < 0)
        return false;

    const int64_t after_us = of_day_us - logs_local_us(logs, 0);
    *out_us = dated ? calendar_days(date) * US_PER_DAY + after_us : calendar_time_of_day(after_us);
    if (!dated && *out_us - logs->last_us > US_PER_DAY - *out_us)
        *out_us -= US_PER_DAY;
    return true;
}
