# Any system: a rolling restart, as in an upgrade
# ringleader run rolling-restart -- etcd
#
# The next node is shut down only when the last one has rejoined, and writes succeed.
for each X
+0s  shutdown X
+0s  expect role X down within 20P
+0s  revive X
+0s  expect ready within 20P
+0s  expect writes within 20P
done
+0s  expect nothing lost

requires crash-recovery
