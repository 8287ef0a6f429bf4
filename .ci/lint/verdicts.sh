#!/bin/sh
# Checks that only one transcript spells out why a run passed.  `make golden` writes new output in full.
set -eu
pinned=tests/cli/run/verdict-wording.txt
reasons=$(sed -n 's/^PASS  [^:]*: \([^0-9]*\)$/\1/p' "$pinned")
[ -n "$reasons" ]
if grep -rn --include='*.txt' '^PASS ' tests | grep -v "^$pinned:" | grep -F "$reasons"; then
    echo "write [...] for these reasons: $pinned has their wording"
    exit 1
fi
