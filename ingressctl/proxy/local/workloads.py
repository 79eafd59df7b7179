"""Find the workload that the manifests describe for a Service, for running it locally."""

import math
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from ingressctl.api import model_host
from ingressctl.api.knative import autoscaling, keys
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.inferenceservices import Component
from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of, ref_of
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.model import Service
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.checks import get_spec
from ingressctl.extensions.serving.resources import REVISION
from ingressctl.plan.explain.graph_resolver import strip_revision

_MAIN_CONTAINER = "kserve-container"


class Workload(NamedTuple):
    """The settings of a revision or a component. `container` is the one that serves requests."""

    annotations: Mapping[str, str]
    container: Raw
    container_concurrency: int | None = None
    timeout: int | None = None
    stream_timeout: float = 0
    """If set, this replaces `timeout` once a response has started."""


def find_workload(service: Service, snapshot: Snapshot) -> Workload:
    """Return the workload behind a Service, or an empty one if no manifest describes it."""
    return next(_iter_workloads(service, snapshot), Workload({}, {}))


def find_parent_name(service: Service, snapshot: Snapshot) -> str:
    """Return the name of the Knative Service or Configuration that a revision belongs to."""
    revision = snapshot.get(Ref(*REVISION.identity, service.namespace, service.name)) or {}
    if name := labels_of(revision).get(keys.CONFIGURATION):
        return name
    for obj in snapshot.list(KNATIVE_SERVICE, service.namespace):
        spec = get_spec(obj)
        pinned = (target.get("revisionName") for target in spec.get("traffic") or ())
        if service.name in (ref_of(spec.get("template") or {}).name, *pinned):
            return ref_of(obj).name
    return strip_revision(service).name


def _iter_workloads(service: Service, snapshot: Snapshot) -> Iterator[Workload]:
    """Yield the Service's Revision or Knative Service, then its InferenceService component."""
    if revision := snapshot.get(Ref(*REVISION.identity, service.namespace, service.name)):
        yield _read_template(revision)
    for name in (service.name, find_parent_name(service, snapshot)):
        if obj := snapshot.get(Ref(*KNATIVE_SERVICE, service.namespace, name)):
            yield _read_template(get_spec(obj).get("template") or {})
    for obj in snapshot.list(inferenceservices.KIND, service.namespace):
        if service.name.startswith(f"{obj['metadata']['name']}-"):
            yield from _iter_component(service, inferenceservices.InferenceService(obj), snapshot)


def _read_template(template: Raw) -> Workload:
    spec = get_spec(template)
    total, start = spec.get("timeoutSeconds"), spec.get("responseStartTimeoutSeconds")
    has_both = bool(total and start and start < total)
    return Workload(
        annotations_of(template),
        _select_serving_container(spec.get("containers")),
        spec.get("containerConcurrency"),
        start if has_both else total,
        (total or 0) if has_both else 0,
    )


def _iter_component(
    service: Service, owner: inferenceservices.InferenceService, snapshot: Snapshot
) -> Iterator[Workload]:
    components = {
        **{owner.canary_name(canary): canary.predictor for canary in owner.canaries},
        **{owner.object_name(kind): component for kind, component in owner.components},
    }
    if (component := components.get(service.name)) is not None:
        annotations = {
            **owner.annotations,
            **(component.annotations or {}),
            **autoscaling.build_annotations(component),
        }
        container = _find_container(component, service.namespace, snapshot)
        workload = Workload(
            annotations, container, component.containerConcurrency, component.timeout
        )
        if model_host.lists_models(owner.raw):
            start = component.timeout or model_host.START_TIMEOUT_SECONDS
            workload = workload._replace(timeout=start, stream_timeout=math.inf)
        yield workload


def _find_container(component: Component, namespace: str, snapshot: Snapshot) -> Raw:
    """Return the component's container. A model's fields override those of the runtime it names."""
    if component.model is None:
        return _select_serving_container(component.containers)
    group, name = inferenceservices.KIND[0], str(component.model.get("runtime") or "")
    runtime = snapshot.get(Ref(group, "ServingRuntime", namespace, name)) or snapshot.get(
        Ref(group, "ClusterServingRuntime", "", name)
    )
    base = _select_serving_container(get_spec(runtime or {}).get("containers"))
    return {**base, **component.model}


def _select_serving_container(containers: Sequence[Raw] | None) -> Raw:
    """Prefer KServe's main container, then the one with a port, as Knative does."""
    return min(
        (container for container in containers or () if isinstance(container, dict)),
        key=lambda container: (
            container.get("name") != _MAIN_CONTAINER,
            not container.get("ports"),
        ),
        default={},
    )
