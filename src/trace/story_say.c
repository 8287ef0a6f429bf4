/* The words of a beat. */
#include "trace.h"

static const struct {
    const char *sign;
    bool is_cause;
} rows[] = {
#define X(symbol, sign, is_cause) [STORY_##symbol] = { sign, is_cause },
    BEATS(X)
#undef X
};

bool story_step_is_cause(const struct story_step *beat) {
    REQUIRE(beat->kind < STORY_COUNT);
    return rows[beat->kind].is_cause;
}

const char *story_step_sign(const struct story_step *beat) {
    REQUIRE(beat->kind < STORY_COUNT);
    if (beat->kind == STORY_ASK && beat->need == 0) return "◆"; /* a program's candidacy */
    return rows[beat->kind].sign;
}

/* How it is said: where there is little room, "AB are killed"; else "A and B are killed". */
struct voice {
    struct text *out;
    bool brief;
};

/* "A is killed", "A and B are killed", "7 are killed", "all are killed" */
static void say_who(const struct voice *voice, const struct story_step *beat, const char *one,
                    const char *many) {
    const int names_max = voice->brief ? 5 : 4;
    struct text *out = voice->out;
    const uint8_t count = set_count(beat->who);
    if (count == beat->nodes) text_add(out, "all");
    else if (count > names_max) text_addf(out, "%u", count);
    else if (voice->brief) text_add_set(out, beat->who, NULL);
    else text_add_names(out, beat->who);
    text_addf(out, " %s", count == 1 ? one : many);
}

static void say_cut(const struct story_step *beat, struct text *out) {
    if (beat->side_count == 1 && beat->command == COMMAND_CUT && beat->x < NODES_MAX) {
        text_addf(out, "cut: %s from %s", node_name(beat->x), node_name(beat->y));
        return;
    }
    if (beat->side_count == 1) {
        text_add(out, "some links are cut");
        return;
    }
    if (beat->side_count > 3) {
        text_addf(out, "cut into %u sides", beat->side_count);
        return;
    }
    for (uint8_t i = 0; i < beat->side_count; i++) {
        text_add(out, i == 0 ? "cut: " : beat->side_count > 2 ? "|" : " | ");
        text_add_set(out, beat->side[i], NULL);
    }
}

static void say_fault(const struct story_step *beat, struct text *out) {
    const char *word = command_word((enum command_kind)beat->command);
    if (beat->command == COMMAND_DISK) {
        const char *verb = beat->amount == 0 ? "work" : "hang";
        if (set_count(beat->who) == 1)
            text_addf(out, "%s's disk %ss", short_set(beat->who).at, verb);
        else text_addf(out, "%u disks %s", set_count(beat->who), verb);
        return;
    }
    text_addf(out, beat->amount == 0 ? "no more %s" : "%s ", word);
    if (beat->amount == 0) return;
    if (beat->command == COMMAND_DELAY) {
        text_add_time(out, beat->amount);
    } else if (beat->command == COMMAND_DRIFT) {
        if (set_count(beat->who) == 1) text_addf(out, "%s ", node_name(set_first(beat->who)));
        text_add_int(out, beat->amount);
    } else {
        text_add_decimal(out, beat->amount, PPM_PER_ONE / 100);
        text_add(out, "%");
    }
}

static void say(const struct voice *voice, const struct story_step *beat) {
    struct text *out = voice->out;
    const char *node = node_name(beat->node);
    switch (beat->kind) {
    case STORY_START: say_who(voice, beat, "starts", "start"); return;
    case STORY_KILL: say_who(voice, beat, "is killed", "are killed"); return;
    case STORY_REVIVE: say_who(voice, beat, "is back", "are back"); return;
    case STORY_STALL: say_who(voice, beat, "is stalled", "are stalled"); return;
    case STORY_WAKE: say_who(voice, beat, "wakes up", "wake up"); return;
    case STORY_RESIGN: say_who(voice, beat, "hands over", "hand over"); return;
    case STORY_CUT: say_cut(beat, out); return;
    case STORY_HEAL: text_add(out, "links are healed"); return;
    case STORY_FAULT: say_fault(beat, out); return;
    case STORY_HEARTBEAT: text_add(out, "heartbeat lost"); return;
    case STORY_LAPSE: text_addf(out, "%s's lease is over", node); return;
    case STORY_FREE: text_add(out, "promises over"); return;
    case STORY_STUCK: text_add(out, "no majority"); return;
    case STORY_STAND: say_who(voice, beat, "stands", "stand"); return;
    case STORY_ASK:
        if (beat->need == 0) say_who(voice, beat, "is a candidate", "want to lead");
        else text_addf(out, beat->need > 1 ? "%s asks for votes" : "%s tells the others", node);
        return;
    case STORY_GIVE_UP: text_addf(out, "%s gets no majority", node); return;
    case STORY_IGNORED:
        say_who(voice, beat, "ignores ", "ignore ");
        text_add(out, node);
        return;
    case STORY_LEAD:
        text_addf(out, "%s leads", node);
        if (beat->term != TERM_NONE) text_addf(out, " term %s", short_term(beat->term).at);
        return;
    case STORY_STILL_LEAD: text_addf(out, "%s still leads", node); return;
    case STORY_FOLLOW:
        say_who(voice, beat, "follows ", "follow ");
        text_add(out, node);
        return;
    case STORY_TWO_LEADERS:
        text_add(out, set_count(beat->who) > 2 ? "several leaders" : "two leaders");
        return;
    case STORY_REFUSED: text_addf(out, "resource refuses %s", node); return;
    case STORY_LOST:
        text_addf(out, "%s write%s gone", short_count((uint64_t)beat->amount).at,
                  beat->amount == 1 ? "" : "s");
        return;
    case STORY_STEP_DOWN: text_addf(out, "%s steps down", node); return;
    case STORY_ENDED: say_who(voice, beat, "has ended", "have ended"); return;
    case STORY_ERROR: say_who(voice, beat, "makes a mistake", "make mistakes"); return;
    case STORY_VIOLATION:
        text_add(out, property_info[beat->property].breach);
        if (!voice->brief) text_addf(out, " (%s)", property_name((enum property)beat->property));
        return;
    case STORY_LOGGED: text_addf(out, "event %lu", (unsigned long)beat->first + 1); return;
    case STORY_COUNT: break;
    }
    UNREACHABLE();
}

void story_step_say_short(const struct story_step *beat, struct text *out) {
    const struct voice voice = { out, true };
    say(&voice, beat);
}

void story_step_say(const struct story_step *beat, struct text *out) {
    const struct voice voice = { out, false };
    const char *node = node_name(beat->node);
    switch ((int)beat->kind) {
    case STORY_KILL:
    case STORY_STALL:
        say(&voice, beat);
        if (beat->term == 0 || beat->times > 1) return;
        text_add(out, ": it led");
        if (beat->term != TERM_NONE) text_addf(out, " term %s", short_term(beat->term).at);
        return;
    case STORY_HEARTBEAT:
        text_addf(out, "%s's heartbeat %s", node, beat->need > 1 ? "finds no majority" : "is lost");
        return;
    case STORY_LAPSE: text_addf(out, "%s's lease is over: it leads nobody", node); return;
    case STORY_FREE: text_addf(out, "votes are no longer promised to %s", node); return;
    case STORY_STUCK:
        if (beat->votes == 0) text_add(out, "no node is running");
        else text_addf(out, "no side has a majority (%u of %u)", beat->need, beat->voters);
        return;
    case STORY_STAND:
        if (beat->times <= set_count(beat->who)) {
            say_who(&voice, beat, "stands for election", "stand for election");
        } else {
            say_who(&voice, beat, "stands again and again", "stand again and again");
        }
        return;
    case STORY_ASK:
        say(&voice, beat);
        if (beat->need > 1) text_addf(out, ": it needs %u of %u", beat->need, beat->voters);
        else if (beat->need == 1) text_add(out, " that it leads");
        else if (beat->term != TERM_NONE && set_count(beat->who) == 1)
            text_addf(out, " in term %s", short_term(beat->term).at);
        return;
    case STORY_GIVE_UP: text_addf(out, "%s gives up: no majority in time", node); return;
    case STORY_LEAD:
    case STORY_STILL_LEAD:
        say(&voice, beat);
        if (beat->need > 1 && beat->term < 100)
            text_addf(out, " with %u of %u votes", beat->votes, beat->voters);
        return;
    case STORY_ENDED: say_who(&voice, beat, "ended by itself", "ended by themselves"); return;
    case STORY_ERROR: say_who(&voice, beat, "breaks the protocol", "break the protocol"); return;
    case STORY_REFUSED: text_addf(out, "the resource refuses %s: old term", node); return;
    case STORY_TWO_LEADERS: say_who(&voice, beat, "leads", "lead at the same time"); return;
    default: say(&voice, beat); return;
    }
}
