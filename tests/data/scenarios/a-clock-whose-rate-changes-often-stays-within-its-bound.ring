# Each rate change used to lose up to a microsecond. With a change every microsecond, A's clock
# stood still, and its lease outlasted its votes (lease within votes).
nodes 3
quorum majority
engine sim
hop 1us

0s      drift A -10000
+0s     drift B C 10000
+0s     expect leader A within 1s
+1us    drift A -10000
+1us    drift A -10000
+1us    drift A -10000
+1us    drift A -10000
+1us    drift A -10000
+1us    drift A -10000
+1s     expect agreement within 0s
