/* Builds the environment of a member: the variables documented for its commands, and the internal
 * ones that configure its init process. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/program/redact.h"
#include "systems/node/config.h"

/* Large enough for all variables. */
enum { ENVIRONMENT_BYTES = sizeof(struct system_config) + REDACT_LIST_BYTES + 16384 };

/* Appends "NAME=value" and a NUL to a list of variables, unless the value is empty. */
void environment_add(struct text *out, const char *name, const char *value);

/* Appends the variables of `node`, derived from the header and the adapter.  `shared` is the path
 * for $SHARED_DIR. */
void environment_of_member(const struct trace_header *header, const struct system_config *config,
                           uint8_t node, const char *shared, struct text *out);
/* Appends the variables of the external client. */
void environment_of_external(const struct trace_header *header, const struct system_config *config,
                             const char *shared, struct text *out);
/* Appends the variables of the application, for which {host} is entry_node. */
void environment_of_app(const struct trace_header *header, const struct system_config *config,
                        uint8_t entry_node, const char *shared, struct text *out);
