/* The same election as in chang-roberts.py, in C.
 *
 *     cc -std=c11 -O2 -o chang-roberts chang-roberts.c
 *     ringleader -n 5 -- ./chang-roberts
 *
 * Nodes are known by their places in the ring, from 0. A name is kept as it stands in JSON, with
 * its quotes and escapes, and is sent like that. */
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    BEAT_MS = 50,      /* the time between a leader's heartbeats */
    ANSWER_MS = 100,   /* a live node has answered "got" by then */
    PATIENCE_MS = 500, /* the election timeout, which is longer than an election */
    NODES_MAX = 10,
    NOBODY = -1,
};

enum role { FOLLOWER, CANDIDATE, LEADER };

static char names[NODES_MAX][256];
static int nodes, self;

/* The whole state of a node. "memory" holds it as numbers, in this order. */
static struct {
    int role, leader;
    int dead[NODES_MAX];   /* 1: it has not answered in this election */
    int passed[NODES_MAX]; /* where this candidate's name was sent, until "got" comes back */
} me;
enum { NUMBERS = sizeof me / sizeof(int) };

static int wake_in_ms; /* 0: the running timer is left as it is */

static void die(const char *last_words) {
    fprintf(stderr, "%s\n", last_words);
    exit(1);
}

/* ---- As much JSON as is needed ---- */

/* Where a name or a value ends: at the comma, colon or bracket behind it. */
static const char *end_of(const char *at) {
    int depth = 0;
    for (bool quoted = false; *at != '\0'; at++) {
        if (quoted && *at == '\\' && at[1] != '\0') at++;
        else if (*at == '"') quoted = !quoted;
        else if (quoted) continue;
        else if (depth == 0 && strchr(",:]}", *at) != NULL) break;
        else if (*at == '[' || *at == '{') depth++;
        else if (*at == ']' || *at == '}') depth--;
    }
    return at;
}

/* What stands behind a bracket, comma or colon. */
static const char *behind(const char *mark) {
    return *mark == '\0' ? mark : mark + 1 + strspn(mark + 1, " ");
}

/* The value of a field, or an empty text. */
static const char *field(const char *object, const char *name) {
    const size_t length = strlen(name);
    for (const char *at = object; *at == '{' || *at == ',';) {
        const char *key = behind(at), *colon = end_of(key);
        if (*colon != ':') break;
        if (strncmp(key + 1, name, length) == 0 && key[1 + length] == '"') return behind(colon);
        at = end_of(behind(colon));
    }
    return "";
}

static bool is(const char *value, const char *text) {
    return strncmp(value, text, strlen(text)) == 0;
}

/* The place of the node whose name this is. */
static int place(const char *name) {
    for (int i = 0; i < nodes; i++) {
        if (is(name, names[i])) return i;
    }
    die("a message names an unknown node");
    return NOBODY;
}

/* ---- The election ---- */

static void say(int to, const char *type, int candidate) {
    printf("{\"dest\":%s,\"body\":{\"type\":\"%s\",\"candidate\":%s}}\n", names[to], type,
           names[candidate]);
}

static void become(enum role role, int leader) {
    me.role = role;
    me.leader = leader;
    for (int i = 0; i < NODES_MAX && leader != NOBODY; i++) { /* the election is over */
        me.dead[i] = 0;
        me.passed[i] = NOBODY;
    }
}

static void lead(void) {
    become(LEADER, self);
    wake_in_ms = BEAT_MS;
    for (int i = 0; i < nodes; i++) {
        if (i != self) say(i, "beat", self);
    }
}

static void pass_on(int candidate) {
    int next = (self + 1) % nodes;
    while (me.dead[next]) next = (next + 1) % nodes;
    if (next == self) { /* no other node answers */
        lead();
        return;
    }
    say(next, "election", candidate);
    me.passed[candidate] = next;
    wake_in_ms = ANSWER_MS;
}

static void stand(void) {
    become(CANDIDATE, NOBODY);
    pass_on(self);
}

static void hear_election(int sender, int candidate) {
    say(sender, "got", candidate);
    if (me.dead[candidate]) memset(me.dead, 0, sizeof me.dead); /* it has returned */
    const int order = strcmp(names[candidate], names[self]);
    if (order < 0) {
        become(FOLLOWER, NOBODY);
        pass_on(candidate);
    } else if (order == 0 && me.role == CANDIDATE) {
        lead(); /* this node's name has gone round the ring */
    }
}

static void hear_got(int candidate) {
    bool waiting = false;
    if (me.passed[candidate] == NOBODY) return;
    me.passed[candidate] = NOBODY;
    for (int i = 0; i < nodes; i++) waiting = waiting || me.passed[i] != NOBODY;
    if (!waiting) wake_in_ms = PATIENCE_MS;
}

static void hear_beat(int sender) {
    if (strcmp(names[sender], names[self]) > 0) return;
    become(FOLLOWER, sender);
    wake_in_ms = PATIENCE_MS;
}

/* Skips the nodes that did not answer "got", drops their names, and sends the others again. */
static void hear_nothing(void) {
    bool passed[NODES_MAX], stands = true;
    for (int i = 0; i < nodes; i++) {
        passed[i] = me.passed[i] != NOBODY;
        if (passed[i]) me.dead[me.passed[i]] = 1;
        me.passed[i] = NOBODY;
    }
    for (int i = 0; i < nodes; i++) {
        if (!passed[i] || me.dead[i]) continue;
        pass_on(i);
        stands = false;
    }
    if (stands) stand();
}

/* ---- Lines ---- */

static void init(const char *body) {
    nodes = 0;
    for (const char *at = field(body, "node_ids"); *at == '[' || *at == ',';) {
        const char *name = behind(at);
        at = end_of(name);
        if (nodes == NODES_MAX || at - name >= (int)sizeof names[0])
            die("too many or too long names");
        snprintf(names[nodes++], sizeof names[0], "%.*s", (int)(at - name), name);
    }
    self = place(field(body, "node_id"));
    printf("{\"dest\":\"ringleader\",\"body\":{\"type\":\"init_ok\",\"in_reply_to\":%ld}}\n",
           strtol(field(body, "msg_id"), NULL, 10));
    become(FOLLOWER, self); /* and forget the earlier state */
    stand();
}

static void remember(const char *memory) {
    int numbers[NUMBERS];
    for (int i = 0; i < NUMBERS; i++) {
        numbers[i] = (int)strtol(behind(memory), NULL, 10);
        memory = end_of(behind(memory));
    }
    memcpy(&me, numbers, sizeof me);
}

static void tell_state(void) {
    static const char *const roles[] = { "follower", "candidate", "leader" };
    int numbers[NUMBERS];
    memcpy(numbers, &me, sizeof me);
    printf("{\"dest\":\"ringleader\",\"body\":{\"type\":\"state\",\"role\":\"%s\",\"leader\":%s",
           roles[me.role], me.leader == NOBODY ? "null" : names[me.leader]);
    if (wake_in_ms > 0) printf(",\"wake_in_ms\":%d", wake_in_ms);
    for (int i = 0; i < NUMBERS; i++) printf("%s%d", i == 0 ? ",\"memory\":[" : ",", numbers[i]);
    printf("]}}\n");
}

int main(void) {
    static char line[64 * 1024 + 2];
    setvbuf(stdout, NULL, _IOLBF, 0); /* each line is sent at once */
    while (fgets(line, sizeof line, stdin) != NULL) {
        const char *sender = field(line, "src"), *body = field(line, "body");
        const char *type = field(body, "type"), *memory = field(line, "memory");
        wake_in_ms = 0;
        if (*memory == '[' && !is(type, "\"init\"")) remember(memory);
        if (is(type, "\"init\"")) init(body);
        else if (nodes == 0) die("no `init` has come yet");
        else if (is(type, "\"election\""))
            hear_election(place(sender), place(field(body, "candidate")));
        else if (is(type, "\"got\"")) hear_got(place(field(body, "candidate")));
        else if (is(type, "\"beat\"")) hear_beat(place(sender));
        else if (is(type, "\"wake\"") && me.role == LEADER) lead();
        else if (is(type, "\"wake\"")) hear_nothing();
        tell_state();
    }
    return 0;
}
