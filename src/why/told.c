#include "why.h"

/* ---- who leads --------------------------------------------------------------------- */

struct node_set told_leaders(const struct state *state, int64_t now_us) {
    const struct node_set leaders = state_leaders(state, now_us);
    const struct node_set awake = set_and(leaders, state_awake(state));
    return set_is_empty(awake) ? leaders : awake;
}

bool told_is_late(const struct state *state, struct node_set leaders) {
    if (writes_cost(&state->writes, state->availability.since_us, state->now_us).two_us > 0)
        return false;
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        const struct state_node *n = &state->node[i];
        if (!set_has(leaders, i)) continue;
        if (n->term == TERM_NONE || n->lease_us != TIME_NEVER) return false;
        for (uint8_t j = 0; j < i; j++) {
            if (set_has(leaders, j) && state->node[j].term == n->term) return false;
        }
    }
    return true;
}

static void add_term(const struct state *state, uint8_t node, const char *before,
                     struct text *out) {
    if (state->node[node].term == TERM_NONE) return;
    text_addf(out, "%sterm ", before);
    words_add_term(out, state->node[node].term);
}

/* Of several leaders the one of the latest term. */
static uint8_t latest(const struct state *state, struct node_set leaders) {
    uint8_t best = set_first(leaders);
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (set_has(leaders, i) && state->node[i].term > state->node[best].term) best = i;
    }
    return best;
}

/* Why those who lead in an old term do no harm, or can. */
static void say_late(const struct state *state, struct node_set late, struct text *says) {
    const uint8_t old = set_first(late);
    const struct node_set able = set_and(late, state->availability.able);
    if (!set_is_empty(able)) {
        text_addf(says, "%s can do harm: %s", why_names(able),
                  state->minority_elects ? "here a leader needs no majority"
                                         : "a majority still backs the old term");
    } else if (set_count(late) > 1) {
        text_addf(says, "%s do no harm: they reach too few to commit", why_names(late));
    } else {
        text_addf(says, "%s does no harm: %u of %u nodes back it, too few to commit",
                  node_name(old), set_count(state_backers(state, old)), state->elect.nodes);
    }
}

static void say_several(const struct state *state, struct node_set leaders, struct text *says) {
    const uint8_t last = latest(state, leaders);
    const struct node_set late = set_without(leaders, last);
    const char *all = set_count(leaders) > 2 ? "all" : "both";
    if (told_is_late(state, leaders) && !state->elect.system) {
        say_late(state, late, says);
        return;
    }
    if (told_is_late(state, leaders)) {
        text_addf(says, "%s %s not heard yet that %s leads", why_names(late),
                  set_count(late) > 1 ? "have" : "has", node_name(last));
        add_term(state, last, " ", says);
        return;
    }
    const bool leases = state->node[last].lease_us != TIME_NEVER;
    if (!state->elect.system) {
        text_addf(says, "%s can %s commit: %s", why_names(leaders), all,
                  leases                                ? "they hold leases at once"
                  : state->node[last].term == TERM_NONE ? "no term tells old from new"
                                                        : "no term tells them apart");
        return;
    }
    text_addf(says, "%s %s lead", why_names(leaders), all);
    if (!set_has(state_component(state, last), set_first(late)))
        text_add(says, ", and cannot hear each other");
}

/* ---- beside who leads --------------------------------------------------------------- */

/* Who awake does not follow this leader, though some say whom they follow. */
static struct node_set unaware(const struct state *state, uint8_t leader, int64_t now_us) {
    const struct node_set others = beliefs_unaware(state, leader, now_us);
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (state->node[i].follows != NODE_NONE) return others;
    }
    return SET_EMPTY;
}

static void say_leader(const struct state *state, uint8_t leader, int64_t now_us,
                       struct summary *out, struct text *says) {
    const char *name = node_name(leader);
    const struct node_set awake = state_awake(state), others = unaware(state, leader, now_us);
    const struct node_set far = set_minus(awake, state_component(state, leader));
    const uint8_t count = set_count(awake);
    if (set_has(state->hung_disks, leader)) {
        out->tone = TONE_WARN;
        out->way = REMEDY_FREE;
        text_addf(says, "%s stays in office, but its disk hangs", name);
    } else if (state->node[leader].stalled) {
        out->tone = TONE_WARN;
        out->way = REMEDY_WAKE;
        text_addf(says, "%s is stalled, and led when it froze", name);
    } else if (!set_is_empty(far) && !state_can_commit(state, leader)) {
        out->tone = TONE_WARN;
        out->way = REMEDY_HEAL;
        text_addf(says, "%s leads, but reaches too few to commit", name);
    } else if (!set_is_empty(far)) {
        out->way = REMEDY_HEAL;
        text_addf(says, "%s %s cut off from %s", why_names(far), set_count(far) > 1 ? "are" : "is",
                  name);
    } else if (writes_stopped_us(&state->writes, now_us) > 0) {
        out->tone = TONE_WARN;
        if (!set_is_empty(state->hung_disks)) out->way = REMEDY_FREE;
        text_addf(says, "%s says that it leads, but no client's write is confirmed", name);
    } else if (!set_is_empty(others)) {
        if (cuts_any(&state->cuts)) out->way = REMEDY_HEAL;
        text_addf(says, "%s %s not follow %s yet", why_names(others),
                  set_count(others) > 1 ? "do" : "does", name);
    } else if (count == 1) {
        text_addf(says, "%s leads alone", name);
    } else if (state_agreed(state, awake, now_us) != leader) {
        text_addf(says, "%s says that it leads", name);
    } else if (count == state->elect.nodes && count == 2) {
        text_addf(says, "both nodes agree that %s leads", name);
    } else if (count == state->elect.nodes) {
        text_addf(says, "all %u nodes agree that %s leads", count, name);
    } else {
        text_addf(says, "the %u nodes that run agree that %s leads", count, name);
    }
}

static struct node_set candidates(const struct state *state) {
    struct node_set set = SET_EMPTY;
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        const struct state_node *n = &state->node[i];
        if (n->live && !n->stalled && n->role == ROLE_ELECTED) set = set_with(set, i);
    }
    return set;
}

/* Who awake follows this node. */
static struct node_set followers(const struct state *state, uint8_t leader) {
    struct node_set set = SET_EMPTY;
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        const bool awake = state->node[i].live && !state->node[i].stalled;
        if (awake && i != leader && state->node[i].follows == leader) set = set_with(set, i);
    }
    return set;
}

/* Nobody has noticed yet that their leader is gone. */
static bool say_orphans(const struct state *state, struct text *says) {
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        const struct node_set set = followers(state, i);
        if (set_is_empty(set)) continue;
        text_addf(says, "%s still %s %s, which %s", why_names(set),
                  set_count(set) > 1 ? "follow" : "follows", node_name(i),
                  state->node[i].live ? "leads no more" : "is down");
        return true;
    }
    return false;
}

static void say_nobody(const struct state *state, struct summary *out, struct text *says) {
    const struct node_set ask = candidates(state);
    if (!set_is_empty(state->hung_disks)) out->way = REMEDY_FREE;
    if (cuts_any(&state->cuts)) out->way = REMEDY_HEAL;
    if (set_count(ask) > 1) {
        text_addf(says, "%s want to lead", why_names(ask));
    } else if (!set_is_empty(ask)) {
        text_addf(says, "%s wants to lead", why_names(ask));
        add_term(state, set_first(ask), " ", says);
    } else if (!say_orphans(state, says)) {
        text_add(says, "nobody says that it leads, or wants to");
    }
}

void told_summary(const struct state *state, int64_t now_us, struct summary *out) {
    const struct node_set leaders = told_leaders(state, now_us);
    struct text says = text_in(out->says, sizeof out->says);
    if (!writes_ready(&state->writes)) {
        text_add(&says, "starting: ready when every member answers and just one leads");
    } else if (set_count(leaders) > 1) {
        const bool late = told_is_late(state, leaders);
        const bool harmless = state->elect.system || set_count(state->availability.able) < 2;
        out->tone = late && harmless ? TONE_WARN : TONE_BAD;
        out->way = cuts_any(&state->cuts) ? REMEDY_HEAL : REMEDY_ASK_WHY;
        say_several(state, leaders, &says);
    } else if (!set_is_empty(leaders)) {
        say_leader(state, set_first(leaders), now_us, out, &says);
    } else {
        say_nobody(state, out, &says);
    }
}

void told_beliefs(const struct state *state, int64_t now_us, struct beliefs *out) {
    const struct node_set leaders = told_leaders(state, now_us);
    struct text says = text_in(out->says, sizeof out->says);
    struct text means = text_in(out->means, sizeof out->means);
    struct summary summary = { .tone = TONE_CALM };
    told_summary(state, now_us, &summary);
    out->is = BELIEFS_NOBODY;
    if (set_count(leaders) > 1) {
        const bool late = told_is_late(state, leaders);
        out->is = late ? BELIEFS_OLD_LEADER : BELIEFS_TWO_LEASES;
        text_addf(&says, "%s lead at once", why_names(leaders));
        text_add(&means, summary.says);
        if (summary.tone == TONE_WARN && !state->elect.system)
            text_add(&means, "; that is no mistake");
    } else if (!set_is_empty(leaders)) {
        const uint8_t leader = set_first(leaders);
        out->is = set_is_empty(unaware(state, leader, now_us)) ? BELIEFS_AGREED : BELIEFS_DIVIDED;
        text_addf(&says, "%s leads", node_name(leader));
        add_term(state, leader, " ", &says);
        if (out->is == BELIEFS_AGREED && summary.tone == TONE_CALM)
            text_add(&says, ", and nobody says otherwise");
        else text_add(&means, summary.says);
    } else {
        text_add(&says, "nobody leads");
        if (!set_is_empty(candidates(state))) text_add(&means, summary.says);
    }
}

/* ---- one node ------------------------------------------------------------------------- */

/* A line with a name of its own. */
static struct text fact(struct why *out, const char *label) {
    why_say(out, WHY_IS_NOTE, "%s", "");
    struct why_line *line = &out->line[out->count - 1];
    line->label = label;
    return text_in(line->text, sizeof line->text);
}

static void say_standing(const struct state *state, uint8_t node, int64_t now_us,
                         struct text *out) {
    const struct state_node *n = &state->node[node];
    text_add(out, node_name(node));
    switch ((int)state_status(state, node, now_us)) {
    case STATUS_DOWN: text_add(out, n->started ? " is down" : " has not started"); break;
    case STATUS_STALLED: text_add(out, n->hung ? " waits for its disk" : " is stalled"); break;
    case STATUS_LEADER: text_add(out, " leads"); break;
    case STATUS_LAPSED: text_add(out, " leads nobody: its lease is over"); break;
    case STATUS_ELECTED: text_add(out, " wants to lead"); break;
    default:
        if (n->follows == NODE_NONE || n->follows == node) text_add(out, " follows nobody");
        else text_addf(out, " follows %s", node_name(n->follows));
        break;
    }
    add_term(state, node, ", ", out);
}

void told_node(const struct state *state, const struct view_report *told, uint8_t node,
               int64_t now_us, struct why *out) {
    const struct state_node *n = &state->node[node];
    *out = (struct why){ .rule = -1 };
    struct text says = text_local(WHY_TEXT_BYTES);
    say_standing(state, node, now_us, &says);
    why_say(out, WHY_IS_SAYS, "%s", says.at);
    if (told == NULL || !n->started) return;
    if (told->role[0] != '\0') {
        struct text text = fact(out, "role");
        text_addf(&text, "%s %s %s", told->role, n->live ? "since" : "until",
                  why_clock(n->changed_us));
    }
    if (told->why[0] != '\0') {
        struct text text = fact(out, "why");
        text_add(&text, told->why);
    }
    if (told->follows_us != TIME_PAST && n->live) {
        struct text text = fact(out, "follows");
        text_addf(&text, "%s since %s", n->follows == node ? "itself" : node_name(n->follows),
                  why_clock(told->follows_us));
    }
    if (set_has(state->hung_disks, node)) {
        struct text text = fact(out, "disk");
        text_add(&text, "hangs");
    }
    if (state->elect.clients) {
        struct text text = fact(out, "writes");
        text_addf(&text, "%s confirmed, %s found gone",
                  short_count(state->writes.node[node].confirmed).at,
                  short_count(state->writes.node[node].gone).at);
    }
    const struct node_set rivals = set_without(told_leaders(state, now_us), node);
    if (state->elect.system && state_leads(state, node, now_us) && !set_is_empty(rivals))
        why_so(out,
               "it leads beside %s: an old leader goes on until it learns of a new one, or gives "
               "up by itself. What it confirms until then may be lost",
               why_names(rivals));
    const bool heard = !state->elect.system; /* there only a few heartbeats have events */
    if (heard && n->beat_us != TIME_PAST && n->follows != node && n->follows != NODE_NONE) {
        struct text text = fact(out, "heard it");
        text_add(&text, why_ago(time_minus(now_us, n->beat_us)));
    }
    if (heard && n->beat_us == TIME_PAST && n->live && n->follows != node &&
        n->follows != NODE_NONE) {
        struct text text = fact(out, "heard it");
        text_add(&text, "never; another node told it");
    }
    if (n->live && n->role == ROLE_LEADER && n->lease_us != TIME_NEVER) {
        struct text text = fact(out, "lease");
        text_addf(&text, "until %s", why_clock(n->lease_us));
    }
    if (told->woken_us != TIME_PAST) {
        struct text text = fact(out, "woken");
        text_addf(&text, "%s, as it had asked", why_ago(time_minus(now_us, told->woken_us)));
    }
    if (told->stored_us != TIME_PAST) {
        struct text text = fact(out, "stored");
        text_addf(&text, "%s, %s", told->stored, why_ago(time_minus(now_us, told->stored_us)));
    }
    if (told->error_us != TIME_PAST) {
        struct text text = fact(out, "error");
        text_addf(&text, "%s, %s", told->error, why_ago(time_minus(now_us, told->error_us)));
    }
}

void why_stands(const struct view *view, uint8_t node, int64_t now_us, struct why *out) {
    if (view->header.elect.logs) why_member(view, node, now_us, out);
    else if (view->header.elect.programs)
        told_node(view->state, &view->reported[node], node, now_us, out);
    else why_node(view->state, node, now_us, out);
}

/* ---- one event -------------------------------------------------------------------------- */

/* What its program was given, and answered with that. */
static void say_cause(const struct why_case *about, struct why *out) {
    const struct event *cause = about->cause;
    if (cause == NULL) return;
    struct text text = fact(out, "answers");
    if (cause->kind == EVENT_ALARM) text_add(&text, "the wake that it had asked for");
    if (cause->kind != EVENT_DELIVER) return;
    text_addf(&text, "%s from %s", cause->word, node_name(cause->from));
    if (about->sent != NULL) text_addf(&text, ": %s", about->sent->text);
}

static void say_body(const struct event *sent, struct why *out) {
    if (sent == NULL || sent->text[0] == '\0') return;
    struct text text = fact(out, "body");
    text_add(&text, sent->text);
}

static void say_property(const struct event *event, struct why *out) {
    if (event->line == 0) return;
    why_so(out, "broken by event %u of the trace: ask why of that", event->line);
}

/* How we know of it, or what it means; NULL: as of any program. */
static const char *meaning_in_system(const struct event *event) {
    switch ((int)event->kind) {
    case EVENT_ROLE:
    case EVENT_LEASE:
    case EVENT_FOLLOW:
        return "the member is asked a few times a second, and this is its answer; its log may say "
               "why";
    case EVENT_STALL: return "all its processes are stopped; their clocks run on";
    case EVENT_READY:
        return "every member answers and one leads: scenarios and costs count from here";
    case EVENT_CONFIRM:
        return "clients got a yes for each; only a later read shows whether they last";
    case EVENT_LOST: return "clients got a yes for each, and a later read did not find them";
    case EVENT_READ: return "a confirmed write that is missing in such a read counts as gone";
    case EVENT_SEND:
    case EVENT_DELIVER:
    case EVENT_DROP:
        return event->routine ? "of routine packets about one a second is shown for each link"
                              : NULL;
    case EVENT_VIOLATION:
        return event->property != PROPERTY_W1
                   ? NULL
                   : "clients got a yes for writes that a later read did not find. A common cause: "
                     "a leader confirms before a majority has the write, and is then replaced";
    default: return NULL;
    }
}

void told_event(const struct state *before, const struct why_case *about, struct why *out) {
    const struct event *event = about->event;
    const char *meaning = before->elect.system ? meaning_in_system(event) : NULL;
    if (meaning != NULL) why_so(out, "%s", meaning);
    switch ((int)event->kind) {
    case EVENT_ROLE:
    case EVENT_LEASE:
    case EVENT_FOLLOW:
    case EVENT_STORE: say_cause(about, out); return;
    case EVENT_HANG:
        say_cause(about, out);
        why_so(out, "it hears and says nothing until its disk is freed; a kill loses the value");
        return;
    case EVENT_SEND:
        say_cause(about, out);
        say_body(event, out);
        return;
    case EVENT_DELIVER: say_body(about->sent, out); return;
    case EVENT_DROP: say_body(about->sent, out); return;
    case EVENT_COMMAND:
        if (event->command.kind < COMMAND_COUNT) why_so(out, "%s", command_means(&event->command));
        return;
    case EVENT_VIOLATION: say_property(event, out); return;
    default: return;
    }
}
