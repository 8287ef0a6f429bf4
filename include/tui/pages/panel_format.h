/* Times and votes as the main page shows them. */
#include <stdint.h>
#include <sys/stat.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/state.h"

#pragma once

/* "0.2 s", "12 s": so coarse that it changes calmly. */
struct short_text panel_format_time(int64_t us);
/* "12.3 s": the length of an outage, rounded like the failover time and the downtime. */
struct short_text panel_format_outage(int64_t us);
/* "●●○": a dot for each of the `need` votes, filled for those that were given.  need <= 10. */
struct short_text panel_format_vote_dots(int votes, int need);
/* "2 of 5 votes": those of `voters` that count, of all that may vote. */
struct short_text panel_format_votes(const struct state *state, struct node_set voters);
