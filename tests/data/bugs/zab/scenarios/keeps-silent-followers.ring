# A leader counts and pings followers that no longer answer, so it never gives up.
# Source: palantir/atlasdb#2596; loosely ClickHouse/ClickHouse#54173
# Fails with recovery: ringleader run scenarios/keeps-silent-followers.ring -- python3 zab.py keeps-silent-followers
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

0s      expect agreement within 1s
+0s     expect leader C within 1s
# The leader hears nobody, but its pings still arrive.
+100ms  cut A > C
+0s     cut B > C
+4s     end
