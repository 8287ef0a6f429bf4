# A follower returns after a long isolation, and the leader stays

say The node after the leader is about to be isolated. It will soon start one
say pre-vote after another. Watch its term.
+0s  isolate next
+0s  expect stable for 4P

say Its term does not rise, because its pre-votes fail. Otherwise it would
say return with the highest term, and force a healthy leader to step down.
say Now the network heals.
+0s  heal
+0s  expect no leader in others within 0s
+0s  expect agreement within 20P
+0s  expect stable for 1P

suits elections that count votes
