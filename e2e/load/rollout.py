"""A rollout under load: canary at 0, 10, 50 and 100%, promotion, update, new domain.

After each step the cluster must converge to the requested state and traffic split, with no failed
request or broken stream. The client follows status.url: it uses the old host until the moment the
new URL is stored, and the new host from then on.
"""

import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from typing import Any

import yaml

from e2e.bed import poll
from e2e.bed.bed import Bed
from e2e.load import service, snapshots
from e2e.load.crash_proxy import CrashProxy
from e2e.load.loop import BackgroundLoop
from e2e.load.snapshots import ServiceSnapshot
from e2e.load.streams import Streams
from e2e.load.supervisor import ControllerSupervisor
from e2e.load.traffic import Traffic
from ingressctl.core.status import route_record
from ingressctl.reconcile.writes import progress

SECONDS = 120
QUIET_SECONDS = 1.5
"""Time without changes after which the cluster counts as converged."""

SAMPLE_SIZE = 300
STEPS = (0, 10, 50, 100)
NEXT = "next"
"""The canary's name. A predictor promoted under this name adopts its pods; any other name rolls."""


@dataclass(slots=True)
class RolloutReport:
    """The results of a rollout."""

    sent: int = 0
    answered: int = 0
    failures: list[str] = field(default_factory=list)
    streams: int = 0
    cut: list[str] = field(default_factory=list)
    writes: list[str] = field(default_factory=list)
    kills: int = 0
    objects: dict[str, dict[str, Any]] = field(default_factory=dict)
    took: dict[str, float] = field(default_factory=dict)

    def line(self) -> str:
        """Return a one-line summary."""
        return (
            f"{self.sent} requests, {len(self.failures)} failed; {self.streams} streams, "
            f"{len(self.cut)} cut; {len(self.writes)} writes, {self.kills} kills; {self.took}"
        )


class Rollout:
    """The rollout of one service. `stable` is the predictor's name after promotion.

    With `drains`, an old predictor is kept while a stream to it is open, which here means until all
    steps are done.
    """

    def __init__(
        self,
        bed: Bed,
        loop: BackgroundLoop,
        *,
        name: str,
        address: str,
        domains: tuple[str, str],
        drain: float,
        stable: str,
        drains: bool,
    ) -> None:
        self._bed, self._loop, self._name = bed, loop, name
        self._old, self._new = domains
        self._drain, self._stable, self._drains = drain, stable, drains
        self._hosts = tuple(service.format_host(name, domain) for domain in domains)
        self.traffic = Traffic(address, self._hosts[0], ["v1"])
        self._streams = Streams(address)
        self.report = RolloutReport()

    def observe_write(self, path: str, obj: Any) -> None:
        """Switch the client to the new host when a write stores it in status.url."""
        if path.endswith(f"/inferenceservices/{self._name}/status"):
            url = str((obj.get("status") or {}).get("url") or "")
            if url == f"http://{self._hosts[1]}":
                self.traffic.host = self._hosts[1]

    def run(self, supervisor: ControllerSupervisor, proxy: CrashProxy) -> RolloutReport:
        """Run all steps and report failures. Raises WaitTimeoutError if a step stalls."""
        self._supervisor = supervisor
        self._prepare()
        self._loop.run(self.traffic.start())
        try:
            self._run_steps()
        finally:
            self._loop.run(self.traffic.stop())
            self._loop.run(self._streams.close())
            self._fill_report(proxy)
        return self.report

    def _fill_report(self, proxy: CrashProxy) -> None:
        report, traffic = self.report, self.traffic
        report.sent, report.answered = traffic.sent, traffic.answered
        report.failures = [str(failure) for failure in traffic.failures]
        report.streams, report.cut = len(self._streams.opened), list(self._streams.cut)
        report.writes, report.kills = list(proxy.writes), len(proxy.killed)

    def _prepare(self) -> None:
        """Create the service without a canary and wait until it is ready."""
        self._apply(self._build_service("v1"))
        self._wait("made", _is_ready)

    def _run_steps(self) -> None:
        canary = self._build_predictor("v2", NEXT)
        self._open_streams("at first")
        for percent in STEPS:
            changed = self._build_service("v1", canary=canary, percent=percent)
            self._run_step(f"canary {percent}", changed, _build_weight_check(percent), percent)
        only = f"{self._stable}-predictor".removeprefix("-")
        promoted = service.build_service(self._name, self._build_predictor("v2", self._stable))
        self._run_step("promoted", promoted, self._has_only(only), 100)
        rolled = service.build_service(self._name, self._build_predictor("v3", self._stable))
        self._run_step("rolled", rolled, self._has_only(only), 100, ("v2", "v3"))
        self._run_step(
            "renamed", service.build_config(self._new), self._is_renamed, 100, ("v3", "v3")
        )
        if self._drains:
            self._loop.run(self._streams.close())
            self._wait("drained", self._has_no_other(only))

    def _run_step(
        self,
        name: str,
        changed: dict[str, Any],
        is_reached: Callable[[ServiceSnapshot], bool],
        percent: int,
        versions: tuple[str, str] = ("v1", "v2"),
    ) -> None:
        """Apply a change and wait until the second version gets `percent` of the traffic."""
        began = time.monotonic()
        old, new = versions
        after = {old, new} if 0 < percent < 100 else {new if percent else old}
        self.traffic.versions |= after
        self._apply(changed)
        self._wait(name, is_reached)
        poll.until(
            f"{name}: {percent} %",
            lambda: self._has_share(new, percent),
            seconds=SECONDS,
            watch=self._supervisor.restart_if_killed,
        )
        self.traffic.versions = frozenset(after)
        self._open_streams(name)
        self.report.took[name] = round(time.monotonic() - began, 1)

    def _wait(self, what: str, is_reached: Callable[[ServiceSnapshot], bool]) -> None:
        """Wait until the condition holds, the service is ready and nothing is changing.

        A restart counts as a change, because the killed controller may have left a write undone.
        """
        seen: tuple[object, float] = (None, 0.0)

        def is_settled() -> bool:
            nonlocal seen
            snapshot = self._take_snapshot()
            state, now = (snapshot.versions(), self._supervisor.starts), time.monotonic()
            if state != seen[0]:
                seen = (state, now)
            return now - seen[1] > QUIET_SECONDS and _is_ready(snapshot) and is_reached(snapshot)

        try:
            poll.until(what, is_settled, seconds=SECONDS, watch=self._supervisor.restart_if_killed)
        except poll.WaitTimeoutError:
            raise poll.WaitTimeoutError(
                f"timed out waiting for {what}: {self._take_snapshot()}"
            ) from None
        replacements = {self._name: "NAME", self._old: "OLD", self._new: "NEW"}
        self.report.objects[what] = self._take_snapshot().normalize(replacements)

    def _has_share(self, version: str, percent: int) -> bool:
        """Sample new requests and return whether `version` gets about `percent` of them."""
        numbers = self.traffic.list_next(SAMPLE_SIZE)
        while not self.traffic.have_ended(numbers):
            self._supervisor.restart_if_killed()
            time.sleep(0.1)
        counted = self.traffic.count_versions(numbers)
        share = 100 * counted[version] / counted.total()
        exact = percent in (0, 100)
        return share == percent if exact else abs(share - percent) < 5 + percent / 10

    def _open_streams(self, when: str) -> None:
        opened = self._loop.begin(self._streams.open(self.traffic.host, when))
        poll.until(
            f"streams {when}",
            opened.done,
            seconds=SECONDS,
            watch=self._supervisor.restart_if_killed,
        )
        opened.result()

    def _take_snapshot(self) -> ServiceSnapshot:
        work = snapshots.take_snapshot(self._bed.kubeconfig, service.NAMESPACE, self._name)
        return self._loop.run(work)

    def _apply(self, *objects: dict[str, Any]) -> None:
        self._bed.apply(yaml.safe_dump_all(objects))

    def _build_predictor(self, version: str, name: str = "") -> dict[str, Any]:
        return service.build_predictor(version, drain=self._drain, name=name)

    def _build_service(self, version: str, **canary: Any) -> dict[str, Any]:
        return service.build_service(self._name, self._build_predictor(version), **canary)

    def _has_only(self, name: str) -> Callable[[ServiceSnapshot], bool]:
        """Return a check that this Deployment is rolled out and, unless draining, alone."""
        deployment = f"{self._name}-{name}"
        is_alone = self._has_no_other(name)

        def has(snapshot: ServiceSnapshot) -> bool:
            is_rolled = _is_rolled(snapshot[f"Deployment/{deployment}"])
            return is_rolled and (self._drains or is_alone(snapshot))

        return has

    def _has_no_other(self, name: str) -> Callable[[ServiceSnapshot], bool]:
        """Return a check that this Deployment and its Service are the only ones."""
        expected = {f"{self._name}-{name}"}

        def has(snapshot: ServiceSnapshot) -> bool:
            return (
                snapshot.names("Deployment") == snapshot.names("Service") == expected
                and snapshot.condition("TrafficSettled") != "False"
            )

        return has

    def _is_renamed(self, snapshot: ServiceSnapshot) -> bool:
        """Return whether the status and routes mention only the new domain."""
        recorded = route_record.read(snapshot.service)
        text = str([snapshot.status, recorded, *_list_route_specs(snapshot)])
        return self._new in text and self._old not in text


def _is_ready(snapshot: ServiceSnapshot) -> bool:
    return snapshot.condition("Ready") == "True" and not snapshot.condition(progress.CONDITION)


def _is_rolled(deployment: dict[str, Any]) -> bool:
    status, spec = deployment.get("status") or {}, deployment["spec"]
    return status.get("observedGeneration") == deployment["metadata"]["generation"] and status.get(
        "updatedReplicas"
    ) == spec["replicas"] == status.get("replicas")


def _list_route_specs(snapshot: ServiceSnapshot) -> Iterable[dict[str, Any]]:
    kinds = ("HTTPRoute/", "VirtualService/")
    return [obj["spec"] for key, obj in snapshot.items() if key.startswith(kinds)]


def _build_weight_check(percent: int) -> Callable[[ServiceSnapshot], bool]:
    """Return a check that every route gives the canary `percent`.

    The built-in Envoy has no route objects, so for it only the traffic sample verifies the split.
    """

    def is_weighted(snapshot: ServiceSnapshot) -> bool:
        ready = (snapshot.status.get("canaryStatuses") or [{}])[0]
        rules = [rule for spec in _list_route_specs(snapshot) for rule in spec.get("rules") or ()]
        rules += [rule for spec in _list_route_specs(snapshot) for rule in spec.get("http") or ()]
        found = {_get_weights(rule) for rule in rules}
        return bool(ready.get("ready")) and found <= {(100 - percent, percent)}

    return is_weighted


def _get_weights(rule: dict[str, Any]) -> tuple[int, ...]:
    targets = rule.get("backendRefs") or rule.get("route") or ()
    return tuple(target.get("weight", 0) for target in targets)
