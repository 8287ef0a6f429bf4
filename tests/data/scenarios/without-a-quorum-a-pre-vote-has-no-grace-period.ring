# E's pre-vote reaches F just before F's vote expires.  If F passed it on, E would lead without F's
# vote, and F would then lead the same term.
nodes 6
quorum none
seed 1408
hop 1ms
heartbeat 262ms
lease 655ms
vote-timeout 668233us
pre-vote-interval 262ms
hop-timeout 25ms
drift 10000
engine sim
ring A B C D E F
12001us kill A
683234us kill B
1888467us delay 11251us
2194471us resign C
2194471us kill C
2285229us kill D
2848ms delay 0s
2939960us resign E
+0s expect leader
