"""Helpers shared by the applications in this directory."""

import os

import redis

NAME = os.environ["REDIS_SENTINEL_MASTER"]
TIMEOUT_S = 1
_hosts = [address.split(":") for address in os.environ["REDIS_SENTINELS"].split(",")]
_sentinels = redis.Sentinel(_hosts, socket_timeout=TIMEOUT_S)


def master_address():
    return _sentinels.discover_master(NAME)


def client_of(address):
    """Returns a client that is pinned to one server."""
    return redis.Redis(*address, socket_timeout=TIMEOUT_S)


def client_of_master():
    """Returns a client that follows a failover."""
    return _sentinels.master_for(NAME)


def log(line):
    """Prints with a single write, so that the lines of threads do not mix."""
    os.write(1, f"{line}\n".encode())
