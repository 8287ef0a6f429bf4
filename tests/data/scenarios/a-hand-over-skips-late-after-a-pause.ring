# The late answer of the paused C makes B wait twice as long for a hop. So its
# resignation is slow to pass the dead C, and the hand-over may take over 3R.
nodes 3
quorum majority
seed 2900
hop 1ms
heartbeat 100ms
lease 229ms
vote-timeout 233627us
pre-vote-interval 58ms
hop-timeout 25ms
drift 10000
engine sim
ring A B C
443892us kill A
1051323us kill B
1308313us pause C
1616635us revive B
1749744us revive A
1954505us resume C
2079284us kill C
2079285us resign B
+0s expect leader in A within 1s
