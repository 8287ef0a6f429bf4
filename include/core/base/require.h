/* Assertions, enabled in every build.
 *
 * REQUIRE checks preconditions and ENSURE checks postconditions.  Both are for programming errors
 * only, never for bad input, system errors or violated properties.
 */
#pragma once

/* Hook called before aborting, to restore the terminal.  It must be async-signal-safe and be set
 * before any thread starts. */
extern void (*require_on_failure)(const char *text);
/* Reports a failed assertion and aborts.  Use the macros below instead. */
[[noreturn]] void require_failed(const char *kind, const char *expr, const char *file, int line);

#define REQUIRE_(kind, cond) ((cond) ? (void)0 : require_failed(kind, #cond, __FILE__, __LINE__))
#define REQUIRE(cond) REQUIRE_("require", cond)
#define ENSURE(cond) REQUIRE_("ensure", cond)
#define UNREACHABLE() require_failed("reach", "this line is unreachable", __FILE__, __LINE__)
