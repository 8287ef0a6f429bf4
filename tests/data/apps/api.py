#!/usr/bin/python3
"""A web server on port 3000 that alternates between two connections, and prints nothing."""

import argparse
import itertools
from http.server import BaseHTTPRequestHandler, HTTPServer

import cluster
import redis

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--pinned", action="store_true", help="bug: one keeps the first master")
options = parser.parse_args()

first = cluster.client_of(cluster.master_address()) if options.pinned else None
pool = itertools.cycle([first or cluster.client_of_master(), cluster.client_of_master()])


class Orders(BaseHTTPRequestHandler):
    def do_GET(self):
        try:
            next(pool).incr("orders")
            self.send_response_only(200)
        except redis.RedisError:
            self.send_response_only(503)
        self.end_headers()


HTTPServer(("127.0.0.1", 3000), Orders).serve_forever()
