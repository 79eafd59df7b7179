"""Install the real Kourier from the subfolder `net-kourier` of the tester's folder.

It has that project's program `controller` and its folder `config`. The gateway is the Envoy of the
other tests.
"""

from e2e.addons import knative, kserve, manifests
from e2e.addons.manifests import Object
from e2e.bed import versions
from e2e.bed.bed import Bed

NAMESPACE, PUBLIC_SERVICE = "kourier-system", "kourier"
KNATIVE_CONFIG = {
    "config-network": {"ingress-class": "kourier.ingress.networking.knative.dev"},
    "config-domain": {"example.com": ""},
}

_PROGRAM = "net-kourier/controller"
_MANIFESTS = tuple(
    f"net-kourier/config/{name}.yaml"
    for name in (
        *("100-namespace", "200-bootstrap", "200-config", "200-serviceaccount"),
        *("300-controller", "300-gateway"),
    )
)
FILES = (_PROGRAM, *_MANIFESTS)


def list_images() -> dict[str, list[str]]:
    """Return the command for the image of Kourier's controller. Raises UnavailableError."""
    return {
        "ko://knative.dev/net-kourier/cmd/kourier": [str(kserve.find_folder(*FILES) / _PROGRAM)]
    }


def install(bed: Bed) -> None:
    """Install Knative's network layer and its gateway, after Knative."""
    versions.record("Kourier", versions.describe_program(kserve.find_folder(*FILES) / _PROGRAM))
    objects = [obj for name in _MANIFESTS for obj in kserve.load(name)]
    for obj in objects:
        if obj["kind"] == "Deployment":
            _adapt_to_kubelet(*obj["spec"]["template"]["spec"]["containers"])
    # The cluster has no resource metrics.
    manifests.apply(bed, (obj for obj in objects if obj["kind"] != "HorizontalPodAutoscaler"))
    for namespace in (knative.NAMESPACE, NAMESPACE):
        manifests.wait_for_deployments(bed, namespace)
    manifests.expose(bed, NAMESPACE, PUBLIC_SERVICE)


def _adapt_to_kubelet(container: Object) -> None:
    """Run a container as a local program that a busy machine does not restart."""
    del container["livenessProbe"]
    if container["name"] == "controller":  # the simulated kubelet has no gRPC probes
        container["readinessProbe"] = {"tcpSocket": container["readinessProbe"]["grpc"]}
        return
    del container["command"]
    # Pods share the host's shared memory, in which Envoy's hot restart would find another Envoy.
    kept = (arg for arg in container["args"] if not arg.startswith("--base-id"))
    container["args"] = [*kept, "--disable-hot-restart", "--concurrency 1"]
