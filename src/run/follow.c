/* `replay --follow`: reads the feeds, and rebuilds the recording when they have news. */
#include <stdlib.h>

#include "base/error.h"
#include "base/text.h"
#include "base/time.h"
#include "judge/monitor.h"
#include "logs/analyse/analysis.h"
#include "logs/read/reader.h"
#include "logs/report/growing.h"
#include "run/engine.h"
#include "run/feeds.h"
#include "run/operands.h"
#include "run/options.h"
#include "run/session.h"
#include "scenario/player.h"
#include "threads/cluster.h"
#include "threads/sys.h"
#include "trace/event.h"
#include "trace/header.h"

enum {
    RENEW_US = 250000, /* the least time between two rebuilds, */
    REST_PARTS = 4,    /* and at least this multiple of what the last one took */
};

struct follow {
    struct log_reader *reader;
    struct growing *growing;
    struct feeds feeds;
    bool taken; /* all events since the last rebuild */
    int64_t renewed_real_us, due_real_us;
};

int64_t follow_now_us(const struct follow *self) {
    return growing_now_us(self->growing);
}

static enum err rebuild(struct follow *self, struct trace_header *header) {
    struct log_source sources[FEEDS_MAX];
    for (int i = 0; i < self->feeds.count; i++) {
        const struct feed *feed = &self->feeds.feed[i];
        sources[i] = (struct log_source){ feed->path, feed->name, feed->ended };
    }
    self->renewed_real_us = clock_now_us();
    self->feeds.news = self->taken = false;
    return growing_rebuild(self->growing, sources, self->feeds.count, header);
}

bool session_renew(struct session *session) {
    struct engine *engine = &session->engine;
    struct follow *self = engine->follow;
    if (engine->err != ERR_NONE || engine->stopped) return false;
    engine->err = feeds_read(&self->feeds, &engine->info);
    engine->behind = self->feeds.behind;
    if (engine->err != ERR_NONE || !self->feeds.news || clock_now_us() < self->due_real_us)
        return false;
    engine->err = rebuild(self, &session->header);
    if (engine->err != ERR_NONE) return false;

    session->now_us = 0;
    session->pending_next = session->pending_count = 0;
    monitor_init(&session->monitor, &session->header, &session->sink);
    player_begin(&session->player, NULL, 0, &session->monitor.state, 0);
    return true;
}

enum engine_answer follow_next(struct engine *engine, struct event *out) {
    struct follow *self = engine->follow;
    if (engine->err != ERR_NONE) return ENGINE_FAILED;
    if (engine->stopped) return ENGINE_END;
    if (growing_next(self->growing, out)) return ENGINE_EVENT;
    if (self->taken) return ENGINE_IDLE;

    /* Schedule the next rebuild only now, so that the consumer's work counts too.  The very first
     * lines are shown at once. */
    const int64_t real_us = clock_now_us();
    const int64_t rest_us = time_max(REST_PARTS * (real_us - self->renewed_real_us), RENEW_US);
    self->due_real_us = real_us + (growing_has_lines(self->growing) ? rest_us : 0);
    self->taken = true;
    return ENGINE_IDLE;
}

/* Prefers the selected member's feed. */
bool follow_say(const struct follow *self, uint8_t selected, struct text *out) {
    const struct feed *shown_feed = NULL;
    int ended = 0;
    for (const struct feed *feed = self->feeds.feed; feed < self->feeds.feed + self->feeds.count;
         feed++) {
        if (!feed->ended) continue;
        if (ended++ == 0 || growing_member(self->growing, feed->name) == selected)
            shown_feed = feed;
    }
    if (ended > 1) text_addf(out, "%d have ended; ", ended);
    if (shown_feed == NULL) return growing_say_waiting(self->growing, out);
    feed_say_end(shown_feed, out);
    return true;
}

void follow_close(struct follow *self) {
    feeds_close(&self->feeds);
    growing_close(self->growing);
    log_reader_close(self->reader);
    free(self);
}

enum err follow_open(struct engine *engine, const struct options *line,
                     struct trace_header *header) {
    struct follow *self = engine->follow = calloc(1, sizeof *self);
    const struct analysis_options options = recording_options(line);
    struct err_info *info = &engine->info;
    if (self == NULL) return ERR_NO_MEMORY;
    enum err err = logs_read(&self->reader, options_text(line, "rules"), NULL, 0, info);
    if (err == ERR_NONE)
        err = feeds_open(&self->feeds, self->reader, line->operands, line->operand_count, info);
    if (err != ERR_NONE) return err;
    self->growing = growing_open(self->reader, &options);
    return self->growing != NULL ? rebuild(self, header) : ERR_NO_MEMORY;
}
