/* Describes a node's persistent faults: network cable, disk, and subject-specific ones. */
#include "core/describe/node_faults.h"

#include <stddef.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/subject_describe.h"
#include "core/describe/phrase.h"
#include "core/trace/state.h"

void node_faults_append(struct text *out, const char *fault) {
    text_appendf(out, "%s%s", out->length > 0 ? ", " : "", fault);
}

static void describe_all_faults(const struct state *state, uint8_t node, bool is_brief,
                                struct text *out) {
    const struct subject_describe *hooks = subject_describe_of(state->subject);
    if (set_has(state->cuts.unplugged, node))
        node_faults_append(out, "unplugged");
    if (hooks->describe_node_faults != NULL)
        hooks->describe_node_faults(state, node, is_brief, out);
    if (set_has(state->hung_disks, node))
        node_faults_append(out, is_brief ? "disk hangs" : "its disk hangs");
    if (set_has(state->full_disks, node))
        node_faults_append(out, is_brief ? "disk full" : "its disk is full");
}

struct phrase node_faults_describe(const struct state *state, uint8_t node, int cols) {
    struct phrase result;
    struct text text = text_init(result.data, sizeof result.data);
    describe_all_faults(state, node, false, &text);
    if (text_columns(result.data) > cols) {
        text = text_init(result.data, sizeof result.data);
        describe_all_faults(state, node, true, &text);
    }

    return result;
}
