/* Runs requests.  A request's output is stored only until it exits, to report why it failed. */
#include "systems/workload/requests.h"

#ifdef __linux__
#include <inttypes.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/program/redact_file.h"
#include "runtime/program/stderr_tail.h"
#include "runtime/program/process.h"
#include "runtime/threads/sys.h"
#include "systems/node/sandbox_io.h"

#define PAUSE_US (100 * US_PER_MS) /* from the end of a request to the next */
#define HANG_INTERVAL_US US_PER_S  /* from the start of an unfinished request to the next */
enum { OUTPUT_MAX_BYTES = 64 << 20, TAIL_BYTES = 2048, MESSAGE_BYTES = 160 };

static void start(struct requests *self, struct running_request *request, int64_t now_us) {
    int output = memfd_create("request", MFD_CLOEXEC);
    const pid_t pid = output >= 0 ? fork() : -1;
    if (pid == 0) {
        (void)setsid();
        sandbox_io_exec_shell(self->command, NULL, -1, output, output);
    }

    self->next_start_us = now_us + HANG_INTERVAL_US;
    if (pid < 0) {
        sys_close(&output);
        sandbox_io_report("failed ", "cannot start a process");
        return;
    }

    self->newest_pid = pid;
    *request = (struct running_request){ pid, output, now_us };
}

static void end(struct running_request *request) {
    (void)kill(-request->pid, SIGKILL);
    sys_close(&request->output_fd);
    request->pid = 0;
}

static off_t output_bytes(const struct running_request *request) {
    struct stat status;
    return fstat(request->output_fd, &status) == 0 ? status.st_size : 0;
}

void requests_poll(struct requests *self, int64_t now_us) {
    for (size_t i = 0; i < COUNT_OF(self->running) && self->command[0] != '\0'; i++) {
        struct running_request *request = &self->running[i];
        if (request->pid == 0) {
            if (now_us >= self->next_start_us)
                start(self, request, now_us);
        } else if (now_us - request->started_us >= REQUEST_TIMEOUT_S * US_PER_S) {
            sandbox_io_report("failed ", text_temp("timed out after %d s", REQUEST_TIMEOUT_S));
            end(request);
        } else if (output_bytes(request) > OUTPUT_MAX_BYTES) {
            sandbox_io_report("failed ",
                              text_temp("printed more than %d MiB", OUTPUT_MAX_BYTES >> 20));
            end(request);
        }
    }
}

/* Only the request's own output is put in backquotes, to distinguish it from our messages. */
static void report_failure(const struct running_request *request, int status) {
    char tail[TAIL_BYTES];
    const off_t bytes = output_bytes(request);
    const ssize_t length = redact_pread(request->output_fd, tail, sizeof tail,
                                        bytes > TAIL_BYTES ? bytes - TAIL_BYTES : 0);

    struct text message = text_local(MESSAGE_BYTES - 2);
    struct stderr_tail printed = { .messages_since_error = 0 };
    stderr_tail_add(&printed, tail, length > 0 ? (size_t)length : 0);
    stderr_tail_describe(&printed, &message);
    sandbox_io_report("failed ", message.length > 0 ? text_temp("`%s`", message.data)
                                                    : text_temp("status %d", status));
}

void requests_handle_exit(struct requests *self, pid_t pid, int status, int64_t now_us) {
    for (size_t i = 0; i < COUNT_OF(self->running); i++) {
        if (self->running[i].pid != pid)
            continue;

        if (status == 0) {
            self->last_success_us = now_us;
            sandbox_io_report("succeeded ", text_temp("%" PRId64, now_us));
        } else {
            report_failure(&self->running[i], status);
        }

        if (pid == self->newest_pid)
            self->next_start_us = now_us + PAUSE_US;
        end(&self->running[i]);
    }
}
#endif
