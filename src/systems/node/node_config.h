/* The commands that the nodes of a real system or of a lock store run, as set by the adapter and
 * the command line. */
#pragma once

#include "core/trace/header.h"
#include "runtime/program/launcher.h"
#include "systems/node/member.h"

enum { SYSTEM_PATH_BYTES = 16384, SYSTEM_VARIABLES_BYTES = 4096, CONFIG_FILES_BYTES = 2048 };

struct system_config {
    char name[NAME_BYTES]; /* of a built-in system, or "" */
    /* Shell command for each verb; those of the client are "" if there is no client. */
    char command[MEMBER_VERB_COUNT][PROGRAM_COMMAND_BYTES];
    char ports[2048];             /* in the format of traffic_init() */
    char path[SYSTEM_PATH_BYTES]; /* the nodes' PATH */
    /* Path of the copy of each --config file, one per line. */
    char config_files[CONFIG_FILES_BYTES];
    /* The adapter gets all --config files, and decides itself which apply to which node. */
    bool assigns_config_files;
    /* Shell command that runs the adapter with the subcommand (verb) in "$1".  "" if the adapter
     * has no verbs beyond those in `command`. */
    char verb_command[PROGRAM_COMMAND_BYTES];
    /* All adapter options, including those restricted to some nodes.  The commands above include
     * only the options for all nodes. */
    char options[PROGRAM_BYTES];
    bool is_user_command[MEMBER_VERB_COUNT]; /* the command is not from the adapter, and takes no
                                                options */
    bool is_user_adapter;                    /* the adapter is not built in */
    bool has_before_start, has_after_start;  /* the adapter has these one-time setup steps */
    bool needs_root;                         /* the commands run as user 0 of the sandbox */
    int server_stop_signal;                  /* the signal that the `stop-server` command sends */
    /* The remaining fields are for the instances of a service, or for an application. */
    char store_name[NAME_BYTES]; /* a host name for the lock store, or "" */
    /* Environment from the adapter's `# variables:` line; each "NAME=VALUE" is followed by a
     * blank. */
    char variables[SYSTEM_VARIABLES_BYTES];
};
