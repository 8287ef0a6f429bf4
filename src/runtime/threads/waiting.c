/* The lines that tell of long waits.  All waits that have begun are in one table, and a thread
 * looks at it ten times a second.  It tells of the newest that has lasted, since that is what the
 * older ones wait for, and repeats its line for as long as there is no progress. */
#include "runtime/threads/waiting.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <string.h>
#include <unistd.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/threads/sys.h"

#define LOOK_NS (100 * NS_PER_MS)
enum { WAITS_MAX = 16 }; /* further ones are not told, but one of these is */

#define ERASE_LINE "\r\033[K"
#define WRAP_OFF "\033[?7l"
#define WRAP_ON "\033[?7h"

struct wait_entry {
    uint64_t number; /* in the order of their beginning; 0: the slot is free */
    bool is_part, is_urgent;
    int64_t since_us, limit_us;
    int64_t told_us; /* its last line; TIME_PAST: there was none */
    char what[WAITING_BYTES];
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* guards all that follows */
static struct wait_entry entries[WAITS_MAX];
static uint64_t begun;
static bool is_on, has_thread;
static pthread_t thread;
static int wake[2];                 /* the thread's pipe */
static bool is_in_place;            /* the terminal's last line is ours, and has no end */
static int64_t told_us = TIME_PAST; /* the last line of any wait */
static int64_t notice_us = WAITING_NOTICE_US;
static void (*taker)(const char *what, bool is_urgent); /* instead of the thread, or NULL */

static int64_t real_us(void) {
    return sys_real_ns() / 1000;
}

/* ---- the line ---- */

/* Writes to stderr without stdio, whose lock a waiter may hold. */
static void put(const char *string) {
    (void)!write(STDERR_FILENO, string, strlen(string));
}

static void erase_line(void) {
    if (is_in_place)
        put(ERASE_LINE);
    is_in_place = false;
}

/* Returns a time to the nearest second. */
static struct short_text whole_seconds(int64_t us) {
    return short_format("%lld s", (long long)((us + US_PER_S / 2) / US_PER_S));
}

void waiting_describe(const char *what, int64_t waited_us, int64_t limit_us, struct text *out) {
    text_addf(out, "still waiting after %s", whole_seconds(waited_us).data);
    if (limit_us != TIME_NEVER)
        text_addf(out, " (at most %s)", whole_seconds(limit_us).data);
    text_addf(out, " for %s", what);
}

/* Prints the line of a wait.  `part` is the part of the work that is under way, or NULL. */
static void tell(const struct wait_entry *wait, const struct wait_entry *part, int64_t now_us) {
    struct text line = text_local(2 * WAITING_BYTES + 100);
    const bool is_terminal = isatty(STDERR_FILENO) != 0;
    is_in_place = is_terminal && part != NULL;

    /* A line of progress may stand there.  One that wraps could not be erased. */
    text_add(&line, is_terminal ? ERASE_LINE : "");
    text_add(&line, is_in_place ? WRAP_OFF : "");
    text_add(&line, "ringleader: ");
    if (part != NULL && part != wait)
        text_addf(&line, "%s: ", part->what);

    waiting_describe(wait->what, now_us - wait->since_us, wait->limit_us, &line);
    text_add(&line, is_in_place ? WRAP_ON : "\n");
    put(line.data);
}

/* ---- the thread ---- */

/* Returns the newest part, or else the newest wait that began by before_us or is urgent.  NULL if
 * there is none. */
static struct wait_entry *newest(bool only_parts, int64_t before_us) {
    struct wait_entry *found = NULL;
    for (struct wait_entry *entry = entries; entry < entries + WAITS_MAX; entry++) {
        const bool fits =
            only_parts ? entry->is_part : entry->since_us <= before_us || entry->is_urgent;
        if (fits && entry->number > (found != NULL ? found->number : 0))
            found = entry;
    }

    return found;
}

/* Is it time for a line about this wait?  A wait for input may last for days, so the lines of one
 * without a limit become rarer. */
static bool is_due(const struct wait_entry *wait, int64_t now_us) {
    if (wait->told_us == TIME_PAST)
        return !wait->is_part || told_us <= now_us - notice_us;
    if (is_in_place)
        return told_us <= now_us - US_PER_S;

    const bool is_endless = wait->limit_us == TIME_NEVER && !wait->is_part;
    const int64_t pause_us = is_endless ? (wait->told_us - wait->since_us) / 2 : 0;
    return told_us <= now_us - time_max(notice_us, pause_us);
}

static void look(void) {
    const int64_t now_us = real_us();
    struct wait_entry *wait = is_on ? newest(false, now_us - notice_us) : NULL;
    if (wait == NULL || !is_due(wait, now_us))
        return;

    /* Of a part, its current wait says more, however young that is. */
    tell(wait->is_part ? newest(false, now_us) : wait, newest(true, now_us), now_us);
    wait->told_us = now_us;
    told_us = now_us;
}

/* The body of the thread, which ends when the other end of its pipe is closed. */
static void *watch(void *unused) {
    struct pollfd closed = { .fd = wake[0], .events = POLLIN };
    while (closed.revents == 0) {
        (void)sys_poll(&closed, 1, LOOK_NS);
        pthread_mutex_lock(&lock);
        look();
        pthread_mutex_unlock(&lock);
    }

    return unused;
}

/* Starts the thread unless it runs.  The command works without it, so a failure is no error. */
static void need_thread(void) {
    if (has_thread || !sys_pipe(wake))
        return;

    has_thread = sys_thread(&thread, watch, NULL);
    if (!has_thread) {
        sys_close(&wake[0]);
        sys_close(&wake[1]);
    }
}

/* ---- waits ---- */

void waiting_start_telling(int64_t after_us) {
    pthread_mutex_lock(&lock);
    notice_us = after_us;
    is_on = after_us != TIME_NEVER;
    pthread_mutex_unlock(&lock);
}

void waiting_stop_telling(void) {
    pthread_mutex_lock(&lock);
    const bool had_thread = has_thread;
    is_on = false;
    has_thread = false;
    erase_line();
    pthread_mutex_unlock(&lock);
    if (!had_thread)
        return;

    sys_close(&wake[1]);
    ENSURE(pthread_join(thread, NULL) == 0);
    sys_close(&wake[0]);
}

void waiting_hand_over(void (*take)(const char *what, bool is_urgent)) {
    taker = take;
    is_on = true;
}

int64_t waiting_notice_us(void) {
    return notice_us;
}

static struct wait_handle begin(const char *what, int64_t limit_us, bool is_part) {
    struct wait_handle self = { 0 };
    pthread_mutex_lock(&lock);

    for (int i = 0; is_on && i < WAITS_MAX && self.slot == 0; i++) {
        if (entries[i].number != 0)
            continue;

        entries[i] = (struct wait_entry){ .number = ++begun,
                                          .is_part = is_part,
                                          .since_us = real_us(),
                                          .limit_us = limit_us,
                                          .told_us = TIME_PAST };
        text_copy(entries[i].what, sizeof entries[i].what, what);
        self.slot = i + 1;
        if (taker != NULL)
            taker(what, false);
        else
            need_thread();
    }

    pthread_mutex_unlock(&lock);
    return self;
}

struct wait_handle waiting_begin(const char *what, int64_t limit_us) {
    return begin(what, limit_us, false);
}

struct wait_handle waiting_begin_part(const char *what) {
    return begin(what, TIME_NEVER, true);
}

void waiting_update(struct wait_handle self, const char *what, int64_t limit_us, bool is_urgent) {
    if (self.slot == 0)
        return;

    struct wait_entry *entry = &entries[self.slot - 1];
    pthread_mutex_lock(&lock);
    text_copy(entry->what, sizeof entry->what, what);
    entry->limit_us = limit_us;
    entry->is_urgent = is_urgent;
    if (taker != NULL)
        taker(what, is_urgent);
    pthread_mutex_unlock(&lock);
}

void waiting_progress(struct wait_handle self) {
    if (self.slot == 0)
        return;

    struct wait_entry *entry = &entries[self.slot - 1];
    pthread_mutex_lock(&lock);
    entry->since_us = real_us();
    entry->told_us = TIME_PAST;
    erase_line();
    pthread_mutex_unlock(&lock);
}

void waiting_end(struct wait_handle *self) {
    const int error = errno;
    if (self->slot == 0)
        return;

    pthread_mutex_lock(&lock);
    entries[self->slot - 1].number = 0;
    if (taker != NULL)
        taker("", false);
    erase_line();
    pthread_mutex_unlock(&lock);
    self->slot = 0;
    errno = error;
}
