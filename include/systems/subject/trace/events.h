/* The events that only a real system or a service has. */
#pragma once

#include <stdbool.h>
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
    SYSTEM_EVENT_COMPARED,
    SYSTEM_EVENT_SERVER_EXIT,
    SYSTEM_EVENT_CLIENT_EXIT,
    SYSTEM_EVENT_CLIENT_SILENT,
    SYSTEM_EVENT_EXEC,
    SYSTEM_EVENT_IMPACT,
    SYSTEM_EVENT_ACTION,
    SYSTEM_EVENT_MANAGER,
    SYSTEM_EVENT_SERVER,
    SYSTEM_EVENT_FENCE,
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
    SYSTEM_EVENT_NONE /* one of enum event_kind */
};
extern const struct event_info system_events[SYSTEM_EVENT_NONE + 1];

/* Which pattern the line of a SYSTEM_EVENT_WORK has matched: --works, --begins or --ends. */
enum work_kind { WORK_PIECE, WORK_BEGINS, WORK_ENDS };

/* What had become of the job of such a line before. */
enum job_status { JOB_NEW, JOB_BEGUN, JOB_FINISHED, JOB_REPEATED };

/* What a SYSTEM_EVENT_ACTION says.  Each BEGAN is followed by DONE, FAILED, TIMED_OUT or
 * INTERRUPTED. */
enum action_stage {
    ACTION_BEGAN,
    ACTION_RESTARTS,    /* its verb has succeeded, and now its node shuts down and starts again */
    ACTION_DONE,        /* with status 0 */
    ACTION_FAILED,      /* with another */
    ACTION_TIMED_OUT,   /* and was killed */
    ACTION_INTERRUPTED, /* its node went down */
    ACTION_NOT_RUN,     /* its node was down, paused or busy with another */
    ACTION_STAGE_COUNT
};

/* What a SYSTEM_EVENT_FENCE does to its node.  STOP and START follow, as far as it changes
 * anything. */
enum fence_action { FENCE_OFF, FENCE_REBOOT, FENCE_ON, FENCE_ACTION_COUNT };
extern const char *const fence_action_names[FENCE_ACTION_COUNT];

/* The comment at each member begins with the kinds that have it.  They also use these members of
 * struct event:
 *
 *   node      see client_of_node()
 *   the span  ACKNOWLEDGED LOST LACKS SERVED: from the first write to the last.  UNANSWERED: it
 *             ends at t_us.  STALE: the whole stretch so far, of which these reads are the latest
 *   ended     UNANSWERED: the wait is over
 *   custom_text  EXEC: what runs, as a shell would take it.  WORK APP_JOB: a struct work_line.
 *             EXIT ACTION
 *             MANAGER SERVER: its last words, or the reason.  SEARCHED: the line that was found.
 *             SETTING: NAME=VALUE.  VERSION: such as "Redis 7.0.15".  COMPARED: why it failed.
 *             SERVER_EXIT: a line of its log.  LOG: a struct logged_line.
 *             APP_EXIT CLIENT_EXIT: its last words.  APP_STATUS: a struct app_status
 *   custom_name  WORK: the lock, which is what the group `lock` has matched.  ACTION: its name.
 *             APP_STATUS: a pooler among its processes.  LOG: the file of rules that matched
 */
struct system_event {
    union {
        int64_t requested_us;     /* SERVED, unless lost: when its last write was asked for */
        int64_t checked_until_us; /* READ: the writes up to then were checked */
        int64_t printed_us;       /* WORK EXIT APP_*: when it happened, shortly before t_us */
        uint32_t action_status;   /* ACTION MANAGER SERVER: as a shell reports an exit */
        struct {
            uint32_t missing_count, extra_count; /* COMPARED: against the leader's write_count */
        };
        struct {
            uint32_t line_key, min_lines; /* LOG: as in struct line_match */
        };
    };
    union {
        uint32_t write_count;   /* ACKNOWLEDGED LOST LACKS SERVED REPEATED: how many writes */
        uint32_t read_count;    /* STALE: how many reads.  READ: the lookups answered so far */
        uint32_t merged_lines;  /* WORK: further lines just before it, which have no event */
        uint32_t process_count; /* MANAGER SERVER: how many were killed or paused */
        uint32_t app_count;     /* APP_SERVED APP_ERROR: how many, up to printed_us */
        uint32_t job_number;    /* APP_JOB: among those that have begun, from 1; else 0 */
        uint32_t line_count;    /* LOG: how many such lines, of which this is the first */
        uint32_t impact_count;  /* IMPACT: how many, since the last such event of the node */
    };
    union {
        struct node_set readers;     /* READ: the nodes that have read; none if nothing is stored */
        uint8_t server;              /* STALE: it answered, or NODE_NONE */
        uint8_t app_source;          /* APP_* but APP_STATUS: a process, or APP_REQUESTS */
        struct node_set finished_by; /* WORK: the copies that have finished its job before */
        uint8_t peer;                /* LOG: the node that the line is about, or NODE_NONE */
        uint8_t fenced_by;           /* FENCE: the node that has asked for it */
    };
    union {
        bool is_lost;              /* SERVED: these writes, which were reported before, are lost */
        bool is_of_request;        /* APP_STATUS: the error is that of --request */
        uint8_t work_kind;         /* WORK APP_JOB: enum work_kind */
        uint8_t impact;            /* IMPACT: enum impact */
        uint8_t exit_status;       /* EXIT and *_EXIT: as a shell reports it */
        uint8_t comparison_result; /* COMPARED: enum comparison_result */
        uint8_t search_result;     /* SEARCHED: enum search_result */
        uint8_t match_class;       /* LOG: enum match_class */
        uint8_t setting_source;    /* SETTING: enum setting_source */
        uint8_t action_stage;      /* ACTION: enum action_stage */
        uint8_t fence_action;      /* FENCE: enum fence_action */
        uint8_t component_change;  /* MANAGER SERVER: enum component_change */
    };
    union {
        bool by_leader; /* ACKNOWLEDGED LOST: `node` was the leader, not just the client's node */
        uint8_t job_status; /* WORK APP_JOB: enum job_status */
    };
};
PRIVATE_DATA_FITS(struct system_event, struct event);
#define system_event(event) PRIVATE_DATA(struct system_event, event)

enum { WORK_TEXT_BYTES = 160, WORK_JOB_BYTES = 56 };

/* The custom_text of a SYSTEM_EVENT_WORK.  A group that has matched nothing is "".  A value that
 * cannot be kept as it is ends with a hash of the whole, so different values stay different. */
struct work_line {
    char text[WORK_TEXT_BYTES]; /* how the line begins */
    char job[WORK_JOB_BYTES];
    char token[EVENT_WORD_BYTES]; /* as it was printed, for text_parse_uint() */
};
_Static_assert(sizeof(struct work_line) <= EVENT_TEXT_BYTES, "it lies in own_text");
#define work_line(event)                                                                           \
    ((__typeof__(PRIVATE_DATA_POINTER(struct work_line, (event)->private_data)))(event)            \
         ->custom_text)

enum { APP_LINE_BYTES = 160 };

/* The custom_text of a SYSTEM_EVENT_APP_STATUS.  Both texts are untrusted, and may be "". */
struct app_status {
    char error[APP_LINE_BYTES];      /* a line that keeps coming */
    char oldest_job[WORK_JOB_BYTES]; /* of those that have begun and not ended */
    struct app_connections connections;
};
_Static_assert(sizeof(struct app_status) <= EVENT_TEXT_BYTES, "it lies in own_text");
#define app_status(event)                                                                          \
    ((__typeof__(PRIVATE_DATA_POINTER(struct app_status, (event)->private_data)))(event)           \
         ->custom_text)

/* The custom_text of a SYSTEM_EVENT_LOG, as in struct line_match. */
struct logged_line {
    char text[MATCHED_TEXT_BYTES];
    char problem[PROBLEM_NAME_BYTES];
};
_Static_assert(sizeof(struct logged_line) <= EVENT_TEXT_BYTES, "it lies in own_text");
#define logged_line(event)                                                                         \
    ((__typeof__(PRIVATE_DATA_POINTER(struct logged_line, (event)->private_data)))(event)          \
         ->custom_text)

/* Returns which of these an event of such a run is. */
static inline enum system_event_kind system_event_kind(const struct event *event) {
    if (event->kind != EVENT_CUSTOM)
        return SYSTEM_EVENT_NONE;
    return (enum system_event_kind)(event->custom_info - system_events);
}

/* Sets *out to an event of this kind whose other members are zero. */
void system_event_make(struct event *out, int64_t t_us, enum system_event_kind kind, uint8_t node);
