/* Locates node programs and prepares the launcher that starts them.
 *
 * A command from a trace is untrusted and never started.  Only one run checks determinism, since
 * the shadow processes double its cost.
 */
#include "runtime/session/programs.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/io/builtin.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "runtime/io/text_file.h"
#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "runtime/session/catalog.h"
#include "runtime/session/script_check.h"

struct launcher programs_launcher;

/* Protects opening the launcher, and its directory. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct {
    atomic_bool by_seed; /* check the runs with `seed`, instead of the first run */
    uint64_t seed;
    atomic_bool done; /* the first run has claimed the check */
} determinism_check;
static char untrusted_command[PROGRAM_BYTES],
    trusted_command[PROGRAM_BYTES]; /* set before anything runs */

/* ---- finding a program ------------------------------------------------------------------ */

static bool is_executable(const char *path) {
    struct stat file;
    return stat(path, &file) == 0 && S_ISREG(file.st_mode) && access(path, X_OK) == 0;
}

bool programs_is_on_path(const char *word) {
    /* An empty entry means the current directory. */
    const char *dir = getenv("PATH");
    if (dir == NULL)
        return true; /* the shell has a default */
    while (*dir != '\0') {
        char path[PATH_MAX];
        const int length = (int)strcspn(dir, ":");
        if (text_format_exact(path, sizeof path, "%.*s%s%s", length, dir, length > 0 ? "/" : "",
                              word) &&
            is_executable(path))
            return true;

        dir += length + (dir[length] == ':');
    }

    return false;
}

/* Copies the first word of a shell command to `word`, without its quotes.  Returns the rest of the
 * command if it is a plain program name, and NULL if it is empty or shell syntax. */
static const char *parse_program_name(const char *command, char word[PATH_MAX]) {
    static const char *const shell_builtins[] = { "cd",    "exec", "export", "if",   "while",
                                                  "for",   ".",    ":",      "eval", "ulimit",
                                                  "umask", "set",  "trap",   "case" };
    struct text text = text_init(word, PATH_MAX);
    bool is_literal = true;
    const char *rest = text_read_shell_word(command, &text, &is_literal);

    for (size_t i = 0; i < COUNT_OF(shell_builtins); i++) {
        if (text_equal(word, shell_builtins[i]))
            return NULL;
    }

    return text.length > 0 && !text.truncated && is_literal ? rest : NULL;
}

/* Returns true if an example program is written in C, which a dot in its name indicates.  The
 * others are Python. */
static bool is_c(const struct builtin *program) {
    return strchr(program->name, '.') != NULL;
}

static bool is_python(const char *path) {
    const char *suffix = strrchr(path, '.');
    return path[0] != '-' && suffix != NULL && text_equal(suffix, ".py");
}

/* Describes errno after a failed look at `path`, and returns ERR_USAGE. */
static enum err file_error(const char *path, struct err_info *info) {
    if (errno == ENOENT)
        return err_describe(info, ERR_USAGE, "file `%s` does not exist", text_excerpt(path, 300));
    return err_describe(info, ERR_USAGE, "cannot access `%s`: %s", text_excerpt(path, 300),
                        strerror(errno));
}

/* Checks that a shell can run the file at `path`.  If not, returns ERR_USAGE with advice in
 * *info. */
static enum err check_file(const char *path, struct err_info *info) {
    struct stat status;
    if (stat(path, &status) != 0)
        return file_error(path, info);
    if (S_ISDIR(status.st_mode))
        return err_describe(info, ERR_USAGE, "`%s` is a directory, not a program", path);
    if (!is_executable(path))
        return err_describe(
            info, ERR_USAGE,
            "`%s` is not executable: chmod +x %s, or name its interpreter (python3 %s)", path, path,
            path);

    /* Without "#!" the shell would run a Python file as its own script. */
    char begin[sizeof "#!"];
    size_t length;
    if (!is_python(path) ||
        text_file_read_regular(path, begin, sizeof begin, &length, &(struct err_info){}) ==
            ERR_READ ||
        text_equal(begin, "#!"))
        return ERR_NONE;

    return err_describe(info, ERR_USAGE,
                        "`%s` has no shebang line: its first line should be `#!/usr/bin/env "
                        "python3` (or run `python3 %s`)",
                        path, path);
}

/* Rejects the bare name of a server.  Without a configuration it forms no cluster, so the user
 * probably wants the catalog entry. */
static enum err reject_bare_server(const char *command, struct err_info *info) {
    const struct catalog_alias *alias = catalog_find_alias(command);
    if (alias == NULL || !alias->is_server)
        return ERR_NONE;

    return err_describe(info, ERR_USAGE,
                        "`%s` alone does not form a cluster; did you mean `-- %s`?", command,
                        alias->name);
}

/* Returns a similar name (python3, an example program or a catalog entry), or NULL. */
static const char *nearest_name(const char *word) {
    const struct catalog_alias *alias = catalog_find_alias(word);
    if (alias != NULL)
        return alias->name;

    const char *names[40] = { "python3" };
    size_t count = 1;
    for (int i = 0; i < example_program_count && count < COUNT_OF(names); i++)
        names[count++] = example_programs[i].name;
    for (int i = 0; catalog_entry_at(i) != NULL && count < COUNT_OF(names); i++)
        names[count++] = catalog_entry_at(i)->name;

    /* A longer word may be a part of an entry's title. */
    const char *nearest = text_closest_match(word, names, count);
    for (int i = 0; catalog_entry_at(i) != NULL && nearest == NULL && strlen(word) > 4; i++) {
        if (strcasestr(catalog_entry_at(i)->title, word) != NULL)
            nearest = catalog_entry_at(i)->name;
    }

    return nearest;
}

enum err programs_check_command(const char *command, struct err_info *info) {
    const struct builtin *program = example_program_find(command);
    char word[PATH_MAX];
    if (program != NULL) {
        const char *tool = is_c(program) ? "cc" : "python3";
        if (programs_is_on_path(tool))
            return ERR_NONE;
        return err_describe(info, ERR_USAGE, "`%s` needs %s, which is not installed", program->name,
                            tool);
    }

    if (reject_bare_server(command, info) != ERR_NONE ||
        script_check_command(command, info) != ERR_NONE)
        return ERR_USAGE;

    const char *script = parse_program_name(command, word);
    if (script == NULL)
        return ERR_NONE;
    if (strchr(word, '/') != NULL)
        return check_file(word, info);
    if (programs_is_on_path(word)) { /* in `python3 raft.py` the script may be missing */
        const bool python =
            text_starts_with(word, "python") && parse_program_name(script, word) != NULL;
        if (!python || !is_python(word) || access(word, F_OK) == 0)
            return ERR_NONE;
        return file_error(word, info);
    }

    if (access(word, F_OK) == 0)
        return err_describe(info, ERR_USAGE,
                            "there is no program `%s`; the file in this directory is `./%s`", word,
                            word);

    /* If `word` is in the catalog, the closest match is `word` itself. */
    const char *nearest = nearest_name(word);
    if (nearest == NULL || text_equal(nearest, word))
        return err_describe(info, ERR_USAGE, "there is no program `%s`", word);

    return err_describe(info, ERR_USAGE, "there is no program `%s`; did you mean `%s`?%s", word,
                        nearest,
                        example_program_find(nearest) != NULL ? " (ringleader list nodes)" : "");
}

/* ---- commands from traces --------------------------------------------------------------- */

void programs_set_trusted(const char *command) {
    ENSURE(text_copy_exact(trusted_command, sizeof trusted_command, command));
}

void programs_set_untrusted(const char *command) {
    ENSURE(text_copy_exact(untrusted_command, sizeof untrusted_command, command));
}

enum err programs_reject_untrusted(const char *command, struct err_info *info) {
    if (!text_equal(command, untrusted_command) || text_equal(command, trusted_command))
        return ERR_NONE;
    return err_describe(
        info, ERR_USAGE,
        "a command from a trace is not run unless you specify it: ringleader TRACE -- %s", command);
}

/* ---- starting --------------------------------------------------------------------------- */

bool programs_assume_quiet_machine(void) {
    const char *value = getenv("RINGLEADER_ASSUME_QUIET");
    return value != NULL && value[0] != '\0' && !text_equal(value, "0");
}

enum err programs_open(struct err_info *info) {
    const char *dir = getenv("TMPDIR");
    enum err err = ERR_NONE;
    if (dir == NULL || dir[0] != '/')
        dir = "/tmp";
    ENSURE(pthread_mutex_lock(&lock) == 0);
    if (programs_launcher.dir[0] == '\0') {
        programs_launcher.assumes_quiet_machine = programs_assume_quiet_machine();
        err = launcher_open(&programs_launcher, dir, info);
    }

    ENSURE(pthread_mutex_unlock(&lock) == 0);
    return err;
}

void programs_close(void) {
    if (!launcher_close(&programs_launcher))
        print(stderr,
              "ringleader: warning: cleanup timed out after %d s; processes or files of the nodes "
              "may remain\n",
              PROCESS_EXIT_TIMEOUT_S);
}

enum err programs_extract_file(const struct builtin *file, const char *suffix, struct text *path,
                               struct err_info *info) {
    text_append(path, programs_launcher.dir);
    text_append(path, "/");
    text_append(path, file->name);
    text_append(path, suffix);
    if (path->truncated)
        return output_error(file->name, ERR_WRITE, strerror(ENAMETOOLONG), info);

    ENSURE(pthread_mutex_lock(&lock) == 0);
    bool written = access(path->data, F_OK) == 0;
    if (!written)
        output_make_parents(path->data, 0777);
    const int fd = written ? -1 : open(path->data, O_WRONLY | O_CREAT | O_CLOEXEC, 0666);

    if (fd >= 0) {
        errno = ENOSPC; /* reported for a short write */
        written = write(fd, file->contents, file->length) == (ssize_t)file->length;
        written &= close(fd) == 0;
    }

    const enum err err =
        written ? ERR_NONE : output_error(path->data, ERR_WRITE, strerror(errno), info);
    if (!written)
        (void)unlink(path->data); /* or the next call would accept a partial file */
    ENSURE(pthread_mutex_unlock(&lock) == 0);
    return err;
}

enum err programs_prepare(const struct trace_header *header, char *command, struct err_info *info) {
    const char *named = header->programs.command;
    const char *effective = text_equal(named, untrusted_command) ? trusted_command : named;

    if (effective[0] == '\0')
        return programs_reject_untrusted(named, info);

    enum err err = programs_check_command(effective, info);
    if (err == ERR_NONE)
        err = programs_open(info);
    if (err != ERR_NONE)
        return err;

    const struct builtin *program = example_program_find(effective);
    if (program == NULL) { /* a simple command replaces the shell that starts it */
        char word[PATH_MAX];
        const bool simple = parse_program_name(effective, word) != NULL &&
                            strpbrk(effective, ";&|<>()`$\n") == NULL;
        ENSURE(text_format_exact(command, PROGRAM_COMMAND_BYTES, "%s%s", simple ? "exec " : "",
                                 effective));
        return ERR_NONE;
    }

    /* In the shell commands below, each compiler writes to a file named after its shell's pid ($$),
     * so that no node runs a half-written program.  -S skips Python's import of `site`. */
    const char *name = program->name;
    struct text line = text_init_exact(command, PROGRAM_COMMAND_BYTES);
    text_append(&line, is_c(program) ? "cd " : "p=");
    text_append_posix_quoted(&line, programs_launcher.dir);
    if (is_c(program)) { /* the first node compiles it; several may try at once, so without -O */
        text_appendf(&line,
                     " && { test -x '%s' || { cc -std=c11 -o $$ '%s.c' && mv $$ '%s'; }; } "
                     "&& exec './%s'",
                     name, name, name, name);
    } else { /* `python3` may be a slow wrapper, as with pyenv, so the first node resolves it */
        text_appendf(&line,
                     "; set -- \"$p/%s.py\"; p=$p/python3; test -x \"$p\" || ln -s \"$(python3 -Sc "
                     "'import sys; print(sys.executable)')\" \"$p\" 2> /dev/null; "
                     "test -x \"$p\" || p=python3; exec \"$p\" -S \"$1\"",
                     name);
    }

    text_append(&line, effective + strlen(name)); /* the arguments follow the example's name */
    if (line.truncated)
        return err_describe(info, ERR_USAGE, "with TMPDIR, the command is longer than %d bytes",
                            PROGRAM_COMMAND_BYTES - 1);

    struct text path = text_local(300);
    return programs_extract_file(program, is_c(program) ? ".c" : ".py", &path, info);
}

/* ---- determinism checks ---- */

bool programs_claim_determinism_check(uint64_t seed) {
    return determinism_check.by_seed ? seed == determinism_check.seed
                                     : !atomic_exchange(&determinism_check.done, true);
}

void programs_set_determinism_seed(uint64_t seed) {
    determinism_check.by_seed = true;
    determinism_check.seed = seed;
}

void programs_end_determinism_check(uint64_t seed) {
    if (!determinism_check.by_seed || seed != determinism_check.seed)
        return;
    determinism_check.done = true; /* set first, so that no other run claims the check */
    determinism_check.by_seed = false;
}
