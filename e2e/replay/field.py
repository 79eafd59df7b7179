"""Run multi-step field cases with `ingressctl run` and `preview` as real processes.

The case format is described in tests/cases/suites/field/README.md. Requests are read from the audit
log, and CPU and memory from the kernel. Each case also gets what KServe and Knative would add:
serving runtimes and ready workloads.
"""

import asyncio
import os
import signal
import time
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from e2e import audit, charts, controllers
from e2e.audit import AuditEntry, AuditLog
from e2e.bed.bed import Bed
from e2e.controllers import Controller
from e2e.replay.cluster import CaseCluster
from e2e.replay.preview_runner import READER, PreviewRunner
from e2e.scale import processes
from e2e.scale.cluster import AVAILABLE, HTTP_ROUTE, ReadinessMarker
from ingressctl.api import admission
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cluster.client.rest import RestClient
from ingressctl.core.drift import managed_fields
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.store import serialization
from ingressctl.plan.simulate import engine
from ingressctl.reconcile.resources import kinds
from tests.cases import (
    admission_stage,
    checks,
    comparison,
    field_stage,
    field_state,
    select_stage,
    stages,
)
from tests.cases.case_loader import CaseRun

CONTROLLER = audit.format_username(charts.NAMESPACE, "ingressctl")
VALUES: Mapping[str, Any] = {
    "providers": ["istio", "ingress", "gateway_api"],
    "replicas": 1,
    "leaderElection": False,
}
FLAGS = (
    "--config-namespace=kserve",
    "--settle-seconds=0",
    "--no-leader-elect",
    "--no-mass-change-guard",
)
"""The cases change every host without approval, and allow no writes for a Lease or a baseline."""
SECONDS = 180.0
BLOCK_KEYS = frozenset("checks preview steps copies runs manual".split())
STEP_KEYS = frozenset("name apply observe delete reconcile restart within checks preview".split())
"""The supported keys of the case format. Any other key fails the case."""


@dataclass
class Baseline:
    """The counters at the start of a step, against which the step is measured."""

    mark: int
    cpu: float
    errors: float
    events: frozenset[str]


class FieldCaseRunner:
    """Runs one case on a test cluster that has audit logging enabled."""

    def __init__(
        self, run: CaseRun, bed: Bed, audit_log: AuditLog, client: RestClient, work_dir: Path
    ) -> None:
        self._run, self._bed, self._audit, self._client = run, bed, audit_log, client
        self._cluster = CaseCluster(client)
        self._preview = PreviewRunner(bed, run.compat, work_dir)
        self._controller: Controller | None = None
        self._inputs: dict[Ref, Raw] = {}

    async def play(self) -> list[str]:
        """Run the case and return its failures."""
        block = field_stage.parse_assert_block(self._run.expect["assert"])
        unknown = set(block) - BLOCK_KEYS
        if unknown:
            return [f"not supported on a cluster: {sorted(unknown)}"]
        self._inputs = {ref_of(obj): obj for obj in field_stage.load_input(self._run, block)}
        objects = [*self._inputs.values()]
        stored = [self._admit(obj) for obj in objects]
        await self._cluster.put(
            [*stored, *_build_supporting_objects(stored, self._run)], manager="somebody"
        )
        gateway = asyncio.create_task(_FakeGateway(self._client).run())
        try:
            failures = await self._run_initial(block)
            for number, step in enumerate(block.get("steps") or ()):
                title = step.get("name") or f"step {number}"
                failures += [f"{title}: {reason}" for reason in await self._run_step(step)]
        finally:
            gateway.cancel()
            await asyncio.gather(gateway, return_exceptions=True)
            await self._stop_controller()
        if "runs" in block:
            failures += field_stage.check_determinism(objects, self._run.compat, int(block["runs"]))
        return failures

    def _admit(self, obj: Raw) -> Raw:
        """Return an object as KServe's webhook would store it."""
        if ref_of(obj)[:2] != kinds.INFERENCE_SERVICE:
            return obj
        admitted = admission.admit(
            obj,
            old=None,
            operation="create",
            config=admission_stage.get_config_data(self._inputs.values()),
            differs=admission_stage.get_switch_predicate(self._run),
        )
        return admitted.stored

    async def _run_initial(self, block: Mapping[str, Any]) -> list[str]:
        """Start the controller on the input objects and check the state once it is idle."""
        baseline = await self._take_baseline()
        expected = block.get("preview") or {}
        if expected:
            await self._preview.run(self._inputs.values())
        await self._start_controller()
        await self._wait_until_idle()
        return [*await self._run_checks(block, baseline), *await self._check_preview(expected)]

    async def _run_step(self, step: Mapping[str, Any]) -> list[str]:
        unknown = set(step) - STEP_KEYS
        if unknown:
            return [f"not supported on a cluster: {sorted(unknown)}"]
        baseline = await self._take_baseline()
        if "preview" in step:  # a preview runs without applying the change
            new = comparison.parse_documents(step.get("apply"))
            await self._preview.run([*self._inputs.values(), *new])
            return await self._check_preview(step["preview"])
        baseline = await self._change(step, baseline)
        if "within" not in step:
            await self._wait_until_idle()
            return await self._run_checks(step, baseline)
        deadline = time.monotonic() + SECONDS  # the case's own limit would measure the machine
        while (failures := await self._run_checks(step, baseline)) and time.monotonic() < deadline:
            await asyncio.sleep(0.1)
        await self._wait_until_idle()
        return failures or await self._run_checks(step, baseline)

    async def _change(self, step: Mapping[str, Any], baseline: Baseline) -> Baseline:
        """Apply, observe, delete, restart, reconcile, in this order."""
        for obj in comparison.parse_documents(step.get("apply")):
            await self._cluster.replace(self._admit(obj))
        for obj in comparison.parse_documents(step.get("observe")):
            await self._cluster.observe(obj)
        for text in step.get("delete") or ():
            await self._cluster.remove([_parse_ref(text)])
        if step.get("restart"):
            await self._stop_controller()
            await self._start_controller()
            baseline = replace(baseline, cpu=0.0, errors=0.0)
        for _ in range(int(step.get("reconcile") or 0)):
            assert self._controller is not None
            os.kill(self._controller.pid, signal.SIGHUP)
            await self._wait_until_idle()
        return baseline

    async def _start_controller(self) -> None:
        flags = (*FLAGS, f"--compat={self._run.compat}")
        self._controller = await asyncio.to_thread(
            controllers.start_controller, self._bed, *flags, values=VALUES
        )

    async def _stop_controller(self) -> None:
        controller, self._controller = self._controller, None
        if controller is not None:
            controller.check()
            self._bed.processes.remove(controller)
            await asyncio.to_thread(controller.stop)

    async def _wait_until_idle(self) -> None:
        assert self._controller is not None
        deadline = time.monotonic() + SECONDS
        before = -1
        while before != self._audit.mark:  # on a busy machine, no CPU use does not mean idle
            before = self._audit.mark
            await asyncio.to_thread(
                processes.wait_until_idle, self._controller.pid, seconds=SECONDS
            )
            await asyncio.sleep(1)
            assert time.monotonic() < deadline, "the controller never became idle"
        self._controller.check()

    async def _take_baseline(self) -> Baseline:
        controller = self._controller
        return Baseline(
            self._audit.mark,
            processes.read_cpu_seconds(controller.pid) if controller else 0.0,
            controller.value(ERRORS) if controller else 0.0,
            frozenset([name async for name, _ in self._list_warnings()]),
        )

    async def _list_warnings(self) -> Any:
        """Yield the name and involved object of each Warning Event."""
        for event in await self._cluster.list_all_events():
            if event["type"] == "Warning":
                about = event["regarding"]
                key = f"{about.get('namespace', '')}/{about['name']}".lstrip("/")
                yield event["metadata"]["name"], f"{about['kind']} {key}"

    async def _run_checks(self, entry: Mapping[str, Any], baseline: Baseline) -> list[str]:
        if not entry.get("checks"):
            return []
        world = await self._cluster.snapshot()
        user = READER if "preview" in entry else CONTROLLER
        warned = [
            about async for name, about in self._list_warnings() if name not in baseline.events
        ]
        seen = checks.CheckContext(
            objects=tuple(world),
            generated=tuple(obj for obj in world if managed_fields.get_last_write_time(obj)),
            measure=lambda metric, subject: self._measure(metric, subject, baseline, user, warned),
            admitted=_reject_unsupported,
            xds=_reject_unsupported,
            router_configs=_reject_unsupported,
            providers=frozenset(),
        )
        return [reason for check in entry["checks"] for reason in checks.evaluate(check, seen)]

    def _measure(
        self, metric: str, subject: str, baseline: Baseline, user: str, warned: list[str]
    ) -> Any:
        """Return a measurement, counting the requests of `user`. Raises LookupError."""
        controller = self._controller
        assert controller is not None
        requests = self._audit.since(baseline.mark, user)
        if metric == "writes":
            return sum(
                request.writes and subject in ("", _format_object(request)) for request in requests
            )
        if metric == "verbs":
            return sorted({request.verb for request in requests} - {"watch"})
        if metric == "events":
            return warned
        if metric == "errors":
            return controller.value(ERRORS) - baseline.errors
        if metric == "seconds":
            return processes.read_cpu_seconds(controller.pid) - baseline.cpu
        if metric == "memoryMiB":
            return processes.read_peak_rss(controller.pid)
        raise LookupError(f"measure {metric} is not supported")

    async def _check_preview(self, expected: Mapping[str, Any]) -> list[str]:
        return self._preview.check(expected, await self._cluster.snapshot()) if expected else []


class _FakeGateway(ReadinessMarker):
    """Accepts every generation of every HTTPRoute."""

    def put(self, item: serialization.StoreItem, *, allow_older: bool = False) -> None:
        """Queue an HTTPRoute whose status is out of date."""
        obj = serialization.deserialize(item)
        generation = obj["metadata"].get("generation")
        seen = [
            condition.get("observedGeneration")
            for parent in (obj.get("status") or {}).get("parents") or ()
            for condition in parent["conditions"]
        ]
        if ref_of(obj)[:2] == HTTP_ROUTE and set(seen) != {generation}:
            self._queue.put_nowait(obj)


ERRORS = "controller_runtime_reconcile_errors_total"


def _build_supporting_objects(objects: Iterable[Raw], run: CaseRun) -> Iterator[Raw]:
    """Yield the serving runtimes and the ready workloads that KServe would create."""
    existing = {ref_of(obj) for obj in objects}
    shipped = [
        *comparison.parse_documents(field_state.RUNTIMES.read_text()),
        select_stage.KNATIVE_AUTOSCALER,
    ]
    settings = replace(stages.settings_of(run), write=frozenset({"workloads"}))
    done = engine.run(Snapshot.of([*objects, *shipped]), settings, now=datetime.now(UTC), passes=1)
    workloads = Snapshot.of(
        child.body
        for step in done.steps
        for child in step.outcome.children
        if child.part == "workloads" and child.ref not in existing
    )
    yield from shipped
    for obj in workloads.overlay(select_stage.mark_ready(workloads)):
        # The API server rejects available replicas unless the total is set too.
        deployed = ref_of(obj)[:2] == ("apps", "Deployment")
        yield {**obj, "status": AVAILABLE} if deployed else obj


def _parse_ref(text: str) -> Ref:
    """Parse `Kind namespace/name`."""
    kind, _, key = text.partition(" ")
    namespace, _, name = key.rpartition("/")
    (found,) = [item for item in kinds.RESOURCES if item.kind == kind]
    return Ref(found.group, kind, namespace, name)


def _format_object(request: AuditEntry) -> str:
    """Format the object of a request as `Kind namespace/name`."""
    kind = next(
        (
            item.kind
            for item in kinds.RESOURCES
            if (item.group, item.plural) == (request.group, request.resource)
        ),
        request.resource,
    )
    return f"{kind} {request.namespace}/{request.name}"


def _reject_unsupported(*_: Any) -> Any:
    raise LookupError("not supported on a cluster")
