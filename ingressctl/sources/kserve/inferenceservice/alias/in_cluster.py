"""Decide how calls from inside the cluster are split between a predictor and its canaries.

The predictor's Service leads only to the stable pods, so callers get another name. That *alias* is
an ExternalName Service for the cluster-local gateway, which has a weighted route for it. A service
gets its alias with its first canary and keeps it, because moving a caller restarts its pods.

A caller whose proxy applies a mesh's routes does not have to move. Where the namespace shows such
proxies, the predictor's own Service therefore gets a weighted route too.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

from ingressctl.api.annotations import keys
from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.kserve.inferenceservices import (
    KIND,
    InferenceService,
    is_openshift_auth_requested,
)
from ingressctl.api.refs import Ref, labels_of
from ingressctl.api.switches import Switch
from ingressctl.core import control_annotations, naming
from ingressctl.core.installed import find_traits
from ingressctl.core.kinds import DEPLOYMENT, SERVICE
from ingressctl.core.model import Host
from ingressctl.core.provider import Provider
from ingressctl.core.route_format import has_service_reference
from ingressctl.core.routing import mesh_proxies
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import configuration, deployment_modes, domain_templates
from ingressctl.sources.kserve.inferenceservice.alias import alias_policies, local_gateway
from ingressctl.sources.kserve.inferenceservice.alias.local_gateway import LocalGateway, Obstacle

ANNOTATION = keys.SPLIT_IN_CLUSTER
ANNOTATION_PATH = f"metadata.annotations[{ANNOTATION}]"
CONSENT = "gateway"
"""The annotation's value with which an owner accepts that calls pass the gateway."""
_USE_SSL = re.compile(r"--predictor_use_ssl[= ]+(?i:t|y|on|1)")


class Split(Value, frozen=True):
    """How a Standard-mode service's in-cluster calls are split."""

    gateway: LocalGateway | None = None
    """The gateway behind the alias, if callers should use the alias."""
    has_mesh_route: bool = False
    obstacle: Obstacle | None = None
    """Why the service has no alias, although it needs one."""


NO_SPLIT = Split()


def get_setting(service: InferenceService) -> str:
    """Return the annotation's value: "true", "gateway", "false" or ""."""
    return service.annotations.get(ANNOTATION, "").lower()


def is_requested(service: InferenceService) -> bool:
    """Return whether the service asks for the split, and so gets it even without a canary."""
    return get_setting(service) in ("true", CONSENT)


def get_route_name(service: InferenceService) -> str:
    """Return the name of the route and its alias. It is no longer than the predictor's name."""
    return f"{service.name}-incluster"


def get_mesh_route_name(service: InferenceService, *, has_alias: bool) -> str:
    """Return the name of the mesh's route, which gives way to that of the alias."""
    return f"{get_route_name(service)}-mesh" if has_alias else get_route_name(service)


def get_alias_ref(service: InferenceService) -> Ref:
    """Return the Service that resolves to the cluster-local gateway."""
    return Ref(*SERVICE, service.namespace, get_route_name(service))


def list_alias_hosts(service: InferenceService, reader: Reader) -> tuple[Host, ...]:
    """Return the full DNS name of the alias, and its short forms."""
    name = get_route_name(service)
    full, *short = naming.with_short_forms(
        domain_templates.format_internal_host(service, name, reader), reader.settings.cluster_domain
    )
    return (
        Host(full, "exact", "local", "internal"),
        *(Host(host, "short", "local", "internal") for host in short),
    )


def find_provider(reader: Reader) -> Provider | None:
    """Return the provider of Standard mode if it is enabled. Raises ConfigError."""
    return reader.providers.get(_select_provider(reader))


def select(service: InferenceService, reader: Reader) -> Split:
    """Return how the service's in-cluster calls are split. Raises ConfigError."""
    if not _is_needed(service, reader):
        return NO_SPLIT
    if obstacle := _check_controller(service, reader):
        return Split(obstacle=obstacle)
    has_mesh_route = _has_mesh_route(service, reader)
    found = find_gateway(service, reader)
    if isinstance(found, Obstacle):
        return Split(None, has_mesh_route, found)
    if obstacle := check_policies(service, found, reader):
        return Split(None, has_mesh_route, obstacle)
    return Split(found, has_mesh_route)


def resolve_service_name(
    service: InferenceService, component: str, predictor: str, reader: Reader
) -> str:
    """Return the Service that a component should call for `predictor`. "" is any other caller."""
    split = select(service, reader)
    if split.gateway is None or component == "explainer":
        return predictor
    if component and split.has_mesh_route and has_proxy(service, component, reader):
        return predictor
    return get_route_name(service)


def find_gateway(service: InferenceService, reader: Reader) -> LocalGateway | Obstacle:
    """Return the gateway that could serve the alias. Raises ConfigError."""
    found = _check_controller(service, reader) or local_gateway.find(service.namespace, reader)
    if isinstance(found, Obstacle):
        return found
    kinds = (SERVICE, *reader.providers[found.provider].kinds[:1], KIND)
    for ref in (Ref(*kind, service.namespace, get_route_name(service)) for kind in kinds):
        stored = reader.get(ref)
        if stored is not None and not service.owner.controls(stored):
            return Obstacle(f"{ref} has the name of the alias", f"rename or delete {ref}")
    return found


def check_policies(
    service: InferenceService, gateway: LocalGateway, reader: Reader
) -> Obstacle | None:
    """Return the policy or setting that keeps callers from moving to the gateway."""
    if _calls_with_tls(service):
        reason = "the predictor is called over TLS, which the cluster-local gateway would not pass"
        return Obstacle(reason, "use Knative mode")
    if policy := alias_policies.find_blocking(service, gateway, reader):
        return Obstacle(
            f"{policy} stops calls through the cluster-local gateway",
            f"let {policy} admit the calls to and from the pods of {gateway.service}",
        )
    # The built-in gateway never had another way to split, so "true" has always meant the alias.
    is_built_in = find_traits(gateway.provider, reader).in_cluster_split == "gateway"
    if get_setting(service) == CONSENT or (is_built_in and is_requested(service)):
        return None
    reason = alias_policies.find_bypassed(service, gateway, reader)
    remedy = (
        "if every client of that gateway may call the predictor, and its policies admit these "
        f'calls, annotate the service with {ANNOTATION}: "{CONSENT}"'
    )
    return Obstacle(reason, remedy) if reason else None


def has_alias(service: InferenceService, reader: Reader) -> bool:
    """Return whether the service's alias is stored."""
    stored = reader.get(get_alias_ref(service))
    return stored is not None and service.owner.controls(stored)


def has_moved(service: InferenceService, reader: Reader) -> bool:
    """Return whether the published address or the transformer's pod template names the alias."""
    address = get_text(service.status, "address", "url").partition("://")[2]
    if service.spec.transformer is not None:
        ref = Ref(*DEPLOYMENT, service.namespace, service.object_name("transformer"))
        return has_service_reference(get_mapping(reader.get(ref), "spec"), get_route_name(service))
    return has_service_reference(address, get_route_name(service))


def applies_mesh_routes(
    service: InferenceService,
    labels: Mapping[str, str],
    annotations: Mapping[str, str],
    reader: Reader,
) -> bool:
    """Return whether a proxy routes the calls of such pods in the service's namespace."""
    namespace = mesh_proxies.get_namespace(service.namespace, reader)
    mode = mesh_proxies.get_istio_mode(namespace, labels, annotations)
    if mode == "ambient":  # without a waypoint, only connections are forwarded
        return _get_waypoint_label(service, mesh_proxies.USE_WAYPOINT, reader) not in ("", "none")
    reads_http_routes = find_traits(_select_provider(reader), reader).route_api == "HTTPRoute"
    return mode == "sidecar" or (
        reads_http_routes and mesh_proxies.has_other_sidecar(namespace, labels, annotations)
    )


def has_proxy(service: InferenceService, component: str, reader: Reader) -> bool:
    """Return whether a proxy routes the calls of the transformer or the explainer."""
    if getattr(service.spec, component) is None:
        return False
    return applies_mesh_routes(
        service, *alias_policies.read_pods(service, component, reader), reader
    )


def can_route_in_mesh(reader: Reader) -> bool:
    """Return whether the provider writes a mesh's routes. Other roles may not read Namespaces."""
    return find_traits(_select_provider(reader), reader).in_cluster_split == "mesh"


def check_mesh(service: InferenceService, reader: Reader) -> Obstacle | None:
    """Return what rules out a mesh's route, whichever proxies the callers have."""
    if not can_route_in_mesh(reader):
        return Obstacle("the provider writes no routes for a mesh", "")
    if configuration.is_headless(reader):
        return Obstacle(
            "callers of a headless Service connect directly to its pods",
            "set service.serviceClusterIPNone to false",
        )
    if _get_waypoint_label(service, mesh_proxies.INGRESS_USES_WAYPOINT, reader) == "true":
        return Obstacle(
            "the waypoint would split the gateway's requests a second time",
            f"remove the label {mesh_proxies.INGRESS_USES_WAYPOINT}",
        )
    if has_proxy(service, "explainer", reader) and not is_requested(service):
        return Obstacle(
            "the mesh would split the explainer's calls too",
            f'annotate the service with {ANNOTATION}: "true" to accept that',
        )
    return None


def _calls_with_tls(service: InferenceService) -> bool:
    """OpenShift AI's authenticating proxy requires it, and a transformer can ask for it."""
    containers = (service.spec.transformer.containers or ()) if service.spec.transformer else ()
    words = (
        word
        for item in containers
        for word in (*get_list(item, "command"), *get_list(item, "args"))
    )
    return is_openshift_auth_requested(service.raw) or bool(
        _USE_SSL.search(" ".join(map(str, words)))
    )


def _select_provider(reader: Reader) -> str:
    return deployment_modes.select_provider("Standard", configuration.load_ingress(reader), reader)


def _is_needed(service: InferenceService, reader: Reader) -> bool:
    if is_requested(service):
        return True
    if get_setting(service) == "false" or not reader.is_enabled(Switch.SPLIT_IN_CLUSTER):
        return False
    return service.knows_canaries or has_alias(service, reader) or has_moved(service, reader)


def _check_controller(service: InferenceService, reader: Reader) -> Obstacle | None:
    if not reader.settings.controller.routes.splits_in_cluster_calls:
        return Obstacle("the cluster runs KServe alone", "install ingressctl beside KServe")
    if not reader.is_enabled(Switch.PRUNE_STALE_ROUTES):  # the route would outlive its purpose
        return Obstacle("KServe compatibility is on", "use --compat better")
    if configuration.load_ingress(reader).disableIngressCreation:
        return Obstacle("route creation is disabled", "unset ingress.disableIngressCreation")
    if control_annotations.is_external(service.raw) and not is_requested(service):
        return Obstacle(
            "another tool sets the weights, and does not know the in-cluster route",
            f'annotate the service with {ANNOTATION}: "true", and have that tool set the weights '
            f"of route {get_route_name(service)} too",
        )
    return None


def _has_mesh_route(service: InferenceService, reader: Reader) -> bool:
    """The route does no harm without a proxy, so an owner may ask for it where none is known."""
    if not (service.knows_canaries or is_requested(service)) or check_mesh(service, reader):
        return False
    if applies_mesh_routes(service, {}, {}, reader) or has_proxy(service, "transformer", reader):
        return True
    return is_requested(service) and not mesh_proxies.get_namespace(service.namespace, reader)


def _get_waypoint_label(service: InferenceService, key: str, reader: Reader) -> str:
    """The predictor's Service has the labels of the spec, which override the namespace's."""
    namespace = mesh_proxies.get_namespace(service.namespace, reader)
    labels = {**labels_of(namespace), **service.labels, **(service.spec.predictor.labels or {})}
    return labels.get(key, "")
