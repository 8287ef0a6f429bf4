# An advisory lock of PostgreSQL, taken with psycopg2. It has no lease: it is held until the server
# sees the session end.
#
#     sudo apt install postgresql python3-psycopg2
#     ringleader survey --store postgres --works 'processing batch' -- python3 psycopg2-advisory-lock.py
import itertools
import os
import time

import psycopg2

JOB = 42  # advisory locks are named by numbers

connection = psycopg2.connect(os.getenv("DATABASE_URL", "postgresql://postgres@localhost"))
connection.autocommit = True
connection.cursor().execute("SELECT pg_advisory_lock(%s)", [JOB])

for batch in itertools.count(1):
    print("processing batch", batch)
    time.sleep(0.1)
