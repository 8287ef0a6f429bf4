/* Logs that grow (`replay --follow`).  A later line may change what earlier ones meant, so all
 * events are made anew whenever there is news. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"
#include "base/text.h"
#include "run/trace_source_options.h"
#include "trace/event.h"
#include "trace/header.h"

struct follow;

/* Starts to follow the source's paths, and sets *header.  Unless *out is NULL, follow_close() is
 * due even after an error.  Errors as logs_load() and feeds_open(). */
enum err follow_open(struct follow **out, const struct trace_source_options *source,
                     struct trace_header *header, struct err_info *info);
/* Ends the commands that were started, and frees it. */
void follow_close(struct follow *self);

/* Reads what has arrived, for a few milliseconds at most.  *behind: lines were left unread.
 * Errors as feeds_read(). */
enum err follow_read(struct follow *self, bool *behind, struct err_info *info);
/* Is there news, and was the last rebuild long enough ago? */
bool follow_is_due(const struct follow *self);
/* Analyses all lines again.  The events begin anew, under the new *header. */
enum err follow_rebuild(struct follow *self, struct trace_header *header);

/* Takes the next event since the last rebuild.  Returns false if there is none for now. */
bool follow_next(struct follow *self, struct event *out);

/* Returns the present, on the time axis of the events. */
int64_t follow_now_us(const struct follow *self);

/* Adds what is wrong with the logs, preferably with those of the selected member.  Returns false
 * if nothing is. */
bool follow_describe(const struct follow *self, uint8_t selected, struct text *out);
