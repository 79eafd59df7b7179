"""Check the Services at whose pods Knative probes its Gateway API routes."""

from collections.abc import Iterator

from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import CONFIG_MAP, GATEWAY, KNATIVE_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import CheckContext
from ingressctl.finding_codes import codes
from ingressctl.plan.routing import gateway_topology, pod_templates
from ingressctl.providers.gateway_api.knative import config as knative_config


def check(context: CheckContext) -> Iterator[Finding]:
    """Report a Service in config-gateway that selects no pods, although its Gateway has some."""
    reader = context.reader
    if not (reader.has_any(KNATIVE_SERVICE) and gateway_topology.is_in_use("gateway-api", reader)):
        return
    try:
        config = knative_config.load(reader)
    except ConfigError:  # has its own finding
        return
    for item in dict.fromkeys((config.public, config.local)):
        service = reader.get(item.service) if item.service else None
        selector = pod_templates.get_selector(service or {})
        if item.service is None or not selector:
            continue
        if pod_templates.find(selector, reader, item.service.namespace):
            continue
        labels = {f"{GATEWAY[0]}/gateway-name": item.ref.name}
        if pods := pod_templates.find(labels, reader, item.ref.namespace):
            yield Finding.of(
                codes.PROBED_SERVICE_SELECTS_NO_PODS,
                item.service,
                Ref(*CONFIG_MAP, reader.settings.knative_namespace, knative_config.NAME),
                service=str(item.service),
                gateway=item.entry.name,
                pods=str(pods[0].ref),
            )
