#!/usr/bin/env python3
"""cron.py PERIOD MODE - a job that is due every PERIOD seconds, and is claimed in Redis.

MODE is one of:
    once         each tick runs once, possibly late; every fourth takes longer than the period
    again        with every third tick an earlier one runs again, as if its acknowledgement was lost
"""
import itertools
import socket
import sys
import time

PERIOD_S, MODE = float(sys.argv[1]), sys.argv[2]
store = socket.create_connection(("localhost", 6379)).makefile("rw")


def claim(tick):
    store.write(f"SET tick:{tick} 1 NX\r\n")
    store.flush()
    return store.readline().strip() == "+OK"


def run(tick, periods=0.15):
    print("begin tick", tick)
    time.sleep(periods * PERIOD_S)
    print("end tick", tick)


for tick in itertools.count(int(time.time() / PERIOD_S) + 1):
    time.sleep(max(tick * PERIOD_S - time.time(), 0))
    if not claim(tick):
        continue

    if MODE == "once" and tick % 4 == 0:
        run(tick, 1.75)
    else:
        run(tick)
    if MODE == "again" and tick % 3 == 0:
        run(tick - 2)
