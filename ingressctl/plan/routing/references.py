"""Find the names of the services that user-written routes may forward to."""

from collections.abc import Iterator
from itertools import combinations

from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.kinds import (
    DOMAIN_MAPPING,
    GRPC_ROUTE,
    HTTP_PROXY,
    HTTP_ROUTE,
    INGRESS,
    SERVICE,
    VIRTUAL_SERVICE,
)
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.manifests import ownership

_KINDS = (VIRTUAL_SERVICE, HTTP_ROUTE, HTTP_PROXY, INGRESS, SERVICE, GRPC_ROUTE, DOMAIN_MAPPING)
_KEYS = frozenset(
    {"host", "hostname", "authority", ":authority", "name", "value", "externalname", "uri"}
)
_MAX_LABEL = 63


def list_names(snapshot: Snapshot) -> set[str]:
    """Return candidate names, such as ``iris`` for the host ``v2-iris-predictor.models``."""
    labels = {
        label[:_MAX_LABEL]
        for kind in _KINDS
        for obj in snapshot.list(kind)
        if not _is_generated_for_model(obj, snapshot)
        for text in _iter_values(obj.get("spec"))
        for label in text.lower().replace("/", ".").split(".")
    }
    return {
        "-".join(parts[start:end])
        for parts in (label.split("-") for label in labels)
        for start, end in combinations(range(len(parts) + 1), 2)
    }


def _is_generated_for_model(obj: Raw, snapshot: Snapshot) -> bool:
    """Return whether an object descends from one of KServe's, also through Knative's."""
    _, *owners = ownership.iter_owner_chain(ref_of(obj), snapshot)
    return any(owner.group == "serving.kserve.io" for owner in owners)


def _iter_values(value: object, key: str = "") -> Iterator[str]:
    if isinstance(value, dict):
        for name, item in value.items():
            yield from _iter_values(item, str(name).lower())
    elif isinstance(value, list):
        for item in value:
            yield from _iter_values(item)
    elif isinstance(value, str) and key in _KEYS:
        yield value
