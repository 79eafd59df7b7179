"""Find the clients of an InferenceService that the cluster's objects reveal.

They are its own transformer and explainer, and the graphs and DomainMappings in its namespace.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from functools import partial
from typing import Literal

from ingressctl.api.formats import urls
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative import ingresses, keys
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import SERVICE
from ingressctl.core.serving.resources import DOMAIN_MAPPING
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value

INJECT = "sidecar.istio.io/inject"
_PREDICTOR_HOST = re.compile(r"--predictor_host[= ]+([^\s:]+)")

Kind = Literal["transformer", "explainer", "graph", "mapping"]


class Caller(Value, frozen=True):
    """A client. `ref` is its own object, which for a component is the InferenceService."""

    kind: Kind
    ref: Ref
    host: str = ""
    """The host that the user gave it, or "" if it gets its address from a controller."""
    refuses_sidecar: bool = False

    def __str__(self) -> str:
        return f"the {self.kind}" if self.is_component else str(self.ref)

    @property
    def is_component(self) -> bool:
        """Whether it is part of the service that it calls."""
        return self.kind in ("transformer", "explainer")


def list_callers(service: InferenceService, name: str, reader: Reader) -> Iterator[Caller]:
    """Yield the clients whose specs lead to the named Service of an InferenceService."""
    full = naming.internal_host(name, service.namespace, reader.settings.cluster_domain)
    hosts = (name, *naming.with_short_forms(full, reader.settings.cluster_domain))
    for caller in _list_components(service):
        is_default = not caller.host and name == service.object_name("predictor")
        if is_default or caller.host in hosts:
            yield caller
    index = _get_index(service.namespace, reader)
    if name == service.object_name(service.entry):
        yield from index.get(service.ref, ())
    for host in hosts:
        yield from index.get(host, ())


def read_predictor_host(container: Raw) -> str:
    """Return the value of a transformer's or explainer's --predictor_host, or ""."""
    hosts = _PREDICTOR_HOST.findall(" ".join(map(str, container.get("args") or ())))
    return str(hosts[-1]) if hosts else ""


def list_mapping_ingresses(namespace: str, reader: Reader) -> tuple[Raw, ...]:
    """Return the KIngresses of the namespace's DomainMappings."""
    return reader.list(ingresses.KIND, namespace, {keys.DOMAIN_MAPPING_NAMESPACE: namespace})


def list_backend_names(ingress: Raw) -> set[str]:
    """Return the names of the Services to which a KIngress leads."""
    paths = (path for rule in ingresses.parse_rules(ingress) for path in rule.paths)
    return {split.service_name for path in paths for split in path.splits}


def list_graphs(namespace: str, reader: Reader) -> tuple[Raw, ...]:
    """Return the namespace's InferenceGraphs."""
    is_installed = inferencegraphs.KIND not in reader.settings.absent
    return reader.list(inferencegraphs.KIND, namespace) if is_installed else ()


def _list_components(service: InferenceService) -> Iterator[Caller]:
    kind: Kind
    for kind in ("transformer", "explainer"):
        if (component := getattr(service.spec, kind)) is not None:
            host = read_predictor_host((component.containers or [{}])[0])
            labels = {**service.labels, **(component.labels or {})}
            annotations = {**service.annotations, **(component.annotations or {})}
            yield Caller(kind, service.ref, host, _refuses_sidecar(labels, annotations))


def _get_index(namespace: str, reader: Reader) -> Mapping[Ref | str, list[Caller]]:
    return reader.derived(("callers", namespace), partial(_build_index, namespace))


def _build_index(namespace: str, reader: Reader) -> Mapping[Ref | str, list[Caller]]:
    """Index the graphs and DomainMappings by the InferenceServices and hosts that they call."""
    index: dict[Ref | str, list[Caller]] = {}
    for graph in list_graphs(namespace, reader):
        refuses_sidecar = _refuses_sidecar(labels_of(graph), annotations_of(graph))
        for target in dict.fromkeys(_list_graph_targets(graph)):
            host = target if isinstance(target, str) else ""
            index.setdefault(target, []).append(
                Caller("graph", ref_of(graph), host, refuses_sidecar)
            )
    for mapping, target in _list_mapping_targets(namespace, reader):
        host = target if isinstance(target, str) else ""
        index.setdefault(target, []).append(Caller("mapping", mapping, host))
    return index


def _list_graph_targets(graph: Raw) -> Iterator[Ref | str]:
    spec = inferencegraphs.parse_lenient(graph)
    for target in inferencegraphs.iter_targets(spec) if spec is not None else ():
        if target.serviceUrl:
            yield urls.get_host(target.serviceUrl)
        elif target.serviceName:
            yield Ref(*inferenceservices.KIND, ref_of(graph).namespace, target.serviceName)


def _list_mapping_targets(namespace: str, reader: Reader) -> Iterator[tuple[Ref, Ref | str]]:
    """Yield each DomainMapping with its target. Beside Knative, only its KIngress is watched."""
    mappings = {ref_of(obj): obj for obj in reader.list(DOMAIN_MAPPING.identity, namespace)}
    for ref, mapping in mappings.items():
        target = get_mapping(mapping.get("spec"), "ref")
        if target.get("kind") == inferenceservices.KIND[1]:
            yield ref, Ref(*inferenceservices.KIND, namespace, str(target.get("name")))
        elif (target.get("apiVersion"), target.get("kind")) == ("v1", SERVICE[1]):
            yield ref, str(target.get("name"))
    for ingress in list_mapping_ingresses(namespace, reader):
        ref = Ref(*DOMAIN_MAPPING.identity, namespace, ref_of(ingress).name)
        if ref not in mappings:
            yield from ((ref, name) for name in sorted(list_backend_names(ingress)))


def _refuses_sidecar(labels: Mapping[str, str], annotations: Mapping[str, str]) -> bool:
    return labels.get(INJECT, annotations.get(INJECT)) == "false"
