"""Find a field's values in objects of an unknown schema, and judge whether they are in place.

A value belongs to some hosts or to a backend, its *subjects*. It is in place if the smallest part
of an object that has both the value and any subject has one of its own. A value in an object that
names no subject, such as a policy that a route refers to, is in place anywhere, unless it is
metadata.
"""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import cache

from ingressctl.api.refs import Raw
from ingressctl.core.model import (
    Cors,
    GatewayRef,
    HostGroup,
    RateLimit,
    Route,
    Service,
    Tls,
    WeightedBackend,
)
from ingressctl.providers.contract.fields.specimens import Routes
from ingressctl.providers.contract.fields.variants import Path, Position, format_path

_METADATA = (("metadata", "labels"), ("metadata", "annotations"))


class Document:
    """The keys and scalars of some objects, as text."""

    def __init__(self, objects: Sequence[Raw]) -> None:
        self._paths: dict[str, list[Path]] = {}
        for path, value in _flatten(objects, ()):
            self._paths.setdefault(str(value), []).append(path)
        self.find = cache(self._find)

    def _find(self, text: str) -> list[Path]:
        """Return where a text occurs. A lower-case one, such as a header's name, has any case."""
        found = (leaf for leaf in self._paths if text in leaf or text in leaf.lower())
        return [path for leaf in found for path in self._paths[leaf]]

    def is_only_embedded(self, text: str) -> bool:
        """Return whether a text occurs, but always with a prefix or a suffix."""
        if text in self._paths or not self.find(text):
            return False
        word = re.compile(rf"(?<![\w-]){re.escape(text)}(?![\w-])", re.IGNORECASE)
        return not any(map(word.search, self._paths))

    def check(self, text: str, own: Collection[str], subjects: Collection[str]) -> Iterator[str]:
        """Yield what is wrong with the places of a text that belongs to its `own` subjects."""
        paths = self.find(text)
        if not paths:
            yield f"no object contains {text}"
        located = [(name, path) for name in subjects for path in self.find(name)]
        reached: set[str] = set()
        for path in paths:
            nearest = _find_nearest(path, located)
            if nearest and nearest.isdisjoint(own):
                yield f"objects{format_path(path)} gives {text} to {min(nearest)}"
            reached |= nearest
        if reached or any(path[1:3] in _METADATA for path in paths):
            yield from (f"{name} does not get {text}" for name in own if name not in reached)


def check(
    document: Document, routes: Routes, positions: Sequence[Position], not_below: str
) -> Iterator[str]:
    """Yield a line for each value of a field that is missing or misplaced."""
    subjects = {name for position in positions for name in _list_subjects(position)}
    if not isinstance(positions[0].parents[-1], WeightedBackend):
        subjects = {_get_label(host.name) for route in routes for host in route.hosts()}
    owners: dict[str, list[str]] = {}
    for position in positions:
        for text in _list_texts(position):
            owners.setdefault(text, []).extend(_list_subjects(position))
            is_literal = isinstance(position.parents[-1], Route | Tls | WeightedBackend)
            if is_literal and document.is_only_embedded(text):
                yield f"{text} occurs only as a part of a longer name"
        yield from _check_pairs(document, position.value)
    for text, own in owners.items():
        yield from document.check(text, own, subjects if own else ())
        for path in map(format_path, document.find(text)) if not_below else ():
            if not_below in path.lower():
                yield f"objects{path} is the wrong field for {text}"


def _check_pairs(document: Document, value: object) -> Iterator[str]:
    items = value if isinstance(value, tuple) else ()
    pairs: dict[str, object] = dict(item for item in items if isinstance(item, tuple))
    for text in pairs.values():
        if text and isinstance(text, str):
            yield from document.check(text, [name for name in pairs if pairs[name] == text], pairs)


def _list_texts(position: Position) -> list[str]:
    match position.parents[-1], position.path[-1]:
        case GatewayRef(name=name), "name":
            return name.split("/")
        case (Tls(), "hosts") | (RateLimit(), "seconds"):  # subjects, and a unit with many names
            return []
    scalars = (value for _, value in _flatten(position.value, ()))
    return [str(value) for value in scalars if value and type(value) in (str, int)]


def _list_subjects(position: Position) -> list[str]:
    match position.parents:
        case (*_, WeightedBackend(target=Service(name=name))):
            return [name]
        case (_, Tls(hosts=names)):
            return list(map(_get_label, names))
        case (_, HostGroup(hosts=hosts), _):
            return [_get_label(host.name) for host in hosts]
        case (Route() as route, Cors()):
            return [_get_label(host.name) for host in route.hosts() if host.reach == "public"]
        case (Route() as route,):
            return [_get_label(host.name) for host in route.hosts()]
    return []


def _get_label(host: str) -> str:
    """Return the first DNS label of a test host, after any `*.` or `www.`.

    It identifies the host, and is the same in a regular expression.
    """
    return host.removeprefix("*.").removeprefix("www.").partition(".")[0]


def _find_nearest(path: Path, located: Sequence[tuple[str, Path]]) -> set[str]:
    for length in range(len(path), 0, -1):
        if names := {name for name, other in located if other[:length] == path[:length]}:
            return names
    return set()


def _flatten(node: object, path: Path) -> Iterator[tuple[Path, object]]:
    if isinstance(node, Mapping):
        for key, value in node.items():
            yield (*path, key), key
            yield from _flatten(value, (*path, key))
    elif isinstance(node, list | tuple):
        for index, item in enumerate(node):
            yield from _flatten(item, (*path, index))
    else:
        yield path, node
