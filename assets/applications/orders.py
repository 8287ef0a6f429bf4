#!/usr/bin/env python3
"""An application that saves orders in Redis, with nothing but Python's standard library.

    ringleader survey redis --app 'python3 orders.py' --works 'order saved'
"""
import argparse
import itertools
import os
import socket
import time

TIMEOUT_S = 1


def call(address, command, timeout_s):
    """Sends Redis a command, and returns the words of its short answer."""
    with socket.create_connection(address, timeout_s) as connection:
        connection.sendall(f"{command}\r\n".encode())
        answer = connection.recv(4096).decode()

    if not answer or answer.startswith("-"):
        raise OSError(answer[1:].strip() or "the connection was closed")
    return answer.split()


def save_at_master(order, sentinel):
    """Asks a Sentinel for the master, and waits for neither of them for long."""
    question = f"SENTINEL get-master-addr-by-name {os.environ['REDIS_SENTINEL_MASTER']}"
    *_, host, _, port = call(tuple(sentinel.split(":")), question, TIMEOUT_S)
    call((host, port), f"RPUSH orders {order}", TIMEOUT_S)


def save_at_first_address(order):
    """Knows a single host and has no timeout, as many applications do."""
    call((os.environ["REDIS_HOST"], os.environ["REDIS_PORT"]), f"RPUSH orders {order}", None)


def main():
    parser = argparse.ArgumentParser(description="Saves orders in Redis.")
    parser.add_argument("--first-address", action="store_true", help="never ask the Sentinels")
    parser.add_argument("--pause", type=float, default=0.1, help="seconds between two orders")
    options = parser.parse_args()

    sentinels = itertools.cycle(os.environ["REDIS_SENTINELS"].split(","))
    sentinel = next(sentinels)
    for order in itertools.count(1):
        try:
            if options.first_address:
                save_at_first_address(order)
            else:
                save_at_master(order, sentinel)
            print("order saved:", order)
        except OSError as error:
            print(f"order {order} failed: {error}")
            sentinel = next(sentinels)

        time.sleep(options.pause)


if __name__ == "__main__":
    main()
