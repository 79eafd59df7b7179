"""The commands on a cluster whose Knative Services are idle, scaling or failing."""

import copy

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.cli.knative_cluster import (
    CONTROLLER,
    HELLO,
    MAPPING,
    UPDATED,
    URL,
    cluster,  # noqa: F401
    files,  # noqa: F401
    find,
    set_ready,
)

# ruff: noqa: F811

CRASH = "Container failed with: cannot load model"


def subsets(ip):
    return [{"addresses": [{"ip": ip}], "ports": [{"name": "http", "port": 8012}]}]


def endpoints(name, namespace, ip):
    metadata = {"name": name, "namespace": namespace, "uid": name}
    return {"apiVersion": "v1", "kind": "Endpoints", "metadata": metadata, "subsets": subsets(ip)}


def install(api):
    controller = copy.deepcopy(CONTROLLER)
    container = controller["spec"]["template"]["spec"]["containers"][0]
    container["args"].append("--activator-service=kserve/activator")
    api.manifests += [controller, endpoints("activator", "kserve", "10.0.0.1")]


def set_condition(obj, kind, status):
    others = [item for item in obj["status"]["conditions"] if item["type"] != kind]
    obj["status"]["conditions"] = [*others, {"type": kind, "status": status}]


def refuse_traffic(api):
    api.manifests = [
        obj for obj in api.manifests if obj["kind"] not in ("Ingress", "VirtualService")
    ]
    for obj in (find(api, "Service"), find(api, "Route")):
        set_ready(obj, "False", "RevisionMissing")
        del obj["status"]["traffic"]
    set_condition(find(api, "Service"), "RoutesReady", "False")


def crash_first_revision(api):
    refuse_traffic(api)
    set_ready(find(api, "Revision"), "False", "ExitCode3", CRASH)
    set_ready(find(api, "Configuration"), "False", "RevisionFailed", CRASH)
    for kind in ("Service", "Configuration"):
        del find(api, kind)["status"]["latestReadyRevisionName"]


@pytest.mark.parametrize("only_in", ["", "demo"])
@pytest.mark.parametrize("flags", [(), ("--knative-serving",)])
def test_unchanged_manifest_previews_as_no_change(api, cluster, files, flags, only_in):
    install(api)
    api.only_in = only_in
    find(api, "Endpoints")["subsets"] = subsets("10.0.0.1")
    api.manifests.append(endpoints("hello-00001-private", "demo", "10.0.0.2"))
    find(api, "ServerlessService")["spec"].update(mode="Serve", numActivators=7)
    set_condition(find(api, "PodAutoscaler"), "Active", "Unknown")
    result = run("preview", *files(HELLO), *cluster, *flags)
    assert result.code == 0, result.out


@pytest.mark.parametrize("flags", [(), ("--knative-serving",)])
def test_new_revision_starts_behind_the_installed_activator(api, cluster, files, flags):
    install(api)
    assert "10.0.0.1" in run("preview", *files(UPDATED), *cluster, *flags).out


def test_failed_newest_revision_is_shown_and_not_promoted(api, cluster):
    service, failed = find(api, "Service"), copy.deepcopy(find(api, "Revision"))
    failed["metadata"].update(name="hello-00002", uid="newest")
    set_ready(failed, "False", "ExitCode3")
    api.manifests.append(failed)
    service["status"]["latestCreatedRevisionName"] = "hello-00002"
    assert "Failed (ExitCode3)" in run("canary", "hello", *cluster).out
    refused = run("canary", "hello", "promote", "latest", *cluster)
    assert refused.code == 2
    assert "the newest revision hello-00002 has failed" in refused.err
    assert refused.err.endswith(" promote hello-00001\n")
    assert run("canary", "hello", "promote", "hello-00001", "--dry-run", *cluster).code == 0


def test_missing_domain_claim_is_the_cause_and_is_reported_once(api, cluster):
    install(api)
    mapping = yaml.safe_load(MAPPING)
    mapping["metadata"]["uid"] = "mapping"
    mapping["status"] = {"url": "http://hello.org", "address": {"url": "http://hello.org"}}
    set_ready(mapping, "False", "DomainAlreadyClaimed", "in use by another DomainMapping")
    api.manifests.append(mapping)
    described = run("describe", "dm/hello.org", *cluster).out
    assert "ClusterDomainClaim" in described.splitlines()[0]
    assert "(in the cluster)" not in described
    assert "ClusterDomainClaim" in run("wait", "dm/hello.org", "--timeout", "0", *cluster).err
    assert run("check", *cluster).out.count("(DomainMapping demo/hello.org)") == 1


def test_missing_revision_has_no_rules_and_ends_a_wait(api, cluster):
    refuse_traffic(api)
    set_condition(find(api, "Service"), "ConfigurationsReady", "True")
    for kind in ("Service", "Route"):
        find(api, kind)["spec"]["traffic"] = [{"revisionName": "hello-00007", "percent": 100}]
    assert "Rules:" not in run("describe", "ksvc/hello", *cluster).out
    assert "will not become ready" in run("wait", "ksvc/hello", "--timeout", "0", *cluster).err


def test_crash_of_the_first_revision_is_named(api, cluster):
    crash_first_revision(api)
    findings = run("describe", "ksvc/hello", *cluster).out.partition("[IC2508]")[2]
    assert CRASH in findings
    assert "no traffic is served" in findings
    assert "apply the corrected template" in findings


def test_crash_ends_a_wait_unless_the_spec_has_changed_since(api, cluster):
    crash_first_revision(api)
    waited = run("wait", "ksvc/hello", "--timeout", "0", *cluster)
    assert f"will not become ready: Revision demo/hello-00001: ExitCode3: {CRASH}" in waited.err
    find(api, "Service")["metadata"]["generation"] += 1
    assert "is not ready after" in run("wait", "ksvc/hello", "--timeout", "0", *cluster).err


def test_explain_names_the_envoy_gateway(files):
    explained = run("explain", URL, *files(HELLO), "--provider", "envoy").out
    assert "at ingressctl's public gateway (envoy)" in explained


def test_revision_at_zero_is_not_shown_as_failing(api, cluster):
    serverless = find(api, "ServerlessService")
    set_ready(serverless, "Unknown", "NoHealthyBackends")
    set_condition(serverless, "ActivatorEndpointsPopulated", "True")
    assert "hello-00001  ActivatorInPath" in run("describe", "ksvc/hello", *cluster).out


def install_activator(api, available):
    activator = copy.deepcopy(CONTROLLER)
    activator["metadata"].update(name="ingressctl-activator", uid="activator")
    activator["metadata"]["labels"]["app.kubernetes.io/component"] = "activator"
    api.manifests.append({**activator, "status": {"availableReplicas": available}})


def scale_to_zero(api, activator_reason):
    service = find(api, "ServerlessService")
    set_ready(service, "Unknown", "NoHealthyBackends")
    reported = {"type": "ActivatorEndpointsPopulated", "reason": activator_reason}
    status = "False" if activator_reason == "NoActivator" else "True"
    service["status"]["conditions"].append({**reported, "status": status, "severity": "Info"})


@pytest.mark.parametrize("evidence", ["deployment", "status"])
def test_an_idle_service_without_an_activator_is_not_ready(api, cluster, evidence):
    install(api)
    scale_to_zero(api, "NoActivator" if evidence == "status" else "")
    if evidence == "deployment":
        install_activator(api, available=0)
    headline = run("describe", "ksvc/hello", *cluster).out.splitlines()[0]
    assert "is not ready" in headline
    assert "no activator pod is ready" in headline
    assert run("check", *cluster).out.count("IC5730") == 1


def test_a_service_with_pods_is_ready_without_an_activator(api, cluster):
    install(api)
    install_activator(api, available=0)
    assert run("describe", "ksvc/hello", *cluster).out.startswith("KService demo/hello is ready")
    assert "IC5730" in run("check", *cluster).out


def test_an_idle_service_with_an_activator_is_ready(api, cluster):
    install(api)
    install_activator(api, available=1)
    scale_to_zero(api, "")
    assert run("describe", "ksvc/hello", *cluster).out.startswith("KService demo/hello is ready")
    assert "IC5730" not in run("check", *cluster).out
