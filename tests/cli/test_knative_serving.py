"""The read-only commands on Knative Serving's resources, from files and from a cluster."""

import copy
import json
import re

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.cli.knative_cluster import (
    CONTROLLER,
    DOMAINS,
    EXAMPLE,
    HELLO,
    MAPPING,
    MODEL,
    UPDATED,
    URL,
    cluster,
    files,
    find,
    set_ready,
)

__all__ = ["cluster", "files"]  # fixtures

SPLIT = (
    UPDATED.replace("percent: 100", "percent: 10")
    + "  - {revisionName: hello-00001, percent: 90}\n"
)
CLAIM = """\
---
apiVersion: networking.internal.knative.dev/v1alpha1
kind: ClusterDomainClaim
metadata: {name: hello.org}
spec: {namespace: demo}
"""
SIDECAR = """\
apiVersion: v1
kind: ConfigMap
metadata: {name: config-deployment, namespace: knative-serving}
data: {queue-sidecar-image: "queue:1"}
"""
STANDALONE = """\
apiVersion: serving.knative.dev/v1
kind: Configuration
metadata: {name: web, namespace: demo}
spec: {template: {spec: {containers: [{image: "web:1"}]}}}
---
apiVersion: serving.knative.dev/v1
kind: Route
metadata: {name: hello, namespace: demo}
spec: {traffic: [{configurationName: web, percent: 100}]}
"""


def list_changes(*args):
    result = run("preview", *args, "-o", "summary")
    assert result.code in (0, 1), result.err
    return {" ".join(line.split()[1:4]) for line in result.out.splitlines()[:-1]}


def test_plain_service_needs_no_flags():
    assert {
        "created Revision demo/hello-00001",
        "created Deployment demo/hello-00001-deployment",
        "created VirtualService demo/hello-ingress",
    } < list_changes("-f", EXAMPLE)
    trace = run("explain", URL, "-f", EXAMPLE).out
    (backend,) = (line for line in trace.splitlines() if "%  hello-00001." in line)
    assert "hello-00001.demo.svc.cluster.local:80  " in backend
    assert backend.endswith("  (through the activator)")
    assert run("describe", "ksvc/hello", "-f", EXAMPLE).out.startswith(
        "KService demo/hello is ready"
    )
    assert run("wait", "rev/hello-00001", "-f", EXAMPLE).code == 0
    assert run("wait", "ksvc/hello", "--for", "rollout", "-f", EXAMPLE).code == 0
    assert run("check", "-f", EXAMPLE, "--fail-on", "warning").code == 0
    assert list_changes("-f", EXAMPLE, "--no-knative-serving") == {"created KService demo/hello"}


@pytest.mark.parametrize(
    ("provider", "kind"), [("istio", "VirtualService"), ("contour", "HTTPProxy")]
)
def test_render_follows_the_provider_and_omits_the_status(provider, kind):
    items = json.loads(run("render", "-f", EXAMPLE, "--provider", provider, "-o", "json").out)[
        "items"
    ]
    assert {"Revision", "Deployment", kind} < {obj["kind"] for obj in items}
    assert not any("status" in obj for obj in items)


def test_revisions_that_are_not_in_the_files_are_predicted(files):
    result = run("explain", URL, *files(SPLIT + MAPPING))
    assert "90 %  hello-00001.demo" in result.out
    assert "10 %  hello-00002.demo" in result.out
    assert "simulating" not in result.err.replace("not simulating", "")


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        (SPLIT, "it needs Revision hello-00001, which is not in the input"),
        (f"{SPLIT}---\n{MODEL}", "it needs Revision hello-00001"),
    ],
)
def test_a_notice_says_why_serving_is_not_simulated(files, text, reason):
    notice = run("get", "revisions", *files(text)).err
    assert f"not simulating Knative Serving for KService demo/hello, because {reason}" in notice
    assert "use --knative-serving" in notice


def test_there_is_no_notice_without_a_knative_workload_or_with_a_flag(files):
    assert "simulating" not in run("render", *files(MODEL)).err
    assert "simulating" not in run("render", *files(SPLIT), "--no-knative-serving").err


@pytest.mark.parametrize("command", ["check", "preview"])
def test_a_simulated_route_to_a_missing_revision_is_reported(files, command):
    result = run(command, *files(SPLIT.replace("hello-00001", "hello-v1")), "--knative-serving")
    output = result.out + result.err
    assert "[IC2508] (KService demo/hello " in output
    assert 'Revision "hello-v1" referenced in traffic not found' in output


def test_describe_lists_a_private_url_once(files):
    service = yaml.safe_load(HELLO)
    service["metadata"]["labels"] = {"networking.knative.dev/visibility": "cluster-local"}
    described = run("describe", "ksvc/hello", *files(yaml.safe_dump(service))).out
    assert described.count("http://hello.demo.svc.cluster.local") == 1


def test_describe_names_an_autoscaler_class_that_nothing_handles(files):
    service = yaml.safe_load(HELLO)
    annotations = {"autoscaling.knative.dev/class": "hpa"}
    service["spec"]["template"]["metadata"] = {"annotations": annotations}
    described = run("describe", "ksvc/hello", *files(yaml.safe_dump(service))).out
    assert "did you mean hpa.autoscaling.knative.dev?" in described


@pytest.mark.parametrize("provider", ["istio", "envoy"])
def test_traffic_report_of_a_new_revision(files, provider):
    result = run("preview", *files(SPLIT, HELLO), "--knative-serving", "--provider", provider)
    assert "+ created Deployment demo/hello-00002-deployment" in result.out
    assert "changed Deployment" not in result.out
    assert "hello-00002" in result.out.partition("~ KService")[0]


@pytest.mark.parametrize("text", [HELLO + MAPPING + CLAIM, STANDALONE, MODEL])
def test_unchanged_files_change_nothing(files, text):
    assert list_changes(*files(text, text), "--knative-serving") == set()


def test_configuration_moves_the_traffic_of_a_route_that_is_not_an_input(files):
    changes = list_changes(*files(STANDALONE.partition("---")[0].replace(":1", ":2"), STANDALONE))
    assert {"created Revision demo/web-00002", "changed KIngress demo/hello"} < changes


@pytest.mark.parametrize("provider", ["istio", "envoy"])
def test_domain_mapping_leads_to_the_revision(files, provider):
    flags = (*files(HELLO + MAPPING + CLAIM), "--provider", provider)
    assert "100 %  hello-00001.demo" in run("explain", "http://hello.org/", *flags).out


def test_inference_service_shows_revisions_only_with_the_flag(files):
    flags = files(MODEL.replace("iris:1", "iris:2"), MODEL)
    assert list_changes(*flags) == {"changed InferenceService demo/iris"}
    assert "created Revision demo/iris-predictor-00002" in list_changes(*flags, "--knative-serving")
    described = run("describe", "isvc/iris", *files(MODEL), "--knative-serving").out
    assert described.startswith("InferenceService demo/iris is ready")
    assert "1     1   iris-predictor-00001 (through the activator)" in described


def test_configuration_change_restarts_pods(files):
    result = run("preview", *files(SIDECAR.replace(":1", ":2"), f"{HELLO}---\n{SIDECAR}"))
    assert "pods restart: Deployment hello-00001-deployment (pod template changes)" in result.out


def test_installed_controller_turns_the_simulation_on(api, cluster, files):
    assert list_changes(*files(UPDATED), *cluster) == {"changed KService demo/hello"}
    assert not any("/revisions" in path or "/pods" in path for _, path, _ in api.requests)
    api.manifests.append(CONTROLLER)
    assert run("preview", *files(HELLO), *cluster).out.startswith("0 to create, 0 to change")
    result = run("preview", *files(UPDATED), *cluster)
    assert "+ created Revision demo/hello-00002" in result.out
    assert re.search(r"hello-00001 +100% -> +0%.*\n +hello-00002 +0% -> 100%", result.out)
    dry_run = run("canary", "hello", "set", "hello-00001=100", "--dry-run", *cluster)
    assert "~ changed Route demo/hello" in dry_run.out
    assert (
        "created Revision"
        not in run("preview", *files(HELLO.replace("current", "new")), *cluster).out
    )


def test_a_cluster_without_config_domain_has_no_public_hosts(api, cluster, files):
    api.manifests.append(CONTROLLER)
    arguments = ("preview", *files(HELLO.replace("hello", "other")), *cluster)
    assert "other.demo.example.com" in run(*arguments).out
    api.manifests.remove(DOMAINS)
    preview = run(*arguments).out
    assert "other.demo.svc.cluster.local" in preview
    assert "other.demo.example.com" not in preview


def test_missing_permissions_are_not_an_error(api, cluster, files):
    api.manifests.append(CONTROLLER)
    api.errors = dict.fromkeys(("podautoscalers", "metrics", "endpoints"), 403)
    described = run("describe", "ksvc/hello", *cluster)
    assert (described.code, "permission" in described.err) == (0, False)
    previewed = run("preview", *files(HELLO), *cluster)
    assert (previewed.code, "warning:" in previewed.err) == (0, False)
    assert "not simulating Knative Serving" in previewed.err
    assert "no permission to list podautoscalers" in run("get", "kpa", *cluster).err


def test_get_lists_revisions_of_all_namespaces(api, cluster):
    find(api, "Revision")["metadata"]["namespace"] = "other"
    assert run("get", "rev", "-A", "-o", "name", *cluster).out.endswith("/hello-00001\n")


def test_describe_says_why_a_revision_has_its_size(api, cluster):
    autoscaler = find(api, "PodAutoscaler")
    set_ready(autoscaler, "False", "NoTraffic")
    reason = {"ingressctl.dev/scale-reason": "no load for 60s"}
    autoscaler["status"].update(desiredScale=0, actualScale=0, annotations=reason)
    described = run("describe", "ksvc/hello", *cluster).out
    assert "0     0   hello-00001 (through the activator): no load for 60s" in described
    assert "!!" not in described
    find(api, "ServerlessService")["spec"]["mode"] = "Serve"
    api.errors["gateways"] = 403  # the fixture has none, so it would serve no request
    assert "(directly to the pods)" in run("explain", URL, *cluster).out


def test_gradual_rollout_wants_the_latest_revision(api, cluster):
    find(api, "Service")["status"]["traffic"] = [
        {"latestRevision": True, "tag": "current", "revisionName": name, "percent": percent}
        for name, percent in (("hello-00000", 99), ("hello-00001", 1))
    ]
    described = " ".join(run("describe", "ksvc/hello", *cluster).out.split())
    assert "hello-00001 100% 1% Ready" in described
    assert run("wait", "ksvc/hello", "--for", "rollout", "--timeout", "0", *cluster).code == 3


def test_an_earlier_failed_revision_is_not_the_cause(api, cluster):
    starting = find(api, "Revision")
    failed = copy.deepcopy(starting)
    failed["metadata"].update(name="hello-00000", uid="earlier")
    set_ready(failed, "False", "ProgressDeadlineExceeded")
    for obj in (find(api, "Service"), find(api, "Configuration"), starting):
        set_ready(obj, "Unknown", "Deploying")
    api.manifests.append(failed)
    result = run("wait", "ksvc/hello", "--timeout", "0", *cluster)
    assert result.code == 3
    assert "is not ready after" in result.err
    assert "hello-00001" in result.err
