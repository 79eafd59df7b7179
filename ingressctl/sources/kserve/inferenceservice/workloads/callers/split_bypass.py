"""Find traffic that reaches the stable predictor without passing the canary split.

Canaries take no load off the stable predictor for such traffic, so it gives up no pod to them.
Only callers that can be derived from the cluster's objects are found.

The condition `CanaryBypassed` has one of these reasons. For the first three, the predictor keeps
all its pods.

- `NoCallerIsSplit`: no known caller is split, as with an Ingress. The status lists the one version
  that serves, the webhook refuses a higher share, and `canary promote` refuses a canary that has a
  share.
- `CallersMoving`: the callers have yet to follow the alias to the gateway. `ingressctl wait` waits
  for them.
- `CallersNotSplit`: some known callers reach only one version.
- `AddressNotSplit`: the public hosts are split, but `status.address` is not.
- `ExplainerUsesStable`: explanations come from the stable model.
"""

from collections.abc import Iterator

from ingressctl.api import calls
from ingressctl.api.calls import Call
from ingressctl.api.formats.mappings import list_items
from ingressctl.api.kserve.inferenceservices import InferenceService, parse_lenient
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of
from ingressctl.api.switches import Switch
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core import control_annotations
from ingressctl.core.access import policy
from ingressctl.core.calls import callers
from ingressctl.core.model import MESH, Host, HostGroup, Route
from ingressctl.core.provider import get_traits
from ingressctl.core.provider_support.installed import suggest_providers
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import mesh_proxies
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.core.values import Value
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import (
    configuration,
    domain_templates,
    provider_moves,
    visibility,
)
from ingressctl.sources.kserve.inferenceservice import service_ports
from ingressctl.sources.kserve.inferenceservice.alias import alias_moves, in_cluster, stored_alias
from ingressctl.sources.kserve.inferenceservice.alias.in_cluster import InClusterRouting
from ingressctl.sources.kserve.inferenceservice.workloads.callers import caller_edits, used_backends

TRANSFORMER = "the transformer"
ALL_CALLERS = "all callers in the cluster"


class Bypass(Value, frozen=True):
    """A caller whose requests all reach one version, and the fix."""

    caller: str
    remedy: str
    ref: Ref | None = None
    """The object that makes the calls, if it is known."""
    command: str = ""
    """The command that applies the remedy, if there is one."""
    canary: str = ""
    """The canary that gets all its requests, if the alias falls back to one."""
    provider: str = ""
    """The provider, if its lack of weights is the cause."""
    needs_edit: bool = False
    """Whether only the user can end it. A gateway or a route, in contrast, may yet become ready."""

    @property
    def help(self) -> str:
        """The remedy with its command."""
        if not self.command:
            return self.remedy
        return f"{self.remedy} in the manifest, or if you apply none, with `{self.command}`"

    def to_finding(self, service: InferenceService) -> Finding:
        """Return the warning for the service whose split is bypassed."""
        is_transformer = self.caller == TRANSFORMER
        return Finding.of(
            codes.CANARY_BEHIND_TRANSFORMER
            if is_transformer
            else codes.CANARIES_BYPASSED_IN_CLUSTER,
            *dict.fromkeys((service.ref, self.ref or service.ref)),
            path="spec.canary",
            caller=self.caller,
            version=f"canary {self.canary}" if self.canary else "the stable predictor",
            effect="are not split" if self.canary else "never reach a canary",
            remedy=self.help,
            provider=self.provider,
        )


def is_bypassed(service: InferenceService, reader: Reader) -> bool:
    """Return whether known traffic avoids a Standard-mode service's split. Raises ConfigError."""
    names = provider_moves.list_in_use("Standard", configuration.load_ingress(reader), reader)
    if any(_lacks_weights(name, reader) for name in names):
        return True
    return any(find_bypasses(service, reader)) or is_moving(service, reader)


def find_total_bypass(service: InferenceService, reader: Reader) -> Bypass | None:
    """Return the cause if no known caller can reach a canary. Raises ConfigError."""
    provider, *_ = provider_moves.list_in_use(
        "Standard", configuration.load_ingress(reader), reader
    )
    if _lacks_weights(provider, reader):
        remedy = suggest_providers(lambda other: bool(get_traits(other).in_cluster_split))
        remedy = f"provider {provider} has no weights; {remedy}"
        return Bypass("all callers", remedy, provider=provider, needs_edit=True)
    bypasses = list(find_bypasses(service, reader))
    split = in_cluster.select(service, reader)
    if split.alias_gateway and in_cluster.is_named(service, reader):
        return None
    has_all = any(item.trafficPercent >= FULL_PERCENT for item in service.canaries)
    is_exact = has_all and split.is_kept and PLAN_ANNOTATION not in service.annotations
    if is_exact and find_fallback_canary(service, reader):
        return None
    for bypass in bypasses:
        if bypass.caller in (TRANSFORMER, ALL_CALLERS):
            return bypass
    # KServe's address leads to the stable pods, so only the known callers could use the alias.
    if _has_only_kserves_address(service, reader):
        known = {caller.ref for caller in _list_callers(service, reader)}
        if bypasses and known <= {bypass.ref for bypass in bypasses}:
            return bypasses[0]
    return None


def find_fallback_canary(service: InferenceService, reader: Reader) -> str:
    """Return the canary that gets all calls of the alias's callers if those avoid the gateway."""
    if not (in_cluster.is_named(service, reader) or in_cluster.has_moved(service, reader)):
        return ""
    shares = {str(item.predictor.name): item.trafficPercent for item in service.canaries}
    shares = {"": FULL_PERCENT - sum(shares.values()), **shares}
    return max(shares, key=shares.__getitem__)


def find_bypasses(service: InferenceService, reader: Reader) -> Iterator[Bypass]:
    """Yield the in-cluster callers that avoid the split. Raises ConfigError."""
    split = in_cluster.select(service, reader)
    is_private = service.spec.transformer is None and _is_cluster_local(service, reader)
    if is_private and not is_address_split(service, reader):
        canary = find_fallback_canary(service, reader)
        remedy, needs_edit = describe_remedy(service, reader), _is_split_off(service, reader)
        yield Bypass(ALL_CALLERS, remedy, canary=canary, needs_edit=needs_edit)
        return
    alias = in_cluster.get_route_name(service)
    known = list(_list_callers(service, reader))
    if not split.alias_gateway:  # the alias leads to one version
        known += (
            call
            for call in callers.list_callers(service, alias, reader)
            if call.kind != "explainer"
        )
    for caller in known:
        if bypass := _check_caller(caller, service, split, reader):
            yield bypass
    is_announced = in_cluster.is_announced(service, reader)
    if _has_only_kserves_address(service, reader) and not (known or is_announced):
        url = f"http://{domain_templates.format_internal_host(service, alias, reader)}"
        yield Bypass(
            "the clients of KServe's status.address",
            f"have them call {url}, and confirm that with the annotation "
            f'{in_cluster.ANNOTATION}: "true"',
            needs_edit=not split.has_mesh_route,
        )


def check_transformer(service: InferenceService, reader: Reader) -> str:
    """Return the fix if the transformer would avoid a canary, otherwise "". Raises ConfigError."""
    # A plan is checked before its first canary exists.
    expected = service if service.knows_canaries else _with_canary(service)
    found = (item for item in find_bypasses(expected, reader) if item.caller == TRANSFORMER)
    return next((bypass.help for bypass in found), "")


def is_explainer_stable(service: InferenceService, reader: Reader) -> bool:
    """Return whether the service has an explainer that calls only the stable predictor."""
    found = callers.list_callers(service, service.object_name("predictor"), reader)
    own = (caller for caller in found if caller.ref == service.ref)
    explainer = next((caller for caller in own if caller.kind == "explainer"), None)
    split = in_cluster.select(service, reader)
    if explainer is None or find_explained_canary(service, service.status, reader):
        return False
    return not is_meshed(service, split, explainer, reader)


def find_explained_canary(service: InferenceService, status: Raw, reader: Reader) -> str:
    """Return the Service of a canary that has all traffic, if the explainer is to follow it."""
    is_managed = "workloads" in reader.settings.write and reader.is_enabled(Switch.SPLIT_IN_CLUSTER)
    own = (call for call in calls.list_calls(service.raw) if call.kind == "explainer")
    if (
        not is_managed
        or all(call.host for call in own)
        or control_annotations.is_external(service.raw)
    ):
        return ""
    for item in list_items(status, "canaryStatuses"):
        if item.get("ready") and item.get("trafficPercent") == FULL_PERCENT:
            is_served = find_total_bypass(service, reader) is None
            return service.build_predictor_name(str(item.get("name"))) if is_served else ""
    return ""


def is_address_split(service: InferenceService, reader: Reader) -> bool:
    """Return whether the calls of the address that ingressctl publishes are split."""
    split = in_cluster.select(service, reader)
    return split.gateway is not None or is_meshed(service, split, None, reader)


def is_moving(service: InferenceService, reader: Reader) -> bool:
    """Return whether the callers of the alias have yet to arrive at its gateway."""
    split, has_moved = in_cluster.select(service, reader), in_cluster.has_moved(service, reader)
    if not split.alias_gateway:
        return False
    is_new = not (split.is_confirmed or stored_alias.find(service, reader))
    is_called = has_moved or in_cluster.is_announced(service, reader)
    if is_called and (is_new or stored_alias.may_miss_gateway(service, reader)):
        return True
    known = [caller for caller in _list_callers(service, reader) if not caller.host]
    component = "transformer" if service.spec.transformer is not None else ""
    is_managed = "workloads" in reader.settings.write and bool(known or not component)
    is_sent = is_managed and bool(in_cluster.resolve_service_name(service, component, "", reader))
    if component:
        is_sent = is_sent or stored_alias.is_in_transformer(service.raw, service)
        running = alias_moves.iter_running(service, component, reader) if is_sent else ()
        return not all(stored_alias.is_in_transformer(pod, service) for pod in running)
    if not (is_sent and "address" in service.status):
        return False
    # Only the update that moves a graph counts, and not a later one.
    alias = in_cluster.get_route_name(service)
    graphs = (reader.get(call.ref) for call in known if call.kind == "graph" and read_move(service))
    moving = (used_backends.is_router_moving(obj, alias, reader) for obj in graphs if obj)
    return not has_moved or any(moving)


def read_move(service: InferenceService) -> str:
    """Return the status's message if the controller is moving the callers, otherwise ""."""
    reported = conditions.get_condition(service.status, conditions.CANARY_BYPASSED)
    is_reported = reported.get("reason") == conditions.CALLERS_MOVING
    return str(reported.get("message")) if is_reported else ""


def describe_remedy(service: InferenceService, reader: Reader) -> str:
    """Return how a service without an alias gets one, or else how its calls can be split."""
    if in_cluster.get_setting(service) == "false":
        return f"remove the annotation {in_cluster.ANNOTATION}"
    obstacle = in_cluster.select(service, reader).obstacle
    if obstacle is None and not reader.settings.controller.routes.splits_in_cluster_calls:
        return in_cluster.INSTALL
    if obstacle is None:
        return f"enable the compatibility switch {Switch.SPLIT_IN_CLUSTER.label}"
    return f"{obstacle.reason}; {obstacle.remedy}{describe_mesh(service, reader)}"


def describe_mesh(service: InferenceService, reader: Reader) -> str:
    """Return a clause on how the mesh could split the calls, if the namespace is in one."""
    if not in_cluster.can_route_in_mesh(reader):
        return ""
    namespace = mesh_proxies.get_namespace(service.namespace, reader)
    mode = mesh_proxies.get_istio_mode(namespace, {}, {})
    if mode not in ("sidecar", "ambient"):
        return ""
    if obstacle := in_cluster.check_mesh(service, reader):
        return f"; or {obstacle.remedy}, because {obstacle.reason}" if obstacle.remedy else ""
    if not in_cluster.applies_mesh_routes(service, {}, {}, reader):
        return f"; or give the namespace a waypoint with the label {mesh_proxies.USE_WAYPOINT}"
    return "; or give the caller a sidecar, and check that the mesh accepts the in-cluster route"


def _is_split_off(service: InferenceService, reader: Reader) -> bool:
    """Return whether the set-up or a setting rules out a split of the calls in the cluster."""
    can_split = reader.settings.controller.routes.splits_in_cluster_calls
    is_enabled = can_split and reader.is_enabled(Switch.SPLIT_IN_CLUSTER)
    return not is_enabled or in_cluster.get_setting(service) == "false"


def _with_canary(service: InferenceService) -> InferenceService:
    return service.with_raw({**service.raw, "status": {**service.status, "canaryStatuses": []}})


def _lacks_weights(name: str, reader: Reader) -> bool:
    return name in reader.providers and "weights" not in reader.providers[name].capabilities


def _list_callers(service: InferenceService, reader: Reader) -> Iterator[Call]:
    """Yield the callers to split. An explainer needs all its answers from one model."""
    found = callers.list_callers(service, service.object_name("predictor"), reader)
    return (caller for caller in found if caller.kind != "explainer")


def _is_cluster_local(service: InferenceService, reader: Reader) -> bool:
    return visibility.is_unexposed(service, configuration.load_ingress(reader), reader)


def _has_only_kserves_address(service: InferenceService, reader: Reader) -> bool:
    """Return whether a private service's status.address is KServe's, and nothing splits it."""
    if not reader.settings.controller.shares_status or service.spec.transformer is not None:
        return False
    split = in_cluster.select(service, reader)
    return _is_cluster_local(service, reader) and not is_meshed(service, split, None, reader)


def _check_caller(
    caller: Call, service: InferenceService, split: InClusterRouting, reader: Reader
) -> Bypass | None:
    if is_meshed(service, split, caller, reader):
        return None
    subject = caller.describe(service.ref)
    if split.gateway is None:
        is_moved = not caller.host and in_cluster.has_moved(service, reader)
        is_on_alias = split.is_kept and (is_moved or caller.target == stored_alias.get_ref(service))
        canary = find_fallback_canary(service, reader) if is_on_alias else ""
        remedy, needs_edit = describe_remedy(service, reader), _is_split_off(service, reader)
        return Bypass(subject, remedy, caller.ref, canary=canary, needs_edit=needs_edit)
    if caller.is_component and split.has_mesh_route and has_proxy(service, caller, reader):
        name = in_cluster.get_mesh_route_name(service, has_alias=True)
        return Bypass(subject, f"check that the mesh accepts route {name}", caller.ref)
    settings = reader.settings
    follows_address = "workloads" in settings.write or (
        caller.kind == "mapping" and settings.replaces_serving
    )
    if follows_address and not caller.host:
        return None
    remedy, command = caller_edits.describe(caller, service, reader)
    return Bypass(subject, remedy, caller.ref, command, needs_edit=not split.has_mesh_route)


def is_meshed(
    service: InferenceService, split: InClusterRouting, caller: Call | None, reader: Reader
) -> bool:
    """Return whether the mesh's route splits a caller's requests. None is any pod beside it."""
    if not split.has_mesh_route:
        return False
    return has_proxy(service, caller, reader) and not _is_mesh_route_refused(service, split, reader)


def has_proxy(service: InferenceService, caller: Call | None, reader: Reader) -> bool:
    """Return whether a mesh's routes apply to a caller. None is any pod beside the service."""
    if caller is None:
        return in_cluster.applies_mesh_routes(service, {}, {}, reader)
    if caller.kind == "mapping":  # no gateway has a sidecar, except for the second hop
        is_forwarded = reader.settings.has_second_hop and policy.requires_credentials(service.raw)
        return is_forwarded and reader.settings.has_gateway_sidecar
    obj = service.raw if caller.ref == service.ref else reader.get_manifest(caller.ref) or {}
    if caller.is_component:
        owner = parse_lenient(obj)
        return owner is not None and in_cluster.has_proxy(owner, caller.kind, reader)
    metadata = labels_of(obj), annotations_of(obj)
    if caller.ref.namespace == service.namespace:
        return in_cluster.applies_mesh_routes(service, *metadata, reader)
    namespace = mesh_proxies.get_namespace(caller.ref.namespace, reader)
    return mesh_proxies.get_istio_mode(namespace, *metadata) == "sidecar"


def _is_mesh_route_refused(
    service: InferenceService, split: InClusterRouting, reader: Reader
) -> bool:
    """Return whether the service's stored mesh route is reported as rejected.

    An outdated status does not count, or every weight change would resize the predictor.
    """
    name = service.object_name("predictor")
    host = Host(domain_templates.format_internal_host(service, name, reader), reach="local")
    entry = replace(MESH, port=service_ports.COMMON_PORT)
    own = in_cluster.get_mesh_route_name(service, has_alias=split.is_kept)
    provider = in_cluster.find_provider(reader)
    if provider is None or not reader.exists(Ref(*provider.kinds[0], service.namespace, own)):
        return False
    route = Route(
        service.ref._replace(name=own), service.owner, (HostGroup((host,), (entry,), ()),)
    )
    return provider.readiness(route, reads=reader).ready is False
