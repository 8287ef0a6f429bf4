#include "run/logs/feeds.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "run.h"

#define TURN_NS INT64_C(20000000)  /* of reading: keys wait so long */
#define REFILL_NS INT64_C(2000000) /* for the writer of a pipe that was full */
enum { READ_BYTES = 1 << 16, FULL_BYTES = 1 << 13 };

/* ---- opening ---------------------------------------------------------------------------- */

static enum err add_feed(struct feeds *self, const char *path, struct err_info *info) {
    struct stat about;
    if (self->count == FEEDS_MAX)
        return err_say(info, ERR_USAGE, "--follow: at most %d logs", FEEDS_MAX);
    if (path[strspn(path, " ")] == '\0' || strlen(path) >= sizeof self->feed[0].path)
        return err_say(info, ERR_USAGE,
                       "--follow: `%.60s`: expected a command or a file, of at most %d bytes", path,
                       PROGRAM_COMMAND_BYTES - 1);
    if (recording_is_trace(path))
        return err_say(info, ERR_USAGE, "--follow is for logs, and %.200s is a trace", path);
    struct feed *feed = &self->feed[self->count++];
    feed->process.out = -1;
    feed->kind = text_equal(path, "-")     ? FEED_PIPE
                 : stat(path, &about) != 0 ? FEED_COMMAND
                 : S_ISREG(about.st_mode)  ? FEED_FILE
                                           : FEED_PIPE;
    text_copy(feed->path, sizeof feed->path, path);
    const bool is_word = strpbrk(path, " \t\n;&|<>()$`'\"\\~") == NULL;
    if (feed->kind == FEED_COMMAND && is_word && !programs_on_path(path))
        return err_say(info, ERR_USAGE, "--follow: there is no file and no command %.200s", path);
    return ERR_NONE;
}

/* Not its rotated parts: they do not grow. */
static int is_growing(const struct dirent *file) {
    const char *dot = strrchr(file->d_name, '.');
    return file->d_name[0] != '.' && dot != NULL && text_equal(dot, ".log");
}

static enum err add_folder(struct feeds *self, const char *folder, struct err_info *info) {
    struct dirent **files = NULL;
    enum err err = ERR_NONE;
    const int count = scandir(folder, &files, is_growing, alphasort);
    if (count < 0) err = err_say(info, ERR_READ, "cannot read %.200s: %s", folder, strerror(errno));
    if (count == 0) err = err_say(info, ERR_USAGE, "--follow: %.200s has no file *.log", folder);
    for (int i = 0; i < count; i++) {
        struct text path = text_local(PROGRAM_COMMAND_BYTES + 1);
        text_add(&path, folder);
        if (path.at[path.length - 1] != '/') text_add_char(&path, '/');
        text_add(&path, files[i]->d_name);
        if (err == ERR_NONE) err = add_feed(self, path.at, info);
        free(files[i]);
    }
    free(files);
    return err;
}

static enum err start_command(struct feed *self, struct err_info *info) {
    struct text line = text_local(4 * PROGRAM_COMMAND_BYTES);
    text_add(&line, "exec </dev/null 2>&1 ");
    text_add(&line, self->kind == FEED_FILE ? "tail -n +1 -F -- " : "/bin/sh -c ");
    text_add_argument(&line, self->path);
    if (line.cut) return err_say(info, ERR_USAGE, "--follow: `%.60s` is too long", self->path);
    self->process.no_terminal = true;
    const enum err err = programs_open(info);
    return err == ERR_NONE ? process_start(&self->process, &programs_launcher, line.at, info) : err;
}

/* Stdin may be the shell's, too, and stays as it is: nothing is read before poll() has seen it. */
static enum err open_pipe(struct feed *self, struct err_info *info) {
    const bool is_stdin = text_equal(self->path, "-");
    self->process.out = is_stdin ? fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)
                                 : open(self->path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    if (is_stdin) text_copy(self->path, sizeof self->path, "stdin");
    if (self->process.out < 0)
        return err_say(info, ERR_READ, "cannot read %.200s: %s", self->path, strerror(errno));
    if (!isatty(self->process.out)) return ERR_NONE;
    return err_say(info, ERR_USAGE, "--follow: %.200s is a terminal, not a log", self->path);
}

enum err feeds_open(struct feeds *self, struct log_reader *reader, char *const *operands, int count,
                    struct err_info *info) {
    enum err err = ERR_NONE;
    for (int i = 0; err == ERR_NONE && i < count; i++) {
        struct stat about;
        const bool folder = stat(operands[i], &about) == 0 && S_ISDIR(about.st_mode);
        err = (folder ? add_folder : add_feed)(self, operands[i], info);
    }
    feeds_name(self);
    for (struct feed *feed = self->feed; err == ERR_NONE && feed < self->feed + self->count;
         feed++) {
        err = (feed->kind == FEED_PIPE ? open_pipe : start_command)(feed, info);
        /* files are called what they are called when they do not grow */
        feed->input =
            log_reader_input(reader, feed->path, feed->kind == FEED_FILE ? NULL : feed->name);
        if (feed->input == NULL && err == ERR_NONE) err = ERR_NO_MEMORY;
    }
    return err;
}

static void hang_up(struct feed *self) {
    if (self->process.out >= 0) close(self->process.out);
    self->process.out = -1;
}

void feeds_close(struct feeds *self) {
    for (int i = 0; i < self->count; i++) {
        hang_up(&self->feed[i]);
        process_close(&self->feed[i].process);
    }
    self->count = 0;
}

/* ---- reading ---------------------------------------------------------------------------- */

static void keep_tail(struct feed *self, const char *bytes, size_t length) {
    const size_t taken = length < FEED_TAIL_BYTES ? length : FEED_TAIL_BYTES;
    const size_t kept =
        self->tail_bytes + taken < FEED_TAIL_BYTES ? self->tail_bytes : FEED_TAIL_BYTES - taken;
    memmove(self->tail, self->tail + self->tail_bytes - kept, kept);
    memcpy(self->tail + kept, bytes + length - taken, taken);
    self->tail_bytes = kept + taken;
}

static enum err read_one(struct feeds *self, struct feed *feed, struct err_info *info) {
    static char bytes[READ_BYTES];
    const ssize_t length = read(feed->process.out, bytes, sizeof bytes);
    if (length == 0 || (length < 0 && errno != EAGAIN && errno != EINTR)) hang_up(feed);
    if (length <= 0) return ERR_NONE;
    self->news = true;
    self->behind |= length >= FULL_BYTES;
    keep_tail(feed, bytes, (size_t)length);
    return log_input_feed(feed->input, bytes, (size_t)length, info);
}

/* What a command has put into the background may write on. */
static enum err look_at_end(struct feeds *self, struct feed *feed, struct err_info *info) {
    if (feed->ended || feed->process.out >= 0) return ERR_NONE;
    process_reap(&feed->process);
    if (feed->process.pid != 0) return ERR_NONE;
    feed->ended = self->news = true;
    return log_input_end(feed->input, info);
}

enum err feeds_read(struct feeds *self, struct err_info *info) {
    const int64_t until_ns = sys_real_ns() + TURN_NS;
    struct pollfd fds[FEEDS_MAX];
    enum err err = ERR_NONE;
    do {
        for (int i = 0; i < self->count; i++)
            fds[i] = (struct pollfd){ self->feed[i].process.out, POLLIN, 0 };
        (void)sys_poll(fds, (unsigned)self->count, self->behind ? REFILL_NS : 0);
        self->behind = false;
        for (int i = 0; err == ERR_NONE && i < self->count; i++) {
            if (fds[i].revents != 0) err = read_one(self, &self->feed[i], info);
            if (err == ERR_NONE) err = look_at_end(self, &self->feed[i], info);
        }
    } while (err == ERR_NONE && self->behind && sys_real_ns() < until_ns);
    return err;
}

/* ---- the end of one ----------------------------------------------------------------------- */

/* What ssh and sudo say when they would have asked. */
static const char *remedy(const char *words) {
    static const char *const remedies[][2] = {
        { "Host key verification failed", "connect once by hand" },
        { "Permission denied (", "log in with a key (ssh-add)" },
        { "password is required", "let sudo run it without a password" },
        { "terminal is required", "let sudo run it without a password" },
    };
    for (size_t i = 0; i < sizeof remedies / sizeof remedies[0]; i++) {
        if (strstr(words, remedies[i][0]) != NULL) return remedies[i][1];
    }
    return NULL;
}

void feed_say_end(const struct feed *self, struct text *out) {
    struct text words = text_local(FEED_TAIL_BYTES + 1);
    const bool failed = self->process.status != 0;
    stderr_last_line(self->tail, self->tail_bytes, &words);
    text_addf(out, "%s: ", self->name);
    if (failed && remedy(words.at) != NULL) {
        text_addf(out, "no prompts here, so %s", remedy(words.at));
    } else if (failed) {
        text_add(out, "ended with ");
        process_describe_exit(&self->process, out);
    } else {
        text_add(out, self->kind == FEED_COMMAND ? "its command has ended" : "its pipe is closed");
    }
    if (words.length > 0) text_addf(out, ": %s", words.at);
}
