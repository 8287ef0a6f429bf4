/* Finds, reads and calls the file of a real system or of a store. */
#include "systems/subject/session/system_file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "runtime/io/builtin.h"
#include "runtime/io/print.h"
#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "runtime/session/programs.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"
#include "systems/adapters.h"
#include "systems/node/scoped_options.h"
#include "systems/subject/session/precompile.h"
#include "systems/subject/trace/setup.h"
#include "systems/system.h"

#define VERSION_NS INT64_C(60000000000) /* the timeout of the verb `version` */
enum { VARIABLES_BYTES = 80 };
static const char unpacked_ending[] = "-system.py";

/* ---- the file --------------------------------------------------------------------------- */

struct head_value system_file_value(const struct system_file *file, const char *key) {
    struct head_value value;
    struct text begin = text_local(32), text = text_in(value.data, sizeof value.data);
    text_addf(&begin, "\n# %s: ", key);
    const char *line = strstr(file->head, begin.data);
    if (line != NULL)
        text_add_n(&text, line + begin.length, strcspn(line + begin.length, "\r\n"));

    return value;
}

void system_file_warn_of_keys(const struct system_file *file) {
    /* This cannot be an error, because it may be just a comment. */
    static const char *const keys[] = {
        "install",      "nodes",           "minimum-nodes",   "voters",
        "failover",     "overlap",         "timeouts",        "client",
        "ports",        "store-nodes",     "variables",       "cluster-variables",
        "actions",      "manager",         "server",          "once",
        "user",         "kinds",           "leaders",         "outside-client",
        "lookup",       "optional-target", "required-target", "tools",
        "server-needs", "check-options"
    };
    static bool has_warned;
    if (has_warned || file->builtin != NULL)
        return;

    has_warned = true;
    for (const char *at = strstr(file->head, "\n# "); at != NULL; at = strstr(at + 1, "\n# ")) {
        const char *word = at + strlen("\n# ");
        const size_t length = strcspn(word, ": \n");
        struct text typed = text_local(40);
        text_add_n(&typed, word, length);

        const char *meant = text_nearest(typed.data, keys, COUNT_OF(keys));
        if (word[length] == ':' && meant != NULL &&
            system_file_value(file, meant).data[0] == '\0' && !text_equal(typed.data, meant))
            print(stderr, "ringleader: warning: `# %s:` is only a comment; did you mean `# %s:`?\n",
                  typed.data, meant);
    }

    const struct head_value user = system_file_value(file, "user");
    if (user.data[0] != '\0' && !text_starts(user.data, "root"))
        print(stderr,
              "ringleader: warning: `# user: %s` is only a comment; the one choice is `root`\n",
              user.data);
}

void system_file_take(const struct builtin *builtin, const char *command, struct system_file *out) {
    *out = (struct system_file){ .builtin = builtin,
                                 .command = command,
                                 .options = command + strcspn(command, " ") };
    text_copy(out->head, sizeof out->head, builtin->bytes);
}

bool system_file_find(const char *command, struct system_file *out) {
    *out = (struct system_file){ .command = command, .options = command };
    if (system_find(command) != NULL) {
        system_file_take(system_find(command), command, out);
        return true;
    }

    /* A built-in program takes precedence over a file of the same name. */
    for (int word = 0; word < 2 && gallery_find(command) == NULL; word++) {
        struct text path = text_in(out->path, sizeof out->path);
        struct stat status;

        /* Take the next word as a path, without its single quotes; out->options moves past it. */
        out->options += strspn(out->options, " ");
        for (bool quoted = false; *out->options != '\0' && (quoted || *out->options != ' ');
             out->options++) {
            if (*out->options == '\'')
                quoted = !quoted;
            else
                text_add_char(&path, *out->options);
        }

        FILE *file = stat(path.data, &status) == 0 && S_ISREG(status.st_mode)
                         ? fopen(path.data, "re")
                         : NULL;
        if (file == NULL)
            continue;

        out->head[fread(out->head, 1, sizeof out->head - 1, file)] = '\0';
        fclose(file);
        if (system_file_value(out, "system").data[0] != '\0')
            return true;
    }

    out->head[0] = '\0';
    return false;
}

void system_file_add_path(const struct system_file *file, struct text *out) {
    const struct head_value install = system_file_value(file, "install");
    const char *folder = strstr(install.data, " -p "), *home = getenv("HOME"),
               *path = getenv("PATH");
    if (folder != NULL)
        folder += strlen(" -p ");
    if (folder != NULL && home != NULL) {
        if (folder[0] == '~')
            text_add(out, home);
        folder += folder[0] == '~';
        text_add_n(out, folder, strcspn(folder, " "));
        text_add(out, "/bin:");
    }

    text_add(out, path != NULL ? path : "/usr/bin:/bin");
    text_add(out, ":/usr/sbin:/sbin");
}

/* Unpacks the Python module that files share, and the built-in systems, which that module can run
 * for another file.  Their names have a dash, so that none hides a package such as `redis`. */
static enum err unpack_module(struct err_info *info) {
    struct text path = text_local(PATH_MAX);
    enum err err = programs_unpack(system_module, ".py", &path, info);
    for (int i = 0; err == ERR_NONE && i < system_count; i++) {
        path = text_in(path.data, path.bytes);
        err = programs_unpack(&systems[i], unpacked_ending, &path, info);
    }

    return err;
}

/* Adds the words that run a built-in file, which is unpacked at `path`.  It is handed to the
 * interpreter in its "#!" line, because the temporary folder may be mounted noexec. */
static void add_builtin_command(const struct system_file *file, const char *path,
                                struct text *out) {
    struct text interpreter = text_local(100), search_path = text_local(SYSTEM_PATH_BYTES);
    const char *line = file->head + strlen("#!");
    text_add_n(&interpreter, line, strcspn(line, "\n"));
    system_file_add_path(file, &search_path);
    if (precompile_add_command(path, interpreter.data, search_path.data, out))
        return;

    text_addf(out, "%s ", interpreter.data);
    text_add_argument(out, path);
}

enum err system_file_call(const struct system_file *file, const char *verb,
                          char out[PROGRAM_COMMAND_BYTES], struct err_info *info) {
    struct text text = text_in(out, PROGRAM_COMMAND_BYTES), path = text_local(PATH_MAX);
    enum err err = unpack_module(info);
    if (err != ERR_NONE)
        return err;

    text_add(&text, "PYTHONPATH=${PYTHONPATH:+$PYTHONPATH:}");
    text_add_argument(&text, programs_launcher.folder);
    text_add(&text, " exec ");
    if (file->builtin != NULL) {
        err = programs_unpack(file->builtin, unpacked_ending, &path, info);
        if (err == ERR_NONE)
            add_builtin_command(file, path.data, &text);
    } else {
        text_add_n(&text, file->command, (size_t)(file->options - file->command));
    }

    text_addf(&text, " %s", verb);

    /* The options are what the user wrote after the file's name; `version` takes none. */
    if (!text_equal(verb, "version"))
        scoped_options_add_common(file->options, &text);
    if (err == ERR_NONE && text.cut)
        return err_describe(info, ERR_USAGE, "the command is too long, with $TMPDIR in it");
    return err;
}

/* ---- is it installed? ------------------------------------------------------------------- */

/* Do the user's options mention this name as a whole word, perhaps after dashes or a dot? */
static bool is_overridden(const struct system_file *file, const char *name) {
    for (const char *at = file->options; (at = strstr(at, name)) != NULL; at++) {
        const char *before = at;
        while (before > file->options && before[-1] == '-')
            before--;

        /* strchr() also finds the NUL at the end of the options. */
        if ((before == file->options || strchr(" '.=", before[-1]) != NULL) &&
            strchr(" '=", at[strlen(name)]) != NULL)
            return true;
    }

    return false;
}

/* Adds a line NAME=VALUE of the output of `version` to the configuration.  A value that an option
 * replaces is left out, and so is a line that does not fit whole. */
static void add_setting(const struct system_file *file, const char *line, size_t length,
                        struct text *configuration) {
    struct text setting = text_local(PROGRAM_BYTES), name = text_local(PROGRAM_BYTES);
    text_addf(&setting, "%.*s", (int)length, line);
    text_add_n(&name, setting.data, strcspn(setting.data, "="));
    if (name.length == 0 || name.length == setting.length || is_overridden(file, name.data) ||
        configuration->length + setting.length + 2 > configuration->bytes)
        return;

    text_add(configuration, configuration->length > 0 ? " " : "");
    text_add(configuration, setting.data);
}

/* Adds the variables that `version` gets besides PATH, each after a NUL. */
static void add_variables(const struct programs *programs, struct node_set nodes, char *out,
                          size_t bytes) {
    struct text timeouts = text_in(out, bytes / 2);
    text_addf(&timeouts, "TIMEOUTS=%s", programs_setup(programs)->timeouts);

    struct text names = text_in(out + timeouts.length + 1, bytes / 2 - 1);
    text_addf(&names, "NODES=%s", short_set(nodes).data);
}

/* Is this last line of stderr an exception that no missing package explains?  A Python that is too
 * old for the file causes these, too. */
static bool is_python_mistake(const char *line) {
    static const char *const names[] = { "SyntaxError:", "IndentationError:", "NameError:",
                                         "AttributeError:", "TypeError:" };
    for (size_t i = 0; i < COUNT_OF(names); i++) {
        if (text_starts(line, names[i]))
            return true;
    }

    return false;
}

static void take_remedies(const struct system_file *file, struct system_setup *setup) {
    static const char *const keys[REMEDY_COUNT] = {
        [REMEDY_LOST_WRITES] = "remedy lost-writes",
        [REMEDY_LOST_ON_RESTART] = "remedy lost-on-restart",
        [REMEDY_SPLIT_BRAIN] = "remedy split-brain",
        [REMEDY_DOWNTIME] = "remedy downtime",
    };

    for (enum remedy_case i = 0; i < REMEDY_COUNT; i++)
        text_copy(setup->remedy[i], sizeof setup->remedy[i], system_file_value(file, keys[i]).data);
}

enum err system_file_version(const struct system_file *file, struct node_set nodes,
                             struct programs *programs, struct err_info *info) {
    struct system_setup *setup = programs_setup(programs);
    char call[PROGRAM_COMMAND_BYTES], variables[SYSTEM_PATH_BYTES + VARIABLES_BYTES] = "";

    struct text path = text_in(variables, SYSTEM_PATH_BYTES), output = text_local(150);
    struct text configuration = text_in(setup->configuration, sizeof setup->configuration);
    struct process process = { .in = -1, .out = -1, .variables = variables };
    text_add(&path, "PATH=");
    system_file_add_path(file, &path);
    add_variables(programs, nodes, variables + path.length + 1, VARIABLES_BYTES);
    enum err err = programs_open(info);
    if (err == ERR_NONE)
        err = system_file_call(file, "version", call, info);
    if (err == ERR_NONE)
        err = process_start(&process, &programs_launcher, call, info);
    if (err != ERR_NONE)
        return err;

    /* Read until it ends.  Reading never blocks, so sleep a little whenever there is nothing. */
    const int64_t until_ns = sys_real_ns() + VERSION_NS;
    struct wait_handle waiting =
        waiting_begin("the system's file to answer `version`", VERSION_NS / 1000);
    enum process_read got = PROCESS_NOTHING;
    while (got != PROCESS_ENDED && sys_real_ns() < until_ns) {
        const char *line;
        size_t length;
        got = process_read_line(&process, &line, &length);
        if (got == PROCESS_LINE && output.length == 0)
            text_add_n(&output, line, length);
        else if (got == PROCESS_LINE)
            add_setting(file, line, length, &configuration);
        if (got == PROCESS_NOTHING)
            (void)sys_poll(NULL, 0, 5 * NS_PER_MS);
    }

    waiting_end(&waiting);
    if (got == PROCESS_ENDED && process.status == 0 && output.length > 0) {
        text_copy(setup->system, sizeof setup->system, output.data);
        text_copy(setup->title, sizeof setup->title, system_file_value(file, "system").data);
        if (!programs_are_service(programs))
            take_remedies(file, setup);

        process_close(&process);
        return ERR_NONE;
    }

    const struct head_value title = system_file_value(file, "system"),
                            install = system_file_value(file, "install");

    /* Replace the output by the last line of its stderr, for the message. */
    output = text_in(output.data, output.bytes);
    process_last_stderr(&process, &output);
    process_close(&process);
    if (file->builtin != NULL && !is_python_mistake(output.data))
        return err_describe(info, ERR_USAGE, "%s is not installed: %s", title.data, install.data);

    return err_describe(info, ERR_USAGE, "%s reports no `version` (%s)%s%s", title.data,
                        output.length > 0 ? output.data : "it prints nothing",
                        install.data[0] != '\0' ? "; to install it: " : "", install.data);
}

enum err system_file_default(const struct system_file *file, enum setting setting,
                             bool has_default_timeouts, struct settings *out,
                             struct err_info *info) {
    const struct head_value value = system_file_value(file, setting_word(setting));
    const bool is_list = setting == SETTING_VOTERS;
    const char *second = strchr(value.data, ' '),
               *word = has_default_timeouts && second != NULL && !is_list ? second + 1 : value.data;
    const size_t length = is_list ? strlen(word) : strcspn(word, " ");
    struct statement_error error;

    if (word[0] == '\0' || settings_set(out, setting, text_temp("%.*s", (int)length, word), &error))
        return ERR_NONE;

    return err_describe(info, ERR_USAGE, "%s: `# %s: %s`: %s",
                        system_file_value(file, "system").data, setting_word(setting), value.data,
                        error.message);
}
