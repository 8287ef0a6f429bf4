/* Builds the environment of a sandbox: the variables documented for its commands, and the internal
 * ones that configure its init process. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/session/known_secrets.h"
#include "systems/node/node_config.h"

/* Large enough for all variables, unless an adapter uses very many placeholders. */
enum { ENVIRONMENT_BYTES = sizeof(struct system_config) + KNOWN_SECRETS_LIST_BYTES + 16384 };

/* Appends "NAME=value" and a NUL to a list of variables, unless the value is empty.  Here and
 * below, `out` must be an exact text. */
void environment_append(struct text *out, const char *name, const char *value);

/* Appends the variables of `node`, except those of its address.  `shared_dir` is the value of
 * $SHARED_DIR. */
void environment_append_for_node(const struct trace_header *header,
                                 const struct system_config *config, uint8_t node,
                                 const char *shared_dir, struct text *out);
/* Appends the variables of the external client (external_client.h). */
void environment_append_for_external_client(const struct trace_header *header,
                                            const struct system_config *config,
                                            const char *shared_dir, struct text *out);
/* Appends the variables of the user's application.  The placeholder {host} in them expands to the
 * address of entry_node. */
void environment_append_for_app(const struct trace_header *header,
                                const struct system_config *config, uint8_t entry_node,
                                const char *shared_dir, struct text *out);
