"""Run istiod as the control plane of a stock Envoy.

Features are disabled if they need Istio's own Envoy build (metadata filters) or a cluster with
nodes (injection, certificates, gateway deployments).
"""

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from e2e.bed import go_build, http_checks, programs
from e2e.bed.processes import Process

NAMESPACE = "istio-system"

MESH = """\
enableAutoMtls: false
enableTracing: false
"""

ENVIRONMENT = {
    "POD_NAMESPACE": NAMESPACE,
    "POD_NAME": "istiod-0",
    "ENABLE_LEADER_ELECTION": "false",
    "ENABLE_DEBUG_ENDPOINT_AUTH": "false",
    "ENABLE_CA_SERVER": "false",
    "INJECTION_WEBHOOK_CONFIG_NAME": "",
    "VALIDATION_WEBHOOK_CONFIG_NAME": "",
    "PILOT_CERT_PROVIDER": "none",
    "PILOT_DISABLE_MX_ALPN": "true",
    "PILOT_ENABLE_ALPN_FILTER": "false",
    "PILOT_ENABLE_GATEWAY_API_DEPLOYMENT_CONTROLLER": "false",
    "PILOT_ENABLE_METADATA_EXCHANGE": "false",
}


@dataclass(frozen=True, slots=True)
class Ports:
    """istiod's ports. The gateway connects to `xds`; the others are loopback only."""

    xds: int
    http: int
    monitoring: int


def start(
    folder: Path,
    *,
    kubeconfig: Path,
    address: str,
    ports: Ports,
    log: Path,
    environment: Mapping[str, str],
) -> Process:
    """Start istiod with plaintext xDS on `address` and wait until it is ready.

    `environment` overrides the default variables.
    """
    folder.mkdir()
    mesh = folder / "mesh.yaml"
    mesh.write_text(MESH)
    process = Process(
        "istiod",
        (
            go_build.ensure_built(programs.ISTIOD),
            "discovery",
            "--registries=Kubernetes",
            f"--kubeconfig={kubeconfig}",
            "--clusterID=Kubernetes",
            f"--meshConfig={mesh}",
            f"--namespace={NAMESPACE}",
            f"--grpcAddr={address}:{ports.xds}",
            "--secureGRPCAddr=",
            "--httpsAddr=",
            f"--httpAddr=127.0.0.1:{ports.http}",
            f"--monitoringAddr=127.0.0.1:{ports.monitoring}",
            "--ctrlz_port=0",
        ),
        log=log,
        environment={**ENVIRONMENT, **environment},
        folder=folder,  # istiod looks for certificates relative to its working directory
    )
    process.start(lambda: http_checks.is_ok(f"http://127.0.0.1:{ports.http}/ready"))
    return process
