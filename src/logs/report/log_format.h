/* Formats times, names and log entries for the report.  Untrusted text from the logs is escaped. */
#pragma once

#include "core/base/text.h"
#include "logs/analysis/findings.h"

struct log_formatter {
    const struct analysis *analysis;
    const struct log *log;  /* a log on analysis->common_clock; all times are shown in its zone */
    struct span time_range; /* of the entries that have a timestamp */
    size_t dir_bytes;       /* length of the directory prefix that all paths share */
    const char *domain_suffix; /* shared by all host names that have a domain, or "" */
};

/* A string returned by value, for use as an argument: document_add(..., "%s",
 * log_format_location(...).data). */
struct log_phrase {
    char data[1024];
};

struct log_formatter log_formatter_of(const struct analysis *analysis);

/* Converts a time on the common clock to the logs' zone. */
int64_t log_format_local_us(const struct log_formatter *self, int64_t at_us);
/* Formats the time of `entry` at its own resolution, as in "22:03:11.402", with the date if the
 * logs span several days.  Returns "?" if the line has no timestamp. */
struct short_text log_format_time(const struct log_formatter *self, const struct log_entry *entry);
/* Formats a time on the common clock in whole seconds. */
struct short_text log_format_time_seconds(const struct log_formatter *self, int64_t at_us);
/* Formats a duration as "40 ms", "5.4 s" or "3 min 38 s". */
struct short_text log_format_duration(int64_t length_us);
/* Formats an interval no more precisely than its error allows. */
struct short_text log_format_interval(struct interval interval);

/* Returns `path` without the directory that all logs share. */
const char *log_format_path(const struct log_formatter *self, const char *path);
/* Formats the file and line number: "a.log:7". */
struct log_phrase log_format_location(const struct log_formatter *self,
                                      const struct log_entry *entry);
/* Returns `text` with tabs replaced by blanks. */
struct log_phrase log_format_quote(const char *text);
/* Returns the node's name without the shared domain suffix. */
struct log_phrase log_format_node(const struct log_formatter *self, uint8_t node);
/* Returns the full, unescaped name of the node that `entry` mentions, or "". */
const char *log_format_peer(const struct log_formatter *self, const struct log_entry *entry);

/* Describes what the node that wrote `entry` did: "became the leader in term 4".  Returns "" if the
 * entry only declares names. */
struct log_phrase log_format_action(const struct log_formatter *self,
                                    const struct log_entry *entry);
/* Describes `entry` as a sentence that starts with the node that wrote it.  For a problem, returns
 * the rule's description with its placeholders filled in. */
struct log_phrase log_format_entry(const struct log_formatter *self, const struct log_entry *entry);
/* Returns the command that reproduces a problem on a real cluster, or "". */
struct log_phrase log_format_repro_command(const struct log_formatter *self,
                                           const struct log_cause *cause);
