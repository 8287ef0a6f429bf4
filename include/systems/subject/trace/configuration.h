/* What became of the user's configuration files, and which versions and settings the nodes had. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/header.h"

/* ---- lists of lines "LETTERS\tTEXT", such as "AC\tredis.conf" ---- */

struct node_line {
    struct node_set nodes;
    char text[EVENT_TEXT_BYTES];
};

/* Parses the line at *at, and advances *at.  Returns false at the end.  Any text is safe. */
bool node_lines_next(const char **at, struct node_line *out);
/* Adds nodes to the line with this text in lines[0, bytes), or appends such a line.  Returns false
 * if there is no room. */
bool node_lines_add(char *lines, size_t bytes, struct node_set nodes, const char *text);

/* ---- the assignment of the files, which is known before the run ---- */

/* Returns the nodes of a value of --config such as "B,C:FILE", and advances *argument to FILE.
 * Returns the empty set if it has no such scope. */
struct node_set config_parse_scope(const char **argument);

struct config_assignment {
    char files[PROGRAM_BYTES + 512]; /* node lines: the name of each file */
    char same_identity[256];         /* node lines: each unique setting that is equal on them */
    char listed[128];                /* node lines: each kind in the member list, if there is one */
    uint8_t nodes;                   /* how many the files describe; 0: they do not say */

    /* Of the user's haproxy.cfg. */
    uint16_t proxy_port;   /* on which it takes writes; 0: there is no such file */
    uint8_t proxy_servers; /* how many members it names; 0: it does not say */
    bool is_only_proxy;    /* no file is for the system's own servers */
};

/* ---- changes, which are known before the run ---- */

enum change_kind { CHANGE_REPLACED, CHANGE_LEFT_OUT, CHANGE_KINDS };
enum { CHANGES_BYTES = 2560, CHANGE_FIELD_BYTES = 256 };

struct config_changes {
    /* A line for each reason and file: these two and the names of the settings, with tabs between.
     */
    char lines[CHANGE_KINDS][CHANGES_BYTES];
    uint32_t unlisted; /* further ones, for which there was no room */
};

/* One of these lines. */
struct change_group {
    char reason[CHANGE_FIELD_BYTES], file[CHANGE_FIELD_BYTES];
    const char *names; /* borrowed; those that change_group_next_name() has yet to give */
};

/* Notes a change "REASON\tFILE\tNAME", unless it is there already. */
void config_changes_add(struct config_changes *self, enum change_kind kind, const char *change);
/* Reads the line at *at, and moves on.  Returns false at the end. */
bool config_changes_next(const char **at, struct change_group *out);
/* Takes the next name of a group.  Returns false if there is none. */
bool change_group_next_name(struct change_group *self, char name[CHANGE_FIELD_BYTES]);

/* ---- versions and settings, which each node is asked for ---- */

enum setting_source {
    SOURCE_REPORTED,   /* the running server has reported it */
    SOURCE_CONFIGURED, /* the server does not report it, but was started with it */
    SOURCE_OVERRIDDEN, /* the server was started with it, but reports another value */
    SOURCE_DERIVED,    /* only SETTING_FAILOVER_NAME, which follows from the others */
    SETTING_SOURCES
};
extern const char *const setting_source_names[SETTING_SOURCES];
#define SETTING_FAILOVER_NAME "failover"

/* Initialize it with zeroes. */
struct server_settings {
    char lines[SOURCE_DERIVED][1536]; /* node lines NAME=VALUE, as when the cluster had started */
    uint32_t unlisted;                /* further ones, which only the trace has */
    int64_t failover_us;              /* the longest that a node has derived, or 0 */

    char first_version[NODES_MAX][NAME_BYTES], version[NODES_MAX][NAME_BYTES]; /* "": unknown */
    struct node_set has_current_version; /* these have reported one since they last started */
};

struct server_setting {
    struct node_set nodes; /* that have this value */
    char name[EVENT_TEXT_BYTES], value[EVENT_TEXT_BYTES];
};

/* Takes any event. */
void server_settings_event(struct server_settings *self, const struct event *event);
/* Describes a SYSTEM_EVENT_SETTING or a SYSTEM_EVENT_VERSION. */
void server_settings_describe_event(const struct event *event, struct text *out);
/* Parses the line at *at, and advances *at.  Returns false at the end. */
bool server_settings_next(const char **at, struct server_setting *out);
/* Returns whether the nodes have different values of a setting, whether read or given. */
bool server_settings_differ(const struct server_settings *self, const char *name);

/* Returns whether two of the known versions differ.  `versions` is a member of server_settings. */
bool versions_differ(const char versions[NODES_MAX][NAME_BYTES]);
/* Adds "Redis 7.0.15 on A and C; Redis 8.8.0 on B". */
void versions_describe(const char versions[NODES_MAX][NAME_BYTES], struct text *out);

/* Appends those clauses of `advice` whose conditions hold, without the conditions.  Clauses are
 * separated by "; ".  Each may end in conditions such as ` [fsync=off|no]` or ` [fsync!=on]`, in
 * which a setting that was not reported has the empty value.  One node that meets it suffices. */
void server_settings_filter_advice(const struct server_settings *self, const char *advice,
                                   struct text *out);
