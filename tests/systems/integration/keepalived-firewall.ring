# Each rule stops its own packets, and no others.
# ringleader run keepalived-firewall.ring --overlap 60s --timeouts short -- keepalived
+0s  block leader vrrp outbound with next
+0s  expect role B leader within 20P
+0s  unblock leader vrrp outbound with next
+0s  expect agreement within 20P
+0s  block C multicast
+0s  expect role C leader within 20P
+0s  heal
+0s  expect agreement within 20P
+0s  block A icmp
+0s  expect writes within 30P
+0s  block A with external
+0s  expect writes B within 20P
+0s  heal
+0s  block B arp with external
+0s  kill A
+0s  expect writes C within 20P
+0s  heal
+0s  expect writes within 30P
# B hears C again, but C does not hear B.
+0s  cut B C
+0s  heal C > B
+0s  expect role C leader within 20P
+0s  heal B > C
+0s  expect role C follower within 20P
