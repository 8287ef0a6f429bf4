#!/bin/sh
# An adapter: ringleader calls this file with a verb. As it is, it runs etcd.
# For your server, change the parts that are marked EDIT. Reference: ringleader help adapter

# EDIT 1. The name, how to install it, and how long a failover may take.
# system: My system
# install: sudo apt install etcd-server etcd-client
# failover: 5s

case $1 in
version)
    # EDIT 2. Print the name and the version. Print nothing if it is not installed.
    command -v etcdctl > /dev/null && etcd --version | head -n 1
    ;;
start)
    # EDIT 3. Run one server in the foreground, with its data in $NODE_DIR.
    # Each node is a host: this one is $NODE, at $IP. $NODES has all host names, $PEERS the others.
    for node in $NODES; do cluster=$cluster,$node=http://$node:2380; done
    exec etcd --name "$NODE" --data-dir "$NODE_DIR/data" --initial-cluster "${cluster#,}" \
        --listen-peer-urls "http://$IP:2380" --initial-advertise-peer-urls "http://$NODE:2380"
    ;;
state)
    # EDIT 4. Print the role of this node's server. Fail if it does not respond.
    status=$(etcdctl endpoint status) || exit
    case $status in
    *true*) echo leader ;;
    *) echo follower ;;
    esac
    ;;

# The client, which finds lost writes. It runs on each node. To begin without one, delete both verbs.
write)
    # EDIT 5. Store each number. Reply `yes` only if the server has acknowledged it.
    while read -r number; do
        etcdctl --command-timeout 1s put "n/$number" "$number" > /dev/null && echo yes || echo unknown
    done
    ;;
read)
    # EDIT 6. Print all stored numbers, one on each line. Fail if the list may be stale.
    etcdctl get --prefix n/ --print-value-only
    ;;
*)
    echo "unknown verb: $1" >&2
    exit 2
    ;;
esac
