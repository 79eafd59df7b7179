"""Run a disposable single-member etcd for the API server."""

from pathlib import Path

from e2e.bed import go_build, http_checks, programs
from e2e.bed.processes import Process


def start(folder: Path, *, log: Path, ports: tuple[int, int]) -> tuple[Process, str]:
    """Start etcd on the (client, peer) `ports` and return it with its client URL."""
    clients, peers = (f"http://127.0.0.1:{port}" for port in ports)
    process = Process(
        "etcd",
        (
            go_build.ensure_built(programs.ETCD),
            "--unsafe-no-fsync",  # the data is disposable
            f"--data-dir={folder}",
            f"--listen-client-urls={clients}",
            f"--advertise-client-urls={clients}",
            f"--listen-peer-urls={peers}",
            "--log-level=warn",
        ),
        log=log,
    )
    process.start(lambda: http_checks.is_ok(f"{clients}/health"))
    return process, clients
