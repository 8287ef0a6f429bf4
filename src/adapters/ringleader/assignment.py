"""Assigns the --config files to nodes, and reads the member list from them.

For each kind of file:
  - `--config B:FILE` goes to B.
  - Files that differ in an identity or address go to the nodes that they name.
  - All other files go to all nodes, and each node gets its own identity.
  - A node's files are layered in order, with `B:FILE` last. If the format has no layers, `B:FILE`
    replaces the shared file, and any other combination is an error.
An included file goes to the same nodes as the file that includes it.
"""

import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from itertools import combinations
from pathlib import PurePath
from shlex import quote
from typing import Any, TypeVar

from ringleader import unsupported
from ringleader.config import ConfigFile
from ringleader.errors import UsageError
from ringleader.node import LETTERS, NODE, NODES
from ringleader.user_files import MAX_INCLUDES, check_expansion

T = TypeVar("T")


@dataclass(frozen=True)
class Member:
    """An entry of a member list."""

    names: Collection[str] = ()  # name, ID and host, matched against a file's identity
    kind: str = "member"  # or one of System.kinds, or a custom kind such as "observer"


@dataclass(frozen=True)
class Include:
    """An include directive. The matching files are in ConfigFile.parts, keyed by `path`."""

    path: str  # as written; only the last component is compared, and may have wildcards
    recognizes: Callable[[ConfigFile], bool] | None = None  # fallback if no file name matches


@dataclass(frozen=True)
class FileKind:
    """A file format that --config accepts. The callbacks must not modify the file. All except
    `matches` may raise ConfigFile.error()."""

    name: str  # conventional file name
    matches: Callable[[ConfigFile], object]  # detects the format by content alone
    # A command that prints the file inside a container, such as "cat /etc/NAME". If empty, the
    # format is accepted but not suggested. kubectl commands run outside the container.
    source: str
    is_layered: bool = False  # files can be merged; later settings win

    # Settings that must be unique in a cluster. Duplicates across nodes must be reproduced in the
    # test: see Assignment.identity_owner().
    identity: Callable[[ConfigFile], Mapping[str, object]] = lambda file: {}
    # Other settings that identify the file's node, such as its host or port. Generic values like
    # 0.0.0.0 must be omitted.
    address: Callable[[ConfigFile], Mapping[str, object]] = lambda file: {}
    # The complete member list. Empty if the file has none, or only seeds.
    members: Callable[[ConfigFile], Sequence[Member]] = lambda file: ()
    includes: Callable[[ConfigFile], Sequence[Include]] = lambda file: ()


class _Expansion:
    """Applies the limits to a file with all that it includes, directly or not, as often as it
    does."""

    def __init__(self, root: ConfigFile) -> None:
        self._root = root
        self._includes = 0
        self._length = len(root.text)

    def add(self, parts: Sequence[ConfigFile]) -> None:
        """Counts the files of one directive."""
        self._includes += max(1, len(parts))
        if self._includes > MAX_INCLUDES:
            problem = f"it has more than {MAX_INCLUDES:,} includes, with those of included files"
            raise self._root.error(problem)
        if parts:
            self._length += sum(len(part.text) for part in parts)
            check_expansion(self._root.name, self._length, "includes")


def _non_empty(settings: Mapping[str, object]) -> dict[str, str]:
    return {name: str(value) for name, value in settings.items() if value not in (None, "")}


def _ambiguous_files_error(files: Sequence[ConfigFile], problem: str) -> UsageError:
    pairs = zip(LETTERS, files, strict=False)
    form = " ".join(f"--config {quote(f'{letter}:{file.path}')}" for letter, file in pairs)
    return UsageError(f"{len(files)} files {problem}. Specify a node for each: {form}")


def _match_members(
    names: Sequence[Collection[str]], members: Sequence[Collection[str]]
) -> list[int]:
    """Returns the member index for each set of names, or [] unless all match uniquely."""
    found = [
        [i for i, member in enumerate(members) if {*name_set} & {*member}] for name_set in names
    ]
    indexes = [candidates[0] for candidates in found if len(candidates) == 1]
    return indexes if len(set(indexes)) == len(names) else []


class Assignment:
    """Maps nodes to configuration files. Integer node arguments are zero-based indexes.

    The constructor raises UsageError if a file is unsupported or its node is ambiguous."""

    def __init__(self, files: Sequence[ConfigFile], kinds: Sequence[FileKind]) -> None:
        self._kinds = kinds
        self._files = [file for file in files if kinds and not file.is_empty()]
        self._kind_of = {file.path: self._recognize(file) for file in self._files}
        self._files_by_node: list[dict[FileKind, list[ConfigFile]]] = []
        self._identities: list[dict[str, str]] = []
        self._addresses: list[dict[str, str]] = []
        self._included_paths: set[str] = set()
        self._copies: dict[tuple[ConfigFile, ...], ConfigFile] = {}
        self._cache: dict[tuple[object, ConfigFile], Any] = {}

        self.members: Sequence[Member] = ()  # in node order; empty without a member list
        self.highest_node = max((max(file.nodes, default=-1) for file in files), default=-1)
        # Nodes without their own file, which use the last file as a template.
        self.nodes_without_file: dict[FileKind, list[int]] = {}

        candidates = [self._attach_includes(node) for node in range(len(LETTERS))]
        for file in self._files:
            if not self._kind_of[file.path] and file.path not in self._included_paths:
                raise unsupported.rejection(
                    file, {item.name: item.source for item in kinds if item.source}
                )

        roots = [
            [item for item in node_files if item.path not in self._included_paths]
            for node_files in candidates
        ]
        self._read_members(dict.fromkeys(file for node_files in roots for file in node_files))
        for node, node_files in enumerate(roots):
            self._identities.append({})
            self._addresses.append({})
            self._files_by_node.append(
                {kind: self._choose(kind, node_files, node) for kind in kinds}
            )

    # ---- queries for adapters ----

    def parse(self, kind: FileKind, parser: Callable[[ConfigFile], T]) -> list[T]:
        """Parses this node's files of `kind`, in layer order. Outside a node, uses the first
        node's.

        The other nodes' files are also parsed, to record their secrets and changes."""
        results = {file: parser(file) for file in self.all_files(kind)}
        return [results[file] for file in self.files(kind)]

    def files(self, kind: FileKind, node: str = NODE) -> list[ConfigFile]:
        """Returns a node's files of `kind`: at most one, unless the kind is layered."""
        return self._files_by_node[self._index(node)][kind]

    def files_by_node(self, kind: FileKind) -> list[tuple[ConfigFile, ...]]:
        """Returns the files() of every possible node, by index. Also works outside a node."""
        return [tuple(by_kind[kind]) for by_kind in self._files_by_node]

    def layers(self, kind: FileKind) -> list[tuple[ConfigFile, ...]]:
        """Returns each distinct, non-empty result of files(), for checks across nodes."""
        return list(dict.fromkeys(filter(None, self.files_by_node(kind))))

    def all_files(self, kind: FileKind) -> list[ConfigFile]:
        """Returns all nodes' files of `kind`, without included files."""
        return list(dict.fromkeys(file for files in self.layers(kind) for file in files))

    def require(self, kind: FileKind) -> None:
        """Raises UsageError if only other nodes have a file of `kind`. Call it from check_options()
        if a node with default settings could not join them."""
        if self.layers(kind) and not self.files(kind):
            letter = LETTERS[self._index(NODE)]
            raise UsageError(f"{letter} needs a {kind.name}, too: --config {letter}:FILE")

    def member(self, node: str = NODE) -> Member:
        """Returns a node's entry in the member list, or a plain member if it has none."""
        index = self._index(node)
        return self.members[index] if index < len(self.members) else Member()

    def identity_owner(self, setting: str, node: str = NODE) -> str:
        """Returns the first node whose file has the same value for `setting` as `node`'s file,
        usually `node` itself. The adapter must give `node` the identity of the returned node."""
        value = self._identities[self._index(node)].get(setting)
        owners = zip(NODES, self._identities, strict=False)
        return next(
            (name for name, identity in owners if value and identity.get(setting) == value), node
        )

    def names_of(self, node: str) -> set[str]:
        """Returns a node's names and hosts, from its files and the member list."""
        index = self._index(node)
        values = *self._identities[index].values(), *self._addresses[index].values()
        return {*re.findall(r"[\w.-]+", " ".join([*values, *self.member(node).names]))}

    def described_names(self, kind: FileKind) -> list[set[str]]:
        """Returns the names and addresses of each node that the files of `kind` describe, for
        peers.relocate(). If all nodes have the same files, that is one node."""
        by_node = self.files_by_node(kind)
        count = max(2, self.highest_node + 1) if len(set(by_node)) > 1 else 1
        return [
            {
                value
                for file in files
                for read in (kind.identity, kind.address)
                for value in _non_empty(self._cached_call(read, file)).values()
            }
            for files in by_node[:count]
        ]

    def nodes_by_identity(self, setting: str) -> dict[str, str]:
        """Maps each value of `setting` in a node's own files to the first such node."""
        nodes = zip([*NODES, *LETTERS[len(NODES) :]], self._identities, strict=False)
        return {item[setting]: node for node, item in reversed(list(nodes)) if setting in item}

    # ---- queries for the header ----

    def nodes_by_file(self) -> dict[str, list[int]]:
        """Returns the nodes that use each file, included files too, by file name."""
        nodes: dict[str, list[int]] = {file.name: [] for file in self._files}
        for node, by_kind in enumerate(self._files_by_node):
            pending = [file for files in by_kind.values() for file in files]
            for file in pending:
                pending += [part for parts in file.parts.values() for part in parts]
            for name in {file.name for file in pending}:
                nodes[name].append(node)
        return nodes

    def equal_identities(self) -> list[tuple[str, list[int]]]:
        """Returns each duplicated identity setting, with the nodes that share it."""
        nodes: dict[tuple[str, str], list[int]] = {}
        for node, identity in enumerate(self._identities):
            for item in identity.items():
                nodes.setdefault(item, []).append(node)
        return [(name, group) for (name, _), group in nodes.items() if len(group) > 1]

    # ---- kinds and includes ----

    @staticmethod
    def _index(node: str) -> int:
        return NODES.index(node) if node in NODES else 0

    def _cached_call(self, function: Callable[[ConfigFile], T], file: ConfigFile) -> T:
        """Memoizes a FileKind callback, because every verb repeats the assignment."""
        if (function, file) not in self._cache:
            self._cache[function, file] = function(file)
        result: T = self._cache[function, file]
        return result

    def _recognize(self, file: ConfigFile) -> FileKind | None:
        if unsupported.is_deployment(file):
            return None
        unsupported.reject_pooler(file)
        file.reject_template()
        return next((kind for kind in self._kinds if kind.matches(file)), None)

    def _included(
        self, kind: FileKind, parent: ConfigFile, include: Include, others: Sequence[ConfigFile]
    ) -> list[ConfigFile]:
        pattern = PurePath(include.path).name
        found = [file for file in others if PurePath(file.path).name == pattern]
        if not found and {*pattern} & {*"*?["}:
            # Skip files of another kind, and files that have the same include directive.
            return [
                file
                for file in others
                if fnmatchcase(PurePath(file.path).name, pattern)
                and self._kind_of[file.path] in (kind, None)
                and not self._cached_call(unsupported.is_deployment, file)
                and include.path
                not in (other.path for other in self._cached_call(kind.includes, file))
            ]

        if not found and include.recognizes:
            found = list(filter(include.recognizes, others))
        directory = PurePath(parent.path).parent
        near = [file for file in found if PurePath(file.path).is_relative_to(directory)]
        found = [file for file in found if file.nodes] or near or found
        if len(found) > 1:
            raise _ambiguous_files_error(
                found, f"could be the {pattern} that {parent.name} includes"
            )
        return found

    def _with_includes(
        self, kind: FileKind, file: ConfigFile, others: Sequence[ConfigFile], total: _Expansion
    ) -> ConfigFile:
        """Returns a copy of `file` with `parts` filled in."""
        others = [other for other in others if other.path != file.path]
        parts = {}
        for include in self._cached_call(kind.includes, file):
            found = self._included(kind, file, include, others)
            total.add(found)
            self._included_paths.update(part.path for part in found)
            parts[include.path] = [self._with_includes(kind, part, others, total) for part in found]

        # Nodes with the same includes share the copy, so it is parsed only once.
        key = (file, *(part for found in parts.values() for part in found))
        return self._copies.setdefault(key, replace(file, parts=parts))

    def _attach_includes(self, node: int) -> list[ConfigFile]:
        """Returns the candidate files for a node, with their includes resolved."""
        files = [file for file in self._files if not file.nodes or node in file.nodes]
        return [
            self._with_includes(kind, file, files, _Expansion(file))
            for file in files
            if (kind := self._kind_of[file.path]) and file.path not in self._included_paths
        ]

    def _read_members(self, roots: Iterable[ConfigFile]) -> None:
        advice = "give only the file with the current list, as a template for all nodes"
        first_names: dict[FileKind | None, set[tuple[str, str]]] = {}
        for file in roots:
            kind = self._kind_of[file.path]
            members = self._cached_call(kind.members, file) if kind else ()
            if members and self.members and len(members) != len(self.members):
                raise file.error(
                    f"it lists {len(members)} members, and another file {len(self.members)}; "
                    + advice
                )
            named = [{(one.kind, name) for name in one.names} for one in members if one.names]
            if named:
                known = first_names.setdefault(kind, set().union(*named))
                if not all(names & known for names in named):
                    raise file.error(f"it lists other members than another file; {advice}")
            self.members = self.members or members

    # ---- nodes ----

    def _named_nodes(self, kind: FileKind, files: Sequence[ConfigFile]) -> dict[int, ConfigFile]:
        """Returns the node-specific files among `files`, by node."""
        if len(files) < 2:
            return {}

        identities = [_non_empty(self._cached_call(kind.identity, file)) for file in files]
        all_values = [
            _non_empty(self._cached_call(kind.address, file)) | item
            for file, item in zip(files, identities, strict=True)
        ]
        differing = {
            name
            for a, b in combinations(all_values, 2)
            for name in a.keys() & b
            if a[name] != b[name]
        }
        if not differing:
            for a, b in combinations(identities, 2):
                for name in a.keys() & b:
                    same = [
                        file for file, item in zip(files, all_values, strict=True) if name in item
                    ]
                    raise _ambiguous_files_error(
                        same, f"have the same `{name}`, which should be unique"
                    )
            return {}

        named = [
            (file, item)
            for file, item in zip(files, all_values, strict=True)
            if differing & {*item}
        ]
        files, names = [file for file, _ in named], [item.values() for _, item in named]
        if len(files) > len(LETTERS):
            raise UsageError(f"the files are for {len(files)} nodes, and {len(LETTERS)} can run")
        if not any(all(name in item for _, item in named) for name in differing):
            raise _ambiguous_files_error(files, "identify their nodes by different settings")

        default_names = [(LETTERS[i], str(i + 1), *NODES[i : i + 1]) for i in range(len(files))]
        nodes = (
            _match_members(names, [member.names for member in self.members[: len(LETTERS)]])
            or _match_members(names, default_names)
            or range(len(files))
        )
        return dict(zip(nodes, files, strict=True))

    def _choose(self, kind: FileKind, roots: Sequence[ConfigFile], node: int) -> list[ConfigFile]:
        """Returns a node's files of `kind`, and records the identity that they define."""
        files = [file for file in roots if self._kind_of[file.path] is kind]
        scoped = [file for file in files if file.nodes]
        unscoped = [file for file in files if not file.nodes]
        named = self._named_nodes(kind, unscoped)
        self.highest_node = max([self.highest_node, *named])

        node_files = [named[node]] if node in named else []
        chosen = named.get(node) or (named[max(named)] if named and not scoped else None)
        if named and not node_files and not scoped:
            self.nodes_without_file.setdefault(kind, []).append(node)
        layers = [file for file in unscoped if file is chosen or file not in named.values()]

        if not kind.is_layered and len(layers) > 1:
            raise _ambiguous_files_error(
                unscoped, f"are each a {kind.name}, but a node can have only one"
            )
        if not kind.is_layered and len(scoped) > 1:
            raise scoped[1].error(f"{LETTERS[node]} already has a {kind.name}: {scoped[0].name}")
        if not kind.is_layered and scoped:
            layers = node_files = []

        for file in *node_files, *scoped:
            self._identities[node] |= _non_empty(self._cached_call(kind.identity, file))
            self._addresses[node] |= _non_empty(self._cached_call(kind.address, file))
        return layers + scoped
