/* A randomized node program for runs.py.  Its argument is a seed that selects the election
 * algorithm.  Half of the seeds give Raft, sometimes with a bug.  With the other seeds, a node
 * declares itself leader after a period without a leader.  The seed also selects whether the node
 * reports terms, leases and its leader. */
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct {
    bool votes;                 /* needs a majority */
    bool terms;                 /* reports its term */
    bool leases;                /* reports a lease with each heartbeat */
    bool names_leader;          /* reports which node it follows */
    bool ignores_better_leader; /* ignores most such heartbeats */
    bool has_long_timers;       /* causes long gaps in the trace */
    bool stores_nothing;
    bool follows_its_vote;
    bool crashes; /* exits in its third term as leader */
} style;

static char name, leader, vote = '-';
static int nodes, term, election_timeout_ms;
static unsigned voters;
static const char *role = "follower";

/* Returns the rest of `line` after `key`, or "". */
static const char *after(const char *line, const char *key) {
    const char *at = strstr(line, key);
    return at == NULL ? "" : at + strlen(key);
}

/* Sends a message to node `to`, or to all other nodes if `to` is 0. */
static void send_message(const char *type, char to) {
    for (char node = 'A'; node < 'A' + nodes; node++) {
        if (node != name && (to == 0 || to == node))
            printf("{\"dest\":\"%c\",\"body\":{\"type\":\"%s\",\"n\":%d}}\n", node, type, term);
    }
}

static void store(void) {
    if (!style.stores_nothing)
        printf("{\"dest\":\"ringleader\",\"body\":{\"type\":\"store\",\"value\":[%d,\"%c\"]}}\n",
               term, vote);
}

/* If wake_in_ms is 0, the timer keeps running. */
static void write_state(int wake_in_ms) {
    printf("{\"dest\":\"ringleader\",\"body\":{\"type\":\"state\",\"role\":\"%s\"", role);
    if (style.terms)
        printf(",\"term\":%d", term);
    if (style.names_leader)
        printf(",\"leader\":%s", leader == 0 ? "null" : (char[]){ '"', leader, '"', 0 });
    if (style.leases && leader == name && wake_in_ms > 0)
        printf(",\"lease_ms\":%d", style.has_long_timers ? 700 : 250);
    if (wake_in_ms > 0)
        printf(",\"wake_in_ms\":%d", wake_in_ms);
    puts("}}");
    fflush(stdout);
}

/* The following functions return the delay of the next wake-up. */

static int lead(void) {
    if (style.crashes && term == 3)
        exit(1);

    role = "leader";
    leader = name;
    send_message("beat", 0);
    return style.has_long_timers ? 900 : 100;
}

static int follow(char new_leader) {
    role = "follower";
    leader = new_leader;
    return election_timeout_ms;
}

static int on_wake(void) {
    if (leader == name)
        return lead();

    term++;
    vote = name;
    store();
    if (!style.votes)
        return lead();

    role = "candidate";
    leader = 0;
    voters = 1u << (name - 'A');
    send_message("ask", 0);
    return election_timeout_ms;
}

static int on_message(const char *type, char from, int message_term) {
    if (leader == name && style.ignores_better_leader && election_timeout_ms % 4 != 0)
        return 0;

    int wake_in_ms = 0;
    if (message_term > term) {
        term = message_term;
        vote = '-';
        store();
        wake_in_ms = follow(0);
    }
    if (message_term < term)
        return 0;

    if (strncmp(type, "beat", 4) == 0 && (leader != name || from < name))
        return follow(from);
    if (strncmp(type, "ask", 3) == 0 && (vote == '-' || vote == from)) {
        vote = from;
        store();
        send_message("vote", from);
        return follow(style.follows_its_vote ? from : leader);
    }
    if (strncmp(type, "vote", 4) == 0 && strcmp(role, "candidate") == 0) {
        voters |= 1u << (from - 'A');
        return 2 * __builtin_popcount(voters) > nodes ? lead() : 0;
    }
    return wake_in_ms;
}

static int on_line(const char *line) {
    const char *type = after(line, "\"type\":\"");
    const char *source = after(line, "\"src\":\"");
    if (strncmp(type, "init", 4) == 0) {
        name = *after(line, "\"node_id\":\"");
        nodes = (int)(strcspn(after(line, "\"node_ids\":["), "]") + 1) / 4;
        (void)sscanf(after(line, "\"stored\":"), "[%d,\"%c\"", &term, &vote);
        return election_timeout_ms;
    }
    if (strncmp(type, "wake", 4) == 0 || strncmp(type, "stand", 5) == 0)
        return on_wake();
    if (strncmp(type, "resign", 6) == 0 && leader == name)
        return 2 * follow(0);
    return source[1] == '"' ? on_message(type, source[0], atoi(after(line, "\"n\":"))) : 0;
}

static bool one_in(int count) {
    return rand() % count == 0;
}

int main(int count, char **argv) {
    srand(count > 1 ? (unsigned)atoi(argv[1]) : 0);
    style.votes = one_in(2);
    style.terms = style.votes ? !one_in(8) : one_in(2);
    style.leases = one_in(4);
    style.names_leader = !one_in(5);
    style.ignores_better_leader = one_in(6);
    style.has_long_timers = one_in(5);
    style.stores_nothing = one_in(6);
    style.follows_its_vote = one_in(10);
    style.crashes = one_in(20);

    for (char line[2000]; fgets(line, sizeof line, stdin) != NULL;) {
        const int chance = (int)(strtoul(after(line, "\"seed\":"), NULL, 10) % 250);
        election_timeout_ms = (style.has_long_timers ? 1000 : 250) + chance;
        write_state(on_line(line));
    }
    return 0;
}
