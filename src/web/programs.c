/* Nodes' programs in a page (run/programs.c, program/process.c): functions of JavaScript, which
 * answer at once.  assets/web/nodes.js is the other half. */

#include <stdlib.h>
#include <string.h>

#include "program/host.h"
#include "web/page.h"

#pragma clang diagnostic ignored "-Wunused-parameter"

OF_PAGE("has_program") bool page_has_program(const char *command, size_t length);
/* Its number, from 1. */
OF_PAGE("program_start") int page_program_start(const char *command, size_t length);
/* The bytes of its answer; negative: it has failed, and so many bytes say why. */
OF_PAGE("program_tell") int page_program_tell(int program, const char *line, size_t length);
OF_PAGE("program_hear") void page_program_hear(int program, char *out, size_t bytes);
OF_PAGE("program_end") void page_program_end(int program);

const struct builtin gallery[] = {
    { "raft", "The election of Raft (Ongaro and Ousterhout, 2014), without its log", "", 0, "" },
    { "new", "", "", 0, "" },
    { NULL, NULL, NULL, 0, NULL },
};
const int gallery_count = 1 + GALLERY_HIDDEN;

struct launcher programs_launcher;

enum err programs_find(const char *command, struct err_info *info) {
    if (page_has_program(command, strlen(command))) return ERR_NONE;
    return err_say(info, ERR_USAGE, "a page cannot run `%.60s`; " PAGE_ADVICE, command);
}

enum err programs_prepare(const struct trace_header *header, char *command, struct err_info *info) {
    text_copy(command, PROGRAM_COMMAND_BYTES, header->programs.command);
    return programs_find(command, info);
}

enum err programs_refuse_system(struct err_info *info) {
    return err_say(info, ERR_USAGE, "a page has no real systems; " PAGE_ADVICE);
}

bool programs_on_path(const char *word) {
    return page_has_program(word, strlen(word));
}

/* A twin costs next to nothing here, so every run has them. */
bool programs_have_twins(uint64_t seed) {
    return true;
}

void programs_from_trace(const char *command) {}
void programs_instead(const char *command) {}

/* So does a new process: none is reused. */
struct pool *pool_open(const struct host *host, bool *records) {
    return NULL;
}

void pool_record(struct pool *self, struct host *host, uint8_t node) {}
void pool_take(struct pool *self, struct host *host, uint8_t node) {}
void pool_return(struct pool *self, struct host *host, bool records) {}

enum err process_start(struct process *self, struct launcher *launcher, const char *command,
                       struct err_info *info) {
    self->pid = page_program_start(command, strlen(command));
    self->launcher = launcher;
    self->in = self->out = -1;
    return ERR_NONE;
}

void process_kill(struct process *self) {
    if (self->pid != 0) page_program_end(self->pid);
    self->pid = 0;
    self->output.begin = self->output.end = 0;
}

void process_end(struct process *self, int64_t patience_ns) {
    process_kill(self);
}

void process_close(struct process *self) {
    process_kill(self);
    free(self->output.at);
    memset(self, 0, sizeof *self);
}

void process_freeze(struct process *self, bool frozen) {
    self->frozen = frozen;
}

/* Of one that fails, `output` keeps why, with a NUL. */
bool process_write_line(struct process *self, const char *line, size_t length) {
    struct buffer *output = &self->output;
    if (self->pid == 0) return true;
    const int answered = page_program_tell(self->pid, line, length);
    const size_t bytes = (size_t)abs(answered);
    if (answered < 0 || output->begin == output->end) output->begin = output->end = 0;
    self->no_memory |= !buffer_room(output, bytes + 1);
    if (self->no_memory) return false;
    page_program_hear(self->pid, output->at + output->end, bytes);
    output->end += bytes;
    output->at[output->end] = '\0';
    if (answered < 0) process_kill(self);
    return true;
}

enum process_read process_read_line(struct process *self, const char **line, size_t *length) {
    struct buffer *output = &self->output;
    if (self->pid == 0) return PROCESS_ENDED;
    const size_t rest = output->end - output->begin;
    const char *end = rest > 0 ? memchr(output->at + output->begin, '\n', rest) : NULL;
    if (end == NULL) return PROCESS_NOTHING;
    *line = output->at + output->begin;
    *length = (size_t)(end - *line);
    output->begin += *length + 1;
    return PROCESS_LINE;
}

void process_describe_exit(const struct process *self, struct text *out) {
    if (self->output.at != NULL) text_addf(out, "an error; its last words: %s", self->output.at);
}

bool process_flush(struct process *self) {
    return true;
}

bool process_is_busy(const struct process *self, int64_t *used_ns) {
    return false;
}

bool process_has_files(const struct process *self) {
    return false;
}

void process_trim_log(struct process *self) {}
void process_log(const struct process *self, struct text *path) {}
void process_last_stderr(const struct process *self, struct text *out) {}
