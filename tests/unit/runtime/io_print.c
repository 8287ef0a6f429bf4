/* Tests that print() escapes and never shortens. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "runtime/io/print.h"

#include "unit/test.h"

TEST(output_of_any_length_is_printed_whole) {
    enum { TABS = 100000 };
    static char tabs[TABS + 1];
    char *printed;
    size_t bytes;
    memset(tabs, '\t', TABS);

    FILE *out = open_memstream(&printed, &bytes);
    print(out, "%s and %d", tabs, 7);
    fclose(out);
    assert_int_equal(bytes, TABS * strlen("\\u0009") + strlen(" and 7"));
    assert_string_equal(printed + bytes - strlen("\\u0009 and 7"), "\\u0009 and 7");
    free(printed);
}
