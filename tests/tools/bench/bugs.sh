#!/bin/bash
# How soon `test` finds the mistakes of tests/data/bugs and other broken programs and rules, beside `test`
# of an earlier commit; and that correct programs pass it for ten minutes.  See bugs.py.
set -u
cd "$(dirname "$0")/../../.." || exit 2
. tests/tools/bench/lib.sh
commit=2ccc7c016b10386f9e73577e85bf0b985f7359f7

build_commit "$commit" || exit 0
exec_python=$(python3 -c 'import sys; print(sys.executable)') # behind any slow wrapper
"$exec_python" tests/tools/bench/bugs.py "$program" "build/earlier/${commit:0:7}/build/ringleader" "${commit:0:7}"
