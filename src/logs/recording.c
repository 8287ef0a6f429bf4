/* Each item of the schedule becomes an event, with how its member stands after it. */

#include <stdlib.h>
#include <string.h>

#include "logs/schedule.h"

/* What is known of a member at the item at hand. */
struct known {
    enum member_status role;   /* by its own lines */
    enum member_status reign;  /* by its reign; UNKNOWN: it has none */
    enum member_status absent; /* PAUSED, DEAD, FROZEN or SILENT; UNKNOWN: it is not */
    bool cut_off;
    bool runs_on; /* behind its reign: a later line of its own shows that */
    uint8_t follows;
    uint32_t term;
};

struct log_telling {
    struct event_sink sink; /* the monitor tells here */
    const struct account *account;
    int64_t began_us;
    struct schedule schedule;
    size_t next; /* item */
    struct known known[NODES_MAX];
    struct event ready[1 + VIOLATIONS_MAX]; /* [taken, ready_count) are still to be handed out */
    int ready_count, taken;
    struct monitor monitor;
};
_Static_assert(offsetof(struct log_telling, sink) == 0, "put() finds it from its sink");

/* ---- how a member stands --------------------------------------------------------------------- */

static enum member_status standing_of(const struct known *known) {
    if (known->reign == MEMBER_LEADER || known->reign == MEMBER_HEARSAY) return known->reign;
    if (known->role == MEMBER_STOPPED) return known->role;
    if (known->absent == MEMBER_SILENT && known->reign == MEMBER_POWERLESS && known->runs_on)
        return known->reign;
    if (known->absent != MEMBER_UNKNOWN) return known->absent;
    return known->reign != MEMBER_UNKNOWN ? known->reign : known->role;
}

static uint32_t term_of(uint32_t term) {
    return term < TERM_NAMED ? term : TERM_NONE;
}

/* A member's own line.  That it leads is left to the reigns. */
static void take_line(struct known *known, const struct entry *entry) {
    const uint32_t means = entry->means, stands = MEANS(CANDIDATE) | MEANS(PROBES);
    const uint32_t yields = MEANS(DOWN) | MEANS(RESIGNS) | MEANS(FOLLOWER) | MEANS(FOLLOWS);
    if (known->role == MEMBER_WATCHER || entry->watcher) return;
    known->absent = MEMBER_UNKNOWN;
    if ((means & (stands | MEANS(LOST) | MEANS(START) | MEANS(STOP))) != 0)
        known->follows = NODE_NONE;
    if ((means & (MEANS(START) | MEANS(STOP))) != 0) {
        known->role = (means & MEANS(START)) != 0 ? MEMBER_STARTED : MEMBER_STOPPED;
        known->cut_off = false;
    }
    if ((means & (stands | yields)) == 0) return;
    if (known->role == MEMBER_STOPPED && (means & MEANS(FOLLOWS)) == 0) return; /* its last words */
    known->role = (means & stands) != 0 ? MEMBER_CANDIDATE : MEMBER_FOLLOWER;
    if (entry->term != FACT_NO_TERM && (means & MEANS(PROBES)) == 0) {
        if (term_of(entry->term) != known->term) known->follows = NODE_NONE;
        known->term = term_of(entry->term);
    }
    if ((means & MEANS(FOLLOWS)) == 0 || entry->who == NODE_NONE) return;
    known->follows = entry->who;
    known->cut_off = false;
}

/* False: it is known already. */
static bool take_absence(struct known *known, enum logged_kind what) {
    const enum member_status absent = what == LOGGED_DIES      ? MEMBER_DEAD
                                      : what == LOGGED_FREEZES ? MEMBER_FROZEN
                                      : what == LOGGED_PAUSES  ? MEMBER_PAUSED
                                      : what == LOGGED_SILENT  ? MEMBER_SILENT
                                                               : MEMBER_UNKNOWN;
    const bool cut_off = what == LOGGED_CUT_OFF;
    const bool news =
        cut_off ? !known->cut_off && known->absent == MEMBER_UNKNOWN : absent != known->absent;
    known->cut_off |= cut_off;
    if (absent != MEMBER_UNKNOWN) known->absent = absent;
    if (absent == MEMBER_DEAD) known->role = MEMBER_UNKNOWN;
    return news && known->role != MEMBER_STOPPED;
}

static void take_reign(struct known *known, const struct item *item) {
    const enum member_status leads = item->reign->hearsay ? MEMBER_HEARSAY : MEMBER_LEADER;
    switch ((int)item->kind) {
    case ITEM_FROM:
        *known = (struct known){ .reign = item->goes_on ? MEMBER_ELECTED : leads,
                                 .follows = NODE_NONE,
                                 .term = term_of(item->reign->term) };
        return;
    case ITEM_READY: known->reign = leads; return;
    case ITEM_UNTIL:
        known->reign = item->goes_on ? MEMBER_POWERLESS : MEMBER_UNKNOWN;
        known->runs_on = item->reign->quit != NULL;
        if (item->what == LOGGED_STOPS) known->role = MEMBER_STOPPED;
        (void)take_absence(known, item->what);
        return;
    default: known->reign = MEMBER_UNKNOWN; return;
    }
}

/* False: the item tells nothing new. */
static bool take_item(struct known *known, const struct item *item) {
    const struct known before = *known;
    if (item->is_line) take_line(known, item->entry);
    if (item->reign != NULL) take_reign(known, item);
    switch ((int)item->kind) {
    case ITEM_ABSENT: return take_absence(known, item->what);
    case ITEM_BACK:
        known->absent = MEMBER_UNKNOWN;
        known->cut_off = false;
        return before.cut_off || (before.absent != MEMBER_UNKNOWN && before.absent != MEMBER_DEAD);
    case ITEM_UNKNOWN:
        if (known->role == MEMBER_STOPPED || standing_of(known) != known->role) return false;
        known->role = MEMBER_UNKNOWN;
        known->follows = NODE_NONE;
        return before.role != MEMBER_UNKNOWN;
    default: return true;
    }
}

/* ---- events ---------------------------------------------------------------------------------- */

/* Whole if it fits; else without its folders, unless these tell whose log it is. */
static void copy_path(char *out, size_t bytes, const struct log *log) {
    const char *path = log->path, *slash = strrchr(path, '/');
    if (strlen(path) >= bytes && slash != NULL && text_starts(slash + 1, log->stem))
        path = slash + 1;
    if (strlen(path) >= bytes) path += strlen(path) - (bytes - 1);
    text_copy(out, bytes, path);
}

/* The line that it comes from. */
static void put_source(const struct entry *entry, struct event *out) {
    const struct fact *fact = entry->fact;
    const int64_t shift_us = entry->at.from_us - fact->at.to_us;
    text_copy(out->logged.text, sizeof out->logged.text, fact->text);
    copy_path(out->logged.file, sizeof out->logged.file, entry->log);
    out->line = fact->line_no < UINT32_MAX ? (uint32_t)fact->line_no : UINT32_MAX;
    out->logged.shifted = shift_us > 0 || entry->at.to_us < fact->at.from_us;
}

/* One log under two names: another member has the same line, with the same stamp. */
static bool is_copy(const struct account *account, const struct entry *entry) {
    enum { NEAR = 1000 }; /* entries */
    const struct fact *fact = entry->fact;
    for (const struct entry *other = entry; other > account->entries && entry - other < NEAR;) {
        other--;
        if (other->member != entry->member && other->fact->at.from_us == fact->at.from_us &&
            text_equal(other->fact->text, fact->text))
            return true;
    }
    return false;
}

/* Somebody has waited in vain, and the item is where that began. */
static bool is_timed_out(const struct item *item) {
    const uint32_t waited =
        MEANS(MISSED) | MEANS(LOST) | MEANS(DOWN) | MEANS(CANDIDATE) | MEANS(PROBES);
    const uint32_t means = item->entry->means;
    const bool ends =
        item->kind == ITEM_UNTIL || item->kind == ITEM_ABSENT || item->kind == ITEM_GAP;
    return ends && item->inferred && item->entry->at.from_us > item->t_us &&
           (means & waited) != 0 && (means & (MEANS(GONE) | MEANS(HANDED))) == 0;
}

/* What the line says beside that. */
static void put_line(const struct account *account, const struct item *item, struct event *out) {
    const struct entry *entry = item->entry;
    const struct log_rule *rule = entry->fact->rule;
    out->term = term_of(entry->term);
    out->logged.watcher = entry->watcher && !account->member[entry->member].only_watches;
    out->logged.own_term = (rule->means & MEANS(LEADER)) != 0 && !entry->watcher &&
                           term_of(entry->fact->term) != TERM_NONE && !is_copy(account, entry);
    if (rule->receives[0] != '\0') {
        out->logged.caused = entry->cause != NULL;
        out->from = entry->cause != NULL ? entry->cause->member : entry->who;
        if (item->what == LOGGED_RECEIVES) out->leader = out->from;
    }
    const char *word = item->what == LOGGED_WARNS  ? rule->words
                       : rule->receives[0] != '\0' ? rule->receives
                                                   : rule->sends;
    if (strlen(word) < sizeof out->word) text_copy(out->word, sizeof out->word, word);
}

static void make_event(const struct log_telling *self, const struct item *item, struct event *out) {
    memset(out, 0, sizeof *out);
    out->kind = EVENT_LOG;
    out->t_us = item->t_us - self->began_us;
    out->earliest_us = item->at.from_us - self->began_us;
    out->latest_us = item->at.to_us - self->began_us;
    out->least_us = item->length.least_us > 0 ? item->length.least_us : 0;
    out->most_us = item->length.most_us > 0 ? item->length.most_us : 0;
    out->node = item->member;
    out->leader = item->other;
    out->from = out->to = NODE_NONE;
    out->term = out->highest = TERM_NONE;
    out->logged.what = (uint8_t)item->what;
    out->logged.inferred = item->inferred;
    out->logged.assumed = item->length.assumed;
    if (item->entry != NULL) put_source(item->entry, out);
    if (item->entry != NULL && is_timed_out(item))
        out->count = (uint32_t)((span_middle(item->entry->at) - item->t_us) / US_PER_MS);
    if (item->entry != NULL && item->is_line) put_line(self->account, item, out);
    if (item->kind == ITEM_FROM && !out->logged.own_term) out->term = term_of(item->reign->term);
    if (item->member == NODE_NONE) return;
    const struct known *known = &self->known[item->member];
    out->logged.stands = (uint8_t)standing_of(known);
    out->logged.cut_off = known->cut_off;
    out->to = known->follows;
    out->highest = known->term;
}

static void put(struct event_sink *sink, const struct event *event) {
    struct log_telling *self = (struct log_telling *)sink;
    self->ready[self->ready_count++] = *event;
}

bool log_recording_next(struct log_recording *self, struct event *out) {
    struct log_telling *telling = self->telling;
    while (telling->taken == telling->ready_count) {
        if (telling->next == telling->schedule.count) return false;
        const struct item *item = &telling->schedule.items[telling->next++];
        if (item->member != NODE_NONE && !take_item(&telling->known[item->member], item)) continue;
        make_event(telling, item, out);
        telling->taken = telling->ready_count = 0;
        monitor_event(&telling->monitor, out);
        self->verdict = telling->monitor.verdict;
    }
    *out = telling->ready[telling->taken++];
    return true;
}

/* ---- from the beginning to the end ----------------------------------------------------------- */

static void make_header(const struct log_telling *telling, struct trace_header *out) {
    const struct account *account = telling->account;
    const int64_t incident_us = telling->schedule.incident_us;
    struct logs_header *logs = &out->logs;
    header_of_logs(out, account->members);
    text_copy(logs->system, sizeof logs->system, account->system->title);
    text_copy(logs->term, sizeof logs->term, account->system->term);
    for (uint8_t i = 0; i < account->members; i++) {
        struct text name = text_in(logs->name[i], sizeof logs->name[i]);
        text_addf(&name, "%s", account->member[i].name);
        logs->ahead_us[i] = account->member[i].ahead_us;
        const int64_t within_us = member_within_us(&account->member[i]);
        logs->within_us[i] = within_us < TIME_NEVER / 4 ? within_us : TIME_NEVER;
        if (!account->member[i].has_log) logs->unlogged = set_with(logs->unlogged, i);
    }
    logs->clock = account->reference;
    logs->majority = account->system->leading == LEADS_BY_MAJORITY;
    logs->zoned = account->zoned;
    logs->dated = account->dated;
    logs->zone_us = account->zoned ? account->zone_s * US_PER_S : 0;
    logs->began_us = telling->began_us;
    logs->last_us = account->logs.to_us - telling->began_us;
    logs->incident_us = incident_us == TIME_NEVER         ? TIME_NEVER
                        : incident_us > telling->began_us ? incident_us - telling->began_us
                                                          : 0;
}

static enum err open_telling(struct log_recording *self, const struct account *account, bool live) {
    memset(self, 0, sizeof *self);
    struct log_telling *telling = calloc(1, sizeof *telling);
    if (telling == NULL || !schedule_make(&telling->schedule, account, live)) {
        free(telling);
        return ERR_NO_MEMORY;
    }
    self->telling = telling;
    telling->sink.put = put;
    telling->account = account;
    telling->began_us = telling->schedule.began_us;
    for (uint8_t i = 0; i < account->members; i++) {
        const bool watches = account->member[i].only_watches;
        telling->known[i] = (struct known){ .role = watches ? MEMBER_WATCHER : MEMBER_UNKNOWN,
                                            .follows = NODE_NONE,
                                            .term = TERM_NONE };
    }
    make_header(telling, &self->header);
    monitor_init(&telling->monitor, &self->header, &telling->sink);
    return ERR_NONE;
}

enum err log_recording_open(struct log_recording *self, const struct account *account) {
    return open_telling(self, account, false);
}

enum err log_recording_open_live(struct log_recording *self, const struct account *account) {
    return open_telling(self, account, true);
}

void log_recording_close(struct log_recording *self) {
    if (self->telling != NULL) free(self->telling->schedule.items);
    free(self->telling);
    self->telling = NULL;
}
