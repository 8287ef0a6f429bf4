/* The dashboard's options.  All pointers are borrowed, and NULL if the option was not given. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/scenario/setting.h"
#include "runtime/io/output.h"
#include "tui/themes.h"

/* The screen size without a terminal, and the maximum size. */
#define SCREEN_COLS 80
#define SCREEN_ROWS 24
#define SCREEN_COLS_MAX 320
#define SCREEN_ROWS_MAX 110

struct tui_options {
    /* Input. */
    char *const *sources; /* scenario name or file, or trace file */
    int source_count;
    bool is_replay;            /* sources[0] is a trace to replay */
    bool begins_course;        /* start at the first unfinished lesson */
    const char *scenario_text; /* an inline scenario */
    struct settings settings;  /* override the scenario's settings */
    const char *compare; /* the second cluster of --compare, in the syntax of comparison_parse() */

    /* Initial position. */
    bool has_at;
    int64_t at_us;

    /* Appearance. */
    int cols, rows; /* 0: the terminal's size */
    bool has_theme;
    enum theme theme;
    bool ascii;

    /* Behaviour. */
    bool has_speed;
    uint32_t speed_permille;  /* 0: automatic */
    size_t history_bytes_max; /* memory limit of the event history; 0 selects HISTORY_BYTES_MAX */
    bool readonly;            /* disable the keys that change the cluster */
    const char *key_script;   /* --keys: a file of scripted key presses */
    bool no_terminal;         /* run the key script without a terminal */

    /* Output. */
    const char *trace_path;
    const char *log_dir;       /* --keep: where the nodes' logs are saved */
    const char *record_path;   /* --record: an asciicast of the screen */
    const char *progress_path; /* overrides the default file of finished lessons */
    bool force;                /* --force: allow overwriting existing files of any type */
};

/* Returns the overwrite policy for the dashboard's outputs. */
static inline struct overwrite_policy tui_options_overwrite_policy(const struct tui_options *self) {
    return (struct overwrite_policy){
        .force = self->force,
        .inputs = self->sources,
        .input_count = self->source_count,
        .key_script = self->key_script,
        .trace_path = self->trace_path,
    };
}
