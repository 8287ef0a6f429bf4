/* Describes what commands did in a run, for readers who do not know ringleader. */
#pragma once

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "report/run_record.h"

/* Appends a command in scenario syntax, with `all` if it names every node. */
void caption_append_command(const struct command *command, const struct trace_header *header,
                            struct text *out);

/* Appends a sentence about what a command did. */
void caption_describe_command(const struct command *command, const struct command_context *context,
                              const struct trace_header *header, struct text *out);

/* ---- helpers for subject_report.caption ---- */

/* Appends "A (the leader) and C", followed by `effect`.  If `nodes` is empty, appends that the
 * command had no effect. */
void caption_append_effect(struct node_set nodes, struct node_set leader, const char *effect,
                           struct text *out);
/* Appends the links of a command: "Between A and B", "From A to B" or "Between all nodes". */
void caption_append_links(const struct command *command, struct node_set leader, struct text *out);
