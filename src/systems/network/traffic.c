/* Names the packets of real systems, and chooses the few that become events.
 *
 * Each packet is read on its own, so a message that is split in two may stay unnamed.  Names are
 * for people: no verdict depends on them.  They are our constants, never text from a packet.
 *
 * A payload is a range of a packet's bytes; reading beyond its end gives 0 or nothing, so no
 * reader checks lengths.  The read_PROTOCOL functions take the data of one TCP or UDP packet,
 * and return the name of the most interesting message in it.
 */
#include "systems/network/traffic.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "core/trace/term.h"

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

/* Returns the little-endian number of so many bytes at `offset`. */
static uint64_t little_endian(struct payload payload, size_t offset, size_t bytes) {
    uint64_t number = 0;
    while (bytes-- > 0)
        number = number << 8 | payload_number(payload, offset + bytes, 1);
    return number;
}

/* Returns the number that the decimal digits at the beginning spell, or 0. */
static uint64_t decimal(struct payload payload) {
    uint64_t number = 0;
    for (size_t i = 0; i < payload.length && payload.data[i] >= '0' && payload.data[i] <= '9';
         i++) {
        number = number * 10 + (uint64_t)(payload.data[i] - '0');
    }
    return number;
}

static bool starts(struct payload payload, const char *text, size_t length) {
    return payload.length >= length && memcmp(payload.data, text, length) == 0;
}

/* Moves past the first occurrence of a text.  Returns false, and stays, if there is none. */
static bool skip_past(struct payload *payload, const char *text, size_t length) {
    const uint8_t *found = memmem(payload->data, payload->length, text, length);
    if (found != NULL)
        *payload = payload_from(*payload, (size_t)(found - payload->data) + length);
    return found != NULL;
}

/* Returns what follows after so many newlines, or nothing if there are fewer. */
static struct payload skip_lines(struct payload payload, int lines) {
    while (lines-- > 0) {
        if (!skip_past(&payload, BYTES("\n")))
            payload.length = 0;
    }
    return payload;
}

/* Returns the name with this term, or with none if the term is 0 or implausibly large. */
static struct packet_name in_term(struct packet_name name, uint64_t term) {
    name.term = term > 0 && term <= TERM_NUMBER_MAX ? (uint32_t)term : TERM_NONE;
    return name;
}

/* Returns the more interesting of two names, or the first if they are of one kind. */
static struct packet_name better(struct packet_name a, struct packet_name b) {
    return b.kind > a.kind ? b : a;
}

/* Returns the name of the answer to a request for a vote or a pre-vote. */
static struct packet_name vote_answer(bool pre_vote, bool granted) {
    if (pre_vote)
        return NAME(ELECTION(granted ? "pre-vote granted" : "pre-vote refused"));
    return NAME(ELECTION(granted ? "vote granted" : "vote refused"));
}

/* A text that identifies a message.  Lists have the most interesting first, and end with "". */
struct name_pattern {
    const char *text;
    size_t length;
    struct packet_name name;
};

/* Returns the name of the first pattern in the list that occurs in the payload, or else that of
 * the empty one at its end. */
static struct packet_name by_patterns(struct payload payload, const struct name_pattern *pattern) {
    while (pattern->length > 0 && !skip_past(&payload, pattern->text, pattern->length))
        pattern++;
    return pattern->name;
}

#define BY_TYPE(names, type) ((type) < COUNT_OF(names) ? (names)[type] : unnamed)

/* ---- the protocols ---- */

/* Names a packet of HTTP, including the requests by which Patroni and etcd ask their peers. */
static struct packet_name read_http(struct payload payload) {
    static const struct name_pattern patterns[] = {
        { BYTES("HTTP/1.1 "), BACKGROUND("HTTP response") },
        { BYTES("HTTP/1.0 "), BACKGROUND("HTTP response") },
        { BYTES("GET /patroni "), ELECTION("GET /patroni") }, /* who is best placed to lead? */
        { BYTES("GET /raft/probing"), BACKGROUND("probe") },
        { BYTES(" HTTP/1."), DATA("HTTP request") },
        { BYTES(""), BACKGROUND("data") },
    };
    return by_patterns(payload, patterns);
}

/* Names a packet of TLS.  Only the handshake (record type 0x16, version 3) can be recognised. */
static struct packet_name read_tls(struct payload payload) {
    return starts(payload, BYTES("\x16\x03")) ? NAME(DATA("TLS handshake")) : unnamed;
}

/* Names a packet of Redis or its Sentinel.  In their protocol each argument takes two lines: its
 * length and its text.  Sentinel has one command, with the arguments address, port, epoch and
 * candidate, for a question and a vote request: `*` stands for no candidate. */
static struct packet_name read_redis(struct payload payload) {
    static const struct name_pattern patterns[] = {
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

    if (skip_past(&payload, BYTES("\nis-master-down-by-addr\r\n"))) {
        /* After the command, line 5 (from 0) is the epoch and line 7 the candidate. */
        if (starts(skip_lines(payload, 7), BYTES("*")))
            return NAME(ELECTION("is master down?"));
        return in_term(NAME(ELECTION("vote request")), decimal(skip_lines(payload, 5)));
    }

    /* Its answer is a list of three: whether the master is down, the id voted for (40
     * characters) or `*`, and the epoch. */
    struct payload answer = payload;
    if (!payload.to_server && skip_past(&answer, BYTES("*3\r\n:"))) {
        if (starts(skip_lines(answer, 1), BYTES("$40\r"))) {
            /* The epoch is on line 3, after the `:` that marks an integer. */
            return in_term(NAME(ELECTION("vote")), decimal(payload_from(skip_lines(answer, 3), 1)));
        }
        if (starts(skip_lines(answer, 1), BYTES("$1\r\n*"))) {
            return NAME(ELECTION(decimal(answer) == 1 ? "master is down" : "master is up"));
        }
    }

    return by_patterns(payload, patterns);
}

/* Names a packet of Redis Cluster's bus.  Each message begins with "RCmb"; 8 bytes after that
 * comes its type, which indexes `names`, and 12 bytes after it the current epoch. */
static struct packet_name read_redis_bus(struct payload payload) {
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

    while (skip_past(&payload, BYTES("RCmb"))) {
        const uint64_t type = payload_number(payload, 8, 2), epoch = payload_number(payload, 12, 8);
        best = better(best, in_term(BY_TYPE(names, type), epoch));
    }

    return best;
}

/* Takes a varint of Protocol Buffers: seven bits a byte, lowest first, while the top bit is set. */
static uint64_t take_varint(struct payload *payload) {
    uint64_t number = 0, byte = 0x80;
    for (unsigned shift = 0; shift < 64 && byte >= 0x80; shift += 7) {
        byte = payload_number(*payload, 0, 1);
        number |= (byte & 0x7f) << shift;
        *payload = payload_from(*payload, 1);
    }

    return number;
}

/* Names a packet between members of etcd: Protocol Buffers within HTTP.  A message of Raft
 * always has its first six fields, in order, so it is found by trying each byte 0x08, the key of
 * field 1 (its type).  A key is the field's number << 3 | its wire type; type 2 has a length and
 * so many bytes. */
static struct packet_name read_etcd(struct payload payload) {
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

    for (struct payload rest = payload; skip_past(&rest, BYTES("\x08"));) {
        struct payload message = rest;
        const uint64_t type = take_varint(&message);
        uint64_t fields[REJECT + 1] = { 0 }, last = 1;

        while (last < REJECT) {
            const uint64_t key = take_varint(&message), field = key >> 3;
            /* Up to INDEX the fields are integers and none is missing; later ones need only
             * rise. */
            if (last < INDEX ? key != (last + 1) << 3 : field <= last || field > REJECT)
                break;

            last = field;
            fields[field] = take_varint(&message);
            if ((key & 7) == 2)
                message = payload_from(message, fields[field]);
        }

        /* Without the first six fields this 0x08 was mere data. */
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

    /* etcd has a stream of its own for appends, in which a message of bare entries begins with
     * the byte 1 and a big-endian count.  The line before it is the size of the HTTP chunk. */
    const bool only_entries = starts(skip_lines(payload, 1), BYTES("\1\0\0\0"));
    return only_entries ? NAME(DATA("append")) : read_http(payload);
}

/* Names a packet of PostgreSQL.  Replication travels in CopyData messages: `d`, four bytes of
 * length, and a letter for the kind.  25006 is the error code for a write to a read-only server. */
static struct packet_name read_postgres(struct payload payload) {
    static const struct name_pattern patterns[] = {
        { BYTES("START_REPLICATION "), ELECTION("START_REPLICATION") },
        { BYTES("TIMELINE_HISTORY "), ELECTION("TIMELINE_HISTORY") },
        { BYTES("BASE_BACKUP "), DATA("BASE_BACKUP") },
        { BYTES("C25006\0"), DATA("write refused") },
        { BYTES(""), BACKGROUND("data") },
    };
    const uint64_t copied = starts(payload, BYTES("d\0")) ? payload_number(payload, 5, 1) : 0;
    if (copied == 'w')
        return NAME(DATA("WAL"));
    if (copied == 'r')
        return NAME(DATA("WAL ack"));

    return copied == 'k' ? NAME(BACKGROUND("keepalive")) : by_patterns(payload, patterns);
}

/* Names a packet of MongoDB by the fields in it; in BSON a field is a type (0x12: int64), a
 * name, a NUL and the value.  The answer to a vote request does not say whether that was a
 * pre-vote (a "dry run"), so the link of the request remembers it. */
static struct packet_name read_mongodb(struct payload payload) {
    static const struct name_pattern patterns[] = {
        { BYTES("replSetStepUp"), ELECTION("replSetStepUp") },
        { BYTES("replSetHeartbeat"), HEARTBEAT },
        { BYTES("replSetUpdatePosition"), DATA("oplog ack") },
        { BYTES("nextBatch"), DATA("oplog") },
        { BYTES("NotWritablePrimary"), DATA("write refused") },
        { BYTES(""), BACKGROUND("data") },
    };
    struct packet_name name = by_patterns(payload, patterns);
    struct payload rest = payload;

    if (skip_past(&rest, BYTES("replSetRequestVotes"))) {
        payload.memory->dry_run = skip_past(&rest, BYTES("dryRun\0\1"));
        name = NAME(ELECTION(payload.memory->dry_run ? "pre-vote request" : "vote request"));
    } else if (skip_past(&rest, BYTES("voteGranted\0"))) {
        name = vote_answer(payload.back->dry_run, starts(rest, BYTES("\1")));
    }

    return in_term(name,
                   skip_past(&payload, BYTES("\x12term\0")) ? little_endian(payload, 0, 8) : 0);
}

/* Names a notification of ZooKeeper's election.  It has the sender's state (4 bytes), the
 * proposed leader, its zxid, the round, the epoch (8 each) and a version (4).  The length before
 * it may have come in a packet of its own. */
static struct packet_name read_zookeeper_vote(struct payload payload) {
    enum { LOOKING = 0, LEADING = 2, VOTE_FORMAT = 2 };
    /* A first number above the states LOOKING, FOLLOWING and LEADING is taken for the length,
     * and skipped.  The version, at byte 36, then confirms that this is a notification. */
    if (payload_number(payload, 0, 4) > LEADING)
        payload = payload_from(payload, 4);
    if (payload_number(payload, 36, 4) != VOTE_FORMAT)
        return NAME(BACKGROUND("data"));

    const bool looking = payload_number(payload, 0, 4) == LOOKING;
    struct packet_name name = ELECTION(looking ? "vote for server" : "leader is server");
    name.number = (uint8_t)payload_number(payload, 4, 8);
    return name;
}

/* Names a packet between ZooKeeper's leader and a follower.  A message has a type (4 bytes), a
 * zxid (8; its upper half is the epoch), and data and credentials, each after a length of 4
 * bytes that is -1 for none. */
static struct packet_name read_zookeeper_quorum(struct payload payload) {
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

    /* 20 bytes are the shortest message: type, zxid and two lengths. */
    while (payload.length >= 20) {
        const uint64_t type = payload_number(payload, 0, 4), bytes = payload_number(payload, 12, 4);
        struct packet_name name = BY_TYPE(names, type);
        /* A ping and its answer have the same type; the leader is the server. */
        if (name.kind == PACKET_HEARTBEAT && payload.to_server)
            name = NAME(HEARTBEAT_ACK);

        name = in_term(name, payload_number(payload, 4, 4));
        /* Skip the 16 bytes up to the data, and the data.  UINT32_MAX is the length -1. */
        payload = payload_from(payload_from(payload, 16), bytes == UINT32_MAX ? 0 : bytes);
        /* Only a request (type 1) has credentials, so anything else is not the start of a
         * message. */
        if (payload_number(payload, 0, 4) != UINT32_MAX && type != 1)
            break;

        best = better(best, name);
        payload = payload_from(payload, 4);
    }

    return best;
}

/* Names a packet of the Raft in NATS, whose subjects begin with $NRG.: V for a vote request, AE
 * for an append, and R for a reply.  A message is a line that ends with the length of the body,
 * and then that body.  The two kinds of reply differ only in this length. */
static struct packet_name read_nats(struct payload payload) {
    struct packet_name best = BACKGROUND("data");
    while (skip_past(&payload, BYTES(" $NRG."))) {
        const struct payload body = skip_lines(payload, 1);
        struct payload line = payload;
        struct packet_name name = unnamed;
        uint64_t term = little_endian(body, 0, 8);
        line.length -= body.length;

        /* A vote request has 32 bytes, a vote 17 (the last says whether it is granted), and the
         * reply to an append 25.  An append has its term at byte 8, and the count of its entries
         * at 40. */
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
        payload = body;
    }

    return best;
}

/* RabbitMQ's Raft (ra) and its failure detector (aten). */
enum { ATOM_TRUE, ATOM_PRE_VOTE_RESULT, ATOM_VOTE_RESULT, ATOM_PRE_VOTE };
static const struct name_pattern atoms[] = {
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

/* Names one message between Erlang nodes by the most interesting of `atoms` in it.  Its header
 * has the count of its atoms, four bits of flags for each, and the atoms.  An atom is spelled
 * once; later only its place in a cache is sent, so the link remembers the places. */
static struct packet_name read_erlang_message(struct payload header) {
    const size_t count = payload_number(header, 0, 1);
    /* The flags take count / 2 + 1 bytes, after the byte of the count. */
    struct payload payload = payload_from(header, 2 + count / 2);
    char record[] = { 'R', 0 }; /* how the message refers to the best atom */
    size_t best = ATOM_TRUE;
    bool granted = false;

    for (size_t i = 0; i < count && payload.length > 0; i++) {
        /* Three bits of the flags and the next byte are the atom's place; we add 1, so that 0 is
         * none.  The fourth bit says that a length and the atom's text follow. */
        const uint64_t flags = payload_number(header, 1 + i / 2, 1) >> (i % 2 * 4);
        const uint16_t place = (uint16_t)(((flags & 7) << 8 | payload.data[0]) + 1);
        const bool spelled = (flags & 8) != 0;
        const size_t length = spelled ? payload_number(payload, 1, 1) : 0;
        payload = payload_from(payload, spelled ? 2 : 1);

        for (size_t a = 0; a < COUNT_OF(atoms); a++) {
            /* Learn the place of an atom of ours when it is spelled, and forget it when another
             * atom takes that place. */
            uint16_t *known = &payload.memory->atoms[a];
            if (length == atoms[a].length && starts(payload, atoms[a].text, length))
                *known = place;
            else if (spelled && *known == place)
                *known = 0;
            /* Does the message have atom `a`?  The atom `true` is what grants a vote. */
            if (*known != place)
                continue;
            if (a == ATOM_TRUE)
                granted = true;
            if (atoms[a].name.kind <= atoms[best].name.kind)
                continue;

            best = a;
            record[1] = (char)i;
        }

        payload = payload_from(payload, length);
    }

    struct packet_name name = atoms[best].name;
    if (best == ATOM_PRE_VOTE_RESULT || best == ATOM_VOTE_RESULT) {
        name = vote_answer(best == ATOM_PRE_VOTE_RESULT, granted);
    }

    /* The term follows the record's name, as an integer of one byte (tag `a`) or of four (tag
     * `b`). */
    if (best == ATOM_TRUE || !skip_past(&payload, record, sizeof record))
        return name;
    if (best == ATOM_PRE_VOTE)
        payload = payload_from(payload, 4); /* two versions come before its term */
    if (starts(payload, BYTES("a")))
        return in_term(name, payload_number(payload, 1, 1));

    return starts(payload, BYTES("b")) ? in_term(name, payload_number(payload, 1, 4)) : name;
}

/* Names a packet between Erlang nodes.  A message begins with four bytes of length, the byte
 * 131, and D; or E and 16 more bytes if it is the first of several fragments. */
static struct packet_name read_erlang(struct payload payload) {
    struct packet_name best = BACKGROUND("data");
    for (struct payload rest = payload_from(payload, 4); skip_past(&rest, BYTES("\x83"));) {
        /* `rest` begins after the byte 131, so the length begins 5 bytes before it.  The length
         * counts that byte, too. */
        const uint64_t length = payload_number(payload, payload.length - rest.length - 5, 4);
        const bool whole = starts(rest, BYTES("D"));
        /* Any other byte 131 is mere data, so we ask for a plausible length, below 128 KB. */
        if (length == 0 || length >= 1 << 17 || !(whole || starts(rest, BYTES("E"))))
            continue;
        best = better(best, read_erlang_message(payload_from(rest, whole ? 1 : 17)));
        rest = payload_from(rest, length - 1);
    }

    return best;
}

static const struct {
    const char *word;
    struct packet_name (*read)(struct payload payload);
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
/* A name is news if the link has not carried it for LATELY_S.  The same election message within
 * COPY_MS is a copy.  A guessed heartbeat has an interval between the last two. */
enum { LATELY_S = 90, COPY_MS = 10, HEARTBEAT_MIN_MS = 20, HEARTBEAT_MAX_MS = 31000 };

struct packet {
    struct packet_name name; /* if it is unnamed, `word` is its port's, or NULL */
    const char *transport;
    uint16_t port; /* the server's, or 0 */
    size_t bytes;  /* without the headers */
};

bool traffic_init(struct traffic_namer *self, const char *ports) {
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
        /* The word must fit into port->word with its NUL, which the memset() has supplied. */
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

/* Returns the entry of `key` in a small cache, and marks it as seen now.  A new key replaces the
 * one seen least recently, with the value 0.  *ago_us is the time since it was last seen, or
 * TIME_NEVER. */
static struct traffic_recent *cache_touch(struct traffic_recent *table, uint32_t key,
                                          int64_t now_us, int64_t *ago_us) {
    /* Entries fill from the front and are never freed, so the search ends at the key or at the
     * first free entry.  Until then `entry` is the oldest so far. */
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

/* Fills in the port, size and name of a TCP or UDP packet.  `segment` begins with its two ports,
 * and `data` is what is to be named.  The server has the port that is listed, or else the lower
 * one. */
static void read_ports(const struct traffic_namer *self, struct payload segment,
                       struct payload data, struct packet *out) {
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
        /* Protocol 0 has no reader: the port's word is only a label. */
        if (data.length > 0 && port->protocol != 0)
            out->name = protocols[port->protocol].read(data);
        if (out->name.kind == PACKET_UNNAMED)
            out->name.word = port->word;

        return;
    }
}

/* Describes a TCP segment in *out.  The link remembers the next sequence number of each
 * connection, so that bytes which are sent again are not named again.  Returns false for a bare
 * acknowledgement. */
static bool read_tcp(const struct traffic_namer *self, struct traffic_link *link, int64_t now_us,
                     struct payload segment, struct packet *out) {
    enum { FIN = 1, SYN = 2, RST = 4, ACK = 16 };
    /* A TCP header has the two ports at byte 0, the sequence number at 4, its own length in
     * words of four bytes in the upper half of byte 12, and the flags at 13. */
    const uint64_t flags = payload_number(segment, 13, 1);
    const uint32_t sequence = (uint32_t)payload_number(segment, 4, 4);
    const struct payload data = payload_from(segment, (payload_number(segment, 12, 1) >> 4) * 4);
    if (data.length == 0 && (flags & (FIN | SYN | RST)) == 0)
        return false;

    int64_t ago_us;
    /* The two ports together are the key of the connection. */
    uint32_t *next =
        &cache_touch(link->connections, (uint32_t)payload_number(segment, 0, 4), now_us, &ago_us)
             ->value;
    /* `behind` is how many of these bytes were seen before, unless the connection is new to us
     * or begins anew (SYN).  Sequence numbers wrap round, so a difference of up to 2^31 counts
     * as being behind. */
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
    /* Nothing in it is new, so it is named by its role in TCP.  What is left after RST and FIN
     * is a SYN, with or without ACK. */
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

/* Describes an Ethernet frame in *out; the offsets are those of the Ethernet, ARP and IPv4
 * headers.  Returns false if the frame is only to be counted. */
static bool read_frame(const struct traffic_namer *self, struct traffic_link *link, int64_t now_us,
                       struct payload frame, struct packet *out) {
    enum { IPV4 = 0x800, ARP = 0x806, ICMP = 1, TCP = 6, UDP = 17, VRRP = 112 };
    /* The Ethernet header has 14 bytes, of which the last two tell the type of the content. */
    struct payload ip = payload_from(frame, 14);
    *out = (struct packet){ .transport = "ethernet", .bytes = ip.length };
    if (payload_number(frame, 12, 2) == ARP) {
        /* A node that takes over an address announces that by asking for the address itself.
         * ARP has the sender's address at byte 14, and the one asked for at 24. */
        const bool for_itself = payload_number(ip, 14, 4) == payload_number(ip, 24, 4);
        if (for_itself)
            set_name(out, PACKET_ELECTION, "gratuitous ARP");
        else
            set_name(out, PACKET_BACKGROUND, "ARP");
        return true;
    }

    /* IPv4 has its header's length in words in byte 0, the total length at 2, the offset of a
     * fragment at 6, and the protocol at 9.  Only a first fragment has a header to read. */
    const bool later_fragment = (payload_number(ip, 6, 2) & 0x1fff) != 0;
    if (payload_number(frame, 12, 2) != IPV4 || later_fragment)
        return false;
    if (payload_number(ip, 2, 2) < ip.length)
        ip.length = payload_number(ip, 2, 2); /* padding */
    const struct payload inner = payload_from(ip, (payload_number(ip, 0, 1) & 15) * 4);
    *out = (struct packet){ .transport = "ip", .bytes = inner.length };
    /* 8 bytes are a header of UDP, ICMP or VRRP.  This also makes inner.data[2] safe below. */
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
        /* With priority 0, the master of VRRP says that it steps down. */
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

/* Returns whether a rate limit allows one more event now, and counts it if so.  The limit is a
 * token bucket, kept as the time *full_us at which it will be full again. */
static bool rate_allows(int64_t *full_us, int64_t now_us, struct rate rate) {
    if (*full_us - now_us > (rate.burst - 1) * rate.every_ms * US_PER_MS)
        return false;
    *full_us = time_max(*full_us, now_us) + rate.every_ms * US_PER_MS;
    return true;
}

/* Guesses whether an unnamed packet is a heartbeat: it is if its port and size have come twice
 * in a row at about the same interval, within a ratio of 3 to 4. */
static bool is_regular(struct traffic_link *link, int64_t now_us, const struct packet *packet) {
    const uint32_t key = (uint32_t)packet->port << 16 | (uint32_t)packet->bytes;
    int64_t ago_us;
    struct traffic_recent *size = cache_touch(link->sizes, key, now_us, &ago_us);
    /* The entry's value is the previous interval in ms, or 0.  A size that is new has ago_us
     * TIME_NEVER, and so fails the upper limit. */
    const int64_t ms = ago_us / US_PER_MS, before_ms = size->value;
    if (ms < HEARTBEAT_MIN_MS || ms > HEARTBEAT_MAX_MS)
        return false;

    size->value = (uint32_t)ms;
    return 4 * ms > 3 * before_ms && 3 * ms < 4 * before_ms;
}

/* Returns whether a packet becomes an event.  Election messages do, and names that the link has
 * not carried lately; heartbeats and other data do now and then, and are marked as *routine.
 * Each of the four has its own rate limit. */
static bool is_chosen(struct traffic_namer *self, struct traffic_link *link, int64_t now_us,
                      const struct packet *packet, bool *routine) {
    enum packet_kind kind = packet->name.kind;
    /* `key` is a hash of the port and the name, by which the link remembers what it has carried. */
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

    /* An election message of another term, or for another server, is not a copy.  Background
     * packets are not remembered: their ago_us stays 0, so they are never news. */
    if (kind == PACKET_ELECTION)
        key += packet->name.term + packet->name.number;
    if (kind != PACKET_BACKGROUND)
        (void)cache_touch(link->names, key, now_us, &ago_us);

    *routine = false;
    if (kind == PACKET_ELECTION) { /* keepalived sends each ARP five times */
        return ago_us > COPY_MS * US_PER_MS &&
               rate_allows(&link->election_us, now_us, election_rate);
    }

    /* Once any heartbeat has been recognised by name, we no longer guess. */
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

    /* Background and unnamed packets leave the turn to named data for a second. */
    const bool waits_for_better = kind != PACKET_DATA && now_us < link->data_us + US_PER_S;
    return !waits_for_better && rate_allows(&link->data_us, now_us, data_rate);
}

bool traffic_packet(struct traffic_namer *self, int64_t now_us, uint8_t from, uint8_t to,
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
        /* The label is cut so that the size still fits into out->name. */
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
