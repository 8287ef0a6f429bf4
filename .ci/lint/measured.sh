#!/bin/sh
# The tables of real systems in the manual and in README.md are those that the JSON in assets/manual/measured gives.
exec tests/tools/measure/tables.py check
