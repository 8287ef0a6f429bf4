/* Programs as nodes.  One launcher starts the programs of all runs; main() closes it. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"
#include "base/text.h"
#include "io/builtin.h"
#include "program/launcher.h"
#include "trace/header.h"

extern struct launcher programs_launcher;
/* Opens it, unless it is open.  Errors as launcher_open(). */
enum err programs_open(struct err_info *info);
/* Opens it, and writes the shell command (PROGRAM_COMMAND_BYTES) that starts a node.  ERR_USAGE. */
enum err programs_prepare(const struct trace_header *header, char *command, struct err_info *info);
/* Writes a built-in file into the open launcher's folder, once, as NAME + ending.  ERR_WRITE. */
enum err programs_unpack(const struct builtin *file, const char *ending, struct text *path,
                         struct err_info *info);
bool programs_on_path(const char *word);
/* Does the first word of this shell command name a program?  ERR_USAGE. */
enum err programs_find(const char *command, struct err_info *info);
/* ERR_USAGE: a real system cannot run in virtual time. */
enum err programs_refuse_system(struct err_info *info);

/* A command that a trace names is untrusted and never started.  The user's own command is started
 * instead; without one that is ERR_USAGE. */
void programs_from_trace(const char *command);
void programs_instead(const char *command);
enum err programs_refuse_untrusted(const char *command, struct err_info *info);

/* In the first run each node has a twin, to test whether the program is deterministic.  Where many
 * run at once, those of the first seed have twins, until that is ended. */
bool programs_have_twins(uint64_t seed);
void programs_first_seed(uint64_t seed);
void programs_end_twins(uint64_t seed);
