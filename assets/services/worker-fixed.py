# worker.py, fixed. It renews the lock before each batch, and waits for Redis for less time than
# the lock lasts. If either fails, it ends with an exception, and its supervisor starts it again.
#
#     sudo apt install redis-server python3-redis
#     ringleader survey --store redis --lease 5s --works 'processing batch' -- python3 worker-fixed.py
import itertools, time
import redis

lock = redis.Redis(socket_timeout=2).lock("job", timeout=5)
lock.acquire()

for batch in itertools.count(1):
    lock.reacquire()
    print("processing batch", batch)
    time.sleep(0.1)
