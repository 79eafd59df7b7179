"""Remove the route features that a provider cannot express, and report them.

An unsupported match is dropped, never widened. The weight of a dropped backend goes to the first
backend. Each removal produces one finding per route and feature. It is only an info if the route
works without the feature. If the user did not ask for it either, the pipeline drops the finding.
"""

from typing import Literal, get_args

from ingressctl.api.records import replace
from ingressctl.core import emitting
from ingressctl.core.finding_facts import LossEffect
from ingressctl.core.model import (
    External,
    Filter,
    GatewayRef,
    HostGroup,
    Match,
    RewriteHost,
    RewritePath,
    Route,
    Rule,
    SetHeaders,
    WeightedBackend,
)
from ingressctl.core.provider import Capability, Provider
from ingressctl.core.provider_support import installed
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import alias_service
from ingressctl.core.values import Value

_DEFAULT_HEADERS = frozenset({"KServe-Isvc-Name", "KServe-Isvc-Namespace"})
"""The request headers that every InferenceService gets, and that no model server requires."""


_SEE_CAPABILITIES = "if you need this, choose another --provider; see docs/gateways/index.md"
"""For minor losses. Most services have one, and naming providers would load all of them."""

_MINOR = ("default", "minor")

_Losses = dict[str, Literal["default", "minor", "feature"] | LossEffect]
"""The descriptions of removed features, each with how much is lost."""


class Limits(Value, frozen=True):
    """A provider's capabilities. `backends` is the maximum per rule, or 0 for no limit."""

    provider: str
    capabilities: frozenset[Capability]
    backends: int = 0
    mesh_ports: bool = False
    """Whether a route can attach to a Service port, even without the "mesh" capability."""
    local_aliases: bool = False
    """Whether the route of an alias can attach to a local gateway, even without "local-entry"."""
    remedy: str | None = None
    """The remedy for a feature that the provider lacks. By default, the providers that have it."""

    def can(self, capability: Capability) -> bool:
        """Return whether the provider has the capability."""
        return capability in self.capabilities

    def enters(self, entry: GatewayRef) -> bool:
        """Return whether the provider can attach routes to this gateway or mesh."""
        if entry.kind == "mesh" and not self.can("mesh"):
            return self.mesh_ports and bool(entry.port)
        return entry.reach != "local" or self.can("local-entry")

    def matches(self, match: Match) -> bool:
        """Return whether the provider supports every part of the match."""
        if match.headers and not self.can("header-match"):
            return False
        if match.method and not self.can("method-match"):
            return False
        kind = "" if match.path is None else match.path.kind
        if kind == "exact":
            return self.can("exact-path")
        return kind != "regex" or self.can("regex-path")


def lower(
    routes: tuple[Route, ...], limits: Limits
) -> tuple[tuple[Route, ...], tuple[Finding, ...]]:
    """Return the routes without unsupported features, and a finding for each removal."""
    lowered, losses = [], []
    for route in routes:
        kept, lost = _lower_route(route, limits)
        lowered.append(kept)
        if lost:
            losses.append((route, lost))
    if not losses:
        return tuple(lowered), ()
    lossy = [route for route, lost in losses if _is_serious(lost)]
    capable = None
    if limits.remedy is not None:
        remedy = limits.remedy
    elif lossy:
        capable = _list_capable_providers(lossy, limits.provider)
        remedy = installed.format_suggestion(capable)
    else:
        remedy = _SEE_CAPABILITIES
    findings = dict.fromkeys(
        emitting.loss(route, limits.provider, what, remedy)
        .with_args(effects=(extent,) if extent in get_args(LossEffect) else (), capable=capable)
        .with_args(is_default=extent == "default")
        .lower_if(extent in _MINOR)
        for route, lost in losses
        for what, extent in lost.items()
    )
    return tuple(lowered), tuple(findings)


def _lower_route(route: Route, limits: Limits) -> tuple[Route, _Losses]:
    if limits.local_aliases and alias_service.is_dedicated(route):
        limits = replace(limits, capabilities=limits.capabilities | {"local-entry"})
    lost: _Losses = {}
    groups = [
        kept
        for group in route.groups
        if (kept := _lower_group(group, limits, lost)).rules and kept.hosts
    ]
    if groups:  # only a private service has asked for its in-cluster hosts
        lost = {what: "default" if extent == "minor" else extent for what, extent in lost.items()}
    return _lower_public_access(route.with_groups(tuple(groups)), limits, lost), lost


def _is_serious(lost: _Losses) -> bool:
    return any(extent not in _MINOR for extent in lost.values())


def _list_capable_providers(routes: list[Route], current: str) -> tuple[str, ...]:
    """Name the other providers whose capabilities are enough for all these routes."""

    def is_suitable(provider: Provider) -> bool:
        limits = Limits(provider.name, provider.capabilities)
        losses = (_lower_route(route, limits)[1] for route in routes)
        return provider.name != current and not any(map(_is_serious, losses))

    return installed.list_suitable(is_suitable)


def _lower_public_access(route: Route, limits: Limits, lost: _Losses) -> Route:
    if route.cors and not limits.can("cors"):
        lost["the CORS policy"] = "feature"
        route = replace(route, cors=None)
    if route.https_redirect and not limits.can("https-redirect"):
        lost["the redirect to HTTPS"] = "feature"
        route = replace(route, https_redirect=False)
    return route


def _lower_group(group: HostGroup, limits: Limits, lost: _Losses) -> HostGroup:
    hosts = group.hosts
    if not limits.can("wildcard-host"):
        hosts = tuple(host for host in hosts if host.kind != "wildcard")
        lost |= {f"host {host.name}": "feature" for host in group.hosts if host.kind == "wildcard"}
    entries = tuple(filter(limits.enters, group.entries))
    if group.entries and not entries and not limits.can("local-entry"):
        # Clients reach the components directly, and the status has that address.
        full_hosts = (host for host in hosts if host.kind != "short")
        lost |= {f"in-cluster host {host.name}": "minor" for host in full_hosts}
        return replace(group, entries=(), rules=())
    rules = [kept for rule in group.rules if (kept := _lower_rule(rule, limits, lost))]
    if all(rule.refusal for rule in rules) and not all(rule.refusal for rule in group.rules):
        rules = []  # the refusals would claim a host on which nothing is served
    return replace(group, hosts=hosts, entries=entries, rules=tuple(rules))


def _lower_rule(rule: Rule, limits: Limits, lost: _Losses) -> Rule | None:
    matches = rule.matches
    if not all(map(limits.matches, matches)):
        matches = tuple(filter(limits.matches, matches))
        dropped = (match for match in rule.matches if match not in matches)
        lost |= {
            _describe_lost_requests(_name_condition(match, limits), rule): "rule"
            for match in dropped
        }
    if not matches:
        return None
    blocker = _find_blocking_feature(rule, limits)
    if blocker:
        lost[_describe_lost_requests(blocker, rule)] = "rule"
        return None
    supported = rule if matches is rule.matches else replace(rule, matches=matches)
    return _lower_weights(_lower_filters(supported, limits, lost), limits, lost)


def _name_condition(match: Match, limits: Limits) -> str:
    """Name the part of an unsupported match that the provider lacks."""
    if match.headers and not limits.can("header-match"):
        return f"routing by the header {match.headers[0].name}"
    if match.method and not limits.can("method-match"):
        return f"routing by the method {match.method}"
    assert match.path
    return f"routing by the {match.path.kind} path {match.path.value}"


def _describe_lost_requests(feature: str, rule: Rule) -> str:
    """Add to a feature the backends to which its rule would have sent requests."""
    backends = " or ".join(_name_backends(rule.splits)) or "their destination"
    return f"{feature}, so the requests that need it are not routed to {backends}"


def _name_backends(splits: tuple[WeightedBackend, ...]) -> list[str]:
    targets = (split.target for split in splits)
    return [target.host if isinstance(target, External) else target.name for target in targets]


def _find_blocking_feature(rule: Rule, limits: Limits) -> str:
    """Return an unsupported feature that the rule cannot work without, or ""."""
    if rule.refusal and not limits.can("refusals"):
        return "an error response"
    if not limits.can("host-rewrite") and rule.filter(RewriteHost) is not None:
        return "the Host rewrite"
    rewrite = rule.filter(RewritePath)
    if rewrite and not limits.can("path-rewrite"):
        return "the path rewrite"
    if rewrite and rewrite.kind == "regex" and not limits.can("regex-rewrite"):
        return "the regex path rewrite"
    if not limits.can("external-target") and any(
        isinstance(split.target, External) for split in rule.splits
    ):
        return "a target outside of the namespace"
    return ""


def _lower_filters(rule: Rule, limits: Limits, lost: _Losses) -> Rule:
    kept: tuple[Filter, ...] = rule.filters
    changes = rule.filter(SetHeaders)
    if changes and (supported := _lower_headers(changes, limits, lost)) is not changes:
        replaced = (supported if item is changes else item for item in kept)
        kept = tuple(item for item in replaced if item != SetHeaders(()))
    timeout = rule.timeout
    if timeout and not limits.can("timeout"):
        lost[f"the timeout {timeout}"] = "timeout"
        timeout = ""
    if (kept, timeout) == (rule.filters, rule.timeout):
        return rule
    return replace(rule, filters=kept, timeout=timeout)


def _lower_headers(changes: SetHeaders, limits: Limits, lost: _Losses) -> SetHeaders:
    if changes.headers and not limits.can("set-headers"):
        names = dict(changes.headers)
        what = f"setting the request headers {', '.join(names)} for the model server"
        lost[what] = "default" if _DEFAULT_HEADERS.issuperset(names) else "feature"
        changes = replace(changes, headers=())
    if changes.remove and not limits.can("remove-headers"):
        lost[f"removing the request headers {', '.join(changes.remove)}"] = "feature"
        changes = replace(changes, remove=())
    if changes.add and not limits.can("append-headers"):
        lost[f"appending to the request headers {', '.join(dict(changes.add))}"] = "feature"
        changes = replace(changes, add=())
    return changes


def _lower_weights(rule: Rule, limits: Limits, lost: _Losses) -> Rule:
    max_backends = limits.backends if limits.can("weights") else 1
    if not max_backends or len(rule.splits) <= max_backends:
        return rule
    extra = sum(split.weight or 0 for split in rule.splits[max_backends:])
    first = rule.splits[0]
    if first.weight is not None:
        first = replace(first, weight=first.weight + extra)
    lost[_describe_lost_split(rule.splits[max_backends:], max_backends)] = "split"
    return replace(rule, splits=(first, *rule.splits[1:max_backends]))


def _describe_lost_split(dropped: tuple[WeightedBackend, ...], max_backends: int) -> str:
    """Complete "provider ingress cannot express ..." with the backends that get no requests."""
    limit = "a traffic split" if max_backends == 1 else f"more than {max_backends} weights"
    names = _name_backends(dropped)
    if len(names) == 1:
        return f"{limit}, so the canary {names[0]} gets no traffic"
    return f"{limit}, so the canaries {', '.join(names)} get no traffic"
