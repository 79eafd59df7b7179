"""Random outages, policies and restarts around an alias whose callers keep their connections open.

These invariants hold at every moment:

- A request with a tag is answered by that version, or fails.
- No request is lost, unless the gateway itself has just failed.
- A version at 0% answers no untagged request.
- While the status reports nothing else and the cluster is quiet, each version has its share.
"""

from collections import Counter
from contextlib import contextmanager
from random import Random

from ingressctl.api.refs import ref_of
from tests.access import builders
from tests.kingress.builders import build
from tests.simulator import installations
from tests.simulator import tagged_callers as manifests
from tests.simulator.cluster import Cluster
from tests.simulator.in_cluster_callers import ALIAS_HOST, read_bypass
from tests.simulator.invariants import ViolationError
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.manifests import PREREQUISITES, SERVICE
from tests.simulator.network import TAG_HEADER

GATEWAYS = ("istio", "gateway_api", "envoy")
CALLERS = ("transformer", "graph", "dropping transformer")
DISTURBANCES = ("policy", "stopped gateway", "denying gateway")
VERSIONS = {"stable": "v1", "blue": "v2"}
POLICY = build(
    *("networking.k8s.io/v1", "NetworkPolicy", "own", SERVICE.namespace),
    spec={"podSelector": {}, "ingress": [{"from": [{"podSelector": {}}]}]},
)
RECOVERY_SECONDS = 100
"""Enough for a probe, for DNS caches, and for replacing a caller's pods."""


def build_manifests(caller, percent, *, is_named=True):
    """Return a service with tags and a canary, and the graph that calls it, if there is one."""
    if caller == "graph":
        step = manifests.at("m-incluster") if is_named else {"serviceName": "m"}
        return [manifests.service(percent=percent), manifests.graph(step)]
    container = {**builders.POD["containers"][0], "image": "t1"}
    if caller == "transformer":
        container["image"] = "forwarding"
        container["env"] = [{"name": "PROPAGATE_HEADERS", "value": TAG_HEADER}]
    if is_named:
        container["args"] = [f"--predictor_host={ALIAS_HOST}"]
    return [manifests.service(percent=percent, transformer={"containers": [container]})]


@contextmanager
def start(caller, percent=30, *, gateway="istio", is_beside=False, is_named=True, seed=1):
    """Yield a settled cluster with such a caller, whose invariants are checked from then on."""
    installation = installations.BY_NAME[gateway]
    with KServeCluster(gateway, seed) if is_beside else Cluster(installation, seed) as cluster:
        config = manifests.configure_router(cluster, **manifests.PROPAGATED)
        objects = build_manifests(caller, percent, is_named=is_named)
        for batch in ((config, *PREREQUISITES), *([obj] for obj in objects)):
            cluster.apply(*batch)
            cluster.settle()
        cluster.run(20)
        yield Outages(cluster, manifests.host("g" if caller == "graph" else "m"), percent)


class Outages:
    """Disturbs the alias, and checks the invariants after each change."""

    def __init__(self, cluster, host, percent):
        self.cluster, self._host, self._percent = cluster, host, percent
        self._gateway = cluster.installation.listeners[1].service
        self._client = cluster.network.connect(ALIAS_HOST)
        self._may_fail_until = 0.0
        cluster.on_change = lambda: cluster.loop.call_soon(self.check)
        cluster.api.watchers.append(lambda *_: cluster.on_change())

    def begin(self, disturbance):
        if disturbance == "policy":
            self.cluster.apply(POLICY)
            return
        self._may_fail_until = float("inf")
        if disturbance == "stopped gateway":
            self.cluster.network.stop_gateway(self._gateway)
        else:
            self.cluster.network.denials[self._gateway] = 401

    def end(self):
        self.cluster.api.remove(ref_of(POLICY))
        self.cluster.network.stopped.clear()
        self.cluster.network.denials.clear()
        self._may_fail_until = min(self._may_fail_until, self.cluster.loop.time())

    def measure(self, tag=""):
        return manifests.measure(self.cluster, tag, self._host)

    def check(self):
        for tag, version in VERSIONS.items():
            if wrong := self.measure(tag).keys() - {version, "failed"}:
                raise ViolationError("tag", f"{min(wrong)} answers the tag {tag}")
        shares = self.measure()
        if self.cluster.loop.time() > self._may_fail_until:
            held = self.cluster.network.send_on(self._client)
            if "failed" in shares or any(answer.status != 200 for answer in held):
                raise ViolationError("lost request", f"{shares}, and an own client gets {held}")
        if not shares.keys() <= {*self.shares, "failed"}:
            raise ViolationError("share", f"a version at 0% answers: {shares}")

    @property
    def shares(self):
        return dict(+Counter(v1=100 - self._percent, v2=self._percent))

    def recover(self):
        """Wait until the status reports no bypass, and check that this is true."""
        self.end()
        self.cluster.run(15)
        for _ in range(RECOVERY_SECONDS):
            if not read_bypass(self.cluster):
                break
            self.cluster.run(1)
        self.cluster.settle()
        if read_bypass(self.cluster) or self.measure() != self.shares:
            raise ViolationError("share", f"{self.measure()}, with {read_bypass(self.cluster)}")


def run_history(seed):
    """Raise ViolationError if a random history breaks an invariant.

    Any 18 seeds in a row have each caller on each gateway, alone and beside KServe.
    """
    random, is_beside = Random(seed), seed % 2 == 1
    setup = {"gateway": GATEWAYS[seed // 6 % 3], "is_beside": is_beside, "seed": seed}
    is_named, percent = is_beside or random.random() < 0.5, random.choice((30, 30, 70, 100))
    with start(CALLERS[seed // 2 % 3], percent, is_named=is_named, **setup) as outages:
        cluster = outages.cluster
        cluster.network.dns_seconds = random.choice((0, 30))
        for _ in range(3):
            outages.begin(random.choice(DISTURBANCES))
            cluster.run(random.choice((15, 40, 150)))
            if random.random() < 0.3:
                cluster.crash()
                cluster.run(5)
                cluster.start()
            outages.end()
            cluster.run(random.choice((3, 30, 90)))
        outages.recover()
