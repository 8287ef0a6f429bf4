/* Formats times and votes for the main page. */
#include "tui/pages/panel_format.h"

#include <sys/stat.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/compact.h"
#include "core/trace/state.h"
#include "tui/draw/cells.h"

struct short_text panel_format_time(int64_t us) {
    if (us >= US_PER_S)
        return compact_duration(us);
    return short_format("0.%d s", us > 0 ? (int)(us / (US_PER_S / 10)) : 0);
}

struct short_text panel_format_outage(int64_t us) {
    return us < 1000 * US_PER_S ? short_seconds(time_max(us, 0)) : compact_duration(us);
}

struct short_text panel_format_vote_dots(int votes, int needed) {
    struct short_text dots;
    struct text text = text_init(dots.data, sizeof dots.data);
    for (int i = 0; i < needed; i++)
        text_append(&text, i < votes ? "●" : "○");
    return dots;
}

struct short_text panel_format_votes(const struct state *state, struct node_set voters) {
    return short_format("%u of %u votes", state_count_votes(state, voters),
                        set_count(state_voters(state)));
}
