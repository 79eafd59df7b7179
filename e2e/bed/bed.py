"""The test cluster: starts the components a test needs and provides kubectl access."""

import contextlib
import functools
import json
import shutil
from collections.abc import Collection, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import MappingProxyType, TracebackType
from typing import Any

import yaml

from e2e.bed import (
    apiserver,
    certificates,
    controller_manager,
    crds,
    etcd,
    etcd_snapshots,
    gateways,
    http_checks,
    istiod,
    kubeconfigs,
    poll,
    ports,
    state_dirs,
    timing,
)
from e2e.bed.kubectl import Kubectl
from e2e.bed.processes import Component

CRDS, CONTROLLERS, ISTIOD, GATEWAY = "crds", "controllers", "istiod", "gateway"
ALL = (CRDS, CONTROLLERS, ISTIOD, GATEWAY)

APISERVER_ADDRESSES = ("127.0.0.1", "10.244.0.1")
"""The addresses in the API server's certificate: loopback and the pod network's host address."""

CRD_SECONDS = 60


class Bed:
    """A running test cluster. `stop` terminates it and removes all files except the logs."""

    gateway: gateways.Gateway

    def __init__(self, logs: Path | None) -> None:
        self.folder = state_dirs.create()
        self.logs = logs or self.folder / "logs"
        self.processes: list[Component] = []
        self._store = self.folder / "etcd"

    @classmethod
    def start(
        cls,
        parts: Collection[str] = ALL,
        *,
        logs: Path | None = None,
        api: apiserver.Settings = apiserver.DEFAULT_SETTINGS,
        envoy: gateways.Settings = gateways.DEFAULT_SETTINGS,
        istiod_environment: Mapping[str, str] = MappingProxyType({}),
    ) -> Bed:
        """Start etcd, an API server, the components in `parts` and their dependencies.

        Logs are kept only if `logs` is given. Raises UnavailableError if a component cannot run on
        this machine.
        """
        bed = cls(logs)
        try:
            bed._start(_add_dependencies(parts), api, envoy, istiod_environment)
        except BaseException:
            bed.stop()
            raise
        return bed

    def __enter__(self) -> Bed:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        tb: TracebackType | None,
    ) -> None:
        self.stop()

    def _start(
        self,
        parts: Collection[str],
        api: apiserver.Settings,
        envoy: gateways.Settings,
        environment: Mapping[str, str],
    ) -> None:
        if CRDS in parts:
            self._start_with_crds(api)
        else:
            self._start_apiserver(api)
        if CONTROLLERS in parts:
            self._start_controllers()
        if ISTIOD in parts:
            self.xds = self.start_istiod(envoy.xds, environment)
            if GATEWAY in parts:
                self._start_gateway(envoy, self.xds)

    def _start_with_crds(self, api: apiserver.Settings) -> None:
        """Start the API server with all CRDs, from a cached etcd snapshot if there is one."""
        definitions = crds.load_all()
        snapshot = etcd_snapshots.get_path(definitions)
        restored = etcd_snapshots.restore(snapshot, self._store)
        self._start_apiserver(api)
        with timing.measure(f"{'serve' if restored else 'create'} {len(definitions)} CRDs"):
            if not restored:
                self._create_crds(definitions)
            self._wait_served(crds.list_api_paths(definitions))
        if not restored:
            etcd_snapshots.save(snapshot, self._store, etcd=self.processes[0].pid)

    def _start_apiserver(self, settings: apiserver.Settings) -> None:
        self.keys = certificates.generate(self.folder / "keys", addresses=APISERVER_ADDRESSES)
        clients, peers, port = ports.allocate(3)
        store, url = etcd.start(self._store, log=self._get_log_path("etcd"), ports=(clients, peers))
        self.processes.append(store)
        server, self.url = apiserver.start(
            self.keys,
            etcd=url,
            port=port,
            log=self._get_log_path("kube-apiserver"),
            settings=settings,
        )
        self.processes.append(server)
        self.kubeconfig = kubeconfigs.write_admin(
            self.folder / "admin.kubeconfig", url=self.url, keys=self.keys
        )
        self.kubectl = Kubectl(self.kubeconfig, self.folder / "kubectl")

    def add_crds(self, definitions: list[dict[str, Any]]) -> None:
        """Create CRDs in a cluster that started without any, and wait until they are served."""
        if definitions:
            self._create_crds(definitions)
            self._wait_served(crds.list_api_paths(definitions))

    def _create_crds(self, definitions: list[dict[str, Any]]) -> None:
        text = json.dumps({"apiVersion": "v1", "kind": "List", "items": definitions}, default=str)
        # Skip validation, because the OpenAPI schema is rebuilt after every CRD.
        self.kubectl("create", "--validate=false", "-f", "-", stdin=text)

    def _wait_served(self, paths: Iterable[str]) -> None:
        """Wait for each CRD's storage, which is briefly unready after it is established."""
        context = http_checks.create_admin_context(self.keys)

        def wait(path: str) -> None:
            served = functools.partial(http_checks.is_ok, self.url + path, context)
            poll.until(f"{path} is served", served, seconds=CRD_SECONDS, watch=self.check)

        with ThreadPoolExecutor(4) as executor:
            list(executor.map(wait, paths))

    def _start_controllers(self) -> None:
        self.processes.append(
            controller_manager.start(
                self.keys,
                kubeconfig=self.kubeconfig,
                port=ports.allocate(1)[0],
                log=self._get_log_path("kube-controller-manager"),
            )
        )

    def start_istiod(self, address: str, environment: Mapping[str, str]) -> tuple[str, int]:
        """Start istiod and return its xDS host and port."""
        self.apply(_dump_yaml(_build_namespace(istiod.NAMESPACE)))
        istiod_ports = istiod.Ports(*ports.allocate(3))
        started = istiod.start(
            self.folder / "istiod",
            kubeconfig=self.kubeconfig,
            address=address,
            ports=istiod_ports,
            log=self._get_log_path("istiod"),
            environment=environment,
        )
        self.processes.append(started)
        return address, istiod_ports.xds

    def _start_gateway(self, settings: gateways.Settings, xds: tuple[str, int]) -> None:
        gateway_ports = (gateways.PLAIN, gateways.LOCAL, gateways.SECURE)
        self.gateway = gateways.start(
            self.folder / "gateway",
            kubectl=self.kubectl,
            xds=xds,
            ports=settings.ports
            or dict(zip(gateway_ports, ports.allocate(len(gateway_ports)), strict=True)),
            log=self._get_log_path("gateway"),
            settings=settings,
        )
        self.processes.append(self.gateway.process)

    def _get_log_path(self, name: str) -> Path:
        return self.logs / f"{name}.log"

    def apply(self, text: str) -> None:
        """Apply YAML manifests server-side, forcing conflicts."""
        self.kubectl("apply", "--server-side", "--force-conflicts", "-f", "-", stdin=text)

    def check(self) -> None:
        """Raise ProcessExitedError if a component has exited."""
        for process in self.processes:
            process.check()

    def account(self, namespace: str, name: str) -> Path:
        """Return a kubeconfig for a ServiceAccount, creating the account if needed.

        A new account has no permissions until it is bound to a role.
        """
        self.apply(_dump_yaml(_build_namespace(namespace), _build_service_account(namespace, name)))
        token = self.kubectl("create", "token", name, "-n", namespace, "--duration=24h").strip()
        path = self.folder / f"{namespace}.{name}.kubeconfig"
        return kubeconfigs.write_service_account(
            path, url=self.url, ca=self.keys.ca, token=token, namespace=namespace
        )

    def kubectl_as(self, kubeconfig: Path) -> Kubectl:
        """Return a kubectl that uses this kubeconfig."""
        return Kubectl(kubeconfig, self.folder / "kubectl")

    def stop(self) -> None:
        """Stop all components in reverse start order."""
        with contextlib.ExitStack() as cleanup:
            cleanup.callback(shutil.rmtree, self.folder, ignore_errors=True)
            for process in self.processes:
                cleanup.callback(process.stop)
            self.processes = []


def _add_dependencies(parts: Collection[str]) -> set[str]:
    """Add required components: the gateway needs endpoints, and istiod needs its CRDs."""
    required = set(parts)
    if GATEWAY in required:
        required |= {ISTIOD, CONTROLLERS}
    if ISTIOD in required:
        required.add(CRDS)
    return required


def _build_namespace(name: str) -> dict[str, Any]:
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}}


def _build_service_account(namespace: str, name: str) -> dict[str, Any]:
    metadata = {"name": name, "namespace": namespace}
    return {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": metadata}


def _dump_yaml(*objects: dict[str, Any]) -> str:
    return yaml.safe_dump_all(objects)
