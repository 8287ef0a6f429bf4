/* Real systems as nodes: a file of assets/systems or the user's, or any command with --state.
 * assets/manual/systems.md has the contract. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"
#include "base/text.h"
#include "scenario/setting.h"
#include "threads/cluster.h"
#include "trace/header.h"

bool systems_meant(const struct programs *programs);
/* Runs the system's file to fill in nodes, timers and version.  ERR_USAGE: it is not installed, or
 * does not suit the settings. */
enum err systems_complete(struct settings *settings, bool *has_clients, struct err_info *info);
enum err systems_open(const struct trace_header *header, struct cluster **out,
                      struct err_info *info);
/* Of a built-in system: the installed version or "not installed", and how to install it. */
void systems_describe(const char *name, struct text *version, struct text *install);

/* Starts a shell command in a member, without input.  NULL: *info says why not. */
struct exec_job *exec_job_open(uint8_t node, const char *command, struct err_info *info);
void exec_job_close(struct exec_job *self); /* ends it; NULL is allowed */
/* As a shell reports it; -1: still running. */
int exec_job_status(struct exec_job *self);
/* The file with its stdout and stderr. */
void exec_job_output(const struct exec_job *self, struct text *path);
