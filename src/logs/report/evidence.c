/* The parts of an account that come from single log lines and from the rules of their system:
 * reasons, warnings, citations, and what had to be assumed. */
#include "logs/report/evidence.h"

#include <stdlib.h>
#include <string.h>

#include "base/duration_range.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/analyse/analysis.h"
#include "logs/analyse/clocks.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/read/rules.h"
#include "logs/report/account.h"
#include "logs/report/retelling.h"
#include "logs/report/wording.h"

enum {
    /* A member has just come back if that is at most this long ago.
     * Case: Consul, Nomad or Vault, tests/logs/cases/consul-1674. */
    JUST_RETURNED_US = 30000000,
    /* A warning up to this long before an incident may be its cause.
     * Case: Patroni, tests/logs/cases/patroni-1521. */
    WARNING_BEFORE_US = 60000000,
    /* No two time zones are closer than this.
     * Case: Redis with Sentinel, tests/logs/cases/redis-4723. */
    ZONES_APART_US = 900000000,
    /* Lines of a wait that are closer than this show a moment, and no length.
     * Case: Consul, Nomad or Vault, tests/logs/cases/consul-9870. */
    WAIT_MEASURED_US = 100000,
};

/* ---- how a lead ended ------------------------------------------------------------------------ */

/* Was the member away until shortly before this line?  It was if one of its absences ended about
 * then, or if it has just started, or if another member has just logged its names. */
static bool has_just_returned(const struct analysis *analysis, uint8_t member,
                              const struct entry *line) {
    for (size_t i = 0; i < analysis->absences.count; i++) {
        const struct absence *absence = &analysis->absences.data[i];
        /* An absence that never ends has TIME_NEVER, which is halved against overflow. */
        const int64_t apart_us = time_min(absence->until_us, TIME_NEVER / 2) - line->at.to_us;
        if (absence->member == member && llabs(apart_us) < JUST_RETURNED_US)
            return true;
    }

    for (const struct entry *entry = entries_from(analysis, line->at.to_us - JUST_RETURNED_US);
         entry < line; entry++) {
        if (entry_means(entry, MEANS(START))
                ? entry->member == member
                : entry_means(entry, MEANS(SAME)) && entry->who == member)
            return true;
    }

    return false;
}

/* Did the leader itself log that it stepped down for want of contact?  Its silence before may have
 * been a pause, but an excerpt of a lock's holder may also just leave out the warnings. Case:
 * Kubernetes leases, tests/logs/cases/kubernetes-no-warning. */
static bool logged_down(const struct analysis *analysis, const struct tenure *tenure) {
    const bool may_lack_warnings =
        retelling_suits(analysis) && leads_alone(analysis) && tenure->ended == tenure->quit;
    const bool is_first_sign =
        tenure->ending == ENDING_SILENT && (tenure->led_before || may_lack_warnings);
    return (tenure->ending == ENDING_PARTITIONED || is_first_sign) && tenure->quit != NULL &&
           entry_means(tenure->quit, MEANS(DOWN));
}

bool evidence_ending(struct wording *self, size_t lead) {
    const struct analysis *analysis = self->chronicle->analysis;
    const struct tenure *tenure = &analysis->tenures.data[lead];
    const enum ending ending = tenure->ending;
    const struct entry *reason = logged_down(analysis, tenure) ? tenure->quit : tenure->reason;
    const char *words = reason != NULL ? reason->fact->rule->words : "";
    const bool has_successor = tenure->other != NODE_NONE;

    if (ending == ENDING_GAVE_WAY && has_successor && reason != NULL &&
        entry_means(reason, MEANS(HEARS))) {
        SAY(self, "gave way to a higher %s from %s", analysis->system->term,
            wording_name(self, tenure->other));
        if (has_just_returned(analysis, tenure->other, reason))
            SAY(self, ", which had just come back");
    } else if (ending == ENDING_RESIGNED && !has_successor && words[0] != '\0') {
        SAY(self, "stepped down (%s)", words);
    } else if (ending == ENDING_REPLACED && analysis->system->leading == LEADS_WATCHED &&
               tenure->ended->watcher && tenure->until.from_us >= tenure->ended->at.from_us) {
        /* A Sentinel's line has ended it, and its log would have shown a failure before. */
        SAY(self, "was replaced, probably in a switchover");
    } else if (reason != NULL && entry_means(reason, MEANS(CRASHED))) {
        SAY(self, "crashed");
    } else if (tenure_is_silent_until_restart(tenure)) {
        SAY(self, "fell silent until its restart");
    } else if ((ending == ENDING_SILENT || ending == ENDING_REPLACED) && tenure->ended != NULL &&
               entry_means(tenure->ended, MEANS(HANDED))) {
        SAY(self, "was replaced in a switchover");
    } else if (ending == ENDING_SILENT && tenure->ended != NULL &&
               entry_means(tenure->ended, MEANS(LOST)) &&
               tenure->ended->fact->rule->words[0] != '\0') {
        SAY(self, "%s", tenure->ended->fact->rule->words);
    } else if (logged_down(analysis, tenure) && text_starts(words, "to ")) {
        SAY(self, "failed %s", words);
    } else if (logged_down(analysis, tenure)) {
        SAY(self, "lost contact with %s", words[0] != '\0' ? words : "the majority");
    } else if (ending == ENDING_PAUSED && reason != NULL) {
        wording_duration(self, "was paused for ", reason->fact->long_us);
    } else {
        return false;
    }

    return true;
}

const char *evidence_beginning(const struct analysis *analysis, size_t lead) {
    const struct entry *began = analysis != NULL ? analysis->tenures.data[lead].began : NULL;
    if (began != NULL && entry_means(began, MEANS(LEADER)) && began->fact->rule->words[0] != '\0')
        return began->fact->rule->words;

    return "became the leader";
}

void evidence_lock_holder(struct wording *self, uint8_t except) {
    const struct analysis *analysis = self->chronicle->analysis;
    for (size_t i = analysis->entries.count; i-- > 0;) {
        const struct entry *entry = &analysis->entries.data[i];
        const struct log_rule *rule = entry->fact->rule;
        if ((rule->means & MEANS(FOLLOWS)) == 0 || rule->words[0] == '\0' ||
            !entry_is_of(entry, entry->who) || entry->member == except)
            continue;

        SAY(self, "%s read that it held %s", wording_name(self, entry->member), rule->words);
        wording_second(self, ", last at ", entry->last_us);
        SAY(self, ". That alone does not show that it took writes.");
        wording_file(self, &self->account->finding);
        return;
    }
}

void evidence_cite(struct wording *self, size_t lead, bool partition) {
    const struct analysis *analysis = self->chronicle->analysis;
    const struct tenure *tenure = &analysis->tenures.data[lead];
    const struct entry *line = tenure->reason != NULL ? tenure->reason : tenure->ended;
    if (logged_down(analysis, tenure))
        line = tenure->quit;

    /* The tenure of a partitioned leader ended only later, so cite the line that shows the
     * partition. */
    const struct entry *isolation = analysis_isolation_evidence(analysis, tenure);
    if (partition && isolation != NULL)
        line = isolation;

    if (line == NULL)
        return;

    SAY(self, " (see ");
    evidence_place(self, line);
    SAY(self, ")");
}

const struct entry *evidence_step_down(const struct analysis *analysis, size_t lead) {
    const struct tenure *tenure = &analysis->tenures.data[lead];
    return logged_down(analysis, tenure) ? tenure->quit : NULL;
}

void evidence_series(struct wording *self, const struct entry *line, uint64_t times,
                     struct span during) {
    SAY(self, " (");
    evidence_place(self, line);
    const char *says = line->fact->rule->says;
    const bool tells_longest = says != NULL && strstr(says, "{long}") != NULL;
    if (times > 1)
        SAY(self, "; %s%llu lines", tells_longest ? "the longest of " : "",
            (unsigned long long)times);
    if (times > 1 && during.to_us - during.from_us >= US_PER_S)
        wording_second(self, ", the last at ", during.to_us);
    SAY(self, ")");
}

void evidence_place(struct wording *self, const struct entry *line) {
    /* The folders are left out if the file's own name tells it from the other logs. */
    const char *slash = strrchr(line->log->path, '/');
    const bool unique = slash != NULL && text_starts(slash + 1, line->log->stem);
    SAY(self, "%s:%lu", unique ? slash + 1 : line->log->path, (unsigned long)line->fact->line_no);
}

void evidence_rival(struct wording *self) {
    const struct analysis *analysis = self->chronicle->analysis;
    for (size_t i = 0; i < analysis->tenures.count; i++) {
        const struct tenure *tenure = &analysis->tenures.data[i];
        for (const struct entry *entry = entries_from(analysis, tenure->from.from_us);
             entry < entries_end(analysis) && entry->at.from_us <= tenure->claimed.to_us; entry++) {
            if (entry->member != tenure->member || !entry_means(entry, MEANS(RIVAL)) ||
                !entry_means(entry, MEANS(LEADS)))
                continue;

            wording_time(self, "At ", entry->at);
            SAY(self, " two nodes claimed to lead: %s and %s. For how long is not logged.",
                wording_name(self, entry->member),
                entry->who != NODE_NONE ? wording_name(self, entry->who) : "one that it heard");
            wording_file(self, &self->account->finding);
            return;
        }
    }
}

void evidence_unplaced_step_down(struct wording *self) {
    const struct analysis *analysis = self->chronicle->analysis;
    struct node_set have_led = SET_EMPTY;
    for (size_t i = 0; i < analysis->tenures.count; i++)
        have_led = set_with(have_led, analysis->tenures.data[i].member);

    for (const struct entry *entry = analysis->entries.data; entry < entries_end(analysis);
         entry++) {
        if (entry->means != MEANS(DOWN) || set_has(have_led, entry->member) ||
            !retelling_suits(analysis))
            continue;

        wording_time(self, "At ", entry->at);
        SAY(self, " %s gave up a lead whose beginning is not in these lines (see ",
            wording_name(self, entry->member));
        evidence_place(self, entry);
        SAY(self, ").");
        wording_file(self, &self->account->finding);
        return;
    }
}

uint64_t evidence_repeated_wins(const struct analysis *analysis) {
    const struct entry *won = analysis->tenures.data[analysis->tenures.count - 1].began;
    if (won == NULL || !entry_means(won, MEANS(LEADER)))
        return 0;

    uint64_t wins = 1;
    for (const struct entry *entry = won + 1; entry < entries_end(analysis); entry++)
        wins += entry->member == won->member && entry->fact->rule == won->fact->rule &&
                entry->at.from_us > won->at.to_us && retelling_suits(analysis) &&
                analysis->system->heartbeat_us == 0;
    return wins;
}

/* ---- single nodes without a leader ----------------------------------------------------------- */

struct duration_range evidence_wait_length(const struct wait *wait) {
    const struct span from = wait->first->at;
    return (struct duration_range){
        .least_us = time_max(wait->seen_us - from.to_us, 0),
        .most_us = wait->over != NULL ? wait->over->at.to_us - from.from_us : TIME_NEVER,
    };
}

/* Appends what a node did when its wait was over. */
static void say_end_of_wait(struct wording *self, const struct entry *over) {
    if (self->chronicle->together)
        SAY(self, "it was in one");
    else if (entry_means(over, MEANS(LEADER) | MEANS(LEADS)))
        SAY(self, "it led itself");
    else if (over->who != NODE_NONE)
        SAY(self, "its leader was %s", wording_name(self, over->who));
    else if (over->fact->rule->words[0] != '\0')
        SAY(self, "%s", over->fact->rule->words);
    else
        SAY(self, "it had a leader again");
}

void evidence_tell_wait(struct wording *self, const struct wait *wait) {
    const struct duration_range length = evidence_wait_length(wait);
    const bool has_length =
        !wait->has_holes && (wait->over != NULL || length.least_us >= WAIT_MEASURED_US);
    SAY(self, "%s ", wording_name(self, wait->first->member));
    if (wait->lost != NODE_NONE && wait->lost != wait->first->member) {
        const bool is_watcher = wait->first->watcher && entry_means(wait->first, MEANS(MISSED));
        SAY(self, is_watcher ? "marked %s as down" : "lost its leader, %s,",
            wording_name(self, wait->lost));
        wording_time(self, " at ", wait->first->at);
        if (has_length)
            wording_length(self, is_watcher ? " and had no leader for " : " and had none for ",
                           length);
    } else if (has_length && length.most_us < WAIT_MEASURED_US &&
               entry_means(wait->first, MEANS_CAMPAIGN)) {
        /* It had waited for its timeout before, so the length would mislead. */
        wording_time(self, "called an election at ", wait->first->at);
    } else {
        SAY(self, wait->first->watcher ? "saw no working leader" : "had no leader");
        if (has_length)
            wording_length(self, " for ", length);
        wording_time(self, has_length ? " from " : " at ", wait->first->at);
    }

    if (wait->has_holes) {
        wording_second(self, ", and none at ", wait->seen_us);
        wording_duration(self, " either, ", wait->seen_us - wait->first->at.from_us);
        SAY(self, " later. It named none in between");
    }

    if (wait->over != NULL) {
        wording_time(self, ". At ", wait->over->at);
        SAY(self, " ");
        say_end_of_wait(self, wait->over);
    } else if (has_length && length.least_us >= US_PER_S) {
        wording_second(self, ", and still none at ", wait->seen_us);
    }

    SAY(self, ".");
    if (wait->over == NULL && !wait->first->watcher && set_count(self->chronicle->with_log) == 1)
        SAY(self, " That is this node's view.");
    wording_file(self, &self->account->finding);
}

void evidence_tell_last_wait(struct wording *self, const struct wait *told) {
    const struct analysis *analysis = self->chronicle->analysis;
    const struct wait *last = &analysis->waits.data[analysis->waits.count - 1];
    if (last != told && last->over == NULL && analysis_tells_wait(analysis, last)) {
        SAY(self, "In the end ");
        evidence_tell_wait(self, last);
    }
}

void evidence_file_wait(struct wording *self, size_t item, struct account_texts *cells) {
    const struct wait *wait = &self->chronicle->analysis->waits.data[item];
    const struct duration_range length = evidence_wait_length(wait);
    SAY(self, "%s", wording_name(self, wait->first->member));
    wording_file(self, cells);

    wording_time(self, "", wait->first->at);
    wording_file(self, cells);

    if (wait->over == NULL && length.least_us < WAIT_MEASURED_US)
        SAY(self, "unknown");
    else
        wording_length(self, "", length);
    SAY(self, "%s", wait->has_holes ? ", if without a break" : "");
    wording_file(self, cells);

    if (wait->over != NULL)
        say_end_of_wait(self, wait->over);
    else
        SAY(self, "unknown");
    wording_file(self, cells);
}

/* ---- the finding ----------------------------------------------------------------------------- */

void evidence_precursor(struct wording *self, size_t lead) {
    const struct analysis *analysis = self->chronicle->analysis;
    const int64_t incident_us = self->chronicle->incident_us;
    const struct entry *entry = entries_from(analysis, incident_us - WARNING_BEFORE_US);

    /* A leader that gave up later may have warned only after the fault had begun. */
    const struct lead *first = &self->chronicle->leads.data[lead];
    const bool gave_up = lead_gave_up(first);
    const int64_t until_us = gave_up ? first->since.to_us : incident_us;

    for (; entry < entries_end(analysis) && entry->at.from_us <= until_us; entry++) {
        const char *words = entry->fact->rule->words;
        if (!entry_means(entry, MEANS(TROUBLE)) || analysis->system->cause_count > 0)
            continue;

        const bool is_before = !gave_up || entry->at.to_us < first->since.from_us;
        wording_time(self, is_before ? "Before that, at " : "At ", entry->at);
        SAY(self, ", %s warned of %s.", wording_name(self, entry->member),
            words[0] != '\0' ? words : "trouble");
        wording_file(self, &self->account->incident);
        return;
    }

    for (size_t i = 0; i < analysis->absences.count; i++) {
        const struct absence *absence = &analysis->absences.data[i];
        /* It must have begun by the incident, and have lasted until shortly before it at least. */
        if (absence->member == analysis->tenures.data[lead].member ||
            span_middle(absence->from) > incident_us ||
            absence->until_us < incident_us - JUST_RETURNED_US)
            continue;

        wording_time(self, "Before that, at ", absence->from);
        SAY(self, ", %s %s.", wording_name(self, absence->member),
            ending_table[absence->kind].words);
        wording_file(self, &self->account->incident);
        return;
    }
}

/* The last attempt to elect a leader if the logs end without one, or NULL. */
static const struct entry *last_attempt(const struct analysis *analysis) {
    const struct gap *gap =
        analysis->gaps.count > 0 ? &analysis->gaps.data[analysis->gaps.count - 1] : NULL;
    const struct entry *found = NULL;
    if (gap == NULL || gap->after != NULL)
        return NULL;

    for (const struct entry *entry = entries_from(analysis, gap->from.from_us);
         entry < entries_end(analysis); entry++) {
        /* Once a Sentinel is elected to choose the leader, mere campaigns no longer count. */
        const bool elected = found != NULL && entry_means(found, MEANS(ELECTED));
        if (entry_means(entry, MEANS(ELECTED) | (elected ? 0 : MEANS_CAMPAIGN)))
            found = entry;
    }

    /* An obstacle, or a leader without a name, is an outcome. */
    for (size_t i = 0; found != NULL && i < analysis->explanations.count; i++) {
        if (analysis->explanations.data[i].role == EXPLAINS_NO_FAILOVER)
            return NULL;
    }

    for (const struct entry *entry = found; found != NULL && entry < entries_end(analysis);
         entry++) {
        if (entry_means(entry, MEANS(FOLLOWS)) ||
            (entry->means == MEANS(NAMES) && entry->member == found->member))
            return NULL;
    }

    return found;
}

void evidence_some_leader(struct wording *self) {
    const struct analysis *analysis = self->chronicle->analysis;
    /* The one that is followed may be a mere winner, which is told later. */
    for (size_t i = 0; i < analysis->entries.count; i++) {
        if (entry_means(&analysis->entries.data[i], MEANS(WINS)))
            return;
    }

    for (size_t i = analysis->entries.count; i-- > 0;) {
        const struct entry *entry = &analysis->entries.data[i];
        if (entry->means != MEANS(FOLLOWS) && entry->means != MEANS(NAMES))
            continue;

        SAY(self, "%s had a leader", wording_name(self, entry->member));
        wording_second(self, " at ", entry->last_us);
        SAY(self, ". No change of leader was found in these lines.");
        wording_file(self, &self->account->finding);
        return;
    }
}

void evidence_all_seek(struct wording *self) {
    const struct analysis *analysis = self->chronicle->analysis;
    const struct entry *seeks[NODES_MAX] = { NULL };
    struct node_set seekers = SET_EMPTY, sought = SET_EMPTY;
    for (const struct entry *entry = analysis->entries.data; entry < entries_end(analysis);
         entry++) {
        if (entry_means(entry, MEANS(SEEKS)) && entry_means(entry, MEANS(FOLLOWER)) &&
            entry->who != NODE_NONE) {
            seeks[entry->member] = entry;
            seekers = set_with(seekers, entry->member);
            sought = set_with(sought, entry->who);
        }
    }

    if (set_count(seekers) < 2)
        return;

    SAY(self, "No line shows a leader. ");
    wording_names(self, seekers);
    SAY(self, " were replicas: ");
    for (uint8_t i = 0, told = 0; i < analysis->members; i++) {
        if (seeks[i] == NULL)
            continue;

        text_add_separator(&self->text, told++, set_count(seekers), ", and ");
        SAY(self, "%s tried to follow %s", wording_name(self, i),
            wording_name(self, seeks[i]->who));
    }

    SAY(self, ".");
    if (set_count(sought) > 1 && !set_is_empty(set_minus(sought, self->chronicle->with_log)))
        SAY(self, " If those are their own addresses, they follow each other.");
    wording_file(self, &self->account->finding);
}

/* Tells who has won a vote of which nothing more is logged.  Returns false if nobody has. */
static bool tell_open_wins(struct wording *self) {
    const struct analysis *analysis = self->chronicle->analysis;
    const uint64_t gives_up = MEANS_CAMPAIGN | MEANS(LEADERLESS) | MEANS(FOLLOWS) | MEANS(START);
    const struct entry *wins[NODES_MAX] = { NULL };
    for (const struct entry *entry = analysis->entries.data; entry < entries_end(analysis);
         entry++) {
        if (entry_means(entry, MEANS(LEADER) | MEANS(LEADS) | MEANS(DOWN)))
            memset(wins, 0, sizeof wins);
        else if (entry_means(entry, MEANS(WINS) | gives_up))
            wins[entry->member] = entry_means(entry, MEANS(WINS)) ? entry : NULL;
    }

    int count = 0;
    for (uint8_t i = 0; i < analysis->members; i++) {
        if (wins[i] == NULL)
            continue;

        wording_time(self, "At ", wins[i]->at);
        SAY(self, ", %s%s found that it had won the vote. ", wording_name(self, i),
            count++ > 0 ? ", too," : "");
    }

    if (count == 0)
        return false;

    SAY(self, "A winner serves only once a majority has synced with it%s.",
        count > 1 ? ", so at most one of them can" : ", and it has not logged that here");
    wording_file(self, &self->account->incident);
    return true;
}

/* Appends how many votes a campaign needs, if the lines show whom the candidate asked. */
static void say_votes_needed(struct wording *self, const struct entry *attempt) {
    const struct analysis *analysis = self->chronicle->analysis;
    const char *asked[NODES_MAX] = { "" }; /* the first stands for the candidate itself */
    int count = 1;
    for (const struct entry *entry = attempt; entry < entries_end(analysis); entry++) {
        const struct log_rule *rule = entry->fact->rule;
        const char *name = entry_other_name(analysis, entry);
        const bool asks =
            (rule->sends[0] != '\0' && rule->receives[0] == '\0') ||
            (entry->means == MEANS(LEADERLESS) && entry_means(attempt, MEANS(PROBES)));
        bool is_new = asks && entry->member == attempt->member && entry->who != attempt->member;
        for (int i = 0; i < count; i++)
            is_new &= !text_equal(asked[i], name);
        if (is_new && count < NODES_MAX)
            asked[count++] = name;
    }

    if (count > 1)
        SAY(self, " It counts at least %d voters, and so needs %d votes or more, its own included.",
            count, count / 2 + 1);
    else
        SAY(self, " It needs the votes of a majority of all members, its own included.");
}

void evidence_last_attempt(struct wording *self) {
    const struct analysis *analysis = self->chronicle->analysis;
    const struct entry *attempt = last_attempt(analysis);
    if (tell_open_wins(self) || attempt == NULL)
        return;

    /* If the line has no term, the last one that its writer logged is used. */
    uint32_t term = attempt->term;
    for (const struct entry *entry = attempt;
         term == FACT_NO_TERM && entry > analysis->entries.data;) {
        entry--;
        if (entry->member == attempt->member)
            term = entry->term;
    }

    wording_second(self, "At ", attempt->last_us);
    SAY(self, ", %s %s", wording_name(self, attempt->member),
        entry_means(attempt, MEANS(ELECTED))  ? "was elected to run the failover"
        : entry_means(attempt, MEANS(PROBES)) ? "was asking for votes"
                                              : "started an election");
    if (term != FACT_NO_TERM)
        SAY(self, " in %s %u", analysis->system->term, term);

    SAY(self, ".");
    if (!leads_alone(analysis))
        say_votes_needed(self, attempt);
    SAY(self, " The outcome is not in these logs.");
    wording_file(self, &self->account->incident);
}

/* ---- what the logs cannot tell --------------------------------------------------------------- */

/* Returns the leaders that gave up for want of contact and are never seen in contact again. */
static struct node_set never_back(const struct analysis *analysis) {
    const uint64_t in_contact = MEANS(FOLLOWS) | MEANS(COPIES) | MEANS(LEADER) | MEANS(START);
    int64_t gave_up_us[NODES_MAX] = { 0 };
    struct node_set away = SET_EMPTY;
    for (size_t i = 0; i < analysis->tenures.count; i++) {
        const struct tenure *tenure = &analysis->tenures.data[i];
        if (logged_down(analysis, tenure)) {
            away = set_with(away, tenure->member);
            gave_up_us[tenure->member] = tenure->quit->at.to_us;
        }
    }

    for (const struct entry *entry = analysis->entries.data; entry < entries_end(analysis);
         entry++) {
        if (entry_means(entry, in_contact) && entry->last_us > gave_up_us[entry->member])
            away = set_without(away, entry->member);
        if (entry->who != NODE_NONE && entry_hears(entry, entry->who) &&
            entry->last_us > gave_up_us[entry->who])
            away = set_without(away, entry->who);
    }

    return away;
}

/* Returns the members whose logs may be in another time zone: the stamps have no zone, the
 * member's clock is unknown, and its log lies far from all others while some of those lie
 * together. */
static struct node_set maybe_in_other_zone(const struct analysis *analysis) {
    struct node_set apart = SET_EMPTY;
    bool some_agree = false;
    /* The members that have logs come first, so both loops stop at the first without one. */
    for (uint8_t i = 0; i < analysis->members && analysis->member[i].has_log; i++) {
        const struct span own = analysis->member[i].logs;
        int near = 0; /* logs near this one, including itself */

        for (uint8_t k = 0; k < analysis->members && analysis->member[k].has_log; k++) {
            const struct span other = analysis->member[k].logs;
            near += other.from_us - own.to_us < ZONES_APART_US &&
                    own.from_us - other.to_us < ZONES_APART_US;
        }

        if (near > 1)
            some_agree = true;
        else if (clocks_error_us(&analysis->member[i]) == TIME_NEVER)
            apart = set_with(apart, i);
    }

    return some_agree && !analysis->zoned ? apart : SET_EMPTY;
}

void evidence_unknowns(struct wording *self) {
    const struct analysis *analysis = self->chronicle->analysis;
    struct node_set partitioned = SET_EMPTY, stopped = SET_EMPTY;
    for (size_t i = 0; i < analysis->tenures.count; i++) {
        const struct tenure *tenure = &analysis->tenures.data[i];
        if (tenure->ending == ENDING_PARTITIONED)
            partitioned = set_with(partitioned, tenure->member);
        if (tenure->ending == ENDING_DIED || tenure->ending == ENDING_PAUSED)
            stopped = set_with(stopped, tenure->member);
    }

    if (!retelling_suits(analysis))
        wording_unknown(self, "whether and when ", never_back(analysis),
                        " had contact again: see later logs");

    /* A leader that checks its lock only at an interval takes writes until the next check.
     * Case: Patroni, tests/logs/cases/patroni-1521. */
    if (analysis->system->heartbeat_us > 0)
        wording_unknown(self, "whether the last writes to ", partitioned,
                        ", made without contact, were lost: see the clients' logs");

    /* What such a leader has set up outlives its process.
     * Case: keepalived, tests/logs/cases/keepalived-1955. */
    if (analysis->system->leading == LEADS_UNATTENDED)
        wording_unknown(
            self, "whether what ", stopped,
            " had set up kept working alongside the next leader: see the clients' logs");

    wording_unknown(self, "whether the log of ", maybe_in_other_zone(analysis),
                    " is in another time zone, as its times suggest: see its machine's settings");

    /* The election timeout is the system's default, and some duration depends on it.  One that
     * cannot be configured has no name. */
    const char *timeout = analysis->system->timeout_name;
    if (analysis->timeout_from == TIMEOUT_ASSUMED && analysis->timeout_matters &&
        timeout[0] != '\0') {
        const struct duration_range range = { analysis->timeout.from_us, analysis->timeout.to_us,
                                              false };
        SAY(self, "the value of %s", timeout);
        wording_length(self, ", which is assumed to be ", range);
        SAY(self, ": see the configuration, and give it as --timeout");
        wording_file(self, &self->account->unknown);

        /* In an excerpt, little else bounds the numbers. */
        if (retelling_suits(analysis) && self->account->incident.count > 0 &&
            self->account->has_numbers) {
            SAY(self, "These times and lengths are estimates: they assume that %s", timeout);
            wording_length(self, " is ", range);
            SAY(self, ".");
            wording_file(self, &self->account->incident);
        }
    }
}

/* Appends the other elections, each with what its last line shows. */
static void say_other_groups(struct wording *self) {
    const struct analysis *analysis = self->chronicle->analysis;
    const bool has_more = analysis->other_groups > OTHER_GROUPS_MAX;
    const int named = has_more ? OTHER_GROUPS_MAX : analysis->other_groups;

    SAY(self, "The logs also contain ");
    for (int i = 0; i < named; i++) {
        const struct other_group *group = &analysis->other_group[i];
        text_add_separator(&self->text, i, named + has_more, " and ");
        wording_add_name(group->name, &self->text);
        if (group->writer == NODE_NONE)
            continue;

        if (group->leader != NODE_NONE)
            SAY(self, " (%s led", analysis->member[group->leader].name);
        else
            SAY(self, " (%s had no leader", analysis->member[group->writer].name);
        wording_time(self, " at ", group->at);
        SAY(self, ")");
    }

    if (has_more)
        SAY(self, " and %d more", analysis->other_groups - named);
    SAY(self, ": choose with --group.");
}

/* ---- what else was read ---------------------------------------------------------------------- */

void evidence_notes(struct wording *self) {
    const struct analysis *analysis = self->chronicle->analysis;
    const struct facts *facts = analysis->facts;
    struct account *account = self->account;

    for (uint8_t i = 0; i < analysis->members; i++) {
        const struct span missing = analysis->member[i].missing;
        if (span_length_us(missing) <= 0)
            continue;

        SAY(self, "A rotated part of the log of %s is missing", wording_name(self, i));
        wording_second(self, ", from ", missing.from_us);
        wording_second(self, " to ", missing.to_us);
        SAY(self, ".");
        wording_file(self, &account->notes);
    }

    /* A group is one of several elections in the logs. */
    /* A node of unknown role need not be of another shard. */
    const bool is_guess = analysis->system->has_shards && analysis->other_groups == 1 &&
                          analysis->other_group[0].writer == NODE_NONE;
    if (analysis->other_groups > 0 && !is_guess) {
        say_other_groups(self);
        wording_file(self, &account->notes);
    }

    if (analysis->also != NULL) {
        SAY(self, "The logs also contain %s: choose it with --system %s.", analysis->also->title,
            analysis->also->name);
        wording_file(self, &account->notes);
    }

    if (facts->broken_count > 0) {
        SAY(self,
            "Warning: the archive %.80s is cut short or damaged, so whatever followed its line %lu "
            "is missing.",
            facts->broken_path, (unsigned long)facts->broken_line_no);
        if (facts->broken_count > 1)
            SAY(self, " So are the ends of %zu more.", facts->broken_count - 1);
        wording_file(self, &account->notes);
    }

    /* Each broken archive counts as one damaged line, which has just been told. */
    if (facts->damaged > facts->broken_count) {
        SAY(self, "Warning: %lu damaged line%s could not be read.", (unsigned long)facts->damaged,
            plural(facts->damaged));
        wording_file(self, &account->notes);
    }

    if (analysis->members_left_out > 0) {
        SAY(self,
            "Only %d nodes can be told apart. Left out: the lines of %d more, which say least "
            "about who led.",
            NODES_MAX, analysis->members_left_out);
        wording_file(self, &account->notes);
    }

    if (facts->skipped_count > 0) {
        SAY(self, "Left out: %.80s %s.", facts->skipped[0], facts->skipped_because);
        if (facts->skipped_count > 1)
            SAY(self, " Other files that were left out: %zu.", facts->skipped_count - 1);
        wording_file(self, &account->notes);
    }

    SAY(self, "Lines read: %lu. Relevant to who leads: %lu. Without a time stamp: %lu.",
        (unsigned long)facts->lines, (unsigned long)analysis_lines(analysis),
        (unsigned long)facts->unstamped);
    wording_file(self, &account->details);
}
