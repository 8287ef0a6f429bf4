/* Names and words for what the header of a trace holds.  The header tells how a run was set up. */
#include "trace/header.h"

#include <string.h>

#include "base/node.h"
#include "base/spelling.h"
#include "base/text.h"

const char *const engine_names[ENGINE_COUNT] = { "threads", "sim", "check" };

const char *engine_name(enum engine_kind kind) {
    return engine_names[kind];
}

/* Returns what the programs call a node: its letter, or a numbered name like "n2".  The header
 * holds the name of the first node, "n0", whose last character is replaced by the node's number. */
struct short_text header_name(const struct trace_header *self, uint8_t node) {
    const char *first = self->programs.names;
    if (first[0] == '\0')
        return (struct short_text){ { node_letter(node) } };
    return short_format("%.*s%u", (int)strlen(first) - 1, first, node);
}

/* Writes the name of the real system and which timeouts it runs with, "short" or "default".
 * Writes nothing for the user's own service, which has no name. */
void header_add_system(const struct trace_header *self, struct text *out) {
    if (self->programs.system[0] == '\0')
        return;
    text_addf(out, "%s, %s timeouts", self->programs.system,
              spelling_current(self->programs.timeouts));
}
