"""Manifests and requests for the tests that ask what a caller without a key can reach."""

import contextlib

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import ref_of
from ingressctl.core.status import conditions, route_status
from tests import tiers
from tests.access import builders
from tests.simulator import deployment, installations
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.manifests import (
    KNATIVE_LABEL,
    KSERVE_LABEL,
    NAMES,
    PREDICT,
    PREREQUISITES,
    SERVICE,
    Desired,
)

PRIVATE = {"labels": {KSERVE_LABEL: "cluster-local", KNATIVE_LABEL: "cluster-local"}}
EXPOSED = {"labels": {KSERVE_LABEL: "exposed"}}
KEYS = {"annotations": builders.KEYS}
MODES = ("Standard", "Knative")
GATEWAYS = tiers.sample(list(installations.BY_NAME))
EXPLAIN = "/v1/models/m:explain"


@contextlib.contextmanager
def start(*manifests, setup="alone", gateway="istio"):
    """Yield a cluster on which the manifests have settled. No webhook has seen them."""
    if setup == "alone":
        with deployment.start(gateway, *manifests) as cluster:
            yield cluster
        return
    with KServeCluster(gateway, 1) as cluster:
        cluster.apply(*PREREQUISITES)
        cluster.settle()
        deploy(cluster, *manifests)
        yield cluster


def deploy(cluster, *manifests):
    for manifest in manifests:
        cluster.apply(manifest)
        cluster.settle()


def build_service(mode="Standard", metadata=None, *, name="m", spec=None, **fields):
    service = Desired(mode, mode, **fields).build()[SERVICE]
    changes = {"metadata": {"name": name, **(metadata or {})}, "spec": spec or {}}
    return apply_merge_patch(service, changes)


def build_graph(mode="Standard", metadata=None, *, name="g", steps=({"serviceName": "m"},)):
    graph = builders.graph(name, {}, mode)
    graph["spec"]["nodes"]["root"]["steps"] = list(steps)
    return apply_merge_patch(graph, {"metadata": metadata or {}})


def format_host(name):
    return f"{name}-{NAMES.namespace}.example.com"


def is_open(cluster, name):
    host = name if "." in name else format_host(name)
    return any(answer.status == 200 for answer in cluster.network.send_anonymous(host))


def call(host):
    return {"serviceUrl": f"http://{host}{PREDICT}"}


def fail_if_ever_open(cluster, name):
    def check():
        assert not is_open(cluster, name)

    cluster.on_change = lambda: cluster.loop.call_soon(check)


def answers_at(cluster, url):
    host = url.removeprefix("http://")
    return all(answer.status == 200 for answer in cluster.network.send(host))


def read_status(cluster, manifest):
    """Return the status, with what ingressctl reports in annotations beside KServe."""
    return route_status.decode(cluster.api.objects[ref_of(manifest)])["status"]


def read_reason(cluster, manifest, kind):
    return conditions.get_reason(read_status(cluster, manifest), kind)


def list_explaining(cluster):
    """Return the public requests that the explainer answers."""
    public = [host for host in cluster.network.list_loaded_hosts() if host.endswith("example.com")]
    return [
        (host, path, headers)
        for host in public
        for path in (EXPLAIN, f"/serving/{NAMES.namespace}/m{EXPLAIN}")
        for headers in ((), (("knative-serving-tag", "latest"),))
        if is_explained(cluster, host, path, headers)
    ]


def is_explained(cluster, host, path=EXPLAIN, headers=()):
    answers = cluster.network.send(host, path, headers)
    reached = (item.caller or item.deployment for item in answers if item.status == 200)
    return any("explainer" in workload.name for workload in reached)
