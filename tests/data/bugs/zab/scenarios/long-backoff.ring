# The interval between unanswered notifications doubles up to a minute.
# Source: apache/zookeeper#747 (ZOOKEEPER-3218)
# Fails with recovery: ringleader run scenarios/long-backoff.ring -- python3 zab.py long-backoff
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

0s      expect agreement within 1s
+100ms  partition A | B | C
+8s     heal
+3s     end
