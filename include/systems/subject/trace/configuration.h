/* Records which node gets each of the user's server configuration files (--config), how the files
 * were changed for the test, and which versions and settings the nodes report. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/header.h"

/* ---- node lines: lists in text form, with one "NODES\tTEXT" per line, such as "AC\tredis.conf"
 * ---- */

struct node_line {
    struct node_set nodes;
    char text[EVENT_TEXT_BYTES];
};

/* Parses the line at *at, and advances *at.  Returns false at the end.  Accepts untrusted input. */
bool node_lines_next(const char **at, struct node_line *out);
/* Adds `nodes` to the line with this text in lines[0, bytes), or appends a new line.  Returns false
 * if the buffer is full. */
bool node_lines_add(char *lines, size_t bytes, struct node_set nodes, const char *text);

/* ---- file assignment, known before the run ---- */

/* Parses the node scope of a --config value such as "B,C:FILE", and advances *argument to FILE.
 * Returns the empty set if there is no scope. */
struct node_set config_parse_scope(const char **argument);

struct config_assignment {
    char files[PROGRAM_BYTES + 512]; /* node lines: file names */
    char same_identity[256]; /* node lines: settings that should be unique per node but are equal */
    char listed_kinds[128];  /* node lines: node kinds, if the files list the cluster's members */
    uint8_t node_count;      /* number of nodes that the files describe; 0 if they do not say */

    /* From the user's haproxy.cfg. */
    uint16_t proxy_port;        /* port for writes; 0 without a haproxy.cfg */
    uint8_t proxy_server_count; /* number of backend servers; 0 if unknown */
    bool is_only_proxy;         /* the only --config file is the proxy's */
};

/* ---- changes that the adapter makes to the files, known before the run ---- */

enum change_kind { CHANGE_REPLACED, CHANGE_LEFT_OUT, CHANGE_KIND_COUNT };
enum { CHANGES_BYTES = 2560, CHANGE_FIELD_BYTES = 256 };

struct config_changes {
    /* One line per reason and file: "REASON\tFILE\tNAME\tNAME...". */
    char lines[CHANGE_KIND_COUNT][CHANGES_BYTES];
    uint32_t omitted_count; /* number of changes that did not fit */
};

/* A parsed line of struct config_changes. */
struct change_group {
    char reason[CHANGE_FIELD_BYTES], file[CHANGE_FIELD_BYTES];
    const char *names; /* borrowed; the names not yet returned by change_group_next_name() */
};

/* Returns the sentence that explains a REASON, or the reason itself if it is unknown. */
const char *config_explain_reason(const char *reason);

/* Appends the names of the changes that can alter the subject's behaviour, one per line and the
 * most important first.  These are all except relocations, which have the reason `address`,
 * `peers`, `path` or `process`. */
void config_changes_list_altered(const struct config_changes *self, struct text *out);
/* Adds a change "REASON\tFILE\tNAME", ignoring duplicates. */
void config_changes_add(struct config_changes *self, enum change_kind kind, const char *change);
/* Parses the line at *at, and advances *at.  Returns false at the end. */
bool config_changes_next(const char **at, struct change_group *out);
/* Copies the group's next name to `name`.  Returns false at the end. */
bool change_group_next_name(struct change_group *self, char name[CHANGE_FIELD_BYTES]);

/* ---- versions and settings, queried from each node ---- */

enum setting_source {
    SOURCE_REPORTED,   /* reported by the running server */
    SOURCE_CONFIGURED, /* passed at startup, but not reported by the server */
    SOURCE_OVERRIDDEN, /* passed at startup, but the server reports another value */
    SOURCE_DERIVED,    /* computed from the others; only SETTING_FAILOVER_NAME */
    SETTING_SOURCE_COUNT
};
extern const char *const setting_source_names[SETTING_SOURCE_COUNT];
#define SETTING_FAILOVER_NAME "failover"

/* Zero-initialize before use. */
struct server_settings {
    char lines[SOURCE_DERIVED][1536]; /* node lines NAME=VALUE, as of cluster startup */
    uint32_t omitted_count;           /* settings that did not fit */
    int64_t failover_us; /* longest failover time that any node derived from its settings, or 0 */

    char first_version[NODES_MAX][NAME_BYTES], version[NODES_MAX][NAME_BYTES]; /* "": unknown */
    struct node_set has_current_version; /* nodes that reported a version since their last start */
};

struct server_setting {
    struct node_set nodes;
    char name[EVENT_TEXT_BYTES], value[EVENT_TEXT_BYTES];
};

void server_settings_handle_event(struct server_settings *self, const struct event *event);
void server_settings_describe_event(const struct event *event, struct text *out);
/* Parses the line at *at, and advances *at.  Returns false at the end. */
bool server_settings_next(const char **at, struct server_setting *out);
/* Returns true if the reported or configured value of a setting differs between nodes. */
bool server_settings_differ(const struct server_settings *self, const char *name);

/* Returns true if two known versions differ.  `versions` is a member of struct server_settings. */
bool versions_differ(const char versions[NODES_MAX][NAME_BYTES]);
/* Appends "Redis 7.0.15 on A and C; Redis 8.8.0 on B". */
void versions_describe(const char versions[NODES_MAX][NAME_BYTES], struct text *out);

/* Returns true if `setting`, such as "fsync=on|true", is reported and has such a value on all nodes
 * that report it. */
bool server_settings_have(const struct server_settings *self, const char *setting);
/* Appends the clauses of `advice` whose conditions hold, without the conditions.  Of "turn on fsync
 * [fsync=off|no]; add a replica", the first clause appears only if some node has fsync=off or
 * fsync=no, and the second always.  `!=` negates a condition.  An unreported setting has the empty
 * value. */
void server_settings_filter_advice(const struct server_settings *self, const char *advice,
                                   struct text *out);
