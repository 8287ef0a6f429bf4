/* Raft's election with random bugs, chosen by the seed in its argument, for the tests of the model
 * checker. Seed 0 has no bugs, and seed 1 only adds pre-vote. A bug may be harmless. */
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum role { FOLLOWER, POLLING, CANDIDATE, LEADER };
enum kind { WAKE, ASK, VOTE, BEAT, POLL, AYE, NO, INIT };
static const char *const kinds[] = { "wake", "ask", "vote", "beat", "poll", "aye", "no", "init" };

enum effect {
    IGNORES,
    TAKES_ANY_TERM,
    TAKES_OLD_TERM,
    FORGETS_VOTE,
    KEEPS_VOTE,
    KEEPS_LEADER,
    STORES_NO_VOTE,
    STORES_NOTHING,
    STORES_LATE,
    STOPS_TIMER,
    FOLLOWS,
    COUNTS_TWICE,
    SENDS_TWICE,
    EXITS,
    EFFECT_COUNT
};

/* A bug applies to one kind of message, in some roles, on all nodes or on one. */
static struct bug {
    unsigned effect, kind, roles;
    char only;
} bugs[3];

static struct {
    int role, term, count;
    char leader, vote; /* '-': nobody */
    unsigned ayes;
} me;
static char name, out[2000];
static int nodes;
static unsigned effects, seed;

static unsigned draw(unsigned bound) {
    seed = seed * 1664525 + 1013904223;
    seed ^= seed >> 15;
    return (seed >> 8) % bound;
}

static bool does(enum effect effect) {
    return (effects >> effect & 1) != 0;
}

/* Returns the text after `key` in `line`, or "". */
static const char *after(const char *line, const char *key) {
    const char *at = strstr(line, key);
    return at == NULL ? "" : at + strlen(key);
}

/* to: a name, or 0 for all others. */
static void post(enum kind kind, char to) {
    for (int i = 0; i < nodes * (does(SENDS_TWICE) ? 2 : 1); i++) {
        const char node = (char)('A' + i % nodes);
        if (node == name || (to != 0 && node != to))
            continue;
        sprintf(out + strlen(out), "{\"dest\":\"%c\",\"body\":{\"type\":\"%s\",\"n\":%d%s}}\n",
                node, kinds[kind], me.term, i < nodes ? "" : ",\"again\":1");
    }
}

static void become(enum role role, char leader) {
    me.role = role;
    me.leader = leader;
    me.count = role == POLLING || role == CANDIDATE;
    me.ayes = (unsigned)me.count << (name - 'A');
}

static bool wins_with(char voter) {
    me.count += (me.ayes >> (voter - 'A') & 1) == 0 || does(COUNTS_TWICE);
    me.ayes |= 1u << (voter - 'A');
    return 2 * me.count > nodes;
}

static void take(enum kind kind, char from, int term, bool polls) {
    if (kind != WAKE && (term > me.term || (term < me.term && does(TAKES_OLD_TERM)))) {
        become(FOLLOWER, does(KEEPS_LEADER) && me.leader != name ? me.leader : '-');
        me.term = term;
        if (!does(KEEPS_VOTE))
            me.vote = '-';
    }
    if (does(FORGETS_VOTE))
        me.vote = '-';
    if (does(FOLLOWS) && kind != WAKE && me.role == FOLLOWER)
        me.leader = from;
    if (kind != WAKE && term < me.term && !does(TAKES_ANY_TERM)) {
        if (polls && (kind == ASK || kind == POLL))
            post(NO, from);
    } else if (kind == WAKE && me.role == LEADER) {
        post(BEAT, 0);
    } else if (kind == WAKE && polls) {
        become(POLLING, '-');
        post(POLL, 0);
    } else if (kind == WAKE || (kind == AYE && me.role == POLLING && wins_with(from))) {
        become(CANDIDATE, '-');
        me.term++;
        me.vote = name;
        post(ASK, 0);
    } else if (kind == POLL && me.leader == '-') {
        post(AYE, from);
    } else if (kind == ASK && (me.vote == '-' || me.vote == from)) {
        me.vote = from;
        post(VOTE, from);
    } else if (kind == VOTE && me.role == CANDIDATE && wins_with(from)) {
        become(LEADER, name);
        post(BEAT, 0);
    } else if (kind == BEAT) {
        become(FOLLOWER, from);
    }
}

static void read_memory(const char *line) {
    if (sscanf(after(line, "\"memory\":"), "[%d,%d,%d,\"%c\",\"%c\"", &me.role, &me.term, &me.count,
               &me.leader, &me.vote) != 5)
        return;
    me.ayes = 0;
    for (int i = 0; i < nodes; i++)
        me.ayes |= (strstr(line, (char[]){ '"', (char)('A' + i), '"', ':', 0 }) != NULL) << i;
}

static void write_state(void) {
    static const char *const roles[] = { "follower", "follower", "candidate", "leader" };
    printf("{\"dest\":\"ringleader\",\"body\":{\"type\":\"state\",\"role\":\"%s\",\"term\":%d,"
           "\"wake_in_ms\":%s,\"leader\":%s,\"memory\":[%d,%d,%d,\"%c\",\"%c\",{\"-\":1",
           roles[me.role], me.term, does(STOPS_TIMER) ? "null" : "100",
           me.leader == '-' ? "null" : (char[]){ '"', me.leader, '"', 0 }, me.role, me.term,
           me.count, me.leader, me.vote);
    for (int i = 0; i < nodes; i++) {
        if ((me.ayes >> i & 1) != 0)
            printf(",\"%c\":1", 'A' + i);
    }
    puts("}]}}");
    fflush(stdout);
}

int main(int count, char **words) {
    const unsigned number = seed = count > 1 ? (unsigned)atoi(words[1]) : 0;
    const bool polls = number % 4 == 1;
    for (int i = 0; i < 3 && number > 1; i++) {
        bugs[i].effect = draw(EFFECT_COUNT);
        bugs[i].kind = draw(2) == 0 ? ASK : draw(polls ? INIT : POLL);
        bugs[i].roles = draw(2) == 0 ? 15 : draw(16);
        bugs[i].only = draw(6) == 0 ? 'B' : 0;
    }
    for (char line[2000]; fgets(line, sizeof line, stdin) != NULL; write_state()) {
        enum kind kind = WAKE;
        while (kind < INIT && strncmp(after(line, "\"type\":\""), kinds[kind], 2) != 0)
            kind++;
        effects = 0;
        if (kind == INIT) {
            name = *after(line, "\"node_id\":\"");
            nodes = (int)(strcspn(after(line, "\"node_ids\":["), "]") + 1) / 4;
            me.vote = '-';
            (void)sscanf(after(line, "\"stored\":"), "[%d,\"%c\"", &me.term, &me.vote);
            become(FOLLOWER, '-');
            continue;
        }
        read_memory(line);
        for (const struct bug *m = bugs; m < bugs + 3; m++) {
            if (m->kind == kind && (m->roles >> me.role & 1) != 0 && (!m->only || m->only == name))
                effects |= 1u << m->effect;
        }
        if (does(EXITS) && me.role == LEADER)
            return 1;
        const int term = me.term, vote = me.vote;
        out[0] = '\0';
        if (!does(IGNORES))
            take(kind, *after(line, "\"src\":\""), atoi(after(line, "\"n\":")), polls);
        if (!does(STORES_LATE) && (does(STORES_NOTHING) || (term == me.term && vote == me.vote))) {
            fputs(out, stdout);
            continue;
        }
        printf(
            "%s{\"dest\":\"ringleader\",\"body\":{\"type\":\"store\",\"value\":[%d,\"%c\"]}}\n%s",
            does(STORES_LATE) ? out : "", me.term, does(STORES_NO_VOTE) ? '-' : me.vote,
            does(STORES_LATE) ? "" : out);
    }
    return 0;
}
