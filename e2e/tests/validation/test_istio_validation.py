"""Istio's webhook and CRDs accept what ingressctl generates, and reject what `check` rejects."""

import json
import os

import pytest

from e2e import verdicts
from e2e.addons import istio_mesh, manifests
from e2e.bed import bed as beds
from e2e.pods import objects
from tests import random_configurations

PARTS = (beds.CONTROLLERS,)
SEEDS = int(os.environ.get("INGRESSCTL_CONFIGURATIONS", "120"))
BATCH = 20


@pytest.fixture(scope="module", autouse=True)
def _istio(bed, pods):
    istio_mesh.install_control_plane(bed)
    manifests.apply(bed, map(objects.build_namespace, random_configurations.NAMESPACES))


@pytest.mark.parametrize("first", range(0, SEEDS, BATCH))
def test_every_generated_object_is_accepted(bed, first):
    seeds = range(first, first + BATCH)
    generated = [obj for seed in seeds for obj in random_configurations.render(seed, "istio")]
    assert len(generated) > 2 * BATCH
    listed = json.dumps({"apiVersion": "v1", "kind": "List", "items": generated})
    bed.kubectl("create", "--dry-run=server", "--validate=strict", "-f", "-", stdin=listed)


def test_check_agrees_with_the_cluster_on_mutated_objects(bed):
    verdicts.assert_same_verdicts("istio", lambda obj: verdicts.dry_run(bed, obj))
