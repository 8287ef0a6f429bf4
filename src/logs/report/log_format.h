/* The words for times, names and single lines.  What a stranger wrote is made visible. */
#pragma once

#include "core/base/text.h"
#include "logs/analysis/findings.h"

struct log_formatter {
    const struct analysis *analysis;
    const struct log *log;     /* one on the common clock, whose zone all times are given in */
    struct span time_range;    /* by the entries that have a time */
    size_t folder_bytes;       /* that all paths begin with */
    const char *domain_suffix; /* that all host names with a domain share, or "" */
};

/* For use as an argument: document_add(..., "%s", log_format_location(...).data). */
struct log_phrase {
    char data[1024];
};

struct log_formatter log_formatter_of(const struct analysis *analysis);

/* A time of the common clock in the zone of the logs. */
int64_t log_format_local_us(const struct log_formatter *self, int64_t at_us);
/* "22:03:11.402", as exactly as it is stamped, and with its date if the logs have several.  "?" if
 * the line has no timestamp. */
struct short_text log_format_time(const struct log_formatter *self, const struct log_entry *entry);
/* The same for a time of the common clock, in whole seconds. */
struct short_text log_format_second(const struct log_formatter *self, int64_t at_us);
/* "40 ms", "5.4 s" or "3 min 38 s". */
struct short_text log_format_duration(int64_t length_us);
/* The same no more exactly than it is known. */
struct short_text log_format_interval(struct interval interval);

/* A path without the folder that all share. */
const char *log_format_path(const struct log_formatter *self, const char *path);
/* "a.log:7" */
struct log_phrase log_format_location(const struct log_formatter *self,
                                      const struct log_entry *entry);
/* The text of a line, with a blank for each tab. */
struct log_phrase log_format_quote(const char *text);
/* The name of a node. */
struct log_phrase log_format_node(const struct log_formatter *self, uint8_t node);
/* The whole name of the node that an entry speaks of, or "".  It is not made visible. */
const char *log_format_peer(const struct log_formatter *self, const struct log_entry *entry);

/* What an entry says of its writer: "became the leader in term 4".  "" if it only gives names. */
struct log_phrase log_format_action(const struct log_formatter *self,
                                    const struct log_entry *entry);
/* The same as a clause with its subject, or the sentence that the rules have for a problem. */
struct log_phrase log_format_entry(const struct log_formatter *self, const struct log_entry *entry);
/* The command that reproduces a problem on a real cluster, or "". */
struct log_phrase log_format_repro_command(const struct log_formatter *self,
                                           const struct log_cause *cause);
