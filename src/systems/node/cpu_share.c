/* Members are started anew from the program's file, so a variable tells them of the session. */
#include "systems/node/cpu_share.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "runtime/threads/sys.h"

#define LOW_NICE "10" /* a tenth of a usual share */

/* Without root, a machine allows one change in a tenth of a second. */
#define RETRY_NS (20 * NS_PER_MS)
enum { TRIES_MAX = 250 };

static bool has_session; /* otherwise the session is the user's, and must stay as it is */
static bool is_low;

void cpu_share_begin(void) {
    has_session = setsid() >= 0 && setenv(CPU_SHARE_VARIABLE, "shared", 1) == 0;
}

void cpu_share_give_way(bool gives_way) {
    if (!has_session || gives_way == is_low)
        return;

    const char *nice = gives_way ? LOW_NICE : "0";
    int fd = open("/proc/self/autogroup", O_WRONLY | O_CLOEXEC);
    for (int i = 0; i < TRIES_MAX && write(fd, nice, strlen(nice)) < 0 && errno == EAGAIN; i++)
        (void)sys_poll(NULL, 0, RETRY_NS);

    sys_close(&fd);
    is_low = gives_way;
}
