# The preferred candidate reaches too few nodes, so another must lead
nodes 4
quorum majority
hop 20ms

say A leads. The links from A to C and from D to A are about to be cut. Then B
say is the only node that both hears A and can answer it.
+0s  expect leader A within 5s
+0s  cut A > C
+0s  cut D > A
+0s  expect no leader within 10s

say Two votes of four are too few, so A's lease expired. A keeps trying to be
say elected, without success. The others let it try once, because its name has
say priority. Then they start pre-votes of their own.
+0s  expect leader in B C D within 10s
+0s  expect stable for 2s
+0s  expect agreement in B C D within 0s

say B, C and D reach each other, so one of them leads.
say Heal the network (press h).
ask heal
+0s  expect agreement within 10s
+0s  expect stable for 1s

needs ranked nodes, of which the first in the alphabet wins
