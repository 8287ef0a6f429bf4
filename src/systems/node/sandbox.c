/* Creates the namespaces and the network of a sandbox.  Its interface eth0 is one end of a veth
 * pair.  The other end has a packet socket, through which ringleader forwards all Ethernet frames.
 *
 * Unless they say otherwise, functions that return bool return false on failure, with errno set.
 */
#include "systems/node/sandbox.h"

#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/node_names.h"
#include "runtime/threads/sys.h"
#include "systems/network/netlink.h"

#ifdef __linux__
#include <arpa/inet.h>
#include <errno.h>
#include <limits.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <net/route.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <linux/capability.h>
#include <linux/ethtool.h>
#include <linux/fib_rules.h>
#include <linux/if_packet.h>
#include <linux/rtnetlink.h>
#include <linux/sockios.h>
#include <linux/veth.h>

static const char interface[] = "eth0", veth_peer[] = "cable";

static bool write_file(const char *path, const char *text) {
    const int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | O_APPEND, 0644);
    const bool written = fd >= 0 && write(fd, text, strlen(text)) > 0;
    if (fd >= 0)
        close(fd);
    return written;
}

/* ---- namespaces ------------------------------------------------------------------------- */

static bool is_set_to(const char *path, char digit) {
    char value[2];
    return sys_read_file(path, value, sizeof value) && value[0] == digit;
}

const char *sandbox_permission_advice(void) {
    if (is_set_to("/proc/sys/user/max_user_namespaces", '0'))
        return "allow it with `sudo sysctl user.max_user_namespaces=10000`";
    if (is_set_to("/proc/sys/kernel/unprivileged_userns_clone", '0'))
        return "allow it with `sudo sysctl kernel.unprivileged_userns_clone=1`";

    /* Docker and Podman leave these files.  A container cannot change the machine's setting. */
    const bool is_in_container =
        access("/.dockerenv", F_OK) == 0 || access("/run/.containerenv", F_OK) == 0;
    if (!is_in_container &&
        is_set_to("/proc/sys/kernel/apparmor_restrict_unprivileged_userns", '1'))
        return "allow it with `sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0`";

    return "start a container with `--privileged` (Kubernetes: `privileged: true`); elsewhere "
           "run ringleader with sudo";
}

struct capabilities {
    struct __user_cap_header_struct header;
    struct __user_cap_data_struct data[2];
};

static struct capabilities capabilities(void) {
    struct capabilities caps = { .header.version = _LINUX_CAPABILITY_VERSION_3 };
    (void)syscall(SYS_capget, &caps.header, caps.data);
    return caps;
}

/* Lets the programs that we start inherit our capabilities in the sandbox.  keepalived, for
 * example, needs them to add an address. */
static void pass_on_capabilities(void) {
    struct capabilities caps = capabilities();
    /* The 64 bits of each set are in two words.  Only an inheritable capability can be made
     * "ambient", which keeps it across exec. */
    for (int i = 0; i < 2; i++)
        caps.data[i].inheritable = caps.data[i].permitted;
    (void)syscall(SYS_capset, &caps.header, caps.data);
    for (int i = 0; i <= CAP_LAST_CAP; i++)
        (void)prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, i, 0, 0);
}

/* Denies programs started by root access to the machine's clock, modules and hardware, which no
 * namespace isolates. */
static void withhold_machine_capabilities(void) {
    static const int withheld[] = { CAP_SYS_TIME, CAP_SYS_MODULE, CAP_SYS_RAWIO, CAP_MKNOD };
    struct capabilities caps = capabilities();
    for (size_t i = 0; i < COUNT_OF(withheld); i++) {
        (void)prctl(PR_CAPBSET_DROP, withheld[i], 0, 0, 0);
        caps.data[0].inheritable &= ~(1u << withheld[i]);
    }

    (void)syscall(SYS_capset, &caps.header, caps.data);
}

/* Returns true if this process can create and configure namespaces without a user namespace. */
static bool is_privileged(void) {
    const unsigned needed = 1u << CAP_SYS_ADMIN | 1u << CAP_NET_ADMIN | 1u << CAP_NET_RAW;
    return (capabilities().data[0].effective & needed) == needed;
}

/* Moves this process into new `namespaces`, inside a new user namespace.  It keeps its own ids
 * there, or with `as_root` has 0 for them. */
static bool unshare_as_user(int namespaces, bool as_root) {
    char user[32], group[32];
    /* Each map is "id inside, id outside, number of ids". */
    ENSURE(text_format_exact(user, sizeof user, "%u %u 1", as_root ? 0 : geteuid(), geteuid()));
    ENSURE(text_format_exact(group, sizeof group, "%u %u 1", as_root ? 0 : getegid(), getegid()));

    /* The kernel lets an ordinary user map a group only after setgroups() has been denied. */
    return unshare(CLONE_NEWUSER | namespaces) == 0 && write_file("/proc/self/setgroups", "deny") &&
           write_file("/proc/self/uid_map", user) && write_file("/proc/self/gid_map", group);
}

/* Moves this process into new namespaces.  An ordinary user needs a user namespace for that.  Root
 * needs none, and would lose access to other users' files in one. */
static bool make_namespaces(bool as_root) {
    const int namespaces = CLONE_NEWNET | CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWUTS | CLONE_NEWIPC;
    if (is_privileged() && (!as_root || geteuid() == 0))
        return unshare(namespaces) == 0;
    if (!unshare_as_user(namespaces, as_root))
        return false;

    pass_on_capabilities();
    return true;
}

/* Joins the namespace of process `pid` that has this name in /proc. */
static bool join_namespace(pid_t pid, const char *name) {
    char path[64];
    ENSURE(text_format_exact(path, sizeof path, "/proc/%ld/ns/%s", (long)pid, name));
    int fd = open(path, O_RDONLY | O_CLOEXEC);

    /* A sandbox of root has no user namespace, and joining the one we are in gives EINVAL. */
    const bool is_joined =
        fd >= 0 && (setns(fd, 0) == 0 || (text_equal(name, "user") && errno == EINVAL));
    sys_close(&fd);
    return is_joined;
}

bool sandbox_enter(pid_t opener) {
    static const char *const namespaces[] = {
        "user", "net", "uts", "ipc", "pid_for_children", "mnt"
    };
    char dir[PATH_MAX];
    const bool has_dir = getcwd(dir, sizeof dir) != NULL;

    for (size_t i = 0; i < COUNT_OF(namespaces); i++) {
        if (!join_namespace(opener, namespaces[i]))
            return false;
    }

    pass_on_capabilities();
    withhold_machine_capabilities();
    return (has_dir && chdir(dir) == 0) || chdir("/") == 0;
}

/* ---- namespaces for the user's own commands ---- */

/* The privileges that this process had before a user namespace gave it all capabilities. */
static struct {
    bool is_saved;
    struct capabilities capabilities;
    bool is_in_bounding_set[64];
} original;

static void save_privileges(void) {
    original.is_saved = true;
    original.capabilities = capabilities();
    for (int i = 0; i < (int)COUNT_OF(original.is_in_bounding_set); i++)
        original.is_in_bounding_set[i] = prctl(PR_CAPBSET_READ, i, 0, 0, 0) == 1;
}

bool sandbox_restore_privileges(void) {
    struct capabilities caps = original.capabilities;
    if (!original.is_saved)
        return true;

    /* A program that user 0 starts gets the whole bounding set. */
    for (int i = 0; i < (int)COUNT_OF(original.is_in_bounding_set); i++) {
        const bool was_permitted = (caps.data[i / 32].permitted >> i % 32 & 1) != 0;
        if (!original.is_in_bounding_set[i] || (geteuid() == 0 && !was_permitted))
            (void)prctl(PR_CAPBSET_DROP, i, 0, 0, 0);
    }

    caps.data[0].inheritable = caps.data[1].inheritable = 0;
    return syscall(SYS_capset, &caps.header, caps.data) == 0;
}

bool sandbox_contain_children(struct err_info *info) {
    const char *advice = sandbox_permission_advice();
    if (!is_privileged())
        save_privileges();
    if (is_privileged() ? unshare(CLONE_NEWPID) == 0 : unshare_as_user(CLONE_NEWPID, false))
        return true;

    return err_describe(info, false, "cannot create a namespace for the cluster (%s): %s",
                        errno == ENOSPC ? "namespace limit reached" : strerror(errno), advice);
}

/* Gives this process its own copy of the mounts, which still follows the machine's. */
static bool unshare_mounts(void) {
    return unshare(CLONE_NEWNS) == 0 && mount("none", "/", NULL, MS_REC | MS_SLAVE, NULL) == 0;
}

bool sandbox_mount_own_proc(void) {
    return unshare_mounts() &&
           mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL) == 0;
}

bool sandbox_enter_network(pid_t opener) {
    /* A process that is privileged already stays outside, from where it can enter the nodes. */
    if (!is_privileged()) {
        save_privileges();
        if (!join_namespace(opener, "user"))
            return false;
    }

    return join_namespace(opener, "net") && join_namespace(opener, "uts") && unshare_mounts();
}

/* ---- the network ------------------------------------------------------------------------ */

/* Returns a node's Ethernet address: 02:00:00:00:00:01 for the first. */
static struct sockaddr hardware_address(uint8_t node) {
    return (struct sockaddr){ ARPHRD_ETHER, { 2, 0, 0, 0, 0, (char)(node + 1) } };
}

static struct sockaddr address(const char *numbers) {
    const struct sockaddr_in in = { .sin_family = AF_INET, .sin_addr = { inet_addr(numbers) } };
    struct sockaddr out;
    memcpy(&out, &in, sizeof out);
    return out;
}

static bool make_interfaces(uint8_t node) {
    const struct ifinfomsg link = {};
    const uint32_t mtu = SANDBOX_MTU_BYTES;
    const struct sockaddr hardware = hardware_address(node);
    struct netlink_request request;
    struct rtattr *nested[3];

    /* The nesting is LINKINFO { KIND, DATA { PEER { its name, its MTU } } }. */
    netlink_begin(&request, RTM_NEWLINK, NLM_F_CREATE, &link, sizeof link);
    netlink_add(&request, IFLA_IFNAME, interface, strlen(interface) + 1);
    netlink_add(&request, IFLA_ADDRESS, hardware.sa_data, ETH_ALEN);
    netlink_add(&request, IFLA_MTU, &mtu, sizeof mtu);
    nested[0] = netlink_add(&request, IFLA_LINKINFO, "", 0);
    netlink_add(&request, IFLA_INFO_KIND, "veth", sizeof "veth");
    nested[1] = netlink_add(&request, IFLA_INFO_DATA, "", 0);
    nested[2] = netlink_add(&request, VETH_INFO_PEER, &link, sizeof link);
    netlink_add(&request, IFLA_IFNAME, veth_peer, strlen(veth_peer) + 1);
    netlink_add(&request, IFLA_MTU, &mtu, sizeof mtu);
    for (size_t i = 0; i < COUNT_OF(nested); i++)
        netlink_end_nested(&request, nested[i]);

    return netlink_send(&request);
}

static bool configure(int fd, const char *name, unsigned request, struct ifreq value) {
    text_copy(value.ifr_name, sizeof value.ifr_name, name);
    return ioctl(fd, request, &value) == 0;
}

static bool add_neighbor(int fd, uint8_t other, uint8_t generation) {
    struct arpreq entry = { .arp_pa = address(node_address(other, generation).data),
                            .arp_ha = hardware_address(other),
                            .arp_flags = ATF_COM | ATF_PERM };
    text_copy(entry.arp_dev, sizeof entry.arp_dev, interface);
    return ioctl(fd, SIOCSARP, &entry) == 0;
}

/* Adds permanent ARP entries for all addresses that the sandboxes can have.  ARP needs both
 * directions, so it would turn a one-way cut into a full one.  It would also report an address that
 * a node has left as unreachable.  Now the node gets such packets, and drops them in silence. */
static bool add_neighbors(int fd, struct sandbox_place place) {
    bool ok = place.node >= place.node_count ||
              (add_neighbor(fd, SANDBOX_EXTERNAL, 0) && add_neighbor(fd, SANDBOX_APP, 0));
    const uint8_t generations = place.has_movable_addresses ? ADDRESS_GENERATIONS : 1;
    for (uint8_t other = 0; other < place.node_count; other++) {
        for (uint8_t generation = 0; ok && generation < generations; generation++)
            ok = (other == place.node && generation == place.generation) ||
                 add_neighbor(fd, other, generation);
    }

    return ok;
}

/* Each generation of addresses is a /24.  This route puts them all on the same link. */
static bool add_cluster_route(int fd) {
    struct rtentry route = { .rt_dst = address(NODE_ADDRESS_PREFIX "0.0"),
                             .rt_genmask = address("255.255.0.0"),
                             .rt_flags = RTF_UP,
                             .rt_dev = (char[]){ "eth0" } };
    return ioctl(fd, SIOCADDRT, &route) == 0;
}

static bool configure_interfaces(int fd, struct sandbox_place place) {
    /* The kernel would leave checksums and segmentation to the hardware, and there is none. */
    static const uint32_t offloads[] = { ETHTOOL_STXCSUM, ETHTOOL_STSO, ETHTOOL_SGSO };
    /* The peer only carries frames, so it must not reply to ARP. */
    const struct ifreq own = { .ifr_addr =
                                   address(node_address(place.node, place.generation).data) },
                       mask = { .ifr_addr = address("255.255.255.0") },
                       up = { .ifr_flags = IFF_UP | IFF_MULTICAST },
                       quiet = { .ifr_flags = IFF_UP | IFF_NOARP };
    bool ok = configure(fd, "lo", SIOCSIFFLAGS, up) &&
              configure(fd, veth_peer, SIOCSIFFLAGS, quiet) &&
              configure(fd, interface, SIOCSIFADDR, own) &&
              configure(fd, interface, SIOCSIFNETMASK, mask) &&
              configure(fd, interface, SIOCSIFFLAGS, up);

    for (size_t i = 0; ok && i < COUNT_OF(offloads); i++) {
        struct ethtool_value off = { .cmd = offloads[i] };
        ok = configure(fd, interface, SIOCETHTOOL, (struct ifreq){ .ifr_data = (char *)&off });
    }

    return ok && (!place.has_movable_addresses || add_cluster_route(fd)) &&
           add_neighbors(fd, place);
}

bool sandbox_read_frame(int packet_fd, uint8_t buffer[static SANDBOX_FRAME_BYTES],
                        struct ethernet_frame *out) {
    const ssize_t length = recv(packet_fd, buffer, SANDBOX_FRAME_BYTES, 0);
    if (length < ETH_HLEN)
        return false;

    *out = (struct ethernet_frame){ buffer, (size_t)length };
    return true;
}

void sandbox_write_frame(int packet_fd, struct ethernet_frame frame) {
    if (packet_fd >= 0)
        (void)send(packet_fd, frame.data, frame.length, 0);
}

/* Moves to a nested network namespace with its own TCP hash table (Linux 6.1), which only the
 * parent namespace can configure.  Otherwise each read of /proc/net/tcp scans the machine's table
 * for milliseconds.  A failure is harmless. */
static void use_private_tcp_table(void) {
    if (write_file("/proc/sys/net/ipv4/tcp_child_ehash_entries", "16384"))
        (void)unshare(CLONE_NEWNET);
}

/* Sets up the sandbox's network, without IPv6.  Returns the packet socket, or -1. */
static int open_network(struct sandbox_place place) {
    (void)write_file("/proc/sys/net/ipv6/conf/default/disable_ipv6", "1");
    const int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0 || !make_interfaces(place.node) || !configure_interfaces(fd, place))
        return -1;

    close(fd);
    const struct sockaddr_ll peer = { .sll_family = AF_PACKET,
                                      .sll_protocol = htons(ETH_P_ALL),
                                      .sll_ifindex = (int)if_nametoindex(veth_peer) };
    const int packet_fd = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (packet_fd < 0 || bind(packet_fd, (const struct sockaddr *)&peer, sizeof peer) != 0)
        return -1;

    /* A buffer of 4 MB keeps bursts of frames from being dropped. */
    (void)setsockopt(packet_fd, SOL_SOCKET, SO_RCVBUF, &(int){ 4 << 20 }, sizeof(int));
    return packet_fd;
}

int sandbox_open(struct sandbox_place place, bool as_root, struct err_info *info) {
    const char *advice = sandbox_permission_advice();
    /* Private mounts keep what we mount later from showing outside the sandbox. */
    const bool is_created =
        make_namespaces(as_root) && mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0;
    if (is_created) {
        withhold_machine_capabilities();
        use_private_tcp_table();
    }

    const int packet_fd = is_created ? open_network(place) : -1;
    if (packet_fd >= 0)
        return packet_fd;
    /* The kernel returns EOPNOTSUPP if veth is unavailable, and ENOSPC at a namespace limit. */
    if (errno == EOPNOTSUPP)
        advice = "load its driver with `sudo modprobe veth`";

    err_info_set(info, "cannot create a network namespace for a node (%s): %s",
                 errno == ENOSPC ? "namespace limit reached" : strerror(errno), advice);
    return -1;
}

bool sandbox_set_carrier(int packet_fd, bool has_carrier) {
    /* One end of a veth pair has a carrier while the other is up.  An ioctl acts in its socket's
     * namespace, and the creator of a user namespace has all rights in it, even from outside. */
    const struct ifreq peer = { .ifr_flags = (short)(IFF_NOARP | (has_carrier ? IFF_UP : 0)) };
    return configure(packet_fd, veth_peer, SIOCSIFFLAGS, peer);
}

bool sandbox_allow_low_ports(void) {
    return write_file("/proc/sys/net/ipv4/ip_unprivileged_port_start", "0");
}

/* ---- the store at localhost ----
 *
 * A proxy would acknowledge packets that a partition drops, and so hide TCP's blocking.  Instead, a
 * routing rule sends packets for 127.0.0.1 and the store's port to the store, which accepts them as
 * local.  No address is rewritten, so no firewall is needed.
 */

enum { STORE_TABLE = 100, STORE_PRIORITY = 1, LOCAL_PRIORITY = 2 };

bool sandbox_allow_localhost(void) {
    return write_file("/proc/sys/net/ipv4/conf/eth0/route_localnet", "1") &&
           write_file("/proc/sys/net/ipv4/conf/eth0/accept_local", "1") &&
           write_file("/proc/sys/net/ipv4/conf/eth0/rp_filter", "0") &&
           write_file("/proc/sys/net/ipv4/conf/all/rp_filter", "0");
}

/* Adds or deletes a routing rule that selects `table`.  With a `port`, the rule matches only TCP to
 * that port on 127.0.0.1. */
static bool change_rule(uint16_t type, uint32_t priority, uint8_t table, uint16_t port) {
    const struct fib_rule_hdr rule = {
        .family = AF_INET, .dst_len = port != 0 ? 32 : 0, .table = table, .action = FR_ACT_TO_TBL
    };
    struct netlink_request request;
    netlink_begin(&request, type, type == RTM_NEWRULE ? NLM_F_CREATE : 0, &rule, sizeof rule);
    netlink_add(&request, FRA_PRIORITY, &priority, sizeof priority);
    if (port != 0) {
        const struct fib_rule_port_range ports = { port, port };
        netlink_add(&request, FRA_DST, &(uint32_t){ htonl(INADDR_LOOPBACK) }, sizeof(uint32_t));
        netlink_add(&request, FRA_IP_PROTO, &(uint8_t){ IPPROTO_TCP }, sizeof(uint8_t));
        netlink_add(&request, FRA_DPORT_RANGE, &ports, sizeof ports);
    }

    return netlink_send(&request);
}

/* Adds the only route of STORE_TABLE: via the store, from our own address.  The gateway only
 * selects the MAC address, so any of the store's addresses will do. */
static bool add_store_route(struct sandbox_place place, uint8_t store) {
    const struct rtmsg route = { .rtm_family = AF_INET,
                                 .rtm_table = STORE_TABLE,
                                 .rtm_protocol = RTPROT_STATIC,
                                 .rtm_type = RTN_UNICAST };
    const in_addr_t gateway = inet_addr(node_address(store, 0).data);
    const in_addr_t source = inet_addr(node_address(place.node, place.generation).data);
    struct netlink_request request;
    netlink_begin(&request, RTM_NEWROUTE, NLM_F_CREATE, &route, sizeof route);
    netlink_add(&request, RTA_GATEWAY, &gateway, sizeof gateway);
    netlink_add(&request, RTA_PREFSRC, &source, sizeof source);
    return netlink_send(&request);
}

bool sandbox_route_to_store(struct sandbox_place place, uint8_t store_node, const char *ports) {
    /* The table of local addresses comes before all rules, unless it is moved. */
    bool ok = sandbox_allow_localhost() && add_store_route(place, store_node) &&
              change_rule(RTM_NEWRULE, LOCAL_PRIORITY, RT_TABLE_LOCAL, 0) &&
              change_rule(RTM_DELRULE, 0, RT_TABLE_LOCAL, 0);

    for (const char *at = ports; ok && *at != '\0'; at += strcspn(at, " ")) {
        char *end;
        const uint16_t port = (uint16_t)strtoul(at, &end, 10);
        ok = port == 0 || change_rule(RTM_NEWRULE, STORE_PRIORITY, STORE_TABLE, port);
        at = end + strspn(end, " ");
    }

    return ok;
}

/* Deletes the rule of each port that has a listener for 127.0.0.1 in this table of /proc. */
static void release_ports_in(const char *table) {
    enum { STATE_LISTEN = 0x0A };
    char line[256];
    FILE *file = fopen(table, "re");
    if (file == NULL)
        return;

    /* After the heading come the listeners: "0: 0100007F:1538 00000000:0000 0A ...". */
    for (bool is_heading = true; fgets(line, sizeof line, file) != NULL; is_heading = false) {
        char host[33], port[5], state[3];
        if (is_heading)
            continue;
        if (sscanf(line, "%*s %32[^:]:%4s %*s %2s", host, port, state) != 3 ||
            strtoul(state, NULL, 16) != STATE_LISTEN)
            break;

        /* The last word is the IPv4 address, also in an IPv6 socket that takes IPv4. */
        const unsigned long last_word = strtoul(host + strlen(host) - 8, NULL, 16);
        if (last_word == htonl(INADDR_ANY) || last_word == htonl(INADDR_LOOPBACK))
            (void)change_rule(RTM_DELRULE, STORE_PRIORITY, STORE_TABLE,
                              (uint16_t)strtoul(port, NULL, 16));
    }

    fclose(file);
}

void sandbox_prefer_local_listeners(void) {
    release_ports_in("/proc/net/tcp");
    release_ports_in("/proc/net/tcp6");
}
#else
bool sandbox_read_frame(int packet_fd, uint8_t buffer[static SANDBOX_FRAME_BYTES],
                        struct ethernet_frame *out) {
    (void)packet_fd;
    (void)buffer;
    (void)out;
    return false;
}

void sandbox_write_frame(int packet_fd, struct ethernet_frame frame) {
    (void)packet_fd;
    (void)frame;
}

bool sandbox_set_carrier(int packet_fd, bool has_carrier) {
    (void)packet_fd;
    (void)has_carrier;
    return false;
}

#endif

/* A message over a local socket, with space for descriptors. */
struct fd_message {
    struct msghdr head;
    struct iovec data;
    char bytes[SANDBOX_MESSAGE_BYTES];
    alignas(struct cmsghdr) char control[64];
};

/* Prepares a message for sending or receiving.  Returns the place for the descriptors. */
static struct cmsghdr *fd_message_init(struct fd_message *self, size_t length, size_t fd_count) {
    const size_t control_bytes = fd_count > 0 ? CMSG_SPACE(fd_count * sizeof(int)) : 0;
    REQUIRE(length > 0 && length <= sizeof self->bytes && control_bytes <= sizeof self->control);
    *self = (struct fd_message){ .head = { .msg_iov = &self->data,
                                           .msg_iovlen = 1,
                                           .msg_control = self->control,
                                           .msg_controllen = (socklen_t)control_bytes },
                                 .data = { self->bytes, length } };
    return self->head.msg_control;
}

bool sandbox_send_fds(int socket, const char *text, const int *fds, size_t count) {
    struct fd_message message;
    struct cmsghdr *control = fd_message_init(&message, strlen(text), count);
    *control = (struct cmsghdr){ .cmsg_len = (socklen_t)CMSG_LEN(count * sizeof *fds),
                                 .cmsg_level = SOL_SOCKET,
                                 .cmsg_type = SCM_RIGHTS };
    memcpy(CMSG_DATA(control), fds, count * sizeof *fds);
    memcpy(message.bytes, text, message.data.iov_len);
    return sendmsg(socket, &message.head, 0) == (ssize_t)message.data.iov_len;
}

bool sandbox_send_fd(int socket, int fd) {
    return sandbox_send_fds(socket, ".", &fd, fd >= 0);
}

int sandbox_receive_fd(int socket) {
    struct fd_message message;
    struct cmsghdr *control = fd_message_init(&message, 1, 1);
    int fd;
    /* The socket may be non-blocking, so wait in poll(), again if a signal interrupts it. */
    while (poll(&(struct pollfd){ socket, POLLIN, 0 }, 1, -1) < 0)
        continue;
    if (recvmsg(socket, &message.head, 0) != 1 || message.head.msg_controllen == 0)
        return -1;

    memcpy(&fd, CMSG_DATA(control), sizeof fd);
    (void)fcntl(fd, F_SETFD, FD_CLOEXEC);
    return fd;
}
