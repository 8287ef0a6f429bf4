/* Tests that secrets in a log are hidden before any other processing. */
#include "core/base/error.h"
#include "core/base/text.h"
#include "logs/read/fact.h"
#include "logs/read/input.h"

#include "unit/logs_fixture.h"

TEST(a_quotation_that_begins_within_a_password_does_not_show_it) {
    const struct facts *facts = read_log(
        text_temp("2024-03-05 07:00:00 password='%050d%050d SECRET' begins %060d\n", 0, 0, 0));
    EXPECT_TEXT(facts->logs->facts->line.text, "2024-03-05 07:00:00 …[...]");
    assert_null(strstr(facts->logs->facts->line.text, "SECRET"));
}

TEST(a_field_captures_no_password) {
    const struct facts *facts = read_log("2024-03-05 07:00:00 owner x://u:SECRET@h; I am a\n");
    assert_string_equal(facts->logs->facts->names.who, "x://u:******@h");
}

TEST(a_password_is_hidden_in_flattened_and_in_wrapped_records) {
    assert_int_equal(load_rules(FEW_RULES), ERR_NONE);
    FOR_EACH (line, "{\"msg\":\"m\",\"passwd\":\"a b\"}",
              "{\"MESSAGE\":[109,32,112,97,115,115,119,100,61,97,98,99]}",
              "{\"log\":\"m passwd\\u001b[0m=abc\"}") {
        struct parsed_line_info found;
        log_input_explain(reader, line, &found);
        assert_string_equal(found.text, "m passwd=***");
    }
}
