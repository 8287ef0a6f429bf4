#include "logs/tell.h"

#include <string.h>

#include "base/calendar.h"
#include "logs/inquiry.h"
#include "trace/logged.h"

enum { LINE_BYTES = 480, TENTH_US = 100000, BEFORE_US = 60000000 };

struct teller {
    const struct account *account;
    struct listener *to;
    int64_t day_us; /* of the last time that was told; another day is named */
    char buffer[LINE_BYTES];
    struct text line;
};

#define SAY(self, ...) text_addf(&(self)->line, __VA_ARGS__)

static void teller_init(struct teller *self, const struct account *account, struct listener *to) {
    *self = (struct teller){ .account = account, .to = to, .day_us = account->logs.from_us };
    self->line = text_in(self->buffer, sizeof self->buffer);
}

static void end_line(struct teller *self) {
    self->to->hear(self->to, self->buffer);
    self->line = text_in(self->buffer, sizeof self->buffer);
}

/* ---- names, times, lengths ------------------------------------------------------------------- */

static const char *name_of(const struct teller *self, uint8_t member) {
    return self->account->member[member].name;
}

static void say_names(struct teller *self, struct node_set set) {
    const int count = set_count(set);
    for (int i = 0; i < count; i++) {
        SAY(self, "%s%s",
            i == 0           ? ""
            : i + 1 == count ? " and "
                             : ", ",
            name_of(self, set_first(set)));
        set = set_without(set, set_first(set));
    }
}

static int64_t local_us(const struct teller *self, int64_t t_us) {
    return t_us + (self->account->zoned ? self->account->zone_s * US_PER_S : 0);
}

/* With no more digits than are known. */
static void say_time(struct teller *self, struct span at) {
    const int64_t wide_us = at.to_us - at.from_us, t_us = local_us(self, span_middle(at));
    const int64_t day_us = local_us(self, self->day_us);
    if (wide_us > US_PER_S) SAY(self, "about ");
    if (t_us - calendar_time_of_day(t_us) != day_us - calendar_time_of_day(day_us)) {
        calendar_add_date(&self->line, t_us, false);
        SAY(self, " ");
    }
    calendar_add_time(&self->line, t_us, wide_us <= 2 * TENTH_US);
    self->day_us = span_middle(at);
}

static void say_moment(struct teller *self, int64_t t_us) {
    say_time(self, (struct span){ t_us, t_us + US_PER_S / 2 });
}

static void say_length(struct teller *self, struct length length) {
    lasting_say((struct lasting){ length.least_us, length.most_us, length.assumed }, &self->line);
    if (length.assumed) SAY(self, "*");
}

static void say_duration(struct teller *self, int64_t us) {
    say_length(self, (struct length){ us, us, false });
}

static void say_place(struct teller *self, const struct entry *entry) {
    const char *slash = strrchr(entry->log->path, '/');
    const bool enough = slash != NULL && text_starts(slash + 1, entry->log->stem);
    SAY(self, "%s:%lu", enough ? slash + 1 : entry->log->path, (unsigned long)entry->fact->line_no);
}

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
    SAY(self, "%s", account->system->title);
    if (account->group[0] != '\0') SAY(self, ", %.80s", account->group);
    SAY(self, ": the log%s of ", set_count(with_logs(account)) > 1 ? "s" : "");
    say_names(self, with_logs(account));
    SAY(self, ", ");
    calendar_add_date(&self->line, local_us(self, account->logs.from_us), account->dated);
    SAY(self, account->zoned ? ", times in " : ", times as logged (no zone)");
    if (account->zoned) calendar_add_zone(&self->line, account->zone_s);
    end_line(self);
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
        SAY(self, "gave way to %s", name_of(self, reign->other));
    } else {
        SAY(self, "gave way to a higher %s from %s", self->account->system->term,
            name_of(self, reign->other));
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
        [ENDING_REPLACED] = "probably fell silent",
    };
    SAY(self, "%s", says[ending]);
}

static void say_ending(struct teller *self, const struct reign *reign) {
    const struct entry *quit = reign->quit, *reason = reign->reason;
    const bool down =
        reign->ending == ENDING_CUT_OFF && quit != NULL && entry_means(quit, MEANS(DOWN));
    const char *words = down             ? quit->fact->rule->words
                        : reason != NULL ? reason->fact->rule->words
                                         : "";
    if (reign->ending == ENDING_GAVE_WAY) {
        say_gave_way(self, reign);
    } else if (reign->ending == ENDING_RESIGNED) {
        if (reign->other != NODE_NONE) SAY(self, "handed over to %s", name_of(self, reign->other));
        else SAY(self, "stepped down (%s)", words);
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
    SAY(self, gap->one_side ? "the others had nobody for "
              : gap->unsure ? "nobody known for "
                            : "nobody for ");
    if (gap->after == NULL) SAY(self, "the last ");
    say_length(self, gap->length);
    if (gap->after == NULL) SAY(self, " of the logs");
}

static void tell_reign(struct teller *self, const struct reign *reign) {
    const struct gap *gap = gap_behind(self->account, reign, false);
    SAY(self, "%s %s from ", name_of(self, reign->member), reign->again ? "led on" : "led");
    if (reign->before) SAY(self, "before ");
    if (reign->before && reign->began != NULL)
        say_moment(self, earlier(reign->began->at.from_us, reign->until.from_us));
    else say_time(self, reign->from);
    if (reign->hearsay) SAY(self, ", others say,");
    if (reign->ending == ENDING_NONE) {
        SAY(self, " to the end of the logs, ");
        say_moment(self, reign->until.to_us);
    } else if (reign->ending == ENDING_UNKNOWN) {
        SAY(self, "; after ");
        say_moment(self, reign->until.to_us);
        SAY(self, " no log tells who led");
    } else {
        SAY(self, " to ");
        say_time(self, reign->until);
        SAY(self, ": it ");
        say_ending(self, reign);
    }
    if (gap != NULL && (gap->length.most_us >= US_PER_S / 2 || gap->after == NULL)) {
        SAY(self, "; then ");
        say_gap(self, gap);
    } else if ((gap = gap_behind(self->account, reign, true)) != NULL) {
        SAY(self, "; probably cut off from ");
        say_time(self, gap->from);
        SAY(self, ", it led on");
    }
    end_line(self);
}

/* One that only goes on beside another is told where two lead. */
static bool is_beside_another(const struct account *account, const struct reign *reign) {
    for (const struct reign *other = reign;
         reign->again && other-- > account->reigns && reign - other <= NODES_MAX;) {
        if (other->member != reign->member && other->until.from_us > reign->until.to_us)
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
    return gap != NULL ? gap->length.least_us + gap->length.most_us : 0;
}

static void tell_rest(struct teller *self, size_t left_out) {
    const struct account *account = self->account;
    struct length sum = { 0 };
    for (const struct gap *gap = account->gaps; gap < account->gaps + account->gap_count; gap++) {
        sum =
            (struct length){ sum.least_us + gap->length.least_us, sum.most_us + gap->length.most_us,
                             sum.assumed || gap->length.assumed };
    }
    SAY(self, "%zu more led in between (--all tells them); in all nobody could act for ", left_out);
    say_length(self, sum);
    end_line(self);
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
    for (int i = 0; i < count; i++) tell_reign(self, kept[i].reign);
    if (worth > (size_t)count) tell_rest(self, worth - (size_t)count);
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
        SAY(self, "%s warned of %s at ", name_of(self, e->member),
            e->fact->rule->words[0] != '\0' ? e->fact->rule->words : "trouble");
        say_time(self, e->at);
        SAY(self, ", then ");
        return;
    }
    for (const struct absence *a = account->absences;
         a < account->absences + account->absence_count; a++) {
        if (a->member == reign->member || span_middle(a->from) > incident_us ||
            a->until_us < incident_us - BEFORE_US / 2)
            continue;
        SAY(self, "%s ", name_of(self, a->member));
        say_kind(self, a->kind);
        SAY(self, " at ");
        say_time(self, a->from);
        SAY(self, ", then ");
        return;
    }
}

static void tell_first(struct teller *self, const struct reign *reign, int64_t incident_us) {
    const bool deserted = span_middle(reign->deserted) == incident_us;
    const struct entry *sign = reign->reason != NULL ? reign->reason : reign->ended;
    for (size_t i = self->account->absence_count; deserted && i-- > 0;) {
        const struct absence *absence = &self->account->absences[i];
        if (absence->member == reign->member && span_middle(absence->from) == incident_us)
            sign = absence->sign;
    }
    SAY(self, "First: ");
    say_omen(self, reign, incident_us);
    SAY(self, "the leader %s ", name_of(self, reign->member));
    if (deserted) say_kind(self, ENDING_CUT_OFF);
    else say_ending(self, reign);
    SAY(self, " at ");
    say_time(self, deserted ? reign->deserted : reign->until);
    if (sign != NULL) {
        SAY(self, " (see ");
        say_place(self, sign);
        SAY(self, ")");
    }
    end_line(self);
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
    SAY(self, "Last: %s %s", name_of(self, attempt->member),
        entry_means(attempt, MEANS(ELECTED)) ? "was elected to choose a new leader"
                                             : "stood for election");
    if (term != FACT_NO_TERM) SAY(self, " in %s %u", self->account->system->term, term);
    SAY(self, " at ");
    say_moment(self, attempt->last_us);
    SAY(self, "; the outcome is not in these logs");
    end_line(self);
}

static void tell_leaderless_beginning(struct teller *self, const struct gap *gap) {
    SAY(self, "An election is on from ");
    say_time(self, gap->from);
    SAY(self, " at the latest: ");
    say_gap(self, gap);
    if (gap->after != NULL) SAY(self, " or more");
    end_line(self);
}

/* ---- two leaders ----------------------------------------------------------------------------- */

static bool is_worse(const struct overlap *a, const struct overlap *b) {
    if (a->can_have_acted != b->can_have_acted) return a->can_have_acted;
    return a->length.least_us != b->length.least_us ? a->length.least_us > b->length.least_us
                                                    : a->length.most_us > b->length.most_us;
}

static void tell_overlaps(struct teller *self) {
    const struct account *account = self->account;
    const struct overlap *worst = account->overlaps;
    size_t like_it = 0;
    if (account->overlap_count == 0) {
        SAY(self, "These logs show no two leaders at once");
        end_line(self);
        return;
    }
    for (size_t i = 0; i < account->overlap_count; i++)
        worst = is_worse(&account->overlaps[i], worst) ? &account->overlaps[i] : worst;
    for (size_t i = 0; i < account->overlap_count; i++)
        like_it += account->overlaps[i].can_have_acted == worst->can_have_acted;
    const char *older = name_of(self, worst->older->member),
               *newer = name_of(self, worst->newer->member);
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
    end_line(self);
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
    say_duration(self, later(within_us + lasting_grain_us(within_us) / 2, US_PER_MS));
    SAY(self, ")");
}

static void tell_clocks(struct teller *self) {
    const struct account *account = self->account;
    const char *between = ": ";
    SAY(self, "Times are by %s's clock", name_of(self, account->reference));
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
    end_line(self);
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
    for (size_t i = 0; all && i < account->reign_count; i++) tell_reign(&self, &account->reigns[i]);
    if (!all) tell_reigns(&self, STORY_LINES_MAX - 3 - clocks - (attempt != NULL));
    if (attempt != NULL) tell_attempt(&self, attempt);
    if (account->reign_count > 0) {
        tell_overlaps(&self);
    } else {
        SAY(&self, "No line says who leads");
        end_line(&self);
    }
    if (clocks) tell_clocks(&self);
}

/* ---- what it cannot tell --------------------------------------------------------------------- */

static struct node_set ended_by(const struct account *account, enum ending one, enum ending other) {
    struct node_set set = SET_EMPTY;
    for (const struct reign *reign = account->reigns;
         reign < account->reigns + account->reign_count; reign++) {
        if (reign->ending == one || reign->ending == other) set = set_with(set, reign->member);
    }
    return set;
}

static void tell_limit(struct teller *self, const char *before, struct node_set who,
                       const char *after) {
    if (set_is_empty(who)) return;
    SAY(self, "- %s", before);
    say_names(self, who);
    SAY(self, "%s", after);
    end_line(self);
}

static void tell_open_questions(struct teller *self) {
    const struct account *account = self->account;
    const bool alone = account->system->leading != LEADS_BY_MAJORITY;
    struct node_set unheard = SET_EMPTY;
    bool acted = false, unsure = !set_is_empty(ended_by(account, ENDING_UNKNOWN, ENDING_UNKNOWN));
    for (uint8_t i = 0; i < account->members; i++) {
        if (account->member[i].wrote_count == 0 && !account->member[i].only_watches)
            unheard = set_with(unheard, i);
    }
    for (size_t i = 0; i < account->overlap_count; i++)
        acted |= account->overlaps[i].can_have_acted;
    for (size_t i = 0; i < account->gap_count; i++)
        unsure |= account->gaps[i].unsure || account->gaps[i].after == NULL;
    tell_limit(self, "what ", unheard,
               set_count(unheard) > 1 ? " did: their own logs would" : " did: its own log would");
    tell_limit(self, "whether ", ended_by(account, ENDING_SILENT, ENDING_REPLACED),
               alone ? " died, froze, or was cut off and led on: the machine's journal would"
                     : " died, froze or was cut off: the machine's journal would");
    tell_limit(self, "why ", ended_by(account, ENDING_DIED, ENDING_FROZEN),
               " stopped running: the machine's journal or kernel log would");
    if (acted)
        SAY(self, "- whether clients used both leaders, and what is lost: the clients' logs would");
    if (acted) end_line(self);
    if (unsure) SAY(self, "- who led where they know of nobody: more of each member's log would");
    if (unsure) end_line(self);
    SAY(self,
        "- what clients saw, who may have needed longer to find a new leader: their logs would");
    if (!acted && !unsure) end_line(self);
    self->line = text_in(self->buffer, sizeof self->buffer);
}

static void tell_assumptions(struct teller *self) {
    const struct account *account = self->account;
    if (account_assumes_clocks(account)) {
        SAY(self,
            "- whether the clocks agree, as lengths with * assume: the time service's logs would");
        end_line(self);
    }
    if (account->timeout_from != TIMEOUT_ASSUMED || !account->timeout_matters) return;
    SAY(self, "- %s, taken as ",
        account->system->timeout_name[0] != '\0' ? account->system->timeout_name : "the time-out");
    say_length(self, (struct length){ account->timeout.from_us, account->timeout.to_us, false });
    SAY(self, ": the configuration would; give it as --timeout");
    end_line(self);
}

static void tell_others(struct teller *self) {
    const struct account *account = self->account;
    if (account->group_count > 0) {
        SAY(self, "They also tell of %.80s", account->groups[0]);
        if (account->group_count > 1) SAY(self, " and %d more", account->group_count - 1);
        SAY(self, ": choose with --group");
        end_line(self);
    }
    if (account->also == NULL) return;
    SAY(self, "They also tell of %s: --system %s", account->also->title, account->also->name);
    end_line(self);
}

static void tell_counts(struct teller *self) {
    const struct facts *facts = self->account->facts;
    SAY(self, "Of %lu lines %lu are about this election", (unsigned long)facts->lines,
        (unsigned long)account_lines(self->account));
    if (facts->unstamped > 0) SAY(self, "; %lu without a time", (unsigned long)facts->unstamped);
    if (facts->damaged > 0) SAY(self, "; %lu damaged", (unsigned long)facts->damaged);
    if (facts->skipped_count > 0) SAY(self, "; no log: %.80s", facts->skipped[0]);
    if (facts->skipped_count > 1) SAY(self, " and %zu more", facts->skipped_count - 1);
    end_line(self);
}

void account_tell_limits(const struct account *account, struct listener *to) {
    struct teller self;
    teller_init(&self, account, to);
    SAY(&self, "These logs cannot tell");
    end_line(&self);
    tell_open_questions(&self);
    tell_assumptions(&self);
    tell_others(&self);
    tell_counts(&self);
}
