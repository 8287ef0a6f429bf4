# The late reply of the paused C doubles B's hop timeout. B's resignation is then slow to skip C,
# which is down, so the handover may take more than three ring times.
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
