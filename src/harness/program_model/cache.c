/* Queries node programs and caches their responses for the model checker. */
#include "harness/program_model/cache.h"

#include <stdlib.h>
#include <string.h>

#include "harness/program_model/index.h"
#include "harness/program_model/program_check.h"
#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/search.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/term.h"
#include "runtime/program/response.h"
#include "runtime/program/response_diff.h"
#include "runtime/program/startup_check.h"
#include "runtime/program/node_protocol.h"
#include "runtime/program/process.h"
#include "runtime/program/reported_state.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/memory.h"

enum {
    INITIAL_ENTRIES = 1024,
    /* With up to this many messages, a crash may leave any subset of them sent.  With more, it
     * leaves a prefix. */
    SUBSET_MESSAGES_MAX = 6,
    TIME_SHIFT_MS = 1000000000,
};

/* Sampling rates: the first *_SAMPLES queries of a kind are repeated, then one in *_ONE_IN. */
enum { CLOCK_SAMPLES = 64, CLOCK_ONE_IN = 64, INIT_SAMPLES = 4, INIT_ONE_IN = 256 };

/* Distinct seeds are multiples of SEED_UNIT = 2^4 * 3^2 * 5^3 * 7 * 11 * 13.  A seed used as a
 * unique number is then unique, while `150 + seed % 150` has the same value as with seed 0. */
enum { SEED_UNIT = 18018000, SEEDS_PER_NODE = 23 };
/* Distance between the seeds of adjacent nodes in the timed exhaustive search.  With equal timeouts
 * all nodes would become candidates simultaneously, and the search would not get past the
 * interleavings.  The random runs cover that case. */
enum { SEED_STAGGER = 50 };
static_assert(1LL * SEED_UNIT * SEEDS_PER_NODE * EXPLORE_NODES_MAX <= INT32_MAX,
              "a seed is an int");

uint16_t cache_set_error(struct cache *self, enum err err, const char *text) {
    if (self->err != ERR_NONE)
        return 0;
    self->err = err_describe(&self->info, err, "%s", text);
    return 0;
}

uint32_t cache_index_add(struct index *index, uint64_t key, uint32_t number) {
    /* Double the table before it gets more than half full. */
    const struct index old = *index;
    const uint32_t size = old.entries == NULL ? 0 : old.mask + 1;
    if (old.entries == NULL || 2 * (old.count + 1) > size) {
        const uint32_t larger = size == 0 ? INITIAL_ENTRIES : 2 * size;
        struct index_entry *entry = xcalloc(larger, sizeof *entry);

        *index = (struct index){ entry, larger - 1, old.count };
        /* Free entries have the key 0, which no caller uses, so copying them changes nothing. */
        for (uint32_t i = 0; i < size; i++)
            *index_find_slot(index, old.entries[i].key) = old.entries[i];
        free(old.entries);
    }

    *index_find_slot(index, key) = (struct index_entry){ key, number };
    index->count++;
    return number;
}

static void free_step(struct cached_step *step) {
    if (!step->shares_response)
        response_free(&step->response);
    free(step->outcome);
    free(step->exit_description);
}

void cache_close(struct cache *self) {
    for (int node = 0; node < EXPLORE_NODES_MAX; node++)
        process_close(&self->process[node]);
    process_close(&self->spare_process);
    for (uint32_t i = 1; i <= self->step_count; i++)
        free_step(&self->step[i]);
    for (uint32_t i = 1; i <= self->value_count; i++)
        free(self->value[i]);

    free(self->step);
    free(self->value_index.entries);
    free(self->set_index.entries);
    free(self->local_index.entries);
    free(self->step_index.entries);
}

/* ---- JSON values and local states ---- */

/* Copies a JSON value to `out` without whitespace, renaming nodes as in cache_intern_value().
 * Returns a fingerprint of the copy that does not depend on the order of object keys. */
static uint64_t copy_json(const struct cache *self, const char *value, const uint8_t *rename,
                          struct text *out) {
    const enum json_type type = json_type_of(value);
    const size_t start = out->length;
    if (type == JSON_OBJECT || type == JSON_ARRAY) {
        uint64_t sum = type;
        struct json_member member;
        text_append_char(out, type == JSON_OBJECT ? '{' : '[');

        for (uint64_t i = 0; json_next(&value, &member); i++) {
            /* Hash a member with its key, or a list element with its position. */
            uint64_t pair[2] = { i, 0 };
            if (i > 0)
                text_append_char(out, ',');
            if (type == JSON_OBJECT) {
                pair[0] = copy_json(self, member.name, rename, out);
                text_append_char(out, ':');
            }

            pair[1] = copy_json(self, member.value, rename, out);
            sum += search_fingerprint(pair, sizeof pair);
        }

        text_append_char(out, type == JSON_OBJECT ? '}' : ']');
        return search_fingerprint(&sum, sizeof sum);
    }

    const bool string = type == JSON_STRING;
    /* Any string or key that equals a node's name is treated as a reference to that node. */
    for (uint8_t node = 0; string && rename != NULL && node < self->header->cluster.node_count;
         node++) {
        if (json_string_equals(value, program_peer_name(self->header, node).data))
            text_appendf(out, "\"%s\"", program_peer_name(self->header, rename[node]).data);
    }

    /* Copy the value unless it was renamed above.  json_length() cannot be used for a number or
     * literal at the end of the text. */
    if (out->length == start)
        text_append_n(out, value, string ? json_length(value) : strcspn(value, ",]} \t\r\n"));

    return search_fingerprint(out->data + start, out->length - start);
}

uint16_t cache_intern_value(struct cache *self, const char *json, const uint8_t *rename) {
    struct text text = text_init(self->line, sizeof self->line);
    /* Values with equal fingerprints are assumed equal. */
    const uint64_t key = copy_json(self, json, rename, &text);
    const uint32_t known = index_find(&self->value_index, key);
    if (known != 0)
        return (uint16_t)known;

    if (self->value_count == CACHE_IDS_MAX) {
        return cache_set_error(
            self, ERR_BUDGET,
            "the nodes send more than 65,000 different values: remove clocks and "
            "counters from messages and `memory`");
    }

    self->value[++self->value_count] = xstrdup(text.data);
    self->memory_bytes += text.length + 1 + sizeof *self->value;
    return (uint16_t)cache_index_add(&self->value_index, key, self->value_count);
}

uint16_t cache_set_with(struct cache *self, uint16_t set, uint16_t value, bool is_exclusive) {
    /* A set is a list in descending order, so equal sets share an id. */
    const uint32_t key = (uint32_t)set << 16 | value;
    const struct value_set old = self->set[set];
    uint16_t with = old.max_value == value ? set : (uint16_t)index_find(&self->set_index, key);
    if (with != 0 || !is_exclusive || self->err != ERR_NONE)
        return with;

    if (old.max_value > value) {
        with =
            cache_set_with(self, cache_set_with(self, old.rest, value, true), old.max_value, true);
    } else {
        if (self->set_count == CACHE_IDS_MAX)
            return cache_set_error(self, ERR_BUDGET, "too many message sets");
        with = (uint16_t)++self->set_count;
        self->set[with] = (struct value_set){ value, set };
    }

    return (uint16_t)cache_index_add(&self->set_index, key, with);
}

uint16_t cache_intern_local(struct cache *self, const struct local_state *local) {
    const uint64_t key = search_fingerprint(local, offsetof(struct local_state, after_crash));
    const uint32_t known = index_find(&self->local_index, key);
    if (known != 0)
        return (uint16_t)known;
    if (self->local_count == CACHE_IDS_MAX) {
        return cache_set_error(self, ERR_BUDGET,
                               "the nodes have more than 65,000 different `memory` values: remove "
                               "clocks and counters from `memory`");
    }

    memcpy(&self->local[++self->local_count], local, offsetof(struct local_state, after_crash));
    self->memory_bytes += sizeof *local;
    return (uint16_t)cache_index_add(&self->local_index, key, self->local_count);
}

/* Returns the local state of a crashed node: its stored value and the reported fields that survive
 * a crash. */
static uint16_t intern_crashed_local(struct cache *self, uint8_t node,
                                     struct reported_state reported, uint16_t stored) {
    struct local_state crashed;
    /* Local states are compared as bytes, so the padding must be zero, too. */
    memset(&crashed, 0, sizeof crashed);
    crashed.node = node;
    crashed.reported = reported_state_after_crash(&reported);
    crashed.stored = stored;
    return cache_intern_local(self, &crashed);
}

uint16_t cache_after_crash(struct cache *self, uint16_t number) {
    struct local_state *local = &self->local[number];
    if (local->after_crash == 0)
        local->after_crash =
            intern_crashed_local(self, local->node, local->reported, local->stored);
    return local->after_crash;
}

/* ---- parsing a response ---- */

/* Lists the outcomes of a step: the complete response, which leads to the local state `after`, and
 * every crash partway through it.  `output` holds the messages and stores in order; a store is a
 * message to NODE_NONE. */
static void list_outcomes(struct cache *self, struct cached_step *step,
                          const struct local_state *after, const struct step_send *output,
                          int outputs) {
    const struct local_state *before = &self->local[step->local];
    struct step_outcome outcome[OUTCOMES_MAX];
    uint32_t count = 0;
    outcome[count++] = (struct step_outcome){ (UINT64_C(1) << outputs) - 1,
                                              cache_intern_local(self, after), step->send_count };

    /* Add the crashes within each sequence [first, end) of messages between two stores. */
    uint16_t stored = before->stored;

    for (int first = 0, end = 0; end <= outputs; end++) {
        if (end < outputs && output[end].to != NODE_NONE)
            continue;

        const bool subsets = end - first <= SUBSET_MESSAGES_MAX;
        const uint64_t all = subsets ? (UINT64_C(1) << (end - first)) - 1 : (uint64_t)(end - first);
        /* `choice` is a subset mask for a short sequence and a prefix length for a long one.  A
         * crash before the first output or after the last is a separate move, so both are
         * skipped. */
        for (uint64_t choice = first == 0; choice < all + (end < outputs); choice++) {
            const uint64_t sent_mask = subsets ? choice : (UINT64_C(1) << choice) - 1;
            struct step_outcome crash = { .done_mask =
                                              ((UINT64_C(1) << first) - 1) | sent_mask << first };
            struct node_set missed = SET_EMPTY;
            bool in_order = true; /* links are FIFO */
            for (const struct step_send *send = step->send; send < step->send + step->send_count;
                 send++) {
                const bool sent = (crash.done_mask >> send->bit & 1) != 0;
                if (!sent)
                    missed = set_with(missed, send->to);
                else if (set_has(missed, send->to))
                    in_order = false;
                crash.send_count += sent;
            }

            if (!in_order)
                continue;

            /* The node reports its state in the last line, so a crash leaves the reported state
             * unchanged. */
            crash.local = intern_crashed_local(self, before->node, before->reported, stored);
            outcome[count++] = crash;
        }

        if (end < outputs)
            stored = output[end].body;
        first = end + 1;
    }

    step->outcome = xmalloc(count * sizeof outcome[0]);

    memcpy(step->outcome, outcome, count * sizeof outcome[0]);
    step->outcome_count = count;
}

/* Records the timer and lease durations of a `state` line.  The lease is rounded down, so that
 * rounding cannot create an overlap. */
static void record_durations(struct cached_step *step, const struct parsed_line *state) {
    if ((state->fields & STATE_HAS_WAKE) != 0 && state->wake_us != TIME_NEVER)
        step->wake_ms = (int32_t)(state->wake_us / US_PER_MS);
    if ((state->fields & STATE_HAS_LEASE) != 0 || state->is_lease_null)
        step->lease_ms = (int32_t)(state->lease_us / US_PER_MS);
}

/* Parses step->response and fills in the rest of the step. */
static void parse_response(struct cache *self, struct cached_step *step) {
    const struct local_state *before = &self->local[step->local];
    struct local_state after;
    memcpy(&after, before, sizeof after);
    if (step->input == INPUT_WAKE)
        after.has_timer = false;

    /* A new incarnation starts as a follower without a leader. */
    if (step->input >= INPUT_INIT) {
        after.is_alive = true;
        reported_state_restart(&after.reported);
    }

    step->is_invalid = step->response_status != RESPONSE_COMPLETE;
    step->wake_ms = DURATION_UNCHANGED;
    step->lease_ms = DURATION_UNCHANGED;

    struct step_send output[OUTPUTS_MAX];
    uint8_t outputs = 0;
    unsigned reports = 0;
    const char *line;

    for (size_t at = 0, length; response_next_line(&step->response, &at, &line, &length);) {
        struct parsed_line parsed;
        if (!program_parse_line(self->header, line, length, &parsed, NULL))
            step->is_invalid = true;
        if (parsed.kind == PARSED_UNKNOWN_DEST)
            step->is_invalid = true;
        if (parsed.kind == PARSED_INIT_OK)
            self->waived_faults |= parsed.fault_tolerance.waived;

        /* A `state` line updates only the fields it contains. */
        if (parsed.kind == PARSED_STATE) {
            if ((parsed.fields & STATE_HAS_WAKE) != 0)
                after.has_timer = parsed.wake_us != TIME_NEVER;
            if ((parsed.fields & STATE_HAS_MEMORY) != 0)
                after.memory = cache_intern_value(self, parsed.memory, NULL);
            record_durations(step, &parsed);
            self->reports_leases |= (parsed.fields & STATE_HAS_LEASE) != 0;
            reports |= reported_state_update(&after.reported, after.node, &parsed);
        }

        if (parsed.kind != PARSED_MESSAGE && parsed.kind != PARSED_STORE)
            continue;
        if (outputs == OUTPUTS_MAX) {
            cache_set_error(self, ERR_BUDGET,
                            "a response has more than 63 messages: too many to explore");
            return;
        }

        const bool stores = parsed.kind == PARSED_STORE;
        const char *json = stores ? parsed.stored_value : parsed.body;
        const struct step_send send = { stores ? NODE_NONE : parsed.to, outputs,
                                        cache_intern_value(self, json, NULL) };
        output[outputs++] = send;
        if (stores)
            after.stored = send.body;
    }

    for (uint8_t to = 0; to < self->header->cluster.node_count; to++) {
        for (int i = 0; i < outputs; i++) {
            if (output[i].to == to)
                step->send[step->send_count++] = output[i];
        }
    }

    const bool follows = (reports & CHANGED_LEADER) != 0 && after.reported.leader != after.node;
    step->followed_leader = follows ? after.reported.leader : NODE_NONE;
    step->is_leader = reported_state_is_leader(&after.reported);
    step->reports_leading = (reports & CHANGED_LEADERSHIP) != 0;
    step->term = after.reported.term;
    step->term_decreases = term_is_newer(before->reported.term, step->term);
    self->has_terms |= step->term != TERM_NONE;
    self->has_named_terms |= term_is_named(step->term);
    self->has_leases |= step->is_leader && step->lease_ms > 0;
    list_outcomes(self, step, &after, output, outputs);
}

/* ---- querying a program ---- */

/* Returns the seed for a query.  If seeds vary, they differ between nodes, and usually between a
 * node's terms, incarnations and times. */
static uint32_t seed_for(const struct cache *self, const struct local_state *local, uint32_t input,
                         uint16_t now_ms) {
    if (self->seed_override != 0)
        return self->seed_override;

    const uint32_t stagger =
        self->method.random_runs_done ? local->node * (uint32_t)SEED_STAGGER : 0;
    if (!self->method.varies_seeds && (self->vary_flags & VARY_SEED) == 0)
        return stagger;

    /* The factor keeps the first terms of the first incarnations distinct. */
    const uint32_t incarnation = input >= INPUT_INIT ? input - INPUT_INIT : 0;
    const uint32_t term = local->reported.term == TERM_NONE ? 0 : term_number(local->reported.term);
    const uint32_t slot = (term + 7 * incarnation + now_ms) % SEEDS_PER_NODE;
    return stagger + SEED_UNIT * (1 + slot * EXPLORE_NODES_MAX + local->node);
}

const char *cache_input_body(const struct cache *self, uint32_t input) {
    if (input < INPUT_WAKE)
        return self->value[(uint16_t)input];
    if (input >= INPUT_INJECTED)
        return strchr(self->config->messages[input - INPUT_INJECTED],
                      '{'); /* skip leading whitespace */
    return input == INPUT_WAKE ? "{\"type\":\"wake\"}" : "{\"type\":\"resign\"}";
}

/* Writes an input line to the node's process, including the node's memory if `with_memory`. */
static void write_input(struct cache *self, const struct local_state *local, uint32_t input,
                        uint16_t now_ms, bool with_memory) {
    struct text line = text_init(self->line, sizeof self->line);
    /* The varied time is much later and advances by a prime, so that it hits every remainder. */
    const int64_t later_ms = TIME_SHIFT_MS + (int64_t)self->query_count++ * 1009 % TIME_SHIFT_MS;
    /* Value 0 is NULL, which means no memory or, for `init`, nothing stored. */
    const struct line_envelope head = { .from =
                                            input < INPUT_WAKE ? (uint8_t)(input >> 16) : NODE_NONE,
                                        .to = local->node,
                                        .now_ms =
                                            (self->vary_flags & VARY_TIME) != 0 ? later_ms : now_ms,
                                        .seed = seed_for(self, local, input, now_ms),
                                        .memory = with_memory ? self->value[local->memory] : NULL };
    program_begin_line(self->header, &head, &line);

    if (input < INPUT_INIT) {
        text_append(&line, cache_input_body(self, input));
    } else {
        program_append_init(self->header, local->node, self->value[local->stored],
                            input - INPUT_INIT, &line);
    }

    text_append_char(&line, '}');
    REQUIRE(!line.truncated);
    /* A program's exit is detected when reading. */
    if (!process_write_line(&self->process[local->node], line.data, line.length))
        cache_set_error(self, ERR_USAGE, "a node responds without reading its stdin");
}

/* Replaces a process with the spare, and starts a new spare. */
static void replace_process(struct cache *self, struct process *process) {
    /* Files in a program's directory are state that the search cannot roll back. */
    self->wrote_files |= process_has_files(process);
    process_close(process);
    while (process->pid == 0 && self->err == ERR_NONE) { /* twice if there was no spare yet */
        *process = self->spare_process;
        memset(&self->spare_process, 0, sizeof self->spare_process);
        self->err = process_start(&self->spare_process, self->launcher, self->command, &self->info);
    }
}

/* Reads a node's next response into *out and returns how it ended.  Fails the search if the machine
 * is overloaded. */
static enum response_status read_response(struct cache *self, uint8_t node, int64_t timeout_ns,
                                          struct response *out) {
    const enum response_status end = response_read(out, &self->process[node], timeout_ns);
    if (end == RESPONSE_CPU_STARVED)
        self->err = response_starved_error(node_name(node), &self->info);
    return end;
}

enum query_mode {
    QUERY_CONTINUE,      /* the process continues from its current state */
    QUERY_WITH_MEMORY,   /* the input includes the memory of the local state */
    QUERY_REUSE_PROCESS, /* `init` goes to a process that was already initialized */
};

/* Sends the query in `step` to the node's program and fills in the rest of the step.  An `init`
 * goes to a new process, except with QUERY_REUSE_PROCESS. */
static void query_program(struct cache *self, struct cached_step *step, enum query_mode mode) {
    const struct local_state *local = &self->local[step->local];
    struct process *process = &self->process[local->node];
    const bool init = step->input >= INPUT_INIT, exited = process->pid == 0;
    const bool starts = init && (mode != QUERY_REUSE_PROCESS || exited);
    if (exited || (starts && self->has_received_input[local->node]))
        replace_process(self, process);
    if (self->err != ERR_NONE)
        return;

    self->has_received_input[local->node] = true;
    if (exited && !init) { /* the new process must learn its name first */
        write_input(self, &(struct local_state){ .node = local->node }, INPUT_INIT + 1, 0, false);
        if (read_response(self, local->node, RESPONSE_INIT_TIMEOUT_NS, &step->response) ==
            RESPONSE_CPU_STARVED)
            return;
    }

    write_input(self, local, step->input, step->now_ms, mode == QUERY_WITH_MEMORY);
    /* The timeout for an `init` includes program startup. */
    step->response_status =
        read_response(self, local->node, starts ? RESPONSE_INIT_TIMEOUT_NS : RESPONSE_TIMEOUT_NS,
                      &step->response);
    if (step->input == INPUT_INIT + 1 && starts && self->err == ERR_NONE)
        self->err = startup_check_response(self->header, process, &step->response,
                                           step->response_status, &self->info);

    /* Output after the `state` line violates the protocol. */
    if (step->response_status == RESPONSE_COMPLETE && buffer_bytes(&process->output) > 0)
        step->response_status = RESPONSE_EXTRA_OUTPUT;
    if (step->response_status == RESPONSE_EXITED) {
        struct text exit = text_local(EVENT_TEXT_BYTES);
        process_describe_exit(process, &exit);
        step->exit_description = xstrdup(exit.data);
    }

    parse_response(self, step);
}

bool cache_repeat_step(struct cache *self, uint32_t number, bool with_memory,
                       struct memory_gap *gap) {
    const struct cached_step *step = &self->step[number];
    struct cached_step repeated = { .local = step->local,
                                    .now_ms = step->now_ms,
                                    .input = step->input };
    query_program(self, &repeated, with_memory ? QUERY_WITH_MEMORY : QUERY_CONTINUE);
    if (self->err != ERR_NONE) {
        free_step(&repeated);
        return true;
    }

    bool same = repeated.outcome[0].local == step->outcome[0].local &&
                repeated.outcome[0].done_mask == step->outcome[0].done_mask &&
                repeated.send_count == step->send_count;
    for (int i = 0; same && i < step->send_count; i++)
        same =
            repeated.send[i].to == step->send[i].to && repeated.send[i].body == step->send[i].body;
    same &= repeated.is_invalid == step->is_invalid;
    if (self->method.is_timed)
        same &= repeated.wake_ms == step->wake_ms && repeated.lease_ms == step->lease_ms;
    else if (explore_checks_property(self->config, PROPERTY_SINGLE_LEADER))
        same &=
            /* Untimed mode must not miss a lease that is reported only at another time. */
            !repeated.is_leader || repeated.lease_ms <= 0;

    if (!same && gap != NULL) {
        struct text text = text_init(gap->difference, sizeof gap->difference);
        const char *exit =
            step->exit_description != NULL ? step->exit_description : repeated.exit_description;
        response_diff_describe(&step->response, &repeated.response, &text);
        if (exit != NULL)
            text_appendf(&text, " (it exited with %s)", exit);
    }

    /* A misbehaving process would also fail the next query. */
    if (repeated.is_invalid)
        process_kill(&self->process[self->local[step->local].node]);

    free_step(&repeated);
    return same;
}

/* Aborts the search so that it restarts with self->required_method. */
static void restart_with_required_method(struct cache *self) {
    cache_set_error(self, ERR_BUDGET, "these programs require a different search method");
}

/* Sends the query of the newest step, a restart, to a process that was already initialized.  Timed
 * mode has a restart step for each time, and --send has one for each of many stored values, so
 * starting a process for each would dominate the run time.  Samples verify that a reused process
 * responds like a new one. */
static void query_init_in_used_process(struct cache *self, struct cached_step *step) {
    query_program(self, step, QUERY_REUSE_PROCESS);
    const bool is_sample =
        ++self->reused_init_count <= INIT_SAMPLES || self->reused_init_count % INIT_ONE_IN == 0;
    if (!step->is_invalid && (!is_sample || cache_repeat_step(self, self->step_count, true, NULL)))
        return;

    self->required_method.needs_fresh_process = true;
    restart_with_required_method(self);
}

/* Returns true if the response of the newest step differs at a later time but is reproducible at
 * its own time. */
static bool depends_on_time(struct cache *self) {
    self->vary_flags = VARY_TIME;
    const bool same = cache_repeat_step(self, self->step_count, true, NULL);
    self->vary_flags = 0;
    return !same && cache_repeat_step(self, self->step_count, true, NULL);
}

/* Restarts an untimed search in timed mode if the newest step reports a lease, or is a sample whose
 * response depends on the time.  determinism_verify_memory() catches what the samples miss. */
static void detect_clock_use(struct cache *self, const struct cached_step *step) {
    const bool is_sample =
        self->step_count <= CLOCK_SAMPLES || self->step_count % CLOCK_ONE_IN == 0;
    self->required_method.is_timed =
        self->has_leases && explore_checks_property(self->config, PROPERTY_SINGLE_LEADER);

    /* Test twice: a counter that is missing from the memory can also change one response. */
    if (!self->required_method.is_timed && is_sample && step->input < INPUT_INIT)
        self->required_method.is_timed = depends_on_time(self);
    if (self->required_method.is_timed && !self->has_leases)
        self->required_method.is_timed = depends_on_time(self);

    if (self->required_method.is_timed)
        restart_with_required_method(self);
}

/* Fails the search if a --send message got no response.  That does not violate the protocol, but it
 * leaves the node's `memory` unknown. */
static void reject_missing_response(struct cache *self, const struct cached_step *step) {
    const bool is_injected = step->input >= INPUT_INJECTED && step->input < INPUT_INIT;
    if (!is_injected || step->response_status != RESPONSE_TIMED_OUT ||
        step->response.line_count > 0)
        return;

    cache_set_error(self, ERR_USAGE,
                    text_temp("%s did not respond to %s: every response must end with a `state`, "
                              "including the response to a --send message",
                              node_name(self->local[step->local].node),
                              cache_input_body(self, step->input)));
}

uint32_t cache_step(struct cache *self, struct node_query query, enum query_kind kind) {
    const bool speculative = kind == QUERY_SPECULATIVE;
    const uint32_t known = cache_lookup(self, query), input = query.input;
    if (known != 0 || self->err != ERR_NONE)
        return known;
    /* Step 0 is unused.  The array doubles whenever the next number is a power of two. */
    if ((self->step_count & (self->step_count + 1)) == 0)
        self->step = xrealloc(self->step, 2 * (self->step_count + 1) * sizeof *self->step);

    struct cached_step *step = &self->step[++self->step_count];
    const struct local_state *node = &self->local[query.local];
    *step = (struct cached_step){ .local = query.local, .now_ms = query.now_ms, .input = input };

    /* An `init` depends only on the node, its incarnation and its stored value, so an earlier
     * response can save starting a process. */
    const bool has_many_inits = self->method.is_timed || self->config->message_count > 0;
    const bool reuses =
        has_many_inits && !self->method.needs_fresh_process && input > INPUT_INIT + 1;
    const bool shares = input >= INPUT_INIT && !reuses && !self->method.varies_seeds;
    for (const struct cached_step *earlier = self->step + 1; shares && earlier < step; earlier++) {
        const struct local_state *other = &self->local[earlier->local];
        if (earlier->input != input || earlier->now_ms != step->now_ms ||
            earlier->response_status != RESPONSE_COMPLETE)
            continue;
        if (other->node != node->node || other->stored != node->stored)
            continue;

        step->response = earlier->response;
        step->shares_response = true;
    }

    if (step->shares_response)
        parse_response(self, step);
    else if (reuses)
        query_init_in_used_process(self, step);
    else
        query_program(self, step, QUERY_WITH_MEMORY);
    self->memory_bytes += sizeof *step + step->outcome_count * sizeof *step->outcome;

    reject_missing_response(self, step);
    if (self->err == ERR_NONE && !self->method.is_timed && !step->is_invalid)
        detect_clock_use(self, step);
    if (self->err != ERR_NONE)
        return 0;

    /* Kill the process, since a hang would also be blamed on the next query.  No query follows an
     * invalid response to the first `init`. */
    if (step->is_invalid && input != INPUT_INIT + 1)
        process_kill(&self->process[node->node]);
    if (step->is_invalid && speculative)
        return self->step_count;

    return cache_index_add(&self->step_index, query_key(query), self->step_count);
}

uint32_t cache_first_step(struct cache *self, uint8_t node) {
    const uint16_t initial = intern_crashed_local(self, node, reported_state_initial(), 0);
    return cache_step(self, (struct node_query){ initial, .input = INPUT_INIT + 1 },
                      QUERY_REACHABLE);
}
