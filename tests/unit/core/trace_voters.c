/* Tests how the voters are derived from the setting, the nodes' voter lists and their roles.  Sets
 * of nodes are written "ABC".
 *
 *     begin 5 ABC         five nodes, and the optional setting
 *     DE are learner      these nodes report this role
 *     AB count ABC        these nodes report this list; "ABC+CDE" is a joint consensus
 *     elected             the cluster has had a leader
 *     A is backed by AB   A leads, and reaches these nodes
 *     owed by CDE         prints whether these fully connected nodes must elect a leader
 *
 * All lines except the last print the voters and, if different, the nodes that can lead.
 */
#include "core/trace/voters.h"

#include "core/base/node.h"
#include "core/base/text.h"

#include "unit/test.h"

static struct voters voters;
static bool forms;

static struct node_set letters(const char *word) {
    struct node_set set = SET_EMPTY;
    for (; *word >= 'A' && *word < 'A' + NODES_MAX; word++)
        set = set_with(set, (uint8_t)(*word - 'A'));
    return set;
}

static void report(struct node_set nodes, const char *verb, const char *value) {
    const char *next = strchr(value, '+');
    const struct voter_view view = { letters(value), letters(next != NULL ? next + 1 : "") };

    for (uint8_t node = 0; node < voters.node_count; node++) {
        if (set_has(nodes, node) && text_equal(verb, "are"))
            voters_set_role(&voters, node, value);
        else if (set_has(nodes, node))
            voters_set_view(&voters, node, view, forms);

        for (uint8_t i = 0; i < voters.node_count; i++)
            voters_try_adopt(&voters, i, SET_EMPTY);
    }
}

static void step(const char *line, struct text *out) {
    static const struct node_set uncut[NODES_MAX];
    char word[5][16] = { "" };
    (void)sscanf(line, "%15s %15s %15s %15s %15s", word[0], word[1], word[2], word[3], word[4]);

    if (text_equal(word[0], "owed")) {
        text_append(out, voters_can_elect(&voters, letters(word[2]), uncut) ? "yes" : "no");
        return;
    }

    if (text_equal(word[0], "begin")) {
        voters_init(&voters, (uint8_t)(word[1][0] - '0'), letters(word[2]));
        forms = true;
    } else if (text_equal(word[0], "elected")) {
        forms = false;
    } else if (text_equal(word[1], "is")) {
        voters_try_adopt(&voters, set_first(letters(word[0])), letters(word[4]));
    } else {
        report(letters(word[0]), word[1], word[2]);
    }

    text_append(out, short_letters(voters_current(&voters)).data);
    if (!set_equal(voters_current(&voters), voters_electable(&voters)))
        text_appendf(out, " elect %s", short_letters(voters_electable(&voters)).data);
}

TEST(roles_determine_who_votes_and_who_can_lead) {
    SCRIPT(step, "begin 5            => ABCDE\n"
                 "DE are learner     => ABC\n"
                 "owed by CDE        => no\n"
                 "owed by BC         => yes\n"
                 "D are unknown      => ABC\n"
                 "D are follower     => ABCD\n"
                 "BCD are witness    => ABCD elect A\n"
                 "owed by BCD        => no\n"
                 "owed by ABC        => yes\n");
}

TEST(a_leader_is_required_while_a_worker_reaches_the_store) {
    SCRIPT(step, "begin 4      => ABCD\n"
                 "D are store  => D elect ABC\n"
                 "owed by ABC  => no\n"
                 "owed by D    => no\n"
                 "owed by CD   => yes\n");
}

TEST(nodes_that_all_report_being_learners_must_still_elect_a_leader) {
    SCRIPT(step, "begin 3          => ABC\n"
                 "ABC are learner  => ABC\n"
                 "owed by AB       => yes\n");
}

TEST(a_voter_that_does_not_know_of_its_promotion_must_still_vote) {
    SCRIPT(step, "begin 3 ABC    => ABC\n"
                 "C are learner  => ABC elect AB\n"
                 "owed by BC     => yes\n");
}

TEST(at_first_the_setting_counts_or_else_the_list_of_most_nodes) {
    SCRIPT(step, "begin 5            => ABCDE\n"
                 "E count E          => E\n"
                 "AB count AB        => AB\n"
                 "begin 5 ABC        => ABC\n"
                 "ABCDE count ABCDE  => ABC\n"
                 "elected            => ABC\n"
                 "owed by AB         => yes\n"
                 "ABD count ABCD     => ABCD\n");
}

TEST(a_minority_cannot_declare_itself_a_majority) {
    SCRIPT(step, "begin 5              => ABCDE\n"
                 "elected              => ABCDE\n"
                 "AB count AB          => ABCDE\n"
                 "A is backed by AB    => ABCDE\n"
                 "owed by CDE          => yes\n"
                 "owed by AB           => no\n");
}

TEST(half_of_the_voters_may_remove_one_of_the_others) {
    SCRIPT(step, "begin 4          => ABCD\n"
                 "ABCD count ABCD  => ABCD\n"
                 "elected          => ABCD\n"
                 "A count ABC      => ABCD\n"
                 "B count ABC      => ABC\n"
                 "owed by BC       => yes\n"
                 "owed by CD       => no\n");
}

TEST(during_a_change_a_leader_is_required_only_as_far_as_each_voter_list_allows) {
    SCRIPT(step, "begin 4         => ABCD\n"
                 "ABCD count ABC  => ABC\n"
                 "elected         => ABC\n"
                 "AB count ABCD   => ABC\n"
                 "owed by AB      => no\n"
                 "owed by ABD     => yes\n"
                 "D count ABCD    => ABCD\n");
}

TEST(a_list_that_has_been_replaced_exempts_nobody) {
    SCRIPT(step, "begin 4         => ABCD\n"
                 "ABC count ABC   => ABC\n"
                 "elected         => ABC\n"
                 "ABD count ABCD  => ABCD\n"
                 "BD count BCD    => BCD\n"
                 "owed by CD      => yes\n");
}

TEST(a_joint_consensus_needs_both_majorities_and_ends_without_the_old_voters) {
    SCRIPT(step, "begin 5              => ABCDE\n"
                 "ABC count ABC        => ABC\n"
                 "elected              => ABC\n"
                 "ABCDE count ABC+CDE  => ABC\n"
                 "owed by AB           => no\n"
                 "owed by ACD          => yes\n"
                 "CD count CDE         => CDE\n");
}

TEST(where_only_the_leader_has_a_list_those_that_it_reaches_share_it) {
    SCRIPT(step, "begin 5             => ABCDE\n"
                 "elected             => ABCDE\n"
                 "A count ABC         => ABCDE\n"
                 "A is backed by ABD  => ABC\n");
}
