/* Fuzzes the reader of saved results.  The results are printed in each format and as a report,
 * or compared if they are two surveys.  This must not crash or emit raw control characters, and the
 * JSON output must be valid. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "unit/all_subjects.h"
#include "harness/survey/survey_comparison.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "cli/full/explain_input.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/require.h"
#include "report/document.h"
#include "report/report_files.h"
#include "runtime/io/file_type.h"

#include "stress/fuzz/fuzz.h"

static void write_report(struct results *results, FILE *out) {
    struct document report = {};
    results_conclude(results, 0);
    results->kind->describe(results, FOR_REPORT, &report);
    document_write(&report, DOCUMENT_MARKDOWN, out);
    document_free(&report);
}

static void print_in_format(struct explain_input *input, enum results_format format) {
    char *output;
    size_t bytes, error;
    FILE *out = open_memstream(&output, &bytes);
    ENSURE(out != NULL);

    if (format == RESULTS_TEXT && !input->has_surveys)
        write_report(&input->results, out);
    const struct reporter_request request = { out, format, .audience = FOR_VERBOSE };
    ENSURE((input->has_surveys
                ? survey_comparison_print(input->surveys, &request)
                : reporter_print_loaded(&input->results, &request)) <= EXIT_ENVIRONMENT);
    ENSURE(fclose(out) == 0);

    for (size_t i = 0; i < bytes; i++)
        ENSURE((unsigned char)output[i] >= ' ' || output[i] == '\n');
    ENSURE(format != RESULTS_JSON || json_validate(output, bytes, &error));
    free(output);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    FILE *file = tmpfile();
    ENSURE(file != NULL && fwrite(data, 1, size, file) == size && fflush(file) == 0);

    char path[40];
    snprintf(path, sizeof path, "/dev/fd/%d", fileno(file));
    const struct explain_request request = { .paths = (char *[]){ path }, .path_count = 1 };

    bool is_read = file_type_detect(path) == FILE_TYPE_RESULTS;
    for (enum results_format format = 0; is_read && format <= RESULTS_TAP; format++) {
        struct explain_input input;
        is_read = explain_input_open(&input, &request, &(struct err_info){}) == ERR_NONE;
        if (is_read && (!input.has_surveys || format <= RESULTS_JSON))
            print_in_format(&input, format);
        explain_input_close(&input);
    }

    fclose(file);
    return 0;
}
