#!/bin/sh
# The files of all systems are valid Python, also those that no test here can run.
exec python3 -c 'import sys
for path in sys.argv[1:]:
    with open(path, "rb") as file:
        compile(file.read(), path, "exec")' src/adapters/systems/*.py src/adapters/python/*.py
