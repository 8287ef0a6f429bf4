#!/usr/bin/python3
"""Counts orders in the Redis at $LEADER_HOST. With --resolves-once it has a bug: it reconnects after
each error, but to the address that the name had at the start."""

import os
import socket
import sys
import time

import redis

host = os.environ["LEADER_HOST"]
if "--resolves-once" in sys.argv:
    host = socket.gethostbyname(host)

server = redis.Redis(host, socket_timeout=1, socket_connect_timeout=1)
while True:
    try:
        server.incr("orders")
        print("order saved")
    except redis.RedisError as error:
        print("ERROR", error)
        server.connection_pool.disconnect()
    time.sleep(0.1)
