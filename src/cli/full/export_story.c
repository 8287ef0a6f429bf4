/* Prints the story of a whole run, as a report has it. */
#include "cli/full/export_story.h"

#include <inttypes.h>
#include <stdio.h>

#include "cli/trace_input.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/tell/story.h"
#include "core/tell/story_words.h"
#include "report/run_record.h"
#include "report/told_story.h"
#include "runtime/io/print.h"
#include "runtime/io/writer.h"

static void print_text(const struct run_record *record, int64_t from_us, int64_t to_us) {
    int count;
    const struct story_step *steps = run_record_steps(record, &count);

    for (int i = 0; i < count; i++) {
        const struct story_step *step = &steps[i];
        struct text words = text_local(STORY_SENTENCE_BYTES);
        if (i == RECORD_LIST_MAX / 2 && record->steps.left_out > 0)
            print(stdout, "%12s(%" PRIu64 " steps are left out)\n", "", record->steps.left_out);
        if (step->t_us < from_us || step->t_us > to_us)
            continue;

        told_step_line(step, &words);
        print(stdout, "%s\n", words.data);
    }
}

static void print_json(const struct run_record *record, int64_t from_us, int64_t to_us) {
    struct writer out = { .out = stdout, .json = true };
    int count;
    const struct story_step *steps = run_record_steps(record, &count);
    writer_begin(&out, NULL, '{');
    writer_begin(&out, "story", '[');

    for (int i = 0; i < count; i++) {
        if (steps[i].t_us < from_us || steps[i].t_us > to_us)
            continue;
        writer_new_line(&out);
        told_step_write(&steps[i], &out);
    }

    writer_end(&out);
    writer_put(&out, "story_left_out", record->steps.left_out);
    writer_end(&out);
}

void export_story(struct trace_input *input, int64_t from_us, int64_t to_us, bool as_json) {
    struct run_record *record = run_record_new(&input->source.header);
    while (record != NULL && trace_input_next(input))
        run_record_event(record, &input->event);
    run_record_end(record, 0);

    if (record == NULL || record->timeline.lacks_memory)
        input->err = err_describe(&input->info, ERR_NO_MEMORY, "out of memory");
    else if (as_json)
        print_json(record, from_us, to_us);
    else
        print_text(record, from_us, to_us);

    run_record_free(record);
}
