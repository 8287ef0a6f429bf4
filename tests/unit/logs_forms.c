/* Forms of lines, and that nothing which the matcher remembers changes what matches. */
#include "base/error.h"
#include "base/macros.h"
#include "base/text.h"
#include "logs/read/builder.h"
#include "logs/read/fact.h"
#include "logs/read/forms.h"
#include "logs/read/line.h"
#include "logs/read/matcher.h"
#include "logs/read/pattern.h"
#include "logs/read/rules.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"

#include "unit/test.h"

static struct forms forms;
static struct err_info info;

AFTER_EACH_TEST {
    memset(&forms, 0, sizeof forms);
}

/* A copy with the slack that a line has.  It is valid until the next call. */
static struct slice as_line(const char *text) {
    static char line[2 * FORM_BYTES_MAX + LOG_SLACK_BYTES];
    memset(line, 0, sizeof line);
    text_copy(line, sizeof line - LOG_SLACK_BYTES, text);
    return slice_of(line);
}

static const struct line_form *learn(const char *line) {
    return forms_learn(&forms, as_line(line));
}

/* ---- forms ---- */

TEST(lines_that_differ_only_in_letters_and_digits_share_a_form) {
    const struct line_form *form = learn("get /jobs/abc from 12");
    assert_non_null(form);
    assert_ptr_equal(learn("get /jobs/x7Z from 99"), form);
    assert_ptr_not_equal(learn("get /jobs/a-c from 12"), form);
    assert_ptr_not_equal(learn("get /jobs/abcd from 12"), form);
}

TEST(a_form_is_steady_only_as_long_as_lines_fit_it) {
    const struct line_form *form = learn("key=a");
    for (int i = 0; i < 2 * FORM_STEADY_LINES; i++)
        learn("key=a");
    assert_int_equal(form->steady_lines, FORM_STEADY_LINES);

    learn("key=b");
    assert_int_equal(form->steady_lines, 0);
    learn("key=f");
    assert_int_equal(form->steady_lines, 1);
}

TEST(a_line_that_is_empty_or_too_long_has_no_form) {
    assert_null(learn(""));
    assert_non_null(learn(text_temp("%*s", FORM_BYTES_MAX, "x")));
    assert_null(learn(text_temp("%*s", FORM_BYTES_MAX + 1, "x")));
}

TEST(rare_lines_do_not_displace_a_frequent_form) {
    const struct line_form *frequent = learn("a.b");
    for (const char *mark = "!#$%&'()*+,-/:;<=>?@"; *mark != '\0'; mark++) {
        learn(text_temp("a%cb", *mark));
        assert_ptr_equal(learn("a.b"), frequent);
    }
}

static const char *const words[] = {
    [FORM_ABSENT] = "absent", [FORM_ALIKE] = "alike", [FORM_VARIES] = "varies"
};

static void find(const char *text, struct text *out) {
    learn("a long request for /jobs/zzzz failed with 00");
    const struct line_form *form = learn("a long request for /jobs/gggg failed with 99");
    text_add(out, words[form_find(form, slice_of(text), 0, form->length)]);
}

TEST(a_text_varies_if_it_can_stand_on_a_byte_that_varies) {
    STORY(find, "a long request => alike\n"
                "failed with    => alike\n"
                "/jobs/lost     => varies\n"
                "t failed       => varies\n"
                "dns            => varies\n"
                "for            => varies\n"
                "with 50        => varies\n"
                "with 500       => absent\n"
                "/jobs/Lost     => absent\n"
                "leader         => absent\n");
}

static void judge(const char *text, struct text *out) {
    static const char line[] = "get /jobs/gggg size=9xf took 99ms of 9";
    struct pattern pattern;
    size_t wrong;
    assert_true(pattern_read(&pattern, slice_of(text), &wrong, out));

    learn("get /jobs/zzzz size=0xf took 00ms of 0");
    const struct line_form *form = learn(line);
    text_add(out, words[pattern_in_form(&pattern, form, as_line(line))]);
}

TEST(a_pattern_matches_a_form_alike_if_nothing_that_it_reads_can_change_its_course) {
    STORY(judge, "{get|dns}...size=            => alike\n"
                 "{put|dns}...size=            => varies\n"
                 "{put|dns}...leader           => absent\n"
                 "f took ...get /              => absent\n"
                 "/jobs/{me}                   => varies\n"
                 "f took {long}                => alike\n"
                 "size={hex}                   => varies\n"
                 "f took {term}ms of {term}    => varies\n"
                 "f took ...{ms|of 5}$         => varies\n");
}

/* ---- what the matcher remembers ---- */

static const char rules[] = "leader  /jobs/aa...failed\n"
                            "leads  {ab|ba}c from\n"
                            "start  {[warn]|[info] get}...failed 1$\n"
                            "stop  {a longer text|another text}...failed with nothing\n"
                            "stop  /jobs/cc{a|b}...failed with nothing\n"
                            "note  /jobs/{me} from {term}\n"
                            "hears also  /jobs/{hex}\n"
                            "missed also  from 1...failed\n"
                            "rival also  {aab|bcc}\n"
                            "left also  {get|abc|put}...failed\n"
                            "lost also  {failed|abc}...from\n"
                            "seeks also  from {term} failed\n"
                            "vacant also  from {hex} {me}\n"
                            "leaderless also  from {term}{me}\n"
                            "names also  {term} failed {term}\n";

static struct matcher *open_matcher(void) {
    struct matcher *matcher = matcher_open();
    assert_int_equal(matcher_add_rules(matcher, "mine.logs", slice_of(rules), &info), ERR_NONE);
    assert_true(matcher_compile(matcher));
    return matcher;
}

/* Adds the rule, the place and the fields of each match in the line. */
static void add_matches(struct matcher *matcher, struct slice line, struct text *out) {
    struct pool pool = { 0 };
    matcher_begin(matcher, line, false);

    for (const struct slice *match; (match = matcher_next(matcher)) != NULL;) {
        struct queued_fact fact;
        assert_true(matcher_fact(matcher, &pool, &fact));
        text_addf(out, "rule %d at %d+%d: %s %u\n", fact.rule->line, (int)(match->data - line.data),
                  (int)match->length, fact.names.me, fact.term);
    }

    pool_free(&pool);
}

static unsigned draw(unsigned count) {
    static uint32_t state = 1;
    state = state * 1664525 + 1013904223;
    return (state >> 16) % count;
}

/* Most lines end alike, and all have so many random letters that their templates do not repeat. */
static struct slice random_line(void) {
    static const char *const heads[] = { "[info] get", "[warn] put", "another text", "[info] got" };
    struct text line = text_local(100);
    text_addf(&line, "%s /jobs/", heads[draw(COUNT_OF(heads))]);
    for (int i = 0; i < 8; i++)
        text_add_char(&line, "aabbccgz"[draw(8)]);

    const char *tail = draw(200) == 0 ? " failed with nothing" : "";
    text_addf(&line, " from %u%s failed %u%s", draw(30), draw(2) == 0 ? "" : "xf", draw(3), tail);
    return as_line(line.data);
}

TEST(a_matcher_that_has_seen_many_lines_finds_what_a_new_one_finds) {
    struct matcher *experienced = open_matcher(), *fresh = open_matcher();
    for (int i = 0; i < 24000; i++) {
        const struct slice line = random_line();
        struct text wanted = text_local(800), got = text_local(800);
        matcher_free_tables(fresh);
        assert_true(matcher_compile(fresh));

        add_matches(fresh, line, &wanted);
        add_matches(experienced, line, &got);
        assert_string_equal(got.data, wanted.data);
    }

    matcher_close(experienced);
    matcher_close(fresh);
}

TEST(a_rule_that_has_often_failed_still_matches) {
    struct matcher *matcher = open_matcher();
    struct text found = text_local(400);
    for (int i = 0; i < 200; i++)
        add_matches(matcher, as_line(text_temp("%*s failed with nothing", i, "")), &found);
    assert_string_equal(found.data, "");

    add_matches(matcher, as_line("another text failed with nothing"), &found);
    EXPECT_TEXT(found.data, text_temp("rule 4 at 0+32:  %u\n", FACT_NO_TERM));
    matcher_close(matcher);
}
