/* Each line was matched against the rules of all systems.  Those that explain the most are used. */
#include "logs/analysis/system.h"

#include <stdlib.h>

#include "core/base/text.h"
#include "logs/read/rules.h"

/* How much of the logs the rules of one system explain. */
struct tally {
    const struct log_system *system;
    const struct log *last_log; /* that was counted in `logs` */
    uint64_t logs;              /* that show a leader */
    uint64_t lines;             /* about the election */
    uint64_t own_lines;         /* that no other program writes */
    bool is_foreign;            /* a line is from a system that these rules would misread */
};

typedef LIST(struct tally) tally_list;

static void count_fact(struct tally *tally, const struct log *log, const struct fact *fact) {
    const uint32_t means = fact->rule->means;
    const uint32_t shows_leader = MEANS_LEADING | MEANS_LED | MEANS_WHO_LEADS | MEANS(LOST);
    const uint32_t election = shows_leader | MEANS_ROLE | MEANS(LEADERLESS);

    tally->is_foreign |= (means & MEANS(FOREIGN)) != 0;
    if ((means & election) != 0)
        tally->lines += fact->times;
    if ((means & (election | MEANS(CAUSE) | MEANS(PRODUCT))) != 0 && !fact->rule->is_shared)
        tally->own_lines += fact->times;

    if ((means & shows_leader) != 0 && tally->last_log != log) {
        tally->last_log = log;
        tally->logs++;
    }
}

/* Returns false if memory runs out. */
static bool count_log(tally_list *tallies, const struct log *log) {
    for (size_t i = 0; i < log->fact_count; i++) {
        const struct log_system *system = log->facts[i].rule->system;
        size_t at = 0;
        while (at < tallies->count && tallies->data[at].system != system)
            at++;
        if (at == tallies->count && !list_add(tallies, (struct tally){ .system = system }))
            return false;

        count_fact(&tallies->data[at], log, &log->facts[i]);
    }

    return true;
}

static bool relies_on(const struct log_system *system, const struct log_system *other) {
    return other->is_common || rules_among(other, system->relies_on);
}

static bool outweighs(const struct tally *a, const struct tally *b, const char *wanted) {
    if (a->is_foreign != b->is_foreign)
        return b->is_foreign;
    if (wanted != NULL && (a->own_lines > 0) != (b->own_lines > 0))
        return a->own_lines > 0;
    if (wanted != NULL)
        return text_equal(a->system->name, wanted);
    if (a->logs != b->logs)
        return a->logs > b->logs;
    if (a->lines != b->lines)
        return a->lines > b->lines;
    if (relies_on(a->system, b->system) != relies_on(b->system, a->system))
        return relies_on(a->system, b->system);
    return a->own_lines > b->own_lines;
}

/* Unasked, a system needs a line of its own, and must not be a part of another that has one. */
static bool is_eligible(const tally_list *tallies, const struct tally *tally, const char *wanted) {
    if (tally->system->is_common)
        return false;
    if (wanted != NULL)
        return rules_answer_to(tally->system, wanted) && tally->lines + tally->own_lines > 0;

    LIST_EACH (const struct tally, whole, tallies) {
        if (whole->own_lines > 0 && rules_among(tally->system, whole->system->embeds))
            return false;
    }

    return tally->own_lines > 0;
}

static const struct tally *find_best(const tally_list *tallies, const char *wanted,
                                     const struct tally *except) {
    const struct tally *best = NULL;
    LIST_EACH (const struct tally, tally, tallies) {
        if (tally != except && is_eligible(tallies, tally, wanted) &&
            (best == NULL || outweighs(tally, best, wanted)))
            best = tally;
    }

    return best;
}

static enum err choose(struct analysis *self, const tally_list *tallies, const char *wanted,
                       struct err_info *info) {
    const struct tally *best = find_best(tallies, wanted, NULL);
    const struct tally *second = find_best(tallies, NULL, best);
    if (best == NULL && second != NULL)
        return err_describe(info, ERR_TRACE,
                            "no line is about an election of `%.40s`, but some are from %s", wanted,
                            second->system->name);
    if (best == NULL)
        return err_describe(info, ERR_TRACE,
                            "no line (of %lu) is about an election of a known system; for rules of "
                            "your own see ringleader help log-rules",
                            (unsigned long)self->facts->lines);

    self->system = best->system;
    self->title = best->system->title;
    if (second != NULL && second->logs > 0 && !second->is_foreign)
        self->other_system = second->system;
    return ERR_NONE;
}

/* A log with any line of the system is a node's, unless only the other system gives it a role. */
static bool is_of_node(const struct analysis *self, const struct log *log) {
    bool has_line = false, has_role = false, has_other_role = false;
    for (size_t i = 0; i < log->fact_count; i++) {
        const struct log_rule *rule = log->facts[i].rule;
        const bool is_role = !rule->is_shared && (rule->means & MEANS_ROLE) != 0;
        has_line |= rule->system == self->system;
        has_role |= rule->system == self->system && is_role;
        has_other_role |= rule->system == self->other_system && is_role;
    }

    return has_other_role ? has_role : has_line;
}

static bool applies(const struct log_system *system, const struct log_rule *rule, bool of_node) {
    if (rule->system == system)
        return of_node;
    return rule->cause != NULL && (relies_on(system, rule->system) ||
                                   (of_node && rules_among(rule->system, system->borrows)));
}

/* If one rule says that a line is a sentinel's, that holds for the later facts of the line. */
static uint32_t inherited_meaning(const struct analysis *self, const struct log_entry *entry) {
    if (self->entries.count == 0)
        return 0;

    const struct log_entry *before = &self->entries.data[self->entries.count - 1];
    return entry_same_line(before, entry) ? before->means & MEANS(SENTINEL) : 0;
}

static enum err add_entries(struct analysis *self, const struct log *log, struct err_info *info) {
    const bool of_node = is_of_node(self, log);
    for (size_t i = 0; i < log->fact_count; i++) {
        const struct fact *fact = &log->facts[i];
        const struct log_rule *rule = fact->rule;
        if (!applies(self->system, rule, of_node))
            continue;

        if ((rule->means & MEANS(FOREIGN)) != 0)
            return err_describe(info, ERR_TRACE,
                                "%.80s:%lu is from %s, which the rules for %s would misread; for "
                                "rules of your own see ringleader help log-rules",
                                log->path, (unsigned long)fact->line.number,
                                rule->words[0] != '\0' ? rule->words : "another system",
                                rule->system->title);
        if ((rule->means & MEANS(PRODUCT)) != 0 && rule->words[0] != '\0')
            self->title = rule->words;

        struct log_entry entry = {
            .fact = fact,
            .log = log,
            .writer = log->source[0] != '\0' ? log->source : log->stem,
            .group = fact->names.group,
            .at_us = fact->line.at.from_us,
            .means = rule->means,
            .term = fact->term,
            .node = of_node ? 0 : NOBODY,
            .who = NOBODY,
            .clock = NOBODY,
        };
        entry.means |= inherited_meaning(self, &entry);
        if (!list_add(&self->entries, entry))
            return ERR_NO_MEMORY;
    }

    return ERR_NONE;
}

enum err system_choose(struct analysis *analysis, const char *wanted, struct err_info *info) {
    const struct facts *facts = analysis->facts;
    tally_list tallies = { 0 };
    bool good = true;
    for (size_t i = 0; good && i < facts->log_count; i++)
        good = count_log(&tallies, &facts->logs[i]);

    enum err err = good ? choose(analysis, &tallies, wanted, info) : ERR_NO_MEMORY;
    free(tallies.data);

    for (size_t i = 0; err == ERR_NONE && i < facts->log_count; i++)
        err = add_entries(analysis, &facts->logs[i], info);
    if (err == ERR_NONE && analysis->entries.count == 0)
        return err_describe(info, ERR_TRACE, "no log is that of a node of %s", analysis->title);
    return err;
}
