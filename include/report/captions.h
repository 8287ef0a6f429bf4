/* Explains what commands did in one run, to a reader who does not know ringleader. */
#pragma once

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "report/run_record.h"

/* Adds a command as a scenario has it, with `all` in place of the names of all nodes. */
void caption_add_command_name(const struct command *command, const struct trace_header *header,
                              struct text *out);

/* Adds a sentence about what a command did. */
void caption_describe_command(const struct command *command, const struct command_context *context,
                              const struct trace_header *header, struct text *out);

/* ---- parts of such a sentence ---- */

/* Adds "A (the leader) and C", and then the effect.  Without nodes it says that there was none. */
void caption_add_effect(struct node_set nodes, struct node_set leader, const char *effect,
                        struct text *out);
/* Adds the links of a command: "Between A and B", "From A to B" or "Between all nodes". */
void caption_add_links(const struct command *command, struct node_set leader, struct text *out);
