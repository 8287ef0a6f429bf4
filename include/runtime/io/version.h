/* The version.  A seed identifies a run only together with it. */
#pragma once

/* "ringleader 0.1.0+51d0082", and ".dirty" after it with uncommitted changes.  main() sets it, so
 * that a commit recompiles only main.c; before that, and in unit tests, it is "ringleader". */
extern const char *program_version;
