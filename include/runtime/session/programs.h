/* Programs as nodes.  One launcher starts the programs of all runs; main() closes it. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/io/builtin.h"
#include "runtime/program/launcher.h"

extern struct launcher programs_launcher;

/* Opens the launcher, unless it is open.  Errors as launcher_open().  Any thread may call it. */
enum err programs_open(struct err_info *info);
/* Closes the launcher, and warns on stderr if its cleanup times out. */
void programs_close(void);

/* Opens the launcher, and writes the shell command that starts a node into `command`, which holds
 * PROGRAM_COMMAND_BYTES.  Returns ERR_USAGE if the program cannot or may not be run, or an error of
 * programs_open() or programs_unpack().  A program of the gallery is unpacked first.  A command
 * from a trace is replaced by the user's. */
enum err programs_prepare(const struct trace_header *header, char *command, struct err_info *info);
/* Writes a built-in file into the launcher's folder, unless it is there already, and adds its path
 * to `path`.  The launcher must be open.  The file is called NAME + ending.  ERR_WRITE. */
enum err programs_unpack(const struct builtin *file, const char *suffix, struct text *path,
                         struct err_info *info);

/* Is there an executable of this name on PATH?  True also if PATH is not set. */
bool programs_on_path(const char *word);

/* Returns ERR_USAGE if the first word of this shell command names no program that can be run.
 * Shell syntax is accepted unchecked. */
enum err programs_find(const char *command, struct err_info *info);

/* Marks the command that a trace names as untrusted: it is never started.  Call it before
 * anything runs. */
void programs_set_untrusted(const char *command);

/* Sets the user's own command, which is started in place of an untrusted one. */
void programs_set_trusted(const char *command);

/* Returns ERR_USAGE if this is the untrusted command, and the user has not given the same. */
enum err programs_reject_untrusted(const char *command, struct err_info *info);

/* Does the run that starts now give each node a twin, to test whether the program is
 * deterministic?  Only the first run that asks does, or those of programs_set_determinism_seed().
 */
bool programs_claim_determinism_check(uint64_t seed);

/* Where many runs start at once, this chooses the seed whose runs have twins. */
void programs_set_determinism_seed(uint64_t seed);

/* Ends the twins, if this is the seed that has them. */
void programs_end_determinism_check(uint64_t seed);

/* Does the user vouch for the machine, so that its load is to excuse no failure? */
bool programs_assume_idle_machine(void);
