/* Runs the instances of a service, from the start of their store to their work events.
 *
 * The first instance starts alone, so that it acquires the lock and shows how long a start takes.
 * An instance that waits for the lock prints nothing, so that duration is the only way to know when
 * the others are competing.
 *
 * Each instance's lines arrive through a separate pipe (systems/workload/instance_output.h), so
 * they may be reordered, which would make a handover look like an overlap.  A line therefore waits
 * in a queue until every running instance has reported everything it printed earlier.
 */
#include "systems/workload/service.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/hash.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/network/make_event.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/voters.h"
#include "runtime/program/host.h"
#include "runtime/program/node_protocol.h"
#include "runtime/program/process.h"
#include "runtime/threads/sys.h"
#include "systems/network/frame_headers.h"
#include "systems/node/member.h"
#include "systems/node/state_line.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/writes.h"
#include "systems/workload/instance_output.h"
#include "systems/workload/job_history.h"
#include "systems/workload/patterns.h"

/* How long the first instance runs alone at most.  It may need the others, or start slowly. */
#define HEAD_START_US (8 * US_PER_S)
#define NO_MATCH_TIMEOUT_US (30 * US_PER_S) /* default if --set wait-timeout is not specified */
#define REPEATS_US (3 * US_PER_S) /* a service that repeats one line this long must be working */
#define ELECTION_TIMEOUT_US                                                                        \
    (15 * US_PER_S) /* several nodes may lead for this long after the first work                   \
                     */
enum { REPEATS_MIN = 8, EXITS_MAX = 3 };

static struct network *network_of(const struct service *self) {
    return &self->host->sim.network;
}

static const char *role_of(const struct service *self, uint8_t node) {
    return self->host->node[node].reported.role;
}

static void send_line(struct service *self, uint8_t node, const char *line) {
    (void)process_write_line(&self->host->node[node].process, line, strlen(line));
}

static bool has_worked(const struct service *self) {
    return self->work.lock_count > 0;
}

static const char *subject_noun(const struct service *self) {
    return self->work.nodes_elect_leader ? "program" : "service";
}

void service_init(struct service *self, struct host *host) {
    self->host = host;
    self->store = header_store_nodes(&host->header);
    self->instances = header_instances(&host->header);
    work_init(&self->work, &host->header);

    for (uint8_t i = 0; i < NODES_MAX; i++) {
        self->instance_states[i].first_begun_us = TIME_NEVER;
        self->instance_states[i].begun_us = TIME_NEVER;
        self->instance_states[i].exited_us = TIME_DISTANT_PAST;
    }
}

/* ---- lifecycle ---- */

static void begin_instance(struct service *self, uint8_t node) {
    struct service_instance *instance = &self->instance_states[node];
    instance->begun_us = network_of(self)->now_us;
    instance->first_begun_us = time_min(instance->first_begun_us, instance->begun_us);
    if ((node != 0 && !self->work.nodes_elect_leader) || has_worked(self))
        send_line(self, node, "quiet");
    send_line(self, node, "begin");
}

static void notify_work(struct service *self, enum event_kind kind, uint8_t node) {
    struct event event;
    make_event(&event, network_of(self)->now_us, kind, node);
    work_handle_event(&self->work, &event);
}

void service_handle_command(struct service *self, const struct command *command) {
    if (set_is_empty(self->instances))
        return;

    struct event event;
    make_event(&event, network_of(self)->now_us, EVENT_COMMAND, NODE_NONE);
    event.command = *command;
    work_handle_event(&self->work, &event);
}

void service_sync_nodes(struct service *self) {
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (!set_has(self->instances, i))
            continue;

        const struct network_node *node = &network_of(self)->node[i];
        struct service_instance *instance = &self->instance_states[i];
        if (node->alive != instance->is_alive) {
            notify_work(self, node->alive ? EVENT_START : EVENT_STOP, i);
            instance->begun_us = TIME_NEVER;
            instance->exited_us = TIME_DISTANT_PAST;
            instance->clock_real_us = sys_real_ns() / 1000;
            if (node->alive && instance->should_run)
                begin_instance(self, i);
        } else if (node->paused != instance->is_paused) {
            notify_work(self, node->paused ? EVENT_PAUSE : EVENT_RESUME, i);
        }

        instance->is_alive = node->alive;
        instance->is_paused = node->paused;
    }
}

/* ---- roles ---- */

static const char *store_role(const struct service *self, const char *role, bool leads) {
    if (text_equal(role, ROLE_NAME_STARTING) || text_equal(role, ROLE_NAME_UNKNOWN))
        return role;
    if (text_equal(role, ROLE_NAME_EXITED) || text_equal(role, "stopped"))
        return ROLE_NAME_UNKNOWN;
    return leads ? header_leader_role_name(&self->host->header) : "store";
}

bool service_handle_store_state(struct service *self, uint8_t node, const struct state_line *line) {
    struct parsed_line state = { .fields = STATE_HAS_ROLE };
    text_copy(state.role, sizeof state.role, store_role(self, line->role, line->is_leader));
    const bool has_changed = !text_equal(state.role, role_of(self, node));
    host_handle_state(self->host, node, &state);
    return has_changed;
}

/* Returns when an instance started at begun_us is assumed to compete for the lock.  Several start
 * concurrently, which takes longer than the first one did alone. */
static int64_t competes_from_us(const struct service *self, int64_t begun_us) {
    if (self->startup_duration_us == 0)
        return TIME_NEVER;
    return time_plus(begun_us, self->startup_duration_us * 3 / 2 + US_PER_S / 2);
}

static const char *role_by_work(const struct service *self, uint8_t node) {
    const struct service_instance *instance = &self->instance_states[node];
    /* Roles follow the lines that have been emitted, so they must not expect later ones yet. */
    const int64_t now_us = network_of(self)->now_us;
    const int64_t known_us = time_max(now_us - WORK_LAG_US, self->printed_us);

    if (set_has(work_leaders(&self->work, known_us), node))
        return "leader";
    if (set_has(work_all_workers(&self->work, known_us), node) && !self->work.nodes_elect_leader)
        return ROLE_NAME_WORKING;
    if (now_us >= competes_from_us(self, instance->begun_us) ||
        self->work.instance[node].worked_us >= instance->begun_us)
        return self->work.nodes_elect_leader ? "follower" : ROLE_NAME_STANDBY;
    return instance->exited_us != TIME_DISTANT_PAST ? ROLE_NAME_RESTARTING : ROLE_NAME_STARTING;
}

/* Reports nodes that stop leading first, so that a handover never shows two leaders. */
static void update_roles(struct service *self) {
    if (self->work.nodes_elect_leader && !system_setup(&self->host->header)->has_roles_by_work)
        return;

    const int64_t now_us = network_of(self)->now_us;
    const bool is_any_working = !set_is_empty(
        set_union(work_all_workers(&self->work, now_us), work_leaders(&self->work, now_us)));
    for (int leaders = 0; leaders < 2; leaders++) {
        for (uint8_t i = 0; i < NODES_MAX; i++) {
            /* A paused instance keeps its role until another one works. */
            const struct network_node *node = &network_of(self)->node[i];
            if (!set_has(self->instances, i) || !node->alive || (node->paused && !is_any_working))
                continue;

            struct parsed_line state = { .fields = STATE_HAS_ROLE };
            text_copy(state.role, sizeof state.role, role_by_work(self, i));
            if (text_equal(state.role, "leader") != leaders ||
                text_equal(state.role, role_of(self, i)))
                continue;

            self->host->node[i].has_reported_leader = false;
            host_handle_state(self->host, i, &state);
        }
    }
}

/* ---- replies ---- */

void service_handle_frame(struct service *self, uint8_t node, const uint8_t *frame, size_t length) {
    struct service_instance *instance = &self->instance_states[node];
    if (!set_has(self->instances, node) || self->work.nodes_elect_leader)
        return;

    if (self->work.instance[node].first_packet_us == 0) /* this frame replies to it */
        notify_work(self, EVENT_SEND, node);

    /* An acknowledgement or a reset grants no lock. */
    const struct frame_headers headers = frame_headers_parse(frame, length);
    if ((headers.protocol == PROTOCOL_TCP || headers.protocol == PROTOCOL_UDP) &&
        headers.data_bytes > 0)
        instance->reply_real_us[instance->reply_count++ % SERVICE_REPLIES_MAX] =
            sys_real_ns() / 1000;
}

/* Returns false only if the instance certainly received no data between the two times. */
static bool may_have_reply(const struct service_instance *instance, int64_t from_real_us,
                           int64_t until_real_us) {
    for (uint64_t age = 1; age <= instance->reply_count; age++) {
        if (age > SERVICE_REPLIES_MAX)
            return true;

        const int64_t reply_us =
            instance->reply_real_us[(instance->reply_count - age) % SERVICE_REPLIES_MAX];
        if (reply_us <= until_real_us)
            return reply_us >= from_real_us;
    }

    return false;
}

/* Sets work_line.is_offline of a --works line whose printed_us is still real time. */
static void mark_offline(struct service *self, struct event *event) {
    struct service_instance *instance = &self->instance_states[event->node];
    const uint8_t lock = work_find_lock(&self->work, event->custom_name);
    if (lock == WORK_LOCKS_MAX || self->work.nodes_elect_leader)
        return;

    const int64_t before_us = instance->line_real_us[lock];
    instance->line_real_us[lock] = system_event(event)->printed_us;
    work_line(event)->is_offline =
        before_us > 0 && !may_have_reply(instance, before_us, instance->line_real_us[lock]);
}

/* ---- lines ---- */

static void enqueue(struct service *self, const struct event *event) {
    const int64_t printed_us = system_event(event)->printed_us;
    int at = self->queue_count++;
    for (; at > 0 && system_event(&self->queue[at - 1])->printed_us > printed_us; at--)
        self->queue[at] = self->queue[at - 1];
    self->queue[at] = *event;
}

static void parse_field(const char **at, char *out, size_t bytes) {
    const size_t length = strcspn(*at, "\t");
    struct text text = text_init(out, bytes);
    text_append_n(&text, *at, length);
    *at += length + ((*at)[length] == '\t');
}

static void on_work(struct service *self, uint8_t node, const char *at) {
    struct event event;
    struct system_event *fields = system_event(&event);
    system_event_init(&event, 0, SYSTEM_EVENT_WORK, node);
    fields->work_kind = (uint8_t)((uint64_t)instance_output_parse_number(&at) % PATTERN_KINDS);
    fields->printed_us = instance_output_parse_number(&at);
    fields->merged_line_count = (uint32_t)instance_output_parse_number(&at);
    (void)instance_output_parse_number(&at); /* all --works patterns mean the same here */

    struct work_line *line = work_line(&event);
    parse_field(&at, event.custom_name, sizeof event.custom_name);
    parse_field(&at, line->job, sizeof line->job);
    parse_field(&at, line->token, sizeof line->token);
    parse_field(&at, line->text, sizeof line->text);
    enqueue(self, &event);
}

static void on_exit_line(struct service *self, uint8_t node, const char *at) {
    struct event event;
    system_event_init(&event, 0, SYSTEM_EVENT_EXIT, node);
    system_event(&event)->exit_status = (uint8_t)instance_output_parse_number(&at);
    system_event(&event)->printed_us = instance_output_parse_number(&at);
    text_copy(event.custom_text, sizeof event.custom_text, at);
    enqueue(self, &event);
}

/* Saves the last lines for an error message, and counts repetitions. */
static void on_unmatched_line(struct service *self, const char *line) {
    const uint64_t fingerprint = hash_without_numbers(line);
    if (fingerprint != self->fingerprint) {
        self->fingerprint = fingerprint;
        self->repeat_count = 0;
        self->repeats_from_us = network_of(self)->now_us;
    }

    self->repeat_count++;
    memmove(self->unmatched_lines[0], self->unmatched_lines[1],
            sizeof self->unmatched_lines - sizeof self->unmatched_lines[0]);
    text_copy(self->unmatched_lines[SERVICE_UNMATCHED_LINES - 1], sizeof self->unmatched_lines[0],
              line);
}

/* `since` is the real time since which the instance is blocked, or NULL if it no longer is. */
static void on_blocked(struct service *self, uint8_t node, const char *since) {
    struct event event;
    system_event_init(&event, network_of(self)->now_us, SYSTEM_EVENT_STORE_WAIT, node);
    event.has_ended = since == NULL;
    event.span_from_us =
        since != NULL
            ? instance_output_to_cluster_us(instance_output_parse_number(&since), event.t_us)
            : self->work.instance[node].store_wait_since_us;
    if (event.span_from_us == TIME_NEVER)
        return;

    network_emit(network_of(self), &event);
    work_handle_event(&self->work, &event);
}

bool service_handle_line(struct service *self, uint8_t node, const char *line) {
    const char *rest = line + strcspn(line, " ");
    rest += *rest == ' ';

    if (text_starts_with(line, "clock "))
        self->instance_states[node].clock_real_us = instance_output_parse_number(&rest);
    else if (text_starts_with(line, "work "))
        on_work(self, node, rest);
    else if (text_starts_with(line, "exit "))
        on_exit_line(self, node, rest);
    else if (text_starts_with(line, "output "))
        on_unmatched_line(self, rest);
    else if (text_starts_with(line, "blocked "))
        on_blocked(self, node, rest);
    else if (text_equal(line, "unblocked"))
        on_blocked(self, node, NULL);
    else
        return false;

    return true;
}

/* Returns true if every running instance has reported all its output up to real_us. */
static bool is_complete(const struct service *self, int64_t real_us) {
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (set_has(self->instances, i) && network_is_running(network_of(self), i) &&
            self->instance_states[i].clock_real_us < real_us)
            return false;
    }

    return true;
}

static bool has_lasted(const struct service_instance *instance, int64_t now_us) {
    return instance->first_matched_us != 0 &&
           now_us - instance->first_matched_us >= EARLY_FAILURE_US;
}

static void count_early_failures(struct service_instance *instance, const struct event *event) {
    const struct system_event *fields = system_event(event);
    if (system_event_kind(event) != SYSTEM_EVENT_EXIT) {
        if (instance->first_matched_us == 0)
            instance->first_matched_us = fields->printed_us;
        return;
    }

    const bool is_early_failure = fields->exit_status != 0 && instance->first_matched_us != 0 &&
                                  !has_lasted(instance, fields->printed_us);
    instance->early_failure_count = is_early_failure ? instance->early_failure_count + 1 : 0;
    instance->first_matched_us = 0;
}

static void update_startup(struct service *self, const struct event *event) {
    const struct system_event *fields = system_event(event);
    struct service_instance *instance = &self->instance_states[event->node];
    count_early_failures(instance, event);
    if (system_event_kind(event) == SYSTEM_EVENT_EXIT) {
        instance->exited_us = fields->printed_us;
        instance->begun_us = fields->printed_us + MEMBER_RESTART_DELAY_US;
        text_copy(instance->stderr_tail, sizeof instance->stderr_tail, event->custom_text);
    } else if (self->startup_duration_us == 0 && fields->work_kind != WORK_ENDS) {
        /* Up to one work period of that time may have been spent waiting for the first job. */
        const int64_t took_us = time_max(time_minus(fields->printed_us, instance->begun_us), 1);
        self->startup_duration_us =
            time_max(took_us - self->work.every_us, time_min(took_us, HEAD_START_US));
        for (uint8_t i = 0; i < NODES_MAX; i++) {
            if (set_has(self->instances, i) && network_of(self)->node[i].alive)
                send_line(self, i, "quiet");
        }
    }
}

static void check_groups(struct service *self, const struct event *event) {
    const char *token = work_line(event)->token;
    uint64_t number;
    if (token[0] != '\0' && !text_parse_uint(token, strlen(token), &number))
        (void)err_describe(&self->group_error, ERR_USAGE,
                           "the group `token` matched `%s` on %s, but a fencing token must be an "
                           "unsigned integer of up to 64 bits",
                           token, node_name(event->node));
    else if (work_find_lock(&self->work, event->custom_name) == WORK_LOCKS_MAX)
        (void)err_describe(
            &self->group_error, ERR_USAGE,
            "the group `lock` matched more than %d different locks, such as `%s` and `%s`; if it "
            "identifies a job that must run only once, name the group `job`",
            (int)WORK_LOCKS_MAX, self->work.lock[0].name, event->custom_name);
}

bool service_emit_line(struct service *self) {
    struct network *network = network_of(self);
    if (self->queue_count == 0 ||
        (service_has_space(self) && !is_complete(self, system_event(&self->queue[0])->printed_us)))
        return false;

    struct event event = self->queue[0];
    struct system_event *fields = system_event(&event);
    memmove(self->queue, self->queue + 1, (size_t)--self->queue_count * sizeof *self->queue);
    if (system_event_kind(&event) == SYSTEM_EVENT_WORK && fields->work_kind == WORK_PIECE)
        mark_offline(self, &event);

    /* Preserve the order even if cluster time has not advanced. */
    self->printed_us =
        time_min(time_max(instance_output_to_cluster_us(fields->printed_us, network->now_us),
                          self->printed_us + 1),
                 network->now_us);
    fields->printed_us = self->printed_us;
    event.t_us = network->now_us;

    if (system_event_kind(&event) == SYSTEM_EVENT_WORK && fields->work_kind != WORK_ENDS)
        check_groups(self, &event);

    if (system_event_kind(&event) == SYSTEM_EVENT_WORK)
        job_history_annotate(&self->jobs, system_setup(&self->host->header), &self->work, &event);

    network_emit(network, &event);
    work_handle_event(&self->work, &event);
    update_startup(self, &event);
    update_roles(self);
    return true;
}

/* ---- startup ---- */

static void start_instances(struct service *self) {
    const bool is_all = self->work.nodes_elect_leader || has_worked(self) ||
                        network_of(self)->now_us >=
                            time_plus(self->instance_states[0].first_begun_us, HEAD_START_US) ||
                        !network_of(self)->node[0].alive;

    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (!set_has(self->instances, i) || self->instance_states[i].should_run ||
            (i > 0 && !is_all))
            continue;

        self->instance_states[i].should_run = true;
        if (network_of(self)->node[i].alive)
            begin_instance(self, i);
    }
}

/* Returns the running instances that may not be competing for the lock yet. */
static struct node_set starting_instances(const struct service *self) {
    struct node_set starting = SET_EMPTY;
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (set_has(self->instances, i) && network_is_running(network_of(self), i) &&
            network_of(self)->now_us <
                competes_from_us(self, self->instance_states[i].first_begun_us))
            starting = set_with(starting, i);
    }

    return starting;
}

static enum work_kind first_pattern(const struct service *self) {
    return self->work.uses_begin_end ? WORK_BEGINS : WORK_PIECE;
}

bool service_election_is_overdue(const struct service *self) {
    return has_worked(self) &&
           network_of(self)->now_us >= self->work.lock[0].first_us + ELECTION_TIMEOUT_US;
}

void service_describe_startup_delay(const struct service *self, struct text *out) {
    if (!has_worked(self))
        text_appendf(out, "no line of the %s has matched %s", subject_noun(self),
                     patterns_option_name(first_pattern(self)));
    else if (!set_is_empty(starting_instances(self)))
        text_appendf(out, "waiting for the other instances to start");
    else if (work_cadence_is_known(&self->work, network_of(self)->now_us))
        text_append(out, "one node must work alone for a while");
    else
        text_appendf(
            out,
            "too few lines have matched to determine how often the %s works: use --every DUR%s",
            subject_noun(self),
            self->work.uses_begin_end ||
                    (self->work.lock[0].sampled_gap_count > 0 && !self->work.nodes_elect_leader)
                ? ""
                : ". A line that is printed only once, when a node becomes the leader or starts "
                  "working, needs --begins and --ends instead of --works");
}

static bool will_not_match(const struct service *self) {
    const int64_t now_us = network_of(self)->now_us,
                  timeout_us = self->host->header.programs.wait_timeout_us;
    const int64_t waited_us = time_minus(now_us, self->instance_states[0].first_begun_us);
    if (timeout_us > 0)
        return waited_us >= timeout_us;

    /* Between its jobs a scheduled service may print anything. */
    const int64_t idle_us = 2 * self->work.every_us;
    return waited_us >= NO_MATCH_TIMEOUT_US + idle_us ||
           self->work.instance[0].exit_count >= EXITS_MAX ||
           (!self->work.nodes_elect_leader && self->repeat_count >= REPEATS_MIN &&
            now_us - self->repeats_from_us >= REPEATS_US + idle_us);
}

#define PORT_HINT "Check that it connects to this --store on the default port."

/* Returns true if the first instance failed right after its first match, and no instance has lasted
 * longer. */
static bool has_early_failure(const struct service *self) {
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (has_lasted(&self->instance_states[i], network_of(self)->now_us))
            return false;
    }

    return self->instance_states[0].early_failure_count > 0 && !self->has_seen_fault;
}

static enum err describe_exit_failure(const struct service *self, struct err_info *info) {
    const char *tail = self->instance_states[0].stderr_tail;
    struct text text = err_info_begin(info);
    text_appendf(&text, "the service cannot start: it exited %u times",
                 (unsigned)self->work.instance[0].exit_count);
    if (!has_worked(self))
        text_appendf(&text, ", and no line matched %s", patterns_option_name(first_pattern(self)));
    if (tail[0] != '\0')
        text_appendf(&text, "; its last output: %s", tail);
    if (text_find(tail, strlen(tail), "refused") >= 0)
        err_info_add_detail(info, PORT_HINT);
    return ERR_USAGE;
}

static enum err describe_no_match(const struct service *self, struct err_info *info) {
    const struct program_config *programs = &self->host->header.programs;
    const int64_t waited_us = network_of(self)->now_us - self->instance_states[0].first_begun_us;
    struct text text = err_info_begin(info);
    if (programs->wait_timeout_us == 0 && waited_us < NO_MATCH_TIMEOUT_US)
        text_append(&text, "the service keeps printing the same kind of line, and no line matched");
    else
        text_appendf(&text, "within %s, no line of the %s matched", short_seconds(waited_us).data,
                     subject_noun(self));

    text_append_char(&text, ' ');
    patterns_describe_option(programs_setup(programs), first_pattern(self), &text);
    if (self->repeat_count > 0)
        err_info_add_detail(info, "Its last lines were:");
    else
        text_append(&text, "; it printed nothing");

    bool is_refused = false;
    for (int i = 0; i < SERVICE_UNMATCHED_LINES; i++) {
        is_refused |=
            text_find(self->unmatched_lines[i], strlen(self->unmatched_lines[i]), "refused") >= 0;
        if (self->unmatched_lines[i][0] != '\0')
            err_info_add_detail(info, "    %s", self->unmatched_lines[i]);
    }

    if (self->work.nodes_elect_leader)
        err_info_add_detail(info, STORE_HINT);
    if (is_refused && !self->work.nodes_elect_leader)
        err_info_add_detail(info, PORT_HINT);
    else if (programs->wait_timeout_us == 0)
        err_info_add_detail(info, "%s",
                            self->work.every_us == 0
                                ? "If it works only periodically, use --every DUR."
                                : "If it needs longer to start, use --set wait-timeout=DUR.");
    return ERR_USAGE;
}

/* Returns ERR_USAGE if the service will never start in a way that can be checked. */
static enum err check_start(const struct service *self, struct err_info *info) {
    const int64_t now_us = network_of(self)->now_us;
    const int64_t limit_us = header_startup_timeout_us(&self->host->header);
    if (!has_worked(self) && !will_not_match(self))
        return ERR_NONE;
    if (!has_worked(self))
        return self->work.instance[0].exit_count > 1 ? describe_exit_failure(self, info)
                                                     : describe_no_match(self, info);
    if (has_early_failure(self) && self->instance_states[0].early_failure_count >= EXITS_MAX)
        return describe_exit_failure(self, info);

    if (now_us < time_plus(self->work.lock[0].first_us, limit_us))
        return ERR_NONE;

    struct text text = err_info_begin(info);
    text_appendf(&text, "the %s did not start within %s: ", subject_noun(self),
                 short_seconds(limit_us).data);
    service_describe_startup_delay(self, &text);
    return ERR_USAGE;
}

/* Warns about a standby instance that has exited, since it may be unable to take over. */
static void warn_of_exits(struct service *self) {
    for (uint8_t i = 1; i < NODES_MAX; i++) {
        if (self->work.instance[i].exit_count == 0 ||
            self->work.instance[i].worked_us != TIME_DISTANT_PAST)
            continue;

        struct text note = text_local(NOTE_BYTES);
        text_appendf(&note, "the service on %s exited before any fault: %s", node_name(i),
                     self->instance_states[i].stderr_tail);
        network_emit_note(network_of(self), NOTE_WARNING, note.data);
        return;
    }
}

enum err service_tick(struct service *self, struct err_info *info) {
    struct network *network = network_of(self);
    start_instances(self);
    update_roles(self);
    if (self->group_error.text[0] != '\0') {
        *info = self->group_error;
        return ERR_USAGE;
    }

    if (self->is_ready)
        return ERR_NONE;

    self->is_ready = !self->is_blocked_by_system && !has_early_failure(self) &&
                     work_cadence_is_known(&self->work, network->now_us) &&
                     set_is_empty(starting_instances(self));
    if (!self->is_ready)
        return self->has_seen_fault ? ERR_NONE : check_start(self, info);

    warn_of_exits(self);
    network_emit_node(network, EVENT_READY, NODE_NONE);
    notify_work(self, EVENT_READY, NODE_NONE);
    return ERR_NONE;
}
