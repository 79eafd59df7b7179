"""Find the clients of an InferenceService that the cluster's objects reveal.

They are its own transformer and explainer, and the graphs and DomainMappings in its namespace.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import partial
from typing import Literal, NamedTuple

from ingressctl.api.formats import urls
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative import ingresses, keys
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.extensions.serving.resources import DOMAIN_MAPPING

_PREDICTOR_HOST = re.compile(r"--predictor_host[= ]+([^\s:]+)")

Kind = Literal["transformer", "explainer", "graph", "mapping"]


class Caller(Value, frozen=True):
    """A client. `ref` is its own object, which for a component is the InferenceService."""

    kind: Kind
    ref: Ref
    host: str = ""
    """The host that the user gave it, or "" if it gets its address from a controller."""

    def __str__(self) -> str:
        return f"the {self.kind}" if self.is_component else str(self.ref)

    @property
    def is_component(self) -> bool:
        """Whether it is part of the service that it calls."""
        return self.kind in ("transformer", "explainer")


class _CallerIndex(NamedTuple):
    """The graphs and DomainMappings of a namespace, by the way in which they name their target."""

    by_service: dict[str, list[Caller]]
    """Those that name an InferenceService, and so follow it when its address changes."""
    by_host: dict[str, list[Caller]]
    """Those that name a fixed host, in a `serviceUrl` or as a Kubernetes Service."""

    def add_by_service(self, name: str, caller: Caller) -> None:
        """Record a caller of an InferenceService."""
        self.by_service.setdefault(name, []).append(caller)

    def add_by_host(self, host: str, caller: Caller) -> None:
        """Record a caller of a host."""
        self.by_host.setdefault(host, []).append(replace(caller, host=host))


def list_callers(service: InferenceService, name: str, reader: Reader) -> Iterator[Caller]:
    """Yield the clients whose specs lead to the named Service of an InferenceService."""
    full = naming.internal_host(name, service.namespace, reader.settings.cluster_domain)
    hosts = (name, *naming.with_short_forms(full, reader.settings.cluster_domain))
    for caller in list_components(service):
        is_default = not caller.host and name == service.object_name("predictor")
        if is_default or caller.host in hosts:
            yield caller
    index = _get_index(service.namespace, reader)
    if name == service.object_name(service.entry):
        yield from index.by_service.get(service.name, ())
    for host in hosts:
        yield from index.by_host.get(host, ())


def read_predictor_host(container: Raw) -> str:
    """Return the value of a transformer's or explainer's --predictor_host, or ""."""
    words = (*(container.get("command") or ()), *(container.get("args") or ()))
    hosts = _PREDICTOR_HOST.findall(" ".join(map(str, words)))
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


def list_components(service: InferenceService) -> Iterator[Caller]:
    """Yield the service's transformer and explainer."""
    kind: Kind
    for kind in ("transformer", "explainer"):
        if (component := getattr(service.spec, kind)) is not None:
            host = read_predictor_host((component.containers or [{}])[0])
            yield Caller(kind, service.ref, host)


def _get_index(namespace: str, reader: Reader) -> _CallerIndex:
    return reader.derived(("callers", namespace), partial(_build_index, namespace))


def _build_index(namespace: str, reader: Reader) -> _CallerIndex:
    index = _CallerIndex({}, {})
    for graph in list_graphs(namespace, reader):
        _add_graph(index, graph)
    mappings = {ref_of(obj): obj for obj in reader.list(DOMAIN_MAPPING.identity, namespace)}
    for mapping in mappings.values():
        _add_mapping(index, mapping)
    # Beside Knative, DomainMappings are not watched, but their KIngresses show their backends.
    for ingress in list_mapping_ingresses(namespace, reader):
        ref = Ref(*DOMAIN_MAPPING.identity, namespace, ref_of(ingress).name)
        if ref not in mappings:
            for name in sorted(list_backend_names(ingress)):
                index.add_by_host(name, Caller("mapping", ref))
    return index


def _add_graph(index: _CallerIndex, graph: Raw) -> None:
    spec = inferencegraphs.parse_lenient(graph)
    if spec is None:
        return
    caller = Caller("graph", ref_of(graph))
    targets = list(inferencegraphs.iter_targets(spec))
    for host in {urls.get_host(target.serviceUrl) for target in targets if target.serviceUrl}:
        index.add_by_host(host, caller)
    for name in {target.serviceName for target in targets if not target.serviceUrl}:
        index.add_by_service(name, caller)


def _add_mapping(index: _CallerIndex, mapping: Raw) -> None:
    target = get_mapping(mapping.get("spec"), "ref")
    name, caller = str(target.get("name")), Caller("mapping", ref_of(mapping))
    if target.get("kind") == inferenceservices.KIND[1]:
        index.add_by_service(name, caller)
    elif (target.get("apiVersion"), target.get("kind")) == ("v1", SERVICE[1]):
        index.add_by_host(name, caller)
