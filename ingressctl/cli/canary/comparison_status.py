"""Describe a rollout's comparison, and the command that shows the responses behind its counts."""

import shlex
from collections.abc import Iterator

from ingressctl.api.comparison import criteria
from ingressctl.api.kserve import rollout_plans, rollouts
from ingressctl.api.kserve.inferenceservices import PREVIOUS_TAG, TAG_ANNOTATION, InferenceService
from ingressctl.api.kserve.rollout_plans import Compare
from ingressctl.api.refs import Raw, Ref, annotations_of
from ingressctl.plan.describe import rollout_state
from ingressctl.plan.describe.inspector import Description

COMMAND_LABEL = "Details:"


def format_notes(description: Description) -> Iterator[str]:
    """Yield the result and the command, if the rollout has a comparison."""
    progress = description.rollout
    if progress is None or progress.comparison is None:
        return
    result, summary = progress.comparison.result, progress.comparison.summary
    is_new = summary not in rollout_state.format_progress(progress)
    yield f"Comparison: {result}: {summary}" if is_new else f"Comparison: {result}"
    if result in ("Failed", "Inconclusive") and (command := format_command(description)):
        yield f"{COMMAND_LABEL} {command}"
        # Knative mode has the tag of the stable revision even without the annotation.
        has_tags = any(route.tag != PREVIOUS_TAG for route in description.tags)
        if not has_tags and annotations_of(description.obj).get(TAG_ANNOTATION) != "true":
            yield f'  That command needs the annotation {TAG_ANNOTATION}: "true".'


def format_command(description: Description) -> str:
    """Return the shell command that repeats the rollout's comparison, or "" if there is none."""
    spec, progress = rollouts.read_compare(description.obj), description.rollout
    if spec is None or progress is None or progress.comparison is None:
        return ""
    if progress.comparison.unreadable:
        return ""
    ref = description.ref
    read = ("kubectl", "get", "configmap", spec.config_map, "-n", ref.namespace, "-o", "json")
    compare = _list_words(ref, description.obj, progress.canary, spec)
    return f"{shlex.join(read)} | {shlex.join(compare)}"


def _list_words(ref: Ref, obj: Raw, canary: str, spec: Compare) -> Iterator[str]:
    yield from ("ingressctl", "canary", ref.name, "compare")
    if any(item.predictor.name == canary for item in InferenceService(obj).canaries):
        yield canary
    else:
        yield from ("--component", canary)
    yield from ("-n", ref.namespace, "-d", "@-")
    yield from criteria.format_flags(rollout_plans.parse_criteria(spec))
    if spec.path:
        yield from ("--path", spec.path)
    if spec.rate:
        yield from ("--rate", f"{spec.rate:g}")
