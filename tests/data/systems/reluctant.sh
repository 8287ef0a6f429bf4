#!/bin/sh
# system: A reluctant leader
# client: none
# failover: 1s
# actions: resign
#
# reluctant.sh VERB N: A accepts every switchover, but hands over to B only at the Nth.
# The command takes longer than two failovers, and has its effect only after it has ended.

requests=$SHARED_DIR/requests

case $1 in
version) echo Reluctant 1.0 ;;
start) exec sleep 7000 ;;
resign) sleep 2.5; echo >> "$requests" ;;
state)
    touch "$requests"
    while :; do
        [ "$(wc -l < "$requests")" -lt "$2" ] && leader=A || leader=B
        sleep 0.2
        [ "$NODE" = $leader ] && echo leader || echo follower - $leader
    done
    ;;
esac
