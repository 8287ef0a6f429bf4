/* systems/system.h - the parts that system.c uses: sandboxes, clients and the naming of packets. */
#pragma once

#include <sys/types.h>

#include "systems.h"

/* ==== The first process in a sandbox (member.c).
 *
 * It runs the service, the state command and the client.  It exits when its stdin closes, however
 * ringleader has ended, and the kernel then kills everything in the sandbox.  Its stdin is a
 * socket, on which it first sends the sandbox's packet socket.  After that both sides exchange
 * lines:
 *
 *   to it     freeze, thaw, shutdown, write NUMBER, read
 *             disk DELAY_US         of each fsync; TIME_NEVER: it hangs; DISK_FAILS
 *   from it   state LINE            from the state command; `unknown` if that is silent
 *             wrote LINE            once for each `write`: the client's answer
 *             found LINE            each line that the client reads, and then
 *             read whole|failed     once for each `read`
 *             note TEXT, warning TEXT, error TEXT
 */

enum { DISK_FAILS = -1 };
/* The environment variables that pass the shell command of each job. */
extern const char *const job_variables[JOB_COUNT];

/* ==== A member's own machine, made of Linux namespaces (sandbox.c).
 *
 * It has its own processes, mounts, host name and network.  Its only interface, eth0, leads to a
 * packet socket.  The kernel removes everything when the first process in it exits.  The calling
 * process must have no threads.
 */

#define SANDBOX_NETWORK "10.77.0." /* A is 1; the same number ends its hardware address */
enum { SANDBOX_MTU_BYTES = 9000 }; /* most messages are one packet */

/* Moves this process into a new sandbox; its next child is the first process there.  Returns the
 * packet socket (non-blocking); -1: *info says what the kernel refused, and what to do. */
int sandbox_open(uint8_t node, uint8_t nodes, struct err_info *info);
/* For that first process: mounts /proc, /etc/hosts, and an empty /run and /dev/shm.  The run's
 * `folder` and `logs` (may be NULL) stay visible even below those two.  False: *info. */
bool sandbox_mount(uint8_t node, uint8_t nodes, const char *folder, const char *logs,
                   struct err_info *info);
/* Joins the sandbox that this process has opened; children are processes there.  False: errno. */
bool sandbox_enter(pid_t opener);

/* Passes a descriptor over a local socket; -1 says that there is none. */
bool sandbox_send_fd(int socket, int fd);
/* Waits for it; closed on exec.  -1: there is none, or the other end has closed. */
int sandbox_receive_fd(int socket);

/* ==== The numbers that clients write, and which of them get lost (clients.c).
 *
 * Each client writes one number at a time.  After every fault, once a single leader is left, all of
 * them read back while writing goes on.  A confirmed number is lost if a read lacks it but has a
 * later one (a "fresh" read), so a replica that merely lags proves nothing.  If no read is fresh
 * within READ_TIMEOUT_US, stale reads count; the leader's then counts in any case.  A write that
 * was not confirmed is never lost.  Times are cluster time.
 */

#define WRITE_EVERY_US (100 * US_PER_MS)
#define READ_AFTER_US (2 * US_PER_S) /* a fault: by then an old leader has shown up */
#define READ_TIMEOUT_US (15 * US_PER_S)

struct written {
    int64_t asked_us, confirmed_us; /* TIME_NEVER: not confirmed, or known to be gone */
    struct node_set found_by;       /* in their last read */
    uint8_t node;                   /* with by_leader as in struct write_span */
    bool by_leader;
};

/* Writes of one node that become one event. */
struct batch {
    uint32_t count;
    int64_t from_us, until_us;
};

struct client {
    size_t number;             /* that it writes now; 0: none */
    int64_t write_us, read_us; /* the earliest time for the next one */
    int64_t reading_us;        /* when its last read began */
    int reads;                 /* under way; only the last one counts */
};

/* Zero it and set `sink` to begin; free `written` at the end. */
struct clients {
    struct event_sink *sink; /* borrowed; gets CONFIRM, LOST and READ */
    int64_t now_us;          /* set by the owner */
    struct written *written; /* owned; number n is [n - 1] */
    size_t count, room;
    bool no_memory;
    int64_t newest_us; /* when the newest confirmed write was asked for; 0: none was */
    struct client client[NODES_MAX];
    struct batch batch[2][NODES_MAX][2]; /* [lost or confirmed][node][by_leader] */
    int64_t reported_us;                 /* when confirmations were last emitted */
    int64_t wanted_us;                   /* a read back of all up to then is due; 0: none is */
    struct reading {
        struct node_set readers; /* empty: none is under way */
        struct node_set leader, asked, whole, fresh;
        int64_t begun_us, until_us; /* it judges what was confirmed until then */
        size_t judged;              /* numbers, once all have read */
    } reading;
};

/* The number that this client is to write now; 0: none. */
size_t clients_next_write(struct clients *self, uint8_t client);
/* The client's answer.  leader: the node that it says took the write, or NODE_NONE. */
void clients_wrote(struct clients *self, uint8_t client, bool confirmed, uint8_t leader);
/* Its node has died: pending answers will not come. */
void clients_forget(struct clients *self, uint8_t client);

/* Discards the read under way and asks for a new one. */
void clients_want_read(struct clients *self);
/* The clients that are to start reading now.  able: those that can; empty: not now. */
struct node_set clients_next_reads(struct clients *self, struct node_set able,
                                   struct node_set leader);
void clients_found(struct clients *self, uint8_t client, uint64_t number);
void clients_read(struct clients *self, uint8_t client, bool whole);

enum { CLIENTS_EVENTS_MAX = 6 * NODES_MAX + 1 };
/* Emits what is due, at most CLIENTS_EVENTS_MAX events; call it ten times a second.  Returns the
 * clients whose reads it has just given up on. */
struct node_set clients_report(struct clients *self);

/* ==== Naming packets, and choosing those that become events (traffic.c).
 *
 * Each directed link reports election messages and messages not seen lately, both rate-limited; one
 * heartbeat a second; and one other packet every few seconds.  The rest are only counted.
 */

/* What the names of later packets on a link depend on. */
struct link_memory {
    uint16_t atoms[12]; /* Erlang: the places, plus 1, in its cache of the atoms that we know */
    bool dry_run;       /* MongoDB: the last vote request was for a pre-vote */
};

struct payload {
    const uint8_t *at;
    size_t length;
    bool to_server;
    struct link_memory *memory;
    const struct link_memory *back; /* of the opposite link */
};

/* A big-endian number, and the bytes from `offset` on.  Beyond the end: 0, and none. */
uint64_t payload_number(struct payload self, size_t offset, size_t bytes);
struct payload payload_from(struct payload self, size_t offset);

enum { TRAFFIC_PORTS_MAX = 16, TRAFFIC_RECENT_MAX = 24 };

/* An entry of a small cache; the least recently seen one is replaced. */
struct traffic_recent {
    uint32_t key; /* 0: free */
    uint32_t value;
    int64_t seen_us;
};

struct traffic_link {
    struct traffic_recent names[TRAFFIC_RECENT_MAX];
    struct traffic_recent sizes[TRAFFIC_RECENT_MAX];       /* value: the last interval, in ms */
    struct traffic_recent connections[TRAFFIC_RECENT_MAX]; /* value: the next sequence number */
    struct link_memory memory;
    int64_t election_us, news_us, heartbeat_us, data_us; /* when each token bucket is full again */
    uint32_t packets;
    uint64_t bytes;
};

struct traffic_port {
    uint16_t number;
    uint8_t protocol;
    char word[EVENT_WORD_BYTES];
};

struct traffic {
    struct traffic_port ports[TRAFFIC_PORTS_MAX];
    size_t port_count;
    bool knows_heartbeats; /* one was recognised, so there is no need to guess */
    struct traffic_link links[NODES_MAX][NODES_MAX];
};

struct packet_summary {
    char name[EVENT_WORD_BYTES];
    char detail[64];  /* "tcp 2380, 84 B" */
    uint32_t term;    /* or TERM_NONE */
    bool routine;     /* a heartbeat or steady data */
    uint32_t packets; /* on this link since the last reported one, this one included */
    uint64_t bytes;   /* the same */
};

/* `ports` is like "6379=redis 7000=gossip", or empty.  False: it is malformed. */
bool traffic_init(struct traffic *self, const char *ports);
/* For every Ethernet frame, a broadcast once for each receiver; now_us >= 0 never falls.  True: it
 * is to be reported, as *out says. */
bool traffic_packet(struct traffic *self, int64_t now_us, uint8_t from, uint8_t to,
                    const uint8_t *frame, size_t length, struct packet_summary *out);
