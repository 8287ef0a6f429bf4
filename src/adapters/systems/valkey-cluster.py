#!/usr/bin/env python3
# system: Valkey Cluster
# install: micromamba create -y -p ~/.local/share/ringleader/valkey -c conda-forge valkey-server python
# check-options: yes
# nodes: 4
# minimum-nodes: 3
# failover: 5s 25s
# voters: B C
# ports: 6379=redis 16379=redis-bus
# actions: resign force takeover meet follow forget soft-reset hard-reset join remove leave migrate begin-migration load watch erase load-on load-off consume-on consume-off shards-on shards-off starve-on starve-off
# optional-target: resign join consume-on
# required-target: meet follow forget remove migrate begin-migration
# server: [cluster]
# outside-client: yes
# lookup: yes
# variables: REDIS_URL=redis://{host}:6379 REDIS_HOST={host} REDIS_PORT=6379
# variables: REDIS_CLUSTER_NODES={hosts:6379}
# tools: command cli http signal file
# remedy lost-writes: see `cluster-node-timeout` and `min-replicas-to-write`
# remedy lost-on-restart: see `appendonly` and `appendfsync`, and let no master restart without its data
# remedy split-brain: see `min-replicas-to-write`
# remedy downtime: for a quicker failover, see `cluster-node-timeout`
"""Valkey Cluster is set up, watched and used exactly as Redis Cluster is, so this runs that file.

Roles: leader, refusing, follower, syncing, witness (the master of another shard), observer (its
replica), removed and spare.
Options: any setting of valkey.conf, shards=N, replicas=spread, slots=even, after-wipe=new,
hostnames=yes, tls=yes, client-hosts=A, consumer=COMMAND, E:join=manual and load-mb=N.
This is the usual cluster of three masters with a replica each:

    ringleader -n 6 -- valkey-cluster replicas=spread --cluster-node-timeout 5000

`ringleader new mine.py -- redis-cluster` writes the file that explains these and the actions above.
To change it for Valkey, set PRODUCT there.

`watch` logs how this node sees each member, by the flags of CLUSTER NODES: fail, fail?, handshake,
master, slave or noflags, whichever comes first here. One that is not listed is absent. `erase`
deletes the data under the running server. `load-on` repeats `load` until `load-off`.
`shards-on` writes to every shard, and logs who serves it and what it loses.
"""
import ringleader_system as rl

rl.run_built_in("redis-cluster", PRODUCT="Valkey")
