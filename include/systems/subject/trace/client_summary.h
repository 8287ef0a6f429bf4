/* Computes the metrics of a real system (downtime, split brain, lost writes) from the writes of its
 * clients. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "runtime/io/writer.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/writes.h"

/* Private data of a struct summary in which counts_writes is set.  Metrics may be
 * SUMMARY_UNMEASURED. */
struct client_summary {
    bool has_external_client; /* if true, summary.downtime_us is that of the external client */
    int64_t client_downtime_us[CLIENTS_MAX]; /* indexed by node or CLIENT_EXTERNAL */
    bool is_client_down[CLIENTS_MAX];        /* its last outage has not ended */
    uint64_t client_restarts, slow_writes, rolled_back_writes; /* as in struct writes */
    int64_t stale_reads;
    struct stale_interval longest_stale; /* only if stale_reads > 0 */
};
PRIVATE_DATA_FITS(struct client_summary, struct summary);
#define client_summary(summary) PRIVATE_DATA(struct client_summary, summary)

/* Returns the hooks that compute a summary from the clients' writes, or NULL if the run has no
 * clients. */
const struct summary_source *client_summary_source(const struct state *state);

/* Implements summary_of_store(), which summarizes a service's lock store.  Without clients, only
 * the failover is measured. */
bool client_summary_of_store(const struct state *state, int64_t now_us, struct summary *out);

/* Appends "downtime of each client: at least 10.1 s on A, 0 s on B, 0.8 s outside the cluster",
 * unless no client had downtime. */
void summary_describe_clients(const struct summary *self, struct text *out);
/* Appends one line each for repeated writes, client restarts and writes without a timely reply, if
 * there were any.  Each line begins with `prefix`. */
void summary_describe_client_anomalies(const struct summary *self, const char *prefix,
                                       struct text *out);
/* Appends the text of stale_describe(), or "stale reads not measured". */
void summary_describe_stale(const struct summary *self, struct text *out);

/* Writes "missing_writes":{"A":{"count":…,"from_us":…,"until_us":…},…} for the leaders that were
 * read back separately, if any. */
void client_summary_write_missing_writes(struct writer *self, const struct writes *writes);
