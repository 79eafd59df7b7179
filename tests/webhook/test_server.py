"""The webhooks of a running replica, called over HTTPS."""

import asyncio
import io
import json
from dataclasses import replace

import pytest

from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.server_flags.webhook_options import WebhookFlags, build_options
from ingressctl.cluster.telemetry.health import ListenError
from ingressctl.cluster.webhook import json_patch
from ingressctl.cluster.webhook.options import WebhookOptions
from ingressctl.reconcile.admission import decisions
from ingressctl.reconcile.resources import rbac
from tests.access import builders as access
from tests.apiserver import builders, replica
from tests.webhook.harness import apply_patch, build_review, running_webhooks, service, until
from tools import chart

JSON = {"Content-Type": "application/json"}
MODE = "serving.kserve.io/deploymentMode"


def runtime(name, priority):
    formats = [{"name": "sklearn", "autoSelect": True, "priority": priority}]
    return {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "ServingRuntime",
        "metadata": {"name": name, "namespace": "team-a"},
        "spec": {
            "supportedModelFormats": formats,
            "protocolVersions": ["v1"],
            "containers": [{"name": "kserve-container", "image": "sklearn"}],
        },
    }


async def test_a_service_is_defaulted_once(webhooks):
    stored = await webhooks.mutate(service())
    assert stored["spec"]["predictor"]["model"]["modelFormat"] == {"name": "sklearn"}
    assert stored["metadata"]["annotations"][MODE] == "Standard"
    assert "patch" not in await webhooks.review("/mutate", stored)
    assert await webhooks.review("/validate", stored) == {"uid": "uid-1", "allowed": True}


async def test_a_generated_name_is_left_to_the_api_server(webhooks):
    obj = {**service(), "metadata": {"generateName": "iris-"}}
    stored = await webhooks.mutate(obj, namespace="team-a")
    assert "model" in stored["spec"]["predictor"]
    assert set(stored["metadata"]) == {"generateName", "annotations"}


async def test_a_denial_names_the_field_and_the_fix(webhooks):
    invalid = service(timeout=-1)
    assert await webhooks.mutate(invalid) == invalid

    response = await webhooks.review("/validate", invalid)

    assert not response["allowed"]
    assert response["status"]["message"] == (
        "[IC1302] spec.predictor.timeout must not be negative, got -1 "
        "(help: use a number of seconds; 0 means no limit)"
    )
    metrics = await webhooks.fetch(webhooks.metrics_port, "/metrics")
    assert 'webhook_denials_total{kind="InferenceService",webhook="/validate"} 1' in metrics


async def test_an_invalid_object_can_be_labelled_and_deleted(webhooks):
    old = service(minReplicas=-1)
    labelled = await webhooks.review("/validate", service(labels={"a": "b"}, minReplicas=-1), old)
    assert labelled["allowed"]
    assert labelled["warnings"][0].startswith("existing violation: [IC1302]")

    terminating = {**old, "metadata": {**old["metadata"], "deletionTimestamp": "2026-01-01T00:00Z"}}
    for path in ("/mutate", "/validate"):
        allowed = {"uid": "uid-1", "allowed": True}
        assert await webhooks.review(path, service(minReplicas=-2), terminating) == allowed
        assert await webhooks.review(path, old, operation="DELETE", object=None) == allowed


async def test_a_runtime_is_checked_against_the_stored_ones(server, webhooks):
    server.put(runtime("first", 1))

    async def is_denied():
        return not (await webhooks.review("/validate", runtime("second", 1)))["allowed"]

    await until("the conflict is seen", is_denied)
    assert (await webhooks.review("/validate", runtime("second", 2)))["allowed"]


async def test_only_the_installations_config_map_is_validated(webhooks):
    broken = {**builders.config(), "data": {"ingress": "{"}}
    assert "[IC1102]" in (await webhooks.review("/validate", broken))["status"]["message"]
    other = {**broken, "metadata": {"name": "other", "namespace": "kserve"}}
    assert (await webhooks.review("/validate", other))["allowed"]


async def test_a_replica_that_starts_with_a_broken_config_map_allows_its_repair(server, kubeconfig):
    broken = {**builders.config(), "data": {"ingress": "{", "deploy": "{"}}
    server.put(broken)
    async with running_webhooks(kubeconfig) as webhooks:
        assert (await webhooks.review("/validate", builders.config(), broken))["allowed"]
        assert "not validated" in (await webhooks.review("/validate", service()))["warnings"][0]


async def test_beside_kserve_nothing_is_changed(kubeconfig):
    config = replica.build_config()
    settings = replace(config.settings, beside_kserve=True, write=frozenset({"routes"}))
    async with running_webhooks(kubeconfig, replace(config, settings=settings)) as webhooks:
        assert await webhooks.mutate(service()) == service()
        assert not (await webhooks.review("/validate", service(timeout=-1)))["allowed"]


async def test_objects_of_other_installations_are_allowed(kubeconfig):
    config = replace(replica.build_selector_config("team=a"), namespaces=("team-a",))
    async with running_webhooks(kubeconfig, config) as webhooks:
        verdicts = [
            (await webhooks.review("/validate", service(namespace, labels, timeout=-1)))["allowed"]
            for namespace, labels in (
                ("team-a", {"team": "a"}),
                ("team-a", {"team": "b"}),
                ("team-b", {"team": "a"}),
            )
        ]
    assert verdicts == [False, True, True]


async def test_unusable_requests_get_a_clear_error(webhooks):
    async def stream():
        for _ in range(8):
            yield b" " * (1 << 20)

    def encode(**fields):
        return json.dumps(build_review(service(), **fields))

    nested = encode(object={"a": None}).replace("null", "[" * 100_000 + "]" * 100_000, 1)
    for data, status, text in (
        (b"", 400, "truncated"),
        (b"\xff{", 400, "malformed"),
        (b"[]", 400, "Expected `object`"),
        (encode().replace("k8s.io/v1", "k8s.io/v1beta1"), 400, "apiVersion"),
        (encode(uid=""), 400, "request.uid"),
        (encode(object=None), 400, "request.object"),
        (encode(object={**service(), "metadata": {"labels": 1}}), 400, "metadata.labels"),
        (encode(operation="UPDATE"), 400, "request.oldObject"),
        (nested, 400, "nested too deeply"),
        (io.BytesIO(b" " * (8 << 20)), 413, "limit of 7 MiB"),
        (stream(), 413, "limit of 7 MiB"),
    ):
        found, body = await webhooks.post("/validate", data=data, headers=JSON)
        assert (found, body["kind"]) == (status, "Status")
        assert text in body["message"]
    assert (await webhooks.post("/validate", data=encode()))[0] == 415
    assert (await webhooks.review("/validate", service()))["allowed"]


@pytest.mark.parametrize("spec", [None, [], {"predictor": {"model": []}, "containers": 1}])
async def test_a_spec_of_the_wrong_type_is_denied(webhooks, spec):
    for obj in (service(), runtime("first", 1)):
        malformed = {**obj, "spec": spec}
        assert await webhooks.mutate(malformed) == malformed
        assert not (await webhooks.review("/validate", malformed))["allowed"]
        assert (await webhooks.review("/validate", obj, malformed))["allowed"]


async def test_an_internal_error_is_left_to_the_failure_policy(webhooks, monkeypatch):
    monkeypatch.setattr(decisions, "review_object", None)
    status, body = await webhooks.post("/validate", json=build_review(service()))
    assert (status, body["message"]) == (500, "internal error; see ingressctl's log")


async def test_a_busy_port_stops_the_replica(kubeconfig, webhooks):
    config = replica.build_config(webhook=WebhookOptions(webhooks.port))
    with pytest.raises(ListenError, match=f"port {webhooks.port}"):
        async with replica.running_replica(kubeconfig, config) as task:
            await task


@pytest.mark.slow
async def test_webhooks_are_served_after_the_lease_is_released(server, kubeconfig):
    async def call_during_shutdown():
        await replica.eventually(
            "the Lease is released",
            lambda: not server.get("Lease", rbac.LEASE, "kserve")["spec"].get("holderIdentity"),
        )
        return await webhooks.review("/validate", service())

    async with running_webhooks(kubeconfig, drain_seconds=3) as webhooks:
        call = asyncio.create_task(call_during_shutdown())
    assert (await call)["allowed"]


@pytest.mark.parametrize(
    ("flags", "text"),
    [
        (WebhookFlags(webhook_port=9443), "a dry run must not"),
        (WebhookFlags(webhook_cert_dir="/"), "has no effect"),
        (WebhookFlags(webhook_port=9443, webhook_cert_dir=__file__), "is not a directory"),
    ],
)
def test_conflicting_flags_are_refused(flags, text):
    with pytest.raises(CommandError, match=text):
        build_options(flags, dry_run=not flags.webhook_cert_dir)


def test_patches_escape_their_keys():
    before = {"a/b": 1, "m~n": {"gone": None, "list": [1]}}
    after = {"a/b": None, "m~n": {"list": [1, 2], "new": {}}}
    assert apply_patch(before, json_patch.diff(before, after)) == after


def test_the_chart_lists_the_registered_kinds():
    assert chart.WEBHOOK_TABLE.read_text("utf-8") == chart.render_webhook_table(), "run make chart"


async def test_a_graph_is_warned_about_a_protected_service_that_is_not_cached(server, webhooks):
    server.put(access.service())
    steps = ({"serviceName": "iris"}, {"serviceUrl": "http://iris-predictor.team-a/v1"})
    for step in steps:
        response = await webhooks.review("/validate", access.graph("chain", {}, step=step))
        [warning] = response["warnings"]
        assert response["allowed"]
        assert "no public host, because it calls InferenceService team-a/iris" in warning
    absent = access.graph("chain", {}, step={"serviceName": "absent"})
    assert "warnings" not in await webhooks.review("/validate", absent)
