#!/bin/bash
# From a fresh clone to the first screen of `make run`: HEAD beside an earlier commit.  What is not
# committed is not measured.  Each figure is the median of PAIRS alternating pairs (default 1).
set -u
cd "$(dirname "$0")/../../.." || exit 2
. tests/tools/bench/lib.sh
commit=2ccc7c016b10386f9e73577e85bf0b985f7359f7
short=${commit:0:7}

has_commit "$commit" || exit 0

# measure NAME COMMIT: appends "CPU seconds, wall seconds, objects" to $work/NAME.  The empty
# environment keeps the caller's flags and settings away.
measure() {
    local clone=$work/clone seconds
    rm -rf "$clone"
    git clone -q --no-checkout . "$clone" && git -C "$clone" checkout -q --detach "$2" || return
    seconds=$(env -i PATH="$PATH" HOME="$work" TERM=xterm LC_ALL=C.UTF-8 CCACHE_DISABLE=1 \
        tests/tools/bench/first_screen.py make -C "$clone" run) || return
    echo "$seconds $(find "$clone/build" -name '*.o' | grep -c .)" >> "$work/$1"
}
objects() { tail -n 1 "$work/$1" | cut -d' ' -f3; } # NAME

for _ in $(seq "${PAIRS:-1}"); do
    measure old "$commit" && measure new "$(git rev-parse HEAD)" || exit
done
echo "from a fresh clone to the first screen of \`make run\`, CPU time | $(gain 1) times less than commit $short | $(instead 1 s), user and system; $(objects new) objects instead of $(objects old); no ccache"
echo "the same, wall time | $(gain 2) times less | $(instead 2 s)"
