"""Run kube-controller-manager with the controllers for Deployments and Services."""

from pathlib import Path

from e2e.bed import go_build, http_checks, programs
from e2e.bed.certificates import ClusterKeys
from e2e.bed.processes import Process

CONTROLLERS = (
    "deployment-controller",
    "replicaset-controller",
    "job-controller",  # for the chart's hooks
    "endpointslice-controller",
    "endpoints-controller",
    "endpointslice-mirroring-controller",  # Knative writes Endpoints for its own Services
    "garbage-collector-controller",
    "namespace-controller",
    "resourcequota-controller",
    "serviceaccount-controller",
    "root-ca-certificate-publisher-controller",
    "horizontal-pod-autoscaler-controller",
    "clusterrole-aggregation-controller",  # fills the view, edit and admin roles
)


def start(keys: ClusterKeys, *, kubeconfig: Path, port: int, log: Path) -> Process:
    """Start the controller manager and wait until it reports healthy on `port`."""
    process = Process(
        "kube-controller-manager",
        (
            go_build.ensure_built(programs.CONTROLLER_MANAGER),
            f"--kubeconfig={kubeconfig}",
            "--use-service-account-credentials=false",
            "--leader-elect=false",
            f"--service-account-private-key-file={keys.accounts_private}",
            f"--root-ca-file={keys.ca}",
            "--allocate-node-cidrs=false",
            "--bind-address=127.0.0.1",
            f"--secure-port={port}",
            f"--tls-cert-file={keys.server.certificate}",
            f"--tls-private-key-file={keys.server.key}",
            f"--controllers={','.join(CONTROLLERS)}",
        ),
        log=log,
    )
    url = f"https://127.0.0.1:{port}/healthz"
    process.start(lambda: http_checks.is_ok(url, http_checks.create_admin_context(keys)))
    return process
