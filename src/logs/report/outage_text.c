/* An analysis in words: the story of the outage, and what the logs cannot tell.
 *
 * Times are on the reference member's clock.  What is inferred has "probably" or "about" before it,
 * and a duration that is not known exactly is a range.
 *
 * A member is a node of the cluster.  An entry is a log line that matches a rule;
 * entry_means(entry, MEANS(X)) asks whether it says X, and its `who` is the member that it is
 * about.  A span is a range of time, often one that contains a moment which is not known exactly.
 * A tenure is an unbroken period in which one member could act as the leader; its claim, the time
 * in which it believed that it led, may last longer.  Hearsay is what only other members say of it.
 * A gap is a period without a leader, an overlap one in which two claimed to lead, and an absence a
 * failure of any member.  A watcher is a process beside a member that watches the leader and
 * chooses the next, as Redis Sentinel does.
 *
 * From other files:
 * - What a line may say of its writer: DOWN (steps down for want of contact), ELECTED (as a
 *   watcher, may choose the next leader), HEARS (hears `who`), TROUBLE (warns of something), SAME
 *   (gives two names of one member).
 * - How a leader's tenure may end: NONE (still leads when the logs end), UNKNOWN (no log shows what
 *   became of it), GAVE_WAY (to a higher term or another leader), PAUSED (logged that it did not
 *   run), FROZEN (its log stops and resumes), CUT_OFF (runs, but has lost contact), SILENT (dead,
 *   frozen or cut off), REPLACED (another leads, and nothing shows why).
 * - A tenure has `from` (when it began), `ready` (from when the leader could act), `until` (when
 *   the leader could no longer act), `began` (the line that shows its beginning), `ended` (the line
 *   that shows its end), `quit` (the line that shows that the claim is over, or NULL), `reason`
 *   (the line that says why, or NULL), `led_before` (its election is not in the logs), `resumed`
 *   (it goes on after a break, without an election), `isolated` (when it was cut off yet led on, or
 *   all 0) and `other` (its successor).
 * - A gap has `before` (the tenure before it, or NULL), `after` (the one after it, or NULL),
 *   `one_side` (only for those who could not reach the old leader) and `unsure` (a member whose log
 *   is missing may have led).
 * - An overlap has `can_have_acted` (both leaders may have acted).
 * - A member has `logs` (the span from its first line to its last), `activity` (the spans in which
 *   it wrote lines itself), `only_watches` (it is a watcher without a known member), `ahead_us`
 *   (how far its clock is ahead of the common one), `jump_us` (the largest jump of its clock, or 0)
 *   and `jumped_us` (about when that was).
 * - An entry has `member` (its writer) and `last_us` (the time of its last repetition).
 * - An entry's fact, the line as it was read, has `long_us` (a duration that the line states, or
 *   -1).
 * - A rule has `words` (its text for the report, or "").
 * - A system has `heartbeat_us` (the interval at which a leader logs "I lead", or 0) and `term`
 *   (its word for a term).
 * - A log, the lines of one process in one file, has `stem` (the part of its path that tells it
 *   from the others).
 * - NODE_NONE stands for no member.
 * - TIME_NEVER is later than any time, and TIME_PAST earlier; they also mean "none".
 * - MEANS_CAMPAIGN is a pre-vote or a candidacy.
 * - leads_alone() tells whether a leader of this system can act without a majority.
 * - LEADS_WATCHED marks a system in which watchers choose the leader.
 * - LEADS_UNATTENDED marks a system in which what a leader has set up works on if it dies.
 * - TIMEOUT_ASSUMED means that the election timeout is only the system's default range.
 * - entries_from() returns the first entry that does not begin before a time.
 * - clocks_error_us() returns how wrong the offset of a member's clock may be; TIME_NEVER if that
 *   is unknown.
 * - analysis_incident_us() returns when a leader was first cut off or a tenure first ended, or
 *   TIME_NEVER.
 * - ending_table has for each ending its words, its event, and whether it is only inferred.
 * - list_count_before() counts the rows of a sorted array whose time is before a given one.
 * - text_local() makes an empty text with a buffer on the stack.
 */
#include "logs/report/outage_text.h"

#include <stdlib.h>
#include <string.h>

#include "base/calendar.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/analyse/analysis.h"
#include "logs/analyse/clocks.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"
#include "trace/logged.h"

enum { LINE_BYTES = 480 };

enum {
    /* A time that is known to within this is printed with tenths of a second.
     * Case: Consul, Nomad or Vault, tests/logs/cases/consul-1674. */
    TENTHS_WITHIN_US = 200000,
    /* A time that is less certain than this gets "about".
     * Case: Consul, Nomad or Vault, tests/logs/cases/consul-1674. */
    ABOUT_FROM_US = 1000000,
    /* A time that is less certain than this is printed as a range.
     * Case: Consul, Nomad or Vault, tests/logs/cases/consul-1674. */
    RANGE_FROM_US = 20000000,
    /* A wait for the first write, or a gap that may have had no length, is told from this length
     * on.
     * Case: keepalived, tests/logs/cases/keepalived-1955. */
    WORTH_TELLING_US = 1000000,
    /* A member has just come back if that is at most this long ago.
     * Case: Consul, Nomad or Vault, tests/logs/cases/consul-1674. */
    JUST_RETURNED_US = 30000000,
    /* A warning up to this long before an incident may be its cause.
     * Case: Patroni, tests/logs/cases/patroni-1521. */
    WARNING_BEFORE_US = 60000000,
    /* In choosing what to tell, the upper bound of a gap counts up to this length.
     * Case: etcd, tests/logs/series/etcd-prevote-five "B +37 s". */
    GAP_WEIGHT_MAX_US = 60000000,
    /* A jump of a clock is told from this size on.
     * Case: ZooKeeper, tests/logs/series/zookeeper-clocks "C jumps +90 s". */
    JUMP_TOLD_US = 100000,
    /* The offset of a clock is told from this size on.
     * Case: etcd, tests/transcripts/logs_special.txt "A clock that is 0.2 s fast". */
    OFFSET_TOLD_US = 50000,
    /* No two time zones are closer than this.
     * Case: Redis with Sentinel, tests/logs/cases/redis-4723. */
    ZONES_APART_US = 900000000,
    /* An offset that is within this of a multiple of half an hour looks like another zone.
     * Case: Redis with Sentinel, tests/logs/series/redis-clocks "B -7200 s". */
    ZONE_WITHIN_US = 60000000,
};

struct outage_report {
    const struct analysis *analysis;
    struct line_sink *to;
    struct text line;
    int64_t last_us; /* the last time printed; a time on another day gets its date */
};

/* Appends formatted text to the current line of the report. */
#define PRINT(self, ...) text_addf(&(self)->line, __VA_ARGS__)

/* ---- names, times and durations -------------------------------------------------------------- */

/* Hands the current line to the sink, and begins the next. */
static void end_line(struct outage_report *self) {
    self->to->put(self->to, self->line.data);
    self->line = text_in(self->line.data, self->line.bytes);
}

static const char *name_of(const struct outage_report *self, uint8_t member) {
    return self->analysis->member[member].name;
}

/* Prints the names of these members as a list: "A, B and C". */
static void describe_names(struct outage_report *self, struct node_set set) {
    for (int i = 0, count = set_count(set); i < count; i++) {
        text_add_separator(&self->line, i, count, " and ");
        PRINT(self, "%s", name_of(self, set_first(set)));
        set = set_without(set, set_first(set));
    }
}

/* The time in the zone in which the logs are written. */
static int64_t local_us(const struct analysis *analysis, int64_t t_us) {
    return t_us + (analysis->zoned ? analysis->zone_s * US_PER_S : 0);
}

/* Prints `prefix` and a time with so many decimals.  The date comes first if it is not that of the
 * last time printed. */
static void describe_instant(struct outage_report *self, const char *prefix, int64_t utc_us,
                             int digits) {
    const int64_t t_us = local_us(self->analysis, utc_us);
    const int64_t last_us = local_us(self->analysis, self->last_us);
    PRINT(self, "%s", prefix);
    /* Compare the midnights.  The year is added only if it has changed and the logs state it. */
    if (t_us - calendar_time_of_day(t_us) != last_us - calendar_time_of_day(last_us)) {
        const bool year = calendar_date(t_us).year != calendar_date(last_us).year;
        calendar_add_date(&self->line, t_us, year && self->analysis->dated);
        PRINT(self, " ");
    }

    calendar_add_time(&self->line, t_us, digits);
    self->last_us = utc_us;
}

/* Prints `prefix` and a time with no more digits than are known: "22:03:11.4", "22:03:11",
 * "about 22:03:11", or a range. */
static void describe_time(struct outage_report *self, const char *prefix, struct span at) {
    const int64_t width_us = at.to_us - at.from_us;
    PRINT(self, "%s", prefix);
    if (width_us > RANGE_FROM_US) {
        describe_instant(self, "some time between ", at.from_us, 0);
        describe_instant(self, " and ", at.to_us, 0);
    } else {
        /* A stamp with milliseconds is taken as it was written.  The last argument is the number
         * of decimals, 1 or 0. */
        describe_instant(self, width_us > ABOUT_FROM_US ? "about " : "",
                         width_us <= US_PER_MS ? at.from_us : span_middle(at),
                         width_us <= TENTHS_WITHIN_US);
    }
}

/* Prints `prefix` and a range of durations.  A "*" marks one that assumes that clocks agree. */
static void describe_length(struct outage_report *self, const char *prefix,
                            struct duration_range length) {
    PRINT(self, "%s", prefix);
    duration_range_describe(length, &self->line);
    if (length.assumed)
        PRINT(self, "*");
}

/* Prints `prefix` and an exact duration. */
static void describe_duration(struct outage_report *self, const char *prefix, int64_t us) {
    describe_length(self, prefix, (struct duration_range){ us, us, false });
}

/* ---- tenures --------------------------------------------------------------------------------- */

/* Was the member away until shortly before this line?  It was if one of its absences ended about
 * then, or if it has just started, or if another member has just logged its names. */
static bool has_just_returned(const struct analysis *analysis, uint8_t member,
                              const struct entry *line) {
    for (size_t i = 0; i < analysis->absences.count; i++) {
        const struct absence *absence = &analysis->absences.data[i];
        /* An absence that never ends has TIME_NEVER, which is halved against overflow. */
        const int64_t apart_us = time_min(absence->until_us, TIME_NEVER / 2) - line->at.to_us;
        if (absence->member == member && llabs(apart_us) < JUST_RETURNED_US)
            return true;
    }

    for (const struct entry *entry = entries_from(analysis, line->at.to_us - JUST_RETURNED_US);
         entry < line; entry++) {
        if (entry_means(entry, MEANS(START))
                ? entry->member == member
                : entry_means(entry, MEANS(SAME)) && entry->who == member)
            return true;
    }

    return false;
}

/* Did the leader itself log that it stepped down for want of contact? */
static bool logged_down(const struct tenure *tenure) {
    return tenure->ending == ENDING_CUT_OFF && tenure->quit != NULL &&
           entry_means(tenure->quit, MEANS(DOWN));
}

/* Prints why a tenure ended, as the words after "it": "gave way to B", "probably died". */
static void describe_ending(struct outage_report *self, const struct tenure *tenure) {
    const struct log_system *system = self->analysis->system;
    const enum ending ending = tenure->ending;
    /* The rule of the line that gives the reason has words for it, such as what was lost. */
    const struct entry *reason = logged_down(tenure) ? tenure->quit : tenure->reason;
    const char *words = reason != NULL ? reason->fact->rule->words : "";
    const char *other = tenure->other != NODE_NONE ? name_of(self, tenure->other) : NULL;

    if (ending == ENDING_GAVE_WAY && other == NULL) {
        PRINT(self, tenure->hearsay ? "was made to follow" : "stepped down");
    } else if (ending == ENDING_GAVE_WAY && reason != NULL && entry_means(reason, MEANS(HEARS))) {
        PRINT(self, "gave way to a higher %s from %s", system->term, other);
        if (has_just_returned(self->analysis, tenure->other, reason))
            PRINT(self, ", which had just come back");
    } else if (ending == ENDING_GAVE_WAY) {
        PRINT(self, "gave way to %s", other);
    } else if (ending == ENDING_RESIGNED) {
        if (other != NULL)
            PRINT(self, "handed over to %s", other);
        else
            PRINT(self, "stepped down (%s)", words);
        /* A watcher's line has ended it, with no sign of a failure: a failover by command. */
    } else if (ending == ENDING_REPLACED && system->leading == LEADS_WATCHED &&
               tenure->ended->watcher) {
        PRINT(self, "was replaced, probably on request");
    } else if (logged_down(tenure)) {
        PRINT(self, "lost contact with %s", words[0] != '\0' ? words : "the majority");
    } else {
        PRINT(self, "%s", ending_table[ending].words);
    }

    if (ending == ENDING_STOPPED && other != NULL)
        PRINT(self, ", handing over");
    if (ending == ENDING_PAUSED && reason != NULL)
        describe_duration(self, " for ", reason->fact->long_us);
}

/* The period without a leader that begins when the tenure ends; or with `during`, the one in which
 * it led on while the others could not reach it.  Returns NULL if there is none. */
static const struct gap *gap_of(const struct analysis *analysis, const struct tenure *tenure,
                                bool during) {
    /* The gaps are sorted by `from.to_us`: skip those that begin before the tenure. */
    size_t i = list_count_before(analysis->gaps.data, analysis->gaps.count, sizeof(struct gap),
                                 offsetof(struct gap, from.to_us), tenure->from.from_us);
    for (; i < analysis->gaps.count && analysis->gaps.data[i].from.to_us <= tenure->until.to_us;
         i++) {
        const struct gap *gap = &analysis->gaps.data[i];
        /* The gap after a tenure begins at the tenure's `until`; any other began during it. */
        if (gap->before == tenure && (gap->from.to_us != tenure->until.to_us) == during)
            return gap;
    }

    return NULL;
}

/* Prints `prefix` and how long there was no leader in this gap.  The words are weaker if a
 * member whose log is missing may have led (`unsure`), or if the old leader may have served some
 * (`one_side`). */
static void describe_gap(struct outage_report *self, const char *prefix, const struct gap *gap) {
    PRINT(self, "%s", prefix);
    if (gap->after == NULL && gap->unsure) {
        PRINT(self, "the logs name no other");
        return;
    }

    const char *nobody = gap->unsure ? "no known leader for " : "no leader for ";
    describe_length(self, gap->one_side ? "the others had no leader for " : nobody, gap->length);
    if (gap->after == NULL)
        PRINT(self, ", until the logs end");
}

/* Prints who led from when to when, how that ended, and how long there was no leader then. */
static void describe_tenure(struct outage_report *self, const struct tenure *tenure) {
    PRINT(self, "%s%s %s", tenure->hearsay ? "Others say that " : "", name_of(self, tenure->member),
          tenure->resumed ? "led on" : "led");

    /* Of a leader whose election is not logged, a beginning is told only if it says something.
     * Case: etcd, tests/logs/cases/etcd-13352. */
    const bool start_unknown =
        tenure->led_before && (tenure->began->at.to_us >= tenure->until.from_us ||
                               tenure->from.from_us <= self->analysis->logs.from_us);
    if (tenure->ending == ENDING_NONE || !start_unknown) {
        if (tenure->led_before)
            describe_time(self, " from before ", tenure->began->at);
        else
            describe_time(self, " from ", tenure->from);

        if (tenure->ready.from_us - tenure->from.to_us >= WORTH_TELLING_US) {
            describe_time(self, " (writes from ", tenure->ready);
            PRINT(self, ")");
        }
    }

    if (tenure->ending == ENDING_NONE) {
        PRINT(self, " until the logs end");
    } else if (tenure->ending == ENDING_UNKNOWN) {
        describe_instant(self, "; after ", tenure->until.to_us - 1, 0);
        PRINT(self, " no log says who led");
    } else {
        describe_time(self, " until ", tenure->until);
        PRINT(self, ": it ");
        describe_ending(self, tenure);
    }

    const struct gap *gap = gap_of(self->analysis, tenure, false);
    const struct gap *one_sided = gap_of(self->analysis, tenure, true);
    /* Tell the gap if it surely existed, may have been long, or never ended. */
    if (gap != NULL && (gap->length.least_us > 0 || gap->length.most_us > WORTH_TELLING_US ||
                        gap->after == NULL)) {
        describe_gap(self, "; then ", gap);
    } else if (one_sided != NULL) {
        describe_time(self, "; probably cut off since ", one_sided->from);
        describe_gap(self, ", when ", one_sided);
    }
}

/* How important it is to tell a tenure.  The first and the last matter most, then those followed by
 * the longest gaps.  -1: it only resumes beside another leader, which the line on overlaps
 * covers. */
static int64_t weight_of(const struct analysis *analysis, size_t index) {
    const struct tenure *tenure = &analysis->tenures.data[index];
    /* Look for an earlier tenure of another member that outlasts this one.  The tenures are in
     * order of their beginnings, and only the nearest NODES_MAX are tried. */
    for (size_t back = 1; tenure->resumed && back <= index && back <= NODES_MAX; back++) {
        const struct tenure *other = tenure - back;
        if (other->member != tenure->member &&
            (other->ending == ENDING_NONE || other->until.from_us > tenure->until.to_us))
            return -1;
    }

    /* The weights are microseconds, so these two exceed that of any gap. */
    if (index == 0)
        return TIME_NEVER;
    if (tenure->ending == ENDING_NONE || index + 1 == analysis->tenures.count)
        return TIME_NEVER - 1;

    const struct gap *gap = gap_of(analysis, tenure, false);
    return gap != NULL ? gap->length.least_us + time_min(gap->length.most_us, GAP_WEIGHT_MAX_US)
                       : 0;
}

/* Prints the most important tenures, in order of time and in at most so many lines; the last of
 * them counts those left out, if any.  That line is not ended, so that the caller can add to it. */
static void describe_main_tenures(struct outage_report *self, size_t lines) {
    struct {
        size_t index;
        int64_t weight;
    } kept[STORY_LINES_MAX];
    size_t total = 0, count = 0;

    for (size_t i = 0; i < self->analysis->tenures.count; i++) {
        const int64_t weight = weight_of(self->analysis, i);
        if (weight < 0)
            continue;

        kept[count].index = i;
        kept[count++].weight = weight;
        total++;
        /* Drop the lightest, of equals the latest.  `lines` is below STORY_LINES_MAX, so `kept`
         * has space for the one just added. */
        while (total > lines && count >= lines) { /* one line is needed to count the rest */
            size_t least = 0;
            for (size_t k = 1; k < count; k++)
                least = kept[k].weight <= kept[least].weight ? k : least;
            memmove(&kept[least], &kept[least + 1], (--count - least) * sizeof *kept);
        }
    }

    for (size_t i = 0; i < count; i++) {
        describe_tenure(self, &self->analysis->tenures.data[kept[i].index]);
        if (i + 1 < total)
            end_line(self);
    }

    if (total > count)
        PRINT(self, "%zu more led in between (--all lists them)", total - count);
}

/* One line for each tenure if `all`, else at most so many `lines`; then the total time without a
 * leader. */
static void report_tenures(struct outage_report *self, bool all, size_t lines) {
    const struct analysis *analysis = self->analysis;
    for (size_t i = 0; all && i < analysis->tenures.count; i++) {
        if (i > 0)
            end_line(self);
        describe_tenure(self, &analysis->tenures.data[i]);
    }

    if (!all)
        describe_main_tenures(self, lines);

    struct duration_range sum = { 0 };
    for (size_t i = 0; i < analysis->gaps.count; i++) {
        sum.least_us += analysis->gaps.data[i].length.least_us;
        sum.most_us += analysis->gaps.data[i].length.most_us;
        sum.assumed |= analysis->gaps.data[i].length.assumed;
    }

    /* an outage that is not over has no total */
    if (analysis->gaps.count > 1 && analysis->gaps.data[analysis->gaps.count - 1].after != NULL)
        describe_length(self, "; in total nobody could act for ", sum);
    end_line(self);
}

/* ---- the other lines of the story ------------------------------------------------------------ */

/* Prints the first line: the system, whose logs these are, their date and zone. */
static void report_heading(struct outage_report *self) {
    const struct analysis *analysis = self->analysis;
    const char *title = analysis->system->title;
    /* The members that have logs come first, so set_all(logs) is the set of them. */
    uint8_t logs = 0;
    while (logs < analysis->members && analysis->member[logs].has_log)
        logs++;
    /* `group` names the election if the system has several, else it is "".  The title is left
     * out if the group begins with it. */
    if (!text_starts(analysis->group, title))
        PRINT(self, "%s%s", title, analysis->group[0] != '\0' ? ", " : "");

    PRINT(self, "%.80s: the log%s of ", analysis->group, plural(logs));
    describe_names(self, set_all(logs));
    PRINT(self, ", ");
    calendar_add_date(&self->line, local_us(analysis, analysis->logs.from_us), analysis->dated);
    PRINT(self, analysis->zoned ? ", times in " : ", times as logged (no zone)");
    if (analysis->zoned)
        calendar_add_zone(&self->line, analysis->zone_s);

    end_line(self);
}

/* Prints a possible cause of the incident, the first failure of a leader, if there is one: a
 * warning shortly before it, or else a recent failure of a member other than `leader`. */
static void describe_precursor(struct outage_report *self, uint8_t leader, int64_t incident_us) {
    const struct analysis *analysis = self->analysis;
    const struct entry *entry = entries_from(analysis, incident_us - WARNING_BEFORE_US);
    for (; entry < entries_end(analysis) && entry->at.from_us <= incident_us; entry++) {
        const char *words = entry->fact->rule->words;
        if (!entry_means(entry, MEANS(TROUBLE)))
            continue;

        PRINT(self, "%s warned of %s", name_of(self, entry->member),
              words[0] != '\0' ? words : "trouble");
        describe_time(self, " at ", entry->at);
        PRINT(self, "; ");
        return;
    }

    for (size_t i = 0; i < analysis->absences.count; i++) {
        const struct absence *absence = &analysis->absences.data[i];
        /* It must have begun by the incident, and have lasted until shortly before it at least. */
        if (absence->member == leader || span_middle(absence->from) > incident_us ||
            absence->until_us < incident_us - JUST_RETURNED_US)
            continue;

        PRINT(self, "%s %s", name_of(self, absence->member), ending_table[absence->kind].words);
        describe_time(self, " at ", absence->from);
        PRINT(self, "; ");
        return;
    }
}

/* Prints the line "First: ...": which leader failed first, when and how, and the log line that
 * shows it.  Prints nothing if that is not known. */
static void report_incident(struct outage_report *self) {
    const struct analysis *analysis = self->analysis;
    const int64_t incident_us = analysis_incident_us(analysis);
    /* Find the tenure that ended then, or whose leader was cut off then and led on (`isolated`). */
    const struct tenure *tenure = analysis->tenures.data, *end = tenure + analysis->tenures.count;
    while (tenure < end && span_middle(tenure->isolated) != incident_us &&
           span_middle(tenure->until) != incident_us)
        tenure++;
    if (tenure == end)
        return;

    const bool isolated = span_middle(tenure->isolated) == incident_us;
    if (!isolated && tenure->ending == ENDING_UNKNOWN)
        return;

    /* Choose the line to cite. */
    const struct entry *line = tenure->reason != NULL ? tenure->reason : tenure->ended;
    if (logged_down(tenure))
        line = tenure->quit;

    /* An isolated leader's tenure ended only later, so cite the line that shows it cut off. */
    for (size_t i = analysis->absences.count; isolated && i-- > 0;) {
        const struct absence *absence = &analysis->absences.data[i];
        if (absence->member == tenure->member && span_middle(absence->from) == incident_us)
            line = absence->evidence;
    }

    PRINT(self, "First: ");
    describe_precursor(self, tenure->member, incident_us);
    describe_time(self, "at ", isolated ? tenure->isolated : tenure->until);
    PRINT(self, " the leader, %s, ", name_of(self, tenure->member));
    if (isolated)
        PRINT(self, "%s", ending_table[ENDING_CUT_OFF].words);
    else
        describe_ending(self, tenure);

    if (line != NULL) {
        const char *slash = strrchr(line->log->path, '/');
        /* The folders are left out if the file's own name tells it from the other logs. */
        const bool unique = slash != NULL && text_starts(slash + 1, line->log->stem);
        PRINT(self, " (see %s:%lu)", unique ? slash + 1 : line->log->path,
              (unsigned long)line->fact->line_no);
    }

    end_line(self);
}

/* The last attempt to elect a leader if the logs end without one, or NULL. */
static const struct entry *last_attempt(const struct analysis *analysis) {
    const struct gap *gap =
        analysis->gaps.count > 0 ? &analysis->gaps.data[analysis->gaps.count - 1] : NULL;
    const struct entry *found = NULL;
    if (gap == NULL || gap->after != NULL)
        return NULL;

    for (const struct entry *entry = entries_from(analysis, gap->from.from_us);
         entry < entries_end(analysis); entry++) {
        /* Once a watcher is elected to choose the leader, mere campaigns no longer count. */
        const bool elected = found != NULL && entry_means(found, MEANS(ELECTED));
        if (entry_means(entry, MEANS(ELECTED) | (elected ? 0 : MEANS_CAMPAIGN)))
            found = entry;
    }

    return found;
}

/* Prints the line "Last: ..." about an election whose outcome the logs do not show.  If the
 * `attempt` has no term, the last one that its writer logged is used. */
static void report_attempt(struct outage_report *self, const struct entry *attempt) {
    uint32_t term = attempt->term;
    for (const struct entry *entry = attempt;
         term == FACT_NO_TERM && entry > self->analysis->entries.data;) {
        entry--;
        if (entry->member == attempt->member)
            term = entry->term;
    }

    PRINT(self, "Last: %s %s", name_of(self, attempt->member),
          entry_means(attempt, MEANS(ELECTED)) ? "was elected to choose a new leader"
                                               : "started an election");
    if (term != FACT_NO_TERM)
        PRINT(self, " in %s %u", self->analysis->system->term, term);

    describe_instant(self, " at ", attempt->last_us, 0);
    PRINT(self, "; the outcome is not in these logs");
    end_line(self);
}

/* Prints the worst time in which two members claimed to lead, and how many were like it.  There
 * must be one. */
static void describe_worst_overlap(struct outage_report *self) {
    const struct overlap *first = self->analysis->overlaps.data, *worst = first;
    const struct overlap *end = first + self->analysis->overlaps.count;
    size_t similar = 0;

    /* The worst is one in which both could act, and then the longest. */
    for (const struct overlap *overlap = first; overlap < end; overlap++) {
        int order = compare(overlap->can_have_acted, worst->can_have_acted);
        if (order == 0)
            order = compare(overlap->length.least_us, worst->length.least_us);
        if (order == 0)
            order = compare(overlap->length.most_us, worst->length.most_us);
        if (order > 0)
            worst = overlap;
    }

    for (const struct overlap *overlap = first; overlap < end; overlap++) {
        /* A leader that resumes may have led all along: that is the same overlap.
         * Case: Redis with Sentinel, tests/logs/series/valkey. */
        const bool same = overlap > first && overlap->newer->resumed &&
                          overlap->older == overlap[-1].newer &&
                          overlap->newer->member == overlap[-1].older->member &&
                          overlap->can_have_acted == overlap[-1].can_have_acted;
        similar += overlap->can_have_acted == worst->can_have_acted && !same;
    }

    const char *older = name_of(self, worst->older->member),
               *newer = name_of(self, worst->newer->member);
    /* If its least length is 0, the overlap may not have happened. */
    const bool sure = worst->length.least_us > 0;
    if (worst->can_have_acted)
        PRINT(self, "%s: %s and %s could both act", sure ? "TWO LEADERS" : "Perhaps two leaders",
              older, newer);
    else
        PRINT(self, "%s %s claimed to lead alongside %s", older, sure ? "still" : "possibly still",
              newer);

    describe_time(self, " from ", worst->from);
    describe_length(self, " for ", worst->length);
    if (!worst->can_have_acted)
        PRINT(self, ", but could not act");
    if (similar > 1)
        PRINT(self, "; the longest of %zu such times", similar);
}

/* Prints the line about the members whose clocks have `jumped`, or are `off` against the
 * reference clock. */
static void report_clocks(struct outage_report *self, struct node_set jumped, struct node_set off) {
    const char *separator = ": ";
    PRINT(self, "Times are by %s's clock", name_of(self, self->analysis->reference));
    for (uint8_t i = 0; i < self->analysis->members; i++) {
        const struct member *member = &self->analysis->member[i];
        if (set_has(jumped, i)) {
            PRINT(self, "%s%s's moved %s", separator, member->name,
                  member->jump_us > 0 ? "ahead" : "back");
            describe_duration(self, " by some ", llabs(member->jump_us));
            describe_instant(self, " near ", member->jumped_us, 0);
            separator = "; ";
        }

        if (!set_has(off, i))
            continue;

        const int64_t off_us = llabs(member->ahead_us), within_us = clocks_error_us(member);
        PRINT(self, "%s%s is ", separator, member->name);
        separator = "; ";
        describe_duration(self, within_us == TIME_NEVER ? "at least " : "", off_us);
        PRINT(self, member->ahead_us > 0 ? " fast" : " slow");
        /* An offset near a multiple of half an hour, on either side, suggests a time zone. */
        if (off_us > ZONES_APART_US &&
            (off_us + ZONE_WITHIN_US) % (HOUR_US / 2) < 2 * ZONE_WITHIN_US)
            PRINT(self, ", as in another zone");
        if (within_us == TIME_NEVER)
            continue;

        /* Half the unit to which the duration is rounded is added, so that it is rounded up. */
        describe_duration(self, " (to within ",
                          time_max(within_us + duration_grain_us(within_us) / 2, US_PER_MS));
        PRINT(self, ")");
    }

    end_line(self);
}

/* Tells the story in a few lines: the heading, what went wrong first, the tenures (`all`, or the
 * main ones), an open election, whether two led at once, and the clocks. */
void outage_text_story(const struct analysis *analysis, bool all, struct line_sink *to) {
    struct outage_report self = { analysis, to, text_local(LINE_BYTES), analysis->logs.from_us };
    const struct entry *attempt = last_attempt(analysis);
    struct node_set jumped = SET_EMPTY, off = SET_EMPTY;

    for (uint8_t i = 0; i < analysis->members; i++) {
        if (llabs(analysis->member[i].jump_us) >= JUMP_TOLD_US)
            jumped = set_with(jumped, i);
        if (llabs(analysis->member[i].ahead_us) >= OFFSET_TOLD_US)
            off = set_with(off, i);
    }

    const bool clocks = !set_is_empty(set_or(jumped, off));

    report_heading(&self);
    const struct gap *gap = analysis->gaps.data;
    /* A gap with no tenure before it means that the logs begin during an election. */
    if (analysis->gaps.count > 0 && gap->before == NULL) {
        describe_time(&self, "An election has been running since ", gap->from);
        describe_gap(&self, " at the latest: ", gap);
        if (gap->after != NULL)
            PRINT(&self, " or more");
        end_line(&self);
    } else {
        report_incident(&self);
    }

    /* The heading, the incident and the line on two leaders are always allowed for. */
    const int other_lines = 3 + clocks + (attempt != NULL);
    if (analysis->tenures.count > 0)
        report_tenures(&self, all, (size_t)(STORY_LINES_MAX - other_lines));
    if (attempt != NULL)
        report_attempt(&self, attempt);
    if (analysis->tenures.count == 0)
        PRINT(&self, "No line says who leads");
    else if (analysis->overlaps.count == 0)
        PRINT(&self, "These logs show no two leaders at once");
    else
        describe_worst_overlap(&self);

    end_line(&self);
    if (clocks)
        report_clocks(&self, jumped, off);
}

/* ---- what the logs cannot tell --------------------------------------------------------------- */

/* Prints one item of the list of what the logs cannot tell: the names of `who` between two
 * texts.  Prints nothing if the set is empty. */
static void report_limit(struct outage_report *self, const char *before, struct node_set who,
                         const char *after) {
    if (set_is_empty(who))
        return;
    PRINT(self, "- %s", before);
    describe_names(self, who);
    PRINT(self, "%s", after);
    end_line(self);
}

/* Prints the questions that only other logs could answer, each with where to look.  Which they
 * are depends on whose logs are missing and on how the tenures ended. */
static void report_open_questions(struct outage_report *self) {
    const struct analysis *analysis = self->analysis;
    /* `ended` holds, for each kind of ending (REPLACED is the last), who had such a tenure.
     * `unlogged` are the members that wrote no line themselves. */
    struct node_set unlogged = SET_EMPTY, ended[ENDING_REPLACED + 1] = { { 0 } };
    for (uint8_t i = 0; i < analysis->members; i++) {
        const struct member *member = &analysis->member[i];
        if (member->activity.count == 0 && !member->only_watches)
            unlogged = set_with(unlogged, i);
    }

    for (size_t i = 0; i < analysis->tenures.count; i++) {
        const struct tenure *tenure = &analysis->tenures.data[i];
        ended[tenure->ending] = set_with(ended[tenure->ending], tenure->member);
    }

    /* These choose the last question: two leaders may have acted, or it is open who led at some
     * time. */
    bool acted = false, unsure = !set_is_empty(ended[ENDING_UNKNOWN]);
    for (size_t i = 0; i < analysis->overlaps.count; i++)
        acted |= analysis->overlaps.data[i].can_have_acted;
    for (size_t i = 0; i < analysis->gaps.count; i++)
        unsure |= analysis->gaps.data[i].unsure || analysis->gaps.data[i].after == NULL;

    report_limit(self, "what ", unlogged,
                 set_count(unlogged) > 1 ? " did: see their own logs" : " did: see its own log");
    report_limit(
        self, "whether ", set_or(ended[ENDING_SILENT], ended[ENDING_REPLACED]),
        leads_alone(analysis)
            ? " died, froze, or lost the network and kept leading: see the machine's journal"
            : " died, froze or lost the network: see the machine's journal");
    report_limit(self, "why ", set_or(ended[ENDING_DIED], ended[ENDING_FROZEN]),
                 " stopped running: see the machine's journal or kernel log");

    /* A leader that checks its lock only at an interval takes writes until the next check.
     * Case: Patroni, tests/logs/cases/patroni-1521. */
    if (analysis->system->heartbeat_us > 0)
        report_limit(self, "whether the last writes of ", ended[ENDING_CUT_OFF],
                     ", which was cut off, are lost: see the clients' logs");

    /* What such a leader has set up outlives its process.
     * Case: keepalived, tests/logs/cases/keepalived-1955. */
    if (analysis->system->leading == LEADS_UNATTENDED)
        report_limit(self, "whether what ", set_or(ended[ENDING_DIED], ended[ENDING_PAUSED]),
                     " had set up kept working alongside the next leader: see the clients' logs");
    PRINT(self, "- %s",
          acted    ? "whether clients used both leaders, and what is lost: see the clients' logs"
          : unsure ? "who led where they show no leader: get more of each member's log"
                   : "how much longer clients needed to find a new leader: see their logs");
    end_line(self);
}

/* Returns the members whose logs may be in another time zone: the stamps have no zone, the
 * member's clock is unknown, and its log lies far from all others while some of those lie
 * together. */
static struct node_set maybe_in_other_zone(const struct analysis *analysis) {
    struct node_set apart = SET_EMPTY;
    bool some_agree = false;
    /* The members that have logs come first, so both loops stop at the first without one. */
    for (uint8_t i = 0; i < analysis->members && analysis->member[i].has_log; i++) {
        const struct span own = analysis->member[i].logs;
        int near = 0; /* logs near this one, including itself */

        for (uint8_t k = 0; k < analysis->members && analysis->member[k].has_log; k++) {
            const struct span other = analysis->member[k].logs;
            near += other.from_us - own.to_us < ZONES_APART_US &&
                    own.from_us - other.to_us < ZONES_APART_US;
        }

        if (near > 1)
            some_agree = true;
        else if (clocks_error_us(&analysis->member[i]) == TIME_NEVER)
            apart = set_with(apart, i);
    }

    return some_agree && !analysis->zoned ? apart : SET_EMPTY;
}

/* Lists what these logs cannot tell and what was assumed, what else they contain, and how many
 * lines were understood. */
void outage_text_limits(const struct analysis *analysis, struct line_sink *to) {
    struct outage_report self = { analysis, to, text_local(LINE_BYTES), analysis->logs.from_us };
    const struct facts *facts = analysis->facts;
    const char *timeout = analysis->system->timeout_name; /* "": it cannot be configured */
    to->put(to, "These logs cannot tell");
    report_open_questions(&self);
    if (analysis_assumes_clocks(analysis))
        to->put(to, "- whether the clocks agree, as is assumed (* marks lengths): see the time "
                    "service's logs");

    report_limit(&self, "whether the log of ", maybe_in_other_zone(analysis),
                 " is in another time zone, as its times suggest: see its machine's settings");
    /* The election timeout is the system's default, and some duration depends on it. */
    if (analysis->timeout_from == TIMEOUT_ASSUMED && analysis->timeout_matters &&
        timeout[0] != '\0') {
        const struct duration_range range = { analysis->timeout.from_us, analysis->timeout.to_us,
                                              false };
        PRINT(&self, "- %s", timeout);
        describe_length(&self, ", taken as ", range);
        PRINT(&self, ": see the configuration, and give it as --timeout");
        end_line(&self);
    }

    /* A group is one of several elections in the logs.  `other_groups` counts those that were
     * not analysed, and `other_group` names the first. */
    if (analysis->other_groups > 0) {
        PRINT(&self, "They also contain %.80s", analysis->other_group);
        if (analysis->other_groups > 1)
            PRINT(&self, " and %d more", analysis->other_groups - 1);
        PRINT(&self, ": choose with --group");
        end_line(&self);
    }

    /* `also` is another system that has leaders in these logs. */
    if (analysis->also != NULL) {
        PRINT(&self, "They also contain %s: --system %s", analysis->also->title,
              analysis->also->name);
        end_line(&self);
    }

    PRINT(&self, "Of %lu lines %lu are about this election", (unsigned long)facts->lines,
          (unsigned long)analysis_lines(analysis));
    if (facts->unstamped > 0)
        PRINT(&self, "; %lu have no time stamp", (unsigned long)facts->unstamped);
    if (facts->damaged > 0)
        PRINT(&self, "; %lu damaged", (unsigned long)facts->damaged);
    if (facts->skipped_count > 0)
        PRINT(&self, "; not a log: %.80s", facts->skipped[0]);
    if (facts->skipped_count > 1)
        PRINT(&self, " and %zu more", facts->skipped_count - 1);

    end_line(&self);
}
