/* What is kept between sessions: the user's defaults, and which lessons are done. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/node.h"
#include "base/reader.h"
#include "base/require.h"
#include "base/text.h"
#include "io/builtin.h"
#include "run/options.h"
#include "trace/header.h"
#include "tui/model/dashboard.h"
#include "tui/pages/pages.h"
#include "tui/themes.h"

enum { FILE_BYTES_MAX = 1 << 16 };

struct small_file {
    char path[PATH_MAX]; /* "": there is none */
    char bytes[FILE_BYTES_MAX];
    const char *end;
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
    self->end = self->bytes;
    if (stat(self->path, &status) != 0)
        return errno == ENOENT || errno == ENOTDIR ? NULL : strerror(errno);
    if (!S_ISREG(status.st_mode)) return "it is not a file";
    if (status.st_size > FILE_BYTES_MAX) return "it is too large";
    const int fd = open(self->path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    const ssize_t count = fd >= 0 ? read(fd, self->bytes, sizeof self->bytes) : -1;
    const char *wrong = count < 0 ? strerror(errno) : NULL;
    if (fd >= 0) close(fd);
    if (count > 0) self->end += count;
    return wrong;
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

void config_read(struct options *line, char wrong[ANSWER_BYTES]) {
    static struct small_file file;
    struct text message = text_in(wrong, ANSWER_BYTES);
    struct choices choices = { .theme = THEME_DARK };
    find_file(&file, "XDG_CONFIG_HOME", "/.config", "config");
    const char *unreadable = read_file(&file), *at = file.bytes;
    if (unreadable != NULL) text_addf(&message, "cannot read %s: %s", file.path, unreadable);
    for (size_t number = 1, length; at < file.end; number++) {
        struct statement_error error;
        const char *text = text_next_line(&at, file.end, &length);
        if (!config_parse(text, length, &choices, &error) && message.length == 0)
            text_addf(&message, "%s:%zu:%u: %s", file.path, number, error.column, error.message);
    }
    if (!options_has(line, "theme") && choices.theme != THEME_DARK) /* else a browser's applies */
        options_set(line, (struct option_value){ "theme", .word_index = choices.theme });
    if (!options_has(line, "speed"))
        options_set(line,
                    (struct option_value){ "speed", .speed_permille = choices.speed_permille });
}

/* ---- progress ---- */

static struct small_file progress;
static bool done[MENU_ROWS_MAX]; /* by index in builtins */

/* Reads the file, and marks the scenarios in it as done.  Adds all other lines to *others, unless
 * that is NULL.  Returns as read_file(). */
static const char *read_progress(struct text *others) {
    const char *wrong = read_file(&progress);
    for (const char *at = progress.bytes; at < progress.end;) {
        struct text name = text_local(NAME_BYTES);
        size_t length;
        const char *line = text_next_line(&at, progress.end, &length);
        text_add_n(&name, line, length);
        const struct builtin *scenario = builtin_find(name.at);
        if (scenario != NULL) done[scenario - builtins] = true;
        if (scenario != NULL || others == NULL) continue;
        text_add_n(others, line, length);
        text_add(others, "\n");
    }
    return wrong;
}

void progress_read(const struct options *options) {
    const char *given = options_text(options, "progress");
    REQUIRE(builtin_count <= MENU_ROWS_MAX);
    if (given != NULL) text_copy(progress.path, sizeof progress.path, given);
    else if (!options_has(options, "keys"))
        find_file(&progress, "XDG_STATE_HOME", "/.local/state", "done");
    read_progress(NULL);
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
    if (progress.end > progress.bytes && progress.end[-1] != '\n') text_add(&line, "\n");
    text_addf(&line, "%s\n", scenario->name);
    write_progress(progress.path, O_APPEND, &line);
}

void progress_forget(struct dashboard *d) {
    static char bytes[FILE_BYTES_MAX + 2];
    struct text kept = text_in(bytes, sizeof bytes);
    const char *wrong = read_progress(&kept);
    memset(done, 0, sizeof done);
    if (progress.bytes + kept.length <
        progress.end) { /* in one step, so that a failure loses no line */
        char fresh[PATH_MAX + 24];
        (void)snprintf(fresh, sizeof fresh, "%s.%lld", progress.path, (long long)time(NULL));
        wrong = write_progress(fresh, O_EXCL, &kept);
        if (wrong == NULL && rename(fresh, progress.path) != 0) wrong = strerror(errno);
        if (wrong != NULL) unlink(fresh);
    }
    if (wrong == NULL) answer_with(d, "forgotten: no lesson is done");
    else answer_refuse(d, "cannot write %s: %s", progress.path, wrong);
}
