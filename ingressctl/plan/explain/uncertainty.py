"""Detect when a gateway's answer depends on something that is not modelled.

That is the case for:

- a delegate that is not in the input;
- JWT claims, or labels or a namespace of the proxy that the input does not show;
- an EnvoyFilter that patches routes, an AIGatewayRoute, an LLMInferenceService without its configs,
  or a standalone Knative Route that the `envoy` provider serves, unless Serving is simulated;
- a ServiceEntry, or a TCP or TLS port without a matching VirtualService.
"""

from collections.abc import Iterator
from contextlib import suppress

from ingressctl.api.formats.mappings import get_list, get_text, list_items
from ingressctl.api.formats.regexes import re2
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_of, owner_of, ref_of
from ingressctl.core.kinds import (
    ENVOY_FILTER,
    GATEWAY,
    INGRESS,
    KNATIVE_INGRESS,
    KNATIVE_ROUTE,
    LLM_INFERENCE_SERVICE,
)
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.core.table import Hop, NoRoute, Request, Table, TableRule, host_matches, mismatch
from ingressctl.plan.checks import match_order
from ingressctl.providers.gateway_api import emit, route_conditions
from ingressctl.providers.ingress import read as ingresses
from ingressctl.providers.istio import gateways

_SERVICE_ENTRY = ("networking.istio.io", "ServiceEntry")
_AI_GATEWAY_ROUTE = ("aigateway.envoyproxy.io", "AIGatewayRoute")
_ROUTE_PATCHES = ("HTTP_ROUTE", "VIRTUAL_HOST", "ROUTE_CONFIGURATION")


def describe(table: Table, request: Request, answer: Hop | NoRoute, reader: Reader) -> str:
    """Return why the gateway may answer differently, or ""."""
    undecided = list_undecided_rules(table, request, answer)
    reasons = [f"{rule.source} {rule.name} {reason}" for rule, reason in undecided]
    if isinstance(answer, NoRoute):
        reasons += (
            f"{ref_of(obj)} may route this request and is not evaluated"
            for obj in _list_unread_routes(table, request, reader)
        )
        if not answer.virtual_host and _is_opaque_port(request, reader):
            reasons.append(f"port {request.port} forwards connections without reading HTTP")
    elif answer.rule.source.group == GATEWAY[0]:
        reasons += _iter_reported_failures(answer.rule, request.entry, reader)
        reasons += _iter_rivals(table, request, answer.rule, reader)
    elif request.entry and _lacks_class(answer.rule.source, reader):
        reasons.append(
            f"{answer.rule.source} has no ingressClassName, and the default class is set only on "
            "creation; ingress-nginx ignores it without --watch-ingress-without-class"
        )
    return "; ".join(dict.fromkeys(reasons))


def _lacks_class(route: Ref, reader: Reader) -> bool:
    stored = reader.get(route) if route.group_kind == INGRESS else None
    return stored is not None and ingresses.is_stored_without_class(stored)


def _iter_rivals(table: Table, request: Request, rule: TableRule, reader: Reader) -> Iterator[str]:
    """Yield the later rules that the gateway may prefer. A generated route orders its own rules."""
    selected = next(table.candidates(request), None) if match_order.is_regex_rule(rule) else None
    for other in table.narrow(selected[1], request) if selected else ():
        is_open = match_order.is_assumed(rule, other, request.entry, reader)
        if not is_open or other.splits == rule.splits:
            continue
        routes = (reader.get(item.source) or {} for item in (rule, other))
        with suppress(re2.PatternError):
            if not mismatch(other.matches[0], request) and not all(map(controller_of, routes)):
                yield (
                    f"{other.source} {other.name} also matches, and it is not known whether this "
                    "gateway ranks a regular expression above it"
                )


def _iter_reported_failures(rule: TableRule, entry: str, reader: Reader) -> Iterator[str]:
    """Yield the failures of a route or its Gateway that do not say which requests they affect."""
    route = {} if rule.refused else reader.get(rule.source) or {}
    for failure in route_conditions.list_failures(route):
        is_here = emit.format_parent_name(failure.parent, rule.source.namespace) == entry
        if is_here and failure.is_current and not failure.is_rejection:
            yield f"{rule.source} has {failure}"
    namespace, _, name = entry.partition("/")
    gateway = reader.get(Ref(*GATEWAY, namespace, name)) or {}
    for condition in list_items(gateway.get("status"), "conditions"):
        # Without a load balancer, a gateway still answers at its Service.
        lacks_address = condition.get("reason") == "AddressNotAssigned"
        is_required = condition.get("type") in route_conditions.REJECTIONS
        if is_required and condition.get("status") == "False" and not lacks_address:
            yield f"Gateway {entry} is not {condition['type']}: {condition.get('reason')}"


def list_undecided_rules(
    table: Table, request: Request, answer: Hop | NoRoute | None = None
) -> Iterator[tuple[TableRule, str]]:
    """Yield the rules before `answer` that may match, each with the reason it is unknown."""
    selected = next(table.candidates(request), None)
    for rule in table.narrow(selected[1], request) if selected else ():
        if isinstance(answer, Hop) and rule is answer.rule:
            return
        for match in rule.matches:
            try:
                if match.undecided and not mismatch(replace(match, never=""), request):
                    yield rule, match.never
            except re2.PatternError:
                continue


def _list_unread_routes(table: Table, request: Request, reader: Reader) -> Iterator[Raw]:
    is_istio = find_traits(table.provider, reader).route_api == "VirtualService"
    for obj in reader.list(ENVOY_FILTER) if is_istio else ():
        patches = list_items(get_spec(obj), "configPatches")
        if any(patch.get("applyTo") in _ROUTE_PATCHES for patch in patches):
            yield obj
    for obj in reader.list(_SERVICE_ENTRY) if request.entry == gateways.MESH else ():
        hosts = get_list(get_spec(obj), "hosts")
        if any(host_matches(str(host), request.bare_host) for host in hosts):
            yield obj
    for obj in reader.derived(_list_unread_knative_routes, _list_unread_knative_routes):
        if request.bare_host.startswith(f"{ref_of(obj).name}."):
            yield obj
    yield from _list_model_routes(request, reader)


def _list_unread_knative_routes(reader: Reader) -> list[Raw]:
    return [
        obj
        for obj in reader.list(KNATIVE_ROUTE)
        if not controller_of(obj) and not reader.exists(Ref(*KNATIVE_INGRESS, *ref_of(obj)[2:]))
    ]


def _list_model_routes(request: Request, reader: Reader) -> Iterator[Raw]:
    for obj in reader.list(_AI_GATEWAY_ROUTE):
        parents = (get_text(parent, "name") for parent in get_list(get_spec(obj), "parentRefs"))
        if request.entry.partition("/")[2] in parents:
            yield obj
    for obj in reader.list(LLM_INFERENCE_SERVICE):
        is_predicted = obj.get("status") or reader.owned(owner_of(obj))
        if not is_predicted and ref_of(obj).name in request.bare_path.split("/"):
            yield obj


def _is_opaque_port(request: Request, reader: Reader) -> bool:
    if gateway := gateways.find(request.entry, reader):
        return any(server.port == request.port for server in gateways.list_stream_servers(gateway))
    namespace, _, name = request.entry.partition("/")
    spec = get_spec(reader.get(Ref(*GATEWAY, namespace, name)) or {})
    return any(
        listener.get("port") == request.port and listener.get("protocol") in ("TCP", "TLS")
        for listener in list_items(spec, "listeners")
    )
