# APScheduler 3, with a job store in Redis shared by all instances. Each run seems to go to one
# instance, but nothing locks the store, as APScheduler's FAQ warns. It fails without a fault.
#
#     sudo apt install redis-server python3-redis python3-apscheduler
#     ringleader survey --store redis --every 2s --begins 'begin report (?P<job>\d+)' \
#         --ends 'end report (?P<job>\d+)' -- python3 apscheduler-shared-store.py
import time

from apscheduler.jobstores.redis import RedisJobStore
from apscheduler.schedulers.blocking import BlockingScheduler

PERIOD_S = 2


def report():
    period = int(time.time() / PERIOD_S)  # APScheduler does not tell a job when it was due
    print("begin report", period)
    time.sleep(0.5)
    print("end report", period)


scheduler = BlockingScheduler(jobstores={"default": RedisJobStore()}, timezone="UTC")
scheduler.add_job(report, "cron", second=f"*/{PERIOD_S}", id="report", replace_existing=True)
scheduler.start()
