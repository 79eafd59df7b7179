"""Find the services and graphs that a graph's steps call. The graph may be malformed."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING, NamedTuple

from ingressctl.api.formats import urls
from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.knative import keys
from ingressctl.api.kserve import inferencegraphs, route_labels
from ingressctl.api.kserve.inferenceservices import COMPONENTS
from ingressctl.api.refs import Raw, Ref, is_alias, ref_of
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.kinds import INFERENCE_GRAPH, INFERENCE_SERVICE, KNATIVE_SERVICE, SERVICE
from ingressctl.core.snapshot import Reader

if TYPE_CHECKING:
    from ingressctl.api.admission.graphs import locations
else:
    locations = DeferredModule("ingressctl.api.admission.graphs.locations")

_MAX_ALIASES = 8
_VARIANT_AFFIXES = re.compile(r"^(latest|prev)-|-\d{5}(-private)?$")
"""The prefix or suffix that a tag's or a revision's Service adds to a component's name."""
_BY_LABEL = {**route_labels.BY_KIND, KNATIVE_SERVICE: keys.SERVICE}


class Call(NamedTuple):
    """A step's target: an InferenceService, an InferenceGraph, or the Service in its URL."""

    kind: str
    namespace: str
    name: str
    is_explanation: bool = False


class Callee(NamedTuple):
    """An object that a call may reach."""

    obj: Raw
    component: str = ""
    """The component that is called directly, or "" for the object's own address."""
    service: str = ""
    """The name of the Kubernetes Service on the way, which may be a tag's."""


def list_calls(graph: Raw) -> dict[Call, str]:
    """Return the calls of all steps and fallbacks, each with the field path of its first step."""
    spec, namespace = inferencegraphs.parse_lenient(graph), ref_of(graph).namespace
    calls: dict[Call, str] = {}
    for path, target in locations.iter_targets(spec) if spec else ():
        address = target.serviceUrl or getattr(target, "path", "")
        is_explanation = address.partition("?")[0].endswith("explain")
        named = [
            (INFERENCE_SERVICE[1], namespace, target.serviceName),
            (INFERENCE_GRAPH[1], namespace, target.graphName),
            (SERVICE[1], *_parse_host(urls.get_host(target.serviceUrl), namespace)),
        ]
        for kind, called_namespace, name in named:
            if name:
                calls.setdefault(Call(kind, called_namespace, name, is_explanation), path)
    return calls


def resolve(call: Call, reader: Reader) -> Iterator[Callee]:
    """Yield each existing object that a call may reach."""
    if call.kind == SERVICE[1]:
        yield from _iter_behind(Ref(*SERVICE, call.namespace, call.name), reader)
    elif obj := reader.get(Ref(INFERENCE_SERVICE[0], call.kind, call.namespace, call.name)):
        yield Callee(obj)


def _parse_host(host: str, namespace: str) -> tuple[str, str]:
    """Return the namespace and name of a host's Service. A public host has no name.

    A pod's name below its Service, as in ``10-0-0-1.iris.ml.svc``, counts as the Service.
    """
    labels = host.lower().removesuffix(".").split(".")
    if "svc" in labels[2:]:
        labels = labels[: labels.index("svc", 2)][-2:]
    if len(labels) > 2:
        return namespace, ""
    return labels[1] if len(labels) == 2 else namespace, labels[0]


def _iter_behind(ref: Ref, reader: Reader) -> Iterator[Callee]:
    """Follow a Service and its aliases. It may not exist yet, so its name counts too."""
    for _ in range(_MAX_ALIASES):
        service = reader.get_manifest(ref) or {}
        for owner, component in dict.fromkeys(_iter_owners(ref, service, reader)):
            if owner.name and (obj := reader.get(owner)):
                yield Callee(obj, component, ref.name)
        alias = get_text(service, "spec", "externalName") if service and is_alias(service) else ""
        ref = Ref(*SERVICE, *_parse_host(alias, ref.namespace))
        if not ref.name:
            return


def _iter_owners(ref: Ref, service: Raw, reader: Reader) -> Iterator[tuple[Ref, str]]:
    """Yield each object that a Service may belong to or select, with the component."""
    selector = get_mapping(service, "spec", "selector")
    # KServe labels the pods of a Standard-mode workload with `app: isvc.NAME`.
    selected = get_text(selector, "app").partition("isvc.")[2]
    for name in filter(None, dict.fromkeys((ref.name, selected))):
        for kind in _BY_LABEL:
            yield Ref(*kind, ref.namespace, name), ""
        for variant in (name, _VARIANT_AFFIXES.sub("", name)):
            owner, _, suffix = variant.rpartition("-")
            if suffix in COMPONENTS:
                yield Ref(*INFERENCE_SERVICE, ref.namespace, owner), suffix
            elif suffix == "incluster":  # the alias of an in-cluster split
                yield Ref(*INFERENCE_SERVICE, ref.namespace, owner), "predictor"

    # The name of a canary or a named predictor does not show where its owner's name ends.
    workload = reader.get_manifest(Ref(*KNATIVE_SERVICE, ref.namespace, ref.name))
    sibling = reader.get_manifest(ref._replace(name=selected)) if selected else None
    own_labels = (get_mapping(obj, "metadata", "labels") for obj in (service, workload, sibling))
    for labels in (selector, *own_labels):
        for kind, label in _BY_LABEL.items():
            yield Ref(*kind, ref.namespace, get_text(labels, label)), get_text(labels, "component")
