#include "logs/schedule.h"

#include <stdlib.h>

/* The moments of a reign, in this order; TIME_NEVER: not in these logs. */
struct moments {
    int64_t from_us, ready_us, until_us, said_us;
};

struct making {
    const struct account *account;
    struct schedule *out;
    struct moments *moments; /* of each reign */
    int64_t *line_us;        /* the moment of each entry */
    struct item **told;      /* of each entry: the item of a reign that has it; NULL */
};

static int64_t within(int64_t t_us, int64_t least_us, int64_t most_us) {
    return t_us < least_us ? least_us : t_us > most_us ? most_us : t_us;
}

static struct span in_logs(const struct making *m, struct span span) {
    const struct span logs = { m->out->began_us, m->account->logs.to_us };
    return (struct span){ within(span.from_us, logs.from_us, logs.to_us),
                          within(span.to_us, logs.from_us, logs.to_us) };
}

static int64_t middle(const struct making *m, struct span span) {
    return span_middle(in_logs(m, span));
}

static struct item *add(struct making *m, enum item_kind kind, enum logged_kind what,
                        uint8_t member, struct span at) {
    struct item *item = &m->out->items[m->out->count];
    *item = (struct item){ .kind = kind,
                           .rank = kind,
                           .what = what,
                           .t_us = middle(m, at),
                           .at = in_logs(m, at),
                           .order = m->out->count++,
                           .member = member,
                           .other = NODE_NONE };
    return item;
}

static struct span instant(int64_t t_us) {
    return (struct span){ t_us, t_us };
}

/* ---- lines ----------------------------------------------------------------------------------- */

static size_t index_of(const struct making *m, const struct entry *entry) {
    return (size_t)(entry - m->account->entries);
}

/* True: it had to move. */
static bool put_behind(struct making *m, const struct entry *entry, const struct entry *earlier) {
    if (earlier == NULL) return false;
    int64_t *t_us = &m->line_us[index_of(m, entry)];
    const int64_t before_us = *t_us;
    *t_us = within(m->line_us[index_of(m, earlier)] + 1, *t_us, in_logs(m, entry->at).to_us);
    return *t_us != before_us;
}

/* Each in the middle of its span; but where stamps are coarse a line stays behind the one above it,
 * its cause, and the line of the leader that it follows. */
static void place_lines(struct making *m) {
    enum { ROUNDS = 8 };
    const struct account *account = m->account;
    for (size_t i = 0; i < account->entry_count; i++) {
        m->line_us[i] = middle(m, account->entries[i].at);
    }
    bool moved = true;
    for (int round = 0; round < ROUNDS && moved; round++) {
        const struct entry *above[NODES_MAX] = { NULL };
        size_t begun = 0; /* reigns */
        moved = false;
        for (size_t i = 0; i < account->entry_count; i++) {
            const struct entry *entry = &account->entries[i], *last = above[entry->member];
            while (begun < account->reign_count &&
                   account->reigns[begun].from.from_us <= entry->at.to_us)
                begun++;
            const struct reign *reign = begun > 0 ? &account->reigns[begun - 1] : NULL;
            if (last != NULL && last->log == entry->log && last->fact < entry->fact)
                moved |= put_behind(m, entry, last);
            if (reign != NULL && !reign->hearsay && (entry->means & MEANS(FOLLOWS)) != 0 &&
                entry->who == reign->member && entry->term == reign->term)
                moved |= put_behind(m, entry, reign->began);
            moved |= put_behind(m, entry, entry->cause);
            above[entry->member] = entry;
        }
    }
}

/* In a span that this line tells of: that of the line, if it lies in there. */
static int64_t moment_in(const struct making *m, struct span span, const struct entry *entry) {
    const int64_t t_us = entry != NULL ? m->line_us[index_of(m, entry)] : TIME_PAST;
    return t_us >= span.from_us && t_us <= span.to_us ? t_us : middle(m, span);
}

/* LOGGED_COUNT: it says nothing that a stage shows. */
static enum logged_kind happening_of(const struct entry *entry) {
    static const struct {
        uint32_t means;
        enum logged_kind what;
    } rows[] = {
        { MEANS(START), LOGGED_STARTS },
        { MEANS(STOP), LOGGED_STOPS },
        { MEANS(DOWN), LOGGED_GIVES_UP },
        { MEANS(RESIGNS), LOGGED_STEPS_DOWN },
        { MEANS(CANDIDATE), LOGGED_CANDIDATE },
        { MEANS(FOLLOWS), LOGGED_FOLLOWS },
        { MEANS(LEADER) | MEANS(LEADS) | MEANS(READY), LOGGED_CLAIMS },
        { MEANS(PROBES), LOGGED_PROBES },
        { MEANS(LOST), LOGGED_LOSES },
        { MEANS(FOLLOWER), LOGGED_FOLLOWER },
        { MEANS(STOPPING), LOGGED_STOPPING },
        { MEANS(WOKE), LOGGED_WOKE },
        { MEANS(TROUBLE), LOGGED_WARNS },
        { MEANS(HANDED), LOGGED_HANDED },
        { MEANS(ELECTED), LOGGED_CHOOSES },
        { MEANS(DEMOTES), LOGGED_DEMOTES },
        { MEANS(RIVAL), LOGGED_RIVAL },
        { MEANS(NAMES), LOGGED_NAMES },
        { MEANS(COPIES), LOGGED_COPIES },
        { MEANS(MISSED), LOGGED_MISSES },
        { MEANS(GONE), LOGGED_PARTED },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if ((entry->means & rows[i].means) != 0) return rows[i].what;
    }
    if (entry->fact->rule->receives[0] != '\0')
        return entry->who != entry->member ? LOGGED_RECEIVES : LOGGED_COUNT;
    if (entry->fact->rule->sends[0] != '\0') return LOGGED_SENDS;
    return (entry->means & MEANS(HEARS)) != 0 ? LOGGED_HEARS : LOGGED_COUNT;
}

static void add_lines(struct making *m) {
    int64_t begun_us = TIME_PAST; /* the last reign */
    for (size_t i = 0; i < m->account->entry_count; i++) {
        const struct entry *entry = &m->account->entries[i];
        const enum logged_kind what = happening_of(entry);
        if (m->told[i] != NULL && m->told[i]->kind == ITEM_FROM) begun_us = m->told[i]->t_us;
        if (m->told[i] != NULL || what == LOGGED_COUNT) continue;
        struct item *item = add(m, ITEM_LINE, what, entry->member, entry->at);
        item->t_us = m->line_us[i];
        item->other = entry->who != entry->member || entry->watcher ? entry->who : NODE_NONE;
        item->entry = entry;
        item->is_line = true;
        if (item->t_us == begun_us) item->rank = ITEM_LATE;
        item->order = i;
    }
}

/* The item comes from this line, if there is one.  It stands in the line's place if that is the
 * member's own, and of the same time. */
static void from_line(struct making *m, struct item *item, const struct entry *entry) {
    item->entry = entry;
    if (entry == NULL || item->inferred || entry->member != item->member || entry->watcher) return;
    const size_t i = index_of(m, entry);
    const struct span at = in_logs(m, entry->at);
    if (m->told[i] != NULL || at.from_us > item->at.to_us || at.to_us < item->at.from_us) return;
    m->told[i] = item;
    item->is_line = true;
    if (item->kind == ITEM_FROM || item->t_us != m->line_us[i]) return;
    item->rank = ITEM_LINE;
    item->order = i;
}

/* ---- reigns ---------------------------------------------------------------------------------- */

static struct moments *moments_of(const struct making *m, const struct reign *reign) {
    return &m->moments[reign - m->account->reigns];
}

static const struct overlap *overlap_of(const struct account *account, const struct reign *older,
                                        const struct reign *newer) {
    for (size_t i = 0; i < account->overlap_count; i++) {
        const struct overlap *overlap = &account->overlaps[i];
        if (overlap->older == older && overlap->newer == newer) return overlap;
    }
    return NULL;
}

/* It can act no sooner than t_us, as far as its spans allow. */
static void put_off(struct moments *own, const struct reign *reign, int64_t t_us) {
    const bool at_once = own->ready_us == own->from_us;
    if (at_once) own->from_us = within(reign->from.to_us, own->from_us, t_us);
    own->ready_us = at_once ? own->from_us : within(reign->ready.to_us, own->ready_us, t_us);
}

/* Where the account knows of no overlap, it ends before a later one begins, if its spans allow. */
static void place_end(struct making *m, size_t i) {
    const struct account *account = m->account;
    const struct reign *reign = &account->reigns[i];
    struct moments *own = &m->moments[i];
    const struct entry *ended = ending_is_inferred(reign->ending) ? NULL : reign->ended;
    const bool same =
        reign->said.from_us == reign->until.from_us && reign->said.to_us == reign->until.to_us;
    own->until_us = reign->ending == ENDING_NONE ? TIME_NEVER : moment_in(m, reign->until, ended);
    own->until_us = within(own->until_us, own->ready_us, TIME_NEVER);
    const int64_t least_us = within(reign->until.from_us, own->from_us, own->until_us);
    own->said_us = within(moment_in(m, reign->said, reign->quit), own->until_us, TIME_NEVER);
    for (size_t k = i + 1; k < account->reign_count && m->moments[k].from_us < own->said_us; k++) {
        const struct overlap *overlap = overlap_of(account, reign, &account->reigns[k]);
        struct moments *next = &m->moments[k];
        if (overlap == NULL || !overlap->can_have_acted) {
            if (next->ready_us < least_us) put_off(next, &account->reigns[k], least_us);
            own->until_us = within(next->ready_us, least_us, own->until_us);
        }
        if (account->reigns[k].member == reign->member) own->said_us = next->from_us;
        else if (overlap == NULL)
            own->said_us = within(reign->said.from_us, next->from_us, own->said_us);
    }
    own->said_us = within(own->said_us, own->from_us, same ? own->until_us : TIME_NEVER);
    own->until_us = within(own->until_us, own->from_us, own->said_us);
    own->ready_us = within(own->ready_us, own->from_us, own->until_us);
}

static void place_reigns(struct making *m) {
    for (size_t i = 0; i < m->account->reign_count; i++) {
        const struct reign *reign = &m->account->reigns[i];
        struct moments *own = &m->moments[i];
        own->from_us = moment_in(m, reign->from, reign->hearsay ? NULL : reign->began);
        own->ready_us = middle(m, reign->ready);
        if (own->ready_us <= middle(m, reign->from) || own->ready_us < own->from_us)
            own->ready_us = own->from_us;
    }
    for (size_t i = 0; i < m->account->reign_count; i++) place_end(m, i);
}

static enum logged_kind happening_of_ending(enum ending ending) {
    static const enum logged_kind happenings[] = {
        [ENDING_NONE] = LOGGED_VANISHES,      [ENDING_UNKNOWN] = LOGGED_VANISHES,
        [ENDING_GAVE_WAY] = LOGGED_GIVES_WAY, [ENDING_RESIGNED] = LOGGED_STEPS_DOWN,
        [ENDING_STOPPED] = LOGGED_STOPS,      [ENDING_PAUSED] = LOGGED_PAUSES,
        [ENDING_DIED] = LOGGED_DIES,          [ENDING_FROZEN] = LOGGED_FREEZES,
        [ENDING_CUT_OFF] = LOGGED_CUT_OFF,    [ENDING_SILENT] = LOGGED_SILENT,
        [ENDING_REPLACED] = LOGGED_REPLACED,
    };
    return happenings[ending];
}

static struct item *add_of_reign(struct making *m, enum item_kind kind, enum logged_kind what,
                                 const struct reign *reign, struct span at, int64_t t_us) {
    struct item *item = add(m, kind, what, reign->member, at);
    item->t_us = t_us;
    item->reign = reign;
    return item;
}

static void add_beginning(struct making *m, const struct reign *reign) {
    const struct moments *own = moments_of(m, reign);
    const bool later = own->ready_us > own->from_us;
    const enum logged_kind what = reign->hearsay  ? LOGGED_HEARSAY
                                  : reign->again  ? LOGGED_LEADS_ON
                                  : reign->before ? LOGGED_LED
                                  : later         ? LOGGED_ELECTED
                                                  : LOGGED_LEADS;
    struct item *item = add_of_reign(m, ITEM_FROM, what, reign, reign->from, own->from_us);
    item->inferred =
        reign->hearsay || reign->began == NULL || own->from_us < m->account->logs.from_us;
    item->goes_on = later;
    from_line(m, item, reign->began);
    if (!later || own->ready_us == own->until_us) return;
    item = add_of_reign(m, ITEM_READY, LOGGED_READY, reign, reign->ready, own->ready_us);
    item->inferred = true;
    item->entry = reign->began;
}

static void add_end(struct making *m, const struct reign *reign) {
    const struct moments *own = moments_of(m, reign);
    const bool says_on = own->said_us > own->until_us;
    if (own->until_us == TIME_NEVER) return;
    struct item *item = add_of_reign(m, ITEM_UNTIL, happening_of_ending(reign->ending), reign,
                                     reign->until, own->until_us);
    item->inferred = reign->ending == ENDING_NONE || ending_is_inferred(reign->ending);
    item->other = reign->other;
    item->goes_on = says_on;
    if (reign->ending == ENDING_PAUSED) item->entry = reign->ended; /* which says that it is over */
    else from_line(m, item, reign->ended);
    if (item->t_us == own->from_us) item->rank = ITEM_LATE; /* it has to have begun */
    if (!says_on || reign->said.from_us >= m->account->logs.to_us) return;
    item = add_of_reign(m, ITEM_SAID, LOGGED_STEPS_DOWN, reign, reign->said, own->said_us);
    from_line(m, item, reign->quit);
    item->inferred = !item->is_line;
    if (item->inferred) item->what = LOGGED_REPLACED;
    else if (happening_of(reign->quit) == LOGGED_GIVES_UP) item->what = LOGGED_GIVES_UP;
    else if (happening_of(reign->quit) == LOGGED_STOPS) item->what = LOGGED_STOPS;
    if (item->entry == NULL) item->entry = reign->ended;
}

/* ---- what lasts ------------------------------------------------------------------------------ */

static void add_absence(struct making *m, const struct absence *absence) {
    struct item *item =
        add(m, ITEM_ABSENT, happening_of_ending(absence->kind), absence->member, absence->from);
    item->inferred = ending_is_inferred(absence->kind);
    item->entry = absence->sign;
    if (absence->until_us > m->account->logs.to_us) return;
    const int64_t until_us = within(absence->until_us, item->t_us, TIME_NEVER);
    add(m, ITEM_BACK, LOGGED_BACK, absence->member, instant(until_us))->inferred = true;
}

static void add_desertion(struct making *m, const struct reign *reign) {
    if (reign->deserted.to_us == 0) return;
    add(m, ITEM_ABSENT, LOGGED_CUT_OFF, reign->member, reign->deserted)->inferred = true;
}

static void add_gap(struct making *m, const struct gap *gap) {
    struct item *item =
        add(m, ITEM_GAP, gap->one_side ? LOGGED_UNLED : LOGGED_OUTAGE, NODE_NONE, gap->from);
    item->length = gap->length;
    item->inferred = true;
    if (gap->before == NULL || gap->after == NULL) item->length.most_us = TIME_NEVER;
    if (gap->before != NULL) {
        const int64_t until_us = moments_of(m, gap->before)->until_us;
        if (!gap->one_side && until_us != TIME_NEVER) item->t_us = until_us;
        item->other = gap->before->member;
        item->entry = gap->one_side ? NULL : gap->before->ended;
    }
    if (gap->after == NULL) return;
    if (item->entry == NULL) item->entry = gap->after->began;
    const int64_t ready_us = moments_of(m, gap->after)->ready_us;
    if (item->t_us > ready_us) item->t_us = ready_us;
    add(m, ITEM_GAP_END, LOGGED_OUTAGE_OVER, NODE_NONE, instant(ready_us));
}

static void add_overlap(struct making *m, const struct overlap *overlap) {
    const enum logged_kind what = overlap->proven           ? LOGGED_TWO_ACT
                                  : overlap->can_have_acted ? LOGGED_TWO_MAY
                                                            : LOGGED_TWO_SAY;
    struct item *item = add(m, ITEM_OVERLAP, what, overlap->newer->member, overlap->from);
    const struct moments *newer = moments_of(m, overlap->newer);
    item->t_us = overlap->can_have_acted ? newer->ready_us : newer->from_us;
    item->at.to_us = within(item->t_us, item->at.to_us, TIME_NEVER);
    item->other = overlap->older->member;
    item->length = overlap->length;
    item->inferred = !overlap->proven;
    item->entry = overlap->newer->began;
}

/* Its log has ended, and nobody hears or follows it later. */
static void add_unknown(struct making *m, uint8_t member) {
    enum { TOGETHER_US = 2000000 }; /* logs that end within that were cut at the same time */
    const struct account *account = m->account;
    const uint32_t alive = MEANS(HEARS) | MEANS(FOLLOWS) | MEANS(COPIES) | MEANS(RIVAL);
    int64_t last_us = account->member[member].logs.to_us;
    if (!account->member[member].has_log) return;
    for (size_t i = 0; i < account->entry_count; i++) {
        const struct entry *entry = &account->entries[i];
        const bool heard = (entry->means & alive) != 0 || entry->fact->rule->receives[0] != '\0';
        if (entry->who == member && heard && entry->last_us > last_us) last_us = entry->last_us;
    }
    if (last_us >= account->logs.to_us - TOGETHER_US) return;
    add(m, ITEM_UNKNOWN, LOGGED_LOG_ENDS, member, (struct span){ last_us, last_us + TOGETHER_US });
}

/* ---- all of it ------------------------------------------------------------------------------- */

static int compare(const void *a, const void *b) {
    const struct item *one = a, *other = b;
    if (one->t_us != other->t_us) return one->t_us < other->t_us ? -1 : 1;
    if (one->rank != other->rank) return one->rank < other->rank ? -1 : 1;
    return one->order < other->order ? -1 : one->order > other->order;
}

/* What the first lines tell of may have begun before them. */
static int64_t beginning_us(const struct account *account) {
    enum { BEFORE_S = 3600 }; /* at most */
    int64_t t_us = account->logs.from_us;
    if (account->reign_count > 0) t_us = within(account->reigns[0].from.from_us, TIME_PAST, t_us);
    if (account->absence_count > 0)
        t_us = within(account->absences[0].from.from_us, TIME_PAST, t_us);
    return within(t_us, account->logs.from_us - BEFORE_S * US_PER_S, TIME_NEVER);
}

static void add_all(struct making *m, bool live) {
    const struct account *account = m->account;
    add(m, ITEM_FIRST, LOGGED_BEGIN, NODE_NONE, instant(account->logs.from_us));
    place_lines(m);
    place_reigns(m);
    for (size_t i = 0; i < account->reign_count; i++) {
        add_beginning(m, &account->reigns[i]);
        add_end(m, &account->reigns[i]);
        add_desertion(m, &account->reigns[i]);
    }
    add_lines(m);
    for (size_t i = 0; i < account->absence_count; i++) add_absence(m, &account->absences[i]);
    for (size_t i = 0; i < account->gap_count; i++) add_gap(m, &account->gaps[i]);
    for (size_t i = 0; i < account->overlap_count; i++) add_overlap(m, &account->overlaps[i]);
    for (uint8_t i = 0; i < account->members; i++) {
        const struct member *member = &account->member[i];
        for (size_t k = 0; k < member->wrote_count; k++) {
            struct item *item = add(m, ITEM_WROTE, LOGGED_WRITES, i, member->wrote[k]);
            item->t_us = item->at.from_us;
        }
        if (member->only_watches) add(m, ITEM_FIRST, LOGGED_WATCHES, i, instant(m->out->began_us));
        if (!live) add_unknown(m, i);
    }
    if (!live) add(m, ITEM_LAST, LOGGED_END, NODE_NONE, instant(account->logs.to_us));
}

static bool is_sign_of(const struct item *line, const struct item *item) {
    if (!line->is_line) return false;
    const bool misses =
        line->what == LOGGED_LOSES || line->what == LOGGED_MISSES || line->what == LOGGED_PARTED;
    const bool own = line->member == item->member && !line->entry->watcher;
    const bool about = line->other == item->member;
    if (item->kind == ITEM_ABSENT) return about && misses;
    return own || (about && !misses && (item->kind == ITEM_BACK || item->what == LOGGED_HEARSAY));
}

/* What the account infers without naming a line gets the next that shows it. */
static void find_signs(struct schedule *self) {
    enum { NEAR = 200 }; /* items */
    for (size_t i = 0, moment = 0; i < self->count; i++) {
        struct item *item = &self->items[i];
        const bool wants = item->kind == ITEM_ABSENT || item->kind == ITEM_BACK ||
                           item->kind == ITEM_FROM || item->kind == ITEM_OVERLAP;
        if (self->items[moment].t_us < item->t_us) moment = i;
        for (size_t k = moment; wants && k < self->count && k < moment + NEAR; k++) {
            if (item->entry != NULL) break;
            if (is_sign_of(&self->items[k], item)) item->entry = self->items[k].entry;
        }
    }
}

/* The account says when; the stage shows it from its item on. */
static int64_t incident_us(const struct schedule *self, const struct account *account) {
    const int64_t t_us = account_incident_us(account);
    for (size_t i = 0; i < self->count && t_us != TIME_NEVER; i++) {
        const struct item *item = &self->items[i];
        const bool wrong =
            item->kind == ITEM_UNTIL || item->kind == ITEM_GAP || item->kind == ITEM_OVERLAP;
        if (wrong && item->what != LOGGED_VANISHES && item->at.to_us >= t_us) return item->t_us;
    }
    return t_us;
}

bool schedule_make(struct schedule *out, const struct account *account, bool live) {
    size_t most = 2 + 2 * NODES_MAX + account->entry_count + 5 * account->reign_count +
                  2 * (account->absence_count + account->gap_count) + account->overlap_count;
    for (uint8_t i = 0; i < account->members; i++) most += account->member[i].wrote_count;
    *out = (struct schedule){ .items = calloc(most, sizeof *out->items),
                              .began_us = beginning_us(account) };
    struct making m = { account, out, calloc(account->reign_count + 1, sizeof *m.moments),
                        calloc(account->entry_count + 1, sizeof *m.line_us),
                        calloc(account->entry_count + 1, sizeof(struct item *)) };
    const bool made =
        out->items != NULL && m.moments != NULL && m.line_us != NULL && m.told != NULL;
    if (made) {
        add_all(&m, live);
        qsort(out->items, out->count, sizeof *out->items, compare);
        find_signs(out);
        out->incident_us = incident_us(out, account);
    } else {
        free(out->items);
        out->items = NULL;
    }
    free(m.moments);
    free(m.line_us);
    free(m.told);
    return made;
}
