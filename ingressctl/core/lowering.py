"""Taking out of a route what a provider cannot express, and saying so.

A match that cannot be said is never widened: its rule is dropped. A share that cannot be
said stays with the first backend. Everything taken out is one finding a route and thing,
so that no loss is silent (ux.md 8.4).
"""

from __future__ import annotations

from ingressctl.core import emitting
from ingressctl.core.model import (
    Entry,
    External,
    Filter,
    Group,
    Match,
    RewriteHost,
    RewritePath,
    Route,
    Rule,
    SetHeaders,
)
from ingressctl.core.outcome import Finding
from ingressctl.core.ports import Capability
from ingressctl.core.values import Value, replace


class Limits(Value, frozen=True):
    """What a provider can say. `backends` is the most splits of a rule; 0 is no limit."""

    provider: str
    capabilities: frozenset[Capability]
    backends: int = 0

    def can(self, capability: Capability) -> bool:
        """Whether the provider has the capability."""
        return capability in self.capabilities

    def enters(self, entry: Entry) -> bool:
        """Whether the provider can take requests there."""
        if entry.kind == "mesh" and not self.can("mesh"):
            return False
        return entry.reach != "local" or self.can("local-entry")

    def matches(self, match: Match) -> bool:
        """Whether the provider can say all of a match."""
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
    """The routes without what cannot be expressed, and a finding for each loss."""
    findings: dict[Finding, None] = {}
    lowered = []
    for route in routes:
        lost: dict[str, None] = {}
        groups = [
            kept
            for group in route.groups
            if (kept := _group(group, limits, lost)).rules and kept.hosts
        ]
        lowered.append(route.with_groups(tuple(groups)))
        for what in lost:
            findings[emitting.loss(route, limits.provider, what)] = None
    return tuple(lowered), tuple(findings)


def _group(group: Group, limits: Limits, lost: dict[str, None]) -> Group:
    hosts = group.hosts
    if not limits.can("wildcard-host"):
        hosts = tuple(host for host in hosts if host.kind != "wildcard")
        lost |= {f"host {host.name}": None for host in group.hosts if host.kind == "wildcard"}
    entries = tuple(filter(limits.enters, group.entries))
    if group.entries and not entries and not limits.can("local-entry"):
        lost |= {f"in-cluster host {host.name}": None for host in hosts}
        return replace(group, entries=(), rules=())
    rules = [kept for rule in group.rules if (kept := _rule(rule, limits, lost))]
    return replace(group, hosts=hosts, entries=entries, rules=tuple(rules))


def _rule(rule: Rule, limits: Limits, lost: dict[str, None]) -> Rule | None:
    matches = rule.matches
    if not all(map(limits.matches, matches)):
        matches = tuple(filter(limits.matches, matches))
        lost[f"the matches of rule {rule.name}"] = None
    if not matches:
        return None
    barred = _unreachable(rule, limits)
    if barred:
        lost[f"{barred} of rule {rule.name}, which is left out"] = None
        return None
    fitting = rule if matches is rule.matches else replace(rule, matches=matches)
    return _weights(_filters(fitting, limits, lost), limits, lost)


def _unreachable(rule: Rule, limits: Limits) -> str:
    """What makes the whole rule useless when it is missing; "" if nothing."""
    if not limits.can("host-rewrite") and rule.filter(RewriteHost) is not None:
        return "the Host rewrite"
    rewrite = rule.filter(RewritePath)
    if rewrite and not limits.can("path-rewrite"):
        return "the path rewrite"
    if rewrite and rewrite.kind == "regex" and not limits.can("regex-rewrite"):
        return "the path rewrite by expression"
    if not limits.can("external-target") and any(
        isinstance(split.target, External) for split in rule.splits
    ):
        return "a target outside of the namespace"
    return ""


def _filters(rule: Rule, limits: Limits, lost: dict[str, None]) -> Rule:
    kept: tuple[Filter, ...] = rule.filters
    if not limits.can("set-headers") and rule.filter(SetHeaders) is not None:
        kept = tuple(item for item in kept if not isinstance(item, SetHeaders))
        lost[f"the request headers of rule {rule.name}"] = None
    timeout = rule.timeout
    if timeout and not limits.can("timeout"):
        lost[f"the timeout {timeout} of rule {rule.name}"] = None
        timeout = ""
    if (kept, timeout) == (rule.filters, rule.timeout):
        return rule
    return replace(rule, filters=kept, timeout=timeout)


def _weights(rule: Rule, limits: Limits, lost: dict[str, None]) -> Rule:
    most = limits.backends if limits.can("weights") else 1
    if not most or len(rule.splits) <= most:
        return rule
    extra = sum(split.weight or 0 for split in rule.splits[most:])
    first = rule.splits[0]
    if first.weight is not None:
        first = replace(first, weight=first.weight + extra)
    lost[f"the weights of rule {rule.name} beyond {most} backend(s)"] = None
    return replace(rule, splits=(first, *rule.splits[1:most]))
