/* The analysis of systems that have `= leads together`.
 *
 * A tenure is a stay of one member in a Primary component, and a wait a time in which it runs
 * outside of one.  Both rest on its own lines, for it logs each change of the membership.  Tenures
 * do not replace each other, and there are no overlaps.  A component can shrink to one member and
 * stay Primary, so a gap takes the logs of all members.  findings.h describes these terms. */
#include "logs/analyse/together.h"

#include <stdlib.h>

#include "base/node.h"
#include "base/time.h"
#include "logs/analyse/activity.h"
#include "logs/analyse/analyzer.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/analyse/timing.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"

enum {
    /* Lines that are no further apart than this are about one change of the membership.
     * Case: Galera, tests/logs/cases/galera-run-all-down. */
    SAME_VIEW_US = 2000000,
};

#define MEANS_INSIDE (MEANS(LEADER) | MEANS(LEADS))
#define MEANS_OUTSIDE (MEANS(DOWN) | MEANS(LEADERLESS))
#define MEANS_LEAVING (MEANS(RESIGNS) | MEANS(STOP) | MEANS(CRASHED))

enum standing { STANDING_UNKNOWN, STANDING_STARTED, STANDING_IN, STANDING_OUT, STANDING_LEFT };

/* What the lines so far say about one member. */
struct participant {
    enum standing standing;
    struct tenure tenure;       /* with STANDING_IN */
    size_t wait;                /* with STANDING_OUT, an index */
    bool has_dropped_out;       /* since it started */
    bool is_joining;            /* with STANDING_IN: it waits for a state transfer */
    int64_t known_us;           /* since when its standing is known */
    int64_t view_us;            /* when it last logged that it is inside */
    const struct entry *paused; /* its last pause since then, or NULL */
    const struct entry *missed; /* the first line since then that it would react to, or NULL, … */
    int64_t reacts_by_us;       /* … by this time if it ran */
};

struct component_finder {
    struct analyzer *analyzer;
    struct analysis *analysis;
    struct participant member[NODES_MAX];
    int64_t noticed_us; /* a member that runs logs the loss of another within this time */
    uint32_t size;      /* of the largest component, or 0 if no line says */
};

/* ---- tenures and waits ----------------------------------------------------------------------- */

static void expect_reaction(struct participant *member, const struct entry *line, int64_t by_us) {
    if (member->missed != NULL)
        return;

    member->missed = line;
    member->reacts_by_us = by_us;
}

/* The tenure that a line reveals.  With `led_before`, no line shows its beginning. */
static struct tenure tenure_from(const struct entry *entry, bool led_before) {
    return (struct tenure){ .member = entry->member,
                            .term = FACT_NO_TERM,
                            .from = entry->at,
                            .ready = entry->at,
                            .led_before = led_before,
                            .other = NODE_NONE,
                            .clock = entry->member,
                            .began = entry };
}

/* A member that waits for a state transfer turns clients away as if it were outside.  If that takes
 * long, its tenure may begin as late as `over`.
 * Case: Galera, tests/logs/runs/galera-slow-transfer. */
static void doubt_joining(struct tenure *tenure, struct span over) {
    if (over.from_us - tenure->from.to_us > SAME_VIEW_US)
        tenure->from.to_us = tenure->ready.to_us = over.to_us;
}

/* Ends a tenure and adds it.  The other members of its component must notice that. */
static void add_tenure(struct component_finder *self, struct tenure tenure, enum ending ending,
                       struct span until, const struct entry *evidence) {
    until.from_us = time_max(until.from_us, tenure.from.from_us);
    until.to_us = time_max(until.to_us, until.from_us);
    if (self->member[tenure.member].is_joining)
        doubt_joining(&tenure, span_at(until.from_us));

    tenure.ending = ending;
    tenure.until = tenure.claimed = ending == ENDING_NONE ? span_at(until.to_us) : until;
    tenure.seen_us = until.from_us;
    tenure.ended = evidence;
    self->analyzer->no_memory |= !list_add(&self->analysis->tenures, tenure);

    for (uint8_t i = 0; i < self->analysis->members && ending == ENDING_DIED; i++) {
        if (self->member[i].view_us <= until.from_us + SAME_VIEW_US)
            expect_reaction(&self->member[i], evidence, until.to_us + self->noticed_us);
    }
}

/* Ends the tenure of a member that logs that it is outside.  If it has just woken from a pause,
 * the others have dropped it during that. */
static void drop_out(struct component_finder *self, const struct entry *entry) {
    const struct participant *member = &self->member[entry->member];
    const struct entry *paused = member->paused;
    struct tenure tenure = member->tenure;
    if (paused == NULL || entry->at.from_us - paused->at.to_us > self->noticed_us) {
        tenure.quit = entry;
        add_tenure(self, tenure, ENDING_PARTITIONED, entry->at, entry);
        return;
    }

    /* The pause is measured from the last round of a timer. */
    const int64_t from_us = paused->at.from_us - paused->fact->long_us;
    tenure.reason = paused;
    add_tenure(self, tenure, ENDING_PAUSED, (struct span){ from_us, from_us + SAME_VIEW_US },
               paused);
}

static void on_inside(struct component_finder *self, const struct entry *entry) {
    struct participant *member = &self->member[entry->member];
    if (member->standing == STANDING_OUT) {
        struct wait *wait = &self->analysis->waits.data[member->wait];
        wait->over = entry;
        wait->seen_us = entry->at.from_us;
    }

    if (member->standing != STANDING_IN)
        member->tenure = tenure_from(entry, member->standing == STANDING_UNKNOWN);
    else if (member->is_joining && entry->means == MEANS(LEADS))
        doubt_joining(&member->tenure, entry->at);

    /* Further views do not end a transfer.  After a start, it is part of starting. */
    if (member->standing != STANDING_IN || entry_means(entry, MEANS(LEADS)))
        member->is_joining = entry_means(entry, MEANS(COPIES)) && member->has_dropped_out;

    member->standing = STANDING_IN;
    member->view_us = entry->last_us;
    member->paused = NULL;
    member->missed = NULL;
    if (entry->fact->count > self->size)
        self->size = entry->fact->count;
}

/* Did the writer's wait end just before this line?  Then it has not really ended, for the layers
 * of a server log a series of changes each at its own pace. */
static bool has_just_joined(const struct component_finder *self, const struct entry *entry) {
    const struct participant *member = &self->member[entry->member];
    return self->analysis->waits.count > 0 &&
           self->analysis->waits.data[member->wait].over == member->tenure.began &&
           entry->at.from_us - member->tenure.from.from_us < SAME_VIEW_US;
}

static void on_outside(struct component_finder *self, const struct entry *entry) {
    struct analysis *analysis = self->analysis;
    struct participant *member = &self->member[entry->member];
    if (member->standing == STANDING_IN && has_just_joined(self, entry)) {
        analysis->waits.data[member->wait].over = NULL;
        member->standing = STANDING_OUT;
    }

    if (member->standing == STANDING_IN)
        drop_out(self, entry);

    member->has_dropped_out |=
        member->standing != STANDING_STARTED && member->standing != STANDING_OUT;

    /* A member that leaves passes through a component of its own. */
    if (member->standing == STANDING_LEFT || member->standing == STANDING_OUT)
        return;

    const struct wait wait = { entry, .seen_us = entry->last_us, .lost = NODE_NONE,
                               .after_start = member->standing == STANDING_STARTED };
    self->analyzer->no_memory |= !list_add(&analysis->waits, wait);
    member->wait = analysis->waits.count - 1;
    member->standing = self->analyzer->no_memory ? STANDING_LEFT : STANDING_OUT;
}

/* If the member waits, it has done so until this time. */
static void extend_wait(struct component_finder *self, uint8_t node, int64_t until_us) {
    if (self->member[node].standing != STANDING_OUT)
        return;

    struct wait *wait = &self->analysis->waits.data[self->member[node].wait];
    wait->seen_us = time_max(wait->seen_us, until_us);
}

static void on_leaving(struct component_finder *self, const struct entry *entry) {
    struct participant *member = &self->member[entry->member];
    enum ending ending = entry_means(entry, MEANS(STOP)) ? ENDING_STOPPED : ENDING_RESIGNED;
    if (entry_means(entry, MEANS(CRASHED)))
        ending = ENDING_DIED;

    member->tenure.quit = entry;
    member->tenure.reason = ending == ENDING_STOPPED ? NULL : entry;
    if (member->standing == STANDING_IN)
        add_tenure(self, member->tenure, ending, entry->at, entry);

    extend_wait(self, entry->member, entry->at.from_us);
    member->standing = STANDING_LEFT;
}

/* A member that starts without having left has died. */
static void on_start(struct component_finder *self, const struct entry *entry) {
    struct participant *member = &self->member[entry->member];
    struct span down = activity_downtime(&self->analysis->member[entry->member], entry);
    down = (struct span){ time_max(down.from_us, member->view_us), entry->at.to_us };
    if (member->missed != NULL && member->reacts_by_us >= down.from_us)
        down.to_us = time_min(down.to_us, member->reacts_by_us);

    /* Its last line may be as early as the precision of the stamps allows. */
    down.from_us -= entry->at.to_us - entry->at.from_us;
    if (member->standing == STANDING_IN)
        add_tenure(self, member->tenure, ENDING_DIED, down, entry);

    extend_wait(self, entry->member, down.from_us);
    member->standing = STANDING_STARTED;
    member->has_dropped_out = false;
}

static void on_line(struct component_finder *self, const struct entry *entry) {
    struct participant *member = &self->member[entry->member];
    if (member->standing == STANDING_UNKNOWN)
        member->known_us = entry->at.to_us;

    if (entry_means(entry, MEANS_INSIDE))
        on_inside(self, entry);
    else if (entry_means(entry, MEANS_OUTSIDE))
        on_outside(self, entry);
    else if (entry_means(entry, MEANS_LEAVING))
        on_leaving(self, entry);
    else if (entry_means(entry, MEANS(START)))
        on_start(self, entry);
    else if (entry_means(entry, MEANS(PAUSED)))
        member->paused = entry;
    else if (entry_means(entry, MEANS(MISSED)) && entry->who != NODE_NONE)
        expect_reaction(&self->member[entry->who], entry, entry->at.to_us);
}

/* What a member is when its log ends is known until its last line. */
static void on_end_of_log(struct component_finder *self, uint8_t node) {
    const struct analysis *analysis = self->analysis;
    const struct participant *member = &self->member[node];
    const int64_t last_us = activity_last_us(&analysis->member[node], TIME_NEVER);
    extend_wait(self, node, last_us);
    if (member->standing != STANDING_IN)
        return;

    /* After so long a pause it has been dropped, though it has not logged that yet. */
    if (member->paused != NULL && member->paused->fact->long_us > self->noticed_us &&
        last_us - member->paused->at.to_us <= self->noticed_us) {
        drop_out(self, member->paused);
        return;
    }

    const struct entry *missed = member->missed;
    const int64_t seen_us = last_us - span_length_us(member->tenure.began->at);
    if (missed != NULL && missed->who == node && missed->at.from_us > last_us)
        add_tenure(self, member->tenure, ENDING_SILENT,
                   (struct span){ seen_us, missed->at.to_us + self->noticed_us }, missed);
    else
        add_tenure(self, member->tenure, ENDING_NONE,
                   (struct span){ seen_us, analysis->logs.to_us }, NULL);
}

/* ---- gaps ------------------------------------------------------------------------------------ */

/* Finds the time in which the standing of every member is known.  Returns false if the log of
 * some member may be missing. */
static bool find_all_known(const struct component_finder *self, struct span *out) {
    uint32_t known = 0;
    *out = self->analysis->logs;
    for (uint8_t i = 0; i < self->analysis->members; i++) {
        if (self->member[i].standing == STANDING_UNKNOWN)
            return false;

        known++;
        out->from_us = time_max(out->from_us, self->member[i].known_us);
        out->to_us = time_min(out->to_us, self->analysis->member[i].logs.to_us);
    }

    return self->size > 1 && known >= self->size;
}

/* Adds the gap between two tenures, if it is certain.  `after` is NULL at the end of the logs. */
static void add_gap(struct component_finder *self, struct span from, const struct tenure *before,
                    const struct tenure *after) {
    struct span known, until = after != NULL ? after->from : span_at(self->analysis->logs.to_us);
    if (!find_all_known(self, &known))
        return;

    from.to_us = time_max(from.to_us, known.from_us);
    until.from_us = time_min(until.from_us, known.to_us);
    if (until.from_us - from.to_us < US_PER_MS)
        return;

    struct gap gap = { from, until, .before = before, .after = after };
    gap.length.least_us = until.from_us - from.to_us;
    gap.length.most_us = until.to_us - from.from_us;
    self->analyzer->no_memory |= !list_add(&self->analysis->gaps, gap);
}

static void find_gaps(struct component_finder *self) {
    const struct tenure *latest = NULL; /* of the tenures so far, the one that may end last */
    struct span all_out = span_at(TIME_PAST);

    for (size_t i = 0; i < self->analysis->tenures.count; i++) {
        const struct tenure *tenure = &self->analysis->tenures.data[i];
        if (latest != NULL)
            add_gap(self, all_out, latest, tenure);
        if (tenure->until.to_us >= all_out.to_us)
            latest = tenure;

        all_out.from_us = time_max(all_out.from_us, tenure->until.from_us);
        all_out.to_us = time_max(all_out.to_us, tenure->until.to_us);
    }

    if (latest != NULL)
        add_gap(self, all_out, latest, NULL);
}

static int by_beginning(const void *left, const void *right) {
    const struct tenure *a = left, *b = right;
    return compare(a->began - b->began, 0);
}

void together_find(struct analyzer *analyzer) {
    struct analysis *analysis = analyzer->analysis;
    struct component_finder self = { analyzer, analysis,
                                     .noticed_us =
                                         timing_delay(analysis, &analysis->system->silence).to_us };

    for (size_t i = 0; i < analysis->entries.count; i++)
        on_line(&self, &analysis->entries.data[i]);
    for (uint8_t i = 0; i < analysis->members; i++)
        on_end_of_log(&self, i);

    qsort(analysis->tenures.data, analysis->tenures.count, sizeof(struct tenure), by_beginning);
    find_gaps(&self);
}
