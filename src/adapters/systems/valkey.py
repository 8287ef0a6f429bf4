#!/usr/bin/env python3
# system: Valkey with Sentinel
# install: micromamba create -y -p ~/.local/share/ringleader/valkey -c conda-forge valkey-server python
# check-options: yes
# nodes: 3
# minimum-nodes: 2
# failover: 3s 35s
# ports: 6379=redis 26379=redis
# actions: resign coordinated-failover promote follow failover sentinel-reset remonitor join leave remove save load watch erase load-on load-off consume-on consume-off starve-on starve-off
# optional-target: failover remonitor consume-on
# required-target: follow remove
# manager: [sentinel]
# server: :6379
# kinds: monitor proxy
# outside-client: yes
# lookup: yes
# store-nodes: 1 3 5
# variables: REDIS_URL=redis://{host}:6379 REDIS_HOST={host} REDIS_PORT=6379 REDIS_ADDR={host}:6379
# variables: VALKEY_URL=redis://{host}:6379 VALKEY_HOST={host} VALKEY_PORT=6379
# cluster-variables: REDIS_SENTINELS={hosts:26379} REDIS_SENTINEL_MASTER=main REDIS_MASTER=main
# tools: command sentinel cli http signal file
# remedy lost-writes: see `min-replicas-to-write`
# remedy lost-on-restart: see `appendonly` and `appendfsync`, and let no master restart without its data
# remedy split-brain: see `min-replicas-to-write`
# remedy downtime: for a quicker failover, see `down-after-milliseconds`
"""Valkey is set up, watched and used exactly as Redis is, so this runs the file of Redis.

`resign` is SENTINEL FAILOVER. `coordinated-failover` adds COORDINATED (Valkey 9), with which the
master stops accepting writes until its successor has them all.
Roles: leader, refusing, follower, syncing, monitor and spare.
Options: any setting of valkey.conf or of Sentinel, sentinel.NAME=VALUE, sentinel=no, config=fresh,
config=ask, hostnames=yes, tls=yes, C:upstream=B (a chained replica), masters=N (under the same
Sentinels), client=subscribed, client-hosts=A, consumer=COMMAND, D:join=manual and load-mb=N.
Without monitors, sentinel=no is plain replication. A proxy runs HAProxy, which looks for
`role:master`.

    ringleader -- valkey --min-replicas-to-write 1 --down-after-milliseconds 5000

`ringleader new mine.py -- redis` writes the file that explains these and the other actions.
To change it for Valkey, set PRODUCT there.

`watch` logs how this node sees each member, by the flags of this node's Sentinel: o_down, s_down,
disconnected, master or slave, whichever comes first here. One that is not listed is absent. `erase`
deletes the data under the running server. `load-on` repeats `load` until `load-off`.
"""
import ringleader_system as rl

rl.run_built_in("redis", PRODUCT="Valkey")
