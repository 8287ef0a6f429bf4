/* Assigns lines to nodes.  A node is named after its file or directory, or after the host,
 * container or label in the line prefix.  The message itself never determines the writer. */
#include "logs/analysis/writers.h"

#include <stdlib.h>

#include "core/base/text.h"
#include "logs/analysis/name.h"
#include "logs/analysis/processes.h"
#include "runtime/threads/memory.h"

enum { SELF_NAMES_MAX = 8 };

/* ---- names ----------------------------------------------------------------------------------- */

struct file_hosts {
    const char *host; /* one of them, or "" */
    bool has_several;
};

static struct file_hosts hosts_in_file(const struct facts *facts, const struct log *log) {
    struct file_hosts hosts = { .host = log->source };
    for (const struct log *other = facts->logs; other < facts->logs + facts->log_count; other++) {
        if (other->file != log->file || other->source[0] == '\0')
            continue;

        hosts.has_several |= fact_names_differ(other->source, hosts.host);
        hosts.host = other->source;
    }

    return hosts;
}

static bool all_logs_have_same_stem(const struct facts *facts) {
    for (size_t i = 1; i < facts->log_count; i++) {
        if (facts->logs[i].stem != facts->logs->stem)
            return false;
    }

    return true;
}

/* Names the node after the host if the file has several hosts, or if the file names do not
 * distinguish nodes. */
static struct log_node node_of(const struct facts *facts, const struct log *log) {
    const struct file_hosts hosts = hosts_in_file(facts, log);
    const bool is_stdin = text_equal(log->path, "stdin");
    if (hosts.has_several && log->source[0] == '\0')
        return (struct log_node){ .name = log->stem, .is_mixed = true };
    if (hosts.has_several)
        return (struct log_node){ .name = log->source };

    const bool has_host = hosts.host[0] != '\0' && !text_equal(hosts.host, "localhost");
    if (has_host && (is_stdin || all_logs_have_same_stem(facts)))
        return (struct log_node){ .name = hosts.host };
    return (struct log_node){ .name = is_stdin ? "this-node" : log->stem };
}

static uint8_t find_or_add(struct analysis *self, struct log_node node) {
    uint8_t index = 0;
    while (index < self->node_count && !text_equal(self->nodes[index].name, node.name))
        index++;
    if (index == LOG_NODES_MAX) {
        self->has_too_many_nodes = true;
        return 0;
    }

    if (index == self->node_count)
        self->nodes[self->node_count++] = node;
    return index;
}

static void extend_time_range(struct log_node *node, const struct log *log) {
    if (!log->has_time)
        return;

    const struct span before = node->has_time ? node->time_range : log->time_range;
    node->has_time = true;
    node->time_range.from_us = time_min(before.from_us, log->time_range.from_us);
    node->time_range.to_us = time_max(before.to_us, log->time_range.to_us);
}

static void assign_nodes(struct analysis *self) {
    const struct log *log = NULL;
    uint8_t node = 0;
    LIST_EACH (struct log_entry, entry, &self->entries) {
        if (entry->node == LOG_NODE_NONE)
            continue;

        if (entry->log != log) {
            log = entry->log;
            node = find_or_add(self, node_of(self->facts, log));
            extend_time_range(&self->nodes[node], log);
        }

        entry->node = node;
        entry->writer = self->nodes[node].name;
    }
}

/* ---- logs of several nodes ------------------------------------------------------------------- */

static const char *self_name_of(const struct log_entry *entry) {
    return entry->fact->names.me;
}

/* Returns true if the names show that one process cannot have written both lines.  A process may
 * use a different name in each election. */
static bool have_conflicting_names(const struct log_entry *a, const struct log_entry *b) {
    const char *one = self_name_of(a), *other = self_name_of(b);
    if (entry_is_from_sentinel(a) != entry_is_from_sentinel(b) ||
        name_kind_of(one) != name_kind_of(other) || name_is_variant(one, other) ||
        fact_names_differ(a->group, b->group))
        return false;

    const bool both_act =
        !rule_only_declares_names(a->fact->rule) && !rule_only_declares_names(b->fact->rule);
    return both_act || a->fact->rule == b->fact->rule || name_differs_only_in_digits(one, other);
}

/* Returns true if the writer of `old` restarted and came back with the id or address in `entry`. */
static bool is_renamed(const struct analysis *self, const struct log_entry *old,
                       const struct log_entry *entry) {
    const enum name_kind kind = name_kind_of(self_name_of(entry));
    if ((kind != NAME_ID && kind != NAME_ADDRESS) || entry->at_us < old->at_us)
        return false;

    const struct log_entry *end = self->entries.data + self->entries.count;
    for (const struct log_entry *other = old + 1;
         other < end && other->log == old->log && other->at_us <= entry->at_us + SAME_EVENT_US;
         other++) {
        if (entry_has_meaning(other, MEANS(START)))
            return true;
    }

    return false;
}

/* The latest line for each name that the writer of one log has reported for itself. */
struct self_names {
    const struct log_entry *lines[SELF_NAMES_MAX];
    int count;
};

/* Records the writer's name from `entry`.  Returns false if an earlier line came from a different
 * node. */
static bool add_self_name(const struct analysis *self, struct self_names *names,
                          const struct log_entry *entry) {
    int retained = 0;
    for (int i = names->count == SELF_NAMES_MAX; i < names->count; i++) {
        const struct log_entry *old = names->lines[i];
        if (old->log != entry->log || self_name_of(old) == self_name_of(entry))
            continue;

        if (!have_conflicting_names(old, entry))
            names->lines[retained++] = old;
        else if (!is_renamed(self, old, entry))
            return false;
    }

    names->lines[retained] = entry;
    names->count = retained + 1;
    return true;
}

/* Marks the logs that mix several nodes.  Their lines are attributed only if they name their own
 * writer. */
static void mark_mixed_logs(struct analysis *self) {
    processes_mark_mixed(self);

    struct self_names names = {};
    LIST_EACH (const struct log_entry, entry, &self->entries) {
        if (entry->node != LOG_NODE_NONE && !self->nodes[entry->node].is_mixed &&
            name_is_specific(self_name_of(entry)) && !add_self_name(self, &names, entry)) {
            self->nodes[entry->node].is_mixed = true;
            names.count = 0;
        }
    }

    LIST_EACH (struct log_entry, entry, &self->entries) {
        if (entry->node != LOG_NODE_NONE && self->nodes[entry->node].is_mixed)
            entry->writer =
                name_is_specific(self_name_of(entry)) ? self_name_of(entry) : "some node";
    }
}

/* ---- duplicate lines ---- */

static int compare_content(const struct log_entry *a, const struct log_entry *b) {
    if (a->node != b->node)
        return compare(a->node, b->node);
    if (a->at_us != b->at_us)
        return compare(a->at_us, b->at_us);
    return strcmp(a->fact->line.text, b->fact->line.text);
}

static int by_content(const void *left, const void *right) {
    const struct log_entry *a = *(struct log_entry *const *)left,
                           *b = *(struct log_entry *const *)right;
    const int order = compare_content(a, b);
    return order != 0 ? order : compare(a - b, 0);
}

static void drop_duplicates(struct analysis *analysis) {
    const size_t count = analysis->entries.count;
    struct log_entry **sorted = xmalloc(count * sizeof(struct log_entry *));
    for (size_t i = 0; i < count; i++)
        sorted[i] = &analysis->entries.data[i];
    qsort(sorted, count, sizeof(struct log_entry *), by_content);

    for (size_t i = 1, first = 0; i < count; i++) {
        const struct log_entry *original = sorted[first];
        struct log_entry *entry = sorted[i];
        if (entry->node == LOG_NODE_NONE || !entry->fact->has_time ||
            compare_content(original, entry) != 0)
            first = i;
        else if (entry->log != original->log ||
                 entry->fact->backward_jumps != original->fact->backward_jumps)
            entry->fact = NULL;
    }

    free(sorted);
    analysis->entries.count = 0;
    for (size_t i = 0; i < count; i++) {
        if (analysis->entries.data[i].fact != NULL)
            analysis->entries.data[analysis->entries.count++] = analysis->entries.data[i];
    }
}

void writers_assign(struct analysis *analysis) {
    assign_nodes(analysis);
    drop_duplicates(analysis);
    mark_mixed_logs(analysis);
}
