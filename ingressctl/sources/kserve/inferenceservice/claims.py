"""Compute the public hosts that an InferenceService claims.

Hosts for path-based routing are shared and never claimed. Stopped and cluster-local services claim
nothing.
"""

from collections.abc import Iterable, Iterator
from functools import partial

from ingressctl.api import limits
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.api.kserve.inferenceservices import FieldTypeError, InferenceService
from ingressctl.api.model_host import lists_models
from ingressctl.api.refs import Raw
from ingressctl.core import naming
from ingressctl.core.snapshot import Claim, Reader
from ingressctl.extensions.model_host import model_names
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.sources.kserve.common import (
    claim_priority,
    configuration,
    deployment_modes,
    domain_templates,
    private_hosts,
    provider_moves,
    visibility,
)
from ingressctl.sources.kserve.inferenceservice import component_hosts, views
from ingressctl.sources.kserve.inferenceservice.reconcile import should_skip_update
from ingressctl.sources.kserve.inferenceservice.tags import names


def list_claims(obj: Raw, reader: Reader) -> tuple[Claim, ...]:
    """Return a claim for each public host of the service, and for each of its model names."""
    hosts = _list_host_claims(obj, reader)
    is_eligible = lists_models(obj) and bool(hosts) and _reaches_model_host(obj, reader)
    return (*hosts, *model_names.list_claims(obj, reader, is_eligible=is_eligible))


def _reaches_model_host(obj: Raw, reader: Reader) -> bool:
    try:
        ingress = configuration.load_ingress(reader)
        mode = deployment_modes.resolve(views.get_view(obj, reader.snapshot), reader)
    except configmaps.ConfigError, FieldTypeError:
        return False
    providers = provider_moves.list_in_use(mode, ingress, reader)
    return any(envoy_hop.reaches_model_host(provider, reader) for provider in providers)


def _list_host_claims(obj: Raw, reader: Reader) -> tuple[Claim, ...]:
    try:
        config, ingress = configuration.load(reader), configuration.load_ingress(reader)
        service = views.read(obj, reader)
        if len(service.canaries) > limits.MAX_CANARIES:  # it is rejected, and each has a host
            return claim_priority.build_claims(obj, (), reader, kept=True)
        mode = deployment_modes.resolve(service, reader)
        names = tuple(_list_public_hosts(service, mode, ingress, reader))
    except configmaps.ConfigError, FieldTypeError, naming.InvalidNameError:
        return claim_priority.build_claims(obj, (), reader, kept=True)
    return claim_priority.build_claims(
        obj, names, reader, kept=should_skip_update(service, config, reader)
    )


def list_hosts(obj: Raw, reader: Reader) -> Iterable[str]:
    """Return the public hosts. Raises ConfigError, FieldTypeError or InvalidNameError."""
    service = InferenceService(obj)
    mode = deployment_modes.resolve(service, reader)
    if mode == "ModelMesh":
        return ()
    return _list_public_hosts(service, mode, configuration.load_ingress(reader), reader)


def iter_unclaimed_hosts(obj: Raw, reader: Reader) -> Iterator[str]:
    """Yield the hosts of the service's path and of its Knative components."""
    if not any(list_hosts(obj, reader)):  # it is private or stopped
        return
    service, ingress = InferenceService(obj), configuration.load_ingress(reader)
    if ingress.pathTemplate:
        yield from ingress.pathTemplateHosts or (ingress.ingressDomain,)
    if deployment_modes.resolve(service, reader) == "Knative":
        for component, _ in service.components:
            yield component_hosts.render_knative_host(service, component, reader)


def _list_public_hosts(
    service: InferenceService, resolved: str, ingress: IngressConfig, reader: Reader
) -> Iterable[str]:
    if service.stopped:
        return ()
    if resolved == "Standard":
        return _iter_standard_hosts(service, ingress, reader)
    return _iter_knative_hosts(service, ingress, reader)


def _iter_standard_hosts(
    service: InferenceService, ingress: IngressConfig, reader: Reader
) -> Iterator[str]:
    if visibility.is_unexposed(service, ingress, reader):
        return
    primary_host = domain_templates.render_host(service, service.name, ingress, reader)
    yield primary_host
    known, extra = (ingress.ingressDomain,), ingress.additionalIngressDomains
    for host in domain_templates.list_additional_hosts(primary_host, known, extra, reader):
        yield host.name
    provider = deployment_modes.select_provider("Standard", ingress, reader)
    for component, _ in service.components:
        if component == "explainer" and private_hosts.has_private_explainer(service.raw, reader):
            continue
        name = component_hosts.get_template_name(service, component, provider, reader)
        yield domain_templates.render_host(service, name, ingress, reader)
    yield from names.read(service, "Standard", reader).hosts.values()


def _iter_knative_hosts(
    service: InferenceService, ingress: IngressConfig, reader: Reader
) -> Iterator[str]:
    private = visibility.has_local_label(service, "Knative", reader)
    if ingress.disableIstioVirtualHost or private:
        return
    host = component_hosts.derive_knative_host(service, partial(_get_url, service, reader), reader)
    if not host or host == domain_templates.format_internal_host(service, service.name, reader):
        return
    yield host
    extra = ingress.additionalIngressDomains or ()
    for other in component_hosts.list_additional_knative_hosts(service, host, extra, reader):
        yield other.name


def _get_url(service: InferenceService, reader: Reader, component: str) -> str:
    """Return a component's stored or predicted Knative URL.

    The prediction lets a new service claim its host before it is ready.
    """
    stored = get_text(service.status, "components", component, "url")
    return stored or f"http://{component_hosts.render_knative_host(service, component, reader)}"
