"""Select the providers that serve an object at the same time, while DNS moves between gateways.

The primary provider decides everything but the routes. For each one in `additionalProviders`, the
pipeline repeats the reconcile with `Reader.additional_provider` set, and keeps only the routes.
"""

from ingressctl.api import service_hosts
from ingressctl.api.knative import ingresses
from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import KNATIVE_INGRESS, SERVICE
from ingressctl.core.model import External
from ingressctl.core.provider import Provider
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import deployment_modes, gateways


def list_additional(mode: str, ingress: IngressConfig, reader: Reader) -> tuple[str, ...]:
    """Return the providers that are to serve a mode beside the primary one."""
    listed = next((names for key, names in ingress.additionalProviders.items() if key == mode), ())
    if not listed:
        return ()
    # Helm changes the ConfigMap before it restarts the controller with another --provider. The
    # future primary must keep its routes in between.
    names = dict.fromkeys((*listed, ingress.provider.get(mode, "")))
    primary = deployment_modes.select_provider(mode, ingress, reader)
    return tuple(name for name in names if name and name != primary)


def list_in_use(mode: str, ingress: IngressConfig, reader: Reader) -> tuple[str, ...]:
    """Return a mode's primary provider, followed by the additional ones."""
    primary = deployment_modes.select_provider(mode, ingress, reader)
    return (primary, *list_additional(mode, ingress, reader))


def select_routed(mode: str, ingress: IngressConfig, reader: Reader) -> str:
    """Return the provider whose routes are being built, or "" if the mode is unknown."""
    return reader.additional_provider or deployment_modes.select_provider(mode, ingress, reader)


def check_routed(mode: str, ingress: IngressConfig, reader: Reader) -> str:
    """Return why that provider can get no routes, or ""."""
    primary = deployment_modes.select_provider(mode, ingress, reader)
    additional = reader.additional_provider
    if not additional:
        return deployment_modes.check_provider_enabled(primary, reader)
    if additional not in reader.providers:
        return (
            f"it is not among the enabled providers, {', '.join(reader.providers)}; correct its "
            "name, or add it to --providers or to the chart value providers"
        )
    provider = reader.providers[additional]
    if primary in reader.providers and (
        problem := _check_kinds(provider, reader.providers[primary])
    ):
        return f"it cannot run beside provider {primary}, because {problem}"
    if mode == "Knative" and "host-rewrite" not in provider.capabilities:
        return (
            "it cannot rewrite the Host, as Knative mode requires; list it for one mode, "
            f'as in {{"Standard": ["{additional}"]}}'
        )
    others = (name for name in list_in_use(mode, ingress, reader) if name != additional)
    if mode == "Standard" and any(
        _has_same_class(additional, name, ingress, reader) for name in others
    ):
        return (
            f"Ingresses and HTTPProxies would both get the class {ingress.ingressClassName}; "
            "set ingress.httpProxyClassName to Contour's class"
        )
    return ""


def _check_kinds(additional: Provider, primary: Provider) -> str:
    """Return why two providers would overwrite or prune each other's routes, or "".

    They may share the ExternalName Service of a Knative-mode service, which is no route.
    """
    for provider in (additional, primary):
        if not provider.kinds:
            return f"{provider.name} writes no route objects"
    shared = set(additional.kinds).intersection(primary.kinds) - {SERVICE}
    return f"both write the kind {min(shared)[1]}" if shared else ""


def _has_same_class(first: str, second: str, ingress: IngressConfig, reader: Reader) -> bool:
    """Return whether two providers take their class from the one setting, and so one gateway."""
    traits = [find_traits(name, reader) for name in (first, second)]
    if ingress.httpProxyClassName or {item.route_api for item in traits} != {
        "Ingress",
        "HTTPProxy",
    }:
        return False
    return all(gateways.select_gateways(ingress, item)[0].name for item in traits)


def select_local_gateway(
    namespace: str, name: str, ingress: IngressConfig, reader: Reader
) -> External:
    """Return the gateway that serves the cluster-local host of the Knative Service `name`.

    A change of class configures the new gateway before it has the host. The KIngress's status
    changes only afterwards, so a controller follows that during a move. The placeholder Service has
    the same address, but a tenant could point it at another namespace.
    """
    configured = External(ingress.knativeLocalGatewayService, ingress.localGateway)
    if not (reader.snapshot.is_live and list_additional("Knative", ingress, reader)):
        return configured
    kingress = reader.get(Ref(*KNATIVE_INGRESS, namespace, name)) or {}
    host = next(iter(ingresses.list_local_gateway_hosts(kingress)), "").rstrip(".")
    is_service = service_hosts.is_qualified(host, reader.settings.cluster_domain)
    return External(host, "") if is_service and host != configured.host else configured
