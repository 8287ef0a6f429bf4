#!/bin/sh
# `make clean GOAL` in a built tree builds GOAL anew, also with many jobs.  One layer shows it.
set -eu
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
tar c Makefile .ci include src | tar x -C "$copy"
cd "$copy"
unset MAKEFLAGS MAKELEVEL BUILD SAN

make -s LAYERS=base CFLAGS=-O0 lib > /dev/null
make -s LAYERS=base CFLAGS=-O0 -j8 clean lib > /dev/null
ls build/*/libringleader.a > /dev/null
