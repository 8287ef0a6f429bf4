# A scheduled job without a library. Each period has a key in Redis, and the instance that creates
# the key runs the job. A crash loses that one job, but on SIGTERM the instance finishes it first.
#
#     sudo apt install redis-server python3-redis
#     ringleader survey --store redis --every 5s --begins 'begin report (?P<job>\d+)' \
#         --ends 'end report (?P<job>\d+)' -- python3 cron-set-nx.py
import signal, threading, time
import redis

PERIOD_S, DAY_S = 5, 86400

store = redis.Redis(socket_timeout=2)
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())

while not stopping.wait(PERIOD_S - time.time() % PERIOD_S):
    period = round(time.time() / PERIOD_S)
    if store.set(f"report:{period}", "taken", nx=True, ex=DAY_S):
        print("begin report", period)
        time.sleep(0.5)
        print("end report", period)
