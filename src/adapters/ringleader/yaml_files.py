"""Parses YAML within the limits of user_files.py. No error quotes a value."""

import re
from functools import cache
from typing import Any

from ringleader.errors import UsageError
from ringleader.library import Library
from ringleader.user_files import check_depth, check_expansion, check_tree, file_error, line_at

yaml = Library("yaml", title="PyYAML")

# libyaml is ten times faster than PyYAML's own parser, and accepts the tabs that Go's servers do.
FAST_LOADER = "CSafeLoader"

_CONTROL_CHARACTER = re.compile(r"[\0-\x08\x0b-\x1f\x7f-\x84\x86-\x9f\ufffe\uffff]")
_MISSING_SPACE = re.compile(r" *[\w.-]+:(?!//)\S")


@cache
def _loader(name: str) -> Any:
    """Returns a class of PyYAML, whose errors for values such as 2024-13-01 have a position."""
    base = getattr(yaml, name, None) or getattr(yaml, name.removeprefix("C"))

    def construct_object(self: Any, node: Any, deep: bool = False) -> Any:
        try:
            value = base.construct_object(self, node, deep)
            str(value if isinstance(value, int) else "")  # fails for thousands of digits
        except (ValueError, LookupError, AttributeError, TypeError, OverflowError):
            problem = f"this is not a valid {node.tag.rpartition(':')[2]}; put it in quotes"
            raise yaml.MarkedYAMLError(problem=problem, problem_mark=node.start_mark) from None
        return value

    return type(name, (base,), {"construct_object": construct_object})


def _check_events(name: str, text: str) -> None:
    """Applies the limits before anything is built: merge keys are expanded while loading."""
    added = 0  # characters, by the aliases so far
    lengths: dict[str, int] = {}  # of each anchor's expanded text
    opened: list[tuple[str, int]] = []  # the anchor and expanded position of each open collection
    for event in yaml.parse(text, _loader(FAST_LOADER)):
        start, end, line = event.start_mark.index, event.end_mark.index, event.start_mark.line + 1
        if isinstance(event, yaml.ScalarEvent):
            lengths[event.anchor] = end - start
        elif isinstance(event, yaml.CollectionStartEvent):
            opened.append((event.anchor, start + added))
            check_depth(name, len(opened), line)
        elif isinstance(event, yaml.CollectionEndEvent):
            anchor, position = opened.pop()
            lengths[anchor] = end + added - position
        elif isinstance(event, yaml.AliasEvent):
            if any(anchor == event.anchor for anchor, _ in opened):
                raise file_error(name, "this alias is inside the value that it refers to", line)
            added += lengths.get(event.anchor, 0)
            check_expansion(name, len(text) + added, "aliases", line)


def _syntax_error(name: str, text: str, error: Any) -> UsageError:
    # The message would quote a password that starts with * or ! as an alias or tag.
    context, problem = (
        re.sub(r"""(alias|anchor|tag|handle) ['"].*""", r"\1", part or "")
        for part in (error.context, error.problem)
    )
    line = error.problem_mark.line + 1
    start = error.context_mark.line + 1 if error.context_mark else line
    if context.startswith(("while scanning a simple key", "while scanning a quoted")):
        line = start  # the parser notices only later that this has no end
    elif start != line:
        context += f" from line {start}"

    lines = text.split("\n")[:line]
    used = (i for i in reversed(range(len(lines) - 1)) if re.match(r"\s*[^\s#]", lines[i]))
    previous = next(used, len(lines) - 1)  # the parser may notice a mistake one line later
    follows_text = "mapping values" in problem or "<document start>" in problem
    if follows_text and _MISSING_SPACE.match(lines[previous]):
        line, cause = previous + 1, "a space is missing after the colon"
    elif "simple key" in context and _MISSING_SPACE.match(lines[-1]):
        cause = "a space is missing after the colon"
    elif "cannot start any token" in problem and "\t" in lines[-1]:
        cause = "a tab cannot be here; use spaces"
    elif "cannot start any token" in problem:
        cause = "only text in quotes can begin with `, @ or %"
    elif spaces := [i for i in (previous, len(lines) - 1) if "\xa0" in lines[i]]:
        line, cause = spaces[0] + 1, "a no-break space is no space; replace it"
    elif context.startswith("while") or not context:
        cause = f"{problem} {context}".strip()
    else:
        cause = f"{context}, {problem}"
    return file_error(name, f"invalid YAML: {cause}", line)


@cache
def load_yaml(name: str, text: str, loader: str = FAST_LOADER) -> Any:
    """Returns the parsed text, or raises UsageError. Each file is inspected several times, so the
    result is cached, and must not be modified. `loader` names a class of PyYAML."""
    if control := _CONTROL_CHARACTER.search(text):
        problem = f"invalid YAML: it has the control character U+{ord(control[0]):04X}"
        raise file_error(name, problem, line_at(text, control.start()))

    try:
        _check_events(name, text)
        tree = yaml.load(text, _loader(loader))
    except yaml.MarkedYAMLError as error:
        raise _syntax_error(name, text, error) from None
    check_tree(name, tree, "aliases")
    return tree
