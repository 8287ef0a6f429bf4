"""adapter.py REFERENCE - prints what the source has, and the text of `help adapter` lacks."""

import ast
import inspect
import re
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, "src/adapters")
import ringleader  # noqa: E402
from ringleader import description, node, verbs  # noqa: E402
from ringleader.systems.etcd import Etcd  # noqa: E402

reference = Path(sys.argv[1]).read_text()
c_source = "".join(path.read_text() for path in Path("src/systems").rglob("*.c"))


def require(kind, names, pattern):
    assert names, f"found no {kind} in the source"
    for name in sorted(set(names)):
        if not re.search(pattern.replace("NAME", re.escape(name)), reference, re.MULTILINE):
            print(kind, name)


def public(owner):
    return [name for name in {**vars(owner), **inspect.get_annotations(owner)} if name[0] != "_"]


system = Etcd()
require("verb", [*verbs.verb_handlers(system), "agent"], r"^  NAME  ")

generated = ast.walk(ast.parse(inspect.getsource(description)))
yielded = (item.value for item in generated if isinstance(item, ast.Yield))
keys = [pair.elts[0].value for pair in yielded if isinstance(pair.elts[0], ast.Constant)]
keys += [key for key, _ in description._header_lines(system)]
keys += re.findall(r'adapter_file_\w*value\([^,()]+, "([^"]+)"', c_source)
require("metadata", keys, r"^  # NAME: ")

require("name", ringleader.__all__, r"^(class|def) NAME\b")
helpers = [name for name in public(node) if name.isupper()]
helpers += [name for name in public(node) if getattr(vars(node)[name], "__module__", "") == node.__name__]
require("helper", helpers, r"^(class |def )?NAME\b")

for owner in ringleader.System, ringleader.Client:
    methods = [name for name in public(owner) if inspect.isroutine(vars(owner).get(name))]
    methods = [name for name in methods if not isinstance(vars(owner)[name], ringleader.Option)]
    require("method", methods, r'^    def NAME\(.*\n +"""')
    for name in set(public(owner)) - set(methods):
        require("attribute", [name], r"^    NAME[ :](.*  # |= Option)|^    # .*\n    NAME[ :]")
