/* Any bytes as a log whose lines have to be restored.
 *
 * The rows come in the order of the text, and each names a line that the text has.
 */
#include <stdlib.h>

#include "core/base/require.h"
#include "logs/read/layout.h"
#include "logs/read/line.h"
#include "logs/read/slice.h"

#include "stress/fuzz/fuzz.h"

static void check_row(void *context, struct slice row, uint64_t line_no) {
    uint64_t *last = context;
    REQUIRE(line_no >= *last && row.length < LOG_LINE_BYTES + LOG_SLACK_BYTES);
    *last = line_no;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    held_text text = { 0 };
    uint64_t lines = 1, last = 1;
    for (size_t i = 0; i < size; i++)
        lines += data[i] == '\n';

    if (size > 0 && layout_hold(&text, (struct slice){ (const char *)data, size }))
        (void)layout_restore(&text, check_row, &last);

    REQUIRE(last <= lines);
    free(text.data);
    return 0;
}
