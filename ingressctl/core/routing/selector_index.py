"""Match one set of labels against many label selectors, without visiting each of them.

A set of selectors is an int in which bit N stands for the Nth selector.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import NamedTuple

from ingressctl.api.formats.selectors import Requirement, Selector


class Matches(NamedTuple):
    """The set that certainly matches, and the larger one that may."""

    certain: int
    possible: int

    def merge(self, other: Matches) -> Matches:
        """Return the union of both."""
        return Matches(self.certain | other.certain, self.possible | other.possible)

    def intersect(self, other: Matches) -> Matches:
        """Return what is in both."""
        return Matches(self.certain & other.certain, self.possible & other.possible)


class SelectorIndex:
    """Selectors, indexed by the labels that they test."""

    def __init__(self, selectors: Iterable[Selector]) -> None:
        self._all = 0
        self._by_key: dict[str, _KeyTests] = {}
        for position, selector in enumerate(selectors):
            bit = 1 << position
            self._all |= bit
            for term in selector.terms:
                if term.key not in self._by_key:
                    self._by_key[term.key] = _KeyTests(term.key)
                self._by_key[term.key].add(term, bit)

    def list_keys(self, among: int) -> list[str]:
        """Return the labels that a set of selectors tests."""
        return [key for key, tests in self._by_key.items() if tests.selectors & among]

    def match(self, labels: Mapping[str, str], is_known: Callable[[str], bool]) -> Matches:
        """Match the labels. `is_known` returns whether they show a key's value or its absence."""
        possible, uncertain = self._all, 0
        for key, tests in self._by_key.items():
            if is_known(key):
                possible &= ~tests.find_failing(labels)
            else:
                uncertain |= tests.selectors
        return Matches(possible & ~uncertain, possible)


class _KeyTests:
    """The terms that test one label."""

    def __init__(self, key: str) -> None:
        self._key = key
        self.selectors = 0
        self._requiring = 0
        """The selectors that require one of certain values, which is the usual term."""
        self._accepting: dict[str | None, int] = {}
        self._rejecting: dict[str | None, int] = {}
        self._other_terms: dict[Requirement, int] = defaultdict(int)

    def add(self, term: Requirement, bit: int) -> None:
        self.selectors |= bit
        if term.values is None or (self._requiring & bit and not term.negated):
            self._other_terms[term] |= bit
            return
        by_value = self._rejecting if term.negated else self._accepting
        for value in term.values:
            by_value[value] = by_value.get(value, 0) | bit
        if not term.negated:
            self._requiring |= bit

    def find_failing(self, labels: Mapping[str, str]) -> int:
        value = labels.get(self._key)
        failing = self._requiring & ~self._accepting.get(value, 0) | self._rejecting.get(value, 0)
        for term, selectors in self._other_terms.items():
            if not term.matches(labels):
                failing |= selectors
        return failing


def iter_positions(selectors: int) -> Iterator[int]:
    """Yield the position of each selector of a set, in ascending order."""
    while selectors:
        lowest = selectors & -selectors
        yield lowest.bit_length() - 1
        selectors ^= lowest
