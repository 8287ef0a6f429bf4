/* Before every file of the page: what WASI's C library does not declare. */
#define F_DUPFD_CLOEXEC 1030 /* fcntl() refuses it: a page has no stdin */

char *realpath(const char *restrict path, char *restrict out);
int fchown(int fd, unsigned owner, unsigned group);
int fchmod(int fd, unsigned mode);
