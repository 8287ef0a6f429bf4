/* program/answer.h - what a program answers to one line, in virtual time: any number of messages
 * and then exactly one `state`.
 */
#ifndef PROGRAM_ANSWER_H
#define PROGRAM_ANSWER_H

#include "program/host.h"

/* An answer, whole: lines without their newlines, one behind another. */
struct answer {
    struct buffer lines;
    int count;
    bool lacks;        /* a line that was too long */
    bool is_rehearsed; /* no run depends on it: silence is not noted in the launcher */
};

enum answer_end {
    ANSWER_WHOLE,
    ANSWER_SILENT,   /* time is over */
    ANSWER_DEAF,     /* … for who owes no answer, but does not even read */
    ANSWER_BUFFERED, /* the same, and it spoke, or would have, once its stdin was closed */
    ANSWER_ENDED,    /* the program has */
    ANSWER_LACKS,    /* whole, but for a line that was too long */
    ANSWER_TOO_LONG, /* it does not end */
    ANSWER_EXTRA,    /* and more behind its `state`: whoever reads has to look for that */
    ANSWER_NO_MEMORY,
};

/* For each answer, and for that to the first `init` of a process, which may be slow to start. */
#define ANSWER_STEP_NS INT64_C(2000000000)
#define ANSWER_INIT_NS INT64_C(10000000000)
/* Most have answered `init` by then. */
#define ANSWER_LATE_NS INT64_C(1000000000)

/* Of a program from which something is due. */
struct silence {
    int64_t from_ns;           /* 0: there is none */
    int64_t first_ns, last_ns; /* the processor's time that it had had when it was looked at */
};
/* To be asked each second.  True: it has lasted for patience_ns, and not because the machine is
 * busy. */
bool silence_is_too_long(struct silence *self, const struct process *process, int64_t patience_ns);

/* Reads up to and with the line that is a `state`.  Who is silent until time is over has lost its
 * stdin when this returns. */
enum answer_end answer_read(struct answer *self, struct process *process, int64_t patience_ns);
/* The answer to the `init` that host told last; sooner than answer_read() it finds out who speaks
 * only when its stdin ends.
 *   another  for what somebody else says to the same; of no use to the caller */
enum answer_end answer_read_first(struct answer *self, const struct host *host,
                                  struct process *process, struct answer *another);
/* How long another program takes to speak that is told what host told last, and that this is all:
 * its stdin ends.  TIME_NEVER: it does not until then. */
int64_t answer_of_another(struct answer *self, const struct host *host, int64_t until_ns);
/* One line more.  Else than WHOLE: there is no room for it. */
enum answer_end answer_add(struct answer *self, const char *line, size_t length);
/* The line at *at, which begins at 0 and is the function's own.  False: there is none. */
bool answer_next(const struct answer *self, size_t *at, const char **line, size_t *length);
/* What its line number `nth` (from 0) is, by its type: "\"vote\"", "nothing". */
struct short_text answer_type(const struct trace_header *header, const struct answer *answer,
                              int nth);
/* Complains of an answer that is not whole, though its program runs on. */
void answer_say_wrong(struct host *host, uint8_t node, enum answer_end end, int64_t patience_ns);
void answer_free(struct answer *self);

#endif
