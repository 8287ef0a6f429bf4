/* The scenario commands that are specific to real systems and services, mostly faults.  A component
 * is a node's manager or server; see component.h. */
#pragma once

#include <stdint.h>

#include "core/base/reader.h"
#include "core/trace/command.h"
#include "core/trace/subject.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/packet_filter.h"

enum system_command_kind {
    SYSTEM_COMMAND_CRASH_MANAGER,
    SYSTEM_COMMAND_CRASH_SERVER,
    SYSTEM_COMMAND_PAUSE_MANAGER,
    SYSTEM_COMMAND_PAUSE_SERVER,
    SYSTEM_COMMAND_STOP_MANAGER,
    SYSTEM_COMMAND_STOP_SERVER,
    SYSTEM_COMMAND_CALL,
    SYSTEM_COMMAND_BLOCK,
    SYSTEM_COMMAND_UNBLOCK,
    SYSTEM_COMMAND_RESET,
    SYSTEM_COMMAND_UNRESOLVE,
    SYSTEM_COMMAND_RESOLVE,
    SYSTEM_COMMAND_READDRESS,
    SYSTEM_COMMAND_READ,
    SYSTEM_COMMAND_SEARCH_LOG,
    SYSTEM_COMMAND_COMPARE,
    SYSTEM_COMMAND_CHECK_MEMBERS,
    SYSTEM_COMMAND_NONE /* a generic command, or another subject's */
};
extern const struct command_info system_commands[SYSTEM_COMMAND_NONE + 1];

enum { ACTION_NAME_BYTES = 24 };

struct system_command {
    struct packet_filter filter; /* BLOCK and UNBLOCK */
    char action[ACTION_NAME_BYTES];
    char search_text[SEARCH_TEXT_BYTES]; /* SEARCH_LOG: the substring to find */
    /* SEARCH_LOG: reads from the start of the run until now.  Otherwise it reads from the previous
     * scenario command on, until the text is found. */
    bool is_since_start;
};
PRIVATE_DATA_FITS(struct system_command, struct command);
#define system_command(command) PRIVATE_DATA(struct system_command, command)

enum system_command_kind system_command_kind(const struct command *command);
/* Returns a command of this kind that names no node. */
struct command system_command_make(enum system_command_kind kind);

static inline bool command_kills_component(const struct command *command) {
    const enum system_command_kind kind = system_command_kind(command);
    return kind == SYSTEM_COMMAND_CRASH_MANAGER || kind == SYSTEM_COMMAND_CRASH_SERVER;
}
static inline bool command_stops_component(const struct command *command) {
    const enum system_command_kind kind = system_command_kind(command);
    return kind == SYSTEM_COMMAND_STOP_MANAGER || kind == SYSTEM_COMMAND_STOP_SERVER;
}
/* Returns true if the command kills or stops a component.  In both cases, `revive` restarts the
 * component. */
static inline bool command_ends_component(const struct command *command) {
    return command_kills_component(command) || command_stops_component(command);
}
static inline bool command_pauses_component(const struct command *command) {
    const enum system_command_kind kind = system_command_kind(command);
    return kind == SYSTEM_COMMAND_PAUSE_MANAGER || kind == SYSTEM_COMMAND_PAUSE_SERVER;
}
static inline bool command_targets_component(const struct command *command) {
    return command_ends_component(command) || command_pauses_component(command);
}
/* Returns the component that the command targets.  Requires command_targets_component(). */
static inline enum component command_component(const struct command *command) {
    const enum system_command_kind kind = system_command_kind(command);
    return kind == SYSTEM_COMMAND_CRASH_SERVER || kind == SYSTEM_COMMAND_PAUSE_SERVER ||
                   kind == SYSTEM_COMMAND_STOP_SERVER
               ? COMPONENT_SERVER
               : COMPONENT_MANAGER;
}
static inline bool command_changes_firewall(const struct command *command) {
    const enum system_command_kind kind = system_command_kind(command);
    return kind == SYSTEM_COMMAND_BLOCK || kind == SYSTEM_COMMAND_UNBLOCK;
}
static inline bool command_changes_addresses(const struct command *command) {
    const enum system_command_kind kind = system_command_kind(command);
    return kind == SYSTEM_COMMAND_UNRESOLVE || kind == SYSTEM_COMMAND_RESOLVE ||
           kind == SYSTEM_COMMAND_READDRESS;
}
/* Returns true if the command compares the data of the cluster's members.  See
 * systems/subject/trace/health.h. */
static inline bool command_compares_members(const struct command *command) {
    const enum system_command_kind kind = system_command_kind(command);
    return kind == SYSTEM_COMMAND_COMPARE || kind == SYSTEM_COMMAND_CHECK_MEMBERS;
}

/* Parses an action name: a lowercase letter, followed by lowercase letters, digits, `-` and `_`. */
bool command_read_action_name(struct reader *in, char out[ACTION_NAME_BYTES]);
