"""Run rollouts one at a time on a cluster, each with its own service and controllers."""

import itertools
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

import yaml

from e2e import charts, controllers
from e2e.bed.bed import Bed
from e2e.load import rollout, service
from e2e.load.crash_proxy import CrashPredicate, CrashProxy
from e2e.load.loop import BackgroundLoop
from e2e.load.rollout import Rollout, RolloutReport
from e2e.load.supervisor import ControllerSupervisor
from e2e.load.traffic_paths import TrafficPath

DOMAINS = ("one.example.com", "two.example.com")
"""Ingress domains. Each rollout moves from one to the other."""


def never_crash(_write: int) -> bool:
    """Return False, so that no controller is killed."""
    return False


@dataclass(frozen=True, slots=True)
class RolloutTiming:
    """The controller's settle time and the time a terminating pod keeps serving (seconds)."""

    settle: float = 2.0
    drain: float = 5.0


class RolloutRunner:
    """Runs rollouts over one traffic path, with the chart's RBAC for its provider."""

    def __init__(
        self, bed: Bed, loop: BackgroundLoop, traffic_path: TrafficPath, pace: RolloutTiming
    ) -> None:
        self._bed, self._loop, self._traffic_path, self._pace = bed, loop, traffic_path, pace
        self._numbers = itertools.count(10)
        self._account = controllers.create_account(bed, traffic_path.values)

    def run(
        self,
        should_crash: CrashPredicate = never_crash,
        *,
        before: bool = True,
        stable: str = rollout.NEXT,
    ) -> RolloutReport:
        """Run one rollout, killing the controller at the writes that the predicate selects."""
        number = next(self._numbers)
        domains = DOMAINS if number % 2 else DOMAINS[::-1]
        name = f"{self._traffic_path.provider[0]}{number}"
        scenario = Rollout(
            self._bed,
            self._loop,
            name=name,
            address=self._traffic_path.address,
            domains=domains,
            drain=self._pace.drain,
            stable=stable,
            drains=self._traffic_path.drains,
        )
        self._bed.apply(yaml.safe_dump(service.build_config(domains[0])))
        proxy = CrashProxy(self._bed, should_crash, before=before, on_write=scenario.observe_write)
        try:
            with self.supervise(proxy, name) as supervisor:
                self._traffic_path.begin()
                report = scenario.run(supervisor, proxy)
        finally:
            self._bed.kubectl("delete", "isvc", name, "-n", service.NAMESPACE)
        self._save_report(name, report)
        return report

    @contextmanager
    def supervise(
        self, proxy: CrashProxy, name: str, *flags: str
    ) -> Iterator[ControllerSupervisor]:
        """Keep a controller running behind the crash proxy."""
        self._loop.run(proxy.__aenter__())
        try:
            supervisor = ControllerSupervisor(
                self._bed,
                proxy,
                (*self._build_flags(), *flags),
                kubeconfig=proxy.kubeconfig(self._account, self._bed.folder / f"{name}.kubeconfig"),
                name=name,
            )
            try:
                yield supervisor
            finally:
                supervisor.stop()
        finally:
            self._loop.run(proxy.__aexit__(None, None, None))

    def _build_flags(self) -> tuple[str, ...]:
        return (
            "--config-namespace=kserve",
            "--write=routes,workloads",
            f"--providers={self._traffic_path.provider}",
            f"--provider={self._traffic_path.provider}",
            *self._traffic_path.flags,
            "--no-leader-elect",
            f"--settle-seconds={self._pace.settle:g}",
        )

    def _save_report(self, name: str, report: RolloutReport) -> None:
        """Print a rollout's summary and save its writes next to the logs."""
        print(f"{name}: {report.line()}")
        (self._bed.logs / f"{name}.writes").write_text("\n".join(report.writes))


def prepare(bed: Bed) -> None:
    """Check for helm and create the namespaces that rollouts need."""
    charts.require_helm()
    charts.make_namespaces(bed)
