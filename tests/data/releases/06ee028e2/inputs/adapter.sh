#!/bin/sh
# system: My store
# nodes: 5
# failover: 10s
# actions: resign rejoin

case $1 in
version)
    etcd --version | head -n 1
    ;;
start)
    for node in $NODES; do cluster=$cluster,$node=http://$node:2380; done
    exec etcd --name $NODE --data-dir "$NODE_DIR" --initial-cluster ${cluster#,} \
        --listen-peer-urls http://$IP:2380 --initial-advertise-peer-urls http://$NODE:2380
    ;;
state)
    etcdctl endpoint status | awk -F ', ' '{ print ($5 == "true" ? "leader" : "follower"), $7 }'
    ;;
write)
    while read -r n; do etcdctl put $n x > /dev/null && echo yes || echo unknown; done
    ;;
read)
    exec etcdctl get --prefix '' --keys-only
    ;;
resign)
    etcdctl move-leader "$(etcdctl member list | grep -v ", $NODE, " | head -n 1 | cut -d , -f 1)"
    ;;
rejoin)
    etcdctl endpoint health
    ;;
esac
