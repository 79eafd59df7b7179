"""Find the owner's bounds for a revision that serves, although a later one has the current spec.

A revision keeps the `minReplicas` and `maxReplicas` with which it was created. So while a plan
holds the later ones back, an edit of those fields would not reach the pods that have the traffic.
"""

from itertools import pairwise
from typing import NamedTuple

from ingressctl.api.knative import keys, revision_overrides
from ingressctl.api.knative.autoscaling import Annotations
from ingressctl.api.refs import Raw, annotations_of, labels_of, ref_of
from ingressctl.core.kinds import KNATIVE_REVISION
from ingressctl.extensions.serving.generations import get_revision_number
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import model_identity
from ingressctl.sources.kserve.rollouts.knative import revision_upkeep


class Bounds(NamedTuple):
    """A maximum of 0 is no limit."""

    minimum: int
    maximum: int


def read_own(scope: ServiceScope, revision: Raw) -> Bounds:
    """Return the bounds with which a revision was created."""
    config = revision_upkeep.load_config(scope)
    own = Annotations(annotations_of(revision_overrides.restore(revision)))
    return Bounds(
        own.get_int("min-scale", config.min_scale), own.get_int("max-scale", config.max_scale)
    )


def read_current(scope: ServiceScope, revision: Raw) -> Bounds:
    """Return the bounds that apply to a revision now.

    A higher bound applies at once. A lower one that came together with a new model may be meant for
    that model alone, as after a quantization, so it applies only if it had an edit of its own.
    """
    bounds = read_own(scope, revision)
    for before, after in pairwise(_list_from(scope, revision)):
        old, new = read_own(scope, before), read_own(scope, after)
        if old != new and _has_same_model(before, after):
            bounds = Bounds(
                bounds.minimum if old.minimum == new.minimum else new.minimum,
                bounds.maximum if old.maximum == new.maximum else new.maximum,
            )
    # KServe writes no revision while the quota is full, so read the spec.
    spec = scope.get_component_spec(labels_of(revision).get("component", ""))
    minimum = max(bounds.minimum, spec.get("minReplicas", 1) if spec else 0)
    maximum = bounds.maximum and max(bounds.maximum, minimum, spec.get("maxReplicas") or 0)
    if spec and not spec.get("maxReplicas"):
        latest = read_own(scope, _list_from(scope, revision)[-1]).maximum
        maximum = latest and maximum and max(latest, maximum)
    return Bounds(minimum, maximum)


def _list_from(scope: ServiceScope, revision: Raw) -> list[Raw]:
    """Return a revision and those that Knative has created after it, in that order."""
    labels = {keys.SERVICE: labels_of(revision).get(keys.SERVICE, "")}
    siblings = scope.reader.list(KNATIVE_REVISION, ref_of(revision).namespace, labels)
    later = (item for item in siblings if get_revision_number(item) > get_revision_number(revision))
    return [revision, *sorted(later, key=get_revision_number)]


def _has_same_model(first: Raw, second: Raw) -> bool:
    return model_identity.describe_template(first) == model_identity.describe_template(second)
