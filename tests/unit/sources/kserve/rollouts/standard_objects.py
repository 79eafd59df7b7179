"""A Standard-mode service with the canary `next`, for tests that call one module of the engine."""

from ingressctl.api.kserve import rollout_plans, rollouts
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.sources.kserve.rollouts import scopes, target
from tests.unit.sources.kserve.inferenceservice import builders

STABLE, CANARY = "iris-predictor", "iris-next-predictor"
STEPS = "steps: [{weight: 10}, {weight: 100}]\n"
SERVING = Progress("next", "Progressing", 1, 2, 10)
AVAILABLE = {**builders.AVAILABLE, "replicas": 1, "updatedReplicas": 1}
UNAVAILABLE = {"replicas": 1, "updatedReplicas": 1}
UPDATING = {**AVAILABLE, "replicas": 2}


def build_service(progress=None, record=None):
    canary = {"name": "next", "containers": [{"image": "v2"}]}
    spec = {
        "predictor": {"containers": [{"image": "v1"}]},
        "canary": [{"trafficPercent": 10, "predictor": canary}],
    }
    status = {"annotations": {rollouts.MODELS_ANNOTATION: record.encode()}} if record else {}
    return {**builders.service(spec), "status": rollouts.with_progress(status, progress)}


def build_scope(obj, *others, **settings):
    reader = builders.reads([builders.config("Standard"), *others], builders.settings(**settings))
    reader.snapshot.is_live = True
    return scopes.build(obj, reader)


def build_state(scope, plan, **changes):
    """Return the state of a ready canary. `plan` has the fields other than `steps`."""
    names = target.build_names(scope.service, CANARY, STABLE)
    progress = replace(SERVING, **changes)
    return RolloutState(rollout_plans.parse(STEPS + plan), progress, names, True, None)
