/* Puts a chronicle into words: the finding, the tables, the notes, and what cannot be told.
 *
 * The same code speaks of logs and of runs.  Of logs, what is inferred has "probably" or "about"
 * before it, a length that is not known exactly is a range, and the absence of a finding is never
 * told as an all-clear. */
#include "logs/report/account.h"

#include <stdlib.h>
#include <string.h>

#include "base/duration_range.h"
#include "base/calendar.h"
#include "base/error.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/analyse/analysis.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/findings.h"
#include "logs/read/rules.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/report/chronicle.h"
#include "logs/report/components.h"
#include "logs/report/evidence.h"
#include "logs/report/periods.h"
#include "logs/report/reasons.h"
#include "logs/report/retelling.h"
#include "logs/report/wording.h"
#include "trace/header.h"
#include "trace/summary.h"
#include "trace/term.h"
#include "trace/writes.h"

enum {
    TEXT_BYTES = 2048,
    /* Without --all a table has at most so many rows. */
    ROWS_MAX = 10,
    /* A wait for the first write is told from this length on.
     * Case: keepalived, tests/logs/cases/keepalived-1955. */
    WORTH_TELLING_US = 1000000,
    /* The logs end in an outage if its last evidence is at most this long before their end.
     * Case: Patroni, tests/logs/cases/patroni-run-lag. */
    NEAR_END_US = 15000000,
    /* In choosing what to tell, the upper bound of a period counts up to this length.
     * Case: etcd, tests/logs/series/etcd-prevote-five "B +37 s". */
    WEIGHT_MAX_US = 60000000,
    /* A jump of a clock is told from this size on.
     * Case: ZooKeeper, tests/logs/series/zookeeper-clocks "C jumps +90 s". */
    JUMP_TOLD_US = 100000,
    /* The offset of a clock is told from this size on.
     * Case: etcd, tests/transcripts/logs_special.txt "A clock that is 0.2 s fast". */
    OFFSET_TOLD_US = 50000,
    /* An offset that is within this of a multiple of half an hour looks like another zone.
     * Case: Redis with Sentinel, tests/logs/series/redis-clocks "B -7200 s". */
    ZONE_WITHIN_US = 60000000,
};

/* ---- leads ----------------------------------------------------------------------------------- */

/* Appends how a lead ended, as the words after its node's name: "gave way to B", "was killed". */
static void say_ending(struct wording *self, size_t index) {
    const struct chronicle *chronicle = self->chronicle;
    const struct lead *lead = &chronicle->leads.data[index];
    const bool has_successor = lead->successor != NODE_NONE;
    if (chronicle->together) {
        components_say_ending(self, index);
        return;
    }

    if (chronicle->analysis != NULL && evidence_ending(self, index))
        return;

    if (chronicle->analysis == NULL)
        SAY(self, "%s", lead->how);
    else if (lead->ending == ENDING_GAVE_WAY && has_successor)
        SAY(self, "gave way to %s", wording_name(self, lead->successor));
    else if (lead->ending == ENDING_GAVE_WAY && lead->hearsay && leads_alone(chronicle->analysis))
        SAY(self, "was demoted");
    else if (lead->ending == ENDING_RESIGNED && has_successor)
        SAY(self, "switched over to %s", wording_name(self, lead->successor));
    else if (lead->ending == ENDING_STOPPED && has_successor)
        SAY(self, "was shut down, with a switchover");
    else
        SAY(self, "%s", ending_table[lead->ending].words);
}

/* If the last leader has logged that it gave up, returns that line; otherwise NULL.  No successor
 * shows that its lead was over before. */
static const struct entry *last_step_down(const struct chronicle *chronicle, size_t item) {
    const bool is_last = chronicle->analysis != NULL && item + 1 == chronicle->leads.count;
    return is_last ? evidence_step_down(chronicle->analysis, item) : NULL;
}

/* Is nothing known of the end of a lead but that a successor was there? */
static bool is_only_bounded(const struct lead *lead) {
    return lead->ending == ENDING_REPLACED &&
           lead->until.to_us - lead->until.from_us > WORTH_TELLING_US;
}

/* Returns the words for a leader that has lost the others but leads on. */
static const char *partition_words(const struct chronicle *chronicle) {
    if (chronicle->of_service)
        return "was partitioned";
    return chronicle->analysis != NULL ? ending_table[ENDING_PARTITIONED].words
                                       : "was partitioned from the majority";
}

/* ---- the finding ----------------------------------------------------------------------------- */

/* Tells of acknowledged writes that are lost. */
static void find_lost_writes(struct wording *self) {
    if (self->chronicle->summary.lost_writes <= 0)
        return;

    SAY(self, "Data loss: ");
    summary_describe_writes(&self->chronicle->summary, &self->text);
    SAY(self, ".");
    wording_file(self, &self->account->finding);
}

/* Tells of the longest split brain, if there was or may have been one.  Returns true if it is only
 * a possibility. */
static bool find_split_brain(struct wording *self) {
    const struct chronicle *chronicle = self->chronicle;
    const struct rivalry *worst = NULL;
    size_t count = 0;
    for (size_t i = 0; i < chronicle->rivalries.count; i++) {
        const struct rivalry *rivalry = &chronicle->rivalries.data[i];
        if (!rivalry->both_acted)
            continue;

        count++;
        if (worst == NULL || rivalry->length.least_us > worst->length.least_us ||
            (rivalry->length.least_us == worst->length.least_us &&
             rivalry->length.most_us > worst->length.most_us))
            worst = rivalry;
    }

    if (chronicle->late_batch[0] != '\0') {
        SAY(self, "Overlap: %s.", chronicle->late_batch);
        wording_file(self, &self->account->finding);
    }

    if (worst == NULL)
        return false;

    /* If its least length is 0, it may not have happened. */
    const bool sure = worst->length.least_us > 0;
    const char *both = set_count(worst->nodes) > 2 ? "all" : "both";
    SAY(self, sure ? "Split brain: " : "Possible split brain: ");
    /* A third copy may have joined the first two at any time. */
    const bool is_loose = chronicle->of_service && set_count(worst->nodes) > 2;
    SAY(self, "%s", is_loose ? "two or more of " : "");
    wording_names(self, worst->nodes);
    if (chronicle->summary.has_clients)
        SAY(self, " %s acknowledged writes", both);
    else if (chronicle->of_service)
        SAY(self, is_loose ? " worked" : " both worked");
    else
        SAY(self, sure ? " could %s act as the leader" : " may %s have acted as the leader", both);

    wording_length(self, " for ", worst->length);
    wording_time(self, " from ", worst->from);
    if (count > 1)
        SAY(self, ", the longest of %zu such periods", count);
    SAY(self, ".");

    struct node_set still_lead = SET_EMPTY;
    for (size_t i = 0; i < chronicle->leads.count && chronicle->analysis != NULL; i++) {
        const struct lead *lead = &chronicle->leads.data[i];
        if (lead->ending == ENDING_NONE)
            still_lead = set_with(still_lead, lead->node);
    }

    if (set_is_empty(set_minus(worst->nodes, still_lead)))
        SAY(self, " Neither is seen to stop, so it may have gone on after the logs end.");

    /* The holder of an address whose log is missing is known only while it is heard. */
    if (chronicle->analysis != NULL && chronicle->analysis->system->leading == LEADS_UNATTENDED &&
        !set_has(chronicle->with_log, worst->newer))
        SAY(self, " It began earlier and lasted longer if %s had led unheard.",
            wording_name(self, worst->newer));
    wording_file(self, &self->account->finding);
    return !sure;
}

/* The leader of a shard that loses contact keeps its role, and only refuses commands. */
static bool keeps_role(const struct chronicle *chronicle) {
    return chronicle->analysis != NULL && chronicle->analysis->system->has_shards;
}

static const char *giving_up_words(const struct chronicle *chronicle) {
    return keeps_role(chronicle) ? "stopped serving" : "stepped down";
}

/* Tells how the last lead of logs ended, where nothing is known of the time after it. */
static void find_last_lead(struct wording *self, const struct vacancy *after) {
    const struct chronicle *chronicle = self->chronicle;
    const struct lead *lead = &chronicle->leads.data[after->lead];
    const struct entry *step_down = last_step_down(chronicle, after->lead);
    wording_time(self, "At ",
                 step_down != NULL    ? step_down->at
                 : lead_gave_up(lead) ? lead->since
                                      : after->from);
    SAY(self, " the leader, %s, ", wording_name(self, after->before));
    if (step_down != NULL)
        SAY(self, "%s: it had ", giving_up_words(chronicle));
    say_ending(self, after->lead);
    if (chronicle->analysis != NULL)
        evidence_cite(self, after->lead, false);

    SAY(self, step_down != NULL && keeps_role(chronicle)
                  ? ". No line shows that it served again."
                  : ". These logs show no leader after that.");
    wording_file(self, &self->account->finding);
}

/* Tells of an outage of which logs show no end.  It is known only as far as their evidence goes. */
static void find_outage_without_end(struct wording *self, const struct vacancy *last) {
    const int64_t shown_us = last->from.to_us + last->length.least_us;
    const bool reaches_end = self->chronicle->covered.to_us - shown_us <= NEAR_END_US;
    SAY(self,
        reaches_end ? "The logs end in an outage: there was no leader" : "There was no leader");
    if (last->length.least_us >= WORTH_TELLING_US)
        wording_length(self, " for ", last->length);
    wording_time(self, " from ", last->from);

    /* Without a leader before it, it may have begun before the first line. */
    SAY(self, "%s%s", last->before == NODE_NONE ? " or earlier." : ".",
        reaches_end ? "" : " No later line names one.");
    wording_file(self, &self->account->finding);
}

/* Tells of an outage that is not over when the logs or the run end. */
static void find_open_outage(struct wording *self) {
    const struct chronicle *chronicle = self->chronicle;
    const struct vacancy *last = chronicle_open_vacancy(chronicle);
    if (last == NULL)
        return;

    if (chronicle->analysis != NULL) {
        if (!last->unsure)
            find_outage_without_end(self, last);
        else if (last->before != NODE_NONE)
            find_last_lead(self, last);
        return;
    }

    SAY(self, "The run ends in an outage: ");
    if (chronicle->of_service)
        SAY(self, "no copy worked%s",
            chronicle->has_several_locks ? " under one of the locks" : "");
    else
        SAY(self, chronicle->summary.has_clients ? "no write succeeded" : "there was no leader");

    wording_length(self, " for ", last->length);
    wording_time(self, " from ", last->from);
    SAY(self, ".");
    wording_file(self, &self->account->finding);
}

/* Returns when a lead probably ended, or TIME_NEVER. */
static int64_t end_us(const struct lead *lead) {
    return lead->ending == ENDING_NONE ? TIME_NEVER : span_middle(lead->until);
}

/* Returns how often the leader has changed.  Of logs, a leader that only resumes is no change. */
static size_t count_changes(const struct chronicle *chronicle) {
    if (chronicle->analysis == NULL)
        return chronicle->failovers.count;

    /* Of the leads so far, `last` is the one that ends last. */
    size_t changes = 0;
    const struct lead *last = NULL;
    for (size_t i = 0; i < chronicle->leads.count; i++) {
        const struct lead *lead = &chronicle->leads.data[i];
        /* A second leader whose election is not logged may be the older one. */
        const bool is_beside = last != NULL && lead->led_before &&
                               (last->ending == ENDING_NONE ||
                                (last->ending == ENDING_UNKNOWN && chronicle->rivalries.count > 0));
        changes += last != NULL && !is_beside && lead->node != last->node && !lead->resumed;
        if (last == NULL || end_us(lead) >= end_us(last))
            last = lead;
    }

    return changes;
}

/* Appends a count with its noun: "no outage", "1 outage", "3 outages". */
static void say_count(struct wording *self, size_t count, const char *noun) {
    if (count == 0)
        SAY(self, "no %s", noun);
    else
        SAY(self, "%zu %s%s", count, noun, plural(count));
}

/* Do the logs go on after the last evidence for a lead that has no end? */
static bool fades(const struct chronicle *chronicle, const struct lead *lead) {
    return chronicle->analysis != NULL && lead->ending == ENDING_NONE &&
           chronicle->covered.to_us - lead->seen_us > WORTH_TELLING_US;
}

/* Tells of several leaders between which logs show no failover.  Returns false if there is only
 * one. Case: Patroni, tests/logs/cases/patroni-late-old-leader. */
static bool find_unordered_leaders(struct wording *self) {
    const struct chronicle *chronicle = self->chronicle;
    struct node_set leaders = SET_EMPTY;
    for (size_t i = 0; i < chronicle->leads.count; i++)
        leaders = set_with(leaders, chronicle->leads.data[i].node);
    if (set_count(leaders) < 2)
        return false;

    wording_names(self, leaders);
    SAY(self, " each led, and no line shows one taking over from another.");
    if (!chronicle->needs_majority)
        SAY(self, " So they may have led at the same time.");
    wording_file(self, &self->account->finding);
    return true;
}

/* Returns the index of the last lead, or of the earlier one that it only continues after a time
 * that no log shows.  There must be a lead. */
static size_t last_beginning(const struct chronicle *chronicle) {
    const struct lead *leads = chronicle->leads.data;
    size_t i = chronicle->leads.count - 1;
    while (i > 0 && leads[i].resumed && leads[i - 1].node == leads[i].node &&
           leads[i - 1].ending == ENDING_UNKNOWN)
        i--;
    return i;
}

/* Tells of the one leader of logs that show no other. */
static void find_only_leader(struct wording *self) {
    const struct chronicle *chronicle = self->chronicle;
    const struct lead *last = &chronicle->leads.data[chronicle->leads.count - 1];
    const size_t item = last_beginning(chronicle);
    const struct lead *begun = &chronicle->leads.data[item];
    SAY(self, "%s ", wording_name(self, last->node));
    if (!begun->led_before && !begun->resumed) {
        SAY(self, "%s%s", evidence_beginning(chronicle->analysis, item), item > 0 ? " again" : "");
        wording_time(self, " at ", begun->from);
        SAY(self, ", and ");
    }

    const uint64_t wins =
        chronicle->analysis != NULL ? evidence_repeated_wins(chronicle->analysis) : 0;
    if (wins > 2) {
        SAY(self,
            "logs %llu wins in all without stepping down. So lines are missing, or these are the "
            "lines of several nodes.",
            (unsigned long long)wins);
        wording_file(self, &self->account->finding);
        return;
    }

    SAY(self, "is the only leader ");
    if (chronicle->analysis != NULL && chronicle->analysis->group[0] != '\0') {
        SAY(self, "of ");
        wording_add_name(chronicle->analysis->group, &self->text);
        SAY(self, " ");
    }

    SAY(self, "that these logs name.");
    if (fades(chronicle, last) && !begun->hearsay && last->seen_us > begun->from.to_us) {
        wording_second(self, " They do not show whether it led after ", last->seen_us);
        SAY(self, ".");
    }

    wording_file(self, &self->account->finding);
    if (chronicle->analysis != NULL)
        evidence_lock_holder(self, last->node);
}

/* Appends who led after the first leader of logs: ": B took over from A at 10:00:12.5". */
static void say_second_lead(struct wording *self) {
    const struct lead *first = self->chronicle->leads.data, *second = first + 1;
    if (second->resumed && second->node != first->node)
        return;

    SAY(self, ": %s ", wording_name(self, second->node));
    if (second->node == first->node)
        SAY(self, keeps_role(self->chronicle) ? "served again" : "led again");
    else
        SAY(self, "took over from %s", wording_name(self, first->node));
    wording_time(self, second->led_before ? " by " : " at ", second->from);
}

/* Tells how many failovers and outages there were.  That there were none is told only if nothing
 * else has been, since it would read as a contradiction. */
static void find_counts(struct wording *self) {
    const struct chronicle *chronicle = self->chronicle;
    if (chronicle->leads.count == 0) {
        if (chronicle->analysis != NULL) {
            evidence_lock_holder(self, NODE_NONE);
            if (self->account->finding.count == 0)
                evidence_some_leader(self);
            if (self->account->finding.count > 0)
                return;
        }

        if (chronicle->of_service)
            SAY(self, "No copy has worked.");
        else if (chronicle->analysis == NULL)
            SAY(self, "No leader was elected.");
        else if (chronicle->analysis->explanations.count > 0)
            SAY(self, "No completed election or failover was found in these lines, but this:");
        else
            SAY(self, "Who leads is left open: no completed election or failover was found in "
                      "these lines.");
        wording_file(self, &self->account->finding);
        return;
    }

    /* A period in which an unseen node may have led, and that never ends, is no known outage. */
    size_t outages = 0, doubtful = 0;
    struct duration_range longest = { 0 };
    for (size_t i = 0; i < chronicle->vacancies.count; i++) {
        const struct vacancy *vacancy = &chronicle->vacancies.data[i];
        if (chronicle_is_start_up(chronicle, vacancy) ||
            (vacancy->unsure && vacancy->after == NODE_NONE))
            continue;

        outages++;
        doubtful += vacancy->length.least_us <= 0;
        longest.least_us = time_max(longest.least_us, vacancy->length.least_us);
        longest.most_us = time_max(longest.most_us, vacancy->length.most_us);
        longest.assumed |= vacancy->length.assumed;
    }

    const size_t changes = count_changes(chronicle);
    const bool only_the_open_one = outages == 1 && chronicle_open_vacancy(chronicle) != NULL;
    if (changes == 0 && (outages == 0 || only_the_open_one) && self->account->finding.count > 0)
        return;

    if (chronicle->analysis != NULL && changes == 0 && outages == 0) {
        if (!find_unordered_leaders(self))
            find_only_leader(self);
        return;
    }

    /* The logs begin without a leader, so it is unknown whether another led before. */
    if (chronicle->analysis != NULL && chronicle->leads.count == 1 &&
        chronicle->vacancies.data[0].before == NODE_NONE) {
        if (self->account->finding.count == 0) {
            const struct analysis *analysis = chronicle->analysis;
            SAY(self, "%s", wording_name(self, analysis->waits.data->first->member));
            wording_time(self, " had no leader at ", chronicle->vacancies.data[0].from);
            SAY(self, ". ");
        }
        find_only_leader(self);
        return;
    }

    /* Logs that show a failover without an outage need not show all of it. */
    SAY(self, chronicle->analysis != NULL ? "These logs show " : "This run had ");
    say_count(self, changes, "failover");
    if (changes == 0 && keeps_role(chronicle))
        SAY(self, " in this node's own shard");
    if (outages > 0 || (chronicle->analysis == NULL && chronicle->summary.downtime_us == 0)) {
        SAY(self, " and ");
        say_count(self, outages, outages > 0 && doubtful == outages ? "possible outage" : "outage");
        if (doubtful > 0 && doubtful < outages)
            SAY(self, ", of which %zu %s not certain", doubtful, doubtful > 1 ? "are" : "is");
    }

    if (chronicle->analysis != NULL && last_beginning(chronicle) == 1)
        say_second_lead(self);

    SAY(self, ".");
    if (chronicle->analysis != NULL && outages > 1 && longest.least_us >= WORTH_TELLING_US &&
        chronicle_open_vacancy(chronicle) == NULL) {
        wording_length(self, " The longest lasted ", longest);
        SAY(self, ".");
    }

    wording_file(self, &self->account->finding);
}

/* Tells of the changes of leader, and of a single node that had none.  The latter comes first if
 * the logs show no change.  Otherwise it is a finding only of an excerpt, or if no later leader is
 * known. */
static void find_leaders(struct wording *self) {
    const struct chronicle *chronicle = self->chronicle;
    const struct analysis *analysis = chronicle->analysis;
    const struct wait *wait = analysis != NULL ? analysis_main_wait(analysis) : NULL;
    const size_t leads = chronicle->leads.count;
    const bool is_steady =
        leads <= 1 || (count_changes(chronicle) == 0 && chronicle->vacancies.count == 0);
    if (analysis != NULL && leads == 0)
        evidence_all_seek(self);
    if (wait != NULL && is_steady)
        evidence_tell_wait(self, wait);

    find_counts(self);
    if (wait != NULL && !is_steady &&
        (retelling_suits(analysis) ||
         wait->first->at.from_us > chronicle->leads.data[leads - 1].from.to_us))
        evidence_tell_wait(self, wait);

    if (wait != NULL && wait->over != NULL && is_steady)
        evidence_tell_last_wait(self, wait);
}

/* Did this happen at the time of the first incident?  The trace of logs has some moment within the
 * span as that time, and the analysis its middle. */
static bool is_incident(const struct chronicle *chronicle, struct span at) {
    if (chronicle->analysis != NULL)
        return span_middle(at) == chronicle->incident_us;

    return at.from_us <= chronicle->incident_us && chronicle->incident_us <= at.to_us;
}

/* Tells which leader failed first, when and how, if that is known. */
static void find_incident(struct wording *self) {
    const struct chronicle *chronicle = self->chronicle;
    const struct vacancy *first = chronicle->vacancies.data;
    /* The logs begin in an outage, so what went wrong first is not in them. */
    if (chronicle->analysis != NULL && chronicle->vacancies.count > 0 && first->before == NODE_NONE)
        return;

    for (size_t i = 0; i < chronicle->leads.count; i++) {
        const struct lead *lead = &chronicle->leads.data[i];
        const bool partition = lead->partitioned && is_incident(chronicle, lead->since);
        const bool ends = lead->ending != ENDING_NONE && lead->ending != ENDING_UNKNOWN;
        if (!partition && !(ends && is_incident(chronicle, lead->until)))
            continue;

        /* The finding has told it already. */
        const struct vacancy *open = chronicle_open_vacancy(chronicle);
        if (open != NULL && open->unsure && open->lead == i && (!partition || lead_gave_up(lead)))
            return;

        if (!partition && is_only_bounded(lead))
            wording_second(self, "First incident: by ", lead->until.to_us);
        else
            wording_time(self, "First incident: at ", partition ? lead->since : lead->until);
        if (chronicle->together)
            SAY(self, " %s ", wording_name(self, lead->node));
        else
            SAY(self, " the %s, %s, ", chronicle->of_service ? "working copy" : "leader",
                wording_name(self, lead->node));
        if (partition && !lead_gave_up(lead))
            SAY(self, "%s", partition_words(chronicle));
        else
            say_ending(self, i);

        if (chronicle->analysis != NULL)
            evidence_cite(self, i, partition);
        SAY(self, ".");
        wording_file(self, &self->account->incident);

        if (chronicle->analysis != NULL)
            evidence_precursor(self, i);
        return;
    }
}

/* Says what was read: the system and whose logs, with their date and zone; or which run. */
static void describe_source(struct wording *self) {
    const struct chronicle *chronicle = self->chronicle;
    if (chronicle->analysis == NULL) {
        SAY(self, "Trace of %s: %u nodes", chronicle->title, chronicle->nodes);
        wording_second(self, ", ", chronicle->covered.to_us);
    } else {
        SAY(self, "%s: the log%s of ", chronicle->title,
            plural((uint64_t)set_count(chronicle->with_log)));
        wording_names(self, chronicle->with_log);
        SAY(self, ", ");
        if (chronicle->analysis->lacks_days)
            SAY(self, "no date");
        else
            calendar_add_date(&self->text, chronicle->covered.from_us + chronicle->zone_us,
                              chronicle->dated ? DATE_WITH_YEAR : DATE_WITHOUT_YEAR);
        SAY(self, chronicle->zoned ? ", times in " : ", no time zone");
        if (chronicle->zoned)
            calendar_add_zone(&self->text, (int32_t)(chronicle->zone_us / US_PER_S));
    }

    text_copy(self->account->source, sizeof self->account->source, self->text.data);
    self->text = text_in(self->text.data, self->text.bytes);
}

/* ---- tables ---------------------------------------------------------------------------------- */

/* How a table is made from the items of one list of the chronicle. */
struct table_plan {
    const char *title;
    const char *heading[ACCOUNT_COLUMNS_MAX]; /* NULL after the last */
    size_t items;
    bool whole; /* no row is left out */
    /* How important an item is; NO_ROW: it does not belong in this table. */
    int64_t (*weigh)(const struct chronicle *chronicle, size_t item);
    /* Files the cells of an item's row. */
    void (*file_row)(struct wording *self, size_t item, struct account_texts *cells);
};

#define NO_ROW INT64_C(-1)

/* The weight of a period is its length, in microseconds. */
static int64_t weigh_length(struct duration_range length) {
    return time_max(time_min(length.least_us, TRACE_TIME_MAX_US), 0) +
           time_max(time_min(length.most_us, WEIGHT_MAX_US), 0);
}

/* Fills a table with the rows of a plan, in their order.  Unless it is `whole`, it keeps the
 * ROWS_MAX heaviest, and of equal ones the earliest. */
static void fill_table(struct wording *self, enum account_table_kind kind,
                       const struct table_plan *plan) {
    struct account_table *table = &self->account->table[kind];
    table->title = plan->title;
    for (; table->columns < ACCOUNT_COLUMNS_MAX && plan->heading[table->columns] != NULL;
         table->columns++)
        text_copy(table->heading[table->columns], sizeof table->heading[0],
                  plan->heading[table->columns]);

    struct {
        size_t item;
        int64_t weight;
    } kept[ROWS_MAX + 1];
    size_t count = 0;

    for (size_t item = 0; item < plan->items; item++) {
        const int64_t weight = plan->weigh(self->chronicle, item);
        if (weight == NO_ROW)
            continue;

        if (plan->whole) {
            plan->file_row(self, item, &table->cells);
            continue;
        }

        kept[count].item = item;
        kept[count++].weight = weight;
        if (count <= ROWS_MAX)
            continue;

        size_t lightest = 0;
        for (size_t k = 1; k < count; k++)
            lightest = kept[k].weight <= kept[lightest].weight ? k : lightest;
        count--;
        memmove(&kept[lightest], &kept[lightest + 1], (count - lightest) * sizeof *kept);
        table->left_out++;
    }

    for (size_t k = 0; k < count; k++)
        plan->file_row(self, kept[k].item, &table->cells);
}

/* The first and the last leads matter most, then those that the longest outages follow.  One that
 * only resumes matters least. */
static int64_t weigh_lead(const struct chronicle *chronicle, size_t item) {
    const struct lead *lead = &chronicle->leads.data[item];
    if (item == 0 || item + 1 == chronicle->leads.count || lead->ending == ENDING_NONE)
        return TIME_NEVER;

    int64_t weight = lead->resumed ? 0 : 1;
    size_t i = list_count_before(chronicle->vacancies.data, chronicle->vacancies.count,
                                 sizeof(struct vacancy), offsetof(struct vacancy, from.to_us),
                                 lead->from.from_us);
    for (; i < chronicle->vacancies.count; i++) {
        const struct vacancy *vacancy = &chronicle->vacancies.data[i];
        if (vacancy->from.to_us > lead->until.to_us)
            break;
        if (vacancy->before != NODE_NONE && vacancy->lead == item)
            weight = time_max(weight, weigh_length(vacancy->length));
    }

    return weight;
}

/* Begins the next remark of a cell, which may be its first. */
static void next_remark(struct wording *self) {
    if (self->text.length > 0)
        SAY(self, "; ");
}

/* Returns how a node came to lead again without an election.  That depends on how its last lead
 * ended: only a pause is followed by "resumed". */
static const char *return_words(const struct chronicle *chronicle, size_t item) {
    const struct lead *leads = chronicle->leads.data;
    enum ending ending = ENDING_UNKNOWN;
    for (size_t i = item; i > 0 && ending == ENDING_UNKNOWN; i--) {
        if (leads[i - 1].node != leads[item].node)
            continue;

        const bool restarted =
            chronicle->analysis != NULL &&
            tenure_is_silent_until_restart(&chronicle->analysis->tenures.data[i - 1]);
        ending = restarted ? ENDING_DIED : leads[i - 1].ending;
    }

    if (chronicle->analysis == NULL || ending == ENDING_PAUSED || ending == ENDING_PROBABLY_PAUSED)
        return "resumed";
    if (ending == ENDING_DIED || ending == ENDING_STOPPED)
        return "restarted as the leader";
    return ending == ENDING_UNKNOWN ? "was seen leading again" : "led again";
}

/* Appends what happened to a leader, in the order of time. */
static void say_course(struct wording *self, size_t item) {
    const struct lead *lead = &self->chronicle->leads.data[item];
    if (lead->resumed)
        SAY(self, "%s", return_words(self->chronicle, item));

    if (lead->ready.from_us - lead->from.to_us >= WORTH_TELLING_US) {
        next_remark(self);
        wording_time(self, "took writes from ", lead->ready);
    }

    if (lead_gave_up(lead)) {
        next_remark(self);
        say_ending(self, item);
        wording_time(self, " at ", lead->since);
        SAY(self, "; %s", giving_up_words(self->chronicle));
        return;
    }

    if (lead->partitioned) {
        next_remark(self);
        SAY(self, "%s", partition_words(self->chronicle));
        wording_time(self, " at ", lead->since);
    }

    if (fades(self->chronicle, lead) && lead->seen_us > lead->from.to_us) {
        next_remark(self);
        const char *led = lead->hearsay ? "probably still led at about " : "led at least until ";
        wording_second(self, self->chronicle->together ? "was last seen at " : led, lead->seen_us);
    }

    if (lead->ending == ENDING_NONE)
        return;

    next_remark(self);
    if (lead->ending == ENDING_UNKNOWN)
        wording_second(self, "is not known to have led after ", lead->until.from_us - 1);
    else
        say_ending(self, item);
}

/* Files the node, its term, from when and until when it led, and what happened to it. */
static void file_lead(struct wording *self, size_t item, struct account_texts *cells) {
    const struct lead *lead = &self->chronicle->leads.data[item];
    SAY(self, "%s%s", wording_name(self, lead->node), lead->hearsay ? "?" : "");
    wording_file(self, cells);

    if (lead->term != TERM_NONE && self->chronicle->analysis != NULL)
        SAY(self, "%u", lead->term);
    else if (lead->term != TERM_NONE)
        SAY(self, "%s", short_term(lead->term).data);
    wording_file(self, cells);

    if (lead->start_unknown)
        SAY(self, "unknown");
    else
        wording_time(self, lead->led_before ? "before " : "", lead->from);
    wording_file(self, cells);

    if (lead->ending == ENDING_UNKNOWN || fades(self->chronicle, lead))
        SAY(self, "unknown");
    else if (lead->ending == ENDING_NONE)
        SAY(self, "the end");
    else if (is_only_bounded(lead))
        wording_second(self, "by ", lead->until.to_us);
    else if (last_step_down(self->chronicle, item) != NULL)
        wording_time(self, "", last_step_down(self->chronicle, item)->at);
    else
        wording_time(self, "", lead->until);
    wording_file(self, cells);

    say_course(self, item);
    wording_file(self, cells);
}

/* Files when a period began, and its length. */
static void file_period(struct wording *self, struct span from, struct duration_range length,
                        struct account_texts *cells) {
    wording_time(self, "", from);
    wording_file(self, cells);

    if (length.least_us <= 0 && length.most_us == TIME_NEVER)
        SAY(self, "unknown");
    else
        wording_length(self, "", length);
    wording_file(self, cells);
}

/* Files the leaders around a period: "A to B". */
static void file_leaders(struct wording *self, const struct vacancy *vacancy,
                         struct account_texts *cells) {
    /* None of many primaries hands over to another, so the cell stays empty. */
    if (self->chronicle->summary.has_many_leaders) {
        wording_file(self, cells);
        return;
    }

    if (vacancy->before != NODE_NONE && vacancy->before == vacancy->after)
        SAY(self, "%s again", wording_name(self, vacancy->after));
    else if (vacancy->before != NODE_NONE && vacancy->after != NODE_NONE)
        SAY(self, "%s to %s", wording_name(self, vacancy->before),
            wording_name(self, vacancy->after));
    else if (vacancy->before != NODE_NONE)
        SAY(self, "after %s", wording_name(self, vacancy->before));
    else if (vacancy->after != NODE_NONE)
        SAY(self, "before %s", wording_name(self, vacancy->after));

    wording_file(self, cells);
}

static int64_t weigh_outage(const struct chronicle *chronicle, size_t item) {
    const struct vacancy *vacancy = &chronicle->vacancies.data[item];
    /* Where nothing is known, no outage is. */
    if ((vacancy->unsure && vacancy->after == NODE_NONE) ||
        (chronicle->analysis != NULL && vacancy->before == NODE_NONE &&
         vacancy->length.least_us <= 0))
        return NO_ROW;

    return vacancy->after == NODE_NONE ? TIME_NEVER : weigh_length(vacancy->length);
}

/* Files an outage, with what is doubtful about it. */
static void file_outage(struct wording *self, size_t item, struct account_texts *cells) {
    const struct chronicle *chronicle = self->chronicle;
    const struct vacancy *vacancy = &chronicle->vacancies.data[item];
    file_period(self, vacancy->from, vacancy->length, cells);
    if (chronicle->has_several_locks)
        wording_file(self, cells);
    else
        file_leaders(self, vacancy, cells);

    if (chronicle_is_start_up(chronicle, vacancy))
        SAY(self, "start-up, which is no downtime");
    else if (vacancy->one_side)
        SAY(self, "if clients could not reach %s", wording_name(self, vacancy->before));
    else if (vacancy->unsure)
        SAY(self, "another node may have led");
    else if (vacancy->after == NODE_NONE)
        SAY(self,
            chronicle->analysis != NULL ? "no line shows its end" : "not over when the run ends");
    else if (vacancy->before == NODE_NONE && chronicle->analysis != NULL)
        SAY(self, "it began then or earlier");
    else if (vacancy->length.least_us <= 0)
        SAY(self, "not certain");
    wording_file(self, cells);
}

static int64_t weigh_failover(const struct chronicle *chronicle, size_t item) {
    return weigh_length(chronicle->failovers.data[item].length);
}

static void file_failover(struct wording *self, size_t item, struct account_texts *cells) {
    const struct vacancy *failover = &self->chronicle->failovers.data[item];
    file_period(self, failover->from, failover->length, cells);
    file_leaders(self, failover, cells);
}

static int64_t weigh_split_brain(const struct chronicle *chronicle, size_t item) {
    return chronicle->rivalries.data[item].both_acted ? 0 : NO_ROW;
}

static int64_t weigh_stale_claim(const struct chronicle *chronicle, size_t item) {
    const struct rivalry *rivalry = &chronicle->rivalries.data[item];
    return rivalry->both_acted ? NO_ROW : weigh_length(rivalry->length);
}

/* Files a period with two leaders.  Of a stale claim, the older leader's is the stale one. */
static void file_rivalry(struct wording *self, size_t item, struct account_texts *cells) {
    const struct rivalry *rivalry = &self->chronicle->rivalries.data[item];
    file_period(self, rivalry->from, rivalry->length, cells);

    if (rivalry->both_acted)
        wording_names(self, rivalry->nodes);
    else
        SAY(self, "%s, after %s was elected", wording_name(self, rivalry->older),
            wording_name(self, rivalry->newer));
    wording_file(self, cells);

    if (rivalry->length.least_us <= 0)
        SAY(self, "it may not have happened");
    wording_file(self, cells);
}

/* All faults weigh the same, so the first ones are kept. */
static int64_t weigh_fault(const struct chronicle *chronicle, size_t item) {
    (void)chronicle;
    (void)item;
    return 0;
}

static void file_fault(struct wording *self, size_t item, struct account_texts *cells) {
    const struct injected_fault *fault = &self->chronicle->faults.data[item];
    wording_second(self, "", fault->t_us);
    wording_file(self, cells);

    SAY(self, "%s", fault->statement);
    wording_file(self, cells);
}

/* A single wait is told by the finding, if nothing else is. */
static int64_t weigh_wait(const struct chronicle *chronicle, size_t item) {
    const struct analysis *analysis = chronicle->analysis;
    const struct wait *wait = &analysis->waits.data[item];
    if (!analysis_tells_wait(analysis, wait) ||
        (analysis->waits.count == 1 && chronicle->leads.count <= 1))
        return NO_ROW;

    return evidence_wait_length(wait).least_us;
}

/* Causes matter more than symptoms, and those that the rules list first matter most.  One that
 * has surely been told in full as a reason needs no row. */
static int64_t weigh_trouble(const struct chronicle *chronicle, size_t item) {
    const struct analysis *analysis = chronicle->analysis;
    const struct trouble *trouble = &analysis->troubles.data[item];
    if (retelling_suits(analysis))
        return NO_ROW;

    for (size_t i = 0; i < analysis->explanations.count && analysis->explanations.count <= 2; i++) {
        const struct trouble *told = &analysis->explanations.data[i].trouble;
        if (told->line == trouble->line && told->times == trouble->times &&
            (i == 0 || told->cause != analysis->explanations.data[0].trouble.cause))
            return NO_ROW;
    }

    return trouble->cause->kind == CAUSE_SYMPTOM ? 0 : INT32_MAX - trouble->cause->line;
}

static void fill_tables(struct wording *self, bool all) {
    const struct chronicle *chronicle = self->chronicle;
    const struct analysis *analysis = chronicle->analysis;
    const char *outages =
        chronicle->of_service ? "Outages (no copy worked)" : "Outages (no leader)";
    if (chronicle->has_several_locks)
        outages = "Outages (no copy worked under one of the locks)";

    const struct table_plan plans[ACCOUNT_TABLE_COUNT] = {
        [ACCOUNT_LEADERS] = { chronicle->of_service ? "Who worked when" : "Who led when",
                              { "node", chronicle->term, "from", "until", "what happened to it" },
                              chronicle->leads.count,
                              all,
                              weigh_lead,
                              file_lead },
        [ACCOUNT_FAILOVERS] = { "Failovers",
                                { "from", "for", "leader" },
                                chronicle->analysis != NULL ? 0 : chronicle->failovers.count,
                                all,
                                weigh_failover,
                                file_failover },
        [ACCOUNT_OUTAGES] = { chronicle->summary.has_clients ? "Outages (no write succeeded)"
                                                             : outages,
                              { "from", "for", "leader", "remark" },
                              chronicle->vacancies.count,
                              all,
                              weigh_outage,
                              file_outage },
        [ACCOUNT_SPLIT_BRAIN] = { "Split brain",
                                  { "from", "for", "nodes", "remark" },
                                  chronicle->rivalries.count,
                                  true,
                                  weigh_split_brain,
                                  file_rivalry },
        [ACCOUNT_STALE_CLAIMS] = { "Old leaders that still claimed to lead, but could not act",
                                   { "from", "for", "node", "remark" },
                                   chronicle->rivalries.count,
                                   all,
                                   weigh_stale_claim,
                                   file_rivalry },
        [ACCOUNT_WAITS] = { "Single nodes without a leader",
                            { "node", "from", "for", "after that" },
                            analysis != NULL ? analysis->waits.count : 0,
                            all,
                            weigh_wait,
                            evidence_file_wait },
        [ACCOUNT_TROUBLES] = { "What else the nodes logged",
                               { "from", "what" },
                               analysis != NULL ? analysis->troubles.count : 0,
                               all,
                               weigh_trouble,
                               reasons_file_trouble },
        [ACCOUNT_FAULTS] = { "Faults and repairs",
                             { "at", "what was done" },
                             chronicle->faults.count,
                             all,
                             weigh_fault,
                             file_fault },
    };

    for (enum account_table_kind kind = 0; kind < ACCOUNT_TABLE_COUNT; kind++)
        fill_table(self, kind, &plans[kind]);
    if (chronicle->together)
        components_name_tables(self);
}

/* ---- notes ----------------------------------------------------------------------------------- */

/* Appends how far a node's clock is from the reference clock. */
static void say_offset(struct wording *self, uint8_t node) {
    const struct clock_offset *clock = &self->chronicle->clock[node];
    const int64_t off_us = llabs(clock->ahead_us);
    SAY(self, " %s's clock is ", wording_name(self, node));
    wording_duration(self, clock->within_us == TIME_NEVER ? "at least " : "", off_us);
    SAY(self, clock->ahead_us > 0 ? " fast" : " slow");

    /* An offset near a multiple of half an hour, on either side, suggests a time zone. */
    if (clock->jump_us == 0 && off_us > HOUR_US / 4 &&
        (off_us + ZONE_WITHIN_US) % (HOUR_US / 2) < 2 * ZONE_WITHIN_US)
        SAY(self, ", as in another zone");

    /* Half the unit to which the duration is rounded is added, so that it is rounded up. */
    if (clock->within_us != TIME_NEVER) {
        const int64_t within_us = clock->within_us + duration_grain_us(clock->within_us) / 2;
        wording_duration(self, " (to within ", time_max(within_us, US_PER_MS));
        SAY(self, ")");
    }

    SAY(self, ".");
}

/* Appends the largest jump of a node's clock, and what is uncertain about it.  Only an analysis of
 * logs has jumps. */
static void say_jump(struct wording *self, uint8_t node) {
    const struct member *members = self->chronicle->analysis->member, *member = &members[node];
    const bool ahead = member->jump_us > 0;
    SAY(self, " %s's clock %sjumped %s", wording_name(self, node),
        member->jump_guessed ? "probably " : "", ahead ? "ahead" : "back");
    wording_duration(self, member->jump_vague ? " by an unknown amount, perhaps " : " by about ",
                     llabs(member->jump_us));
    wording_second(self, member->jump_vague ? ", near " : " near ", member->jumped_us);

    if (member->jumps > 1)
        SAY(self, " (one of %d jumps)", member->jumps);
    if (member->jump_rival != NULL)
        SAY(self, ", or else %s's jumped %s",
            wording_name(self, (uint8_t)(member->jump_rival - members)), ahead ? "back" : "ahead");
    else if (member->jump_relative)
        SAY(self, ", or else other clocks jumped %s", ahead ? "back" : "ahead");
    else if (member->jump_guessed && ahead)
        SAY(self, ", unless it logged nothing for that long");
    SAY(self, ".");
}

/* Notes the logs whose stamps go back for a reason that they do not show. */
static void note_disorder(struct wording *self) {
    const struct analysis *analysis = self->chronicle->analysis;
    for (uint8_t node = 0; analysis != NULL && node < analysis->members; node++) {
        if (!analysis->member[node].disordered || analysis->member[node].jump_us != 0)
            continue;

        SAY(self,
            "The lines of %s are not in the order of their times, which are taken to be right.",
            wording_name(self, node));
        wording_file(self, &self->account->notes);
        return;
    }
}

/* Notes the clocks that have jumped, or that differ from the reference clock. */
static void note_clocks(struct wording *self) {
    const struct chronicle *chronicle = self->chronicle;
    note_disorder(self);
    SAY(self, "Times are by %s's clock.", wording_name(self, chronicle->reference));
    const size_t opening_bytes = self->text.length;

    for (uint8_t node = 0; node < chronicle->nodes; node++) {
        const struct clock_offset *clock = &chronicle->clock[node];
        const bool jumped = llabs(clock->jump_us) >= JUMP_TOLD_US;
        if (jumped)
            say_jump(self, node);
        if (llabs(clock->ahead_us) >= OFFSET_TOLD_US && !(jumped && clock->within_us == TIME_NEVER))
            say_offset(self, node);
    }

    if (self->text.length > opening_bytes)
        wording_file(self, &self->account->notes);
    else
        self->text = text_in(self->text.data, self->text.bytes);
}

/* Explains the question mark in the table of leaders, if there is one. */
static void note_hearsay(struct wording *self) {
    for (size_t i = 0; i < self->chronicle->leads.count; i++) {
        if (!self->chronicle->leads.data[i].hearsay)
            continue;

        SAY(self, "A ? marks a leader that is known only from the logs of other nodes.");
        wording_file(self, &self->account->notes);
        return;
    }
}

/* Notes what a run's tables do not show: claims to lead that were no split brain, and the writes.
 * Clients tell the length of a split brain only to within WRITES_GAP_US. */
static void note_run(struct wording *self) {
    const struct summary *summary = &self->chronicle->summary;
    const int64_t split_us = summary->split_brain_us;
    const int64_t margin_us = summary->has_clients && split_us > 0 ? WRITES_GAP_US : 0;
    if (summary->claimed_us > time_max(split_us, 0) + margin_us) {
        SAY(self, "%s claimed to lead", summary->has_many_leaders ? "Two sides" : "Two nodes");
        wording_duration(self, " for a total of ", summary->claimed_us);
        if (split_us != SUMMARY_UNMEASURED)
            SAY(self, ". That counts as a split brain only while both %s",
                summary->has_clients ? "acknowledge writes" : "can commit");
        SAY(self, ".");
        wording_file(self, &self->account->notes);
    }

    if (summary->has_clients && summary->lost_writes <= 0) {
        SAY(self, "Clients: ");
        summary_describe_writes(summary, &self->text);
        SAY(self, ".");
        wording_file(self, &self->account->notes);
    }
}

/* Notes whether the work of a service was judged, or its belief. */
static void note_service(struct wording *self) {
    if (self->chronicle->measure[0] == '\0')
        return;

    SAY(self, "%s", self->chronicle->measure);
    wording_file(self, &self->account->notes);
}

/* ---- what cannot be told --------------------------------------------------------------------- */

/* Files one thing that cannot be told. */
static void file_unknown(struct wording *self, const char *words) {
    SAY(self, "%s", words);
    wording_file(self, &self->account->unknown);
}

/* Files the questions that only other logs could answer, each with where to look.  Which they are
 * depends on whose logs are missing and on how the leads ended. */
static void list_unknowns_of_logs(struct wording *self) {
    const struct chronicle *chronicle = self->chronicle;
    /* For each kind of ending, of which REPLACED is the last, the nodes that had such a lead. */
    struct node_set ended[ENDING_REPLACED + 1] = { { 0 } };
    for (size_t i = 0; i < chronicle->leads.count; i++) {
        const struct lead *lead = &chronicle->leads.data[i];
        if (lead->ending != ENDING_SILENT || evidence_step_down(chronicle->analysis, i) == NULL)
            ended[lead->ending] = set_with(ended[lead->ending], lead->node);
    }

    bool unsure = !set_is_empty(ended[ENDING_UNKNOWN]);
    for (size_t i = 0; i < chronicle->vacancies.count; i++) {
        const struct vacancy *vacancy = &chronicle->vacancies.data[i];
        unsure |= vacancy->unsure || vacancy->after == NODE_NONE;
    }

    wording_unknown(self, "what ", chronicle->unheard,
                    set_count(chronicle->unheard) > 1 ? " did: see their own logs"
                                                      : " did: see its own log");
    wording_unknown(self, "whether ", set_or(ended[ENDING_SILENT], ended[ENDING_REPLACED]),
                    chronicle->needs_majority
                        ? " died, paused or lost the network: see the system journal"
                        : " died, paused, or lost the network and kept leading: see the system "
                          "journal");
    wording_unknown(self, "why ", set_or(ended[ENDING_DIED], ended[ENDING_PROBABLY_PAUSED]),
                    " stopped running: see the system journal or the kernel log");
    if (unsure)
        file_unknown(self, "who led where they show no leader: get more of each node's log");

    if (chronicle->summary.is_range[SUMMARY_SPLIT_BRAIN])
        file_unknown(self, "whether clients used both leaders, and lost writes: see their logs");
    else if (set_count(chronicle->with_log) < 2 || !set_is_empty(chronicle->unheard) ||
             chronicle->leads.count == 0)
        file_unknown(self, "whether another node led at the same time: that takes the logs of all "
                           "nodes, from before their election");
    else if (chronicle->needs_majority)
        file_unknown(self, "whether there was a split brain: they show none, and it is unlikely, "
                           "because a leader of this system needs a majority to act");
    else
        file_unknown(self, "whether there was a split brain: they show none, but a leader of this "
                           "system can act without a majority");

    if (!chronicle->summary.is_range[SUMMARY_SPLIT_BRAIN] && self->account->has_numbers)
        file_unknown(self, "how long clients could not write, and whether writes were lost: see "
                           "their logs");
    if (chronicle->assumes_clocks)
        file_unknown(self, "whether the clocks agree, as is assumed (* marks lengths that depend "
                           "on it): see the time service's logs");

    evidence_unknowns(self);
}

/* Files why a run lacks one of the four numbers. */
static void list_unknowns_of_run(struct wording *self) {
    const struct summary *summary = &self->chronicle->summary;
    if (summary->leadership == LEADERSHIP_NEVER)
        return;

    if (!summary->has_clients && summary->split_brain_us == SUMMARY_UNMEASURED)
        file_unknown(self, "whether both leaders took writes: the run had no clients");

    if (!summary->has_clients)
        file_unknown(self, "whether writes were lost: only the clients of a real system measure "
                           "that");
    else if (summary->acknowledged_writes == 0)
        file_unknown(self, "what the faults cost the clients: none of their writes was "
                           "acknowledged");
    else if (summary->lost_writes == SUMMARY_UNMEASURED)
        file_unknown(self, "whether writes were lost: they were not read back (the statement "
                           "`read` does that)");
}

/* ---- the account ----------------------------------------------------------------------------- */

/* Is any of the four numbers known?  A range from nothing to for ever is not. */
static bool has_numbers(const struct chronicle *chronicle) {
    const struct summary *summary = &chronicle->summary;
    for (enum summary_number number = 0; number < SUMMARY_TIMES; number++) {
        if (summary_value(summary, number) != SUMMARY_UNMEASURED ||
            (summary->is_range[number] && summary->range[number].least_us > 0))
            return true;
    }

    return chronicle->analysis == NULL;
}

static void file_finding(struct wording *self) {
    find_lost_writes(self);
    const size_t place = self->account->finding.count;
    const bool is_only_possible = find_split_brain(self);
    find_open_outage(self);
    if (self->chronicle->analysis != NULL)
        evidence_unplaced_step_down(self);
    find_leaders(self);
    if (self->chronicle->analysis != NULL && self->chronicle->rivalries.count == 0)
        evidence_rival(self);

    /* A failover that is known comes before a split brain that may have happened. */
    struct account_texts *finding = &self->account->finding;
    if (is_only_possible && self->chronicle->analysis != NULL &&
        count_changes(self->chronicle) > 0 && place < finding->count) {
        char *possibility = finding->data[place];
        memmove(&finding->data[place], &finding->data[place + 1],
                (finding->count - place - 1) * sizeof *finding->data);
        finding->data[finding->count - 1] = possibility;
    }
}

enum err account_make(struct account *self, const struct chronicle *chronicle, bool all) {
    struct wording wording = { chronicle, self, text_local(TEXT_BYTES), false };
    *self =
        (struct account){ .summary = chronicle->summary, .has_numbers = has_numbers(chronicle) };

    if (chronicle->together)
        components_file_finding(&wording);
    else
        file_finding(&wording);
    if (chronicle->analysis != NULL)
        reasons_file(&wording, all);

    find_incident(&wording);
    if (chronicle->analysis != NULL)
        evidence_last_attempt(&wording);

    describe_source(&wording);
    fill_tables(&wording, all);
    if (chronicle->analysis != NULL) {
        retelling_file(&wording, all);
        note_hearsay(&wording);
        note_clocks(&wording);
        self->unknown_title = account_rows(&self->table[ACCOUNT_UNEXPLAINED]) > 0
                                  ? "These logs cannot tell, as far as they were understood,"
                                  : "These logs cannot tell";
        if (chronicle->together)
            components_file_unknowns(&wording);
        else
            list_unknowns_of_logs(&wording);
    } else if (chronicle->of_service) {
        note_service(&wording);
        self->unknown_title = "This trace cannot tell";
        file_unknown(&wording, "who held the lock in the store: only the copies' lines are known");
    } else {
        note_run(&wording);
        self->unknown_title = "This trace cannot tell";
        list_unknowns_of_run(&wording);
    }

    if (chronicle->cut_short)
        file_unknown(&wording, "what happened later: the trace is cut short");

    if (chronicle->analysis != NULL) {
        evidence_notes(&wording);
    } else {
        SAY(&wording, "Events read: %llu.", (unsigned long long)chronicle->events);
        wording_file(&wording, &self->details);
    }

    return wording.no_memory ? ERR_NO_MEMORY : ERR_NONE;
}

static void free_texts(struct account_texts *texts) {
    for (size_t i = 0; i < texts->count; i++)
        free(texts->data[i]);

    free(texts->data);
    *texts = (struct account_texts){ 0 };
}

void account_free(struct account *self) {
    free_texts(&self->finding);
    free_texts(&self->reasons);
    free_texts(&self->incident);
    free_texts(&self->notes);
    free_texts(&self->unknown);
    free_texts(&self->details);
    for (int i = 0; i < ACCOUNT_TABLE_COUNT; i++)
        free_texts(&self->table[i].cells);
}

bool account_has_column(const struct account_table *table, int column) {
    for (size_t row = 0; row < account_rows(table); row++) {
        if (account_cell(table, row, column)[0] != '\0')
            return true;
    }

    return false;
}
