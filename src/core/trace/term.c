/* Terms as text. */
#include "core/trace/term.h"

#include "core/base/node.h"
#include "core/base/text.h"

struct short_text short_term(uint32_t term) {
    if (term_node(term) == NODE_NONE)
        return short_format("%u", term_number(term));
    return short_format("%u/%s", term_number(term), node_name(term_node(term)));
}

void term_describe(const char *prefix, uint32_t term, struct text *out) {
    if (term != TERM_NONE)
        text_appendf(out, "%sterm %s", prefix, short_term(term).data);
}
