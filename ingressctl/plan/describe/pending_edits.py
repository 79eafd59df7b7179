"""Detect an edit of an InferenceService that its controller has yet to apply to the workloads.

The status cannot show this, because its observedGeneration is that of a workload.
"""

from collections.abc import Iterator
from datetime import datetime

from ingressctl.api.kserve import inferenceservices, pod_texts, rollouts
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, Ref, annotations_of
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.plan.describe.owner_chain import OwnerNode
from ingressctl.plan.simulate import prediction
from ingressctl.reconcile.resources import cache_filter
from ingressctl.sources.kserve.common import configuration

_SCALE_BOUNDS = ("autoscaling.knative.dev/min-scale", "autoscaling.knative.dev/max-scale")


def list_outdated(node: OwnerNode, reader: Reader, now: datetime) -> Iterator[Ref]:
    """Yield the workloads whose pod template lacks something that the owner's spec sets."""
    if node.ref.group_kind != inferenceservices.KIND:
        return
    reader = Reader(reader.snapshot, reader.settings.with_workloads(), providers=reader.providers)
    simulation = prediction.inspect(frozenset({node.ref}), None, reader, now)
    desired = {
        child.ref: child.body for step in simulation.steps for child in step.outcome.children
    }
    spec = get_spec(node.obj or {})
    for child in node.children:
        is_workload = child.ref.group_kind in (DEPLOYMENT, KNATIVE_SERVICE)
        if is_workload and child.obj and child.ref in desired:
            new, old = (get_spec(obj).get("template") for obj in (desired[child.ref], child.obj))
            if not (old and new):
                continue
            lacks_text = pod_texts.is_missing_any(spec, desired=new, stored=old)
            if lacks_text or _lacks_edit(node.obj or {}, new, old, reader):
                yield child.ref


def _lacks_edit(service: Raw, desired: Raw, stored: Raw, reader: Reader) -> bool:
    """Find the edits that keep a planned model, of which the controller learns only from KServe."""
    progress = rollouts.read_progress(service)
    if progress is None or progress.kserve is None:
        return False
    try:
        withheld = configuration.load(reader).disallowed_annotations
    except ConfigError:
        return False
    expected = {key: annotations_of(desired).get(key) for key in _SCALE_BOUNDS}
    is_config_known = reader.exists(cache_filter.get_config_map_ref(reader.settings))
    if is_config_known and rollouts.PLAN_ANNOTATION not in withheld:
        expected[rollouts.PLAN_ANNOTATION] = annotations_of(service).get(rollouts.PLAN_ANNOTATION)
    return any(text and annotations_of(stored).get(key) != text for key, text in expected.items())
