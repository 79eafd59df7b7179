"""A sign of privacy closes the hosts, even if no webhook has seen it and nothing enforces it."""

import pytest
import yaml

from ingressctl.api.annotations.keys import WAIVE_INGRESS_PROTECTION
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import Ref
from ingressctl.reconcile.guard import baseline
from tests import tiers
from tests.access import builders
from tests.cli.cli_runner import run
from tests.kingress.builders import build
from tests.simulator.anonymous_callers import (
    GATEWAYS,
    MODES,
    answers_at,
    build_service,
    deploy,
    format_host,
    is_explained,
    is_open,
    list_explaining,
    read_reason,
    read_status,
    start,
)
from tests.simulator.manifests import KNATIVE_LABEL, KSERVE_LABEL, MAPPING, NAMES, SIGNS

PAUSED = {"annotations": {"ingressctl.dev/paused": "true"}}
ENABLE_AUTH = SIGNS["enable-auth"]["annotations"]
LOGIN = {"nginx.ingress.kubernetes.io/auth-url": "https://login.example.com"}
MODE_AND_SETUP = [(mode, setup) for mode in MODES for setup in ("alone", "beside")]


def list_open_hosts(cluster):
    return [host for host in cluster.network.list_loaded_hosts() if is_open(cluster, host)]


@pytest.mark.parametrize(("mode", "setup"), MODE_AND_SETUP)
@pytest.mark.parametrize(
    "sign",
    [SIGNS["misspelled-label"], {"labels": {KSERVE_LABEL: "ClusterLocal"}}, SIGNS["enable-auth"]],
    ids=["key", "value", "enable-auth"],
)
def test_a_sign_closes_every_host_until_it_is_removed(sign, mode, setup):
    service = build_service(mode, sign, has_tags=True)
    with start(service, setup=setup) as cluster:
        assert list_open_hosts(cluster) == []
        assert read_reason(cluster, service, "IngressReady") == "NotPublished"
        url = read_status(cluster, service)["url"]
        assert url.endswith(".svc.cluster.local")
        assert answers_at(cluster, url)

        deploy(cluster, build_service(mode, has_tags=True))
        assert is_open(cluster, "m")
        assert read_reason(cluster, service, "IngressReady") == ""


@pytest.mark.parametrize("gateway", GATEWAYS)
@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("state", [{}, PAUSED], ids=["running", "paused"])
def test_an_ingress_annotation_closes_the_hosts_of_another_gateway(state, mode, gateway):
    def build_annotated(**annotations):
        return build_service(mode, apply_merge_patch(state, {"annotations": annotations}))

    with start(build_service(mode), build_annotated(**LOGIN), gateway=gateway) as cluster:
        assert list_open_hosts(cluster) == []
        waived = {"annotations": {**LOGIN, WAIVE_INGRESS_PROTECTION: "true"}}
        deploy(cluster, build_service(mode, waived))
        assert is_open(cluster, "m")


@pytest.mark.parametrize("mode", MODES)
def test_keys_replace_enable_auth_and_a_mapping_does_not(mode):
    mapping = builders.mapping(MAPPING.name, "serving.kserve.io/v1beta1", "InferenceService", "m")
    with start(build_service(mode, SIGNS["enable-auth"]), mapping) as cluster:
        assert list_open_hosts(cluster) == []
        deploy(cluster, build_service(mode, {"annotations": ENABLE_AUTH | builders.KEYS}))
        assert list_open_hosts(cluster) == []
        assert answers_at(cluster, format_host("m"))
        assert answers_at(cluster, MAPPING.name)


def test_a_knative_service_with_a_misspelled_label_is_closed():
    app = builders.knative_service(annotations={})
    with start(app) as cluster:
        assert list_open_hosts(cluster) != []
        deploy(cluster, apply_merge_patch(app, {"metadata": {"labels": {KNATIVE_LABEL: "local"}}}))
        assert list_open_hosts(cluster) == []


@pytest.mark.parametrize("gateway", GATEWAYS)
@pytest.mark.parametrize(("mode", "setup"), MODE_AND_SETUP)
@pytest.mark.parametrize(
    ("state", "labels"),
    tiers.sample(
        [
            ({}, {KNATIVE_LABEL: "cluster-local"}),
            (PAUSED, {KNATIVE_LABEL: "cluster-local"}),
            (PAUSED, {KSERVE_LABEL: "private"}),
            ({"annotations": builders.KEYS}, {KSERVE_LABEL: "cluster-local"}),
            ({"annotations": builders.KEYS | PAUSED["annotations"]}, {KSERVE_LABEL: "local"}),
        ],
        3,
    ),
)
def test_no_public_request_reaches_a_private_explainer(state, labels, mode, setup, gateway):
    fields = {"explainer": "e1", "has_tags": True}
    has_keys = builders.KEYS.keys() <= state.get("annotations", {}).keys()
    public = build_service(mode, has_keys=has_keys, **fields)
    with start(setup=setup, gateway=gateway) as cluster:
        path = "/serving/{{ .Namespace }}/{{ .Name }}"
        cluster.apply(*cluster.installation.build_domain_config(pathTemplate=path))
        deploy(cluster, public)
        before = list_explaining(cluster)
        assert {host for host, _, _ in before} >= {"example.com", format_host("m")}

        deploy(
            cluster, build_service(mode, state, spec={"explainer": {"labels": labels}}, **fields)
        )
        assert list_explaining(cluster) == []
        assert answers_at(cluster, format_host("m"))
        assert is_explained(cluster, NAMES.format_local_host("m-explainer"))

        deploy(cluster, public)
        assert sorted(list_explaining(cluster)) == sorted(before)


@pytest.mark.parametrize("setup", ["alone", "beside"])
def test_a_selector_in_config_domain_closes_a_paused_service(setup):
    with start(build_service("Knative"), setup=setup) as cluster:
        config = cluster.get(build("v1", "ConfigMap", "config-domain", "knative-serving"))
        selector = {"data": {"svc.cluster.local": "selector:\n  tier: secret\n"}}
        deploy(cluster, apply_merge_patch(config, selector))
        assert is_open(cluster, "m")
        deploy(cluster, build_service("Knative", {**PAUSED, "labels": {"tier": "secret"}}))
        assert list_open_hosts(cluster) == []
        deploy(cluster, build_service("Knative"))
        assert is_open(cluster, "m")


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("part", ["service", "explainer"])
def test_the_mass_change_guard_holds_no_such_host_after_an_upgrade(part, mode, monkeypatch):
    sign = SIGNS["misspelled-label"]
    changes = {"metadata": sign} if part == "service" else {"spec": {"explainer": sign}}
    service = build_service(mode, explainer="e1")
    with start(service) as cluster:
        cluster.crash()
        cluster.apply(apply_merge_patch(service, changes))
        monkeypatch.setattr(baseline, "__version__", "99.0")
        cluster.start()
        cluster.settle()
        assert list_explaining(cluster) == []
        assert "MassChangeHeld" not in {event.reason for event in cluster.events}


@pytest.mark.parametrize("mode", MODES)
def test_the_commands_name_the_sign(mode, tmp_path):
    dump, sign = tmp_path / "dump.yaml", SIGNS["misspelled-label"]
    explained = build_service(mode, name="x", spec={"explainer": sign}, explainer="e1")
    with start(build_service(mode, sign), explained) as cluster:
        dump.write_text(yaml.safe_dump_all(cluster.api.objects.values()))

    def read(*words):
        flags = ("-f", dump, "--against=none", "--setup=ingressctl", "--knative-serving")
        return " ".join(run(*words, *flags).out.split())

    assert "IC2011" not in read("check")
    assert "From outside the cluster: not reachable" in read("describe", "isvc/m", "-n", "team-a")
    assert "m is not published: networking.kserve.io/visiblity" in read(
        "explain", f"http://{format_host('m')}"
    )
    hint = read("explain", f"http://{format_host('x-explainer')}")
    assert f"call http://{NAMES.format_local_host('x-explainer')}" in hint


def test_a_private_tag_returns_as_a_private_one_beside_kserve():
    tagged, tag = build_service("Knative", has_tags=True), NAMES.private_tag
    with start(tagged, setup="beside") as cluster:
        label = {"metadata": {"labels": {KNATIVE_LABEL: "cluster-local"}}}
        deploy(cluster, apply_merge_patch(cluster.api.objects[tag], label))
        deploy(cluster, build_service("Knative"))
        assert tag not in cluster.api.objects
        deploy(cluster, tagged)
        assert (is_open(cluster, "m"), is_open(cluster, tag.name)) == (True, False)


@pytest.mark.parametrize(
    ("key", "expected"),
    [
        ("kserve.example.com/visibility", True),
        ("knative-team.io/visibility", True),
        ("example.com/kserve-visibility", True),
        ("observe.io/visibility", True),
        ("serving.kserve.io/visibility", False),
        ("networking.knative.io/visibility", False),
        ("networking.kserv.io/visibility", False),
        ("networking.kserve.io.visibility", False),
        ("kserve/visibility", False),
    ],
)
def test_only_a_visibility_label_in_an_upstream_domain_closes_a_host(key, expected):
    with start(build_service(metadata={"labels": {key: "team"}})) as cluster:
        assert is_open(cluster, "m") == expected


def test_a_middleware_closes_a_host_unless_its_name_is_harmless():
    key = "traefik.ingress.kubernetes.io/router.middlewares"
    with start(build_service("Knative")) as cluster:
        for name, expected in (("compress", True), ("edge", False)):
            annotations = {key: f"team-a-{name}@kubernetescrd"}
            deploy(cluster, build_service("Knative", {"annotations": annotations}))
            assert is_open(cluster, "m") == expected


@pytest.mark.parametrize("setup", ["alone", "beside"])
@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize(
    "internal",
    [
        {"alb.ingress.kubernetes.io/scheme": "internal"},
        {"kubernetes.io/ingress.class": "gce-internal"},
    ],
    ids=["scheme", "class"],
)
def test_a_request_for_a_private_address_withholds_only_a_new_host(internal, mode, setup):
    waived = {**internal, WAIVE_INGRESS_PROTECTION: "true"}
    with start(build_service(mode), setup=setup) as cluster:
        deploy(cluster, build_service(mode, {"annotations": internal}))
        deploy(cluster, build_service(mode, {"annotations": internal}, name="new"))
        assert is_open(cluster, "m")
        assert not is_open(cluster, "new")
        assert not is_open(cluster, "new-predictor")
        deploy(cluster, build_service(mode, {"annotations": waived}, name="new"))
        assert is_open(cluster, "new")


def test_the_private_tag_of_a_knative_service_returns_as_a_private_one():
    def build(*tags):
        traffic = [{"latestRevision": True, "percent": 0, "tag": tag} for tag in tags]
        traffic.append({"latestRevision": True, "percent": 100})
        spec = {"template": {"spec": {"containers": [{"image": "v1"}]}}, "traffic": traffic}
        metadata = {"name": "k", "namespace": "team-a"}
        kind = {"apiVersion": "serving.knative.dev/v1", "kind": "Service"}
        return {**kind, "metadata": metadata, "spec": spec}

    def label(labels):
        stored = cluster.api.objects[Ref("", "Service", "team-a", "debug-k")]
        deploy(cluster, apply_merge_patch(stored, {"metadata": {"labels": labels}}))

    with start(build("debug")) as cluster:
        label({KNATIVE_LABEL: "cluster-local"})
        deploy(cluster, build(), build("debug"))
        assert (is_open(cluster, "k"), is_open(cluster, "debug-k")) == (True, False)
        label({KNATIVE_LABEL: None})
        deploy(cluster, build(), build("debug"))
        assert is_open(cluster, "debug-k")
