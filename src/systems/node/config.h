/* What the members of a real system or a store run, as set by the adapter file and the command
 * line. */
#pragma once

#include <stdbool.h>

#include "core/trace/header.h"
#include "runtime/program/launcher.h"
#include "systems/node/member.h"

enum { SYSTEM_PATH_BYTES = 16384, SYSTEM_VARIABLES_BYTES = 4096, CONFIG_FILES_BYTES = 2048 };

struct system_config {
    char name[NAME_BYTES];                          /* of a built-in system, or "" */
    char command[JOB_COUNT][PROGRAM_COMMAND_BYTES]; /* shell commands; "" if there is no client */
    char ports[200];                                /* in the format of traffic_init() */
    char path[SYSTEM_PATH_BYTES];                   /* the members' PATH */
    /* Path of the copy of each --config file, one per line. */
    char config_files[CONFIG_FILES_BYTES];
    bool assigns_config_files; /* the adapter gets all files and applies their scopes itself */
    /* Shell command that runs the adapter with the verb "$1".  "" if it has no additional verbs. */
    char verb_command[PROGRAM_COMMAND_BYTES];
    /* All adapter options.  The commands above include only the options without a scope. */
    char options[PROGRAM_BYTES];
    bool is_user_command[JOB_COUNT]; /* the command is not from the adapter, and takes no options */
    bool is_user_adapter;            /* the adapter is not built in */
    bool has_before_start, has_after_start; /* the one-time setup verbs */
    bool needs_root;                        /* the commands run as user 0 of the sandbox */
    int server_stop_signal;                 /* for `stop-server` */
    /* For the instances of a service, or for an application. */
    char store_name[NAME_BYTES];            /* a host name for the store, or "" */
    char variables[SYSTEM_VARIABLES_BYTES]; /* "NAME=VALUE " each, as in `# variables:` */
};
