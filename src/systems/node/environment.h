/* The environment variables of a member: those that the manual promises its commands, and those
 * with which ringleader tells its first process what to run. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/program/redact.h"
#include "systems/node/config.h"

/* Enough for all of them. */
enum { ENVIRONMENT_BYTES = sizeof(struct system_config) + REDACT_LIST_BYTES + 16384 };

/* Appends "NAME=value" and a NUL to a list of variables, unless the value is empty. */
void environment_add(struct text *out, const char *name, const char *value);

/* Adds the variables of a node that follow from the header and the system's file.  `shared` is the
 * path of $SHARED_DIR. */
void environment_of_member(const struct trace_header *header, const struct system_config *config,
                           uint8_t node, const char *shared, struct text *out);
/* The same for the outside client. */
void environment_of_external(const struct trace_header *header, const struct system_config *config,
                             const char *shared, struct text *out);
/* The same for the application, whose {host} is the node `entry_node`. */
void environment_of_app(const struct trace_header *header, const struct system_config *config,
                        uint8_t entry_node, const char *shared, struct text *out);
