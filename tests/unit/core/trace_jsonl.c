/* Tests that trace lines survive a read-write round trip and can be described in text.  An invalid
 * line is rejected with the field, its value and the expected value.  In this file, ' stands for
 * ". */
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/election/cluster_config.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"
#include "core/describe/event_text.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/jsonl.h"
#include "core/trace/subject.h"
#include "runtime/session/subject_builtin.h"
#include "runtime/session/subject_program.h"
#include "systems/subject/system_subjects.h"

#include "unit/notation.h"

#define HEADER                                                                                     \
    "{'type':'header','v':2,'program':'ringleader 0.1.0','engine':'sim',"                          \
    "'scenario':'a \\'quoted\\' name','nodes':['A','B','C','D','E'],'ring':['A','C','B','E','D']," \
    "'quorum':'active','seed':'18446744073709551615','timers_us':{'hop':2000,'hop_timeout':25000," \
    "'heartbeat':220000,'lease':550000,'vote_timeout':555528,'pre_vote_interval':220000},"         \
    "'drift_ppm':5000,'broken':['vote-timeout','higher-term']}"
#define MESSAGE "'node':'B','id':17,'from':'B','to':'C','message':'heartbeat','term':3,'origin':'A'"
#define WRITES "'node':'B','by_leader':true,'count':1616,'from_us':15960000,'until_us':51240000"

static struct trace_header header;
static struct trace_line record;
static struct err_info info;
static int column;

static bool read_bytes(const char *line, size_t length) {
    info.text[0] = '\0';
    const enum err err = jsonl_read_line(line, length, &header, &record, &column, &info);
    assert_true(err == ERR_NONE || (err == ERR_TRACE && info.text[0] != '\0'));
    return err == ERR_NONE;
}

static const char *json(const char *quoted) {
    static char line[TRACE_LINE_BYTES];
    text_copy(line, sizeof line, quoted);
    for (char *at = line; (at = strchr(at, '\'')) != NULL;)
        *at = '"';
    return line;
}

static void read_line(const char *line) {
    if (!read_bytes(line, strlen(line)))
        fail_msg("%s: %s", line, info.text);
}

static const char *written(void) {
    static char line[TRACE_LINE_BYTES];
    struct text text = text_init(line, sizeof line);
    if (record.kind == LINE_HEADER)
        jsonl_write_header(&record.header, &text);
    if (record.kind == LINE_EVENT)
        jsonl_write_event(&record.event, &header, &text);
    if (record.kind == LINE_VERDICT)
        jsonl_write_verdict(&record.verdict, &header, &text);
    assert_false(text.truncated);
    return line;
}

static void round_trip(const char *quoted) {
    read_line(json(quoted));
    EXPECT_TEXT(written(), json(quoted));
}

static void begin(void) {
    round_trip(HEADER);
    header = record.header;
}

static void event(const char *fields) {
    round_trip(text_temp("{'type':'event','t_us':1500000,'seq':42,'event':%s}", fields));
}

static const char *description(struct rule_set broken) {
    static char buffer[512];
    struct text text = text_init(buffer, sizeof buffer);
    event_describe(&record.event, &(struct cluster_config){ .broken_rules = broken }, &text);
    return buffer;
}

static void check(const char *fields, const char *expected) {
    event(fields);
    EXPECT_TEXT(description((struct rule_set){}), expected);
}

TEST(events_of_the_election_are_read_written_and_described) {
    begin();
    check("'start','node':'B','term':3,'voted':'C','vote_until_us':1770000,'revived':true",
          "B is revived, term 3; it had voted for C, and votes for nobody else for 270 ms");
    check("'start','node':'B','term':3,'voted':'C','vote_until_us':1500000,'revived':true",
          "B is revived, term 3; it had voted for C, and is free to vote immediately");
    check("'start','node':'B','term':0,'voted':null,'vote_until_us':0,'revived':false",
          "B starts, term 0");
    check("'stop','node':'B'", "B is down");
    check("'pause','node':'B'", "B is paused");
    check("'resume','node':'B'", "B resumes");
    check("'pre_vote','node':'B','term':3", "B starts a pre-vote");
    check("'vote','node':'B','term':1,'leader':'B','vote_until_us':1770000",
          "B votes for itself in term 1 (valid for 270 ms)");
    check("'vote','node':'B','term':1,'leader':'A','vote_until_us':1490000",
          "B votes for A in term 1 (the vote expires immediately)");
    check("'lease','node':'B','term':4,'until_us':1700000,'votes':['B','D','E'],'membership_"
          "version':2",
          "B holds the lease of term 4 for 200 ms, by the votes of BDE");
    check("'follow','node':'B','term':4,'leader':'A'", "B follows A in term 4");
    check("'release','node':'B','term':4,'leader':'D'", "B is free to vote: D has resigned");
    check("'leader_write','node':'B','term':4,'count':9", "B sends write 9 of term 4");
    check("'write','node':'B','term':4,'count':9,'accepted':false,'highest':5",
          "resource REFUSES B's write 9, fencing token 4 (it has seen 5)");
    check(
        "'send'," MESSAGE ",'direct':true,'votes':['A','B'],'need':5,'sent_us':1400000,"
        "'hop':1048577,'copy_of':16,'reordered':true,'why':'it does not vote: its vote for another "
        "node is still valid'",
        "copy B > C direct heartbeat of A, term 3, votes of AB, needs term 5");
    check("'deliver'," MESSAGE, "B > C heartbeat of A, term 3 arrives");
    check("'drop'," MESSAGE ",'reason':'partition'",
          "B > C heartbeat of A, term 3 dropped: the link is cut");
    check("'skip','node':'B','skipped':'D','message':'pre-vote','origin':'E'",
          "B skips D: no answer");
    check("'membership','version':3,'members':['A','B','D'],'pending':['+C','-B']",
          "the membership is A B D; waiting to join: C; waiting to leave: B");
    check("'command','text':'partition A B | C D E'", "partition A B | C D E");
    check("'expect','text':'expect leader A','line':12,'met':true", "expect leader A: met");
    check("'violation','property':'S2','detail':'two \\'leases\\'\\u000a\\\\','expected':true,"
          "'cause_seq':41",
          "expected violation: two \"leases\"\\u000a\\");
    check("'clock','skipped_us':3600000000",
          "the process did not run for 3600.00 s; that time is left out");
}

TEST(events_of_programs_and_systems_are_read_written_and_described) {
    begin();
    header.subject = &subject_system;
    check("'send','node':'A','id':7,'from':'A','to':'C','message':'ask','term':null,'body':'{}'",
          "A > C ask");
    check("'role','node':'B','role':'looking','term':[3,'B'],'why':'no beat'",
          "B is looking, term 3/B: no beat");
    check("'lease','node':'B','term':[3,null],'until_us':null",
          "B leads until it reports otherwise");
    check("'follow','node':'B','term':null,'leader':null", "B follows nobody");
    check("'alarm','node':'B'", "B's timer fires");
    check("'hang','node':'B'", "B waits for its disk");
    check("'store','node':'B','value':'[1]'", "B stores [1]");
    check("'error','node':'B','detail':'B ended','ended':true", "B ended");
    check("'ready'", "the cluster has started");
    check("'acknowledged'," WRITES, "1,616 acknowledged writes to B from 16.0 s to 51.2 s");
    check("'lost'," WRITES,
          "1,616 acknowledged writes are LOST, written to B from 16.0 s to 51.2 s");
    check("'read','readers':['A','B'],'until_us':2000000",
          "the writes up to 2.0 s are read back, through A B");
}

TEST(a_check_that_a_broken_rule_skips_is_not_claimed) {
    begin();
    const struct rule_set none = {};
    check("'role','node':'B','role':'candidate','term':4,'membership_version':2,"
          "'why':'its pre-vote showed that a quorum would vote for it'",
          "B requests votes, term 4: its pre-vote showed that a quorum would vote for it");
    EXPECT_TEXT(description(rule_set_with(none, RULE_PRE_VOTE_QUORUM)),
                "B requests votes, term 4: its pre-vote returned, and no quorum is required for "
                "that (--break pre-vote-quorum)");
    record.event.role = ROLE_LEADER;
    record.event.reason = REASON_QUORUM_VOTED;
    EXPECT_TEXT(description(rule_set_with(none, RULE_REPLY_QUORUM)),
                "B leads, term 4: its heartbeat returned in time, in its term; its votes are not "
                "counted (--break reply-quorum)");
    EXPECT_TEXT(description(rule_set_with(none, RULE_LEASE_FROM_SEND)),
                "B leads, term 4: its heartbeat returned, with the votes of a quorum in "
                "its term; the lease counts from its arrival (--break lease-from-send)");
}

TEST(the_list_version_is_written_only_with_active) {
    begin();
    header.cluster.policy = QUORUM_MAJORITY;
    event("'lease','node':'B','term':4,'until_us':1700000,'votes':['B']");
}

TEST(every_reason_is_read_back_as_itself) {
    begin();
    for (enum reason reason = 0; reason < REASON_COUNT; reason++) {
        record =
            (struct trace_line){ LINE_EVENT, .event = { .kind = EVENT_ROLE, .reason = reason } };
        read_line(written());
        assert_int_equal(record.event.reason, reason);
    }
}

TEST(a_verdict_is_read_and_written) {
    begin();
#define VERDICT                                                                                    \
    "{'type':'verdict','exit':1,'events':900,'violations':2,"                                      \
    "'expectations':{'met':4,'failed':3},'elections':5,'messages':"
    round_trip(VERDICT "{'pre-vote':10,'heartbeat':20,'acknowledgement':30,'resignation':0}}");
    header.subject = &subject_program;
    round_trip(VERDICT "{'ask':3,'beat':1}}");
}

TEST(invalid_utf8_is_replaced) {
    begin();
    static const char *const pairs[][2] = {
        { "\xc3\xa4 \xe2\x82\xac \xf0\x9f\x92\xa1", "\xc3\xa4 \xe2\x82\xac \xf0\x9f\x92\xa1" },
        { "cut \xe2\x82", "cut ??" },
        { "\x80 \xff \xfe \xc3(", "? ? ? ?(" },
        { "\xc0\xaf \xe0\x80\xaf", "?? ???" },           /* overlong */
        { "\xed\xa0\x80 \xf4\x90\x80\x80", "??? ????" }, /* surrogate; above U+10FFFF */
    };
    event("'expect','text':'','line':12,'met':true");
    for (size_t i = 0; i < COUNT_OF(pairs); i++) {
        strcpy(record.event.statement, pairs[i][0]);
        read_line(written());
        EXPECT_TEXT(record.event.statement, pairs[i][1]);
    }
}

TEST(the_longest_lines_can_be_read_back) {
    begin();
    event("'expect','text':'','line':12,'met':true");
    memset(record.event.statement, 1, EVENT_TEXT_BYTES - 1);
    read_line(written());
    event("'command','text':'note x'");
    memset(record.event.command.note, 0xff, NOTE_BYTES - 1);
    read_line(written());
}

/* ---- bad lines ---- */

/* Prints the error, if any. */
static void parse(const char *quoted, struct text *out) {
    const char *line = json(quoted);
    header.subject = &subject_builtin;
    header.cluster = (struct cluster_config){ .node_count = 3 };
    if (!read_bytes(line, strlen(line)))
        text_append(out, info.text);
}

/* Like parse(), for an event from the value of `event` on.  The error must begin with that
 * value. */
static void parse_event(const char *fields, struct text *out) {
    struct text error = text_local(400);
    parse(text_temp("{'type':'event','t_us':5,'seq':1,'event':%s}", fields), &error);
    const char *prefix = text_temp("event `%.*s`: ", (int)strcspn(fields + 1, "'"), fields + 1);
    if (error.length == 0)
        return;
    assert_true(text_starts_with(error.data, prefix));
    text_append(out, error.data + strlen(prefix));
}

TEST(a_line_that_is_not_one_json_object_is_rejected_with_the_column) {
    FOR_EACH (line, "[1,2]", "null ", "17 ", "{'type' 'event'}", "{'type':'event'} {}",
              "{'type':'ev\xff'}", "{'type':!}") {
        struct text error = text_local(400);
        parse(line, &error);
        EXPECT_TEXT(error.data, "expected one JSON object per line");
    }
    assert_int_equal(column, 9);
    assert_false(read_bytes("{'type':'event'}", 16)); /* with real apostrophes */
    EXPECT_TEXT(info.text, "expected one JSON object per line");
}

TEST(a_line_that_is_cut_anywhere_is_rejected) {
    const char *line = json(HEADER);
    for (size_t length = 0; length < strlen(line); length++)
        assert_false(read_bytes(line, length));
    EXPECT_TEXT(info.text, "the record is truncated; expected one JSON object per line");
}

TEST(an_unknown_type_or_event_is_rejected) {
    SCRIPT(parse,
           "{'type':'evnt'} => `type` is `evnt`; expected header, event or verdict\n"
           "{'typ':'event'} => line: field `type` is missing; expected a string\n"
           "{'type':'event','t_us':5,'seq':1,'event':'sgin'} "
           "=> unknown event `sgin` (ringleader list events)\n"
           "{'type':'event','t_us':5,'seq':1,'event':'delver'} "
           "=> unknown event `delver`[...]\n"
           "{'type':'event','t_us':5,'seq':1,'event':'zzzzzz'} => unknown event `zzzzzz`[...]\n"
           "{'type':'event','t_us':5,'seq':1,'event':7} "
           "=> event: field `event` is 7; expected a string\n");
    assert_int_equal(column, 1);
}

TEST(a_field_that_is_missing_or_wrong_is_named) {
    SCRIPT(parse_event, "'stop' => field `node` is missing; expected a node's name\n"
                        "'stop','node':1 => field `node` is 1; expected a node's name\n"
                        "'stop','node':'D' => field `node` names `D`; expected a node, A to C\n"
                        "'stop','node':'AB' => field `node` names `AB`; expected a node, A to C\n"
                        "'stop','node':'' => field `node` names ``; expected a node, A to C\n"
                        "'stop','node':null => field `node` is null; expected a node's name\n"
                        "'follow','node':'A','leader':'B' "
                        "=> field `term` is missing; expected an integer\n"
                        "'follow','node':'A','term':'1','leader':'B' "
                        "=> field `term` is \"1\"; expected an integer\n"
                        "'follow','node':'A','term':1.5,'leader':'B' "
                        "=> field `term` is 1.5; expected an integer\n"
                        "'follow','node':'A','term':-1,'leader':'B' "
                        "=> field `term` is -1; expected 0 to 4294967295\n"
                        "'follow','node':'A','term':4294967296,'leader':'B' "
                        "=> field `term` is 4294967296; expected 0 to 4294967295\n"
                        "'vote','node':'A','term':1,'leader':null,'vote_until_us':5 "
                        "=> field `leader` is null; expected a node's name\n"
                        "'lease','node':'A','term':1,'until_us':9,'votes':'A' "
                        "=> field `votes` is \"A\"; expected a list\n"
                        "'lease','node':'A','term':1,'until_us':9,'votes':[1] "
                        "=> field `votes` must be a list of strings\n"
                        "'lease','node':'A','term':1,'until_us':9,'votes':['D'] "
                        "=> field `votes` names `D`; expected a node, A to C\n"
                        "'lease','node':'A','term':1,'until_us':9223372036854775807,"
                        "'votes':[] => field `until_us` is 9223372036854775807; "
                        "expected -2305843009213693951 to 2305843009213693951\n"
                        "'write','node':'A','term':1,'count':1,'accepted':1,'highest':1 "
                        "=> field `accepted` is 1; expected true or false\n"
                        "'role','node':'A','role':'king','term':1,'why':'' "
                        "=> field `role` has the unknown value `king`\n"
                        "'role','node':'A','role':'leader','term':1,'why':'so' "
                        "=> field `why` has the unknown value `so`\n"
                        "'deliver','id':1,'from':'A','to':'B','message':'HELLO','term':1,"
                        "'origin':'A' => field `message` has the unknown value `HELLO`\n"
                        "'drop','id':1,'from':'A','to':'B','message':'heartbeat','term':1,"
                        "'origin':'A','reason':'dog' "
                        "=> field `reason` has the unknown value `dog`\n"
                        "'membership','version':2,'members':['A'],'pending':['B'] "
                        "=> `pending` has `B`; expected +X or -X\n"
                        "'membership','version':2,'members':['A'],'pending':['+D'] "
                        "=> field `pending` names `D`; expected a node, A to C\n"
                        "'command','text':'explode A' "
                        "=> field `text` is `explode A`, which is not a statement\n"
                        "'command','text':'kill D' "
                        "=> field `text` is `kill D`, which is not a statement\n"
                        "'violation','property':'Z9','detail':'','expected':true "
                        "=> field `property` has the unknown value `Z9`\n"
                        "'stop','node':'A','node':'B' => field `node` appears twice\n"
                        "'clock','skipped_us':-1 "
                        "=> field `skipped_us` is -1; expected 0 to 2305843009213693951\n");
    SCRIPT(parse, "{'type':'event','t_us':-5,'seq':1,'event':'stop','node':'A'} "
                  "=> event `stop`: field `t_us` is -5; expected 0 to 2305843009213693951\n"
                  "{'type':'event','t_us':5,'seq':99999999999999999999,'event':'stop'} "
                  "=> event `stop`: field `seq` is 99999999999999999999; "
                  "expected 0 to 9223372036854775807\n"
                  "{'type':'event','seq':1,'event':'stop','node':'A'} "
                  "=> event `stop`: field `t_us` is missing; expected an integer\n");
}

TEST(text_that_is_too_long_is_rejected) {
    char text[EVENT_TEXT_BYTES + 1] = "";
    memset(text, 'x', EVENT_TEXT_BYTES);
    SCRIPT(parse_event, text_temp("'expect','text':'%s','line':1,'met':true", text + 1));
    SCRIPT(parse_event,
           text_temp(
               "'expect','text':'%s','line':1,'met':true => field `text` is longer than 239 bytes",
               text));
}

TEST(unknown_fields_are_ignored_and_those_that_are_optional_may_be_missing) {
    SCRIPT(parse_event, "'pre_vote','node':'A','term':0\n"
                        "'send','id':1,'from':'A','to':'B','message':'heartbeat','term':1,"
                        "'origin':'A', 'votes':[],'need':0,'sent_us':0,'hop':1\n"
                        "'deliver','id':1,'from':'A','to':'B','message':'heartbeat','term':1,"
                        "'origin':'A'\n"
                        "'lease','node':'A','term':1,'until_us':9,'votes':['A']\n"
                        "'stop','node':'B','mood':'bad','x':[{}]\n");
    assert_true(record.event.kind == EVENT_STOP && record.event.node == B);
}

/* Parses a header in which `fields` replace valid fields.  They come first, since order does not
 * matter. */
static void parse_header(const char *fields, struct text *out) {
    struct text line = text_local(1000);
    text_appendf(&line, "{%s", fields);
    FOR_EACH (good, "'v':2", "'program':'p'", "'engine':'sim'", "'scenario':''",
              "'quorum':'majority'", "'nodes':['A','B','C']", "'ring':['A','B','C']", "'seed':'42'",
              "'drift_ppm':10000",
              "'timers_us':{'hop':1000,'hop_timeout':25000,'heartbeat':100000,'lease':228000,"
              "'vote_timeout':232607,'pre_vote_interval':56000}",
              "'broken':[]", "'type':'header'") {
        const char *name = text_temp("%.*s", (int)strcspn(good, ":"), good);
        if (strstr(fields, name) == NULL)
            text_appendf(&line, ",%s", good);
    }
    text_append(&line, "}");
    parse(line.data, out);
}

TEST(a_header_is_read) {
    SCRIPT(parse_header, "'ring':['B','A','C']");
    assert_true(record.kind == LINE_HEADER && record.header.seed == 42 &&
                record.header.ring[0] == B);
    assert_true(record.header.cluster.node_count == 3 &&
                record.header.cluster.policy == QUORUM_MAJORITY);
    assert_int_equal(record.header.cluster.timers.round_us, 28000);
}

TEST(a_bad_header_is_rejected) {
    SCRIPT(parse_header,
           "'v':1 => header: schema version 1; this program reads version 2\n"
           "'quorum':'most' => header: field `quorum` has the unknown value `most`\n"
           "'engine':'steam' "
           "=> header: field `engine` has the unknown value `steam`\n"
           "'broken':['luck'] => header: `broken` names the unknown rule `luck`\n"
           "'nodes':['A'],'ring':['A'] "
           "=> header: `nodes` must list 2 to 10 consecutive nodes, starting with A\n"
           "'nodes':['A','C'],'ring':['A','C'] "
           "=> header: `nodes` must list 2 to 10 consecutive nodes, starting with A\n"
           "'ring':['A','B','A'] => header: `ring` must name each node once\n"
           "'ring':['A','B'] => header: `ring` must name each node once\n"
           "'nodes':['A','B'],'ring':['A','C'] "
           "=> header: field `ring` names `C`; expected a node, A to B\n"
           "'seed':42 => header: field `seed` is 42; expected a string\n"
           "'seed':'x' => header: field `seed` is `x`; expected a number in a "
           "string\n"
           "'drift_ppm':500001 "
           "=> header: field `drift_ppm` is 500001; expected 0 to 500000\n"
           "'timers_us':{'hop':1000} "
           "=> header: timers_us: field `hop_timeout` is missing; "
           "expected an integer\n"
           "'timers_us':{'hop':0} "
           "=> header: timers_us: field `hop` is 0; expected 1 to 1000000000000000\n");
    SCRIPT(parse, "{'type':'header'} => header: field `v` is missing; expected an integer\n");
}

TEST(a_bad_verdict_is_rejected) {
    SCRIPT(parse, "{'type':'verdict','exit':256} "
                  "=> verdict: field `exit` is 256; expected 0 to 255\n"
                  "{'type':'verdict','exit':0,'events':1,'violations':0,'elections':1, "
                  "'expectations':{'met':1}} => verdict: expectations: field `failed` is missing; "
                  "expected an integer\n"
                  "{'type':'verdict','exit':0,'events':1,'violations':0,'elections':1, "
                  "'expectations':{'met':1,'failed':0},'messages':[]} "
                  "=> verdict: field `messages` is []; expected an object\n");
}
