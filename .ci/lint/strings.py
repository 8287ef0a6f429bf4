#!/usr/bin/env python3
"""strings.py [FILE...] - checks the use of core/base/text.h in the C files (by default, all).

A temporary must not outlive its buffer.  Its value is followed through parentheses, conditionals,
initializers, variables, and functions that return a string or a text.  A function that stores its argument
is beyond this check; the build with AddressSanitizer finds that.

Nothing is truncated silently: an exact text is checked, a path is exact text, and no format cuts a string.
A path is recognized by its format, or by the function to which it is passed.
"""
import glob
import re
import sys
from collections import defaultdict
from dataclasses import dataclass

TOKEN = re.compile(r"""/\*.*?\*/|^[ \t]*\#(?:\\\n|[^\n])*|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'"""
                   r"|\w+|->|&&|\|\||[-+*/|&^=!<>]=|\S", re.S | re.M)
BLOCK_TEMPORARIES = {"text_temp", "text_excerpt", "text_local", "text_local_exact"}
EXACT_TEXTS = {"text_init_exact", "text_local_exact"}
DISPLAY_FORMATTERS = {"text_temp", "text_format", "short_format"}
# What yields display text, and what stores it in its first argument.
DISPLAY_VALUES = DISPLAY_FORMATTERS | {"text_excerpt", "text_local", "text_init"}
DISPLAY_WRITERS = {"text_format", "text_copy", "text_init"}
# Functions that take a path, and the positions of their paths.
PATH_ARGUMENTS = {
    **dict.fromkeys(("access", "chdir", "chmod", "fopen", "lstat", "mkdir", "mkdtemp", "mkfifo", "mknod", "nftw",
                     "open", "opendir", "readlink", "realpath", "remove", "rmdir", "stat", "statvfs", "truncate",
                     "unlink", "output_file_check", "output_make_parents", "output_replace", "sys_read_file"), (0,)),
    **dict.fromkeys(("fstatat", "mkdirat", "openat", "readlinkat", "unlinkat", "output_check", "output_create",
                     "output_file_open", "trace_source_open"), (1,)),
    **dict.fromkeys(("link", "mount", "rename", "symlink"), (0, 1)),
    "output_open": (2,),
}
INEXACT_PATH = "a path must not be shortened or escaped: use text_format_exact()"
# Functions whose result points into their first argument, and into no other.
RETURNS_FIRST = {"strchr", "strrchr", "strstr", "strcasestr", "strpbrk", "memchr", "memmem", "basename",
                 "dirname", "text_format", "text_init", "text_init_exact"}
RETURNS_STRING = re.compile(r"^(?:static |inline |const )*char \*(\w+)\([^;{}]*\) \{", re.M)
RETURNS_STRUCT = re.compile(r"^(?:static |inline )*struct (\w+) (\w+)\(", re.M)
STRUCT = re.compile(r"^struct (\w+) \{(.*?)^\};", re.M | re.S)
CHAR_ARRAY = re.compile(r"(?:\bchar |, )(\w+)\[")
RETURNED = "a temporary string is returned"
KEYWORDS = {"return", "else", "do", "case", "sizeof", "if", "while", "for", "switch"}
FORMAT_RULES = [
    (re.compile(r"(?<!%)%-?[\d*]*\.\d+s"), "this format cuts a string silently: use text_excerpt()"),
    (re.compile(r"(?<!%)%(n|m|l[cs])\b|%\d+\$[sdu]"), "text_appendf() does not support this conversion"),
]
# A format without spaces that joins something with a slash.
PATH_FORMAT = re.compile(r'"(/\S*%\S*|\S*%(\.\*)?s/\S*)"')


@dataclass
class Temporary:
    """A value that points into a buffer, which lives in the block that spans the tokens [begin, end]."""
    first: int
    last: int
    block: tuple[int, int] | None  # None: the buffer lives until the end of the statement


class Source:
    def __init__(self, path):
        with open(path, encoding="utf-8", errors="replace") as file:
            text = file.read()
        self.path, self.text, self.is_test = path, text, path.startswith("tests/")
        matches = [m for m in TOKEN.finditer(text) if not m[0].lstrip().startswith(("/*", "#"))]
        self.token = [m[0] for m in matches] + [";"] * 3
        self.offset = [m.start() for m in matches]
        self.partner = {}  # of each bracket
        self.opener = []   # the innermost open bracket around each token, or -1
        stack = [-1]
        for i, token in enumerate(self.token):
            if token in ")]}" and len(stack) > 1:
                self.partner[i] = stack.pop()
                self.partner[self.partner[i]] = i
            self.opener.append(stack[-1])
            if token in "([{":
                stack.append(i)

    def problem(self, i, message):
        return f"{self.path}:{self.text.count(chr(10), 0, self.offset[i]) + 1}: {message}"

    def is_name(self, i):
        return self.token[i].isidentifier() and self.token[i] not in KEYWORDS

    def is_block(self, i):
        """Returns whether the bracket `i` opens a block, and not an initializer."""
        if self.token[i] != "{":
            return False
        before = self.token[i - 1]
        if before == ")":
            head = self.partner[i - 1] - 1
            return self.is_name(head) or self.token[head] in ("if", "while", "for", "switch")
        return before not in "=," and (before != "{" or self.is_block(i - 1))

    def clause(self, i):
        """Returns the tokens that precede `i` in its statement, argument or declarator, but not those in
        brackets."""
        tokens = []
        i -= 1
        while i >= 0 and self.token[i] not in ";,([{" and not (self.token[i] == "}" and
                                                               self.is_block(self.partner[i])):
            tokens.insert(0, i)
            i = self.partner[i] - 1 if self.token[i] in ")]}" else i - 1
        return tokens

    def commas(self, opener):
        """Returns the commas that separate the arguments in the bracket `opener`."""
        return [i for i in range(opener, self.partner[opener]) if self.token[i] == "," and self.opener[i] == opener]

    def block_of(self, i):
        """Returns the extent of the innermost block around `i`.  The body of an `if` or of a loop is one."""
        while self.opener[i] >= 0 and not self.is_block(self.opener[i]):
            i = self.opener[i]
        if self.opener[i] < 0:
            return 0, len(self.token)
        if any(self.token[j] in ("if", "else", "for", "while", "do") for j in self.clause(i)):
            return i, i
        brace = self.opener[i]
        is_function = self.opener[brace] < 0 and self.token[brace - 1] == ")"  # its parameters belong to it
        return self.partner[brace - 1] if is_function else brace, self.partner[brace]

    def declares(self, i):
        """Returns whether the name `i` is being declared."""
        while self.token[i - 1] in ("*", "const"):
            i -= 1
        if self.token[i - 1] != ",":
            return self.is_name(i - 1)
        first = self.clause(i - 1)
        while first and self.token[first[0] - 1] == ",":
            first = self.clause(first[0] - 1)
        return len(first) > 1 and self.is_name(first[0]) and self.token[first[1]] not in ("=", ".", "->")

    def declaration_of(self, i):
        """Returns where the variable `i` is declared, or -1."""
        for j in range(i, 0, -1):
            if self.token[j] == self.token[i] and self.declares(j):
                end = self.partner.get(self.opener[j], i + 1)
                if self.token[end:end + 2] == [")", "{"]:  # a parameter, or the variable of a loop
                    end = self.partner[end + 1]
                if end > i:
                    return j
        return -1

    def has_display_text(self, first: int, end: int) -> bool:
        """Returns whether the expression in the tokens [first, end) uses display text, directly or through
        a local variable."""
        return any(self.token[i] in DISPLAY_VALUES or self.holds_display_text(i) for i in range(first, end))

    def holds_display_text(self, use: int) -> bool:
        """Returns whether display text is stored in the local variable `use` before this use of it."""
        token = self.token
        if not self.is_name(use) or token[use - 1] in (".", "->") or token[use + 1] in ("(", "->"):
            return False
        declaration = self.declaration_of(use)
        if declaration < 0 or self.opener[declaration] < 0:
            return False
        for i in range(declaration, use):
            if token[i] != token[use] or token[i - 1] in (".", "->"):
                continue
            if token[i - 2] in DISPLAY_WRITERS and token[i - 1] == "(" and token[i + 1] == ",":
                return True
            if token[i + 1] == "=":
                end = next(j for j in range(i, len(token)) if token[j] in ",;)" and self.opener[j] == self.opener[i])
                if end < use and self.has_display_text(i + 2, end):
                    return True
        return False


class Checker:
    def __init__(self, sources):
        everything = "".join(source.text for source in sources)
        arrays = {name: set(CHAR_ARRAY.findall(body)) for name, body in STRUCT.findall(everything)}
        self.array_members = {function: arrays.get(struct, set())
                              for struct, function in RETURNS_STRUCT.findall(everything)}
        self.definitions = defaultdict(list)  # of the functions that return a string: (source, its "(")
        for source in sources:
            for match in RETURNS_STRING.finditer(source.text):
                self.definitions[match[1]].append((source, source.offset.index(match.end(1))))
        self.returned = {}

    def returns_argument(self, function, index):
        """Returns whether the result of a function of this name can point into the argument `index`."""
        if function in RETURNS_FIRST:
            return index == 0
        if (function, index) not in self.returned:
            self.returned[function, index] = False  # ends a recursion
            for source, opener in self.definitions[function]:
                ends = [*source.commas(opener), source.partner[opener]]
                body = (ends[-1] + 1, source.partner[ends[-1] + 1])
                if index < len(ends) and any(problem.endswith(RETURNED) for problem in
                                             self.follow_variable(source, ends[index] - 1, body, body)):
                    self.returned[function, index] = True
        return self.returned[function, index]

    def follow_variable(self, source, variable, scope, block):
        """Follows each use of a variable in `scope` that points into a buffer of `block`."""
        for i in range(*scope):
            if source.token[i] == source.token[variable] and i != variable == source.declaration_of(i):
                yield from self.follow(source, Temporary(i, i, block))

    def follow(self, source, value):
        """Yields a problem for each place where the temporary `value` escapes."""
        token, first, last = source.token, value.first, value.last
        if token[last + 1] == "." and token[last + 2] == "data":
            last += 2
        if token[last + 1] not in (",", ";", ")", "}", ":", "+") or token[first - 1] not in (
                "(", "{", ",", "?", ":", "=", "return", ")"):
            return  # an operand of something that does not yield the pointer

        clause = source.clause(first)
        words = [token[i] for i in clause]
        opener = source.opener[first]
        if "return" in words:
            yield source.problem(first, RETURNED)
        elif "=" in words and (source.is_block(opener) or token[opener] != "{"):
            yield from self.follow_assignment(source, value, clause[:words.index("=")])
        elif token[opener] == "(" and source.is_name(opener - 1):
            if self.returns_argument(token[opener - 1], sum(i < first for i in source.commas(opener))):
                yield from self.follow(source, Temporary(opener - 1, source.partner[opener], value.block))
        elif token[opener] in "({" and not source.is_block(opener) and token[opener - 1] not in KEYWORDS - {"return"}:
            begin = source.partner[opener - 1] if token[opener - 1] == ")" else opener
            yield from self.follow(source, Temporary(begin, source.partner[opener], value.block))

    def follow_assignment(self, source, value, target):
        token = source.token
        names = [i for i in target if source.is_name(i)]
        is_declaration = bool(names) and source.declares(names[-1])
        variable = names[-1] if is_declaration else source.declaration_of(names[0]) if names else -1
        is_indirect = not is_declaration and any(token[i] in ("*", "->") for i in target)
        if value.block is None:
            yield source.problem(value.first, "this string lives only until the end of the statement: keep the struct")
        elif not is_declaration and (is_indirect or not value.block[0] < variable < value.block[1]):
            yield source.problem(value.first, "a temporary string is assigned to something that outlives its block")
        elif is_declaration:
            begin, end = source.block_of(variable)
            block = value.block if value.block[0] != value.block[1] else (begin, end)
            yield from self.follow_variable(source, variable, (value.last + 1, end), block)

    def check_call(self, source, i):
        """Checks the call of the function or macro `i`."""
        token, name, close = source.token, source.token[i], source.partner[i + 1]
        if name in BLOCK_TEMPORARIES:
            yield from self.follow(source, Temporary(i, close, source.block_of(i)))
        if token[close + 1] == "." and token[close + 2] in self.array_members.get(name, ()):
            yield from self.follow(source, Temporary(i, close + 2, None))
        if name in EXACT_TEXTS and not source.is_test and source.path != "src/core/base/text.c":
            rest = " ".join(token[close:source.block_of(i)[1]])
            if token[i - 1] != "=" or not re.search(rf"\b{token[i - 2]} \. truncated", rest):
                yield source.problem(i, "an exact text may not fit: check its `truncated` in this block")
        if name in DISPLAY_FORMATTERS and not source.is_test:
            formats = [token[j] for j in range(i + 2, close) if token[j][0] == '"' and source.opener[j] == i + 1]
            if formats and PATH_FORMAT.fullmatch(formats[0]):
                yield source.problem(i, INEXACT_PATH)
        if name in PATH_ARGUMENTS and not source.is_test and token[i - 1] not in (".", "->"):
            bounds = [i + 1, *source.commas(i + 1), close]
            for index in PATH_ARGUMENTS[name]:
                if index + 1 < len(bounds) and source.has_display_text(bounds[index] + 1, bounds[index + 1]):
                    yield source.problem(i, INEXACT_PATH)

    def check(self, source):
        for i, token in enumerate(source.token):
            if source.token[i + 1:i + 2] == ["("] and source.opener[i] >= 0 and source.is_name(i):
                yield from self.check_call(source, i)
            elif token[0] == '"' and source.token[source.opener[i] - 1] != "strftime" and not source.is_test:
                yield from (source.problem(i, message) for rule, message in FORMAT_RULES if rule.search(token))


def main():
    tree = [path for top in ("src", "include", "tests") for path in glob.glob(f"{top}/**/*.[ch]", recursive=True)
            if not path.startswith("tests/data/")]
    sources = {path: Source(path) for path in tree + sys.argv[1:]}
    checker = Checker(sources.values())
    problems = sorted({problem for path in sys.argv[1:] or tree for problem in checker.check(sources[path])})
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
