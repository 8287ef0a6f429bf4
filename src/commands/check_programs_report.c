#include <inttypes.h>

#include "commands/check.h"
#include "commands/check_programs.h"
#include "commands/report.h"

enum { MANY_ANSWERS = 20000 }; /* a Raft of five nodes has fewer */

/* Was everything seen that was to be? */
static bool is_complete(const struct explored *r) {
    return r->limit == LIMIT_NONE && r->broken == PROPERTY_COUNT && !r->forgets;
}

static bool fails(const struct explored *r) {
    return r->broken != PROPERTY_COUNT || r->forgets || (is_complete(r) && !r->led);
}

/* Is it asked for, and can it be judged? */
static bool is_judged(const struct program_check *self, enum property property) {
    const struct explored *r = &self->explorer.result;
    const bool told = property == PROPERTY_S6 ? r->tells_leader : r->tells_term;
    return told && (self->explorer.config.properties >> property & 1) != 0;
}

/* There are no clocks here, so no leases either. */
struct unjudged check_programs_unjudged(const struct program_check *self) {
    const struct explored *r = &self->explorer.result;
    struct unjudged unjudged = { { UNJUDGED_NOT } };
    if (!r->tells_term) unjudged.why[PROPERTY_S1] = unjudged.why[PROPERTY_S3] = UNJUDGED_TERM;
    if (!r->tells_leader) unjudged.why[PROPERTY_S6] = UNJUDGED_LEADER;
    unjudged.why[PROPERTY_S2] = UNJUDGED_SWEEP;
    if (r->unsure) unjudged.why[PROPERTY_L1] = UNJUDGED_MANY;
    if (r->timely) unjudged.why[PROPERTY_L1] = UNJUDGED_STILL;
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if ((self->explorer.config.properties >> i & 1) == 0) unjudged.why[i] = UNJUDGED_NOT;
    }
    return unjudged;
}

/* NULL: all hold. */
static const char *broken_name(const struct explored *r) {
    if (r->forgets) return property_name(PROPERTY_N1);
    return r->broken != PROPERTY_COUNT ? property_name((enum property)r->broken) : NULL;
}

/* ---- JSON ------------------------------------------------------------------------------- */

static void json_gap(struct writer *all, const struct untold *gap) {
    writer_put(all, "detail", "`memory` leaves out something that changes an answer");
    writer_put(all, "node", node_name(gap->node));
    writer_put(all, "memory", (const char *)gap->memory);
    writer_put(all, "told", (const char *)gap->told);
    writer_begin(all, "answers", '[');
    for (int i = 0; i < 2; i++) writer_put(all, NULL, (const char *)gap->answer[i]);
    writer_end(all);
    if (gap->missing[0] != '\0') writer_put(all, "missing", (const char *)gap->missing);
}

static void report_json(const struct program_check *self, FILE *out) {
    const struct explorer *explorer = &self->explorer;
    const struct explored *r = &explorer->result;
    const struct world_config *c = &explorer->config;
    const bool told = r->broken != PROPERTY_COUNT && !r->forgets;
    struct writer json = { .out = out, .json = true }, *all = &json;
    writer_begin(all, NULL, '{');
    writer_put(all, "nodes", c->nodes);
    writer_put(all, "program", explorer->header.programs.command);
    writer_put(all, "states", r->states);
    writer_put(all, "transitions", r->transitions);
    writer_put(all, "depth", r->depth);
    writer_put(all, "complete", is_complete(r));
    writer_put(all, "violations", fails(r) ? 1 : 0);
    writer_put(all, "property", broken_name(r));
    writer_put(all, "seconds", self->seconds);
    writer_begin(all, "bounds", '{');
    writer_put(all, "kills", c->kills);
    writer_put(all, "losses", c->losses);
    writer_put(all, "duplicates", c->duplicates);
    writer_put(all, "resigns", c->resigns);
    writer_put(all, "terms", c->terms);
    writer_put(all, "channel", c->channel);
    writer_end(all);
    writer_begin(all, "reduction", '[');
    if (r->interchangeable) writer_put(all, NULL, "names");
    writer_end(all);
    writer_put(all, "limit", search_limit_name(r->limit));
    writer_put(all, "bytes", r->bytes);
    writer_put(all, "answers", r->answers);
    writer_put(all, "beyond_terms", r->beyond_terms);
    writer_put(all, "full", r->full);
    writer_put(all, "led", r->led);
    if (r->forgets) json_gap(all, &r->gap);
    if (told) writer_put(all, "detail", (const char *)self->detail);
    if (told) writer_put(all, "steps", r->length);
    const struct unjudged unjudged = check_programs_unjudged(self);
    writer_unjudged(all, "not_judged", &unjudged);
    writer_put(all, "version", program_version);
    writer_end(all);
}

/* ---- text ------------------------------------------------------------------------------- */

static void text_setup(const struct program_check *self, FILE *out) {
    const struct world_config *c = &self->explorer.config;
    print(out, "%d nodes, each `%s`, kills %d, losses %d, duplicates %d, ", c->nodes,
          self->explorer.header.programs.command, c->kills, c->losses, c->duplicates);
    if (c->resigns > 0) print(out, "resigns %d, ", c->resigns);
    print(out, "terms to %d\n", c->terms);
    print(out, "a link holds %d message%s, and none twice in a row; more are lost\n", c->channel,
          c->channel == 1 ? "" : "s");
}

static void text_costs(const struct program_check *self, FILE *out) {
    const struct explored *r = &self->explorer.result;
    print(out,
          "%" PRIu32 " answers; %" PRIu64 " states, %" PRIu64 " transitions, depth %" PRIu32
          "; %.2f s, %.2f million transitions/s, %.0f bytes a state\n",
          r->answers, r->states, r->transitions, r->depth, self->seconds,
          self->seconds > 0 ? (double)r->transitions / self->seconds / 1e6 : 0,
          r->states > 0 ? (double)r->bytes / (double)r->states : 0);
}

static void text_judged(const struct program_check *self, FILE *out) {
    static const enum property judged[] = { PROPERTY_S1, PROPERTY_S3, PROPERTY_S6 };
    const struct explored *r = &self->explorer.result;
    fputs("safety: ", out);
    for (size_t i = 0; i < sizeof judged / sizeof judged[0]; i++) {
        if (is_judged(self, judged[i])) print(out, "%s ", property_name(judged[i]));
    }
    print(out, "N1 hold in every state%s\n", is_complete(r) ? "" : " seen");
    const bool stuck_judged = (self->explorer.config.properties >> PROPERTY_L1 & 1) != 0;
    if (stuck_judged && r->led && !r->timely && !r->unsure) {
        fputs("L1: a leader can come from every state, once the faults are over\n", out);
    }
}

static void text_left_out(const struct program_check *self, FILE *out) {
    const struct explored *r = &self->explorer.result;
    check_say_chance(out, r->states);
    if (r->interchangeable) {
        fputs("left out as unable to matter: which node is which; all answer alike\n", out);
    }
    print(out, "not explored: messages %sovertaken, chance (`seed` is always 0)",
          self->explorer.config.duplicates == 0 ? "delivered twice or " : "");
    if (self->explorer.config.whole_answers) fputs(", a crash in the middle of an answer", out);
    if (r->tells_term) {
        print(out, ", terms above %d (%" PRIu64 " moves led there)", self->explorer.config.terms,
              r->beyond_terms);
    }
    fputs("\n", out);
}

static void text_verdict(const struct program_check *self, FILE *out) {
    const struct explored *r = &self->explorer.result;
    if (!is_complete(r)) {
        print(out, "NOT complete: stopped by a limit (%s)%s\n", search_limit_name(r->limit),
              r->limit == LIMIT_INTERRUPT
                  ? ""
                  : "; fewer nodes, --kills 0 or --channel 1 have fewer states");
        if (!r->tells_term) print(out, "not judged: S1, S3 (%s)\n", unjudged_reason(UNJUDGED_TERM));
        if (!r->tells_leader) print(out, "not judged: S6 (%s)\n", unjudged_reason(UNJUDGED_LEADER));
        if (r->limit != LIMIT_INTERRUPT && r->answers > MANY_ANSWERS) {
            print(out, "nodes had very many different memories: only what decides belongs there, "
                       "no clock and no counter\n");
        }
        return;
    }
    if (r->led) {
        const struct unjudged unjudged = check_programs_unjudged(self);
        fputs("complete: every order of messages and wakes within these bounds was seen", out);
        writer_unjudged(&(struct writer){ .out = out }, NULL, &unjudged);
        fputc('\n', out);
        return;
    }
    print(out, "FAILED: nobody ever leads, whatever happens. When `wake` comes the time is over: "
               "act, and compare no clock");
    if (r->beyond_terms > 0)
        print(out, "; or does it take a term above %d (--terms)?", self->explorer.config.terms);
    if (r->full > 0)
        print(out, "; or does a link have to hold more than %d messages (--channel)?",
              self->explorer.config.channel);
    fputs("\n", out);
}

static void text_gap(const struct untold *gap, FILE *out) {
    print(out, "FAILED: the `memory` of %s leaves out something that changes its answer to %s\n",
          node_name(gap->node), gap->told);
    print(out, "  with the memory   %s\n", gap->memory);
    print(out, "  it answers        %s\n", gap->answer[0]);
    print(out, "  but going on      %s\n", gap->answer[1]);
    if (gap->missing[0] != '\0') {
        print(out, "  missing, it seems: what it learned from %s\n", gap->missing);
    } else {
        fputs("  it depends on what its process did before, on its own clock, or on unseeded "
              "chance\n",
              out);
    }
}

static void report_text(const struct program_check *self, FILE *out) {
    const struct explored *r = &self->explorer.result;
    text_setup(self, out);
    text_costs(self, out);
    if (r->forgets) {
        text_gap(&r->gap, out);
        return;
    }
    if (r->broken != PROPERTY_COUNT) return;
    text_judged(self, out);
    text_left_out(self, out);
    text_verdict(self, out);
}

int check_programs_report(const struct program_check *self, FILE *out) {
    const struct explored *r = &self->explorer.result;
    if (options_json(self->line)) report_json(self, out);
    else report_text(self, out);
    const struct unjudged unjudged = check_programs_unjudged(self);
    const bool wanting = unjudged_any(&unjudged, options_number(self->line, "judge", 0));
    if (fails(r)) return EXIT_VIOLATED;
    return is_complete(r) && !wanting ? EXIT_HOLDS : EXIT_INCONCLUSIVE;
}
