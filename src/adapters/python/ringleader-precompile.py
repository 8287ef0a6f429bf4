"""ringleader-precompile.py FILE: prepares the unpacked file of a system for being started often.

It compiles the file to FILEc, and what that loads from its folder into __pycache__. It then writes
FILE.python, with the words by which a shell starts this very interpreter: `python3` may be a slow
wrapper, as with pyenv.
"""
import os
import sys
from importlib.machinery import SourceFileLoader

ENDING = "-system.py"
# These need only the standard library, so -S can spare them the search for installed packages.
WITHOUT_PACKAGES = ("etcd", "keepalived", "kubernetes", "memcached", "nats", "redis",
                    "redis-cluster", "valkey", "valkey-cluster", "vault")


def compile_to_cache(path):
    return SourceFileLoader("file", path).get_code("file")


def main(path):
    sys.dont_write_bytecode, sys.pycache_prefix = False, None
    folder, name = os.path.split(path)
    compile_to_cache(f"{folder}/ringleader_system.py")
    code = compile_to_cache(path)
    for word in code.co_consts if "run_built_in" in code.co_names else ():
        if os.path.exists(other := f"{folder}/{word}{ENDING}"):
            compile_to_cache(other)

    cached = f"{name.removesuffix('.py')}.{sys.implementation.cache_tag}.pyc"
    os.link(f"{folder}/__pycache__/{cached}", f"{path}c")

    program = sys.executable.replace("'", r"'\''")
    flags = " -S" if name.removesuffix(ENDING) in WITHOUT_PACKAGES else ""
    with open(f"{path}.python", "wb") as note:
        note.write(os.fsencode(f"'{program}'{flags}\n"))


main(sys.argv[1])
