"""Install each implementation of Serving with one replica per component, and find its processes.

Both use the built-in gateway, which is not counted. Knative's networking layer is ingressctl's
KIngress controller.
"""

import contextlib
import json
import subprocess
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from e2e import charts
from e2e.addons import chart, knative, manifests
from e2e.bed import bed as beds
from e2e.bed import gateways, helm, programs
from e2e.bed.bed import Bed
from e2e.knative import client, serving
from e2e.knative.network_layers import ENVOY
from e2e.pods import runtime
from e2e.pods.network import commands

CLUSTER_PROGRAMS = (
    programs.ETCD,
    programs.APISERVER,
    programs.KUBECTL,
    programs.CONTROLLER_MANAGER,
    programs.HELM,
)
GATEWAY = (charts.NAMESPACE, f"{helm.RELEASE}-gateway")

_CONFIG = {
    "config-autoscaler": {
        **client.FAST_SCALE_TO_ZERO["config-autoscaler"],
        "allow-zero-initial-scale": "true",
    }
}
_GATEWAY_VALUES = {"enabled": True, "replicas": 1, "resources": {"limits": {"memory": "4Gi"}}}
_VALUES = {"replicas": 1, "gateway": _GATEWAY_VALUES}
_CONTROLLER = (charts.NAMESPACE, helm.RELEASE)


@dataclass(frozen=True, slots=True)
class Images:
    """The chart's values and Knative's images and settings with which a cluster can pull them."""

    values: Mapping[str, Any] = field(default_factory=dict)
    renamed: Mapping[str, str] = field(default_factory=dict)
    config: knative.Config = field(default_factory=dict)


SIMULATED = Images()
"""The simulated kubelet runs the default names as local processes."""


@dataclass(frozen=True, slots=True)
class Stack:
    """`install` returns the gateway's IP. `components` are Deployments by namespace and name."""

    name: str
    install: Callable[[Bed, Images], str]
    components: Mapping[str, tuple[str, str]]


def _install_knative(bed: Bed, images: Images) -> str:
    knative.install(bed, ENVOY.knative_config, _CONFIG, images.config, images=images.renamed)
    return ENVOY.install(bed, {**_VALUES, **images.values})


def _install_ingressctl(bed: Bed, images: Images) -> str:
    values = {**_VALUES, **images.values, "knativeServing": {"activator": {"replicas": 1}}}
    return serving.install(bed, ENVOY, _CONFIG, values=values)


KNATIVE = Stack(
    "knative",
    _install_knative,
    {
        **{
            name: (knative.NAMESPACE, name)
            for name in ("controller", "webhook", "autoscaler", "activator")
        },
        "adapter": _CONTROLLER,
    },
)
INGRESSCTL = Stack(
    "ingressctl",
    _install_ingressctl,
    {"controller": _CONTROLLER, "activator": (charts.NAMESPACE, f"{helm.RELEASE}-activator")},
)


@contextlib.contextmanager
def start_cluster(logs: Path, images: Mapping[str, Sequence[str]]) -> Iterator[Bed]:
    """Start an empty cluster that runs pods. `images` maps image names to commands."""
    with Bed.start((beds.CONTROLLERS,), logs=logs) as bed:
        hosts = [gateways.DEFAULT_SETTINGS.pod]
        pods = runtime.PodRuntime(bed.kubeconfig, logs=bed.logs, hosts=hosts, images=images)
        pods.start()
        bed.processes.append(pods)
        yield bed


@contextlib.contextmanager
def add_activator(bed: Bed) -> Iterator[None]:
    """Run ingressctl's activator beside Knative. No route leads to it."""
    values = helm.load_values("scale-to-zero")
    values["knativeServing"]["activator"] = {"replicas": 1}
    manifests.apply(
        bed,
        (
            obj
            for obj in chart.render(values)
            if obj["metadata"].get("labels", {}).get("app.kubernetes.io/component") == "activator"
        ),
    )
    manifests.wait_for_deployments(bed, charts.NAMESPACE)
    yield
    namespace, name = INGRESSCTL.components["activator"]
    bed.kubectl("delete", "deployment", name, "-n", namespace)


def find_pod(bed: Bed, namespace: str, deployment: str) -> tuple[str, str]:
    """Return the name and IP of a Deployment's only pod."""
    pods = json.loads(bed.kubectl("get", "pods", "-n", namespace, "-o=json"))["items"]
    (pod,) = (pod for pod in pods if pod["metadata"]["name"].rsplit("-", 2)[0] == deployment)
    return pod["metadata"]["name"], pod["status"]["podIP"]


def list_processes(bed: Bed, namespace: str, deployment: str) -> list[int]:
    """Return the IDs of all processes in a Deployment's only pod."""
    suffix = f".{namespace}.{find_pod(bed, namespace, deployment)[0]}"
    (network,) = (name for name in runtime.list_namespaces() if name.endswith(suffix))
    output = subprocess.check_output([commands.find_tool("ip"), "netns", "pids", network])
    return list(map(int, output.split()))
