/* Finds out which user has opened a TCP connection over the loopback interface.  Linux only. */
#pragma once

/* Returns false if our user ID is also the one that stands for all users without an ID in this user
 * namespace.  peer_owner_is_us() must not be trusted then. */
bool peer_owner_is_distinct(void);

/* Returns true if the other end of an accepted IPv4 connection is an open socket of our user, in
 * our network namespace.  Returns false if that cannot be determined. */
bool peer_owner_is_us(int fd);
