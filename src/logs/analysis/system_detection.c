/* Detects the system.  Every line was matched against the rules of all systems, and the rules that
 * explain the most lines win. */
#include "logs/analysis/system_detection.h"

#include <stdlib.h>

#include "core/base/text.h"
#include "logs/read/log_rules.h"

/* How much of the logs the rules of one system explain. */
struct score {
    const struct log_system *system;
    const struct log *last_log;
    uint64_t logs;         /* logs that show a leader */
    uint64_t lines;        /* lines about the election */
    uint64_t unique_lines; /* lines that no other program writes */
    bool is_foreign;       /* a line is from a system that these rules would misread */
};

typedef LIST(struct score) score_list;

static void count_fact(struct score *score, const struct log *log, const struct fact *fact) {
    const uint32_t means = fact->rule->meanings;
    const uint32_t shows_leader =
        MEANS_LEADING | MEANS_STOPPED_LEADING | MEANS_KNOWN_LEADER | MEANS(LOST);
    const uint32_t election = shows_leader | MEANS_ROLE | MEANS(LEADERLESS);

    score->is_foreign |= (means & MEANS(FOREIGN)) != 0;
    if ((means & election) != 0)
        score->lines += fact->occurrences;
    if ((means & (election | MEANS(CAUSE) | MEANS(PRODUCT))) != 0 && !fact->rule->is_shared)
        score->unique_lines += fact->occurrences;

    if ((means & shows_leader) != 0 && score->last_log != log) {
        score->last_log = log;
        score->logs++;
    }
}

static void count_log(score_list *scores, const struct log *log) {
    for (size_t i = 0; i < log->fact_count; i++) {
        const struct log_system *system = log->facts[i].rule->system;
        size_t at = 0;
        while (at < scores->count && scores->data[at].system != system)
            at++;
        if (at == scores->count)
            list_add(scores, (struct score){ .system = system });

        count_fact(&scores->data[at], log, &log->facts[i]);
    }
}

static bool relies_on(const struct log_system *system, const struct log_system *other) {
    return other->is_common || log_system_is_listed(other, system->relies_on);
}

static bool is_better_match(const struct score *a, const struct score *b, const char *requested) {
    if (a->is_foreign != b->is_foreign)
        return b->is_foreign;
    if (requested != NULL && (a->unique_lines > 0) != (b->unique_lines > 0))
        return a->unique_lines > 0;
    if (requested != NULL)
        return text_equal(a->system->name, requested);
    if (a->logs != b->logs)
        return a->logs > b->logs;
    if (a->lines != b->lines)
        return a->lines > b->lines;
    if (relies_on(a->system, b->system) != relies_on(b->system, a->system))
        return relies_on(a->system, b->system);
    return a->unique_lines > b->unique_lines;
}

/* For automatic detection, a system needs a unique line and must not be embedded in another system
 * that has one. */
static bool is_eligible(const score_list *scores, const struct score *score,
                        const char *requested) {
    if (score->system->is_common)
        return false;
    if (requested != NULL)
        return log_system_has_name(score->system, requested) &&
               score->lines + score->unique_lines > 0;

    LIST_EACH (const struct score, whole, scores) {
        if (whole->unique_lines > 0 && log_system_is_listed(score->system, whole->system->embeds))
            return false;
    }

    return score->unique_lines > 0;
}

static const struct score *find_best(const score_list *scores, const char *requested,
                                     const struct score *except) {
    const struct score *best = NULL;
    LIST_EACH (const struct score, score, scores) {
        if (score != except && is_eligible(scores, score, requested) &&
            (best == NULL || is_better_match(score, best, requested)))
            best = score;
    }

    return best;
}

static enum err choose(struct analysis *self, const score_list *scores, const char *requested,
                       struct err_info *info) {
    const struct score *best = find_best(scores, requested, NULL);
    const struct score *second = find_best(scores, NULL, best);
    if (best == NULL && second != NULL)
        return err_describe(
            info, ERR_TRACE,
            "no log line matches the election rules for `%s`, but some lines are from %s",
            text_excerpt(requested, 40), second->system->name);
    if (best == NULL)
        return err_describe(info, ERR_TRACE,
                            "no log line (of %lu) matches the election rules of a known system; "
                            "for custom rules see ringleader help log-rules",
                            (unsigned long)self->facts->lines);

    self->system = best->system;
    self->title = best->system->title;
    if (second != NULL && second->logs > 0 && !second->is_foreign)
        self->other_system = second->system;
    return ERR_NONE;
}

/* Returns true if `log` is a node's log.  Any line of the system suffices, but if the log shows a
 * role in the other system, it must also show a role in this one. */
static bool is_node_log(const struct analysis *self, const struct log *log) {
    bool has_line = false, has_role = false, has_other_role = false;
    for (size_t i = 0; i < log->fact_count; i++) {
        const struct log_rule *rule = log->facts[i].rule;
        const bool is_role = !rule->is_shared && (rule->meanings & MEANS_ROLE) != 0;
        has_line |= rule->system == self->system;
        has_role |= rule->system == self->system && is_role;
        has_other_role |= rule->system == self->other_system && is_role;
    }

    return has_other_role ? has_role : has_line;
}

static bool applies(const struct log_system *system, const struct log_rule *rule, bool from_node) {
    if (rule->system == system)
        return from_node;
    return rule->cause != NULL &&
           (relies_on(system, rule->system) ||
            (from_node && log_system_is_listed(rule->system, system->borrows)));
}

/* If one rule marks a line as a sentinel's, the later facts of that line inherit the mark. */
static uint32_t inherited_meaning(const struct analysis *self, const struct log_entry *entry) {
    if (self->entries.count == 0)
        return 0;

    const struct log_entry *before = &self->entries.data[self->entries.count - 1];
    return entry_is_same_line(before, entry) ? before->meanings & MEANS(SENTINEL) : 0;
}

static enum err add_entries(struct analysis *self, const struct log *log, struct err_info *info) {
    const bool from_node = is_node_log(self, log);
    for (size_t i = 0; i < log->fact_count; i++) {
        const struct fact *fact = &log->facts[i];
        const struct log_rule *rule = fact->rule;
        if (!applies(self->system, rule, from_node))
            continue;

        if ((rule->meanings & MEANS(FOREIGN)) != 0)
            return err_describe(info, ERR_TRACE,
                                "%s:%lu is from %s, which the rules for %s would misread; for "
                                "custom rules see ringleader help log-rules",
                                text_excerpt(log->path, 80), (unsigned long)fact->line.line_no,
                                rule->detail[0] != '\0' ? rule->detail : "another system",
                                rule->system->title);
        if ((rule->meanings & MEANS(PRODUCT)) != 0 && rule->detail[0] != '\0')
            self->title = rule->detail;

        struct log_entry entry = {
            .fact = fact,
            .log = log,
            .writer = log->source[0] != '\0' ? log->source : log->stem,
            .group = fact->names.group,
            .at_us = fact->line.at.from_us,
            .meanings = rule->meanings,
            .term = fact->term,
            .node = from_node ? 0 : LOG_NODE_NONE,
            .peer = LOG_NODE_NONE,
            .clock = LOG_NODE_NONE,
        };
        entry.meanings |= inherited_meaning(self, &entry);
        list_add(&self->entries, entry);
    }

    return ERR_NONE;
}

enum err system_choose(struct analysis *analysis, const char *requested, struct err_info *info) {
    const struct facts *facts = analysis->facts;
    score_list scores = {};
    for (size_t i = 0; i < facts->log_count; i++)
        count_log(&scores, &facts->logs[i]);

    enum err err = choose(analysis, &scores, requested, info);
    free(scores.data);

    for (size_t i = 0; err == ERR_NONE && i < facts->log_count; i++)
        err = add_entries(analysis, &facts->logs[i], info);
    if (err == ERR_NONE && analysis->entries.count == 0)
        return err_describe(info, ERR_TRACE, "none of the logs is from a node of %s",
                            analysis->title);
    return err;
}
