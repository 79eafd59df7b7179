"""Report the policies, timeouts and retries that affect a traced request."""

from collections.abc import Iterator

from ingressctl.api import service_hosts
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, controller_of, labels_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.compat import differences
from ingressctl.core.controllers import remedies
from ingressctl.core.model import Service
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.core.table import Hop, NoRoute, Table, TableRule
from ingressctl.extensions.second_hop.envoy_hop import ENVOY
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import knative_services
from ingressctl.plan.explain.checks import (
    authorization,
    backend_checks,
    mesh_path,
    proxy_extensions,
    timeout_order,
)
from ingressctl.plan.explain.model import Attempt, Leaf, iter_leaves, walk
from ingressctl.plan.routing.gateway_topology import GatewayTopology
from ingressctl.providers.istio import gateways, workloads

_COMPONENT_LABELS = {"component", "serving.kserve.io/inferenceservice"}


def check_match(table: Table, entry: str, result: Hop | NoRoute) -> Iterator[Finding]:
    """Yield the table's findings about this gateway and the routes that were evaluated."""
    evaluated = {loss.source for loss in result.losers}
    evaluated |= {result.rule.source} if isinstance(result, Hop) else set()
    yield from table.list_findings(evaluated, entry)
    for loss in result.losers:
        if loss.broken:
            yield Finding.of(codes.INVALID_REGEX, loss.source, path=loss.rule, text=loss.reason)
    if isinstance(result, Hop) and result.rule.note:
        yield Finding.of(codes.NOT_EVALUATED, result.rule.source, what=result.rule.note)


def check_path(attempt: Attempt, topology: GatewayTopology) -> Iterator[Finding]:
    """Check policies, timeouts and retries from the first gateway to the backends."""
    has_policies = _has_mesh_policies(topology.reader)
    for hop in walk(attempt):
        if has_policies:
            yield from _check_gateway_policies(hop, topology, forwarded=hop is not attempt)
        yield from _check_retries(hop, topology.reader)
        yield from backend_checks.check(hop, topology)
    for leaf in iter_leaves(attempt):
        if not leaf.status:
            yield from timeout_order.check(leaf)
        yield from timeout_order.check_callers(leaf, topology.reader.snapshot)
        if leaf.share and has_policies:
            yield from _check_backend_policies(leaf, topology)


def _check_gateway_policies(
    hop: Attempt, topology: GatewayTopology, *, forwarded: bool
) -> Iterator[Finding]:
    reader = topology.reader
    # The pod labels of a private Gateway that is not in the input would only be a guess.
    if hop.entry not in topology.private or gateways.find(hop.entry, reader):
        is_inside = topology.is_called_inside(hop.entry, hop.request.bare_host)
        route = hop.answer.rule.source if isinstance(hop.answer, Hop) else None
        yield from authorization.check_gateway(
            hop.entry, hop.request, reader=reader, forwarded=forwarded or is_inside, route=route
        )
        pods = authorization.find_gateway_pods(hop.entry, reader)
        yield from proxy_extensions.check(pods, hop.request, reader, hop.entry)


def _has_mesh_policies(reader: Reader) -> bool:
    return mesh_path.has_policies(reader) or any(map(reader.has_any, proxy_extensions.KINDS))


def _check_retries(hop: Attempt, reader: Reader) -> Iterator[Finding]:
    """Report a rule that retries the request.

    Retries matter only if the request reaches a backend, and they do not explain why another
    request fails.
    """
    if not (isinstance(hop.answer, Hop) and hop.answer.rule.retries and hop.branches):
        return
    if any(leaf.share and not leaf.status for leaf in iter_leaves(hop)):
        rule = hop.answer.rule
        yield Finding.of(
            codes.IMPLICIT_RETRIES,
            rule.source,
            entry=hop.entry,
            method=hop.request.method,
            attempts=rule.retries,
            remedy=_suggest_no_retries(hop.provider, rule, reader),
        )


def _suggest_no_retries(provider: str, rule: TableRule, reader: Reader) -> str:
    """Return the advice for disabling a rule's retries.

    A controller would undo an edit of its route.
    """
    route_api, route = find_traits(provider, reader).route_api, reader.get(rule.source)
    is_generated = route is None or controller_of(route) is not None
    name = rule.name.partition(".match")[0]
    if route_api == "VirtualService" and not is_generated:
        return f"set retries.attempts: 0 in {name}"
    mesh_wide = "set defaultHttpRetryPolicy.attempts: 0 in Istio's meshConfig"
    if rule.source.kind == "HTTPRoute" and not is_generated:
        return f"set retry.attempts: 0 in {name}; before Gateway API 1.7, {mesh_wide}"
    if route_api in ("VirtualService", "HTTPRoute"):
        return mesh_wide
    if not is_generated:
        return f"remove the retry policy of {name}"
    switch = remedies.TURN_ON_SWITCH.fill(name=differences.get_name(Switch.CONTOUR_SAFE_RETRIES))
    return remedies.offer(
        reader.settings.controller, switch, "make the model's requests idempotent"
    )


def _check_backend_policies(leaf: Leaf, topology: GatewayTopology) -> Iterator[Finding]:
    """Evaluate a backend's policies for the request that it receives after rewrites."""
    branch, last, reader = leaf.branch, leaf.attempts[-1], topology.reader
    if branch is None or branch.status or not isinstance(last.answer, Hop):
        return
    target = branch.split.target
    at_gateway = bool(topology.find_gateway(target))
    if at_gateway:  # the trace ended early, so the Host identifies the backend
        ref = service_hosts.parse_local(branch.host, reader.settings.cluster_domain)
    else:
        ref = target.ref if isinstance(target, Service) else None
    if ref is None:
        return
    caller = mesh_path.find_istio_caller(last.entry, reader)
    if last.provider == ENVOY:
        caller = mesh_path.find_envoy_caller(reader)
    is_knative = at_gateway or "knative-serving-revision" in branch.headers
    request = replace(last.request, host=branch.host, path=leaf.path, headers=branch.headers)
    pods, activator = _find_backend_pods(ref, reader), mesh_path.find_activator(reader)
    if is_knative:
        yield from mesh_path.check_activator_hops(ref, caller, reader)
    if last.provider == ENVOY:
        yield from mesh_path.check_envoy_hop(ref, reader)
    elif find_traits(last.provider, reader).route_api == "VirtualService" and not at_gateway:
        proxy = authorization.find_gateway_pods(last.entry, reader)
        yield from mesh_path.check_istio_hop(ref, branch.split, caller, proxy, reader)
    yield from proxy_extensions.check(pods, request, reader)
    yield from authorization.check_backend(
        ref.namespace,
        request,
        knative=is_knative,
        reader=reader,
        pods=pods,
        caller=caller,
        activator=ref_of(activator).namespace if activator else "",
    )


def _find_backend_pods(service: Ref, reader: Reader) -> workloads.Workload:
    selector = get_spec(reader.get(service) or {}).get("selector") or {}
    owner = knative_services.find_revision_owner(service, reader.snapshot)
    if owner and not selector:
        selector = {
            "app": service.name,
            **labels_of(get_spec(owner).get("template") or {}),
            "serving.knative.dev/service": ref_of(owner).name,
            "serving.knative.dev/revision": service.name,
        }
    pods, stored = workloads.find(selector, reader, service.namespace), reader.get(service) or {}
    if pods.has_all_labels or not controller_of(stored):
        return pods
    # In Standard mode, KServe gives these labels to both a component's Service and its pods.
    shared = {key: value for key, value in labels_of(stored).items() if key in _COMPONENT_LABELS}
    return (
        replace(pods, labels={**shared, **pods.labels})
        if shared.keys() == _COMPONENT_LABELS
        else pods
    )
