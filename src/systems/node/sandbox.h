/* Isolates a node in Linux namespaces.
 *
 * A sandbox has its own processes, mounts, host name and network.  Its network interface leads to a
 * packet socket.  The kernel removes everything when the sandbox's init process exits.  The calling
 * process must have no threads.
 */
#pragma once

#include <stdint.h>
#include <string.h>
#include <sys/types.h>

#include "core/base/error.h"
#include "core/base/text.h"

enum { SANDBOX_MTU_BYTES = 9000 }; /* most messages fit in one packet */
enum { SANDBOX_EXTERNAL = 99 };    /* node number of the external client (address .100) */
enum { SANDBOX_APP = 100 };        /* node number of the user's application */

enum { SANDBOX_FRAME_BYTES = 14 + SANDBOX_MTU_BYTES }; /* with the Ethernet header */

/* A sandbox's place in the network.  Its MAC address ends with the same number as its IP address,
 * and never changes. */
struct sandbox_place {
    uint8_t node;       /* or SANDBOX_EXTERNAL, or SANDBOX_APP */
    uint8_t generation; /* see node_address() */
    uint8_t node_count; /* of the cluster */
    bool has_movable_addresses;
};

struct ethernet_frame {
    const uint8_t *data;
    size_t length;
};

/* Reads the next frame that a sandbox has sent.  Returns false if there is none. */
bool sandbox_read_frame(int packet_fd, uint8_t buffer[static SANDBOX_FRAME_BYTES],
                        struct ethernet_frame *out);
/* Delivers a frame to a sandbox.  If its buffer is full the frame is dropped, as on real
 * hardware. */
void sandbox_write_frame(int packet_fd, struct ethernet_frame frame);

/* Returns true if a switch would deliver `frame` to `node`.  Frames not addressed to a sandbox's
 * MAC address are flooded. */
static inline bool sandbox_frame_is_for(const uint8_t *frame, uint8_t node) {
    return memcmp(frame, "\2\0\0\0\0", 5) != 0 || frame[5] == node + 1;
}

/* Moves this process into a new sandbox, in which its next child is the init process.  With
 * `as_root` it becomes user 0 there.  Returns the non-blocking packet socket, or -1 with the error
 * and advice in *info. */
int sandbox_open(struct sandbox_place place, bool as_root, struct err_info *info);
/* Returns advice for when the kernel denies a sandbox.  Call before creating one, because a new
 * namespace shows different settings. */
const char *sandbox_permission_advice(void);
/* Lets any user in the sandbox listen on any port, as a proxy does on 80 or 443.  This function and
 * the bool functions below return false and set errno on failure. */
bool sandbox_allow_low_ports(void);
/* Lets a node of a lock store accept the packets that service instances send to 127.0.0.1.  Call
 * this and the next function in the init process, after mounts_setup(). */
bool sandbox_allow_localhost(void);
/* Routes a service instance's TCP connections to 127.0.0.1 on `ports` to store_node.  `ports` is a
 * list such as "6379=redis 26379=redis". */
bool sandbox_route_to_store(struct sandbox_place place, uint8_t store_node, const char *ports);
/* Permanently undoes sandbox_route_to_store() for each port on which a process in this sandbox now
 * listens. */
void sandbox_prefer_local_listeners(void);
/* Removes or restores the carrier of a sandbox's interface, from outside the sandbox.  Addresses,
 * routes and permanent ARP entries stay. */
bool sandbox_set_carrier(int packet_fd, bool has_carrier);
/* Enters the sandbox opened by the process `opener`.  Only children join its PID namespace.  Keeps
 * the working directory if it exists there. */
bool sandbox_enter(pid_t opener);

/* Enters only the network of that sandbox, with its host name.  The process keeps the machine's
 * files and processes, but has its own mounts, for resolver_mount(). */
bool sandbox_enter_network(pid_t opener);
/* Puts all future children into a new PID namespace.  The first child is its init process, whose
 * exit kills the others.  Returns false with the error and advice in *info. */
bool sandbox_contain_children(struct err_info *info);
/* Mounts the /proc of this process's PID namespace, for it and its children only. */
bool sandbox_mount_own_proc(void);
/* Gives up the capabilities that sandbox_enter_network() or sandbox_contain_children() has gained,
 * also for the programs that this process starts. */
bool sandbox_restore_privileges(void);

/* Sends `text`, which has 1 to SANDBOX_MESSAGE_BYTES bytes, and up to three descriptors over a Unix
 * socket. */
enum { SANDBOX_MESSAGE_BYTES = 100 };
bool sandbox_send_fds(int socket, const char *text, const int *fds, size_t count);
/* Sends a descriptor to sandbox_receive_fd().  An `fd` of -1 sends a message without one. */
bool sandbox_send_fd(int socket, int fd);
/* Waits for a descriptor and sets close-on-exec.  Returns -1 if none was sent or the peer has
 * closed. */
int sandbox_receive_fd(int socket);
