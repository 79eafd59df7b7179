"""The backends of ``up --run``: commands that start on demand, behind the activator.

- A replica gets requests once it accepts connections and passes the container's `startupProbe` and
  `readinessProbe`. HTTP and gRPC probes run against `$PORT` every 50 ms, and stop once they pass.
  `exec` probes, and probes of other ports, are skipped. In Standard mode, a runtime's probes apply
  only if `model.runtime` names it.
- A replica that exits or is not ready within 10 minutes is restarted after 0.5 to 10 seconds, and
  its last output is printed. With no other replica, requests get 503. The request log also shows a
  command's recent output after each 5xx.
- On scale-down, a replica first finishes its requests. It then gets SIGTERM, and SIGKILL 5 seconds
  later.

Autoscaling settings apply in both modes, and edits restart nothing. Unlike in a cluster:

- `max-scale` defaults to 4 and `initial-scale` to 0. `NaN` and `Inf` select the default.
- Concurrency replaces CPU, memory and HPA targets.
- The activator stays in the path, so `target-burst-capacity`, `activator-capacity` and
  `scale-to-zero-grace-period` have no effect.
- `timeout` covers the whole response, and resets longer streams, unless the service lists models.
"""

import asyncio
import difflib
import re
import shutil
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from ingressctl.api import service_hosts
from ingressctl.api.knative.autoscaler_config import AutoscalerConfig
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import Record, replace
from ingressctl.core.model import Service
from ingressctl.core.results.scaling import ScalingSpec
from ingressctl.core.snapshot import Snapshot
from ingressctl.extensions.autoscaling.interface import Activator
from ingressctl.providers.envoy import names, snapshot
from ingressctl.providers.envoy.activation import activator as activator_config
from ingressctl.providers.envoy.upstream.service_discovery import Address
from ingressctl.proxy.local import envoy, probes, scaling_specs, workloads
from ingressctl.proxy.local.command_process import HOST
from ingressctl.proxy.local.replica_set import ReplicaSet, Reporter

_SYNTAX = re.compile(r"([a-z0-9][-a-z0-9]*)(?:\.([a-z0-9][-a-z0-9]*))?=\s*(\S.*)", re.DOTALL)


class Command(Record):
    """A ``SERVICE[.NAMESPACE]=COMMAND`` value. An empty namespace matches all."""

    name: str
    namespace: str
    text: str

    @classmethod
    def parse(cls, text: str) -> Command:
        """Parse a ``--run`` value. Raises ValueError."""
        match = _SYNTAX.fullmatch(text.strip())
        if match is None:
            # The rest of the value is not repeated, because a command may contain credentials.
            start = re.split(r"[=\s]", text.strip(), maxsplit=1)[0]
            raise ValueError(f"value that starts with {start!r} is not SERVICE[.NAMESPACE]=COMMAND")
        return cls(*match.groups(""))

    @property
    def target(self) -> str:
        """The part before the equals sign."""
        return f"{self.name}.{self.namespace}" if self.namespace else self.name

    def matches(self, service: Service, parent: str) -> bool:
        """Return whether the command serves the Service, or its Knative Service `parent`."""
        is_named = self.name in (service.name, parent)
        return is_named and self.namespace in ("", service.namespace)


class _Settings(NamedTuple):
    spec: ScalingSpec
    probes: tuple[probes.Probe, ...]


@dataclass(slots=True)
class _Backend:
    address: Address
    spec: ScalingSpec
    replicas: ReplicaSet


class CommandBackends:
    """Gives each Service with a command its own replicas and activator listener."""

    def __init__(
        self, commands: Iterable[Command], activator: Activator, reporter: Reporter
    ) -> None:
        # A revision's name is longer than its Knative Service's, so the most specific comes first.
        self._commands = sorted(
            commands, key=lambda command: (-len(command.name), not command.namespace)
        )
        self._activator, self._reporter = activator, reporter
        self._backends: dict[Service, _Backend] = {}
        self._parents: dict[Service, str] = {}
        self._directory: Path | None = None
        self.resources: snapshot.Resources = {}
        """The xDS resources that the backends need. They are only ever added to."""

    def get_address(self, service: Service) -> Address | None:
        """Return the address that accepts a Service's requests, or None if it has no command."""
        backend = self._backends.get(service)
        return backend.address if backend else None

    def list_unused(self) -> list[str]:
        """Return the targets of the commands that match no Service."""
        used = {command for service in self._backends for command in self._list_commands(service)}
        return [command.target for command in self._commands if command not in used]

    def suggest_name(self, target: str) -> str:
        """Return the name of the Service that an unused target is a misspelling of, or ""."""
        known = {*self._parents.values(), *(service.name for service in self._parents)}
        name = service_hosts.get_name(target)
        return "" if name in known else "".join(difflib.get_close_matches(name, known, n=1))

    def report_output(self, failed: Service | None) -> None:
        """Print the recent output of a Service whose request failed, or with None that of all."""
        for service, backend in self._backends.items():
            if failed in (service, None):
                backend.replicas.report_output()

    async def serve(self, services: Iterable[Service], snapshot: Snapshot, namespace: str) -> None:
        """Serve those of the Services that have a command. Any others scale to zero once idle.

        `namespace` is Knative's. Raises ConfigError before it changes anything.
        """
        config = scaling_specs.load_config(snapshot, namespace)
        parents = {service: workloads.find_parent_name(service, snapshot) for service in services}
        self._parents |= parents
        settings = {
            service: _find_settings(service, snapshot, config)
            for service in parents
            if self._find_command(service)
        }
        if settings and self._directory is None:
            await self._start_activator()
        for service, backend in self._backends.items():
            unreachable = replace(backend.spec, is_reachable=False, can_scale_to_zero=True)
            unchanged = _Settings(unreachable, backend.replicas.probes)
            backend.spec, backend.replicas.probes = settings.pop(service, unchanged)
            backend.replicas.revision.update(backend.spec)
        for service, new in settings.items():
            self._add_backend(service, new)

    async def stop(self) -> None:
        """Stop the activator and all commands."""
        await self._activator.stop()
        await asyncio.gather(*(backend.replicas.stop() for backend in self._backends.values()))
        if self._directory is not None:
            shutil.rmtree(self._directory, ignore_errors=True)

    def _find_command(self, service: Service) -> str:
        return next((command.text for command in self._list_commands(service)), "")

    def _list_commands(self, service: Service) -> list[Command]:
        return [
            command
            for command in self._commands
            if command.matches(service, self._parents[service])
        ]

    async def _start_activator(self) -> None:
        self._directory = envoy.create_socket_directory()
        path = self._directory / "proc.sock"
        await self._activator.start(path)
        for cluster in activator_config.build_clusters(str(path)):
            self.resources[names.CLUSTER, cluster.name] = cluster.SerializeToString()

    def _add_backend(self, service: Service, settings: _Settings) -> None:
        name, address = f"{service.name}.{service.namespace}", Address(HOST, envoy.claim_port(0))
        command, spec = self._find_command(service), settings.spec
        number = [known.text for known in self._commands].index(command) + 1
        listener = activator_config.build_listener(name, address, number)
        self.resources[names.LISTENER, listener.name] = listener.SerializeToString()
        replicas = ReplicaSet(name, command, spec, self._activator, self._reporter)
        replicas.probes = settings.probes
        self._backends[service] = _Backend(address, spec, replicas)
        self._reporter.info(f"{name} runs on demand: {spec.min_scale} to {spec.max_scale} replicas")


def _find_settings(service: Service, snapshot: Snapshot, config: AutoscalerConfig) -> _Settings:
    workload = workloads.find_workload(service, snapshot)
    try:
        spec = scaling_specs.resolve_spec(workload, config)
        return _Settings(spec, probes.read_probes(workload.container))
    except ConfigError as error:
        raise ConfigError(f"{service.name}.{service.namespace}: {error}") from None
