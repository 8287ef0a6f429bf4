#!/bin/sh
# A real system whose roles are fixed: A leads, and no node names a leader or has a term.
# `start` runs a node.  `state ROLE` prints its role, which for a revived node other than A is ROLE.
# `work` is an instance of a service instead, of which only A works.  With `work careless`, so does a revived instance.
if [ "$1" != state ]; then
    [ ! -e "$NODE_DIR/lived" ] || touch "$NODE_DIR/revived"
    touch "$NODE_DIR/lived"
fi

while [ "$1" = work ] && sleep 0.1; do
    if [ "$NODE" = A ] || { [ "$2" = careless ] && [ -e "$NODE_DIR/revived" ]; }; then
        echo batch
    fi
done

[ "$1" != start ] || exec sleep 600

while sleep 0.2; do
    if [ "$NODE" = A ]; then
        echo leader
    elif [ -e "$NODE_DIR/revived" ]; then
        echo "$2"
    else
        echo follower
    fi
done
