"""Predict what KServe's own controller does with an InferenceService or an InferenceGraph.

The reconcilers under `--compat kserve` are the model of KServe. They differ from it in two ways
that no switch covers, and which this module undoes: they act on ingressctl's annotations instead of
copying them to the pods, and a stop deletes the leftovers of removed components.
"""

from datetime import datetime

from ingressctl.api import deployer_metadata
from ingressctl.api.annotations import keys
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferenceservices, upstream
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of, kind_of, labels_of, owner_of, ref_of
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.interface import Reconcile
from ingressctl.sources.kserve.common import configuration


def hide_annotations(obj: Raw) -> Raw:
    """Return an object without the annotations that ingressctl may act on, but KServe does not."""
    annotations = annotations_of(obj)
    known = {key: text for key, text in annotations.items() if not _is_unread(key)}
    if len(known) == len(annotations):
        return obj
    return {**obj, "metadata": {**obj["metadata"], "annotations": known}}


def predict(
    reconcile: Reconcile, obj: Raw, *, reader: Reader, now: datetime, with_workloads: bool = False
) -> Outcome:
    """Return KServe's outcome. Deployments and deletions are only built `with_workloads`."""
    if not (reader.settings.controller.follows_workloads or with_workloads):
        outcome = reconcile(hide_annotations(obj), reader=reader, now=now)
    else:
        settings = reader.settings.with_setup("kserve")
        if with_workloads:
            settings = replace(settings, write=settings.write | {"workloads"})
        own = Reader(reader.snapshot, settings, providers=reader.providers)
        outcome = reconcile(hide_annotations(obj), reader=own, now=now)
        reader.lookups.update(own.lookups)
    if not outcome.deletes:
        return outcome
    leftovers = {ref_of(item).name for item in list_leftovers(obj, reader)}
    return replace(
        outcome,
        deletes=tuple(ref for ref in outcome.deletes if ref.name not in leftovers),
        keep=replace(outcome.keep, names=outcome.keep.names | leftovers),
    )


def list_leftovers(obj: Raw, reader: Reader) -> list[Raw]:
    """Return the workloads of a removed transformer or explainer. KServe never deletes those."""
    spec = get_mapping(obj, "spec")
    removed = [name for name in inferenceservices.OPTIONAL_COMPONENTS if spec.get(name) is None]
    owned = reader.owned(owner_of(obj)) if kind_of(obj) == inferenceservices.KIND else ()
    return [item for item in owned if labels_of(item).get("component") in removed]


def copy_to_routes(outcome: Outcome, owner: Raw, reader: Reader) -> Outcome:
    """Give the routes the owner's annotations that KServe does not read, but still copies."""
    annotations = annotations_of(owner)
    hidden = set(filter(_is_unread, annotations))
    if not (hidden and outcome.routes):
        return outcome
    hidden -= configuration.load(reader).disallowed_annotations
    copied = {(key, annotations[key]) for key in hidden}
    routes = (
        replace(route, annotations=tuple(sorted(copied.union(route.annotations))))
        for route in outcome.routes
    )
    return replace(outcome, routes=tuple(routes))


def copy_metadata(workload: Raw, owner: Raw, reader: Reader) -> Raw:
    """Give a pod template the owner's metadata that only ingressctl keeps away from the pods."""
    config = configuration.load(reader)
    is_filtered = kind_of(owner) == inferenceservices.KIND
    disallowed = config.disallowed_annotations if is_filtered else frozenset()
    template = workload["spec"]["template"]
    metadata = dict(get_mapping(template, "metadata"))
    component = get_mapping(owner, "spec", labels_of(workload).get("component", ""))
    for field in ("labels", "annotations"):
        built = get_mapping(metadata, field)
        inherited = {**get_mapping(owner, "metadata", field), **get_mapping(component, field)}
        values = {key: text for key, text in built.items() if not _is_withheld(key)}
        for key in inherited.keys() - disallowed:
            if _is_withheld(key) or (field == "annotations" and _is_unread(key)):
                values.setdefault(key, inherited[key])
        if values != built:
            metadata[field] = values
    spec = {**workload["spec"], "template": {**template, "metadata": metadata}}
    return {**workload, "spec": spec}


def _is_unread(key: str) -> bool:
    """Return whether an annotation is for ingressctl, so that KServe merely copies it."""
    if key.startswith("serving.kserve.io/"):
        return not upstream.is_declared_key(key)
    return key.startswith(keys.PREFIX)


def _is_withheld(key: str) -> bool:
    return key.startswith(keys.PREFIX) or deployer_metadata.is_deployer_key(key)
