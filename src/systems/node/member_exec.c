/* Implements `ringleader exec`.  The control socket gives the cluster's process.  Its member is
 * then found in /proc, by its process name and its environment. */
#include "systems/node/member_exec.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/program/procfs.h"
#include "runtime/session/control_socket.h"
#include "runtime/threads/sys.h"
#include "systems/clock/member_clock.h"
#include "systems/disk/listeners.h"
#include "systems/node/foreground.h"
#include "systems/node/member.h"
#include "systems/node/resolver.h"
#include "systems/node/sandbox.h"
#include "systems/node/sandbox_io.h"
#include "systems/subject/trace/app.h"

#ifdef __linux__
#include <errno.h>
#include <fcntl.h>
#include <signal.h>

#define NODE_EXPORTS                                                                               \
    "NODE NODES PEERS IP NUMBER NODE_DIR SHARED_DIR TIMEOUTS PATH no_proxy NO_PROXY"
#define CLIENT_VARIABLES_PATH "/run/client.env" /* in a node; written by its adapter */
enum { EXIT_CANNOT_ENTER = 125 };

/* ---- finding the member ---- */

/* Adds the value that a variable had when process `pid` started.  Adds nothing if it had no such
 * variable, or is another user's. */
static void read_variable(pid_t pid, const char *name, struct text *out) {
    char path[64], *entry = NULL;
    size_t capacity = 0;
    ENSURE(text_format_exact(path, sizeof path, "/proc/%ld/environ", (long)pid));
    FILE *file = fopen(path, "re");

    while (file != NULL && getdelim(&entry, &capacity, '\0', file) > 0) {
        if (text_starts_with(entry, name) && entry[strlen(name)] == '=')
            text_append(out, entry + strlen(name) + 1);
    }

    free(entry);
    if (file != NULL)
        fclose(file);
}

/* Sets the variables in `names`, which are separated by spaces, as the member has them. */
static void import_variables(pid_t member, const char *names) {
    for (const char *at = names; *at != '\0'; at += strspn(at, " ")) {
        struct text name = text_local_exact(256), value = text_local_exact(16384);
        text_append_n(&name, at, strcspn(at, " "));
        read_variable(member, name.data, &value);
        if (!name.truncated && !value.truncated)
            (void)setenv(name.data, value.data, 1);
        at += strcspn(at, " ");
    }
}

/* Returns the process that opened the sandbox called `name`, which is the group leader of the
 * member's two processes and a child of `cluster`.  Returns 0 if there is none. */
static pid_t find_member(pid_t cluster, const char *name) {
    struct procfs_process seen;
    pid_t found = 0;
    DIR *proc = opendir("/proc");

    while (proc != NULL && found == 0 && procfs_read_next(proc, &seen)) {
        struct text own_name = text_local(8);
        if (seen.pid != seen.group || seen.parent != cluster ||
            !text_equal(seen.name, MEMBER_PROCESS_NAME))
            continue;

        read_variable(seen.pid, MEMBER_SELF_VARIABLE, &own_name);
        found = text_equal(own_name.data, name) ? seen.pid : 0;
    }

    if (proc != NULL)
        closedir(proc);
    return found;
}

/* Returns the node that `target` names in the cluster's reply, or NODE_NONE. */
static uint8_t resolve_node(const char *target, const char *reply) {
    struct text name = text_local(8);
    const char *leader = json_find(reply, "leader");
    if (!text_equal(target, "leader"))
        text_append(&name, target);
    else if (leader != NULL && json_type_of(leader) == JSON_STRING)
        json_decode_string(leader, &name);

    const uint8_t node = (uint8_t)((name.data[0] & ~32) - 'A'); /* ~32 makes it upper case */
    return name.length == 1 && node < NODES_MAX ? node : NODE_NONE;
}

static bool has_started(const char *reply) {
    const char *started = json_find(reply, "started");
    return started != NULL && text_starts_with(started, "true");
}

/* Returns the string that the cluster's reply has under `name` for a node, or NULL. */
static const char *find_node_string(const char *reply, uint8_t node, const char *name) {
    const char *cursor = json_find(reply, "nodes");
    struct json_member item = {};
    if (cursor == NULL || json_type_of(cursor) != JSON_ARRAY)
        return NULL;

    for (int i = 0; i <= node; i++) {
        if (!json_next(&cursor, &item) || json_type_of(item.value) != JSON_OBJECT)
            return NULL;
    }

    const char *value = json_find(item.value, name);
    return value != NULL && json_type_of(value) == JSON_STRING ? value : NULL;
}

/* Describes why the sandbox of `node` was not found.  NODE_NONE is the application's. */
static enum err describe_missing(const struct control_call *call, uint8_t node,
                                 struct err_info *info) {
    const char *state = find_node_string(call->reply, node, "state");
    if (find_node_string(call->reply, 0, "address") == NULL)
        return err_describe(info, ERR_USAGE,
                            "exec: the cluster is not a real system, so it has no hosts to enter");
    if (node != NODE_NONE && (state == NULL || json_string_equals(state, "down")))
        return err_describe(info, ERR_USAGE, "exec: node %s %s", node_name(node),
                            state != NULL ? "is down" : "does not exist");
    if (node != NODE_NONE || call->pid == 0)
        return err_describe(info, ERR_UNSUPPORTED,
                            "exec: the cluster's hosts cannot be entered from inside another "
                            "`exec` or a container");
    if (!has_started(call->reply))
        return err_describe(info, ERR_USAGE,
                            "exec: the cluster is still starting; `ringleader do 'expect ready'` "
                            "waits for it");
    return err_describe(info, ERR_USAGE,
                        "exec: this run has no application's host; the dashboard, `with` and --app "
                        "start one");
}

/* ---- in a node ---- */

/* Notifies the member's ringleader of the command.  The command runs even if this fails. */
static void announce_exec(pid_t cluster, pid_t member, uint8_t node, char *const *command) {
    struct member_exec_notice notice = { .node = node };
    struct text line = text_init(notice.command_line, sizeof notice.command_line);
    struct text path = text_local_exact(64);
    text_appendf(&path, "/proc/%ld/fd/", (long)cluster);

    /* The dashboard's `:exec` comes as `sh -c LINE`, and LINE is what its user has typed. */
    if (text_equal(command[0], "sh") && command[1] != NULL && text_equal(command[1], "-c") &&
        command[2] != NULL && command[3] == NULL) {
        text_append_redacted(&line, command[2], strlen(command[2]));
    } else {
        for (char *const *word = command; *word != NULL; word++) {
            text_append(&line, word == command ? "" : " ");
            text_append_shell_word(&line, *word);
        }
    }

    read_variable(member, MEMBER_EXEC_PIPE_VARIABLE, &path);
    const int pipe_fd = path.truncated ? -1 : open(path.data, O_WRONLY | O_NONBLOCK | O_CLOEXEC);
    if (pipe_fd < 0)
        return;

    (void)!write(pipe_fd, &notice, sizeof notice);
    close(pipe_fd);
}

/* Enters a member's sandbox, and forks a child that has the member's clock.  Returns as fork(). */
static pid_t enter_and_fork(pid_t member) {
    struct text clock = text_local(32);
    int error = 0;
    read_variable(member, MEMBER_CLOCK_VARIABLE, &clock);
    if (!sandbox_enter(member))
        return -1;

    const pid_t pid = clock.length > 0 ? member_clock_fork(member, &error) : fork();
    if (error != 0)
        sandbox_io_write_line(
            STDERR_FILENO,
            "ringleader: exec: the command uses the host's clock instead of the node's: ",
            strerror(error));
    return pid;
}

/* Sets the variables with which the system's own client finds the node's server.  A line without
 * `=` removes its variable. */
static void import_client_variables(void) {
    char lines[16384];
    if (!sys_read_file(CLIENT_VARIABLES_PATH, lines, sizeof lines))
        return;

    for (char *line = lines, *end; *line != '\0'; line = end) {
        end = line + strcspn(line, "\n");
        if (*end != '\0')
            *end++ = '\0';

        char *equals = strchr(line, '=');
        if (equals != NULL) {
            *equals = '\0';
            (void)setenv(line, equals + 1, 1);
        } else {
            (void)unsetenv(line);
        }
    }
}

/* Returns true if the member is gone, or goes within a second.  A sandbox's other processes are
 * killed before its own have exited. */
static bool has_gone(pid_t member) {
    for (int i = 0; i < 100 && kill(member, 0) == 0; i++)
        (void)sys_poll(NULL, 0, 10 * NS_PER_MS);
    return kill(member, 0) != 0;
}

static enum err run_in_node(pid_t cluster, pid_t member, uint8_t node, char *const *command,
                            struct exec_result *out, struct err_info *info) {
    struct foreground foreground;
    import_variables(member, NODE_EXPORTS);
    announce_exec(cluster, member, node, command);

    /* Only children enter the sandbox's PID namespace, hence the fork. */
    const pid_t pid = foreground_prepare(&foreground) ? enter_and_fork(member) : -1;
    if (pid < 0)
        return err_describe(info, ERR_UNSUPPORTED, "exec: cannot enter %s: %s", node_name(node),
                            strerror(errno));
    if (pid == 0) {
        listener_join_as_guest();
        import_client_variables();
        foreground_exec(&foreground, command);
    }

    out->status = foreground_wait(&foreground, pid, -1);
    out->has_executed = foreground.has_executed;
    out->was_ended = out->status == EXIT_SIGNAL_BASE + SIGKILL && has_gone(member);
    err_info_set(info, "exec: node %s went down, which ended the command", node_name(node));
    return ERR_NONE;
}

/* ---- on the application's host ---- */

/* Appends this program's directory to PATH, so that the command finds `ringleader do` even if
 * ringleader is not installed. */
static void add_own_dir_to_path(void) {
    struct text path = text_local_exact(32768);
    char *program = realpath("/proc/self/exe", NULL);
    read_variable(getpid(), "PATH", &path);
    if (program == NULL || path.length == 0) {
        free(program);
        return;
    }

    text_append_char(&path, ':');
    text_append_n(&path, program, (size_t)(strrchr(program, '/') - program));
    if (!path.truncated)
        (void)setenv("PATH", path.data, 1);
    free(program);
}

static enum err run_on_app_host(const struct control_call *call, pid_t member, char *const *command,
                                struct exec_result *out, struct err_info *info) {
    struct foreground foreground;
    struct text names = text_local(4096), hosts_path = text_local(RESOLVER_PATH_BYTES);
    read_variable(member, RESOLVER_HOSTS_VARIABLE, &hosts_path);
    read_variable(member, MEMBER_EXPORTS_VARIABLE, &names);
    import_variables(member, names.data);
    add_own_dir_to_path();
    (void)setenv(CONTROL_RUN_VARIABLE, text_temp("%ld", call->id), 1);

    const bool has_entered = foreground_prepare(&foreground) && sandbox_enter_network(member) &&
                             resolver_mount(hosts_path.data);
    const pid_t pid = has_entered ? fork() : -1;
    if (pid < 0)
        return err_describe(info, ERR_UNSUPPORTED, "cannot enter the application's host: %s",
                            strerror(errno));

    /* After sandbox_contain_children(), the parent is outside the child's PID namespace. */
    if (pid == 0 &&
        ((getppid() == 0 && !sandbox_mount_own_proc()) || !sandbox_restore_privileges())) {
        sandbox_io_write_line(STDERR_FILENO,
                              "ringleader: cannot enter the application's host: ", strerror(errno));
        foreground_abort(&foreground, EXIT_CANNOT_ENTER);
    }
    if (pid == 0)
        foreground_exec(&foreground, command);

    out->status = foreground_wait(&foreground, pid, call->fd);
    out->has_executed = foreground.has_executed;
    out->was_ended = foreground.has_hung_up;
    err_info_set(info, "the cluster has stopped, which ended the command");
    return ERR_NONE;
}

enum err member_exec(long cluster_id, const char *target, char *const *command,
                     struct exec_result *out, struct err_info *info) {
    const bool is_app = text_equal(target, APP_NAME);
    if (!is_app && !text_equal(target, "leader") && resolve_node(target, "{}") == NODE_NONE)
        return err_describe(info, ERR_USAGE,
                            "exec: expected a node such as B, `leader` or `app`, but found `%s`",
                            text_excerpt(target, 60));

    struct control_call call;
    const enum err err = control_socket_call(cluster_id, "", &call, info);
    if (err != ERR_NONE)
        return err;

    const uint8_t node = is_app ? NODE_NONE : resolve_node(target, call.reply);
    if (!is_app && node == NODE_NONE)
        return err_describe(info, ERR_USAGE, "exec: there is no leader at the moment");

    const pid_t member = find_member(call.pid, is_app ? APP_NAME : node_name(node));
    if (member == 0)
        return describe_missing(&call, node, info);
    if (is_app)
        return run_on_app_host(&call, member, command, out, info);

    sys_close(&call.fd); /* nodes must not reach the socket */
    return run_in_node(call.pid, member, node, command, out, info);
}

#else
enum err member_exec(long cluster_id, const char *target, char *const *command,
                     struct exec_result *out, struct err_info *info) {
    (void)cluster_id;
    (void)target;
    (void)command;
    (void)out;
    return err_describe(info, ERR_UNSUPPORTED, MEMBER_NEEDS_LINUX);
}
#endif
