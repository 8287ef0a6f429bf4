/* logs/rules.h - a file of rules (logs.h), read. */
#ifndef LOGS_RULES_H
#define LOGS_RULES_H

#include "logs/pattern.h"

struct rule_file {
    struct log_system system;
    LIST(struct log_rule) rules;
    LIST(struct pattern) patterns; /* one for each rule */
    struct pool pool;
};

/* As log_reader_rules().  *out is the caller's, for rule_file_close(); NULL after a failure. */
enum err rule_file_read(struct rule_file **out, const char *path, struct piece text,
                        struct err_info *info);
void rule_file_close(struct rule_file *self);

/* Does it only tell who is who or how things are set, and of nothing that happens? */
static inline bool rule_only_declares(const struct log_rule *rule) {
    const uint32_t declaring =
        MEANS(NOTE) | MEANS(SAME) | MEANS(TIMEOUT) | MEANS(TIMES) | MEANS(WATCHER);
    return (rule->means & ~declaring) == 0 && rule->sends[0] == '\0' && rule->receives[0] == '\0';
}

#endif
