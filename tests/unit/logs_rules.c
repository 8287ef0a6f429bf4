/* Files of rules, their patterns, and which rules count for a line. */
#include "unit/logs_fed.h"

/* The fields of the first fit, or "no". */
static const char *fit_of(const char *pattern, const char *line) {
    static char bytes[400];
    snprintf(bytes, sizeof bytes, "trouble  %s\n", pattern);
    assert_int_equal(begin_with(bytes), ERR_NONE);
    struct log_explanation told;
    assert_int_equal(log_reader_explain(reader, line, &told, &info), ERR_NONE);
    if (told.fact_count == 0) return "no";
    const struct fact *fact = &told.facts[0];
    const char *const names[] = { fact->me, fact->who, fact->as, fact->group, fact->key };
    struct text out = text_in(bytes, sizeof bytes);
    text_add(&out, "yes");
    for (int i = 0; i < 5; i++) {
        if (*names[i] != '\0') text_addf(&out, " %c=%s", "mwagk"[i], names[i]);
    }
    if (fact->term != FACT_NO_TERM) text_addf(&out, " t=%u", fact->term);
    if (fact->count != 0) text_addf(&out, " c=%u", fact->count);
    if (fact->long_us >= 0) text_addf(&out, " l=%ld", (long)fact->long_us);
    return bytes;
}

static void fields_take_what_they_stand_for(void **state) {
    static const char *const cases[][3] = {
        { "{me} won term {term}", "x: a1.b won term 12.", "yes m=a1.b t=12" },
        { "{me} won term {term}", "a1 Won term 12", "no" },
        { "won term {term}", "won term 4294967296", "yes" },
        { "from {who}", "from rabbit@10.0.0.1:80/x: no", "yes w=rabbit@10.0.0.1:80/x" },
        { "from {who} at", "from [fe80::1]:2380 at", "yes w=[fe80::1]:2380" },
        { "from {who}:{port} ok", "from [::1]:80 ok", "yes w=[::1]" },
        { "from {who}/", "from bus-1/bus", "yes w=bus-1" },
        { "from {who}", "from [INFO]", "no" },
        { "at {ip} {port}", "at 10.0.0.1 6379", "yes w=10.0.0.1:6379" },
        { "is {who} {ip} {port}", "is ab 10.0.0.1 26379", "yes w=ab a=10.0.0.1:26379" },
        { "round:{hex}, {n} x{count}", "round:0x1f, 0xab x7", "yes t=31 c=7" },
        { "zxid {hex}", "zxid 0x100000000", "yes" },
        { "took {long}", "took 1m2.5s, too long", "yes l=62500000" },
        { "took {long}", "took 36.9ms", "yes l=36900" },
        { "took {long}", "took 250µs", "yes l=250" },
        { "took {long}", "took 12 days", "no" },
        { "took {ms} ms", "took 1.5 ms", "yes l=1500" },
        { "took {s}.", "took 4.25.", "yes l=4250000" },
        { "> {group}: led", "> queue 'a' in '/': led: led", "yes g=queue 'a' in '/'" },
        { "({group}) up", "(x (VI_1) up", "yes g=VI_1" },
        { "lease {group}", "lease ns/name: timed out", "yes g=ns/name" },
        { "n.leader:{key},", "n.leader:2.a,", "yes k=2.a" },
        { "{who} votes for {who}.", "a votes for b. c votes for c.", "yes w=c" },
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
        assert_string_equal(fit_of(cases[i][0], cases[i][1]), cases[i][2]);
}

static void only_choices_gaps_and_the_end_are_special(void **state) {
    static const char *const cases[][3] = {
        { "a...b {term}", "a b x b 3", "yes t=3" },
        { "a...b", "b a", "no" },
        { "is LEADING$", "is LEADING \r", "yes" },
        { "is LEADING$", "is LEADING - took", "no" },
        { "costs $ 1", "it costs $ 1", "yes" },
        { "{got|received} {|a }signal", "received signal", "yes" },
        { "{got|received} {|a }signal", "got a signal", "yes" },
        { "{got|received} {|a }signal", "sent a signal", "no" },
        { "{stepping down|giving it up}", "now giving it up", "yes" },
        { "(a|b) c", "a c", "no" },
        { "(a|b) c", "(a|b) c", "yes" },
        { "to {Voter {w} {who}}", "to {Voter 1-2 b:1}", "yes w=b:1" },
        { "leader {...,{who}} in", "leader {'q',r@b} in", "yes w=r@b" },
        { ":M |...Ready", "1:M 05 Mar 2024 07:08:09.250 * Ready", "yes" },
        { ":M |...Ready", "1:S 05 Mar 2024 07:08:09.250 * :M Ready", "no" },
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
        assert_string_equal(fit_of(cases[i][0], cases[i][1]), cases[i][2]);
}

static void a_clue_is_found_wherever_it_stands(void **state) {
    for (int length = 1; length < 12; length++) {
        for (int before = 0; before < 5; before++) {
            char pattern[16], line[32];
            snprintf(pattern, sizeof pattern, "%.*s", length, "abcdefghijkl");
            snprintf(line, sizeof line, "%.*s%s", before, "zzzzz", pattern);
            assert_string_equal(fit_of(pattern, line), "yes");
        }
    }
}

/* Without a bound this would take longer than any test may. */
static void a_hostile_line_is_given_up(void **state) {
    static char line[LOG_LINE_BYTES];
    for (size_t i = 0; i + 1 < sizeof line; i++) line[i] = i % 2 == 0 ? 'a' : '-';
    assert_string_equal(fit_of("{w}-{w}-{w}-{w}-{w}-{me}...a...{me}-{term}", line), "no");
}

static void the_first_rule_of_each_system_counts_and_all_that_declare(void **state) {
    static const char other[] = "stop  it is\n", again[] = "start  it is\n";
    assert_int_equal(begin_with("note  id={me}\nleader  it is so\nleads  it is\n"
                                "same  <{who} {as}>\n"),
                     ERR_NONE);
    assert_int_equal(log_reader_rules(reader, "other.logs", other, strlen(other), &info), ERR_NONE);
    assert_int_equal(log_reader_rules(reader, "x/other.logs", again, strlen(again), &info),
                     ERR_NONE);
    struct log_explanation told;
    assert_int_equal(log_reader_explain(reader, "it is so id=3 <a b> <c d>", &told, &info),
                     ERR_NONE);
    const uint32_t means[] = { MEANS(NOTE), MEANS(LEADER), MEANS(SAME), MEANS(SAME), MEANS(START) };
    assert_int_equal(told.fact_count, 5);
    for (int i = 0; i < 5; i++) assert_int_equal(told.facts[i].rule->means, means[i]);
    assert_string_equal(told.facts[3].as, "d");
}

static const struct log_rule *only_rule(const char *rules) {
    struct log_explanation told;
    assert_int_equal(begin_with(rules), ERR_NONE);
    assert_int_equal(log_reader_explain(reader, "# x", &told, &info), ERR_NONE);
    assert_int_equal(told.fact_count, 1);
    return told.facts[0].rule;
}

static void settings_and_delays_are_read(void **state) {
    const struct log_rule *rule =
        only_rule("# logs: My own\r\n= leads watched\n= timeout 2s..1m tick x limit\n"
                  "= silence T-2s..1.5T+7s\n= beat 10s\n= news 2s # gossip\n= term epoch\n"
                  "= minor meta\n\ndown lost <ask >no 0..0.9T \"two  blanks\"   # x");
    const struct log_system *system = rule->system;
    assert_string_equal(system->name, "mine");
    assert_string_equal(system->title, "My own");
    assert_int_equal(system->leading, LEADS_WATCHED);
    assert_true(system->timeout_least_us == 2000000 && system->timeout_most_us == 60000000);
    assert_string_equal(system->timeout_name, "tick x limit");
    assert_true(system->silence.least.permille == 1000 &&
                system->silence.least.plus_us == -2000000);
    assert_true(system->silence.most.permille == 1500 && system->silence.most.plus_us == 7000000);
    assert_true(system->beat_us == 10000000 && system->news_us == 2000000);
    assert_true(text_equal(system->term, "epoch") && text_equal(system->minor, "meta"));
    assert_int_equal(rule->means, MEANS(DOWN) | MEANS(LOST));
    assert_true(text_equal(rule->receives, "ask") && text_equal(rule->sends, "no"));
    assert_true(rule->delay.given && rule->delay.least.permille == 0);
    assert_int_equal(rule->delay.most.permille, 900);
    assert_string_equal(rule->words, "two  blanks");
    assert_int_equal(rule->line, 10);

    system = only_rule("stop\t# x")->system;
    assert_true(system->timeout_least_us == 1000000 && system->timeout_most_us == 30000000);
    assert_true(system->silence.least.permille == 0 && system->silence.most.permille == 2000);
    assert_true(system->leading == LEADS_BY_MAJORITY && text_equal(system->term, "term"));
}

static void a_mistake_is_told_with_its_place(void **state) {
    static const char *const cases[][2] = {
        { "# nothing\n", "1:1: there is no rule" },
        { "\nleeder  x", "2:1: unknown word `leeder`; did you mean `leader`?" },
        { "leader became leader", "1:21: expected two blanks" },
        { "2s  x", "1:1: expected one of leader," },
        { "down 2  x", "1:6: expected a delay" },
        { "down 2T..T  x", "1:6: the shorter time comes first" },
        { ">a >b  x", "1:4: a rule has one `>`" },
        { "> a  x", "1:1: expected a short name" },
        { "leader  é {trem}", "1:11: there is no field {trem}; did you mean {term}?" },
        { "leader  {me}...{term}", "1:9: a pattern needs some plain text" },
        { "timeout  is {count}", "1:10: `timeout` needs {long}" },
        { "times  is {long}", "1:8: `times` needs {count}" },
        { "same  is {who}", "1:7: `same` needs two names" },
        { "= timeuot 1s", "1:3: unknown word `timeuot`; did you mean `timeout`?" },
        { "= timeout 2T", "1:11: expected a time-out" },
        { "= leads alone always", "1:15: unexpected `always`" },
        { "= beat 10", "1:8: `10` needs a unit" },
        { "stop  \x1b[2J", "1:7: a control character: \\u001b" },
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char expected[100];
        const int length = snprintf(expected, sizeof expected, "rules/mine.logs:%s", cases[i][1]);
        assert_int_equal(begin_with(cases[i][0]), ERR_USAGE);
        info.text[length] = '\0';
        assert_string_equal(info.text, expected);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(fields_take_what_they_stand_for),
        cmocka_unit_test(only_choices_gaps_and_the_end_are_special),
        cmocka_unit_test(a_clue_is_found_wherever_it_stands),
        cmocka_unit_test(a_hostile_line_is_given_up),
        cmocka_unit_test(the_first_rule_of_each_system_counts_and_all_that_declare),
        cmocka_unit_test(settings_and_delays_are_read),
        cmocka_unit_test(a_mistake_is_told_with_its_place),
    };
    return cmocka_run_group_tests(tests, NULL, close_reader);
}
