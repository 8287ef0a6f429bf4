/* Fuzzes the parser of key scripts.  It must not crash, and error positions must lie within the
 * text. */
#include <string.h>

#include "unit/all_subjects.h"
#include "core/base/reader.h"
#include "tui/script.h"

#include "stress/fuzz/fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct statement_error error;
    if (script_parse((const char *)data, size, true, &error) == 0)
        return 0;
    must(error.column >= 1 && error.column <= size + 2, "the column is outside the text");
    must(error.message[0] != '\0', "an error without a message");
    return 0;
}
