/* Follows logs that still grow (`replay --follow`).  A feed is one file, pipe or command that
 * delivers lines.  A later line may change what earlier ones meant, so a rebuild analyses all
 * lines again and makes all events anew.  Rebuilds are spaced out so that they take only a part
 * of the time.
 *
 * The `reader` keeps the lines that the feeds have delivered, and `growing` turns them into
 * events.  feeds.news is set when the feeds bring something that the last rebuild has not seen.
 * Times named _real_us are on the machine's clock: `renewed` is when the last rebuild began, and
 * `due` is the earliest time for the next. */
#include "run/follow.h"

#include <stdlib.h>

#include "base/error.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/analyse/analysis.h"
#include "logs/read/feeds.h"
#include "logs/read/load.h"
#include "logs/read/reader.h"
#include "logs/report/growing.h"
#include "run/programs.h"
#include "run/trace_source_options.h"
#include "threads/sys.h"
#include "trace/event.h"
#include "trace/header.h"

enum {
    RENEW_US = 250000, /* the least pause between two rebuilds */
    REST_PARTS = 4,    /* the pause is also at least this multiple of what the last one took */
};

struct follow {
    struct log_reader *reader;
    struct growing *growing;
    struct feeds feeds;
    bool taken; /* all events of the last rebuild have been taken */
    int64_t renewed_real_us, due_real_us;
};

int64_t follow_now_us(const struct follow *self) {
    return growing_now_us(self->growing);
}

/* Reads the lines that have arrived. *behind tells whether some had to be left for the next
 * call. */
enum err follow_read(struct follow *self, bool *behind, struct err_info *info) {
    const enum err err = feeds_read(&self->feeds, info);
    *behind = self->feeds.behind;
    return err;
}

/* Is there news from the feeds, and is the pause after the last rebuild over? */
bool follow_is_due(const struct follow *self) {
    return self->feeds.news && clock_now_us() >= self->due_real_us;
}

/* Analyses all lines so far, and starts the events again from the first, under a new *header. */
enum err follow_rebuild(struct follow *self, struct trace_header *header) {
    struct log_source sources[FEEDS_MAX];
    for (int i = 0; i < self->feeds.count; i++) {
        const struct feed *feed = &self->feeds.feed[i];
        sources[i] = (struct log_source){ feed->path, feed->name, feed->ended };
    }

    self->renewed_real_us = clock_now_us();
    self->feeds.news = false;
    self->taken = false;
    return growing_rebuild(self->growing, sources, self->feeds.count, header);
}

/* Takes the next event of the last rebuild.  Returns false if all are taken; the first time,
 * that also schedules the next rebuild. */
bool follow_next(struct follow *self, struct event *out) {
    if (growing_next(self->growing, out))
        return true;
    if (self->taken)
        return false;

    /* Schedule the next rebuild only now, so that the consumer's work counts too.  The very first
     * lines are shown at once. */
    const int64_t real_us = clock_now_us();
    const int64_t rest_us = time_max(REST_PARTS * (real_us - self->renewed_real_us), RENEW_US);
    self->due_real_us = real_us + (growing_has_lines(self->growing) ? rest_us : 0);
    self->taken = true;
    return false;
}

/* Describes a feed that has ended, preferably that of the `selected` member, or else what the
 * analysis still waits for.  Returns false if there is nothing to tell. */
bool follow_describe(const struct follow *self, uint8_t selected, struct text *out) {
    const struct feed *shown_feed = NULL;
    int ended = 0;
    for (const struct feed *feed = self->feeds.feed; feed < self->feeds.feed + self->feeds.count;
         feed++) {
        if (!feed->ended)
            continue;

        /* Take the first that has ended, unless a later one is the selected member's.
         * growing_member() gives the node that the analysis has found for a feed, or NODE_NONE. */
        if (ended++ == 0 || growing_member(self->growing, feed->name) == selected)
            shown_feed = feed;
    }

    if (ended > 1)
        text_addf(out, "%d have ended; ", ended);
    if (shown_feed == NULL)
        return growing_describe_waiting(self->growing, out);

    feeds_describe_end(shown_feed, out);
    return true;
}

/* Ends the feeds' commands, and frees all.  It also serves after a failed follow_open(). */
void follow_close(struct follow *self) {
    feeds_close(&self->feeds);
    growing_close(self->growing);
    log_reader_close(self->reader);
    free(self);
}

/* Loads the rules for reading logs, opens a feed for each path, and makes the first, still empty,
 * analysis.  Unless *out is NULL, the caller must close it even after a failure. */
enum err follow_open(struct follow **out, const struct trace_source_options *source,
                     struct trace_header *header, struct err_info *info) {
    /* This is what the feeds need to tell a command from a file, and to start it. */
    static const struct feed_shell shell = { &programs_launcher, programs_open, programs_on_path };
    struct follow *self = calloc(1, sizeof *self);
    *out = self;
    if (self == NULL)
        return ERR_NO_MEMORY;

    /* Without paths this only makes a reader, with the built-in patterns for log lines and the
     * user's. */
    enum err err = logs_load(&self->reader, source->rules, NULL, 0, info);
    if (err == ERR_NONE)
        err = analysis_check_system(self->reader, source->analysis.system, info);
    if (err == ERR_NONE)
        err =
            feeds_open(&self->feeds, self->reader, &shell, source->paths, source->path_count, info);
    if (err != ERR_NONE)
        return err;

    self->growing = growing_open(self->reader, &source->analysis);
    return self->growing != NULL ? follow_rebuild(self, header) : ERR_NO_MEMORY;
}
