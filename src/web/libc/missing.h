/* Before every file of the page: what WASI's C library does not declare.  See web_system.c. */
#define F_DUPFD_CLOEXEC 1030 /* fcntl() refuses it: a page has no stdin */
char *realpath(const char *path, char *out);
int tcgetpgrp(int fd);
