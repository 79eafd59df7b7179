"""The guard does not delay a request for privacy, and holds an upgrade that would open a host."""

import json
from contextlib import ExitStack, contextmanager
from pathlib import Path
from unittest import mock

import pytest

from ingressctl.api.annotations.keys import APPROVE_CHANGE
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import Ref
from ingressctl.core.access import controller_annotations
from ingressctl.core.source import visibility_mistakes
from ingressctl.reconcile.guard import baseline
from ingressctl.reconcile.resources import rbac
from tests import tiers
from tests.access import builders
from tests.kingress.builders import NAMESPACE, build
from tests.simulator.anonymous_callers import (
    EXPOSED,
    MODES,
    PRIVATE,
    answers_at,
    build_graph,
    build_service,
    deploy,
    is_open,
    list_explaining,
    read_reason,
    read_status,
    start,
)
from tests.simulator.installations import build_knative_config
from tests.simulator.manifests import SERVICE, SIGNS

CONFIG, BASELINE = (
    Ref("", "ConfigMap", "kserve", name) for name in ("inferenceservice-config", rbac.BASELINE)
)
SETUPS = tiers.sample(["alone", "beside"])
SIGN = SIGNS["misspelled-label"]
LOGIN = {"annotations": {"nginx.ingress.kubernetes.io/auth-url": "https://login.example.com"}}
SIGN_READERS = ((visibility_mistakes, "find"), (controller_annotations, "list_protective"))


def list_open_hosts(cluster):
    return [host for host in cluster.network.list_loaded_hosts() if is_open(cluster, host)]


def read_held(cluster):
    return json.loads(cluster.api.objects[BASELINE]["data"]["default"])["held"]


def edit_config(cluster, patch):
    stored = cluster.api.objects[CONFIG]
    manifest = build("v1", "ConfigMap", CONFIG.name, CONFIG.namespace) | {"data": stored["data"]}
    deploy(cluster, apply_merge_patch(manifest, patch))


def approve(cluster):
    edit_config(cluster, {"metadata": {"annotations": {APPROVE_CHANGE: read_held(cluster)}}})


@pytest.mark.parametrize("setup", SETUPS)
@pytest.mark.parametrize(
    ("domains", "is_private"),
    [({"svc.cluster.local": ""}, True), ({"exmaple.com": ""}, False), ({}, False)],
    ids=["the cluster's", "a typo", "emptied"],
)
def test_knatives_domain_closes_the_hosts_only_if_it_asks_for_that(domains, is_private, setup):
    container = {"containers": [{"name": "kserve-container", "image": "plain"}]}
    plain = build("serving.knative.dev/v1", "Service", "plain", NAMESPACE)
    plain["spec"] = {"template": {"spec": container}}
    service = build_service("Knative", has_tags=True)
    with start(service, build_graph("Knative"), plain, setup=setup) as cluster:
        hosts = list_open_hosts(cluster)
        assert len(hosts) >= 4
        deploy(cluster, build_knative_config("config-domain", domains))
        assert bool(read_held(cluster)) != is_private
        if not is_private:
            assert set(hosts) <= set(list_open_hosts(cluster))
            return
        assert list_open_hosts(cluster) == []
        assert answers_at(cluster, read_status(cluster, service)["address"]["url"])
        deploy(cluster, build_knative_config("config-domain", {"example.com": ""}))
        assert sorted(list_open_hosts(cluster)) == sorted(hosts)


@pytest.mark.parametrize("setup", SETUPS)
def test_so_does_the_ingress_domain(setup):
    with start(build_service(), build_graph(), setup=setup) as cluster:
        assert is_open(cluster, "m")
        ingress = json.loads(cluster.api.objects[CONFIG]["data"]["ingress"])
        text = json.dumps(ingress | {"ingressDomain": "svc.cluster.local"})
        edit_config(cluster, {"data": {"ingress": text}})
        assert (list_open_hosts(cluster), read_held(cluster)) == ([], "")


@contextmanager
def upgrade(cluster, *, is_lenient=True):
    """Start a later release, which by default knows no sign of privacy."""
    cluster.crash()
    with ExitStack() as stack:
        stack.enter_context(mock.patch.object(baseline, "__version__", "99.0.0"))
        for module, name in SIGN_READERS if is_lenient else ():
            stack.enter_context(mock.patch.object(module, name, return_value=[]))
        cluster.start()
        cluster.settle()
        yield


@pytest.mark.parametrize("setup", SETUPS)
@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("sign", tiers.sample([SIGN, LOGIN]))
def test_an_upgrade_opens_no_host_until_it_is_approved(sign, mode, setup):
    service = build_service(mode, sign, has_tags=True)
    with start(service, build_graph(mode), setup=setup) as cluster:
        opened, pods = [], set(cluster.pods.list_all())
        cluster.on_change = lambda: cluster.loop.call_soon(
            lambda: opened.extend(list_open_hosts(cluster))
        )
        with upgrade(cluster):
            assert read_held(cluster)
            assert set(cluster.pods.list_all()) == pods
            assert read_reason(cluster, service, "IngressReady") == "NotPublished"
            cluster.crash()
            cluster.start()
            deploy(cluster, build_graph(mode, name="new"))
            assert opened == []
            approve(cluster)
            assert all(is_open(cluster, name) for name in ("m", "g", "new"))


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("decision", [EXPOSED, PRIVATE], ids=["exposed", "private"])
def test_the_owner_decides_without_an_approval(decision, mode):
    with start(build_service(mode, SIGN)) as cluster, upgrade(cluster):
        deploy(cluster, build_service(mode, name="other"))
        assert is_open(cluster, "other")
        deploy(cluster, build_service(mode, decision))
        assert (is_open(cluster, "m"), read_held(cluster)) == (decision is EXPOSED, "")


def test_an_upgrade_that_keeps_a_service_closed_is_not_held():
    with start(build_service("Standard", SIGN)) as cluster, upgrade(cluster, is_lenient=False):
        assert (is_open(cluster, "m"), read_held(cluster)) == (False, "")
        deploy(cluster, build_service())
        assert is_open(cluster, "m")


def test_a_service_that_0_13_closed_for_its_own_label_stays_closed():
    status = json.loads(Path(__file__).with_name("closed_status_of_0_13.json").read_text())
    with start() as cluster:
        cluster.crash()
        labels = {"kserve.example.com/visibility": "private"}
        cluster.apply(build_service("Standard", {"labels": labels}))
        cluster.api.set_status(cluster.api.objects[SERVICE], status, "ingressctl-inferenceservice")
        cluster.start()
        cluster.settle()
        assert list_open_hosts(cluster) == []
        approve(cluster)
        assert is_open(cluster, "m")


OWN_KEY = {"labels": {"kserve.example.com/visibility": "private"}}
KINDS = (*MODES, "Service", "Route")
PARTS = [
    (part, setup, gateway)
    for part in KINDS
    for setup in ("alone", "beside")
    for gateway in ("istio", "gateway_api", "envoy")
]


def build_part(part, sign=OWN_KEY, **fields):
    """Return a Knative object with the sign, or a service in that mode whose explainer has it."""
    if part in MODES:
        return [build_service(part, spec={"explainer": sign}, explainer="e1", **fields)]
    app = builders.knative_service(annotations={})
    if part == "Service":
        return [apply_merge_patch(app, {"metadata": sign})]
    configuration = app | {"kind": "Configuration", "spec": {"template": app["spec"]["template"]}}
    traffic = [{"configurationName": "app", "percent": 100}]
    route = app | {"kind": "Route", "spec": {"traffic": traffic}}
    return [configuration, apply_merge_patch(route, {"metadata": sign})]


def is_part_open(cluster, part):
    return bool(list_explaining(cluster) if part in MODES else list_open_hosts(cluster))


@contextmanager
def start_strictly(manifests, **options):
    """Start a release that reads a visibility key under any domain."""
    with ExitStack() as stack:
        with mock.patch.object(visibility_mistakes, "_has_upstream_domain", return_value=True):
            cluster = stack.enter_context(start(*manifests, **options))
            cluster.crash()
        yield cluster


@pytest.mark.parametrize(("part", "setup", "gateway"), tiers.sample(PARTS, 3))
def test_an_upgrade_opens_no_explainer_or_knative_service(part, setup, gateway):
    with start_strictly(build_part(part), setup=setup, gateway=gateway) as cluster:
        opened = [is_part_open(cluster, part)]
        cluster.on_change = lambda: cluster.loop.call_soon(
            lambda: opened.append(is_part_open(cluster, part))
        )
        with upgrade(cluster, is_lenient=False):
            cluster.crash()
            cluster.start()
            cluster.run(30)
            assert read_held(cluster)
            assert not any(opened)
            assert part not in MODES or is_open(cluster, "m")
            approve(cluster)
            assert is_part_open(cluster, part)


@pytest.mark.parametrize("has_keys", [False, True], ids=["open", "keys"])
@pytest.mark.parametrize(("part", "setup", "gateway"), tiers.sample(PARTS, 3))
def test_an_upgrade_closes_none_that_was_public_with_such_a_key(part, setup, gateway, has_keys):
    with start(*build_part(part, has_keys=has_keys), setup=setup, gateway=gateway) as cluster:
        assert is_part_open(cluster, part)
        with upgrade(cluster, is_lenient=False):
            cluster.run(10)
            assert (is_part_open(cluster, part), read_held(cluster)) == (True, "")


@pytest.mark.parametrize("part", tiers.sample(KINDS, 2))
@pytest.mark.parametrize("decision", [{}, PRIVATE], ids=["key removed", "private"])
def test_their_owner_decides_without_an_approval_too(decision, part):
    with start_strictly(build_part(part)) as cluster, upgrade(cluster, is_lenient=False):
        cluster.run(10)
        assert read_held(cluster)
        deploy(cluster, *build_part(part, decision))
        cluster.run(10)
        assert (is_part_open(cluster, part), read_held(cluster)) == (not decision, "")
