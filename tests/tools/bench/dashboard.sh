#!/bin/bash
# The dashboard beside a build of the last commit that drew without curses, then beside htop and
# btop.  PARTS=earlier or PARTS=monitors measures only that.
set -u
cd "$(dirname "$0")/../../.." || exit 2
. tests/tools/bench/lib.sh
commit=2873b38aae828ac43815a81d34015e0459f19c72
short=${commit:0:7}
measure=$BUILD/tests/tools/bench/dashboard

part_earlier() {
    build_commit "$commit" || return 0
    "$measure" "build/earlier/$short/build/ringleader" "commit $short"
}
part_monitors() { "$measure"; }

for part in ${PARTS:-earlier monitors}; do "part_$part" || exit; done
