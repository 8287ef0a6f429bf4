/* Terms as text.  A program's term is a number, or a number and the name of a node that breaks
 * ties, or TERM_NONE if it reports none. */
#include "trace/term.h"

#include "base/node.h"
#include "base/text.h"

/* Returns a term as "3", or as "3/B" if it has the name of a node. */
struct short_text short_term(uint32_t term) {
    /* Both parts are packed into `term`; term_name() is NODE_NONE for a plain number. */
    if (term_name(term) == NODE_NONE)
        return short_format("%u", term_number(term));
    return short_format("%u/%s", term_number(term), node_name(term_name(term)));
}

/* Writes `before` and "term 3", or nothing for TERM_NONE. */
void term_describe(const char *before, uint32_t term, struct text *out) {
    if (term != TERM_NONE)
        text_addf(out, "%sterm %s", before, short_term(term).data);
}
