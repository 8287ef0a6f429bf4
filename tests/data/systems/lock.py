#!/usr/bin/env python3
"""lock.py STORE MODE - a service that does a job under a lock in Redis or etcd.

It finds Redis at localhost, and etcd in ETCD_ENDPOINTS.  MODE is one of:
    careful      it renews the lock before each batch, and ends if it cannot
    careless     it renews the lock in a thread, and keeps working even if that fails
"""
import base64
import itertools
import json
import os
import socket
import sys
import threading
import time
import urllib.request

STORE, MODE = sys.argv[1:]
# Long enough that a slow machine does not lose the lock before the test's fault.
LEASE_S, TIMEOUT_S = 8, None if MODE == "careless" else 5
NAME = f"{os.environ['NODE']}-{os.getpid()}"


class Redis:
    def __init__(self):
        self.link = socket.create_connection(("localhost", 6379), TIMEOUT_S).makefile("rw")

    def ask(self, command):
        self.link.write(command + "\r\n")
        self.link.flush()
        return self.link.readline().strip() in ("+OK", ":1")

    def acquire(self):
        return self.ask(f"SET job {NAME} NX EX {LEASE_S}")

    def renew(self):
        script = f"return redis.call('get', 'job') == '{NAME}' and redis.call('expire', 'job', {LEASE_S}) or 0"
        return self.ask(f'EVAL "{script}" 0')


class Etcd:
    KEY = base64.b64encode(b"job").decode()

    def ask(self, path, **body):
        address = f"http://{os.environ['ETCD_ENDPOINTS']}/v3/{path}"
        return json.load(urllib.request.urlopen(address, json.dumps(body).encode(), TIMEOUT_S))

    def acquire(self):
        if "kvs" in self.ask("kv/range", key=self.KEY):
            return False
        self.lease = self.ask("lease/grant", TTL=LEASE_S)["ID"]
        return self.ask("kv/txn", compare=[{"key": self.KEY, "target": "CREATE", "create_revision": 0}],
                        success=[{"request_put": {"key": self.KEY, "lease": self.lease}}]).get("succeeded")

    def renew(self):
        return "TTL" in self.ask("lease/keepalive", ID=self.lease)["result"]


def keep_renewing():
    while lock.renew():
        time.sleep(0.3)


lock = {"redis": Redis, "etcd": Etcd}[STORE]()
while not lock.acquire():
    time.sleep(0.1)

if MODE == "careless":
    threading.Thread(target=keep_renewing, daemon=True).start()

for batch in itertools.count(1):
    if MODE != "careless" and not lock.renew():
        sys.exit("the lock is lost")
    print("processing batch", batch)
    time.sleep(0.1)
