"""No edit in one namespace moves a live host of another, and a Ready object has its hosts."""

import dataclasses
from collections import defaultdict
from datetime import timedelta
from random import Random
from urllib.parse import urlsplit

import pytest

from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.knative import ingresses
from ingressctl.api.records import replace
from ingressctl.api.refs import ref_of
from ingressctl.core import route_format
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import conditions, route_record, stored_routes
from ingressctl.plan.manifests import ownership
from ingressctl.plan.simulate import engine, serving_storage
from ingressctl.reconcile import pipeline
from tests import tiers
from tests.apiserver import builders
from tests.controller.objects import graph
from tests.controller.xds_cluster import config
from tests.kingress.builders import build, istio_gateways, kingress, rule, service, split
from tests.serving.cluster import config_map, kservice
from tests.simulator.api import START

CLASSES = {
    "envoy": "kourier",
    "istio": "istio",
    "gateway_api": "gateway-api",
    "contour": "contour",
    "ingress": "istio",
}
NAMES = {"prod": ("ml", "iris-ml", "rose-ml"), "ml-prod": ("iris", "rose")}
"""With the tag or prefix `iris`, prod/ml has the host of prod/iris-ml and of ml-prod/iris."""
IRIS, ROSE = "iris-ml-prod.example.com", "rose-ml-prod.example.com"
PUBLIC = (IRIS, ROSE, "iris-predictor-ml-prod.example.com", "ml-prod.example.com")
LOCAL = ("iris.ml-prod.svc.cluster.local", "iris.ml-prod", "ml.prod.svc")
PREFIX = '{{ with index .Labels "prefix" }}{{ . }}-{{ end }}'
ROUTE_KINDS = ("VirtualService", "HTTPRoute", "HTTPProxy", "Ingress")
OWNER_KINDS = ("InferenceService", "InferenceGraph", "Service", "DomainMapping", "Ingress")


@pytest.fixture(autouse=True)
def _record_xds_routes(monkeypatch):
    """Write route records with the status, as the controller does."""
    reconcile_one = pipeline.reconcile_one

    def reconcile_and_record(obj, *args, **options):
        step = reconcile_one(obj, *args, **options)
        text = route_record.build_update(obj, step.output.routes) if step.records_routes else None
        status = route_record.with_text(step.outcome.status or obj.get("status") or {}, text)
        return step if text is None else replace(step, outcome=replace(step.outcome, status=status))

    monkeypatch.setattr(engine, "reconcile_one", reconcile_and_record)


class Cluster:
    """A simulated cluster in which every workload becomes ready."""

    def __init__(self, provider, **ingress):
        self.ingress_class = CLASSES[provider]
        self.settings = Settings(
            write=frozenset({"routes", "workloads", "serving"}),
            provider=provider,
            assume="ready",
            ingress_classes=frozenset({ingresses.expand_class(self.ingress_class)}),
        )
        network = {
            "domain-template": "{{.Name}}-{{.Namespace}}.{{.Domain}}",
            "autocreate-cluster-domain-claims": "true",
        }
        template = PREFIX + builders.INGRESS["domainTemplate"]
        self.snapshot = Snapshot.of(
            (
                config(domainTemplate=template, **ingress),
                config_map("config-network", network),
                config_map("config-domain", {"example.com": ""}),
                config_map("config-deployment", {"queue-sidecar-image": "queue:1"}),
                builders.gateway(),
                *istio_gateways(),
                *(service("web-1", namespace) for namespace in NAMES),
            )
        )
        self.now = START

    def apply(self, obj):
        stored = self.snapshot.get(ref_of(obj)) or {"metadata": {}}
        meta = {**stored["metadata"], "labels": {}, **obj["metadata"]}
        obj = {**stored, **obj, "metadata": meta}
        self._run(self.snapshot.overlay([serving_storage.store(obj, self.snapshot, self.settings)]))

    def delete(self, obj):
        refs = (ref_of(obj), *ownership.iter_descendants([ref_of(obj)], self.snapshot))
        self._run(self.snapshot.overlay((), without=refs))

    def kingress(self, namespace, *hosts, name="web", visibility="ExternalIP", percent=100):
        splits = [split(percent=percent, serviceNamespace=namespace)]
        rules = rule(*hosts, visibility=visibility, splits=splits)
        return kingress(
            name, rules, ingress_class=self.ingress_class, meta={"namespace": namespace}
        )

    def get_ready(self, obj):
        return conditions.get_condition(self.snapshot.get(ref_of(obj)).get("status") or {}, "Ready")

    def list_routed(self):
        """Return the namespaces whose routes have each host."""
        routed = defaultdict(set)
        for obj in self.snapshot:
            ref, recorded = ref_of(obj), route_record.read(obj) or ()
            is_route = ref.kind in ROUTE_KINDS and ref[:2] != ingresses.KIND
            hosts = [host.name for route in recorded for host in route.hosts()]
            for host in route_format.DEFAULT.list_hosts(obj) if is_route else hosts:
                routed[host].add(ref.namespace)
        return dict(routed)

    def list_live(self):
        """Omit the hosts that their owner has given up in an edit that still waits for a host."""
        leaving = {
            host
            for obj in self.snapshot.list(ingresses.KIND)
            for hosts in stored_routes.list_served_hosts(
                obj, Reader(self.snapshot, self.settings, providers={})
            ).values()
            for host in hosts.difference(*(item.hosts for item in ingresses.parse_rules(obj)))
        }
        return {host: found for host, found in self.list_routed().items() if host not in leaving}

    def list_promised(self):
        """Yield each Ready object with a public host that it reports or asks for."""
        for obj in self.snapshot:
            if obj["kind"] in OWNER_KINDS and self.get_ready(obj).get("status") == "True":
                urls = (
                    item.get("url") for item in (obj["status"], *obj["status"].get("traffic", ()))
                )
                rules = ingresses.parse_rules(obj) if ref_of(obj)[:2] == ingresses.KIND else ()
                hosts = (
                    *(urlsplit(url).hostname for url in urls if url),
                    *(host for item in rules for host in item.hosts),
                )
                yield from ((ref_of(obj), host) for host in hosts if host in PUBLIC)

    def _run(self, world):
        self.now += timedelta(minutes=5)
        result = engine.run(self._stamp(world), self.settings, now=self.now)
        assert result.passes < engine.MAX_PASSES
        self.snapshot = self._stamp(result.snapshot)

    def _stamp(self, world):
        created = {"creationTimestamp": format_timestamp(self.now)}
        return world.overlay(
            {**obj, "metadata": {**obj["metadata"], **created}}
            for obj in world
            if not obj["metadata"].get("creationTimestamp")
        )


def tagged(name, namespace, *tags):
    traffic = [{"latestRevision": True, "percent": 100}]
    traffic += ({"latestRevision": True, "percent": 0, "tag": tag} for tag in tags)
    return kservice(name, namespace=namespace, traffic=traffic)


def model(name, namespace, mode="Standard", **meta):
    annotations = {"serving.kserve.io/deploymentMode": mode}
    return builders.service(name, namespace, annotations=annotations, **meta)


def build_random_object(random, namespace, cluster):
    name, is_valid = random.choice(NAMES[namespace]), random.random() < 0.8
    labels = random.choice(
        ({}, {}, {"prefix": "iris"}, {"networking.knative.dev/visibility": "cluster-local"})
    )
    kind = random.choice(("model", "model", "graph", "tags", "tags", "mapping", "raw", "raw"))
    if kind == "model":
        modes = ("Standard",) if cluster.settings.provider == "ingress" else ("Standard", "Knative")
        obj = model(name, namespace, random.choice(modes), labels=labels)
        obj["spec"]["predictor"]["minReplicas"] = 1 if is_valid else -1
        return obj
    if kind == "graph":
        obj = graph(name) | {"metadata": {"name": name, "namespace": namespace, "labels": labels}}
        return obj if is_valid else obj | {"spec": {"nodes": {}}}
    if kind == "tags":
        tags = random.sample(("iris", "rose", "iris-predictor"), random.randrange(3))
        return tagged(NAMES[namespace][0], namespace, *tags)
    if kind == "mapping":
        spec = {"ref": {"apiVersion": "v1", "kind": "Service", "name": "web-1"}}
        version, host = "serving.knative.dev/v1beta1", random.choice(PUBLIC)
        return build(version, "DomainMapping", host, namespace, spec=spec)
    return cluster.kingress(
        namespace,
        *random.sample((*PUBLIC, *LOCAL), random.choice((1, 2))),
        visibility=random.choice(("ExternalIP", "ClusterLocal")),
        percent=100 if is_valid else 30,
    )


@pytest.mark.parametrize("provider", tiers.sample(CLASSES))
@pytest.mark.parametrize(
    "seed", [0, *(pytest.param(seed, marks=pytest.mark.soak) for seed in range(1, 12))]
)
def test_edits_never_move_a_host_of_another_namespace(provider, seed):
    random, cluster, promises = Random(f"{provider}{seed}"), Cluster(provider), 0
    for _ in range(25 if seed else 14):
        namespace, before = random.choice(list(NAMES)), cluster.list_live()
        obj = build_random_object(random, namespace, cluster)
        is_deleted = cluster.snapshot.get(ref_of(obj)) and random.random() < 0.25
        print("delete" if is_deleted else "apply", obj)
        (cluster.delete if is_deleted else cluster.apply)(obj)
        routed = cluster.list_routed()
        for host, holders in routed.items():
            assert len(holders) == 1, host
        for host, holders in before.items():
            assert holders == {namespace} or routed.get(host) == holders, host
        for ref, host in cluster.list_promised():
            assert routed.get(host) == {ref.namespace}, (ref, host)
            promises += 1
    assert promises


@pytest.mark.parametrize("provider", ["envoy", "istio"])
def test_new_tag_of_an_older_service_does_not_take_a_live_host(provider):
    cluster, iris = Cluster(provider), model("iris", "ml-prod")
    for obj in (tagged("ml", "prod"), iris, tagged("ml", "prod", "iris")):
        cluster.apply(obj)
    assert cluster.list_routed()[IRIS] == {"ml-prod"}
    assert cluster.get_ready(iris)["status"] == "True"
    assert cluster.get_ready(tagged("ml", "prod"))["reason"] == "DomainConflict"


@pytest.mark.parametrize("provider", ["envoy", "istio"])
def test_rejected_kingress_holds_the_hosts_that_it_still_serves(provider):
    cluster, iris = Cluster(provider), model("iris", "ml-prod")
    for obj in (model("rose", "ml-prod"), cluster.kingress("prod", IRIS), iris):
        cluster.apply(obj)
    cluster.apply(cluster.kingress("prod", ROSE))
    assert cluster.list_routed()[IRIS] == {"prod"}
    assert cluster.get_ready(iris)["reason"] == "HostInUse"
    cluster.apply(cluster.kingress("prod", "other.example.com"))
    assert cluster.list_routed()[IRIS] == {"ml-prod"}


@pytest.mark.parametrize("provider", ["envoy", "istio"])
def test_kingress_gives_up_a_host_that_two_namespaces_serve(provider):
    """Two objects that are created at the same moment both get their routes."""
    cluster, other = Cluster(provider), Cluster(provider)
    cluster.apply(cluster.kingress("prod", IRIS))
    other.now += timedelta(hours=1)
    other.apply(other.kingress("ml-prod", IRIS, ROSE))
    cluster.snapshot = cluster.snapshot.overlay(other.snapshot)
    cluster.apply(service("web-2", "prod"))
    assert cluster.list_routed() == {IRIS: {"prod"}, ROSE: {"ml-prod"}}


@pytest.mark.parametrize("host", [IRIS, *LOCAL[:2]])
def test_cluster_local_rule_cannot_claim_a_host_of_another_namespace(host):
    policy = {"namespaces": ["prod"], "hostSuffixes": [".prod.test"]}
    cluster = Cluster("envoy", tenants=[policy])
    obj = cluster.kingress("prod", host, "web.prod.svc.cluster.local", visibility="ClusterLocal")
    cluster.apply(obj)
    assert cluster.get_ready(obj)["reason"] == "HostNotAllowed"
    assert cluster.list_routed() == {"web.prod.svc.cluster.local": {"prod"}}


@pytest.mark.parametrize(("path", "status"), [("/serving/ml-prod/iris/v1", "False"), ("/", "True")])
def test_kingress_cannot_add_a_path_to_the_shared_host(path, status):
    cluster = Cluster("envoy", pathTemplate="/serving/{{ .Namespace }}/{{ .Name }}")
    obj = cluster.kingress("prod", "example.com")
    obj["spec"]["rules"][0]["http"]["paths"][0]["path"] = path
    cluster.apply(obj)
    assert cluster.get_ready(obj)["status"] == status


@pytest.mark.parametrize("is_model_first", [True, False])
def test_knative_service_without_a_kingress_competes_with_a_model(is_model_first):
    cluster, iris = Cluster("envoy"), model("iris", "ml-prod")
    cluster.settings = dataclasses.replace(
        cluster.settings, write=frozenset({"routes", "workloads"}), ingress_classes=frozenset()
    )
    edits = (iris, tagged("ml", "prod", "iris"))
    for obj in (tagged("ml", "prod"), *(edits if is_model_first else reversed(edits))):
        cluster.apply(obj)
    result = engine.run(
        cluster.snapshot,
        cluster.settings,
        now=START,
        sources=pipeline.SOURCES | pipeline.PROXY_ONLY,
    )
    routes = (route for step in result.steps for route in step.output.routes)
    holders = {
        route.ref.namespace for route in routes if any(host.name == IRIS for host in route.hosts())
    }
    assert holders == {"ml-prod" if is_model_first else "prod"}
    assert (cluster.get_ready(iris)["status"] == "True") == is_model_first
