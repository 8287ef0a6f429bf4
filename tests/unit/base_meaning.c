/* "Did you mean", by meaning and by spelling. */
#include "test.h"

#include "base/macros.h"
#include "base/meaning.h"
#include "base/text.h"

static void suggest(const char *typed, struct text *out) {
    static const char *const words[] = {
        "kill",       "revive", "pause",  "resume", "resign",     "isolate", "heal",
        "cut",        "delay",  "read",   "nodes",  "unsafe",     "stable",  "majority",
        "max-outage", "term",   "leader", "S3",     "wake_in_ms",
    };
    const char *found = meaning_nearest(typed, words, COUNT_OF(words));
    text_add(out, found != NULL ? found : "nothing");
}

TEST(a_word_of_another_tool_leads_to_ours) {
    STORY(suggest, "start        => revive\n"
                   "Restart      => revive\n"
                   "unpause      => resume\n"
                   "unisolate    => heal\n"
                   "reconnect    => heal\n"
                   "latency      => delay\n"
                   "stepdown     => resign\n"
                   "replicas     => nodes\n"
                   "primary      => leader\n"
                   "current_term => term\n"
                   "timeout_ms   => wake_in_ms\n");
}

TEST(a_slip_of_the_pen_is_corrected) {
    STORY(suggest, "kil      => kill\n"
                   "klil     => kill\n"
                   "KILL     => kill\n"
                   "isloate  => isolate\n"
                   "majoritie => majority\n"
                   "Majority => majority\n");
}

TEST(a_word_that_means_something_else_or_the_opposite_gets_no_hint) {
    FOR_EACH (typed, "safe", "unstable", "minority", "min-outage", "health", "ready", "dead",
              "relay", "revoke", "resize", "weather", "stale", "fill", "L3")
        STORY(suggest, text_temp("%s => nothing", typed));
}
