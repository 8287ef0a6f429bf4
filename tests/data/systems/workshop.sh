#!/bin/sh
# system: A workshop
# client: none
# failover: 1s
# setup-steps: before-start after-start
# user: root
# actions: greet stumble dawdle serve
# manager: sleep 7001
# server: sleep 7000
#
# A always leads. Each verb logs that it has run.  The start command is the manager,
# and leaves a server behind.  With the option `broken`, the step after the start fails.

# note WORDS: a line in the node's log
note() { echo "$NODE: $*"; }

case $1 in
version) echo Workshop 1.0 ;;
before-start) sleep 0.3 && ls "$SHARED_DIR" && touch "$SHARED_DIR/prepared" && note prepares ;;
start)
    [ -e "$SHARED_DIR/prepared" ] && touch "$SHARED_DIR/started-$NODE" || exit
    note "starts as user $(id -u), and may change its network: $(
        echo 1 > /proc/sys/net/ipv4/conf/eth0/arp_ignore && echo yes)"
    touch /run/up
    sleep 7000 &
    exec sleep 7001
    ;;
after-start)
    [ "$2" = broken ] && echo 'no licence' >&2 && exit 7
    for node in $NODES; do until [ -e "$SHARED_DIR/started-$node" ]; do sleep 0.1; done; done
    sleep 1.5
    note "finds $(cd "$SHARED_DIR" && echo started-*)"
    ;;
state)
    until [ -e /run/up ]; do sleep 0.1; done
    while :; do [ "$NODE" = A ] && echo leader || echo follower - A; sleep 0.2; done
    ;;
manager)
    trap 'note "the manager gets SIGTERM"; exit' TERM
    sleep 7001 &
    wait
    ;;
server) exec sleep 7000 ;;
greet)
    note "$(for process in /proc/[0-9]*; do
        words=$(tr '\0' ' ' < "$process/cmdline" | grep -x 'sleep 700[01] ') &&
            echo "$words$(grep -i '^State:.t' "$process/status" | sed 's/.*/hangs/')"
    done 2> /dev/null | sort | xargs)"
    printf '\n\n'
    ;;
stumble) printf 'first\n\033[2Jsecond # line' >&2 && exit 3 ;;
dawdle) sleep 7002 ;;
serve) (sleep 0.3 && note 'still prints' && sync "$NODE_DIR") & ;;
esac
