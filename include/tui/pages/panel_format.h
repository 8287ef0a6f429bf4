/* Formats times and votes for the main page. */
#include <stdint.h>
#include <sys/stat.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/state.h"

#pragma once

/* Formats a time coarsely, so that it does not flicker: "0.2 s", "12 s". */
struct short_text panel_format_time(int64_t us);
/* Formats an outage with the precision of the failover time and downtime: "12.3 s". */
struct short_text panel_format_outage(int64_t us);
/* Formats "●●○": one dot per needed vote, filled if granted.  Requires needed <= 10. */
struct short_text panel_format_vote_dots(int votes, int needed);
/* Formats "2 of 5 votes": the valid votes in `voters`, out of all voting nodes. */
struct short_text panel_format_votes(const struct state *state, struct node_set voters);
