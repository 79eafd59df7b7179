"""Start the components of the node, and inspect its pods."""

import contextlib
import json
import os
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from e2e.bed import (
    apiserver,
    certificates,
    conda,
    go_build,
    http_checks,
    kubeconfigs,
    poll,
    programs,
)
from e2e.bed.bed import Bed
from e2e.bed.kubectl import Kubectl, KubectlError
from e2e.bed.processes import Process
from e2e.node import configs, packages, registry, sandbox
from e2e.node.images import catalog

START_SECONDS = 180
OPEN_FILES = 1024
"""The soft limit that containers inherit, as they do from containerd 2."""

_ETCD = "http://127.0.0.1:2379"


class Node(Bed):
    """A test cluster with one real node, and with every default controller and admission plugin."""

    @classmethod
    @contextlib.contextmanager
    def boot(
        cls, *, logs: Path | None = None, cluster_domain: str = "cluster.local"
    ) -> Iterator[Node]:
        """Run a node, with the calling thread in its network. Raises UnavailableError."""
        catalog.ensure_all()
        with cls(logs) as node:
            node._write_files(cluster_domain)
            path = f"{node.folder}/bin:/usr/sbin:/usr/bin:/sbin:/bin"
            node._sandbox = sandbox.Sandbox(path=path, addresses=configs.ADDRESSES)
            node.processes.append(node._sandbox)
            with node._sandbox.join_network():
                node._start_control_plane()
                node._start_node()
                try:
                    yield node
                finally:
                    node._save_state()

    def list_pods(self, *flags: str) -> list[dict[str, Any]]:
        """Return the pods that `kubectl get pods` selects with these flags."""
        return list(json.loads(self.kubectl("get", "pods", "-o=json", *flags))["items"])

    def read_pod_logs(self, namespace: str) -> str:
        """Return the logs of all containers that exist in a namespace."""
        files = Path(f"/proc/{self._sandbox.pid}/root/var/log/pods").glob(f"{namespace}_*/*/*.log")
        return "".join(path.read_text(errors="replace") for path in files)

    def _write_files(self, cluster_domain: str) -> None:
        self.url = f"https://{configs.ADDRESS}:6443"
        self.keys = certificates.generate(self.folder / "keys", addresses=(configs.ADDRESS,))
        self.kubeconfig = kubeconfigs.write_admin(
            self.folder / "admin.kubeconfig", url=self.url, keys=self.keys
        )
        self.kubectl = Kubectl(self.kubeconfig, self.folder / "kubectl")
        configs.write(
            self.folder, cluster_domain=cluster_domain, kubeconfig=self.kubeconfig, ca=self.keys.ca
        )
        shutil.copy(registry.ensure_certificate(), self.folder / "registry.crt")
        sandbox.give_to_node(self.folder)
        # The node's root may be unable to enter the cache directory.
        (self.folder / "bin").mkdir()
        for program in _list_programs():
            _link_or_copy(program, self.folder / "bin" / program.name)

    def _start_control_plane(self) -> None:
        keys, context = self.keys, http_checks.create_admin_context(self.keys)
        self._run(
            *("etcd", "--unsafe-no-fsync", "--data-dir=/var/lib/etcd", "--log-level=warn"),
            is_ready=lambda: http_checks.is_ok(f"{_ETCD}/health"),
        )
        self._run(
            *("kube-apiserver", *apiserver.build_common_flags(keys, _ETCD)),
            *(f"--advertise-address={configs.ADDRESS}", f"--bind-address={configs.ADDRESS}"),
            f"--kubelet-client-certificate={keys.admin.certificate}",
            f"--kubelet-client-key={keys.admin.key}",
            "--kubelet-preferred-address-types=InternalIP",
            is_ready=lambda: http_checks.is_ok(f"{self.url}/readyz", context),
        )
        client = (f"--kubeconfig={self.kubeconfig}", "--leader-elect=false", "--secure-port=0")
        self._run(
            *("kube-controller-manager", *client, f"--root-ca-file={keys.ca}"),
            f"--service-account-private-key-file={keys.accounts_private}",
            "--flex-volume-plugin-dir=/var/lib/flex",
        )
        self._run("kube-scheduler", *client)
        self._run("coredns", f"-conf={self.folder}/Corefile")

    def _start_node(self) -> None:
        for name, address in (
            ("registry", configs.REGISTRY_ADDRESS),
            ("private-registry", configs.PRIVATE_REGISTRY_ADDRESS),
        ):
            is_private = address == configs.PRIVATE_REGISTRY_ADDRESS
            log = self._get_log_path(name)
            self.processes.append(registry.start(address, 443, log=log, is_private=is_private))
        limit = ("prlimit", f"--nofile={OPEN_FILES}:")
        self._run(
            *("containerd", f"--config={self.folder}/containerd.toml"),
            wrapper=(f"SSL_CERT_FILE={self.folder}/registry.crt", *limit),
            is_ready=Path(f"/proc/{self._sandbox.pid}/root/run/containerd/containerd.sock").exists,
        )
        self._run("kube-proxy", f"--config={self.folder}/kube-proxy.json")
        self._run(
            *("kubelet", f"--config={self.folder}/kubelet.json", f"--node-ip={configs.ADDRESS}"),
            f"--kubeconfig={self.kubeconfig}",
        )
        poll.until(
            "the node accepts pods",
            self._is_schedulable,
            seconds=START_SECONDS,
            interval=poll.KUBECTL_INTERVAL,
            watch=self.check,
        )

    def _is_schedulable(self) -> bool:
        nodes = json.loads(self.kubectl("get", "nodes", "-o=json"))["items"]
        has_account = "default" in self.kubectl("get", "serviceaccounts", "-o=name")
        return has_account and any(not node["spec"].get("taints") for node in nodes)

    def _run(
        self,
        *command: str,
        wrapper: tuple[str, ...] = (),
        is_ready: Callable[[], object] = lambda: True,
    ) -> None:
        prefix = (*self._sandbox.prefix, *wrapper)
        process = Process(command[0], command, log=self._get_log_path(command[0]), prefix=prefix)
        process.start(is_ready, seconds=START_SECONDS)
        self.processes.append(process)

    def _save_state(self) -> None:
        """Copy the pods' logs and the Events, which would be lost with the node's memory."""
        shutil.rmtree(self.logs / "pods", ignore_errors=True)
        with contextlib.suppress(OSError, KubectlError):
            events = self.kubectl("get", "events", "-A", "--sort-by=.metadata.creationTimestamp")
            self._get_log_path("events").write_text(events)
            shutil.copytree(f"/proc/{self._sandbox.pid}/root/var/log/pods", self.logs / "pods")


def _list_programs() -> list[Path]:
    built = (programs.ETCD, programs.APISERVER, programs.CONTROLLER_MANAGER, *programs.NODE)
    root = packages.ensure_unpacked()
    return [
        *map(go_build.ensure_built, built),
        conda.ensure_program(conda.COREDNS),
        *(path for name in ("bin", "lib/cni") for path in (root / "usr" / name).iterdir()),
    ]


def _link_or_copy(source: Path, target: Path) -> None:
    try:
        os.link(source.resolve(), target)
    except OSError:
        shutil.copy(source, target)
