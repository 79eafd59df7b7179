"""Recognize the backends that are meant to be a model's Service, but that do not exist.

Any other Service that the input lacks may come from another repository.
"""

from typing import Literal

from ingressctl.api.formats.messages import spelling
from ingressctl.api.kserve.inferenceservices import COMPONENTS
from ingressctl.api.refs import controller_of, ref_of
from ingressctl.core.calls import backends
from ingressctl.core.kinds import KNATIVE_SERVICE, SERVICE
from ingressctl.core.model import Service, WeightedBackend
from ingressctl.core.snapshot import Reader
from ingressctl.plan.explain.checks import unreachable_backends

_SIMILARITY = 0.9
"""Higher than for other suggestions, since the Services of all models have the same suffix."""


def judge(split: WeightedBackend, reader: Reader) -> Literal["certain", "likely"] | None:
    """Return how sure it is that a backend is a mistake, or None if nothing suggests one."""
    target = split.target
    if not (isinstance(target, Service) and unreachable_backends.describe_missing(split, reader)):
        return None
    if backends.identify(target.ref, reader):  # its owner has no such component or port
        return "certain"
    kinds = (SERVICE, KNATIVE_SERVICE)
    nearby = (obj for kind in kinds for obj in reader.list(kind, target.namespace))
    generated = (ref_of(obj).name for obj in nearby if controller_of(obj))
    if reader.exists(target.ref) or not spelling.suggest(target.name, generated, _SIMILARITY):
        return None
    return "likely" if target.name.endswith(COMPONENTS) else "certain"
