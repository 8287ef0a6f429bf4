#include "run.h"

#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { GALLERY_MAX = 40 };

static pthread_mutex_t guard = PTHREAD_MUTEX_INITIALIZER; /* of what follows */
static struct launcher launcher;
static bool compared;

static bool first_chosen; /* the same */
static uint64_t first_seed;
static char strangers[PROGRAM_BYTES], own[PROGRAM_BYTES]; /* set before anything runs */

/* ---- is there such a program? ----------------------------------------------------------- */

static bool is_program(const char *path, bool *is_there) {
    struct stat file;
    *is_there = stat(path, &file) == 0;
    return *is_there && S_ISREG(file.st_mode) && access(path, X_OK) == 0;
}

bool programs_on_path(const char *word) {
    const char *place = getenv("PATH");
    if (place == NULL) return true; /* the shell has its own */
    while (*place != '\0') {
        char path[2 * PATH_MAX];
        bool is_there;
        const int length = (int)strcspn(place, ":");
        const int written =
            snprintf(path, sizeof path, "%.*s/%s", length, length > 0 ? place : ".", word);
        if (written < (int)sizeof path && is_program(path, &is_there)) return true;
        place += length;
        if (*place == ':') place++;
    }
    return false;
}

static bool is_c(const struct builtin *program) {
    return strchr(program->name, '.') != NULL;
}

static enum err find_in_gallery(const struct builtin *program, struct err_info *info) {
    const char *needed = is_c(program) ? "cc" : "python3";
    if (programs_on_path(needed)) return ERR_NONE;
    return err_say(info, ERR_USAGE, "`%s` needs %s, which is not installed", program->name, needed);
}

/* What runs a file with such a name; NULL: nobody knows. */
static const char *runner_of(const char *file) {
    static const char *const runners[][2] = { { ".py", "python3" }, { ".js", "node" },
                                              { ".rb", "ruby" },    { ".pl", "perl" },
                                              { ".lua", "lua" },    { ".sh", "sh" } };
    const char *end = strrchr(file, '.');
    for (size_t i = 0; i < sizeof runners / sizeof runners[0] && end != NULL; i++) {
        if (strcmp(end, runners[i][0]) == 0) return runners[i][1];
    }
    return NULL;
}

static enum err refuse_name(const char *word, struct err_info *info) {
    static const char *const others[] = {
        "python3", "python", "node", "ruby", "perl", "java", "go"
    };
    const char *names[GALLERY_MAX + sizeof others / sizeof others[0]], *runner = runner_of(word);
    int count = 0;
    bool is_there;
    for (; count < gallery_count && count < GALLERY_MAX; count++)
        names[count] = gallery[count].name;
    for (int i = 0; i < system_count && count < GALLERY_MAX; i++) names[count++] = systems[i].name;
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        if (programs_on_path(others[i])) names[count++] = others[i];
    }
    const char *nearest = text_nearest(word, names, (size_t)count);
    if (is_program(word, &is_there) || (is_there && runner == NULL)) {
        return err_say(info, ERR_USAGE,
                       "there is no program `%s`; the file in this folder is `./%s`", word, word);
    }
    if (is_there) {
        return err_say(info, ERR_USAGE,
                       "there is no program `%s`; the file in this folder is run by `%s %s`", word,
                       runner, word);
    }
    for (int i = 0; i < system_count && nearest == NULL && strlen(word) > 4; i++) { /* postgres */
        if (text_find(systems[i].title, strlen(systems[i].title), word) >= 0)
            nearest = systems[i].name;
    }
    if (nearest == NULL) return err_say(info, ERR_USAGE, "there is no program `%s`", word);
    return err_say(info, ERR_USAGE, "there is no program `%s`; did you mean `%s`?%s", word, nearest,
                   gallery_find(nearest) != NULL ? " (ringleader list nodes)" : "");
}

/* Without "#!" in its first line a shell reads the file, whatever its language. */
static bool is_for_shell(const char *path) {
    char begin[2] = "";
    FILE *file = fopen(path, "re");
    if (file == NULL) return false;
    const bool read = fread(begin, 1, sizeof begin, file) == sizeof begin;
    fclose(file);
    return !read || memcmp(begin, "#!", sizeof begin) != 0;
}

static enum err find_file(const char *word, struct err_info *info) {
    struct stat file;
    const char *runner = runner_of(word);
    if (stat(word, &file) != 0) return err_say(info, ERR_USAGE, "there is no file `%s`", word);
    if (!S_ISREG(file.st_mode))
        return err_say(info, ERR_USAGE, "`%s` is no program, but a folder", word);
    if (runner == NULL) runner = "python3";
    if (access(word, X_OK) != 0) {
        return err_say(info, ERR_USAGE,
                       "`%s` is not executable: chmod +x %s, or name what runs it (%s %s)", word,
                       word, runner, word);
    }
    if (runner_of(word) == NULL || strcmp(runner, "sh") == 0 || !is_for_shell(word))
        return ERR_NONE;
    return err_say(info, ERR_USAGE,
                   "`%s` does not say what runs it: its first line should be `#!/usr/bin/env %s` "
                   "(or run `%s %s`)",
                   word, runner, runner, word);
}

/* Takes a word of the command, if it is no business of the shell's. */
static bool take_plain(const char **at, char word[PATH_MAX]) {
    *at += strspn(*at, " \t\n");
    const size_t length = strcspn(*at, " \t\n");
    if (length == 0 || length >= PATH_MAX) return false;
    memcpy(word, *at, length);
    word[length] = '\0';
    *at += length;
    return strpbrk(word, "'\"\\$`=(){};&|<>*?[~!#") == NULL;
}

/* Does the command begin with a program's name?  Else it is for the shell to say what happens. */
static bool take_name(const char **command, char word[PATH_MAX]) {
    static const char *const of_shell[] = {
        "cd", "exec", "export", "if",    "while", "for",  ".",
        ":",  "eval", "ulimit", "umask", "set",   "trap", "case"
    };
    if (!take_plain(command, word)) return false;
    for (size_t i = 0; i < sizeof of_shell / sizeof of_shell[0]; i++) {
        if (strcmp(word, of_shell[i]) == 0) return false;
    }
    return true;
}

enum err programs_find(const char *command, struct err_info *info) {
    const struct builtin *program = gallery_find(command);
    char word[PATH_MAX], file[PATH_MAX];
    if (program != NULL) return find_in_gallery(program, info);
    if (!take_name(&command, word)) return ERR_NONE;
    if (strchr(word, '/') != NULL) return find_file(word, info);
    if (!programs_on_path(word)) return refuse_name(word, info);
    /* `python3 raft.py`: the second word can be missing, too */
    if (!take_plain(&command, file) || file[0] == '-') return ERR_NONE;
    const char *runner = runner_of(file);
    if (runner == NULL || strncmp(word, runner, strcspn(runner, "3")) != 0) return ERR_NONE;
    return access(file, F_OK) == 0 ? ERR_NONE
                                   : err_say(info, ERR_USAGE, "there is no file `%s`", file);
}

/* One program in the place of the shell that starts it, where there is no more to do for that. */
static void write_command(const char *wanted, char *command) {
    const char *rest = wanted;
    char word[PATH_MAX];
    const bool alone = take_name(&rest, word) && strpbrk(rest, ";&|<>()`$\n") == NULL;
    snprintf(command, PROGRAM_COMMAND_BYTES, "%s%s", alone ? "exec " : "", wanted);
}

/* ---- the launcher ----------------------------------------------------------------------- */

enum err programs_launcher(struct launcher **out, struct err_info *info) {
    const char *place = getenv("TMPDIR");
    if (place == NULL || place[0] != '/') place = "/tmp";
    ENSURE(pthread_mutex_lock(&guard) == 0);
    const enum err err =
        launcher.folder[0] == '\0' ? launcher_open(&launcher, place, info) : ERR_NONE;
    ENSURE(pthread_mutex_unlock(&guard) == 0);
    *out = &launcher;
    return err;
}

enum err programs_unpack(const struct builtin *file, const char *ending, struct text *path,
                         struct err_info *info) {
    text_add(path, launcher.folder);
    text_addf(path, "/%s%s", file->name, ending);
    ENSURE(pthread_mutex_lock(&guard) == 0);
    bool written = access(path->at, F_OK) == 0;
    FILE *out = written ? NULL : fopen(path->at, "we");
    if (out != NULL) {
        print_lines(out, file->bytes);
        written = fclose(out) == 0;
    }
    ENSURE(pthread_mutex_unlock(&guard) == 0);
    return written ? ERR_NONE : err_say(info, ERR_WRITE, "cannot write %s", path->at);
}

/* Writes a program of the gallery down, and says how to run it. */
static enum err unpack(const struct builtin *program, const char *rest, char *command,
                       struct err_info *info) {
    struct text path = text_local(300);
    const char *folder = launcher.folder, *name = program->name;
    if (is_c(program)) { /* whoever is first compiles it, maybe several at once */
        snprintf(command, PROGRAM_COMMAND_BYTES,
                 "cd '%s' && { test -x '%s' || { cc -std=c11 -O2 -o $$ '%s.c' && mv $$ '%s'; }; } "
                 "&& exec './%s'%s",
                 folder, name, name, name, name, rest);
    } else {
        snprintf(command, PROGRAM_COMMAND_BYTES, "exec python3 '%s/%s.py'%s", folder, name, rest);
    }
    return programs_unpack(program, is_c(program) ? ".c" : ".py", &path, info);
}

void programs_instead(const char *command) {
    text_copy(own, sizeof own, command);
}

void programs_from_trace(const char *command) {
    text_copy(strangers, sizeof strangers, command);
}

enum err programs_refuse_stranger(const char *command, struct err_info *info) {
    if (strcmp(command, strangers) != 0 || strcmp(command, own) == 0) return ERR_NONE;
    return err_say(info, ERR_USAGE,
                   "a trace does not choose what is run here: ringleader replay TRACE -- %s",
                   command);
}

enum err programs_refuse_system(struct err_info *info) {
    return err_say(
        info, ERR_USAGE,
        "a real system runs only in real time: in the dashboard, `run`, `compare` and `survey`");
}

enum err programs_prepare(const struct trace_header *header, struct launcher **out, char *command,
                          struct err_info *info) {
    const char *named = header->programs.command;
    const char *wanted = strcmp(named, strangers) == 0 ? own : named;
    *out = &launcher;
    if (header->elect.system) return programs_refuse_system(info);
    if (wanted[0] == '\0') return programs_refuse_stranger(named, info);
    enum err err = programs_find(wanted, info);
    write_command(wanted, command);
    if (err == ERR_NONE) err = programs_launcher(out, info);
    const struct builtin *program = gallery_find(wanted);
    if (err == ERR_NONE && program != NULL) {
        err = unpack(program, wanted + strlen(program->name), command, info);
    }
    return err;
}

void programs_close(void) {
    launcher_close(&launcher);
}

void programs_watched(bool watched) {
    launcher.watched = watched;
}

void programs_give_up_when(bool (*gives_up)(void)) {
    launcher.gives_up = gives_up;
}

bool programs_timed_out(void) {
    return launcher.timed_out;
}

bool programs_are_unrepeatable(void) {
    return launcher.unrepeatable;
}

void programs_first_seed(uint64_t seed) {
    first_chosen = true;
    first_seed = seed;
}

void programs_end_twins(uint64_t seed) {
    ENSURE(pthread_mutex_lock(&guard) == 0);
    if (first_chosen && seed == first_seed) {
        first_chosen = false;
        compared = true;
    }
    ENSURE(pthread_mutex_unlock(&guard) == 0);
}

bool programs_first_run(uint64_t seed) {
    ENSURE(pthread_mutex_lock(&guard) == 0);
    const bool first = first_chosen ? seed == first_seed : !compared; /* shortened, too */
    compared |= first;
    ENSURE(pthread_mutex_unlock(&guard) == 0);
    return first;
}
