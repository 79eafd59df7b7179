"""Previews of single edits, against files and against a dump of their deployed result."""

import json
from datetime import UTC, datetime
from itertools import pairwise

import pytest
import yaml

from ingressctl.api.kserve.config.configmaps import KSERVE_DEFAULTS
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.kinds import VIRTUAL_SERVICE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.plan.routing import predicted_routes
from ingressctl.plan.simulate import engine, ready_workloads
from ingressctl.plan.traffic import entry_points
from ingressctl.reconcile import registry
from ingressctl.reconcile.admission import admission_review
from ingressctl.sources.kserve.common import service_urls
from tests import builders, tiers
from tests.cli.cli_runner import run
from tests.cli.traffic_reports import DOMAIN, service
from tests.refused_edits import allow_edit

NOW = datetime(2026, 1, 1, tzinfo=UTC)
STOP = {"serving.kserve.io/stop": "true"}
KSERVE_LABEL = {"networking.kserve.io/visibility": "cluster-local"}
KNATIVE_LABEL = {"networking.knative.dev/visibility": "cluster-local"}
TAGS = {"serving.kserve.io/enable-tag-routing": "true"}
GRAPH = yaml.safe_load("""
apiVersion: serving.kserve.io/v1alpha1
kind: InferenceGraph
metadata: {name: chain, namespace: ns}
spec: {nodes: {root: {routerType: Sequence, steps: [{serviceName: iris}]}}}
""")

both_setups = pytest.mark.parametrize("setup", ["kserve", "beside"])


def with_canary(percent, uri="gs://m/2", stable="gs://m/1"):
    obj = service(uri=stable)
    predictor = service(uri=uri)["spec"]["predictor"] | {"name": "blue"}
    predictor["model"]["name"] = ""
    obj["spec"]["canary"] = [{"trafficPercent": percent, "predictor": predictor}]
    return obj


def with_name(name, uri="gs://m/2"):
    obj = service(uri=uri)
    obj["spec"]["predictor"]["name"] = name
    return obj


def with_transformer():
    obj = service()
    obj["spec"]["transformer"] = {"containers": [{"name": "kserve-container", "image": "pre:1"}]}
    return obj


def build_configuration(setup, mode):
    is_beside = setup == "beside"
    config = builders.config(
        mode, disableIngressCreation=is_beside, disableIstioVirtualHost=is_beside
    )
    config["data"]["router"] = json.dumps(KSERVE_DEFAULTS["router"])
    return [config, builders.runtime(), builders.autoscaler(), DOMAIN]


def deploy(objects, setup):
    """Return the objects with ready workloads, routes and statuses."""
    snapshot = Snapshot.of(objects)
    settings = Settings(assume="ready").with_setup(setup)
    kserve = replace(settings.with_setup("kserve"), write=frozenset({"routes", "workloads"}))
    snapshot = Snapshot.of(
        admission_review.review(obj, old=None, snapshot=snapshot, settings=kserve).stored
        for obj in objects
    )
    for controller in (kserve, settings):
        snapshot = engine.run(snapshot, controller, now=NOW).snapshot
    for obj in snapshot:
        if obj["kind"] == "Deployment":
            yield ready_workloads.start_deployment(obj)
        elif obj["kind"] == "HTTPRoute":
            yield ready_workloads.accept_route(obj)
        elif obj["apiVersion"] == "serving.knative.dev/v1":
            yield ready_workloads.start_revision(
                obj, Reader(Snapshot.of(objects), kserve, providers={})
            )
        else:
            yield obj


class Result:
    """The findings and traffic changes of a preview."""

    def __init__(self, data):
        self.codes = {finding["code"] for finding in data["findings"]}
        self.kserve_codes = {code for code in self.codes if code.startswith("IC74")}
        self._groups = data["groups"]

    def describe(self, kind):
        return " ".join(json.dumps(group) for group in self._groups if group["kind"] == kind)


@pytest.fixture(params=["files", "dump"])
def preview(request, tmp_path):
    def compare(setup, mode, before, after):
        base = [*build_configuration(setup, mode), *before]
        if request.param == "dump":
            base = list(deploy(base, setup))
        (tmp_path / "base").mkdir(exist_ok=True)
        for name, objects in (("base/all.json", base), ("input.json", after)):
            document = {"apiVersion": "v1", "kind": "List", "items": objects}
            (tmp_path / name).write_text(json.dumps(document))
        files = ("-f", tmp_path / "input.json", "--against", tmp_path / "base")
        controller = ("--setup", setup, "--kserve-release", "master")
        result = run("preview", *files, *controller, "-o", "traffic-json")
        assert result.code < 2, result.err
        return Result(json.loads(result.out))

    return compare


@both_setups
def test_kserves_label_closes_no_component_host_in_knative_mode(preview, setup):
    result = preview(setup, "Knative", [service()], [service(labels=KSERVE_LABEL)])
    assert "iris-predictor.ns.example.com" not in result.describe("lost")
    assert result.kserve_codes == {"IC7409"}


@both_setups
def test_knatives_label_closes_all_hosts_without_a_restart(preview, setup):
    result = preview(setup, "Knative", [service()], [service(labels=KNATIVE_LABEL)])
    assert "iris-predictor.ns.example.com" in result.describe("lost")
    assert (result.describe("restart"), result.kserve_codes) == ("", set())


@both_setups
def test_only_ingressctl_closes_existing_standard_hosts(preview, setup):
    result = preview(setup, "Standard", [service()], [service(labels=KSERVE_LABEL)])
    assert bool(result.describe("lost")) == (setup == "beside")
    assert ("IC7409" in result.codes) == (setup == "kserve")


@both_setups
@pytest.mark.parametrize("mode", ["Standard", "Knative"])
@pytest.mark.parametrize(
    "key", tiers.sample(["ingressctl.dev/ignore", "argocd.argoproj.io/sync-wave"])
)
def test_kserve_copies_every_annotation_to_the_pods(preview, setup, mode, key):
    result = preview(setup, mode, [service()], [builders.annotate(service(), {key: "IC3230"})])
    assert "iris-predictor" in result.describe("restart")


@pytest.mark.parametrize("key", ["ingressctl.dev/ignore", "ingressctl.dev/https-redirect"])
def test_kserve_copies_the_annotations_of_ingressctl_to_its_route(key):
    objects = [*build_configuration("kserve", "Knative"), builders.annotate(service(), {key: "a"})]
    [route] = (obj for obj in deploy(objects, "kserve") if obj["kind"] == "VirtualService")
    assert route["metadata"]["annotations"][key] == "a"


@both_setups
def test_a_weight_change_restarts_nothing_and_warns_of_nothing(preview, setup):
    result = preview(setup, "Standard", [with_canary(10)], [with_canary(50)])
    assert "10% -> 50%" in result.describe("weight")
    assert (result.describe("restart"), result.codes) == ("", set())


@both_setups
def test_a_promotion_in_one_edit_warns_only_on_kserve_alone(preview, setup):
    start, end = with_canary(50), service(uri="gs://m/2")
    codes = {"IC7402", "IC7403"} if setup == "kserve" else set()
    assert preview(setup, "Standard", [start], [end]).kserve_codes == codes
    assert preview(setup, "Standard", [start], [service()]).kserve_codes == codes - {"IC7402"}
    other = service(uri="gs://m/3")
    assert preview(setup, "Standard", [start], [other]).kserve_codes == codes | {"IC7402"}
    steps = [start, with_canary(50, stable="gs://m/2"), with_canary(0, stable="gs://m/2"), end]
    for before, after in pairwise(steps):
        assert preview(setup, "Standard", [before], [after]).kserve_codes == set()


@both_setups
def test_a_rename_warns_and_the_advised_steps_do_not(preview, setup):
    start, end = service(), with_name("blue")
    forced = allow_edit(end, start) if setup == "beside" else end
    assert preview(setup, "Standard", [start], [forced]).kserve_codes == {"IC7401"}
    for before, after in pairwise([start, with_canary(100), end]):
        assert preview(setup, "Standard", [before], [after]).kserve_codes == set()


@both_setups
def test_only_kserve_alone_gives_a_canarys_old_model_its_new_weight(preview, setup):
    result = preview(setup, "Standard", [with_canary(0)], [with_canary(50, "gs://m/3")])
    assert ("IC7402" in result.codes) == (setup == "kserve")


@pytest.mark.parametrize("percent", [0, 50])
def test_kserve_may_start_a_new_model_before_its_comparison(preview, percent):
    plan = {"ingressctl.dev/rollout": "{compare: {configMap: rows}, steps: [{weight: 10}]}"}
    after = builders.annotate(with_canary(0, "gs://m/3"), plan)
    result = preview("beside", "Standard", [with_canary(percent)], [after])
    assert ("IC7205" in result.codes) == bool(percent)


@both_setups
def test_a_promotion_by_name_breaks_a_graph(preview, setup):
    promoted = allow_edit(with_name("blue"), with_canary(100))
    result = preview(setup, "Standard", [with_canary(100), GRAPH], [promoted, GRAPH])
    assert "IC7404" in result.codes
    assert ("IC7405" in result.codes) == (setup == "kserve")


def test_a_router_of_kserve_alone_misses_a_new_transformer(preview):
    result = preview("kserve", "Standard", [service(), GRAPH], [with_transformer(), GRAPH])
    assert "IC7405" in result.codes
    assert not result.describe("restart")


@both_setups
def test_a_removed_transformer_stays_a_way_to_a_private_model(preview, setup):
    result = preview(setup, "Knative", [with_transformer()], [service(labels=KNATIVE_LABEL)])
    assert "iris-transformer.ns.example.com" not in result.describe("lost")
    assert result.kserve_codes == {"IC7406", "IC7409"}


def test_the_url_of_a_removed_transformer_is_not_expected_to_answer(preview):
    assert "IC3601" not in preview("beside", "Standard", [with_transformer()], [service()]).codes


@both_setups
def test_a_stop_closes_the_hosts_of_components_and_tags(preview, setup):
    running = builders.annotate(service(), TAGS)
    stopped = builders.annotate(service(), TAGS | {"serving.kserve.io/stop": "true"})
    lost = preview(setup, "Knative", [running, GRAPH], [stopped, GRAPH]).describe("lost")
    assert "//iris-predictor.ns.example.com" in lost
    assert "//latest-iris-predictor.ns.example.com" in lost


@both_setups
def test_a_new_graph_bypasses_a_canary(preview, setup):
    assert "IC3230" in preview(setup, "Standard", [with_canary(10)], [GRAPH, with_canary(10)]).codes


@pytest.mark.parametrize(
    ("annotations", "code"),
    [
        (TAGS, "IC7407"),
        ({"ingressctl.dev/rollout": "steps: [{weight: 60}, {weight: 100}]"}, "IC7407"),
        ({"ingressctl.dev/mirror": "blue=10"}, "IC7407"),
        ({"ingressctl.dev/api-keys": "keys"}, "IC7408"),
    ],
)
def test_kserve_alone_ignores_the_features_of_ingressctl(preview, annotations, code):
    edited = builders.annotate(with_canary(10), annotations)
    result = preview("kserve", "Standard", [with_canary(10)], [edited])
    assert result.codes == {code}
    assert not any(map(result.describe, ("new", "lost", "weight", "mirror", "access")))


def test_kserve_alone_gives_a_standard_graph_no_route(preview):
    result = preview("kserve", "Standard", [service()], [service(), GRAPH])
    assert "example.com" not in result.describe("new")
    assert result.codes == {"IC7407"}


def test_a_promotion_beside_kserve_warns_the_clients_of_the_previous_tag(tmp_path):
    for name, fields in (("old", {"canaryTrafficPercent": 10}), ("new", {})):
        objects = [
            *build_configuration("beside", "Knative"),
            builders.annotate(service(**fields), TAGS),
        ]
        (tmp_path / f"{name}.yaml").write_text(yaml.safe_dump_all(objects))
    files = ("-f", tmp_path / "new.yaml", "--against", tmp_path / "old.yaml")
    result = run("check", *files, "--setup", "beside")
    assert (result.code, "[IC7410]" in result.out) == (0, True), result.out


def check_edit(tmp_path, setup, mode, provider, old, new):
    """Run `check` for an edit of a service that has tag routing."""
    for name, obj in (("old", old), ("new", new)):
        objects = [*build_configuration(setup, mode), builders.annotate(obj, TAGS)]
        (tmp_path / f"{name}.yaml").write_text(yaml.safe_dump_all(objects))
    files = ("-f", tmp_path / "new.yaml", "--against", tmp_path / "old.yaml")
    return run("check", *files, "--setup", setup, "--provider", provider)


def add_transformer(obj, env):
    container = {"name": "kserve-container", "image": "pre:1", "env": env}
    return obj | {"spec": obj["spec"] | {"transformer": {"containers": [container]}}}


ENDS_OF_A_CANARY = {
    "promoted": ("Standard", with_canary(10, stable="gs://m/2"), service(uri="gs://m/2")),
    "removed": ("Standard", with_canary(0), service(uri="gs://m/1")),
    "promoted revision": ("Knative", service(canaryTrafficPercent=10), service()),
}
FORWARDS_TAG = [{"name": "PROPAGATE_HEADERS", "value": "Knative-Serving-Tag"}]


@pytest.mark.parametrize("provider", tiers.sample(["istio", "gateway_api", "envoy"]))
@pytest.mark.parametrize("setup", ["beside", "ingressctl"])
@pytest.mark.parametrize("env", [None, [], FORWARDS_TAG], ids=["direct", "drops", "forwards"])
@pytest.mark.parametrize("end", ENDS_OF_A_CANARY)
def test_the_end_of_a_tag_passes_check(tmp_path, end, env, setup, provider):
    mode, *edit = ENDS_OF_A_CANARY[end]
    if env is not None:
        edit = [add_transformer(obj, env) for obj in edit]
    result = check_edit(tmp_path, setup, mode, provider, *edit)
    assert result.code == 0, result.out
    assert "info [IC3501]" in result.out


@pytest.mark.parametrize("provider", ["istio", "gateway_api", "envoy"])
@pytest.mark.parametrize("mode", ["Standard", "Knative"])
@pytest.mark.parametrize(("more", "code"), [({}, 0), (STOP, 1)], ids=["", "and stopped"])
def test_enabling_tag_routing_passes_check(tmp_path, mode, provider, more, code):
    for name, obj in (("old", service()), ("new", builders.annotate(service(), TAGS | more))):
        objects = [*build_configuration("ingressctl", mode), obj]
        (tmp_path / f"{name}.yaml").write_text(yaml.safe_dump_all(objects))
    files = ("-f", tmp_path / "new.yaml", "--against", tmp_path / "old.yaml")
    result = run("check", *files, "--setup", "ingressctl", "--provider", provider)
    assert result.code == code, result.out
    assert code or "only for some values of the header knative-serving-tag" in result.out


@pytest.mark.parametrize("provider", ["istio", "gateway_api"])
def test_the_host_of_the_stable_tag_counts_as_no_share(tmp_path, provider):
    old = with_canary(100)
    new = old | {"spec": {"predictor": old["spec"]["canary"][0]["predictor"]}}
    result = check_edit(tmp_path, "beside", "Standard", provider, old, new)
    assert ("IC3501" in result.out, "IC7403" in result.out) == (False, False), result.out


def test_the_end_of_a_tag_excuses_no_other_lost_url(tmp_path):
    stopped = builders.annotate(service(uri="gs://m/2"), STOP)
    result = check_edit(tmp_path, "ingressctl", "Standard", "istio", with_canary(10), stopped)
    assert (result.code, "warning [IC3501]" in result.out) == (1, True)


@pytest.mark.parametrize("classes", [(), ("istio.ingress.networking.knative.dev",)])
def test_kserves_label_works_only_if_ingressctl_is_the_network_layer(classes):
    private = service(labels=KSERVE_LABEL)
    snapshot = Snapshot.of(deploy([*build_configuration("beside", "Knative"), private], "beside"))
    settings = Settings(ingress_classes=frozenset(classes)).with_setup("beside")
    reader = Reader(snapshot, settings, providers=registry.load_providers())
    addresses = [point.address for point in entry_points.find({ref_of(private)}, reader, ()).points]
    assert addresses == ([] if classes else ["http://iris-predictor.ns.example.com/"])


@both_setups
def test_knatives_own_network_layer_withdraws_no_host_for_a_key(setup):
    protected = builders.annotate(service(), {"ingressctl.dev/api-keys": "keys"})
    snapshot = Snapshot.of(deploy([*build_configuration(setup, "Knative"), protected], setup))
    settings = Settings().with_setup(setup)
    reader = Reader(snapshot, settings, providers=registry.load_providers())
    routed = predicted_routes.complete(reader).reader.snapshot
    route = Ref(*VIRTUAL_SERVICE, "ns", "iris-predictor-ingress")
    hosts = engine.run(routed, settings, now=NOW).snapshot.get(route)["spec"]["hosts"]
    assert "iris-predictor.ns.example.com" in hosts


@both_setups
def test_kserve_moves_a_port_before_any_pod_listens_on_it(tmp_path, setup):
    deployed = deploy([*build_configuration(setup, "Standard"), service()], setup)
    edited = service()
    edited["spec"]["predictor"]["model"]["ports"] = [{"containerPort": 9000}]
    dump = {"apiVersion": "v1", "kind": "List", "items": list(deployed)}
    (tmp_path / "dump.json").write_text(json.dumps(dump))
    flags = ("--against", tmp_path / "dump.json", "--setup", setup)
    output = run("preview", "-f", "-", *flags, stdin=json.dumps(edited).encode()).err
    assert "IC7292" in output
    assert ("[IC7215]" in output) == (setup == "beside")


def test_removing_kserve_gives_a_router_its_final_address_at_once():
    address = {"url": "http://iris.ns.svc.cluster.local"}
    status = {
        "address": {"url": "http://iris-predictor.ns.svc.cluster.local"},
        "annotations": {"ingressctl.dev/route-status": json.dumps({"address": address})},
    }
    snapshot = Snapshot.of([service() | {"status": status}])
    reader = Reader(snapshot, Settings().with_setup("ingressctl"), providers={})
    assert service_urls.resolve_url("ns", "iris", "/", reader) == f"{address['url']}/"
