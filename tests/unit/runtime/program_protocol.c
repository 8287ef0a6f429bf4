/* Tests that each line from a program is either parsed, or rejected with the error and the valid
 * form.  In this file, ' stands for a double quote. */
#include "core/base/json.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "core/trace/survives.h"
#include "core/trace/term.h"
#include "runtime/program/node_protocol.h"
#include "runtime/program/process.h"
#include "runtime/program/reported_state.h"
#include "runtime/session/subject_program.h"

#include "unit/test.h"

static struct trace_header header = { .subject = &subject_program, .cluster = { .node_count = 3 } };
static struct parsed_line parsed;

static void swap_quotes(char *at) {
    for (; (at = strpbrk(at, "'\"")) != NULL; at++)
        *at = *at == '"' ? '\'' : '"';
}

static void append_json(struct text *out, const char *name, const char *value) {
    text_append(out, name);
    json_copy_raw(value, out);
}

static void append_state(struct text *out) {
    const unsigned has = parsed.fields;
    text_append(out, "state");
    if (has & STATE_HAS_ROLE)
        text_appendf(out, " role=%s", parsed.role);
    if (has & STATE_HAS_TERM)
        text_appendf(out, " term=%u", parsed.term);
    if (has & STATE_HAS_LEADER)
        text_appendf(out, " leader=%s", node_name(parsed.leader));
    if (has & STATE_HAS_WAKE)
        text_appendf(out, " wake=%s", short_time(parsed.wake_us).data);
    if (has & STATE_HAS_LEASE)
        text_appendf(out, " lease=%s", short_time(parsed.lease_us).data);
    if (has & STATE_HAS_REASON)
        append_json(out, " why=", parsed.reason);
    if (has & STATE_HAS_MEMORY)
        append_json(out, " memory=", parsed.memory);
    if (has & STATE_HAS_VOTERS)
        text_appendf(out, " voters=%s/%s", short_letters(parsed.view.voters).data,
                     short_letters(parsed.view.next).data);
}

static void append_survives(struct text *out) {
    for (int i = 0; i < SURVIVES_COUNT; i++) {
        if (parsed.fault_tolerance.claimed >> i & 1)
            text_appendf(out, " +%s", survivable_info[i].name);
        if (parsed.fault_tolerance.waived >> i & 1)
            text_appendf(out, " -%s", survivable_info[i].name);
    }
}

/* Prints the parsed fields, and any error after a !. */
static void line(const char *written, struct text *out) {
    static char json[300]; /* `parsed` points into it */
    struct text wrong = text_local(EVENT_TEXT_BYTES);
    text_copy(json, sizeof json, written);
    swap_quotes(json);
    const bool good = program_parse_line(&header, json, strlen(json), &parsed, &wrong);
    assert_int_equal(good, wrong.length == 0 || parsed.kind == PARSED_UNKNOWN_DEST);

    switch (parsed.kind) {
    case PARSED_MESSAGE:
        text_appendf(out, "%s to %s", parsed.type, node_name(parsed.to));
        if (parsed.term != TERM_NONE)
            text_appendf(out, " term=%u", parsed.term);
        if (parsed.msg_id != -1)
            text_appendf(out, " id=%d", (int)parsed.msg_id);
        break;
    case PARSED_UNKNOWN_DEST:
        text_appendf(out, "id=%d", (int)parsed.msg_id);
        break;
    case PARSED_INIT_OK:
        text_append(out, "ready");
        if (good)
            append_survives(out);
        break;
    case PARSED_STATE:
        append_state(out);
        break;
    case PARSED_STORE:
        append_json(out, "store ", parsed.stored_value);
        break;
    case PARSED_IGNORED:
        text_append(out, parsed.body != NULL ? "ignored" : "no message");
        break;
    }
    if (wrong.length > 0)
        text_appendf(out, " ! %s", wrong.data);
    swap_quotes(out->data);
}

static void to_ringleader(const char *body, struct text *out) {
    line(text_temp("{'dest':'ringleader','body':%s}", body), out);
}

static void state_with(const char *fields, struct text *out) {
    to_ringleader(text_temp("{'type':'state'%s%s}", *fields != '\0' ? "," : "", fields), out);
}

TEST(a_message_has_a_type_and_may_have_a_term_and_an_id) {
    SCRIPT(line, "{'src':'A','dest':'C','body':{'type':'ask','term':7}} => ask to C term=7\n"
                 " { 'body' : {'msg_id':3,'term':'x','type':'ask'}, 'dest':'A' } => ask to A id=3\n"
                 " => no message\n"
                 " \t\r => no message\n");
}

TEST(names_of_fields_may_be_spelled_as_in_other_languages) {
    SCRIPT(line, "{'Dest':'C','Body':{'Type':'ask','Term':7,'MsgID':3}} => ask to C term=7 id=3");
    SCRIPT(state_with, "'Role':'leader','wakeInMs':20 => state role=leader wake=20 ms");
}

TEST(each_field_of_a_state_is_read) {
    SCRIPT(state_with,
           "                                       => state\n"
           "'role':'leader','term':4,'leader':'B'  => state role=leader term=4 leader=B\n"
           "'wake_in_ms':20,'lease_ms':30          => state wake=20 ms lease=30 ms\n"
           "'why':'more votes','memory':[1,{}]     => state why='more votes' memory=[1,{}]\n"
           "'leader':null,'wake_in_ms':null        => state leader=nobody wake=-\n"
           "'voters':['C','A']                     => state voters=AC/\n"
           "'voters':[['A','B'],['B','C']]         => state voters=AB/BC\n"
           "'voters':null                          => state voters=/\n"
           "'msg_id':1,'in_reply_to':2             => state\n");
}

TEST(computed_values_of_a_correct_program_are_interpreted_as_intended) {
    SCRIPT(state_with, "'lease_ms':0          => state lease=0.0 ms\n"
                       "'lease_ms':-40        => state lease=0.0 ms\n"
                       "'lease_ms':1.5        => state lease=1.5 ms\n"
                       "'wake_in_ms':0        => state wake=1.0 ms\n"
                       "'wake_in_ms':-3       => state wake=1.0 ms\n"
                       "'wake_in_ms':12.25    => state wake=13 ms\n"
                       "'wake_in_ms':2e1      => state wake=20 ms\n"
                       "'wake_in_ms':1e999    => state wake=[...]\n"
                       "'leader':''           => state leader=nobody\n"
                       "'term':0              => state term=0\n"
                       "'term':null,'why':null,'lease_ms':null => state\n");
}

TEST(a_wrong_field_is_left_out_and_the_first_one_is_reported) {
    SCRIPT(
        state_with,
        "'role':1,'memory':1 => state memory=1 ! 'role' of 'state' is 1; expected 'follower', "
        "'candidate' or 'leader'\n"
        "'role':''         => state ! 'role' of 'state' is ''; expected 'follower', [...]\n"
        "'term':-1         => state ! 'term' of 'state' is -1; expected an integer of 0 or more\n"
        "'term':1.5        => state ! [...] is 1.5; expected an integer of 0 or more\n"
        "'term':4294967295 => state ! [...] is 4294967295; expected an integer of 0 or more\n"
        "'term':'1'        => state ! [...] an integer of 0 or more, without quotes\n"
        "'leader':'D'      => state ! [...] is 'D'; expected null or one of A, B, C\n"
        "'leader':0        => state ! [...] is 0; expected null or one of A, B, C\n"
        "'wake_in_ms':'5'  => state ! [...] is '5'; expected a number or null, without quotes\n"
        "'lease_ms':true   => state ! [...] is true; expected a number or null\n"
        "'voters':['A','D'] => state ! [...]; expected a list of names, each one of A, B, C\n"
        "'voters':[['A']]  => state ! [...]; expected a list of names, each one of A, B, C\n"
        "'voters':3        => state ! [...]; expected a list of names, each one of A, B, C\n"
        "'why':[]          => state ! 'why' of 'state' is []; expected a string\n"
        "'colour':5        => state ! 'state' has no field 'colour'; valid fields are role, term, "
        "leader, wake_in_ms, lease_ms, why, memory, voters\n"
        "'wake_ms':5,'term':'x','role':'leader' => state role=leader ! 'state' has no field "
        "'wake_ms'; did you mean 'wake_in_ms'?\n");
}

static void surviving(const char *list, struct text *out) {
    to_ringleader(text_temp("{'type':'init_ok','survives':%s}", list), out);
}

TEST(a_program_may_list_the_faults_that_it_survives) {
    SCRIPT(surviving, "['clock-step']                 => ready +clock-step\n"
                      "['disk-failure','wipe','wipe'] => ready +wipe +disk-failure\n"
                      "['no-duplicate','wipe']        => ready +wipe -duplicate\n"
                      "[]                             => ready\n"
                      "null                           => ready\n");
}

TEST(a_wrong_list_of_faults_is_rejected_with_the_valid_names) {
    SCRIPT(surviving,
           "'wipe' => [...] ! 'survives' has 'wipe'; expected a list of [no-]wipe|[...]|slow-disk\n"
           "['wipe','no-fire'] => [...] ! 'survives' has 'no-fire'; [...]\n"
           "['loss','no-loss'] => [...] ! 'survives' has both 'loss' and 'no-loss'\n"
           "[1]                => [...] ! 'survives' has 1; [...]\n"
           "{'wipe':true}      => [...] ! 'survives' has [...]\n");
}

TEST(a_message_for_ringleader_has_a_type_that_it_knows) {
    SCRIPT(to_ringleader,
           "{'type':'init_ok'}               => ready\n"
           "{'type':'store','value':[2,'B']} => store [2,'B']\n"
           "{'type':'store','valu':1}        => [...] ! 'store' has no field 'value'\n"
           "{'type':'error','code':10}       => ignored\n"
           "{'type':'stat'} => ignored ! 'stat' is not a valid type for a message to ringleader; "
           "did you "
           "mean 'state'?\n");
}

static void send_to(const char *receiver, struct text *out) {
    line(text_temp("{'dest':'%s','body':{'type':'ask','msg_id':9}}", receiver), out);
}

TEST(an_unknown_receiver_is_reported_with_the_most_similar_name) {
    FOR_EACH (name, "D", "AB", "", "\\u001b[2J")
        SCRIPT(
            send_to,
            text_temp(
                "%s => id=9 ! sent a message to `%s`, which is not a node; valid names are A, B, C "
                "and ringleader",
                name, name));
    SCRIPT(
        send_to,
        "b         => id=9 ! sent a message to `b`, which is not a node; did you mean `B`? [...]\n"
        "ringleadr => id=9 ! [...]; did you mean `ringleader`? valid names are [...]\n");
    text_copy(header.programs.names, sizeof header.programs.names, "n0");
    SCRIPT(send_to,
           "n2 => ask to C id=9\n"
           "N1 => id=9 ! [...]; did you mean `n1`? valid names are n0, n1, n2 and ringleader\n");
    header.programs.names[0] = '\0';
}

TEST(a_line_that_is_not_a_message_is_quoted_from_where_it_goes_wrong) {
    SCRIPT(
        line,
        "listening on stdin... => no message ! is not a message: `listening on stdin...`; "
        "expected {'dest':...,'body':{'type':...}}; print debug output to stderr\n"
        "{\"dest\": \"B\"} => no message ! is not JSON: `{\"dest\": \"B\"}`; strings need double "
        "quotes (Python: print(json.dumps(...)))\n"
        "{'dest': B}             => no message ! has invalid JSON at `B}`\n"
        "{'dest': 'B'            => no message ! is truncated: `{'dest': 'B'`\n"
        "{'dest':'\xff'}         => no message ! has invalid UTF-8 at `\\ufffd'}`\n"
        "{'body':{'type':'ask'}} => no message ! has no 'dest', the name of a node or [...]\n"
        "{'dest':1,'body':{}}    => no message ! has no 'dest', [...]: `{'dest':1,'body':{}}`\n"
        "{'dest':'B','body':1}   => no message ! has no 'body', an object with a 'type': [...]\n"
        "{'dest':'B','body':{'typ':'ask'}} => ignored ! the body {'typ':'ask'} has no 'type'\n"
        "\x1b[2J\x1b[2J\x1b[2J\x1b[2J\x1b[2J\x1b[2J\x1b[2J => no message ! is not a message: "
        "`\\u001b[2J\\u001b[2J\\u001b[2J\\u001b[2J\\u001b...`; expected [...]\n");
}

/* ---- what a state claims ---- */

static struct reported_state node;

static void report(const char *fields, struct text *out) {
    if (consume(&fields, "start")) {
        node = reported_state_initial();
        reported_state_restart(&node);
        return;
    }
    struct text ignored = text_local(200);
    state_with(fields, &ignored);
    const unsigned changes = reported_state_update(&node, 0, &parsed);
    text_append(out, changes & CHANGED_ROLE ? "role" : changes ? "same role" : "nothing new");
    if (changes & CHANGED_LEADERSHIP)
        text_append(out, ", leads");
    if (changes & CHANGED_LEADER)
        text_appendf(out, ", follows %s", node_name(node.leader));
}

TEST(a_field_that_is_left_out_keeps_its_value_but_is_not_claimed_in_a_new_term) {
    SCRIPT(report, "start\n"
                   "'role':'follower','term':1,'leader':'B' => role, follows B\n"
                   "                                        => nothing new\n");
    assert_true(node.term == 1 && node.leader == 1);
    SCRIPT(report, "start\n"
                   "'term':1,'leader':'B'    => role, follows B\n"
                   "'term':2                 => role\n"
                   "'term':3,'leader':'B'    => role, follows B\n"
                   "'role':'leader'          => role, leads\n"
                   "'term':4                 => role\n"
                   "'term':5,'role':'leader' => role, leads\n");
}

TEST(a_leader_renews_its_lease_only_by_naming_it) {
    SCRIPT(report, "start\n"
                   "'role':'follower','lease_ms':100 => nothing new\n"
                   "'role':'leader','lease_ms':100   => role, leads\n"
                   "'role':'leader'                  => nothing new\n"
                   "'lease_ms':100                   => same role, leads\n");
}
