# A production file holds: its watchdog reboots a leader whose Patroni hangs, and nothing is lost.
# ringleader run patroni-config.ring --config tests/data/configs/patroni.yml -- patroni
+1s  pause-manager leader
+0s  expect fenced old-leader within 3P
+0s  expect ready within 5P
+0s  expect writes within 5P
