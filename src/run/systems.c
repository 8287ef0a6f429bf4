/* Real systems such as etcd: their file, their settings, and shell commands in their members.
 *
 * A system's file is a script, built in or the user's, that is called with a verb: `version`,
 * `start`, `state`, `write` or `read`.  Its head has lines such as "# system: etcd" and "#
 * install: ...".  Without such a file, the options --state and --client give the commands.  A
 * member is one node of the system, in its own sandbox.
 *
 * In struct programs, `command` is the shell command that the user gave for the nodes, `state`
 * the one that prints a member's role, and `client` the one that writes and reads back, or
 * "none"; the last two are "" if not given.  `timeouts` is "short", or "shipped" for the
 * system's own defaults.  failover_us is how long a failover may take, and overlap_us how long
 * two members may seem to lead at once; 0 means not given.  From other modules:
 *   system_find(), gallery_find()
 *                              the built-in system, or example program, that the first word of a
 *                              command names, or NULL
 *   programs_open()            opens programs_launcher, unless it is open.  That starts
 *                              processes, has a temporary folder, and cleans up after us
 *   programs_find()            checks that a command's first word can be run; "" passes
 *   programs_refuse_untrusted()
 *                              fails if the command was read from a trace, which may come from
 *                              anywhere, and the user has not given the same.  Traces do not
 *                              store `state` and `client`, so these need no check
 *   struct process             a child with its own process group.  Its `pid` is 0 once it has
 *                              ended, `status` is from waitpid(), and its log is the file that
 *                              gets its stderr */
#include "run/systems.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/error.h"
#include "base/macros.h"
#include "base/meaning.h"
#include "base/node.h"
#include "base/reader.h"
#include "base/text.h"
#include "base/time.h"
#include "io/builtin.h"
#include "io/print.h"
#include "program/launcher.h"
#include "program/process.h"
#include "run/programs.h"
#include "scenario/setting.h"
#include "systems/member.h"
#include "systems/system.h"
#include "threads/cluster.h"
#include "threads/sys.h"
#include "threads/waiting.h"
#include "trace/header.h"
#include "trace/subject.h"

#define VERSION_NS INT64_C(60000000000) /* the timeout of the verb `version` */
#define TRY_NS (15 * NS_PER_S)          /* for a file to show that it has no client */
enum { VARIABLES_BYTES = 80 };

/* ---- the file --------------------------------------------------------------------------- */

struct system_file {
    char head[2048];               /* "": the command names no such file */
    const struct builtin *builtin; /* NULL: the user's */
    char path[PATH_MAX];           /* of the user's */
    const char *options;           /* the rest of the command */
};

struct value {
    char data[300];
};

/* Returns the VALUE of the line "# KEY: VALUE" in the file's head, or "" if there is no such
 * line. */
static struct value value_of(const struct system_file *file, const char *key) {
    struct value value;
    struct text begin = text_local(32), text = text_in(value.data, sizeof value.data);
    text_addf(&begin, "\n# %s: ", key);
    const char *line = strstr(file->head, begin.data);
    if (line != NULL)
        text_add_n(&text, line + begin.length, strcspn(line + begin.length, "\r\n"));

    return value;
}

/* Warns once of each line "# WORD: ..." in the file's head that was probably meant as a key that
 * the head lacks.  It cannot be an error, because it may be just a comment. */
static void warn_of_keys(const struct system_file *file) {
    static const char *const keys[] = { "install", "nodes",    "voters", "failover",
                                        "overlap", "timeouts", "client", "ports" };
    static bool has_warned;
    if (has_warned || file->builtin != NULL)
        return;

    has_warned = true;
    for (const char *at = strstr(file->head, "\n# "); at != NULL; at = strstr(at + 1, "\n# ")) {
        const char *word = at + strlen("\n# ");
        const size_t length = strcspn(word, ": \n");
        struct text typed = text_local(40);
        text_add_n(&typed, word, length);

        const char *meant = meaning_nearest(typed.data, keys, COUNT_OF(keys));
        if (word[length] == ':' && meant != NULL && value_of(file, meant).data[0] == '\0' &&
            !text_equal(typed.data, meant))
            print(stderr, "ringleader: warning: `# %s:` is only a comment; did you mean `# %s:`?\n",
                  typed.data, meant);
    }
}

/* Finds the system's file that a command names, and reads its head into *out.  It is a built-in
 * one, or the command's first word, or the second after an interpreter.  Returns false if there
 * is none with a "# system:" line. */
static bool find_file(const char *command, struct system_file *out) {
    *out = (struct system_file){ .builtin = system_find(command), .options = command };
    if (out->builtin != NULL) {
        text_copy(out->head, sizeof out->head, out->builtin->bytes);
        out->options += strlen(out->builtin->name);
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
        if (value_of(out, "system").data[0] != '\0')
            return true;
    }

    out->head[0] = '\0';
    return false;
}

/* Tells whether the nodes are a real system: their command comes with --state, or names a
 * system's file. */
bool systems_meant(const struct programs *programs) {
    struct system_file file;
    return programs->command[0] != '\0' &&
           (programs->state[0] != '\0' || find_file(programs->command, &file));
}

/* Adds the value of PATH for the system's commands.  If its `install` line names a folder (-p
 * FOLDER), that folder's bin comes first, so that no environment has to be activated.  Servers
 * are often in sbin, which comes last. */
static void add_path(const struct system_file *file, struct text *out) {
    const struct value install = value_of(file, "install");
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

/* Writes the shell command "exec FILE VERB OPTIONS" into `out`; `command` is what the user gave.
 * A built-in file is unpacked and handed to the interpreter in its "#!" line, because the
 * temporary folder may be mounted noexec. */
static enum err write_call(const struct system_file *file, const char *command, const char *verb,
                           char out[PROGRAM_COMMAND_BYTES], struct err_info *info) {
    struct text text = text_in(out, PROGRAM_COMMAND_BYTES), path = text_local(PATH_MAX);
    enum err err = ERR_NONE;
    text_add(&text, "exec ");
    if (file->builtin != NULL) {
        err = programs_unpack(file->builtin, "-system.py", &path, info);

        /* The 2 skips the "#!". */
        text_add_n(&text, file->head + 2, strcspn(file->head + 2, "\n"));
        text_add_char(&text, ' ');
        text_add_argument(&text, path.data);
    } else {
        text_add_n(&text, command, (size_t)(file->options - command));
    }

    text_addf(&text, " %s", verb);

    /* The options are what the user wrote after the file's name; `version` takes none. */
    if (!text_equal(verb, "version"))
        text_add(&text, file->options);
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
static void add_variables(const struct programs *programs, uint8_t nodes, char *out, size_t bytes) {
    struct text timeouts = text_in(out, bytes / 2);
    text_addf(&timeouts, "TIMEOUTS=%s", programs->timeouts);

    struct text names = text_in(out + timeouts.length + 1, bytes / 2 - 1);
    text_add(&names, "NODES=");
    for (uint8_t node = 0; node < nodes; node++)
        text_addf(&names, "%s%s", node > 0 ? " " : "", node_name(node));
}

/* Calls the file with `version`, and puts the first line of its output into programs->system, and
 * the others into programs->configuration.  If that fails, the system is taken not to be installed,
 * and the result is ERR_USAGE. */
static enum err find_version(const struct system_file *file, uint8_t nodes,
                             struct programs *programs, struct err_info *info) {
    char call[PROGRAM_COMMAND_BYTES], variables[SYSTEM_PATH_BYTES + VARIABLES_BYTES] = "";

    /* `variables` is a list of NAME=value for the environment, which ends with a second NUL.
     * The process has no pipes (-1) until it is started. */
    struct text path = text_in(variables, SYSTEM_PATH_BYTES), output = text_local(150);
    struct text configuration = text_in(programs->configuration, sizeof programs->configuration);
    struct process process = { .in = -1, .out = -1, .variables = variables };
    text_add(&path, "PATH=");
    add_path(file, &path);
    add_variables(programs, nodes, variables + path.length + 1, VARIABLES_BYTES);
    enum err err = programs_open(info);
    if (err == ERR_NONE)
        err = write_call(file, programs->command, "version", call, info);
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
        text_copy(programs->system, sizeof programs->system, output.data);
        text_copy(programs->title, sizeof programs->title, value_of(file, "system").data);
        process_close(&process);
        return ERR_NONE;
    }

    const struct value title = value_of(file, "system"), install = value_of(file, "install");

    /* Replace the output by the last line of its stderr, for the message. */
    output = text_in(output.data, output.bytes);
    process_last_stderr(&process, &output);
    process_close(&process);
    if (file->builtin != NULL)
        return err_describe(info, ERR_USAGE, "%s is not installed: %s", title.data, install.data);

    return err_describe(info, ERR_USAGE, "%s reports no `version` (%s)%s%s", title.data,
                        output.length > 0 ? output.data : "it prints nothing",
                        install.data[0] != '\0' ? "; to install it: " : "", install.data);
}

/* Adds the installed version of the built-in system `name`, or "not installed", and the command
 * that installs it. */
void systems_describe(const char *name, struct text *version, struct text *install) {
    struct programs programs = { .system = "not installed" };
    struct system_file file;
    struct err_info info;

    /* `name` is built in, so its file is found.  A failure leaves "not installed" in place. */
    (void)find_file(name, &file);
    (void)find_version(&file, SYSTEM_NODES, &programs, &info);
    text_add(version, programs.system);
    text_add(install, value_of(&file, "install").data);
}

/* ---- has it a client? ------------------------------------------------------------------- */

/* Does the text of the user's file show that it handles `write` or `read`?  This only saves asking
 * it.  It looks for the usual ways in which a script names a verb. */
static bool names_client_verbs(const struct system_file *file) {
    static const char *const signs[] = { "\"write\"", "'write'", " write)", "def write(",
                                         "\"read\"",  "'read'",  " read)",  "def read(" };
    char line[1024];
    bool found = false;
    FILE *text = fopen(file->path, "re");
    if (text == NULL)
        return false;

    while (!found && fgets(line, sizeof line, text) != NULL) {
        const bool is_comment = line[strspn(line, " \t")] == '#';
        for (size_t i = 0; i < COUNT_OF(signs) && !is_comment; i++)
            found |= strstr(line, signs[i]) != NULL;
    }

    fclose(text);
    return found;
}

/* Does the file answer `write` and `read` exactly as it answers a verb that does not exist?  A
 * client that merely fails, as it must without a cluster, answers differently.  The calls run in a
 * sandbox, since a client must not reach a service of the machine.  In doubt the answer is no. */
static bool ignores_client_verbs(const struct system_file *file, const struct settings *settings) {
    static struct trace_header header; /* large, both */
    static struct system_config config;
    char call[PROGRAM_COMMAND_BYTES];
    struct err_info info;
    if (write_call(file, settings->programs.command, "\"$1\"", call, &info) != ERR_NONE)
        return false;

    /* An error message may repeat the verb, so the three are removed from what is compared. */
    struct text script = text_in(config.command[JOB_START], sizeof config.command[JOB_START]);
    text_add(&script, "answer() { { (");
    text_add(&script, call);
    text_add(&script,
             "\n) 2>&1; echo $?; } | sed 's/nosuchverb//g; s/write//g; s/read//g' | cksum; }\n"
             "usual=$(answer nosuchverb)\n"
             "[ \"$(answer write)\" = \"$usual\" ] && [ \"$(answer read)\" = \"$usual\" ]");

    struct text path = text_in(config.path, sizeof config.path);
    add_path(file, &path);
    header = (struct trace_header){ .subject = SUBJECT_SYSTEM, .programs = settings->programs };
    header.elect.nodes = settings->nodes;

    struct wait_handle waiting =
        waiting_begin("the system's file to show whether it has a client", TRY_NS / 1000);
    const bool ignores = !script.cut && system_try(&header, &config, &programs_launcher, TRY_NS);
    waiting_end(&waiting);
    return ignores;
}

/* Will something write to the system?  --client decides, then the line "# client:" of its file, and
 * then whether that file knows the verbs of a client. */
static bool has_client(const struct system_file *file, const struct settings *settings) {
    const char *given = settings->programs.client;
    const struct value stated = value_of(file, "client");
    if (given[0] != '\0' || file->head[0] == '\0')
        return given[0] != '\0' && !text_equal(given, "none");
    if (stated.data[0] != '\0')
        return !text_equal(stated.data, "none");

    return file->builtin != NULL || names_client_verbs(file) ||
           !ignores_client_verbs(file, settings);
}

/* ---- settings --------------------------------------------------------------------------- */

/* Sets a setting in *out to the default in the file's head, if it has one.  A line may have two
 * values, for short and for `shipped` timeouts, as `failover` does.  A bad value is ERR_USAGE. */
static enum err read_default(const struct system_file *file, enum setting setting, bool shipped,
                             struct settings *out, struct err_info *info) {
    const struct value value = value_of(file, setting_word(setting));
    const bool is_list = setting == SETTING_VOTERS;
    const char *second = strchr(value.data, ' '),
               *word = shipped && second != NULL && !is_list ? second + 1 : value.data;
    const size_t length = is_list ? strlen(word) : strcspn(word, " ");
    struct statement_error error;

    /* settings_set() parses that as the setting's value, and returns false if it is bad. */
    if (word[0] == '\0' || settings_set(out, setting, text_temp("%.*s", (int)length, word), &error))
        return ERR_NONE;

    return err_describe(info, ERR_USAGE, "%s: `# %s: %s`: %s", value_of(file, "system").data,
                        setting_word(setting), value.data, error.message);
}

/* Checks that the system's commands can be run, and fills in the settings that the user has not
 * given, from its file or from our defaults. *has_clients tells whether something will write to
 * it. */
enum err systems_complete(struct settings *settings, bool *has_clients, struct err_info *info) {
    static const enum setting defaults[] = { SETTING_NODES, SETTING_FAILOVER, SETTING_OVERLAP,
                                             SETTING_VOTERS };
    struct programs *programs = &settings->programs;
    struct system_file file;
    const bool has_file = find_file(programs->command, &file);
    warn_of_keys(&file);

    /* With the line "# timeouts: default", a file says that it shortens nothing. */
    const bool shipped = text_equal(programs->timeouts, "shipped") ||
                         text_equal(value_of(&file, "timeouts").data, "default");

    /* The system's own defaults: ours, until the file's head replaces them below. */
    struct settings own = { .nodes = SYSTEM_NODES,
                            .programs = { .failover_us = SYSTEM_FAILOVER_US } };
#ifndef __linux__
    return err_describe(info, ERR_NO_SANDBOX, MEMBER_NEEDS_LINUX);
#endif

    /* ENGINE_THREADS is the engine that runs in real time. */
    if (settings->engine != ENGINE_THREADS)
        return programs_refuse_system(info);

    enum err err = programs_refuse_untrusted(programs->command, info);
    if (err == ERR_NONE && file.builtin == NULL)
        err = programs_find(programs->command, info);
    if (err == ERR_NONE)
        err = programs_find(programs->state, info);
    if (err == ERR_NONE && !text_equal(programs->client, "none"))
        err = programs_find(programs->client, info);
    for (size_t i = 0; err == ERR_NONE && i < COUNT_OF(defaults); i++)
        err = read_default(&file, defaults[i], shipped, &own, info);
    if (err != ERR_NONE)
        return err;

    if (!settings_have(settings, SETTING_NODES))
        settings->nodes = own.nodes;

    /* The number in the file's head is also the least that will do. */
    if (settings_have(&own, SETTING_NODES) && settings->nodes < own.nodes)
        return err_describe(info, ERR_USAGE, "%s needs at least %d nodes to fail over: -n %d",
                            value_of(&file, "system").data, own.nodes, own.nodes);

    if (programs->failover_us == 0)
        programs->failover_us = own.programs.failover_us;
    if (programs->overlap_us == 0)
        programs->overlap_us = own.programs.overlap_us;
    if (set_is_empty(programs->voters))
        programs->voters = own.programs.voters;
    text_copy(programs->timeouts, sizeof programs->timeouts, shipped ? "shipped" : SYSTEM_TIMEOUTS);

    err = has_file ? find_version(&file, settings->nodes, programs, info) : ERR_NONE;
    if (err != ERR_NONE)
        return err;

    /* With clients there is no default overlap, and 0 tells the monitor not to limit it. */
    *has_clients = has_client(&file, settings);
    if (programs->overlap_us == 0 && !*has_clients)
        programs->overlap_us = SYSTEM_OVERLAP_US;
    return ERR_NONE;
}

/* ---- running it ------------------------------------------------------------------------- */

/* Starts the members of a real system.  Each job (start, state and, with clients, write and
 * read) runs the command that the user gave for it, or else the system's file with that verb. */
enum err systems_open(const struct trace_header *header, struct cluster **out,
                      struct err_info *info) {
    static const char *const verbs[JOB_COUNT] = { "start", "state", "write", "read" };
    const struct programs *programs = &header->programs;
    struct system_config config = { .ports = "" };
    struct text path = text_in(config.path, sizeof config.path);
    struct system_file file;

    /* The user's command for each job; "" leaves the job to the file.  Without a file, the nodes'
     * command itself starts a member. */
    const char *given[JOB_COUNT] = { find_file(programs->command, &file) ? "" : programs->command,
                                     programs->state, programs->client, programs->client };

    add_path(&file, &path);

    /* The line "# ports: 6379=redis 7000=gossip" gives the protocol, or a name, for the packets
     * of each port. */
    text_copy(config.ports, sizeof config.ports, value_of(&file, "ports").data);

    enum err err = programs_refuse_untrusted(programs->command, info);
    if (err == ERR_NONE)
        err = programs_open(info);

    /* The jobs are in the order of `verbs`, so those before JOB_WRITE need no client.  The
     * user's client does two jobs, and is told which. */
    for (int i = 0; err == ERR_NONE && i < (header->has_clients ? JOB_COUNT : JOB_WRITE); i++) {
        if (given[i][0] == '\0')
            err = write_call(&file, programs->command, verbs[i], config.command[i], info);
        else
            snprintf(config.command[i], PROGRAM_COMMAND_BYTES, "%s %s", given[i],
                     i >= JOB_WRITE ? verbs[i] : "");
    }

    return err == ERR_NONE ? system_open(header, &config, &programs_launcher, out, info) : err;
}

/* ---- a shell command in a member -------------------------------------------------------- */

struct exec_job {
    struct process process;
};

/* Starts a shell command inside a member, by running this very executable as `ringleader exec`.
 * All its output goes to the job's log. */
struct exec_job *exec_job_open(uint8_t node, const char *command, struct err_info *info) {
    struct text line = text_local(PROGRAM_COMMAND_BYTES);

    /* --run names this process, whose member it is. */
    text_addf(&line, "exec </dev/null >&2 /proc/%ld/exe exec %s --run %ld -- sh -c ",
              (long)getpid(), node_name(node), (long)getpid());

    /* The outer shell stays in our process group.  What leaves that group loses its pipe with it,
     * and cannot fill the disk.  The command, which is $0, writes through `cat` to the log.  A
     * pipeline has the status of its last part, so the command's own goes round the pipe on
     * descriptor 3, and becomes the argument of `exit`. */
    text_add_argument(&line,
                      "exit $({ { sh -c \"$0\" 2>&1 3>&-; echo $? >&3; } | cat >&2; } 3>&1)");
    text_add_char(&line, ' ');
    text_add_argument(&line, command);

    /* The line is `cut` if it did not fit. */
    struct exec_job *self = line.cut ? NULL : calloc(1, sizeof *self);
    err_info_describe(info, "the command is too long, or there is not enough memory");
    if (self != NULL && programs_open(info) == ERR_NONE &&
        process_start(&self->process, &programs_launcher, line.data, info) == ERR_NONE)
        return self;

    exec_job_close(self);
    return NULL;
}

/* Ends the job, waits for all of its process group, and frees it. */
void exec_job_close(struct exec_job *self) {
    if (self == NULL)
        return;

    /* The pid is also the id of its group, or 0 if it has ended.  process_close() kills the job
     * and resets the pid. */
    const pid_t group = self->process.pid;
    process_close(&self->process);

    /* The shell is our orphan now.  Its node cannot end before it is waited for. */
    while (group != 0 && (waitpid(-group, NULL, 0) > 0 || errno == EINTR))
        continue;
    free(self);
}

/* Returns the job's exit status as a shell reports it, or -1 while it runs.  Meanwhile it keeps
 * the job's log from growing without bound. */
int exec_job_status(struct exec_job *self) {
    /* This does not block.  If the job has ended, it sets pid to 0 and kills the rest of its
     * group. */
    process_reap(&self->process);
    const int status = self->process.status;
    if (self->process.pid == 0)
        return WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_SIGNAL_BASE + WTERMSIG(status);
    process_trim_log(&self->process);
    return -1;
}

void exec_job_output(const struct exec_job *self, struct text *path) {
    process_log(&self->process, path);
}
