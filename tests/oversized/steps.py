"""Deploy a service, make it oversized, and check that its objects are kept."""

import json
from functools import cache

from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.status import conditions
from ingressctl.sources import registry
from tests.oversized import readers
from tests.oversized.generator import SEEDS

NEIGHBOR = Ref("serving.kserve.io", "InferenceService", "team-b", "neighbor")
PROVIDER = "istio"
MAX_STATUS_BYTES = 256 * 1024


@cache
def deploy(seed):
    return readers.reconcile(SEEDS[seed], PROVIDER).snapshot


def edit(seed, objects):
    """Store a new version of a deployed object, past the webhook, and reconcile it."""
    before = deploy(seed)
    stored = before.get(ref_of(objects[0]))
    edited = {**stored, **objects[0]}
    return before, readers.reconcile([edited, *objects[1:]], PROVIDER, before)


def get_step(simulation, ref):
    return next(step for step in simulation.steps if step.ref == ref)


def assert_fails_and_keeps_everything(seed, objects, field):
    before, simulation = edit(seed, objects)
    ref = ref_of(objects[0] if ref_of(objects[0])[:2] in registry.BY_KIND else objects[1])
    step = get_step(simulation, ref)
    assert conditions.get_status(step.status, "Ready") == "False"
    assert json.dumps(field)[1:-1] in json.dumps(step.status)
    assert all(len(json.dumps(step.status)) < MAX_STATUS_BYTES for step in simulation.steps)
    assert not step.outcome.children
    assert not step.changes.deleted
    assert step.outcome.keep.everything or not step.outcome.route_kinds
    for obj in before:
        if ref_of(obj) != ref_of(objects[0]):
            assert simulation.snapshot.get(ref_of(obj)).get("spec") == obj.get("spec")
    assert get_step(simulation, NEIGHBOR).output.objects
