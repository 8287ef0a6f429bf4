/* Makes the pty harness of the tty tests available to the benchmarks. */
#include "tty/lib_pty.c"
