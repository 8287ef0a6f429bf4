/* What the members of a real system or of a store run, as their file and the command line give it.
 */
#pragma once

#include <stdbool.h>

#include "core/trace/header.h"
#include "runtime/program/launcher.h"
#include "systems/node/member.h"

enum { SYSTEM_PATH_BYTES = 16384, SYSTEM_VARIABLES_BYTES = 4096, CONFIG_FILES_BYTES = 2048 };

struct system_config {
    char name[NAME_BYTES];                          /* of a built-in system, or "" */
    char command[JOB_COUNT][PROGRAM_COMMAND_BYTES]; /* for a shell; "": there is no client */
    char ports[200];                                /* as traffic_init() takes them */
    char path[SYSTEM_PATH_BYTES];                   /* the members' PATH */
    char config_files[CONFIG_FILES_BYTES];          /* the copy of each --config, on a line */
    bool assigns_config_files; /* the file gets all of them, and applies their scopes itself */
    /* For a shell: runs the file with the verb "$1".  "": it has no further verbs. */
    char verb_command[PROGRAM_COMMAND_BYTES];
    /* All options of the file.  The commands above have only those without a scope. */
    char options[PROGRAM_BYTES];
    bool is_user_command[JOB_COUNT]; /* that command is not the file's, and takes no options */
    bool is_user_adapter;            /* it is not built in */
    bool has_before_start, has_after_start; /* the verbs that run once */
    bool needs_root;                        /* the commands run as user 0 of the sandbox */
    int server_stop_signal;                 /* for `stop-server` */
    /* For the copies of a service, or for an application. */
    char store_name[NAME_BYTES];            /* a host name for the store, or "" */
    char variables[SYSTEM_VARIABLES_BYTES]; /* "NAME=VALUE " each, as in `# variables:` */
};
