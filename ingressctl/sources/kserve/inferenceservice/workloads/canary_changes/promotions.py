"""Recognize the promotion of a canary by its model, which the predictor is about to run."""

from typing import Any

from ingressctl.api.formats.mappings import get_list, get_mapping, list_items
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.core.drift import spec_comparison
from ingressctl.core.status import workload_progress
from ingressctl.sources.kserve.common import models
from ingressctl.sources.kserve.inferenceservice.podspec import tracing
from ingressctl.sources.kserve.pods import names, strategic_merge

_STORAGE_ANNOTATIONS = f"{names.INTERNAL}storage-"


def is_promoted(canary: Raw, predictor: Raw, *, is_updating: bool) -> bool:
    """Return whether all pods of a stored canary run the model of the desired predictor.

    Their scheduling, probes and metadata may differ, because a promotion need not copy those. So
    may their resources if the predictor `is_updating`; otherwise the canary was a test of those.
    """
    stored, desired = (get_mapping(obj, "spec", "template") for obj in (canary, predictor))
    if workload_progress.count_old_pods(canary) > 0 or not runs_model(stored, desired):
        return False
    return is_updating or spec_comparison.is_subset(
        _list_resources(desired), _list_resources(stored)
    )


def runs_model(stored: Raw, desired: Raw) -> bool:
    """Return whether a stored pod template or Revision has the model of a desired template."""
    stored, desired = align_formats(stored, desired)
    # The stored one also has the API server's defaults.
    return spec_comparison.is_subset(_describe_model(desired), _describe_model(stored))


def align_formats(stored: Raw, desired: Raw) -> tuple[Raw, Raw]:
    """Return two pod templates without the differences between controllers and variants.

    Tracing names the variant, and only some controllers pass a runtime's overridden flags.
    """
    old, new = (
        [dict(tracing.remove(item)) for item in list_items(template.get("spec"), "containers")]
        for template in (stored, desired)
    )
    by_name = {container.get("name"): container for container in new}
    for container in old:
        args = get_list(by_name.get(container.get("name")), "args")
        if _differs_in_overridden_flags(container["args"], args):
            container["args"] = args
    return (
        {**stored, "spec": {**get_mapping(stored, "spec"), "containers": old}},
        {**desired, "spec": {**get_mapping(desired, "spec"), "containers": new}},
    )


def _differs_in_overridden_flags(first: list[Any], second: list[Any]) -> bool:
    """Return whether the longer list is the shorter one plus flags that its common end repeats."""
    shorter, longer = sorted((first, second), key=len)
    own = 0
    while own < len(shorter) and shorter[-1 - own] == longer[-1 - own]:
        own += 1
    inherited, overrides = longer[: len(longer) - own], longer[len(longer) - own :]
    flags = strategic_merge.list_flags(overrides)
    return [*strategic_merge.drop_flags(inherited, flags), *overrides] == shorter


def has_model(template: Raw, component: Raw) -> bool:
    """Return whether a stored pod template has what a component's spec says about its model.

    Unlike `is_promoted`, this needs no runtime, and so cannot compare what the runtime adds.
    """
    _, model = models.find_model_spec(component)
    written = model or next(iter(list_items(component, "containers")), {})
    running = next(iter(list_items(template.get("spec"), "containers")), None)
    if running is None:
        return False
    uri = annotations_of(template).get(names.SOURCE_URI)
    if written.get("storageUri", uri) != uri:
        return False
    if written.get("image", running.get("image")) != running.get("image"):
        return False
    return all(
        item in (running.get(field) or ())
        for field in ("args", "env")
        for item in written.get(field) or ()
    )


def _list_resources(template: Raw) -> list[Raw]:
    return [{"resources": get_mapping(item, "resources")} for item in _list_containers(template)]


def _list_containers(template: Raw) -> list[Raw]:
    pod = get_mapping(template, "spec")
    return [*_sort_by_name(pod, "initContainers"), *_sort_by_name(pod, "containers")]


def _describe_model(template: Raw) -> dict[str, Any]:
    pod = get_mapping(template, "spec")
    annotations = annotations_of(template).items()
    return {
        "storage": sorted(item for item in annotations if item[0].startswith(_STORAGE_ANNOTATIONS)),
        "containers": [_describe_container(container) for container in _list_containers(template)],
        "volumes": _sort_by_name(pod, "volumes"),
    }


def _describe_container(container: Raw) -> dict[str, Any]:
    return {
        "image": str(container.get("image")).removeprefix("docker.io/"),
        "command": container.get("command") or [],
        "args": container.get("args") or [],
        "env": [{"value": "", **variable} for variable in _sort_by_name(container, "env")],
        "envFrom": list_items(container, "envFrom"),
        "volumeMounts": _sort_by_name(container, "volumeMounts"),
    }


def _sort_by_name(parent: Raw, field: str) -> list[Raw]:
    return sorted(list_items(parent, field), key=lambda item: str(item.get("name")))
