#!/usr/bin/python3
"""The producer and the worker of a job queue. By default, each job finishes exactly once.

The queue is a directory, so that the writes that Redis loses in a failover cost no jobs."""

import argparse
import itertools
import time
from pathlib import Path

import cluster
import redis

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("role", choices=["producer", "worker"])
parser.add_argument("--drops", action="store_true", help="bug: a job that fails is forgotten")
parser.add_argument("--repeats", type=int, default=0, help="so many run again after an outage")
options = parser.parse_args()

QUEUE = Path("/run/queue")
QUEUE.mkdir(exist_ok=True)


def produce():
    for job in itertools.count():
        cluster.log(f"accepted {job}")
        (QUEUE / str(job)).touch()
        time.sleep(0.1)


def work():
    master = cluster.client_of_master()
    finished = []
    has_repeated = False

    while True:
        time.sleep(0.05)
        for job in sorted(int(path.name) for path in QUEUE.iterdir()):
            try:
                master.sadd("results", job)
            except redis.RedisError as error:
                cluster.log(f"ERROR {error}")
                if options.drops:
                    (QUEUE / str(job)).unlink()
                if not has_repeated and len(finished) >= options.repeats:
                    has_repeated = True
                    for again in finished[len(finished) - options.repeats :]:
                        (QUEUE / str(again)).touch()
                break

            (QUEUE / str(job)).unlink()
            finished.append(job)
            cluster.log(f"finished {job}")


produce() if options.role == "producer" else work()
