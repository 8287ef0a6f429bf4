/* What the dashboard is asked to show, and how.  All pointers are borrowed; NULL: not asked for. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/scenario/setting.h"
#include "runtime/io/output.h"
#include "tui/themes.h"

/* The size of a screen without a terminal, and the largest. */
#define SCREEN_COLS 80
#define SCREEN_ROWS 24
#define SCREEN_COLS_MAX 320
#define SCREEN_ROWS_MAX 110

struct tui_options {
    /* What is shown. */
    char *const *sources; /* the scenario's name or file, or the recording's */
    int source_count;
    bool is_replay;            /* sources[0] is a trace, and there is no new run */
    bool begins_course;        /* at the first lesson that is not done */
    const char *scenario_text; /* the lines of a scenario that has no file */
    struct settings settings;  /* they override the scenario's */
    const char *compare;       /* a second world, as comparison_parse() reads it */

    /* Where it begins. */
    bool has_at;
    int64_t at_us;
    const char *view; /* the name of the page that is open */

    /* How it looks. */
    int cols, rows; /* 0: those of the terminal */
    bool has_theme;
    enum theme theme;
    bool no_color, ascii;

    /* How it behaves. */
    bool has_speed;
    uint32_t speed_permille; /* 0: the dashboard chooses, moment by moment */
    size_t history_bytes;    /* memory for the past; 0: HISTORY_BYTES_MAX */
    bool readonly;           /* keys that act on the cluster do nothing */
    const char *keys;        /* a file of keys to play */
    bool no_terminal;        /* they are played without a terminal */

    /* What it writes. */
    const char *trace;
    const char *keep;     /* a folder for the nodes' logs */
    const char *record;   /* an asciicast of the screen */
    const char *progress; /* which lessons are done, in place of the usual file */
    bool force;           /* files of another kind may be replaced */
};

/* Which files the dashboard's outputs may replace. */
static inline struct overwrite_policy tui_options_overwrite_policy(const struct tui_options *self) {
    return (struct overwrite_policy){
        .force = self->force,
        .inputs = self->sources,
        .input_count = self->source_count,
        .key_script = self->keys,
        .trace = self->trace,
    };
}
