"""Separate the environments of a repository, such as ``overlays/staging`` and ``overlays/prod``.

Directories are environments if they define the same routing object differently, because they
cannot be deployed to one cluster. An environment is named after the path components that tell
them apart. A path without any such component belongs to every environment.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise

from ingressctl.api.refs import Ref, ref_of
from ingressctl.plan.manifests import folder_filter
from ingressctl.plan.manifests.loader import Document

_PRODUCTION = re.compile(r"(?<![a-z])(?:prod|production|prd|live)(?![a-z])")
_STAGE = re.compile(
    _PRODUCTION.pattern
    + r"|(?<![a-z])(?:dev|development|local|preprod|qa|sandbox|stage|staging|stg|test|uat)(?![a-z])"
)
_PARENTS = frozenset(("clusters", "env", "environments", "envs", "overlays"))


@dataclass(frozen=True, slots=True)
class Environments:
    """The environments by name, production first, and the path components that identify them."""

    names: tuple[str, ...] = ()
    markers: frozenset[str] = frozenset()

    def select(self, documents: Iterable[Document], name: str) -> list[Document]:
        """Return the documents of an environment. Overlays that share an object deploy it once."""
        excluded = self.markers - set(name.split("/"))
        selected: list[Document] = []
        seen: dict[Ref, Document] = {}
        for item in documents:
            if excluded.isdisjoint(item.location):
                first = seen.setdefault(ref_of(item.obj), item)
                if first is item or not _is_copy(first, item):
                    selected.append(item)
        return selected


def find(*versions: Sequence[Document]) -> Environments:
    """Return the environments of any of these versions of a repository."""
    conflicts = [group for documents in versions for group in _iter_conflicts(documents)]
    markers = frozenset(
        marker for group in conflicts for pair in pairwise(group) for marker in _find_markers(*pair)
    )
    labels = {
        frozenset(label): "/".join(label)
        for group in conflicts
        for item in group
        if (label := list(dict.fromkeys(part for part in item.location if part in markers)))
    }
    names = (name for label, name in labels.items() if not any(label < other for other in labels))
    return Environments(
        tuple(sorted(names, key=lambda name: (not _PRODUCTION.search(name), name))), markers
    )


def _iter_conflicts(documents: Sequence[Document]) -> Iterator[list[Document]]:
    groups: dict[Ref, list[Document]] = {}
    for item in documents:
        if item.location:
            groups.setdefault(ref_of(item.obj), []).append(item)
    for first, *others in groups.values():
        if any(item.obj != first.obj for item in others) and folder_filter.defines_routing(
            first.obj
        ):
            yield sorted((first, *others), key=lambda item: item.location)


def _find_markers(left: Document, right: Document) -> tuple[str, ...]:
    """Return where two paths diverge, unless the second definition may simply be a mistake."""
    for index, pair in enumerate(zip(left.location, right.location, strict=False)):
        if pair[0] != pair[1]:
            is_intended = (
                left.origin == right.origin
                or all(map(_STAGE.search, pair))
                or not _PARENTS.isdisjoint(left.location[index - 1 : index])
            )
            return pair if is_intended else ()
    return ()


def _is_copy(first: Document, other: Document) -> bool:
    if first.location == other.location or not (first.location and other.location):
        return False
    if first.obj == other.obj:
        return first.origin == other.origin or bool(_find_markers(first, other))
    return first.origin == other.origin and not folder_filter.defines_routing(first.obj)
