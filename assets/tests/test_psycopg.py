"""psycopg 3 on Patroni: ringleader with patroni --timeouts short -- pytest test_psycopg.py"""

import itertools
import os

import psycopg
import pytest

TUNED = {"tcp_user_timeout": 1000, "connect_timeout": 2}  # in milliseconds, and in seconds
HANGS = pytest.mark.xfail(
    reason="without tcp_user_timeout, libpq keeps waiting for the old primary",
    raises=pytest.fail.Exception,
    strict=True,
)


class Shop:
    """Keeps one connection, and replaces it after a failure."""

    def __init__(self, options):
        self.options = options
        self.connection = None
        # DATABASE_URL names all hosts, but psycopg 3.1.7 gives up if the first one is silent.
        self.hosts = itertools.cycle(os.environ["STORE_HOSTS"].split(","))

    def connect(self):
        address = {"host": next(self.hosts), "port": 5432, "user": "postgres"}
        return psycopg.connect(
            **address, target_session_attrs="read-write", autocommit=True, **self.options
        )

    def execute(self, query):
        """Repeats the query until it succeeds, so it must be safe to execute twice."""
        while True:
            try:
                self.connection = self.connection or self.connect()
                return self.connection.execute(query)
            except psycopg.OperationalError:
                self.connection = None


@pytest.mark.parametrize("options", [TUNED, pytest.param({}, marks=HANGS)], ids=["tuned", "default"])
def test_orders_are_saved_after_a_power_loss(do, deadline, options):
    shop = Shop(options)
    shop.execute("drop table if exists orders; create table orders (id int primary key)")

    do("expect ready; kill leader; expect leader in others")  # ready: the standbys have the table
    deadline(10)
    shop.execute("insert into orders values (1) on conflict do nothing")
    assert shop.execute("select id from orders").fetchall() == [(1,)]
