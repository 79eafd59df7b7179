"""The HTTPRoutes for `pathTemplate` under `--compat kserve`, by KServe's release."""

import pytest

from ingressctl.core.snapshot import Reader
from ingressctl.reconcile import pipeline, registry
from tests.unit.specification import IRIS, NOW, PATH_TEMPLATE, Cluster, build_service, parse

EXPLAINER = "spec: {explainer: {containers: [{name: c, image: e, args: [--model_name=rose]}]}}"
ROSE = "metadata: {name: rose}"


def deploy(release, manifest="", *, compat="kserve", ingress=PATH_TEMPLATE, **settings):
    settings |= {"provider": "gateway_api", "kserve_release": release}
    return Cluster(manifest, compat=compat, ingress=ingress, **settings)


def list_shared_routes(cluster):
    routes = cluster.list("HTTPRoute").items()
    return {name for name, route in routes if "example.com" in route["spec"]["hostnames"]}


def test_the_path_route_has_the_matches_and_rewrites_of_0_22():
    cluster = deploy("0.22", EXPLAINER)
    rules = cluster.get("HTTPRoute", "iris-path")["spec"]["rules"]
    found = [
        [rule["matches"][0]["path"], rule["filters"][1]["urlRewrite"]["path"]] for rule in rules
    ]
    assert found == parse("""
        - - {type: Exact, value: "/demo/iris/v1/models/rose:explain"}
          - {type: ReplaceFullPath, replaceFullPath: "/v1/models/rose:explain"}
        - - {type: PathPrefix, value: /demo/iris}
          - {type: ReplacePrefixMatch, replacePrefixMatch: /}
    """)
    assert list_shared_routes(cluster) == {"iris-path"}


@pytest.mark.parametrize("model", ["iris", "rose"])
def test_the_default_explains_under_the_names_of_the_service_and_of_its_model(model):
    cluster = deploy("", EXPLAINER, compat="better")
    url = f"http://example.com/demo/iris/v1/models/{model}:explain"
    assert list(cluster.get_weights(url)) == ["iris-explainer:80"]


@pytest.mark.parametrize(
    ("compat", "url"),
    [("kserve", "http://iris-demo.example.com"), ("better", "http://example.com/demo/iris")],
)
def test_kserve_does_not_publish_the_path(compat, url):
    assert deploy("0.22", compat=compat).status["url"] == url


@pytest.mark.parametrize("release", ["", "0.21"])
@pytest.mark.parametrize("compat", ["kserve", "better"])
def test_a_take_over_adds_no_catch_all_whichever_release_it_assumes(release, compat):
    taken = deploy(release, compat=compat, objects=list(deploy("0.22").snapshot))
    assert list_shared_routes(taken.store(build_service(ROSE))) == {"iris-path", "rose-path"}


def test_a_take_over_from_0_21_keeps_its_routes():
    cluster = deploy("0.21")
    routes = cluster.list("HTTPRoute")
    assert list_shared_routes(cluster) == {"iris"}
    assert cluster.restart(kserve_release="").list("HTTPRoute") == routes


@pytest.mark.parametrize(("release", "suffixes"), [("", ["", "path"]), ("0.21", [""])])
def test_a_controller_that_knows_no_release_starts_with_a_path_route(release, suffixes):
    cluster = deploy(release, ingress={})
    cache = cluster.snapshot.overlay([cluster.build_config(PATH_TEMPLATE)])
    cache.is_live = True
    reader = Reader(cache, cluster.settings, providers=registry.load_providers())
    outcome = pipeline.SOURCES[IRIS.group_kind](cache.get(IRIS), reader=reader, now=NOW)
    [route] = (route for route in outcome.routes if route.ref.name == "iris")
    assert [group.suffix for group in route.groups] == suffixes


def test_the_switch_can_be_declined_by_name():
    assert list_shared_routes(deploy("0.22", compat="kserve,-path-prefix-routing")) == {"iris"}


def test_only_the_path_route_is_pruned_once_the_template_is_removed():
    cluster = deploy("0.22", "spec: {transformer: {}}")
    cluster.store(cluster.build_config({})).edit("")
    assert set(cluster.list("HTTPRoute")) == {"iris", "iris-predictor", "iris-transformer"}


@pytest.mark.parametrize(
    ("release", "stays"), [("0.15", False), ("0.16", True), ("0.21", True), ("0.22", False)]
)
def test_only_some_releases_leave_a_removed_domain(release, stays):
    cluster = deploy(release, ingress={"additionalIngressDomains": ["old.test"]})
    cluster.store(cluster.build_config({}))
    assert ("iris-demo.old.test" in cluster.list_hosts()) == stays


@pytest.mark.parametrize("release", ["0.20", "0.21"])
def test_a_canary_never_skips_the_transformer(release):
    manifest = "spec: {transformer: {}, canary: [{trafficPercent: 20, predictor: {name: blue}}]}"
    weights = deploy(release, manifest).get_weights("http://iris-demo.example.com/")
    assert list(weights) == ["iris-transformer:80"]
