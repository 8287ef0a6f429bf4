/* Setup: from a scenario and settings to the header of a run. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "scenario/scenario.h"
#include "scenario/setting.h"
#include "trace/header.h"

/* Settings that only programs have. */
#define SETTINGS_OF_PROGRAMS (1u << SETTING_NAMES | 1u << SETTING_LEADER_SENDS)
#define WRITTEN_SOURCE "--scenario"

/* Errors and warnings.  The functions below start by clearing them. */
struct diagnostics {
    const char *source;    /* the scenario's file; borrowed */
    int exit;              /* of the first error; EXIT_HOLDS: only warnings */
    struct err_info first; /* that error */
    char lines[16384];     /* all, as diagnostics_print() prints them */
};

/* Each returns a scenario from malloc, or NULL.  A file (`-` is stdin) goes before a built-in
 * scenario of that name. */
struct scenario *setup_load(const char *path, struct diagnostics *wrong);
struct scenario *setup_load_builtin(const char *name, struct diagnostics *wrong);  /* must exist */
struct scenario *setup_load_written(const char *lines, struct diagnostics *wrong); /* --scenario */
bool setup_is_file(const char *path);
/* Reads at most `bytes` of a file or of stdin (-).  Returns an exit code, and sets errno. */
int setup_read(const char *path, char *out, size_t bytes, size_t *length);
/* Lays `over` over the header of the scenario (NULL: the defaults), derives timers and checks all.
 */
bool setup_header(const struct settings *over, const struct scenario *scenario, const char *source,
                  struct trace_header *out, struct diagnostics *wrong);
/* Adds an error, or with EXIT_HOLDS a warning.  Line 0 is the command line. */
void diagnostics_add(struct diagnostics *self, int exit, uint32_t line, uint32_t column,
                     const char *message);

/* Each prints on stderr and returns the exit code; that of setup_refuse() is EXIT_USAGE. */
int diagnostics_print(const struct diagnostics *self);
int setup_fail(enum err err, const struct err_info *info); /* silent for ERR_NONE */
int setup_refuse(const char *format, ...) __attribute__((format(printf, 1, 2)));
