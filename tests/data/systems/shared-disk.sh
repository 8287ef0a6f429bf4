#!/bin/sh
# system: A shared disk
# client: yes
# The node that has the lock on a shared file leads, so a failover is immediate.  With the option
# `forgetful`, a node that restarts empties the file.
case $1 in
version) echo 'Shared disk 1.0' ;;
start)
    [ "$2" = forgetful ] && [ -e "$SHARED_DIR/$NODE" ] && : > "$SHARED_DIR/numbers"
    touch "$SHARED_DIR/$NODE" /run/started
    exec flock -F "$SHARED_DIR/numbers" sh -c 'touch /run/leads; exec sleep 7000'
    ;;
state)
    while sleep 0.2; do
        if [ -e /run/leads ]; then echo leader; elif [ -e /run/started ]; then echo follower; else echo starting; fi
    done
    ;;
write)
    while read -r number; do
        [ -e /run/leads ] && echo "$number" >> "$SHARED_DIR/numbers" && echo "yes $NODE" || echo no
    done
    ;;
read) cat "$SHARED_DIR/numbers" ;;
esac
