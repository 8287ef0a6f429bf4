"""locks.py NAME - a service for a store that has no example in assets/services.

It finds the store only by the variables of the store's file, so that a wrong one fails a test.
"""
import contextlib
import os
import sys
import time
import uuid

ENV, ME, LEASE_S = os.environ, uuid.uuid4().hex, 5


# Each of these waits for the lock, and then yields once for each batch while it holds it.

def mariadb():
    """Locks a row, using a user name and a database that the server does not have."""
    import pymysql
    cursor = pymysql.connect(host=ENV["MYSQL_HOST"], port=int(ENV["MYSQL_PORT"]), user="shop",
                             password="secret", database="orders").cursor()
    cursor.execute("SET innodb_lock_wait_timeout = 1000")
    while cursor.execute("SELECT id FROM jobs WHERE id = 1 FOR UPDATE"):
        yield


def postgres():
    """Like the above, through localhost."""
    import psycopg2
    cursor = psycopg2.connect("postgresql://shop:secret@localhost/orders").cursor()
    while True:
        cursor.execute("SELECT id FROM jobs WHERE id = 1 FOR UPDATE")
        yield


def memcached():
    from pymemcache import Client
    client = Client(ENV["MEMCACHED_SERVERS"], timeout=2, default_noreply=False)
    while not client.add("job", ME, expire=LEASE_S):
        time.sleep(0.1)
    while True:
        holder, version = client.gets("job")
        if holder != ME.encode() or not client.cas("job", ME, version, expire=LEASE_S):
            return
        yield


def hold_in_redis(client):
    with client.lock("job", timeout=LEASE_S) as lock:
        while lock.reacquire():
            yield


def sentinel():
    import redis
    sentinels = [address.split(":") for address in ENV["REDIS_SENTINELS"].split(",")]
    return hold_in_redis(redis.Sentinel(sentinels, socket_timeout=1)
                         .master_for(ENV["REDIS_SENTINEL_MASTER"]))


def redis_cluster():
    import redis
    return hold_in_redis(redis.RedisCluster.from_url(ENV["REDIS_URL"], socket_timeout=2))


def mongodb():
    import pymongo
    locks = pymongo.MongoClient(ENV["MONGODB_URI"], timeoutMS=2000).shop.locks
    while True:
        mine_or_free = {"_id": "job", "$or": [{"holder": ME}, {"until": {"$lt": time.time()}}]}
        with contextlib.suppress(pymongo.errors.DuplicateKeyError):
            locks.update_one(mine_or_free, {"$set": {"holder": ME, "until": time.time() + LEASE_S}},
                             upsert=True)
            yield
        time.sleep(0.05)


def rabbitmq():
    """Only one connection can have an exclusive queue."""
    import pika
    connection = pika.BlockingConnection(pika.URLParameters(ENV["AMQP_URL"]))
    while True:
        with contextlib.suppress(pika.exceptions.ChannelClosedByBroker):
            connection.channel().queue_declare("job", exclusive=True)
            break
        time.sleep(0.2)
    while True:
        connection.process_data_events()
        yield


for batch, _ in enumerate(globals()[sys.argv[1].replace("-", "_")](), 1):
    print("processing batch", batch)
    time.sleep(0.1)
sys.exit("the lock is lost")
