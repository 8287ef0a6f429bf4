"""redis-py on Sentinel: ringleader with redis --timeouts short -- pytest test_redis_py.py"""

import os

import pytest
import redis
from redis.backoff import ConstantBackoff
from redis.retry import Retry

TUNED = {
    "socket_timeout": 1,  # also applies to connecting, and to the Sentinels
    "retry": Retry(ConstantBackoff(0.5), 20),
    "retry_on_error": [redis.ConnectionError, redis.TimeoutError],
}
HANGS = pytest.mark.xfail(
    reason="without socket_timeout, redis-py 4.3 keeps waiting for the old master",
    raises=pytest.fail.Exception,
    strict=True,
)


@pytest.mark.parametrize("options", [TUNED, pytest.param({}, marks=HANGS)], ids=["tuned", "default"])
def test_orders_are_saved_after_a_power_loss(do, deadline, options):
    sentinels = [address.split(":") for address in os.environ["REDIS_SENTINELS"].split(",")]
    shop = redis.Sentinel(sentinels, **options).master_for(os.environ["REDIS_MASTER"])
    shop.set("order", "placed")

    do("kill leader; expect leader in others")
    deadline(10)
    shop.set("order", "paid")
    assert shop.get("order") == b"paid"
