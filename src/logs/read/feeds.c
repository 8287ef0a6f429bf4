/* Follows logs that are still being written, for `replay --follow`.
 *
 * A feed is one such log: a file (followed with `tail -F`), a pipe, or the output of a shell
 * command such as `ssh a journalctl -f`.  Each feed is named after the member, the node of the
 * cluster, whose log it probably is.
 *
 * A feed's `process.out` is the descriptor that it is read from, or -1; a pipe has only that and no
 * process.  Its `input` is where the log reader takes its bytes.  `news` tells the caller that
 * bytes have arrived or a feed has ended, and `behind` that more is probably waiting.  The `shell`
 * is the caller's means to find and start commands; its open() must succeed before its launcher is
 * used.  A `struct text` is `cut` if what was added did not fit. */
#include "logs/read/feeds.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/error.h"
#include "base/macros.h"
#include "base/text.h"
#include "io/lines.h"
#include "io/trace_or_logs.h"
#include "logs/read/input.h"
#include "logs/read/reader_state.h"
#include "program/launcher.h"
#include "program/process.h"
#include "threads/sys.h"

#define TURN_NS INT64_C(20000000)  /* the longest that reading may delay a key */
#define REFILL_NS INT64_C(2000000) /* time for the writer of a full pipe to refill it */
enum {
    READ_BYTES = 1 << 16,
    FULL_BYTES = 1 << 13, /* a read of this size suggests that more is waiting */
};

/* ---- guessing member names; a host in the lines themselves takes precedence ------------------ */

enum { COMMAND_WORDS_MAX = 64 };

/* The words of a command up to its first pipe or redirection.  Quotes count as blanks. */
struct command_words {
    char text[PROGRAM_COMMAND_BYTES];
    const char *word[COMMAND_WORDS_MAX];
    int count;
};

/* Splits a command into words at any of the characters in `blanks`. */
static void split(const char *command, const char *blanks, struct command_words *out) {
    char *rest = NULL;
    text_copy(out->text, sizeof out->text, command);
    out->text[strcspn(out->text, "|>")] = '\0';
    out->count = 0;
    for (const char *word = strtok_r(out->text, blanks, &rest);
         word != NULL && out->count < COMMAND_WORDS_MAX; word = strtok_r(NULL, blanks, &rest))
        out->word[out->count++] = word;
}

/* Returns what follows the last `separator` in the word, or all of it if there is none. */
static const char *after_last(const char *word, char separator) {
    const char *at = strrchr(word, separator);
    return at != NULL ? at + 1 : word;
}

/* Is the word in `list`?  Each word there has a blank on both sides, as in " ssh autossh ". */
static bool is_among(const char *word, const char *list) {
    struct text padded = text_local(40);
    text_addf(&padded, " %s ", word);
    return !padded.cut && strstr(list, padded.data) != NULL;
}

/* Returns the index of the first word from `from` on that is in the list, ignoring its folders
 * (/usr/bin/ssh is ssh); or words->count. */
static int find(const struct command_words *words, int from, const char *list) {
    while (from < words->count && !is_among(after_last(words->word[from], '/'), list))
        from++;
    return from;
}

/* Returns the first word after the one with index `at` that is neither an option nor an option's
 * value, or NULL.  `letters` and `names` are the short and long options that take a value. */
static const char *operand(const struct command_words *words, int at, const char *letters,
                           const char *names) {
    while (++at < words->count) {
        const char *word = words->word[at], *letter = strpbrk(word, letters);
        if (word[0] != '-')
            return word;

        /* The value is the next word, unless it is attached to the option, as in -p22. */
        const bool value_follows =
            word[1] == '-' ? is_among(word + 2, names) : letter != NULL && letter[1] == '\0';
        if (value_follows)
            at++;
    }

    return NULL;
}

/* Returns NAME of a command `PROGRAM ... logs [OPTIONS] NAME`, where PROGRAM is in the list
 * `programs`: the pod or container whose log is shown.  Returns NULL for any other command. */
static const char *logs_operand(const struct command_words *words, const char *programs) {
    /* -c, -n and these long options take a value.  If find() fails, it returns words->count,
     * after which operand() finds nothing. */
    return operand(words, find(words, find(words, 0, programs), " logs "), "cn",
                   " container context namespace since since-time tail until ");
}

/* Names the feed after a path or a host: its base name up to the first dot, or all of it if it
 * is an IPv4 address. */
static void set_name(struct feed *self, const char *word) {
    const char *name = after_last(word, '/');
    const bool address = name[strspn(name, "0123456789.")] == '\0';
    struct text text = text_in(self->name, sizeof self->name);
    text_add_n(&text, name, address ? strlen(name) : strcspn(name, "."));
}

/* Names a feed that is a command after the first of these that it has: the pod of `kubectl
 * logs`, the host of `ssh`, the container of `docker logs`, a file. */
static void name_command(struct feed *self) {
    struct command_words words;
    split(self->path, " \t\n;&'\"", &words);
    const char *const ssh_options_with_value = "BbcDEeFIiJLlMmOoPpQRSWw";
    const char *host =
        operand(&words, find(&words, 0, " ssh autossh "), ssh_options_with_value, "");
    const char *word = logs_operand(&words, " kubectl oc ");
    if (word == NULL && host != NULL)
        word = after_last(host, '@');
    if (word == NULL)
        word = logs_operand(&words, " docker podman nerdctl crictl docker-compose ");

    /* Else the last word that names a log, or the last that is neither an option nor a sleep. */
    const char *last = "";
    for (int i = 0; i < words.count; i++) {
        const char *each = words.word[i];
        if (text_equal(each, "sleep") && *last != '\0')
            i++;
        else if (each[0] != '-' && !text_equal(each, "2") && /* 2>&1 */
                 (strstr(each, ".log") != NULL || strstr(last, ".log") == NULL))
            last = each;
    }

    set_name(self, word != NULL ? word : last);
}

/* Guesses each feed's member from its command or path.  Feeds that would all get the same name
 * are told apart by their paths, and one without a name is numbered. */
void feeds_name(struct feeds *self) {
    bool all_same = self->count > 1;
    for (int i = 0; i < self->count; i++) {
        struct feed *feed = &self->feed[i];
        struct text pipe = text_local(16);
        if (feed->kind == FEED_COMMAND)
            name_command(feed);
        else
            /* lines_input_name() returns the path, "stdin" for "-", or a name such as "pipe2"
             * for /dev/fd/63, which it makes from the number and writes to `pipe`. */
            set_name(feed, lines_input_name(feed->path, i + 1, &pipe));

        all_same &= text_equal(feed->name, self->feed[0].name);
    }

    for (int i = 0; i < self->count; i++) {
        struct feed *feed = &self->feed[i];
        if (all_same) { /* a/etcd.log, b/etcd.log: use the first word that differs */
            struct command_words own, other;
            int same = 0;
            split(feed->path, " \t\n;&'\"/", &own);
            const struct feed *another = &self->feed[i == 0 ? 1 : 0];
            split(another->path, " \t\n;&'\"/", &other);
            while (same < own.count && same < other.count &&
                   text_equal(own.word[same], other.word[same]))
                same++;
            if (same < own.count)
                set_name(feed, own.word[same]);
        }

        if (feed->name[0] == '\0')
            text_format(feed->name, sizeof feed->name, "log%d", i + 1);
    }
}

/* ---- opening --------------------------------------------------------------------------------- */

/* Appends a feed without starting it.  `path` is a file, a pipe ("-" is stdin), or a shell
 * command if no such file exists.  Fails with ERR_USAGE if it cannot be followed. */
static enum err add_feed(struct feeds *self, const char *path, struct err_info *info) {
    struct stat about;
    if (self->count == FEEDS_MAX)
        return err_describe(info, ERR_USAGE, "--follow: at most %d logs", FEEDS_MAX);
    if (path[strspn(path, " ")] == '\0' || strlen(path) >= sizeof self->feed[0].path)
        return err_describe(info, ERR_USAGE,
                            "--follow: `%.60s`: expected a command or a file, of at most %d bytes",
                            path, PROGRAM_COMMAND_BYTES - 1);
    if (trace_or_logs_is_trace(path))
        return err_describe(info, ERR_USAGE, "--follow is for logs, and %.200s is a trace", path);

    struct feed *feed = &self->feed[self->count++];
    feed->process.out = -1;
    feed->kind = text_equal(path, "-")     ? FEED_PIPE
                 : stat(path, &about) != 0 ? FEED_COMMAND
                 : S_ISREG(about.st_mode)  ? FEED_FILE
                                           : FEED_PIPE;
    text_copy(feed->path, sizeof feed->path, path);

    /* A single word that is no program either is probably a mistyped file name. */
    const bool is_word = strpbrk(path, " \t\n;&|<>()$`'\"\\~") == NULL;
    if (feed->kind == FEED_COMMAND && is_word && !self->shell->has_command(path))
        return err_describe(info, ERR_USAGE, "--follow: there is no file and no command %.200s",
                            path);
    return ERR_NONE;
}

/* The filter for scandir() that keeps visible files named *.log.  Rotated parts, such as
 * a.log.1, no longer grow. */
static int is_growing(const struct dirent *file) {
    const char *dot = strrchr(file->d_name, '.');
    return file->d_name[0] != '.' && dot != NULL && text_equal(dot, ".log");
}

/* Appends a feed for each file *.log directly in the folder, in alphabetical order.  It is an
 * error if there is none. */
static enum err add_folder(struct feeds *self, const char *folder, struct err_info *info) {
    struct dirent **files = NULL;
    enum err err = ERR_NONE;
    const int count = scandir(folder, &files, is_growing, alphasort);
    if (count < 0)
        err = err_describe(info, ERR_READ, "cannot read %.200s: %s", folder, strerror(errno));
    if (count == 0)
        err = err_describe(info, ERR_USAGE, "--follow: %.200s has no file *.log", folder);

    for (int i = 0; i < count; i++) {
        struct text path = text_local(PROGRAM_COMMAND_BYTES + 1);
        text_add(&path, folder);
        if (path.data[path.length - 1] != '/')
            text_add_char(&path, '/');

        text_add(&path, files[i]->d_name);
        if (err == ERR_NONE)
            err = add_feed(self, path.data, info);
        free(files[i]);
    }

    free(files);
    return err;
}

/* Starts the process that writes a feed: its command, or for a file `tail -F`, which reads it
 * from its first line and survives rotation.  The process has no input, and its stderr counts as
 * log, too. */
static enum err start_command(struct feed *self, const struct feed_shell *shell,
                              struct err_info *info) {
    struct text line = text_local(4 * PROGRAM_COMMAND_BYTES);
    text_add(&line, "exec </dev/null 2>&1 ");
    text_add(&line, self->kind == FEED_FILE ? "tail -n +1 -F -- " : "/bin/sh -c ");
    text_add_argument(&line, self->path);
    if (line.cut)
        return err_describe(info, ERR_USAGE, "--follow: `%.60s` is too long", self->path);

    /* In a session of its own it cannot open /dev/tty, so ssh or sudo cannot prompt on our
     * screen.  process_start() runs the line in a shell, and sets `process.out`. */
    self->process.no_terminal = true;
    const enum err err = shell->open(info);
    return err == ERR_NONE ? process_start(&self->process, shell->launcher, line.data, info) : err;
}

/* Opens a feed that is a named pipe or stdin ("-"), and refuses a terminal.  Stdin may be shared
 * with the shell, so it stays blocking; it is only read after poll(). */
static enum err open_pipe(struct feed *self, struct err_info *info) {
    const bool is_stdin = text_equal(self->path, "-");
    self->process.out = is_stdin ? fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)
                                 : open(self->path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    if (is_stdin)
        text_copy(self->path, sizeof self->path, "stdin");
    if (self->process.out < 0)
        return err_describe(info, ERR_READ, "cannot read %.200s: %s", self->path, strerror(errno));
    if (!isatty(self->process.out))
        return ERR_NONE;

    return err_describe(info, ERR_USAGE, "--follow: %.200s is a terminal, not a log", self->path);
}

/* Makes feeds of the operands, names them, and then starts each and connects it to the reader. */
enum err feeds_open(struct feeds *self, struct log_reader *reader, const struct feed_shell *shell,
                    char *const *operands, int count, struct err_info *info) {
    enum err err = ERR_NONE;
    self->shell = shell;
    for (int i = 0; err == ERR_NONE && i < count; i++) {
        struct stat about;
        const bool folder = stat(operands[i], &about) == 0 && S_ISDIR(about.st_mode);
        err = folder ? add_folder(self, operands[i], info) : add_feed(self, operands[i], info);
    }

    feeds_name(self);
    for (struct feed *feed = self->feed; err == ERR_NONE && feed < self->feed + self->count;
         feed++) {
        err = feed->kind == FEED_PIPE ? open_pipe(feed, info) : start_command(feed, shell, info);

        /* A file gets no name here, so that the reader names it as it does without --follow. */
        feed->input =
            log_input_open(reader, feed->path, feed->kind == FEED_FILE ? NULL : feed->name);
        if (feed->input == NULL && err == ERR_NONE)
            err = ERR_NO_MEMORY;
    }

    return err;
}

void feeds_close(struct feeds *self) {
    for (int i = 0; i < self->count; i++) {
        /* sys_close() ignores -1, and leaves -1.  process_close() kills the process, if any. */
        sys_close(&self->feed[i].process.out);
        process_close(&self->feed[i].process);
    }
    self->count = 0;
}

/* ---- reading --------------------------------------------------------------------------------- */

/* Reads once from a feed that poll() has found ready, and passes the bytes to the log reader.
 * Closes the feed's output at its end or on an error of read(); neither is an error here. */
static enum err read_one(struct feeds *self, struct feed *feed, struct err_info *info) {
    static char bytes[READ_BYTES];
    const ssize_t got = read(feed->process.out, bytes, sizeof bytes);
    if (got == 0 || (got < 0 && errno != EAGAIN && errno != EINTR))
        sys_close(&feed->process.out);
    if (got <= 0)
        return ERR_NONE;

    const size_t length = (size_t)got;
    self->news = true;
    self->behind |= length >= FULL_BYTES;

    /* Keep the most recent bytes, so that feeds_describe_end() can quote the last line. */
    const size_t taken = length < FEED_TAIL_BYTES ? length : FEED_TAIL_BYTES;
    const size_t kept =
        feed->tail_bytes + taken < FEED_TAIL_BYTES ? feed->tail_bytes : FEED_TAIL_BYTES - taken;
    memmove(feed->tail, feed->tail + feed->tail_bytes - kept, kept);
    memcpy(feed->tail + kept, bytes + length - taken, taken);
    feed->tail_bytes = kept + taken;
    return log_input_feed(feed->input, bytes, length, info);
}

/* Reads from every feed that has data, and notes those that have ended.  Repeats that while more
 * seems to be waiting, but for at most TURN_NS. */
enum err feeds_read(struct feeds *self, struct err_info *info) {
    const int64_t until_ns = sys_real_ns() + TURN_NS;
    struct pollfd fds[FEEDS_MAX];
    enum err err = ERR_NONE;

    do {
        for (int i = 0; i < self->count; i++)
            fds[i] = (struct pollfd){ self->feed[i].process.out, POLLIN, 0 };
        /* poll() ignores the -1 of a closed feed.  If a signal interrupts it, nothing is ready,
         * and the next call reads on. */
        (void)sys_poll(fds, (unsigned)self->count, self->behind ? REFILL_NS : 0);
        self->behind = false;

        for (int i = 0; err == ERR_NONE && i < self->count; i++) {
            struct feed *feed = &self->feed[i];
            if (fds[i].revents != 0)
                err = read_one(self, feed, info);

            /* It has only ended once its output is closed too: a background job may write on. */
            if (err != ERR_NONE || feed->ended || feed->process.out >= 0)
                continue;

            /* process_reap() does not wait; it sets `pid` to 0 once the process has exited. */
            process_reap(&feed->process);
            if (feed->process.pid != 0)
                continue;

            feed->ended = true;
            self->news = true;
            err = log_input_end(feed->input, info);
        }
    } while (err == ERR_NONE && self->behind && sys_real_ns() < until_ns);
    return err;
}

/* Describes why a feed has ended, with the last line that it wrote. */
void feeds_describe_end(const struct feed *self, struct text *out) {
    /* What ssh and sudo print when they cannot prompt, and what to do about it. */
    static const char *const remedies[][2] = {
        { "Host key verification failed", "connect once by hand" },
        { "Permission denied (", "log in with a key (ssh-add)" },
        { "password is required", "let sudo run it without a password" },
        { "terminal is required", "let sudo run it without a password" },
    };
    struct text words = text_local(FEED_TAIL_BYTES + 1);
    /* `status` is how the process ended; it stays 0 for a pipe.  `words` becomes the last line
     * that is not blank. */
    const bool failed = self->process.status != 0;
    process_log_last_line(self->tail, self->tail_bytes, &words);
    text_addf(out, "%s: ", self->name);

    size_t i = 0;
    while (i < COUNT_OF(remedies) && strstr(words.data, remedies[i][0]) == NULL)
        i++;
    if (failed && i < COUNT_OF(remedies)) {
        text_addf(out, "it cannot prompt you here, so %s", remedies[i][1]);
    } else if (failed) {
        text_add(out, "ended with ");
        process_describe_exit(&self->process, out);
    } else {
        text_add(out, self->kind == FEED_COMMAND ? "its command has ended" : "its pipe is closed");
    }

    if (words.length > 0)
        text_addf(out, ": %s", words.data);
}
