/* Members are started anew from the program's file, so a variable tells them of the session. */
#include "systems/node/cpu_share.h"

#include <stdlib.h>
#include <unistd.h>

void cpu_share_begin(void) {
    if (setsid() >= 0)
        (void)setenv(CPU_SHARE_VARIABLE, "shared", 1);
}
