#include "run.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void branches_open(struct branches *self, struct session *first) {
    memset(self, 0, sizeof *self);
    self->count = 1;
    self->branch[0] = (struct branch){ .session = first, .parent = -1 };
}

static void close_branch(struct session *session) {
    if (session != NULL) (void)session_close(session);
    free(session);
}

void branches_close(struct branches *self) {
    for (int i = 1; i < self->count; i++) close_branch(self->branch[i].session);
    self->count = 0;
}

void branches_drop(struct branches *self) {
    REQUIRE(self->count > 1 && self->at != self->count - 1);
    close_branch(self->branch[--self->count].session);
}

/* Of the session or of real time, not of the ring. */
static bool is_aside(enum event_kind kind) {
    return kind == EVENT_EXPECT || kind == EVENT_VIOLATION || kind == EVENT_CLOCK;
}

/* All that the ring did happens again, and must come out as it did. */
static bool retrace_path(struct session *session, const struct history *history, size_t count,
                         struct err_info *info) {
    static struct event was, is;
    for (size_t i = 0; i < count; i++) {
        history_get(history, i, &was);
        if (!is_aside(was.kind)) {
            const bool happens = engine_sim_retrace(session->engine, &was, &is);
            const char *differs =
                happens ? event_difference(&is, &was, session->header.elect.programs) : "event";
            if (differs != NULL) {
                const char *program = session->header.program;
                const bool ours = strcmp(program, program_version) == 0;
                err_info_say(info,
                             "no branch: retraced, event %zu (%s) is another: `%s` differs%s%s",
                             i + 1, event_name(was.kind), differs,
                             ours ? "" : "; it was recorded by ", ours ? "" : program);
                return false;
            }
        }
        session_retell(session, &was);
    }
    return true;
}

int branches_fork(struct branches *self, const struct history *history, size_t count, int64_t t_us,
                  const struct command *did, struct err_info *info) {
    const struct session *parent = self->branch[self->at].session;
    struct trace_header header = parent->header;
    REQUIRE(parent->header.engine != ENGINE_CHECK && count <= history->count);
    header.engine = ENGINE_SIM;
    if (self->count == BRANCHES_MAX) {
        err_info_say(info, "no more than %d branches", (int)BRANCHES_MAX);
        return -1;
    }
    if (history->first > 0) {
        err_info_say(info, "no branch: the beginning is forgotten");
        return -1;
    }
    const struct session_options opening = {
        .header = &header,
        .scenario = session_branches_with(parent, t_us),
        .clock = CLOCK_RETRACED,
        .interactive = true,
    };
    struct session *session = malloc(sizeof *session);
    err_info_say(info, "no branch: out of memory");
    if (session != NULL && session_open(session, &opening) != ERR_NONE) *info = session->info;
    if (session == NULL || session->err != ERR_NONE ||
        !retrace_path(session, history, count, info)) {
        close_branch(session);
        return -1;
    }
    engine_sim_go_on(session->engine, t_us);
    self->branch[self->count] =
        (struct branch){ .session = session, .parent = self->at, .fork_us = t_us, .did = *did };
    return self->count++;
}
