/* The report texts that depend on the subject (the system under test). */
#pragma once

#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"
#include "report/command_line.h"

/* All pointers are to static strings.  Each is a complete sentence, unless an example shows
 * otherwise. */
struct report_phrases {
    char name[2 * PROGRAM_BYTES];        /* for a title: "./raft", "the built-in election" */
    char description[2 * PROGRAM_BYTES]; /* what ran, on how many nodes, and whether simulated */

    const char *definition[SUMMARY_METRIC_COUNT];
    /* A single run's report shows only failover, downtime and split brain. */
    bool omits_lost_writes;
    const char *precision;        /* how precise the times are, for a legend; or NULL */
    const char *harmless_overlap; /* why two nodes claiming to lead were not a split brain */

    const char *check[PROPERTY_COUNT]; /* completes "This is the check that" */
    /* Explains each setting.  NULL if the setting is irrelevant to the result. */
    const char *setting[SETTINGS_MAX];
    /* Noun for a component of a node that can be down on its own: "a part". */
    const char *node_part;

    /* Comments for the settings of a scenario that reproduces the run; may be NULL. */
    const char *setting_comment[SETTINGS_MAX];
    const char *prerequisites; /* what is needed to reproduce the run; or NULL */
    /* Why the trace header is not enough to reproduce the run, or NULL. */
    const char *irreproducible_reason;
    /* An option that the reader must fill in to reproduce the run: "--store STORE". */
    struct parsed_option missing_option;

    /* Definitions of the lock store's metrics; see summary_of_store(). */
    const char *store_definition[SUMMARY_METRIC_COUNT];
};

struct report_phrases phrases_of(const struct trace_header *header);
/* Appends ", with the rule vote-once switched off" for each broken rule, for use after
 * report_phrases.name. */
void phrases_append_broken_rules(const struct trace_header *header, struct text *out);
/* Appends the default `description`, for a system called `name`. */
void phrases_describe_nodes(const struct trace_header *header, const char *name, struct text *out);
