"""The rule for a Standard-mode canary's share that no caller would send."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import uid_of
from ingressctl.api.switches import Switch
from ingressctl.core.results.outcome import Finding
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads import split_bypass


def check(before: ServiceScope, after: ServiceScope) -> Iterator[Finding]:
    """Report a higher share that no known caller can reach.

    Its owner would watch a canary that serves nothing, and KServe would shrink the predictor. Files
    rarely show the gateways, so only the edit of a service in a cluster is judged.
    """
    service, reader = after.service, after.reader
    if not (after.is_standard and uid_of(before.service.raw)) or service.stopped:
        return
    has_weights = reader.settings.controller.has(Feature.CANARY_WEIGHTS)
    old = {canary.predictor.name: canary.trafficPercent for canary in before.service.canaries}
    old[before.service.spec.predictor.name] = 100  # undoing a promotion by name is a return
    is_raised = any(
        item.trafficPercent > old.get(item.predictor.name, 0) for item in service.canaries
    )
    if not (is_raised and has_weights and reader.is_enabled(Switch.SPLIT_IN_CLUSTER)):
        return
    if bypass := split_bypass.find_total_bypass(service, reader):
        yield bypass.to_finding(service)
