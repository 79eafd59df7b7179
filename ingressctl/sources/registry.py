"""The registry of sources. To add a kind, declare a `Source` and list it in `SOURCES`.

The layers above derive their kinds, reconcilers, RBAC rules, columns and checks from this module.
"""

from collections.abc import Mapping

from ingressctl.api.refs import Kind, Raw, kind_of
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import permissions
from ingressctl.core.source.interface import Source
from ingressctl.core.source.visibility import PUBLIC, Visibility
from ingressctl.core.source.write_policy import ROUTED, WritePolicy
from ingressctl.sources.knative.admission import size_limits, webhook
from ingressctl.sources.knative.configuration import source as configuration
from ingressctl.sources.knative.domain_mapping import source as domain_mapping
from ingressctl.sources.knative.ingress import source as kingress
from ingressctl.sources.knative.metric import source as metric
from ingressctl.sources.knative.pod_autoscaler import source as pod_autoscaler
from ingressctl.sources.knative.revision import source as revision
from ingressctl.sources.knative.route import source as route
from ingressctl.sources.knative.serverless_service import source as serverless_service
from ingressctl.sources.knative.service import source as knative
from ingressctl.sources.kserve import source as kserve
from ingressctl.sources.kserve.llm_service import source as llm_service

_SERVING = (
    knative.SERVICE,
    configuration.CONFIGURATION,
    route.ROUTE,
    domain_mapping.DOMAIN_MAPPING,
    domain_mapping.DOMAIN_CLAIM,
    revision.REVISION,
    pod_autoscaler.POD_AUTOSCALER,
    metric.METRIC,
    serverless_service.SERVERLESS_SERVICE,
)
SERVING = tuple(map(size_limits.enforce, _SERVING))
"""The sources that replace Knative Serving. Some also have a job beside Knative."""

SOURCES: tuple[Source, ...] = (
    kserve.INFERENCE_SERVICE,
    kserve.INFERENCE_GRAPH,
    llm_service.LLM_SERVICE,
    kingress.INGRESS,
    *SERVING,
)
"""All sources, in the order in which a simulation reconciles them."""

BY_KIND: Mapping[Kind, Source] = {source.resource.identity: source for source in SOURCES}
PRIMARY = tuple(
    source
    for source in SOURCES
    if not source.is_proxy_only and source.feature != permissions.SERVING
)
PROXY_ONLY = tuple(source for source in SOURCES if source.is_proxy_only)
SIMULATED = {
    kind: simulate for kind, source in BY_KIND.items() if (simulate := source.prediction.simulate)
}
"""The functions that stand in for another project's controller in a simulation."""
OPTIONAL: Mapping[Kind, str] = {
    kind: source.feature for kind, source in BY_KIND.items() if source.feature
}
"""The kinds that the controller reconciles only with a feature."""
RESOURCES = tuple(
    dict.fromkeys(item for source in SOURCES for item in (source.resource, *source.inputs.related))
)
ADMISSION = {
    kind: admit
    for source in SOURCES
    for kind, admit in (*source.admission.rules.items(), *source.prediction.admission_rules.items())
}
TRANSFORMED_KINDS = frozenset(kind for source in SOURCES for kind in source.inputs.cache_transforms)
SERVING_WEBHOOK = webhook.WEBHOOK
forward_model_host = kserve.forward_model_host
SERVING_KINDS = frozenset(source.resource.identity for source in SERVING)
UNSUPPORTED = tuple(item for source in SOURCES for item in source.checks.unsupported)
CHECKS = tuple(dict.fromkeys(check for source in SOURCES for check in source.checks.of_simulation))
CALL_CHECKS = tuple(check for source in SOURCES for check in source.checks.of_calls)


def find_source(obj: Raw) -> Source | None:
    """Return the source that reconciles an object, or None."""
    return BY_KIND.get(kind_of(obj))


def find_visibility(obj: Raw, reader: Reader) -> Visibility:
    """Return what an object keeps private, by a label or for another reason."""
    source = find_source(obj)
    find = source and source.restrictions.find_visibility
    return find(obj, reader) if find else PUBLIC


def get_write_policy(kind: Kind, settings: Settings) -> WritePolicy:
    """Return the write policy that a kind's source declares for these settings."""
    source = BY_KIND.get(kind)
    if source is None:
        return ROUTED
    for part, policy in source.writes.policy_by_part.items():
        if part in settings.write:
            return policy
    return source.writes.policy


def is_serving(kind: Kind, settings: Settings) -> bool:
    """Return whether ingressctl reconciles a kind in place of Knative Serving."""
    return settings.replaces_serving and kind in SERVING_KINDS


def reads_main_config(kind: Kind, settings: Settings) -> bool:
    """Return whether the routes of a kind follow from KServe's ConfigMap."""
    return kind not in OPTIONAL and not is_serving(kind, settings)


def is_transient(kind: Kind, reason: str) -> bool:
    """Return whether healthy objects of a kind briefly have a False condition with this reason."""
    return kind in BY_KIND and reason in BY_KIND[kind].writes.transient_reasons


def reports_type_errors(kind: Kind) -> bool:
    """Return whether malformed objects of a kind are passed to its reconciler."""
    return kind in BY_KIND and BY_KIND[kind].inputs.reports_type_errors


def list_additional_providers(obj: Raw, reader: Reader) -> tuple[str, ...]:
    """Return the providers that serve an object beside its primary one."""
    source = find_source(obj)
    list_providers = source and source.hosts.list_additional_providers
    if not list_providers or "routes" not in reader.settings.write:
        return ()
    return list_providers(obj, reader)
