/* Collects the values that core/base/redact.h hides wherever they appear.  The functions return
 * false if there are too many.  Only one thread may call them. */
#pragma once

enum { KNOWN_SECRETS_LIST_BYTES = 32768, KNOWN_SECRETS_POOL_BYTES = 256 << 10 };
#define KNOWN_SECRETS_EXCEEDED                                                                     \
    "too many passwords and keys to hide: at most 32 KiB in --config and the arguments, and 256 "  \
    "KiB or 4,096 lines with those of the environment"

/* Adds a value, such as a password from a configuration file. */
bool known_secrets_add(const char *value);
/* Adds the secrets on a command line, which ends with NULL. */
bool known_secrets_add_arguments(char *const *arguments);
/* Adds the values of the variables that have a secret's name, and the secrets within the others. */
bool known_secrets_add_environment(void);

/* Returns what has been added, one value per line, except for the environment.  A child process
 * passes that to known_secrets_add(), and reads the environment itself. */
const char *known_secrets_list(void);
