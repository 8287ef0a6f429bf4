/* Exercises: the names of the criteria of `grade`, and which lines belong to which step. */
#include "scenario/exercise.h"

const char *const criterion_words[] = {
#define X(symbol, word, title) word,
    CRITERIA(X)
#undef X
};
const char *const criterion_titles[] = {
#define X(symbol, word, title) title,
    CRITERIA(X)
#undef X
};

/* Tells whether the timed line `index` is played in this step.  A line belongs to the last step
 * whose `first` line is at or before it.  Steps count from 1 to step_count; step 0 holds the
 * lines that all steps share. */
bool exercise_plays(const struct exercise *self, int step, int index) {
    int owner = self->step_count;
    while (owner > 0 && index < self->step[owner].first)
        owner--;
    return owner == 0 || owner == step;
}
