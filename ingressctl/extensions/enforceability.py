"""Check whether a gateway, or the second hop behind it, can enforce an access policy."""

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.model import Access
from ingressctl.core.passes import tenancy
from ingressctl.core.provider import get_traits
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress import adapter_registry, classes
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.finding_codes import codes


def is_authentication_required(namespace: str, reader: Reader) -> bool:
    """Return whether the namespace's tenant policy forbids anonymous public routes."""
    try:
        tenant = tenancy.find_policy(namespace, reader)
    except configmaps.ConfigError:  # no route is written then
        return False
    return tenant is not None and tenant.requireAuthentication


def has_foreign_hosts(obj: Raw, reader: Reader) -> bool:
    """Return whether KServe writes an object's Knative Services and another layer routes them.

    ingressctl can then neither close nor protect their hosts. Raises ConfigError.
    """
    settings = reader.settings
    if not settings.controller.follows_workloads:
        return False
    if settings.stands_in_for_knative:
        return True
    if settings.ingress_classes is None:  # no controller is known, so assume the chart's defaults
        return not settings.replaces_serving or settings.is_predicted(obj)
    return classes.resolve(obj, None, reader) not in settings.ingress_classes


def find_obstacle(
    access: Access | None, owner: Ref, provider: str, reader: Reader
) -> Finding | None:
    """Return why the owner may have no public route. `provider` is "" if it is not known."""
    is_anonymous = access is None or not access.requires_credentials
    if is_anonymous and is_authentication_required(owner.namespace, reader):
        return Finding.of(codes.AUTHENTICATION_REQUIRED, owner, namespace=owner.namespace)
    return check_provider(access, owner, provider, reader) if access and not is_anonymous else None


def find_class_obstacle(
    access: Access | None, owner: Ref, ingress_class: str, reader: Reader
) -> Finding | None:
    """Return why the owner may have no public host in a Knative ingress class."""
    if access and access.requires_credentials:
        return check_class(access, owner, ingress_class, reader)
    return find_obstacle(access, owner, "", reader)


def check_provider(access: Access, owner: Ref, provider: str, reader: Reader) -> Finding | None:
    """Return a finding if neither a provider's gateway nor a second hop enforces the policy."""
    traits = get_traits(reader.providers.get(provider))
    if not provider or traits.enforces_access or envoy_hop.find(provider, reader):
        return None
    return _report(access, owner, f"provider {provider}", traits.access_resources)


def check_class(access: Access, owner: Ref, ingress_class: str, reader: Reader) -> Finding | None:
    """Report an access policy that a Knative ingress class cannot enforce.

    Another controller may serve that class.
    """
    if provider := adapter_registry.find_class_provider(ingress_class, reader):
        return check_provider(access, owner, provider, reader)
    similar = adapter_registry.find_class_translator(ingress_class, reader)
    resources = get_traits(reader.providers.get(similar)).access_resources
    return _report(access, owner, f"the controller of ingress class {ingress_class}", resources)


def _report(access: Access, owner: Ref, gateway: str, resources: str) -> Finding:
    is_closed = access.requires_credentials
    code = codes.ACCESS_NOT_ENFORCEABLE if is_closed else codes.RATE_LIMIT_NOT_ENFORCED
    return Finding.of(code, owner, gateway=gateway, resources=resources)
