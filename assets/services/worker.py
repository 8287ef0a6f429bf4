# A job that only one instance may run, with a lock in Redis. It looks right, but it is not.
#
#     sudo apt install redis-server python3-redis
#     ringleader survey --store redis --lease 5s --works 'processing batch' -- python3 worker.py
import itertools, threading, time
import redis

lock = redis.Redis().lock("job", timeout=5, thread_local=False)
lock.acquire()

def keep_the_lock():
    while lock.reacquire():
        time.sleep(1)

threading.Thread(target=keep_the_lock, daemon=True).start()
for batch in itertools.count(1):
    print("processing batch", batch)
    time.sleep(0.1)
