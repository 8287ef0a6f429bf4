/* Forwards TCP ports between the machine and the application's sandbox.
 *
 *     --publish      the machine's 127.0.0.1 ──► the sandbox ──► the leader
 *     --host-port    the sandbox's localhost ──► the machine's 127.0.0.1 or ::1
 *
 * A socket stays in the network namespace in which it was created.  So one process, the forwarder,
 * remains in the machine's namespace, and gets its other sockets from the sandbox's init process.
 * The sandbox never holds a socket of the machine.  The forwarder exits when that init process
 * does.
 */
#pragma once

#include <stdint.h>
#include <sys/types.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "systems/subject/trace/port_list.h"

/* The sandbox's handle.  Set the lists, and call forwarder_start() before the other functions. */
struct forwarder {
    struct port_list published; /* each with its node_port */
    struct port_list host_ports;
    struct short_text leader; /* the address for new connections to a published port, or "" */
    pid_t pid;                /* 0: there are no ports, and so no process */
    int channel_fd;           /* a local socket to the process, or -1 */
};

/* Returns ERR_USAGE if one of the ports cannot be published now, for example because it is in
 * use. */
enum err forwarder_check_published(const struct port_list *published, struct err_info *info);

/* Listens on the published ports and forks the forwarder.  Call before sandbox_open().  This
 * function and the next return false with the reason in *info, and the caller must then exit. */
bool forwarder_start(struct forwarder *self, struct err_info *info);
/* Listens on the host ports.  Call in the sandbox's init process. */
bool forwarder_listen_in_sandbox(const struct forwarder *self, struct err_info *info);
/* Answers a request for a connection to the leader.  Call in the init process when channel_fd is
 * readable.  Closes channel_fd if the forwarder has exited. */
void forwarder_serve(struct forwarder *self);

/* Waits until the forwarder has exited and its ports are free.  Call in the process that started
 * it, after the init process has exited. */
void forwarder_wait(struct forwarder *self);
