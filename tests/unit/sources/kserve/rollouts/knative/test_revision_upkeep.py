"""What a rollout sets on Revisions and PodAutoscalers, and that all of it is restored."""

import copy

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.knative import keys
from ingressctl.api.knative.autoscaling import PREFIX
from ingressctl.api.knative.revision_overrides import CLASS, MAX_SCALE, MIN_SCALE, PARKED
from ingressctl.api.kserve.rollout_sizes import Scale
from ingressctl.api.refs import annotations_of
from ingressctl.sources.kserve.pods.names import SERVICE_LABEL
from ingressctl.sources.kserve.rollouts.knative import revision_upkeep
from ingressctl.sources.kserve.rollouts.knative.revision_upkeep import Upkeep
from tests.unit.sources.kserve.rollouts.knative_objects import API, Service

OWN = {MIN_SCALE: "1", CLASS: "hpa.autoscaling.knative.dev"}
REVISION, AUTOSCALER = ("Revision", "v1"), ("PodAutoscaler", "v1")


@pytest.fixture
def service():
    service = Service(predictor="v1")
    meta = {"labels": {SERVICE_LABEL: "iris"}, "annotations": OWN}
    service.put(API, *REVISION, meta=meta)
    service.put("autoscaling.internal.knative.dev/v1alpha1", *AUTOSCALER, meta=meta)
    return service


def apply(service, **needs):
    """Apply the patches, and return the replicas that they set."""
    replicas, scope = [], service.build_scope()
    scope.reader.snapshot.is_live = True
    for patch in revision_upkeep.build_patches(scope, "predictor", Upkeep(**needs)):
        if patch.subresource:
            replicas.append(patch.body["spec"]["replicas"])
        else:
            key = patch.ref.kind, patch.ref.name
            service.objects[key] = apply_merge_patch(service.objects[key], patch.body)
    return replicas


def read(service, key, annotation):
    return annotations_of(service.objects[key]).get(annotation)


def use_old_knative(service):
    service.put("v1", "Pod", "v1", meta={"annotations": OWN})


@pytest.mark.parametrize(("is_old", "expected"), [(False, ("3", "1")), (True, ("1", "3"))])
def test_a_minimum_goes_where_it_restarts_no_pod(service, is_old, expected):
    if is_old:
        use_old_knative(service)
    before = copy.deepcopy(service.objects)
    apply(service, scales={"v1": Scale(3)}, protected=["v1"])
    assert (read(service, REVISION, MIN_SCALE), read(service, AUTOSCALER, MIN_SCALE)) == expected
    assert revision_upkeep.get_minimum(service.build_scope(), "v1") == 3
    apply(service, scales={"v1": Scale(5)})
    apply(service)
    assert service.objects == before


def test_without_a_pod_to_show_the_release_the_revision_is_left_alone(service):
    del service.objects["Pod", "v1"]
    apply(service, scales={"v1": Scale(3)})
    assert read(service, REVISION, MIN_SCALE) == "1"


def test_a_minimum_stays_valid_beside_other_bounds(service):
    bounds = {f"{PREFIX}activation-scale": "2", f"{PREFIX}initial-scale": "5"}
    service.put(API, *REVISION, meta={"annotations": bounds})
    apply(service, scales={"v1": Scale(3)})
    assert [read(service, REVISION, key) for key in bounds] == [None, "3"]
    apply(service)
    assert [read(service, REVISION, key) for key in bounds] == ["2", "5"]


def test_the_clusters_initial_scale_is_lowered_too(service):
    service.objects["ConfigMap", "autoscaler"] = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "config-autoscaler", "namespace": "knative-serving"},
        "data": {"initial-scale": "4"},
    }
    apply(service, scales={"v1": Scale(2)})
    assert read(service, REVISION, f"{PREFIX}initial-scale") == "2"


def test_a_cap_is_removed_before_the_minimum(service):
    apply(service, scales={"v1": Scale(3, is_capped=True)})
    assert (read(service, REVISION, MIN_SCALE), read(service, REVISION, MAX_SCALE)) == ("3", "3")
    apply(service, scales={"v1": Scale(3)})
    assert (read(service, REVISION, MIN_SCALE), read(service, REVISION, MAX_SCALE)) == ("3", None)


def test_an_upgraded_knative_that_reverts_the_autoscaler_gets_the_revision(service):
    use_old_knative(service)
    apply(service, scales={"v1": Scale(3)})
    annotations = service.objects[AUTOSCALER]["metadata"]["annotations"]
    others = {key: value for key, value in annotations.items() if not key.startswith(PREFIX)}
    service.objects[AUTOSCALER]["metadata"]["annotations"] = {**others, **OWN}
    apply(service, scales={"v1": Scale(3)})
    assert read(service, REVISION, MIN_SCALE) == "3"
    assert annotations_of(service.objects[AUTOSCALER]) == OWN


@pytest.mark.parametrize("own", ["true", "false"])
def test_a_users_own_value_of_the_protection_returns(service, own):
    service.put(API, *REVISION, meta={"annotations": {keys.NO_GC: own}})
    apply(service, protected=["v1"])
    assert read(service, REVISION, keys.NO_GC).lower() == "true"
    apply(service)
    assert read(service, REVISION, keys.NO_GC) == own


@pytest.mark.parametrize("needs", [{"used": ["v1"], "keeps_parked": True}, {"used": []}, {}])
def test_a_parked_revision_gets_a_pod_once_it_is_used_or_the_rollout_is_over(service, needs):
    use_old_knative(service)
    assert apply(service, used=[], needs_room=True) == []
    assert read(service, AUTOSCALER, CLASS) == PARKED
    assert apply(service, used=[], keeps_parked=True) == [0]
    del service.objects["Pod", "v1"]
    assert apply(service, used=[], keeps_parked=True) == []
    assert (apply(service, **needs), read(service, AUTOSCALER, CLASS)) == ([1], OWN[CLASS])


def test_a_revision_that_another_route_names_is_not_parked(service):
    service.put(API, *REVISION, meta={"annotations": {keys.ROUTES: "mine"}})
    apply(service, used=[], needs_room=True)
    assert read(service, REVISION, CLASS) == OWN[CLASS]
