/* Tests overlapping faults: a repair must not undo what another active fault still needs. */
#include "harness/random_faults/active_faults.h"
#include "harness/random_faults/schedule.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"

#include "unit/notation.h"

static struct active_faults active_faults;
static struct cluster_config config;

static void no_faults(void) {
    config = config_of(3, QUORUM_NONE, (struct timers){ .hop_us = MS(1) });
    memset(&active_faults, 0, sizeof active_faults);
    cuts_init(&active_faults.cuts, config.node_count);
}

/* `until T STATEMENT by REPAIR` starts a fault.  `at T` prints the repair commands of the faults
 * that have ended. */
static void step(const char *line, struct text *out) {
    static struct command_batch batch;
    static struct fault_template forms[SCHEDULE_CAPACITY];
    static char repairs[SCHEDULE_CAPACITY][40];
    static int count;
    const struct selector_context context = { .cluster = &config };
    batch.count = 0;

    if (consume(&line, "until")) {
        const int64_t end_us = MS(consume_number(&line));
        const char *by = strstr(line, " by ");
        text_copy(repairs[count], sizeof repairs[count], by + strlen(" by "));
        forms[count] = (struct fault_template){ .repair = repairs[count] };

        const struct scheduled_fault fault = { .definition = &forms[count++] };
        const char *begin = text_temp("%.*s", (int)(by - line), line);
        active_faults_add(&active_faults, &fault, SET_EMPTY, begin, &context, &batch)->end_us =
            end_us;
        return;
    }

    assert_true(consume(&line, "at"));
    active_faults_repair(&active_faults, MS(consume_number(&line)), &context, &batch);
    for (int i = 0; i < batch.count; i++) {
        text_append(out, i > 0 ? "; " : "");
        command_print(&batch.commands[i], out);
    }
}

TEST(a_link_is_healed_when_its_last_fault_ends) {
    no_faults();
    SCRIPT(step, "until 10 hold A all by heal\n"
                 "until 20 hold all > B by heal\n"
                 "at 9\n"
                 "at 10 => heal A C; heal B > A\n"
                 "at 20 => heal\n"
                 "at 30\n");
}

TEST(the_older_fault_decides_whether_messages_wait_or_are_lost) {
    no_faults();
    SCRIPT(step, "until 10 hold A B by heal\n"
                 "until 20 cut A B by heal\n"
                 "until 30 hold A > B by heal\n"
                 "at 0\n"
                 "at 10 => heal A B; cut A B\n"
                 "at 20 => heal A B; hold A > B\n"
                 "at 30 => heal\n");
}

TEST(a_cut_that_a_partition_has_healed_is_restored) {
    no_faults();
    SCRIPT(step, "until 20 hold A B by heal\n"
                 "until 10 partition A B | C by heal\n"
                 "at 0  => hold A B\n"
                 "at 10 => heal A C; heal B C\n");
}

TEST(a_node_returns_when_its_last_fault_ends) {
    no_faults();
    SCRIPT(step, "until 10 pause A B by resume all\n"
                 "until 20 pause B by resume all\n"
                 "until 20 kill A C by revive all\n"
                 "until 30 kill C by revive all\n"
                 "at 10 => resume A\n"
                 "at 20 => resume B; revive A\n"
                 "at 30 => revive C\n");
}

TEST(a_pending_kill_is_not_cancelled_by_the_end_of_another_fault) {
    no_faults();
    SCRIPT(step, "until 10 kill A B mid-answer by revive all\n"
                 "until 20 kill B mid-answer by revive all\n"
                 "at 10 => revive A\n"
                 "at 20 => revive B\n");
}

TEST(any_other_repair_waits_for_the_last_fault_that_has_it) {
    no_faults();
    SCRIPT(step, "until 10 loss 30 A > B by loss 0\n"
                 "until 20 loss 70 B > C by loss 0\n"
                 "until 10 duplicate 100 by duplicate 0\n"
                 "at 10 => duplicate 0\n"
                 "at 20 => loss 0\n");
}
