/* app/session.h - one run, whole: engine, ledger, what plays, trace.
 *
 * Takes events from an engine into its ledger, writes what comes out of that, and carries out
 * what the scenario says.  There is no other way to a run: `run`, `compare`, the dashboard, its
 * branches and its second world open one, take what happens from session_next(), and close it.
 */
#ifndef APP_SESSION_H
#define APP_SESSION_H

#include "app/engine.h"
#include "scenario/player.h"
#include "app/trace_file.h"
#include "scenario/scenario.h"
#include "trace/ledger.h"

enum { SESSION_EXPECTS_MAX = 16 };

/* An expectation that is judged while the scenario goes on: a scenario of one line, of none while
 * it is free. */
struct open_expect {
    struct player player;
    struct scenario_line line;
};

/* What is to be opened.  Nothing of it is copied but the header. */
struct session_options {
    const struct trace_header *header; /* a recording has its own */
    /* what its operands name is read, see recording_take(); NULL: the header's run begins */
    const struct options *recording;
    enum engine_clock clock;
    bool interactive;                /* as in struct session */
    const struct scenario *scenario; /* plays from the beginning; NULL: none */
    int64_t for_us;                  /* as in struct session */
};

struct session {
    struct event_sink sink; /* the ledger tells here */
    struct event_sink *to;  /* borrowed: hears each event before the ring is changed by it; NULL */
    struct trace_header header;
    struct engine *engine; /* owned; NULL: closed */
    struct ledger ledger;
    struct player player;
    const struct scenario *scenario; /* opened with; borrowed; NULL: none */
    int64_t replaced_us;             /* when it had to stop playing; TIME_NEVER: never */
    struct open_expect expect[SESSION_EXPECTS_MAX];
    int expect_count; /* the rest are free; so may be some of these */
    struct trace_file trace;
    FILE *file;       /* of the trace; owned unless it is stdout; NULL: none */
    int64_t for_us;   /* keep running until at least this cluster time */
    int64_t over_us;  /* … and until all is answered that was open then; TIME_NEVER: not there */
    int64_t until_us; /* and for now not beyond this; TIME_NEVER */
    bool interactive; /* somebody is there: reads, does what is asked, and ends the run.  Else it
                         ends by itself, or by a signal */
    bool recorded;    /* events come from a trace: numbered and judged already */
    int64_t now_us;   /* cluster time up to which all has been taken */
    struct event pending[1 + VIOLATIONS_MAX]; /* one event and what it broke, to be handed out */
    int pending_count, pending_next;
    bool ending, ended;
    enum err err;
    struct err_info info;
};

/* Opens the engine, too.  Returns self->err: if it is one, self->info says why, and the session is
 * over and closed. */
enum err session_open(struct session *self, const struct session_options *options);
/* From now on what happens is written to `file`, which is closed with the session.  Before the
 * first session_next(). */
void session_write(struct session *self, FILE *file);

/* The next event, numbered, judged and in the trace.  wait: block for it; without, or after a
 * while, IDLE when there is none now.  TIME: none up to until_us.  END once all is over (verdict
 * written, engine stopped); FAILED: self->err and info say why (the trace ends with its verdict).
 */
enum engine_answer session_next(struct session *self, bool wait, struct event *out);

/* Are these logs that still grow (--follow)?  It is recorded, yet has a present. */
static inline bool session_follows(const struct session *self) {
    return self->engine != NULL && self->engine->ops->renew != NULL;
}
/* Of such: reads what has come.  True: all begins anew, maybe with another header, and
 * session_next() tells it once more. */
bool session_renew(struct session *self);

/* An event that has been taken and judged before, in another session with the same
 * header: its branch knows it, too.  Only before the first session_next(). */
void session_retell(struct session *self, const struct event *event);

/* What a person does: one command, or one for each link, carried out now and in one instant. */
void session_submit(struct session *self, const struct command *commands, int count);

/* What a node's program wrote last to its stderr, and the file with all of it; both stay empty
 * where there is none. */
void session_words(const struct session *self, uint8_t node, struct text *last, struct text *path);

/* ---- what plays ------------------------------------------------------------------------ */

/* Play this scenario on the ring as it is, in place of what plays: the header is not applied,
 * absolute times count from now.
 *   scenario  borrowed until another plays or the session is closed
 * False: why_not says why, and nothing has changed. */
bool session_play(struct session *self, const struct scenario *scenario, struct text *why_not);
void session_stop_playing(struct session *self);
/* It is a new branch of `from`, whose lesson comes along: see player_detour(). */
void session_detour(struct session *self, const struct session *from);
/* Judge this expectation from now on, beside what plays.  The answer is an `expect` event whose
 * line is 0.  False: why_not says why not. */
bool session_expect(struct session *self, const struct statement *statement, struct text *why_not);
/* What plays on in a branch that begins at t_us: the scenario of the beginning, unless another had
 * taken its place, or there is something to read in it: nobody reads twice.  NULL: nothing. */
const struct scenario *session_branches_with(const struct session *self, int64_t t_us);

/* End the run: nodes are stopped, what is still to come comes out of session_next().
 *   signal  that ended it: 128 + this is the exit code of a run that holds so far; 0: none did */
void session_end(struct session *self, int signal);
/* After session_end() what is still to come is taken first.  The ledger, the state and why it
 * failed can still be read.  Returns self->err.  Closed once more, nothing happens. */
enum err session_close(struct session *self);

#endif
