"""Run kube-apiserver with RBAC, and without features that need nodes or a cloud."""

from dataclasses import dataclass
from pathlib import Path

from e2e.bed import go_build, http_checks, programs
from e2e.bed.certificates import ClusterKeys
from e2e.bed.processes import Process

SERVICES = "10.96.0.0/16"
ADVERTISED = "192.0.2.1"
"""The advertise address is required and must not be loopback.

It is never published or contacted.
"""


@dataclass(frozen=True, slots=True)
class Settings:
    """API server options. `priority_and_fairness` enables throttling under load."""

    address: str = "127.0.0.1"
    priority_and_fairness: bool = False
    extra: tuple[str, ...] = ()


DEFAULT_SETTINGS = Settings()


def start(
    keys: ClusterKeys, *, etcd: str, port: int, log: Path, settings: Settings
) -> tuple[Process, str]:
    """Start the API server, wait until it is ready, and return it with its URL."""
    url = f"https://{settings.address}:{port}"
    program = go_build.ensure_built(programs.APISERVER)
    process = Process(
        "kube-apiserver", (program, *_build_flags(keys, etcd, port, log, settings)), log=log
    )
    context = http_checks.create_admin_context(keys)
    process.start(lambda: http_checks.is_ok(f"{url}/readyz", context), seconds=120)
    return process, url


def build_common_flags(keys: ClusterKeys, etcd: str) -> list[str]:
    """Return the flags that are the same with and without a real node."""
    return [
        f"--etcd-servers={etcd}",
        f"--tls-cert-file={keys.server.certificate}",
        f"--tls-private-key-file={keys.server.key}",
        f"--client-ca-file={keys.ca}",
        "--service-account-issuer=https://kubernetes.default.svc",
        f"--service-account-key-file={keys.accounts_public}",
        f"--service-account-signing-key-file={keys.accounts_private}",
        f"--service-cluster-ip-range={SERVICES}",
        "--allow-privileged=true",
        "--authorization-mode=RBAC",
        "--profiling=false",
    ]


def _build_flags(
    keys: ClusterKeys, etcd: str, port: int, log: Path, settings: Settings
) -> list[str]:
    fairness = str(settings.priority_and_fairness).lower()
    return [
        *build_common_flags(keys, etcd),
        f"--advertise-address={ADVERTISED}",
        f"--bind-address={settings.address}",
        f"--secure-port={port}",
        "--disable-admission-plugins=ServiceAccount",  # it would mount a token in every pod
        "--enable-aggregator-routing=true",
        "--endpoint-reconciler-type=none",
        f"--enable-priority-and-fairness={fairness}",
        f"--cert-dir={log.parent}",
        *settings.extra,
    ]
