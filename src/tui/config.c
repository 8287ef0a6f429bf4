/* What is kept between sessions: the user's defaults, and which lessons are done. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "tui/pages/pages.h"

enum { FILE_BYTES_MAX = 1 << 16 };

struct small_file {
    char path[PATH_MAX]; /* "": there is none */
    size_t length;
    char bytes[FILE_BYTES_MAX];
};

/* Sets the path to `name` in the XDG folder of `variable`, which by default is `usual` at home. */
static void find_file(struct small_file *self, const char *variable, const char *usual,
                      const char *name) {
    const char *folder = getenv(variable);
    struct text path = text_in(self->path, sizeof self->path);
    if (folder != NULL && *folder == '/') usual = ""; /* XDG: ignore a relative path */
    else folder = getenv("HOME");
    if (folder == NULL || *folder != '/') return;
    text_add(&path, folder);
    text_addf(&path, "%s/ringleader/%s", usual, name);
    if (path.cut) self->path[0] = '\0';
}

/* Returns NULL, or why it cannot be read.  A missing file is empty; a pipe must not block us. */
static const char *read_file(struct small_file *self) {
    struct stat status;
    self->length = 0;
    if (stat(self->path, &status) != 0)
        return errno == ENOENT || errno == ENOTDIR ? NULL : strerror(errno);
    if (!S_ISREG(status.st_mode)) return "it is not a file";
    if (status.st_size > FILE_BYTES_MAX) return "it is too large";
    const int fd = open(self->path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    const ssize_t count = fd >= 0 ? read(fd, self->bytes, sizeof self->bytes) : -1;
    const char *wrong = count < 0 ? strerror(errno) : NULL;
    if (fd >= 0) close(fd);
    if (count > 0) self->length = (size_t)count;
    return wrong;
}

/* The line that begins at *at, without its line break; moves *at to the next. */
static const char *next_line(const struct small_file *self, size_t *at, size_t *length) {
    const char *line = self->bytes + *at;
    const char *newline = memchr(line, '\n', self->length - *at);
    *length = newline != NULL ? (size_t)(newline - line) : self->length - *at;
    *at += *length + (newline != NULL);
    if (*length > 0 && line[*length - 1] == '\r') --*length;
    return line;
}

/* ---- the config file ---- */

/* "0.5", "2x" or "auto". */
static void read_speed(struct reader *in, uint32_t *permille) {
    const struct reader before = *in;
    const char *word = "";
    uint32_t ppm = 0;
    *permille = 0;
    if (reader_word(in, "auto")) return;
    size_t length = reader_any(in, &word);
    if (length > 0 && word[length - 1] == 'x') length--;
    /* Parsed as a percentage, a factor of 1 is 10,000 ppm. */
    if (memchr(word, '%', length) == NULL && text_parse_percent(word, length, &ppm))
        *permille = ppm / 10;
    if (*permille >= SPEED_MIN_PERMILLE && *permille <= SPEED_MAX_PERMILLE) return;
    *in = before;
    reader_fail_with(in, "expected a speed from 0.01 to 10, or auto");
}

bool config_parse(const char *line, size_t length, struct choices *out,
                  struct statement_error *error) {
    struct choices choices = *out;
    struct reader in;
    reader_init(&in, line, length, NODES_MAX);
    if (reader_word(&in, "theme")) {
        const int theme = reader_choice(&in, theme_names, THEME_COUNT);
        if (theme < 0) reader_fail(&in);
        else choices.theme = (enum theme)theme;
    } else if (reader_word(&in, "speed")) {
        read_speed(&in, &choices.speed_permille);
    } else if (reader_more(&in)) {
        reader_fail(&in);
    }
    if (in.failed || !reader_end(&in)) {
        *error = in.error;
        return false;
    }
    *out = choices;
    return true;
}

void config_read(struct choices *out, char wrong[ANSWER_BYTES]) {
    static struct small_file file;
    struct text message = text_in(wrong, ANSWER_BYTES);
    *out = (struct choices){ .theme = THEME_DARK };
    find_file(&file, "XDG_CONFIG_HOME", "/.config", "config");
    const char *unreadable = read_file(&file);
    if (unreadable != NULL) text_addf(&message, "cannot read %s: %s", file.path, unreadable);
    for (size_t at = 0, number = 1, length; at < file.length; number++) {
        struct statement_error error;
        const char *line = next_line(&file, &at, &length);
        if (!config_parse(line, length, out, &error) && message.length == 0)
            text_addf(&message, "%s:%zu:%u: %s", file.path, number, error.column, error.message);
    }
}

/* ---- progress ---- */

static struct small_file progress;
static bool done[MENU_ROWS_MAX]; /* by index in builtins */

static const struct builtin *named_by(const char *line, size_t length) {
    struct text name = text_local(NAME_BYTES);
    text_add_n(&name, line, length);
    return builtin_find(name.at);
}

void progress_read(const struct options *options) {
    const char *given = options_text(options, "progress");
    REQUIRE(builtin_count <= MENU_ROWS_MAX);
    if (given != NULL) text_copy(progress.path, sizeof progress.path, given);
    else if (!options_has(options, "keys"))
        find_file(&progress, "XDG_STATE_HOME", "/.local/state", "done");
    read_file(&progress);
    for (size_t at = 0, length; at < progress.length;) {
        const char *line = next_line(&progress, &at, &length);
        const struct builtin *scenario = named_by(line, length);
        if (scenario != NULL) done[scenario - builtins] = true;
    }
}

bool progress_has(const struct builtin *scenario) {
    return done[scenario - builtins];
}

/* how: O_APPEND or O_EXCL.  Creates the folders on the way, private as XDG asks.  Returns NULL, or
 * why it failed. */
static const char *write_progress(char *path, int how, const struct text *text) {
    for (char *slash = strchr(path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        (void)mkdir(path, 0700);
        *slash = '/';
    }
    const int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | how, 0666);
    if (fd < 0) return strerror(errno);
    errno = ENOSPC; /* what a short write means */
    const bool whole = write(fd, text->at, text->length) == (ssize_t)text->length;
    return close(fd) == 0 && whole ? NULL : strerror(errno);
}

/* Appends, because another dashboard may be writing the file as well. */
void progress_add(const struct builtin *scenario) {
    if (progress_has(scenario)) return;
    done[scenario - builtins] = true;
    if (progress.path[0] == '\0' || read_file(&progress) != NULL) return;
    struct text line = text_local(NAME_BYTES + 2);
    const bool open_line = progress.length > 0 && progress.bytes[progress.length - 1] != '\n';
    text_add(&line, open_line ? "\n" : "");
    text_addf(&line, "%s\n", scenario->name);
    write_progress(progress.path, O_APPEND, &line);
}

void progress_forget(struct dashboard *d) {
    static char bytes[FILE_BYTES_MAX + 2];
    struct text kept = text_in(bytes, sizeof bytes);
    const char *wrong = read_file(&progress);
    memset(done, 0, sizeof done);
    for (size_t at = 0, length; at < progress.length;) {
        const char *line = next_line(&progress, &at, &length);
        if (named_by(line, length) != NULL) continue;
        text_add_n(&kept, line, length);
        text_add(&kept, "\n");
    }
    if (kept.length < progress.length) { /* in one step, so that a failure loses no line */
        char fresh[PATH_MAX + 24];
        (void)snprintf(fresh, sizeof fresh, "%s.%lld", progress.path, (long long)time(NULL));
        wrong = write_progress(fresh, O_EXCL, &kept);
        if (wrong == NULL && rename(fresh, progress.path) != 0) wrong = strerror(errno);
        if (wrong != NULL) unlink(fresh);
    }
    if (wrong == NULL) answer_with(d, "forgotten: no lesson is done");
    else answer_refuse(d, "cannot write %s: %s", progress.path, wrong);
}
