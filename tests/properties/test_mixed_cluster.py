"""On a running cluster, unrelated objects change no reading command's answer about a service."""

import json
import re

import pytest

from tests import tiers
from tests.apiserver import builders
from tests.controller.steps import wait_until_ready
from tests.kingress.builders import build
from tests.properties import live_cluster
from tests.properties.models import build_model
from tests.serving.cluster import kservice

COMMANDS = (
    "wait isvc/m --for rollout --timeout 30s",
    "canary m -o json",
    "describe isvc/m",
    "graph isvc/m",
    "get isvc/m",
    "get routes",
    "explain http://m-team-a.example.com/",
)
RULE = {
    "hosts": ["zz.team-b.example.com"],
    "visibility": "ExternalIP",
    "http": {
        "paths": [
            {
                "splits": [
                    {"serviceName": "zz-00001", "serviceNamespace": "team-b", "servicePort": 80}
                ]
            }
        ]
    },
}
KINGRESS = build(
    "networking.internal.knative.dev/v1alpha1",
    "Ingress",
    "zz",
    "team-b",
    meta={
        "annotations": {
            "networking.knative.dev/ingress.class": "kourier.ingress.networking.knative.dev"
        }
    },
    spec={"rules": [RULE]},
)


async def collect_answers(cluster):
    answers = {}
    for command in COMMANDS:
        done = await cluster.ask(*command.split(), "-n", "team-a")
        assert done.code == 0, done.err
        answers[command] = re.sub(r"\b\d+[smh](\d+s)?\b| +", " ", done.out)  # ages
    findings = json.loads((await cluster.ask("check", "-o", "json")).out)["findings"]
    answers["check"] = [item for item in findings if "team-a" in json.dumps(item)]
    return answers


@pytest.mark.slow
@pytest.mark.parametrize("provider", tiers.sample(["envoy", "gateway_api"]))
async def test_a_knative_service_changes_no_answer_about_a_canary(provider, tmp_path):
    canary = {"predictor": {"name": "blue", **build_model(1)}, "trafficPercent": 20}
    spec = {"predictor": build_model(0), "canary": [canary]}
    async with live_cluster.start(provider, "Standard", tmp_path) as cluster:
        cluster.server.put({**builders.service("m"), "spec": spec})
        await wait_until_ready(cluster.server, "m")
        await cluster.settle()
        before = await collect_answers(cluster)
        variants = json.loads(before["canary m -o json"])["variants"]
        assert [item["configured"] for item in variants] == [80, 20]
        cluster.server.put(kservice("zz", namespace="team-b"), KINGRESS)
        await cluster.settle()
        assert await collect_answers(cluster) == before
