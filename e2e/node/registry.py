"""The image registry of the node's network: Docker's Distribution, with its data in the cache.

One server answers for every public registry host, so manifests keep their real image names. A
second one serves the same images as `PRIVATE_HOST`, and only containerd has its password.
"""

import json
import socket
from pathlib import Path
from typing import Any

from e2e.bed import build_cache
from e2e.bed.processes import Process
from e2e.node import packages

PUBLIC_HOSTS = (
    *("registry.example.com", "registry.k8s.io", "gcr.io", "ghcr.io"),
    *("docker.io", "index.docker.io", "registry-1.docker.io"),
)
PRIVATE_HOST = "private.example.com"
USER, PASSWORD = "node", "password"
_PASSWORD_HASH = "$2b$04$A1LB4Q0mr2lT6nWwAqlCiO6fj1u0CnOLBZSPgkSJt/exHiWSzB3/G"


def get_cache_dir() -> Path:
    """Return the directory of the registry's data and certificate."""
    return build_cache.get_cache_dir() / "node" / "registry"


def ensure_certificate() -> Path:
    """Return the registries' self-signed certificate, which the node and the base image trust."""
    certificate = get_cache_dir() / "tls.crt"
    with build_cache.lock("registry"):
        if not certificate.exists():
            certificate.parent.mkdir(parents=True, exist_ok=True)
            names = ",".join(f"DNS:{host}" for host in (*PUBLIC_HOSTS, PRIVATE_HOST))
            packages.run_tool(
                *"openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -subj /CN=registry".split(),
                *("-addext", f"subjectAltName={names}"),
                *("-keyout", certificate.with_suffix(".key"), "-out", certificate),
            )
    return certificate


def start(address: str, port: int, *, log: Path, is_private: bool = False) -> Process:
    """Start a registry and wait until it listens. Its configuration is kept beside `log`."""
    certificate = ensure_certificate()
    tls = {"certificate": str(certificate), "key": str(certificate.with_suffix(".key"))}
    config: dict[str, Any] = {
        "version": "0.1",
        "log": {"level": "error"},
        "storage": {"filesystem": {"rootdirectory": str(get_cache_dir())}},
        "http": {"addr": f"{address}:{port}", "tls": tls},
    }
    log.parent.mkdir(parents=True, exist_ok=True)
    if is_private:
        passwords = log.with_suffix(".htpasswd")
        passwords.write_text(f"{USER}:{_PASSWORD_HASH}\n")
        config["auth"] = {"htpasswd": {"realm": PRIVATE_HOST, "path": str(passwords)}}
    log.with_suffix(".json").write_text(json.dumps(config))
    program = packages.ensure_unpacked() / "usr/bin/docker-registry"
    process = Process(log.stem, (program, "serve", log.with_suffix(".json")), log=log)
    process.start(lambda: _is_listening(address, port))
    return process


def _is_listening(address: str, port: int) -> bool:
    with socket.socket() as client:
        return client.connect_ex((address, port)) == 0
