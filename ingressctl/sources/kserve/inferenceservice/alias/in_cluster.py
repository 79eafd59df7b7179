"""Decide how calls from inside the cluster are split between a predictor and its canaries.

The predictor's Service leads only to the stable pods, so callers get another name. That *alias* is
an ExternalName Service for the cluster-local gateway, which has a weighted route for it. A service
gets its alias with its first canary and keeps it, because moving a caller restarts its pods.
Whenever no gateway may or can serve the alias, it *falls back* to the version with the largest
share. Its callers stay, and so does the gateway's route, at which some have open connections.

A caller whose proxy applies a mesh's routes does not have to move. Where the namespace shows such
proxies, the predictor's own Service therefore gets a weighted route too.

That route splits the first REST port and the first gRPC port. There is none for headless Services,
or if `istio.io/ingress-use-waypoint` would make the waypoint split the gateway's requests again.
Nor is there one if an explainer has a proxy, unless the owner sets the annotation. With headless
Services, the alias falls back through the Service `NAME-clusterip`.
"""

from collections.abc import Mapping

from ingressctl.api import containers, service_hosts
from ingressctl.api.annotations import keys
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.formats.network import urls
from ingressctl.api.kserve.inferenceservices import (
    KIND,
    InferenceService,
    is_openshift_auth_requested,
)
from ingressctl.api.records import replace
from ingressctl.api.refs import Kind, Ref
from ingressctl.api.switches import Switch
from ingressctl.core import control_annotations, naming
from ingressctl.core.calls import callers
from ingressctl.core.kinds import DEPLOYMENT, SERVICE
from ingressctl.core.model import Host
from ingressctl.core.provider import Provider
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.results.alias_probes import AliasProbeResult
from ingressctl.core.routing import alias_service, mesh_proxies
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import configuration, deployment_modes, domain_templates
from ingressctl.sources.kserve.inferenceservice.alias import (
    alias_policies,
    local_gateway,
    stored_alias,
)
from ingressctl.sources.kserve.inferenceservice.alias.local_gateway import LocalGateway, Obstacle

ANNOTATION = keys.SPLIT_IN_CLUSTER
ANNOTATION_PATH = f"metadata.annotations[{ANNOTATION}]"
INSTALL = "install ingressctl with values/rollouts.yaml, which leaves KServe's routes on"


class InClusterRouting(Value, frozen=True):
    """The gateway, if any, that splits a Standard-mode service's in-cluster calls."""

    candidate: LocalGateway | None = None
    """The gateway to probe, unless a setting or a policy rules out a route there."""
    has_mesh_route: bool = False
    obstacle: Obstacle | None = None
    """Why no gateway serves the alias, although the service needs one."""
    is_kept: bool = False
    """Whether the alias must answer even without a gateway, because it may have callers."""
    is_declined: bool = False
    """Whether the callers belong at the predictor's Service, by the owner's choice or for TLS."""
    probe_result: AliasProbeResult | None = None
    is_confirmed: bool = False
    """Whether the gateway passes the probe, or is trusted without one."""
    is_tested: bool = False
    """Whether it has ever done so. From then on, no probe reaches the model."""

    @property
    def alias_gateway(self) -> LocalGateway | None:
        """The gateway behind the alias, which splits the calls of every caller that names it."""
        return None if self.obstacle else self.candidate

    @property
    def gateway(self) -> LocalGateway | None:
        """The gateway behind the alias, if callers should use the alias."""
        return None if self.is_declined else self.alias_gateway

    @property
    def routed_gateway(self) -> LocalGateway | None:
        """The gateway that has the route. One that fails the probe keeps it, so it can recover."""
        return None if self.obstacle and self.obstacle.closes_route else self.candidate


NO_SPLIT = InClusterRouting()


def get_setting(service: InferenceService) -> str:
    """Return the annotation's value: "true", "gateway", "false" or ""."""
    return service.annotations.get(ANNOTATION, "").lower()


def is_requested(service: InferenceService) -> bool:
    """Return whether the service asks for the split, and so gets it even without a canary."""
    return get_setting(service) in ("true", alias_policies.CONSENT)


def get_route_name(service: InferenceService) -> str:
    """Return the name of the route and its alias."""
    return stored_alias.get_ref(service).name


def get_mesh_route_name(service: InferenceService, *, has_alias: bool) -> str:
    """Return the name of the mesh's route, which gets a suffix if the alias has the plain name."""
    return f"{get_route_name(service)}-mesh" if has_alias else get_route_name(service)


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


def select(service: InferenceService, reader: Reader) -> InClusterRouting:
    """Return how the service's in-cluster calls are split. Raises ConfigError."""
    return reader.memoized(service.raw, InClusterRouting, lambda: _decide(service, reader))


def resolve_service_name(
    service: InferenceService, component: str, predictor: str, reader: Reader
) -> str:
    """Return the Service that a component should call for `predictor`. "" is any other caller."""
    split = select(service, reader)
    is_staying = split.is_kept and not split.is_declined and has_moved(service, reader)
    if not (split.gateway or is_staying) or component == "explainer":
        return predictor
    if component and split.has_mesh_route and has_proxy(service, component, reader):
        return predictor
    return get_route_name(service)


def find_gateway(
    service: InferenceService, reader: Reader, mode: str = "Standard"
) -> LocalGateway | Obstacle:
    """Return the gateway that could serve the alias. Raises ConfigError."""
    is_checked = mode == "Standard" or not reader.settings.controller.routes.splits_in_cluster_calls
    obstacle = _check_controller(service, reader) if is_checked else None
    found = obstacle or local_gateway.find(service.namespace, reader, mode)
    if isinstance(found, Obstacle):
        return found
    return _check_name(service, reader.providers[found.provider].kinds[:1], reader) or found


def is_named(service: InferenceService, reader: Reader) -> bool:
    """Return whether a manifest names the alias, so that the controller cannot move that caller."""
    return any(callers.list_callers(service, get_route_name(service), reader))


def is_announced(service: InferenceService, reader: Reader) -> bool:
    """Return whether the alias has callers that the controller has not sent there."""
    return is_requested(service) or is_named(service, reader)


def may_be_called(service: InferenceService, reader: Reader) -> bool:
    """Return whether the alias is named or requested, or exists and so may have callers."""
    return is_announced(service, reader) or stored_alias.find(service, reader) is not None


def has_moved(service: InferenceService, reader: Reader) -> bool:
    """Return whether the published address or the transformer's pod template names the alias."""
    if service.spec.transformer is None:
        host = urls.get_host(get_text(service.status, "address", "url"))
        return service_hosts.resolve(host, service.namespace) == stored_alias.get_ref(service)
    stored = reader.get(Ref(*DEPLOYMENT, service.namespace, service.object_name("transformer")))
    return stored is not None and stored_alias.is_in_transformer(stored, service)


def read_transformer_flag(service: InferenceService, name: str) -> str:
    """Return the value of a flag of the transformer's first container, or ""."""
    listed = list_items(get_mapping(service.raw, "spec", "transformer"), "containers")
    return containers.get_flag(next(iter(listed), {}), name)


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
        return bool(alias_policies.find_waypoint(service, reader))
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
    if reader.settings.has_only_rollouts:
        return False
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
    label = alias_policies.read_service_label(service, mesh_proxies.INGRESS_USES_WAYPOINT, reader)
    if label == "true":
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
    """Return whether the predictor is called over TLS, as OpenShift AI's proxy requires."""
    uses_ssl = read_transformer_flag(service, "predictor_use_ssl").lower()
    return is_openshift_auth_requested(service.raw) or uses_ssl.startswith(("t", "y", "on", "1"))


def _select_provider(reader: Reader) -> str:
    return deployment_modes.select_provider("Standard", configuration.load_ingress(reader), reader)


def _decide(service: InferenceService, reader: Reader) -> InClusterRouting:
    is_declined = get_setting(service) == "false"
    is_in_use = bool(stored_alias.find(service, reader)) or is_named(service, reader)
    may_have_callers = is_in_use or is_requested(service) or has_moved(service, reader)
    is_needed = is_requested(service) or (
        not is_declined
        and reader.is_enabled(Switch.SPLIT_IN_CLUSTER)
        and (service.knows_canaries or may_have_callers)
    )
    if not (is_needed or (is_in_use and _check_writer(reader) is None)):
        return NO_SPLIT
    is_writable = not (_check_writer(reader) or _check_name(service, (), reader))
    split = InClusterRouting(
        has_mesh_route=is_needed and _has_mesh_route(service, reader),
        is_kept=may_have_callers and is_writable,
        is_declined=not is_needed,
    )
    found = _check_release(service, reader) or find_gateway(service, reader)
    if isinstance(found, Obstacle):
        return replace(split, obstacle=found)
    if _calls_with_tls(service):
        reason = "the predictor is called over TLS, which the cluster-local gateway would not pass"
        return replace(split, obstacle=Obstacle(reason, "use Knative mode"), is_declined=True)
    split = replace(
        split, is_tested=stored_alias.read_tested_gateway(service, reader) == found.host
    )
    hosts = [host.name for host in list_alias_hosts(service, reader)]
    has_consent = _has_consent(service, found, reader)
    obstacle = alias_policies.check(service, found, hosts, reader, has_consent=has_consent)
    if obstacle is None:
        return _apply_probe(service, replace(split, candidate=found, is_kept=True), found, reader)
    if split.is_tested and not (obstacle.closes_route or is_declined):
        note = f'the gateway keeps the route for open connections, until {ANNOTATION} is "false"'
        obstacle = replace(obstacle, reason=f"{obstacle.reason} ({note})")
        return replace(split, obstacle=obstacle, candidate=found)
    return replace(split, obstacle=replace(obstacle, closes_route=True))


def _has_consent(service: InferenceService, gateway: LocalGateway, reader: Reader) -> bool:
    """Return whether the owner accepts the gateway as the predictor's client.

    The built-in gateway never had another way to split, so "true" has always meant the alias.
    """
    is_built_in = find_traits(gateway.provider, reader).in_cluster_split == "gateway"
    return get_setting(service) == alias_policies.CONSENT or (is_built_in and is_requested(service))


def _apply_probe(
    service: InferenceService, split: InClusterRouting, gateway: LocalGateway, reader: Reader
) -> InClusterRouting:
    """Return the split with the probe's verdict."""
    if alias_policies.is_protected(service):  # the probe has no key
        return replace(split, is_confirmed=True)
    recorded = stored_alias.read_result(service, reader)
    result = reader.snapshot.alias_probes.get_result(service.raw, gateway.host, recorded)
    if result.verdict == "Pending":
        is_there = stored_alias.read_gateway_host(service, reader) == gateway.host
        return replace(split, is_confirmed=split.is_tested and is_there)
    obstacle = None
    if result.verdict in ("Unreachable", "Failed"):
        remedy = f"let {gateway.service} pass the requests for the alias"
        obstacle = Obstacle(result.text, remedy, fails_calls=result.verdict == "Failed")
    elif result.verdict == "Denied" and not _has_consent(service, gateway, reader):
        obstacle = Obstacle(result.text, alias_policies.GIVE_CONSENT, fails_calls=True)
    elif result.verdict == "NotSent" and not (is_requested(service) or split.is_tested):
        remedy = (
            "if the cluster-local gateway works for the callers, annotate the service with "
            f'{ANNOTATION}: "true"'
        )
        # What stops the controller may be a policy that the gateway would bypass.
        obstacle = Obstacle(result.text, remedy, closes_route=True)
    split = replace(split, probe_result=result, is_tested=split.is_tested or obstacle is None)
    return replace(split, obstacle=obstacle, is_confirmed=obstacle is None)


def _check_name(
    service: InferenceService, route_kinds: tuple[Kind, ...], reader: Reader
) -> Obstacle | None:
    """Return the object of another owner that has the name of the alias or its route."""
    for kind in (SERVICE, *route_kinds, KIND):
        ref = Ref(*kind, service.namespace, get_route_name(service))
        stored = reader.get(ref)
        if stored is not None and (kind == KIND or not alias_service.is_own(stored, service.owner)):
            return Obstacle(f"{ref} has the name of the alias", f"rename or delete {ref}")
    return None


def _check_release(service: InferenceService, reader: Reader) -> Obstacle | None:
    """Return the uninstall that is about to delete the gateway, or to leave its route behind."""
    if not stored_alias.is_released(service, reader):
        return None
    alias, key = stored_alias.get_ref(service), alias_service.RELEASED
    remedy = f"if it stays, run kubectl annotate service {alias.name} -n {alias.namespace} {key}-"
    return Obstacle("ingressctl is being uninstalled", remedy, closes_route=True)


def _check_writer(reader: Reader) -> Obstacle | None:
    """Return why no controller writes an alias."""
    if not reader.settings.controller.routes.splits_in_cluster_calls:
        return Obstacle("only KServe writes routes", INSTALL)
    if not reader.is_enabled(Switch.PRUNE_STALE_ROUTES):  # the route would outlive its purpose
        return Obstacle("KServe compatibility is on", "use --compat better")
    return None


def _check_controller(service: InferenceService, reader: Reader) -> Obstacle | None:
    if obstacle := _check_writer(reader):
        return obstacle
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
    """Return whether a service gets a mesh route that splits calls to its predictor.

    The route does no harm without a sidecar, so an owner may request it where none is known.
    """
    if not (service.knows_canaries or is_requested(service)):
        return False
    if _check_controller(service, reader) or check_mesh(service, reader):
        return False
    if applies_mesh_routes(service, {}, {}, reader) or has_proxy(service, "transformer", reader):
        return True
    return is_requested(service) and not mesh_proxies.get_namespace(service.namespace, reader)
