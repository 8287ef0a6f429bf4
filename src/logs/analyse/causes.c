/* Why a leader was lost, why no other took over, and what else the logs complain of.
 *
 * This file knows no cause by name.  The rules describe each in a block, the deepest first, and a
 * line that matches a block is a warning.  Equal warnings of one writer make a trouble.  A trouble
 * explains an incident if it falls into its time and concerns the member that it struck; of
 * several, the order of the blocks decides.  findings.h describes tenures, gaps and waits. */
#include "logs/analyse/causes.h"

#include <stdlib.h>
#include <string.h>

#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/analyse/analysis.h"
#include "logs/analyse/analyzer.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/analyse/timing.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"

enum {
    /* A cause is logged at most this much, and one election timeout, before what it explains.
     * Case: etcd, tests/logs/cases/etcd-13346. */
    CAUSE_BEFORE_US = 8000000,
    /* It may be logged this long after the last line about the incident.
     * Case: ZooKeeper, tests/logs/cases/zookeeper-epoch. */
    CAUSE_AFTER_US = 1500000,
    /* An obstacle has delayed a failover if the next leader came at least this much later.
     * Case: Patroni, tests/logs/series/patroni. */
    DELAYED_US = 5000000,
    /* A line whose time is less exact than this cannot be tied to an incident by it.
     * Case: ZooKeeper, tests/transcripts/logs/prefixes.txt "Whatever a tool or a person". */
    VAGUE_US = 60000000,
};

/* Only so many incidents at either end of the logs are explained, which bounds the work. */
enum { INCIDENTS_MAX = 100 };

/* Something that wants an explanation. */
struct incident {
    struct span at;
    struct span window;       /* in which its cause is logged */
    uint8_t member;           /* whom it struck */
    enum ending ending;       /* of a leader; otherwise ENDING_NONE */
    bool until_restart;       /* it was silent, and then started anew; `evidence` is that start */
    const struct entry *quit; /* the leader's own line that ended its claim, or NULL */
    const struct entry *evidence;
    int64_t over_us; /* when the leader had stepped down or been replaced; 0 if that is unknown */
};

struct cause_finder {
    struct analyzer *analyzer;
    struct analysis *analysis;
    trouble_list near;   /* the troubles of one incident */
    int64_t longest_us;  /* the longest duration that a warning states */
    int64_t repeated_us; /* the longest time from the first line of a warning to its last */
};

/* ---- troubles -------------------------------------------------------------------------------- */

/* The name of the other node in a warning.  Nodes that lead together change their ids at each
 * start, so in an excerpt an id gives way to the address that some line pairs it with. */
static const char *peer_name(const struct analysis *analysis, const struct entry *warning) {
    const char *name = entry_other_name(analysis, warning);
    if (analysis->system->leading != LEADS_TOGETHER || analysis->facts->lines > EXCERPT_LINES_MAX)
        return name;

    for (const struct entry *entry = analysis->entries.data; entry < entries_end(analysis);
         entry++) {
        if (entry_means(entry, MEANS(SAME)) && entry->fact->names->who == name)
            return entry->fact->names->as;
    }

    return name;
}

/* Adds an interned name to those that a trouble lists, unless it is there. */
static void add_name(struct trouble_names *names, const char *name) {
    for (int i = 0; i < names->count; i++) {
        if (names->name[i] == name)
            return;
    }

    if (names->count == TROUBLE_NAMES_MAX)
        names->has_more = true;
    else if (name[0] != '\0')
        names->name[names->count++] = name;
}

/* Does the sentence of a trouble have this field? */
static bool tells(const struct trouble *trouble, const char *field) {
    return strstr(trouble->says, field) != NULL;
}

bool causes_is_same(const struct trouble *trouble, const struct entry *warning) {
    const struct fact *a = trouble->line->fact, *b = warning->fact;
    if (trouble->says != b->rule->says || trouble->member != warning->member ||
        (warning->member == NODE_NONE && trouble->line->log != warning->log))
        return false;

    /* A sentence has room for only one {as}. */
    return a->names->as == b->names->as || !tells(trouble, "{as}");
}

bool causes_has_same_numbers(const struct trouble *trouble, const struct entry *warning) {
    const struct fact *a = trouble->line->fact, *b = warning->fact;
    return (a->term == b->term || !tells(trouble, "{term}")) &&
           (a->count == b->count || !tells(trouble, "{count}")) &&
           (a->names->key == b->names->key || !tells(trouble, "{key}"));
}

void causes_add(const struct analysis *analysis, struct trouble *trouble,
                const struct entry *warning) {
    const struct fact *fact = warning->fact;
    if (trouble->times == 0)
        *trouble = (struct trouble){ .cause = fact->rule->cause,
                                     .says = fact->rule->says,
                                     .member = warning->member,
                                     .line = warning,
                                     .at = warning->at,
                                     .last_us = TIME_PAST,
                                     .long_us = fact->long_us };

    trouble->times += fact->times;
    trouble->last_us = time_max(trouble->last_us, warning->last_us);
    if (fact->long_us > trouble->long_us) {
        trouble->long_us = fact->long_us;
        trouble->line = warning;
    }

    if (warning->who != NODE_NONE)
        trouble->about = set_with(trouble->about, warning->who);

    /* The numbers of one line must not be told of the peer of another. */
    if (!causes_has_same_numbers(trouble, warning))
        return;

    add_name(&trouble->groups, fact->names->group);
    const bool is_reflexive = warning->who != NODE_NONE && entry_is_of(warning, warning->who) &&
                              text_starts(trouble->says, "{me} ");
    add_name(&trouble->peers, is_reflexive ? "itself" : peer_name(analysis, warning));
}

/* Adds a warning to its trouble in the list.  Returns false if memory runs out. */
static bool add_warning(const struct analysis *analysis, trouble_list *list,
                        const struct entry *warning) {
    if (warning->fact->rule->cause->kind == CAUSE_STEP)
        return true;

    size_t i = 0;
    while (i < list->count && !causes_is_same(&list->data[i], warning))
        i++;
    if (i == list->count && !list_add(list, (struct trouble){ 0 }))
        return false;

    causes_add(analysis, &list->data[i], warning);
    return true;
}

/* The latest time of a warning.  A line without a stamp, such as an exception, lies between its
 * neighbours.  If those are far apart, it belongs to the one before. */
static int64_t latest_us(const struct entry *warning) {
    const bool is_vague = span_length_us(warning->at) > VAGUE_US;
    return is_vague ? warning->last_us : time_max(warning->last_us, warning->at.to_us);
}

/* Replaces the list with the troubles within a time.  What lasted a while, such as a pause, is
 * logged at its end and counts from its beginning. */
static void gather(struct cause_finder *self, struct span window, trouble_list *list) {
    const struct analysis *analysis = self->analysis;
    const size_t first = list_count_before(analysis->warnings.data, analysis->warnings.count,
                                           sizeof(struct entry), offsetof(struct entry, at.from_us),
                                           time_minus(window.from_us, self->repeated_us));

    list->count = 0;
    for (size_t i = first; i < analysis->warnings.count; i++) {
        const struct entry *warning = &analysis->warnings.data[i];
        if (latest_us(warning) < window.from_us)
            continue;
        if (warning->at.from_us - self->longest_us > window.to_us)
            break;
        if (warning->at.from_us - time_max(warning->fact->long_us, 0) <= window.to_us)
            self->analyzer->no_memory |= !add_warning(analysis, list, warning);
    }

    size_t kept = 0;
    for (size_t i = 0; i < list->count; i++) {
        if (list->data[i].times >= list->data[i].line->fact->rule->least_times)
            list->data[kept++] = list->data[i];
    }

    list->count = kept;
}

/* How far a trouble is from the root of things: the machine comes first, then what the system
 * relies on, then the system itself, and mere symptoms last. */
static int layer_of(const struct analysis *analysis, const struct trouble *trouble) {
    const struct log_system *system = trouble->line->fact->rule->system;
    if (trouble->cause->kind == CAUSE_SYMPTOM)
        return rules_embed(analysis->system, system) ? 4 : 3;
    if (system == analysis->system)
        return 2;
    return system->is_common ? 0 : 1;
}

/* Is `a` a better explanation than `b`, which may be NULL? */
static bool is_deeper(const struct analysis *analysis, const struct trouble *a,
                      const struct trouble *b) {
    if (b == NULL)
        return true;
    if (layer_of(analysis, a) != layer_of(analysis, b))
        return layer_of(analysis, a) < layer_of(analysis, b);
    if (a->says != b->says)
        return a->line->fact->rule->line < b->line->fact->rule->line;
    return a->long_us > b->long_us;
}

static void explain(struct cause_finder *self, enum explanation_role role,
                    const struct trouble *trouble, struct span incident) {
    /* Two leaders may be lost at the same moment, and for the same reason. */
    for (size_t i = 0; i < self->analysis->explanations.count; i++) {
        const struct explanation *known = &self->analysis->explanations.data[i];
        if (known->role == role && known->incident.from_us == incident.from_us &&
            known->trouble.line == trouble->line && known->trouble.member == trouble->member)
            return;
    }

    const struct explanation explanation = { role, *trouble, incident };
    self->analyzer->no_memory |= !list_add(&self->analysis->explanations, explanation);
}

/* ---- why a leader was lost ------------------------------------------------------------------- */

/* How closely a trouble in the time of an incident is tied to it. */
enum tie { TIE_NONE, TIE_POSSIBLE, TIE_LIKELY };

static enum tie tie_of(const struct analysis *analysis, const struct trouble *trouble,
                       const struct incident *incident) {
    const enum ending ending = incident->ending;
    const bool is_own = trouble->member == incident->member;
    if (trouble->cause->kind == CAUSE_REQUEST)
        return ending != ENDING_PARTITIONED && ending != ENDING_PAUSED ? TIE_LIKELY : TIE_POSSIBLE;
    if (trouble->cause->kind != CAUSE_FAULT)
        return TIE_NONE;

    /* What members find wrong with each other only afterwards is a consequence.
     * Case: Nomad, tests/logs/cases/nomad-4749. */
    if (incident->over_us != 0 && trouble->at.from_us > incident->over_us &&
        !set_is_empty(trouble->about))
        return TIE_NONE;

    /* Nor has a leader stepped down for what began only later.
     * Case: NATS JetStream, tests/logs/cases/nats-grafana. */
    const int64_t began_us = trouble->at.from_us - time_max(trouble->long_us, 0);
    if ((ending == ENDING_GAVE_WAY || ending == ENDING_RESIGNED) &&
        began_us - CAUSE_AFTER_US > incident->at.to_us)
        return TIE_NONE;

    /* That members do not reach each other is no reason for one of them to stop running. */
    const bool did_not_run = ending == ENDING_DIED || ending == ENDING_STOPPED ||
                             ending == ENDING_PROBABLY_PAUSED || ending == ENDING_PAUSED ||
                             incident->until_restart;
    if (did_not_run && trouble->peers.count > 0 && trouble->long_us < 0 &&
        !(is_own && set_has(trouble->about, incident->member)))
        return TIE_NONE;

    /* The timeouts that a member logs when it runs again follow from its pause. */
    if ((ending == ENDING_PROBABLY_PAUSED || ending == ENDING_PAUSED) && is_own &&
        trouble->long_us < 0 && trouble->at.from_us > incident->at.to_us)
        return TIE_NONE;
    if (ending == ENDING_STOPPED)
        return is_own ? TIE_POSSIBLE : TIE_NONE;

    /* What began well after a member was without a leader need not be why. */
    const bool is_late = ending == ENDING_NONE && began_us - CAUSE_BEFORE_US > incident->at.to_us;
    if (is_own || set_has(trouble->about, incident->member))
        return is_late ? TIE_POSSIBLE : TIE_LIKELY;

    /* The store that all rely on concerns all. */
    const struct log_system *system = trouble->line->fact->rule->system;
    if (system != analysis->system && !system->is_common && !did_not_run &&
        !rules_embed(analysis->system, system))
        return TIE_LIKELY;

    return did_not_run || !set_is_empty(trouble->about) ? TIE_NONE : TIE_POSSIBLE;
}

/* The block for what is inferred from the logs as a whole: the system's own, or else the common
 * one; or NULL. */
static const struct log_cause *find_inferred(const struct analysis *analysis, const char *what) {
    const struct log_system *systems[] = { analysis->system, analysis->system->common };
    for (int i = 0; i < 2 && systems[i] != NULL; i++) {
        for (int k = 0; k < systems[i]->cause_count; k++) {
            if (text_equal(systems[i]->causes[k]->inferred, what))
                return systems[i]->causes[k];
        }
    }

    return NULL;
}

/* Has the leader logged that it stepped down for want of contact? */
static bool gave_up(const struct incident *incident) {
    return incident->quit != NULL && entry_means(incident->quit, MEANS(DOWN));
}

/* Would the leader's log show a shutdown that began before the incident? */
static bool is_logged_before(const struct analysis *analysis, const struct incident *incident) {
    const struct member *leader = &analysis->member[incident->member];
    return leader->activity.count > 0 && leader->activity.data[0].from_us <= incident->at.to_us;
}

/* The line that shows best how a leader failed: its own, rather than the one that dates it. */
static const struct entry *telling_line(const struct incident *incident) {
    const bool lost_contact =
        incident->ending == ENDING_PARTITIONED || incident->ending == ENDING_SILENT;
    const bool restarts = incident->ending == ENDING_DIED && incident->quit != NULL &&
                          entry_means(incident->quit, MEANS(START)) &&
                          !entry_means(incident->evidence, MEANS(GONE) | MEANS(CRASHED));
    return (lost_contact && gave_up(incident)) || restarts ? incident->quit : incident->evidence;
}

/* Explains an incident by the way in which the leader's tenure ended, if that says anything. */
static void explain_by_ending(struct cause_finder *self, const struct incident *incident) {
    static const char *const words[ENDING_REPLACED + 1] = {
        [ENDING_DIED] = "crash",
        [ENDING_STOPPED] = "shutdown",
        [ENDING_PAUSED] = "pause",
        [ENDING_PROBABLY_PAUSED] = "pause",
        [ENDING_PARTITIONED] = "partition",
        [ENDING_SILENT] = "silence",
    };

    const char *what = words[incident->ending];
    if (incident->until_restart)
        what = "restart";
    else if (incident->ending == ENDING_SILENT && gave_up(incident))
        what = "lost-contact";
    else if (incident->ending == ENDING_DIED && !is_logged_before(self->analysis, incident))
        what = "exit";

    const struct log_cause *cause = what != NULL ? find_inferred(self->analysis, what) : NULL;
    if (cause == NULL || incident->evidence == NULL)
        return;

    const struct trouble trouble = { cause,
                                     cause->inferred_says,
                                     incident->member,
                                     .line = telling_line(incident),
                                     .at = incident->at,
                                     .last_us = incident->at.to_us,
                                     .long_us = -1,
                                     .times = 1 };
    explain(self, EXPLAINS_LIKELY, &trouble, incident->at);
}

/* Adds the steps of clocks that fall into the time of an incident. */
static void explain_by_clocks(struct cause_finder *self, const struct incident *incident) {
    const struct log_cause *cause = find_inferred(self->analysis, "clock-step");
    for (uint8_t i = 0; i < self->analysis->members && cause != NULL; i++) {
        const struct member *member = &self->analysis->member[i];
        if (member->jump_guessed || member->jump_relative ||
            llabs(member->jump_us) < self->analysis->timeout.from_us ||
            member->jumped_us < incident->window.from_us || member->jumped_us > incident->at.to_us)
            continue;

        const struct trouble trouble = { cause,
                                         cause->inferred_says,
                                         i,
                                         .at = span_at(member->jumped_us),
                                         .last_us = member->jumped_us,
                                         .long_us = llabs(member->jump_us),
                                         .times = 1 };
        explain(self, EXPLAINS_POSSIBLY, &trouble, incident->at);
    }
}

static void explain_incident(struct cause_finder *self, const struct incident *incident) {
    const struct trouble *best[TIE_LIKELY + 1] = { NULL };
    gather(self, incident->window, &self->near);
    for (size_t i = 0; i < self->near.count; i++) {
        const struct trouble *trouble = &self->near.data[i];
        const enum tie tie = tie_of(self->analysis, trouble, incident);
        if (is_deeper(self->analysis, trouble, best[tie]))
            best[tie] = trouble;
    }

    const struct trouble *likely = best[TIE_LIKELY], *possible = best[TIE_POSSIBLE];
    if (likely != NULL)
        explain(self, EXPLAINS_LIKELY, likely, incident->at);
    else
        explain_by_ending(self, incident);

    if (possible != NULL && is_deeper(self->analysis, possible, likely))
        explain(self, EXPLAINS_POSSIBLY, possible, incident->at);
    explain_by_clocks(self, incident);
}

/* The time in which the cause of what happened within `span` is logged. */
static struct span window_around(const struct analysis *analysis, struct span span) {
    const int64_t timeout_us = timing_delay(analysis, &analysis->system->silence).to_us;
    return (struct span){ span.from_us - timeout_us - CAUSE_BEFORE_US,
                          span.to_us + CAUSE_AFTER_US };
}

/* Explains why the tenure with this index ended, or why its leader was cut off. */
static void explain_tenure(struct cause_finder *self, size_t index) {
    const struct analysis *analysis = self->analysis;
    const struct tenure *tenure = &analysis->tenures.data[index];
    struct incident incident = { tenure->until, .member = tenure->member, .ending = tenure->ending,
                                 .evidence =
                                     tenure->reason != NULL ? tenure->reason : tenure->ended };
    struct span span = tenure->until;
    incident.quit = tenure->quit;
    incident.until_restart = tenure_is_silent_until_restart(tenure) && tenure->isolated.to_us == 0;
    if (tenure->isolated.to_us != 0) {
        const struct entry *isolation = analysis_isolation_evidence(analysis, tenure);
        incident.at = tenure->isolated;
        incident.ending = ENDING_PARTITIONED;
        incident.evidence = isolation != NULL ? isolation : incident.evidence;
        span = tenure->isolated;
    }

    if (incident.ending == ENDING_NONE || incident.ending == ENDING_UNKNOWN)
        return;

    /* The cause may be logged until the failure has been noticed. */
    const int64_t noticed_us = timing_delay(analysis, &analysis->system->silence).to_us;
    const bool has_next = index + 1 < analysis->tenures.count;
    span.to_us = time_min(span.to_us + noticed_us,
                          has_next ? time_max(tenure[1].from.to_us, span.to_us) : TIME_NEVER);
    if (incident.evidence != NULL && !entry_means(incident.evidence, MEANS(START)))
        span.to_us = time_max(span.to_us, incident.evidence->at.to_us);

    if (tenure->quit != NULL)
        incident.over_us = tenure->quit->at.to_us + CAUSE_AFTER_US;
    if (has_next && (tenure->quit == NULL || tenure[1].from.to_us < incident.over_us))
        incident.over_us = tenure[1].from.to_us;

    /* What came before its election belongs to the incident before. */
    incident.window = window_around(analysis, span);
    if (!tenure->led_before)
        incident.window.from_us =
            time_max(incident.window.from_us,
                     time_min(tenure->from.to_us + CAUSE_AFTER_US, incident.at.from_us));
    explain_incident(self, &incident);
}

static void explain_wait(struct cause_finder *self, const struct wait *wait) {
    /* What a member's return stirs up is not why it had been without a leader. */
    struct span span = { wait->first->at.from_us, wait->seen_us };
    if (wait->over != NULL)
        span.to_us -= (span.to_us - span.from_us) / 2;

    const struct incident incident = { wait->first->at, window_around(self->analysis, span),
                                       .member = wait->first->member };
    explain_incident(self, &incident);
}

/* ---- why no other took over ------------------------------------------------------------------ */

/* Returns a member's last campaigns within a time, after which it has heard from no other. */
static struct trouble unanswered_campaigns(const struct analysis *analysis, uint8_t member,
                                           struct span window) {
    struct trouble campaigns = { .member = member, .long_us = -1 };
    for (const struct entry *entry = entries_from(analysis, window.from_us);
         entry < entries_end(analysis) && entry->at.from_us <= window.to_us; entry++) {
        if (!entry_is_of(entry, member))
            continue;

        const bool hears =
            entry->fact->rule->receives[0] != '\0' || entry_means(entry, MEANS(HEARS));
        if ((hears && entry->who != member) || entry_means(entry, MEANS(LEADER) | MEANS(FOLLOWS)))
            campaigns.times = 0;
        if (!entry_means(entry, MEANS_CAMPAIGN))
            continue;

        /* To go on from a pre-vote to the election takes answers, so only equal lines count. */
        if (campaigns.times == 0 || entry->means != campaigns.line->means) {
            campaigns.line = entry;
            campaigns.at = entry->at;
            campaigns.times = 0;
        }
        campaigns.times += entry->fact->times;
        campaigns.last_us = entry->last_us;
    }

    return campaigns;
}

/* Adds that a member has campaigned repeatedly without an answer, if the rules can tell that. */
static void explain_by_campaigns(struct cause_finder *self, enum explanation_role role,
                                 struct span window, struct span incident) {
    const struct log_cause *cause = find_inferred(self->analysis, "unanswered");
    for (uint8_t i = 0; i < self->analysis->members && cause != NULL; i++) {
        struct trouble trouble = unanswered_campaigns(self->analysis, i, window);
        if (trouble.times < 2)
            continue;

        trouble.cause = cause;
        trouble.says = cause->inferred_says;
        explain(self, role, &trouble, incident);
        return;
    }
}

/* Adds the deepest obstacle within a time, if there is one.  What concerns only `replaced`, the
 * old leader or NODE_NONE, has not held up the others, unless they say for how long.
 * Case: Consul, tests/logs/series/consul. */
static void explain_by_obstacle(struct cause_finder *self, enum explanation_role role,
                                struct span window, struct span incident, uint8_t replaced) {
    const struct trouble *best = NULL;
    gather(self, window, &self->near);
    for (size_t i = 0; i < self->near.count; i++) {
        const struct trouble *trouble = &self->near.data[i];
        if (replaced != NODE_NONE && trouble->peers.count == 1 &&
            set_has(trouble->about, replaced) && trouble->long_us < 0)
            continue;
        if (trouble->cause->kind == CAUSE_OBSTACLE && is_deeper(self->analysis, trouble, best))
            best = trouble;
    }

    if (best != NULL)
        explain(self, role, best, incident);
    else
        explain_by_campaigns(self, role, window, incident);
}

static void explain_gap(struct cause_finder *self, const struct gap *gap) {
    struct span window = { gap->before != NULL ? gap->from.from_us : TIME_PAST, TIME_NEVER };
    if (gap->after != NULL)
        window.to_us = gap->until.from_us - DELAYED_US;
    if (window.from_us > window.to_us)
        return;

    const bool failed_over = gap->after != NULL && !gap->after->resumed;
    const bool outvoted = failed_over && gap->before != NULL &&
                          gap->before->member != gap->after->member && !leads_alone(self->analysis);
    explain_by_obstacle(self, failed_over ? EXPLAINS_DELAY : EXPLAINS_NO_FAILOVER, window,
                        gap->from, outvoted ? gap->before->member : NODE_NONE);
}

/* Adds that the winner of the last vote has gone on logging without getting to lead.
 * Case: ZooKeeper, tests/logs/cases/zookeeper-slow-sync. */
static void explain_by_open_win(struct cause_finder *self) {
    const struct analysis *analysis = self->analysis;
    const struct log_cause *cause = find_inferred(analysis, "unconfirmed");
    const struct entry *win = NULL;
    for (const struct entry *entry = analysis->entries.data;
         cause != NULL && entry < entries_end(analysis); entry++) {
        if (entry_means(entry, MEANS(WINS)))
            win = entry;
        else if (win != NULL && entry->member == win->member &&
                 entry_means(entry, MEANS_ROLE | MEANS(LEADERLESS) | MEANS(START)))
            win = NULL;
    }

    const int64_t waited_us =
        win != NULL ? analysis->member[win->member].logs.to_us - win->at.to_us : 0;
    if (analysis->explanations.count > 0 || analysis->tenures.count > 0 || waited_us < DELAYED_US)
        return;

    const struct trouble trouble = { cause,       cause->inferred_says, win->member,
                                     .line = win, .at = win->at,        .last_us = win->at.to_us,
                                     .times = 1,  .long_us = waited_us };
    explain(self, EXPLAINS_NOTHING, &trouble, win->at);
}

/* ---- all of it ------------------------------------------------------------------------------- */

/* If nothing is explained so far, the deepest trouble is the finding.  If that is an obstacle, the
 * deepest fault comes before it. */
static void explain_nothing(struct cause_finder *self) {
    const struct analysis *analysis = self->analysis;
    const struct trouble *best = NULL, *fault = NULL;
    for (size_t i = 0; i < analysis->troubles.count; i++) {
        const struct trouble *trouble = &analysis->troubles.data[i];
        if (is_deeper(analysis, trouble, best))
            best = trouble;
        if (trouble->cause->kind == CAUSE_FAULT && is_deeper(analysis, trouble, fault))
            fault = trouble;
    }

    if (best == NULL || analysis->explanations.count > 0)
        return;

    if (best->cause->kind == CAUSE_OBSTACLE && fault != NULL)
        explain(self, EXPLAINS_NOTHING, fault, fault->at);
    explain(self, EXPLAINS_NOTHING, best, best->at);
}

/* Of an excerpt, the trouble that began last is told, too: it tends to be what was asked about. */
static void explain_last(struct cause_finder *self) {
    const struct analysis *analysis = self->analysis;
    if (analysis->facts->lines > EXCERPT_LINES_MAX || analysis->explanations.count != 1 ||
        analysis->troubles.count == 0)
        return;

    const struct trouble *last = &analysis->troubles.data[analysis->troubles.count - 1];
    const struct trouble *told = &analysis->explanations.data[0].trouble;
    if (last->cause->kind == CAUSE_SYMPTOM &&
        rules_embed(analysis->system, last->line->fact->rule->system))
        return;

    /* Where it is all that can be told, a further sentence of the same block counts, too. */
    const bool is_alone = analysis->tenures.count + analysis->waits.count == 0;
    const bool is_other = is_alone ? last->says != told->says : last->cause != told->cause;
    if (is_other && last->at.from_us > told->at.to_us &&
        last->line->fact->line_no != (told->line != NULL ? told->line->fact->line_no : 0))
        explain(self, EXPLAINS_NOTHING, last, last->at);
}

/* Returns the line that shows a loss or a change of the leader, or NULL if there is none.  The
 * first election of a cluster that starts is neither. */
static const struct entry *find_disturbance(const struct analysis *analysis) {
    const struct wait *wait = analysis_main_wait(analysis);
    if (wait != NULL)
        return wait->first;

    const int64_t incident_us = analysis_incident_us(analysis);
    for (size_t i = 0; i < analysis->tenures.count; i++) {
        const struct tenure *tenure = &analysis->tenures.data[i];
        const bool has_ended = tenure->ending != ENDING_NONE && tenure->ending != ENDING_UNKNOWN;
        if (has_ended && tenure->ended != NULL && tenure->until.to_us >= incident_us)
            return tenure->ended;
    }

    const struct tenure *first = analysis->tenures.data;
    const bool is_elected = analysis->tenures.count > 0 && !first->led_before && !first->resumed;
    const bool was_missed = analysis->waits.count > 0 && analysis_started_us(analysis) == TIME_PAST;
    return is_elected && was_missed ? first->began : NULL;
}

/* Where nothing is explained and no trouble is logged, the rules can still say where to look. */
static void explain_unknown(struct cause_finder *self) {
    const struct analysis *analysis = self->analysis;
    const struct log_cause *cause = find_inferred(analysis, "unknown");
    if (cause == NULL)
        return;

    /* An obstacle that hindered nothing does not say why there was an election. */
    for (size_t i = 0; i < analysis->explanations.count; i++) {
        const struct explanation *known = &analysis->explanations.data[i];
        if (known->role != EXPLAINS_NOTHING || known->trouble.cause->kind != CAUSE_OBSTACLE)
            return;
    }

    const struct entry *line = find_disturbance(analysis);
    if (line == NULL)
        return;

    const struct trouble trouble = { cause,          cause->inferred_says,      line->member,
                                     .at = line->at, .last_us = line->at.to_us, .long_us = -1,
                                     .times = 1 };
    explain(self, EXPLAINS_UNKNOWN, &trouble, line->at);
}

static bool is_near_an_end(size_t index, size_t count) {
    return index < INCIDENTS_MAX || count - index <= INCIDENTS_MAX;
}

void causes_find(struct analyzer *analyzer) {
    struct analysis *analysis = analyzer->analysis;
    struct cause_finder self = { .analyzer = analyzer, .analysis = analysis };
    for (size_t i = 0; i < analysis->warnings.count; i++) {
        const struct entry *warning = &analysis->warnings.data[i];
        self.longest_us = time_max(self.longest_us, warning->fact->long_us);
        self.repeated_us = time_max(self.repeated_us, latest_us(warning) - warning->at.from_us);
    }

    const int64_t incident_us = analysis_incident_us(analysis);
    gather(&self, (struct span){ analysis_started_us(analysis), TIME_NEVER }, &analysis->troubles);

    for (size_t i = 0; i < analysis->tenures.count; i++) {
        if (is_near_an_end(i, analysis->tenures.count) &&
            analysis->tenures.data[i].until.to_us >= incident_us)
            explain_tenure(&self, i);
    }

    /* A wait that began with the end of a tenure has the same cause. */
    const struct wait *wait = analysis_main_wait(analysis);
    const struct gap *gap = wait != NULL ? analysis_gap_of(analysis, wait) : NULL;
    if (wait != NULL && (gap == NULL || gap->before == NULL))
        explain_wait(&self, wait);
    if (wait != NULL && gap == NULL) {
        const struct span span = { wait->first->at.from_us, wait->seen_us + CAUSE_AFTER_US };
        explain_by_obstacle(&self, EXPLAINS_NO_FAILOVER, span, wait->first->at, NODE_NONE);
    }

    for (size_t i = 0; i < analysis->gaps.count; i++) {
        const struct gap *each = &analysis->gaps.data[i];
        if (each->before == NULL && each != gap && analysis->waits.count > 0)
            explain_wait(&self, &analysis->waits.data[0]);
        if (is_near_an_end(i, analysis->gaps.count))
            explain_gap(&self, each);
    }

    explain_nothing(&self);
    explain_last(&self);
    explain_by_open_win(&self);
    explain_unknown(&self);
    free(self.near.data);
}
