"""Files and a dump of the cluster that they settled in give the same findings for an edit."""

import json
from dataclasses import replace
from random import Random

import pytest

from ingressctl.finding_codes import codes
from tests import tiers
from tests.cli.conftest import alone  # noqa: F401
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.gate import measurement
from tests.simulator.gate.repository import Repository, draw_edit
from tests.simulator.manifests import NAMES, Desired

LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"
EDITS_PER_SEED = 4


def draw_baseline(random, installation):
    """Return a repository without a rollout, whose history only a cluster has."""
    repository = Repository.draw(random, installation)
    for _ in range(random.randrange(8)):
        _, edited = draw_edit(repository, random)
        is_rollout = edited.main.has_plan or (edited.main.canary and edited.main.mode == "Knative")
        repository = repository if is_rollout else edited
    return repository


def dump(repository, seed):
    """Return the objects of a settled cluster, as `kubectl apply` and the controller left them."""
    manifests = repository.build()
    with Cluster(repository.installation, seed) as cluster:
        measurement.deploy(cluster, None, repository)
        stored = dict(cluster.api.objects)
    for ref, manifest in manifests.items():
        metadata = stored[ref]["metadata"]
        annotations = {**metadata.get("annotations", {}), LAST_APPLIED: json.dumps(manifest)}
        stored[ref] = {**stored[ref], "metadata": {**metadata, "annotations": annotations}}
    return stored.values()


def list_introduced(new, baseline):
    """Return the new warnings and errors, apart from what a gateway reported in the past."""
    flags = ("--knative-serving", "-o", "json")  # no Deployment in the dump shows the controller
    report = json.loads(measurement.run_gate(new, baseline, *flags).out)
    return {
        (item["code"], item["level"], item["objects"][0]["name"])
        for item in report["introduced"]
        if item["level"] != "info" and item["code"] != codes.ROUTE_FAILED_AT_GATEWAY
    }


@pytest.mark.parametrize("seed", tiers.sample(range(40), 2))
def test_files_and_a_dump_give_the_same_findings(seed, tmp_path):
    random = Random(seed)
    gateway = measurement.GATEWAYS[seed % len(measurement.GATEWAYS)]
    before = draw_baseline(random, installations.BY_NAME[gateway])
    files = measurement.write(tmp_path / "files.json", before.build().values())
    stored = measurement.write(tmp_path / "dump.json", dump(before, seed))
    for _ in range(EDITS_PER_SEED):
        name, after = draw_edit(before, random)
        if before.build().keys() <= after.build().keys():  # a dump does not show what Git deployed
            new = measurement.write(tmp_path / "new.json", after.build().values())
            edit = (name, measurement.describe_edit(before, after))
            assert list_introduced(new, files) == list_introduced(new, stored), edit


@pytest.mark.parametrize("adds_model", [False, True])
def test_a_dump_without_the_controller_shows_the_hosts_that_knative_loses(adds_model, tmp_path):
    other = Desired("Knative", "", names=NAMES._replace(name="n"))
    before = Repository(installations.GATEWAY_API, Desired("Knative", ""), other)
    after = replace(before, main=replace(before.main, domain="example.net"))
    objects = after.build()
    if adds_model:
        added = replace(other, names=NAMES._replace(name="added"))
        objects[added.names.service] = added.build()[added.names.service]
    stored = measurement.write(tmp_path / "dump.json", dump(before, 1))
    done = measurement.run_gate(measurement.write(tmp_path / "new.json", objects.values()), stored)
    assert "http://m-team-a.example.com and 1 more will stop answering" in done.out
