/* The points of a grading, as text and as JSON. */
#include <string.h>

#include "commands/grade.h"

enum { COLUMNS = 80, INDENT = 9 };

static const char *const result_words[] = {
#define X(symbol, word) word,
    MARK_RESULTS(X)
#undef X
};

/* The marks in the order in which they are printed: by step, each step's scenario first; those of
 * no step last. */
struct sheet {
    const struct mark *mark[MARK_COUNT];
    int count, points, most;
};

static int earned(const struct mark *mark) {
    return mark->result == MARK_HOLDS ? mark->points : 0;
}

/* What others are blocked by is told, even if it is worth nothing. */
static bool is_told(const struct grading *self, const struct mark *mark) {
    bool told = mark->points > 0;
    for (int i = 0; i < MARK_COUNT; i++)
        told |= self->mark[i].points > 0 && self->mark[i].cause == mark;
    return told;
}

static struct sheet sheet_of(const struct grading *self) {
    const int steps = self->scenario->exercise.step_count + 1;
    struct sheet sheet = { .count = 0 };
    for (int step = 1; step <= steps; step++) {
        for (int i = 0; i < MARK_COUNT; i++) {
            const struct mark *mark = &self->mark[(MARK_OF_STEP + i) % MARK_COUNT];
            if (mark->step != step % steps || !is_told(self, mark)) continue;
            sheet.mark[sheet.count++] = mark;
            sheet.points += earned(mark);
            sheet.most += mark->points;
        }
    }
    return sheet;
}

static void say_missing(const struct mark *mark, struct text *out) {
    if (mark->result != MARK_BLOCKED) {
        text_addf(out, "%s%s", mark->result == MARK_UNJUDGED ? "Not judged. " : "", mark->missing);
        return;
    }
    text_addf(out, "No points without `%s`", mark->cause->name);
    if (mark->cause->step > 0) text_addf(out, " of step %d", mark->cause->step);
    text_add(out, ".");
}

static const char *why_no_points(const struct grading *self) {
    if (self->too_slow)
        return "The program is too slow to be graded in time, or this machine is too busy "
               "(--timeout allows more).";
    return "A node did not answer in time. Only a clock says so, and a clock takes no points: "
           "mend a program that hangs, and grade a slow one on a faster machine.";
}

/* ---- text ------------------------------------------------------------------------------- */

static void print_wrapped(const char *words) {
    while (*words != '\0') {
        size_t length = strlen(words);
        if (length > COLUMNS - INDENT) {
            length = COLUMNS - INDENT;
            while (length > 0 && words[length] != ' ') length--;
            if (length == 0) length = strcspn(words, " ");
        }
        struct text line = text_local(GRADE_SEEN_BYTES + 8);
        text_add_n(&line, words, length);
        print(stdout, "%*s%s\n", INDENT, "", line.at);
        words += length + strspn(words + length, " ");
    }
}

/* A command stays on one line, to be pasted. */
static void print_finding(const struct finding *finding) {
    struct text seen = text_local(GRADE_SEEN_BYTES + 8);
    if (finding->seen[0] != '\0') text_addf(&seen, "seen: %s", finding->seen);
    print_wrapped(seen.at);
    if (finding->command[0] != '\0') print(stdout, "%*slook: %s\n", INDENT, "", finding->command);
}

/* A finding that several share is told once. */
static bool repeats(const struct sheet *sheet, int nth) {
    for (int i = 0; i < nth; i++) {
        if (sheet->mark[i]->result == MARK_UNJUDGED && sheet->mark[nth]->result == MARK_UNJUDGED &&
            text_equal(sheet->mark[i]->finding.seen, sheet->mark[nth]->finding.seen))
            return true;
    }
    return false;
}

static void print_text(const struct grading *self, const struct sheet *sheet) {
    const struct exercise *exercise = &self->scenario->exercise;
    for (int i = 0; i < sheet->count; i++) {
        const struct mark *mark = sheet->mark[i];
        const bool first = i == 0 || sheet->mark[i - 1]->step != mark->step;
        struct text missing = text_local(300);
        if (first && mark->step > 0)
            print(stdout, "Step %d: %s\n", mark->step, exercise->step[mark->step].title);
        else if (first && i > 0) print(stdout, "Beside the steps\n");
        print(stdout, "%3d/%-4d %-12s %s\n", earned(mark), mark->points, mark->name, mark->title);
        if (mark->result == MARK_HOLDS) continue;
        say_missing(mark, &missing);
        print_wrapped(missing.at);
        if (mark->result != MARK_BLOCKED && !repeats(sheet, i)) print_finding(&mark->finding);
    }
    print(stdout, "%s  %s: %d of %d points\n", sheet->points == sheet->most ? "PASS" : "FAIL",
          self->scenario->header.name, sheet->points, sheet->most);
}

/* ---- JSON ------------------------------------------------------------------------------- */

static void put_finding(struct writer *out, const char *missing, const struct finding *finding) {
    writer_put(out, "missing", missing);
    if (finding->seen[0] != '\0') writer_put(out, "seen", (const char *)finding->seen);
    if (finding->command[0] != '\0') writer_put(out, "command", (const char *)finding->command);
}

static void put_mark(struct writer *out, const struct mark *mark) {
    struct text missing = text_local(300);
    writer_begin(out, NULL, '{');
    writer_put(out, "name", mark->name);
    writer_put(out, "title", mark->title);
    writer_put(out, "step", mark->step);
    writer_put(out, "result", result_words[mark->result]);
    writer_put(out, "points", earned(mark));
    writer_put(out, "max_points", mark->points);
    if (mark->result != MARK_HOLDS) {
        say_missing(mark, &missing);
        put_finding(out, missing.at, &(mark->result == MARK_BLOCKED ? mark->cause : mark)->finding);
    }
    writer_end(out);
}

static void put_points(struct writer *out, const struct exercise *exercise,
                       const struct sheet *sheet) {
    writer_put(out, "points", sheet->points);
    writer_put(out, "max_points", sheet->most);
    writer_begin(out, "steps", '[');
    for (int i = 1; i <= exercise->step_count; i++)
        writer_string(out, NULL, exercise->step[i].title, NULL);
    writer_end(out);
    writer_begin(out, "properties", '[');
    for (int i = 0; i < sheet->count; i++) put_mark(out, sheet->mark[i]);
    writer_end(out);
}

static void print_json(const struct grading *self, const struct sheet *sheet, int code) {
    struct writer json = { .out = stdout, .json = true }, *out = &json;
    writer_begin(out, NULL, '{');
    writer_string(out, "exercise", self->scenario->header.name, NULL);
    writer_string(out, "program", self->line->settings.programs.command, NULL);
    writer_put(out, "exit", code);
    if (code != EXIT_INCONCLUSIVE) {
        put_points(out, &self->scenario->exercise, sheet);
    } else {
        writer_string(out, "points", NULL, NULL);
        put_finding(out, why_no_points(self), &self->silent);
    }
    writer_put(out, "version", program_version);
    writer_end(out);
}

int grade_report(const struct grading *self) {
    if (self->exit != EXIT_HOLDS && self->exit != EXIT_INCONCLUSIVE) return self->exit;
    const struct sheet sheet = sheet_of(self);
    const int code = self->exit != EXIT_HOLDS     ? self->exit
                     : sheet.points == sheet.most ? EXIT_HOLDS
                                                  : EXIT_VIOLATED;
    if (options_json(self->line)) {
        print_json(self, &sheet, code);
    } else if (code == EXIT_INCONCLUSIVE) {
        print(stdout, "OPEN  %s: not graded, no points\n", self->scenario->header.name);
        print_wrapped(why_no_points(self));
        print_finding(&self->silent);
    } else {
        print_text(self, &sheet);
    }
    return code;
}
