/* Assertions, which stay on in every build.
 *
 * REQUIRE: the caller broke a contract.  ENSURE: this function broke its own.  Both are for
 * programming errors only, never for input, system errors or violated properties.
 */
#pragma once

/* Called before the program aborts, to restore the terminal.  It must be async-signal-safe, and be
 * set before threads start. */
extern void (*require_on_failure)(const char *text);
/* Reports the assertion that has failed, and aborts.  Only the macros below call it. */
_Noreturn void require_failed(const char *kind, const char *expr, const char *file, int line);

#define REQUIRE_(kind, cond) ((cond) ? (void)0 : require_failed(kind, #cond, __FILE__, __LINE__))
#define REQUIRE(cond) REQUIRE_("require", cond)
#define ENSURE(cond) REQUIRE_("ensure", cond)
#define UNREACHABLE() require_failed("reach", "this line is unreachable", __FILE__, __LINE__)
