/* Names and default timeouts derived from a trace header. */
#include "core/trace/header.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/node_names.h"
#include "core/trace/subject.h"

const char *const engine_names[ENGINE_COUNT] = { "threads", "sim", "check" };

const char *engine_name(enum engine_kind kind) {
    return engine_names[kind];
}

struct short_text header_node_name(const struct trace_header *self, uint8_t node) {
    return node_names_at(self->programs.names, node);
}

int64_t header_wait_timeout_us(const struct trace_header *self) {
    if (self->programs.wait_timeout_us > 0)
        return self->programs.wait_timeout_us;
    return default_wait_timeout_us(self->subject, self->cluster.timers.vote_timeout_us);
}

int64_t default_wait_timeout_us(const struct subject *subject, int64_t failover_us) {
    enum { FAILOVERS = 20, DEFAULT_MAX_S = 120 };
    if (!subject->runs_in_real_time)
        return FAILOVERS * failover_us;

    const int64_t max_us = time_max(DEFAULT_MAX_S * US_PER_S, failover_us + failover_us / 2);
    return time_min(FAILOVERS * failover_us, max_us);
}

int64_t header_startup_timeout_us(const struct trace_header *self) {
    return time_max(header_wait_timeout_us(self), 60 * US_PER_S);
}
