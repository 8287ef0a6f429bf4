"""Sets of time intervals, in seconds."""

NEVER = float("inf")


class Periods:
    """Disjoint (begin, end) pairs in order, with the operators of a set."""

    def __init__(self, pairs=()):
        self.pairs = []
        for begin, end in sorted(pair for pair in pairs if pair[0] <= pair[1]):
            if self.pairs and begin <= self.pairs[-1][1]:
                self.pairs[-1] = (self.pairs[-1][0], max(end, self.pairs[-1][1]))
            else:
                self.pairs.append((begin, end))

    def __iter__(self):
        return iter(self.pairs)

    def __bool__(self):
        return bool(self.pairs)

    def __or__(self, other):
        return Periods(self.pairs + other.pairs)

    def __and__(self, other):
        return Periods((max(a, c), min(b, d)) for a, b in self for c, d in other)

    def __sub__(self, other):
        edges = [-NEVER, *(edge for pair in other for edge in pair), NEVER]
        rest = self & Periods(zip(edges[::2], edges[1::2]))
        return Periods((begin, end) for begin, end in rest if begin < end)

    def widened(self, by_s):
        """Widens each period at both ends.  A negative number narrows it."""
        return Periods((begin - by_s, end + by_s) for begin, end in self)

    def touching(self, other):
        """Returns the whole periods that intersect `other`."""
        return Periods(pair for pair in self if between(*pair) & other)


def between(begin, end):
    return Periods([(begin, end)])
