"""Does what `python3 -m ringleader` does, but imports nothing from the current folder."""

import runpy

runpy.run_module("ringleader", run_name="__main__", alter_sys=True)
