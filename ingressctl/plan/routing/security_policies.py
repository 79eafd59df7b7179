"""Find the SecurityPolicy with which Envoy Gateway guards a rule."""

from ingressctl.api.refs import Raw, Ref, kind_of, ref_of
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.snapshot import Reader
from ingressctl.providers.gateway_api import route_attachment
from ingressctl.providers.gateway_api.envoy_gateway import policies


def find(route: Raw, rule: str, entry: str, ports: tuple[int, ...], reader: Reader) -> Ref | None:
    """Return the SecurityPolicy that guards a rule at a gateway. No `ports` means any."""
    if kind_of(route) != HTTP_ROUTE:
        return None
    for attached in route_attachment.attach_route(route, reader=reader):
        if not isinstance(attached, route_attachment.Attachment):
            continue
        # A Gateway outside the input has no known port, but the route's own policy still applies.
        may_have_port = not (ports and attached.port) or attached.port in ports
        if attached.entry == entry and may_have_port:
            targets = policies.list_rule_targets(route, rule, attached, reader)
            for policy in policies.find(policies.SECURITY, targets, reader):
                if policies.is_access_control(policy):
                    return ref_of(policy)
    return None
