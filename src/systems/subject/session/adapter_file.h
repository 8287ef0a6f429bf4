/* Finds and calls the adapter of a real system or lock store.  An adapter is a built-in or
 * user-supplied program that starts and queries one node.  It is called with a verb, such as
 * `start` or `version`, as its first argument.
 *
 * An adapter describes itself with metadata lines such as "# system: etcd".  A script has these
 * lines at its top.  An adapter written as a class of the ringleader Python package prints them for
 * the verb `describe`.  adapter_reference.c lists the verbs and keys.
 */
#pragma once

#include <limits.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "runtime/io/builtin.h"
#include "systems/node/node_config.h"
#include "runtime/program/launcher.h"

enum { ADAPTER_BYTES_MAX = 256 << 10 }; /* of a script */

struct adapter_file {
    /* The lines "# ...", each followed by a NUL, and then "".  Never freed.  "" if there is no
     * adapter, or before adapter_file_load(). */
    const char *metadata;
    char warnings[1024];     /* about the comments of a script, one per line */
    bool is_class;           /* implemented as a class of the Python package */
    bool has_short_timeouts; /* --timeouts short */
    /* $CONFIG_FILES: paths of the copied --config files, one per line. */
    char config_files[CONFIG_FILES_BYTES];
    const char *home; /* replaces a tilde in their original paths; may be NULL */
    const struct program_config *programs; /* borrowed by adapter_file_load(); NULL before that */
    uint8_t first_node; /* the system's first node; earlier nodes are service instances */
    const struct builtin *builtin; /* NULL for a user's adapter */
    char path[PATH_MAX];           /* path of a user's adapter */
    /* Both point into the caller's command.  `options` is the part that follows the adapter's
     * name. */
    const char *command, *options;
};

/* Finds the adapter that `command` names.  Tries the built-in adapters, then the first word as a
 * path, then the second word, in case the first is an interpreter.  A file is an adapter if it has
 * a "# system:" line or imports the Python package.  Returns false if no adapter is found. */
bool adapter_file_find(const char *command, struct adapter_file *out);
/* Initializes *out for a built-in adapter, named by the first word of `command`. */
void adapter_file_from_builtin(const struct builtin *builtin, const char *command,
                               struct adapter_file *out);
/* Loads the metadata, which depends on the --timeouts and --config settings in `programs`.  Call
 * after adapter_file_find() or adapter_file_from_builtin(), and before the functions below.
 * Returns ERR_USAGE if the adapter rejects its options or the configuration, or an error of
 * programs_open(). */
enum err adapter_file_load(struct adapter_file *file, const struct program_config *programs,
                           uint8_t first_node, struct err_info *info);

/* Returns the VALUE of the first metadata line "# KEY: VALUE", or "".  It is never freed.
 * Every `key` must be in the reference: see adapter_is_key(). */
const char *adapter_file_value(const struct adapter_file *file, const char *key);
/* Iterates over a repeated key.  Returns the next VALUE, or NULL at the end, and advances *at,
 * which must initially be adapter_file.metadata. */
const char *adapter_file_next_value(const char **at, const char *key);
/* Copies the value of `key` into out[0, bytes).  Returns ERR_USAGE if it does not fit. */
enum err adapter_file_copy_value(const struct adapter_file *file, const char *key, char *out,
                                 size_t bytes, struct err_info *info);
/* Describes why the value of `key` is invalid, and returns ERR_USAGE. */
enum err adapter_file_reject(const struct adapter_file *file, const char *key, const char *reason,
                             struct err_info *info);
/* Prints file->warnings, once per process. */
void adapter_file_print_warnings(const struct adapter_file *file);
/* Sets `setting` in *out to the default from the metadata, if there is one.  With two values, as in
 * "# failover: 4s 30s", it is 30s if has_default_timeouts is set, and 4s for short timeouts.
 * Returns ERR_USAGE for an invalid value. */
enum err adapter_file_apply_default(const struct adapter_file *file, enum setting setting,
                                    bool has_default_timeouts, struct settings *out,
                                    struct err_info *info);

/* Formats the PATH for the adapter's commands.  If the "# install:" line names a conda environment
 * (-p DIR), DIR/bin comes first, so that the environment need not be activated.  The sbin
 * directories come last.  Returns ERR_USAGE if it is too long. */
enum err adapter_file_format_path(const struct adapter_file *file, char out[SYSTEM_PATH_BYTES],
                                  struct err_info *info);
/* Formats the shell command "PYTHONPATH=... exec FILE VERB OPTIONS".  programs_launcher must be
 * open.  Returns ERR_USAGE if it is too long, or the errors of programs_extract_file(). */
enum err adapter_file_format_command(const struct adapter_file *file, const char *verb,
                                     char out[PROGRAM_COMMAND_BYTES], struct err_info *info);
/* Runs the verb `help` or `new` of a built-in adapter, and sets *out to its output, which is never
 * freed. */
enum err adapter_file_run_builtin_verb(const struct builtin *builtin, const char *verb,
                                       const char **out, struct err_info *info);
/* Runs the verb `version` for `nodes`, and fills in `system`, `upgrade_version`, `title`, `changes`
 * and `advice` of the struct system_setup in *programs.  Returns ERR_USAGE if the system is not
 * installed or the adapter rejects its options. */
enum err adapter_file_query_version(const struct adapter_file *file, struct node_set nodes,
                                    struct program_config *programs, struct err_info *info);
/* Loads the adapter.  Appends the system's version, or "not installed", to `version`, and the
 * command that installs the system to `install`. */
void adapter_file_describe(struct adapter_file *file, struct text *version, struct text *install);
