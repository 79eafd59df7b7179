"""Decide whether an object that a snapshot lacks is missing, or only unknown.

Files are an excerpt of a cluster: charts, operators and other repositories add to them. Only a
related object is evidence that the files were meant to define the one that they lack.
"""

import bisect
from collections.abc import Collection, Iterable, Iterator

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.messages import spelling
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX
from ingressctl.api.refs import Kind, Raw, Ref, controller_of, owner_of, ref_of, uid_of
from ingressctl.core.kinds import (
    ARGO_APPLICATION,
    ARGO_APPLICATION_SET,
    FLUX_HELM_RELEASE,
    GATEWAY,
    INFERENCE_SERVICE,
    K3S_HELM_CHART,
    KNATIVE_SERVICE,
    KNATIVE_SERVING,
    SECRET,
    SERVICE,
)
from ingressctl.core.snapshot import Reader, Snapshot

_INSTALLERS: dict[Kind, tuple[str, ...]] = {
    FLUX_HELM_RELEASE: ("spec", "targetNamespace"),
    K3S_HELM_CHART: ("spec", "targetNamespace"),
    ARGO_APPLICATION: ("spec", "destination", "namespace"),
    ARGO_APPLICATION_SET: ("spec", "template", "spec", "destination", "namespace"),
    KNATIVE_SERVING: ("metadata", "namespace"),
}
"""The kinds that install objects which no file shows, with the field that names the namespace."""
CHART_GATEWAY = "ingressctl-local"
"""The usual name of the cluster-local Gateway that the chart creates beside the configuration."""
_ANY_NAMESPACE = "*"
_HTTP_PORT = 80
_NEIGHBORS = 12
"""A missing name is compared with this many names on each side of it in alphabetical order."""
_INSTALLED_SERVICES = frozenset(
    {
        "knative-local-gateway",
        "cluster-local-gateway",
        "istio-ingressgateway",
        "kourier",
        "kourier-internal",
    }
)
"""The Services that Istio and Knative's network layers install, whatever their namespace has."""


def is_listed(kind: Kind, reader: Reader) -> bool:
    """Return whether the snapshot has every object of the kind, as the controller's cache does."""
    return reader.snapshot.is_live or kind in reader.settings.listed


def is_complete(kind: Kind, namespace: str, reader: Reader) -> bool:
    """Return whether the snapshot has a cluster's objects of a kind, listed or exported."""
    if is_listed(kind, reader):
        return True
    return reader.derived(
        ("has exported", kind, namespace),
        lambda inner: any(uid_of(obj) for obj in inner.snapshot.list(kind, namespace or None)),
    )


def is_missing(ref: Ref, reader: Reader, *, port: int = 0) -> bool:
    """Return whether an object is known not to exist. `port` is the one required of a Service."""
    if reader.exists(ref):
        return False
    kind, has_peers = ref.group_kind, reader.has_any(ref.group_kind, ref.namespace)
    if ref in reader.settings.pruned or is_complete(kind, ref.namespace, reader):
        return True
    if kind == SERVICE and ref.name.endswith(ALIAS_SUFFIX):  # it has no peer until it is called
        owner = Ref(*INFERENCE_SERVICE, ref.namespace, ref.name.removesuffix(ALIAS_SUFFIX))
        if is_missing(owner, reader):
            return True
    is_charts = ref == Ref(*GATEWAY, reader.settings.config_namespace, CHART_GATEWAY)
    if is_charts or not has_peers or may_be_installed(ref.namespace, reader.snapshot):
        return False
    if kind not in (SERVICE, SECRET, KNATIVE_SERVICE):
        return True
    # Most Services and Secrets have nothing to do with routing, such as those of a database.
    memo, key = reader.snapshot.memo, (_Peers, kind, ref.namespace)
    if key not in memo:
        memo[key] = _Peers(reader.snapshot.list(kind, ref.namespace))
    return any(_may_be_meant(obj, ref, port) for obj in memo[key].iter_candidates(ref.name))


def has_proof(ref: Ref, kinds: Collection[Kind], reader: Reader) -> bool:
    """Return whether an exported object's status is enough to assume objects of these kinds.

    It is not if the change deletes one. Nor can assumed objects be compared with the workloads that
    ingressctl has already written.
    """
    settings = reader.settings
    obj = reader.get(ref) if ref in settings.exported else None
    if obj is None or any(deleted.group_kind in kinds for deleted in settings.pruned):
        return False
    return "workloads" not in settings.write or not any(map(uid_of, reader.owned(owner_of(obj))))


def is_bare_export(ref: Ref, reader: Reader) -> bool:
    """Return whether files have a service or graph with its status, but none of its objects."""
    obj = reader.get(ref) if ref in reader.settings.exported else None
    return obj is not None and not reader.owned(owner_of(obj))


def may_be_installed(namespace: str, snapshot: Snapshot) -> bool:
    """Return whether a chart or an operator may add objects to a namespace."""
    if (namespaces := snapshot.memo.get(may_be_installed)) is None:
        namespaces = snapshot.memo[may_be_installed] = frozenset(
            _get_target_namespace(obj, path)
            for kind, path in _INSTALLERS.items()
            for obj in snapshot.list(kind)
        )
    return namespace in namespaces or _ANY_NAMESPACE in namespaces


def _get_target_namespace(obj: Raw, path: tuple[str, ...]) -> str:
    value = get_mapping(obj, *path[:-1]).get(path[-1])
    ref = ref_of(obj)
    own = _ANY_NAMESPACE if ref.group == "argoproj.io" else ref.namespace or "default"
    return own if not value or "{{" in str(value) else str(value)


class _Peers:
    """The objects of one kind and namespace, so that a missing one is not compared with all."""

    def __init__(self, objects: Iterable[Raw]) -> None:
        self._by_name = {ref_of(obj).name: obj for obj in objects}
        self._forwards = sorted(self._by_name)
        self._backwards = sorted(name[::-1] for name in self._by_name)
        written = (obj for obj in self._by_name.values() if not controller_of(obj))
        self._examples = {_describe_shape(obj): obj for obj in written}

    def iter_candidates(self, name: str) -> Iterator[Raw]:
        """Yield one object of each shape, and those whose name starts or ends most like `name`."""
        yield from self._examples.values()
        names = {
            *(name[:end] for end, character in enumerate(name) if character == "-"),
            *_list_neighbors(name, self._forwards),
            *(item[::-1] for item in _list_neighbors(name[::-1], self._backwards)),
        }
        yield from (self._by_name[item] for item in names if item in self._by_name)


def _list_neighbors(name: str, names: list[str]) -> list[str]:
    position = bisect.bisect(names, name)
    return names[max(position - _NEIGHBORS, 0) : position + _NEIGHBORS]


def _describe_shape(obj: Raw) -> tuple[object, ...]:
    """Return what `_may_be_meant` reads of an object, besides its name."""
    spec = obj.get("spec") or {}
    ports = (item.get("port") for item in spec.get("ports") or ())
    return str(obj.get("type")), bool(spec.get("externalName")), *map(str, ports)


def _may_be_meant(obj: Raw, missing: Ref, port: int) -> bool:
    """Return whether a reference to `missing` may be a mistake for this object."""
    name = ref_of(obj).name
    extends = name.startswith(f"{missing.name}-") or missing.name.startswith(f"{name}-")
    if controller_of(obj):  # it is generated, so only its name counts
        is_alike = extends
    elif missing.group_kind == KNATIVE_SERVICE or missing.name in _INSTALLED_SERVICES:
        is_alike = False
    elif missing.group_kind == SECRET:
        is_alike = obj.get("type") == "kubernetes.io/tls"
    else:
        spec = obj.get("spec") or {}
        ports = [item.get("port") for item in spec.get("ports") or ()]
        is_alike = (port or _HTTP_PORT) in ports if ports else not spec.get("externalName")
    # "wiki-db" is no misspelling of "wiki".
    return is_alike or (not extends and bool(spelling.suggest(missing.name, (name,))))
