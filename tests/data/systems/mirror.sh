#!/bin/sh
# system: A mirror
# client: none
# failover: 1s
# actions: resign follow show options network
# optional-target: resign
# required-target: follow
#
# A always leads. Each verb prints its arguments.

case $1 in
version) echo Mirror 1.0 ;;
start) echo "$*" > /run/started && exec sleep 7000 ;;
options) echo "$(cat /run/started);$(printf ' <%s>' "$@")" ;;
network) echo "$(getent hosts A B C external | xargs); permanent in ARP: $(awk '$3 == "0x6" { print $1 }' /proc/net/arp | sort -V | xargs)" ;;
state)
    until [ -s /run/started ]; do sleep 0.1; done
    while :; do [ "$NODE" = A ] && echo leader || echo follower - A; sleep 0.2; done
    ;;
*) echo "target=$TARGET" ;;
esac
