"""Replay one case: create its objects, run the controller and compare the result.

The comparison is the same as in tests/cases. In addition, a resync must write nothing, which shows
that server-side defaults are not mistaken for drift.
"""

import asyncio
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import yaml

from e2e.replay import controller
from e2e.replay.cluster import COMPARED_KINDS, CaseCluster
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.client.rest import RestClient
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.interface import Reconcile
from ingressctl.sources.kserve.inferenceservice import reconcile as kserve
from tests import phases
from tests.cases import comparison, evaluation, stages
from tests.cases.case_loader import CaseRun
from tests.cases.results import Result

SOURCES: Mapping[str, Reconcile] = {
    "routes": phases.reconcile_routes,
    "status": phases.reconcile_status,
    "reconcile": kserve.reconcile,
}
"""The part of the reconciler that each case stage tests."""

PARTIAL_KINDS = (("apps", "Deployment"), ("serving.knative.dev", "Service"))
UNCOMPARED_CHILDREN = (("autoscaling", "HorizontalPodAutoscaler"),)
ERROR_LOG_MARKERS = (
    "internal error while reconciling",
    "IC7104",
    "API request failed",
    "access to resource is forbidden",
    "list failed",
)
"""Log fragments that no case may produce."""

EVENT_TIMEOUT_SECONDS = 10.0


class InputRejectedError(Exception):
    """The API server rejected one of the case's objects, with this message."""


@dataclass(frozen=True, slots=True)
class Kubeconfigs:
    """The kubeconfigs of the administrator and of the controller's ServiceAccount."""

    admin: Path
    account: Path


def run_case(run: CaseRun, kubeconfigs: Kubeconfigs) -> list[str]:
    """Run a case on the API server and return its failures. Raises InputRejectedError."""
    return asyncio.run(_run_case(run, kubeconfigs))


async def _run_case(run: CaseRun, kubeconfigs: Kubeconfigs) -> list[str]:
    async with RestClient(KubeOptions(kubeconfig=str(kubeconfigs.admin))) as client:
        cluster = CaseCluster(client)
        objects = stages.adopt(comparison.parse_documents(run.case["input"]))
        for namespace in ("kserve", "knative-serving"):
            await cluster.ensure_namespace(namespace)
        try:
            try:
                await cluster.put(objects)
            except ApiStatusError as error:
                raise InputRejectedError(error.message) from None
            async with cluster.uninstall_crds(run.case.get("absent_crds") or ()):
                result, failures = await _run_controller(run, cluster, kubeconfigs)
        finally:
            await _clean(cluster, objects)
        return failures + evaluation.evaluate(await _apply_server_defaults(run, cluster), result)


async def _run_controller(
    run: CaseRun, cluster: CaseCluster, kubeconfigs: Kubeconfigs
) -> tuple[Result, list[str]]:
    """Run the controller until idle; return the final state and any misbehaviour."""
    sources = {stages.ISVC: SOURCES[run.case["stage"]]}
    async with controller.run_replica(kubeconfigs.account, build_settings(run), sources) as replica:
        await replica.wait_until_idle()
        world = await cluster.snapshot()
        messages = [text for texts in replica.errors.values() for text in texts]
        await replica.resync()
        failures = [
            f"a resync writes {ref}" for ref in _list_changed(world, await cluster.snapshot())
        ]
        failures += [
            line for line in replica.lines if any(part in line for part in ERROR_LOG_MARKERS)
        ]
        if run.expect.get("error"):
            failures += await _find_missing_events(messages, cluster, world)
    return Result(world, messages), failures


def build_settings(run: CaseRun) -> Settings:
    """Return the case's settings, leaving the controller to discover missing CRDs."""
    settings = replace(stages.settings_of(run), absent=frozenset())
    if run.case["stage"] == "routes":
        return settings
    return replace(settings, write=stages.EVERYTHING)


def _list_changed(before: Snapshot, after: Snapshot) -> Iterable[Ref]:
    old, new = (
        {ref_of(obj): obj["metadata"].get("resourceVersion") for obj in world}
        for world in (before, after)
    )
    return sorted(ref for ref in {*old, *new} if old.get(ref) != new.get(ref))


async def _find_missing_events(
    messages: Iterable[str], cluster: CaseCluster, world: Snapshot
) -> list[str]:
    """Return a failure for each reconcile error that has no Event."""
    (service,) = stages.services(world)
    deadline = asyncio.get_running_loop().time() + EVENT_TIMEOUT_SECONDS
    while True:
        events = await cluster.list_events(ref_of(service))
        notes = [event["note"] for event in events if event["reason"] == "ReconcileFailed"]
        missing = [text for text in messages if text[:1024] not in notes]
        if not missing or asyncio.get_running_loop().time() > deadline:
            return [f"no Event reports {text!r}" for text in missing]
        await asyncio.sleep(0.1)


async def _clean(cluster: CaseCluster, objects: Iterable[Raw]) -> None:
    """No garbage collector runs, and a leftover child would block the next case's service."""
    stored = [ref_of(obj) for obj in await cluster.snapshot(*UNCOMPARED_CHILDREN)]
    other_inputs = [ref for ref in map(ref_of, objects) if ref[:2] not in COMPARED_KINDS]
    await cluster.remove([*stored, *other_inputs])


async def _apply_server_defaults(run: CaseRun, cluster: CaseCluster) -> CaseRun:
    """Return the run with the server's defaults applied to its expected objects."""
    if not run.expect.get("expected"):
        return run
    expected: list[Any] = [
        await cluster.with_defaults(obj) if _is_fully_specified(obj) else obj
        for obj in comparison.parse_documents(run.expect["expected"])
    ]
    return replace(run, expect={**run.expect, "expected": yaml.safe_dump_all(expected)})


def _is_fully_specified(obj: Raw) -> bool:
    """Return whether cases spell out objects of this kind in full."""
    return ref_of(obj)[:2] not in PARTIAL_KINDS
