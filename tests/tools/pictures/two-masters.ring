# Recorded as redis.jsonl: ringleader run two-masters.ring --trace redis.jsonl --timeouts short -- redis
3s   isolate leader
+9s  heal
+0s  expect agreement within 30s
