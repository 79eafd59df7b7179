"""A restricting edit takes effect whatever else is failing, and can be undone afterwards."""

import json
import re
from dataclasses import replace

import pytest
import yaml

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import KNATIVE_INGRESS
from tests import tiers
from tests.access import builders
from tests.cli.cli_runner import run
from tests.kingress.builders import NAMESPACE, build
from tests.simulator import installations
from tests.simulator.deployment import start
from tests.simulator.history import History
from tests.simulator.manifests import (
    KNATIVE_LABEL,
    MAPPING,
    NAMES,
    PRIVATE_TAG,
    SERVICE,
    Desired,
    Model,
    Names,
)
from tests.simulator.steps import Step

GATEWAYS = tiers.sample(list(installations.BY_NAME))
KNATIVE, STANDARD = Desired("Knative", "Standard"), Desired("Standard", "Standard")
CALLED_TRANSFORMER = replace(KNATIVE, transformer="t1", graph_timeout=1, graph_target="transformer")
SELECTS_GATEWAY = replace(KNATIVE, transformer="t1", gateways=(installations.PUBLIC_GATEWAY,))
DENY_WORKLOADS, DENY_ROUTES, DENY_KINGRESSES = (Step("denied-writes", n, 1) for n in (60, 61, 62))
UNLABELED_GRAPH = replace(STANDARD, graph_timeout=1, is_graph_exposed=False)
HIDE_PREDICTOR = Step("component-visibility")

CASES = {
    "a removed transformer is kept": (CALLED_TRANSFORMER, Step("transformer"), Step("visibility")),
    "privacy replaces keys and the transformer": (
        replace(CALLED_TRANSFORMER, has_keys=True),
        Step("several", 1),
    ),
    "privacy replaces keys while updates are denied": (
        replace(KNATIVE, has_keys=True),
        DENY_WORKLOADS,
        Step("several"),
    ),
    "routes cannot be updated": (KNATIVE, DENY_ROUTES, Step("visibility")),
    "routes cannot be forwarded to the second hop": (STANDARD, DENY_ROUTES, Step("keys")),
    "a tag's KIngress cannot be updated": (
        replace(KNATIVE, has_tags=True),
        DENY_KINGRESSES,
        Step("tag-visibility"),
    ),
    "a tag on a selected gateway": (
        replace(SELECTS_GATEWAY, has_tags=True),
        Step("tag-visibility"),
    ),
    "a component of a paused service": (CALLED_TRANSFORMER, Step("pause"), HIDE_PREDICTOR),
    "the entry component has no runtime": (KNATIVE, Step("no-runtime"), HIDE_PREDICTOR),
    "a transformer starts before a private predictor": (
        KNATIVE,
        Step("transformer", 2, 0),
        HIDE_PREDICTOR,
    ),
    "the namespace contains the name of a private component": (
        replace(SELECTS_GATEWAY, names=Names(namespace="m-predictors")),
        Step("pause"),
        HIDE_PREDICTOR,
    ),
    "a new domain contains the name of a private component": (
        replace(SELECTS_GATEWAY, names=Names(other_domain="m-predictor.example.net")),
        HIDE_PREDICTOR,
        Step("domain"),
    ),
    "a graph's model becomes private": (UNLABELED_GRAPH, Step("visibility")),
    "a graph's model gets keys": (replace(UNLABELED_GRAPH, graph_mode="Knative"), Step("keys")),
    "a graph loses its label": (
        replace(KNATIVE, graph_timeout=1, is_private=True),
        Step("graph-exposure"),
    ),
    "a graph's route cannot be updated": (UNLABELED_GRAPH, DENY_ROUTES, Step("visibility")),
    "a label is misspelled on a paused service": (KNATIVE, Step("pause"), Step("misspelled-label")),
    "a mapped service asks for OpenShift's proxy": (
        replace(UNLABELED_GRAPH, has_mapping=True),
        Step("enable-auth"),
    ),
    "the explainer of a paused service": (
        replace(KNATIVE, explainer="e1", has_tags=True),
        Step("pause"),
        Step("component-visibility", 3),
    ),
    "the ConfigMap is lost": (STANDARD, Step("lost-config", 60, 5), Step("visibility", 0, 40)),
}


@pytest.mark.parametrize("gateway", GATEWAYS)
@pytest.mark.parametrize("name", tiers.sample(CASES, 4))
def test_a_restriction_takes_effect_and_can_be_reverted(name, gateway):
    first, *steps = CASES[name]
    if gateway == "envoy":  # it offers no gateways to select
        first = replace(first, gateways=())
    History(gateway, first, (*steps, Step("revert")), seed=1).check()


def patch(cluster, ref, **metadata):
    cluster.apply(apply_merge_patch(cluster.api.objects[ref], {"metadata": metadata}))
    cluster.settle()


def obstruct(cluster, ref, obstacle):
    if obstacle == "pause":
        patch(cluster, ref, annotations={"ingressctl.dev/paused": "true"})
    elif obstacle == "crash":
        cluster.crashing.add(ref)


def list_versions(cluster, host, tag=""):
    answers = cluster.network.send(host, headers={"knative-serving-tag": tag} if tag else ())
    return {answer.text for answer in answers if answer.status == 200}


def list_answers(cluster, host, tag):
    answers = cluster.network.send(host, headers={"knative-serving-tag": tag})
    return {(answer.status, answer.text) for answer in answers}


def assert_latest_is_like_an_unknown_tag(cluster, host):
    answers = list_answers(cluster, host, "latest")
    assert answers == list_answers(cluster, host, "unknown")
    assert list_versions(cluster, host, "latest") <= {"v1"}
    assert list_versions(cluster, host) == {"v1"}


def build_app(version, *traffic):
    app = builders.knative_service(annotations={})
    container = {"image": "app", "env": [{"name": "VERSION", "value": version}]}
    app["spec"] = {"template": {"spec": {"containers": [container]}}, "traffic": list(traffic)}
    return app


@pytest.mark.parametrize("gateway", GATEWAYS)
@pytest.mark.parametrize(
    ("kingress", "obstacle"),
    tiers.sample([("app", ""), ("app", "pause"), ("app", "crash"), (MAPPING.name, "pause")], 2),
)
def test_no_public_request_selects_a_private_tag(kingress, obstacle, gateway):
    first = build_app("v1", {"latestRevision": True, "percent": 100})
    stable = {"revisionName": "app-00001", "percent": 100}
    second = build_app("v2", stable, {"latestRevision": True, "percent": 0, "tag": "next"})
    mapping = builders.mapping(MAPPING.name, "serving.knative.dev/v1", "Service", "app")
    hosts = KNATIVE.format_host("app"), MAPPING.name, KNATIVE.format_host("next-app")
    with start(gateway, first, second, mapping) as cluster:
        assert [list_versions(cluster, host, "next") for host in hosts] == [{"v2"}] * 3
        obstruct(cluster, Ref(*KNATIVE_INGRESS, NAMESPACE, kingress), obstacle)
        patch(
            cluster, PRIVATE_TAG._replace(name="next-app"), labels={KNATIVE_LABEL: "cluster-local"}
        )

        assert [list_versions(cluster, host, "next") for host in hosts] == [{"v1"}, {"v1"}, set()]
        assert list_versions(cluster, f"next-app.{NAMESPACE}.svc.cluster.local") == {"v2"}
        if not obstacle:
            assert list_versions(cluster, f"app.{NAMESPACE}.svc.cluster.local", "next") == {"v2"}


@pytest.mark.parametrize("gateway", GATEWAYS)
@pytest.mark.parametrize("obstacle", tiers.sample(["", "pause", "crash"]))
def test_an_inference_service_treats_a_private_tag_like_an_unknown_one(obstacle, gateway):
    first = replace(KNATIVE, has_tags=True, has_mapping=True)
    second = replace(first, canary=Model("v2")).build()
    hosts = first.format_host("m"), first.format_host("m-predictor"), MAPPING.name
    with start(gateway, first.build()[SERVICE], second[SERVICE], second[MAPPING]) as cluster:
        assert [list_versions(cluster, host, "latest") for host in hosts] == [{"v2"}] * 3
        obstruct(cluster, SERVICE, obstacle)
        patch(cluster, PRIVATE_TAG, labels={KNATIVE_LABEL: "cluster-local"})
        for host in hosts:
            assert_latest_is_like_an_unknown_tag(cluster, host)


@pytest.mark.parametrize("gateway", tiers.sample(["istio", "gateway_api"]))
@pytest.mark.parametrize(
    "caller", [{"transformer": "t1"}, {"explainer": "e1"}, {"graph_timeout": 1}], ids=str
)
def test_no_refusal_names_a_private_tag(caller, gateway):
    first = replace(KNATIVE, has_tags=True, **caller)
    second = replace(first, canary=Model("v2"))
    with start(gateway, *filter(None, first.build().values()), second.build()[SERVICE]) as cluster:

        def list_named_tags():
            text = json.dumps([obj.get("spec") for obj in cluster.api.objects.values()])
            return set(re.findall(r"-m-predictor\S* for (latest|prev)\b", text))

        # A router forwards the tag, but only Istio gives it an address that reads the header.
        is_delivered = "graph_timeout" in caller and gateway == "istio"
        refused = set() if is_delivered else {"latest", "prev"}
        assert list_named_tags() == refused
        patch(cluster, PRIVATE_TAG, labels={KNATIVE_LABEL: "cluster-local"})
        assert list_named_tags() == refused - {"latest"}


@pytest.mark.slow
@pytest.mark.parametrize("gateway", GATEWAYS)
@pytest.mark.parametrize("away", [{"is_stopped": True}, {"has_tags": False}], ids=str)
def test_a_private_tag_returns_as_a_private_one(away, gateway):
    first = replace(KNATIVE, has_tags=True)
    second = replace(first, canary=Model("v2"))
    hosts = first.format_host("m"), first.format_host(PRIVATE_TAG.name)
    with start(gateway, first.build()[SERVICE], second.build()[SERVICE]) as cluster:
        patch(cluster, PRIVATE_TAG, labels={KNATIVE_LABEL: "cluster-local"})
        seen = set()

        def record_versions():
            seen.update(*(list_versions(cluster, host, "latest") for host in hosts))

        cluster.on_change = lambda: cluster.loop.call_soon(record_versions)
        cluster.apply(replace(second, **away).build()[SERVICE])
        cluster.settle()
        assert PRIVATE_TAG not in cluster.api.objects
        cluster.apply(second.build()[SERVICE])
        cluster.settle()
        assert seen <= {"v1"}
        assert_latest_is_like_an_unknown_tag(cluster, hosts[0])

        patch(cluster, PRIVATE_TAG, labels={KNATIVE_LABEL: None})
        assert [list_versions(cluster, host, "latest") for host in hosts] == [{"v2"}] * 2


def test_preview_warns_of_a_stop_that_would_forget_a_private_tag(tmp_path):
    tagged = replace(KNATIVE, has_tags=True)
    dump, stopped = tmp_path / "dump.yaml", tmp_path / "stopped.yaml"
    with start("istio", tagged.build()[SERVICE]) as cluster:
        patch(cluster, PRIVATE_TAG, labels={KNATIVE_LABEL: "cluster-local"})
        dump.write_text(yaml.safe_dump_all(cluster.api.objects.values()))
    stopped.write_text(yaml.safe_dump(replace(tagged, is_stopped=True).build()[SERVICE]))
    preview = ("preview", "-f", stopped, "--against", dump, "--setup")
    assert "IC1941" in run(*preview, "kserve").err
    assert "IC1941" not in run(*preview, "ingressctl", "--knative-serving").err


def test_preview_warns_of_a_route_that_publishes_a_private_tag(tmp_path):
    def preview(name):
        destination = {"destination": {"host": "local.gateways.svc.cluster.local"}}
        rule = {"rewrite": {"authority": NAMES.format_local_host(name)}, "route": [destination]}
        spec = {"hosts": ["api.example.org"], "gateways": ["gateways/public"], "http": [rule]}
        route = build("networking.istio.io/v1", "VirtualService", "api", spec=spec)
        (tmp_path / "route.yaml").write_text(yaml.safe_dump(route))
        flags = ("--against", tmp_path / "dump.yaml", "--setup=ingressctl", "--knative-serving")
        result = run("preview", "-f", tmp_path / "route.yaml", *flags)
        return " ".join((result.out + result.err).split())

    with start("istio", replace(KNATIVE, has_tags=True).build()[SERVICE]) as cluster:
        patch(cluster, PRIVATE_TAG, labels={KNATIVE_LABEL: "cluster-local"})
        (tmp_path / "dump.yaml").write_text(yaml.safe_dump_all(cluster.api.objects.values()))
    assert f"exposes {PRIVATE_TAG}, which is labeled" in preview(PRIVATE_TAG.name)
    assert "IC3602" not in preview("m-predictor")


@pytest.mark.parametrize("gateway", tiers.sample(["envoy_gateway", "istio"]))
def test_every_printed_command_reaches_the_tag_of_a_private_service(tmp_path, gateway):
    private = replace(KNATIVE, has_tags=True, is_private=True)
    with start(gateway, private.build()[SERVICE]) as cluster:
        (tmp_path / "dump.yaml").write_text(yaml.safe_dump_all(cluster.api.objects.values()))
        flags = ("-n", NAMESPACE, "-f", tmp_path / "dump.yaml", "--against", "none")
        output = run("canary", "m", "tags", *flags, "--setup=ingressctl", "--knative-serving").out
        hosts = set(re.findall(r"http://([^/]+)", output))
        assert NAMES.format_local_host(PRIVATE_TAG.name) in hosts
        assert all(list_versions(cluster, host, "latest") == {"v1"} for host in hosts)


@pytest.mark.parametrize("gateway", GATEWAYS)
@pytest.mark.parametrize("obstacle", ["pause", "invalid-spec"])
@pytest.mark.parametrize("desired", [STANDARD, KNATIVE], ids=lambda desired: desired.mode)
def test_a_tenant_policy_closes_a_host_of_kept_routes(desired, obstacle, gateway):
    blocked = replace(desired, obstacle=obstacle)
    allowed = desired.format_host("m-predictor")
    with start(gateway, desired.build()[SERVICE], blocked.build()[SERVICE]) as cluster:
        tenants = [{"namespaces": ["*"], "hostSuffixes": [allowed]}]
        cluster.apply(*cluster.installation.build_domain_config(tenants=tenants))
        cluster.run(30)
        assert list_versions(cluster, desired.format_host("m")) == set()
        assert list_versions(cluster, allowed) == {"v1"}
        address = cluster.api.objects[SERVICE]["status"]["address"]["url"]
        assert list_versions(cluster, address.removeprefix("http://")) == {"v1"}


@pytest.mark.parametrize("gateway", GATEWAYS)
def test_a_private_tag_leaves_the_same_tag_of_another_component_public(gateway):
    first = replace(KNATIVE, has_tags=True, explainer="e1")
    second = replace(first, canary=Model("v2"))
    with start(gateway, first.build()[SERVICE], second.build()[SERVICE]) as cluster:
        labels = {KNATIVE_LABEL: "cluster-local"}
        patch(cluster, PRIVATE_TAG._replace(name="latest-m-explainer"), labels=labels)
        assert list_versions(cluster, first.format_host("m"), "latest") == {"v2"}
        patch(cluster, PRIVATE_TAG, labels=labels)
        assert_latest_is_like_an_unknown_tag(cluster, first.format_host("m"))
