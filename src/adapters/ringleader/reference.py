"""Generates the Python part of `ringleader help adapter`: this package's source, without code."""

import ast
from collections.abc import Iterator, Sequence
from pathlib import Path

# The names that an adapter imports, by module. () selects all public names.
_MODULES: dict[str, Sequence[str]] = {
    "system": ("System", "Role", "action", "Cost", "Advice"),
    "client": ("Client",),
    "verbs": ("main",),
    "node": (),
    "errors": ("Failed", "Refused", "UsageError", "attempt", "wait_until"),
    "server": ("Server", "stop_server", "start_server", "run_manager"),
    "process": ("run_program", "add_wrapper"),
    "shared.http": ("http_request", "HttpError"),
    "options": ("Option",),
    "library": ("Library",),
    "assignment": ("FileKind",),
}


def _name(statement: ast.stmt) -> str:
    """Returns the public name that a statement defines, or ""."""
    match statement:
        case (
            ast.FunctionDef(name=name)
            | ast.ClassDef(name=name)
            | ast.Assign(targets=[ast.Name(id=name)])
            | ast.AnnAssign(target=ast.Name(id=name))
        ):
            return name if name == "__init__" or not name.startswith("_") else ""
    return ""


def _outline(statement: ast.stmt, lines: Sequence[str]) -> Iterator[str]:
    """Yields a definition and the comments above it. Of a function's body, only the docstring and a
    constant result remain."""
    first = min(item.lineno for item in [statement, *getattr(statement, "decorator_list", ())]) - 1
    while lines[first - 1].lstrip().startswith("#") or not lines[first - 1]:
        first -= 1
    if not isinstance(statement, ast.FunctionDef | ast.ClassDef):
        yield from lines[first : statement.end_lineno]
        return

    body = statement.body
    has_docstring = ast.get_docstring(statement) is not None
    yield from lines[first : body[0].end_lineno if has_docstring else body[0].lineno - 1]
    match statement, body[has_docstring:]:
        case ast.ClassDef(), members:
            for member in filter(_name, members):
                yield from _outline(member, lines)
        case _, [ast.Return(value=ast.Constant()) as result]:
            yield lines[result.lineno - 1]


def _module_text(module: str, names: Sequence[str]) -> str:
    source = (Path(__file__).parent / f"{module.replace('.', '/')}.py").read_text("utf-8")
    public = {_name(statement): statement for statement in filter(_name, ast.parse(source).body)}
    lines = source.split("\n")
    outline = (line for name in names or public for line in _outline(public[name], lines))
    body = "\n".join(outline).strip("\n").replace("\n\n\n", "\n\n")
    return f"# ======== ringleader.{module} ========\n\n{body}"


def reference_text() -> str:
    return "\n\n".join(_module_text(module, names) for module, names in _MODULES.items())
