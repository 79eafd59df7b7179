"""Run a real Prometheus server."""

import shutil
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
import yaml

from e2e.bed import http_checks, ports, prerequisites
from e2e.bed.processes import Process


@contextmanager
def running_prometheus(folder: Path, *envoys: str) -> Iterator[str]:
    """Yield the URL of a server that scrapes the Envoys (HOST:PORT) every second."""
    job = {
        "job_name": "envoy",
        "scrape_interval": "1s",
        "metrics_path": "/stats/prometheus",
        "static_configs": [{"targets": list(envoys)}],
    }
    address = f"127.0.0.1:{ports.allocate(1)[0]}"
    with serve_config(folder, {"scrape_configs": [job]}, address) as url:
        yield url


@contextmanager
def serve_config(folder: Path, config: Mapping[str, Any], address: str) -> Iterator[str]:
    """Yield the URL of a server with this configuration, listening at HOST:PORT."""
    if shutil.which("prometheus") is None:
        report = pytest.fail if prerequisites.is_failure() else pytest.skip
        report("prometheus is missing; install the packages in e2e/packages.txt")
    (folder / "prometheus.yaml").write_text(yaml.safe_dump(config))
    command = (
        "prometheus",
        f"--config.file={folder / 'prometheus.yaml'}",
        f"--storage.tsdb.path={folder / 'tsdb'}",
        f"--web.listen-address={address}",
    )
    process = Process("prometheus", command, log=folder / "prometheus.log")
    process.start(lambda: http_checks.is_ok(f"http://{address}/-/ready"))
    try:
        yield f"http://{address}"
    finally:
        process.stop()
