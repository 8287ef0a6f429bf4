/* What became of the user's configuration files, and which settings the server then had. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/event.h"

/* ---- changes, which are known before the run ---- */

enum change_kind { CHANGE_REPLACED, CHANGE_LEFT_OUT, CHANGE_KINDS };
enum { CHANGES_BYTES = 2560, CHANGE_WORD_BYTES = 256 };

struct config_changes {
    /* A line for each reason and file: these two and the names of the settings, with tabs between.
     */
    char lines[CHANGE_KINDS][CHANGES_BYTES];
    uint32_t unlisted; /* further ones, for which there was no room */
};

/* One of these lines. */
struct change_group {
    char reason[CHANGE_WORD_BYTES], file[CHANGE_WORD_BYTES];
    const char *names; /* borrowed; those that change_group_next_name() has yet to give */
};

/* Notes a change "REASON\tFILE\tNAME", unless it is there already. */
void config_changes_add(struct config_changes *self, enum change_kind kind, const char *change);
/* Reads the line at *at, and moves on.  Returns false at the end. */
bool config_changes_next(const char **at, struct change_group *out);
/* Takes the next name of a group.  Returns false if there is none. */
bool change_group_next_name(struct change_group *self, char name[CHANGE_WORD_BYTES]);

/* ---- settings, which the server is asked for ---- */

enum setting_source {
    SOURCE_READ,  /* the running server has said so */
    SOURCE_GIVEN, /* it does not tell, but was started with this */
    SETTING_SOURCES
};
extern const char *const setting_source_words[SETTING_SOURCES];

struct server_settings {
    char lines[SETTING_SOURCES][1024]; /* NAME=VALUE on each */
    uint32_t unlisted;                 /* further ones, which only the trace has */
    uint8_t node;                      /* that reported them */
};

struct server_setting {
    char name[EVENT_TEXT_BYTES], value[EVENT_TEXT_BYTES];
};

/* Take and describe a SYSTEM_EVENT_SETTING. */
void server_settings_event(struct server_settings *self, const struct event *event);
void server_settings_describe_event(const struct event *event, struct text *out);
/* Reads the line at *at, and moves on.  Returns false at the end. */
bool server_settings_next(const char **at, struct server_setting *out);

/* Appends those clauses of `advice` whose conditions hold, without the conditions.  Clauses are
 * separated by "; ".  Each may end in conditions such as ` [fsync=off|no]` or ` [fsync!=on]`, in
 * which a setting that was not reported has the empty value. */
void server_settings_filter_advice(const struct server_settings *self, const char *advice,
                                   struct text *out);
