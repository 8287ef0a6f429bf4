/* The parent and child sides of a worker process.
 *
 * A worker has its own launcher (launcher.h), whose cleanup process, the guard, removes the cluster
 * and its directory however the worker exits.  The kernel kills a worker whose parent has exited.
 */
#include "harness/worker_pool/worker.h"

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

#include "campaign/campaign.h"
#include "campaign/executor.h"
#include "campaign/run.h"
#include "campaign/scratch.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/io/output.h"
#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "runtime/session/programs.h"
#include "runtime/threads/cpu_meter.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"

#ifdef __linux__
#include <sys/prctl.h>
#endif

#define STOP_TIMEOUT_US (20 * US_PER_S) /* longer than the grace period in io/interrupt.h */

struct worker_page {
    const char *_Atomic phase; /* a literal, which has the same address in both processes */
    atomic_bool is_urgent;
    char wait[WAITING_BYTES]; /* only displayed, so a torn read is harmless */

    /* These are read when the worker has ended. */
    pid_t guard; /* of its launcher, until that is closed */
    bool has_run;
    struct campaign_run run;
    max_align_t private_data[];
};

/* ---- in the worker ---- */

static struct worker_page *shared_page; /* NULL in the parent */

static void set_phase(const char *name) {
    shared_page->phase = name;
}

static void show_wait(const char *description, bool is_urgent) {
    if (!text_equal(shared_page->wait, description))
        text_copy(shared_page->wait, sizeof shared_page->wait, description);
    shared_page->is_urgent = is_urgent;
}

/* The child's copy of the run has the same address as the parent's, so its pointers are valid in
 * both. */
static void execute_run(struct pending_run *pending) {
    pending->run.spec.on_phase = set_phase;
    pending_run_execute(pending);
    (void)fflush(stdout);

    shared_page->run = pending->run;
    memcpy(shared_page->private_data, pending->private_data, pending->campaign->private_data_bytes);
    shared_page->has_run = true;
}

[[noreturn]] static void worker_main(const struct worker *self, struct pending_run *pending,
                                     pid_t parent) {
#ifdef __linux__
    (void)prctl(PR_SET_PDEATHSIG, (long)SIGKILL, 0L, 0L, 0L);
#endif
    if (getppid() != parent || dup2(fileno(self->file[WORKER_STDOUT]), STDOUT_FILENO) < 0 ||
        dup2(fileno(self->file[WORKER_STDERR]), STDERR_FILENO) < 0)
        _exit(EXIT_ENVIRONMENT);

    (void)setsid(); /* Ctrl-C goes only to the parent, which then stops the worker */

    shared_page = self->page;
    waiting_redirect(show_wait);
    cpu_meter_expect_shared_cores();

    /* If this fails, it fails again in the run, which reports the error. */
    struct err_info info;
    launcher_disown(&programs_launcher);
    if (programs_open(&info) == ERR_NONE)
        shared_page->guard = programs_launcher.guard_pid;

    execute_run(pending);

    programs_close();
    shared_page->guard = 0;
    _exit(EXIT_PASS);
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

enum err worker_start(struct worker *self, struct pending_run *pending, struct err_info *info) {
    self->page_bytes = sizeof *self->page + pending->campaign->private_data_bytes;
    self->page = sys_shared_memory(self->page_bytes);

    for (int i = 0; i < WORKER_FILE_COUNT; i++) {
        self->file[i] = open_memory_file();
        if (self->file[i] == NULL)
            return err_describe(info, ERR_NO_FD, "cannot open a file: %s", strerror(errno));
    }

    waiting_stop_thread();

    /* Otherwise the child would write the buffered output again. */
    (void)fflush(stdout);
    const pid_t parent = getpid(), pid = fork();
    if (pid < 0)
        return err_describe(info, ERR_NO_THREAD, "cannot start a process: %s", strerror(errno));
    if (pid == 0)
        worker_main(self, pending, parent);

    self->pid = pid;
    return ERR_NONE;
}

void worker_stop(struct worker *self) {
    if (self->pid == 0 || self->kill_us != 0)
        return;

    (void)kill(self->pid, SIGTERM);
    self->kill_us = clock_now_us() + STOP_TIMEOUT_US;
}

/* Returns the content of a file, which the caller frees, or NULL. */
static char *read_text(FILE *file) {
    struct stat status;
    if (fstat(fileno(file), &status) != 0 || status.st_size == 0)
        return NULL;

    char *text = xcalloc((size_t)status.st_size + 1, 1);
    (void)!pread(fileno(file), text, (size_t)status.st_size, 0);
    return text;
}

static void close_files(struct worker *self) {
    for (int i = 0; i < WORKER_FILE_COUNT && self->file[i] != NULL; i++) {
        self->text[i] = read_text(self->file[i]);
        (void)fclose(self->file[i]);
        self->file[i] = NULL;
    }
}

/* Reaps the child `pid` (0: none) if it has ended.  Returns true while it runs, but for at most
 * PROCESS_EXIT_TIMEOUT_S after the worker was killed or ended. */
static bool reap_or_keep_waiting(const struct worker *self, pid_t pid, int *status) {
    if (pid == 0 || waitpid(pid, status, WNOHANG) != 0)
        return false;
    return self->kill_us == 0 || clock_now_us() < self->kill_us + PROCESS_EXIT_TIMEOUT_S * US_PER_S;
}

bool worker_reap(struct worker *self) {
    if (self->pid != 0 && self->kill_us != 0 && clock_now_us() >= self->kill_us)
        (void)kill(self->pid, SIGKILL);
    if (reap_or_keep_waiting(self, self->pid, &self->status))
        return false;

    /* The guard of a dead worker is reparented to this process, and cleans up. */
    self->pid = 0;
    if (self->kill_us == 0)
        self->kill_us = clock_now_us();
    if (reap_or_keep_waiting(self, self->page->guard, NULL))
        return false;

    self->page->guard = 0;
    close_files(self);
    return true;
}

void worker_free(struct worker *self) {
    if (self->page != NULL) {
        scratch_remove(&self->page->run.scratch);
        (void)munmap(self->page, self->page_bytes);
    }

    close_files(self);
    free(self->text[WORKER_STDOUT]);
    free(self->text[WORKER_STDERR]);
    *self = (struct worker){};
}

const char *worker_phase(const struct worker *self) {
    return self->page->phase;
}

bool worker_describe_wait(const struct worker *self, struct text *out) {
    char wait[WAITING_BYTES] = "";
    memcpy(wait, self->page->wait, sizeof wait - 1);
    text_appendf(out, "%s", wait);
    return self->page->is_urgent;
}

void worker_describe_exit(const struct worker *self, struct text *out) {
    if (!WIFSIGNALED(self->status))
        text_appendf(out, "its process exited with code %d", WEXITSTATUS(self->status));
    else if (WTERMSIG(self->status) == SIGKILL)
        text_append(out, "its process was killed, possibly because the machine ran out of memory");
    else
        text_appendf(out, "its process was terminated by signal %d", WTERMSIG(self->status));
}

void worker_transfer_result(struct worker *self, struct pending_run *pending) {
    pending->stdout_text = self->text[WORKER_STDOUT];
    pending->stderr_text = self->text[WORKER_STDERR];
    self->text[WORKER_STDOUT] = self->text[WORKER_STDERR] = NULL;
    if (self->page == NULL || !self->page->has_run)
        return;

    pending->has_result = true;
    pending->run = self->page->run;
    memcpy(pending->private_data, self->page->private_data, pending->campaign->private_data_bytes);
    self->page->run.scratch = (struct scratch){};
}
