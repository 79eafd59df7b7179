"""Check for in-cluster traffic that bypasses the canary split."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.kserve import configmaps
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.switches import Switch
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.inferenceservice import in_cluster
from ingressctl.sources.kserve.inferenceservice.workloads import split_bypass


def check(context: KServeContext) -> Iterator[Finding]:
    """Report callers that never reach a canary, and opt-ins that have no effect."""
    for service in context.services:
        if service.stopped or context.get_mode(service) != "Standard":
            continue
        try:
            yield from _check_annotation(service, context.reads)
            yield from _check_callers(service, context.reads)
        except configmaps.ConfigError:  # reported by the configuration check
            return


def _check_annotation(service: InferenceService, reads: Reader) -> Iterator[Finding]:
    if in_cluster.is_requested(service) and (obstacle := in_cluster.find_obstacle(service, reads)):
        yield Finding.of(
            "IC3231",
            service.ref,
            path=in_cluster.ANNOTATION_PATH,
            annotation=in_cluster.ANNOTATION,
            reason=obstacle.reason,
            remedy=obstacle.remedy,
        )


def _check_callers(service: InferenceService, reads: Reader) -> Iterator[Finding]:
    for bypass in split_bypass.find_bypasses(service, reads) if service.canaries else ():
        if bypass.caller == split_bypass.TRANSFORMER:
            yield Finding.of("IC3204", service.ref, path="spec.canary", remedy=bypass.remedy)
        elif reads.is_enabled(Switch.GRADUAL_STABLE_SCALE_DOWN):
            yield Finding.of(
                "IC3230",
                service.ref,
                path="spec.canary",
                caller=bypass.caller,
                remedy=bypass.remedy,
            )
