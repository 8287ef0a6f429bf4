# Late acknowledgements double B's hop timeout until it exceeds the pre-vote interval. When A is
# then isolated, B must still skip it and lead: `quorum none` has no direct fallback.
nodes 2
quorum none
hop 1ms
hop-timeout 25ms
heartbeat 100ms
lease 1s
pre-vote-interval 54ms
1s delay 150ms A > B
3s isolate A
+0s expect violation single-leader within 3s
