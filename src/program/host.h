/* program/host.h - what the sources of this room share: lines, answers, and reused processes. */
#pragma once

#include "program.h"

bool buffer_add_line(struct buffer *self, const char *line, size_t length); /* and a newline */
bool process_flush(struct process *self);           /* true: all its input is written */
bool process_has_files(const struct process *self); /* in its $NODE_DIR */
/* Does its group run now, or wait for a CPU?  *used_ns: its CPU time.  False without /proc. */
bool process_is_busy(const struct process *self, int64_t *used_ns);
/* The line of stderr that says why a program ended, and for Python where. */
void stderr_exit_reason(const char *log, size_t length, struct text *out);

/* With --leader-sends, programs were written for Maelstrom: they get nothing that it would not
 * send them, and know us as its first client. */
static inline bool program_is_for_maelstrom(const struct trace_header *header) {
    return header->programs.leader_sends[0] != '\0';
}
/* What programs call a node, or with NODE_NONE ringleader. */
struct short_text peer_name(const struct trace_header *header, uint8_t node);
/* A line to a program is this, a body, and `}`. */
void program_begin_line(const struct trace_header *header, const struct line_head *head,
                        struct text *out);
/* The body of `init`.  stored: JSON or NULL; life: from 1. */
void program_add_init(const struct trace_header *header, uint8_t node, const char *stored,
                      uint32_t life, struct text *out);

/* False: the line is wrong, and *wrong (empty, or NULL) says how.  *out is then IGNORED, or a
 * STATE without the wrong fields.  An UNKNOWN line may fill *wrong, too. */
bool program_parse(const struct trace_header *header, const char *line, size_t length,
                   struct parsed_line *out, struct text *wrong);

/* What is new in a `state`; each is an event. */
enum {
    REPORTS_ROLE = 1 << 0,   /* another role or term */
    REPORTS_LEADS = 1 << 1,  /* it leads: from now, in another term, or for longer */
    REPORTS_FOLLOW = 1 << 2, /* another leader, or the same one in another term */
};
struct reported reported_none(void);                        /* never started */
struct reported reported_dead(const struct reported *self); /* what outlasts a life */
void reported_restart(struct reported *self);               /* a follower without a leader */
/* Returns REPORTS_….  A field that is left out keeps its value, but is not claimed again: a new
 * term alone claims neither to lead nor to follow in it. */
unsigned reported_update(struct reported *self, uint8_t node, const struct parsed_line *state);

/* The lines that a program writes in answer to one, up to its `state`. */
enum { PROGRAM_LINES_MAX = 4096, ANSWER_BYTES_MAX = 4 << 20 };
struct answer {
    struct buffer lines; /* each with its newline */
    int count;
    bool is_probe; /* no run depends on it: silence does not set launcher.timed_out */
};

enum answer_end {
    ANSWER_WHOLE,
    ANSWER_LACKS,   /* whole, but for a line that was too long */
    ANSWER_EXTRA,   /* there is more after its `state`; for the caller to find out */
    ANSWER_SILENT,  /* timed out */
    ANSWER_UNREADY, /* in real time: no init_ok came */
    ANSWER_DEAF,    /* none was due, but the program does not even read */
    ANSWER_ENDED,   /* the program has ended */
    ANSWER_TOO_LONG,
    ANSWER_NO_MEMORY,
};

/* Timeouts for an answer, and for that to `init`, when a program may be slow to start. */
#define ANSWER_STEP_NS (2 * NS_PER_S)
#define ANSWER_INIT_NS (10 * NS_PER_S)

/* A program has written nothing for ANSWER_STEP_NS since its `init`. */
void answer_note_slow_init(struct launcher *launcher);
enum answer_end answer_read(struct answer *self, struct process *process, int64_t timeout_ns);
/* Returns WHOLE, TOO_LONG or NO_MEMORY. */
enum answer_end answer_add(struct answer *self, const char *line, size_t length);
/* Iterates, from *at == 0.  False: there are no more lines. */
bool answer_next(const struct answer *self, size_t *at, const char **line, size_t *length);
/* The offset of the first line in which two answers differ; their end if they are equal. */
size_t answer_difference(const struct answer *self, const struct answer *other);
void answer_free(struct answer *self);

struct silence {
    int64_t from_ns;           /* real time; 0: it is not silent */
    int64_t first_ns, last_ns; /* its CPU time at the first and at the last check */
};
/* Ask about once a second.  True: timeout_ns are over, and a busy machine is not to blame. */
bool silence_is_too_long(struct silence *self, const struct process *process, int64_t timeout_ns);

/* Starts the node's program unless it runs, and writes it `init`.  ring_start() does this if the
 * caller has not.  Errors as process_start(). */
enum err host_init_node(struct host *self, uint8_t node, struct err_info *info);
/* Carries out a line that the program wrote, or reports what is wrong with it. */
enum parsed_kind host_handle_line(struct host *self, uint8_t node, const char *line, size_t length);
void host_finish_store(struct host *self, uint8_t node); /* a slow disk is done */
/* Reports an answer that is not whole, of a program that still runs. */
void host_report_answer(struct host *self, uint8_t node, enum answer_end end, int64_t timeout_ns);

/* Processes of one command that wait for their next life (pool.c).  NULL: no memory.
 *   records  the caller is the first, and is to call pool_record() for each line of a first life */
struct pool *pool_open(const struct host *host, bool *records);
void pool_record(struct pool *self, struct host *host, uint8_t node);
/* Before a life begins: leaves the node with a process that is as good as new, or with none. */
void pool_take(struct pool *self, struct host *host, uint8_t node);
/* At the end of a run: keeps those of its processes that may be reused. */
void pool_return(struct pool *self, struct host *host, bool records);
void pool_free_all(struct launcher *launcher);
