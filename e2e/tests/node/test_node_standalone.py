"""The Standalone guide works as written on a real node, and so does what a user tries next."""

import http.client
import json
import re
import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest

from e2e import charts, terminal
from e2e.addons import chart, manifests
from e2e.bed import poll
from e2e.node import sandbox, workloads
from e2e.node.node import OPEN_FILES
from e2e.node.workloads import build_model
from e2e.terminal import Terminal

INSTANCES = '{"instances": [[6.8, 2.8, 4.8, 1.4]]}'
UPGRADE = "helm upgrade ingressctl templates/chart -n ingressctl --reuse-values"


@pytest.fixture(scope="module")
def shell(node):
    shell = Terminal(node)
    codes = [item["code"] for item in shell.check()]
    assert codes == ["IC5740", "IC5701"], "an empty cluster lacks the controller and the CRDs"
    node.kubectl("label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted")
    shell.run(terminal.read_commands("Standalone")[0])
    manifests.expose(node, charts.NAMESPACE, "ingressctl-gateway")
    return shell


def list_processes(command):
    """Return the /proc directories of the node's processes whose command line has this word."""
    found = []
    for folder in Path("/proc").glob("[0-9]*"):
        try:
            is_in_node = str(sandbox.FIRST_ID) in (folder / "uid_map").read_text()
            if is_in_node and command in (folder / "cmdline").read_text().split("\0"):
                found.append(folder)
        except OSError:
            continue
    return found


def test_the_kubelet_can_change_no_cgroup_or_kernel_setting(node):
    kubelet = next(item for item in list_processes("kubelet") if item.stat().st_uid)
    assert kubelet.stat().st_uid == sandbox.FIRST_ID
    # The last mount at each path hides the earlier ones.
    mounts = {line.split()[4]: line for line in (kubelet / "mountinfo").read_text().splitlines()}
    cgroups = [line for line in mounts.values() if " - cgroup" in line]
    assert cgroups
    assert all(line.split()[5].startswith("ro") for line in cgroups)


@pytest.fixture(scope="module")
def iris(shell):
    """The guide's first model, which has made a prediction."""
    (shell.folder / "iris.yaml").write_text(terminal.read_block("Serve a model", "yaml"))
    script, prediction = terminal.read_commands("Serve a model")
    assert shell.run(script).splitlines()[-1] == prediction


def test_the_first_model_predicts_over_https_in_a_restricted_namespace(node, shell, iris):
    url = node.kubectl("get", "isvc", "iris", "-o=jsonpath={.status.url}")
    assert url == "https://iris-default.example.com"
    assert shell.check() == []
    assert "0 to create, 0 to change, 0 to remove" in shell.run("ingressctl preview -f iris.yaml")


def test_the_installation_mounts_every_volume_at_once(node, shell, iris):
    warnings = ("--field-selector=type=Warning", "-o=jsonpath={.items[*].reason}")
    reasons = set(node.kubectl("get", "events", "--all-namespaces", *warnings).split())
    assert not reasons & {"FailedMount", "MinimumReplicasUnavailable"}


def test_a_graph_answers_in_a_restricted_namespace_and_beside_the_release(node, shell, iris):
    url = "http://iris-predictor.default/v1/models/iris:predict"
    namespaces = ("default", charts.NAMESPACE)
    graphs = (workloads.build_graph("chain", {"serviceUrl": url}, namespace=n) for n in namespaces)
    workloads.apply_and_wait(node, *graphs)
    for namespace in namespaces:
        assert workloads.post(f"chain-{namespace}.example.com", INSTANCES) == {"predictions": [1]}
    version = shell.run(
        "kubectl -n ingressctl exec deployment/chain -- sh -c 'env; ingressctl version'"
    )
    assert "INGRESSCTL_METRICS_PORT=tcp://" in version


@pytest.mark.parametrize("command", ["run", "router"])
def test_servers_raise_their_open_file_limit(shell, command):
    processes = list_processes(command)
    assert processes
    for process in processes:
        assert (
            int(re.search(r"open files +(\d+)", (process / "limits").read_text())[1]) > OPEN_FILES
        )


def test_a_canary_without_traffic_is_reached_by_tag(node, shell):
    node.kubectl("create", "namespace", "demo")
    canary = {"name": "blue", **build_model(VERSION="v2")}
    spec = {
        "predictor": build_model(),
        "canary": [{"trafficPercent": 0, "predictor": canary}],
    }
    annotations = {"serving.kserve.io/enable-tag-routing": "true"}
    service = workloads.build_service("wine", spec, namespace="demo", annotations=annotations)
    workloads.apply_and_wait(node, service)
    tag_host = "blue-wine-predictor-demo.example.com"
    echoed = poll.until("the canary", lambda: workloads.post(tag_host), seconds=120, interval=0.5)
    assert echoed["version"] == "v2"
    tagged = workloads.post("wine-demo.example.com", headers={"Knative-Serving-Tag": "blue"})
    assert tagged["version"] == "v2"
    assert workloads.post("wine-demo.example.com")["version"] == "v1"


def connect():
    return closing(http.client.HTTPConnection(manifests.LOAD_BALANCER, timeout=60))


def predict(connection, key):
    headers = {
        "Host": "iris-default.example.com",
        "Content-Type": "application/json",
        "x-api-key": key,
    }
    connection.request("POST", "/v1/models/iris:predict", INSTANCES, headers)
    with connection.getresponse() as response:
        response.read()
        assert response.status != 200 or not response.will_close, "the connection is draining"
        return response.status


def wait_for_status(key, status):
    def is_everywhere():  # new connections reach every gateway pod
        for _ in range(20):
            with connect() as connection:
                if predict(connection, key) != status:
                    return False
        return True

    poll.until(f"the key gets {status}", is_everywhere, seconds=60, interval=0.2)


def test_a_key_is_rotated_under_load(node, shell, iris):
    def set_keys(**entries):
        patch = json.dumps({"stringData": entries})
        node.kubectl("patch", "secret", "iris-keys", "--type=merge", "-p", patch)

    def send_load(client):
        statuses = Counter()
        with connect() as connection:
            while not is_done.is_set():
                statuses[predict(connection, keys[client])] += 1
        return statuses

    shell.add_values("API keys", terminal.AUTHENTICATION)
    script, _ = terminal.read_commands("API keys", terminal.AUTHENTICATION)
    old = shell.run(f"{script}\necho $KEY").splitlines()[-1]
    keys, is_done = {"alice": old, "bob": "key-of-bob"}, threading.Event()
    set_keys(bob=keys["bob"])
    wait_for_status("", 401)
    wait_for_status(keys["bob"], 200)
    with ThreadPoolExecutor() as pool:
        clients = [pool.submit(send_load, client) for client in ("alice", "bob") * 2]
        try:
            for new in ("key-of-alice-1", "key-of-alice-2", "key-of-alice-3"):
                set_keys(alice=f"{old}\n{new}")
                wait_for_status(new, 200)
                keys["alice"] = new
                wait_for_status(new, 200)  # lets the requests with the old key finish
                set_keys(alice=new)
                wait_for_status(old, 401)
                old = new
        finally:
            is_done.set()
    statuses = sum((client.result() for client in clients), Counter())
    print(f"responses during the rotation: {dict(statuses)}")
    assert set(statuses) == {200}
    graphs = node.kubectl("get", "inferencegraphs", "-A", "-o=name").split()
    # Every graph in this module calls the model, and so has lost its public host.
    assert [finding["code"] for finding in shell.check()] == ["IC6010"] * len(graphs)
    assert "key-of-" not in node.read_pod_logs(charts.NAMESPACE)
    assert "key-of-" not in node.kubectl("get", "isvc,events", "-o=json")
    node.kubectl("annotate", "isvc/iris", "ingressctl.dev/api-keys-")
    wait_for_status("", 200)


def test_no_container_restarted(node, shell):
    workloads.check_pods(node)


def test_new_pods_serve_a_model_whose_update_crashes(node, shell):
    patch = {"spec": {"predictor": build_model(CRASH="1")}}
    node.kubectl("patch", "isvc/wine", "-n", "demo", "--type=merge", "-p", json.dumps(patch))
    restarts = "-o=jsonpath={.items[*].status.containerStatuses[*].restartCount}"
    poll.until(
        "the new pod has crashed",
        lambda: set(node.kubectl("get", "pods", "-n", "demo", restarts).split()) - {"0"},
        seconds=workloads.SECONDS,
        interval=1,
    )
    for name in ("ingressctl", "ingressctl-gateway"):
        node.kubectl("rollout", "restart", f"deployment/{name}", "-n", charts.NAMESPACE)
        chart.wait_for_release(node, seconds=workloads.SECONDS)
    assert workloads.post("wine-demo.example.com").get("version") == "v1"
    assert workloads.post("blue-wine-predictor-demo.example.com").get("version") == "v2"
    shell.run("kubectl -n demo delete isvc/wine")


def test_an_upgrade_keeps_the_certificate_until_the_domain_changes(shell):
    read = "kubectl -n ingressctl get secret ingressctl-self-signed -o jsonpath='{.data.tls\\.crt}'"
    first = shell.run(read)
    shell.run(UPGRADE)
    assert shell.run(read) == first
    shell.run(f"{UPGRADE} --set 'configuration.ingress.additionalIngressDomains={{example.org}}'")
    poll.until("a new one", lambda: shell.run(read) != first, seconds=workloads.SECONDS, interval=1)


def test_check_tells_a_viewer_what_it_cannot_verify(shell):
    shell.run(
        "kubectl create clusterrole viewer --verb=list --resource='*.*'\n"
        "kubectl create clusterrolebinding viewer --clusterrole=viewer --user=viewer"
    )
    (finding,) = shell.check("--as=viewer")
    assert "permissions: no permission to create subjectaccessreviews" in finding["message"]


def test_check_reports_each_permission_that_the_controller_lost(shell):
    shell.run("kubectl delete clusterrolebinding ingressctl-ingressctl-provider-envoy")
    lost = (
        "authorizationpolicies.security.istio.io",
        "endpointslices.discovery.k8s.io",
        "namespaces",
        "networkpolicies.networking.k8s.io",
        "peerauthentications.security.istio.io",
        "requestauthentications.security.istio.io",
    )
    assert [finding["message"] for finding in shell.check()] == [
        f"ServiceAccount ingressctl may not get, list, watch {name} cluster-wide" for name in lost
    ]
