"""Two releases share a cluster as the sizing page describes, each with its own namespaces."""

import json
import re

import yaml

from e2e import stub, terminal
from e2e.addons import manifests
from e2e.bed import poll
from e2e.node import workloads
from e2e.terminal import SCALE_TO_ZERO, SIZING, Terminal

TEAMS = {"east": "team-a", "west": "team-b"}
# The node has too few CPUs for the requests of two replicas each.
ONE_REPLICA = "--set replicas=1,gateway.replicas=1,knativeServing.activator.replicas=1"


def build_service(namespace):
    predictor = {**workloads.build_predictor(), "minReplicas": 0}
    metadata = {"namespace": namespace, "annotations": {"autoscaling.knative.dev/window": "6s"}}
    return workloads.build_service("model", {"predictor": predictor}, **metadata)


def find_gateway(node, release):
    name = f"{release}-ingressctl-gateway"
    return json.loads(node.kubectl("get", "service", name, "-n", release, "-o=json"))["spec"][
        "clusterIP"
    ]


def test_each_release_wakes_and_serves_only_its_own_services(node):
    shell = Terminal(node)
    for team in TEAMS.values():
        node.kubectl("create", "namespace", team)
    crds = terminal.read_commands("Install", SCALE_TO_ZERO)[0].splitlines()[:2]
    script, _ = terminal.read_commands("Divide a cluster among releases", SIZING)
    shell.run("\n".join(crds))
    shell.run(re.sub(r"$", f" {ONE_REPLICA}", script, flags=re.MULTILINE))
    for release in TEAMS:
        manifests.wait_for_deployments(node, release)
    workloads.apply_and_wait(node, *map(build_service, TEAMS.values()))

    for release, team in TEAMS.items():
        poll.until(
            f"{team} has no pods",
            lambda team=team: not node.list_pods("-n", team),
            seconds=workloads.SECONDS,
            interval=1,
        )
        gateway = find_gateway(node, release)
        statuses = {
            item: stub.fetch_status(gateway, f"model-{item}.example.com") for item in TEAMS.values()
        }
        assert statuses == {**dict.fromkeys(TEAMS.values(), 404), team: 200}
        assert "Traceback" not in node.read_pod_logs(release)

    assert {finding["code"] for finding in shell.check()} == {"IC5708"}, "no load balancer"
    models = shell.folder / "models.yaml"
    models.write_text(yaml.safe_dump_all(map(build_service, TEAMS.values())))
    assert shell.run(f"ingressctl preview -f {models}").count("Environment") == len(TEAMS)
    upgrade = terminal.read_commands("Upgrade the release")[0]
    shell.run(upgrade.replace("ingressctl", "west"))
