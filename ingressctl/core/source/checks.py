"""The input of every check: the snapshots before and after a simulation.

Checks never reconcile. They only read the simulation's result.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, Protocol

from ingressctl.api.refs import Raw, Ref
from ingressctl.core.provider import ProviderOutput
from ingressctl.core.results.outcome import Finding, Outcome, ReconcileFailure
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Kind, Reader, Snapshot
from ingressctl.core.source.installation import Installation
from ingressctl.core.table import Table


class SimulationView(Protocol):
    """The snapshots of a simulation."""

    @property
    def start(self) -> Snapshot:
        """The snapshot before the first pass."""
        ...

    @property
    def snapshot(self) -> Snapshot:
        """The snapshot after the last pass."""
        ...

    @property
    def now(self) -> datetime | None:
        """The time of the simulation, if one ran."""
        ...


class ResultView(Protocol):
    """The result of reconciling one object."""

    @property
    def outcome(self) -> Outcome:
        """The reconciler's output."""
        ...

    @property
    def is_withdrawn(self) -> bool:
        """Whether the owner gets no public route, because it would be unprotected."""
        ...

    @property
    def output(self) -> ProviderOutput:
        """The provider's output."""
        ...

    @property
    def errors(self) -> tuple[ReconcileFailure, ...]:
        """The errors that stopped the reconcile."""
        ...


@dataclass(slots=True)
class CheckContext:
    """A simulation and the derived data that the checks share."""

    simulation: SimulationView
    base: Snapshot
    """The objects before any reconcile, with the change. Its `previous` is without the change."""
    settings: Settings
    reader: Reader
    steps: Mapping[Ref, ResultView]
    owners: Mapping[Ref, Ref]
    """Maps each desired object to the source object it is generated from."""
    installation: Installation | None = None
    """Set only when `check` reads a cluster."""
    tables: dict[str, Table] = field(default_factory=dict, init=False)
    """The route tables parsed so far, by provider."""

    @property
    def snapshot(self) -> Snapshot:
        """The snapshot after the simulation."""
        return self.simulation.snapshot

    def list_objects(self, kind: Kind) -> Iterator[tuple[Ref, Raw]]:
        """Return the objects of a kind after the simulation, sorted by namespace and name."""
        return zip(self.snapshot.index.list_refs(kind, None), self.snapshot.list(kind), strict=True)

    def get_knative_setting(self, name: str, key: str, default: str = "") -> str:
        """Return a value from one of Knative's ConfigMaps."""
        value = self.reader.config(self.settings.knative_namespace, name, key)
        return default if value is None else value

    def get_owner(self, ref: Ref) -> Ref:
        """Return the source object that `ref` is generated from, or `ref` itself."""
        return self.owners.get(ref, ref)


Check = Callable[[CheckContext], Iterable[Finding]]


def get_age_key(obj: Raw) -> tuple[bool, str, str, str]:
    """Return a key that sorts oldest first, then by name. Uncreated objects come last."""
    meta = obj.get("metadata") or {}
    time = str(meta.get("creationTimestamp") or "")
    return (not time, time, str(meta.get("namespace") or ""), str(meta.get("name") or ""))


def get_spec(obj: Raw) -> Mapping[str, Any]:
    """Return an object's spec, or an empty mapping."""
    return obj.get("spec") or {}
