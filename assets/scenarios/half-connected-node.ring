# A node hears all others but is not heard, so messages get stuck there
nodes 4
quorum majority
hop 20ms

say D is the last node before A. The link from D to A is about to be cut, in
say this direction only, so no heartbeat will return to A round the ring.
+0s  expect leader A within 5s
+0s  cut D > A
+0s  expect stable for 2s

say A still leads. When its heartbeat did not return, it asked each node
say directly. Now the link from D to B is cut as well, so only C still hears D.
+0s  cut D > B
+0s  expect stable for 2s
+0s  expect agreement in A B C within 0s

say The ring does not skip D, because D acknowledges every message. But B and C
say answer A directly, and three votes of four are enough.
say Heal the network (press h).
ask heal
+0s  expect agreement within 10s
+0s  expect stable for 1s

needs ranked nodes, of which the first in the alphabet wins
