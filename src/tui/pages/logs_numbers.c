/* The four numbers of log files, as `outage` prints them.
 *
 * They come from the chronicle of all events in the history.  A later line can change what an
 * earlier one meant, so there are no numbers for a moment in between. */
#include "tui/pages/logs_numbers.h"

#include "base/text.h"
#include "logs/report/chronicle.h"
#include "logs/report/from_trace.h"
#include "run/history.h"
#include "trace/event.h"
#include "trace/summary.h"
#include "tui/draw/cells.h"
#include "tui/draw/strip.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"

/* Computes the numbers from all events.  If the history has dropped its oldest events, or memory
 * runs out, nothing is measured. */
static struct summary sum_up(const struct history *history, const struct trace_header *header) {
    static struct event event;
    struct from_trace *reader = history->first == 0 ? from_trace_begin(header) : NULL;
    if (reader == NULL)
        return summary_unmeasured();

    for (size_t number = 0; number < history->count; number++)
        from_trace_event(reader, history_get(history, number, &event));

    struct chronicle *chronicle = from_trace_end(reader, false);
    const struct summary summary =
        chronicle != NULL ? chronicle_summary(chronicle) : summary_unmeasured();
    chronicle_free(chronicle);
    return summary;
}

/* They are computed again only when the history has changed. */
const struct summary *logs_numbers(const struct dashboard *d) {
    static struct summary summary;
    static uint64_t run;
    static size_t count;
    const struct history *history = &d->playhead->history;
    if (run != history->run || count != history->count) {
        summary = sum_up(history, &d->view->header);
        run = history->run;
        count = history->count;
    }

    return &summary;
}

void logs_numbers_draw(const struct dashboard *d, struct rect rect, struct cells *cells) {
    /* A narrow screen leaves out the items with the lowest weight. */
    enum { WEIGHT_UNMEASURED = 1, WEIGHT_MEASURED = 10, WEIGHT_DAMAGE = 20 };
    const struct summary *summary = logs_numbers(d);
    struct strip strip = { .separator = " · " };

    for (enum summary_number number = 0; number < SUMMARY_NUMBERS; number++) {
        const bool is_measured = number < SUMMARY_TIMES && summary->is_range[number];
        struct text words = text_local(64);
        summary_describe_number(summary, number, &words);

        if (is_measured && number == SUMMARY_SPLIT_BRAIN)
            strip_add(&strip, WEIGHT_DAMAGE, STYLE_BAD, "%s", words.data);
        else if (is_measured)
            strip_add(&strip, WEIGHT_MEASURED, STYLE_TITLE, "%s", words.data);
        else if (number == SUMMARY_LOST_WRITES)
            strip_add(&strip, 0, STYLE_DIM, "%s", words.data);
        else
            strip_add(&strip, WEIGHT_UNMEASURED, STYLE_DIM, "%s", words.data);
    }

    strip.right = true;
    strip_add(&strip, 0, STYLE_DIM, "in the whole logs");
    strip_draw(&strip, cells, rect);
}
