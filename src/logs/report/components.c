/* The words for logs of a system that has `= leads together`.  It has no leader and no failover: a
 * lead is a stay of one node in a Primary component, and a vacancy a time without any. */
#include "logs/report/components.h"

#include "base/duration_range.h"
#include "base/node.h"
#include "base/time.h"
#include "logs/analyse/analysis.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/findings.h"
#include "logs/analyse/timing.h"
#include "logs/report/account.h"
#include "logs/report/evidence.h"
#include "logs/report/periods.h"
#include "logs/report/wording.h"

void components_say_ending(struct wording *self, size_t lead) {
    const enum ending ending = self->chronicle->leads.data[lead].ending;
    if (ending == ENDING_PARTITIONED)
        SAY(self, "became non-Primary");
    else if (ending == ENDING_RESIGNED)
        SAY(self, "left the cluster");
    else
        SAY(self, "%s", ending_table[ending].words);
}

/* Tells of the outage in which the logs end, or else of the longest. */
static void find_outage(struct wording *self) {
    const struct chronicle *chronicle = self->chronicle;
    const struct vacancy *worst = NULL;
    for (size_t i = 0; i < chronicle->vacancies.count; i++) {
        const struct vacancy *each = &chronicle->vacancies.data[i];
        if (worst == NULL || each->after == NODE_NONE ||
            each->length.least_us > worst->length.least_us)
            worst = each;
    }

    if (worst == NULL)
        return;

    SAY(self, worst->after == NODE_NONE ? "The logs end in an outage: " : "Outage: ");
    wording_length(self, "there was no Primary component for ", worst->length);
    wording_time(self, " from ", worst->from);
    if (chronicle->vacancies.count > 1)
        SAY(self, ", one of %zu such periods", chronicle->vacancies.count);
    SAY(self, ".");
    wording_file(self, &self->account->finding);
}

/* Tells of the longest time for which one node was outside. */
static void find_wait(struct wording *self, const struct wait *wait) {
    const struct duration_range length = evidence_wait_length(wait);
    const bool has_length = wait->over != NULL || length.least_us >= US_PER_S;
    SAY(self, "%s was not in a Primary component", wording_name(self, wait->first->member));
    if (has_length)
        wording_length(self, " for ", length);
    wording_time(self, has_length ? " from " : " at ", wait->first->at);
    SAY(self, ", and so took no writes.");

    if (wait->over != NULL) {
        wording_time(self, " It was in one at ", wait->over->at);
        SAY(self, ".");
    }

    wording_file(self, &self->account->finding);
}

/* Tells which nodes have left a Primary component, and of which no line says so. */
static void find_stays(struct wording *self) {
    const struct chronicle *chronicle = self->chronicle;
    struct node_set stayed = SET_EMPTY, left = SET_EMPTY;
    for (size_t i = 0; i < chronicle->leads.count; i++) {
        const struct lead *lead = &chronicle->leads.data[i];
        stayed = set_with(stayed, lead->node);
        if (lead->ending != ENDING_NONE)
            left = set_with(left, lead->node);
    }

    if (!set_is_empty(left) && self->account->finding.count == 0) {
        wording_names(self, left);
        SAY(self, " dropped out of the Primary component.");
        wording_file(self, &self->account->finding);
    }

    stayed = set_minus(stayed, left);
    if (set_is_empty(stayed))
        return;

    wording_names(self, stayed);
    SAY(self, set_count(stayed) > 1 ? " were each" : " was");
    SAY(self, " in a Primary component, and did not log leaving it.");
    wording_file(self, &self->account->finding);
}

/* A commit needs every member of the component, so it waits until a silent one is dropped.
 * Case: Galera, tests/logs/cases/galera-run-cut. */
static void find_stall(struct wording *self, const struct wait *wait) {
    const struct analysis *analysis = self->chronicle->analysis;
    for (size_t i = 0; i < analysis->tenures.count; i++) {
        if (analysis->tenures.data[i].quit != wait->first)
            continue;

        const struct span delay = timing_delay(analysis, &analysis->system->silence);
        SAY(self, "If a partition began this, writes waited on all nodes until it was noticed");
        wording_length(self, ": for ",
                       (struct duration_range){ delay.from_us, delay.to_us, false });
        wording_time(self, " before ", wait->first->at);
        SAY(self, ", going by %s%s.",
            analysis->timeout_from == TIMEOUT_ASSUMED ? "the default of " : "",
            analysis->system->timeout_name);
        wording_file(self, &self->account->finding);
    }
}

void components_file_finding(struct wording *self) {
    const struct chronicle *chronicle = self->chronicle;
    const struct wait *wait =
        chronicle->analysis != NULL ? analysis_main_wait(chronicle->analysis) : NULL;

    find_outage(self);
    if (wait != NULL)
        find_wait(self, wait);
    if (wait == NULL || set_count(chronicle->with_log) > 1)
        find_stays(self);
    if (wait != NULL && chronicle->vacancies.count == 0)
        find_stall(self, wait);
    if (self->account->finding.count > 0)
        return;

    SAY(self, "No line says whether there was a Primary component.");
    wording_file(self, &self->account->finding);
}

void components_name_tables(struct wording *self) {
    struct account_table *table = self->account->table;
    table[ACCOUNT_LEADERS].title = "Who was in a Primary component when";
    table[ACCOUNT_OUTAGES].title = "Outages (no Primary component)";
    table[ACCOUNT_WAITS].title = "Single nodes outside a Primary component";
}

void components_file_unknowns(struct wording *self) {
    struct account_texts *unknown = &self->account->unknown;
    SAY(self, "whether a node was in a Primary component where its log is not given, or whether "
              "there were two components: compare the views in the logs of all nodes");
    wording_file(self, unknown);

    SAY(self, "how long clients could not write, since writes also wait until a silent node is "
              "dropped, and on a node that catches up: see their logs");
    wording_file(self, unknown);

    if (set_count(self->chronicle->with_log) < 2)
        return;

    SAY(self, "whether the clocks agree, as is assumed: see the time service's logs");
    wording_file(self, unknown);
}
