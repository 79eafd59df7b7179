"""The chart's local Gateway leaves the public one alone, whatever their GatewayClass sets.

The tests share one release, and run in order. It starts with the chart of 0.14.0, whose local
Gateway inherited the names in the class's EnvoyProxy.
"""

import asyncio
import json

import pytest

from e2e import callers
from e2e.addons import chart, envoy_gateway, manifests
from e2e.bed import bed as beds
from e2e.bed import poll, releases
from e2e.terminal import Terminal
from ingressctl import __version__

PARTS = (beds.CONTROLLERS,)
RELEASE = releases.LAST_WITH_INHERITED_NAMES
HOME = envoy_gateway.NAMESPACE
PUBLIC, LOCAL = "ingressctl", "ingressctl-local"
OWNER = "gateway.envoyproxy.io/owning-gateway-name"
VALUES = (
    f"-n ingressctl -f templates/chart/values/envoy-gateway.yaml {releases.IMAGE_FLAGS}"
    " --set replicas=1,tls.enabled=false"
)
NAMED = {
    "envoyService": {"name": "edge", "annotations": {"example.com/dns-name": "models.example.com"}},
    "envoyDeployment": {"name": "edge"},
    "envoyServiceAccount": {"name": "edge"},
    "envoyHpa": {"name": "edge", "minReplicas": 1, "maxReplicas": 3},
    "envoyPDB": {"name": "edge", "minAvailable": 1},
}
KINDS = "services,deployments,serviceaccounts,hpa,pdb"


@pytest.fixture(scope="module")
def shell(bed, pods, released):
    shell = Terminal(bed)
    envoy_gateway.install(bed)
    shell.run(
        "kubectl apply --server-side -f crds/ -f crds/knative/ && kubectl create ns ingressctl"
    )
    install(shell, released)
    envoy_gateway.expose(bed, PUBLIC)
    chart.wait_for_release(bed)
    return shell


def install(shell, root, flags=""):
    shell.run(f"helm upgrade --install ingressctl {root}/templates/chart {VALUES} {flags}")


def sync_without_lookup(shell):
    """Apply the local Gateway's objects as Argo CD renders them."""
    shell.run(
        f"helm template ingressctl templates/chart {VALUES} --kube-version 1.34"
        " --show-only 'templates/local-gateway/*'"
        " | kubectl apply --server-side --force-conflicts -f -"
    )


def set_class(bed, **settings):
    patch = json.dumps({"spec": {"provider": {"kubernetes": settings}}})
    bed.kubectl("patch", "envoyproxy", envoy_gateway.CLASS, "-n", HOME, "--type=merge", "-p", patch)


def list_owned(bed, gateway, kinds=KINDS):
    text = bed.kubectl("get", kinds, "-n", HOME, f"--selector={OWNER}={gateway}", "-o=json")
    return json.loads(text)["items"]


def list_versions(bed, gateway, kinds=KINDS):
    """Return what changes when one of a Gateway's objects is replaced or rewritten."""
    objects = list_owned(bed, gateway, kinds)
    return {obj["metadata"]["uid"]: obj.get("spec") for obj in objects}


def list_names(bed, gateway):
    return [obj["metadata"]["name"] for obj in list_owned(bed, gateway)]


def wait(description, condition):
    return poll.until(description, condition, seconds=180, interval=poll.KUBECTL_INTERVAL)


def wait_for_local_gateway(bed, kinds=KINDS):
    def is_complete():
        objects = list_owned(bed, LOCAL, kinds)
        names = {obj["metadata"]["name"] for obj in objects}
        return len(objects) == len(kinds.split(",")) and "edge" not in names

    wait("the local Gateway has objects of its own", is_complete)
    manifests.wait_for_deployments(bed, HOME)


def wait_for_public_answer(shell):
    """No model runs, so the public proxy answers 404."""
    command = f"curl -s -m 3 -o /dev/null -w '%{{http_code}}' {manifests.LOAD_BALANCER} || true"
    wait("the public address answers", lambda: shell.run(command) == "404")


def remove_local_gateway(bed, shell):
    install(shell, ".", "--set localGateway.create=false")
    wait("the local Gateway is gone", lambda: not list_owned(bed, LOCAL))


async def test_an_unaffected_upgrade_loses_no_request(bed, pods, shell):
    team = callers.Callers(bed, pods, shell, "upgrade", ("front",))
    async with team.serve():
        await team.add_canaries(30)
        before = list_versions(bed, LOCAL, "pods,deployments")
        await asyncio.to_thread(install, shell, ".")
        await team.check_share(30)
        assert list_versions(bed, LOCAL, "pods,deployments") == before

        await asyncio.to_thread(sync_without_lookup, shell)
        await asyncio.to_thread(wait_for_local_gateway, bed)
        await team.check_share(30)
        (deployment,) = list_owned(bed, LOCAL, "deployments")
        assert deployment["metadata"]["uid"] in before


def test_the_upgrade_repairs_a_public_service_that_was_taken(bed, shell, released):
    remove_local_gateway(bed, shell)
    set_class(bed, envoyService=NAMED["envoyService"])
    wait("the public Service is renamed", lambda: "edge" in list_names(bed, PUBLIC))
    envoy_gateway.expose(bed, PUBLIC)
    wait_for_public_answer(shell)

    install(shell, released)
    # Envoy Gateway gives it to each Gateway in turn.
    (taken,) = wait("the local Gateway has a Service", lambda: list_owned(bed, LOCAL, "services"))
    assert taken["metadata"]["name"] == "edge"
    assert (taken["spec"]["type"], taken["spec"]["selector"][OWNER]) == ("ClusterIP", LOCAL)
    assert not taken["status"]["loadBalancer"]
    assert "IC4710" in {finding["code"] for finding in shell.check()}

    install(shell, ".")
    wait_for_local_gateway(bed, "services")
    wait("the public Service is back", lambda: "edge" in list_names(bed, PUBLIC))
    envoy_gateway.expose(bed, PUBLIC)
    wait_for_public_answer(shell)
    assert "IC4710" not in {finding["code"] for finding in shell.check()}


async def test_an_upgrade_under_a_class_that_names_its_service(bed, pods, shell, released):
    """The earlier release has no local Gateway, since that would have taken the public Service."""
    await asyncio.to_thread(remove_local_gateway, bed, shell)
    await asyncio.to_thread(install, shell, released, "--set localGateway.create=false")
    assert "edge" in list_names(bed, PUBLIC)
    team = callers.Callers(bed, pods, shell, "named", ("front",))
    predictors = ("get", "pods", "-n", "named", "--selector=component=predictor", "-o=name")
    async with team.serve(), team.watch_closed_hosts():
        await team.add_canaries(0)
        before = list_versions(bed, PUBLIC, "services,pods"), bed.kubectl(*predictors)
        await asyncio.to_thread(install, shell, ".", f"--set image.tag={__version__}")
        await asyncio.to_thread(chart.wait_for_release, bed)
        await asyncio.to_thread(wait_for_local_gateway, bed, "services")
        await team.run("ingressctl canary $name set 30")
        await team.wait()
        await team.check_share(30)
        assert (list_versions(bed, PUBLIC, "services,pods"), bed.kubectl(*predictors)) == before


@pytest.mark.parametrize("has_lookup", [True, False])
def test_a_new_local_gateway_changes_no_public_object(bed, shell, has_lookup):
    remove_local_gateway(bed, shell)
    set_class(bed, **NAMED, useListenerPortAsContainerPort=True)
    if not has_lookup:  # with it, the chart would create no Gateway for such a class
        value = {"metadata": {"name": "edge"}, "spec": {"type": "LoadBalancer"}}
        set_class(bed, envoyService={"patch": {"type": "JSONMerge", "value": value}})
    wait("every public object is renamed", lambda: list_names(bed, PUBLIC) == ["edge"] * 5)
    before = list_versions(bed, PUBLIC)

    if has_lookup:
        install(shell, ".")
    else:
        sync_without_lookup(shell)
    wait_for_local_gateway(bed)

    assert list_versions(bed, PUBLIC) == before
    (service,) = list_owned(bed, LOCAL, "services")
    assert service["spec"]["type"] == "ClusterIP"
    assert not service["metadata"].get("annotations")
    address = bed.kubectl(
        "get", "svc", f"ingressctl-{LOCAL}", "-n", HOME, "-o=jsonpath={..clusterIP}"
    )
    command = f"curl -s -m 3 -o /dev/null -w '%{{http_code}}' {address} || true"
    wait("the local Gateway answers", lambda: shell.run(command) == "404")


def test_host_ports_that_the_class_gains_never_reach_the_local_pods(bed):
    before = list_versions(bed, LOCAL, "pods")
    container = {"name": "envoy", "ports": [{"containerPort": 10080, "hostPort": 80}]}
    value = {"spec": {"template": {"spec": {"containers": [container]}}}}
    set_class(bed, envoyDeployment={"patch": {"value": value}})

    def is_refused():
        sets = list_owned(bed, LOCAL, "replicasets")
        return "a port of the node would expose" in json.dumps([obj["status"] for obj in sets])

    wait("the local Gateway's new pods are refused", is_refused)
    wait(
        "the public pods have the port", lambda: "hostPort" in str(list_owned(bed, PUBLIC, "pods"))
    )
    assert list_versions(bed, LOCAL, "pods") == before
