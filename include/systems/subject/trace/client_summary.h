/* The numbers of a real system, as its clients have measured them. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "runtime/io/writer.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/writes.h"

/* What they add to a summary with counts_writes.  The numbers may be SUMMARY_UNMEASURED. */
struct client_summary {
    bool has_external_client;                /* the summary's downtime is that of this client */
    int64_t client_downtime_us[CLIENTS_MAX]; /* by node, and at CLIENT_EXTERNAL */
    uint64_t restarts, slow_writes;          /* as in struct writes */
    int64_t stale_reads;
    struct stale_interval longest_stale; /* only if stale_reads > 0 */
};
PRIVATE_DATA_FITS(struct client_summary, struct summary);
#define client_summary(summary) PRIVATE_DATA(struct client_summary, summary)

/* Returns the source that measures by the clients' writes, or NULL if the run has no clients. */
const struct summary_source *client_summary_source(const struct state *state);

/* Answers summary_of_store().  Without clients only the failover is measured. */
bool client_summary_of_store(const struct state *state, int64_t now_us, struct summary *out);

/* Writes "downtime of each client: 10.1 s on A, 0 s on B, 0.8 s outside the cluster".  Nothing if
 * no client had any. */
void summary_describe_clients(const struct summary *self, struct text *out);
/* Writes a line each on repeated writes, restarts of clients and unanswered writes, if there were
 * any.  Each begins with `prefix`. */
void summary_describe_client_anomalies(const struct summary *self, const char *prefix,
                                       struct text *out);
/* Writes the stale reads as stale_describe() does, or "stale reads not measured". */
void summary_describe_stale(const struct summary *self, struct text *out);

/* "lacks":{"A":{"count":…,"from_us":…,"until_us":…},…} for the leaders that were read back each on
 * its own; nothing if none was. */
void writer_missing_writes(struct writer *self, const struct writes *writes);
