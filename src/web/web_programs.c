/* The browser's replacement for processes: synchronous JavaScript functions
 * (src/web/browser/nodes.js). */
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/io/builtin.h"
#include "runtime/program/response.h"
#include "runtime/program/host.h"
#include "runtime/program/launcher.h"
#include "runtime/program/pool.h"
#include "runtime/program/process.h"
#include "runtime/session/programs.h"
#include "runtime/threads/buffer.h"
#include "web/web_imports.h"

#pragma clang diagnostic ignored "-Wunused-parameter"

/* Starts a program and returns its number, from 1. */
JS_IMPORT("program_start") int page_program_start(void);
/* Sends a line and returns the size of the response, which page_program_read() then fetches. */
JS_IMPORT("program_write") size_t page_program_write(int program, const char *line, size_t length);
JS_IMPORT("program_read") void page_program_read(char *out, size_t bytes);
JS_IMPORT("program_end") void page_program_end(int program);

/* The example programs, as name, title, text, its length and section; the page has their code.
 * The last is the template for `new`, which HIDDEN_EXAMPLE_PROGRAMS counts. */
const struct builtin example_programs[] = {
    { "raft", "The election of Raft (Ongaro and Ousterhout, 2014), without its log", "", 0, "" },
    { "new", "", "", 0, "" },
    { NULL, NULL, NULL, 0, NULL },
};
const int example_program_count = 1 + HIDDEN_EXAMPLE_PROGRAMS;

struct launcher programs_launcher;

enum err programs_open(struct err_info *info) {
    return err_describe(info, ERR_WRITE, "the browser version has no temporary directory");
}

void programs_set_determinism_seed(uint64_t seed) {}

enum err programs_check_command(const char *command, struct err_info *info) {
    if (programs_is_on_path(command))
        return ERR_NONE;
    return err_describe(info, ERR_USAGE,
                        "the browser version cannot run `%s`; " NATIVE_BUILD_ADVICE,
                        text_excerpt(command, 60));
}

enum err programs_prepare(const struct trace_header *header, char *command, struct err_info *info) {
    ENSURE(text_copy_exact(command, PROGRAM_COMMAND_BYTES, header->programs.command));
    return programs_check_command(command, info);
}

bool programs_is_on_path(const char *word) {
    return text_equal(word, example_programs[0].name);
}

bool programs_claim_determinism_check(uint64_t seed) {
    /* The page's only program is known to be deterministic. */
    return false;
}

bool programs_assume_quiet_machine(void) {
    return true;
}

void programs_set_trusted(const char *command) {}
void programs_set_untrusted(const char *command) {}

struct pool_run *pool_join(struct process_pool *pool, struct host *host) {
    /* A new process is just as cheap, so there is no pool. */
    return NULL;
}

bool pool_acquire(struct pool_run *self, uint8_t node) {
    return false;
}

void pool_record_line(struct pool_run *self, uint8_t node) {}
void pool_record_response(struct pool_run *self, uint8_t node, const struct response *response,
                          enum response_status status) {}
void pool_release(struct pool_run *self, uint8_t node) {}
void pool_leave(struct pool_run *self) {}

enum err process_start(struct process *self, struct launcher *launcher, const char *command,
                       struct err_info *info) {
    /* Starts a JavaScript program in the page.  Its number serves as the pid, and it has no
     * pipes. */
    self->pid = page_program_start();
    self->launcher = launcher;
    self->stdin_fd = -1;
    self->stdout_fd = -1;
    return ERR_NONE;
}

void process_kill(struct process *self) {
    if (self->pid != 0)
        page_program_end(self->pid);
    self->pid = 0;
    self->output.begin = 0;
    self->output.end = 0;
}

void process_shut_down(struct process *self, int64_t timeout_ns) {
    process_kill(self);
}

void process_close(struct process *self) {
    process_kill(self);
    free(self->output.data);
    memset(self, 0, sizeof *self);
}

void process_set_stopped(struct process *self, bool is_stopped) {
    self->is_stopped = is_stopped;
}

enum process_read_result process_read_line(struct process *self, const char **line,
                                           size_t *length) {
    struct buffer *output = &self->output;
    if (self->pid == 0)
        return PROCESS_EXITED;

    const size_t rest = output->end - output->begin;
    const char *end = rest > 0 ? memchr(output->data + output->begin, '\n', rest) : NULL;
    if (end == NULL)
        return PROCESS_NO_DATA;

    *line = output->data + output->begin;
    *length = (size_t)(end - *line);
    output->begin += *length + 1;
    return PROCESS_LINE;
}

bool process_write_line(struct process *self, const char *line, size_t length) {
    /* The response is synchronous, and is appended to self->output. */
    struct buffer *output = &self->output;
    if (self->pid == 0)
        return true;

    if (output->begin == output->end) {
        output->begin = 0;
        output->end = 0;
    }

    const size_t bytes = page_program_write(self->pid, line, length);
    buffer_reserve(output, bytes);

    page_program_read(output->data + output->end, bytes);
    output->end += bytes;
    return true;
}

void process_describe_exit(const struct process *self, struct text *out) {}

bool process_flush(struct process *self) {
    return true;
}

void process_reap(struct process *self) {}

bool process_is_busy(const struct process *self, int64_t *cpu_ns) {
    return false;
}

bool process_has_files(const struct process *self) {
    return false;
}

void process_remove_node_dir(const struct process *self) {}
bool process_trim_log(struct process *self) {
    return false;
}
void process_append_log_path(const struct process *self, struct text *path) {}
void process_append_error_line(const struct process *self, struct text *out) {}
void process_append_last_stderr_line(const struct process *self, struct text *out) {}
