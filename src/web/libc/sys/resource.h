/* A page cannot ask for its limits. */
#ifndef WEB_SYS_RESOURCE_H
#define WEB_SYS_RESOURCE_H

typedef unsigned long long rlim_t;
struct rlimit {
    rlim_t rlim_cur;
};
enum { RLIMIT_NOFILE };

static inline int getrlimit(int resource, struct rlimit *out) {
    (void)resource, (void)out;
    return -1;
}

#endif
