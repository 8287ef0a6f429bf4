/* The progress line.  All active waits are in one table.  The line shows the newest long wait,
 * since the older ones depend on it. */
#include "runtime/threads/waiting.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/compact.h"
#include "runtime/threads/sys.h"

#define REFRESH_NS (100 * NS_PER_MS)
#define NOTICE_US (10 * US_PER_S)    /* shorter waits are not shown */
#define REDRAW_US (200 * US_PER_MS)  /* update interval on a terminal */
#define LOG_EVERY_US (60 * US_PER_S) /* update interval in a log */
#define ERASE_RIGHT "\033[K"
#define ERASE_BELOW "\033[J" /* and to the right */
#define CURSOR_UP "\033[A"

enum { WAITS_MAX = 16 }; /* further waits are not tracked */
enum { LINE_BYTES = 2 * WAITING_BYTES + 100, DEFAULT_COLUMNS = 80, DEFAULT_ROWS = 24 };

struct wait_entry {
    uint64_t number; /* sequence number; 0: the slot is free */
    int64_t since_us, limit_us;
    char description[WAITING_BYTES];
};

static atomic_bool is_drawn;   /* progress is on the terminal, from the cursor's line down */
static atomic_bool must_yield; /* other output has begun since the line was last due */

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* guards all that follows */
static struct wait_entry entries[WAITS_MAX];
static uint64_t wait_count;
static char headline[WAITING_BYTES], task_lines[WAITING_TASKS_BYTES];
static bool is_on, is_terminal, has_thread, has_warned;
static pthread_t thread;
static int wake[2]; /* the thread's pipe */
static int64_t notice_us = NOTICE_US;
static int64_t every_us, due_us; /* interval and time of the next update */
static void (*redirect)(const char *description, bool is_urgent); /* replaces the thread, or NULL */

static int64_t real_us(void) {
    return sys_real_ns() / 1000;
}

/* ---- the line ---- */

/* Writes to stderr without stdio, whose lock a waiter may hold. */
static void put(const char *string) {
    (void)!write(STDERR_FILENO, string, strlen(string));
}

static void erase_line(void) {
    if (is_drawn)
        put("\r" ERASE_BELOW);
    is_drawn = false;
}

void waiting_describe(const char *description, int64_t waited_us, int64_t limit_us,
                      struct text *out) {
    text_appendf(out, "still waiting after %s", short_whole_seconds(waited_us).data);
    if (limit_us != TIME_NEVER)
        text_appendf(out, " (at most %s)", short_whole_seconds(limit_us).data);
    text_appendf(out, " for %s", description);
}

struct terminal_extent {
    int rows, columns;
};

static struct terminal_extent terminal_size(void) {
#ifdef TIOCGWINSZ
    struct winsize size;
    if (ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 && size.ws_row > 0)
        return (struct terminal_extent){ size.ws_row, size.ws_col };
#endif
    return (struct terminal_extent){ DEFAULT_ROWS, DEFAULT_COLUMNS };
}

/* Appends a row of at most `columns` columns, which ends with "..." if it had to be cut. */
static void append_row(const char *row, int columns, struct text *out) {
    const bool is_cut = text_columns(row) > columns && columns >= 3;
    text_append_n(out, row, text_fitting_length(row, is_cut ? columns - 3 : columns));
    text_append(out, is_cut ? "..." : "");
}

/* Appends a line truncated to the width, and returns the number of extra rows.  So as not to lose
 * an error at its end, an overlong line may continue on a second row after a "; ". */
static int append_fitted(const char *line, int columns, bool may_continue, struct text *out) {
    const char *end = line + text_fitting_length(line, columns - 1);
    const char *rest = may_continue && *end != '\0' ? strstr(line, "; ") : NULL;
    for (const char *next; rest != NULL && (next = strstr(rest + 1, "; ")) != NULL && next <= end;)
        rest = next;

    append_row(rest != NULL ? text_temp("%.*s", (int)(rest - line), line) : line, columns - 1, out);
    if (rest == NULL)
        return 0;

    text_append(out, ERASE_RIGHT "\r\n");
    append_row(text_temp("   %s", rest + 1), columns - 1, out);
    return 1;
}

/* Appends a row for each task, and returns the number of rows.  They take at most half of the
 * screen, so that the results above stay visible. */
static int append_task_rows(struct terminal_extent size, struct text *out) {
    int rows = 0, hidden = 0;
    for (const char *at = task_lines, *end = at + strlen(at); at < end;) {
        size_t bytes;
        const char *task = text_next_line(&at, end, &bytes);
        if (rows + 2 >= size.rows / 2 && (hidden > 0 || at < end)) {
            hidden++;
            if (at < end)
                continue;
        }

        const char *row =
            hidden > 0 ? text_temp("  and %d more", hidden) : text_temp("  %.*s", (int)bytes, task);
        text_append(out, ERASE_RIGHT "\r\n");
        rows += 1 + append_fitted(row, size.columns, rows + 3 < size.rows / 2, out);
    }

    return rows;
}

/* Draws the progress.  Lines are truncated so that none wraps, and the cursor returns to the first,
 * so that all can be erased even after a resize. */
static void draw(const char *message) {
    const struct terminal_extent size = terminal_size();
    struct text screen = text_local(LINE_BYTES + 2 * WAITING_TASKS_BYTES);
    text_append(&screen, "\r");
    int rows = append_fitted(message, size.columns, true, &screen);

    rows += append_task_rows(size, &screen);
    text_append(&screen, ERASE_BELOW);
    for (int i = 0; i < rows; i++)
        text_append(&screen, "\r" CURSOR_UP);

    is_drawn = true;
    put(screen.data);
}

/* Appends the first task to a line of a log, without the blanks that align it. */
static void append_first_task(struct text *out) {
    text_append(out, task_lines[0] != '\0' ? "; " : "");
    for (const char *at = task_lines; *at != '\0' && *at != '\n'; at++) {
        if (at[0] != ' ' || at[1] != ' ')
            text_append_char(out, *at);
    }
}

static void put_message(const char *prefix, const char *message) {
    struct text line = text_local(LINE_BYTES + 40);
    text_appendf(&line, "ringleader: %s%s", prefix, message);
    text_append(&line, "\n");
    put(line.data);
}

/* Returns the newest wait that began by before_us, or NULL. */
static const struct wait_entry *newest_wait(int64_t before_us) {
    const struct wait_entry *found = NULL;
    for (const struct wait_entry *entry = entries; entry < entries + WAITS_MAX; entry++) {
        if (entry->since_us <= before_us && entry->number > (found != NULL ? found->number : 0))
            found = entry;
    }

    return found;
}

static void refresh(void) {
    const int64_t now_us = real_us();
    if (!is_on || redirect != NULL || now_us < due_us)
        return;

    struct text line = text_local(LINE_BYTES);
    const struct wait_entry *wait = newest_wait(now_us - notice_us);
    text_append(&line, headline);
    if (!is_terminal)
        append_first_task(&line);
    if (wait != NULL) {
        text_append(&line, line.length > 0 ? "; " : "");
        waiting_describe(wait->description, now_us - wait->since_us, wait->limit_us, &line);
    }
    if (line.length == 0)
        return;

    due_us = time_plus(now_us, every_us);
    if (!is_terminal)
        put_message("", line.data);
    else if (!atomic_exchange(&must_yield, false))
        draw(line.data);
}

void waiting_set_headline(const char *message, int64_t left_us, const char *tasks) {
    pthread_mutex_lock(&lock);
    struct text text = text_init(headline, sizeof headline);
    text_appendf(&text, "%s", message);
    if (left_us != TIME_NEVER && left_us >= US_PER_S)
        text_appendf(&text, ", about %s left", compact_duration(left_us).data);
    text_copy(task_lines, sizeof task_lines, tasks);

    refresh();
    pthread_mutex_unlock(&lock);
}

void waiting_clear_headline(void) {
    pthread_mutex_lock(&lock);
    headline[0] = task_lines[0] = '\0';
    erase_line();
    pthread_mutex_unlock(&lock);
}

void waiting_erase(void) {
    must_yield = true;
    if (!is_drawn)
        return;

    pthread_mutex_lock(&lock);
    erase_line();
    pthread_mutex_unlock(&lock);
}

void waiting_warn(const char *description) {
    pthread_mutex_lock(&lock);
    if (is_on && redirect == NULL && !has_warned) {
        erase_line();
        put_message("still waiting for ", description);
        has_warned = true;
    }
    pthread_mutex_unlock(&lock);
}

/* ---- the thread ---- */

/* The body of the thread, which ends when the other end of its pipe is closed. */
static void *run_refresh_thread(void *unused) {
    struct pollfd closed = { .fd = wake[0], .events = POLLIN };
    while (closed.revents == 0) {
        (void)sys_poll(&closed, 1, REFRESH_NS);
        pthread_mutex_lock(&lock);
        refresh();
        pthread_mutex_unlock(&lock);
    }

    return unused;
}

/* Starts the thread unless it runs.  The command works without it, so a failure is no error. */
static void ensure_thread(void) {
    if (has_thread || !sys_pipe(wake))
        return;

    has_thread = sys_start_thread(&thread, run_refresh_thread, NULL);
    if (!has_thread) {
        sys_close(&wake[0]);
        sys_close(&wake[1]);
    }
}

void waiting_stop_thread(void) {
    pthread_mutex_lock(&lock);
    const bool had_thread = has_thread;
    has_thread = false;
    pthread_mutex_unlock(&lock);
    if (!had_thread)
        return;

    sys_close(&wake[1]);
    ENSURE(pthread_join(thread, NULL) == 0);
    sys_close(&wake[0]);
}

/* ---- waits ---- */

void waiting_enable(struct waiting_style style) {
    pthread_mutex_lock(&lock);
    is_terminal = style.is_terminal;
    notice_us = style.delay_us > 0 ? style.delay_us : NOTICE_US;
    every_us = style.delay_us > 0 ? style.delay_us : LOG_EVERY_US;
    if (is_terminal)
        every_us = REDRAW_US;

    is_on = every_us != TIME_NEVER;
    due_us = time_plus(real_us(), every_us);
    pthread_mutex_unlock(&lock);
}

void waiting_disable(void) {
    pthread_mutex_lock(&lock);
    is_on = false;
    erase_line();
    pthread_mutex_unlock(&lock);
    waiting_stop_thread();
}

void waiting_redirect(void (*callback)(const char *description, bool is_urgent)) {
    redirect = callback;
    is_on = true;
    is_drawn = false;
}

int64_t waiting_display_delay_us(void) {
    return notice_us;
}

struct wait_handle waiting_begin(const char *description, int64_t limit_us) {
    struct wait_handle self = {};
    pthread_mutex_lock(&lock);

    for (int i = 0; is_on && i < WAITS_MAX && self.slot == 0; i++) {
        if (entries[i].number != 0)
            continue;

        entries[i] = (struct wait_entry){ .number = ++wait_count,
                                          .since_us = real_us(),
                                          .limit_us = limit_us };
        text_copy(entries[i].description, sizeof entries[i].description, description);
        self.slot = i + 1;
        if (redirect != NULL)
            redirect(description, false);
        else
            ensure_thread();
    }

    pthread_mutex_unlock(&lock);
    return self;
}

void waiting_update(struct wait_handle self, const char *description, int64_t limit_us,
                    bool is_urgent) {
    if (self.slot == 0)
        return;

    struct wait_entry *entry = &entries[self.slot - 1];
    pthread_mutex_lock(&lock);
    text_copy(entry->description, sizeof entry->description, description);
    entry->limit_us = limit_us;
    if (redirect != NULL)
        redirect(description, is_urgent);
    pthread_mutex_unlock(&lock);

    if (is_urgent)
        waiting_warn(description);
}

void waiting_end(struct wait_handle *self) {
    const int error = errno;
    if (self->slot == 0)
        return;

    pthread_mutex_lock(&lock);
    entries[self->slot - 1].number = 0;
    if (redirect != NULL)
        redirect("", false);
    if (headline[0] == '\0')
        erase_line();
    pthread_mutex_unlock(&lock);
    self->slot = 0;
    errno = error;
}
