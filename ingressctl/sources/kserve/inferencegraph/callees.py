"""Find the services and graphs that a graph's steps call."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.admission.graphs import locations
from ingressctl.api.formats import urls
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.inferencegraphs import Fallback, Step
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.core.kinds import KNATIVE_SERVICE, SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.pods.names import SERVICE_LABEL


def iter_called(graph: Raw, reader: Reader) -> Iterator[tuple[str, Raw]]:
    """Yield the field path of each step, with each existing object that it may call."""
    spec, namespace = inferencegraphs.parse_lenient(graph), ref_of(graph).namespace
    if spec is None:
        return
    for path, target in locations.iter_targets(spec):
        for ref in dict.fromkeys(_iter_candidates(target, namespace, reader)):
            if ref.name and (obj := reader.get(ref)):
                yield path, obj


def _iter_candidates(target: Step | Fallback, namespace: str, reader: Reader) -> Iterator[Ref]:
    yield Ref(*inferenceservices.KIND, namespace, target.serviceName)
    yield Ref(*inferencegraphs.KIND, namespace, target.graphName)
    name, _, domain = urls.get_host(target.serviceUrl).partition(".")
    if not name:
        return
    namespace = domain.partition(".")[0] or namespace
    owner, _, suffix = name.rpartition("-")
    service_name = owner if suffix in inferenceservices.COMPONENTS else name
    yield Ref(*inferenceservices.KIND, namespace, service_name)
    yield Ref(*inferencegraphs.KIND, namespace, name)
    yield Ref(*KNATIVE_SERVICE, namespace, name)
    # The name of a canary, a tag or a revision does not show where its owner's name ends.
    labels = labels_of(reader.get(Ref(*SERVICE, namespace, name)) or {})
    yield Ref(*inferenceservices.KIND, namespace, labels.get(SERVICE_LABEL, ""))
