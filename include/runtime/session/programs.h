/* Locates the user's node programs and prepares the commands that start them.  One launcher starts
 * the programs of all runs, and main() closes it. */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/io/builtin.h"
#include "runtime/program/launcher.h"

extern struct launcher programs_launcher;

/* Opens the launcher if it is not open.  Thread-safe.  Errors: as launcher_open(). */
enum err programs_open(struct err_info *info);
/* Closes the launcher, and warns on stderr if its cleanup times out. */
void programs_close(void);

/* Opens the launcher, and writes the shell command that starts a node to `command`, of size
 * PROGRAM_COMMAND_BYTES.  An embedded example program is extracted first.  A command read from a
 * trace is untrusted, so the command from programs_set_trusted() is used instead.  Errors:
 * ERR_USAGE if the program cannot or may not be run, and those of programs_open() and
 * programs_extract_file(). */
enum err programs_prepare(const struct trace_header *header, char *command, struct err_info *info);
/* Extracts `file` to the launcher's directory as file->name + `suffix`, unless a file of that name
 * exists.  Appends the resulting path to `path`.  The launcher must be open.  Error: ERR_WRITE. */
enum err programs_extract_file(const struct builtin *file, const char *suffix, struct text *path,
                               struct err_info *info);

/* Returns true if `word` is an executable on PATH.  Also returns true if PATH is unset. */
bool programs_is_on_path(const char *word);

/* Returns ERR_USAGE unless the first word of the shell command names a program that can be run.
 * The word is not checked if it is a shell builtin or contains quotes, operators or expansions. */
enum err programs_check_command(const char *command, struct err_info *info);

/* Marks a command from a trace as untrusted, so that it is never started.  Call before any run
 * starts. */
void programs_set_untrusted(const char *command);

/* Sets the user's own command, which is started in place of an untrusted one. */
void programs_set_trusted(const char *command);

/* Returns ERR_USAGE if `command` is the untrusted command and differs from the user's. */
enum err programs_reject_untrusted(const char *command, struct err_info *info);

/* Returns true if the run that is starting should check its programs for determinism.  If
 * programs_set_determinism_seed() selected a seed, this is true for runs with that seed.  Otherwise
 * it is true for the first caller only. */
bool programs_claim_determinism_check(uint64_t seed);

/* Selects the seed whose runs check determinism, for when many runs start concurrently. */
void programs_set_determinism_seed(uint64_t seed);

/* Stops the determinism checks if `seed` is the selected seed. */
void programs_end_determinism_check(uint64_t seed);

/* Returns true if RINGLEADER_ASSUME_QUIET is set, so that no failure is attributed to machine
 * load. */
bool programs_assume_quiet_machine(void);
