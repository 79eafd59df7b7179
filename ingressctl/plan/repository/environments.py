"""Separate the environments of a repository, such as ``overlays/staging`` and ``overlays/prod``.

Directories are environments if they define the same routing object differently, because they
cannot be deployed to one cluster. An environment is named after the path components that tell
them apart. A path without any such component belongs to every environment. Destination clusters,
and the folders directly below ``clusters``, are environments too.

Two definitions of one object that share no kustomize base are separate environments only in
directories such as `staging` and `prod`, or directly below `overlays`, `envs`, `environments` or
`clusters`. Otherwise they are duplicates, which are reported if they concern a model (IC1502).
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, pairwise

from ingressctl.api.records import Record
from ingressctl.api.refs import Ref, ref_of
from ingressctl.plan.manifests import folder_filter
from ingressctl.plan.manifests.loader import Document
from ingressctl.plan.repository.unrendered import Unrendered

_PRODUCTION = re.compile(r"(?<![a-z])(?:prod|production|prd|live)(?![a-z])")
_STAGE = re.compile(
    _PRODUCTION.pattern
    + r"|(?<![a-z])(?:dev|development|local|preprod|qa|sandbox|stage|staging|stg|test|uat)(?![a-z])"
)
_SHARED = frozenset(("all", "base", "common", "components", "overlays", "shared"))
_PARENTS = frozenset(("clusters", "env", "environments", "envs", "overlays"))


class Environments(Record):
    """The environments by name, production first, and the path components that identify them."""

    names: tuple[str, ...] = ()
    markers: frozenset[str] = frozenset()

    def has(self, name: str, item: Document | Unrendered) -> bool:
        """Return whether an environment includes what is deployed from a location."""
        own = {mark + part for part in name.split("/") for mark in ("", "@")}
        return own.issuperset(self.markers.intersection(_list_labels(item)))

    def select(
        self, documents: Iterable[Document], name: str
    ) -> tuple[list[Document], list[Document]]:
        """Return the documents of an environment, and the differing copies that are left out.

        Overlays that share an object deploy it once.
        """
        members = [item for item in documents if self.has(name, item)]
        deployed = {ref_of(item.obj) for item in members if not item.is_undeployed}
        selected: list[Document] = []
        shadowed: list[Document] = []
        seen: dict[Ref, Document] = {}
        for item in members:
            if item.is_undeployed and ref_of(item.obj) in deployed:
                continue
            first = seen.setdefault(ref_of(item.obj), item)
            if first is item or not _is_copy(first, item):
                selected.append(item)
            elif item.obj != first.obj:
                shadowed.append(item)
        return selected, shadowed


def find(*versions: Sequence[Document]) -> Environments:
    """Return the environments of any of these versions of a repository."""
    conflicts = [group for documents in versions for group in _iter_conflicts(documents)]
    placed = (item for item in chain(*versions) if item.cluster or _get_cluster_folder(item))
    routing = [item for item in placed if folder_filter.defines_routing(item.obj)]
    routed = [item for item in routing if item.cluster]
    clusters = {f"@{item.cluster}" for item in routed}
    markers = frozenset(
        marker for group in conflicts for pair in pairwise(group) for marker in _find_markers(*pair)
    ).union(clusters if len(clusters) > 1 else ())
    # Cluster folders that deploy the same objects are environments too, since one may lose them.
    in_folders = list(filter(_get_cluster_folder, routing))
    folders = set(map(_get_cluster_folder, in_folders))
    if len(folders) > 1:
        markers |= folders
        conflicts.append(in_folders)
    labels: dict[frozenset[str], str] = {}
    deployed = set()
    for item in chain(*conflicts, routed if len(clusters) > 1 else ()):
        parts = (part.removeprefix("@") for part in _list_labels(item) if part in markers)
        if label := list(dict.fromkeys(parts)):
            labels[frozenset(label)] = "/".join(label)
            deployed |= set() if item.is_undeployed else {"/".join(label)}
    names = (name for label, name in labels.items() if not any(label < other for other in labels))
    ordered = sorted(
        names, key=lambda name: (name not in deployed, not _PRODUCTION.search(name), name)
    )
    return Environments(tuple(ordered), markers)


def _get_cluster_folder(item: Document) -> str:
    """Return NAME if an object's outermost deployer is below ``clusters/NAME``, or else ""."""
    names = (name for parent, name in pairwise(item.location) if parent == "clusters")
    name = next(reversed(list(names)), "")
    return "" if name in _SHARED or item.is_undeployed else name


def _list_labels(item: Document | Unrendered) -> tuple[str, ...]:
    """Return the directories and the cluster that can name an environment.

    The "@" keeps a cluster apart from a directory of the same name.
    """
    return (*item.location, f"@{item.cluster}")


def _iter_conflicts(documents: Sequence[Document]) -> Iterator[list[Document]]:
    groups: dict[Ref, list[Document]] = {}
    for item in documents:
        if item.location:
            groups.setdefault(ref_of(item.obj), []).append(item)
    for first, *others in groups.values():
        is_different = any(item.obj != first.obj for item in others)
        if is_different and folder_filter.defines_routing(first.obj):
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
