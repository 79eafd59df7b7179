"""What the controller and `preview` tell the user about a change that is on its way."""

import json
from dataclasses import replace

import pytest
import yaml

from ingressctl.api.annotations.keys import SPLIT_IN_CLUSTER
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.inferenceservices import STOP_ANNOTATION
from ingressctl.api.refs import Ref
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.core.kinds import (
    DEPLOYMENT,
    GATEWAY,
    HTTP_ROUTE,
    ISTIO_GATEWAY,
    KNATIVE_SERVICE,
    VIRTUAL_SERVICE,
)
from ingressctl.core.status import conditions
from ingressctl.sources.kserve.inferenceservice.status import saved_revisions
from ingressctl.sources.kserve.inferenceservice.workloads.timeouts.grace_periods import FIELD
from tests.cli.cli_runner import run
from tests.cli.traffic_reports import PRIVATE
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.manifests import GRAPH, MAPPING, PREREQUISITES, SERVICE, Desired, Model
from tests.simulator.pods import NEVER, PROGRESS_DEADLINE_SECONDS

STANDARD, KNATIVE = Desired("Standard", "Standard"), Desired("Knative", "Knative")


@pytest.fixture
def cluster():
    with Cluster(installations.GATEWAY_API) as cluster:
        cluster.apply(*PREREQUISITES)
        yield cluster


@pytest.fixture
def preview(cluster, tmp_path):
    """Return a function that gives the messages of a manifest's findings, by code."""

    def list_findings(manifest, *flags):
        dump, edited = tmp_path / "dump", tmp_path / "edited.json"
        dump.mkdir(exist_ok=True)
        stored = {"apiVersion": "v1", "kind": "List", "items": list_dumped(cluster)}
        (dump / "all.json").write_text(json.dumps(stored))
        edited.write_text(json.dumps(manifest))
        flags = (*flags, "--write", "routes,workloads", "-o", "traffic-json")
        result = run("preview", "-f", edited, "--against", dump, *flags)
        assert result.out, result.err
        return {item["code"]: item["message"] for item in json.loads(result.out)["findings"]}

    return list_findings


def list_dumped(cluster):
    """The simulator replaces the service, so its managedFields show no apply to merge with."""
    patch = {"metadata": {"managedFields": None}}
    stored = cluster.api.objects.items()
    return [apply_merge_patch(obj, patch) if ref == SERVICE else obj for ref, obj in stored]


def build(desired, model=None, **predictor):
    manifest = desired.build()[SERVICE]
    manifest["spec"]["predictor"] |= predictor
    manifest["spec"]["predictor"]["model"] |= model or {}
    return manifest


def deploy(cluster, *manifests):
    for manifest in manifests:
        cluster.apply(manifest)
        cluster.settle()


def get_ready(cluster, ref=SERVICE):
    return conditions.get_condition(cluster.api.objects[ref]["status"], "Ready")


def test_a_revert_is_a_warning_only_with_upstreams_behavior(cluster, preview):
    deploy(cluster, build(KNATIVE), build(replace(KNATIVE, canary=Model("v2"), percent=10)))
    assert "IC7290" not in preview(build(KNATIVE))
    message = preview(build(KNATIVE), "--compat", "kserve")["IC7290"]
    assert "m-predictor-00002 was never rolled out, but gets 100%" in message


@pytest.mark.parametrize(
    ("fields", "is_reported"),
    [
        ({"timeout": 300, FIELD: 30}, True),
        ({"timeout": 300, FIELD: 310}, False),
        ({"timeout": 300}, False),
        ({}, False),
    ],
)
def test_replacing_pods_warns_of_a_short_grace_period(cluster, preview, fields, is_reported):
    deploy(cluster, build(STANDARD, **fields))
    assert "IC7291" not in preview(build(STANDARD, **fields, minReplicas=3))
    updated = build(replace(STANDARD, stable=Model("v2")), **fields)
    assert ("IC7291" in preview(updated)) == is_reported


@pytest.mark.parametrize("write", ["routes", "routes,workloads"])
@pytest.mark.parametrize(("version", "is_reported"), [("v1", False), ("v2", True)])
def test_files_get_the_warning_only_if_the_pods_change(tmp_path, write, version, is_reported):
    for name, model, replicas in (("old", "v1", 2), ("new", version, 3)):
        fields = {"timeout": 300, FIELD: 30, "minReplicas": replicas}
        manifest = build(replace(STANDARD, stable=Model(model)), **fields)
        (tmp_path / name).mkdir()
        (tmp_path / name / "all.yaml").write_text(yaml.safe_dump_all([*PREREQUISITES, manifest]))
    command = ("check", "-f", tmp_path / "new", "--write", write, "--against")
    assert ("IC7291" in run(*command, tmp_path / "old").out) == is_reported
    assert "IC7291" not in run(*command, "none").out


def test_preview_and_status_say_that_a_recreated_canary_gets_everything(cluster, preview):
    aborted = build(replace(KNATIVE, canary=Model("v2"), percent=0))
    deploy(cluster, build(KNATIVE), aborted)
    assert not conditions.get_status(cluster.api.objects[SERVICE]["status"], "CanaryIgnored")
    cluster.api.remove(SERVICE)
    cluster.settle()
    assert "the first revision receives all traffic" in preview(aborted)["IC3221"]
    deploy(cluster, aborted)
    ignored = conditions.get_condition(cluster.api.objects[SERVICE]["status"], "CanaryIgnored")
    assert "gets 100% of the traffic instead of 0%" in ignored["message"]
    deploy(cluster, build(KNATIVE))
    assert not conditions.get_status(cluster.api.objects[SERVICE]["status"], "CanaryIgnored")


def test_resuming_is_a_warning_only_if_the_stop_saved_no_revision(cluster, preview):
    aborted = replace(KNATIVE, canary=Model("v2"), percent=0)
    deploy(cluster, build(KNATIVE), build(aborted), build(replace(aborted, is_stopped=True)))
    assert not {"IC3221", "IC7202"} & preview(build(aborted)).keys()
    stopped = cluster.api.objects[SERVICE]
    cluster.api.set_status(stopped, {**stopped["status"], "annotations": {}}, "manager")
    assert "gets 100% of the traffic instead of 0%" in preview(build(aborted))["IC7202"]


@pytest.mark.slow
@pytest.mark.parametrize("stops_component", [False, True])
def test_the_stable_revision_serves_after_a_stop_although_its_canary_is_broken(
    cluster, stops_component
):
    broken = replace(KNATIVE, canary=Model("v2"), percent=10)
    stopped = build(replace(broken, is_stopped=True))
    if stops_component:
        stopped = build(broken, annotations={STOP_ANNOTATION: "true"})
    cluster.pods.start_seconds["v2"] = NEVER
    deploy(cluster, build(KNATIVE), build(broken), stopped, build(broken))
    assert {answer.text for answer in cluster.network.send(broken.format_host("m"))} == {"v1"}
    deploy(cluster, build(KNATIVE))
    assert not saved_revisions.read(cluster.api.objects[SERVICE]["status"])


def test_a_port_change_is_refused_only_during_another_update(cluster, preview):
    moved = build(replace(STANDARD, stable=Model("v3", port=9000)))
    deploy(cluster, build(STANDARD))
    assert not {"IC7215", "IC7292"} & preview(moved).keys()
    cluster.pods.start_seconds["v2"] = NEVER
    deploy(cluster, build(replace(STANDARD, stable=Model("v2"))))
    assert "cannot have one name for their ports" in preview(moved)["IC7215"]


def test_a_domain_mapping_that_bypasses_the_split_is_a_warning(cluster, preview):
    mapping = replace(STANDARD, has_mapping=True).build()[MAPPING]
    mapping["spec"]["ref"] = {"apiVersion": "v1", "kind": "Service", "name": "m-predictor"}
    deploy(cluster, build(STANDARD), mapping)
    findings = preview(build(replace(STANDARD, canary=Model("v2", "blue"), percent=50)))
    assert MAPPING.name in findings["IC3230"]


@pytest.mark.parametrize(
    ("change", "seconds"),
    [({"has_keys": True}, 1), ({"canary": Model("v2", "blue"), "percent": 10}, 40)],
    ids=["keys", "canary"],
)
def test_a_failing_webhook_is_reported_until_it_recovers(cluster, change, seconds):
    def reject_routes(write):
        if write.ref.group_kind == HTTP_ROUTE:
            raise ApiStatusError(500, "failed calling webhook")

    deploy(cluster, build(STANDARD))
    cluster.api.intercept = reject_routes
    cluster.apply(build(replace(STANDARD, **change)))
    cluster.run(seconds)
    assert "WriteRefused" in [event.reason for event in cluster.events]
    if "has_keys" in change:
        assert "failed calling webhook" in get_ready(cluster)["message"]
    cluster.api.intercept = lambda _: None
    cluster.settle()
    assert get_ready(cluster)["status"] == "True"


@pytest.mark.parametrize("desired", [STANDARD, KNATIVE], ids=lambda desired: desired.mode)
def test_an_https_url_is_not_ready_until_a_listener_has_its_host(cluster, desired):
    def serve_https(hostname):
        gateway = cluster.api.objects[Ref(*GATEWAY, "gateways", "public")]
        plain = gateway["spec"]["listeners"][0]
        secure = {**plain, "name": "https", "port": 443, "protocol": "HTTPS", "hostname": hostname}
        deploy(cluster, {**gateway, "spec": {**gateway["spec"], "listeners": [plain, secure]}})

    cluster.apply(*cluster.installation.build_domain_config(urlScheme="https"))
    serve_https("*.example.org")
    deploy(cluster, build(desired))
    assert get_ready(cluster)["status"] == "False"
    assert "no HTTPS listener of Gateway gateways/public" in get_ready(cluster)["message"]
    serve_https("*.example.com")
    assert get_ready(cluster)["status"] == "True"


@pytest.mark.parametrize("desired", [STANDARD, KNATIVE], ids=lambda desired: desired.mode)
def test_a_promotion_that_cannot_be_applied_leaves_the_split(cluster, desired):
    split = replace(desired, canary=Model("v2", "blue"), percent=50)
    promoted = replace(desired, stable=Model("v2"), obstacle="no-runtime")
    deploy(cluster, build(desired), build(split), build(promoted))
    answers = cluster.network.send(desired.format_host("m"))
    assert {answer.text: answer.share for answer in answers} == {"v1": 0.5, "v2": 0.5}


def test_preview_says_that_a_paused_service_keeps_its_canary(cluster, preview):
    split = replace(STANDARD, canary=Model("v2", "blue"), percent=50)
    paused = replace(split, obstacle="pause")
    deploy(cluster, build(split))
    assert "IC7105" not in preview(build(paused))
    deploy(cluster, build(paused))
    assert "no traffic moves" in preview(build(replace(paused, percent=0)))["IC7105"]
    assert "IC7105" not in preview(build(replace(split, percent=0)))


def test_an_in_cluster_split_says_what_rules_it_out(cluster, preview):
    manifest = build(replace(STANDARD, canary=Model("v2", "blue"), percent=30, transformer="t1"))
    deploy(cluster, manifest)
    manifest["metadata"]["annotations"][SPLIT_IN_CLUSTER] = "true"
    assert "IC3231" not in preview(manifest)
    manifest["metadata"]["annotations"]["ingressctl.dev/protect-in-cluster"] = "true"
    manifest["metadata"]["annotations"]["ingressctl.dev/api-keys"] = "keys"
    assert "protect-in-cluster" in preview(manifest)["IC3231"]


def test_preview_says_that_a_new_transformer_restarts_the_router_of_a_graph(cluster, tmp_path):
    called = replace(STANDARD, graph_timeout=1)
    deploy(cluster, build(called), called.build()[GRAPH])
    (tmp_path / "dump.yaml").write_text(yaml.safe_dump_all(cluster.api.objects.values()))
    (tmp_path / "new.yaml").write_text(yaml.safe_dump(build(replace(called, transformer="t1"))))
    inputs = ("-f", tmp_path / "new.yaml", "--against", tmp_path / "dump.yaml")
    result = run("preview", *inputs, "--setup=ingressctl", "-o", "traffic-json")
    (restart,) = (item for item in json.loads(result.out)["groups"] if item["kind"] == "restart")
    assert GRAPH.kind in json.dumps(restart)


def test_a_silent_gateway_is_a_failure_only_after_a_while(cluster):
    cluster.gateway.is_away = True
    cluster.apply(build(STANDARD))
    cluster.run(20)
    assert (get_ready(cluster)["status"], cluster.events) == ("Unknown", [])
    cluster.run(20)
    assert get_ready(cluster)["status"] == "False"
    assert "ParentStatusNotAvailable" in [event.reason for event in cluster.events]


def test_pods_that_never_start_are_a_failure_at_their_deadline(cluster):
    deploy(cluster, build(STANDARD))
    cluster.pods.start_seconds["t1"] = NEVER
    deploy(cluster, build(replace(STANDARD, transformer="t1")))
    assert get_ready(cluster)["status"] == "Unknown"
    cluster.run(PROGRESS_DEADLINE_SECONDS)
    assert get_ready(cluster)["status"] == "False"
    assert "InferenceServiceNotReady" in [event.reason for event in cluster.events]


@pytest.mark.parametrize("desired", [STANDARD, KNATIVE], ids=lambda desired: desired.mode)
def test_new_keys_end_ready_although_the_first_status_write_fails(cluster, desired):
    deploy(cluster, build(desired))
    failures = [ApiStatusError(503, "etcd is unavailable")]

    def fail_once(write):
        if write.ref == SERVICE and write.subresource == "status" and failures:
            raise failures.pop()

    cluster.api.intercept, cluster.gateway.is_away = fail_once, True
    cluster.apply(build(replace(desired, has_keys=True)))
    cluster.run(2)
    assert not failures
    assert get_ready(cluster)["status"] != "True"
    cluster.gateway.come_back()
    cluster.settle()
    assert get_ready(cluster)["status"] == "True"


@pytest.mark.slow
def test_a_removed_tag_stays_until_the_status_has_the_routes_without_it(cluster):
    def fail_status(write):
        if write.ref == SERVICE and write.subresource == "status":
            raise ApiStatusError(503, "etcd is unavailable")

    def list_tags():
        service = cluster.api.objects[Ref(*KNATIVE_SERVICE, SERVICE.namespace, "m-predictor")]
        return [target.get("tag") for target in service["spec"]["traffic"]]

    stable = replace(KNATIVE, has_tags=True, has_keys=True)
    deploy(cluster, build(stable), build(replace(stable, canary=Model("v2"), percent=10)))
    cluster.api.intercept = fail_status
    cluster.apply(build(stable))
    cluster.run(10)
    assert "prev" in list_tags()
    cluster.api.intercept = lambda _: None
    cluster.settle()
    assert "prev" not in list_tags()


@pytest.mark.parametrize("desired", [STANDARD, KNATIVE], ids=lambda desired: desired.mode)
def test_routers_are_not_replaced_before_their_graph_is_stored(cluster, desired):
    def fail_config_maps(write):
        if write.ref.kind == "ConfigMap":
            raise ApiStatusError(503, "etcd is unavailable")

    def get_template():
        kind = DEPLOYMENT if desired.mode == "Standard" else KNATIVE_SERVICE
        return cluster.api.objects[Ref(*kind, GRAPH.namespace, GRAPH.name)]["spec"]["template"]

    deploy(cluster, build(desired), replace(desired, graph_timeout=1).build()[GRAPH])
    before = get_template()
    cluster.api.intercept = fail_config_maps
    cluster.apply(replace(desired, graph_timeout=2).build()[GRAPH])
    cluster.run(10)
    assert get_template() == before
    cluster.api.intercept = lambda _: None
    cluster.settle()
    assert get_template() != before


def test_a_service_that_becomes_private_keeps_its_address_although_writes_fail():
    route = Ref(*VIRTUAL_SERVICE, SERVICE.namespace, SERVICE.name)

    def fail_updates(write):
        if write.ref == route and write.method != "DELETE":
            raise ApiStatusError(503, "etcd is unavailable")

    with Cluster(installations.ISTIO) as cluster:
        deploy(cluster, *PREREQUISITES, build(KNATIVE))
        before = cluster.api.objects[route]
        cluster.api.intercept, cluster.gateway.is_away = fail_updates, True
        cluster.apply(build(replace(KNATIVE, is_private=True)))
        cluster.run(1)
        cluster.api.intercept = lambda _: None
        cluster.run(5)
        after = cluster.api.objects[route]
    assert after["metadata"]["uid"] == before["metadata"]["uid"]
    assert set(after["spec"]["hosts"]) == {"m.team-a", "m.team-a.svc", "m.team-a.svc.cluster.local"}


def test_old_hosts_stay_until_istios_gateway_admits_the_new_domain():
    def admit(*hosts):
        gateway = cluster.api.objects[Ref(*ISTIO_GATEWAY, "gateways", "public")]
        servers = [{**server, "hosts": list(hosts)} for server in gateway["spec"]["servers"]]
        deploy(cluster, {**gateway, "spec": {**gateway["spec"], "servers": servers}})

    def list_statuses(desired):
        calls = desired.list_calls()
        return {answer.status for call in calls for answer in cluster.network.send(call.host)}

    old = replace(STANDARD, graph_timeout=1)
    with Cluster(installations.ISTIO.without_guard()) as cluster:
        admit("*.example.com")
        deploy(cluster, *PREREQUISITES, build(old), old.build()[GRAPH])
        deploy(cluster, *cluster.installation.build_domain_config("example.net"))
        for ref in (SERVICE, GRAPH):
            assert get_ready(cluster, ref)["reason"] == "HostNotOnGateway"
        assert list_statuses(old) == {200}
        admit("*.example.com", "*.example.net")
        assert get_ready(cluster)["status"] == "True"
        assert list_statuses(replace(old, domain="example.net")) == {200}
        assert list_statuses(old) == {404}


@pytest.mark.parametrize("desired", [STANDARD, KNATIVE])
def test_public_hosts_do_not_wait_for_a_new_model(cluster, tmp_path, desired):
    private = build(desired)
    private["metadata"]["labels"] = PRIVATE
    deploy(cluster, private)
    dump, edited = tmp_path / "dump.json", tmp_path / "edited.json"
    stored = {"apiVersion": "v1", "kind": "List", "items": list_dumped(cluster)}
    dump.write_text(json.dumps(stored))
    public = build(desired, {"storageUri": "gs://models/next"})
    edited.write_text(json.dumps(public))
    flags = ("-f", edited, "--against", dump, "--write", "routes,workloads", "-o")
    result = run("preview", *flags, "human")
    assert "open at once" in result.out, result.out + result.err
    groups = json.loads(run("preview", *flags, "traffic-json").out)["groups"]
    (exposed,) = (group for group in groups if group["kind"] == "public")
    assert exposed["summary"].endswith("URLs, at once, and the current pods answer first")
    assert not any("waitsFor" in change for change in exposed["changes"])
