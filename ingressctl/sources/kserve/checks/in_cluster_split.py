"""Check for in-cluster traffic that bypasses the canary split."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_text, list_items
from ingressctl.api.kserve import configmaps
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Ref, annotations_of, labels_of, uid_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.provider import get_traits
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.inferenceservice import in_cluster
from ingressctl.sources.kserve.inferenceservice.workloads import split_bypass

_MESH_KEYS = frozenset(
    {
        "istio-injection",
        "istio.io/rev",
        "istio.io/dataplane-mode",
        "sidecar.istio.io/inject",
        "linkerd.io/inject",
        "kuma.io/sidecar-injection",
    }
)
"""The labels and annotations that add a namespace or a service's pods to a mesh."""


def check(context: KServeContext) -> Iterator[Finding]:
    """Report callers that never reach a canary, and opt-ins that have no effect."""
    for service in context.services:
        if service.stopped or context.get_mode(service) != "Standard":
            continue
        try:
            yield from _check_annotation(service, context.reader)
            if context.settings.controller.has(Feature.CANARY_WEIGHTS):
                yield from _check_callers(service, context.reader)
        except configmaps.ConfigError:  # reported by the configuration check
            return


def _check_annotation(service: InferenceService, reader: Reader) -> Iterator[Finding]:
    if not in_cluster.is_requested(service):
        return
    if obstacle := in_cluster.find_obstacle(service, reader) or _check_mesh(service, reader):
        yield Finding.of(
            codes.IN_CLUSTER_SPLIT_UNAVAILABLE,
            service.ref,
            path=in_cluster.ANNOTATION_PATH,
            annotation=in_cluster.ANNOTATION,
            reason=obstacle.reason,
            remedy=obstacle.remedy,
        )


def _check_mesh(service: InferenceService, reader: Reader) -> in_cluster.Obstacle | None:
    """Only a mesh accepts an HTTPRoute for a Service. Files cannot show that there is none."""
    needs_report = get_traits(in_cluster.find_provider(reader)).route_api == "HTTPRoute"
    if not (needs_report and uid_of(service.raw)):
        return None
    is_inactive = split_bypass.is_mesh_route_inactive(service, reader)
    if not is_inactive or has_sign_of_mesh(service, reader):
        return None
    return in_cluster.Obstacle(
        "no service mesh was found, and without one Ready will be False",
        "remove the annotation and use Knative mode, or add the namespace to a mesh",
    )


def has_sign_of_mesh(service: InferenceService, reader: Reader) -> bool:
    """Return whether any label, annotation or route suggests that the pods are in a mesh."""
    namespace = reader.get(Ref("", "Namespace", "", service.namespace)) or {}
    holders = (namespace, service.raw)
    if any(_MESH_KEYS & {*labels_of(obj), *annotations_of(obj)} for obj in holders):
        return True
    return any(
        get_text(parent, "parentRef", "kind") == "Service"
        for route in reader.list(HTTP_ROUTE)
        for parent in list_items(route.get("status"), "parents")
    )


def _check_callers(service: InferenceService, reader: Reader) -> Iterator[Finding]:
    for bypass in split_bypass.find_bypasses(service, reader) if service.canaries else ():
        if bypass.caller == split_bypass.TRANSFORMER:
            yield Finding.of(
                codes.CANARY_BEHIND_TRANSFORMER,
                service.ref,
                path="spec.canary",
                remedy=bypass.remedy,
            )
        elif (
            reader.is_enabled(Switch.GRADUAL_STABLE_SCALE_DOWN)
            or not reader.settings.controller.routes.splits_in_cluster_calls
        ):
            yield Finding.of(
                codes.CANARIES_BYPASSED_IN_CLUSTER,
                *dict.fromkeys((service.ref, bypass.ref or service.ref)),
                path="spec.canary",
                caller=bypass.caller,
                remedy=bypass.remedy,
            )
