#include "tui/remember.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tui/next.h"
#include "tui/terminal/display.h"
#include "tui/pages/pages.h"

enum { FILE_BYTES_MAX = 1 << 16 };

struct file {
    char path[PATH_MAX];
    char shown[ANSWER_BYTES]; /* the path for people */
    bool exists;
    size_t length;
    char bytes[FILE_BYTES_MAX];
};

/* ---- where it is ------------------------------------------------------------------------ */

/* `name` in the folder that `variable` names, else in `usual` at home.  False: nowhere. */
static bool find_in(struct file *self, const char *variable, const char *usual, const char *name) {
    const char *folder = getenv(variable), *home = getenv("HOME");
    struct text path = text_in(self->path, sizeof self->path);
    struct text shown = text_in(self->shown, sizeof self->shown);
    const bool given = folder != NULL && *folder == '/'; /* others are to be ignored */
    if (!given && (home == NULL || *home != '/')) return false;
    text_add(&path, given ? folder : home);
    text_addf(&path, "%s/ringleader/%s", given ? "" : usual, name);
    const size_t length = home != NULL ? strlen(home) : 0;
    const bool below = length > 1 && strncmp(path.at, home, length) == 0 && path.at[length] == '/';
    if (display_is_page()) text_add(&shown, "this browser");
    else text_addf(&shown, "%s%s", below ? "~" : "", path.at + (below ? length : 0));
    return !path.cut;
}

static bool find_file(struct file *self) {
    return find_in(self, "XDG_CONFIG_HOME", "/.config", "config");
}

/* ---- reading ---------------------------------------------------------------------------- */

static const char *read_open(struct file *self, int fd) {
    struct stat status;
    if (fstat(fd, &status) != 0) return strerror(errno);
    if (!S_ISREG(status.st_mode)) return "it is no file";
    for (;;) {
        const size_t room = sizeof self->bytes - self->length;
        const ssize_t count = read(fd, self->bytes + self->length, room);
        if (room == 0) return "it is too large";
        if (count == 0) return NULL;
        if (count < 0 && errno != EINTR) return strerror(errno);
        if (count > 0) self->length += (size_t)count;
    }
}

/* NULL, or why it cannot be read.  One that is not there is empty. */
static const char *read_file(struct file *self) {
    self->length = 0;
    const int fd = open(self->path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    self->exists = fd >= 0;
    if (fd < 0) return errno == ENOENT || errno == ENOTDIR ? NULL : strerror(errno);
    const char *wrong = read_open(self, fd);
    close(fd);
    return wrong;
}

/* The line that begins at *at, without its end; *at goes behind it. */
static const char *next_line(const struct file *self, size_t *at, size_t *length) {
    const char *line = self->bytes + *at;
    const char *newline = memchr(line, '\n', self->length - *at);
    *length = newline != NULL ? (size_t)(newline - line) : self->length - *at;
    *at += *length + (newline != NULL);
    if (*length > 0 && line[*length - 1] == '\r') --*length;
    return line;
}

static void apply_choice(struct choices *out, const struct choice *choice) {
    if (choice->kind == CHOICE_THEME) out->theme = choice->theme;
    if (choice->kind == CHOICE_SPEED) out->speed_permille = choice->speed_permille;
}

void remembered(struct choices *out, char wrong[ANSWER_BYTES]) {
    static struct file file;
    struct text said = text_in(wrong, ANSWER_BYTES);
    *out = (struct choices){ .theme = THEME_DARK };
    if (!find_file(&file)) return;
    const char *unread = read_file(&file);
    if (unread != NULL) {
        text_addf(&said, "%s is not read: %s", file.shown, unread);
        return;
    }
    size_t length;
    for (size_t at = 0, number = 1; at < file.length; number++) {
        struct choice choice;
        struct statement_error error;
        const char *line = next_line(&file, &at, &length);
        if (choice_parse(line, length, &choice, &error)) apply_choice(out, &choice);
        else if (said.length == 0)
            text_addf(&said, "%s:%zu:%u: %s", file.shown, number, error.column, error.message);
    }
}

/* ---- writing ---------------------------------------------------------------------------- */

/* What is chosen takes the place of what was; the rest stays.  choices NULL: nothing is. */
static void renew(const struct file *old, const struct choices *choices, struct text *out) {
    bool written[CHOICE_COUNT] = { false };
    size_t length;
    for (size_t at = 0; at < old->length;) {
        struct choice choice;
        struct statement_error error;
        const char *line = next_line(old, &at, &length);
        (void)choice_parse(line, length, &choice, &error);
        if (choice.kind == CHOICE_COUNT) {
            text_add_n(out, line, length);
            text_add(out, "\n");
        } else if (!written[choice.kind]) {
            written[choice.kind] = true;
            if (choices != NULL) choices_print(choices, choice.kind, out);
        }
    }
    for (int i = 0; i < CHOICE_COUNT && choices != NULL; i++) {
        if (!written[i]) choices_print(choices, (enum choice_kind)i, out);
    }
}

/* The folders on the way to it, for nobody else, as XDG wants them. */
static bool make_folders(char *path) {
    for (char *slash = strchr(path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        const bool there = mkdir(path, 0700) == 0 || errno == EEXIST;
        *slash = '/';
        if (!there) return false;
    }
    return true;
}

static bool write_whole(const char *path, const struct text *bytes) {
    const int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);
    if (fd < 0) return false;
    const ssize_t written = write(fd, bytes->at, bytes->length);
    if (written >= 0 && (size_t)written < bytes->length) errno = ENOSPC;
    const int error = errno;
    if (close(fd) != 0) return false;
    errno = error;
    return written == (ssize_t)bytes->length;
}

/* All of it or nothing.  False: errno says why not. */
static bool replace(struct file *file, const struct text *bytes) {
    static char target[PATH_MAX], beside[PATH_MAX];
    if (bytes->length == 0 && !file->exists) return true;
    if (!make_folders(file->path)) return false;
    /* it may be a link into somebody's collection of such files */
    if (realpath(file->path, target) == NULL) text_copy(target, sizeof target, file->path);
    struct text name = text_in(beside, sizeof beside);
    text_add(&name, target);
    text_addf(&name, ".%d", (int)getpid());
    (void)unlink(beside); /* of a program that was killed */
    if (write_whole(beside, bytes) && rename(beside, target) == 0) return true;
    const int error = errno;
    (void)unlink(beside);
    errno = error;
    return false;
}

/* "theme light, speed 0.5" */
static void say_choices(const struct choices *choices, struct text *out) {
    char lines[FILE_BYTES_MAX / 8];
    struct text text = text_in(lines, sizeof lines);
    for (int i = 0; i < CHOICE_COUNT; i++) choices_print(choices, (enum choice_kind)i, &text);
    for (const char *line = lines; *line != '\0'; line = strchr(line, '\n') + 1) {
        if (line > lines) text_add(out, ", ");
        size_t length = strcspn(line, "#\n");
        if (line[length] == '#') length--;
        text_add_n(out, line, length);
    }
}

static bool may_remember(const struct dashboard *d) {
    return d->next == NULL || options_text(d->next->given, "keys") == NULL;
}

bool remember(struct dashboard *d, bool nothing, char why[ANSWER_BYTES]) {
    static struct file file;
    static char bytes[2 * FILE_BYTES_MAX];
    struct text reason = text_in(why, ANSWER_BYTES), renewed = text_in(bytes, sizeof bytes);
    const struct choices choices = {
        .theme = d->theme,
        .speed_permille = d->live ? d->speed_permille : d->past_speed_permille,
    };
    if (!may_remember(d)) {
        text_add(&reason, "what --keys plays remembers nothing");
        return false;
    }
    if (!find_file(&file)) {
        text_add(&reason, "HOME is not set: there is no place for it");
        return false;
    }
    const char *unread = read_file(&file);
    if (unread == NULL) {
        renew(&file, nothing ? NULL : &choices, &renewed);
        if (!replace(&file, &renewed)) unread = strerror(errno);
    }
    if (unread != NULL) {
        text_addf(&reason, "cannot write %s: %s", file.shown, unread);
        return false;
    }
    struct text chosen = text_local(ANSWER_BYTES);
    say_choices(&choices, &chosen);
    if (nothing) answer_with(d, "forgotten: the next dashboard begins as it comes");
    else if (chosen.length == 0) answer_with(d, "everything is at its default; nothing to save");
    else answer_with(d, "remembered in %s: %s", file.shown, chosen.at);
    return true;
}

/* ---- what is done ------------------------------------------------------------------------ */

static struct file progress; /* without a path: there is none */
static bool done[MENU_ROWS_MAX];

static const struct builtin *named_by(const char *line, size_t length) {
    struct text name = text_local(NAME_BYTES);
    text_add_n(&name, line, length);
    return builtin_find(name.at);
}

void remembered_done(const struct options *options) {
    const char *given = options_text(options, "progress");
    REQUIRE(builtin_count <= MENU_ROWS_MAX);
    if (given != NULL) {
        text_copy(progress.path, sizeof progress.path, given);
        text_copy(progress.shown, sizeof progress.shown, given);
    } else if (options_has(options, "keys") ||
               !find_in(&progress, "XDG_STATE_HOME", "/.local/state", "done")) {
        progress.path[0] = '\0';
    }
    if (progress.path[0] == '\0' || read_file(&progress) != NULL) return;
    for (size_t at = 0, length; at < progress.length;) {
        const char *line = next_line(&progress, &at, &length);
        const struct builtin *scenario = named_by(line, length);
        if (scenario != NULL) done[scenario - builtins] = true;
    }
}

bool is_done(const struct builtin *scenario) {
    return done[scenario - builtins];
}

/* One more name in the file as it is now, for another dashboard may have written it; NULL: no name
 * stays.  Returns NULL, or why it cannot be written. */
static const char *write_done(const struct builtin *added) {
    static char bytes[2 * FILE_BYTES_MAX];
    struct text out = text_in(bytes, sizeof bytes);
    if (progress.path[0] == '\0') return NULL;
    const char *unread = read_file(&progress);
    if (unread != NULL) return unread;
    for (size_t at = 0, length; at < progress.length;) {
        const char *line = next_line(&progress, &at, &length);
        const struct builtin *scenario = named_by(line, length);
        if (scenario != NULL && (added == NULL || scenario == added)) continue;
        text_add_n(&out, line, length);
        text_add(&out, "\n");
    }
    if (added != NULL) {
        text_add(&out, added->name);
        text_add(&out, "\n");
    }
    return replace(&progress, &out) ? NULL : strerror(errno);
}

void remember_done(const struct builtin *scenario) {
    if (!is_done(scenario)) (void)write_done(scenario);
    done[scenario - builtins] = true;
}

void forget_done(struct dashboard *d) {
    const char *unwritten = write_done(NULL);
    memset(done, 0, sizeof done);
    if (unwritten == NULL) answer_with(d, "forgotten: no lesson is done");
    else answer_refuse(d, "cannot write %s: %s", progress.shown, unwritten);
}
