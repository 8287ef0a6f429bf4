/* Finds, loads and calls the adapter of a real system or store. */
#include "systems/subject/session/adapter_file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/node_names.h"
#include "runtime/io/builtin.h"
#include "runtime/io/print.h"
#include "runtime/io/text_file.h"
#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "runtime/session/known_secrets.h"
#include "runtime/session/programs.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"
#include "systems/adapters.h"
#include "systems/node/scoped_options.h"
#include "systems/subject/session/adapter_metadata.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/session/adapter_reference.h"
#include "systems/subject/session/config_files.h"
#include "systems/subject/session/text_cache.h"
#include "runtime/threads/buffer.h"
#include "systems/subject/session/systems.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/configuration.h"
#include "systems/system.h"

#define VERB_TIMEOUT_NS (60 * NS_PER_S) /* for verbs that run outside the sandboxes */
#define PYTHON_DIR "python"             /* in package_dir() */
enum { VERB_OUTPUT_BYTES_MAX = 4 << 20 };
enum { INSTALL_BYTES = 256 }; /* the command must fit into an error message */

/* ---- lookup ---- */

const char *adapter_file_next_value(const char **at, const char *key) {
    REQUIRE(adapter_is_key(key));
    const char *begin = text_temp("# %s: ", key);
    while (**at != '\0') {
        const char *line = *at;
        *at += strlen(line) + 1;
        if (text_starts_with(line, begin))
            return line + strlen(begin);
    }

    return NULL;
}

const char *adapter_file_value(const struct adapter_file *file, const char *key) {
    const char *at = file->metadata, *value = adapter_file_next_value(&at, key);
    return value != NULL ? value : "";
}

enum err adapter_file_reject(const struct adapter_file *file, const char *key, const char *reason,
                             struct err_info *info) {
    return err_describe(info, ERR_USAGE, "%s: `# %s: %s`: %s",
                        text_excerpt(adapter_file_value(file, "system"), NAME_BYTES), key,
                        text_excerpt(adapter_file_value(file, key), 100), reason);
}

static enum err reject_length(const struct adapter_file *file, const char *key, size_t bytes,
                              struct err_info *info) {
    return adapter_file_reject(
        file, key, text_temp("the value is too long: at most %zu bytes", bytes - 1), info);
}

enum err adapter_file_copy_value(const struct adapter_file *file, const char *key, char *out,
                                 size_t bytes, struct err_info *info) {
    return text_copy_exact(out, bytes, adapter_file_value(file, key))
               ? ERR_NONE
               : reject_length(file, key, bytes, info);
}

void adapter_file_print_warnings(const struct adapter_file *file) {
    static bool has_warned;
    struct text_lines lines = text_lines_of(file->warnings, strlen(file->warnings));
    while (!has_warned && text_lines_next(&lines))
        print(stderr, "ringleader: warning: %.*s\n", (int)lines.length, lines.line);
    has_warned |= lines.number > 0;
}

void adapter_file_from_builtin(const struct builtin *builtin, const char *command,
                               struct adapter_file *out) {
    *out = (struct adapter_file){ .metadata = "",
                                  .is_class = true,
                                  .builtin = builtin,
                                  .command = command,
                                  .options = command + strcspn(command, " ") };
}

/* Returns true if file->path is an adapter.  Sets file->is_class. */
static bool detect_adapter(struct adapter_file *file) {
    char text[ADAPTER_BYTES_MAX + 1];
    size_t length;
    (void)text_file_read_regular(file->path, text, sizeof text, &length, &(struct err_info){});

    /* A binary program may contain such lines, but only after a NUL. */
    bool is_in_header = true, imports_package = false;
    for (struct text_lines lines = text_lines_of(text, strlen(text)); text_lines_next(&lines);) {
        const char *end = lines.line + lines.length;
        const char *first = lines.line + text_blanks_length(lines.line, end);
        const char *title = text_lines_comment_value(&lines, "system");
        is_in_header &= first == end || *first == '#';
        if (title != NULL && title < end && (is_in_header || first == lines.line))
            return true;

        imports_package |= text_starts_with(lines.line, "from ringleader.") ||
                           text_starts_with(lines.line, "from ringleader import ");
    }

    file->is_class = imports_package;
    return imports_package;
}

bool adapter_file_find(const char *command, struct adapter_file *out) {
    *out = (struct adapter_file){ .metadata = "", .command = command, .options = command };
    if (system_find(command) != NULL) {
        adapter_file_from_builtin(system_find(command), command, out);
        return true;
    }

    /* A built-in program takes precedence over a file of the same name. */
    for (int word = 0; word < 2 && example_program_find(command) == NULL; word++) {
        struct text path = text_init(out->path, sizeof out->path);
        out->options = text_read_shell_word(out->options, &path, &(bool){ true });
        if (detect_adapter(out))
            return true;
    }

    out->path[0] = '\0';
    return false;
}

enum err adapter_file_format_path(const struct adapter_file *file, char out[SYSTEM_PATH_BYTES],
                                  struct err_info *info) {
    struct text text = text_init_exact(out, SYSTEM_PATH_BYTES);
    const char *install = adapter_file_value(file, "install");
    const char *dir = strstr(install, " -p "), *home = getenv("HOME"), *path = getenv("PATH");
    if (dir != NULL)
        dir += strlen(" -p ");
    if (dir != NULL && home != NULL) {
        if (dir[0] == '~')
            text_append(&text, home);
        dir += dir[0] == '~';
        text_append_n(&text, dir, strcspn(dir, " "));
        text_append(&text, "/bin:");
    }

    text_append(&text, path != NULL ? path : "/usr/bin:/bin");
    text_append(&text, ":/usr/sbin:/sbin");
    if (text.truncated)
        return err_describe(
            info, ERR_USAGE,
            "$PATH is too long: at most %d bytes, including the system's directories",
            SYSTEM_PATH_BYTES - 1);
    return ERR_NONE;
}

/* ---- running verbs ---- */

/* A worker process uses the Python package that its parent unpacked and compiled, so it also shares
 * the parent's cached results. */
static const char *package_dir(void) {
    const struct launcher *launcher = &programs_launcher;
    return launcher->parent_dir[0] != '\0' ? launcher->parent_dir : launcher->dir;
}

static enum err unpack_package(struct err_info *info) {
    if (package_dir() != programs_launcher.dir)
        return ERR_NONE;

    enum err err = ERR_NONE;
    for (const struct builtin *row = python_files; err == ERR_NONE && row->name != NULL; row++) {
        char name[PATH_MAX];
        struct text path = text_local_exact(PATH_MAX);
        struct builtin file = *row;
        ENSURE(text_format_exact(name, sizeof name, PYTHON_DIR "/%s", row->name));
        file.name = name;
        err = programs_extract_file(&file, "", &path, info);
        ENSURE(err != ERR_NONE || !path.truncated);
    }

    return err;
}

/* Appends the part of the command before the verb. */
static void append_program(const struct adapter_file *file, struct text *out) {
    const char *interpreter = adapter_file_value(file, "interpreter");
    const bool has_interpreter = file->is_class && interpreter[0] != '\0';
    if (file->builtin == NULL && !has_interpreter) {
        text_append_n(out, file->command, (size_t)(file->options - file->command));
        return;
    }

    text_append_posix_quoted(out, has_interpreter ? interpreter : "python3");
    text_append_char(out, ' ');
    text_append_posix_quoted(out, file->builtin != NULL ? package_dir() : file->path);
    if (file->builtin != NULL)
        text_appendf(out, "/" PYTHON_DIR "/run.py %s", file->builtin->name);
}

enum err adapter_file_format_command(const struct adapter_file *file, const char *verb,
                                     char out[PROGRAM_COMMAND_BYTES], struct err_info *info) {
    struct text text = text_init_exact(out, PROGRAM_COMMAND_BYTES);
    const enum err err = file->is_class ? unpack_package(info) : ERR_NONE;
    if (file->is_class) {
        text_append(&text, "PYTHONPATH=");
        text_append_posix_quoted(&text, package_dir());
        text_append(&text, "/" PYTHON_DIR "${PYTHONPATH:+:$PYTHONPATH} ");
    }

    text_append(&text, "exec ");
    append_program(file, &text);
    text_appendf(&text, " %s", verb);

    /* Pass on the options that follow the adapter's name.  A script's `version` takes none. */
    if (file->is_class || !text_equal(verb, "version"))
        scoped_options_append_common(file->options, &text);
    if (err == ERR_NONE && text.truncated)
        return err_describe(
            info, ERR_USAGE,
            "the adapter's command is too long: at most %d bytes, including $TMPDIR",
            PROGRAM_COMMAND_BYTES - 1);
    return err;
}

/* The result of a verb that ran outside the sandboxes. */
struct verb_result {
    const char *lines; /* each preceded by a newline; never freed; NULL on failure */
    int status;        /* as a shell reports it; 0 if it did not exit */
    char reason[sizeof(struct err_info)]; /* of a failure */
};

/* Reads the output of a process until it exits.  Otherwise appends the reason and returns false. */
static bool read_output(struct process *process, struct buffer *out, struct text *reason) {
    const int64_t until_ns = sys_real_ns() + VERB_TIMEOUT_NS;
    enum process_read_result status = PROCESS_NO_DATA;
    while (status != PROCESS_EXITED && status != PROCESS_LINE_TOO_LONG &&
           sys_real_ns() < until_ns && buffer_bytes(out) < VERB_OUTPUT_BYTES_MAX) {
        const char *line;
        size_t length;
        status = process_read_line(process, &line, &length);
        if (status == PROCESS_LINE) {
            buffer_add(out, "\n", 1);
            buffer_add(out, line, length);
        }
        if (status == PROCESS_NO_DATA)
            (void)sys_poll(NULL, 0, 5 * NS_PER_MS);
    }

    buffer_add(out, "\n", sizeof "\n");
    if (status == PROCESS_LINE_TOO_LONG)
        text_appendf(reason, "it printed a line of more than %d bytes", PROGRAM_LINE_BYTES);
    else if (buffer_bytes(out) >= VERB_OUTPUT_BYTES_MAX && status != PROCESS_EXITED)
        text_appendf(reason, "it printed more than %d bytes", VERB_OUTPUT_BYTES_MAX);
    else if (status != PROCESS_EXITED)
        text_appendf(reason, "timed out after %s", short_seconds(VERB_TIMEOUT_NS / 1000).data);
    return status == PROCESS_EXITED;
}

/* Waits for a started verb.  On success, caches its output under `key`. */
static void await_verb(struct process *process, const char *key, struct verb_result *out) {
    struct text reason = text_init(out->reason, sizeof out->reason);
    struct buffer output = {};
    const bool has_ended = read_output(process, &output, &reason);
    out->status = process_shell_status(process->wait_status);

    if (has_ended && out->status != 0)
        process_append_error_line(process, &reason);
    else if (has_ended)
        out->lines = text_cache_append(key, output.data, buffer_bytes(&output));

    free(output.data);
}

/* Appends a shell command that exports the verb's environment variables, except PATH. */
static void append_exports(const struct adapter_file *file, struct text *out) {
    const bool has_files = file->config_files[0] != '\0';
    const char *names = has_files && file->first_node == 0 ? file->programs->names : "";
    const uint8_t end = (uint8_t)time_min(
        time_max(file->first_node + SYSTEM_NODES, node_names_list_length(names)), NODES_MAX);

    /* The launcher removes $NODE_DIR, and so whatever a program leaves in its TMPDIR. */
    text_append(out, "export TMPDIR=\"$NODE_DIR\"; ");
    /* Python cannot write its __pycache__ from a sandbox, so it must do that now. */
    text_appendf(out, "export PYTHONDONTWRITEBYTECODE= TIMEOUTS=%s FIRST_NODE=%s NODES='",
                 file->has_short_timeouts ? "short" : "default", node_name(file->first_node));
    node_names_append(names, set_minus(set_all(end), set_all(file->first_node)), " ", out);
    text_append(out, "' CONFIG_FILES=");
    text_append_posix_quoted(out, file->config_files);
    text_append(out, " CONFIG_ARGUMENTS=");
    text_append_posix_quoted(out, has_files ? programs_setup(file->programs)->config_paths : "");
    text_append(out, "; ");
}

/* Runs a verb outside the sandboxes, or returns the cached result of the same call.  `more_options`
 * follow the options common to all nodes.  A failing verb is reported in *out, not as an error. */
static enum err run_verb(const struct adapter_file *file, const char *verb,
                         const char *more_options, struct verb_result *out, struct err_info *info) {
    char call[PROGRAM_COMMAND_BYTES];
    char variables[sizeof "PATH=" + SYSTEM_PATH_BYTES] = "PATH=";
    enum err err = programs_open(info);
    if (err == ERR_NONE)
        err = adapter_file_format_path(file, variables + strlen("PATH="), info);
    if (err == ERR_NONE)
        err = adapter_file_format_command(file, verb, call, info);
    if (err != ERR_NONE)
        return err;

    struct text command = text_local_exact(2 * PROGRAM_COMMAND_BYTES + 2 * PROGRAM_BYTES);
    append_exports(file, &command);
    text_append(&command, call);
    text_append(&command, more_options);
    if (command.truncated)
        return err_describe(
            info, ERR_USAGE,
            "the adapter's options and --config paths are too long: at most %zu bytes",
            command.capacity - 1);

    *out = (struct verb_result){ .lines = text_cache_find(command.data) };
    if (out->lines != NULL)
        return ERR_NONE;

    struct process process = { .stdin_fd = -1, .stdout_fd = -1 };
    struct wait_handle waiting =
        waiting_begin(text_temp("the adapter's reply to `%s`", verb), VERB_TIMEOUT_NS / 1000);
    err = process_start_with_env(&process, &programs_launcher, command.data, variables, info);
    if (err == ERR_NONE)
        await_verb(&process, command.data, out);
    waiting_end(&waiting);
    process_close(&process);
    return err;
}

/* Sets *lines to a class's output for a verb that needs only Python to be installed. */
static enum err run_class_verb(const struct adapter_file *file, const char *verb,
                               const char **lines, struct err_info *info) {
    const char *name = file->builtin != NULL ? file->builtin->name : file->path;
    if (file->builtin != NULL && !programs_is_on_path("python3"))
        return err_describe(info, ERR_USAGE, "`%s` needs python3, which is not installed", name);

    struct verb_result result;
    const enum err err = run_verb(file, verb, "", &result, info);
    if (err != ERR_NONE)
        return err;
    if (result.status == EXIT_USAGE)
        return err_describe(info, ERR_USAGE, "%s: %s", name, result.reason);
    if (result.lines == NULL)
        return err_describe(info, ERR_USAGE, "%s failed on the verb `%s`: %s", name, verb,
                            result.reason);

    *lines = result.lines;
    return ERR_NONE;
}

enum err adapter_file_run_builtin_verb(const struct builtin *builtin, const char *verb,
                                       const char **out, struct err_info *info) {
    struct adapter_file file;
    adapter_file_from_builtin(builtin, builtin->name, &file);
    const enum err err = run_class_verb(&file, verb, out, info);
    if (err == ERR_NONE)
        *out += strlen("\n");
    return err;
}

/* ---- metadata ---- */

/* Sets file->metadata to the lines that were extracted from `source`, and frees them. */
static void set_metadata(struct adapter_file *file, const char *source, struct buffer *lines) {
    file->metadata = text_cache_append(source, lines->data, buffer_bytes(lines));
    free(lines->data);
}

static enum err load_class(struct adapter_file *file, struct err_info *info) {
    const char *lines = "";
    enum err err = run_class_verb(file, "describe", &lines, info);
    if (err != ERR_NONE)
        return err;

    struct buffer metadata = {};
    adapter_metadata_of_class(lines, &metadata);
    set_metadata(file, lines, &metadata);
    if (adapter_file_value(file, "system")[0] == '\0')
        return err_describe(info, ERR_USAGE,
                            "%s describes no system: its class needs a `title`, and the file must "
                            "end with a call such as main(Mine)",
                            file->path);
    return err;
}

static enum err load_script(struct adapter_file *file, struct err_info *info) {
    char text[ADAPTER_BYTES_MAX + 1];
    size_t length;
    enum err err = text_file_read_regular(file->path, text, sizeof text, &length, info);
    if (err != ERR_NONE && (err != ERR_USAGE || strlen(text) == length))
        return err;

    /* Binary data may follow the script, and has no limit. */
    struct buffer metadata = {};
    struct text warnings = text_init(file->warnings, sizeof file->warnings);
    err = adapter_metadata_of_script(file->path, text, strlen(text), &metadata, &warnings, info);
    set_metadata(file, text, &metadata);
    return err;
}

static enum err register_secrets(const struct adapter_file *file, struct err_info *info) {
    const char *at = file->metadata;
    for (const char *secret; (secret = adapter_file_next_value(&at, "secret")) != NULL;) {
        if (!known_secrets_add(secret))
            return err_describe(info, ERR_USAGE, KNOWN_SECRETS_EXCEEDED);
    }

    return ERR_NONE;
}

enum err adapter_file_load(struct adapter_file *file, const struct program_config *programs,
                           uint8_t first_node, struct err_info *info) {
    const struct system_setup *setup = programs_setup(programs);
    file->programs = programs;
    file->first_node = first_node;
    file->home = getenv("HOME");

    file->has_short_timeouts = text_equal(setup->timeouts, "short");

    enum err err = programs_open(info);
    if (err == ERR_NONE)
        err = config_files_copy(setup->config_paths, file->home, file->config_files, info);
    if (err == ERR_NONE && file->is_class)
        err = load_class(file, info);
    else if (err == ERR_NONE && file->path[0] != '\0')
        err = load_script(file, info);
    if (err == ERR_NONE && strlen(adapter_file_value(file, "install")) >= INSTALL_BYTES)
        err = reject_length(file, "install", INSTALL_BYTES, info);
    if (err == ERR_NONE)
        err = register_secrets(file, info);
    if (err != ERR_NONE || file->config_files[0] == '\0' ||
        adapter_file_value(file, "config")[0] != '\0')
        return err;

    if (file->metadata[0] == '\0')
        return err_describe(info, ERR_USAGE,
                            "--config needs a system or a store that ringleader configures "
                            "(ringleader list systems)");
    return err_describe(info, ERR_USAGE, "--config: %s does not accept a configuration file",
                        adapter_file_value(file, "system"));
}

/* ---- version and installation ---- */

/* Returns true if `line`, the last line of stderr, is an exception that a missing package cannot
 * explain.  An outdated Python also causes these exceptions. */
static bool is_python_exception(const char *line) {
    static const char *const names[] = { "SyntaxError:", "IndentationError:", "NameError:",
                                         "AttributeError:", "TypeError:" };
    for (size_t i = 0; i < COUNT_OF(names); i++) {
        if (text_starts_with(line, names[i]))
            return true;
    }

    return false;
}

/* Only the advice on a lost majority applies to the lock store of a service. */
static enum err read_advice(const struct adapter_file *file, bool is_store,
                            struct system_setup *setup, struct err_info *info) {
    static const char *const keys[ADVICE_TOPIC_COUNT] = {
        [ADVICE_LOST_WRITES] = "advice lost-writes",
        [ADVICE_LOST_ON_RESTART] = "advice lost-on-restart",
        [ADVICE_LOST_ON_WIPE] = "advice lost-on-wipe",
        [ADVICE_SPLIT_BRAIN] = "advice split-brain",
        [ADVICE_DOWNTIME] = "advice downtime",
        [ADVICE_NO_MAJORITY] = "advice no-majority",
        [ADVICE_APP_BLOCKED] = "advice app-blocked",
        [ADVICE_APP_OLD_PRIMARY] = "advice app-old-primary",
        [ADVICE_APP_SILENT_NODE] = "advice app-silent-node",
        [ADVICE_APP_ONE_ADDRESS] = "advice app-one-address",
        [ADVICE_PROXY_SESSIONS] = "advice proxy-sessions",
    };

    enum err err = ERR_NONE;
    for (enum advice_topic i = 0; err == ERR_NONE && i < ADVICE_TOPIC_COUNT; i++) {
        if (!is_store || i == ADVICE_NO_MAJORITY)
            err = adapter_file_copy_value(file, keys[i], setup->advice[i], sizeof setup->advice[i],
                                          info);
    }

    return err;
}

static void read_configuration(const struct adapter_file *file, struct system_setup *setup) {
    static const char *const keys[CHANGE_KIND_COUNT] = { "replaced", "dropped" };
    setup->reports_settings = text_equal(adapter_file_value(file, "settings"), "yes");
    setup->changes = (struct config_changes){ .omitted_count = 0 };

    for (enum change_kind kind = 0; kind < CHANGE_KIND_COUNT; kind++) {
        const char *at = file->metadata;
        for (const char *change; (change = adapter_file_next_value(&at, keys[kind])) != NULL;)
            config_changes_add(&setup->changes, kind, change);
    }
}

/* Sets *lines to the output of `version`, without the leading newline. */
static enum err run_version_verb(const struct adapter_file *file, const char *more_options,
                                 const char **lines, struct err_info *info) {
    struct verb_result result;
    const enum err err = run_verb(file, "version", more_options, &result, info);
    if (err != ERR_NONE)
        return err;

    *lines = result.lines != NULL ? result.lines + strspn(result.lines, "\n") : "";
    if (**lines != '\0')
        return ERR_NONE;

    const char *title = adapter_file_value(file, "system"),
               *install = adapter_file_value(file, "install");
    if (file->is_class && result.status == EXIT_USAGE)
        return err_describe(info, ERR_USAGE, "%s: %s", title, result.reason);
    if (file->builtin != NULL && result.status != 0 && !is_python_exception(result.reason))
        return err_describe(info, ERR_USAGE, "%s is not installed%s: %s", title,
                            strstr(file->options, "programs=") != NULL
                                ? text_temp(" (%s)", text_excerpt(result.reason, 150))
                                : "",
                            install);

    return err_describe(info, ERR_USAGE, "%s did not report a `version` (%s)%s%s", title,
                        text_excerpt(result.reason[0] != '\0' ? result.reason : "no output", 150),
                        install[0] != '\0' ? "; to install it: " : "", install);
}

/* Appends the version of node `index` to setup->system_version unless an earlier node has it.
 * replies[0, index] are the nodes' replies, whose second line is the version of `upgrade-to`. */
static void add_version(const char *const *replies, int index, struct system_setup *setup) {
    const char *lines = replies[index];
    const size_t length = strcspn(lines, "\n"), known = strlen(setup->system_version);
    bool is_new = true;
    for (int i = 0; i < index; i++)
        is_new &= strcspn(replies[i], "\n") != length || memcmp(replies[i], lines, length) != 0;
    if (is_new)
        text_format(setup->system_version + known, sizeof setup->system_version - known, "%s%.*s",
                    known > 0 ? " and " : "", (int)length, lines);

    const char *second = lines + length + strspn(lines + length, "\n");
    if (action_is_listed(setup->actions, VERB_UPGRADE) && setup->upgrade_version[0] == '\0')
        text_format(setup->upgrade_version, sizeof setup->upgrade_version, "%.*s",
                    (int)strcspn(second, "\n"), second);
}

enum err adapter_file_query_version(const struct adapter_file *file, struct node_set nodes,
                                    struct program_config *programs, struct err_info *info) {
    struct system_setup *setup = programs_setup(programs);
    setup->system_version[0] = setup->upgrade_version[0] = '\0';

    const char *replies[NODES_MAX];
    for (int i = 0; !set_is_empty(nodes); i++) {
        struct text node_options = text_local(PROGRAM_BYTES);
        scoped_options_append_for_node(file->options, set_pop(&nodes), &node_options);
        if (strstr(node_options.data, "upgrade-to=") != NULL)
            return err_describe(info, ERR_USAGE,
                                "the option upgrade-to cannot be set for individual nodes");

        /* Nodes that run the same programs share one cached call. */
        const bool has_own_programs =
            file->is_class && strstr(node_options.data, "programs=") != NULL;
        const enum err err =
            run_version_verb(file, has_own_programs ? node_options.data : "", &replies[i], info);
        if (err != ERR_NONE)
            return err;
        add_version(replies, i, setup);
    }

    read_configuration(file, setup);
    enum err err = adapter_file_copy_value(file, "system", setup->title, sizeof setup->title, info);
    if (err == ERR_NONE)
        err = adapter_file_copy_value(file, "fixed-addresses", setup->fixed_addresses,
                                      sizeof setup->fixed_addresses, info);
    return err == ERR_NONE ? read_advice(file, programs_are_service(programs), setup, info) : err;
}

void adapter_file_describe(struct adapter_file *file, struct text *version, struct text *install) {
    struct program_config programs = {};
    struct err_info info;
    const bool is_installed =
        adapter_file_load(file, &programs, 0, &info) == ERR_NONE &&
        adapter_file_query_version(file, set_of(0), &programs, &info) == ERR_NONE;

    text_append(version,
                is_installed ? programs_setup(&programs)->system_version : "not installed");
    text_append(install, adapter_file_value(file, "install"));
}

/* Sets `setting` in *out to value[0, length). */
static enum err apply_value(const struct adapter_file *file, enum setting setting,
                            const char *value, size_t length, struct settings *out,
                            struct err_info *info) {
    struct statement_error error;
    char chosen[PROGRAM_BYTES];
    if (!text_format_exact(chosen, sizeof chosen, "%.*s", (int)length, value))
        return reject_length(file, setting_name(setting), sizeof chosen, info);
    if (length == 0 || settings_set(out, setting, chosen, &error))
        return ERR_NONE;
    return adapter_file_reject(file, setting_name(setting), error.message, info);
}

enum err adapter_file_apply_default(const struct adapter_file *file, enum setting setting,
                                    bool has_default_timeouts, struct settings *out,
                                    struct err_info *info) {
    const char *first = adapter_file_value(file, setting_name(setting));
    const size_t first_length = strcspn(first, setting == SETTING_VOTERS ? "#" : " #");
    if (setting != SETTING_FAILOVER && setting != SETTING_OVERLAP)
        return apply_value(file, setting, first, first_length, out, info);

    /* Both durations must be valid, whichever applies. */
    const char *second = first + first_length + strspn(first + first_length, " ");
    const size_t second_length = strcspn(second, " #");
    struct settings unused = *out;
    enum err err = apply_value(file, setting, first, first_length, out, info);
    if (err == ERR_NONE)
        err = apply_value(file, setting, second, second_length,
                          has_default_timeouts ? out : &unused, info);

    int64_t short_us, default_us;
    if (err == ERR_NONE && setting == SETTING_FAILOVER &&
        text_parse_duration(first, first_length, &short_us) &&
        text_parse_duration(second, second_length, &default_us) && short_us > default_us)
        return adapter_file_reject(file, setting_name(setting),
                                   "of two durations, the first is for --timeouts short, and "
                                   "cannot be the longer; write a sum as one, such as 90s",
                                   info);
    return err;
}
