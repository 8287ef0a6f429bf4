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
import contextlib
import os
import socket
import subprocess
import sys
import time

ADDRESS = ("127.0.0.1", 11211)


def version():
    print("Memcached", subprocess.check_output(["memcached", "--version"], text=True).split()[1])


def start():
    as_root = ["--user=root"] if os.getuid() == 0 else []  # it refuses root unless it is told
    os.execvp("memcached", ["memcached", "--listen=0.0.0.0", "--threads=1", *as_root,
                            *sys.argv[2:]])


def state():
    silent = "starting"
    while True:
        with contextlib.suppress(OSError), socket.create_connection(ADDRESS, 1) as link:
            while link.send(b"version\r\n") and link.recv(100):
                print("leader")
                silent = "unknown"
                time.sleep(0.2)
        print(silent)
        time.sleep(0.2)


{"version": version, "start": start, "state": state}[sys.argv[1]]()
