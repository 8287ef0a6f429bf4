/* `replay --follow`: a recording that is made anew whenever lines have come.  So it is always what
 * the same lines would give as files: members may appear, and what was inferred may be taken back.
 */
#include <stdlib.h>
#include <string.h>

#include "run.h"
#include "run/logs/feeds.h"

enum {
    RENEW_US = 250000, /* between two recordings at least, */
    REST_PARTS = 4,    /* and so many times as long as the last one took, until all was taken */
};

/* Times are those of the logs, since 1970, unless they are called real. */
struct follow {
    struct log_reader *reader;
    struct account_options options;
    struct feeds feeds;
    int64_t ended_us[FEEDS_MAX]; /* 0: not yet */
    bool waits;                  /* no line tells of an election, … */
    struct err_info why;         /* … as the account says */
    int64_t newest_us;           /* of all lines */
    int64_t ahead_us;            /* the clock of the logs, of real time */
    int64_t renewed_real_us, due_real_us;
    /* ---- of the recording at hand */
    struct account account;
    struct account shown; /* a copy that owns nothing, with more members */
    struct log_recording recording;
    struct {
        int64_t ends_us; /* nothing feeds its log from then on; TIME_NEVER */
        enum member_status stands;
        bool told; /* that it ends */
    } member[NODES_MAX];
    struct event event; /* the next one, if has_event */
    bool has_event, over;
    uint64_t added; /* events, so far */
    uint64_t seq;
};

/* ---- the clock -------------------------------------------------------------------------- */

static int64_t now_us(const struct follow *self) {
    return clock_now_us() + self->ahead_us;
}

/* It runs on from the newest line.  That may be old: where stamps have a zone, this machine knows.
 */
static void set_clock(struct follow *self, bool afresh) {
    const int64_t newest_us = self->shown.logs.to_us, real_us = clock_now_us();
    if (afresh || newest_us < self->newest_us || newest_us > now_us(self))
        self->ahead_us = newest_us - real_us;
    if (self->shown.zoned && self->shown.dated && clock_of_day_us() > now_us(self))
        self->ahead_us = clock_of_day_us() - real_us;
    self->newest_us = newest_us;
}

int64_t follow_now_us(const struct follow *self) {
    const int64_t t_us = now_us(self) - self->recording.header.logs.began_us;
    return t_us < 0 ? 0 : t_us < TRACE_TIME_MAX_US ? t_us : TRACE_TIME_MAX_US;
}

/* ---- members ---------------------------------------------------------------------------- */

static uint8_t find_member(const struct account *account, const char *name) {
    for (uint8_t i = 0; i < account->members; i++) {
        if (text_equal(account->member[i].name, name)) return i;
    }
    return NODE_NONE;
}

static void add_member(struct account *account, const char *name, bool has_log) {
    if (account->members == NODES_MAX || find_member(account, name) != NODE_NONE) return;
    struct member *member = &account->member[account->members++];
    *member = (struct member){ .has_log = has_log };
    text_copy(member->name, sizeof member->name, name);
}

static const char *writer_of(const struct log *log) {
    return log->source[0] != '\0' ? log->source : log->stem;
}

static bool has_lines(const struct facts *facts, const struct feed *feed) {
    for (size_t i = 0; i < facts->log_count; i++) {
        if (text_equal(facts->logs[i].path, feed->path)) return true;
    }
    return false;
}

/* Nothing is known but who writes, and when. */
static void wait_for_election(struct follow *self, const struct facts *facts) {
    static const struct log_system unknown = { .term = "term" };
    struct account *shown = &self->shown;
    const int64_t day_us = clock_of_day_us();
    *shown = (struct account){ .facts = facts,
                               .system = &unknown,
                               .group = "",
                               .zoned = true,
                               .dated = true,
                               .logs = { day_us, day_us } };
    for (size_t i = 0; i < facts->log_count; i++) {
        const struct log *log = &facts->logs[i];
        const int64_t from_us = log->spans[0].from_us,
                      to_us = log->spans[log->span_count - 1].to_us;
        if (i == 0 || from_us < shown->logs.from_us) shown->logs.from_us = from_us;
        if (i == 0 || to_us > shown->logs.to_us) shown->logs.to_us = to_us;
        shown->zoned = log->zoned;
        shown->dated = log->dated;
        shown->zone_s = log->zone_s;
        add_member(shown, writer_of(log), true);
    }
}

/* Who has written nothing is a member all the same; but one of whom only others tell may be it. */
static void add_silent(struct follow *self, const struct facts *facts) {
    int unlogged = 0;
    for (uint8_t i = 0; i < self->shown.members; i++) unlogged += !self->shown.member[i].has_log;
    for (int i = 0; i < self->feeds.count; i++) {
        const struct feed *feed = &self->feeds.feed[i];
        if (has_lines(facts, feed)) continue;
        if (find_member(&self->shown, feed->name) != NODE_NONE) {
            unlogged -= !self->shown.member[find_member(&self->shown, feed->name)].has_log;
        } else if (unlogged-- <= 0) {
            add_member(&self->shown, feed->name, false);
        }
    }
}

static struct node_set members_of(const struct account *account, const struct feed *feed) {
    struct node_set set = SET_EMPTY;
    for (size_t i = 0; i < account->entry_count; i++) {
        const struct entry *entry = &account->entries[i];
        if (text_equal(entry->log->path, feed->path)) set = set_with(set, entry->member);
    }
    return set;
}

static void find_ends(struct follow *self) {
    bool any = false;
    for (int i = 0; i < self->feeds.count; i++) any |= self->feeds.feed[i].ended;
    memset(self->member, 0, sizeof self->member);
    for (int i = 0; any && i < self->feeds.count; i++) {
        const struct feed *feed = &self->feeds.feed[i];
        const struct node_set members = members_of(&self->shown, feed);
        if (feed->ended && self->ended_us[i] <= self->shown.logs.from_us)
            self->ended_us[i] = now_us(self);
        const int64_t ends_us = feed->ended ? self->ended_us[i] : TIME_NEVER;
        for (uint8_t k = 0; k < self->shown.members; k++) {
            if (set_has(members, k) && ends_us > self->member[k].ends_us)
                self->member[k].ends_us = ends_us;
        }
    }
    for (uint8_t k = 0; k < NODES_MAX; k++) {
        if (self->member[k].ends_us == 0) self->member[k].ends_us = TIME_NEVER;
    }
}

/* ---- a recording ------------------------------------------------------------------------ */

static enum err make_recording(struct follow *self) {
    const bool waited = self->waits;
    self->renewed_real_us = clock_now_us();
    self->feeds.news = self->has_event = self->over = false;
    self->added = self->seq = 0;
    log_recording_close(&self->recording);
    account_close(&self->account);
    memset(&self->account, 0, sizeof self->account);
    const struct facts *facts = log_reader_facts(self->reader);
    if (facts == NULL) return ERR_NO_MEMORY;
    enum err err = ERR_TRACE;
    if (facts->log_count > 0) err = account_open(&self->account, facts, &self->options, &self->why);
    if (err == ERR_NO_MEMORY) return err;
    self->waits = err != ERR_NONE;
    if (self->waits) wait_for_election(self, facts);
    else self->shown = self->account;
    add_silent(self, facts);
    set_clock(self, waited);
    find_ends(self);
    if (log_recording_open_live(&self->recording, &self->shown) != ERR_NONE) return ERR_NO_MEMORY;
    text_copy(self->recording.header.program, sizeof self->recording.header.program,
              program_version);
    return ERR_NONE;
}

bool follow_renew(struct engine *engine, struct trace_header *header) {
    struct follow *self = engine->follow;
    if (engine->err != ERR_NONE || engine->stopped) return false;
    engine->err = feeds_read(&self->feeds, &engine->info);
    engine->behind = self->feeds.behind;
    if (engine->err != ERR_NONE || !self->feeds.news || clock_now_us() < self->due_real_us)
        return false;
    engine->err = make_recording(self);
    if (engine->err == ERR_NONE) *header = self->recording.header;
    return engine->err == ERR_NONE;
}

/* ---- its events ------------------------------------------------------------------------- */

/* The first member whose feeds have ended before then, and of whom that is still to be told. */
static uint8_t next_end(const struct follow *self, int64_t before_us) {
    uint8_t first = NODE_NONE;
    for (uint8_t i = 0; i < self->shown.members; i++) {
        if (self->member[i].told || self->member[i].ends_us >= before_us) continue;
        before_us = self->member[i].ends_us;
        first = i;
    }
    return first;
}

static void tell_end(struct follow *self, uint8_t member, struct event *out) {
    memset(out, 0, sizeof *out);
    out->kind = EVENT_LOG;
    out->t_us = out->earliest_us = out->latest_us =
        self->member[member].ends_us - self->recording.header.logs.began_us;
    out->seq = self->seq + 1;
    out->node = member;
    out->leader = out->from = out->to = NODE_NONE;
    out->term = out->highest = TERM_NONE;
    out->logged.what = LOGGED_LOG_ENDS;
    out->logged.stands = (uint8_t)self->member[member].stands;
    self->member[member].told = true;
    self->added++;
}

/* A log that stops because its command has ended is no sign of death, nor of life. */
static void doubt(struct follow *self, struct event *event) {
    if (event->kind != EVENT_LOG || event->node >= self->shown.members) return;
    struct logged *logged = &event->logged;
    const int64_t at_us = event->latest_us + self->recording.header.logs.began_us;
    const bool last = self->member[event->node].ends_us != TIME_NEVER &&
                      at_us >= self->shown.member[event->node].logs.to_us;
    const bool down = logged->stands == MEMBER_DEAD || logged->stands == MEMBER_FROZEN;
    const bool sure = logged->stands == MEMBER_STOPPED || logged->stands == MEMBER_HEARSAY;
    if (last && (logged->what == LOGGED_DIES || logged->what == LOGGED_FREEZES))
        logged->what = LOGGED_VANISHES;
    if ((last && down) || (self->member[event->node].told && !sure))
        logged->stands = MEMBER_UNKNOWN;
    self->member[event->node].stands = logged->stands;
}

/* After the last one, whoever takes them has had all the work with this recording. */
static void rest(struct follow *self) {
    const int64_t real_us = clock_now_us(),
                  rest_us = REST_PARTS * (real_us - self->renewed_real_us);
    self->due_real_us = real_us + (rest_us > RENEW_US ? rest_us : RENEW_US);
    if (self->shown.facts->lines == 0)
        self->due_real_us = real_us; /* the first are shown at once */
    self->over = true;
}

enum engine_answer follow_next(struct engine *engine, struct event *out) {
    struct follow *self = engine->follow;
    if (engine->err != ERR_NONE) return ENGINE_FAILED;
    if (engine->stopped) return ENGINE_END;
    if (!self->has_event && !self->over) {
        self->has_event = log_recording_next(&self->recording, &self->event);
        if (!self->has_event) rest(self);
    }
    const int64_t began_us = self->recording.header.logs.began_us;
    const uint8_t ended =
        next_end(self, self->has_event ? began_us + self->event.t_us : TIME_NEVER);
    if (ended == NODE_NONE && !self->has_event) return ENGINE_IDLE;
    if (ended != NODE_NONE) {
        tell_end(self, ended, out);
    } else {
        *out = self->event;
        self->has_event = false;
        out->seq += self->added;
        if (out->kind == EVENT_VIOLATION) out->line += (uint32_t)self->added;
    }
    self->seq = out->seq;
    doubt(self, out);
    return ENGINE_EVENT;
}

/* ---- what people are told --------------------------------------------------------------- */

static void say_waiting(const struct follow *self, struct text *out) {
    const uint64_t lines = self->shown.facts->lines;
    const bool chosen = self->options.system != NULL || self->options.group != NULL;
    if (chosen && self->shown.facts->log_count > 0) {
        text_addf(out, "waiting: %s", self->why.text);
        return;
    }
    text_addf(out, "waiting for a line about an election; %s so far",
              lines > 0 ? short_count(lines).at : "none");
    if (lines > 0) text_add(out, lines > 1 ? " others" : " other");
}

/* The selected member's end first. */
bool follow_say(const struct follow *self, uint8_t selected, struct text *out) {
    const struct feed *said = NULL;
    int ended = 0;
    for (const struct feed *feed = self->feeds.feed; feed < self->feeds.feed + self->feeds.count;
         feed++) {
        if (!feed->ended) continue;
        if (ended++ == 0 || find_member(&self->shown, feed->name) == selected) said = feed;
    }
    if (ended > 1) text_addf(out, "%d have ended; ", ended);
    if (said != NULL) feed_say_end(said, out);
    else if (self->waits) say_waiting(self, out);
    return said != NULL || self->waits;
}

/* ---- opening and closing ---------------------------------------------------------------- */

void follow_close(struct follow *self) {
    feeds_close(&self->feeds);
    log_recording_close(&self->recording);
    account_close(&self->account);
    log_reader_close(self->reader);
    free(self);
}

enum err follow_open(struct engine *engine, const struct options *line,
                     struct trace_header *header) {
    struct follow *self = engine->follow = calloc(1, sizeof *self);
    struct err_info *info = &engine->info;
    if (self == NULL) return ERR_NO_MEMORY;
    self->options = recording_options(line);
    self->waits = true;
    enum err err = logs_read(&self->reader, options_text(line, "rules"), NULL, 0, info);
    if (err == ERR_NONE)
        err = feeds_open(&self->feeds, self->reader, line->operands, line->operand_count, info);
    if (err == ERR_NONE) err = make_recording(self);
    *header = self->recording.header;
    return err;
}
