# A one-way partition: the leader can send, but receives nothing

say The leader's inbound links are about to be cut, but not its outbound ones.
say The others will hear its heartbeats and vote, but no vote will reach it.
+0s  cut others > leader
+0s  expect leader in others within 20P
+0s  expect agreement in others within 20P

say The old leader's lease expired, although all nodes heard it. A vote counts
say only when it has reached the leader.
say Heal the network (press h).
ask heal
+0s  expect agreement within 20P
+0s  expect stable for 1P

needs leases, so that a leader without a majority stops by itself
