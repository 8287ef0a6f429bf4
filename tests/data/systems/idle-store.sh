#!/bin/sh
# system: a store that does nothing
# store-nodes: 1 3
# ports: 7777=idle
# variables: IDLE_URL=idle://{host}:7777 IDLE_ALL={hosts:7777} IDLE_FILE={shared}/lock
# cluster-variables: IDLE_IS_CLUSTER=yes
# For services that take their lock with flock on $IDLE_FILE, or none at all.
case $1 in
version) echo "Idle 1" ;;
start) [ "$2" != broken ] || { echo "unknown option: $2" >&2; exit 7; }; exec sleep 600 ;;
state) while [ "$NUMBER" = 1 ] && echo leader || echo follower; do sleep 1; done ;;
esac
