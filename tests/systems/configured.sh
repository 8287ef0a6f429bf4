#!/bin/sh
# system: Configured
# nodes: 2
# store-nodes: 1
# client: none
# failover: 1s
# config: main.conf
# settings: yes
# replaced: address	main.conf	bind
# replaced: path	main.conf	dir
# replaced: address	more.conf	port
# replaced: address	main.conf	announce ip
# replaced: address	main.conf	bind
# dropped: command	main.conf	notify
#
# Its settings are the lines of its configuration.  The last node leads.
lines() { echo "$CONFIG_FILES" | while read -r file; do cat "$file"; done; }

case $1 in
version) echo Configured 1.0 ;;
start) ! lines | grep wrong >&2 && exec sleep 7000 ;;
state) [ "$NODE" = "${NODES##* }" ] && echo leader || echo follower ;;
settings) ! lines | grep mute >&2 && lines | sed 's/^/read /' && echo "configured node=$NODE" ;;
esac
