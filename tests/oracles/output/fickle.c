/* A node for runs.py whose argument, a seed, decides how well it elects.  Half of the seeds give
 * Raft, some of them with a mistake.  With the others a node leads as soon as it has not heard of a
 * leader for a while.  The seed also decides whether it reports terms, leases and its leader. */
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct {
    bool votes;        /* it needs a majority */
    bool terms;        /* it reports its term */
    bool leases;       /* it reports a lease with each heartbeat */
    bool names_leader; /* it reports whom it follows */
    bool stubborn;     /* as a leader it ignores most heartbeats of a better one */
    bool quiet;        /* its timers are long, so that its trace has long gaps */
    bool forgets;      /* it stores nothing */
    bool credulous;    /* it follows whomever it votes for */
    bool crashes;      /* it exits in its third term as a leader */
} style;

static char name, leader, vote = '-';
static int nodes, term, patience_ms;
static unsigned voters;
static const char *role = "follower";

/* What follows `key` in the line, or "". */
static const char *after(const char *line, const char *key) {
    const char *at = strstr(line, key);
    return at == NULL ? "" : at + strlen(key);
}

/* to: a name, or 0 for all others. */
static void post(const char *type, char to) {
    for (char node = 'A'; node < 'A' + nodes; node++) {
        if (node != name && (to == 0 || to == node))
            printf("{\"dest\":\"%c\",\"body\":{\"type\":\"%s\",\"n\":%d}}\n", node, type, term);
    }
}

static void store(void) {
    if (!style.forgets)
        printf("{\"dest\":\"ringleader\",\"body\":{\"type\":\"store\",\"value\":[%d,\"%c\"]}}\n",
               term, vote);
}

/* wake_in_ms 0: the timer keeps running. */
static void write_state(int wake_in_ms) {
    printf("{\"dest\":\"ringleader\",\"body\":{\"type\":\"state\",\"role\":\"%s\"", role);
    if (style.terms)
        printf(",\"term\":%d", term);
    if (style.names_leader)
        printf(",\"leader\":%s", leader == 0 ? "null" : (char[]){ '"', leader, '"', 0 });
    if (style.leases && leader == name && wake_in_ms > 0)
        printf(",\"lease_ms\":%d", style.quiet ? 700 : 250);
    if (wake_in_ms > 0)
        printf(",\"wake_in_ms\":%d", wake_in_ms);
    puts("}}");
    fflush(stdout);
}

/* These functions return when the node wants to be woken. */

static int lead(void) {
    if (style.crashes && term == 3)
        exit(1);

    role = "leader";
    leader = name;
    post("beat", 0);
    return style.quiet ? 900 : 100;
}

static int follow(char whom) {
    role = "follower";
    leader = whom;
    return patience_ms;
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
    post("ask", 0);
    return patience_ms;
}

static int on_message(const char *type, char from, int its_term) {
    if (leader == name && style.stubborn && patience_ms % 4 != 0)
        return 0;

    int wake_in_ms = 0;
    if (its_term > term) {
        term = its_term;
        vote = '-';
        store();
        wake_in_ms = follow(0);
    }
    if (its_term < term)
        return 0;

    if (strncmp(type, "beat", 4) == 0 && (leader != name || from < name))
        return follow(from);
    if (strncmp(type, "ask", 3) == 0 && (vote == '-' || vote == from)) {
        vote = from;
        store();
        post("vote", from);
        return follow(style.credulous ? from : leader);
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
        return patience_ms;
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

int main(int count, char **words) {
    srand(count > 1 ? (unsigned)atoi(words[1]) : 0);
    style.votes = one_in(2);
    style.terms = style.votes ? !one_in(8) : one_in(2);
    style.leases = one_in(4);
    style.names_leader = !one_in(5);
    style.stubborn = one_in(6);
    style.quiet = one_in(5);
    style.forgets = one_in(6);
    style.credulous = one_in(10);
    style.crashes = one_in(20);

    for (char line[2000]; fgets(line, sizeof line, stdin) != NULL;) {
        const int chance = (int)(strtoul(after(line, "\"seed\":"), NULL, 10) % 250);
        patience_ms = (style.quiet ? 1000 : 250) + chance;
        write_state(on_line(line));
    }
    return 0;
}
