/* From facts to an account: which system, which election, and the order of the steps. */
#include <stdlib.h>
#include <string.h>

#include "logs/inquiry.h"

static const struct {
    const char *name;
    bool inferred;
} endings[] = {
#define X(symbol, name, inferred) [ENDING_##symbol] = { name, inferred },
    ENDINGS(X)
#undef X
};

const char *ending_name(enum ending ending) {
    return endings[ending].name;
}

bool ending_is_inferred(enum ending ending) {
    return endings[ending].inferred;
}

/* ---- for all steps --------------------------------------------------------------------------- */

void *inquiry_add(struct inquiry *self, void *list, size_t *count, size_t bytes) {
    char *items;
    memcpy(&items, list, sizeof items);
    if ((*count & (*count - 1)) == 0) { /* its room is the next power of two */
        items = realloc(items, (*count > 0 ? 2 * *count : 1) * bytes);
        self->no_memory |= items == NULL;
        if (items == NULL) return NULL;
        memcpy(list, &items, sizeof items);
    }
    return memset(items + (*count)++ * bytes, 0, bytes);
}

const struct entry *entries_from(const struct account *self, int64_t t_us) {
    size_t low = 0, high = self->entry_count;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (self->entries[middle].at.from_us < t_us) low = middle + 1;
        else high = middle;
    }
    return self->entries + low;
}

size_t member_span_after(const struct member *self, int64_t t_us) {
    size_t low = 0, high = self->wrote_count;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (self->wrote[middle].to_us <= t_us) low = middle + 1;
        else high = middle;
    }
    return low;
}

int64_t member_next_us(const struct member *self, int64_t t_us) {
    const size_t at = member_span_after(self, t_us);
    return at < self->wrote_count ? later(self->wrote[at].from_us, t_us) : TIME_NEVER;
}

int64_t member_last_us(const struct member *self, int64_t t_us) {
    const size_t at = member_span_after(self, t_us);
    if (at < self->wrote_count && self->wrote[at].from_us < t_us) return t_us;
    return at > 0 ? self->wrote[at - 1].to_us : TIME_PAST;
}

/* ---- which system ---------------------------------------------------------------------------- */

enum { SYSTEMS_MAX = 64 };

struct tally {
    const struct log_system *system;
    const struct log *log; /* the last that names a leader */
    uint64_t logs, lines;
};

static bool tells_more(const struct tally *a, const struct tally *b) {
    return a->logs != b->logs ? a->logs > b->logs : a->lines > b->lines;
}

static int count_systems(const struct facts *facts, struct tally tally[SYSTEMS_MAX]) {
    const uint32_t leading = MEANS(LEADER) | MEANS(LEADS) | MEANS(DOWN) | MEANS_WHO_LEADS;
    int count = 0;
    for (const struct log *log = facts->logs; log < facts->logs + facts->log_count; log++) {
        for (const struct fact *fact = log->facts;
             fact != NULL && fact < log->facts + log->fact_count; fact++) {
            if ((fact->rule->means & MEANS_ROLE) == 0 && (fact->rule->means & MEANS_WHO_LEADS) == 0)
                continue;
            int i = 0;
            while (i < count && tally[i].system != fact->rule->system) i++;
            if (i == SYSTEMS_MAX) continue;
            if (i == count) tally[count++] = (struct tally){ .system = fact->rule->system };
            tally[i].lines += fact->times;
            if ((fact->rule->means & leading) == 0 || tally[i].log == log) continue;
            tally[i].log = log;
            tally[i].logs++;
        }
    }
    return count;
}

/* That whose leaders most logs speak of. */
static enum err choose_system(struct account *self, const char *wanted, struct err_info *info) {
    struct tally tally[SYSTEMS_MAX];
    const int count = count_systems(self->facts, tally);
    const struct tally *best = NULL, *also = NULL;
    for (int i = 0; i < count; i++) {
        if (wanted != NULL && strcmp(wanted, tally[i].system->name) != 0) continue;
        if (best == NULL || tells_more(&tally[i], best)) best = &tally[i];
    }
    for (int i = 0; i < count; i++) {
        if (&tally[i] != best && (also == NULL || tells_more(&tally[i], also))) also = &tally[i];
    }
    if (best == NULL && also != NULL)
        return err_say(info, ERR_TRACE,
                       "no line is about an election of `%.40s`, but some are of %s", wanted,
                       also->system->name);
    if (best == NULL)
        return err_say(info, ERR_TRACE,
                       "no line (of %lu) is about an election of a known system; for rules of "
                       "your own see ringleader help logs",
                       (unsigned long)self->facts->lines);
    self->system = best->system;
    self->also = also != NULL && also->logs > 0 ? also->system : NULL;
    return ERR_NONE;
}

static void make_entries(struct inquiry *self) {
    struct account *account = self->account;
    for (size_t i = 0; i < account->facts->log_count; i++) {
        const struct log *log = &account->facts->logs[i];
        self->parts[i] = (struct part){ .member = NODE_NONE, .first = account->entry_count };
        for (const struct fact *fact = log->facts;
             fact != NULL && fact < log->facts + log->fact_count; fact++) {
            if (fact->rule->system != account->system) continue;
            struct entry *entry =
                inquiry_add(self, &account->entries, &account->entry_count, sizeof *entry);
            if (entry == NULL) return;
            *entry = (struct entry){ .at = fact->at,
                                     .last_us = fact->last_us,
                                     .fact = fact,
                                     .log = log,
                                     .means = fact->rule->means,
                                     .term = fact->term,
                                     .member = NODE_NONE,
                                     .who = NODE_NONE };
            self->parts[i].count++;
        }
    }
}

static enum err refuse_foreign(const struct account *self, struct err_info *info) {
    for (const struct entry *e = self->entries; e < entries_end(self); e++) {
        if (!entry_means(e, MEANS(FOREIGN))) continue;
        const char *what = e->fact->rule->words;
        return err_say(info, ERR_TRACE,
                       "%.80s:%lu is of %s, which the rules for %s would misread; for rules of "
                       "your own see ringleader help logs",
                       e->log->path, (unsigned long)e->fact->line_no,
                       what[0] != '\0' ? what : "another system", self->system->title);
    }
    return ERR_NONE;
}

/* ---- which election -------------------------------------------------------------------------- */

struct group {
    const char *name;
    uint64_t score;
};

/* That with the most changes of its leader, unless it is a minor one. */
static uint64_t group_score(const struct account *self, const struct entry *entry, bool first) {
    const char *minor = self->system->minor;
    const bool major = minor[0] == '\0' || strstr(entry->fact->group, minor) == NULL;
    const uint64_t change = entry_means(entry, MEANS(LEADER) | MEANS(NAMES) | MEANS(FOLLOWS));
    return change + (first && major ? UINT32_MAX : 0);
}

static enum err choose_group(struct inquiry *self, const char *wanted, struct err_info *info) {
    enum { NAMED = sizeof self->account->groups / sizeof self->account->groups[0] };
    struct account *account = self->account;
    struct group *groups = NULL;
    const struct group *best = NULL;
    size_t count = 0;
    for (const struct entry *entry = account->entries; entry < entries_end(account); entry++) {
        if (entry->fact->group[0] == '\0') continue;
        size_t i = 0;
        while (i < count && groups[i].name != entry->fact->group) i++;
        const bool first = i == count;
        if (first && inquiry_add(self, &groups, &count, sizeof *groups) == NULL) break;
        groups[i].name = entry->fact->group;
        groups[i].score += group_score(account, entry, first);
    }
    for (size_t i = 0; i < count; i++) {
        if (wanted != NULL && strstr(groups[i].name, wanted) == NULL) continue;
        if (wanted != NULL) groups[i].score = UINT32_MAX - strlen(groups[i].name); /* the nearest */
        if (best == NULL || groups[i].score > best->score) best = &groups[i];
    }
    for (size_t i = 0; i < count; i++) {
        if (&groups[i] == best) continue;
        if (account->group_count < NAMED) account->groups[account->group_count] = groups[i].name;
        account->group_count++;
    }
    if (best != NULL && count > 1) account->group = best->name;
    free(groups);
    if (wanted == NULL || best != NULL) return ERR_NONE;
    if (count == 0)
        return err_say(info, ERR_TRACE, "--group: these logs tell of one election only");
    return err_say(info, ERR_TRACE, "--group: no election has `%.40s` in its name; one is %.100s",
                   wanted, account->groups[0]);
}

/* ---- one list -------------------------------------------------------------------------------- */

/* Lines of one log stay in their order. */
static int by_time(const void *left, const void *right) {
    const struct entry *a = *(const struct entry *const *)left;
    const struct entry *b = *(const struct entry *const *)right;
    if (a->at.from_us != b->at.from_us) return a->at.from_us < b->at.from_us ? -1 : 1;
    return a < b ? -1 : a > b;
}

static bool is_wanted(const struct account *self, const struct entry *entry) {
    const char *group = entry->fact->group;
    return entry->member != NODE_NONE &&
           (self->group[0] == '\0' || group[0] == '\0' || group == self->group);
}

static void sort_entries(struct inquiry *self) {
    struct account *account = self->account;
    const size_t all = account->entry_count;
    const struct entry **order = malloc(all * sizeof(const struct entry *));
    const struct entry **moved = calloc(all, sizeof(const struct entry *));
    struct entry *sorted = malloc(all * sizeof *sorted);
    size_t count = 0;
    if (order != NULL && moved != NULL && sorted != NULL) {
        for (size_t i = 0; i < all; i++) {
            if (is_wanted(account, &account->entries[i])) order[count++] = &account->entries[i];
        }
        qsort(order, count, sizeof(const struct entry *), by_time);
        for (size_t i = 0; i < count; i++) moved[order[i] - account->entries] = &sorted[i];
        for (size_t i = 0; i < count; i++) {
            sorted[i] = *order[i];
            if (order[i]->cause != NULL)
                sorted[i].cause = moved[order[i]->cause - account->entries];
        }
    } else {
        self->no_memory = true;
    }
    free(order);
    free(moved);
    free(account->entries);
    account->entries = sorted;
    account->entry_count = count;
}

/* ---- the time-out ---------------------------------------------------------------------------- */

static void find_logged_timeout(struct account *self) {
    int64_t timeout_us = 0, times = 1;
    for (const struct entry *entry = self->entries; entry < entries_end(self); entry++) {
        const struct fact *fact = entry->fact;
        const int64_t permille = fact->rule->delay.given ? fact->rule->delay.most.permille : 1000;
        if (entry_means(entry, MEANS(TIMES)) && fact->count > 0) times = earlier(fact->count, 1000);
        if (entry_means(entry, MEANS(TIMEOUT)) && fact->long_us > 0)
            timeout_us = earlier(fact->long_us, 3600 * US_PER_S) * permille / 1000;
    }
    if (timeout_us <= 0) return;
    self->timeout = (struct span){ timeout_us * times, timeout_us * times };
    self->timeout_from = TIMEOUT_LOGGED;
}

/* A watcher that turns to a new leader begins to count anew: if the old one is still silent, it
 * says so exactly one time-out later. */
static void find_watchers_timeout(struct account *self) {
    enum { TICK_US = 150000 };
    const struct entry *turned[NODES_MAX] = { NULL };
    uint8_t old[NODES_MAX] = { 0 };
    int64_t least_us = TIME_NEVER;
    for (const struct entry *entry = self->entries; entry < entries_end(self); entry++) {
        const struct entry **last = &turned[entry->member];
        if (!entry->watcher) continue;
        if (entry_means(entry, MEANS(NAMES))) {
            old[entry->member] =
                *last != NULL && (*last)->who != entry->who ? (*last)->who : NODE_NONE;
            *last = entry;
        } else if (*last != NULL && entry->who == old[entry->member] && entry->who != NODE_NONE) {
            if (entry_means(entry, MEANS(MISSED)))
                least_us = earlier(least_us, entry->at.to_us - (*last)->at.from_us);
            old[entry->member] = NODE_NONE;
        }
    }
    if (least_us < 2 * TICK_US || least_us > 2 * self->timeout.to_us) return;
    self->timeout = (struct span){ least_us - TICK_US, least_us };
    self->timeout_from = TIMEOUT_MEASURED;
}

/* Silences of a known length tell the time-out, and that tells the length of the others. */
static void find_reigns(struct inquiry *self, int64_t given_us) {
    struct account *account = self->account;
    const struct log_system *system = account->system;
    account->timeout = (struct span){ system->timeout_least_us, system->timeout_most_us };
    if (system->leading == LEADS_WATCHED) find_watchers_timeout(account);
    find_logged_timeout(account);
    if (given_us > 0) {
        account->timeout = (struct span){ given_us, given_us };
        account->timeout_from = TIMEOUT_GIVEN;
    }
    self->measured = account->timeout;
    claims_find(self);
    reigns_find(self);
    if (account->timeout_from != TIMEOUT_ASSUMED || self->no_memory) return;
    if (self->measured.from_us > self->measured.to_us) return;
    if (memcmp(&self->measured, &account->timeout, sizeof self->measured) == 0) return;
    account->timeout = self->measured;
    account->timeout_from = TIMEOUT_MEASURED;
    account->reign_count = account->absence_count = 0;
    reigns_find(self);
}

/* ---- the whole ------------------------------------------------------------------------------- */

/* Lists are walked by pointers, so that an empty one has to be somewhere, too. */
static bool begin_lists(struct account *self) {
    self->reigns = malloc(sizeof *self->reigns);
    self->gaps = malloc(sizeof *self->gaps);
    self->overlaps = malloc(sizeof *self->overlaps);
    self->absences = malloc(sizeof *self->absences);
    return self->reigns != NULL && self->gaps != NULL && self->overlaps != NULL &&
           self->absences != NULL;
}

enum err account_open(struct account *self, const struct facts *facts,
                      const struct account_options *options, struct err_info *info) {
    *self = (struct account){ .facts = facts, .group = "", .groups = { "", "", "", "" } };
    struct inquiry inquiry = { .account = self };
    enum err err = choose_system(self, options->system, info);
    if (err != ERR_NONE) return err;
    inquiry.parts = calloc(facts->log_count, sizeof *inquiry.parts);
    inquiry.no_memory = inquiry.parts == NULL || !begin_lists(self);
    if (!inquiry.no_memory) make_entries(&inquiry);
    if (!inquiry.no_memory) err = refuse_foreign(self, info);
    if (err == ERR_NONE && !inquiry.no_memory) err = choose_group(&inquiry, options->group, info);
    if (err == ERR_NONE && !inquiry.no_memory) err = members_find(&inquiry, info);
    if (err == ERR_NONE && !inquiry.no_memory) clocks_align(&inquiry);
    if (err == ERR_NONE && !inquiry.no_memory) sort_entries(&inquiry);
    if (err == ERR_NONE && !inquiry.no_memory) find_reigns(&inquiry, options->timeout_us);
    if (err == ERR_NONE && !inquiry.no_memory) gaps_find(&inquiry);
    free(inquiry.parts);
    for (int i = 0; i < NODES_MAX; i++) free(inquiry.lines[i].wrote);
    free(inquiry.pairs);
    free(inquiry.eras);
    free(inquiry.claims);
    return inquiry.no_memory ? err_say(info, ERR_NO_MEMORY, "out of memory") : err;
}

void account_close(struct account *self) {
    for (int i = 0; i < NODES_MAX; i++) free(self->member[i].wrote);
    free(self->entries);
    free(self->reigns);
    free(self->gaps);
    free(self->overlaps);
    free(self->absences);
    memset(self, 0, sizeof *self);
}

/* While a cluster is set up, one may lead for a moment and give up again.  Nothing is wrong. */
static bool is_of_setting_up(const struct account *self, const struct reign *reign) {
    enum { MOMENT_US = 2000000, SETTING_UP_US = 10000000 };
    const struct entry *e = entries_from(self, reign->from.from_us - SETTING_UP_US);
    bool started = false;
    if (e != self->entries || reign->until.to_us - reign->from.from_us > MOMENT_US) return false;
    for (; e < reign->began; e++) started |= entry_means(e, MEANS(START));
    return started && (reign->ending == ENDING_GAVE_WAY || reign->ending == ENDING_RESIGNED);
}

int64_t account_incident_us(const struct account *self) {
    int64_t t_us = TIME_NEVER;
    for (size_t i = 0; i < self->reign_count; i++) {
        const struct reign *reign = &self->reigns[i];
        if (reign->began != NULL && is_of_setting_up(self, reign)) continue;
        if (reign->deserted.to_us != 0) t_us = earlier(t_us, span_middle(reign->deserted));
        if (reign->ending != ENDING_NONE) t_us = earlier(t_us, span_middle(reign->until));
    }
    return t_us;
}

bool account_assumes_clocks(const struct account *self) {
    bool assumes = false;
    for (size_t i = 1; i < self->reign_count; i++) { /* for who came after whom */
        const struct member *a = &self->member[self->reigns[i - 1].member],
                            *b = &self->member[self->reigns[i].member];
        assumes |= a != b && a->has_log && b->has_log &&
                   later(member_within_us(a), member_within_us(b)) == TIME_NEVER;
    }
    for (size_t i = 0; i < self->gap_count; i++) assumes |= self->gaps[i].length.assumed;
    for (size_t i = 0; i < self->overlap_count; i++) assumes |= self->overlaps[i].length.assumed;
    return assumes;
}

uint64_t account_lines(const struct account *self) {
    uint64_t lines = 0;
    for (const struct entry *e = self->entries; e < entries_end(self); e++) {
        const bool message = e->fact->rule->sends[0] != '\0' || e->fact->rule->receives[0] != '\0';
        if (message || entry_means(e, ~(MEANS_NOTHING | MEANS(WATCHER)))) lines += e->fact->times;
    }
    return lines;
}

int64_t member_within_us(const struct member *self) {
    if (self->ahead.from_us == TIME_PAST || self->ahead.to_us == TIME_NEVER) return TIME_NEVER;
    return later(self->ahead_us - self->ahead.from_us, self->ahead.to_us - self->ahead_us);
}
