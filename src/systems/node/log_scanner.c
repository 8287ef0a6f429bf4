/* Searches the growing logs of a cluster for a string, one chunk at a time. */
#include "systems/node/log_scanner.h"

#include <dirent.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "runtime/program/host.h"
#include "runtime/program/process.h"
#include "runtime/program/redact_file.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/log_search.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/system_setup.h"

enum {
    CHUNK_BYTES = 32 * 1024, /* packet forwarding waits while a chunk is read */
    CONTEXT_BYTES = 60,      /* quoted before the match */
};

/* ---- the files ---- */

static void add_log(struct node_logs *logs, const char *path) {
    for (int i = 0; i < logs->count; i++) {
        if (text_equal(logs->log[i].path, path))
            return;
    }

    if (logs->count == NODE_LOGS_MAX || strlen(path) >= LOG_PATH_BYTES)
        logs->is_incomplete = true;
    else
        memcpy(logs->log[logs->count++].path, path, strlen(path) + 1);
}

void log_scanner_add_new_files(struct log_scanner *self) {
    const struct trace_header *header = &self->host->header;
    for (uint8_t node = 0; node < header->cluster.node_count; node++) {
        if (self->node[node].count > 0)
            continue;

        struct text output = text_local_exact(LOG_PATH_BYTES);
        process_append_log_path(&self->host->node[node].process, &output);
        self->node[node].is_incomplete |= output.truncated;
        add_log(&self->node[node], output.data);
    }

    const char *dir = system_setup(header)->log_dir;
    DIR *entries = dir[0] != '\0' ? opendir(dir) : NULL;
    if (entries == NULL) {
        for (uint8_t node = 0; dir[0] != '\0' && node < header->cluster.node_count; node++)
            self->node[node].is_incomplete = true;
        return;
    }

    for (const struct dirent *entry; (entry = readdir(entries)) != NULL;) {
        for (uint8_t node = 0; node < header->cluster.node_count; node++) {
            if (fnmatch(text_temp("%s.*.log", header_node_name(header, node).data), entry->d_name,
                        0) != 0)
                continue;

            char path[LOG_PATH_BYTES];
            ENSURE(text_format_exact(path, sizeof path, "%s/%s", dir, entry->d_name));
            add_log(&self->node[node], path);
        }
    }

    closedir(entries);
}

static void record_offsets(struct log_scanner *self, bool is_start) {
    self->may_resume = false;
    log_scanner_add_new_files(self);
    for (uint8_t node = 0; node < self->host->header.cluster.node_count; node++) {
        for (int i = 0; i < self->node[node].count; i++) {
            struct scanned_log *log = &self->node[node].log[i];
            struct stat status;
            log->command_offset = stat(log->path, &status) == 0 ? status.st_size : 0;
            if (is_start)
                log->start_offset = log->command_offset;
        }
    }
}

void log_scanner_handle_cluster_start(struct log_scanner *self) {
    record_offsets(self, true);
}

void log_scanner_handle_truncation(struct log_scanner *self, uint8_t node) {
    struct scanned_log *output = &self->node[node].log[0];
    output->start_offset = 0;
    output->command_offset = 0;
    output->next_offset = 0;
    output->followed_offset = 0;
    output->is_within_line = false;
    self->node[node].is_incomplete = true;
}

/* ---- searching ---- */

/* A search that repeats the previous one resumes after the line that it found. */
static void begin_search(struct log_scanner *self, const struct command *search) {
    const struct system_command *fields = system_command(search);
    const bool is_onward = !fields->is_since_start;
    const bool resumes =
        self->may_resume && is_onward &&
        text_equal(fields->search_text, system_command(&self->search)->search_text);
    self->search = *search;
    self->is_searching = true;
    self->may_resume = is_onward;
    self->next_scan_us = 0;

    for (uint8_t node = 0; node < NODES_MAX && !resumes; node++) {
        for (int i = 0; i < self->node[node].count; i++) {
            struct scanned_log *log = &self->node[node].log[i];
            log->next_offset = is_onward ? log->command_offset : log->start_offset;
        }
    }
}

void log_scanner_handle_command(struct log_scanner *self, const struct command *command) {
    if (system_command_kind(command) == SYSTEM_COMMAND_SEARCH_LOG)
        begin_search(self, command);
    else if (command_disturbs(command))
        record_offsets(self, false);
}

/* Appends the line of chunk[0, length) that contains `match`.  Returns the offset of its end. */
static size_t quote_line(const char *chunk, size_t length, const char *match, struct text *out) {
    const char *begin = match, *end = match;
    while (begin > chunk && begin[-1] != '\n')
        begin--;
    while (end < chunk + length && *end != '\n')
        end++;

    if (match - begin > CONTEXT_BYTES) {
        text_append(out, "...");
        begin = match - CONTEXT_BYTES;
        while (begin < match && text_is_continuation(*begin))
            begin++;
    }

    text_append_n(out, begin, (size_t)(end - begin));
    return (size_t)(end - chunk);
}

/* Searches the next chunk of a log.  Returns SEARCH_PENDING if there is more to read. */
static enum search_result scan(struct scanned_log *log, const char *needle, struct text *line) {
    char chunk[CHUNK_BYTES];
    const int file = open(log->path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (file < 0)
        return SEARCH_INCOMPLETE;

    const ssize_t length = pread(file, chunk, sizeof chunk, log->next_offset);
    const char *match = length > 0 ? memmem(chunk, (size_t)length, needle, strlen(needle)) : NULL;

    /* Search the raw log, but quote the line with secrets redacted. */
    const bool is_read = match != NULL
                             ? redact_pread(file, chunk, (size_t)length, log->next_offset) == length
                             : length >= 0;
    close(file);
    if (!is_read)
        return SEARCH_INCOMPLETE;

    if (match != NULL) {
        log->next_offset += (int64_t)quote_line(chunk, (size_t)length, match, line);
        return SEARCH_FOUND;
    }

    /* Overlap the chunks, because a match may straddle the boundary. */
    if (length > SEARCH_TEXT_BYTES + CONTEXT_BYTES)
        log->next_offset += length - (SEARCH_TEXT_BYTES + CONTEXT_BYTES);
    return length == CHUNK_BYTES ? SEARCH_PENDING : SEARCH_ABSENT;
}

static enum search_result scan_node(struct log_scanner *self, uint8_t node, struct text *line) {
    struct node_logs *logs = &self->node[node];
    bool has_more = false;

    for (int i = 0; i < logs->count; i++) {
        const enum search_result result =
            scan(&logs->log[i], system_command(&self->search)->search_text, line);
        if (result == SEARCH_FOUND)
            return result;

        has_more |= result == SEARCH_PENDING;
        logs->is_incomplete |= result == SEARCH_INCOMPLETE;
    }

    if (has_more)
        return SEARCH_PENDING;
    return logs->is_incomplete ? SEARCH_INCOMPLETE : SEARCH_ABSENT;
}

static void emit_result(struct log_scanner *self, enum search_result result, uint8_t node,
                        const char *line) {
    struct network *network = &self->host->sim.network;
    struct event event;
    system_event_init(&event, network->now_us, SYSTEM_EVENT_SEARCHED, node);
    system_event(&event)->search_result = (uint8_t)result;
    text_copy(event.custom_text, sizeof event.custom_text, line);
    network_emit(network, &event);
    self->is_searching = false;
}

static void scan_all_nodes(struct log_scanner *self, int64_t now_us) {
    uint8_t incomplete_node = NODE_NONE;
    bool has_more = false;
    log_scanner_add_new_files(self);

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (!set_has(self->search.nodes, node))
            continue;

        struct text line = text_local(EVENT_TEXT_BYTES);
        const enum search_result result = scan_node(self, node, &line);
        if (result == SEARCH_FOUND) {
            emit_result(self, result, node, line.data);
            return;
        }

        has_more |= result == SEARCH_PENDING;
        if (result == SEARCH_INCOMPLETE)
            incomplete_node = node;
    }

    self->next_scan_us = has_more ? now_us : now_us + LOG_SCANNER_INTERVAL_US;
    if (!has_more && system_command(&self->search)->is_since_start)
        emit_result(self, incomplete_node == NODE_NONE ? SEARCH_ABSENT : SEARCH_INCOMPLETE,
                    incomplete_node, "");
}

int64_t log_scanner_poll(struct log_scanner *self) {
    const int64_t now_us = self->host->sim.network.now_us;
    if (self->is_searching && now_us >= self->next_scan_us)
        scan_all_nodes(self, now_us);
    return self->is_searching ? self->next_scan_us : TIME_NEVER;
}
