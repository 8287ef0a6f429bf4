"""Spares the garbage collector, at each exit of a node program, a walk over Python's own objects."""
import gc

gc.freeze()
