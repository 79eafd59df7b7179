"""The entry points of the KServe checks."""

from collections.abc import Iterator

from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import CheckContext
from ingressctl.sources.kserve.checks import edits, graphs, ineffective_settings, language_models
from ingressctl.sources.kserve.checks.context import extend_context
from ingressctl.sources.kserve.checks.exposure import (
    access,
    class_hosts,
    https,
    names,
    tenants,
    visibility,
)
from ingressctl.sources.kserve.checks.platform import (
    configuration,
    dormant_settings,
    gateway_settings,
    handover,
    installation,
    kserve_extensions,
    kserve_release,
)
from ingressctl.sources.kserve.checks.rollout_plans import comparisons, rollouts, stranded_services
from ingressctl.sources.kserve.checks.traffic_splits import (
    alias_callers,
    canaries,
    in_cluster_split,
    predictor_hosts,
    tags,
)
from ingressctl.sources.kserve.checks.workloads import (
    container_ports,
    images,
    kserve_workloads,
    refused_specs,
    renames,
    scaling,
    timeouts,
)

_CHECKS = (
    configuration.check,
    installation.check,
    dormant_settings.check,
    handover.check,
    handover.check_reset_settings,
    names.check,
    visibility.check,
    canaries.check,
    tags.check,
    comparisons.check,
    rollouts.check,
    stranded_services.check,
    in_cluster_split.check,
    timeouts.check,
    images.check,
    edits.check,
    kserve_extensions.check,
    kserve_release.check,
    kserve_workloads.check,
    language_models.check,
    scaling.check,
    gateway_settings.check,
    class_hosts.check,
    https.check,
    predictor_hosts.check,
    alias_callers.check,
    container_ports.check,
    refused_specs.check,
    renames.check,
    graphs.check,
    ineffective_settings.check,
    tenants.check,
    access.check,
)


def check(context: CheckContext) -> Iterator[Finding]:
    """Run every KServe check."""
    extended = extend_context(context)
    return (finding for run in _CHECKS for finding in run(extended))


def check_calls(context: CheckContext) -> Iterator[Finding]:
    """Run only the check of the hosts that components call."""
    return predictor_hosts.check(extend_context(context))
