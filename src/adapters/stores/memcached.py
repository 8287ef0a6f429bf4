#!/usr/bin/env python3
# system: Memcached
# install: sudo apt install memcached python3
# store-nodes: 1
# failover: 20s 20s
# timeouts: default
# client: none
# ports: 11211=memcached
# variables: MEMCACHED_SERVERS={hosts:11211} MEMCACHE_SERVERS={hosts:11211}
# variables: MEMCACHED_HOST={host} MEMCACHED_PORT=11211
"""One Memcached, as the store of a service. It has no disk, so every restart empties it.

An OPTION is a flag of memcached:

    ringleader --store 'memcached --memory-limit=16' --works 'job done' -- ./service
"""
import os

import ringleader_system as rl


def version():
    rl.print_version("Memcached " + rl.output("memcached", "--version").split()[1])


def start():
    as_root = ["--user=root"] if os.getuid() == 0 else []  # it refuses root unless it is told
    os.execvp("memcached", ["memcached", "--listen=0.0.0.0", "--threads=1", *as_root, *rl.OPTIONS])


def state():
    link = rl.Link(lambda host: rl.open_stream(host, 11211), ["127.0.0.1"])

    def role():
        with link as stream:
            stream.write(b"version\r\n")
            stream.flush()
            if not stream.readline():
                raise ConnectionResetError
        return "leader"

    rl.report_roles(role)


rl.main(version, start, state)
