#include "program/rehearsal.h"

#include <stdlib.h>
#include <string.h>

/* Requires: the launcher's lock is held. */
static struct rehearsal *find(const struct launcher *launcher, const char *command) {
    struct rehearsal *self = launcher->rehearsal;
    while (self != NULL && strcmp(self->command, command) != 0) self = self->next;
    return self;
}

static struct rehearsal *known(const struct host *host) {
    ENSURE(pthread_mutex_lock(&host->launcher->lock) == 0);
    struct rehearsal *self = find(host->launcher, host->command);
    ENSURE(pthread_mutex_unlock(&host->launcher->lock) == 0);
    return self;
}

static bool add_line(struct part *self, const char *line, size_t length) {
    if (!buffer_room(&self->lines, length + 1)) return false;
    memcpy(self->lines.at + self->lines.end, line, length);
    self->lines.at[self->lines.end + length] = '\n';
    self->lines.end += length + 1;
    self->count++;
    return true;
}

/* Its second life begins, and it had stored nothing. */
static bool add_init(struct part *self, const struct host *host, uint8_t node) {
    char init[4096];
    struct text line = text_in(init, sizeof init);
    text_add(&line, "{\"src\":\"ringleader\",\"dest\":\"");
    program_add_name(&host->header, node, &line);
    text_add(&line, "\",\"now_ms\":0,\"seed\":0,\"body\":");
    program_add_init(&host->header, node, NULL, 2, &line);
    text_add_char(&line, '}');
    return !line.cut && add_line(self, line.at, line.length);
}

struct rehearsal *rehearsal_new(const struct host *host) {
    struct rehearsal *self = known(host) == NULL ? calloc(1, sizeof *self) : NULL;
    bool room = self != NULL;
    if (!room) return NULL;
    text_copy(self->command, sizeof self->command, host->command);
    ENSURE(pthread_mutex_init(&self->lock, NULL) == 0);
    for (uint8_t node = 0; node < host->header.elect.nodes && room; node++) {
        room = add_init(&self->part[node], host, node);
    }
    if (room) return self;
    rehearsal_free(self);
    return NULL;
}

bool rehearsal_add(struct rehearsal *self, const struct host *host, uint8_t node) {
    struct part *part = &self->part[node];
    const char *type = host->node[node].asked;
    bool old = part->count == REHEARSED_LINES;
    for (int i = 1; i < part->count; i++) old |= text_equal(part->type[i], type);
    if (old) return true;
    text_copy(part->type[part->count], EVENT_WORD_BYTES, type);
    return add_line(part, host->line, host->told_bytes);
}

void rehearsal_free(struct rehearsal *self) {
    for (struct rehearsal *next; self != NULL; self = next) {
        next = self->next;
        for (uint8_t node = 0; node < NODES_MAX; node++) {
            free(self->part[node].lines.at);
            answer_free(&self->part[node].answer);
        }
        (void)pthread_mutex_destroy(&self->lock);
        free(self);
    }
}

void rehearsal_keep(struct rehearsal *self, struct launcher *launcher) {
    ENSURE(pthread_mutex_lock(&launcher->lock) == 0);
    const bool first = find(launcher, self->command) == NULL;
    if (first) {
        self->next = launcher->rehearsal;
        launcher->rehearsal = self;
    }
    ENSURE(pthread_mutex_unlock(&launcher->lock) == 0);
    if (!first) rehearsal_free(self);
}

static bool tell(const struct part *part, struct process *process) {
    return process_tell(process, part->lines.at, part->lines.end - 1);
}

/* All that it says to that, one answer behind another. */
static bool hear(const struct part *part, struct process *process, struct answer *out) {
    struct answer one = { .is_rehearsed = true };
    bool whole = true;
    for (int i = 0; i < part->count && whole; i++) {
        const char *line;
        size_t length, at = 0;
        whole = answer_read(&one, process, ANSWER_INIT_NS) == ANSWER_WHOLE;
        while (whole && answer_next(&one, &at, &line, &length)) {
            whole = answer_add(out, line, length) == ANSWER_WHOLE;
        }
    }
    answer_free(&one);
    return whole && process_half_line(process) == 0;
}

/* What a new process says. */
static bool learn(struct rehearsal *self, struct launcher *launcher, uint8_t node) {
    struct part *part = &self->part[node];
    struct process process = { .in = -1, .out = -1 };
    struct err_info info;
    if (part->answer.count > 0) return true;
    if (process_start(&process, launcher, self->command, &info) != ERR_NONE) return false;
    const bool learned =
        tell(part, &process) && hear(part, &process, &part->answer) && !process_has_files(&process);
    process_close(&process);
    return learned;
}

static bool plays(const struct part *part, struct process *process) {
    struct answer answer = { .count = 0 };
    const bool heard =
        !process_has_files(process) && tell(part, process) && hear(part, process, &answer);
    const struct buffer *now = &answer.lines, *then = &part->answer.lines;
    const bool same = heard && now->at != NULL && then->at != NULL && now->end == then->end &&
                      memcmp(now->at, then->at, now->end) == 0;
    answer_free(&answer);
    return same;
}

bool rehearsal_passes(struct process *process, const struct host *host, uint8_t node) {
    struct rehearsal *self = known(host);
    if (self == NULL) return false;
    if (self->part[node].count == 0) node = 0; /* that run had fewer nodes */
    ENSURE(pthread_mutex_lock(&self->lock) == 0);
    if (!self->fails) self->fails = !learn(self, host->launcher, node);
    bool passes = !self->fails;
    ENSURE(pthread_mutex_unlock(&self->lock) == 0);
    if (!passes || plays(&self->part[node], process)) return passes;
    ENSURE(pthread_mutex_lock(&self->lock) == 0);
    self->fails = true;
    ENSURE(pthread_mutex_unlock(&self->lock) == 0);
    return false;
}
