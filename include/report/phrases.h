/* The phrases of a report that depend on what is under test. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"
#include "report/command_line.h"

/* The pointers are to static storage.  Each is whole sentences, unless an example shows less. */
struct report_phrases {
    char name[2 * PROGRAM_BYTES]; /* for a title: "./raft", "the built-in election" */
    char
        description[2 * PROGRAM_BYTES]; /* what ran, on how many nodes, and in which kind of time */

    const char *definition[SUMMARY_METRIC_COUNT];
    bool omits_lost_writes;       /* the report of a single run shows only the three times */
    const char *precision;        /* for a legend: how exact the times are; or NULL */
    const char *harmless_overlap; /* why two nodes that claimed to lead were no split brain */

    const char *check[PROPERTY_COUNT]; /* what follows "This is the check that" */
    const char *setting[SETTINGS_MAX]; /* what it meant; NULL: it does not matter to the result */
    const char *node_part;             /* what can be down in a node that runs: "a part" */

    const char *setting_comment[SETTINGS_MAX]; /* in a scenario that repeats the run; or NULL */
    const char *prerequisites;                 /* what it takes to repeat it, or NULL */
    const char *irreproducible_reason;         /* why the header is not enough, or NULL */
    struct parsed_option missing_option; /* what the reader must then fill in: "--store STORE" */

    const char *store_definition[SUMMARY_METRIC_COUNT]; /* needed with summary_of_store() */
};

/* Returns the phrases for a run with this header. */
struct report_phrases phrases_of(const struct trace_header *header);
/* Adds ", with the rule vote-once switched off" for each such rule, to follow the `name`. */
void phrases_add_broken_rules(const struct trace_header *header, struct text *out);
/* Writes the usual `description`, for nodes of something that has this name. */
void phrases_describe_nodes(const struct trace_header *header, const char *name, struct text *out);
