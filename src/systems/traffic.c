/* Names the packets of real systems, and chooses the few that become events.
 *
 * Each packet is read on its own, so a message that is split in two may stay unnamed.  Names are
 * for people: no verdict depends on them.  They are our constants, never text from a packet. */
#include "systems/traffic.h"

#include <string.h>

#include "base/macros.h"
#include "base/node.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "trace/event.h"
#include "trace/term.h"

/* In rising order of interest. */
enum packet_kind {
    PACKET_UNNAMED,
    PACKET_BACKGROUND, /* never reported as new, however rare */
    PACKET_DATA,       /* reported as new when it starts */
    PACKET_HEARTBEAT,
    PACKET_ELECTION,
};

struct packet_name {
    enum packet_kind kind;
    const char *word;
    uint32_t term;  /* or TERM_NONE */
    uint8_t number; /* follows the word, unless it is 0 */
};

/* clang-format off */
#define BACKGROUND(word) { PACKET_BACKGROUND, word, TERM_NONE, 0 }
#define DATA(word) { PACKET_DATA, word, TERM_NONE, 0 }
#define ELECTION(word) { PACKET_ELECTION, word, TERM_NONE, 0 }
#define HEARTBEAT { PACKET_HEARTBEAT, "heartbeat", TERM_NONE, 0 }
#define HEARTBEAT_ACK { PACKET_HEARTBEAT, "heartbeat ack", TERM_NONE, 0 }
/* clang-format on */
#define NAME(braces) ((struct packet_name)braces)
#define BYTES(literal) literal, sizeof(literal) - 1

static const struct packet_name unnamed = { PACKET_UNNAMED, NULL, TERM_NONE, 0 };

uint64_t payload_number(struct payload self, size_t offset, size_t bytes) {
    uint64_t number = 0;
    if (offset + bytes > self.length)
        return 0;
    for (size_t i = 0; i < bytes; i++)
        number = number << 8 | self.data[offset + i];
    return number;
}

struct payload payload_from(struct payload self, size_t offset) {
    if (offset > self.length)
        offset = self.length;
    self.data += offset;
    self.length -= offset;
    return self;
}

static uint64_t little_endian(struct payload p, size_t offset, size_t bytes) {
    uint64_t number = 0;
    while (bytes-- > 0)
        number = number << 8 | payload_number(p, offset + bytes, 1);
    return number;
}

static uint64_t decimal(struct payload p) {
    uint64_t number = 0;
    for (size_t i = 0; i < p.length && p.data[i] >= '0' && p.data[i] <= '9'; i++) {
        number = number * 10 + (uint64_t)(p.data[i] - '0');
    }
    return number;
}

static bool starts(struct payload p, const char *text, size_t length) {
    return p.length >= length && memcmp(p.data, text, length) == 0;
}

/* Moves past the first occurrence of the text, if there is one. */
static bool skip_past(struct payload *p, const char *text, size_t length) {
    const uint8_t *found = memmem(p->data, p->length, text, length);
    if (found != NULL)
        *p = payload_from(*p, (size_t)(found - p->data) + length);
    return found != NULL;
}

static struct payload skip_lines(struct payload p, int lines) {
    while (lines-- > 0) {
        if (!skip_past(&p, BYTES("\n")))
            p.length = 0;
    }
    return p;
}

static struct packet_name in_term(struct packet_name name, uint64_t term) {
    name.term = term > 0 && term <= TERM_NUMBER_MAX ? (uint32_t)term : TERM_NONE;
    return name;
}

static struct packet_name better(struct packet_name a, struct packet_name b) {
    return b.kind > a.kind ? b : a;
}

static struct packet_name vote_answer(bool pre_vote, bool granted) {
    if (pre_vote)
        return NAME(ELECTION(granted ? "pre-vote granted" : "pre-vote refused"));
    return NAME(ELECTION(granted ? "vote granted" : "vote refused"));
}

/* A text that identifies a message.  Lists have the most interesting first, and end with "". */
struct pattern {
    const char *text;
    size_t length;
    struct packet_name name;
};

static struct packet_name by_patterns(struct payload p, const struct pattern *pattern) {
    while (pattern->length > 0 && !skip_past(&p, pattern->text, pattern->length))
        pattern++;
    return pattern->name;
}

#define BY_TYPE(names, type) ((type) < COUNT_OF(names) ? (names)[type] : unnamed)

/* ---- the protocols ---- */

static struct packet_name read_http(struct payload p) {
    static const struct pattern patterns[] = {
        { BYTES("HTTP/1.1 "), BACKGROUND("HTTP response") },
        { BYTES("HTTP/1.0 "), BACKGROUND("HTTP response") },
        { BYTES("GET /patroni "), ELECTION("GET /patroni") }, /* who is best placed to lead? */
        { BYTES("GET /raft/probing"), BACKGROUND("probe") },
        { BYTES(" HTTP/1."), DATA("HTTP request") },
        { BYTES(""), BACKGROUND("data") },
    };
    return by_patterns(p, patterns);
}

static struct packet_name read_tls(struct payload p) {
    return starts(p, BYTES("\x16\x03")) ? NAME(DATA("TLS handshake")) : unnamed;
}

/* Sentinel has one command for a question and a vote request: `*` stands for no candidate. */
static struct packet_name read_redis(struct payload p) {
    static const struct pattern patterns[] = {
        { BYTES("OF\r\n$2\r\nNO\r\n"), ELECTION("REPLICAOF NO ONE") },
        { BYTES("\nSLAVEOF\r"), ELECTION("REPLICAOF") },
        { BYTES("\nREPLICAOF\r"), ELECTION("REPLICAOF") },
        { BYTES("\nPSYNC\r"), ELECTION("PSYNC") },
        { BYTES("+FULLRESYNC "), ELECTION("full resync") },
        { BYTES("+CONTINUE"), ELECTION("partial resync") },
        { BYTES("\nPING\r"), HEARTBEAT },
        { BYTES("-READONLY "), DATA("write refused") },
        { BYTES("-NOREPLICAS "), DATA("write refused") },
        { BYTES("-CLUSTERDOWN "), DATA("write refused") },
        { BYTES("-MOVED "), DATA("redirect") },
        { BYTES("\nSADD\r"), DATA("write") },
        { BYTES("__sentinel__:hello"), BACKGROUND("hello") },
        { BYTES("\nACK\r"), BACKGROUND("replication ack") },
        { BYTES("+PONG\r"), BACKGROUND("heartbeat ack") },
        { BYTES(""), BACKGROUND("data") },
    };

    if (skip_past(&p, BYTES("\nis-master-down-by-addr\r\n"))) {
        if (starts(skip_lines(p, 7), BYTES("*")))
            return NAME(ELECTION("is master down?"));
        return in_term(NAME(ELECTION("vote request")), decimal(skip_lines(p, 5)));
    }

    struct payload answer = p;
    if (!p.to_server && skip_past(&answer, BYTES("*3\r\n:"))) {
        if (starts(skip_lines(answer, 1), BYTES("$40\r"))) {
            return in_term(NAME(ELECTION("vote")), decimal(payload_from(skip_lines(answer, 3), 1)));
        }
        if (starts(skip_lines(answer, 1), BYTES("$1\r\n*"))) {
            return NAME(ELECTION(decimal(answer) == 1 ? "master is down" : "master is up"));
        }
    }

    return by_patterns(p, patterns);
}

static struct packet_name read_redis_bus(struct payload p) {
    static const struct packet_name names[] = {
        HEARTBEAT,
        HEARTBEAT_ACK,
        DATA("MEET"),
        ELECTION("FAIL"),
        DATA("PUBLISH"),
        ELECTION("vote request"),
        ELECTION("vote granted"),
        ELECTION("UPDATE"),
        ELECTION("manual failover"),
    };
    struct packet_name best = BACKGROUND("data");

    while (skip_past(&p, BYTES("RCmb"))) {
        const uint64_t type = payload_number(p, 8, 2), epoch = payload_number(p, 12, 8);
        best = better(best, in_term(BY_TYPE(names, type), epoch));
    }

    return best;
}

static uint64_t take_varint(struct payload *p) {
    uint64_t number = 0, byte = 0x80;
    for (unsigned shift = 0; shift < 64 && byte >= 0x80; shift += 7) {
        byte = payload_number(*p, 0, 1);
        number |= (byte & 0x7f) << shift;
        *p = payload_from(*p, 1);
    }

    return number;
}

/* Protocol Buffers within HTTP.  A message of Raft always has its first six fields, in order. */
static struct packet_name read_etcd(struct payload p) {
    enum { TO = 2, TERM = 4, INDEX = 6, REJECT = 10, VOTE_ANSWER = 6, PRE_VOTE_ANSWER = 18 };
    static const struct packet_name names[] = {
        [2] = DATA("proposal"),
        [3] = DATA("append"),
        [4] = DATA("append ack"),
        [5] = ELECTION("vote request"),
        [7] = DATA("snapshot"),
        [8] = HEARTBEAT,
        [9] = HEARTBEAT_ACK,
        [13] = ELECTION("transfer leadership"),
        [14] = ELECTION("timeout now"),
        [15] = BACKGROUND("read index"),
        [16] = BACKGROUND("read index ack"),
        [17] = ELECTION("pre-vote request"),
    };
    struct packet_name best = unnamed;

    for (struct payload rest = p; skip_past(&rest, BYTES("\x08"));) {
        struct payload message = rest;
        const uint64_t type = take_varint(&message);
        uint64_t fields[REJECT + 1] = { 0 }, last = 1;

        while (last < REJECT) {
            const uint64_t key = take_varint(&message), field = key >> 3;
            if (last < INDEX ? key != (last + 1) << 3 : field <= last || field > REJECT)
                break;

            last = field;
            fields[field] = take_varint(&message);
            if ((key & 7) == 2)
                message = payload_from(message, fields[field]);
        }

        if (last < INDEX || fields[TO] == 0)
            continue; /* to nobody: it keeps the stream open */
        struct packet_name name = BY_TYPE(names, type);
        if (type == VOTE_ANSWER || type == PRE_VOTE_ANSWER) {
            name = vote_answer(type == PRE_VOTE_ANSWER, fields[REJECT] == 0);
        }

        best = better(best, in_term(name, fields[TERM]));
    }

    if (best.kind != PACKET_UNNAMED)
        return best;

    const bool only_entries = starts(skip_lines(p, 1), BYTES("\1\0\0\0"));
    return only_entries ? NAME(DATA("append")) : read_http(p);
}

static struct packet_name read_postgres(struct payload p) {
    static const struct pattern patterns[] = {
        { BYTES("START_REPLICATION "), ELECTION("START_REPLICATION") },
        { BYTES("TIMELINE_HISTORY "), ELECTION("TIMELINE_HISTORY") },
        { BYTES("BASE_BACKUP "), DATA("BASE_BACKUP") },
        { BYTES("C25006\0"), DATA("write refused") },
        { BYTES(""), BACKGROUND("data") },
    };
    const uint64_t copied = starts(p, BYTES("d\0")) ? payload_number(p, 5, 1) : 0;
    if (copied == 'w')
        return NAME(DATA("WAL"));
    if (copied == 'r')
        return NAME(DATA("WAL ack"));

    return copied == 'k' ? NAME(BACKGROUND("keepalive")) : by_patterns(p, patterns);
}

/* BSON: a type, a name, a NUL, the value. */
static struct packet_name read_mongodb(struct payload p) {
    static const struct pattern patterns[] = {
        { BYTES("replSetStepUp"), ELECTION("replSetStepUp") },
        { BYTES("replSetHeartbeat"), HEARTBEAT },
        { BYTES("replSetUpdatePosition"), DATA("oplog ack") },
        { BYTES("nextBatch"), DATA("oplog") },
        { BYTES("NotWritablePrimary"), DATA("write refused") },
        { BYTES(""), BACKGROUND("data") },
    };
    struct packet_name name = by_patterns(p, patterns);
    struct payload rest = p;

    if (skip_past(&rest, BYTES("replSetRequestVotes"))) {
        p.memory->dry_run = skip_past(&rest, BYTES("dryRun\0\1"));
        name = NAME(ELECTION(p.memory->dry_run ? "pre-vote request" : "vote request"));
    } else if (skip_past(&rest, BYTES("voteGranted\0"))) {
        name = vote_answer(p.back->dry_run, starts(rest, BYTES("\1")));
    }

    return in_term(name, skip_past(&p, BYTES("\x12term\0")) ? little_endian(p, 0, 8) : 0);
}

/* State, proposed leader, its zxid, round, epoch, version.  The length before may come alone. */
static struct packet_name read_zookeeper_vote(struct payload p) {
    enum { LOOKING = 0, LEADING = 2, VOTE_FORMAT = 2 };
    if (payload_number(p, 0, 4) > LEADING)
        p = payload_from(p, 4);
    if (payload_number(p, 36, 4) != VOTE_FORMAT)
        return NAME(BACKGROUND("data"));

    const bool looking = payload_number(p, 0, 4) == LOOKING;
    struct packet_name name = ELECTION(looking ? "vote for server" : "leader is server");
    name.number = (uint8_t)payload_number(p, 4, 8);
    return name;
}

/* Type, zxid (its upper half is the epoch), data, credentials; a length of -1 is none. */
static struct packet_name read_zookeeper_quorum(struct payload p) {
    static const struct packet_name names[] = {
        [1] = DATA("request"),
        [2] = DATA("proposal"),
        [3] = DATA("ack"),
        [4] = DATA("commit"),
        [5] = HEARTBEAT,
        [10] = ELECTION("NEWLEADER"),
        [11] = ELECTION("FOLLOWERINFO"),
        [12] = ELECTION("UPTODATE"),
        [13] = DATA("DIFF"),
        [14] = ELECTION("TRUNC"),
        [15] = ELECTION("SNAP"),
        [17] = ELECTION("LEADERINFO"),
        [18] = ELECTION("ACKEPOCH"),
    };
    struct packet_name best = BACKGROUND("data");

    while (p.length >= 20) {
        const uint64_t type = payload_number(p, 0, 4), bytes = payload_number(p, 12, 4);
        struct packet_name name = BY_TYPE(names, type);
        if (name.kind == PACKET_HEARTBEAT && p.to_server)
            name = NAME(HEARTBEAT_ACK);

        name = in_term(name, payload_number(p, 4, 4));
        p = payload_from(payload_from(p, 16), bytes == UINT32_MAX ? 0 : bytes);
        if (payload_number(p, 0, 4) != UINT32_MAX && type != 1)
            break;

        best = better(best, name);
        p = payload_from(p, 4);
    }

    return best;
}

/* A line that ends with the length of the body.  Answers differ only in that length. */
static struct packet_name read_nats(struct payload p) {
    struct packet_name best = BACKGROUND("data");
    while (skip_past(&p, BYTES(" $NRG."))) {
        const struct payload body = skip_lines(p, 1);
        struct payload line = p;
        struct packet_name name = unnamed;
        uint64_t term = little_endian(body, 0, 8);
        line.length -= body.length;

        if (starts(line, BYTES("V.")) && skip_past(&line, BYTES(" 32\r"))) {
            name = NAME(ELECTION("vote request"));
        } else if (starts(line, BYTES("R.")) && skip_past(&line, BYTES(" 17\r"))) {
            name = vote_answer(false, (payload_number(body, 16, 1) & 1) != 0);
            term = 0; /* it carries the term from before the request */
        } else if (starts(line, BYTES("R.")) && skip_past(&line, BYTES(" 25\r"))) {
            name = NAME(DATA("append ack"));
        } else if (starts(line, BYTES("AE.")) && skip_past(&line, BYTES(" $NRG.R."))) {
            name = little_endian(body, 40, 2) == 0 ? NAME(HEARTBEAT) : NAME(DATA("append"));
            term = little_endian(body, 8, 8);
        }

        best = better(best, in_term(name, term));
        p = body;
    }

    return best;
}

/* RabbitMQ's Raft (ra) and its failure detector (aten). */
enum { ATOM_TRUE, ATOM_PRE_VOTE_RESULT, ATOM_VOTE_RESULT, ATOM_PRE_VOTE };
static const struct pattern atoms[] = {
    [ATOM_TRUE] = { BYTES("true"), BACKGROUND("data") },
    [ATOM_PRE_VOTE_RESULT] = { BYTES("pre_vote_result"), ELECTION("pre-vote refused") },
    [ATOM_VOTE_RESULT] = { BYTES("request_vote_result"), ELECTION("vote refused") },
    [ATOM_PRE_VOTE] = { BYTES("pre_vote_rpc"), ELECTION("pre-vote request") },
    { BYTES("request_vote_rpc"), ELECTION("vote request") },
    { BYTES("leader_change"), ELECTION("leader change") },
    { BYTES("append_entries_rpc"), DATA("append") },
    { BYTES("append_entries_reply"), DATA("append ack") },
    { BYTES("install_snapshot_rpc"), DATA("snapshot") },
    { BYTES("aten_sink"), HEARTBEAT },
};
_Static_assert(COUNT_OF(atoms) <= COUNT_OF((struct link_memory){ 0 }.atoms),
               "a place for each atom");

/* A header lists the atoms of its message, with four bits of flags for each.  An atom is spelled
 * once; later only its place in a cache is sent. */
static struct packet_name read_erlang_message(struct payload header) {
    const size_t count = payload_number(header, 0, 1);
    struct payload p = payload_from(header, 2 + count / 2);
    char record[] = { 'R', 0 }; /* how the message refers to the best atom */
    size_t best = ATOM_TRUE;
    bool granted = false;

    for (size_t i = 0; i < count && p.length > 0; i++) {
        const uint64_t flags = payload_number(header, 1 + i / 2, 1) >> (i % 2 * 4);
        const uint16_t place = (uint16_t)(((flags & 7) << 8 | p.data[0]) + 1);
        const bool spelled = (flags & 8) != 0;
        const size_t length = spelled ? payload_number(p, 1, 1) : 0;
        p = payload_from(p, spelled ? 2 : 1);

        for (size_t a = 0; a < COUNT_OF(atoms); a++) {
            uint16_t *known = &p.memory->atoms[a];
            if (length == atoms[a].length && starts(p, atoms[a].text, length))
                *known = place;
            else if (spelled && *known == place)
                *known = 0;
            if (*known != place)
                continue;
            if (a == ATOM_TRUE)
                granted = true;
            if (atoms[a].name.kind <= atoms[best].name.kind)
                continue;

            best = a;
            record[1] = (char)i;
        }

        p = payload_from(p, length);
    }

    struct packet_name name = atoms[best].name;
    if (best == ATOM_PRE_VOTE_RESULT || best == ATOM_VOTE_RESULT) {
        name = vote_answer(best == ATOM_PRE_VOTE_RESULT, granted);
    }

    if (best == ATOM_TRUE || !skip_past(&p, record, sizeof record))
        return name;
    if (best == ATOM_PRE_VOTE)
        p = payload_from(p, 4); /* two versions come before its term */
    if (starts(p, BYTES("a")))
        return in_term(name, payload_number(p, 1, 1));

    return starts(p, BYTES("b")) ? in_term(name, payload_number(p, 1, 4)) : name;
}

/* Four bytes of length, 131, and D; or E and 16 bytes for the first of several fragments. */
static struct packet_name read_erlang(struct payload p) {
    struct packet_name best = BACKGROUND("data");
    for (struct payload rest = payload_from(p, 4); skip_past(&rest, BYTES("\x83"));) {
        const uint64_t length = payload_number(p, p.length - rest.length - 5, 4);
        const bool whole = starts(rest, BYTES("D"));
        if (length == 0 || length >= 1 << 17 || !(whole || starts(rest, BYTES("E"))))
            continue;
        best = better(best, read_erlang_message(payload_from(rest, whole ? 1 : 17)));
        rest = payload_from(rest, length - 1);
    }

    return best;
}

static const struct {
    const char *word;
    struct packet_name (*read)(struct payload p);
} protocols[] = {
    { "", NULL },
    { "http", read_http },
    { "tls", read_tls },
    { "redis", read_redis },
    { "redis-bus", read_redis_bus },
    { "etcd", read_etcd },
    { "postgres", read_postgres },
    { "mongodb", read_mongodb },
    { "zookeeper-vote", read_zookeeper_vote },
    { "zookeeper-quorum", read_zookeeper_quorum },
    { "nats", read_nats },
    { "erlang", read_erlang },
};

/* ---- frames ---- */

/* A token bucket. */
struct rate {
    int64_t every_ms, burst;
};
static const struct rate election_rate = { 500, 20 }, news_rate = { 5000, 4 },
                         heartbeat_rate = { 950, 1 }, data_rate = { 8000, 1 };
enum { LATELY_S = 90, COPY_MS = 10, HEARTBEAT_MIN_MS = 20, HEARTBEAT_MAX_MS = 31000 };

struct packet {
    struct packet_name name; /* if it is unnamed, `word` is its port's, or NULL */
    const char *transport;
    uint16_t port; /* the server's, or 0 */
    size_t bytes;  /* without the headers */
};

bool traffic_init(struct traffic *self, const char *ports) {
    static const char letters[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
    memset(self, 0, sizeof *self);

    for (const char *at = ports + strspn(ports, " "); *at != '\0'; at += strspn(at, " ")) {
        const size_t digits = strspn(at, "0123456789");
        uint64_t number = 0;
        if (at[digits] != '=' || !text_parse_uint(at, digits, &number))
            return false;

        at += digits + 1;
        const size_t length = strspn(at, letters);
        if (number == 0 || number > UINT16_MAX || length == 0 || length >= EVENT_WORD_BYTES ||
            self->port_count == TRAFFIC_PORTS_MAX) {
            return false;
        }

        struct traffic_port *port = &self->ports[self->port_count++];
        port->number = (uint16_t)number;
        memcpy(port->word, at, length);
        for (size_t i = 1; i < COUNT_OF(protocols); i++)
            if (text_equal(port->word, protocols[i].word))
                port->protocol = (uint8_t)i;

        at += length;
    }

    return true;
}

/* The entry of `key`, seen now.  *ago_us: since it was seen before, or TIME_NEVER. */
static struct traffic_recent *cache_touch(struct traffic_recent *table, uint32_t key,
                                          int64_t now_us, int64_t *ago_us) {
    struct traffic_recent *entry = table;
    for (size_t i = 1; i < TRAFFIC_RECENT_MAX && entry->key != key && entry->key != 0; i++) {
        if (table[i].key == key || table[i].key == 0 || table[i].seen_us < entry->seen_us) {
            entry = &table[i];
        }
    }

    *ago_us = entry->key == key ? now_us - entry->seen_us : TIME_NEVER;
    *entry = (struct traffic_recent){ key, entry->key == key ? entry->value : 0, now_us };
    return entry;
}

static void set_name(struct packet *packet, enum packet_kind kind, const char *word) {
    packet->name = (struct packet_name){ kind, word, TERM_NONE, 0 };
}

/* TCP and UDP.  The server has the port that is listed, else the lower one. */
static void read_ports(const struct traffic *self, struct payload segment, struct payload data,
                       struct packet *out) {
    const uint64_t from = payload_number(segment, 0, 2), to = payload_number(segment, 2, 2);
    out->port = (uint16_t)(from < to ? from : to);
    out->bytes = data.length;
    set_name(out, PACKET_UNNAMED, NULL);

    for (size_t i = 0; i < self->port_count; i++) {
        const struct traffic_port *port = &self->ports[i];
        if (port->number != from && port->number != to)
            continue;

        out->port = port->number;
        data.to_server = port->number == to;
        if (data.length > 0 && port->protocol != 0)
            out->name = protocols[port->protocol].read(data);
        if (out->name.kind == PACKET_UNNAMED)
            out->name.word = port->word;

        return;
    }
}

/* False: a bare acknowledgement. */
static bool read_tcp(const struct traffic *self, struct traffic_link *link, int64_t now_us,
                     struct payload segment, struct packet *out) {
    enum { FIN = 1, SYN = 2, RST = 4, ACK = 16 };
    const uint64_t flags = payload_number(segment, 13, 1);
    const uint32_t sequence = (uint32_t)payload_number(segment, 4, 4);
    const struct payload data = payload_from(segment, (payload_number(segment, 12, 1) >> 4) * 4);
    if (data.length == 0 && (flags & (FIN | SYN | RST)) == 0)
        return false;

    int64_t ago_us;
    uint32_t *next =
        &cache_touch(link->connections, (uint32_t)payload_number(segment, 0, 4), now_us, &ago_us)
             ->value;
    const uint32_t behind = *next - sequence;
    const bool repeats = ago_us != TIME_NEVER && (flags & SYN) == 0 && behind <= INT32_MAX;
    const struct payload fresh = payload_from(data, repeats ? behind : 0);
    if (!repeats || fresh.length > 0)
        *next = sequence + (uint32_t)data.length;

    read_ports(self, segment, fresh, out);
    out->transport = "tcp";
    out->bytes = data.length;
    if (fresh.length > 0)
        return true;
    if (data.length > 0)
        set_name(out, PACKET_BACKGROUND, "retransmission");
    else if ((flags & RST) != 0)
        set_name(out, PACKET_DATA, "reset");
    else if ((flags & FIN) != 0)
        set_name(out, PACKET_BACKGROUND, "close");
    else if ((flags & ACK) != 0)
        set_name(out, PACKET_BACKGROUND, "accept");
    else
        set_name(out, PACKET_DATA, "connect");

    return true;
}

/* False: it is only counted. */
static bool read_frame(const struct traffic *self, struct traffic_link *link, int64_t now_us,
                       struct payload frame, struct packet *out) {
    enum { IPV4 = 0x800, ARP = 0x806, ICMP = 1, TCP = 6, UDP = 17, VRRP = 112 };
    struct payload ip = payload_from(frame, 14);
    *out = (struct packet){ .transport = "ethernet", .bytes = ip.length };
    if (payload_number(frame, 12, 2) == ARP) {
        const bool for_itself = payload_number(ip, 14, 4) == payload_number(ip, 24, 4);
        if (for_itself)
            set_name(out, PACKET_ELECTION, "gratuitous ARP");
        else
            set_name(out, PACKET_BACKGROUND, "ARP");
        return true;
    }

    const bool later_fragment = (payload_number(ip, 6, 2) & 0x1fff) != 0;
    if (payload_number(frame, 12, 2) != IPV4 || later_fragment)
        return false;
    if (payload_number(ip, 2, 2) < ip.length)
        ip.length = payload_number(ip, 2, 2); /* padding */
    const struct payload inner = payload_from(ip, (payload_number(ip, 0, 1) & 15) * 4);
    *out = (struct packet){ .transport = "ip", .bytes = inner.length };
    if (inner.length < 8)
        return false;

    switch (payload_number(ip, 9, 1)) {
    case TCP:
        return read_tcp(self, link, now_us, inner, out);
    case UDP:
        out->transport = "udp";
        read_ports(self, inner, payload_from(inner, 8), out);
        break;
    case VRRP:
        out->transport = "vrrp";
        if (inner.data[2] == 0)
            set_name(out, PACKET_ELECTION, "advert, priority 0");
        else
            set_name(out, PACKET_HEARTBEAT, "advert");
        break;
    case ICMP:
        set_name(out, PACKET_DATA, "ICMP");
        break;
    default:
        set_name(out, PACKET_BACKGROUND, "IP");
    }

    return true;
}

/* ---- choosing ---- */

static bool rate_allows(int64_t *full_us, int64_t now_us, struct rate rate) {
    if (*full_us - now_us > (rate.burst - 1) * rate.every_ms * US_PER_MS)
        return false;
    *full_us = time_max(*full_us, now_us) + rate.every_ms * US_PER_MS;
    return true;
}

/* Did this size come twice at about the same interval? */
static bool is_regular(struct traffic_link *link, int64_t now_us, const struct packet *packet) {
    const uint32_t key = (uint32_t)packet->port << 16 | (uint32_t)packet->bytes;
    int64_t ago_us;
    struct traffic_recent *size = cache_touch(link->sizes, key, now_us, &ago_us);
    const int64_t ms = ago_us / US_PER_MS, before_ms = size->value;
    if (ms < HEARTBEAT_MIN_MS || ms > HEARTBEAT_MAX_MS)
        return false;

    size->value = (uint32_t)ms;
    return 4 * ms > 3 * before_ms && 3 * ms < 4 * before_ms;
}

static bool is_chosen(struct traffic *self, struct traffic_link *link, int64_t now_us,
                      const struct packet *packet, bool *routine) {
    enum packet_kind kind = packet->name.kind;
    uint32_t key = packet->port;
    int64_t ago_us = 0; /* since the link last carried this name */
    if (kind == PACKET_UNNAMED) {
        /* Sizes within a power of two count as one name, or encrypted data would always be new. */
        for (size_t rest = packet->bytes; rest > 0; rest /= 2)
            key += 1u << 16;
    } else if (kind != PACKET_BACKGROUND) {
        for (const char *at = packet->name.word; *at != '\0'; at++)
            key = key * 31 + (uint8_t)*at;
    }

    if (kind == PACKET_ELECTION)
        key += packet->name.term + packet->name.number;
    if (kind != PACKET_BACKGROUND)
        (void)cache_touch(link->names, key, now_us, &ago_us);

    *routine = false;
    if (kind == PACKET_ELECTION) { /* keepalived sends each ARP five times */
        return ago_us > COPY_MS * US_PER_MS &&
               rate_allows(&link->election_us, now_us, election_rate);
    }

    if (kind == PACKET_HEARTBEAT)
        self->knows_heartbeats = true;
    if (kind == PACKET_UNNAMED && !self->knows_heartbeats && is_regular(link, now_us, packet)) {
        kind = PACKET_HEARTBEAT;
    }

    if (ago_us > LATELY_S * US_PER_S && rate_allows(&link->news_us, now_us, news_rate))
        return true;

    *routine = true;
    if (kind == PACKET_HEARTBEAT)
        return rate_allows(&link->heartbeat_us, now_us, heartbeat_rate);

    const bool waits_for_better = kind != PACKET_DATA && now_us < link->data_us + US_PER_S;
    return !waits_for_better && rate_allows(&link->data_us, now_us, data_rate);
}

bool traffic_packet(struct traffic *self, int64_t now_us, uint8_t from, uint8_t to,
                    const uint8_t *frame, size_t length, struct packet_summary *out) {
    REQUIRE(from < NODES_MAX && to < NODES_MAX);

    struct traffic_link *link = &self->links[from][to];
    const struct payload whole = { .data = frame,
                                   .length = length,
                                   .memory = &link->memory,
                                   .back = &self->links[to][from].memory };
    struct packet packet;
    bool routine;
    link->packets++;
    link->bytes += length;
    if (!read_frame(self, link, now_us, whole, &packet))
        return false;
    if (!is_chosen(self, link, now_us, &packet, &routine))
        return false;

    *out = (struct packet_summary){ .routine = routine,
                                    .packets = link->packets,
                                    .bytes = link->bytes };
    struct text name = text_in(out->name, sizeof out->name);
    struct text detail = text_in(out->detail, sizeof out->detail);
    if (packet.name.kind != PACKET_UNNAMED)
        text_add(&name, packet.name.word);
    else if (packet.name.word == NULL)
        text_addf(&name, "%u: %zu B", packet.port, packet.bytes);
    else
        text_addf(&name, "%.14s: %zu B", packet.name.word, packet.bytes);
    if (packet.name.number != 0)
        text_addf(&name, " %u", packet.name.number);

    text_add(&detail, packet.transport);
    if (packet.port != 0)
        text_addf(&detail, " %u", packet.port);
    text_addf(&detail, ", %zu B", packet.bytes);
    out->term = packet.name.term;
    link->packets = 0;
    link->bytes = 0;
    return true;
}
