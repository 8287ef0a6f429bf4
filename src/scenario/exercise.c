#include "scenario.h"

static const char *const words[] = {
#define X(symbol, word, title) word,
    CRITERIA(X)
#undef X
};

static const char *const titles[] = {
#define X(symbol, word, title) title,
    CRITERIA(X)
#undef X
};

const char *criterion_word(enum criterion criterion) {
    return words[criterion];
}

const char *criterion_title(enum criterion criterion) {
    return titles[criterion];
}

static bool read_step(struct exercise *self, struct reader *in, int timed) {
    if (self->step_count == STEPS_MAX) return reader_fail_with(in, "at most 16 steps");
    if (self->step[0].points.line > 0)
        return reader_fail_with(in, "`points N` stands before the first step: it belongs behind");
    (void)reader_word(in, "step");
    struct exercise_step *step = &self->step[++self->step_count];
    step->first = timed;
    return reader_text(in, step->title, sizeof step->title) || reader_fail(in);
}

static bool read_points(struct exercise *self, struct reader *in, uint32_t line) {
    int64_t count;
    if (!reader_int(in, WANT_POINTS, 0, POINTS_MAX, &count)) return reader_fail(in);
    if (count == 0 &&
        (reader_is(in, words[CRITERION_SWEEP]) || reader_is(in, words[CRITERION_RECOVERY]))) {
        return reader_fail_with(in,
                                "a sweep and a check belong to every exercise: at least 1 point");
    }
    const int criterion = reader_choice(in, words, CRITERION_COUNT);
    struct points *points =
        criterion >= 0 ? &self->points[criterion] : &self->step[self->step_count].points;
    if (!reader_end(in)) return false;
    if (points->line > 0) return reader_fail_with(in, "these points are given twice");
    *points = (struct points){ .line = line, .count = (int)count, .step = self->step_count };
    return true;
}

bool exercise_read(struct exercise *self, struct reader *in, uint32_t line, int timed) {
    if (reader_is(in, "step")) return read_step(self, in, timed);
    return reader_is(in, "points") && reader_word(in, "points") && read_points(self, in, line);
}

bool exercise_plays(const struct exercise *self, int step, int index) {
    int of = self->step_count;
    while (of > 0 && index < self->step[of].first) of--;
    return of == 0 || of == step;
}
