"""Derive host names from the components of an InferenceService."""

from collections.abc import Callable, Iterator, Sequence
from urllib.parse import urlsplit

from ingressctl.api import service_hosts
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.model import Host
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import stored_routes
from ingressctl.sources.kserve.common import configuration, domain_templates
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext


def get_template_name(
    service: InferenceService, component: str, provider: str, reader: Reader
) -> str:
    """Return the name to pass to domainTemplate for a component in Standard mode.

    KServe uses ``<isvc>-predictor`` for HTTPRoutes, but includes predictor.name for Ingresses. A
    compatibility switch uses the first form everywhere.
    """
    is_ingress = find_traits(provider, reader).route_api == "Ingress"
    includes_name = is_ingress and not reader.is_enabled(Switch.CONSISTENT_COMPONENT_HOST)
    if includes_name or component in service.legacy:
        return service.object_name(component)
    return get_route_name(service, component, reader)


def get_route_name(service: InferenceService, component: str, reader: Reader) -> str:
    """Return the name of a component's route in Standard mode."""
    if component in service.legacy or reader.settings.controller.has(Feature.FIXED_PREDICTOR_HOST):
        return f"{service.name}-{component}"
    return service.object_name(component)


def derive_knative_host(
    service: InferenceService, component_url: Callable[[str], str], reader: Reader
) -> str:
    """Derive the service host from the entry component's URL, or return "".

    KServe removes the component suffix by substring replacement. With the compatibility switch on,
    only the leading object name is replaced, and other components' URLs serve as a fallback.
    """
    if reader.is_enabled(Switch.EXACT_SERVICE_HOST):
        order = dict.fromkeys((service.entry, *(name for name, _ in service.components)))
        hosts = ((component, _parse_host(component_url(component))) for component in order)
        return next(
            (_strip_component_name(host, service, name, reader) for name, host in hosts if host), ""
        )
    return _remove_suffix(_parse_host(component_url(service.entry)), service.entry)


def render_knative_host(
    service: InferenceService, component: str, reader: Reader, tag: str = ""
) -> str:
    """Return the host that Knative will give a component or tag. Raises InvalidNameError."""
    return knative_hosts.render_host(
        service.object_name(component),
        service.namespace,
        labels=service.labels,
        annotations=service.annotations,
        reader=reader,
        tag=tag,
    )


def predict_knative_host(service: InferenceService, reader: Reader) -> str:
    """Return the service host that the entry component's URL will give. Raises InvalidNameError."""
    host = render_knative_host(service, service.entry, reader)
    return _strip_component_name(host, service, service.entry, reader)


def list_additional_knative_hosts(
    service: InferenceService, host: str, extra: Sequence[str], reader: Reader
) -> tuple[Host, ...]:
    """Return the hosts that a service has beside `host`, given its additional domains.

    After a change of config-domain, the components report their old URLs for a while. The host
    that will replace `host` then gives the additional hosts, and stays served if it was one.
    """
    known = configuration.list_knative_domains(reader)
    upcoming = _find_upcoming_host(service, host, known, reader)
    hosts = domain_templates.list_additional_hosts(upcoming or host, known, extra, reader)
    if not upcoming:
        return hosts
    if _is_served(upcoming, service, reader):
        hosts = (Host(upcoming, "exact", "public", "additional"), *hosts)
    return tuple(other for other in hosts if other.name != host)


def _find_upcoming_host(
    service: InferenceService, host: str, domains: tuple[str, ...], reader: Reader
) -> str:
    """Return the public host that will replace `host` once Knative has caught up, or ""."""
    if not domains or not reader.is_enabled(Switch.WAIT_FOR_GATEWAY):
        return ""
    keeps_domain = bool(domain_templates.domain_prefix(host, domains, exact=True))
    if keeps_domain and not reader.snapshot.is_live:
        return ""
    try:
        upcoming = predict_knative_host(service, reader)
    except ConfigError, naming.InvalidNameError:
        return ""
    # The host of a new template counts only if the mass-change guard has been serving it.
    if keeps_domain and (upcoming == host or not _is_served(upcoming, service, reader)):
        return ""
    return "" if service_hosts.is_qualified(upcoming, reader.settings.cluster_domain) else upcoming


def _is_served(host: str, service: InferenceService, reader: Reader) -> bool:
    served = stored_routes.list_served_hosts(service.raw, reader)
    return any(host in names for names in served.values())


def iter_knative_hosts(component: str, context: RoutingContext) -> Iterator[tuple[str, str]]:
    """Yield each tag in a component's status, or "", with its public host."""
    status = context.draft.get_component(component)
    tagged = (target for target in status.get("traffic") or () if target.get("tag"))
    for holder in (status, *tagged):
        tag, host = str(holder.get("tag") or ""), _parse_host(str(holder.get("url") or ""))
        if host and not service_hosts.is_qualified(host, context.reader.settings.cluster_domain):
            yield tag, host


def derive_kserve_host(service: InferenceService, component_url: Callable[[str], str]) -> str:
    """Return the service host as KServe derives it, or "" if that is the component's own."""
    own = _parse_host(component_url(service.entry))
    host = _remove_suffix(own, service.entry)
    return "" if host == own else host


def _remove_suffix(host: str, component: str) -> str:
    if "-default" in host:
        return host.replace(f"-{component}-default", "", 1)
    return host.replace(f"-{component}", "", 1)


def _parse_host(url: str) -> str:
    return urlsplit(url).hostname or ""


def _strip_component_name(
    host: str, service: InferenceService, component: str, reader: Reader
) -> str:
    object_name = service.object_name(component)
    if not host.startswith(object_name):
        return host
    if service.namespace.startswith(object_name) and _is_namespace_first(reader):
        return host
    rest = host[len(object_name) :]
    legacy = rest.removeprefix("-default")
    if legacy != rest and legacy.startswith((f".{service.namespace}.", f"-{service.namespace}.")):
        rest = legacy
    return service.name + rest


def _is_namespace_first(reader: Reader) -> bool:
    """Return whether Knative's hosts begin with the namespace, not with the object's name."""
    template = knative_hosts.load_network_config(reader).domain_template
    return template.lstrip("{- ").startswith(".Namespace")
