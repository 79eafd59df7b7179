"""Build reconcile results by hand, and plan their writes."""

from collections.abc import Iterable
from datetime import UTC, datetime
from typing import Any

from ingressctl.api.refs import Raw, owner_of, ref_of
from ingressctl.core.drift import managed_fields
from ingressctl.core.lookups import Lookup
from ingressctl.core.model import Host, HostGroup, Route
from ingressctl.core.provider import ProviderOutput
from ingressctl.core.results.outcome import Child, Event, Outcome
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.reconcile.diff.sync_and_prune import SyncResult
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes import planner
from ingressctl.reconcile.writes.planner import ApplyContext, WritePlan
from tests.apiserver import builders

NOW = datetime(2026, 1, 1, 12, 0, 0, tzinfo=UTC)
ROUTE_KIND = ("gateway.networking.k8s.io", "HTTPRoute")
ISTIO_KIND = ("networking.istio.io", "VirtualService")
ALL = Settings(write=frozenset({"routes", "workloads"}))
OWNER = builders.service("iris", uid="u1")
READY = {
    "conditions": [
        {"type": "IngressReady", "status": "True"},
        {"type": "Ready", "status": "True"},
    ]
}


def obj(kind: str, name: str, *, written: datetime | None = None, **meta: Any) -> dict[str, Any]:
    versions = {
        "HTTPRoute": "gateway.networking.k8s.io/v1",
        "Deployment": "apps/v1",
        "VirtualService": "networking.istio.io/v1",
    }
    found = {
        "apiVersion": versions.get(kind, "v1"),
        "kind": kind,
        "metadata": {"name": name, "namespace": "team-a", "uid": f"uid-{name}", **meta},
        "spec": {},
    }
    if written is not None:
        entry = {
            "manager": managed_fields.get_manager_name("InferenceService"),
            "time": written.strftime("%Y-%m-%dT%H:%M:%SZ"),
        }
        found["metadata"]["managedFields"] = [entry]
    return found


def child(raw: Raw, *after: Raw) -> Child:
    return Child(ref_of(raw), raw, "workloads", tuple(map(ref_of, after)))


def serving(host: str) -> Route:
    return Route(ref_of(OWNER), owner_of(OWNER), (HostGroup((Host(host),), (), ()),))


def step(
    *,
    children: Iterable[Child] = (),
    routes: Iterable[Raw] = (),
    created: Iterable[Raw] = (),
    changed: Iterable[Raw] = (),
    deleted: Iterable[Raw] = (),
    status: Any = None,
    events: tuple[Event, ...] = (),
    lookups: tuple[Lookup, ...] = (),
    hosts: tuple[str, ...] = (),
) -> ReconcileResult:
    outcome = Outcome(
        children=tuple(children),
        routes=tuple(serving(host) for host in hosts),
        status=status,
        events=events,
        ready_condition="IngressReady",
    )
    settlement = SyncResult(
        created=tuple(created),
        changed=tuple(changed),
        deleted=tuple(map(ref_of, deleted)),
    )
    emission = ProviderOutput(owner_of(OWNER), objects=tuple(routes))
    return ReconcileResult(ref_of(OWNER), outcome, emission, settlement, lookups)


def planned(
    given: ReconcileResult,
    *stored: Raw,
    owner: Raw = OWNER,
    context: ApplyContext | None = None,
    settings: Settings = ALL,
    now: datetime = NOW,
) -> WritePlan:
    return planner.build_plan(
        owner,
        given,
        Snapshot.of(stored),
        settings,
        kinds=(ROUTE_KIND, ISTIO_KIND),
        context=context or ApplyContext(settle=5.0),
        now=now,
    )


def names(plan: WritePlan) -> list[set[str]]:
    return [{apply.ref.name for apply in stage} for stage in plan.stages]


def deleted(plan: WritePlan) -> list[str]:
    return [delete.ref.name for delete in plan.deletes]
