/* Builds `struct log` from the lines of one process in one file.
 *
 * Lines wait in a queue, where their neighbours can refine and order their times.  When they leave
 * it, repeated facts are folded and times merged into spans, so memory does not grow with the log.
 *
 * To fold is to count an equal line in an earlier fact.  A segment is a run of lines between two
 * backward jumps of the clock. */
#include "logs/read/builder.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "base/text.h"
#include "base/time.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"

/* A line in the queue. */
struct queued_line {
    struct span at;
    uint64_t hash;         /* of its text and a fine stamp; 0: it has none */
    int64_t order_us;      /* sort key */
    uint32_t number;       /* tie breaker: its position in the queue */
    uint32_t first, facts; /* its range of queued facts */
    bool stamped;
    char head[LINE_HEAD_BYTES]; /* how it begins, which shows its format */
    bool late;                  /* a later stamp came before it */
};

/* A fact that repetitions can still be folded into. */
struct line_fold {
    size_t fact;            /* its index */
    int64_t gap_us;         /* since the previous equal fact; -1: none */
    size_t earlier_facts;   /* how many its series has before it */
    int64_t longest_gap_us; /* between those */
};
enum { FOLDS_MAX = 64 };
enum {
    LONG_LOG_FACTS = 2000,   /* a segment with more is folded more eagerly */
    LONG_SERIES_FACTS = 100, /* and so is a series */
    ROUTINE_FACTS = 4,       /* so many of a routine series are kept in any case */
    STEADY_LINES = 32,       /* a few early lines hardly change the mean pace of so many */
};

/* A run of lines between two backward clock jumps.  It becomes one `struct log`. */
struct segment {
    LIST(struct fact) facts;
    LIST(struct span) spans;
    uint64_t lines;     /* how many it has */
    size_t spans_max;   /* thin out beyond this count; 0: not set yet */
    bool late;          /* its facts need sorting */
    uint64_t last_hash; /* of its last line that has one */
    bool echoes;        /* it repeats that line of the previous segment */
    struct line_fold folds[FOLDS_MAX];
    int fold_count;
};

enum {
    /* A log that has no line for this long has a pause, which separates two spans.
     * Case: any system, tests/unit/logs_files.c "shuffled_lines_are_sorted_into_few_logs". */
    PAUSE_US = 500000,
    /* Pauses this close to a fact are kept however long the log is.
     * Case: any system, tests/unit/logs_files.c
     * "a_long_log_keeps_only_the_pauses_near_an_event_and_the_unusual_ones". */
    NEAR_US = 30000000,
    /* Equal lines that are further apart than this are never folded into one fact.
     * Case: any system, tests/unit/logs_files.c
     * "a_log_with_the_newest_line_first_is_reversed_even_within_a_second". */
    PACE_MAX_US = 60000000,
    /* Lines at a steady pace may be this much early or late.
     * Case: ZooKeeper, tests/logs/cases/zookeeper-83. */
    JITTER_US = 250000,
    /* The last lines of a log, within this time of its end, may be incomplete where another
     * overlaps it.
     * Case: any system, tests/unit/logs_files.c "a_clock_that_jumps_back_begins_another_log". */
    OVERLAP_EDGE_US = 1000000,
    /* Stamps that go back by more than this may be a jump of the clock; otherwise they are late
     * lines.
     * Case: any system, tests/unit/logs_files.c "a_clock_that_jumps_back_begins_another_log". */
    JUMP_US = 2000000,
    /* No line is written later than this after its stamp.
     * Case: etcd, tests/transcripts/logs_special.txt "Two last lines that are minutes early". */
    LATE_MAX_US = 60000000,
    /* Several lines in a row are no later than this, unless the stamps go back again and again.
     * Case: any system, tests/unit/logs_files.c "a_clock_that_jumps_back_begins_another_log". */
    RUN_LATE_MAX_US = 10000000,
    /* Time zones differ by at least this much. */
    ZONE_MIN_US = 900000000,
    /* A stamp whose precision is no better than this is narrowed by the lines around it.
     * Case: any system, tests/unit/logs_files.c
     * "the_lines_around_it_narrow_a_stamp_of_whole_seconds_or_a_missing_one". */
    COARSE_US = 100000,
};

enum { FAR_PAUSES_MAX = 2048 }; /* how many other pauses are kept */

/* ---- spans ----------------------------------------------------------------------------------- */

static int by_value(const void *left, const void *right) {
    return compare(*(const int64_t *)left, *(const int64_t *)right);
}

/* Bounds the memory of a long log: merges spans across the shortest pauses that are far from any
 * fact.  Returns false if memory runs out. */
static bool thin_out(struct segment *self) {
    /* The times of all facts, and of the newest line, which a fact may still follow. */
    size_t count = 0;
    int64_t *times = malloc((2 * self->facts.count + 1) * sizeof *times);
    if (times == NULL)
        return false;

    struct span *spans = self->spans.data;

    for (size_t i = 0; i < self->facts.count; i++) {
        const struct fact *fact = &self->facts.data[i];
        /* Of times that lie close together, the first and the last are enough. */
        if (count >= 2 && times[count - 2] <= times[count - 1] &&
            times[count - 1] <= fact->at.from_us && fact->at.from_us - times[count - 2] <= NEAR_US)
            count--;

        times[count++] = fact->at.from_us;
        if (fact->times > 1)
            times[count++] = fact->last_us;
    }

    times[count] = spans[self->spans.count - 1].to_us;
    list_sort(times, count + 1, sizeof *times, by_value);

    size_t far = SIZE_MAX;

    /* Close ever longer pauses until few enough are left. */
    for (int64_t shorter_us = 2 * PAUSE_US; far > FAR_PAUSES_MAX; shorter_us *= 2) {
        const int64_t *next = times;
        size_t kept = 0;
        far = 0;

        for (size_t i = 1; i < self->spans.count; i++) {
            const struct span pause = { spans[kept].to_us, spans[i].from_us };
            /* This stops within `times`, whose last is no earlier than the end of the last span. */
            while (*next < pause.from_us - NEAR_US)
                next++;
            const bool is_far = *next > pause.to_us + NEAR_US;

            if (is_far && pause.to_us - pause.from_us < shorter_us) {
                spans[kept].to_us = spans[i].to_us;
            } else {
                spans[++kept] = spans[i];
                far += is_far;
            }
        }

        self->spans.count = kept + 1;
    }

    free(times);
    /* Let the spans grow by half and more before the next time, so that the cost is spread. */
    self->spans_max =
        self->spans.count + self->spans.count / 2 + self->facts.count / 4 + FAR_PAUSES_MAX;
    return true;
}

/* Notes that a line was written at this time: adds it to the spans, joining those that no pause
 * separates.  Returns false if memory runs out. */
static bool add_span(struct segment *self, struct span at) {
    if (!list_grow(&self->spans))
        return false;

    struct span *spans = self->spans.data;

    /* Find the first span that it touches.  Usually that is the last one. */
    const size_t count = self->spans.count;
    size_t first = count > 1 && spans[count - 2].to_us + PAUSE_US <= at.from_us ? count - 1 : 0;

    for (size_t high = count; first < high;) {
        const size_t middle = first + (high - first) / 2;
        if (spans[middle].to_us + PAUSE_US <= at.from_us)
            first = middle + 1;
        else
            high = middle;
    }

    size_t end = first; /* of the spans that it touches */
    for (; end < count && spans[end].from_us < at.to_us + PAUSE_US; end++) {
        if (spans[end].from_us < at.from_us)
            at.from_us = spans[end].from_us;
        if (spans[end].to_us > at.to_us)
            at.to_us = spans[end].to_us;
    }

    /* Replace the spans [first, end) by `at`.  If it touches none, that inserts it. */
    if (end < count)
        memmove(spans + first + 1, spans + end, (count - end) * sizeof *spans);
    spans[first] = at;
    self->spans.count = first + 1 + count - end;
    /* Thin out only beyond `spans_max`, and only if there are well more spans than pauses that
     * are kept anyway. */
    return self->spans.count <= self->spans_max ||
           self->spans.count <= 2 * (size_t)FAR_PAUSES_MAX || thin_out(self);
}

/* ---- which facts can be folded --------------------------------------------------------------- */

/* May repetitions of this rule's lines be folded into one fact?  They may if they state a
 * condition, not an event. */
static bool folds(const struct log_rule *rule) {
    /* The table MEANINGS says of each meaning whether it is such a condition. */
    const uint64_t folding = 0
#define X(symbol, word, folds, says) | ((folds) ? MEANS(symbol) : 0)
        MEANINGS(X)
#undef X
        ;
    return (rule->means & ~folding) == 0 && rule->sends[0] == '\0' && rule->receives[0] == '\0';
}

/* Do they say the same, at whatever time?  Names are interned, so pointers are compared. */
static bool same_content(const struct fact *a, const struct fact *b) {
    return a->rule == b->rule && fact_names_equal(a->names, b->names) && a->term == b->term &&
           a->count == b->count && a->long_us == b->long_us;
}

/* Are they the same kind of line?  The lines of a cause are so whatever their numbers. */
static bool same_series(const struct fact *a, const struct fact *b) {
    if (a->rule != b->rule)
        return false;
    if (a->rule->cause != NULL)
        return a->names->me == b->names->me && a->names->who == b->names->who &&
               a->names->group == b->names->group;
    return same_content(a, b);
}

/* Are both interned names given, and different? */
static bool differ(const char *a, const char *b) {
    return a != b && *a != '\0' && *b != '\0';
}

/* Who the process thinks is the leader. */
enum belief { BELIEVES_NOTHING, BELIEVES_ITSELF, BELIEVES_ANOTHER, BELIEVES_NOBODY };

/* Who leads, according to this fact. */
static enum belief belief_of(const struct fact *fact) {
    const uint64_t means = fact->rule->means;
    if ((means & MEANS(LEADS)) != 0)
        return BELIEVES_ITSELF;
    if ((means & (MEANS(LOST) | MEANS(PROBES) | MEANS(LEADERLESS) | MEANS(VACANT))) != 0)
        return BELIEVES_NOBODY;
    if ((means & (MEANS(FOLLOWS) | MEANS(NAMES) | MEANS(FOLLOWER))) == 0)
        return BELIEVES_NOTHING;

    return *fact->names->who != '\0' && fact->names->who == fact->names->me ? BELIEVES_ITSELF
                                                                            : BELIEVES_ANOTHER;
}

/* What the fact says about contact with a member: MEANS(HEARS), MEANS(MISSED), MEANS(GONE), or 0
 * for nothing. */
static uint64_t contact_of(const struct fact *fact) {
    const uint64_t means = fact->rule->means;
    /* To hear a member act as a leader (RIVAL), or to follow it, is to hear it. */
    if ((means & (MEANS(HEARS) | MEANS(RIVAL) | MEANS(FOLLOWS))) != 0)
        return MEANS(HEARS);
    return means & (MEANS(MISSED) | MEANS(GONE));
}

/* Does the newer fact contradict the older one, and so end its series? */
static bool supersedes(const struct fact *newer, const struct fact *older) {
    if (newer->rule->system != older->rule->system)
        return false;
    /* An event ends every series of its system. */
    if (!folds(newer->rule))
        return true;
    /* The elections in one log do not affect each other. */
    if (differ(newer->names->group, older->names->group))
        return false;
    /* In a paste, another member is writing now. */
    if (newer->rule == older->rule && differ(newer->names->me, older->names->me))
        return true;
    /* A setting has got a new value. */
    if (newer->rule == older->rule && (newer->rule->means & (MEANS(TIMEOUT) | MEANS(TIMES))) != 0)
        return true;

    /* The contact with the same member has changed. */
    const uint64_t contact = contact_of(newer), earlier = contact_of(older);
    if (contact != 0 && earlier != 0 && contact != earlier &&
        !differ(newer->names->who, older->names->who))
        return true;

    /* The writer has changed its mind about who leads, or about the term. */
    const enum belief belief = belief_of(newer), former = belief_of(older);
    if (belief == BELIEVES_NOTHING || former == BELIEVES_NOTHING)
        return false;

    return belief != former || differ(newer->names->who, older->names->who) ||
           (newer->term != older->term && newer->term != FACT_NO_TERM &&
            older->term != FACT_NO_TERM);
}

/* ---- facts ----------------------------------------------------------------------------------- */

/* The mean pace of a leader's heartbeats tells when the next is due.  Would a line that is so early
 * shorten it much, so that the usual interval looks like a pause?
 * Case: Patroni, tests/transcripts/logs/prefixes.txt "A viewer merges". */
static bool distorts_heartbeat(const struct fact *series, int64_t early_us) {
    const int64_t heartbeat_us = series->rule->system->heartbeat_us;
    return heartbeat_us > 0 && (series->rule->means & MEANS(LEADS)) != 0 &&
           series->times < STEADY_LINES && early_us > heartbeat_us / 4;
}

/* Does `newer` continue the steady repetitions of `older`?  gap_before_us is the time from the
 * previous equal fact to `older`, or -1.  It takes two similar gaps to establish a pace.  So the
 * first line of a series stays a separate fact, and no pause can hide between the first two. */
static bool keeps_pace(const struct segment *self, const struct fact *older, int64_t gap_before_us,
                       const struct fact *newer) {
    const int64_t gap_us = newer->at.from_us - older->last_us;
    /* The count is full, or the line is out of order. */
    if (older->times == UINT32_MAX || newer->at.to_us < older->last_us)
        return false;
    if (rule_only_declares(older->rule))
        return true;
    /* The lines of a cause need no pace, but the one that is kept must be the worst.  Those of an
     * excerpt are told one by one. */
    if (older->rule->cause != NULL)
        return self->lines > 2 * (uint64_t)EXCERPT_LINES_MAX && gap_us <= PACE_MAX_US &&
               newer->long_us <= older->long_us;

    const int64_t pace_us = older->times > 1
                                ? (older->last_us - older->at.from_us) / (older->times - 1)
                                : gap_before_us;
    const int64_t width_us = newer->at.to_us - newer->at.from_us;
    int64_t slack_us = pace_us / 4 > JITTER_US ? pace_us / 4 : JITTER_US;

    /* Stamps of whole seconds make a steady pace look uneven.
     * Case: etcd, tests/logs/series/etcd-prevote-five. */
    if (width_us > slack_us && width_us < US_PER_S)
        slack_us = US_PER_S;

    /* A negative pace is none yet.  Only the line that establishes a pace must not be early;
     * later ones may be, since that hides no pause. */
    return pace_us >= 0 && gap_us <= PACE_MAX_US && gap_us <= pace_us + slack_us &&
           (older->times > 1 ? !distorts_heartbeat(older, pace_us - gap_us)
                             : gap_us >= pace_us - slack_us);
}

/* Does `newer` continue a long series of lines that have no pace, such as one for each request that
 * fails?  A gap that is longer than all before it is never hidden. */
static bool is_routine(const struct fact *older, const struct line_fold *fold,
                       const struct fact *newer) {
    const struct log_rule *rule = older->rule;
    const int64_t gap_us = newer->at.from_us - older->last_us;
    if (fold->earlier_facts < ROUTINE_FACTS || older->times == UINT32_MAX || gap_us < 0 ||
        gap_us > fold->longest_gap_us)
        return false;

    /* Where a leader need not repeat that it leads, it means nothing how often it does. */
    if (rule->means == MEANS(LEADS))
        return rule->system->heartbeat_us == 0;

    return (rule->means & ~(MEANS(LEADERLESS) | MEANS(TROUBLE) | MEANS(PRODUCT))) == 0 &&
           gap_us <= PACE_MAX_US;
}

/* Is the series so long, or the whole segment, that memory counts for more than detail? */
static bool is_long(const struct segment *self, const struct line_fold *fold) {
    return fold->earlier_facts >= LONG_SERIES_FACTS || self->facts.count > LONG_LOG_FACTS;
}

/* Does the fact only give names, so that it does not matter which events came before it? */
static bool is_timeless(const struct fact *fact) {
    return rule_only_declares(fact->rule) && (fact->rule->means & MEANS(WATCHER)) == 0 &&
           fact->term == FACT_NO_TERM;
}

/* Counts the fact in an earlier one that it repeats.  If it cannot, it returns false, and *next
 * continues its series, if it has one. */
static bool fold_fact(struct segment *self, const struct fact *fact, struct line_fold *next) {
    int i = self->fold_count - 1;
    while (i >= 0 && !same_series(&self->facts.data[self->folds[i].fact], fact))
        i--;
    if (i < 0)
        return false;

    struct line_fold *fold = &self->folds[i];
    struct fact *older = &self->facts.data[fold->fact];
    if (!(is_long(self, fold) && is_routine(older, fold, fact)) &&
        !keeps_pace(self, older, fold->gap_us, fact)) {
        next->gap_us = fact->at.from_us - older->last_us;
        next->earlier_facts = fold->earlier_facts + 1;
        next->longest_gap_us = time_max(fold->longest_gap_us, next->gap_us);
        *fold = self->folds[--self->fold_count];
        return false;
    }

    older->times++;
    older->last_us = time_max(older->last_us, fact->at.from_us);
    return true;
}

/* Returns the open fact that has gone longest without a repetition.  All FOLDS_MAX are in use. */
static struct line_fold *stalest_fold(struct segment *self) {
    struct line_fold *stalest = self->folds;
    for (struct line_fold *fold = self->folds; fold < self->folds + FOLDS_MAX; fold++) {
        if (self->facts.data[fold->fact].last_us < self->facts.data[stalest->fact].last_us)
            stalest = fold;
    }

    return stalest;
}

/* Folds the fact into an earlier one that it repeats, or appends it with a copy of its text in
 * `texts`.  Returns false if memory runs out. */
static bool add_fact(struct segment *self, const struct fact *fact, struct pool *texts) {
    struct line_fold fold = { self->facts.count, .gap_us = -1 };
    if (fold_fact(self, fact, &fold))
        return true;

    /* Of the facts that are open to repetitions, close those that this one contradicts. */
    int open = 0;
    for (int i = 0; i < self->fold_count; i++) {
        const struct fact *older = &self->facts.data[self->folds[i].fact];
        if (!supersedes(fact, older) ||
            (is_long(self, &self->folds[i]) && older->rule != fact->rule && is_timeless(older)))
            self->folds[open++] = self->folds[i];
    }

    if (folds(fact->rule)) {
        struct line_fold *place = open < FOLDS_MAX ? &self->folds[open++] : stalest_fold(self);
        *place = fold;
    }

    self->fold_count = open;

    /* A fact that is older than the one before it makes builder_take() sort the segment. */
    self->late |= fold.fact > 0 && fact->at.to_us < self->facts.data[fold.fact - 1].at.from_us;
    if (!list_add(&self->facts, *fact))
        return false;

    struct fact *added = &self->facts.data[fold.fact];
    added->names = pool_copy_pointers(texts, fact->names, sizeof *fact->names);

    /* The facts of one line share its text. */
    const bool shares_text = fold.fact > 0 && text_equal(added[-1].text, fact->text);
    added->text = shares_text ? added[-1].text : pool_copy(texts, slice_of(fact->text));
    return added->names != NULL && added->text != NULL;
}

/* ---- logs that overlap ----------------------------------------------------------------------- */

/* Is `line` the line that `known` stands for, or one of its repetitions?  A folded fact only has
 * the text of its first line. */
static bool is_same_line(const struct fact *known, const struct fact *line) {
    const int64_t to_us = known->at.to_us + (known->last_us - known->at.from_us);
    return known->at.from_us <= line->at.to_us && line->at.from_us <= to_us &&
           same_content(known, line) && (known->times > 1 || text_equal(known->text, line->text));
}

/* Is that line in the log?  Call in order of time: *from skips the facts that are too old. */
static bool has_line(const struct log *log, const struct fact *fact, size_t *from) {
    while (*from < log->fact_count && log->facts[*from].at.to_us < fact->at.from_us)
        ++*from;
    for (size_t i = *from; i < log->fact_count && log->facts[i].at.from_us <= fact->at.to_us; i++) {
        if (is_same_line(&log->facts[i], fact))
            return true;
    }

    return false;
}

/* Inserts the fact by its time into the sorted facts[0..count), which must have space for one
 * more. */
static void insert_sorted(struct fact *facts, size_t count, struct fact fact) {
    for (; count > 0 && facts[count - 1].at.from_us > fact.at.from_us; count--)
        facts[count] = facts[count - 1];
    facts[count] = fact;
}

void builder_cut_overlap(const struct log *earlier, struct log *later) {
    const int64_t end_us = earlier->spans[earlier->span_count - 1].to_us;
    if (later->spans[0].from_us >= end_us)
        return;

    /* Periodic lines prove no overlap: they also recur after a clock has gone back.  An echo
     * does, but it refers only to the log just before in the array.
     * Case: any system, tests/unit/logs_files.c
     * "lines_that_come_twice_count_once_and_are_not_a_jump". */
    bool repeats = later->echoes && later == earlier + 1;
    for (size_t i = 0, from = 0; i < later->fact_count; i++) {
        const struct fact *fact = &later->facts[i];
        if (folds(fact->rule))
            continue;
        /* An event that `earlier` lacks, though it covers that time, disproves the overlap. */
        if (has_line(earlier, fact, &from))
            repeats = true;
        else if (fact->at.to_us < end_us - OVERLAP_EDGE_US)
            return;
    }

    if (!repeats)
        return;

    /* Drop the facts that the earlier log has, too. */
    size_t kept = 0;
    for (size_t i = 0, from = 0; i < later->fact_count; i++) {
        struct fact fact = later->facts[i];
        if (fact.at.from_us <= end_us && fact.times > 1) {
            /* Keep the repetitions that come after the overlap. */
            if (fact.last_us <= end_us)
                continue;

            /* The repetitions are taken as evenly spaced.  `left` counts the whole steps back
             * from the last one that stay after end_us. */
            const int64_t pace_us = (fact.last_us - fact.at.from_us) / (fact.times - 1);
            const int64_t left = pace_us > 0 ? (fact.last_us - end_us - 1) / pace_us : 0;
            const int64_t first_us = fact.last_us - left * pace_us;
            fact.at = (struct span){ first_us, first_us + fact.at.to_us - fact.at.from_us };
            fact.times = (uint32_t)left + 1;
        } else if (fact.at.from_us <= end_us &&
                   (fact.at.to_us < end_us - OVERLAP_EDGE_US || has_line(earlier, &fact, &from))) {
            continue;
        }

        insert_sorted(later->facts, kept++, fact);
    }

    later->fact_count = kept;

    /* Drop the spans before what is left. */
    const int64_t from_us =
        kept > 0 && later->facts[0].at.from_us < end_us ? later->facts[0].at.from_us : end_us + 1;
    size_t gone = 0;
    while (gone < later->span_count && later->spans[gone].to_us < from_us)
        gone++;

    later->span_count -= gone;
    memmove(later->spans, later->spans + gone, later->span_count * sizeof *later->spans);
    if (later->span_count > 0 && later->spans[0].from_us < from_us)
        later->spans[0].from_us = from_us;
    later->resumes = false;
    later->echoes = false;
}

enum {
    QUEUE_MAX = 1024,   /* lines */
    ORDERED_MAX = 256,  /* the same, as long as no stamp has gone back */
    AHEAD = 64,         /* look-ahead: lines that stay in the queue */
    SEGMENTS_MAX = 100, /* after that, clock jumps count as late lines */
    LATE_LINES_MAX = 2, /* more in a row may be a jump of the clock */
    RECENT_FACTS = 64,  /* among which a late line is looked for */
};

/* A log with the newest line first is built with negated times, so that they ascend. */
static struct span negated(struct span span) {
    return (struct span){ -span.to_us, -span.from_us };
}

static bool is_coarse(struct span span) {
    return span.to_us - span.from_us >= COARSE_US;
}

/* ---- where a clock went back ----------------------------------------------------------------- */

/* Do two lines begin in the same format, that is, with the same punctuation in the same places? */
static bool same_format(const char *a, const char *b) {
    for (size_t i = 0; i < LINE_HEAD_BYTES; i++) {
        if (a[i] != b[i] && (ispunct((unsigned char)a[i]) || ispunct((unsigned char)b[i])))
            return false;
    }

    return true;
}

/* Is this line earlier than the last only because another program wrote it, which logs late or in
 * another zone?  If the clock went back, so do the lines of each format among themselves.
 * Case: Patroni, tests/transcripts/logs/clocks.txt "Two programs in one file". */
static bool is_of_other_program(const struct builder *self, size_t index) {
    enum { PREFIX_BYTES = 10 };
    const struct queued_line *lines = self->lines.data, *line = &lines[index];
    for (size_t i = index; i-- > 0 && i + AHEAD >= index;) {
        if (!lines[i].stamped || !same_format(lines[i].head, line->head))
            continue;
        if (line->at.to_us < lines[i].at.from_us - JUMP_US)
            return false;
        break;
    }

    for (size_t i = index; i < self->lines.count && i <= index + AHEAD; i++) {
        if (lines[i].stamped && same_format(lines[i].head, self->last_head))
            return lines[i].at.to_us >= self->last.from_us - JUMP_US;
    }

    /* No more lines have the last one's format.  It may differ only by a process id or a host at
     * the very beginning, and then the stamps have the same precision. */
    return self->last.from_us - line->at.to_us > ZONE_MIN_US &&
           (line->at.to_us - line->at.from_us != self->last.to_us - self->last.from_us ||
            memcmp(line->head, self->last_head, PREFIX_BYTES) == 0);
}

/* On a machine that is short of CPU, threads write their lines seconds after they have stamped
 * them.  Then the stamps go back again and again. */
static bool is_among_late_lines(const struct builder *self, size_t index) {
    const struct queued_line *previous = NULL;
    int steps_back = 0;
    for (size_t i = index > AHEAD ? index - AHEAD : 0; i < self->lines.count && i <= index + AHEAD;
         i++) {
        const struct queued_line *line = &self->lines.data[i];
        if (!line->stamped)
            continue;

        steps_back += previous != NULL && line->at.to_us < previous->at.from_us - JUMP_US / 2 &&
                      same_format(line->head, previous->head);
        previous = line;
    }

    return steps_back > LATE_LINES_MAX;
}

/* Did the clock jump back at this line?  After a jump, lines continue in order from the earlier
 * time.  Lines that are merely late are few, and then the stamps return in one step. */
static bool jumps(const struct builder *self, size_t index) {
    const struct span first = self->lines.data[index].at;
    /* No jump without an earlier stamp, for a small step back, or with no segment to spare. */
    if (!self->settled || first.to_us >= self->last.from_us - JUMP_US ||
        self->segments.count == SEGMENTS_MAX || is_of_other_program(self, index))
        return false;

    /* In a log that was in order, no line is written that late.  One alone counts if it is about
     * the election, and nearly whole hours back. */
    const int64_t back_us = self->last.from_us - first.to_us;
    const bool far = self->last.to_us >= self->high_us - JUMP_US && back_us > LATE_MAX_US;
    const bool matters =
        self->lines.data[index].facts > 0 && back_us % HOUR_US > HOUR_US - 3 * LATE_MAX_US;

    if (back_us <= LATE_MAX_US && is_among_late_lines(self, index))
        return false;

    /* Nor are several lines in a row very late in a log that was in order. */
    const bool is_sudden =
        self->last.to_us >= self->high_us - JUMP_US / 2 && back_us > RUN_LATE_MAX_US;
    const int64_t again_us = time_max(far ? 2 * JUMP_US : JUMP_US, back_us / 256);
    struct span reached = first;
    int following = 1;
    for (size_t i = index + 1; i < self->lines.count && i <= index + AHEAD; i++) {
        const struct queued_line *line = &self->lines.data[i];
        if (!line->stamped)
            continue;

        /* If the stamps soon go back much again, the lines are merely shuffled.
         * Case: any system, tests/unit/logs_files.c "shuffled_lines_are_sorted_into_few_logs". */
        if (line->at.to_us < reached.from_us - again_us)
            return following > AHEAD / 4;

        /* They are back at the latest time so far: after a jump, they get there step by step, or
         * the clock is set right again.
         * Case: Redis with Sentinel, tests/logs/clocks/redis-there-and-back. */
        if (line->at.to_us >= self->high_us)
            return (far && (following > 1 || matters)) ||
                   (following > LATE_LINES_MAX &&
                    (reached.to_us - first.from_us > (self->high_us - first.from_us) / 3 ||
                     is_sudden));
        if (line->at.from_us > reached.from_us)
            reached = line->at;

        following++;
    }

    /* The stamps stay low as far as can be seen: a jump, if that is too many lines or too far
     * back for late ones. */
    return following > LATE_LINES_MAX || (far && (following > 1 || matters));
}

/* ---- refining times from neighbouring lines -------------------------------------------------- */

/* Narrows a coarse or missing time.  `before` (already narrowed) and `after` are the nearest
 * stamps on either side, or NULL. */
static struct span narrowed(const struct queued_line *line, const struct span *before,
                            const struct span *after) {
    struct span at = line->at;
    if (!line->stamped) {
        if (before == NULL)
            return after != NULL ? *after : at;
        if (after == NULL || after->to_us < before->from_us)
            return *before;
        return (struct span){ before->from_us, after->to_us };
    }

    /* Neighbours that are out of order with this line tell nothing about it. */
    if ((before != NULL && before->from_us > at.to_us) ||
        (after != NULL && after->to_us < at.from_us))
        return at;
    if (before != NULL && before->from_us > at.from_us)
        at.from_us = before->from_us;
    if (after != NULL && after->to_us < at.to_us)
        at.to_us = after->to_us;

    return at.from_us <= at.to_us ? at : line->at;
}

/* Is its time missing or coarse, so that the lines around it can narrow it? */
static bool needs_neighbours(const struct queued_line *line) {
    return !line->stamped || is_coarse(line->at);
}

/* The first line from `index` on with a stamp (a precise one if `fine`), or `end`. */
static size_t next_stamped(const struct builder *self, size_t index, size_t end, bool fine) {
    while (index < end &&
           (fine ? needs_neighbours(&self->lines.data[index]) : !self->lines.data[index].stamped))
        index++;
    return index;
}

/* Narrows the times of the queued lines [from, to) by their neighbours, looking ahead to `end`,
 * and sets their sort keys.  `before` is the last stamp before them, or NULL.  Returns whether
 * they are in order already. */
static bool narrow(struct builder *self, size_t from, size_t to, size_t end,
                   const struct span *before) {
    struct queued_line *lines = self->lines.data;
    size_t fine = from, stamped = from; /* the next line with a precise stamp; with any stamp */
    int64_t order_us = TIME_PAST;
    bool sorted = true;

    for (size_t i = from; i < to; i++) {
        struct queued_line *line = &lines[i];
        const bool vague = needs_neighbours(line);
        if (vague) {
            /* A coarse stamp is bounded by the next precise one, and a missing stamp by any.
             * Both indexes only move forward, so the search is linear in all. */
            size_t *next = line->stamped ? &fine : &stamped;
            *next = next_stamped(self, *next > i ? *next : i + 1, end, line->stamped);
            line->at = narrowed(line, before, *next < end ? &lines[*next].at : NULL);
        }

        if (line->stamped) {
            before = &line->at;
            self->narrowed = line->at;
        }

        /* A line whose time is vague stays behind its predecessor if its span allows that. */
        const bool stays = vague && line->at.from_us < order_us && line->at.to_us >= order_us;
        sorted &= stays || line->at.from_us >= order_us;
        if (!stays)
            order_us = line->at.from_us;

        line->order_us = order_us;
        line->number = (uint32_t)i;
    }

    return sorted;
}

/* ---- leaving the queue ----------------------------------------------------------------------- */

static int by_order(const void *left, const void *right) {
    const struct queued_line *a = left, *b = right;
    return a->order_us != b->order_us ? compare(a->order_us, b->order_us)
                                      : compare(a->number, b->number);
}

/* Adds the facts and the time of a line that leaves the queue to the current segment.  Returns
 * false if memory runs out. */
static bool add_line(struct builder *self, const struct queued_line *line, struct pool *texts) {
    struct segment *segment = &self->segments.data[self->segments.count - 1];
    segment->lines++;
    for (uint32_t i = 0; i < line->facts; i++) {
        const struct queued_fact *queued = &self->queued.data[line->first + i];
        struct fact fact = queued_fact_expand(queued);
        fact.at = line->at;
        fact.last_us = line->at.from_us;
        fact.text = self->queued_texts.data + queued->text_at;

        /* A late line may repeat a recent one, where two joined files overlap a little.
         * Case: any system, tests/unit/logs_files.c
         * "lines_that_come_twice_count_once_and_are_not_a_jump". */
        const size_t count = segment->facts.count;
        bool known = false;
        for (size_t k = count > RECENT_FACTS ? count - RECENT_FACTS : 0; line->late && k < count;
             k++)
            known |= is_same_line(&segment->facts.data[k], &fact);
        if (!known && !add_fact(segment, &fact, texts))
            return false;
    }

    if (line->hash != 0) {
        segment->last_hash = line->hash;
        segment->echoes |= self->segments.count > 1 && segment[-1].last_hash == line->hash;
    }

    return !line->stamped || add_span(segment, line->at);
}

/* Removes the first `count` facts from the queue, and their texts. */
static void drop_queued_facts(struct builder *self, size_t count) {
    struct queued_fact *facts = self->queued.data;
    const size_t text_bytes =
        count < self->queued.count ? facts[count].text_at : self->queued_texts.count;
    self->queued.count -= count;
    self->queued_texts.count -= text_bytes;
    if (self->queued.count == 0)
        return;

    memmove(facts, facts + count, self->queued.count * sizeof *facts);
    memmove(self->queued_texts.data, self->queued_texts.data + text_bytes,
            self->queued_texts.count);
    for (size_t i = 0; i < self->queued.count; i++)
        facts[i].text_at -= text_bytes;
}

/* Moves the first `count` lines from the queue into segments, in order of time.  Returns false if
 * memory runs out. */
static bool release(struct builder *self, size_t count, struct direction *direction,
                    struct pool *texts) {
    struct queued_line *lines = self->lines.data;

    /* A full queue without any stamp is dropped. */
    const bool has_time = self->settled || next_stamped(self, 0, count, false) < count;
    if (has_time) {
        /* Some tools export the newest line first.  That is decided once for the input, and a
         * single step back is only a late line.
         * Case: any system, tests/unit/logs_files.c "shuffled_lines_are_sorted_into_few_logs". */
        if (!direction->decided)
            direction->newest_first = direction->back > 1 && direction->back > direction->forward;
        direction->decided = true;
        for (; direction->newest_first && self->negated < self->lines.count; self->negated++)
            lines[self->negated].at = negated(lines[self->negated].at);
    }

    for (size_t from = 0, to = 0; has_time && from < count;) {
        const struct span last = self->narrowed;
        const bool continues = self->settled;
        if (!continues && !list_add(&self->segments, (struct segment){ 0 }))
            return false;

        /* The segment runs until the clock jumps back. */
        for (; to < count; to++) {
            struct queued_line *line = &lines[to];
            if (!line->stamped)
                continue;
            if (jumps(self, to))
                break;

            line->late = self->settled && line->at.to_us < self->high_us;
            if (!self->settled || line->at.from_us > self->high_us)
                self->high_us = line->at.from_us;
            self->last = line->at;
            memcpy(self->last_head, line->head, LINE_HEAD_BYTES);
            self->settled = true;
        }

        /* Lines after a jump are on another clock, so the look-ahead ends there. */
        if (!narrow(self, from, to, to < count ? to : self->lines.count, continues ? &last : NULL))
            qsort(lines + from, to - from, sizeof *lines, by_order);
        for (; from < to; from++) {
            if (!add_line(self, &lines[from], texts))
                return false;
        }

        /* The clock jumped at line `to`, so a new segment begins there. */
        if (to < count)
            self->settled = false;
    }

    /* Move the rest to the front of the queue. */
    const size_t facts = count < self->lines.count ? lines[count].first : self->queued.count;
    self->lines.count -= count;
    self->negated = self->negated > count ? self->negated - count : 0;

    for (size_t i = 0; i < self->lines.count; i++) {
        lines[i] = lines[i + count];
        lines[i].first -= (uint32_t)facts;
    }

    drop_queued_facts(self, facts);
    return true;
}

/* ---- the builder ----------------------------------------------------------------------------- */

bool builder_add(struct builder *self, struct slice text, struct slice plain, const struct span *at,
                 size_t facts, struct direction *direction, struct pool *texts) {
    /* A line with neither a time nor a fact tells nothing. */
    if (at == NULL && facts == 0)
        return true;

    if (!list_grow(&self->lines))
        return false;

    struct queued_line *line = &self->lines.data[self->lines.count++];
    *line = (struct queued_line){ .first = (uint32_t)(self->queued.count - facts),
                                  .facts = (uint32_t)facts };
    if (at != NULL) {
        direction->forward += self->stamped && at->from_us > self->newest.to_us;
        direction->back += self->stamped && at->to_us < self->newest.from_us;
        line->at = *at;
        line->stamped = true;
        if (plain.length >= LINE_HEAD_BYTES)
            memcpy(line->head, plain.data, LINE_HEAD_BYTES);
        self->newest = *at;
        self->stamped = true;
        /* The hash serves to recognise a repeated line (`echoes`).  With a coarse stamp, two
         * different lines could look the same. */
        if (!is_coarse(*at))
            line->hash = XXH3_64bits_withSeed(text.data, text.length, (uint64_t)at->from_us);
    }

    const bool is_ordered = direction->back == 0 && direction->forward > AHEAD;
    return self->lines.count < (is_ordered ? ORDERED_MAX : QUEUE_MAX) ||
           release(self, self->lines.count - AHEAD, direction, texts);
}

bool builder_flush(struct builder *self, struct direction *direction, struct pool *texts) {
    const bool good = release(self, self->lines.count, direction, texts);
    const struct builder empty = { 0 };
    free(self->lines.data);
    free(self->queued.data);
    free(self->queued_texts.data);
    self->lines = empty.lines;
    self->queued = empty.queued;
    self->queued_texts = empty.queued_texts;
    return good;
}

static void move(struct span *span, int64_t by_us) {
    *span = (struct span){ span->from_us + by_us, span->to_us + by_us };
}

void builder_shift(struct builder *self, int64_t by_us, const struct direction *direction) {
    /* Times that are stored negated, in a log with the newest line first, move the other way. */
    const int64_t kept_us = direction->newest_first ? -by_us : by_us;
    for (size_t i = 0; i < self->lines.count; i++)
        move(&self->lines.data[i].at, i < self->negated ? kept_us : by_us);
    move(&self->newest, by_us);
    move(&self->last, kept_us);
    move(&self->narrowed, kept_us);
    self->high_us += kept_us;

    for (size_t s = 0; s < self->segments.count; s++) {
        struct segment *segment = &self->segments.data[s];
        for (size_t i = 0; i < segment->spans.count; i++)
            move(&segment->spans.data[i], kept_us);

        for (size_t i = 0; i < segment->facts.count; i++) {
            move(&segment->facts.data[i].at, kept_us);
            segment->facts.data[i].last_us += kept_us;
        }
    }
}

void builder_hand_over(struct builder *out, struct builder *self) {
    *out = *self;
    *self = (struct builder){ .stamped = out->stamped };
}

/* ---- the result ------------------------------------------------------------------------------ */

/* Orders facts for qsort() by time, then by their line in the log, then by the line of their
 * rule. */
static int by_time(const void *left, const void *right) {
    const struct fact *a = left, *b = right;
    if (a->at.from_us != b->at.from_us)
        return compare(a->at.from_us, b->at.from_us);
    if (a->line_no != b->line_no)
        return a->line_no > b->line_no ? 1 : -1;
    return compare(a->rule->line, b->rule->line);
}

void builder_take(struct builder *self, size_t index, const struct direction *direction,
                  struct log *out) {
    struct segment *segment =
        &self->segments.data[direction->newest_first ? self->segments.count - 1 - index : index];
    out->resumes = index > 0;
    /* An echo was noted against the segment read before, which in a reversed log is the later
     * one. */
    out->echoes = segment->echoes && !direction->newest_first;
    out->newest_first = direction->newest_first;
    out->facts = segment->facts.data;
    out->fact_count = segment->facts.count;
    out->spans = segment->spans.data;
    out->span_count = segment->spans.count;
    if (segment->late)
        qsort(out->facts, out->fact_count, sizeof *out->facts, by_time);

    *segment = (struct segment){ 0 };
    if (!direction->newest_first)
        return;

    for (size_t i = 0, j = out->span_count; i < j--; i++) {
        const struct span first = out->spans[i];
        out->spans[i] = negated(out->spans[j]);
        out->spans[j] = negated(first);
    }

    for (size_t i = 0, j = out->fact_count; i < j--; i++) {
        const struct fact first = out->facts[i];
        out->facts[i] = out->facts[j];
        out->facts[j] = first;
    }

    /* A folded fact now starts with what was its last line, so it may have to move up. */
    for (size_t i = 0; i < out->fact_count; i++) {
        struct fact fact = out->facts[i];
        const int64_t later_us = fact.last_us - fact.at.from_us;
        fact.at = negated(fact.at);
        fact.last_us = fact.at.from_us;
        move(&fact.at, -later_us);
        if (fact.times > 1)
            insert_sorted(out->facts, i, fact);
        else
            out->facts[i] = fact;
    }
}

void builder_free(struct builder *self) {
    for (size_t i = 0; i < self->segments.count; i++) {
        free(self->segments.data[i].facts.data);
        free(self->segments.data[i].spans.data);
    }

    free(self->segments.data);
    free(self->lines.data);
    free(self->queued.data);
    free(self->queued_texts.data);
    *self = (struct builder){ 0 };
}
