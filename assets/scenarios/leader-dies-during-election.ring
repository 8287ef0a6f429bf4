# The leader dies, and so does the candidate that would replace it
nodes 5
hop 20ms

say The leader is about to be killed. So is the next candidate, after it has
say requested votes but before it leads.
+0s  expect leader A within 10s
+0s  kill A
+0s  expect role B candidate within 10s
+0s  kill B

say Some nodes have already voted for B. Those votes stay valid although B is
say down. When they have expired, the ring elects another leader.
+0s  expect leader C within 10s
+0s  expect agreement within 10s
+0s  expect stable for 1s

needs ranked nodes, of which the first in the alphabet wins
