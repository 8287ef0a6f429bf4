# One cut, two rings: one demands a majority, the other does not
nodes 5
quorum majority
hop 40ms

say Why should a leader need the votes of a majority? Cut a ring that asks for
say them, and one that does not, and compare.
+0s  expect agreement within 10s

say Press W (Shift and w) to see both at once.
wait key W

say On the left is the ring that you know, now with five nodes. On the right is
say the same one without a quorum: a node leads as soon as those that it can
say reach agree. What you do now happens to both.

say A and B will be cut off from C, D and E. How many lead then on the right?
choice none
choice one
choice two

say Press p and then Enter to cut both rings, and watch A on both sides.
ask partition minority | majority
+0s  built-in expect no leader in minority within 20P
+0s  expect leader in majority within 20P
+0s  expect agreement in majority within 20P
+0s  expect leader in majority for 1P

say On the left, A got two votes where it needs three: it stopped, and then the
say others elected. On the right, A never stopped, and C was elected as well. Two
say leaders at once are called a split brain.
answer 3

say A client is somebody who uses the ring. On each side of the cut one has
say asked for a write, say a booking. Look at the lines with ✓: on the right
say both were confirmed. On the left, the client of A and B is kept waiting.

say When the cut heals, one leader stays, and all nodes take over its data. What
say becomes of the two confirmed writes on the right?
choice both are kept
choice one is gone

say Press h to heal the links.
ask heal
+0s  expect agreement within 20P
+0s  expect stable for 3P

say On the right C had to give way, and what it had confirmed is GONE: a booking
say that was promised, and is not there. On the left a client had to wait, and
say nothing is lost. That is what a majority is for.
answer 2

say Why did A win there, with the lower term? Without a majority a term proves
say nothing, since any node can take the next. So that ring falls back on the
say better name. It stays marked UNSAFE, for what has happened in it.

say The last line of each side counts the seconds in which nobody could act, and
say those in which two did harm. A gap can be waited out; harm cannot be undone.
say Next: how does a node notice that a leader is gone at all?

suits elections that count votes
