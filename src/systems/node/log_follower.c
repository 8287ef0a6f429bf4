/* Tails the nodes' logs.  A line gets the time of the run at which it is read, so a node's clock
 * and time zone do not matter. */
#include "systems/node/log_follower.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/text.h"
#include "core/network/network.h"
#include "core/trace/node_names.h"
#include "runtime/program/host.h"
#include "runtime/program/redact_file.h"
#include "runtime/threads/cluster.h"
#include "systems/node/query.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"

enum {
    CHUNK_BYTES = 32 * 1024, /* read from each log per poll; packet forwarding waits meanwhile */
    /* A larger backlog is skipped, since its times would be wrong. */
    BACKLOG_BYTES_MAX = 32 * CHUNK_BYTES,
};

static int64_t now_us(const struct log_follower *self) {
    return self->scanner->host->sim.network.now_us;
}

/* ---- events ---- */

static bool has_address(const char *text, uint8_t node) {
    for (const char *at = text; (at = strstr(at, NODE_ADDRESS_PREFIX)) != NULL; at++) {
        size_t length = strlen(NODE_ADDRESS_PREFIX);
        length += strspn(at + length, "0123456789");
        length += at[length] == '.' ? 1 + strspn(at + length + 1, "0123456789") : 0;
        if (query_is_address_of(at, length, node))
            return true;
    }

    return false;
}

/* Returns the other node that a line mentions, or NODE_NONE if that is unclear. */
static uint8_t find_peer(const struct host *host, uint8_t writer, const struct line_match *match) {
    char name[64];
    text_copy(name, sizeof name, match->peer);
    const uint8_t named = query_find_node(host, name);
    if (named != NODE_NONE)
        return named;

    struct node_set mentioned = SET_EMPTY;
    for (uint8_t node = 0; node < host->header.cluster.node_count; node++) {
        if (node != writer && has_address(match->text, node))
            mentioned = set_with(mentioned, node);
    }

    return set_count(mentioned) == 1 ? set_first(mentioned) : NODE_NONE;
}

static struct event *add_event(struct log_follower *self, uint8_t node, const char *text) {
    struct event *event = &self->pending[self->pending_count++];
    system_event_init(event, now_us(self), SYSTEM_EVENT_LOG, node);
    system_event(event)->line_count = 1;
    system_event(event)->peer = NODE_NONE;
    text_copy(logged_line(event)->text, sizeof logged_line(event)->text, text);
    return event;
}

static void add_match(struct log_follower *self, uint8_t node, const struct line_match *match) {
    const uint8_t peer = find_peer(self->scanner->host, node, match);
    const uint32_t key =
        match->dedup_key ^ (uint32_t)peer << 1 ^ (uint32_t)match->is_step_down_reason << 31;
    for (int i = self->pending_next; i < self->pending_count; i++) {
        if (self->pending[i].node == node && system_event(&self->pending[i])->line_key == key) {
            system_event(&self->pending[i])->line_count++;
            return;
        }
    }

    struct event *event = add_event(self, node, match->text);
    struct system_event *fields = system_event(event);
    fields->match_class = (uint8_t)match->class;
    fields->line_key = key;
    fields->min_lines = match->min_count;
    fields->peer = peer;
    fields->is_step_down_reason = match->is_step_down_reason;
    text_copy(event->custom_name, sizeof event->custom_name, match->rule_file);
    text_copy(logged_line(event)->problem, sizeof logged_line(event)->problem, match->problem);
}

static void add_to_tail(struct followed_node *node, const char *text) {
    if (node->tail_count == LOG_TAIL_LINES)
        memmove(node->tail[0], node->tail[1], --node->tail_count * sizeof node->tail[0]);
    text_copy(node->tail[node->tail_count++], sizeof node->tail[0], text);
}

static void flush_tails(struct log_follower *self) {
    self->flush_us = now_us(self) + US_PER_S;
    for (uint8_t id = 0; id < NODES_MAX; id++) {
        struct followed_node *node = &self->node[id];
        if (self->pending_count + node->tail_count > LOG_PENDING_MAX)
            continue;

        for (int i = 0; i < node->tail_count; i++)
            (void)add_event(self, id, node->tail[i]);
        node->tail_count = 0;
    }
}

/* ---- reading ---- */

static void handle_line(struct log_follower *self, uint8_t id, const char *line, size_t length) {
    struct followed_node *node = &self->node[id];
    struct line_match match;
    line_matcher_match(self->matcher, line, length, &match);

    /* The rules apply to a service's store, not to its instances. */
    if (match.class != MATCH_NONE &&
        set_has(header_system_nodes(&self->scanner->host->header), id)) {
        add_match(self, id, &match);
        node->tail_count = 0;
        node->tail_from_us = now_us(self) + LOG_RECENT_US;
    } else if (match.text[0] != '\0' && now_us(self) >= node->tail_from_us) {
        add_to_tail(node, match.text);
    }
}

/* Reads the next chunk of a log with secrets redacted, and returns its length. */
static size_t read_chunk(struct scanned_log *log, char chunk[CHUNK_BYTES]) {
    struct stat status;
    if (stat(log->path, &status) != 0 || status.st_size <= log->followed_offset)
        return 0;

    if (status.st_size - log->followed_offset > BACKLOG_BYTES_MAX) {
        log->followed_offset = status.st_size - CHUNK_BYTES;
        log->is_within_line = true;
    }

    const int file = open(log->path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (file < 0)
        return 0;

    const ssize_t length = redact_pread(file, chunk, CHUNK_BYTES, log->followed_offset);
    close(file);
    return length > 0 ? (size_t)length : 0;
}

/* Handles the complete lines of the next chunk.  If a line fills the chunk, its remainder is
 * skipped, because it might start in the middle of a password. */
static void follow(struct log_follower *self, uint8_t node, struct scanned_log *log) {
    char chunk[CHUNK_BYTES];
    const char *at = chunk, *end = chunk + read_chunk(log, chunk);

    while (at < end && self->pending_count < LOG_PENDING_MAX) {
        const char *newline = memchr(at, '\n', (size_t)(end - at));
        if (newline == NULL && end - at < CHUNK_BYTES)
            break;

        if (!log->is_within_line)
            handle_line(self, node, at, (size_t)((newline != NULL ? newline : end) - at));
        log->is_within_line = newline == NULL;
        at = newline != NULL ? newline + 1 : end;
    }

    log->followed_offset += at - chunk;
}

/* ---- entry points ---- */

void log_follower_open(struct log_follower *self, struct log_scanner *scanner, const char *system) {
    self->scanner = scanner;
    self->matcher = line_matcher_open(system);
}

void log_follower_poll(struct log_follower *self) {
    const uint8_t nodes = self->scanner->host->header.cluster.node_count;
    if (self->pending_next == self->pending_count)
        self->pending_next = self->pending_count = 0;

    /* Servers create their logs as they start, so once a second is often enough. */
    const bool ends_second = now_us(self) >= self->flush_us;
    if (ends_second)
        log_scanner_add_new_files(self->scanner);

    self->first_node = (uint8_t)((self->first_node + 1) % nodes);
    for (uint8_t i = 0; i < nodes; i++) {
        const uint8_t node = (uint8_t)((self->first_node + i) % nodes);
        struct node_logs *logs = &self->scanner->node[node];
        for (int file = 0; file < logs->count; file++)
            follow(self, node, &logs->log[file]);
    }

    if (ends_second)
        flush_tails(self);
}

void log_follower_handle_node_start(struct log_follower *self, uint8_t node) {
    self->node[node].tail_from_us = 0;
}

bool log_follower_emit(struct log_follower *self) {
    if (self->pending_next == self->pending_count)
        return false;

    struct event *event = &self->pending[self->pending_next++];
    event->t_us = now_us(self);
    network_emit(&self->scanner->host->sim.network, event);
    return true;
}

void log_follower_close(struct log_follower *self) {
    line_matcher_close(self->matcher);
}
