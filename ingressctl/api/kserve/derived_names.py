"""The names and label values derived from a service or graph that must fit in 63 characters."""

from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from ingressctl.api import dns

APP_PREFIX = "isvc."
"""Precedes a Deployment's name in its `app` label."""
ALIAS_SUFFIX = "-incluster"
"""Follows a service's name in that of its in-cluster alias."""
CLUSTER_IP_SUFFIX = "-clusterip"
"""Follows it in that of the Service to which the alias falls back if the others are headless."""

_CLASS_ANNOTATION = "serving.kserve.io/autoscalerClass"


class DerivedName(NamedTuple):
    """A generated name, and what it names."""

    role: str
    name: str

    @property
    def excess(self) -> int:
        """The number of characters over the limit."""
        return len(self.name) - dns.LABEL_LIMIT


def list_for_workload(
    name: str, mode: str, annotations: Mapping[str, str], *, has_workers: bool = False
) -> Iterator[DerivedName]:
    """Yield the names that a component, canary or router needs in a deployment mode.

    Shorter ones are left out, such as those of a multi-node predictor's headless Services.
    """
    if mode == "ModelMesh":
        return
    yield DerivedName("object name", name)
    if mode == "Standard":
        yield DerivedName("app label", f"{APP_PREFIX}{name}{'-worker' if has_workers else ''}")
        if annotations.get(_CLASS_ANNOTATION) == "keda":
            yield DerivedName("KEDA's HPA name", f"keda-hpa-{name}")


def find_too_long(names: Iterable[DerivedName]) -> DerivedName | None:
    """Return the longest name if it is over the limit."""
    longest = max(names, key=lambda derived: derived.excess, default=None)
    return longest if longest and longest.excess > 0 else None
