/* Traces made from the log files of a cluster: their state, and their events and times in words.
 *
 * Each EVENT_LOG tells what a line says of a member, or what is inferred from one, and carries
 * that member's status afterwards.  An actor is a member that can act as the leader; a claimant
 * says that it leads, or is said to, whether or not it can act.  A watcher is a process that
 * monitors members, such as a Redis Sentinel.  Logs are not exact, so times and durations are
 * ranges.  A time t_us counts from the beginning of the logs.
 *
 * Of an event, logged.what is its kind and `node` the member that it is about.  other_member is a
 * second member that it mentions, `from` the sender of a message that it mentions, and `follows`
 * the member's leader afterwards; each may be NODE_NONE, which is above every node.  `term` is the
 * term that the line is about, and term_after the member's term afterwards.  It happened between
 * earliest_us and latest_us, and lasts from least_us to most_us; `assumed` says that this holds
 * only if the clocks agree.  log_line is the number of its line, or 0.
 *
 * Among the statuses, ELECTED is a new leader that cannot act yet, HEARSAY one that only others
 * call the leader, and POWERLESS one that says it leads but can no longer act.  STOPPED and PAUSED
 * are logged; DEAD and FROZEN are inferred.
 */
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

#define X(symbol, name, glyph, weight, ...) { name, glyph, WEIGHT_##weight, __VA_ARGS__ },
const struct logged_info logged_info[] = { LOGGED_KINDS(X) };
#undef X

#define X(symbol, name, word, glyph) { name, word, glyph, (word)[sizeof(word) - 2] == '?' },
const struct member_status_info member_status_info[] = { MEMBER_STATUSES(X) };
#undef X

/* Returns how prominently the event is shown.  Any other event than a LOG is a violation. */
enum logged_weight logged_weight(const struct event *event) {
    return event->kind == EVENT_LOG ? logged_info[event->logged.what].weight : WEIGHT_MARK;
}

/* Returns the event's symbol; a violation has "!". */
const char *logged_glyph(const struct event *event) {
    return event->kind == EVENT_LOG ? logged_info[event->logged.what].glyph : "!";
}

/* Fills in the parts of a header that logs do not have, so that code for any trace can read it:
 * no quorum, default timers, and a ring of the members in their order. */
void header_of_logs(struct trace_header *self, uint8_t members) {
    REQUIRE(members >= 1 && members <= NODES_MAX);

    self->subject = SUBJECT_LOGS;
    self->has_clients = false;
    /* timers_derive() fills in a default for each timer that is 0.  It refuses a single node,
     * which logs may have, so it is given NODES_MAX. */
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

/* Returns the members that have one of two statuses. */
static struct node_set members_with(const struct logs_state *self, enum member_status one,
                                    enum member_status other) {
    struct node_set set = SET_EMPTY;
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (self->member[i].status == one || self->member[i].status == other)
            set = set_with(set, i);
    }
    return set;
}

/* Returns the members that can act as the leader, by their own log or by what others say. */
struct node_set logs_actors(const struct logs_state *self) {
    return members_with(self, MEMBER_LEADER, MEMBER_HEARSAY);
}

/* Returns the actors, and the members that say they lead but cannot act yet, or no longer can. */
struct node_set logs_claimants(const struct logs_state *self) {
    return set_or(logs_actors(self), members_with(self, MEMBER_ELECTED, MEMBER_POWERLESS));
}

/* Records a sign of life of a member at t_us.  NODE_NONE is ignored. */
static void note_alive(struct logs_state *self, uint8_t node, int64_t t_us) {
    if (node < NODES_MAX)
        self->member[node].heard_us = time_max(self->member[node].heard_us, t_us);
}

/* Takes over the member's status from the event, and updates what depends on it: the latest
 * leader's term, whether the member has logged its term since its role or leader changed,
 * whether the logs show what became of the leader (`accounted`), and which two members can both
 * act. */
static void update_member(struct logs_state *self, const struct event *event) {
    struct logged_member *member = &self->member[event->node];
    const enum logged_kind what = event->logged.what;
    const enum member_status status = event->logged.status;
    const bool changes = status != member->status;
    const bool leads =
        status == MEMBER_ELECTED || status == MEMBER_LEADER || status == MEMBER_HEARSAY;
    const bool joins =
        status == MEMBER_STARTED || status == MEMBER_FOLLOWER || status == MEMBER_CANDIDATE;
    /* LOGGED_TWO_ACT says that this member and the other one provably can both act. */
    if (what == LOGGED_TWO_ACT && event->other_member < NODES_MAX)
        self->two_act = set_with(set_of(event->node), event->other_member);
    /* LOGGED_VANISHES means that no log says what became of the member, and LOGGED_LOG_ENDS that
     * none mentions it from here on. */
    if (what == LOGGED_VANISHES ||
        (what == LOGGED_LOG_ENDS && set_has(logs_actors(self), event->node)))
        self->accounted = false;

    if (changes && leads)
        self->term = event->term_after;
    /* After a new role or leader, the term that we know may be stale.  term_logged tells the
     * display that it is not: the member leads, or a line has named its present term. */
    if ((changes && joins) || what == LOGGED_FOLLOWS)
        member->term_logged = false;
    if (leads || (event->term != TERM_NONE && event->term == event->term_after))
        member->term_logged = true;
    if (changes)
        member->since_us = event->t_us;
    /* `was` is shown as the last known status of a member whose status is unknown. */
    if (status != MEMBER_UNKNOWN)
        member->was = status;

    member->status = status;
    member->cut_off = event->logged.cut_off;

    /* While somebody can act, it is known who leads. */
    self->accounted |= !set_is_empty(logs_actors(self));
    /* The pair that was proven to act at once is forgotten when either can no longer act. */
    if (!set_is_empty(set_minus(self->two_act, logs_actors(self))))
        self->two_act = SET_EMPTY;
}

/* Folds an EVENT_LOG into the state: the outages, who has shown a sign of life, and the member
 * that the event is about. */
void logs_state_event(struct state *state, const struct event *event) {
    struct logs_state *self = &state->logs;
    const enum logged_kind what = event->logged.what;
    /* outage_us is when the current outage began, or TIME_NEVER.  In a LOGGED_OUTAGE nobody can
     * act; in a LOGGED_UNLED the members other than this one have no leader. */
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

    /* A member is alive if another hears from it, or if it wrote the line itself.  A pause is
     * logged only afterwards, so it shows no life at its own time. */
    if (what == LOGGED_HEARS || what == LOGGED_RIVAL || what == LOGGED_COPIES ||
        what == LOGGED_FOLLOWS)
        note_alive(self, event->other_member, event->t_us);
    if (what == LOGGED_WRITES)
        note_alive(self, event->node, event->latest_us);
    if (event->log_line > 0 && !event->logged.inferred && !event->logged.watcher &&
        what != LOGGED_PAUSES)
        note_alive(self, event->node, event->t_us);

    note_alive(self, event->from, event->t_us);
    /* The event is about no single member. */
    if (event->node >= state->elect.nodes)
        return;

    update_member(self, event);

    /* Mirror the member in state->node, so that questions about any trace work for logs, too.
     * An actor has a lease without an end; that of a powerless leader ended when it became so. */
    struct state_node *node = &state->node[event->node];
    const enum member_status status = event->logged.status;
    /* Each of these three is the first news of a new leader. */
    state->elections += what == LOGGED_LEADS || what == LOGGED_ELECTED || what == LOGGED_HEARSAY;
    node->started = true;
    node->live = status != MEMBER_STOPPED && status != MEMBER_DEAD;
    node->frozen = status == MEMBER_PAUSED || status == MEMBER_FROZEN;
    node->stalled = node->frozen;
    node->role = status == MEMBER_CANDIDATE ? ROLE_CANDIDATE : ROLE_FOLLOWER;
    if (set_has(logs_claimants(self), event->node))
        node->role = ROLE_LEADER;

    node->changed_us = self->member[event->node].since_us;
    node->term = event->term_after;
    node->lease_term = event->term_after;
    node->follows_term = event->term_after;
    node->follows = event->follows < state->elect.nodes ? event->follows : NODE_NONE;
    node->led = set_has(logs_actors(self), event->node);
    node->lease_us = node->led ? TIME_NEVER : TIME_PAST;
    if (status == MEMBER_POWERLESS)
        node->lease_us = node->changed_us;
}

/* ---- durations ---- */

#define TENTH_US (US_PER_S / 10)

/* Returns the unit to which a duration of this size is rounded: a millisecond, a tenth of a
 * second, a second or a minute. */
int64_t duration_grain_us(int64_t us) {
    if (us < TENTH_US)
        return US_PER_MS;
    if (us < 100 * US_PER_S)
        return TENTH_US;
    return us < 3600 * US_PER_S ? US_PER_S : 60 * US_PER_S;
}

/* Writes a duration that is a multiple of grain_us: "40 ms", "5.4 s", "3 min 38 s".  Without
 * `unit`, the first two forms leave out their unit, as the lower end of "5.4 to 7.3 s" does. */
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

/* Writes a range of durations: "5.4 to 7.3 s", "up to 40 ms", or "at least 3 s" if it has no
 * upper end.  The ends are rounded outwards; if they are very close, their middle is written
 * instead. */
void duration_range_describe(struct duration_range range, struct text *out) {
    /* An unknown end is TIME_NEVER, or close to it after arithmetic. */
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
    /* Ends within half a grain become their middle, rounded to the nearest grain. */
    if (range.most_us - range.least_us <= grain_us / 2) {
        most_us = (range.least_us + range.most_us + grain_us) / 2 / grain_us * grain_us;
        least_us = most_us;
    }
    if (least_us > 0 && least_us < most_us)
        add_amount(out, least_us, grain_us, false);
    if (least_us < most_us)
        text_add(out, least_us > 0 ? " to " : "up to ");

    add_amount(out, most_us, grain_us, true);
}

/* ---- events ---- */

/* Writes the event's sentence from LOGGED_KINDS, the short one if `brief`, with its placeholders
 * filled in:
 *   @     the member
 *   $     the other member, or a description if the line names none
 *   #     the message, or what is warned of
 *   %     the duration
 *   *     ", term 3", in the system's own word for a term
 *   [..]  only if the line names another member
 *   {..}  only if the duration is known */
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

    /* A split brain is called possible only if it may have no length, as in `outage`. */
    if (what == LOGGED_TWO_MAY && event->least_us > 0)
        at = brief ? logged_info[LOGGED_TWO_ACT].brief : "split brain: $ and @ can both act for %";

    for (; *at != '\0'; at++) {
        if (*at == '[' && !named) {
            /* Skip the optional part.  Every "[" in the table has its "]". */
            at = strchr(at, ']');
        } else if (*at == '{' && event->most_us == 0) {
            at = strchr(at, '}');
        } else if (*at == '@') {
            text_add(out, event->node < header->elect.nodes ? names->of[event->node] : "some node");
            /* A line that a watcher wrote tells what the watcher did, not the member itself. */
            if (event->logged.watcher && !event->logged.inferred)
                text_add(out, "'s Sentinel");
        } else if (*at == '$') {
            text_add(out, other);
        } else if (*at == '#') {
            text_addf(out, "%s", event->topic[0] != '\0' ? event->topic : "trouble");
        } else if (*at == '%') {
            duration_range_describe(logged_duration(event), out);
        } else if (*at == '*' && event->term != TERM_NONE) {
            text_addf(out, ", %s %u", header->logs.term, event->term);
        } else if (strchr("*[]{}", *at) == NULL) {
            text_add_char(out, *at);
        }
    }

    if (event->logged.assumed && !brief)
        text_add(out, ", if the clocks agree");
}

/* ---- times ---- */

/* Converts a time of the trace to microseconds since 1970 in the time zone of the logs. */
int64_t logs_local_us(const struct logs_header *logs, int64_t t_us) {
    return time_plus(logs->began_us + logs->zone_us, t_us);
}

void logs_add_date(const struct logs_header *logs, int64_t t_us, struct text *out) {
    /* logs->dated says that the logs tell the year; without it the date is like "Dec 23". */
    calendar_add_date(out, logs_local_us(logs, t_us), logs->dated);
}

void logs_add_time(const struct logs_header *logs, int64_t t_us, int digits, struct text *out) {
    calendar_add_time(out, logs_local_us(logs, t_us), digits);
}

/* Writes the time zone of the logs, or "(no zone)" if their time stamps have none. */
void logs_add_zone(const struct logs_header *logs, struct text *out) {
    if (logs->zoned)
        calendar_add_zone(out, (int32_t)(logs->zone_us / US_PER_S));
    else
        text_add(out, "(no zone)");
}

/* Writes the date, the time of day to a tenth of a second, and the zone. */
void logs_add_moment(const struct logs_header *logs, int64_t t_us, struct text *out) {
    logs_add_date(logs, t_us, out);
    text_add_char(out, ' ');
    logs_add_time(logs, t_us, 1, out);
    text_add_char(out, ' ');
    logs_add_zone(logs, out);
}

/* Do two times of the trace fall on the same day, in the time zone of the logs? */
bool logs_same_day(const struct logs_header *logs, int64_t one_us, int64_t other_us) {
    return calendar_days(calendar_date(logs_local_us(logs, one_us))) ==
           calendar_days(calendar_date(logs_local_us(logs, other_us)));
}

/* Writes the event's time of day with only as many decimals as are known.  It begins with "~" if
 * the event is inferred or uncertain by more than a second, else with a space. */
void logged_add_time(const struct logs_header *logs, const struct event *event, struct text *out) {
    const bool logged = event->kind == EVENT_LOG, inferred = logged && event->logged.inferred;
    /* Any other event is a violation.  It has no range, and is given whole seconds without a
     * "~".  Tenths are shown for a doubt of up to two of them, and milliseconds for a logged
     * time with a doubt of a few. */
    const int64_t doubt_us = logged ? event->latest_us - event->earliest_us : US_PER_S;
    int digits = doubt_us <= 200 * US_PER_MS ? 1 : 0;
    if (doubt_us <= 5 * US_PER_MS && !inferred)
        digits = 3;

    text_add_char(out, inferred || doubt_us > US_PER_S ? '~' : ' ');
    logs_add_time(logs, event->t_us, digits, out);
}

/* Writes "between 22:02:25.1 and 22:02:27.0" for an event whose time is uncertain by more than a
 * millisecond.  The later end is rounded up, and dates are added if the ends are on different
 * days. */
void logged_add_span(const struct logs_header *logs, const struct event *event, struct text *out) {
    if (event->kind != EVENT_LOG || event->latest_us - event->earliest_us <= US_PER_MS)
        return;

    /* A span below 0.2 s gets milliseconds, a longer one tenths.  logs_add_time() rounds down,
     * so adding just under one unit rounds the later end up. */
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

/* Reads the character `before` (unless it is 0) and then a number of exactly `digits` digits,
 * and moves *at past them.  Returns -1, leaving *at alone, if they are missing or the number is
 * above `most`. */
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

/* Reads "9:03", "22:03:11" or "22:03:11.5" as microseconds since midnight.  Returns -1 if the
 * whole string is not such a time. */
static int64_t parse_time_of_day(const char *at) {
    int hours = take_number(&at, '\0', 2, 23);
    if (hours < 0)
        hours = take_number(&at, '\0', 1, 9);
    const int minutes = take_number(&at, ':', 2, 59);
    const int seconds = *at == '\0' ? 0 : take_number(&at, ':', 2, 59);
    if (hours < 0 || minutes < 0 || seconds < 0)
        return -1;

    /* The decimals: the first follows a ".", and each is worth a tenth of the one before. */
    int64_t us = (hours * 3600 + minutes * 60 + seconds) * US_PER_S, unit_us = US_PER_S;
    for (int digit = take_number(&at, '.', 1, 9); digit >= 0;
         digit = take_number(&at, '\0', 1, 9)) {
        unit_us /= 10;
        us += digit * unit_us;
    }

    return *at == '\0' ? us : -1;
}

/* Converts a time that the user gives, "22:03" or "2026-12-23T22:03:11", to a time of the trace.
 * Returns false if the string is not a time. */
bool logs_parse_time(const struct logs_header *logs, const char *string, int64_t *out_us) {
    const char *at = string;
    struct date date;
    date.year = take_number(&at, '\0', 4, 9999);
    date.month = take_number(&at, '-', 2, 12);
    date.day = take_number(&at, '-', 2, 31);
    /* Unless a whole date and a separator are there, the string is read anew as a time alone. */
    const bool dated =
        date.year > 0 && date.month > 0 && date.day > 0 && (*at == 'T' || *at == ' ');
    const int64_t of_day_us = parse_time_of_day(dated ? at + 1 : string);
    if (of_day_us < 0)
        return false;

    /* The distance from the time of day at which the logs begin.  calendar_time_of_day() reduces
     * it modulo a day, and calendar_days() counts the days since 1970. */
    const int64_t after_us = of_day_us - logs_local_us(logs, 0);
    *out_us = dated ? calendar_days(date) * US_PER_DAY + after_us : calendar_time_of_day(after_us);
    /* Without a date it is the first such time after the logs begin.  If that lies beyond their
     * end, and the same time a day earlier is nearer to the logs, that one is meant. */
    if (!dated && *out_us - logs->last_us > US_PER_DAY - *out_us)
        *out_us -= US_PER_DAY;
    return true;
}
