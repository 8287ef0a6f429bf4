#!/usr/bin/python3
"""A pool of workers that save orders, each on a connection of its own. Healthy by default."""

import argparse
import threading
import time

import cluster
import redis

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--workers", type=int, default=1)
parser.add_argument("--burst", type=int, default=1, help="orders between two pauses")
parser.add_argument("--pause", type=float, default=0.2, help="in seconds")
parser.add_argument("--says", default="order saved")
parser.add_argument("--proxy", action="store_true", help="connect to localhost")
parser.add_argument("--pinned", type=int, default=0, help="bug: so many keep the first master")
parser.add_argument("--pause-after-error", type=float, help="bug: it never speeds up again")
options = parser.parse_args()


def connect(worker):
    if options.proxy:
        return cluster.client_of(("127.0.0.1", 6379))
    if worker < options.pinned:
        return cluster.client_of(cluster.master_address())
    return cluster.client_of_master()


def work(client):
    pause_s = options.pause
    while True:
        try:
            for _ in range(options.burst):
                cluster.log(f"{options.says}: {client.incr('orders')}")
        except redis.RedisError as error:
            cluster.log(f"ERROR {error}")
            pause_s = options.pause_after_error or pause_s
        time.sleep(pause_s)


for client in [connect(worker) for worker in range(options.workers)]:
    threading.Thread(target=work, args=(client,)).start()
    time.sleep(options.pause / options.workers)  # an even load needs only a short baseline
