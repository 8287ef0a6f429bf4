#!/usr/bin/python3
"""A pool of workers that save orders, each on a connection of its own. Healthy by default."""

import argparse
import threading
import time
from unittest.mock import Mock

import cluster
import redis

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--workers", type=int, default=1)
parser.add_argument("--pause", type=float, default=0.2, help="in seconds")
parser.add_argument("--says", default="order saved")
parser.add_argument("--proxy", action="store_true", help="connect to localhost")
parser.add_argument("--pinned", type=int, default=0, help="bug: so many keep the first master")
parser.add_argument("--pause-after-error", type=float, help="bug: it never speeds up again")
parser.add_argument("--slows-after", type=float, help="then it pauses four times as long")
parser.add_argument("--pretends", action="store_true", help="bug: an error ends its real work")
parser.add_argument("--quits", action="store_true", help="at its first error after a success")
options = parser.parse_args()
started = time.monotonic()


def connect(worker):
    if options.proxy:
        return cluster.client_of(("127.0.0.1", 6379))
    if worker < options.pinned:
        return cluster.client_of(cluster.master_address())
    return cluster.client_of_master()


def work(client):
    pause_s, has_saved = options.pause, False
    while True:
        try:
            cluster.log(f"{options.says}: {client.incr('orders')}")
            has_saved = True
        except redis.RedisError as error:
            cluster.log(f"ERROR {error}")
            pause_s = options.pause_after_error or pause_s
            if options.quits and has_saved:
                return
            if options.pretends:
                client = Mock()
        is_slow = options.slows_after and time.monotonic() > started + options.slows_after
        time.sleep(4 * pause_s if is_slow else pause_s)


for client in [connect(worker) for worker in range(options.workers)]:
    threading.Thread(target=work, args=(client,)).start()
    time.sleep(options.pause / options.workers)  # an even load needs only a short baseline
