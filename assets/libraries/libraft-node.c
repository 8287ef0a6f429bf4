/* libraft, the Raft library of dqlite, as a node.  The library is unchanged: it reaches its disk,
 * its network and its clock through a `struct raft_io`, and this one speaks the node protocol.
 *
 *     sudo apt install libraft-dev libjansson-dev
 *     cc -o libraft-node libraft-node.c -lraft -ljansson
 *     ringleader test -n 3..5 --stable --recover 20s -- ./libraft-node
 *
 * Version 0.15 passes.  With the argument --no-pre-vote, a follower that returns deposes the
 * leader.  No command is ever applied, so there are no snapshots. */
#define _POSIX_C_SOURCE 200809L

#include <jansson.h>
#include <raft.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { REQUESTS_MAX = 256, BARRIER_BYTES = 8 };

static json_int_t now_ms;

/* All that belongs to one life. */
static struct {
    struct raft raft;
    struct raft_io io;
    json_t *names; /* of all nodes; the library calls the first one 1 */
    json_t *disk;  /* {"term": 2, "vote": 1, "log": [...]} */

    raft_io_recv_cb receive;
    raft_io_tick_cb tick;
    json_int_t tick_ms, next_tick_ms;

    /* The library must not be called back before its own call has returned. */
    struct request {
        struct raft_io_send *send;
        struct raft_io_append *append;
    } request[REQUESTS_MAX];
    int request_count;
} node;

static void require(bool holds, const char *what) {
    if (holds)
        return;

    fprintf(stderr, "cannot %s: %s\n", what, raft_errmsg(&node.raft));
    exit(1);
}

static json_int_t get_number(const json_t *object, const char *name) {
    return json_integer_value(json_object_get(object, name));
}

static void set_number(json_t *object, const char *name, json_int_t number) {
    json_object_set_new(object, name, json_integer(number));
}

static const char *get_string(const json_t *object, const char *name) {
    return json_string_value(json_object_get(object, name));
}

/* Writes one line, and frees the body. */
static void say(const char *dest, json_t *body) {
    json_t *line = json_pack("{s:s, s:o}", "dest", dest, "body", body);
    json_dumpf(line, stdout, JSON_COMPACT);
    putchar('\n');
    json_decref(line);
}

static const char *name_of(raft_id id) {
    return json_string_value(json_array_get(node.names, id - 1));
}

static raft_id id_of(const char *name) {
    raft_id id = 1;
    while (strcmp(name_of(id), name) != 0)
        id++;
    return id;
}

static void complete_later(struct request request) {
    require(node.request_count < REQUESTS_MAX, "take more requests");
    node.request[node.request_count++] = request;
}

static void complete_requests(void) {
    for (int i = 0; i < node.request_count; i++) {
        const struct request request = node.request[i];
        if (request.append != NULL)
            request.append->cb(request.append, 0);
        else if (request.send->cb != NULL)
            request.send->cb(request.send, 0);
    }

    node.request_count = 0;
}

/* ---- the log ----
 *
 * Its first entry names the voters, and the others are the barriers with which leaders begin.  So
 * the term and the type say all about an entry. */

static struct raft_buffer encode_voters(void) {
    struct raft_configuration voters;
    struct raft_buffer buffer;

    raft_configuration_init(&voters);
    for (raft_id id = 1; id <= json_array_size(node.names); id++)
        require(raft_configuration_add(&voters, id, name_of(id), RAFT_VOTER) == 0, "add a voter");
    require(raft_configuration_encode(&voters, &buffer) == 0, "encode the voters");
    raft_configuration_close(&voters);
    return buffer;
}

static json_t *add_entries(json_t *list, const struct raft_entry entries[], unsigned count) {
    for (unsigned i = 0; i < count; i++)
        json_array_append_new(list, json_pack("{s:I, s:i}", "term", (json_int_t)entries[i].term,
                                              "type", entries[i].type));
    return list;
}

/* The library frees the entries, and the one batch of memory into which they all point. */
static struct raft_entry *read_entries(const json_t *list) {
    const size_t count = json_array_size(list);
    if (count == 0)
        return NULL;

    const struct raft_buffer batch = encode_voters();
    struct raft_entry *entries = raft_calloc(count, sizeof *entries);
    require(entries != NULL, "allocate entries");

    for (size_t i = 0; i < count; i++) {
        const json_t *entry = json_array_get(list, i);
        entries[i].term = get_number(entry, "term");
        entries[i].type = get_number(entry, "type");
        entries[i].batch = batch.base;
        entries[i].buf.base = batch.base;
        entries[i].buf.len = entries[i].type == RAFT_CHANGE ? batch.len : BARRIER_BYTES;
    }

    return entries;
}

/* ---- the disk ---- */

static json_t *new_disk(void) {
    const struct raft_entry voters = { .term = 1, .type = RAFT_CHANGE };
    return json_pack("{s:i, s:i, s:o}", "term", 1, "vote", 0, "log",
                     add_entries(json_array(), &voters, 1));
}

static int store(void) {
    say("ringleader", json_pack("{s:s, s:O}", "type", "store", "value", node.disk));
    return 0;
}

static int io_load(struct raft_io *io, raft_term *term, raft_id *vote,
                   struct raft_snapshot **snapshot, raft_index *first, struct raft_entry **entries,
                   size_t *count) {
    const json_t *log = json_object_get(node.disk, "log");
    *term = get_number(node.disk, "term");
    *vote = get_number(node.disk, "vote");
    *snapshot = NULL;
    *first = 1;
    *entries = read_entries(log);
    *count = json_array_size(log);
    return 0;
}

static int io_set_vote(struct raft_io *io, raft_id vote) {
    set_number(node.disk, "vote", vote);
    return store();
}

static int io_set_term(struct raft_io *io, raft_term term) {
    set_number(node.disk, "term", term);
    return io_set_vote(io, 0);
}

static int io_append(struct raft_io *io, struct raft_io_append *request,
                     const struct raft_entry entries[], unsigned count, raft_io_append_cb done) {
    add_entries(json_object_get(node.disk, "log"), entries, count);
    request->cb = done;
    complete_later((struct request){ .append = request });
    return store();
}

static int io_truncate(struct raft_io *io, raft_index first) {
    json_t *log = json_object_get(node.disk, "log");
    while (json_array_size(log) >= first)
        json_array_remove(log, first - 1);
    return store();
}

/* ---- the network ---- */

static const char *const message_types[] = {
    [RAFT_IO_APPEND_ENTRIES] = "append_entries",
    [RAFT_IO_APPEND_ENTRIES_RESULT] = "append_entries_result",
    [RAFT_IO_REQUEST_VOTE] = "request_vote",
    [RAFT_IO_REQUEST_VOTE_RESULT] = "request_vote_result",
};

/* The numbers in each type of message. */
#define FIELDS(X)                                                                                  \
    X(append_entries, term)                                                                        \
    X(append_entries, prev_log_index)                                                              \
    X(append_entries, prev_log_term)                                                               \
    X(append_entries, leader_commit)                                                               \
    X(append_entries, n_entries)                                                                   \
    X(append_entries_result, term)                                                                 \
    X(append_entries_result, rejected)                                                             \
    X(append_entries_result, last_log_index)                                                       \
    X(request_vote, term)                                                                          \
    X(request_vote, candidate_id)                                                                  \
    X(request_vote, last_log_index)                                                                \
    X(request_vote, last_log_term)                                                                 \
    X(request_vote, disrupt_leader)                                                                \
    X(request_vote, pre_vote)                                                                      \
    X(request_vote_result, term)                                                                   \
    X(request_vote_result, vote_granted)                                                           \
    X(request_vote_result, pre_vote)

static int io_send(struct raft_io *io, struct raft_io_send *request,
                   const struct raft_message *message, raft_io_send_cb done) {
    require(message->type <= RAFT_IO_REQUEST_VOTE_RESULT, "send such a message");
    const char *type = message_types[message->type];
    json_t *body = json_pack("{s:s}", "type", type);

#define WRITE(kind, field)                                                                         \
    if (strcmp(type, #kind) == 0)                                                                  \
        set_number(body, #field, message->kind.field);
    FIELDS(WRITE)

    if (message->type == RAFT_IO_APPEND_ENTRIES)
        json_object_set_new(body, "entries",
                            add_entries(json_array(), message->append_entries.entries,
                                        message->append_entries.n_entries));
    say(name_of(message->server_id), body);

    request->cb = done;
    complete_later((struct request){ .send = request });
    return 0;
}

static void on_message(const char *sender, const char *type, const json_t *body) {
    struct raft_message message = { .type = RAFT_IO_APPEND_ENTRIES,
                                    .server_id = id_of(sender),
                                    .server_address = sender };
    while (strcmp(message_types[message.type], type) != 0)
        message.type++;

#define READ(kind, field)                                                                          \
    if (strcmp(type, #kind) == 0)                                                                  \
        message.kind.field = get_number(body, #field);
    FIELDS(READ)

    if (message.type == RAFT_IO_APPEND_ENTRIES)
        message.append_entries.entries = read_entries(json_object_get(body, "entries"));
    node.receive(&node.io, &message);
}

/* ---- time and chance ---- */

static raft_time io_time(struct raft_io *io) {
    return now_ms;
}

static int io_random(struct raft_io *io, int min, int max) {
    return min + rand() % (max - min);
}

static void on_wake(void) {
    node.next_tick_ms = now_ms + node.tick_ms;
    node.tick(&node.io);
}

/* ---- a life ---- */

static int io_init(struct raft_io *io, raft_id id, const char *address) {
    return 0;
}

/* Real nodes do not tick in step, so the first tick comes at a random time. */
static int io_start(struct raft_io *io, unsigned tick_ms, raft_io_tick_cb tick,
                    raft_io_recv_cb receive) {
    node.receive = receive;
    node.tick = tick;
    node.tick_ms = tick_ms;
    node.next_tick_ms = now_ms + io_random(io, 1, tick_ms);
    return 0;
}

static void io_close(struct raft_io *io, raft_io_close_cb done) {
    done(io);
}

/* One process may serve many lives, so nothing of the last one may be left. */
static void end_life(void) {
    if (node.disk != NULL)
        raft_close(&node.raft, NULL);

    json_decref(node.names);
    json_decref(node.disk);
    memset(&node, 0, sizeof node);
}

static void on_init(const json_t *body, bool has_pre_vote) {
    static struct raft_fsm no_commands = { .version = 1 };
    const char *name = get_string(body, "node_id");
    json_t *stored = json_object_get(body, "stored");

    end_life();
    node.names = json_incref(json_object_get(body, "node_ids"));
    node.disk = json_is_null(stored) ? new_disk() : json_incref(stored);
    node.io = (struct raft_io){
        .version = 1,
        .init = io_init,
        .start = io_start,
        .close = io_close,
        .load = io_load,
        .set_term = io_set_term,
        .set_vote = io_set_vote,
        .append = io_append,
        .truncate = io_truncate,
        .send = io_send,
        .time = io_time,
        .random = io_random,
    };

    say("ringleader",
        json_pack("{s:s, s:I}", "type", "init_ok", "in_reply_to", get_number(body, "msg_id")));
    require(raft_init(&node.raft, &node.io, &no_commands, id_of(name), name) == 0, "initialize");
    raft_set_pre_vote(&node.raft, has_pre_vote);
    require(raft_start(&node.raft) == 0, "start");
}

static void report(void) {
    static const char *const roles[] = { "unavailable", "follower", "candidate", "leader" };
    raft_id leader_id;
    const char *leader;
    raft_leader(&node.raft, &leader_id, &leader);

    json_t *state = json_pack("{s:s, s:s, s:s?}", "type", "state", "role",
                              roles[raft_state(&node.raft)], "leader", leader);
    set_number(state, "term", node.raft.current_term);
    set_number(state, "wake_in_ms", node.next_tick_ms > now_ms ? node.next_tick_ms - now_ms : 1);
    say("ringleader", state);
    fflush(stdout);
}

int main(int argc, char **argv) {
    const bool has_pre_vote = argc < 2 || strcmp(argv[1], "--no-pre-vote") != 0;
    char *line = NULL;
    size_t size = 0;

    while (getline(&line, &size, stdin) > 0) {
        json_t *input = json_loads(line, 0, NULL);
        require(input != NULL, "read a line");

        const json_t *body = json_object_get(input, "body");
        const char *sender = get_string(input, "src"), *type = get_string(body, "type");
        now_ms = get_number(input, "now_ms");
        srand(get_number(input, "seed"));

        if (strcmp(sender, "ringleader") != 0)
            on_message(sender, type, body);
        else if (strcmp(type, "init") == 0)
            on_init(body, has_pre_vote);
        else if (strcmp(type, "wake") == 0)
            on_wake();

        complete_requests();
        report();
        json_decref(input);
    }

    end_life();
    free(line);
    return 0;
}
