/* The file of a real system or of a store: a program, built in or the user's, that is called with a
 * verb.  Its head has lines such as "# system: etcd".  A script begins with them, and a class of
 * the Python package prints them for the verb `describe`.  assets/manual/embedded.md has the
 * contract. */
#pragma once

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "runtime/io/builtin.h"
#include "systems/node/config.h"
#include "runtime/program/launcher.h"

struct adapter_file {
    const char *metadata;    /* never freed; "": there is no such file, or it is not loaded */
    bool is_class;           /* of the Python package */
    bool has_short_timeouts; /* they are asked for */
    char config_files[CONFIG_FILES_BYTES]; /* the value of CONFIG_FILES */
    const struct programs *programs;       /* borrowed by adapter_file_load(); NULL before that */
    uint8_t first_node;                    /* of the system; the nodes before it are a service's */
    const struct builtin *builtin;         /* NULL: the user's */
    char path[PATH_MAX];                   /* of the user's */
    const char *command, *options; /* borrowed: what the user gave, and the rest after the file */
};

struct metadata_value {
    char data[700];
};

/* Finds the system's file that a command names.  It is a built-in one, or the command's first word,
 * or the second after an interpreter.  False: none of these has a line "# system:" or imports from
 * the Python package. */
bool adapter_file_find(const char *command, struct adapter_file *out);
/* Takes a built-in file, for which the first word of the command stands. */
void adapter_file_from_builtin(const struct builtin *builtin, const char *command,
                               struct adapter_file *out);
/* Gets the head, for the timeouts and the --config of `programs`.  It must follow either function
 * above before those below are used.  ERR_USAGE: the file refuses its options or that
 * configuration.  Other errors as programs_open(). */
enum err adapter_file_load(struct adapter_file *file, const struct programs *programs,
                           uint8_t first_node, struct err_info *info);

/* Returns the VALUE of the first line "# KEY: VALUE" in the head, or "". */
struct metadata_value adapter_file_value(const struct adapter_file *file, const char *key);
/* For a key that repeats: adds the VALUE of its next line to `out`, and moves *at, which begins as
 * file->head, past it.  False: there is no more. */
bool adapter_file_next_value(const char **at, const char *key, struct text *out);
/* Warns once of each line in the head that was probably meant as a key. */
void adapter_file_warn_misspelled_keys(const struct adapter_file *file);
/* Sets a setting in *out to the default in the head, if it has one.  A line may have two values,
 * for short and for default timeouts, as `failover` does.  A bad value is ERR_USAGE. */
enum err adapter_file_apply_default(const struct adapter_file *file, enum setting setting,
                                    bool has_default_timeouts, struct settings *out,
                                    struct err_info *info);

/* Adds the value of PATH for the file's commands.  If its `install` line names a folder (-p
 * FOLDER), that folder's bin comes first, so that no environment has to be activated.  Servers are
 * often in sbin, which comes last. */
void adapter_file_add_path(const struct adapter_file *file, struct text *out);
/* Writes the shell command "PYTHONPATH=... exec FILE VERB OPTIONS", with which the file finds the
 * Python package.  programs_launcher must be open.  Errors as programs_unpack(). */
enum err adapter_file_format_command(const struct adapter_file *file, const char *verb,
                                     char out[PROGRAM_COMMAND_BYTES], struct err_info *info);
/* Sets *out, which is never freed, to what a built-in class prints for the verb `help` or `new`. */
enum err adapter_file_verb_output(const struct builtin *builtin, const char *verb, const char **out,
                                  struct err_info *info);
/* Calls the file with `version` for these nodes, and fills in `system`, `upgrade_version`, `title`,
 * `changes` and `remedy` of *programs.  ERR_USAGE: it is not installed, or rejects its options. */
enum err adapter_file_query_version(const struct adapter_file *file, struct node_set nodes,
                                    struct programs *programs, struct err_info *info);
/* Loads the file.  Adds its version, or "not installed", and the command that installs it. */
void adapter_file_describe(struct adapter_file *file, struct text *version, struct text *install);
