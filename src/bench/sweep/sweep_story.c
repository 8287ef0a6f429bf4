/* A sweep keeps no events, so the story takes a run of its own. */
#include "bench/sweep/sweep_story.h"

#include <stdio.h>

#include "bench/faults/fault_plan.h"
#include "bench/sweep/sweep.h"
#include "core/base/text.h"
#include "core/tell/story_words.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "report/told_story.h"
#include "runtime/io/print.h"
#include "runtime/io/version.h"

/* Follows a failing run that is played once more for its story. */
struct retelling {
    struct event_sink sink; /* first, so that retell_event() finds the rest */
    struct state state;
    struct story_teller teller;
    struct told_story story;
};

static void retell_event(struct event_sink *sink, const struct event *event) {
    struct retelling *self = (struct retelling *)sink;
    teller_event(&self->teller, &self->state, event);
    state_event(&self->state, event);
    if (event->kind == EVENT_VIOLATION && !event->expected)
        teller_failure(&self->teller);
}

void sweep_story_write(FILE *out, const struct fault_plan *plan) {
    struct retelling self = { .sink.put = retell_event };
    const struct trace_header header = plan_header(plan, program_version);
    struct text hint = text_local(EVENT_TEXT_BYTES);
    struct sweep_replay replay = { .to = &self.sink, .hint = &hint, .skips_scenario = true };
    state_init(&self.state, &header);
    teller_init(&self.teller, &self.story);
    if (!sweep_replay(plan, &replay))
        return;

    if (hint.length > 0)
        print(out, "  %s\n", hint.data);

    teller_end(&self.teller, &self.state);
    for (int i = 0;; i++) {
        struct text line = text_local(STORY_SENTENCE_BYTES);
        if (!told_story_line(&self.story, i, &line))
            return;
        print(out, "  %s\n", line.data);
    }
}
