"""When a rollout parks a revision that it no longer uses."""

import pytest

from ingressctl.api.knative import keys, revision_overrides
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.rollouts.pools import Sizing
from ingressctl.sources.kserve.pods.names import SERVICE_LABEL
from ingressctl.sources.kserve.rollouts.knative import revision_sizes, revision_state
from tests.unit.sources.kserve.rollouts.knative_objects import API, READY, ROUTE, Service

AUTOSCALING_API = "autoscaling.internal.knative.dev/v1alpha1"


@pytest.mark.parametrize(("phase", "is_parked"), [("Progressing", True), ("Succeeded", False)])
def test_a_full_quota_parks_a_retired_revision_only_until_the_rollout_has_ended(phase, is_parked):
    """A released revision starts pods again. Parking it for those would repeat without end."""
    service = Service(predictor="v1")
    labels = {SERVICE_LABEL: "iris", keys.SERVICE: "iris-predictor", keys.REVISION: "retired"}
    for api, kind in ((API, "Revision"), (AUTOSCALING_API, "PodAutoscaler"), ("v1", "Pod")):
        service.put(api, kind, "retired", meta={"labels": labels}, status=READY)
    scope = service.build_scope()
    scope.reader.snapshot.is_live = True
    serving = revision_state.read(scope, "v1")
    versions = revision_sizes.Versions(
        "predictor", service.objects[ROUTE], "v1", serving, serving, has_new_model=False
    )
    progress = Progress("predictor", phase, step=2, steps=2, weight=100)

    patches = revision_sizes.build_patches(
        scope, progress, None, Sizing(100), [versions], is_quota_full=True
    )
    parked = {patch.ref.name for patch in patches if revision_overrides.is_parked(patch.body)}
    assert parked == ({"retired"} if is_parked else set())
