/* From facts to an analysis: the choice of system and election, and the order of the steps. */
#include "logs/analyse/analysis.h"

#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/macros.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/analyse/analyzer.h"
#include "logs/analyse/causes.h"
#include "logs/analyse/clocks.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/analyse/gaps.h"
#include "logs/analyse/groups.h"
#include "logs/analyse/members.h"
#include "logs/analyse/proof.h"
#include "logs/analyse/shards.h"
#include "logs/analyse/tenures.h"
#include "logs/analyse/together.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/matcher.h"
#include "logs/read/reader.h"
#include "logs/read/reader_state.h"
#include "logs/read/rules.h"
#include "logs/read/slice.h"

enum {
    /* A watcher checks its timers at least this often.
     * Case: Redis with Sentinel, tests/transcripts/logs_story.txt
     * "Two masters, and clocks that differ". */
    WATCHER_TICK_US = 150000,
    /* A cluster is still starting up for this long after the first line about its election.
     * Case: Consul, Nomad or Vault, tests/transcripts/logs_story.txt
     * "Vault leads for a moment while". */
    STARTUP_US = 10000000,
    /* A tenure during that time which is no longer than this is part of starting up.
     * Case: Consul, Nomad or Vault, tests/transcripts/logs_story.txt
     * "Vault leads for a moment while". */
    STARTUP_TENURE_US = 2000000,
    /* A node that starts, or a cluster, normally has a leader within this time.
     * Case: RabbitMQ, tests/logs/series/rabbitmq. */
    FIRST_LEADER_US = 45000000,
    /* Where the logs show leaders, a shorter wait of one member for them is not told.
     * Case: etcd, tests/logs/series/etcd. */
    WAIT_TOLD_US = 2000000,
    /* By another machine's clock, a member may miss its leader this long before that one stops.
     * No test case needs this. */
    CLOCK_SLACK_US = 100000,
};

/* ---- which system, which election ------------------------------------------------------------ */

/* How much of the logs the rules of one system explain. */
struct tally {
    const struct log_system *system;
    const struct log *log; /* the last one counted */
    uint64_t logs, lines;  /* logs that name a leader, lines about the election */
    uint64_t own_lines;    /* lines on its election or its troubles that no other program writes */
    bool is_foreign;       /* a line shows that the logs are those of a related system */
};

/* Do the causes of `other` count for this system? */
static bool relies_on(const struct log_system *system, const struct log_system *other) {
    return other->is_common || slice_among(slice_of(other->name), system->relies_on);
}

/* Does `a` explain more than `b`, which may be NULL? */
static bool outweighs(const struct tally *a, const struct tally *b) {
    /* A system is named only on lines that are its own. */
    if (a->own_lines == 0 || b == NULL)
        return a->own_lines > 0;
    if (a->is_foreign != b->is_foreign)
        return b->is_foreign;
    if (a->logs != b->logs)
        return a->logs > b->logs;
    if (a->lines != b->lines)
        return a->lines > b->lines;
    if (relies_on(a->system, b->system) != relies_on(b->system, a->system))
        return relies_on(a->system, b->system);
    return a->own_lines > b->own_lines;
}

/* Counts one fact of a log for its system. */
static void add_to_tally(struct tally *self, const struct log *log, const struct fact *fact) {
    const uint64_t leading = MEANS(LEADER) | MEANS(LEADS) | MEANS(DOWN) | MEANS_WHO_LEADS;
    const uint64_t election = MEANS_ROLE | leading | MEANS(LEADERLESS) | MEANS(VACANT);
    const uint64_t means = fact->rule->means;
    self->is_foreign |= (means & MEANS(FOREIGN)) != 0;
    if ((means & (election | MEANS(CAUSE) | MEANS(PRODUCT))) != 0 && !fact->rule->is_shared)
        self->own_lines += fact->times;
    if ((means & election) != 0)
        self->lines += fact->times;

    /* A log counts once for a system, at its first line that shows a leader. */
    if ((means & leading) != 0 && self->log != log) {
        self->log = log;
        self->logs++;
    }
}

/* The lines of a part, such as PostgreSQL under Patroni, belong to the system that embeds it. */
static void disown_embedded(struct tally *tallies, const struct tally *end) {
    for (const struct tally *whole = tallies; whole < end; whole++) {
        for (struct tally *part = tallies; part < end; part++) {
            if (whole->own_lines > 0 && rules_embed(whole->system, part->system))
                part->own_lines = 0;
        }
    }
}

/* Returns the name of the rules that read this system's logs. */
static const char *rules_of(const char *system) {
    static const char *const shared[][2] = { { "valkey", "redis" },
                                             { "valkey-cluster", "redis-cluster" },
                                             { "opensearch", "elasticsearch" },
                                             { "vault", "consul" },
                                             { "nomad", "consul" } };
    for (size_t i = 0; i < COUNT_OF(shared); i++) {
        if (text_equal(system, shared[i][0]))
            return shared[i][1];
    }

    return system;
}

enum err analysis_check_system(const struct log_reader *reader, const char *wanted,
                               struct err_info *info) {
    if (wanted == NULL)
        return ERR_NONE;

    const char *name;
    for (size_t i = 0; (name = matcher_system_name(reader->matcher, i)) != NULL; i++) {
        if (text_equal(name, wanted) || text_equal(name, rules_of(wanted)))
            return ERR_NONE;
    }

    return err_describe(info, ERR_USAGE,
                        "--system: no system is called `%.40s`; without this option it is "
                        "recognised (ringleader help logs)",
                        wanted);
}

/* Chooses the system named `wanted`, or if that is NULL the one whose leaders appear in the most
 * logs. */
static enum err choose_system(struct analysis *self, const char *wanted, struct err_info *info) {
    struct tally tallies[64], *end = tallies;
    for (size_t i = 0; i < self->facts->log_count; i++) {
        const struct log *log = &self->facts->logs[i];

        for (size_t k = 0; k < log->fact_count; k++) {
            const struct log_rule *rule = log->facts[k].rule;
            if (rule->system->is_common)
                continue;

            /* Find the system's tally, or begin one.  Systems that do not fit the table are
             * ignored. */
            struct tally *tally = tallies;
            while (tally < end && tally->system != rule->system)
                tally++;
            if (tally == tallies + COUNT_OF(tallies))
                continue;
            if (tally == end)
                *end++ = (struct tally){ .system = rule->system };

            add_to_tally(tally, log, &log->facts[k]);
            /* The user's word stands for a line of its own. */
            tally->own_lines +=
                wanted != NULL && tally->lines > 0 && text_equal(wanted, rule->system->name);
        }
    }

    if (wanted == NULL)
        disown_embedded(tallies, end);

    const struct tally *best = NULL, *also = NULL;
    for (const struct tally *tally = tallies; tally < end; tally++) {
        const char *name = tally->system->name;
        if ((wanted == NULL || text_equal(wanted, name) || text_equal(rules_of(wanted), name)) &&
            outweighs(tally, best))
            best = tally;
    }

    /* The rules of the very name come first, unless they would misread the logs. */
    for (const struct tally *tally = tallies; tally < end && wanted != NULL; tally++) {
        if (text_equal(wanted, tally->system->name) && tally->own_lines > 0 && !tally->is_foreign)
            best = tally;
    }

    for (const struct tally *tally = tallies; tally < end; tally++) {
        if (tally != best && outweighs(tally, also))
            also = tally;
    }

    if (best == NULL && also != NULL)
        return err_describe(info, ERR_TRACE,
                            "no line is about an election of `%.40s`, but some are from %s", wanted,
                            also->system->name);
    if (best == NULL)
        return err_describe(info, ERR_TRACE,
                            "no line (of %lu) is about an election of a known system; for rules of "
                            "your own see ringleader help logs",
                            (unsigned long)self->facts->lines);

    self->system = best->system;
    self->also = also != NULL && also->logs > 0 && !also->is_foreign ? also->system : NULL;
    return ERR_NONE;
}

static bool has_facts_of(const struct log *log, const struct log_system *system) {
    for (size_t i = 0; i < log->fact_count; i++) {
        if (log->facts[i].rule->system == system)
            return true;
    }

    return false;
}

static bool has_own_role_in(const struct log *log, const struct log_system *system) {
    for (size_t i = 0; i < log->fact_count; i++) {
        const struct log_rule *rule = log->facts[i].rule;
        if (rule->system == system && !rule->is_shared && (rule->means & MEANS_ROLE) != 0)
            return true;
    }

    return false;
}

/* Shared lines make no member of a writer that has a role in another system.
 * Case: Vault, tests/logs/cases/vault-on-consul. */
static bool is_log_of_member(const struct analysis *analysis, const struct log *log) {
    if (analysis->also != NULL && has_own_role_in(log, analysis->also))
        return has_own_role_in(log, analysis->system);

    return has_facts_of(log, analysis->system);
}

/* Does a line that matches this rule count for the system? */
static bool applies(const struct log_system *system, const struct log_rule *rule,
                    bool is_of_member) {
    if (rule->system == system)
        return is_of_member;
    if (slice_among(slice_of(rule->system->name), system->borrows))
        return rule->cause != NULL && is_of_member;

    return rule->cause != NULL && relies_on(system, rule->system);
}

bool analysis_reads(const struct analysis *self, const struct log_rule *rule) {
    return applies(self->system, rule, true) || relies_on(self->system, rule->system) ||
           rule->system == self->also;
}

/* Names the system after the `product` that its lines show, which may be NULL.  With watchers, that
 * replaces only the server in a title such as "Redis with Sentinel". */
static void set_title(struct analysis *self, const char *product, bool is_watched) {
    const struct log_system *system = self->system;
    const char *server = system->unwatched[0] != '\0' ? system->unwatched : system->title;
    const bool has_suffix = is_watched && text_starts(system->title, server);
    if (is_watched && product == NULL)
        text_copy(self->title, sizeof self->title, system->title);
    else
        text_format(self->title, sizeof self->title, "%s%s", product != NULL ? product : server,
                    has_suffix ? system->title + strlen(server) : "");
}

/* Makes an entry of each fact of the chosen system, log by log.  Fails with ERR_TRACE if a line
 * shows that the logs are from a related system, which the rules would misread. */
static enum err make_entries(struct analyzer *self, struct err_info *info) {
    struct analysis *analysis = self->analysis;
    const struct facts *facts = analysis->facts;
    const char *product = NULL;
    bool is_watched = false;
    for (size_t i = 0; i < facts->log_count; i++) {
        const struct log *log = &facts->logs[i];
        const bool is_of_member = is_log_of_member(analysis, log);

        for (size_t k = 0; k < log->fact_count; k++) {
            const struct fact *fact = &log->facts[k];
            const struct log_rule *rule = fact->rule;
            if (!applies(analysis->system, rule, is_of_member))
                continue;
            if ((rule->means & MEANS(PRODUCT)) != 0 && rule->words[0] != '\0')
                product = rule->words;
            is_watched |= (rule->means & MEANS(WATCHER)) != 0;

            /* A related system writes similar lines that mean something else.
             * Case: Redis with Sentinel, tests/transcripts/logs/primaries.txt
             * "The rules for Sentinel". */
            if ((rule->means & MEANS(FOREIGN)) != 0)
                return err_describe(
                    info, ERR_TRACE,
                    "%.80s:%lu is from %s, which the rules for %s would misread; for "
                    "rules of your own see ringleader help logs",
                    log->path, (unsigned long)fact->line_no,
                    rule->words[0] != '\0' ? rule->words : "another system", rule->system->title);

            const struct entry entry = { .at = fact->at,
                                         .last_us = fact->last_us,
                                         .fact = fact,
                                         .log = log,
                                         .means = rule->means,
                                         .term = fact->term,
                                         .member = NODE_NONE,
                                         .who = NODE_NONE };
            /* The log of the machine, or of the lock's store, makes its writer no member. */
            if (!(is_of_member ? list_add(&analysis->entries, entry)
                               : list_add(&analysis->warnings, entry)))
                return ERR_NO_MEMORY;

            self->logs[i].count += is_of_member;
        }
    }

    set_title(analysis, product, is_watched);

    /* The list no longer moves, so each log can point at its entries. */
    for (size_t i = 0, first = 0; i < facts->log_count; first += self->logs[i++].count) {
        self->logs[i].member = NODE_NONE;
        self->logs[i].entries = analysis->entries.data + first;
    }

    return ERR_NONE;
}

/* Compares pointers to entries; lines of one log keep their order. */
static int by_time(const void *left, const void *right) {
    const struct entry *a = *(const struct entry *const *)left;
    const struct entry *b = *(const struct entry *const *)right;
    return a->at.from_us != b->at.from_us ? compare(a->at.from_us, b->at.from_us)
                                          : compare(a - b, 0);
}

/* Moves each entry to its target, in place.  One whose target is NULL may be overwritten. */
static void move_entries(struct entry *entries, struct entry **targets, size_t count) {
    for (size_t i = 0; i < count; i++) {
        while (targets[i] != NULL && targets[i] != &entries[i]) {
            struct entry *target = targets[i];
            const struct entry displaced = *target;
            *target = entries[i];
            entries[i] = displaced;
            targets[i] = targets[target - entries];
            targets[target - entries] = target;
        }
    }
}

/* Sorts the entries by time, and drops those without a member or of another group.  Returns false
 * if memory runs out. */
static bool sort_entries(struct analysis *self) {
    struct entry *entries = self->entries.data;
    const size_t all = self->entries.count;
    const struct entry **order = malloc(all * sizeof(const struct entry *));
    struct entry **moved = calloc(all, sizeof(struct entry *));
    const bool ok = order != NULL && moved != NULL;
    size_t count = 0;

    for (size_t i = 0; ok && i < all; i++) {
        /* Lines without a group belong to every election.  Equal names are the same pointer. */
        const char *group = entries[i].fact->names->group;
        const bool chosen = self->group[0] == '\0' || group[0] == '\0' || group == self->group;
        if (entries[i].member != NODE_NONE && chosen && !entry_means(&entries[i], MEANS(CAUSE)))
            order[count++] = &entries[i];
    }

    if (ok)
        list_sort(order, count, sizeof(const struct entry *), by_time);

    for (size_t i = 0; i < count; i++)
        moved[order[i] - entries] = &entries[i];

    /* Each `cause` must point at the new place. */
    for (size_t i = 0; ok && i < all; i++) {
        if (entries[i].cause != NULL)
            entries[i].cause = moved[entries[i].cause - entries];
    }

    if (ok)
        move_entries(entries, moved, all);

    free(order);
    free(moved);
    self->entries.count = count;
    return ok;
}

static int warnings_by_time(const void *left, const void *right) {
    const struct entry *a = left, *b = right;
    if (a->at.from_us != b->at.from_us)
        return compare(a->at.from_us, b->at.from_us);
    return a->log != b->log ? compare(a->log - b->log, 0) : compare(a->fact - b->fact, 0);
}

/* Copies the lines that show causes to a list of their own, since they say nothing about who
 * leads.  Returns false if memory runs out. */
static bool take_warnings(struct analysis *self) {
    for (const struct entry *entry = self->entries.data; entry < entries_end(self); entry++) {
        if (entry_means(entry, MEANS(CAUSE)) && !list_add(&self->warnings, *entry))
            return false;
    }

    list_sort(self->warnings.data, self->warnings.count, sizeof(struct entry), warnings_by_time);
    return true;
}

/* ---- the timeout ----------------------------------------------------------------------------- */

/* A watcher restarts its timer when it switches to a new leader.  If the old leader is still
 * silent, the watcher reports that exactly one timeout later.
 * Case: Redis with Sentinel, tests/transcripts/logs_story.txt
 * "Two masters, and clocks that differ". */
static void measure_watchers_timeout(struct analysis *self) {
    const struct entry *switched[NODES_MAX] = { NULL }; /* where each watcher last switched */
    uint8_t old_leader[NODES_MAX] = { 0 }; /* the leader before that, until it is mentioned */
    int64_t least_us = TIME_NEVER;

    for (const struct entry *entry = self->entries.data; entry < entries_end(self); entry++) {
        const struct entry *last = switched[entry->member];
        if (!entry->watcher)
            continue;
        if (entry_is_switch(entry)) {
            old_leader[entry->member] = entry->who;
            switched[entry->member] = entry;
        } else if (last != NULL && entry->who == old_leader[entry->member] &&
                   entry->who != NODE_NONE) {
            /* Only the first mention of the old leader after the switch is timed by it. */
            if (entry_means(entry, MEANS(MISSED)))
                least_us = time_min(least_us, entry->at.to_us - last->at.from_us);
            old_leader[entry->member] = NODE_NONE;
        }
    }

    /* A result far from what the rules assume is a coincidence. */
    if (least_us < 2 * WATCHER_TICK_US || least_us > 2 * self->timeout.to_us)
        return;

    self->timeout = (struct span){ least_us - WATCHER_TICK_US, least_us };
    self->timeout_from = TIMEOUT_MEASURED;
}

/* Finds the system's election timeout.  In order of preference: given by the user, logged,
 * measured, the system's default. */
static void find_timeout(struct analysis *self, int64_t given_us) {
    self->timeout = (struct span){ self->system->timeout_least_us, self->system->timeout_most_us };
    if (self->system->leading == LEADS_WATCHED)
        measure_watchers_timeout(self);

    /* A line may state it, perhaps as an interval and, in another line, a factor.  Both are limited
     * against overflow. */
    int64_t logged_us = 0, times = 1;

    for (const struct entry *entry = self->entries.data; entry < entries_end(self); entry++) {
        const struct fact *fact = entry->fact;
        /* The rule of a TIMEOUT line may give the timeout as a multiple of the logged duration. */
        const int64_t permille = fact->rule->delay.given ? fact->rule->delay.most.permille : 1000;

        /* The last line that states a factor wins. */
        if (entry_means(entry, MEANS(TIMES)) && fact->count > 0)
            times = time_min(fact->count, 1000);
        if (entry_means(entry, MEANS(TIMEOUT)) && fact->long_us > 0)
            logged_us = time_min(fact->long_us, HOUR_US) * permille / 1000;
    }

    if (given_us <= 0 && logged_us <= 0)
        return;

    self->timeout = span_at(given_us > 0 ? given_us : logged_us * times);
    self->timeout_from = given_us > 0 ? TIMEOUT_GIVEN : TIMEOUT_LOGGED;
}

/* ---- the analysis ---------------------------------------------------------------------------- */

/* Finds the tenures, the waits and the gaps. */
static void find_periods(struct analyzer *self) {
    if (leads_together(self->analysis)) {
        together_find(self);
        return;
    }

    tenures_find(self);
    if (self->analysis->system->has_shards)
        shards_widen_late_ends(self->analysis);
    if (!self->no_memory)
        proof_find(self);
    if (!self->no_memory)
        gaps_find(self);
}

/* Runs the steps of the analysis: makes the entries, chooses the election, finds the members,
 * aligns their clocks, and finds the timeout, the tenures and the gaps. */
static enum err run_steps(struct analyzer *self, const struct analysis_options *options,
                          struct err_info *info) {
    struct analysis *analysis = self->analysis;

    /* The lists are walked with pointers, so even an empty one needs an address. */
    if (self->logs == NULL || !list_grow(&analysis->tenures) || !list_grow(&analysis->gaps) ||
        !list_grow(&analysis->overlaps) || !list_grow(&analysis->absences))
        return ERR_NO_MEMORY;

    enum err err = make_entries(self, info);
    if (err == ERR_NONE && !analysis->system->has_shards)
        err = groups_choose(analysis, options->group, info);
    if (err == ERR_NONE)
        err = members_find(self);
    if (err != ERR_NONE)
        return err;

    /* Move all entries to one clock; only then can they be sorted by time. */
    clocks_align(self);
    groups_summarise_others(analysis);
    if (self->no_memory || !take_warnings(analysis) || !sort_entries(analysis))
        return ERR_NO_MEMORY;

    if (analysis->system->has_shards)
        err = shards_choose(analysis, options->group, info);
    if (err != ERR_NONE)
        return err;

    /* The steps that follow report a lack of memory in self->no_memory. */
    find_timeout(analysis, options->timeout_us);
    find_periods(self);
    if (!self->no_memory)
        causes_find(self);
    return self->no_memory ? ERR_NO_MEMORY : ERR_NONE;
}

enum err analysis_open(struct analysis *self, const struct facts *facts,
                       const struct analysis_options *options, struct err_info *info) {
    *self = (struct analysis){ .facts = facts, .group = "" };
    enum err err = choose_system(self, options->system, info);
    if (err != ERR_NONE)
        return err;

    struct analyzer analyzer = { self, .logs = calloc(facts->log_count, sizeof *analyzer.logs) };
    err = run_steps(&analyzer, options, info);
    free(analyzer.logs);
    free(analyzer.pieces.data);
    free(analyzer.periods.data);
    return err == ERR_NO_MEMORY ? err_describe(info, err, "out of memory") : err;
}

void analysis_close(struct analysis *self) {
    for (int i = 0; i < NODES_MAX; i++)
        free(self->member[i].activity.data);
    free(self->entries.data);
    free(self->tenures.data);
    free(self->gaps.data);
    free(self->overlaps.data);
    free(self->absences.data);
    free(self->waits.data);
    free(self->warnings.data);
    free(self->troubles.data);
    free(self->explanations.data);
    memset(self, 0, sizeof *self);
}

enum err analysis_new(struct analysis **out, struct log_reader *reader,
                      const struct analysis_options *options, struct err_info *info) {
    const struct facts *facts = log_reader_finish(reader);
    *out = calloc(1, sizeof **out);
    if (facts == NULL || *out == NULL)
        return ERR_NO_MEMORY;
    return analysis_open(*out, facts, options, info);
}

void analysis_free(struct analysis *self) {
    if (self != NULL)
        analysis_close(self);
    free(self);
}

/* Is this tenure only part of starting up, and so not an incident?  It is if it is short, comes
 * just after the first lines and a start, and ends with the leader stepping down. */
static bool is_startup(const struct analysis *self, const struct tenure *tenure) {
    const struct entry *entry = entries_from(self, tenure->from.from_us - STARTUP_US);
    bool started = false;

    /* If that is not the first entry of all, the logs begin more than STARTUP_US earlier. */
    if (entry != self->entries.data ||
        tenure->until.to_us - tenure->from.from_us > STARTUP_TENURE_US)
        return false;

    for (; entry < tenure->began; entry++)
        started |= entry_means(entry, MEANS(START));
    return started && (tenure->ending == ENDING_GAVE_WAY || tenure->ending == ENDING_RESIGNED);
}

int64_t analysis_incident_us(const struct analysis *self) {
    int64_t t_us = TIME_NEVER;
    for (size_t i = 0; i < self->tenures.count; i++) {
        const struct tenure *tenure = &self->tenures.data[i];

        /* Starting up is not what went wrong first.
         * Case: Consul, Nomad or Vault, tests/transcripts/logs_story.txt
         * "Vault leads for a moment while". */
        if (tenure->began != NULL && is_startup(self, tenure))
            continue;
        if (tenure->isolated.to_us != 0)
            t_us = time_min(t_us, span_middle(tenure->isolated));
        if (tenure->ending != ENDING_NONE)
            t_us = time_min(t_us, span_middle(tenure->until));
    }

    return t_us;
}

int64_t analysis_started_us(const struct analysis *self) {
    const struct tenure *first = self->tenures.data, *end = first + self->tenures.count;
    while (first + 1 < end && first->began != NULL && is_startup(self, first))
        first++;
    if (first == end || first->began == NULL ||
        first->began->at.from_us - self->logs.from_us > FIRST_LEADER_US)
        return TIME_PAST;

    for (const struct entry *entry = self->entries.data; entry < first->began; entry++) {
        if (entry_means(entry, MEANS(START)))
            return time_min(first->began->at.to_us + STARTUP_TENURE_US, first->seen_us);
    }

    return TIME_PAST;
}

const struct gap *analysis_gap_of(const struct analysis *self, const struct wait *wait) {
    const struct span at = wait->first->at;
    const size_t i = list_count_before(self->gaps.data, self->gaps.count, sizeof(struct gap),
                                       offsetof(struct gap, until.to_us), at.from_us);
    const bool is_in =
        i < self->gaps.count && self->gaps.data[i].from.from_us <= at.to_us + CLOCK_SLACK_US;
    return is_in ? &self->gaps.data[i] : NULL;
}

static int64_t waited_us(const struct wait *wait) {
    return wait->seen_us - wait->first->at.from_us;
}

bool analysis_tells_wait(const struct analysis *self, const struct wait *wait) {
    const struct gap *gap = analysis_gap_of(self, wait);
    if (set_has(self->other_shards, wait->first->member))
        return false;
    if (gap != NULL && gap->after != NULL && gap->length.most_us == TIME_NEVER &&
        wait->over != NULL)
        return true;
    if (gap != NULL && !gap->unsure)
        return wait->seen_us - gap->until.to_us >= WAIT_TOLD_US;
    if (self->tenures.count == 0)
        return true;
    if (leads_together(self))
        return !wait->after_start || wait->over == NULL || waited_us(wait) >= FIRST_LEADER_US;

    /* Where the logs show no failover, a wait for the leader is all that is known of one. */
    if (self->tenures.count == 1 && wait->over != NULL &&
        (self->tenures.data->led_before || gap != NULL))
        return true;

    /* A wait without an end matters if no leader is elected after it. */
    const struct tenure *last = &self->tenures.data[self->tenures.count - 1];
    if (wait->over == NULL && wait->first->at.to_us >= last->from.from_us &&
        (last->ending == ENDING_NONE ? wait->seen_us >= last->seen_us : waited_us(wait) > 0))
        return true;

    return waited_us(wait) >= (wait->after_start ? FIRST_LEADER_US : WAIT_TOLD_US);
}

const struct wait *analysis_main_wait(const struct analysis *self) {
    const struct wait *longest = NULL;
    for (size_t i = 0; i < self->waits.count; i++) {
        const struct wait *wait = &self->waits.data[i];
        if (analysis_tells_wait(self, wait) &&
            (longest == NULL || waited_us(wait) > waited_us(longest)))
            longest = wait;
    }

    return longest;
}

bool analysis_assumes_clocks(const struct analysis *self) {
    bool assumes = false;

    /* The order of two leaders depends on both their clocks. */
    for (size_t i = 1; i < self->tenures.count; i++) {
        const struct member *a = &self->member[self->tenures.data[i - 1].member];
        const struct member *b = &self->member[self->tenures.data[i].member];
        assumes |= a != b && a->has_log && b->has_log &&
                   time_max(clocks_error_us(a), clocks_error_us(b)) == TIME_NEVER;
    }

    for (size_t i = 0; i < self->gaps.count; i++)
        assumes |= self->gaps.data[i].length.assumed;
    for (size_t i = 0; i < self->overlaps.count; i++)
        assumes |= self->overlaps.data[i].length.assumed;
    return assumes;
}

uint64_t analysis_lines(const struct analysis *self) {
    uint64_t lines = 0;
    for (const struct entry *entry = self->entries.data; entry < entries_end(self); entry++) {
        const bool message =
            entry->fact->rule->sends[0] != '\0' || entry->fact->rule->receives[0] != '\0';
        if (message || entry_means(entry, ~(MEANS_NOTHING | MEANS(WATCHER))))
            lines += entry->fact->times;
    }

    return lines;
}

const struct entry *analysis_isolation_evidence(const struct analysis *self,
                                                const struct tenure *tenure) {
    for (size_t i = 0; i < self->absences.count; i++) {
        const struct absence *absence = &self->absences.data[i];
        if (absence->member == tenure->member &&
            span_middle(absence->from) == span_middle(tenure->isolated))
            return absence->evidence;
    }

    return NULL;
}
