# A power loss: all nodes die at once, return, and elect again

say A power loss is about to kill all nodes at once. They will lose what they
say have in memory, but not what is on their disks.
+0s  expect agreement within 20P
+0s  kill all

say On its disk each node finds its term, and the node that it voted for in that
say term. The power comes back now.
+0s  expect role all down within 20P
+0s  revive all

say The nodes do not know when their votes expire, so each waits for a whole
say vote timeout. Then they elect a leader in a new term.
+0s  expect agreement within 20P
+0s  built-in expect term leader >= 2 within 20P
+0s  built-in expect stable for 1P

requires outage-recovery
