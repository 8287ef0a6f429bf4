#!/usr/bin/python3
"""Publishes prices on the current master, and receives them through a subscription."""

import argparse
import time

import cluster
import redis

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--stays", action="store_true", help="bug: it moves only when disconnected")
options = parser.parse_args()

inbox, subscribed_at = None, None
while True:
    try:
        address = cluster.master_address()
        if inbox is None or (address != subscribed_at and not options.stays):
            inbox, subscribed_at = cluster.client_of(address).pubsub(), address
            inbox.subscribe("prices")

        cluster.client_of(address).publish("prices", 1)
        time.sleep(0.2)
        while message := inbox.get_message():
            if message["type"] == "message":
                cluster.log("received")
    except redis.RedisError:
        inbox = None
        time.sleep(0.2)
