#!/bin/sh
# Print the man page: ringleader.1.md, with its comment replaced by the program's reference text.
# Usage: man.sh PROGRAM
set -eu
page=$(dirname "$0")/../assets/ringleader.1.md
reference=$("$1" list reference)
{
    echo "source: $("$1" --version)"
    sed '/^<!--/,$d' "$page"
    printf '%s\n' "$reference"
    sed '1,/^<!--/d' "$page"
} | lowdown -s -Tman --out-no-smarty | sed 's/\\fC/\\fB/g' # lowdown 1.0 names a font for code that terminals lack
