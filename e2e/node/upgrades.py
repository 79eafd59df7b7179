"""Install a released commit on the real node, and check that an upgrade disrupts nothing."""

import contextlib
from collections.abc import Iterator, Mapping

from e2e import charts
from e2e.addons import chart, manifests
from e2e.bed import releases
from e2e.load.loop import BackgroundLoop
from e2e.load.traffic import Traffic
from e2e.node import workloads
from e2e.node.images import catalog
from e2e.node.node import Node
from e2e.terminal import Terminal

VALUES = f"-f templates/chart/values/scale-to-zero.yaml --set image.repository={catalog.REPOSITORY}"
HOSTS = ("standard-default.example.com", "knative-default.example.com")
RATE = 25


def install(node: Node, commit: str, *, name: str, flags: str = "") -> Terminal:
    """Install a commit's CRDs, chart and image as the Helm release `name`."""
    shell = Terminal(node)
    shell.run(f"""
        cd {releases.ensure_checkout(commit)}
        kubectl apply --server-side -f crds/
        kubectl apply --server-side --field-manager=ingressctl -f crds/knative/
        helm install {name} templates/chart -n ingressctl --create-namespace {VALUES} \\
            --set image.tag={commit} {flags}
    """)
    chart.wait_for_release(node, seconds=workloads.SECONDS)
    prefix = name if name == "ingressctl" else f"{name}-ingressctl"
    manifests.expose(node, charts.NAMESPACE, f"{prefix}-gateway")
    return shell


def deploy_models(node: Node, annotations: Mapping[str, str] = {}) -> None:
    """Deploy the models at `HOSTS`, one in each deployment mode."""
    spec = {"predictor": workloads.build_predictor()}
    standard = {**annotations, "serving.kserve.io/deploymentMode": "Standard"}
    workloads.apply_and_wait(
        node,
        workloads.build_service("standard", spec, annotations=standard),
        workloads.build_service("knative", spec, annotations=dict(annotations)),
    )


@contextlib.contextmanager
def send_traffic(*streams: Traffic) -> Iterator[None]:
    """Run the streams during the block."""
    with BackgroundLoop() as loop, contextlib.ExitStack() as started:
        for stream in streams:
            loop.run(stream.start())
            started.callback(loop.run, stream.stop())
        yield


@contextlib.contextmanager
def expect_no_disruption(node: Node, headers: Mapping[str, str] = {}) -> Iterator[None]:
    """Send requests during the block, and fail if one fails or a model pod restarts."""
    before = _list_model_pods(node)
    standard, knative = HOSTS
    backend_hosts = {standard: standard, knative: workloads.post(knative, headers=headers)["host"]}
    streams = [
        Traffic(
            manifests.LOAD_BALANCER, host, ["v1"], rate=RATE, backend_host=backend, headers=headers
        )
        for host, backend in backend_hosts.items()
    ]
    with send_traffic(*streams):
        yield
        chart.wait_for_release(node, seconds=workloads.SECONDS)
        # A current pod is the leader once it has restored a deleted object.
        node.kubectl("delete", "hpa", "standard-predictor")
        node.kubectl("wait", "hpa", "standard-predictor", "--for=create", "--timeout=55s")
    for stream in streams:
        assert not stream.failures, "\n".join(map(str, stream.failures[:20]))
        assert stream.answered > 200
    after = _list_model_pods(node)
    assert after == before, f"the model pods and their restarts changed from {before} to {after}"


def _list_model_pods(node: Node) -> dict[str, list[int]]:
    return {
        pod["metadata"]["uid"]: [
            item["restartCount"] for item in pod["status"]["containerStatuses"]
        ]
        for pod in node.list_pods()
        if "deletionTimestamp" not in pod["metadata"]
    }
