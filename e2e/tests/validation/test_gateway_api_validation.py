"""The Gateway API's CRDs accept what ingressctl generates, and reject what `check` rejects."""

import json
import os

import pytest

from e2e import verdicts
from e2e.addons import manifests
from e2e.bed import bed as beds
from e2e.bed import go_modules
from e2e.pods import objects
from tests import random_configurations

PARTS = (beds.CRDS,)
SEEDS = int(os.environ.get("INGRESSCTL_CONFIGURATIONS", "120"))
BATCH = 20
GROUP, EXPERIMENTAL = "gateway.networking.k8s.io", "experimental.example.com"


@pytest.fixture(scope="module", autouse=True)
def _namespaces(bed):
    manifests.apply(bed, map(objects.build_namespace, random_configurations.NAMESPACES))


@pytest.mark.parametrize("first", range(0, SEEDS, BATCH))
def test_every_generated_object_is_accepted(bed, first):
    generated = []
    for seed in range(first, first + BATCH):
        for obj in random_configurations.render(seed, "gateway_api"):
            obj["metadata"]["name"] += f".seed-{seed}"
            generated.append(obj)
    assert len(generated) > 2 * BATCH
    listed = json.dumps({"apiVersion": "v1", "kind": "List", "items": generated})
    bed.kubectl("create", "--dry-run=server", "--validate=strict", "-f", "-", stdin=listed)


def _install_experimental_channel(bed):
    """Install it in another API group, beside the standard channel."""
    crds = [
        crd
        for plural in ("gateways", "grpcroutes", "httproutes", "referencegrants")
        for crd in go_modules.load_manifests(
            go_modules.GATEWAY_API, f"config/crd/experimental/{GROUP}_{plural}.yaml"
        )
    ]
    for crd in crds:
        crd["metadata"] = {"name": f"{crd['spec']['names']['plural']}.{EXPERIMENTAL}"}
        crd["spec"]["group"] = EXPERIMENTAL
    bed.add_crds(crds)


def test_check_agrees_with_the_cluster_on_mutated_objects(bed):
    """`check` does not know a cluster's channel, so it rejects only what both reject."""
    _install_experimental_channel(bed)

    def judge(obj):
        moved = {**obj, "apiVersion": obj["apiVersion"].replace(GROUP, EXPERIMENTAL)}
        return verdicts.dry_run(bed, obj) and verdicts.dry_run(bed, moved)

    verdicts.assert_same_verdicts("gateway_api", judge)
