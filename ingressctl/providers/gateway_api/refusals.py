"""Refuse requests where a rule without backends would not.

Gateway API has no direct response, so a refusal is usually a rule without backends. kgateway
reports such a route as failed, and Linkerd sends the request to the parent Service. Both implement
redirects, so there a refusal redirects to a host that cannot exist.

A rule without backends gives status 500, with the reason in the header `X-Ingressctl-Error`. Istio
1.30 returns 404, and Kong and Traefik 503. Some gateways omit the header.
"""

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.model import HostGroup, Redirect, Route
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import mesh_proxies
from ingressctl.core.snapshot import Reader
from ingressctl.providers.gateway_api import emit, implementations

_REDIRECT = Redirect(host="tag-not-served.invalid", status=302)


def adapt(route: Route, reader: Reader) -> tuple[Route, tuple[Finding, ...]]:
    """Return the route with a redirect in each refusal that needs one."""
    groups = []
    for group in route.groups:
        rules = group.rules
        if any(rule.refusal for rule in rules) and _needs_action(route, group, reader):
            rules = tuple(
                replace(rule, filters=(_REDIRECT,)) if rule.refusal else rule for rule in rules
            )
        groups.append(replace(group, rules=rules))
    return route.with_groups(tuple(groups)), ()


def _needs_action(route: Route, group: HostGroup, reader: Reader) -> bool:
    if group.mesh_port:
        namespace = mesh_proxies.get_namespace(route.ref.namespace, reader)
        return mesh_proxies.get_istio_mode(namespace, {}, {}) not in ("sidecar", "ambient")
    ref = Ref(*HTTP_ROUTE, route.ref.namespace, emit.get_object_name(route, group))
    return any(
        implementations.load_configured(entry.name, reader).needs_action
        or implementations.identify_reported(entry.name, ref, reader).needs_action
        for entry in group.entries
    )
