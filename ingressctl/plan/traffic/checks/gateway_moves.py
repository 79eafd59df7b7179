"""Compare a gateway that begins to serve a public host with those that served it before.

The traffic report covers backends and the policies that ingressctl evaluates. This adds HTTPS, the
settings of the ingress controller, and a notice of what cannot be seen.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ingressctl.api.formats.messages.spelling import format_list
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Ref, annotations_of
from ingressctl.core.access import controller_annotations
from ingressctl.core.controllers import remedies
from ingressctl.core.kinds import INGRESS
from ingressctl.core.model import Redirect
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.results.outcome import Finding
from ingressctl.core.table import Request
from ingressctl.finding_codes import codes
from ingressctl.plan.traffic import probes
from ingressctl.plan.traffic.model import Destination, TrafficChange
from ingressctl.plan.traffic.routing_state import RoutingState
from ingressctl.providers.ingress import controller_settings

MAX_LISTED = 3
_HTTPS, _REDIRECT = "HTTPS", "the redirect to HTTPS"

_Hosts = dict[str, Ref]
"""Hosts with their owners."""


class _Address(NamedTuple):
    """Istio and Gateway API may each have a Gateway of the same name."""

    provider: str
    gateway: str

    def __str__(self) -> str:
        return f"{self.gateway or 'the default class'} ({self.provider})"


class _Listener(NamedTuple):
    """The listener that serves a host at an address. `has_https` is None if that is unknown."""

    has_https: bool | None
    has_redirect: bool
    is_closed: bool


def check(
    changes: Iterable[TrafficChange], before: RoutingState, after: RoutingState
) -> Iterator[Finding]:
    """Yield the findings for each added gateway, and one for the whole move."""
    moves = {item.host: item for item in changes if item.kind == "gateway" and item.is_public}
    moved: _Hosts = {}
    losses: dict[tuple[_Address, str], _Hosts] = defaultdict(dict)
    opened: dict[tuple[_Address, str], _Hosts] = defaultdict(dict)
    for host, change in moves.items():
        path = change.request.path if change.request else "/"
        old, new = _read_listeners(before, host, path), _read_listeners(after, host, path)
        classes = [address.gateway for address in old if address.provider == "ingress"]
        for address in new.keys() - old.keys():
            moved[host] = change.owner
            if loss := _find_loss(list(old.values()), new[address], before):
                losses[address, loss][host] = change.owner
            for ingress_class in () if new[address].is_closed else classes:
                opened[address, ingress_class][host] = change.owner
    for (address, loss), hosts in sorted(losses.items()):
        remedy = _suggest(loss, after)
        yield from _report(
            codes.MOVE_LOSES_HTTPS, hosts, gateway=str(address), what=loss, remedy=remedy
        )
    for (address, ingress_class), hosts in sorted(opened.items()):
        yield from _report_settings(address, ingress_class, hosts, before)
    if moved:
        hosts_text = format_list(list(moved), MAX_LISTED)
        yield Finding.of(codes.MOVE_NOT_CHECKED, *dict.fromkeys(moved.values()), hosts=hosts_text)


def _find_loss(old: list[_Listener], new: _Listener, before: RoutingState) -> str:
    reader = before.reader
    is_published = configmaps.find_url_scheme(reader.kserve_config("ingress")) == "https"
    if new.has_https is False and (is_published or any(item.has_https for item in old)):
        return _HTTPS
    if any(item.has_redirect for item in old) and not new.has_redirect:
        return _REDIRECT
    return ""


def _suggest(loss: str, after: RoutingState) -> str:
    if loss == _HTTPS:
        return "give that gateway a certificate, unless a load balancer in front terminates TLS"
    controller = after.reader.settings.controller
    return remedies.offer(controller, remedies.REDIRECT_TO_HTTPS, otherwise="add a redirect there")


def _read_listeners(state: RoutingState, host: str, path: str) -> dict[_Address, _Listener]:
    providers = state.reader.providers
    by_kind = {kind: name for name, provider in providers.items() for kind in provider.kinds}
    found: dict[_Address, _Listener] = {}
    for item in state.hosts.get(host, ()):
        for source in dict.fromkeys(rule.source for rule in item.rules):
            for gateway in state.list_gateways(item, is_public=True):
                address = _Address(by_kind.get(source.group_kind, "envoy"), gateway)
                if address not in found:
                    found[address] = _read_listener(state, address, source, host, path)
    return found


def _read_listener(
    state: RoutingState, address: _Address, source: Ref, host: str, path: str
) -> _Listener:
    plain, secure = (
        state.resolve(
            Request("GET", host, path, {}, address.gateway, scheme, port), (), address.provider
        )
        for scheme, port in probes.DEFAULT_LISTENERS
    )
    route = state.reader.snapshot.get(source) or {}
    has_https = None
    if route:
        has_https = get_format(route, state.reader.providers).serves_https(
            route, host, state.reader
        )
    has_redirect = plain is not None and _is_https_redirect(plain)
    if source.group_kind == INGRESS:
        has_redirect |= controller_annotations.has_https_redirect(annotations_of(route))
    forwarded = [item for item in (plain, secure) if item and not item.rule.status]
    is_closed = bool(forwarded) and all(item.is_closed for item in forwarded)
    return _Listener(has_https, has_redirect, is_closed)


def _is_https_redirect(destination: Destination) -> bool:
    filters = destination.rule.filters
    return any(isinstance(item, Redirect) and item.scheme == "https" for item in filters)


def _report_settings(
    address: _Address, ingress_class: str, hosts: _Hosts, before: RoutingState
) -> Iterator[Finding]:
    """Report the protections in an Ingress controller's ConfigMap that the new gateway lacks.

    Another class may belong to the same controller, and then has the same ConfigMap.
    """
    found = list(controller_settings.iter_protections(ingress_class, before.reader))
    if address.provider == "ingress":
        kept = list(controller_settings.iter_protections(address.gateway, before.reader))
        found = [item for item in found if item not in kept]
    for config_map, keys in found:
        yield from _report(
            codes.CONTROLLER_PROTECTION_LOST,
            hosts,
            config_map=str(config_map),
            settings=", ".join(keys),
            gateway=str(address),
        )


def _report(code: str, hosts: _Hosts, **arguments: str) -> Iterator[Finding]:
    """Yield the same finding for each owner of the hosts.

    Each owner can then ignore only its own. They are printed as one.
    """
    listed = format_list(list(hosts), MAX_LISTED)
    for owner in dict.fromkeys(hosts.values()):
        yield Finding.of(code, owner, hosts=listed, **arguments)
