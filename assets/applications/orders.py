#!/usr/bin/python3
# Saves orders in Redis, whose master it gets from the Sentinels. By default it has the defaults of
# redis-py, and so no timeout. `--timeout 1` fixes it.
#
#     sudo apt install redis-server python3-redis
#     ringleader survey redis --app ./orders.py --works 'order saved'
import argparse, itertools, os, time
import redis

parser = argparse.ArgumentParser()
parser.add_argument("--timeout", type=float, help="seconds to wait for a connection or a reply")
timeout = parser.parse_args().timeout

hosts = [address.split(":") for address in os.environ["REDIS_SENTINELS"].split(",")]
sentinels = redis.Sentinel(hosts, socket_timeout=timeout)
master = sentinels.master_for(os.environ["REDIS_SENTINEL_MASTER"])

for order in itertools.count(1):
    try:
        master.rpush("orders", order)
        print("order saved:", order)
    except redis.RedisError as error:
        print("order failed:", error)
    time.sleep(0.1)
