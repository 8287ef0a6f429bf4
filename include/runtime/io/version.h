/* The program's version.  A seed reproduces a run only with the same version. */
#pragma once

/* For example "ringleader 0.1.0+51d0082", plus ".dirty" with uncommitted changes.  Set in
 * cli/start.c, so that a commit recompiles only that file.  Until then, and in unit tests, it is
 * "ringleader". */
extern const char *program_version;
