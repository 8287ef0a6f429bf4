# The Lock of redis-py, with the client's default settings. It is renewed after every tenth batch.
# If the lock is lost, reacquire() raises an exception, which ends the service.
#
#     sudo apt install redis-server python3-redis
#     ringleader survey --store redis --lease 5s --works 'processing batch' -- python3 redis-py-lock.py
import itertools
import os
import time

import redis

client = redis.from_url(os.getenv("REDIS_URL", "redis://localhost"))

with client.lock("job", timeout=5) as lock:
    for batch in itertools.count(1):
        print("processing batch", batch)
        time.sleep(0.1)
        if batch % 10 == 0:
            lock.reacquire()
