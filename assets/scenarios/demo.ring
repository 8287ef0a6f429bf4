# A short tour: an election, a failover, a partition, a recovery

say All nodes start at once. The first in the alphabet should win the election.
expect agreement within 20s

+500ms say The leader is killed. No other node may lead until its lease has expired.
kill leader
expect no leader within 20s
expect agreement within 20s

+500ms say The killed node is revived. The new leader stays.
revive all
expect agreement within 20s

+2P say The leader is isolated. The others elect a new one if they are a majority.
partition leader | others
expect no leader in old-leader within 20s

+4P say The partition heals, and all nodes agree on one leader again.
heal
expect agreement within 20s

needs ranked nodes, of which the first in the alphabet wins
