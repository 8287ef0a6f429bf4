/* The story: what came first, who led, whether two did, how the clocks differ. */
#include <string.h>

#include "logs/teller.h"

enum { BEFORE_US = 60000000 }; /* what happened so shortly before may be a cause */

/* ---- the head -------------------------------------------------------------------------------- */

static struct node_set with_logs(const struct account *account) {
    struct node_set set = SET_EMPTY;
    for (uint8_t i = 0; i < account->members; i++) {
        if (account->member[i].has_log) set = set_with(set, i);
    }
    return set;
}

static void tell_head(struct teller *self) {
    const struct account *account = self->account;
    const char *title = account->system->title;
    const bool named = strncmp(account->group, title, strlen(title)) == 0; /* in the group's name */
    if (!named) SAY(self, "%s%s", title, account->group[0] != '\0' ? ", " : "");
    SAY(self, "%.80s", account->group);
    SAY(self, ": the log%s of ", set_count(with_logs(account)) > 1 ? "s" : "");
    say_names(self, with_logs(account));
    SAY(self, ", ");
    calendar_add_date(&self->line, teller_local_us(self, account->logs.from_us), account->dated);
    SAY(self, account->zoned ? ", times in " : ", times as logged (no zone)");
    if (account->zoned) calendar_add_zone(&self->line, account->zone_s);
    teller_end_line(self);
}

/* ---- reigns ---------------------------------------------------------------------------------- */

/* Was it away until shortly before? */
static bool has_come_back(const struct account *account, uint8_t member,
                          const struct entry *until) {
    for (size_t i = 0; i < account->absence_count; i++) {
        const struct absence *absence = &account->absences[i];
        if (absence->member == member &&
            distance(earlier(absence->until_us, TIME_NEVER / 2), until->at.to_us) < BEFORE_US / 2)
            return true;
    }
    for (const struct entry *e = entries_from(account, until->at.to_us - BEFORE_US / 2); e < until;
         e++) {
        if (entry_means(e, MEANS(START)) ? e->member == member
                                         : entry_means(e, MEANS(SAME)) && e->who == member)
            return true;
    }
    return false;
}

static void say_gave_way(struct teller *self, const struct reign *reign) {
    const struct entry *reason = reign->reason;
    if (reign->other == NODE_NONE) {
        SAY(self, reign->hearsay ? "was made to follow" : "stepped down");
    } else if (reason == NULL || !entry_means(reason, MEANS(HEARS))) {
        SAY(self, "gave way to %s", teller_name(self, reign->other));
    } else {
        SAY(self, "gave way to a higher %s from %s", self->account->system->term,
            teller_name(self, reign->other));
        if (has_come_back(self->account, reign->other, reason))
            SAY(self, ", which had just come back");
    }
}

/* Behind a name or "it". */
static void say_kind(struct teller *self, enum ending ending) {
    static const char *const says[] = {
        [ENDING_STOPPED] = "was shut down",
        [ENDING_PAUSED] = "stood still",
        [ENDING_DIED] = "probably died",
        [ENDING_FROZEN] = "probably froze",
        [ENDING_CUT_OFF] = "was probably cut off",
        [ENDING_SILENT] = "probably fell silent",
        [ENDING_REPLACED] = "probably fell silent or handed over",
    };
    SAY(self, "%s", says[ending]);
}

static bool has_said_down(const struct reign *reign) {
    return reign->ending == ENDING_CUT_OFF && reign->quit != NULL &&
           entry_means(reign->quit, MEANS(DOWN));
}

static void say_ending(struct teller *self, const struct reign *reign) {
    const struct entry *quit = reign->quit, *reason = reign->reason;
    const bool down = has_said_down(reign);
    const char *words = down             ? quit->fact->rule->words
                        : reason != NULL ? reason->fact->rule->words
                                         : "";
    if (reign->ending == ENDING_GAVE_WAY) {
        say_gave_way(self, reign);
    } else if (reign->ending == ENDING_RESIGNED) {
        if (reign->other != NODE_NONE)
            SAY(self, "handed over to %s", teller_name(self, reign->other));
        else SAY(self, "stepped down (%s)", words);
    } else if (reign->ending == ENDING_REPLACED &&
               self->account->system->leading == LEADS_WATCHED && reign->ended->watcher) {
        SAY(self, "was replaced, probably on request");
    } else if (down) {
        SAY(self, "lost contact with %s", words[0] != '\0' ? words : "the majority");
    } else {
        say_kind(self, reign->ending);
    }
    if (reign->ending == ENDING_STOPPED && reign->other != NODE_NONE) SAY(self, ", handing over");
    if (reign->ending != ENDING_PAUSED || reason == NULL) return;
    SAY(self, " for ");
    say_duration(self, reason->fact->long_us);
}

/* The gap that its end begins, or (one_side) one while it leads; NULL. */
static const struct gap *gap_behind(const struct account *account, const struct reign *reign,
                                    bool during) {
    size_t low = 0, high = account->gap_count;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (account->gaps[middle].from.to_us < reign->from.from_us) low = middle + 1;
        else high = middle;
    }
    for (const struct gap *gap = account->gaps + low; gap < account->gaps + account->gap_count;
         gap++) {
        if (gap->from.to_us > reign->until.to_us) break;
        if (gap->before == reign && (gap->from.to_us != reign->until.to_us) == during) return gap;
    }
    return NULL;
}

static void say_gap(struct teller *self, const struct gap *gap) {
    if (gap->after == NULL && gap->unsure) {
        SAY(self, "the logs name no other");
        return;
    }
    SAY(self, gap->one_side ? "the others had nobody for "
              : gap->unsure ? "nobody known for "
                            : "nobody for ");
    say_length(self, gap->length);
    if (gap->after == NULL) SAY(self, ", until the logs end");
}

static void say_beginning(struct teller *self, const struct reign *reign) {
    if (reign->hearsay) SAY(self, "Others say that ");
    SAY(self, "%s %s", teller_name(self, reign->member), reign->again ? "led on" : "led");
    const bool at_once = reign->before && reign->began->at.to_us >= reign->until.from_us;
    if (reign->ending != ENDING_NONE &&
        (at_once || (reign->before && reign->from.from_us <= self->account->logs.from_us)))
        return;
    SAY(self, reign->before ? " from before " : " from ");
    say_time(self, reign->before ? reign->began->at : reign->from);
    if (reign->ready.from_us - reign->from.to_us < US_PER_S) return;
    SAY(self, " (writes from ");
    say_time(self, reign->ready);
    SAY(self, ")");
}

static void say_reign(struct teller *self, const struct reign *reign) {
    const struct gap *gap = gap_behind(self->account, reign, false);
    say_beginning(self, reign);
    if (reign->ending == ENDING_NONE) {
        SAY(self, " until the logs end");
    } else if (reign->ending == ENDING_UNKNOWN) {
        SAY(self, "; after ");
        say_moment(self, reign->until.to_us - 1);
        SAY(self, " no log tells who led");
    } else {
        SAY(self, " until ");
        say_time(self, reign->until);
        SAY(self, ": it ");
        say_ending(self, reign);
    }
    if (gap != NULL &&
        (gap->length.least_us > 0 || gap->length.most_us > US_PER_S || gap->after == NULL)) {
        SAY(self, "; then ");
        say_gap(self, gap);
    } else if ((gap = gap_behind(self->account, reign, true)) != NULL) {
        SAY(self, "; probably cut off since ");
        say_time(self, gap->from);
        SAY(self, ", when ");
        say_gap(self, gap);
    }
}

/* One that only goes on beside another is told where two lead. */
static bool is_beside_another(const struct account *account, const struct reign *reign) {
    for (const struct reign *other = reign;
         reign->again && other-- > account->reigns && reign - other <= NODES_MAX;) {
        if (other->member != reign->member &&
            (other->ending == ENDING_NONE || other->until.from_us > reign->until.to_us))
            return true;
    }
    return false;
}

/* The first and the last matter most, then those after which nobody could act for longest. */
static int64_t weight_of(const struct account *account, const struct reign *reign) {
    if (is_beside_another(account, reign)) return -1;
    if (reign == account->reigns) return TIME_NEVER;
    if (reign->ending == ENDING_NONE || reign + 1 == account->reigns + account->reign_count)
        return TIME_NEVER - 1;
    const struct gap *gap = gap_behind(account, reign, false);
    return gap != NULL ? gap->length.least_us + earlier(gap->length.most_us, BEFORE_US) : 0;
}

/* Not of an outage that is still on. */
static void say_sum(struct teller *self) {
    const struct account *account = self->account;
    struct length sum = { 0 };
    if (account->gap_count < 2 || account->gaps[account->gap_count - 1].after == NULL) return;
    for (const struct gap *gap = account->gaps; gap < account->gaps + account->gap_count; gap++) {
        sum =
            (struct length){ sum.least_us + gap->length.least_us, sum.most_us + gap->length.most_us,
                             sum.assumed || gap->length.assumed };
    }
    SAY(self, "; in all nobody could act for ");
    say_length(self, sum);
}

static void tell_reigns(struct teller *self, int lines) {
    const struct account *account = self->account;
    struct {
        const struct reign *reign;
        int64_t weight;
    } kept[STORY_LINES_MAX];
    size_t worth = 0;
    int count = 0;
    for (const struct reign *reign = account->reigns;
         reign < account->reigns + account->reign_count; reign++) {
        const int64_t weight = weight_of(account, reign);
        if (weight < 0) continue;
        kept[count].reign = reign;
        kept[count++].weight = weight;
        worth++;
        while (worth > (size_t)lines && count >= lines) { /* one line tells of the rest */
            int least = 0;
            for (int i = 1; i < count; i++)
                least = kept[i].weight <= kept[least].weight ? i : least;
            memmove(&kept[least], &kept[least + 1], (size_t)(--count - least) * sizeof *kept);
        }
    }
    for (int i = 0; i < count; i++) {
        say_reign(self, kept[i].reign);
        if (i + 1 < count || worth > (size_t)count) teller_end_line(self);
    }
    if (worth > (size_t)count)
        SAY(self, "%zu more led in between (--all tells them)", worth - (size_t)count);
    if (worth == 0) return;
    say_sum(self);
    teller_end_line(self);
}

/* ---- what came first ------------------------------------------------------------------------- */

static const struct reign *first_to_end(const struct account *account, int64_t incident_us) {
    for (const struct reign *reign = account->reigns;
         reign < account->reigns + account->reign_count; reign++) {
        if (span_middle(reign->deserted) == incident_us) return reign;
        if (span_middle(reign->until) == incident_us)
            return reign->ending != ENDING_UNKNOWN ? reign : NULL;
    }
    return NULL;
}

/* A warning shortly before, or something that has happened to another and was not over long ago. */
static void say_omen(struct teller *self, const struct reign *reign, int64_t incident_us) {
    const struct account *account = self->account;
    const struct entry *e = entries_from(account, incident_us - BEFORE_US);
    while (e < entries_end(account) && e->at.from_us <= incident_us &&
           !entry_means(e, MEANS(TROUBLE)))
        e++;
    if (e < entries_end(account) && e->at.from_us <= incident_us) {
        SAY(self, "%s warned of %s at ", teller_name(self, e->member),
            e->fact->rule->words[0] != '\0' ? e->fact->rule->words : "trouble");
        say_time(self, e->at);
        SAY(self, "; ");
        return;
    }
    for (size_t i = 0; i < account->absence_count; i++) {
        const struct absence *a = &account->absences[i];
        if (a->member == reign->member || span_middle(a->from) > incident_us ||
            a->until_us < incident_us - BEFORE_US / 2)
            continue;
        SAY(self, "%s ", teller_name(self, a->member));
        say_kind(self, a->kind);
        SAY(self, " at ");
        say_time(self, a->from);
        SAY(self, "; ");
        return;
    }
}

static void tell_first(struct teller *self, const struct reign *reign, int64_t incident_us) {
    const bool deserted = span_middle(reign->deserted) == incident_us;
    const struct entry *sign = reign->reason != NULL ? reign->reason : reign->ended;
    if (has_said_down(reign)) sign = reign->quit;
    for (size_t i = self->account->absence_count; deserted && i-- > 0;) {
        const struct absence *absence = &self->account->absences[i];
        if (absence->member == reign->member && span_middle(absence->from) == incident_us)
            sign = absence->sign;
    }
    SAY(self, "First: ");
    say_omen(self, reign, incident_us);
    SAY(self, "at ");
    say_time(self, deserted ? reign->deserted : reign->until);
    SAY(self, " the leader, %s, ", teller_name(self, reign->member));
    if (deserted) say_kind(self, ENDING_CUT_OFF);
    else say_ending(self, reign);
    if (sign != NULL) {
        SAY(self, " (see ");
        say_place(self, sign);
        SAY(self, ")");
    }
    teller_end_line(self);
}

/* ---- elections without an end ---------------------------------------------------------------- */

/* The last attempt, if the logs end before anybody leads; NULL. */
static const struct entry *open_attempt(const struct account *account) {
    const struct gap *gap = account->gap_count > 0 ? &account->gaps[account->gap_count - 1] : NULL;
    const struct entry *found = NULL;
    if (gap == NULL || gap->after != NULL) return NULL;
    for (const struct entry *e = entries_from(account, gap->from.from_us); e < entries_end(account);
         e++) {
        if (entry_means(e, MEANS(ELECTED)) ||
            (entry_means(e, MEANS_STANDS) &&
             (found == NULL || !entry_means(found, MEANS(ELECTED)))))
            found = e;
    }
    return found;
}

static void tell_attempt(struct teller *self, const struct entry *attempt) {
    uint32_t term = attempt->term;
    for (const struct entry *e = attempt; term == FACT_NO_TERM && e-- > self->account->entries;) {
        if (e->member == attempt->member) term = e->term;
    }
    SAY(self, "Last: %s %s", teller_name(self, attempt->member),
        entry_means(attempt, MEANS(ELECTED)) ? "was elected to choose a new leader"
                                             : "stood for election");
    if (term != FACT_NO_TERM) SAY(self, " in %s %u", self->account->system->term, term);
    SAY(self, " at ");
    say_moment(self, attempt->last_us);
    SAY(self, "; the outcome is not in these logs");
    teller_end_line(self);
}

static void tell_leaderless_beginning(struct teller *self, const struct gap *gap) {
    SAY(self, "An election is on from ");
    say_time(self, gap->from);
    SAY(self, " at the latest: ");
    say_gap(self, gap);
    if (gap->after != NULL) SAY(self, " or more");
    teller_end_line(self);
}

/* ---- two leaders ----------------------------------------------------------------------------- */

static bool is_worse(const struct overlap *a, const struct overlap *b) {
    if (a->can_have_acted != b->can_have_acted) return a->can_have_acted;
    return a->length.least_us != b->length.least_us ? a->length.least_us > b->length.least_us
                                                    : a->length.most_us > b->length.most_us;
}

/* One of them may have led all along, and now is seen to. */
static bool goes_on(const struct overlap *before, const struct overlap *next) {
    return next->newer->again && next->older == before->newer &&
           next->newer->member == before->older->member &&
           next->can_have_acted == before->can_have_acted;
}

static void tell_overlaps(struct teller *self) {
    const struct account *account = self->account;
    const struct overlap *worst = account->overlaps;
    size_t like_it = 0;
    if (account->overlap_count == 0) {
        SAY(self, "These logs show no two leaders at once");
        teller_end_line(self);
        return;
    }
    for (size_t i = 0; i < account->overlap_count; i++)
        worst = is_worse(&account->overlaps[i], worst) ? &account->overlaps[i] : worst;
    for (const struct overlap *o = account->overlaps;
         o < account->overlaps + account->overlap_count; o++) {
        like_it += o->can_have_acted == worst->can_have_acted &&
                   (o == account->overlaps || !goes_on(o - 1, o));
    }
    const char *older = teller_name(self, worst->older->member),
               *newer = teller_name(self, worst->newer->member);
    const bool sure = worst->length.least_us > 0;
    if (worst->can_have_acted)
        SAY(self, "%s: %s and %s can both have acted from ",
            sure ? "TWO LEADERS" : "Perhaps two leaders", older, newer);
    else
        SAY(self, "%s %s took itself for the leader beside %s from ", older,
            sure ? "still" : "perhaps still", newer);
    say_time(self, worst->from);
    SAY(self, " for ");
    say_length(self, worst->length);
    if (!worst->can_have_acted) SAY(self, ", but could not act");
    if (like_it > 1) SAY(self, "; the longest of %zu such times", like_it);
    teller_end_line(self);
}

/* ---- clocks ---------------------------------------------------------------------------------- */

static bool has_moved(const struct member *member) {
    return distance(member->jump_us, 0) >= TENTH_US;
}

static bool is_off(const struct member *member) {
    return distance(member->ahead_us, 0) >= TENTH_US / 2;
}

static void say_offset(struct teller *self, const struct member *member) {
    const int64_t off_us = distance(member->ahead_us, 0), half_hour_us = HOUR_US / 2;
    const int64_t within_us = member_within_us(member);
    SAY(self, "%s is %s", member->name, within_us == TIME_NEVER ? "at least " : "");
    say_duration(self, off_us);
    SAY(self, member->ahead_us > 0 ? " fast" : " slow");
    if (off_us > half_hour_us / 2 && (off_us + BEFORE_US) % half_hour_us < 2 * BEFORE_US)
        SAY(self, ", as in another zone");
    if (within_us == TIME_NEVER) return;
    SAY(self, " (to within ");
    say_duration(self, later(within_us + duration_grain_us(within_us) / 2, US_PER_MS));
    SAY(self, ")");
}

static void tell_clocks(struct teller *self) {
    const struct account *account = self->account;
    const char *between = ": ";
    SAY(self, "Times are by %s's clock", teller_name(self, account->reference));
    for (const struct member *member = account->member; member < account->member + account->members;
         member++) {
        if (has_moved(member)) {
            SAY(self, "%s%s's moved %s by some ", between, member->name,
                member->jump_us > 0 ? "ahead" : "back");
            say_duration(self, distance(member->jump_us, 0));
            SAY(self, " near ");
            say_moment(self, member->jumped_us);
            between = "; ";
        }
        if (!is_off(member)) continue;
        SAY(self, "%s", between);
        say_offset(self, member);
        between = "; ";
    }
    teller_end_line(self);
}

/* ---- the story ------------------------------------------------------------------------------- */

void account_tell(const struct account *account, bool all, struct listener *to) {
    const int64_t incident_us = account_incident_us(account);
    const struct reign *first = first_to_end(account, incident_us);
    const struct entry *attempt = open_attempt(account);
    const struct gap *opening =
        account->gap_count > 0 && account->gaps->before == NULL ? account->gaps : NULL;
    struct teller self;
    bool clocks = false;
    for (uint8_t i = 0; i < account->members; i++)
        clocks |= is_off(&account->member[i]) || has_moved(&account->member[i]);
    teller_init(&self, account, to);
    tell_head(&self);
    if (opening != NULL) tell_leaderless_beginning(&self, opening);
    else if (first != NULL) tell_first(&self, first, incident_us);
    for (size_t i = 0; all && i < account->reign_count; i++) {
        say_reign(&self, &account->reigns[i]);
        if (i + 1 == account->reign_count) say_sum(&self);
        teller_end_line(&self);
    }
    if (!all) tell_reigns(&self, STORY_LINES_MAX - 3 - clocks - (attempt != NULL));
    if (attempt != NULL) tell_attempt(&self, attempt);
    if (account->reign_count > 0) {
        tell_overlaps(&self);
    } else {
        SAY(&self, "No line says who leads");
        teller_end_line(&self);
    }
    if (clocks) tell_clocks(&self);
}
