/* What the files of this room share. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/reader.h"
#include "base/text.h"
#include "scenario/condition.h"
#include "scenario/scenario.h"
#include "scenario/setting.h"
#include "trace/command.h"
#include "trace/header.h"
#include "trace/state.h"

#define NO_SUCH_NODE "there is no node `%s`: the nodes are A to %s"

/* Fills in *error and returns false. */
bool statement_fail(struct statement_error *error, uint32_t column, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* These readers leave their errors in `in`.  within: the condition belongs to an `expect`. */
bool settings_read(struct settings *self, struct reader *in, uint32_t line);
bool condition_read(struct reader *in, bool within, struct condition *out);
/* Does the next word begin a statement for the reader? */
bool statement_needs_no_time(const struct reader *in);

/* Why these nodes cannot be asked for it, or NULL. */
const char *condition_unsuitable(const struct condition *self, const struct trace_header *run);
/* Do the clients of a real system have to read back before it can be judged? */
bool condition_needs_read(const struct condition *self, const struct state *state);

/* Call after each event: an outage may have ended. */
void condition_event(struct condition_watch *self, const struct state *state);
/* Begins to watch another condition. */
void condition_next(struct condition_watch *self);
/* If these words depend on a leader and there is one, pins them to it from now on. */
void condition_pin(struct condition_watch *self, const struct unresolved *words,
                   const struct state *state, int64_t now_us);
/* Can it no longer come true? */
bool condition_is_lost(const struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us);
/* Adds " (A leads in term 3; B is stalled)", or if it was met any caveat that applies. */
void condition_explain(const struct condition *self, const struct condition_watch *watch, bool met,
                       const struct state *state, int64_t now_us, struct text *out);

/* How many `choice` lines there are in a row from lines[from] on. */
int scenario_choices(const struct scenario_line *lines, int count, int from);
/* The next `expect` of a riddle's condition, which ends its solution; -1: none. */
int scenario_solution(const struct scenario_line *lines, int count, int riddle);
