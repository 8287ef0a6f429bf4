#!/bin/sh
# Checks that `make clean GOAL` rebuilds GOAL in a built tree, also with parallel jobs.
set -eu
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
tar c Makefile .ci include src | tar x -C "$copy"
cd "$copy"
unset MAKEFLAGS MAKELEVEL BUILD SAN

object=build/one/$(cd src && find . -name rng.c | sed 's,^[.]/,,; s,c$,o,')
make -s BUILD=build/one "$object" > /dev/null
make -s BUILD=build/one -j8 clean "$object" > /dev/null
ls "$object" > /dev/null
