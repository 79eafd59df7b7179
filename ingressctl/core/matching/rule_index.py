"""Find the rules that may match a request, so that a host shared by many routes stays cheap."""

from collections.abc import Iterable, Iterator
from typing import Protocol

from ingressctl.api.formats.regexes import regex_samples
from ingressctl.core.model import HeaderMatch, Match

_Names = tuple[str, ...]
"""The headers, and the parameters as ``?name``, for which a match requires exact values."""
_Values = tuple[str | None, ...]
_Positions = dict[_Names, dict[_Values, list[int]]]


class _Conditions(Protocol):
    """The part of a `TableMatch` that is indexed."""

    @property
    def match(self) -> Match: ...
    @property
    def query(self) -> tuple[HeaderMatch, ...]: ...


class _Request(Protocol):
    """The part of a `table.Request` that is looked up."""

    @property
    def host(self) -> str: ...
    @property
    def bare_path(self) -> str: ...
    def header(self, name: str) -> str | None: ...
    def parameter(self, name: str) -> str | None: ...


class PrefixMap[T]:
    """Values that are found by any text which starts with their key, in any case."""

    def __init__(self) -> None:
        self._values: dict[str, T] = {}
        self._lengths: set[int] = set()

    def setdefault(self, prefix: str, default: T) -> T:
        """Return the value of a prefix, after storing `default` if it has none."""
        prefix = prefix.casefold()
        self._lengths.add(len(prefix))
        return self._values.setdefault(prefix, default)

    def find(self, text: str) -> list[T]:
        """Return the values of the text's prefixes."""
        text = text.casefold()
        prefixes = (text[:length] for length in self._lengths if length <= len(text))
        return [self._values[prefix] for prefix in prefixes if prefix in self._values]


class RuleIndex:
    """The positions of rules, by the start of their host and path, and by their exact values."""

    def __init__(self, matches_by_rule: Iterable[tuple[_Conditions, ...]]) -> None:
        self._hosts: PrefixMap[PrefixMap[_Positions]] = PrefixMap()
        for position, matches in enumerate(matches_by_rule):
            for host, path, names, values in set(map(_build_key, matches)) or {("", "", (), ())}:
                found = self._hosts.setdefault(host, PrefixMap()).setdefault(path, {})
                found.setdefault(names, {}).setdefault(values, []).append(position)

    def find_by_path(self, path: str) -> list[int]:
        """Return the positions of the rules for any host that may match a path, in order."""
        found: set[int] = set()
        for _, positions in self._iter_groups("", path):
            found.update(*positions.values())
        return sorted(found)

    def find(self, request: _Request) -> list[int]:
        """Return the positions of the rules that may match a request, in order."""
        found: set[int] = set()
        for names, positions in self._iter_groups(request.host, request.bare_path):
            found.update(positions.get(tuple(_get_value(request, name) for name in names), ()))
        return sorted(found)

    def _iter_groups(
        self, host: str, path: str
    ) -> Iterator[tuple[_Names, dict[_Values, list[int]]]]:
        for paths in self._hosts.find(host):
            for positions in paths.find(path):
                yield from positions.items()


def get_host_prefix(match: _Conditions) -> str:
    """Return the text with which the host of each matching request starts, ignoring case."""
    for header in match.match.headers:
        if header.name == ":authority" and header.kind != "present":
            is_regex = header.kind == "regex"
            text = regex_samples.get_literal_prefix(header.value) if is_regex else header.value
            return text.partition(":")[0]
    return ""


def _build_key(match: _Conditions) -> tuple[str, str, _Names, _Values]:
    path = match.match.path
    prefix = path.value if path else ""
    if path and path.kind == "regex":
        prefix = regex_samples.get_literal_prefix(prefix)
    exact = {item.name: item.value for item in match.match.headers if item.kind == "exact"}
    exact |= {f"?{item.name}": item.value for item in match.query if item.kind == "exact"}
    return get_host_prefix(match), prefix.rstrip("/"), tuple(exact), tuple(exact.values())


def _get_value(request: _Request, name: str) -> str | None:
    return request.parameter(name[1:]) if name.startswith("?") else request.header(name)
