/* The trace events that are specific to real systems and services.  The table in events.c describes
 * each kind. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "core/trace/subject.h"
#include "logs/live/line_matcher.h"
#include "systems/subject/trace/app_connections.h"

enum system_event_kind {
    SYSTEM_EVENT_ACKNOWLEDGED,
    SYSTEM_EVENT_LOST,
    SYSTEM_EVENT_READ,
    SYSTEM_EVENT_SERVED,
    SYSTEM_EVENT_STALE,
    SYSTEM_EVENT_MISSING_WRITES,
    SYSTEM_EVENT_REPEATED,
    SYSTEM_EVENT_RESTORED,
    SYSTEM_EVENT_ROLLED_BACK,
    SYSTEM_EVENT_COMPARED,
    SYSTEM_EVENT_LAG,
    SYSTEM_EVENT_SERVER_EXIT,
    SYSTEM_EVENT_CLIENT_EXIT,
    SYSTEM_EVENT_CLIENT_SILENT,
    SYSTEM_EVENT_CLIENT_STUCK,
    SYSTEM_EVENT_EXEC,
    SYSTEM_EVENT_IMPACT,
    SYSTEM_EVENT_ACTION,
    SYSTEM_EVENT_MANAGER,
    SYSTEM_EVENT_SERVER,
    SYSTEM_EVENT_FENCE,
    SYSTEM_EVENT_POWER_LOSS,
    SYSTEM_EVENT_SEARCHED,
    SYSTEM_EVENT_LOG,
    SYSTEM_EVENT_SETTING,
    SYSTEM_EVENT_VERSION,
    SYSTEM_EVENT_WORK,
    SYSTEM_EVENT_EXIT,
    SYSTEM_EVENT_STORE_WAIT,
    SYSTEM_EVENT_APP_SERVED,
    SYSTEM_EVENT_APP_ERROR,
    SYSTEM_EVENT_APP_STATUS,
    SYSTEM_EVENT_APP_JOB,
    SYSTEM_EVENT_APP_EXIT,
    SYSTEM_EVENT_NONE /* a generic event */
};
extern const struct event_info system_events[SYSTEM_EVENT_NONE + 1];

/* The pattern that the line of a SYSTEM_EVENT_WORK matched: --works, --begins or --ends. */
enum work_kind { WORK_PIECE, WORK_BEGINS, WORK_ENDS };

/* The status of the job that an output line names, as it was before that line. */
enum job_status { JOB_NEW, JOB_BEGUN, JOB_FINISHED, JOB_REPEATED };

/* The stage reported by a SYSTEM_EVENT_ACTION.  Each BEGAN is followed by DONE, FAILED, TIMED_OUT
 * or INTERRUPTED. */
enum action_stage {
    ACTION_BEGAN,
    ACTION_RESTARTS,    /* the verb succeeded, and the node is restarting */
    ACTION_DONE,        /* exit status 0 */
    ACTION_FAILED,      /* nonzero exit status */
    ACTION_TIMED_OUT,   /* killed after its timeout */
    ACTION_INTERRUPTED, /* the node went down */
    ACTION_NOT_RUN,     /* the node was down, paused or running another action */
    ACTION_STAGE_COUNT
};

/* The power operation of a SYSTEM_EVENT_FENCE, in which one node fences another (STONITH).
 * EVENT_STOP and EVENT_START follow if the node's state changes. */
enum fence_action { FENCE_OFF, FENCE_REBOOT, FENCE_ON, FENCE_ACTION_COUNT };
extern const char *const fence_action_names[FENCE_ACTION_COUNT];

/* The payload of a system event.  Each member's comment starts with the event kinds that use the
 * member, without the prefix SYSTEM_EVENT_.  These members of struct event are also used:
 *
 * - node: for the events of a client, see client_of_node().
 * - span_from_us, span_until_us: the first and last write for ACKNOWLEDGED, LOST, MISSING_WRITES,
 *   ROLLED_BACK and SERVED.  For STALE, the whole stale interval so far.  For STORE_WAIT, and for
 *   RESTORED, where it begins with the backup, the span ends at t_us.
 * - has_exited: for STORE_WAIT, the wait is over.
 * - custom_name: the lock for WORK, the action for ACTION, a connection pooler's process for
 *   APP_STATUS, and the matching rules file for LOG.
 * - custom_text, by kind:
 *
 *     EXEC                        the shell command
 *     WORK APP_JOB                a struct work_line
 *     EXIT APP_EXIT CLIENT_EXIT   the stderr tail
 *     ACTION MANAGER SERVER       the stderr tail, or the reason
 *     SERVER_EXIT SEARCHED        a log line
 *     SETTING                     NAME=VALUE
 *     VERSION                     such as "Redis 7.0.15"
 *     COMPARED                    the reason for a failure
 *     CLIENT_STUCK                the running client's last error
 *     LOG                         a struct logged_line
 *     APP_STATUS                  a struct app_status
 *     POWER_LOSS                  a struct power_loss
 */
struct system_event {
    union {
        int64_t requested_us;     /* SERVED, unless lost: request time of the last write */
        int64_t checked_until_us; /* READ: writes up to this time were checked */
        int64_t printed_us;       /* WORK EXIT APP_*: when it happened, shortly before t_us */
        int64_t behind_since_us;  /* LAG: as in struct lag */
        uint32_t action_status;   /* ACTION MANAGER SERVER: shell exit status */
        struct {
            /* COMPARED: differences from the leader, which has write_count writes. */
            uint32_t missing_count, extra_count;
        };
        struct {
            uint32_t line_key, min_lines; /* LOG: as in struct line_match */
        };
    };
    union {
        uint32_t write_count; /* ACKNOWLEDGED LOST MISSING_WRITES SERVED REPEATED ROLLED_BACK */
        uint32_t job_count;   /* RESTORED: the application's open jobs since the backup */
        uint32_t read_count;  /* STALE: stale reads.  READ: completed lookups so far */
        uint32_t merged_line_count; /* WORK: preceding lines merged into this event */
        uint32_t process_count;     /* MANAGER SERVER: processes killed or paused */
        uint32_t app_count;         /* APP_SERVED APP_ERROR: successes or errors up to printed_us */
        /* APP_JOB: counts jobs from 1 as they begin; 0 if this job never began. */
        uint32_t job_number;
        uint32_t line_count;   /* LOG: similar lines, of which this is the first */
        uint32_t impact_count; /* IMPACT: since the node's previous IMPACT event */
    };
    union {
        /* READ: nodes that read writes back; empty if the system stores no data. */
        struct node_set readers;
        uint8_t server; /* STALE: the node that replied, or NODE_NONE */
        /* APP_* except APP_STATUS: index of an --app process, or APP_REQUESTS.  For APP_SERVED and
         * APP_JOB, it is the first process with the same command. */
        uint8_t app_source;
        struct node_set finished_by; /* WORK: instances that finished this job before */
        uint8_t peer;                /* LOG: the node that the line is about, or NODE_NONE */
        uint8_t fenced_by;           /* FENCE: the requesting node */
    };
    union {
        bool is_lost;         /* SERVED: these previously reported writes are lost */
        bool is_from_request; /* APP_STATUS: the error comes from --request */
        bool lacks_reply;     /* APP_SERVED: no node has replied since the previous successes */
        bool names_error;     /* APP_ERROR: a line has a word such as "error" */
        uint8_t work_kind;    /* WORK APP_JOB: enum work_kind */
        uint8_t impact;       /* IMPACT: enum impact */
        uint8_t exit_status;  /* EXIT and *_EXIT: shell exit status */
        uint8_t comparison_result; /* COMPARED: enum comparison_result */
        uint8_t lag_status;        /* LAG: enum lag_status */
        uint8_t search_result;     /* SEARCHED: enum search_result */
        uint8_t match_class;       /* LOG: enum match_class */
        uint8_t setting_source;    /* SETTING: enum setting_source */
        uint8_t action_stage;      /* ACTION: enum action_stage */
        uint8_t fence_action;      /* FENCE: enum fence_action */
        uint8_t component_change;  /* MANAGER SERVER: enum component_change */
    };
    union {
        /* ACKNOWLEDGED LOST: `node` is the acknowledging leader rather than the client's node. */
        bool by_leader;
        bool is_step_down_reason; /* LOG: as in struct line_match */
        uint8_t job_status;       /* WORK APP_JOB: enum job_status */
        uint8_t matched_works;    /* APP_SERVED: bit i stands for the --works pattern at index i */
    };
};
PRIVATE_DATA_FITS(struct system_event, struct event);
#define system_event(event) PRIVATE_DATA(struct system_event, event)

enum { WORK_TEXT_BYTES = 159, WORK_JOB_BYTES = 56 };

/* The custom_text of a SYSTEM_EVENT_WORK.  `job` and `token` are the capture groups of the same
 * names, or "" if unmatched.  A value that cannot be stored verbatim ends with a hash of the
 * original, so distinct values stay distinct. */
struct work_line {
    char text[WORK_TEXT_BYTES]; /* start of the line */
    char job[WORK_JOB_BYTES];
    char token[EVENT_WORD_BYTES]; /* as printed; parse with text_parse_uint() */
    bool is_offline;              /* the instance has received no data since its previous line */
};
static_assert(sizeof(struct work_line) <= EVENT_TEXT_BYTES, "must fit in the event's text");
#define work_line(event)                                                                           \
    ((typeof(PRIVATE_DATA_POINTER(struct work_line, (event)->private_data)))(event)->custom_text)

enum { APP_LINE_BYTES = 160 };

/* The custom_text of a SYSTEM_EVENT_APP_STATUS.  Both texts are untrusted, and may be "". */
struct app_status {
    char error[APP_LINE_BYTES];      /* a recurring error line */
    char oldest_job[WORK_JOB_BYTES]; /* oldest unfinished job */
    struct app_connections connections;
};
static_assert(sizeof(struct app_status) <= EVENT_TEXT_BYTES, "must fit in the event's text");
#define app_status(event)                                                                          \
    ((typeof(PRIVATE_DATA_POINTER(struct app_status, (event)->private_data)))(event)->custom_text)

/* The custom_text of a SYSTEM_EVENT_LOG, as in struct line_match. */
struct logged_line {
    char text[MATCHED_TEXT_BYTES];
    char problem[PROBLEM_NAME_BYTES];
};
static_assert(sizeof(struct logged_line) <= EVENT_TEXT_BYTES, "must fit in the event's text");
#define logged_line(event)                                                                         \
    ((typeof(PRIVATE_DATA_POINTER(struct logged_line, (event)->private_data)))(event)->custom_text)

static inline enum system_event_kind system_event_kind(const struct event *event) {
    if (event->kind != EVENT_CUSTOM)
        return SYSTEM_EVENT_NONE;
    return (enum system_event_kind)(event->custom_info - system_events);
}

/* Initializes *out as an event of this kind, with all other members zero. */
void system_event_init(struct event *out, int64_t t_us, enum system_event_kind kind, uint8_t node);
