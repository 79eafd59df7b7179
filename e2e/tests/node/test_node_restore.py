"""A namespace that is saved, deleted and restored in Velero's manner serves as it did before."""

import json
from collections import Counter

from e2e import charts, terminal, velero
from e2e.addons import manifests
from e2e.bed import poll
from e2e.node import bucket, workloads
from e2e.terminal import SCALE_TO_ZERO, Terminal

NAMESPACE = "demo"
KEY = {"x-api-key": "key-of-alice"}
PROTECTED = {"ingressctl.dev/api-keys": "keys"}
STANDARD = {"serving.kserve.io/deploymentMode": "Standard"}
TAGS = {"serving.kserve.io/enable-tag-routing": "true"}
PLAN = "steps: [{weight: 1}, {weight: 20, pause: 1h}, {weight: 100}]"
VERSIONS = {
    "iris": {"v1", "v2"},
    "iris-predictor": {"v1", "v2"},
    "prev-iris-predictor": {"v1"},
    "latest-iris-predictor": {"v2"},
    "wine": {"v1", "v2"},
    "blue-wine-predictor": {"v2"},
    "chain": {"v1"},
}
"""The versions that answer at each host. Those of two get 80% and 20%."""
REQUESTS = 200


def build_model(**env):
    (container,) = workloads.build_predictor(**env)["containers"]
    del container["name"]
    return {"model": {**container, "modelFormat": {"name": "sklearn"}, "storageUri": bucket.URI}}


def build_service(name, spec, annotations):
    return workloads.build_service(name, spec, namespace=NAMESPACE, annotations=annotations)


def deploy(node):
    node.kubectl("create", "namespace", NAMESPACE)
    secret = ("secret", "generic", "keys", f"--from-literal=alice={KEY['x-api-key']}")
    node.kubectl("create", *secret, "-n", NAMESPACE)
    canary = {"trafficPercent": 0, "predictor": {"name": "blue", **build_model(VERSION="v2")}}
    wine = {"predictor": build_model(), "canary": [canary]}
    step = {"serviceUrl": f"http://wine-predictor.{NAMESPACE}/v1/models/iris:predict"}
    graph = workloads.build_graph("chain", step, namespace=NAMESPACE, annotations=PROTECTED)
    graph["spec"]["minReplicas"] = 1
    workloads.apply_and_wait(
        node,
        build_service("iris", {"predictor": workloads.build_predictor()}, PROTECTED | TAGS),
        build_service("wine", wine, STANDARD | TAGS | PROTECTED | {"ingressctl.dev/rollout": PLAN}),
        graph,
    )
    predictor = {**workloads.build_predictor(VERSION="v2"), "canaryTrafficPercent": 20}
    manifests.apply(node, [build_service("iris", {"predictor": predictor}, PROTECTED | TAGS)])


def read(node, kind, name):
    return json.loads(node.kubectl("get", kind, name, "-n", NAMESPACE, "-o=json"))


def wait_for_canaries(node):
    def has_both_splits():
        iris, wine = (read(node, "isvc", name).get("status", {}) for name in ("iris", "wine"))
        traffic = iris.get("components", {}).get("predictor", {}).get("traffic", ())
        split = {target["revisionName"][-1]: target["percent"] for target in traffic}
        canaries = [
            (status["ready"], status["trafficPercent"]) for status in wine.get("canaryStatuses", ())
        ]
        return split == {"1": 80, "2": 20} and canaries == [(True, 20)]

    poll.until("both canaries have 20%", has_both_splits, seconds=workloads.SECONDS, interval=1)
    for kind, name in (("isvc", "iris"), ("isvc", "wine"), ("inferencegraph", "chain")):
        workloads.wait_until_ready(node, kind, name, NAMESPACE)


def check_hosts():
    for name, versions in VERSIONS.items():
        host = f"{name}-{NAMESPACE}.example.com"
        poll.until(host, lambda host=host: workloads.post(host, headers=KEY), seconds=60)
        assert workloads.post(host) == {}, f"{host} needs no key"
        count = REQUESTS if len(versions) > 1 else 10
        seen = Counter(workloads.post(host, headers=KEY).get("version") for _ in range(count))
        print(host, dict(seen))
        assert seen.keys() == versions, host
        if len(versions) > 1:  # five standard deviations
            assert 0.06 < seen["v2"] / count < 0.34, host


def list_pods(node):
    return {pod["metadata"]["name"] for pod in node.list_pods("-n", NAMESPACE)}


def test_every_url_keeps_its_split_and_protection(node):
    shell = Terminal(node)
    shell.run(terminal.read_commands("Install", SCALE_TO_ZERO)[0])
    manifests.expose(node, charts.NAMESPACE, "ingressctl-gateway")
    deploy(node)
    wait_for_canaries(node)
    check_hosts()
    findings = [finding["code"] for finding in shell.check()]
    workloads.check_pods(node)

    backup = velero.back_up(node, NAMESPACE)
    node.kubectl("delete", "namespace", NAMESPACE, "--wait=false")
    poll.until(
        "the namespace is gone",
        lambda: not node.kubectl("get", "namespace", NAMESPACE, "--ignore-not-found"),
        seconds=workloads.SECONDS,
        interval=1,
    )
    node.kubectl("create", "namespace", NAMESPACE)
    assert velero.restore(node, backup) == [
        "serviceaccounts/default",
        "configmaps/kube-root-ca.crt",
    ]

    wait_for_canaries(node)
    check_hosts()
    assert list_pods(node) == {pod["metadata"]["name"] for pod in backup["pods"]}
    for deployment in backup["deployments.apps"]:
        restored = read(node, "deployment", deployment["metadata"]["name"])
        assert restored["spec"]["template"] == deployment["spec"]["template"]
        assert restored["metadata"]["ownerReferences"]
    assert [finding["code"] for finding in shell.check()] == findings
    workloads.check_stability(node)  # the terminating namespace denied some requests
