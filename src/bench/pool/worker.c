/* Both sides of a worker.
 *
 * A worker has a launcher of its own (program/launcher.h), whose guard removes the cluster and its
 * folder however the worker ends.  And the kernel kills a worker whose parent has gone. */
#include "bench/pool/worker.h"

#include <errno.h>
#include <signal.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "bench/pool/cluster_pool.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "runtime/program/launcher.h"
#include "runtime/session/programs.h"
#include "runtime/threads/core_meter.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"
#include "systems/node/cpu_share.h"

#ifdef __linux__
#include <sys/prctl.h>
#endif

#define STOP_US (20 * US_PER_S) /* longer than io/interrupt.h gives it after a signal */

struct worker_page {
    atomic_bool is_ready, is_urgent;
    char wait[WAITING_BYTES]; /* only shown, so a torn reading does no harm */

    /* These are read when the worker has ended. */
    pid_t guard; /* of its launcher, until that is closed */
    bool has_answered;
    enum job_answer answer;
    max_align_t data[];
};

/* ---- in the worker ---- */

static struct {
    struct worker_page *page; /* NULL in the parent */
    FILE *events;             /* NULL: they are not kept */
    bool is_replay;
} own;

void worker_take_event(const struct event *event) {
    if (own.page != NULL && event->kind == EVENT_READY) {
        cpu_share_give_way(false);
        own.page->is_ready = true;
    }

    if (own.events != NULL)
        (void)fwrite(event, sizeof *event, 1, own.events);
}

bool worker_is_replay(void) {
    return own.is_replay;
}

static void show_wait(const char *what, bool is_urgent) {
    if (!text_equal(own.page->wait, what))
        text_copy(own.page->wait, sizeof own.page->wait, what);
    own.page->is_urgent = is_urgent;
}

static _Noreturn void work(const struct worker *self, const struct cluster_job *job, pid_t parent) {
#ifdef __linux__
    (void)prctl(PR_SET_PDEATHSIG, (long)SIGKILL, 0L, 0L, 0L);
#endif
    if (getppid() != parent || dup2(fileno(self->file[WORKER_OUTPUT]), STDOUT_FILENO) < 0 ||
        dup2(fileno(self->file[WORKER_ERRORS]), STDERR_FILENO) < 0)
        _exit(EXIT_ENVIRONMENT);

    /* A start can fill all cores for seconds, and nothing is measured during it. */
    cpu_share_begin();
    cpu_share_give_way(self->has_neighbours);

    own.page = self->page;
    own.events = job->keeps_events ? self->file[WORKER_EVENTS] : NULL;
    waiting_hand_over(show_wait);
    core_meter_expect_neighbours();

    /* If this fails, it fails again for the job, which tells why. */
    struct err_info info;
    launcher_disown(&programs_launcher);
    if (programs_open(&info) == ERR_NONE)
        own.page->guard = programs_launcher.guard;

    own.page->answer = job->play(own.page->data);
    (void)fflush(stdout);
    own.page->has_answered = own.events == NULL || (fflush(own.events) == 0 && !ferror(own.events));

    launcher_close(&programs_launcher);
    own.page->guard = 0;
    _exit(own.page->has_answered ? EXIT_HOLDS : EXIT_ENVIRONMENT);
}

/* ---- in the parent ---- */

static FILE *open_memory_file(void) {
#ifdef __linux__
    int fd = memfd_create("ringleader", MFD_CLOEXEC);
    FILE *file = fd >= 0 ? fdopen(fd, "w+") : NULL;
    if (file == NULL)
        sys_close(&fd);
    return file;
#else
    return tmpfile();
#endif
}

enum err worker_start(struct worker *self, const struct cluster_job *job, bool is_replay,
                      struct err_info *info) {
    self->page_bytes = sizeof *self->page + job->data_bytes;
    self->page = sys_shared_memory(self->page_bytes);
    if (self->page == NULL)
        return err_describe(info, ERR_NO_MEMORY, "there is no memory for another run");
    memcpy(self->page->data, job->data, job->data_bytes);

    for (int i = 0; i < WORKER_FILES; i++) {
        self->file[i] = open_memory_file();
        if (self->file[i] == NULL)
            return err_describe(info, ERR_NO_FD, "cannot open a file: %s", strerror(errno));
    }

    /* The worker would write what is buffered a second time. */
    (void)fflush(stdout);
    const pid_t parent = getpid(), process = fork();
    if (process < 0)
        return err_describe(info, ERR_NO_THREAD, "cannot start a process: %s", strerror(errno));
    if (process == 0) {
        own.is_replay = is_replay;
        work(self, job, parent);
    }

    self->process = process;
    return ERR_NONE;
}

void worker_stop(struct worker *self) {
    if (self->process == 0 || self->kill_us != 0)
        return;

    (void)kill(self->process, SIGTERM);
    self->kill_us = clock_now_us() + STOP_US;
}

bool worker_has_ended(struct worker *self) {
    if (self->process != 0 && self->kill_us != 0 && clock_now_us() >= self->kill_us)
        (void)kill(self->process, SIGKILL);
    if (self->process != 0 && waitpid(self->process, &self->status, WNOHANG) == 0)
        return false;

    /* The guard of a worker that has died is now our child, and cleans up. */
    self->process = 0;
    if (self->page->guard != 0 && waitpid(self->page->guard, NULL, WNOHANG) == 0)
        return false;

    self->page->guard = 0;
    rewind(self->file[WORKER_EVENTS]);
    return true;
}

void worker_free(struct worker *self) {
    if (self->page != NULL)
        (void)munmap(self->page, self->page_bytes);
    for (int i = 0; i < WORKER_FILES; i++) {
        if (self->file[i] != NULL)
            (void)fclose(self->file[i]);
    }

    free(self->text[WORKER_OUTPUT]);
    free(self->text[WORKER_ERRORS]);
    *self = (struct worker){ 0 };
}

void worker_move(struct worker *to, struct worker *from) {
    worker_free(to);
    *to = *from;
    *from = (struct worker){ 0 };

    /* Hundreds may be kept, so an empty file must not hold a descriptor. */
    for (int i = 0; i < WORKER_FILES; i++) {
        struct stat status;
        if (to->file[i] != NULL && fstat(fileno(to->file[i]), &status) == 0 &&
            status.st_size == 0) {
            (void)fclose(to->file[i]);
            to->file[i] = NULL;
        }
    }
}

bool worker_is_ready(const struct worker *self) {
    return self->page->is_ready;
}

bool worker_describe_wait(const struct worker *self, struct text *out) {
    char wait[WAITING_BYTES] = "";
    memcpy(wait, self->page->wait, sizeof wait - 1);
    text_addf(out, "%s", wait);
    return self->page->is_urgent;
}

void *worker_result(const struct worker *self, enum job_answer *answer, struct err_info *info) {
    *answer = self->page->answer;
    if (self->page->has_answered)
        return self->page->data;

    if (!WIFSIGNALED(self->status))
        err_info_describe(info, "its process ended with exit code %d", WEXITSTATUS(self->status));
    else if (WTERMSIG(self->status) == SIGKILL)
        err_info_describe(info, "its process was killed, perhaps for lack of memory");
    else
        err_info_describe(info, "its process ended with signal %d", WTERMSIG(self->status));
    return NULL;
}

const char *worker_text(struct worker *self, enum worker_file file) {
    struct stat status;
    if (self->file[file] == NULL || fstat(fileno(self->file[file]), &status) != 0)
        return "";

    free(self->text[file]);
    self->text[file] = calloc((size_t)status.st_size + 1, 1);
    if (self->text[file] != NULL)
        (void)!pread(fileno(self->file[file]), self->text[file], (size_t)status.st_size, 0);
    return self->text[file];
}

bool worker_next_event(struct worker *self, struct event *out) {
    FILE *file = self->file[WORKER_EVENTS];
    return file != NULL && fread(out, sizeof *out, 1, file) == 1;
}
