#include "trace/fields.h"

#include <string.h>

/* ---- words: symbol, the word for `value`, how many ------------------------------ */

#define WORD_TABLES(X)                                                                             \
    X(event, event_name((enum event_kind)value), EVENT_COUNT)                                      \
    X(engine, engine_name((enum engine_kind)value), ENGINE_COUNT)                                  \
    X(quorum, quorum_table[value].name, QUORUM_COUNT)                                              \
    X(message, message_table[value].name, MESSAGE_COUNT)                                           \
    X(role, role_names[value], ROLE_COUNT)                                                         \
    X(reason, reason_table[value].name, WHY_COUNT)                                                 \
    X(drop, drop_table[value].name, DROP_COUNT)                                                    \
    X(happening, happening_name((enum logged_kind)value), LOGGED_COUNT)                            \
    X(stands, stands_name((enum member_status)value), MEMBER_COUNT)                                \
    X(property, property_name((enum property)value), PROPERTY_COUNT)

#define X(symbol, word, count)                                                                     \
    static const char *word_of_##symbol(unsigned value) {                                          \
        return value < count ? word : NULL;                                                        \
    }
WORD_TABLES(X)
#undef X

/* ---- kinds of rows: the members are those of RECORD ----------------------------------------- */

#define MEMBER(member) .offset = offsetof(RECORD, member), .bytes = sizeof(((RECORD *)0)->member)
#define FIELD(name, type, member, when)                                                            \
    { name, FIELD_##type, WHEN_##when, MEMBER(member) }
#define RANGE(name, member, from, to, when)                                                        \
    { name, FIELD_NUMBER, WHEN_##when, MEMBER(member), .min = from, .max = to }
#define NUMBER(name, member, when)                                                                 \
    RANGE(name, member, 0, sizeof(((RECORD *)0)->member) == 8 ? INT64_MAX : UINT32_MAX, when)
#define TIME(name, member, when) RANGE(name, member, -TRACE_TIME_MAX_US, TRACE_TIME_MAX_US, when)
#define WORD(name, symbol, member, when)                                                           \
    { name, FIELD_WORD, WHEN_##when, MEMBER(member), .word = word_of_##symbol }
#define OBJECT(name, fields)                                                                       \
    { name, FIELD_OBJECT, WHEN_ALWAYS, .inner = fields }
#define END                                                                                        \
    { .name = NULL }

/* ---- events --------------------------------------------------------------------------------- */

#define RECORD struct event

#define STAMP                                                                                      \
    RANGE("t_us", t_us, 0, TRACE_TIME_MAX_US, ALWAYS), NUMBER("seq", seq, ALWAYS),                 \
        WORD("event", event, kind, ALWAYS)
#define NODE FIELD("node", NODE, node, ALWAYS)
#define WHY WORD("why", reason, why, SET)
#define MESSAGE                                                                                    \
    FIELD("node", NODE, node, SET), NUMBER("id", id, ALWAYS), FIELD("from", NODE, from, ALWAYS),   \
        FIELD("to", NODE, to, ALWAYS), WORD("message", message, message, ALWAYS),                  \
        NUMBER("term", term, ALWAYS), FIELD("origin", NODE, origin, ALWAYS),                       \
        FIELD("direct", BOOL, direct, SET)

#define WRITES                                                                                     \
    NODE, FIELD("by_leader", BOOL, by_leader, ALWAYS), NUMBER("count", count, ALWAYS),             \
        RANGE("from_us", sent_us, 0, TRACE_TIME_MAX_US, ALWAYS),                                   \
        RANGE("until_us", until_us, 0, TRACE_TIME_MAX_US, ALWAYS)

enum { EVENT_FIELDS_MAX = 27 };

static const struct field events[EVENT_COUNT][EVENT_FIELDS_MAX + 1] = {
    [EVENT_START] = {
        STAMP,
        NODE,
        NUMBER("term", term, ALWAYS),
        FIELD("voted", NODE_OR_NULL, leader, ALWAYS),
        TIME("promise_until_us", until_us, ALWAYS),
        FIELD("revived", BOOL, revived, NEW),
    },
    [EVENT_STOP] = { STAMP, NODE },
    [EVENT_STALL] = { STAMP, NODE },
    [EVENT_WAKE] = { STAMP, NODE },
    [EVENT_STAND] = {
        STAMP,
        NODE,
        NUMBER("term", term, NEW),
        WHY,
    },
    [EVENT_ROLE] = {
        STAMP,
        NODE,
        WORD("role", role, role, ALWAYS),
        NUMBER("term", term, ALWAYS),
        NUMBER("list", version, ACTIVE),
        WORD("why", reason, why, ALWAYS),
    },
    [EVENT_SIGN] = {
        STAMP,
        NODE,
        NUMBER("term", term, ALWAYS),
        FIELD("leader", NODE, leader, ALWAYS),
        TIME("promise_until_us", until_us, ALWAYS),
        WHY,
    },
    [EVENT_LEASE] = {
        STAMP,
        NODE,
        NUMBER("term", term, ALWAYS),
        TIME("until_us", until_us, ALWAYS),
        FIELD("signatures", SET, signatures, ALWAYS),
        NUMBER("list", version, ACTIVE),
        WHY,
    },
    [EVENT_FOLLOW] = {
        STAMP,
        NODE,
        NUMBER("term", term, ALWAYS),
        FIELD("leader", NODE, leader, ALWAYS),
        WHY,
    },
    [EVENT_RELEASE] = {
        STAMP,
        NODE,
        NUMBER("term", term, ALWAYS),
        FIELD("leader", NODE, leader, ALWAYS),
        WHY,
    },
    [EVENT_DUTY] = {
        STAMP,
        NODE,
        NUMBER("term", term, ALWAYS),
        NUMBER("count", count, ALWAYS),
    },
    [EVENT_WRITE] = {
        STAMP,
        NODE,
        NUMBER("term", term, ALWAYS),
        NUMBER("count", count, ALWAYS),
        FIELD("accepted", BOOL, accepted, ALWAYS),
        NUMBER("highest", highest, ALWAYS),
    },
    [EVENT_SEND] = {
        STAMP,
        MESSAGE,
        FIELD("signatures", SET, signatures, ALWAYS),
        NUMBER("need", need, ALWAYS),
        TIME("sent_us", sent_us, ALWAYS),
        NUMBER("hop", hop, ALWAYS),
        NUMBER("copy_of", copy_of, SET),
        FIELD("reordered", BOOL, reordered, SET),
        WHY,
    },
    [EVENT_DELIVER] = { STAMP, MESSAGE },
    [EVENT_DROP] = {
        STAMP,
        MESSAGE,
        WORD("reason", drop, reason, ALWAYS),
    },
    [EVENT_SKIP] = {
        STAMP,
        NODE,
        FIELD("skipped", NODE, to, ALWAYS),
        WORD("message", message, message, NEW),
        FIELD("origin", NODE, origin, NEW),
    },
    [EVENT_LIST] = {
        STAMP,
        NUMBER("version", version, ALWAYS),
        FIELD("members", SET, members, ALWAYS),
        FIELD("pending", CHANGES, joining, ALWAYS),
    },
    [EVENT_COMMAND] = {
        STAMP,
        FIELD("text", COMMAND, command, ALWAYS),
    },
    [EVENT_EXPECT] = {
        STAMP,
        FIELD("text", TEXT, text, ALWAYS),
        NUMBER("line", line, ALWAYS),
        FIELD("met", BOOL, met, ALWAYS),
    },
    [EVENT_VIOLATION] = {
        STAMP,
        WORD("property", property, property, ALWAYS),
        FIELD("detail", TEXT, text, ALWAYS),
        FIELD("expected", BOOL, expected, ALWAYS),
        NUMBER("cause_seq", line, NEW),
    },
    [EVENT_CLOCK] = {
        STAMP,
        RANGE("left_out_us", until_us, 0, TRACE_TIME_MAX_US, ALWAYS),
    },
    [EVENT_ALARM] = { STAMP, NODE },
    [EVENT_HANG] = { STAMP, NODE },
    [EVENT_STORE] = {
        STAMP,
        NODE,
        FIELD("value", TEXT, text, ALWAYS),
    },
    [EVENT_ERROR] = {
        STAMP,
        FIELD("node", NODE_OR_NULL, node, ALWAYS), /* null: of all together */
        FIELD("detail", TEXT, text, ALWAYS),
        FIELD("ended", BOOL, ended, SET),
    },
    [EVENT_READY] = { STAMP },
    [EVENT_CONFIRM] = { STAMP, WRITES },
    [EVENT_LOST] = { STAMP, WRITES },
    [EVENT_READ] = {
        STAMP,
        FIELD("readers", SET, signatures, ALWAYS),
        RANGE("until_us", until_us, 0, TRACE_TIME_MAX_US, ALWAYS),
    },
    [EVENT_LOG] = {
        STAMP,
        FIELD("node", NODE_OR_NULL, node, ALWAYS),
        WORD("what", happening, logged.what, ALWAYS),
        FIELD("inferred", BOOL, logged.inferred, ALWAYS),
        TIME("earliest_us", earliest_us, ALWAYS),
        TIME("latest_us", latest_us, ALWAYS),
        NUMBER("waited_ms", count, SET),
        FIELD("other", NODE_OR_NULL, leader, ALWAYS),
        FIELD("term", TERM, term, ALWAYS),
        FIELD("own_term", BOOL, logged.own_term, SET),
        FIELD("message", TEXT, word, SET),
        FIELD("from", NODE_OR_NULL, from, ALWAYS),
        FIELD("caused", BOOL, logged.caused, SET),
        RANGE("least_us", least_us, 0, TRACE_TIME_MAX_US, SET),
        FIELD("most_us", NUMBER_OR_NULL, most_us, SET),
        FIELD("if_clocks_agree", BOOL, logged.assumed, SET),
        WORD("stands", stands, logged.stands, ALWAYS),
        FIELD("cut_off", BOOL, logged.cut_off, SET),
        FIELD("follows", NODE_OR_NULL, to, ALWAYS),
        FIELD("in_term", TERM, highest, ALWAYS),
        FIELD("watcher", BOOL, logged.watcher, SET),
        FIELD("shifted", BOOL, logged.shifted, SET),
        FIELD("file", TEXT, logged.file, SET),
        NUMBER("line", line, SET),
        FIELD("text", TEXT, logged.text, SET),
    },
};

/* What is told otherwise where nodes are other people's programs: in their words, and null where
 * they say nothing. */
#define TERM FIELD("term", TERM, term, ALWAYS)
#define OWN_WHY FIELD("why", TEXT, text, SET)
#define OWN_MESSAGE                                                                                \
    FIELD("node", NODE, node, SET), NUMBER("id", id, ALWAYS), FIELD("from", NODE, from, ALWAYS),   \
        FIELD("to", NODE, to, ALWAYS), FIELD("message", TEXT, word, ALWAYS), TERM,                 \
        FIELD("routine", BOOL, routine, SET)

static const struct field program_events[EVENT_COUNT][EVENT_FIELDS_MAX + 1] = {
    [EVENT_START] = {
        STAMP,
        NODE,
        TERM,
        FIELD("revived", BOOL, revived, ALWAYS),
    },
    [EVENT_ROLE] = {
        STAMP,
        NODE,
        FIELD("role", TEXT, word, ALWAYS),
        TERM,
        FIELD("names_no_leader", BOOL, silent, SET),
        OWN_WHY,
    },
    [EVENT_LEASE] = {
        STAMP,
        NODE,
        TERM,
        FIELD("until_us", NUMBER_OR_NULL, until_us, ALWAYS),
        OWN_WHY,
    },
    [EVENT_FOLLOW] = {
        STAMP,
        NODE,
        TERM,
        FIELD("leader", NODE_OR_NULL, leader, ALWAYS),
        OWN_WHY,
    },
    [EVENT_SEND] = {
        STAMP,
        OWN_MESSAGE,
        FIELD("body", TEXT, text, ALWAYS),
        NUMBER("packets", count, SET),
        NUMBER("bytes", bytes, SET),
        NUMBER("copy_of", copy_of, SET),
        FIELD("reordered", BOOL, reordered, SET),
    },
    [EVENT_DELIVER] = { STAMP, OWN_MESSAGE },
    [EVENT_DROP] = {
        STAMP,
        OWN_MESSAGE,
        WORD("reason", drop, reason, ALWAYS),
    },
};

const struct field *event_fields(enum event_kind kind, bool programs) {
    REQUIRE(kind < EVENT_COUNT);
    return programs && program_events[kind][0].name != NULL ? program_events[kind] : events[kind];
}

#undef RECORD

/* ---- header ---------------------------------------------------------------------------------- */

#define RECORD struct trace_header
#define TIMER(name, member) RANGE(name, elect.timers.member, 1, TIMER_MAX_US, ALWAYS)

static const struct field timer_fields[] = {
    TIMER("hop", hop_us),
    TIMER("hop_timeout", hop_timeout_us),
    TIMER("heartbeat", heartbeat_us),
    TIMER("lease", lease_us),
    TIMER("promise", promise_us),
    TIMER("stand", stand_us),
    END,
};

const struct field header_fields[] = {
    { .name = "v", .type = FIELD_VERSION },
    FIELD("program", TEXT, program, ALWAYS),
    WORD("engine", engine, engine, ALWAYS),
    FIELD("scenario", TEXT, scenario, ALWAYS),
    FIELD("nodes", NODES, elect.nodes, ALWAYS),
    FIELD("ring", RING, ring, ALWAYS),
    WORD("quorum", quorum, elect.policy, ALWAYS),
    FIELD("seed", SEED, seed, ALWAYS),
    OBJECT("timers_us", timer_fields),
    RANGE("drift_ppm", elect.timers.drift_ppm, 0, DRIFT_PPM_MAX, ALWAYS),
    FIELD("broken", RULES, elect.broken, ALWAYS),
    FIELD("program_of_nodes", TEXT, programs.command, SET),
    FIELD("names", TEXT, programs.names, SET),
    FIELD("leader_sends", TEXT, programs.leader_sends, SET),
    TIME("overlap_us", programs.overlap_us, SET),
    TIME("recover_us", programs.recover_us, SET),
    TIME("max_outage_us", max_outage_us, SET),
    FIELD("system", TEXT, programs.system, SET),
    FIELD("timeouts", TEXT, programs.timeouts, SET),
    FIELD("clients", BOOL, elect.clients, SET),
    NUMBER("max_lost", programs.max_lost, SET),
    END,
};

static const struct field logs_fields[] = {
    FIELD("system", TEXT, logs.system, ALWAYS),
    FIELD("members", MEMBERS, logs.name, ALWAYS),
    FIELD("without_log", SET, logs.unlogged, ALWAYS),
    FIELD("majority", BOOL, logs.majority, ALWAYS),
    FIELD("term", TEXT, logs.term, ALWAYS),
    FIELD("clock_of", NODE, logs.clock, ALWAYS),
    FIELD("ahead_us", TIMES, logs.ahead_us, NEW),
    FIELD("within_us", TIMES, logs.within_us, NEW),
    TIME("began_us", logs.began_us, ALWAYS),
    RANGE("last_us", logs.last_us, 0, TRACE_TIME_MAX_US, ALWAYS),
    FIELD("zoned", BOOL, logs.zoned, ALWAYS),
    RANGE("zone_us", logs.zone_us, -5 * US_PER_DAY, 5 * US_PER_DAY, SET),
    FIELD("dated", BOOL, logs.dated, ALWAYS),
    FIELD("incident_us", NUMBER_OR_NULL, logs.incident_us, ALWAYS),
    END,
};

const struct field log_header_fields[] = {
    { .name = "v", .type = FIELD_VERSION },
    FIELD("program", TEXT, program, ALWAYS),
    FIELD("nodes", NODES, elect.nodes, ALWAYS),
    OBJECT("logs", logs_fields),
    END,
};

#undef RECORD

/* ---- verdict --------------------------------------------------------------------------------- */

#define RECORD struct trace_verdict

static const struct field expectation_fields[] = {
    NUMBER("met", expectations_met, ALWAYS),
    NUMBER("failed", expectations_failed, ALWAYS),
    END,
};

static const struct field message_fields[] = {
    NUMBER("ELECTION", messages[MESSAGE_ELECTION], ALWAYS),
    NUMBER("LEADER", messages[MESSAGE_LEADER], ALWAYS),
    NUMBER("HOPACK", messages[MESSAGE_HOPACK], ALWAYS),
    NUMBER("RELEASE", messages[MESSAGE_RELEASE], SET),
    END,
};

#define VERDICT                                                                                    \
    RANGE("exit", exit, 0, 255, ALWAYS), NUMBER("events", events, ALWAYS),                         \
        NUMBER("violations", violations, ALWAYS), OBJECT("expectations", expectation_fields),      \
        NUMBER("elections", elections, ALWAYS)

static const struct field verdicts[] = { VERDICT, OBJECT("messages", message_fields), END };
static const struct field program_verdicts[] = { VERDICT, FIELD("messages", TYPES, type, ALWAYS),
                                                 END };

const struct field *verdict_fields(bool programs) {
    return programs ? program_verdicts : verdicts;
}

/* ---- members --------------------------------------------------------------------------------- */

int64_t field_number(const struct field *field, const void *record) {
    const void *at = field_of(field, record);
    if (field->bytes == sizeof(uint8_t)) return *(const uint8_t *)at;
    if (field->bytes == sizeof(uint32_t)) return *(const uint32_t *)at;
    ENSURE(field->bytes == sizeof(int64_t));
    return *(const int64_t *)at;
}

int64_t field_null(const struct field *field) {
    return field->bytes == sizeof(uint32_t) ? UINT32_MAX : INT64_MAX;
}

void field_set_number(const struct field *field, void *record, int64_t value) {
    void *at = (char *)record + field->offset;
    if (field->bytes == sizeof(uint8_t)) *(uint8_t *)at = (uint8_t)value;
    else if (field->bytes == sizeof(uint32_t)) *(uint32_t *)at = (uint32_t)value;
    else *(int64_t *)at = value;
}

const char *event_field_name(enum event_kind kind, int i) {
    return events[kind][STAMP_FIELDS + i].name;
}

const char *event_difference(const struct event *a, const struct event *b, bool programs) {
    if (a->kind != b->kind) return "event";
    for (const struct field *field = event_fields(a->kind, programs); field->name != NULL;
         field++) {
        if (field->type == FIELD_COMMAND || field->offset == offsetof(struct event, seq)) continue;
        if (memcmp(field_of(field, a), field_of(field, b), field->bytes) != 0) return field->name;
    }
    return set_equal(a->leaving, b->leaving) ? NULL : "pending";
}
