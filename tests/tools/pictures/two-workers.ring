# Recorded as worker.jsonl, in assets/services:
# ringleader run two-workers.ring --trace worker.jsonl --store redis --works 'processing batch' -- python3 worker.py
6s   partition leader
+18s end
