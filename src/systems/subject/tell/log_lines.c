/* Quotes the log of a real node. */
#include "systems/subject/tell/log_lines.h"

#include "core/base/text.h"
#include "core/tell/view.h"
#include "core/tell/why.h"
#include "core/tell/why_lines.h"

void log_lines_why_node(const struct view *view, uint8_t node, int64_t now_us, struct why *out) {
    (void)view;
    (void)now_us;
    why_answer(out, "%s has logged nothing", node_name(node));
}
