"""Services with callers inside the cluster, and what those callers get."""

from collections import Counter
from dataclasses import replace
from urllib.parse import urlsplit

from ingressctl.api.refs import Ref
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.status import conditions, route_status
from tests.cli import cli_runner
from tests.predictions import releases
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.manifests import GRAPH, MAPPING, PREREQUISITES, SERVICE, Desired, Model

PLAIN = Desired("Standard", "Standard")
CANARY = {"canary": Model("v2", "blue"), "percent": 20}
ALIAS = Ref("", "Service", SERVICE.namespace, "m-incluster")
ALIAS_HOST = f"m-incluster.{SERVICE.namespace}.svc.cluster.local"
CALLERS = {
    "transformer": (replace(PLAIN, transformer="t1"), PLAIN.format_host("m")),
    "graph": (replace(PLAIN, graph_timeout=60), PLAIN.format_host(GRAPH.name)),
    "mapping": (replace(PLAIN, has_mapping=True), MAPPING.name),
    "private service": (replace(PLAIN, is_private=True), ""),
    "status.address": (PLAIN, ""),
}
"""Each caller's manifests, and the host that clients call; "" is status.address."""
BEHIND_TRANSFORMER = CALLERS["transformer"][0]


def deploy(cluster, desired, **changes):
    cluster.apply(*filter(None, replace(desired, **changes).build().values()))
    cluster.settle()


def start(cluster, desired):
    cluster.apply(*PREREQUISITES)
    deploy(cluster, desired)


def read_status(cluster):
    return route_status.decode(cluster.api.objects[SERVICE])["status"]


def measure(cluster, host=""):
    host = host or urlsplit(read_status(cluster)["address"]["url"]).hostname
    shares = Counter()
    for answer in cluster.network.send(host):
        shares[answer.text] += round(100 * answer.share)
    return dict(shares)


def require_answers(cluster, host):
    def check():
        assert set(measure(cluster, host)) <= {"v1", "v2"}

    cluster.on_change = lambda: cluster.loop.call_soon(check)
    cluster.api.watchers.append(lambda *_: cluster.on_change())


def read_bypass(cluster):
    return conditions.get_condition(read_status(cluster), conditions.CANARY_BYPASSED)


def get_generation(cluster, name):
    return cluster.api.objects[Ref(*DEPLOYMENT, SERVICE.namespace, name)]["metadata"]["generation"]


def ask(cluster, folder, *words):
    """Run a command on a dump of the cluster."""
    dump = releases.write(folder / "dump.json", list(cluster.api.objects.values()))
    setup = "beside" if isinstance(cluster, KServeCluster) else "ingressctl"
    return cli_runner.run(*words, "-n", SERVICE.namespace, "--against", dump, "--setup", setup)
