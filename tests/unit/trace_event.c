/* Every kind of event as JSON and in words.  The lines here use ' for ". */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "trace.h"

#define HEADER                                                                                     \
    "{'type':'header','v':1,'program':'ringleader 0.1.0','engine':'sim',"                          \
    "'scenario':'a \\'quoted\\' name','nodes':['A','B','C','D','E'],'ring':['A','C','B','E','D']," \
    "'quorum':'active','seed':'18446744073709551615','timers_us':{'hop':2000,'hop_timeout':25000," \
    "'heartbeat':220000,'lease':550000,'promise':555528,'stand':220000},'drift_ppm':5000,"         \
    "'broken':['promise','need']}"
#define MESSAGE "'node':'B','id':17,'from':'B','to':'C','message':'LEADER','term':3,'origin':'A'"
#define WRITES "'node':'B','by_leader':true,'count':1616,'from_us':15960000,'until_us':51240000"

static struct trace_header header;
static struct trace_line record;

static void read_line(const char *line) {
    struct err_info info;
    int column;
    if (read_trace_line(line, strlen(line), &header.elect, &record, &column, &info) != ERR_NONE)
        fail_msg("%s: %s", line, info.text);
}

static const char *written(void) {
    static char line[TRACE_LINE_BYTES];
    struct text text = text_in(line, sizeof line);
    if (record.kind == LINE_HEADER) write_header_line(&record.header, &text);
    if (record.kind == LINE_EVENT) write_event_line(&record.event, &header, &text);
    if (record.kind == LINE_VERDICT) write_verdict_line(&record.verdict, &header, &text);
    assert_false(text.cut);
    return line;
}

static void round_trip(const char *quoted) {
    char line[TRACE_LINE_BYTES];
    text_copy(line, sizeof line, quoted);
    for (char *at = line; (at = strchr(at, '\'')) != NULL;) *at = '"';
    read_line(line);
    assert_string_equal(written(), line);
}

static void event(const char *fields) {
    round_trip(text_temp("{'type':'event','t_us':1500000,'seq':42,'event':%s}", fields));
}

static const char *words(struct rule_set broken) {
    static char buffer[512];
    struct text text = text_in(buffer, sizeof buffer);
    event_say_broken(&record.event, broken, &text);
    return buffer;
}

static void check(const char *fields, const char *expected) {
    event(fields);
    assert_string_equal(words((struct rule_set){ 0 }), expected);
}

static int begin(void **state) {
    round_trip(HEADER);
    header = record.header;
    return 0;
}

static void events_of_the_election(void **state) {
    check("'start','node':'B','term':3,'voted':'C','promise_until_us':1770000,'revived':true",
          "B is revived, term 3, had voted for C; votes for nobody else for 270 ms");
    check("'start','node':'B','term':3,'voted':'C','promise_until_us':1500000,'revived':true",
          "B is revived, term 3, had voted for C; does not wait");
    check("'start','node':'B','term':0,'voted':null,'promise_until_us':0,'revived':false",
          "B starts, term 0");
    check("'stop','node':'B'", "B is dead");
    check("'stall','node':'B'", "B is stalled");
    check("'wake','node':'B'", "B wakes up");
    check("'stand','node':'B','term':3", "B stands for election");
    check("'sign','node':'B','term':1,'leader':'B','promise_until_us':1770000",
          "B votes for itself in term 1 (promised for 270 ms)");
    check("'sign','node':'B','term':1,'leader':'A','promise_until_us':1490000",
          "B votes for A in term 1 without a promise");
    check("'lease','node':'B','term':4,'until_us':1700000,'signatures':['B','D','E'],'list':2",
          "B holds the lease of term 4 for 200 ms, by the votes of BDE");
    check("'follow','node':'B','term':4,'leader':'A'", "B follows A in term 4");
    check("'release','node':'B','term':4,'leader':'D'", "B is free: D has resigned");
    check("'duty','node':'B','term':4,'count':9", "B sends write 9 of term 4");
    check("'write','node':'B','term':4,'count':9,'accepted':false,'highest':5",
          "resource REFUSES B's write 9, fencing token 4 (it has seen 5)");
    check("'send'," MESSAGE ",'direct':true,'signatures':['A','B'],'need':5,'sent_us':1400000,"
          "'hop':1048577,'copy_of':16,'reordered':true,'why':'not signed: bound by a promise'",
          "copy B > C direct heartbeat of A, term 3, votes of AB, needs term 5");
    check("'deliver'," MESSAGE, "B > C heartbeat of A, term 3 arrives");
    check("'drop'," MESSAGE ",'reason':'partition'",
          "B > C heartbeat of A, term 3 dropped: the link is cut");
    check("'skip','node':'B','skipped':'D','message':'ELECTION','origin':'E'",
          "B skips D: no answer");
    check("'list','version':3,'members':['A','B','D'],'pending':['+C','-B']",
          "active list 3: A B D; to join: C; to leave: B");
    check("'command','text':'partition A B | C D E'", "partition A B | C D E");
    check("'expect','text':'expect leader A','line':12,'met':true", "expect leader A: met");
    check("'violation','property':'S2','detail':'two \\'leases\\'\\u000a\\\\','expected':true,"
          "'cause_seq':41",
          "expected violation: two \"leases\"\\u000a\\");
    check("'clock','left_out_us':3600000000",
          "the process did not run for 3600.00 s; that time is left out");
}

static void events_of_programs_and_systems(void **state) {
    header.elect.programs = true;
    check("'send','node':'A','id':7,'from':'A','to':'C','message':'ask','term':null,'body':'{}'",
          "A > C ask");
    check("'role','node':'B','role':'looking','term':[3,'B'],'why':'no beat'",
          "B is looking, term 3/B: no beat");
    check("'lease','node':'B','term':[3,null],'until_us':null", "B leads until it says otherwise");
    check("'follow','node':'B','term':null,'leader':null", "B follows nobody");
    check("'alarm','node':'B'", "B is woken, as it had asked");
    check("'hang','node':'B'", "B waits for its disk");
    check("'store','node':'B','value':'[1]'", "B stores [1]");
    check("'error','node':'B','detail':'B ended','ended':true", "B ended");
    check("'ready'", "the cluster has started");
    check("'confirm'," WRITES, "1,616 confirmed writes to B from 16.0 s to 51.2 s");
    check("'lost'," WRITES, "1,616 confirmed writes are GONE, written to B from 16.0 s to 51.2 s");
    check("'read','readers':['A','B'],'until_us':2000000",
          "the writes up to 2.0 s are read back, through A B");
    check("'log','node':'B','what':'leads','inferred':false,'earliest_us':1000000,'latest_us':"
          "1999999,"
          "'other':null,'term':4,'own_term':true,'from':null,'stands':'leader','follows':null,"
          "'in_term':4,'file':'n2.log','line':17,'text':'n2 leads'",
          "a log says: n2 leads");
}

static void a_check_that_a_broken_rule_skips_is_not_claimed(void **state) {
    const struct rule_set none = { 0 };
    check("'role','node':'B','role':'elected','term':4,'list':2,"
          "'why':'its ELECTION token came home with a quorum while it was free'",
          "B asks for votes, term 4: a quorum is free to vote for it");
    assert_string_equal(words(rule_break(none, RULE_ELECTION_QUORUM)),
                        "B asks for votes, term 4: its candidacy came back while it was free to "
                        "vote; whoever passed it on (--break election-quorum)");
    record.event.role = ROLE_LEADER;
    record.event.why = WHY_QUORUM_SIGNED;
    assert_string_equal(words(rule_break(none, RULE_HOME_QUORUM)),
                        "B leads, term 4: its heartbeat came back in time, in its term; nobody "
                        "counts its votes (--break home-quorum)");
    assert_string_equal(words(rule_break(none, RULE_LEASE_FROM_SEND)),
                        "B leads, term 4: its heartbeat came back, with the votes of a quorum in "
                        "its term; the lease counts from its arrival (--break lease-from-send)");
}

static void the_list_version_is_written_only_with_active(void **state) {
    header.elect.policy = QUORUM_MAJORITY;
    event("'lease','node':'B','term':4,'until_us':1700000,'signatures':['B']");
}

static void every_reason_is_read_back_as_itself(void **state) {
    for (enum reason why = 0; why < WHY_COUNT; why++) {
        record = (struct trace_line){ LINE_EVENT, .event = { .kind = EVENT_ROLE, .why = why } };
        read_line(written());
        assert_int_equal(record.event.why, why);
    }
}

static void verdicts(void **state) {
#define VERDICT                                                                                    \
    "{'type':'verdict','exit':1,'events':900,'violations':2,"                                      \
    "'expectations':{'met':4,'failed':3},'elections':5,'messages':"
    round_trip(VERDICT "{'ELECTION':10,'LEADER':20,'HOPACK':30}}");
    header.elect.programs = true;
    round_trip(VERDICT "{'ask':3,'beat':1}}");
}

static void text_that_is_not_utf8_is_mended(void **state) {
    static const char *const pairs[][2] = {
        { "\xc3\xa4 \xe2\x82\xac \xf0\x9f\x92\xa1", "\xc3\xa4 \xe2\x82\xac \xf0\x9f\x92\xa1" },
        { "cut \xe2\x82", "cut ??" },
        { "\x80 \xff \xfe \xc3(", "? ? ? ?(" },
        { "\xc0\xaf \xe0\x80\xaf", "?? ???" },           /* overlong */
        { "\xed\xa0\x80 \xf4\x90\x80\x80", "??? ????" }, /* surrogate; above U+10FFFF */
    };
    event("'expect','text':'','line':12,'met':true");
    for (size_t i = 0; i < COUNT_OF(pairs); i++) {
        strcpy(record.event.text, pairs[i][0]);
        read_line(written());
        assert_string_equal(record.event.text, pairs[i][1]);
    }
}

static void the_longest_lines_can_be_read_back(void **state) {
    event("'expect','text':'','line':12,'met':true");
    memset(record.event.text, 1, EVENT_TEXT_BYTES - 1);
    read_line(written());
    event("'command','text':'note x'");
    memset(record.event.command.note, 0xff, NOTE_BYTES - 1);
    read_line(written());
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(events_of_the_election, begin),
        cmocka_unit_test_setup(events_of_programs_and_systems, begin),
        cmocka_unit_test_setup(a_check_that_a_broken_rule_skips_is_not_claimed, begin),
        cmocka_unit_test_setup(the_list_version_is_written_only_with_active, begin),
        cmocka_unit_test_setup(every_reason_is_read_back_as_itself, begin),
        cmocka_unit_test_setup(verdicts, begin),
        cmocka_unit_test_setup(text_that_is_not_utf8_is_mended, begin),
        cmocka_unit_test_setup(the_longest_lines_can_be_read_back, begin),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
