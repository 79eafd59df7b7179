"""Check each connection between the controller and the pods that a rollout plan compares.

In Knative mode, a revision's Service leads to the activator, and to the revision's pods only while
they have spare burst capacity. The current version stands for its canary, so that a plan is checked
before it has one.
"""

from collections.abc import Iterator
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.knative import names, ports
from ingressctl.api.kserve import inferenceservices, rollouts
from ingressctl.api.kserve.inferenceservices import OPENSHIFT_AUTH_ANNOTATION, InferenceService
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core import naming
from ingressctl.core.kinds import KNATIVE_SERVICE, SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import headless
from ingressctl.core.routing.policy_index import Pods
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import CheckContext
from ingressctl.finding_codes import codes
from ingressctl.plan.explain.checks import authorization, mesh_path, outages
from ingressctl.plan.explain.checks.policy_rules import RequestAttributes
from ingressctl.plan.installation import controllers
from ingressctl.plan.routing import activator_path, connection_ends
from ingressctl.plan.routing.connection_ends import Client
from ingressctl.providers.istio import mesh
from ingressctl.sources import registry

_CONTROLLER, _ACTIVATOR = "the controller", "the activator"
_SERVICE_PORT = 80
_WHEN_BYPASSED = "once a revision has enough pods to bypass the activator"
_WHEN_COLD = "while a revision has no pods"
_USE_STEPS = "remove compare from the plan, and rely on its steps and gates"
_KEEP_ACTIVATOR = 'set autoscaling.knative.dev/target-burst-capacity: "-1" on the service'


class _Party(NamedTuple):
    """The pods at one end of a connection. Unless `is_known`, their namespace is the usual one."""

    name: str
    pods: mesh.Pods
    is_known: bool = True

    def to_client(self) -> Client:
        """Return the pods in the form that NetworkPolicies are evaluated for."""
        pods = Pods(self.pods.namespace, self.pods.labels, self.pods.has_all_labels)
        return Client(self.name, pods, is_assumed=not self.is_known)


class _Hop(NamedTuple):
    """One connection. `condition` says when the comparison makes it, or is "" for always."""

    source: _Party
    target: _Party
    condition: str = ""


def check(context: CheckContext) -> Iterator[Finding]:
    """Report what keeps the requests of a comparison from the models."""
    reader = context.reader
    get_sample = registry.BY_KIND[inferenceservices.KIND].commands.get_sample_request
    for owner, obj in context.list_objects(inferenceservices.KIND):
        plan = rollouts.read_plan(obj)
        if not (plan and plan.compare and (model := inferenceservices.parse_lenient(obj))):
            continue
        revision = _find_revision(model, plan.component, reader)
        service = revision or Ref(*SERVICE, owner.namespace, model.object_name("predictor"))
        path = plan.compare.path or (get_sample(obj, context.simulation)[0] if get_sample else "/")
        request = _describe_request(service, path, reader, is_revision=bool(revision))
        reported: set[tuple[Ref, ...]] = set()
        for hop in _list_hops(service, reader, is_revision=bool(revision)):
            findings = (
                _check_network(owner, hop, service, reader),
                _check_mesh(owner, hop, reader) or _check_credentials(owner, hop, request, reader),
                _check_headless(owner, hop, service, reader),
            )
            for finding in filter(None, findings):
                if not (hop.condition and finding.refs in reported):
                    reported.add(finding.refs)
                    yield finding
        if not reported and inferenceservices.is_openshift_auth_requested(obj):
            problem = f"{OPENSHIFT_AUTH_ANNOTATION} asks for a token, and the controller sends none"
            yield Finding.of(codes.COMPARISON_BLOCKED, owner, problem=problem, remedy=_USE_STEPS)


def _find_revision(model: InferenceService, component: str, reader: Reader) -> Ref | None:
    """Return the Service of a component's latest revision, or None in Standard mode."""
    name = model.object_name(component)
    owner = reader.get(Ref(*KNATIVE_SERVICE, model.namespace, name))
    if owner is None:
        return None
    latest = get_text(owner, "status", "latestCreatedRevisionName")
    return Ref(*SERVICE, model.namespace, latest or names.build_revision_name(name))


def _describe_request(
    service: Ref, path: str, reader: Reader, *, is_revision: bool
) -> RequestAttributes:
    host = naming.internal_host(service.name, service.namespace, reader.settings.cluster_domain)
    headers = {"content-type": "application/json"}
    if is_revision:
        headers["knative-serving-namespace"] = service.namespace
        headers["knative-serving-revision"] = service.name
    return RequestAttributes("POST", f"{host}:{_SERVICE_PORT}", path, headers)


def _list_hops(service: Ref, reader: Reader, *, is_revision: bool) -> Iterator[_Hop]:
    model = _Party("the model's pods", mesh_path.find_pods(service, reader))
    for controller in _list_controllers(reader):
        if not is_revision:
            yield _Hop(controller, model)
            continue
        activator, condition = _find_activator(reader), ""
        if activator_path.is_only_for_cold_starts(service, reader):
            yield _Hop(controller, model)
            condition = _WHEN_COLD
        yield from (_Hop(controller, activator, condition), _Hop(activator, model, condition))
        if not (condition or activator_path.is_always_in_path(service, reader)):
            yield _Hop(controller, model, _WHEN_BYPASSED)


def _list_controllers(reader: Reader) -> list[_Party]:
    if deployments := mesh_path.list_deployments("controller", reader):
        return [_Party(_CONTROLLER, mesh.Pods.of(obj)) for obj in deployments]
    usual = mesh.Pods("ingressctl", controllers.build_labels("controller"))
    return [_Party(_CONTROLLER, usual, is_known=False)]


def _find_activator(reader: Reader) -> _Party:
    if deployment := mesh_path.find_activator(reader):
        return _Party(_ACTIVATOR, mesh.Pods.of(deployment))
    usual = connection_ends.find_activator(reader).pods
    return _Party(_ACTIVATOR, mesh.Pods(usual.namespace, usual.labels), is_known=False)


def _get_port(hop: _Hop) -> int:
    return ports.HTTP if hop.target.name == _ACTIVATOR else 0


def _check_network(owner: Ref, hop: _Hop, service: Ref, reader: Reader) -> Finding | None:
    """Report a NetworkPolicy that blocks one connection of a comparison.

    It is only a warning, because not every cluster enforces NetworkPolicies.
    """
    if hop.target.name == _ACTIVATOR:
        servers = [connection_ends.find_activator_server(reader)]
    else:
        servers = connection_ends.list_servers(service, _SERVICE_PORT, reader)
    outage = outages.check_servers(hop.source.to_client(), servers, service, reader)
    if outage is None:
        return None
    policies = outage.finding.refs
    remedy = f"add a rule for this connection to {policies[0]}"
    is_knatives = policies[0].namespace == reader.settings.knative_namespace
    if hop.target.name == _ACTIVATOR and is_knatives and not outage.finding.is_minor:
        remedy = "set the chart's networkPolicy.knativeActivator to true"
    problem = f"{outage.reason} to {hop.target.name}"
    return _warn(hop, problem, remedy, owner, *policies).lower_if(outage.finding.is_minor)


def _find_identity(party: _Party, reader: Reader) -> str | None:
    """Return the namespace that policies see, "" outside the mesh, or None if that is unknown."""
    mode = mesh.get_mode(party.pods, reader)
    if mode == "unknown" or not party.is_known:
        return None
    return "" if mode == "outside" else party.pods.namespace


def _check_mesh(owner: Ref, hop: _Hop, reader: Reader) -> Finding | None:
    """Check the controller's connections. The activator's are checked for every revision."""
    identity, pods, port = _find_identity(hop.source, reader), hop.target.pods, _get_port(hop)
    if hop.source.name != _CONTROLLER or identity is None:
        return None
    if not identity and (policy := mesh.find_strict_policy(pods, reader, port)):
        problem = f"the controller is outside the mesh, and {policy} requires mutual TLS"
        remedy = mesh_path.JOIN_MESH
        if hop.condition:
            return _warn(hop, problem, remedy, owner, policy)
        return Finding.of(
            codes.COMPARISON_CANNOT_RUN, owner, policy, problem=problem, remedy=remedy
        )
    client = "the controller's comparison"
    denial = next(mesh_path.check_authorization(pods, identity, client, reader, port=port), None)
    if denial and hop.condition:
        problem = f"{denial.refs[0]} denies every request from {client} to {hop.target.name}"
        remedy = f"allow source namespace {identity}" if identity else mesh_path.JOIN_MESH
        return _warn(hop, problem, remedy, owner, *denial.refs)
    return denial


def _check_credentials(
    owner: Ref, hop: _Hop, request: RequestAttributes, reader: Reader
) -> Finding | None:
    identity, pods = _find_identity(hop.source, reader), hop.target.pods
    mode = mesh.get_mode(pods, reader)
    if mode == "outside" or (mode == "unknown" and not hop.target.is_known):
        return None
    caller = hop.source.pods.namespace if identity is None else identity
    if authorization.find_total_denial(pods.workload, caller, reader, _get_port(hop)):
        return None  # credentials would not help
    request = replace(
        request,
        namespace=identity or "",
        known_source=identity is not None,
        port=_get_port(hop),
        is_ambient=mode == "ambient",
    )
    policy = authorization.find_anonymous_denial(pods.workload, request, reader)
    if policy is None:
        return None
    problem = f"{policy} guards {hop.target.name}, and the controller sends no credentials"
    remedy = f"exempt the controller's ServiceAccount from that policy, or {_USE_STEPS}"
    if hop.source.name == _ACTIVATOR:  # exempting it would admit every client that it forwards
        remedy = _USE_STEPS
    elif not identity:
        remedy = f"{mesh_path.JOIN_MESH} and {remedy}"
    return _warn(hop, problem, remedy, owner, policy)


def _check_headless(owner: Ref, hop: _Hop, service: Ref, reader: Reader) -> Finding | None:
    has_sidecar = hop.source.is_known and mesh.get_mode(hop.source.pods, reader) == "sidecar"
    if not (has_sidecar and headless.is_headless(reader.get(service))):
        return None
    problem = f"the controller's sidecar cannot forward requests to the headless {service}"
    remedy = "set service.serviceClusterIPNone to false"
    return Finding.of(codes.COMPARISON_CANNOT_RUN, owner, problem=problem, remedy=remedy)


def _warn(hop: _Hop, problem: str, remedy: str, *refs: Ref) -> Finding:
    if hop.condition:
        problem = f"{hop.condition}, {problem}"
    if hop.condition == _WHEN_BYPASSED:
        remedy = f"{_KEEP_ACTIVATOR}, or {remedy}"
    return Finding.of(codes.COMPARISON_BLOCKED, *refs, problem=problem, remedy=remedy)
