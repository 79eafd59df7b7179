"""Infer the namespace and labels of the pods behind a Gateway or a Service."""

from collections.abc import Mapping

import msgspec

from ingressctl.api.records import Record
from ingressctl.api.refs import Kind, Raw, labels_of, ref_of
from ingressctl.core.kinds import DEPLOYMENT, SERVICE
from ingressctl.core.routing.istio_policy_index import IstioPolicyIndex
from ingressctl.core.snapshot import Reader

ROOT_NAMESPACE = "istio-system"


class Workload(Record):
    """The known attributes of a set of pods. `namespaces` is empty if unknown."""

    namespaces: frozenset[str] = frozenset()
    labels: Mapping[str, str] = msgspec.field(default_factory=dict)
    has_all_labels: bool = False

    def match_labels(self, selector: Mapping[str, str]) -> bool | None:
        """Return whether the selector matches the pods, or None if that is unknown."""
        if selector.items() <= self.labels.items():
            return True
        differs = any(self.labels.get(key, value) != value for key, value in selector.items())
        return False if differs or self.has_all_labels else None


def list_policies(kind: Kind, pods: Workload, reader: Reader) -> list[Raw]:
    """Return the policies of a kind, without those whose selector rules out the pods."""
    index = reader.derived(
        (IstioPolicyIndex, kind), lambda inner: IstioPolicyIndex(inner.list(kind))
    )
    namespaces = (ROOT_NAMESPACE, *pods.namespaces)
    return index.list_candidates(namespaces, pods.labels, is_complete=pods.has_all_labels)


def find(selector: Mapping[str, str], reader: Reader, namespace: str | None = None) -> Workload:
    """Describe the selected pods from their Deployments, or else from their Services."""
    known = frozenset({namespace} if namespace else ())
    if not selector:
        return Workload(known)
    for kind in (DEPLOYMENT, SERVICE):
        found: list[tuple[str, Mapping[str, str]]] = []
        for obj in reader.list(kind, namespace):
            spec = obj.get("spec") or {}
            labels = (
                spec.get("selector") if kind == SERVICE else labels_of(spec.get("template") or {})
            )
            if labels and selector.items() <= labels.items():
                found.append((ref_of(obj).namespace, labels))
        if found:
            common = {
                key: value
                for key, value in found[0][1].items()
                if all(other.get(key) == value for _, other in found)
            }
            is_complete = kind != SERVICE and len(found) == 1
            return Workload(frozenset(name for name, _ in found), common, is_complete)
    return Workload(known, selector)
