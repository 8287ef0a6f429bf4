/* systems/sandbox.h - a machine of its own for a member, made of Linux namespaces.
 *
 * It has its own processes, mounts, host name and network.  The network has one card, eth0, whose
 * cable ends at a packet socket: there is no other way out.  The kernel removes all of it when the
 * first process in there ends.  Only for processes without threads.
 */
#ifndef SYSTEMS_SANDBOX_H
#define SYSTEMS_SANDBOX_H

#include <sys/types.h>

#include "base.h"

#define SANDBOX_NETWORK "10.77.0." /* A is 1; the same number ends its hardware address */
enum { SANDBOX_MTU_BYTES = 9000 }; /* most messages are one packet */

/* Moves this process into a new sandbox; its next child is the first process there.  Returns the
 * packet socket (non-blocking); -1: *info says what the kernel refused, and what to do. */
int sandbox_open(uint8_t node, uint8_t nodes, struct err_info *info);
/* For that first process: /proc, /etc/hosts, an empty /run and /dev/shm.  False: *info.
 *   folder, logs  of the run: they stay where they are, also below those two; logs may be NULL */
bool sandbox_mount(uint8_t node, uint8_t nodes, const char *folder, const char *logs,
                   struct err_info *info);
/* Joins the sandbox that this process has opened; children are processes there.  False: errno. */
bool sandbox_enter(pid_t opener);

/* Passes a descriptor over a local socket; -1 says that there is none. */
bool sandbox_send_fd(int socket, int fd);
/* Waits for it; closed on exec.  -1: there is none, or the other end has closed. */
int sandbox_receive_fd(int socket);

#endif
