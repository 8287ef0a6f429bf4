/* What a statement did to the ring, and what that means for it. */
#include "why.h"

/* "can elect"; of those who cannot: whether one of them leads now, and for how long. */
static const char *outlook(const struct state *before, struct node_set group) {
    if (state_is_quorum(before, group)) return "can elect";
    const struct node_set leaders = state_leaders(before, before->now_us);
    if (set_is_empty(set_and(group, leaders))) return "no quorum, it can elect nobody";
    return "no quorum, its leader's lease will run out";
}

static void say_group(const struct state *before, struct node_set group, struct why *out) {
    const struct node_set counts = set_and(group, state_voters(before));
    if (set_is_empty(group)) return;
    if (before->elect.policy == QUORUM_NONE) {
        why_so(out, "%s: without a quorum rule each side may have a leader", why_names(group));
        return;
    }
    why_so(out, "%s: %u of %u, %u needed: %s", why_names(group), set_count(counts),
           set_count(state_voters(before)), state_quorum_size(before), outlook(before, group));
}

static void on_partition(const struct state *before, const struct command *command,
                         struct why *out) {
    struct node_set rest = set_all(before->elect.nodes);
    for (uint8_t i = 0; i < command->group_count && i < NODES_MAX; i++) {
        const struct node_set group = set_and(command->group[i], rest);
        say_group(before, group, out);
        rest = set_minus(rest, group);
    }
    say_group(before, rest, out);
    why_if(out, "with all links up the lease would have been renewed: `heal` (the key h)");
}

static void on_isolate(const struct state *before, struct node_set who, struct why *out) {
    for (uint8_t i = 0; i < before->elect.nodes; i++) {
        if (set_has(who, i)) say_group(before, set_of(i), out);
    }
    say_group(before, set_minus(state_connected(before), who), out);
    why_if(out, "`heal` (the key h) restores all links");
}

static void on_cut(const struct command *command, struct why *out) {
    if (command->one_way) {
        why_so(out,
               "messages %s > %s are lost, and so are answers to messages %s > %s: each skips the "
               "other (rule 7)",
               node_name(command->x), node_name(command->y), node_name(command->y),
               node_name(command->x));
    } else {
        why_so(out, "each skips the other (rule 7); messages go round by the rest");
    }
    why_if(out, "`heal %s %s` restores it", node_name(command->x), node_name(command->y));
}

static void on_kill(const struct state *before, const struct command *command, struct why *out) {
    for (uint8_t i = 0; i < before->elect.nodes; i++) {
        const struct state_node *n = &before->node[i];
        if (!set_has(command->who, i)) continue;
        if (!n->live) {
            why_so(out, "%s is down already: nothing happens", node_name(i));
        } else if (state_leads(before, i, before->now_us)) {
            why_so(out, "%s leads: the others have promised it their votes, for P = %s at most",
                   node_name(i), why_time(before->elect.timers.promise_us));
        } else {
            why_so(out, "%s does not lead: its death disturbs nobody, messages skip it",
                   node_name(i));
        }
    }
    why_if(out,
           "a stall would have kept its memory, and under quorum active its place on the list");
}

static void on_revive(const struct state *before, const struct command *command, struct why *out) {
    for (uint8_t i = 0; i < before->elect.nodes; i++) {
        const struct state_node *n = &before->node[i];
        if (!set_has(command->who, i)) continue;
        if (n->live) {
            why_so(out, "%s is alive: nothing happens", node_name(i));
        } else if (n->voted == NODE_NONE) {
            why_so(out, "%s has never voted: it is free to vote at once", node_name(i));
        } else {
            why_so(out, "%s has voted before: it votes for nobody else for P = %s (rule 0)",
                   node_name(i), why_time(before->elect.timers.promise_us));
        }
    }
    why_if(out, "left dead, it would be skipped");
}

static void on_drift(const struct state *before, const struct command *command, struct why *out) {
    const int32_t ppm = command->drift_ppm, size = ppm < 0 ? -ppm : ppm;
    const uint32_t bound = before->elect.timers.drift_ppm;
    const bool within = (uint32_t)size <= bound;
    if (set_count(command->who) > 1) {
        why_guard(out, within, "within rho: the clocks of %s run %d ppm %s, rho = %u ppm",
                  why_names(command->who), size, ppm < 0 ? "slow" : "fast", bound);
    } else {
        why_guard(out, within, "within rho: the clock of %s runs %d ppm %s, rho = %u ppm",
                  why_names(command->who), size, ppm < 0 ? "slow" : "fast", bound);
    }
    if (within) {
        why_so(out, "promises still outlast leases");
    } else {
        why_so(out,
               "a lease may outlast the promises it rests on (S5), and then two may lead (S2)");
    }
    why_if(out, "a run with --drift %d would be made for it, with a longer promise", size);
}

static void on_messages(const struct command *command, struct why *out) {
    why_so(out, "it holds for messages sent from now on%s",
           command->x == NODE_NONE ? ", on every link" : "");
    why_if(out, "`%s 0` turns it off", command_word(command->kind));
}

static void on_resign(const struct state *before, const struct command *command, struct why *out) {
    for (uint8_t i = 0; i < before->elect.nodes; i++) {
        if (!set_has(command->who, i)) continue;
        if (state_leads(before, i, before->now_us) && !before->node[i].stalled) {
            why_so(out, "%s leads: it gives up its lease and tells the ring (rule 9)",
                   node_name(i));
        } else {
            why_so(out, "%s does not lead, or is frozen: nothing happens", node_name(i));
        }
    }
    why_if(out, "killed instead, it would leave the others bound by their promises, at most P = %s",
           why_time(before->elect.timers.promise_us));
}

void why_command(const struct state *before, const struct event *event, struct why *out) {
    const struct command *command = &event->command;
    why_no_rule("none: somebody asked for this", out);
    if (command->kind < COMMAND_COUNT) {
        why_so(out, "%s: %s", command_word(command->kind), command_info[command->kind].help);
    }
    switch (command->kind) {
    case COMMAND_KILL: on_kill(before, command, out); break;
    case COMMAND_REVIVE: on_revive(before, command, out); break;
    case COMMAND_STALL:
        why_so(out, "its clock runs on; messages wait in its channel until that is full");
        why_if(out, "a kill would lose promise and lease as well");
        break;
    case COMMAND_WAKE: why_if(out, "left stalled, it would be skipped"); break;
    case COMMAND_RESIGN: on_resign(before, command, out); break;
    case COMMAND_PARTITION: on_partition(before, command, out); break;
    case COMMAND_ISOLATE: on_isolate(before, command->who, out); break;
    case COMMAND_HEAL:
        why_so(out, "messages reach all again; who had skipped a node simply does not any more");
        why_if(out, "without it, only a group with a quorum can have a leader");
        break;
    case COMMAND_CUT: on_cut(command, out); break;
    case COMMAND_DELAY:
    case COMMAND_LOSS:
    case COMMAND_DUPLICATE:
    case COMMAND_REORDER: on_messages(command, out); break;
    case COMMAND_DRIFT: on_drift(before, command, out); break;
    case COMMAND_DISK:
        why_so(out,
               "a kill loses the value that is being stored, and all that was to come after it");
        why_if(out, "`disk ... works` stores at once again");
        break;
    case COMMAND_TELL:
        why_so(out, "a program that does not know the message goes on as before");
        why_if(out, "without it the ring would have gone on as before");
        break;
    case COMMAND_SHUTDOWN:
        why_so(out, "the member gets SIGTERM, and keeps its network until it has ended");
        why_if(out, "`kill` is a power cut: nobody is told, and all wait for a time-out");
        break;
    case COMMAND_READ: why_if(out, "without it clients read back only after a fault"); break;
    case COMMAND_NOTE: why_if(out, "nothing: a note changes nothing"); break;
    case COMMAND_COUNT: why_if(out, "without it the ring would have gone on as before"); break;
    }
    why_source(out, "ringleader list statements");
}
