/* Name resolution for the sandboxes of a cluster.
 *
 * There is no DNS server.  Each sandbox has its own /etc/hosts, which ringleader rewrites in place,
 * and an /etc/nsswitch.conf that names no other source.  A name that does not resolve stays in the
 * file, with `#` before its address, where node.address_of() of the Python package finds it.
 *
 * Functions return false on failure, with errno set.
 */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/header.h"
#include "systems/subject/trace/addresses.h"

/* For a sandbox's init process: the path of its hosts file. */
#define RESOLVER_HOSTS_VARIABLE "RINGLEADER_HOSTS"

enum { RESOLVER_PATH_BYTES = 336 };

/* The caller sets the fields, and calls resolver_write() after a change. */
struct resolver {
    const struct trace_header *header; /* borrowed */
    const char *system_name;           /* borrowed; a second name beside `store`, or "" */
    struct addresses addresses;
    uint8_t app_entry_node; /* the node that {host} and `store` name for the application */
    uint8_t leader;         /* the node that LEADER_HOST_NAME names, or NODE_NONE */
    char dir[RESOLVER_PATH_BYTES - 16];
};

/* Creates the directory `dir`, and the files in it. */
bool resolver_open(struct resolver *self, const char *dir);
/* Brings the hosts files of all sandboxes up to date. */
bool resolver_write(const struct resolver *self);
/* Returns the current address of a node. */
struct short_text resolver_address(const struct resolver *self, uint8_t node);
/* Writes the path of the hosts file of a node, CLIENT_EXTERNAL or EXTERNAL_APP. */
void resolver_hosts_path(const struct resolver *self, uint8_t id, char out[RESOLVER_PATH_BYTES]);

/* Makes this process's mount namespace resolve names with the hosts file at `path` alone. */
bool resolver_mount(const char *path);
