#!/usr/bin/python3
# Puts five jobs a second into a queue of RQ. `rq worker`, run in this directory, executes them.
# Both have the defaults of their libraries. See `ringleader help proxies`.
#
#     sudo apt install redis-server haproxy python3-rq
import itertools, os, time
import redis, rq


def send(invoice):
    print("finished", invoice)


if __name__ == "__main__":
    queue = rq.Queue(connection=redis.from_url(os.environ["REDIS_URL"]))
    for invoice in itertools.count(1):
        try:
            queue.enqueue("invoices.send", invoice)
            print("accepted", invoice)
        except redis.RedisError as error:
            print("not queued:", error)
        time.sleep(0.2)
