/* A member's own machine, made of Linux namespaces.
 *
 * It has its own processes, mounts, host name and network.  Its interface leads to a
 * packet socket.  The kernel removes everything when the first process in it exits.  The calling
 * process must have no threads.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <string.h>
#include <sys/types.h>

#include "core/base/error.h"
#include "core/base/text.h"

enum { SANDBOX_MTU_BYTES = 9000 }; /* most messages are one packet */
enum { SANDBOX_EXTERNAL = 99 };    /* in the place of a node: the outside client, at 100 */
enum { SANDBOX_APP = 100 };        /* likewise the user's application */

enum { SANDBOX_FRAME_BYTES = 14 + SANDBOX_MTU_BYTES }; /* with the Ethernet header */

struct ethernet_frame {
    const uint8_t *data;
    size_t length;
};

/* Returns the IP address of a node, such as 10.77.0.1 for A, or of SANDBOX_EXTERNAL.  Its last
 * number also ends the hardware address. */
struct short_text sandbox_address(uint8_t node);

/* Takes the next frame that a sandbox has sent from its packet socket.  False: there is none. */
bool sandbox_read_frame(int packet_fd, uint8_t buffer[static SANDBOX_FRAME_BYTES],
                        struct ethernet_frame *out);
/* Hands it a frame.  If its buffer is full the frame is dropped, as on real hardware. */
void sandbox_write_frame(int packet_fd, struct ethernet_frame frame);

/* Does a switch hand this Ethernet frame to the node?  It floods all but those for the hardware
 * address of a sandbox. */
static inline bool sandbox_frame_is_for(const uint8_t *frame, uint8_t node) {
    return memcmp(frame, "\2\0\0\0\0", 5) != 0 || frame[5] == node + 1;
}

/* Moves this process into a new sandbox; its next child is the first process there.  Returns the
 * packet socket (non-blocking); -1: *info says what the kernel refused, and what to do.  With
 * `as_root` it is user 0 there. */
int sandbox_open(uint8_t node, uint8_t nodes, bool as_root, struct err_info *info);
/* Returns advice for when the kernel refuses a sandbox.  It is best before making one: a new
 * namespace shows other settings. */
const char *sandbox_advice(void);
/* For that first process, after mounts_setup(): sets the host name and /etc/hosts by the value of
 * --names.  False: errno. */
bool sandbox_set_host_names(uint8_t node, uint8_t nodes, const char *names);
/* Lets any user of the sandbox listen on any port, as a proxy does on 80 or 443.  False: errno. */
bool sandbox_allow_low_ports(void);
/* For a node of a store: lets it take packets that copies send to 127.0.0.1.  This and the next
 * come after sandbox_set_host_names().  False: errno. */
bool sandbox_allow_localhost(void);
/* For a copy of a service: the host names `store` and `name` (may be "") are the node `store`, and
 * so is 127.0.0.1 for TCP to these ports, a list such as "6379=redis 26379=redis". */
bool sandbox_route_to_store(uint8_t node, uint8_t store, const char *name, const char *ports);
/* Takes that back, for good, for each port on which a process of this sandbox now listens. */
void sandbox_prefer_local_listeners(void);
/* From outside a sandbox: takes the carrier of its interface away, or gives it back.  `packet_fd`
 * is its packet socket.  Addresses, routes and permanent ARP entries stay.  False: errno. */
bool sandbox_set_carrier(int packet_fd, bool has_carrier);
/* Likewise takes it down and removes all its addresses, or brings it up as it was at first. */
bool sandbox_set_interface(int packet_fd, uint8_t node, uint8_t nodes, bool is_up);
/* Joins the sandbox that this process has opened; children are processes there.  False: errno.  It
 * keeps the working folder if that exists there. */
bool sandbox_enter(pid_t opener);

/* Passes a descriptor over a local socket; -1 says that there is none. */
bool sandbox_send_fd(int socket, int fd);
/* Waits for it; closed on exec.  -1: there is none, or the other end has closed. */
int sandbox_receive_fd(int socket);
