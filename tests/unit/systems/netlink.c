/* Tests that a netlink request cannot overflow. */
#include "systems/network/netlink.h"

#include "unit/test.h"

#ifdef __linux__
static jmp_buf refusal;

static void on_refusal(const char *text) {
    (void)text;
    longjmp(refusal, 1);
}

static bool fits(size_t bytes) {
    static const char value[2 * sizeof(struct netlink_request)];
    /* The second request takes any overflow. */
    static struct netlink_request requests[2];
    if (setjmp(refusal) != 0)
        return false;

    require_on_failure = on_refusal;
    netlink_begin(requests, RTM_NEWLINK, 0, value, 0);
    (void)netlink_add(requests, IFLA_IFNAME, value, bytes);
    return true;
}

TEST(an_attribute_that_does_not_fit_is_refused) {
    const size_t bytes_max = sizeof((struct netlink_request){}).body - RTA_LENGTH(0);
    assert_true(fits(bytes_max));
    assert_false(fits(bytes_max + 1));
}
#endif
