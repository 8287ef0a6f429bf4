/* What it means that the stamps of a log go back.
 *
 * The reader begins another `struct log` there, which `resumes` the one before.  Either a clock was
 * set back, or somebody has pasted excerpts in another order, or those of two members.  Pasting is
 * far more common, so a step of the clock needs evidence.  Without it the stamps are believed.
 *
 * A chain is the logs of one file and its rotated parts.  A member may have several chains, and a
 * quiet one need not show a step.  Its lines then go with the nearest ones of a chain that does. */
#include "logs/analyse/runs.h"

#include <stdlib.h>

#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"
#include "logs/read/stems.h"

enum {
    /* A step of whole hours is recognised if the log pauses for less than this around it.
     * Case: etcd, tests/transcripts/logs_special.txt "The end of daylight saving time". */
    SHORT_PAUSE_US = 180000000,
    /* Logs that begin within this time of each other begin together.
     * Case: Patroni, tests/transcripts/logs/clocks.txt "Steps are put into recorded logs". */
    TOGETHER_US = 10000000,
    /* The stamps on both sides of a step that two clocks take together agree within this time.
     * Case: etcd, tests/logs/cases/etcd-clock-back. */
    SAME_STEP_US = 1000000,
};

enum {
    STEPS_BACK_MAX = 4, /* in one chain; more are a sign of lines that were mixed */
    HOURS_MAX = 24,
    NO_RUN = -1, /* of a log that may hold lines of several runs */
};

int64_t runs_whole_hours_us(int64_t apart_us) {
    const int64_t pause_us = (apart_us % HOUR_US + HOUR_US) % HOUR_US;
    const int64_t step_us = apart_us - pause_us;
    return pause_us < SHORT_PAUSE_US && llabs(step_us) <= HOURS_MAX * HOUR_US ? step_us : 0;
}

/* From the first stamp of a log to its last. */
static struct span extent_of(const struct log *log) {
    return (struct span){ log->spans[0].from_us, log->spans[log->span_count - 1].to_us };
}

/* The number of the log's spans that begin before this time. */
static size_t spans_before(const struct log *log, int64_t t_us) {
    return list_count_before(log->spans, log->span_count, sizeof *log->spans, 0, t_us);
}

/* How far this time is from the nearest line of the log. */
static int64_t distance_us(const struct log *log, int64_t t_us) {
    const size_t next = spans_before(log, t_us);
    const int64_t ahead_us = next < log->span_count ? log->spans[next].from_us - t_us : TIME_NEVER;
    return next > 0 ? time_min(ahead_us, time_max(0, t_us - log->spans[next - 1].to_us)) : ahead_us;
}

/* ---- the evidence ---------------------------------------------------------------------------- */

/* The highest term in the log's lines up to this stamp, or 0. */
static uint32_t highest_term(const struct log_info *info, int64_t until_us) {
    uint32_t highest = 0;
    for (size_t i = 0; i < info->count && info->entries[i].at.from_us <= until_us; i++) {
        const struct entry *entry = &info->entries[i];
        if (entry->term != FACT_NO_TERM && entry->term > highest)
            highest = entry->term;
    }

    return highest;
}

/* Does the writer become a follower, in the second log, in the last term that it has won in the
 * first?  That can only come later.
 * Case: etcd, tests/transcripts/logs_special.txt "Two last lines that are minutes early". */
static bool quits_won_term(const struct log_info *first, const struct log_info *second) {
    uint32_t won = FACT_NO_TERM;
    for (size_t i = 0; i < first->count; i++) {
        if (entry_means(&first->entries[i], MEANS(LEADER)))
            won = first->entries[i].term;
    }

    for (size_t i = 0; i < second->count && won != FACT_NO_TERM; i++) {
        if (second->entries[i].term == won && entry_means(&second->entries[i], MEANS(FOLLOWER)))
            return true;
    }

    return false;
}

/* Does the writer win a term, in the second log, for which it still campaigns at a later stamp of
 * the first?  Case: Vault, tests/logs/runs/vault-step-before-win. */
static bool wins_sought_term(const struct log_info *first, const struct log_info *second) {
    const struct entry *campaign = NULL;
    for (size_t i = 0; i < first->count; i++) {
        if (entry_means(&first->entries[i], MEANS_CAMPAIGN))
            campaign = &first->entries[i];
    }

    if (campaign == NULL || campaign->term == FACT_NO_TERM)
        return false;

    for (size_t i = 0; i < second->count; i++) {
        const struct entry *entry = &second->entries[i];
        if (entry_means(entry, MEANS(LEADER)) && entry->term == campaign->term &&
            entry->at.to_us < campaign->at.from_us)
            return true;
    }

    return false;
}

/* Does the second log begin with a kind of line that the first has, too?  The results of two
 * searches in one log do not. */
static bool share_a_rule(const struct log_info *first, const struct log_info *second) {
    enum { LINES_MAX = 16 };
    for (size_t i = 0; i < second->count && i < LINES_MAX; i++) {
        for (size_t k = 0; k < first->count; k++) {
            if (first->entries[k].fact->rule == second->entries[i].fact->rule)
                return true;
        }
    }

    return false;
}

/* Does some line of the log say who wrote it? */
static bool names_its_writer(const struct log *log, const struct log_info *info) {
    bool names = log->source[0] != '\0';
    for (size_t i = 0; i < info->count && !names; i++)
        names = info->entries[i].fact->names->me[0] != '\0';
    return names;
}

/* What the files of the other members show about the place where a log resumes. */
struct witnesses {
    bool any;
    bool has_earlier;     /* one has lines from the time to which the stamps go back */
    bool begin_together;  /* one begins with the log before that place, and goes on after it */
    bool goes_back_too;   /* the stamps of one go back at the same place, and as far */
    bool lacks_excursion; /* one begins and ends with the file, well before its highest stamp */
};

static struct witnesses find_witnesses(const struct analyzer *self, size_t index) {
    const struct facts *facts = self->analysis->facts;
    const struct log *log = &facts->logs[index];
    const struct span before = extent_of(log - 1), after = extent_of(log);

    /* Where the lines that seem to precede the whole log would end, if they really followed it. */
    const size_t early = spans_before(log, before.from_us);
    const int64_t moved_end_us =
        before.to_us + (early > 0 ? log->spans[early - 1].to_us - after.from_us : 0);
    struct witnesses found = { 0 };

    for (size_t i = 0; i < facts->log_count; i++) {
        const struct span other = extent_of(&facts->logs[i]);
        if (self->logs[i].member == NODE_NONE || self->logs[i].member == self->logs[index].member ||
            text_equal(facts->logs[i].path, log->path))
            continue;

        found.any = true;
        found.goes_back_too |=
            facts->logs[i].resumes && llabs(other.from_us - after.from_us) < SAME_STEP_US &&
            llabs(extent_of(&facts->logs[i - 1]).to_us - before.to_us) < SAME_STEP_US;
        found.has_earlier |=
            other.from_us <= after.from_us + TOGETHER_US && after.from_us <= other.to_us;
        found.lacks_excursion |= llabs(other.from_us - before.from_us) < TOGETHER_US &&
                                 llabs(other.to_us - after.to_us) < SHORT_PAUSE_US &&
                                 before.from_us < after.from_us &&
                                 before.to_us > other.to_us + SHORT_PAUSE_US;
        found.begin_together |= llabs(other.from_us - before.from_us) < TOGETHER_US &&
                                other.to_us > before.to_us + TOGETHER_US &&
                                other.to_us > moved_end_us - TOGETHER_US;
    }

    return found;
}

/* Do the lines of the two logs alternate in time, other than that one fits into a pause of the
 * other?  Excerpts of one log do not. */
static bool interleave(const struct log *a, const struct log *b) {
    const struct span of_a = extent_of(a), of_b = extent_of(b);
    const bool a_in_b = spans_before(a, of_b.from_us) != spans_before(a, of_b.to_us);
    const bool b_in_a = spans_before(b, of_a.from_us) != spans_before(b, of_a.to_us);
    return (a_in_b && b_in_a) || distance_us(a, of_b.from_us) == 0 ||
           distance_us(b, of_a.to_us) == 0;
}

/* Was the clock set back before the log with this index, which resumes one of the same member?
 * Case: etcd, tests/transcripts/logs/clocks.txt "Excerpts in the wrong order". */
static bool is_step_back(const struct analyzer *self, size_t index, bool some_stepped) {
    const struct log *log = &self->analysis->facts->logs[index];
    const struct log_info *info = &self->logs[index];
    const struct span before = extent_of(log - 1), after = extent_of(log);
    const int64_t back_us = before.to_us - after.from_us;
    const struct witnesses witnesses = find_witnesses(self, index);

    /* Terms only rise, so they tell which lines are the later ones. */
    const uint32_t term_before = highest_term(info - 1, TIME_NEVER);
    const uint32_t term_after = highest_term(info, before.to_us);
    if (back_us <= 0 || (term_after != 0 && term_after < term_before))
        return false;
    if (some_stepped || (witnesses.goes_back_too && distance_us(log, before.to_us) < TOGETHER_US))
        return true;

    /* Two programs or members, each from the same moment on, were put behind each other. */
    const bool named = names_its_writer(log, info) && names_its_writer(log - 1, info - 1);
    if (!named && llabs(after.from_us - before.from_us) < time_min(TOGETHER_US, back_us / 8))
        return false;

    const int64_t hours_us = runs_whole_hours_us(-back_us);
    if (hours_us == -HOUR_US || (hours_us != 0 && witnesses.any))
        return true;

    /* A file without names may hold two members.  Their excerpts would cover much the same
     * time, whereas a step repeats only a small part of a log. */
    const bool small = back_us < (before.to_us - before.from_us) / 4 &&
                       back_us < (after.to_us - after.from_us) / 4;
    const bool is_later = (term_before != 0 && term_after > term_before) ||
                          quits_won_term(info - 1, info) || wins_sought_term(info - 1, info);
    const bool is_one_log =
        small || witnesses.begin_together || (named && share_a_rule(info - 1, info));
    return (is_later && (named || is_one_log)) || (is_one_log && interleave(log - 1, log)) ||
           witnesses.lacks_excursion || (witnesses.begin_together && !witnesses.has_earlier);
}

/* ---- runs ------------------------------------------------------------------------------------ */

/* Is the log with this index in one chain with the log before it? */
static bool continues_chain(const struct analyzer *self, size_t index) {
    const struct log *log = &self->analysis->facts->logs[index];
    const struct log_info *info = &self->logs[index];
    return info->member == info[-1].member && info->watcher == info[-1].watcher &&
           (log->resumes ||
            (log->source == log[-1].source && stems_same_rotation(log[-1].path, log->path)));
}

/* The index after the last log of the chain that begins with `first`. */
static size_t chain_end(const struct analyzer *self, size_t first) {
    size_t end = first + 1;
    while (end < self->analysis->facts->log_count && continues_chain(self, end))
        end++;
    return end;
}

/* Numbers the runs in the chain of the logs [first, end).  Returns the number of steps back. */
static int number_runs(struct analyzer *self, size_t first, size_t end, bool some_stepped) {
    const struct log *logs = self->analysis->facts->logs;
    struct member *member = &self->analysis->member[self->logs[first].member];
    int resumed = 0, run = 0;
    self->logs[first].run = 0;
    for (size_t i = first + 1; i < end; i++)
        resumed += logs[i].resumes;

    for (size_t i = first + 1; i < end; i++) {
        if (logs[i].resumes && resumed <= STEPS_BACK_MAX && is_step_back(self, i, some_stepped))
            run++;
        else if (logs[i].resumes && self->logs[i].count > 0)
            member->disordered = true;
        self->logs[i].run = run;
    }

    return run;
}

void runs_find(struct analyzer *self, bool some_stepped) {
    const size_t count = self->analysis->facts->log_count;
    int most[NODES_MAX] = { 0 };
    for (size_t first = 0, end; first < count; first = end) {
        const uint8_t member = self->logs[first].member;
        end = chain_end(self, first);
        const int steps = member != NODE_NONE ? number_runs(self, first, end, some_stepped) : 0;
        if (steps > 0 && steps > most[member])
            most[member] = steps;
    }

    for (size_t first = 0, end; first < count; first = end) {
        const uint8_t member = self->logs[first].member;
        end = chain_end(self, first);
        if (member == NODE_NONE || self->logs[end - 1].run == most[member])
            continue;
        for (size_t i = first; i < end; i++)
            self->logs[i].run = NO_RUN;
    }
}

int runs_at(const struct analyzer *self, size_t index, int64_t stamp_us) {
    const struct facts *facts = self->analysis->facts;
    int run = self->logs[index].run;
    if (run != NO_RUN)
        return run;

    int64_t nearest_us = TIME_NEVER;
    for (size_t i = 0; i < facts->log_count; i++) {
        if (self->logs[i].member != self->logs[index].member || self->logs[i].run == NO_RUN)
            continue;

        const int64_t away_us = distance_us(&facts->logs[i], stamp_us);
        if (away_us < nearest_us) {
            nearest_us = away_us;
            run = self->logs[i].run;
        }
    }

    return run;
}
