#include "systems/protocols.h"

#include <string.h>

#include "trace.h"

#define COUNT(array) (sizeof(array) / sizeof(array)[0])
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
    if (offset + bytes > self.length) return 0;
    for (size_t i = 0; i < bytes; i++) number = number << 8 | self.at[offset + i];
    return number;
}

struct payload payload_from(struct payload self, size_t offset) {
    if (offset > self.length) offset = self.length;
    self.at += offset;
    self.length -= offset;
    return self;
}

static uint64_t little_endian(struct payload p, size_t offset, size_t bytes) {
    uint64_t number = 0;
    while (bytes-- > 0) number = number << 8 | payload_number(p, offset + bytes, 1);
    return number;
}

static uint64_t decimal(struct payload p) {
    uint64_t number = 0;
    for (size_t i = 0; i < p.length && p.at[i] >= '0' && p.at[i] <= '9'; i++) {
        number = number * 10 + (uint64_t)(p.at[i] - '0');
    }
    return number;
}

static bool starts(struct payload p, const char *text, size_t length) {
    return p.length >= length && memcmp(p.at, text, length) == 0;
}

/* Moves behind the text, if it is there. */
static bool pass(struct payload *p, const char *text, size_t length) {
    const uint8_t *found = memmem(p->at, p->length, text, length);
    if (found != NULL) *p = payload_from(*p, (size_t)(found - p->at) + length);
    return found != NULL;
}

static struct payload lines_on(struct payload p, int lines) {
    while (lines-- > 0) {
        if (!pass(&p, BYTES("\n"))) p.length = 0;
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
    if (pre_vote) return NAME(ELECTION(granted ? "pre-vote granted" : "pre-vote refused"));
    return NAME(ELECTION(granted ? "vote granted" : "vote refused"));
}

/* A text by which a message is known.  Lists have the most telling first, and end with "". */
struct mark {
    const char *text;
    size_t length;
    struct packet_name name;
};

static struct packet_name by_marks(struct payload p, const struct mark *mark) {
    while (mark->length > 0 && !pass(&p, mark->text, mark->length)) mark++;
    return mark->name;
}

#define BY_TYPE(names, type) ((type) < COUNT(names) ? (names)[type] : unnamed)

/* ---- the protocols ---- */

static struct packet_name read_http(struct payload p) {
    static const struct mark marks[] = {
        { BYTES("HTTP/1.1 "), BACKGROUND("HTTP response") },
        { BYTES("HTTP/1.0 "), BACKGROUND("HTTP response") },
        { BYTES("GET /patroni "), ELECTION("GET /patroni") }, /* who is best placed to lead? */
        { BYTES("GET /raft/probing"), BACKGROUND("probe") },
        { BYTES(" HTTP/1."), DATA("HTTP request") },
        { BYTES(""), BACKGROUND("data") },
    };
    return by_marks(p, marks);
}

static struct packet_name read_tls(struct payload p) {
    return starts(p, BYTES("\x16\x03")) ? NAME(DATA("TLS handshake")) : unnamed;
}

/* Sentinel has one command for a question and a vote request: `*` stands for no candidate. */
static struct packet_name read_redis(struct payload p) {
    static const struct mark marks[] = {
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
    if (pass(&p, BYTES("\nis-master-down-by-addr\r\n"))) {
        if (starts(lines_on(p, 7), BYTES("*"))) return NAME(ELECTION("is master down?"));
        return in_term(NAME(ELECTION("vote request")), decimal(lines_on(p, 5)));
    }
    struct payload answer = p;
    if (!p.to_server && pass(&answer, BYTES("*3\r\n:"))) {
        if (starts(lines_on(answer, 1), BYTES("$40\r"))) {
            return in_term(NAME(ELECTION("vote")), decimal(payload_from(lines_on(answer, 3), 1)));
        }
        if (starts(lines_on(answer, 1), BYTES("$1\r\n*"))) {
            return NAME(ELECTION(decimal(answer) == 1 ? "master is down" : "master is up"));
        }
    }
    return by_marks(p, marks);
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
    while (pass(&p, BYTES("RCmb"))) {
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
    for (struct payload rest = p; pass(&rest, BYTES("\x08"));) {
        struct payload message = rest;
        const uint64_t type = take_varint(&message);
        uint64_t fields[REJECT + 1] = { 0 }, last = 1;
        while (last < REJECT) {
            const uint64_t key = take_varint(&message), field = key >> 3;
            if (last < INDEX ? key != (last + 1) << 3 : field <= last || field > REJECT) break;
            last = field;
            fields[field] = take_varint(&message);
            if ((key & 7) == 2) message = payload_from(message, fields[field]);
        }
        if (last < INDEX || fields[TO] == 0) continue; /* to nobody: it keeps the stream open */
        struct packet_name name = BY_TYPE(names, type);
        if (type == VOTE_ANSWER || type == PRE_VOTE_ANSWER) {
            name = vote_answer(type == PRE_VOTE_ANSWER, fields[REJECT] == 0);
        }
        best = better(best, in_term(name, fields[TERM]));
    }
    if (best.kind != PACKET_UNNAMED) return best;
    const bool only_entries = starts(lines_on(p, 1), BYTES("\1\0\0\0"));
    return only_entries ? NAME(DATA("append")) : read_http(p);
}

static struct packet_name read_postgres(struct payload p) {
    static const struct mark marks[] = {
        { BYTES("START_REPLICATION "), ELECTION("START_REPLICATION") },
        { BYTES("TIMELINE_HISTORY "), ELECTION("TIMELINE_HISTORY") },
        { BYTES("BASE_BACKUP "), DATA("BASE_BACKUP") },
        { BYTES("C25006\0"), DATA("write refused") },
        { BYTES(""), BACKGROUND("data") },
    };
    const uint64_t copied = starts(p, BYTES("d\0")) ? payload_number(p, 5, 1) : 0;
    if (copied == 'w') return NAME(DATA("WAL"));
    if (copied == 'r') return NAME(DATA("WAL ack"));
    return copied == 'k' ? NAME(BACKGROUND("keepalive")) : by_marks(p, marks);
}

/* BSON: a type, a name, a NUL, the value. */
static struct packet_name read_mongodb(struct payload p) {
    static const struct mark marks[] = {
        { BYTES("replSetStepUp"), ELECTION("replSetStepUp") },
        { BYTES("replSetHeartbeat"), HEARTBEAT },
        { BYTES("replSetUpdatePosition"), DATA("oplog ack") },
        { BYTES("nextBatch"), DATA("oplog") },
        { BYTES("NotWritablePrimary"), DATA("write refused") },
        { BYTES(""), BACKGROUND("data") },
    };
    struct packet_name name = by_marks(p, marks);
    struct payload rest = p;
    if (pass(&rest, BYTES("replSetRequestVotes"))) {
        p.memory->dry_run = pass(&rest, BYTES("dryRun\0\1"));
        name = NAME(ELECTION(p.memory->dry_run ? "pre-vote request" : "vote request"));
    } else if (pass(&rest, BYTES("voteGranted\0"))) {
        name = vote_answer(p.back->dry_run, starts(rest, BYTES("\1")));
    }
    return in_term(name, pass(&p, BYTES("\x12term\0")) ? little_endian(p, 0, 8) : 0);
}

/* State, proposed leader, its zxid, round, epoch, version.  The length before may come alone. */
static struct packet_name read_zookeeper_vote(struct payload p) {
    enum { LOOKING = 0, LEADING = 2, VOTE_FORMAT = 2 };
    if (payload_number(p, 0, 4) > LEADING) p = payload_from(p, 4);
    if (payload_number(p, 36, 4) != VOTE_FORMAT) return NAME(BACKGROUND("data"));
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
        if (name.kind == PACKET_HEARTBEAT && p.to_server) name = NAME(HEARTBEAT_ACK);
        name = in_term(name, payload_number(p, 4, 4));
        p = payload_from(payload_from(p, 16), bytes == UINT32_MAX ? 0 : bytes);
        if (payload_number(p, 0, 4) != UINT32_MAX && type != 1) break;
        best = better(best, name);
        p = payload_from(p, 4);
    }
    return best;
}

/* A line that ends with the length of the body.  Answers differ only in that length. */
static struct packet_name read_nats(struct payload p) {
    struct packet_name best = BACKGROUND("data");
    while (pass(&p, BYTES(" $NRG."))) {
        const struct payload body = lines_on(p, 1);
        struct payload line = p;
        struct packet_name name = unnamed;
        uint64_t term = little_endian(body, 0, 8);
        line.length -= body.length;
        if (starts(line, BYTES("V.")) && pass(&line, BYTES(" 32\r"))) {
            name = NAME(ELECTION("vote request"));
        } else if (starts(line, BYTES("R.")) && pass(&line, BYTES(" 17\r"))) {
            name = vote_answer(false, (payload_number(body, 16, 1) & 1) != 0);
            term = 0; /* it tells the term from before the request */
        } else if (starts(line, BYTES("R.")) && pass(&line, BYTES(" 25\r"))) {
            name = NAME(DATA("append ack"));
        } else if (starts(line, BYTES("AE.")) && pass(&line, BYTES(" $NRG.R."))) {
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
static const struct mark atoms[] = {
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
_Static_assert(COUNT(atoms) <= COUNT((struct link_memory){ 0 }.atoms), "a place for each atom");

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
        const uint16_t place = (uint16_t)(((flags & 7) << 8 | p.at[0]) + 1);
        const bool spelled = (flags & 8) != 0;
        const size_t length = spelled ? payload_number(p, 1, 1) : 0;
        p = payload_from(p, spelled ? 2 : 1);
        for (size_t a = 0; a < COUNT(atoms); a++) {
            uint16_t *known = &p.memory->atoms[a];
            if (length == atoms[a].length && starts(p, atoms[a].text, length)) *known = place;
            else if (spelled && *known == place) *known = 0;
            if (*known != place) continue;
            if (a == ATOM_TRUE) granted = true;
            if (atoms[a].name.kind <= atoms[best].name.kind) continue;
            best = a;
            record[1] = (char)i;
        }
        p = payload_from(p, length);
    }
    struct packet_name name = atoms[best].name;
    if (best == ATOM_PRE_VOTE_RESULT || best == ATOM_VOTE_RESULT) {
        name = vote_answer(best == ATOM_PRE_VOTE_RESULT, granted);
    }
    if (best == ATOM_TRUE || !pass(&p, record, sizeof record)) return name;
    if (best == ATOM_PRE_VOTE) p = payload_from(p, 4); /* two versions come before its term */
    if (starts(p, BYTES("a"))) return in_term(name, payload_number(p, 1, 1));
    return starts(p, BYTES("b")) ? in_term(name, payload_number(p, 1, 4)) : name;
}

/* Four bytes of length, 131, and D; or E and 16 bytes for the first of several fragments. */
static struct packet_name read_erlang(struct payload p) {
    struct packet_name best = BACKGROUND("data");
    for (struct payload rest = payload_from(p, 4); pass(&rest, BYTES("\x83"));) {
        const uint64_t length = payload_number(p, p.length - rest.length - 5, 4);
        const bool whole = starts(rest, BYTES("D"));
        if (length == 0 || length >= 1 << 17 || !(whole || starts(rest, BYTES("E")))) continue;
        best = better(best, read_erlang_message(payload_from(rest, whole ? 1 : 17)));
        rest = payload_from(rest, length - 1);
    }
    return best;
}

static const struct {
    const char *word;
    struct packet_name (*read)(struct payload p);
} protocols[] = {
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

uint8_t protocols_find(const char *word) {
    uint8_t number = COUNT(protocols);
    while (number > 0 && !text_equal(word, protocols[number - 1].word)) number--;
    return number;
}

struct packet_name protocols_name(uint8_t protocol, struct payload payload) {
    return protocol == 0 ? unnamed : protocols[protocol - 1].read(payload);
}
