/* Looks up the built-in real systems and stores by name. */
#include "systems/adapters.h"

#include <string.h>

#include "runtime/io/builtin.h"

const struct builtin *system_find(const char *command) {
    return builtin_lookup(systems, command, strcspn(command, " "));
}

const struct builtin *store_find(const char *command) {
    return builtin_lookup(stores, command, strcspn(command, " "));
}
