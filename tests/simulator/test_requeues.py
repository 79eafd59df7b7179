"""A change reconciles only what it can affect, and nothing that it affects is left out."""

import random
from dataclasses import replace

import pytest

from ingressctl.api.refs import annotations_of, ref_of, version_of
from ingressctl.cluster.controller.probes.gateway_probe import GatewayProber
from ingressctl.core import waits
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.routing.alias_service import MOVED_AT
from ingressctl.core.status import conditions
from ingressctl.reconcile.writes import own_writes, progress
from tests import tiers
from tests.simulator import crowded_namespace as crowd
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.manifests import PREREQUISITES

STEPS = 30


@pytest.mark.parametrize("installation", tiers.sample(crowd.INSTALLATIONS), ids=str)
def test_a_change_reconciles_only_the_objects_that_depend_on_it(installation):
    with crowd.start(installation, pairs=2) as cluster:
        for name, manifest in crowd.list_unrelated_changes(installation).items():
            assert not crowd.count_reconciles(cluster, manifest), name
        for name, manifest in crowd.list_edits().items():
            reconciled = crowd.count_reconciles(cluster, manifest)
            assert {ref.name[1:] for ref in reconciled} == {"x0000"}, name


def test_a_gateways_new_address_is_probed_for_a_service_that_reads_nothing_else_of_it(monkeypatch):
    probed = set()
    monkeypatch.setattr(
        GatewayProber,
        "after_write",
        lambda prober, _obj, result, *_, **__: probed.update(prober._list_probes(result)),
    )
    options = replace(installations.GATEWAY_API.options, probes={installations.PUBLIC_GATEWAY: ""})
    installation = replace(installations.GATEWAY_API, options=options)
    with Cluster(installation) as cluster:
        cluster.apply(*PREREQUISITES, crowd.build_service("plain", canary=[]))
        cluster.settle()
        addresses = [{"type": "IPAddress", "value": "10.9.9.1"}]
        cluster.apply(crowd.build_gateway(installation, "public", addresses=addresses))
        cluster.settle()
    assert {probe.address for probe in probed} == {"10.9.9.1:80"}


@pytest.mark.parametrize("installation", tiers.sample(crowd.INSTALLATIONS), ids=str)
def test_the_status_that_ends_a_change_causes_no_reconcile(installation):
    plain, split = crowd.build_service("plain", canary=[]), crowd.build_service("split")
    (canary,) = split["spec"]["canary"]
    shifted = crowd.build_service("split", canary=[{**canary, "trafficPercent": 30}])
    with Cluster(installation) as cluster:
        cluster.apply(*PREREQUISITES, split)
        cluster.settle()
        for manifest in (plain, shifted):
            cluster.apply(manifest)
            cluster.settle()
            stored = cluster.get(manifest)
            assert progress.is_served(stored)
            assert cluster.reconciled[ref_of(stored)] < int(version_of(stored))

        reverted = conditions.set_dependent(stored["status"], "IngressReady", "Unknown")
        cluster.api.set_status(stored, reverted, "another")
        cluster.settle()
        assert progress.is_served(cluster.get(stored))


def test_a_new_service_waits_for_the_reports_on_the_objects_that_it_creates(monkeypatch):
    service = crowd.build_service("plain", canary=[])
    with Cluster(installations.GATEWAY_API) as cluster:
        cluster.apply(*PREREQUISITES)
        cluster.settle()
        monkeypatch.setattr(cluster.api, "set_status", lambda *_: None)
        cluster.apply(service)
        cluster.run(own_writes.CHILD_STATUS_TIMEOUT_SECONDS - 1)
        assert cluster.api.list_kind(DEPLOYMENT)
        assert cluster.reconciled[ref_of(service)] < int(version_of(cluster.get(service)))
        cluster.run(2)
        assert cluster.reconciled[ref_of(service)] == int(version_of(cluster.get(service)))


def draw_pods(rng):
    return rng.choice(
        [
            {},
            {"app": "database"},
            {"app": "local"},
            {"app": "isvc.ax0000-predictor"},
            {"serving.kserve.io/inferenceservice": "bx0000"},
        ]
    )


def draw_network_policy(rng, _):
    peer = {"namespaceSelector": {"matchLabels": {"tier": "edge"}}}
    rules = rng.choice([[], [{}], [{"from": [peer], "to": [peer]}]])
    direction, key = rng.choice([("ingress", "from"), ("egress", "to")])
    spec = {direction: [{key: rule[key]} if rule else {} for rule in rules]}
    namespace = rng.choice([crowd.NAMESPACE, "gateways"])
    return crowd.build_network_policy(
        draw_pods(rng), namespace=namespace, policyTypes=[direction.capitalize()], **spec
    )


def draw_istio_policy(rng, _):
    namespace = rng.choice([crowd.NAMESPACE, "gateways", "istio-system"])
    if rng.random() < 0.5:
        mtls = {"mode": rng.choice(["STRICT", "PERMISSIVE"])}
        return crowd.build_istio_policy("PeerAuthentication", draw_pods(rng), namespace, mtls=mtls)
    rule = rng.choice([{}, {"to": [{"operation": {"hosts": [rng.choice(["ax*", "other"])]}}]}])
    spec = {"action": rng.choice(["ALLOW", "DENY", "AUDIT"]), "rules": [rule]}
    return crowd.build_istio_policy("AuthorizationPolicy", draw_pods(rng), namespace, **spec)


def draw_namespace(rng, _):
    pairs = [
        ("tier", "edge"),
        ("cost-center", "7"),
        ("istio-injection", "enabled"),
        ("istio.io/dataplane-mode", "ambient"),
        ("linkerd.io/inject", "enabled"),
    ]
    meta = {rng.choice(["labels", "labels", "annotations"]): dict(rng.sample(pairs, 1))}
    return crowd.build_namespace(rng.choice([crowd.NAMESPACE, "gateways"]), **meta)


def draw_gateway(rng, installation):
    addresses = [{"type": "IPAddress", "value": rng.choice(["10.9.9.1", "10.9.9.2"])}]
    gateway = crowd.build_gateway(
        installation, rng.choice(["local", "public"]), addresses=addresses
    )
    if "listeners" in gateway["spec"] and rng.random() < 0.3:
        namespaces = {"from": "Selector", "selector": {"matchLabels": {"tier": "edge"}}}
        gateway["spec"]["listeners"][0]["allowedRoutes"] = {"namespaces": namespaces}
    return gateway


def draw_service(rng, _):
    selector, kind = {"app": rng.choice(["local", "other"])}, rng.choice(["ClusterIP", "NodePort"])
    return crowd.build_plain_service("extra", "gateways", selector, type=kind)


def draw_runtime(rng, _):
    return crowd.build_runtime("extra", rng.choice(["plain", "other"]), priority=9)


def draw_edit(rng, _):
    return rng.choice([*crowd.list_edits().values(), crowd.build_service("ax0000")])


DRAWS = (
    *(draw_network_policy, draw_istio_policy, draw_namespace, draw_gateway) * 2,
    *(draw_service, draw_runtime, draw_edit),
)


def is_alias_moving(cluster):
    return any(MOVED_AT in annotations_of(obj) for obj in cluster.api.objects.values())


@pytest.mark.parametrize("seed", tiers.sample(range(12)))
def test_a_resync_changes_nothing_once_a_change_has_settled(seed):
    rng, installation = random.Random(seed), crowd.INSTALLATIONS[seed % len(crowd.INSTALLATIONS)]
    with crowd.start(installation, pairs=1, seed=seed) as cluster:
        permanent, added, effective = set(cluster.api.objects), [], 0
        for step in range(STEPS):
            before = len(cluster.api.writes)
            if added and rng.random() < 0.3:
                change = added.pop(rng.randrange(len(added)))
                cluster.api.remove(change)
            else:
                change = rng.choice(DRAWS)(rng, installation)
                added += {ref_of(change)} - permanent - {*added}
                cluster.apply(change)
            cluster.settle()
            if is_alias_moving(cluster):  # the pods of its callers are replaced after a wait
                cluster.run(waits.DNS_SECONDS)
                cluster.settle()
                assert not is_alias_moving(cluster), (step, change)
            settled = len(cluster.api.writes)
            effective += settled > before

            cache = cluster.process.cache
            cache.store.reconfigure(cache.settings)  # drops all derived values
            cluster.process.resync()
            cluster.run(1)
            assert cluster.api.writes[settled:] == [], (step, change)
        assert effective
