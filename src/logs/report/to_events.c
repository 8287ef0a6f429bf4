/* An analysis as a sequence of events.
 *
 * First everything in the analysis becomes an item in one list, sorted by time.  What is only known
 * as a span gets one moment in it, chosen so that two leaders act at once only where the analysis
 * has found an overlap.  Then each item becomes an event, with the state of its member after it.
 *
 * A member is a node of the cluster.  An entry is a log line that matches a rule;
 * entry_means(entry, MEANS(X)) asks whether it says X, and its `who` is the member that it is
 * about.  A span is a range of time, often one that contains a moment which is not known exactly.
 * A tenure is an unbroken period in which one member could act as the leader; its claim, the time
 * in which it believed that it led, may last longer.  Hearsay is what only other members say of it.
 * Its spans are `from` (elected), `ready` (can act), `until` (can no longer act) and `claimed`.  A
 * gap is a period without a leader, an overlap one in which two claimed to lead, and an absence a
 * failure of any member.  A watcher is a process beside a member that watches the leader and
 * chooses the next, as Redis Sentinel does.
 *
 * From other files:
 * - What a line may say of its writer: LEADER (has become the leader), LEADS (still leads), READY
 *   (takes writes from now on), DOWN (steps down for want of contact), RESIGNS (steps down for
 *   another reason), FOLLOWER (does not lead), FOLLOWS (follows `who`), LOST (no longer follows
 *   `who`), PROBES (asks whether it could win), CANDIDATE (starts an election), HANDED (is asked to
 *   take over), NAMES (says that `who` leads), COPIES (copies data from `who`), ELECTED (as a
 *   watcher, may choose the next leader), DEMOTES (demotes `who`, a second leader), RIVAL (hears
 *   `who` act as a leader), MISSED (has not heard from `who`), GONE (its connection to `who` is
 *   closed), HEARS (hears `who`), STOPPING (is asked to stop), WOKE (has not run for a while),
 *   TROUBLE (warns of something).
 * - How a leader's tenure may end: NONE (still leads when the logs end), PAUSED (logged that it did
 *   not run).
 * - A tenure has `from` (when it began), `ready` (from when the leader could act), `until` (when
 *   the leader could no longer act), `claimed` (until when the leader believed that it led),
 *   `began` (the line that shows its beginning), `ended` (the line that shows its end), `quit` (the
 *   line that shows that the claim is over, or NULL), `led_before` (its election is not in the
 *   logs), `resumed` (it goes on after a break, without an election), `isolated` (when it was cut
 *   off yet led on, or all 0) and `other` (its successor).
 * - A gap has `before` (the tenure before it, or NULL), `after` (the one after it, or NULL) and
 *   `one_side` (only for those who could not reach the old leader).
 * - An overlap has `can_have_acted` (both leaders may have acted) and `proven` (their own lines
 *   show that, whatever the clocks).
 * - A member has `logs` (the span from its first line to its last), `activity` (the spans in which
 *   it wrote lines itself), `only_watches` (it is a watcher without a known member) and `ahead_us`
 *   (how far its clock is ahead of the common one).
 * - An entry has `member` (its writer), `last_us` (the time of its last repetition) and `cause`
 *   (the line that sent the message that it receives, or NULL).
 * - A rule has `sends` (the name of a message that the line sends, or ""), `receives` (that of one
 *   that it receives) and `words` (its text for the report, or "").
 * - A system has `term` (its word for a term).
 * - A log, the lines of one process in one file, has `stem` (the part of its path that tells it
 *   from the others).
 * - NODE_NONE stands for no member.
 * - TIME_NEVER is later than any time, and TIME_PAST earlier; they also mean "none".
 * - MEANS_CAMPAIGN is a pre-vote or a candidacy.
 * - leads_alone() tells whether a leader of this system can act without a majority.
 * - entry_is_of() tells whether the member itself, not its watcher, wrote the line.
 * - clocks_error_us() returns how wrong the offset of a member's clock may be; TIME_NEVER if that
 *   is unknown.
 * - analysis_incident_us() returns when a leader was first cut off or a tenure first ended, or
 *   TIME_NEVER.
 * - TERM_NAMED is the bound below which a term fits into an event.
 * - ending_table has for each ending its words, its event, and whether it is only inferred.
 */
#include "logs/report/to_events.h"

#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/macros.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "judge/monitor.h"
#include "judge/violations.h"
#include "logs/analyse/analysis.h"
#include "logs/analyse/clocks.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/read/quotes.h"
#include "logs/read/rules.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/logged.h"
#include "trace/term.h"

/* Logs that end within this time of each other were cut together.
 * Case: etcd, tests/logs/cases/etcd-9668. */
enum { TOGETHER_US = 2000000 };

/* A member that has stopped leading in order to shut down may write lines for this long.
 * Case: etcd, tests/logs/series/etcd. */
enum { LAST_LINES_US = 2000000 };

/* The events begin at most this long before the first line.
 * Case: Consul, Nomad or Vault, tests/logs/series/nomad "only B". */
#define BEFORE_LOGS_US HOUR_US

/* Items of the same moment come in this order. */
enum item_kind {
    ITEM_FIRST,    /* the logs begin */
    ITEM_ACTIVITY, /* a span of a member's activity */
    ITEM_LINE,     /* an entry that no item of a tenure stands for */
    ITEM_UNTIL,    /* of a tenure */
    ITEM_CLAIMED,  /* of a tenure, if that is later */
    ITEM_ABSENT,   /* an absence begins, or a leader is isolated */
    ITEM_GAP,      /* begins */
    ITEM_BACK,     /* an absence ends */
    ITEM_GAP_END,
    ITEM_FROM,     /* of a tenure */
    ITEM_READY,    /* of a tenure, if that is later */
    ITEM_OVERLAP,  /* begins */
    ITEM_LATE,     /* only a rank: after the beginning of a tenure */
    ITEM_SHUTDOWN, /* is over, though no line says so */
    ITEM_UNKNOWN,  /* nothing more is known about a member */
    ITEM_LAST,     /* the logs end */
};

/* Something that becomes one event: a log line, or a conclusion of the analysis. */
struct item {
    enum item_kind kind;
    enum logged_kind what;
    int64_t t_us;
    struct span at;
    enum item_kind rank;   /* the sort key after t_us … */
    size_t order;          /* … and after that */
    uint8_t member, other; /* or NODE_NONE */
    bool inferred;
    bool unsure;                  /* GAP: an unseen leader may fill it; FROM: it began unseen */
    bool is_line;                 /* it stands for `entry` itself, not for a conclusion from it */
    const struct entry *entry;    /* or NULL */
    const struct tenure *tenure;  /* UNTIL, CLAIMED, FROM, READY */
    bool has_sequel;              /* FROM: a READY follows; UNTIL: it still claims to lead */
    struct duration_range length; /* GAP, OVERLAP, a delay; most_us TIME_NEVER: open-ended */
};

/* The moments chosen for a tenure, in ascending order; TIME_NEVER: not in these logs. */
struct moments {
    int64_t from_us, ready_us, until_us, claimed_us;
};

struct placed_line {
    int64_t t_us;
    const struct item *item; /* the item of a tenure that stands for the entry, or NULL */
};

/* What the items so far say about one member. */
struct member_state {
    enum member_status role;   /* by its own lines */
    enum member_status tenure; /* by its tenure; UNKNOWN: it has none */
    enum member_status absent; /* PAUSED, DEAD, FROZEN or SILENT; UNKNOWN: it is present */
    int64_t stopped_us;        /* when its role last became STOPPED */
    bool cut_off;
    bool stepped_down; /* an event has told so since its last tenure began */
    bool runs_on;      /* a later line shows that it ran after its tenure */
    uint8_t follows;
    uint32_t term;
};

struct log_player {
    struct event_sink sink; /* for the monitor's events */
    const struct analysis *analysis;
    int64_t began_us; /* no item is earlier */
    struct item *items;
    size_t count, next;
    struct moments *moments;   /* one for each tenure; only while the items are made */
    struct placed_line *lines; /* one for each entry; likewise */
    struct member_state state[NODES_MAX];
    struct event ready[1 + VIOLATIONS_MAX]; /* [taken, ready_count) are yet to be returned */
    int ready_count, taken;
    struct monitor monitor;
};
_Static_assert(offsetof(struct log_player, sink) == 0, "queue_event() casts the sink");

/* ---- choosing the moments -------------------------------------------------------------------- */

static int64_t clamp_us(int64_t t_us, int64_t least_us, int64_t most_us) {
    return t_us < least_us ? least_us : time_min(t_us, most_us);
}

/* The span, cut to the time that the events cover. */
static struct span in_logs(const struct log_player *self, struct span span) {
    const int64_t end_us = self->analysis->logs.to_us;
    return (struct span){ clamp_us(span.from_us, self->began_us, end_us),
                          clamp_us(span.to_us, self->began_us, end_us) };
}

/* Where an entry, a log line that matches a rule, has been placed in time. */
static struct placed_line *line_of(const struct log_player *self, const struct entry *entry) {
    return &self->lines[entry - self->analysis->entries.data];
}

/* The moment of the entry if there is one and it is in the span, or else the middle. */
static int64_t moment_in(const struct log_player *self, struct span span,
                         const struct entry *entry) {
    const int64_t t_us = entry != NULL ? line_of(self, entry)->t_us : TIME_PAST;
    return t_us >= span.from_us && t_us <= span.to_us ? t_us : span_middle(in_logs(self, span));
}

/* Moves a line behind an `earlier` one (or NULL), as far as its stamp allows.  Returns true if it
 * had to move. */
static bool place_after(struct log_player *self, const struct entry *entry,
                        const struct entry *earlier) {
    if (earlier == NULL)
        return false;
    struct placed_line *line = line_of(self, entry);
    const int64_t was_us = line->t_us;
    line->t_us = clamp_us(line_of(self, earlier)->t_us + 1, was_us, in_logs(self, entry->at).to_us);
    return line->t_us != was_us;
}

/* Chooses a moment for each log line: the middle of its span, unless that would put it out of
 * order. */
static void place_lines(struct log_player *self) {
    enum { ROUNDS = 8 };
    const struct analysis *analysis = self->analysis;
    for (size_t i = 0; i < analysis->entries.count; i++)
        self->lines[i].t_us = span_middle(in_logs(self, analysis->entries.data[i].at));
    bool moved = true;

    /* Moving a line can put others out of order, so repeat; ROUNDS bounds the work.  `above` is
     * each member's previous entry, and `tenure` the latest that can have begun by this one.
     * The facts of a log are one array, so their addresses give their order. */
    for (int round = 0; round < ROUNDS && moved; round++) {
        const struct entry *above[NODES_MAX] = { NULL };
        const struct tenure *tenure = NULL;
        moved = false;

        for (size_t i = 0, next = 0; i < analysis->entries.count; i++) {
            const struct entry *entry = &analysis->entries.data[i], *last = above[entry->member];
            while (next < analysis->tenures.count &&
                   analysis->tenures.data[next].from.from_us <= entry->at.to_us)
                tenure = &analysis->tenures.data[next++];

            /* With coarse stamps a line stays after the one above it.
             * Case: etcd, tests/logs/cases/etcd-13352. */
            if (last != NULL && last->log == entry->log && last->fact < entry->fact)
                moved |= place_after(self, entry, last);

            /* It stays after the win of the leader that it follows.
             * Case: Patroni, tests/logs/cases/patroni-2779. */
            if (tenure != NULL && !tenure->hearsay && entry_means(entry, MEANS(FOLLOWS)) &&
                entry->who == tenure->member && entry->term == tenure->term)
                moved |= place_after(self, entry, tenure->began);

            /* It stays after the line that sent its message.
             * Case: etcd, tests/logs/series/etcd-json. */
            moved |= place_after(self, entry, entry->cause);
            above[entry->member] = entry;
        }
    }
}

/* Returns the overlap of two tenures, or NULL. */
static const struct overlap *find_overlap(const struct analysis *analysis,
                                          const struct tenure *older, const struct tenure *newer) {
    for (size_t i = 0; i < analysis->overlaps.count; i++) {
        const struct overlap *overlap = &analysis->overlaps.data[i];
        if (overlap->older == older && overlap->newer == newer)
            return overlap;
    }

    return NULL;
}

/* Is a later tenure over before this one, which lasts at least until least_us?  Then it is no
 * reason to end this one.  `overlap` is that of the two, or NULL. */
static bool outlasts(const struct tenure *tenure, const struct tenure *later,
                     const struct overlap *overlap, int64_t least_us) {
    /* Case: keepalived, tests/logs/cases/keepalived-heard-then-crashed. */
    if (later->ending == ENDING_DIED)
        return overlap == NULL && later->until.to_us < least_us;
    if (later->ending != ENDING_GAVE_WAY || tenure->ending != ENDING_NONE ||
        later->member == tenure->member)
        return false;

    /* It gives way to this one (case: keepalived, tests/logs/runs/keepalived-all-paused), or only
     * its stepping down is known (case: Patroni, tests/logs/cases/patroni-late-old-leader). */
    return (later->other == tenure->member && later->until.from_us <= tenure->seen_us) ||
           (later->led_before && later->began == later->quit);
}

/* Chooses when a tenure ends, and when its leader stops claiming to lead.  It ends before a later
 * one begins, unless they overlap or their spans do not allow it; the later one may move for
 * that. */
static void place_end(struct log_player *self, size_t index) {
    const struct analysis *analysis = self->analysis;
    const struct tenure *tenure = &analysis->tenures.data[index];
    struct moments *own = &self->moments[index];
    /* An ending that is inferred has no line of its own at that moment. */
    const struct entry *ended = ending_table[tenure->ending].inferred ? NULL : tenure->ended;
    own->until_us = time_max(moment_in(self, tenure->until, ended), own->ready_us);
    if (tenure->ending == ENDING_NONE)
        own->until_us = TIME_NEVER;

    own->claimed_us = time_max(moment_in(self, tenure->claimed, tenure->quit), own->until_us);
    /* The tenure cannot end before least_us. */
    const int64_t least_us = clamp_us(tenure->until.from_us, own->from_us, own->until_us);
    for (size_t k = index + 1; k < analysis->tenures.count; k++) {
        const struct tenure *later = &analysis->tenures.data[k];
        struct moments *next = &self->moments[k];
        if (next->from_us >= own->claimed_us)
            break;
        if (leads_together(analysis) && later->member != tenure->member)
            continue;

        const struct overlap *overlap = find_overlap(analysis, tenure, later);
        if (outlasts(tenure, later, overlap, least_us)) {
            /* Without an overlap, one that gave way never got to act.
             * Case: Patroni, tests/logs/runs/patroni-late-promotion. */
            if (overlap == NULL && later->ending == ENDING_GAVE_WAY)
                next->ready_us = time_max(next->ready_us, later->until.to_us);
            continue;
        }

        /* Unless both can have acted, the later one acts only when this one no longer does.
         * Case: Patroni, tests/logs/cases/patroni-3314. */
        if (overlap == NULL || !overlap->can_have_acted) {
            /* First delay the later one towards least_us, as far as its spans allow; if it acts
             * at once, its beginning moves too.  Then bring this one's end forward to it. */
            if (next->ready_us < least_us && next->ready_us == next->from_us)
                next->ready_us = next->from_us =
                    clamp_us(later->from.to_us, next->from_us, least_us);
            else if (next->ready_us < least_us)
                next->ready_us = clamp_us(later->ready.to_us, next->ready_us, least_us);
            own->until_us = clamp_us(next->ready_us, least_us, own->until_us);
        }

        /* The claim ends when the same member's next tenure begins, and as early as it can if no
         * overlap was found. */
        if (later->member == tenure->member)
            own->claimed_us = next->from_us;
        else if (overlap == NULL)
            own->claimed_us = clamp_us(tenure->claimed.from_us, next->from_us, own->claimed_us);
    }

    /* If the analysis gives both the same span, the claim ends with the tenure.  Then put the
     * four moments in order. */
    const bool same = memcmp(&tenure->claimed, &tenure->until, sizeof tenure->until) == 0;
    own->claimed_us = clamp_us(own->claimed_us, own->from_us, same ? own->until_us : TIME_NEVER);
    own->until_us = clamp_us(own->until_us, own->from_us, own->claimed_us);
    own->ready_us = clamp_us(own->ready_us, own->from_us, own->until_us);
}

/* Does a split brain begin with this tenure? */
static bool begins_split_brain(const struct analysis *analysis, const struct tenure *tenure) {
    for (size_t i = 0; i < analysis->overlaps.count; i++) {
        const struct overlap *overlap = &analysis->overlaps.data[i];
        if (overlap->newer == tenure && overlap->can_have_acted)
            return true;
    }

    return false;
}

/* Chooses the moments of all tenures: first when each begins and can act, then when it ends. */
static void place_tenures(struct log_player *self) {
    for (size_t i = 0; i < self->analysis->tenures.count; i++) {
        const struct tenure *tenure = &self->analysis->tenures.data[i];
        struct moments *own = &self->moments[i];
        /* With hearsay, `began` is another member's line, which does not date the beginning. */
        own->from_us = moment_in(self, tenure->from, tenure->hearsay ? NULL : tenure->began);
        own->ready_us = span_middle(in_logs(self, tenure->ready));
        /* It can act at once unless `ready` lies later than `from`. */
        if (own->ready_us <= span_middle(in_logs(self, tenure->from)) ||
            own->ready_us < own->from_us)
            own->ready_us = own->from_us;

        /* The length of a split brain counts from the election, so its newer leader acts as early
         * as it can.  It still does so after the election, in an event that has the whole span.
         * Case: Redis with Sentinel, tests/transcripts/reports.txt "Sentinels that are slow". */
        if (own->ready_us > own->from_us && begins_split_brain(self->analysis, tenure))
            own->ready_us = clamp_us(tenure->ready.from_us, own->from_us + 1, own->ready_us);
    }

    for (size_t i = 0; i < self->analysis->tenures.count; i++)
        place_end(self, i);
}

/* ---- making the items ------------------------------------------------------------------------ */

/* Appends an item about `member` (or NODE_NONE), placed in the middle of the span `at`, and
 * returns it for the caller to complete.  to_events_open() has allocated space for all items. */
static struct item *add(struct log_player *self, enum item_kind kind, enum logged_kind what,
                        uint8_t member, struct span at) {
    struct item *item = &self->items[self->count];
    at = in_logs(self, at);
    *item = (struct item){ kind,
                           what,
                           span_middle(at),
                           at,
                           .rank = kind,
                           .order = self->count++,
                           .member = member,
                           .other = NODE_NONE };
    return item;
}

/* The event for a log line, by the most telling of its meanings.  LOGGED_COUNT: the line makes no
 * event. */
static enum logged_kind event_kind_of(const struct entry *entry) {
    static const struct {
        uint64_t means;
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
        { MEANS(LOST) | MEANS(LEADERLESS) | MEANS(VACANT), LOGGED_LOSES },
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

    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        if (entry_means(entry, rows[i].means))
            return rows[i].what;
    }

    /* A line without such a meaning may still show a message, but not one from its own writer. */
    if (entry->fact->rule->receives[0] != '\0')
        return entry->who != entry->member ? LOGGED_RECEIVES : LOGGED_COUNT;
    if (entry->fact->rule->sends[0] != '\0')
        return LOGGED_SENDS;

    return entry_means(entry, MEANS(HEARS)) ? LOGGED_HEARS : LOGGED_COUNT;
}

/* Adds an item for each log line that no item of a tenure stands for. */
static void add_lines(struct log_player *self) {
    int64_t tenure_us = TIME_PAST; /* when the last one began */
    for (size_t i = 0; i < self->analysis->entries.count; i++) {
        const struct entry *entry = &self->analysis->entries.data[i];
        const struct item *taken = self->lines[i].item;
        const enum logged_kind what = event_kind_of(entry);
        if (taken != NULL && taken->kind == ITEM_FROM)
            tenure_us = taken->t_us;
        if (taken != NULL || what == LOGGED_COUNT)
            continue;

        struct item *item = add(self, ITEM_LINE, what, entry->member, entry->at);
        item->t_us = self->lines[i].t_us;
        /* `other` is whom the line is about, unless that is the writer itself. */
        item->other = entry_is_of(entry, entry->who) ? NODE_NONE : entry->who;
        item->entry = entry;
        item->is_line = true;
        if (what == LOGGED_WOKE)
            item->length.least_us = item->length.most_us = entry->fact->long_us;

        /* A line of the very moment at which a tenure began comes after that beginning. */
        if (item->t_us == tenure_us)
            item->rank = ITEM_LATE;

        item->order = i;
    }
}

/* Adds that a member has shut down, if `stopping` announces that and its log then falls silent
 * until it starts again.  Not every system logs the end of a shutdown.
 * Case: etcd, tests/transcripts/reports.txt "A follower that". */
static void add_shutdown(struct log_player *self, const struct entry *stopping) {
    const struct entry *end = self->analysis->entries.data + self->analysis->entries.count;
    const struct entry *last = stopping;
    struct span at = { stopping->at.from_us, stopping->at.to_us + LAST_LINES_US };

    for (const struct entry *entry = stopping + 1; entry < end; entry++) {
        if (!entry_is_of(entry, stopping->member))
            continue;
        if (entry_means(entry, MEANS(START))) {
            at.to_us = time_min(at.to_us, line_of(self, entry)->t_us);
            break;
        }

        if (entry_means(entry, MEANS(STOP) | MEANS(STOPPING)) || entry->at.from_us > at.to_us)
            return;
        last = entry;
    }

    const int64_t t_us = line_of(self, last)->t_us;
    if (t_us >= at.to_us)
        return;

    struct item *item = add(self, ITEM_SHUTDOWN, LOGGED_STOPS, stopping->member, at);
    item->t_us = t_us;
    item->inferred = true;
    item->entry = stopping;
}

/* Gives an item its evidence, which may be NULL.  The item replaces that line if it is the member's
 * own and of the same time. */
static void set_evidence(struct log_player *self, struct item *item, const struct entry *entry) {
    item->entry = entry;
    if (entry == NULL || item->inferred || !entry_is_of(entry, item->member))
        return;

    struct placed_line *line = line_of(self, entry);
    const struct span at = in_logs(self, entry->at);
    /* A line is replaced only once, and only by an item whose span meets its own. */
    if (line->item != NULL || at.from_us > item->at.to_us || at.to_us < item->at.from_us)
        return;

    line->item = item;
    item->is_line = true;
    /* An item at the very moment of its line also takes the line's place in the order.  A
     * beginning keeps its rank, so that it follows the end of the tenure before it. */
    if (item->kind == ITEM_FROM || item->t_us != line->t_us)
        return;

    item->rank = ITEM_LINE;
    item->order = (size_t)(line - self->lines);
}

/* Appends an item about a tenure's leader at the chosen moment t_us, and returns it. */
static struct item *add_of_tenure(struct log_player *self, enum item_kind kind,
                                  enum logged_kind what, const struct tenure *tenure,
                                  struct span at, int64_t t_us) {
    struct item *item = add(self, kind, what, tenure->member, at);
    item->t_us = t_us;
    item->tenure = tenure;
    return item;
}

/* Adds the items of a tenure: it begins, can act, can no longer act, no longer claims to lead. */
static void add_tenure(struct log_player *self, const struct tenure *tenure,
                       const struct moments *own) {
    const bool ready_later = own->ready_us > own->from_us;
    enum logged_kind what = ready_later ? LOGGED_ELECTED : LOGGED_LEADS;
    if (tenure->hearsay)
        what = LOGGED_HEARSAY;
    else if (tenure->resumed)
        what = LOGGED_LEADS_ON;
    else if (tenure->led_before)
        what = LOGGED_LED;

    struct item *item = add_of_tenure(self, ITEM_FROM, what, tenure, tenure->from, own->from_us);
    item->inferred =
        tenure->hearsay || tenure->began == NULL || own->from_us < self->analysis->logs.from_us;
    item->has_sequel = ready_later;
    item->unsure = tenure->led_before;
    /* A tenure without an end is known to have lasted until its last evidence. */
    if (tenure->ending == ENDING_NONE)
        item->length =
            (struct duration_range){ tenure->seen_us - item->at.from_us, TIME_NEVER, false };
    set_evidence(self, item, tenure->began);

    /* A leader whose tenure ends before it can act is never shown as ready. */
    if (ready_later && own->ready_us != own->until_us) {
        item = add_of_tenure(self, ITEM_READY, LOGGED_READY, tenure, tenure->ready, own->ready_us);
        item->inferred = true;
        item->entry = tenure->began;
    }

    if (own->until_us == TIME_NEVER)
        return;

    const struct ending_row *ending = &ending_table[tenure->ending];
    item = add_of_tenure(self, ITEM_UNTIL, ending->event, tenure, tenure->until, own->until_us);
    item->inferred = tenure->ending == ENDING_NONE || ending->inferred;

    /* If its isolation is an item of its own, all that happens now is that it gives up. */
    const bool gives_up = tenure->ending == ENDING_CUT_OFF && tenure->isolated.to_us != 0 &&
                          tenure->quit != NULL && tenure->ended == tenure->quit &&
                          tenure->until.from_us == tenure->quit->at.from_us;
    if (gives_up) {
        item->what = LOGGED_GIVES_UP;
        item->inferred = false;
    }

    item->other = tenure->other;
    item->has_sequel = own->claimed_us > own->until_us;
    if (tenure->ending == ENDING_PAUSED)
        item->entry = tenure->ended; /* written after the pause */
    else
        set_evidence(self, item, tenure->ended);
    if (item->t_us == own->from_us)
        item->rank = ITEM_LATE; /* it must begin before it ends */
    /* No further item if the claim ends with the tenure, or lasts until the logs end. */
    if (!item->has_sequel || tenure->claimed.from_us >= self->analysis->logs.to_us)
        return;

    item = add_of_tenure(self, ITEM_CLAIMED, LOGGED_STEPS_DOWN, tenure, tenure->claimed,
                         own->claimed_us);
    set_evidence(self, item, tenure->quit);
    item->inferred = !item->is_line;
    /* Without a line of its own the leader was replaced.  With one it steps down, unless the
     * line says more exactly that it gives up or stops. */
    what = item->is_line ? event_kind_of(tenure->quit) : LOGGED_REPLACED;
    if (what == LOGGED_REPLACED || what == LOGGED_GIVES_UP || what == LOGGED_STOPS)
        item->what = what;
    if (item->entry == NULL)
        item->entry = tenure->ended;
}

/* Adds that a member fails, and that it is back if the logs show that. */
static void add_absence(struct log_player *self, const struct absence *absence) {
    const struct ending_row *kind = &ending_table[absence->kind];
    struct item *item = add(self, ITEM_ABSENT, kind->event, absence->member, absence->from);
    item->inferred = kind->inferred;
    item->entry = absence->evidence;
    if (absence->until_us > self->analysis->logs.to_us)
        return;

    const struct span back = span_at(time_max(absence->until_us, item->t_us));
    add(self, ITEM_BACK, LOGGED_BACK, absence->member, back)->inferred = true;
}

/* Adds the beginning and the end of a period without a leader, at the moments of the tenures around
 * it. */
static void add_gap(struct log_player *self, const struct gap *gap) {
    const struct tenure *tenures = self->analysis->tenures.data;
    struct item *item =
        add(self, ITEM_GAP, gap->one_side ? LOGGED_UNLED : LOGGED_OUTAGE, NODE_NONE, gap->from);
    item->length = gap->length;
    item->unsure = gap->unsure;
    item->inferred = true;
    /* A gap that reaches beyond an end of the logs has no upper bound. */
    if (gap->before == NULL || gap->after == NULL)
        item->length.most_us = TIME_NEVER;

    if (gap->before != NULL) {
        /* The gap begins at the moment chosen for the end of the tenure, unless that leader led
         * on for its own side. */
        const struct moments *before = &self->moments[gap->before - tenures];
        if (!gap->one_side && before->until_us != TIME_NEVER)
            item->t_us = before->until_us;

        /* It must come after the beginning of a tenure that has no length.
         * Case: NATS JetStream, tests/logs/cases/nats-grafana. */
        if (item->t_us == before->from_us)
            item->t_us++;
        item->other = gap->before->member;
        item->entry = gap->one_side ? NULL : gap->before->ended;
    }

    if (gap->after == NULL)
        return;
    if (item->entry == NULL)
        item->entry = gap->after->began;
    const int64_t ready_us = self->moments[gap->after - tenures].ready_us;
    item->t_us = time_min(item->t_us, ready_us);
    add(self, ITEM_GAP_END, LOGGED_OUTAGE_OVER, NODE_NONE, span_at(ready_us));
}

/* Adds that two members claim to lead at once. */
static void add_overlap(struct log_player *self, const struct overlap *overlap) {
    const struct moments *newer = &self->moments[overlap->newer - self->analysis->tenures.data];
    /* TWO_ACT: both surely acted.  TWO_MAY: they may have.  TWO_SAY: both only claimed to lead. */
    const enum logged_kind unproven = overlap->can_have_acted ? LOGGED_TWO_MAY : LOGGED_TWO_SAY;
    struct item *item = add(self, ITEM_OVERLAP, overlap->proven ? LOGGED_TWO_ACT : unproven,
                            overlap->newer->member, overlap->from);
    /* It begins when the newer leader can act, or for a mere claim when that is elected. */
    item->t_us = overlap->can_have_acted ? newer->ready_us : newer->from_us;
    item->at.to_us = time_max(item->t_us, item->at.to_us);
    item->other = overlap->older->member;
    item->length = overlap->length;
    item->inferred = !overlap->proven;
    item->entry = overlap->newer->began;
}

/* Adds when a member wrote lines, and unless the logs are `live`, from when nothing is known of
 * it. */
static void add_member(struct log_player *self, uint8_t node, bool live) {
    const struct analysis *analysis = self->analysis;
    const struct member *member = &analysis->member[node];
    for (size_t i = 0; i < member->activity.count; i++) {
        struct item *item = add(self, ITEM_ACTIVITY, LOGGED_WRITES, node, member->activity.data[i]);
        item->t_us = item->at.from_us;
    }

    /* Tell at the very start that it is only a watcher. */
    if (member->only_watches)
        add(self, ITEM_FIRST, LOGGED_WATCHES, node, span_at(self->began_us));
    if (live || !member->has_log)
        return;

    /* Its state is unknown once its log has ended and no one hears or follows it any more. */
    const uint64_t alive = MEANS(HEARS) | MEANS(FOLLOWS) | MEANS(COPIES) | MEANS(RIVAL);
    int64_t last_us = member->logs.to_us;

    for (size_t i = 0; i < analysis->entries.count; i++) {
        const struct entry *entry = &analysis->entries.data[i];
        const bool heard = entry_means(entry, alive) || entry->fact->rule->receives[0] != '\0';
        if (entry->who == node && heard)
            last_us = time_max(last_us, entry->last_us);
    }

    if (last_us < analysis->logs.to_us - TOGETHER_US)
        add(self, ITEM_UNKNOWN, LOGGED_LOG_ENDS, node,
            (struct span){ last_us, last_us + TOGETHER_US });
}

/* Orders items for qsort(): by moment, then by rank, then by `order`. */
static int by_time(const void *left, const void *right) {
    const struct item *a = left, *b = right;
    if (a->t_us != b->t_us)
        return compare(a->t_us, b->t_us);
    return a->rank != b->rank ? compare(a->rank, b->rank)
                              : compare((int64_t)a->order, (int64_t)b->order);
}

/* Gives each item about a failure, a return, a new leader or an overlap that has no log line as
 * its evidence the next line that supports it: for a failure one in which another member misses
 * this one, else one of its own, or for a return or hearsay also one that mentions it. */
static void find_evidence(struct log_player *self) {
    /* Only so many items are searched, which bounds the work and keeps the evidence close. */
    enum { NEAR = 200 }; /* items */
    /* `moment` is the index of the first item with the same time as item i. */
    for (size_t i = 0, moment = 0; i < self->count; i++) {
        struct item *item = &self->items[i];
        if (self->items[moment].t_us < item->t_us)
            moment = i;
        if (item->kind != ITEM_ABSENT && item->kind != ITEM_BACK && item->kind != ITEM_FROM &&
            item->kind != ITEM_OVERLAP)
            continue;

        const bool by_others = item->kind == ITEM_BACK || item->what == LOGGED_HEARSAY;
        for (size_t k = moment; item->entry == NULL && k < self->count && k < moment + NEAR; k++) {
            const struct item *line = &self->items[k];
            if (!line->is_line || line->entry == NULL)
                continue;

            const bool misses = line->what == LOGGED_LOSES || line->what == LOGGED_MISSES ||
                                line->what == LOGGED_PARTED;
            const bool own = entry_is_of(line->entry, item->member);
            const bool about = line->other == item->member;
            if (item->kind == ITEM_ABSENT ? about && misses
                                          : own || (about && !misses && by_others))
                item->entry = line->entry;
        }
    }
}

/* Turns the whole analysis into items, sorted by time. */
static void make_items(struct log_player *self, bool live) {
    const struct analysis *analysis = self->analysis;

    /* What the first lines are about may have begun before them. */
    int64_t began_us = analysis->logs.from_us;
    if (analysis->tenures.count > 0)
        began_us = time_min(began_us, analysis->tenures.data->from.from_us);
    if (analysis->absences.count > 0)
        began_us = time_min(began_us, analysis->absences.data->from.from_us);

    self->began_us = time_max(began_us, analysis->logs.from_us - BEFORE_LOGS_US);
    place_lines(self);
    place_tenures(self);

    add(self, ITEM_FIRST, LOGGED_BEGIN, NODE_NONE, span_at(analysis->logs.from_us));
    for (size_t i = 0; i < analysis->tenures.count; i++) {
        const struct tenure *tenure = &analysis->tenures.data[i];
        add_tenure(self, tenure, &self->moments[i]);
        /* `isolated` is all 0 unless the leader was cut off and led on. */
        if (tenure->isolated.to_us == 0)
            continue;

        struct item *item =
            add(self, ITEM_ABSENT, LOGGED_CUT_OFF, tenure->member, tenure->isolated);
        item->inferred = true;
        item->entry = analysis_isolation_evidence(analysis, tenure);
    }

    add_lines(self);
    for (size_t i = 0; i < analysis->entries.count; i++) {
        const struct entry *entry = &analysis->entries.data[i];
        if (entry_means(entry, MEANS(STOPPING)) && !entry->watcher)
            add_shutdown(self, entry);
    }

    for (size_t i = 0; i < analysis->absences.count; i++)
        add_absence(self, &analysis->absences.data[i]);
    for (size_t i = 0; i < analysis->gaps.count; i++)
        add_gap(self, &analysis->gaps.data[i]);
    for (size_t i = 0; i < analysis->overlaps.count; i++)
        add_overlap(self, &analysis->overlaps.data[i]);
    for (uint8_t i = 0; i < analysis->members; i++)
        add_member(self, i, live);
    if (!live)
        add(self, ITEM_LAST, LOGGED_END, NODE_NONE, span_at(analysis->logs.to_us));

    qsort(self->items, self->count, sizeof *self->items, by_time);
    find_evidence(self);
}

/* ---- the state of a member ------------------------------------------------------------------- */

/* How a member is shown.  Leading counts most, then being stopped, then a failure, then its own
 * last word. */
static enum member_status status_of(const struct member_state *state) {
    /* ELECTED cannot act yet, and POWERLESS still claims to lead but can no longer act; neither
     * counts as leading here. */
    if (state->tenure == MEMBER_LEADER || state->tenure == MEMBER_HEARSAY)
        return state->tenure;
    if (state->role == MEMBER_STOPPED)
        return state->role;
    /* A former leader that seemed silent, but later logs stepping down, ran all along. */
    if (state->absent == MEMBER_SILENT && state->tenure == MEMBER_POWERLESS && state->runs_on)
        return state->tenure;
    if (state->absent != MEMBER_UNKNOWN)
        return state->absent;

    return state->tenure != MEMBER_UNKNOWN ? state->tenure : state->role;
}

/* The term as an event holds it; TERM_NONE if there is none or it is too large.  In events,
 * values from TERM_NAMED on encode a node's name as well.  FACT_NO_TERM is above that bound too. */
static uint32_t term_of(uint32_t term) {
    return term < TERM_NAMED ? term : TERM_NONE;
}

/* Updates a member's state by one of its own lines.  Whether it leads is left to the tenures. */
static void apply_line(struct member_state *state, const struct entry *entry, int64_t t_us) {
    const uint64_t yields = MEANS(DOWN) | MEANS(RESIGNS) | MEANS(FOLLOWER) | MEANS(FOLLOWS);
    /* A watcher's line shows nothing about the member, not even that it runs. */
    if (state->role == MEMBER_WATCHER || entry->watcher)
        return;

    state->absent = MEMBER_UNKNOWN;
    if (entry_means(entry, MEANS_CAMPAIGN | MEANS(LOST) | MEANS(START) | MEANS(STOP)))
        state->follows = NODE_NONE;

    if (entry_means(entry, MEANS(START) | MEANS(STOP))) {
        state->role = entry_means(entry, MEANS(START)) ? MEMBER_STARTED : MEMBER_STOPPED;
        state->cut_off = false;
    }

    if (!entry_means(entry, MEANS_CAMPAIGN | yields))
        return;

    /* A member that is shutting down may still log changes of its role.  Only if it follows a
     * leader well after that, it has been started again.
     * Case: Consul, Nomad or Vault, tests/logs/series/nomad. */
    if (state->role == MEMBER_STOPPED &&
        (!entry_means(entry, MEANS(FOLLOWS)) || t_us - state->stopped_us < LAST_LINES_US))
        return;

    state->role = entry_means(entry, MEANS_CAMPAIGN) ? MEMBER_CANDIDATE : MEMBER_FOLLOWER;
    /* The term of a pre-vote is only proposed, so it does not count. */
    if (entry->term != FACT_NO_TERM && !entry_means(entry, MEANS(PROBES))) {
        /* Whom it followed in another term no longer holds. */
        if (term_of(entry->term) != state->term)
            state->follows = NODE_NONE;
        state->term = term_of(entry->term);
    }

    if (!entry_means(entry, MEANS(FOLLOWS)) || entry->who == NODE_NONE)
        return;

    state->follows = entry->who;
    state->cut_off = false;
}

/* Updates a member's state by a failure.  Returns false if that was known already, or if the
 * member has been stopped, which explains its silence. */
static bool apply_absence(struct member_state *state, enum logged_kind what) {
    static const enum member_status statuses[LOGGED_COUNT] = { [LOGGED_DIES] = MEMBER_DEAD,
                                                               [LOGGED_FREEZES] = MEMBER_FROZEN,
                                                               [LOGGED_PAUSES] = MEMBER_PAUSED,
                                                               [LOGGED_SILENT] = MEMBER_SILENT };
    /* Any other `what` gives 0, MEMBER_UNKNOWN.  Being cut off is a flag beside the status, and
     * is no news of a member that is absent anyway. */
    const enum member_status absent = statuses[what];
    const bool cut_off = what == LOGGED_CUT_OFF;
    const bool is_new =
        cut_off ? !state->cut_off && state->absent == MEMBER_UNKNOWN : absent != state->absent;
    state->cut_off |= cut_off;
    if (absent != MEMBER_UNKNOWN)
        state->absent = absent;
    if (absent == MEMBER_DEAD)
        state->role = MEMBER_UNKNOWN;

    return is_new && state->role != MEMBER_STOPPED;
}

/* Updates a member's state by an item about it.  Returns false if the item changes nothing and
 * makes no event. */
static bool apply_item(struct member_state *state, const struct item *item) {
    const struct member_state before = *state;

    if (item->what == LOGGED_STOPS)
        state->stopped_us = item->t_us;
    if (item->is_line)
        apply_line(state, item->entry, item->t_us);

    switch (item->kind) {
    case ITEM_LINE:
        /* A member that is shown as shut down is not said to follow anybody. */
        return item->what != LOGGED_FOLLOWS || state->role != MEMBER_STOPPED ||
               item->entry->watcher;
    case ITEM_FROM:
        /* A new tenure clears all that was known.  Without a READY to come, it acts at once. */
        *state = (struct member_state){ .tenure = MEMBER_ELECTED,
                                        .follows = NODE_NONE,
                                        .term = term_of(item->tenure->term) };
        if (item->has_sequel)
            return true;
        __attribute__((fallthrough));
    case ITEM_READY:
        state->tenure = item->tenure->hearsay ? MEMBER_HEARSAY : MEMBER_LEADER;
        return true;
    case ITEM_UNTIL:
        state->tenure = item->has_sequel ? MEMBER_POWERLESS : MEMBER_UNKNOWN;
        state->runs_on = item->tenure->quit != NULL;
        if (item->what == LOGGED_STOPS)
            state->role = MEMBER_STOPPED;
        /* The ending may be a failure; it makes an event even if that was known. */
        (void)apply_absence(state, item->what);
        return true;
    case ITEM_CLAIMED:
        state->tenure = MEMBER_UNKNOWN;
        return true;
    case ITEM_ABSENT:
        return apply_absence(state, item->what);
    case ITEM_BACK:
        state->absent = MEMBER_UNKNOWN;
        state->cut_off = false;
        /* The return of a dead member makes no event: its line that it starts does. */
        return before.cut_off || (before.absent != MEMBER_UNKNOWN && before.absent != MEMBER_DEAD);
    case ITEM_SHUTDOWN:
        /* The shutdown of a leader is told by the end of its tenure. */
        if (state->role == MEMBER_STOPPED || state->role == MEMBER_WATCHER ||
            state->tenure != MEMBER_UNKNOWN)
            return false;
        state->role = MEMBER_STOPPED;
        state->follows = NODE_NONE;
        return true;
    case ITEM_UNKNOWN:
        /* Only a status that rests on its own lines becomes unknown. */
        if (state->role == MEMBER_STOPPED || status_of(state) != state->role)
            return false;
        state->role = MEMBER_UNKNOWN;
        state->follows = NODE_NONE;
        return before.role != MEMBER_UNKNOWN;
    default:
        return true;
    }
}

/* A member may log one demotion in several lines.  Only the first is told as a step down, and the
 * others only say that it is a follower.
 * Case: Patroni, tests/logs/series/patroni. */
static void tell_step_down_once(struct member_state *state, struct item *item) {
    if (item->what != LOGGED_GIVES_UP && item->what != LOGGED_STEPS_DOWN)
        return;

    if (item->kind == ITEM_LINE && state->stepped_down && state->tenure == MEMBER_UNKNOWN)
        item->what = LOGGED_FOLLOWER;

    /* Only the end of a tenure that was seen makes later lines repetitions. */
    state->stepped_down |= item->kind != ITEM_LINE;
}

/* ---- events ---------------------------------------------------------------------------------- */

/* One log under two names: another member has the same line with the same stamp.
 * Case: etcd, tests/transcripts/logs_special.txt "One log under two names". */
static bool is_duplicate(const struct analysis *analysis, const struct entry *entry) {
    /* Only so many earlier entries are searched, which bounds the work. */
    enum { NEAR = 1000 }; /* entries */
    for (const struct entry *line = entry; line > analysis->entries.data && entry - line < NEAR;) {
        line--;
        if (line->member != entry->member && line->fact->at.from_us == entry->fact->at.from_us &&
            quotes_equal(line->fact, entry->fact))
            return true;
    }

    return false;
}

/* Fills in the parts of an event that come from the log line behind its item: the file, number
 * and text, and if the item is that line itself, its term and the message that it sends or
 * receives. */
static void put_entry(const struct analysis *analysis, const struct item *item, struct event *out) {
    const struct entry *entry = item->entry;
    const struct fact *fact = entry->fact;
    const struct log_rule *rule = fact->rule;

    /* A long path loses its folders, unless they tell whose log it is; then it loses its front. */
    const size_t fits = sizeof out->logged.file - 1;
    const char *path = entry->log->path, *slash = strrchr(path, '/');
    if (strlen(path) > fits && slash != NULL && text_starts(slash + 1, entry->log->stem))
        path = slash + 1;
    if (strlen(path) > fits)
        path += strlen(path) - fits;

    text_copy(out->logged.file, sizeof out->logged.file, path);
    text_copy(out->logged.text, sizeof out->logged.text, quotes_text(fact).data);
    out->log_line = fact->line_no < UINT32_MAX ? (uint32_t)fact->line_no : UINT32_MAX;
    /* `shifted`: the correction of its clock has moved the line off its own stamp. */
    out->logged.shifted = entry->at.from_us > fact->at.to_us || entry->at.to_us < fact->at.from_us;

    /* For a failure that was inferred from a timeout, tell how long the line's writer waited. */
    const bool fails =
        item->kind == ITEM_UNTIL || item->kind == ITEM_ABSENT || item->kind == ITEM_GAP;
    /* A closed connection or a request to take over needs no timeout. */
    const bool waited =
        entry_means(entry, MEANS(MISSED) | MEANS(LOST) | MEANS(DOWN) | MEANS_CAMPAIGN) &&
        !entry_means(entry, MEANS(GONE) | MEANS(HANDED));
    if (fails && waited && item->inferred && entry->at.from_us > item->t_us)
        out->waited_ms = (uint32_t)((span_middle(entry->at) - item->t_us) / US_PER_MS);
    if (!item->is_line)
        return;

    out->term = term_of(entry->term);
    /* `watcher`: the line is from the watcher of a real member.  `own_term`: the member itself
     * logs that it has won this very term, and the line is not a copy from another log.  The
     * monitor judges "one leader in a term" only by such lines. */
    out->logged.watcher = entry->watcher && !analysis->member[entry->member].only_watches;
    out->logged.own_term = (rule->means & MEANS(LEADER)) != 0 && !entry->watcher &&
                           term_of(fact->term) != TERM_NONE && !is_duplicate(analysis, entry);
    const char *word = rule->sends;

    if (rule->receives[0] != '\0') {
        word = rule->receives;
        /* `caused`: the line that sent the message is known. */
        out->logged.caused = entry->cause != NULL;
        out->from = entry->cause != NULL ? entry->cause->member : entry->who;
        if (item->what == LOGGED_RECEIVES)
            out->other_member = out->from;
    }

    /* `topic` is the message's name or the subject of a warning, and is left out rather than
     * cut. */
    if (item->what == LOGGED_WARNS)
        word = rule->words;
    if (strlen(word) < sizeof out->topic)
        text_copy(out->topic, sizeof out->topic, word);
}

/* Makes the event for an item, with the state of its member after it.  Times in events count
 * from began_us. */
static void make_event(const struct log_player *self, const struct item *item, struct event *out) {
    memset(out, 0, sizeof *out);
    out->kind = EVENT_LOG;
    out->t_us = item->t_us - self->began_us;
    out->earliest_us = item->at.from_us - self->began_us;
    out->latest_us = item->at.to_us - self->began_us;
    out->least_us = time_max(item->length.least_us, 0);
    out->most_us = time_max(item->length.most_us, 0);
    out->node = item->member;
    out->other_member = item->other;
    out->from = NODE_NONE;
    out->follows = NODE_NONE;
    out->term = TERM_NONE;
    out->term_after = TERM_NONE;
    out->logged.what = (uint8_t)item->what;
    out->logged.inferred = item->inferred;
    out->unsure = item->unsure;
    out->logged.assumed = item->length.assumed;
    if (item->entry != NULL)
        put_entry(self->analysis, item, out);
    /* Unless its own line states the term that it won, a new leader gets that of its tenure. */
    if (item->kind == ITEM_FROM && !out->logged.own_term)
        out->term = term_of(item->tenure->term);
    if (item->member == NODE_NONE)
        return;

    const struct member_state *state = &self->state[item->member];
    out->logged.status = (uint8_t)status_of(state);
    out->logged.cut_off = state->cut_off;
    out->follows = state->follows;
    out->term_after = state->term;
}

/* Takes the events that the monitor passes on, and the violations that it adds. */
static void queue_event(struct event_sink *sink, const struct event *event) {
    struct log_player *self = (struct log_player *)sink;
    self->ready[self->ready_count++] = *event;
}

/* Returns the next event in `out`, or false at the end.  Each item's event passes through the
 * monitor, which checks the safety properties and queues the event with any violations behind
 * it. */
bool to_events_next(struct log_events *self, struct event *out) {
    struct log_player *player = self->player;
    while (player->taken == player->ready_count) {
        if (player->next == player->count)
            return false;

        struct item *item = &player->items[player->next++];
        if (item->member != NODE_NONE)
            tell_step_down_once(&player->state[item->member], item);
        if (item->member != NODE_NONE && !apply_item(&player->state[item->member], item))
            continue;

        make_event(player, item, out);
        /* monitor_event() gives the event its sequence number, and fills `ready` by
         * queue_event(). */
        player->taken = 0;
        player->ready_count = 0;
        monitor_event(&player->monitor, out);
        self->verdict = player->monitor.verdict;
    }

    *out = player->ready[player->taken++];
    return true;
}

/* Fills in the header of the trace: the system, the members and their clocks, the time that the
 * logs cover, and when the first thing went wrong. */
static void make_header(const struct log_player *self, struct trace_header *out) {
    const struct analysis *analysis = self->analysis;
    struct logs_header *logs = &out->logs;
    /* This fills in the parts of a header that only runs have, and needs at least one member. */
    header_of_logs(out, analysis->members);
    text_copy(logs->system, sizeof logs->system, analysis->title);
    text_copy(logs->term, sizeof logs->term, analysis->system->term);

    for (uint8_t i = 0; i < analysis->members; i++) {
        const struct member *member = &analysis->member[i];
        const int64_t within_us = clocks_error_us(member);
        text_format(logs->name[i], sizeof logs->name[i], "%s", member->name);
        logs->ahead_us[i] = member->ahead_us;
        /* An error that is absurdly large counts as unbounded. */
        logs->within_us[i] = within_us < TIME_NEVER / 4 ? within_us : TIME_NEVER;
        if (!member->has_log)
            logs->unlogged = set_with(logs->unlogged, i);
    }

    /* `clock` is the member whose clock is the common one.  With `majority`, a leader needs one,
     * and the monitor checks that no term has two winners. */
    logs->clock = analysis->reference;
    logs->majority = !leads_alone(analysis);
    logs->together = leads_together(analysis);
    logs->zoned = analysis->zoned;
    logs->dated = analysis->dated;
    logs->zone_us = analysis->zoned ? analysis->zone_s * US_PER_S : 0;
    logs->began_us = self->began_us;
    logs->last_us = analysis->logs.to_us - self->began_us;

    /* The incident is shown at the moment that its item got: the first end of a tenure, gap or
     * overlap that is not surely before it.  A leader that VANISHES from the logs need not have
     * failed. */
    int64_t t_us = analysis_incident_us(analysis);
    for (const struct item *item = self->items; item < self->items + self->count; item++) {
        const bool wrong =
            item->kind == ITEM_UNTIL || item->kind == ITEM_GAP || item->kind == ITEM_OVERLAP;
        if (!wrong || item->what == LOGGED_VANISHES || item->at.to_us < t_us)
            continue;
        t_us = item->t_us;
        break;
    }

    logs->incident_us = t_us == TIME_NEVER ? TIME_NEVER : time_max(t_us - self->began_us, 0);
}

/* Makes all items of the analysis, and the header.  If the logs are `live`, still growing, no
 * events mark their end. */
enum err to_events_open(struct log_events *self, const struct analysis *analysis, bool live) {
    /* The most items there can be: the logs' two ends, two for each member, entry, absence and gap,
     * five for a tenure, and one for each overlap and span of activity. */
    size_t most = 2 + 2 * NODES_MAX + 2 * analysis->entries.count + 5 * analysis->tenures.count +
                  2 * (analysis->absences.count + analysis->gaps.count) + analysis->overlaps.count;
    for (uint8_t i = 0; i < analysis->members; i++)
        most += analysis->member[i].activity.count;

    memset(self, 0, sizeof *self);
    struct log_player *player = calloc(1, sizeof *player);
    self->player = player;
    if (player == NULL)
        return ERR_NO_MEMORY;

    player->sink.put = queue_event;
    player->analysis = analysis;
    player->items = calloc(most, sizeof *player->items);
    /* One more each, because calloc() of nothing may return NULL. */
    player->moments = calloc(analysis->tenures.count + 1, sizeof *player->moments);
    player->lines = calloc(analysis->entries.count + 1, sizeof *player->lines);
    const bool ok = player->items != NULL && player->moments != NULL && player->lines != NULL;
    if (ok)
        make_items(player, live);

    free(player->moments);
    free(player->lines);
    if (!ok) {
        to_events_close(self);
        return ERR_NO_MEMORY;
    }

    for (uint8_t i = 0; i < analysis->members; i++) {
        const enum member_status role =
            analysis->member[i].only_watches ? MEMBER_WATCHER : MEMBER_UNKNOWN;
        player->state[i] = (struct member_state){ role, .follows = NODE_NONE, .term = TERM_NONE };
    }

    make_header(player, &self->header);
    monitor_init(&player->monitor, &self->header, &player->sink);
    return ERR_NONE;
}

void to_events_close(struct log_events *self) {
    if (self->player != NULL)
        free(self->player->items);
    free(self->player);
    self->player = NULL;
}
