"""Shorthand builders for the route model."""

from typing import Any

from ingressctl.api.refs import Owner, Ref
from ingressctl.core.model import (
    ANY,
    GatewayRef,
    Host,
    HostGroup,
    Match,
    PathMatch,
    Route,
    Rule,
    Service,
    WeightedBackend,
)

PUBLIC = GatewayRef("gateway", "kserve/kserve-ingress-gateway")
LOCAL = GatewayRef("gateway", "knative-serving/knative-local-gateway", reach="local")


def owner(name: str, namespace: str = "ns", created: str = "") -> Owner:
    ref = Ref("serving.kserve.io", "InferenceService", namespace, name)
    return Owner(ref, "", "serving.kserve.io/v1beta1", created)


def route(name: str, *groups: HostGroup, namespace: str = "ns", created: str = "") -> Route:
    of = owner(name, namespace, created)
    return Route(ref=of.ref, owner=of, groups=groups)


def group(hosts: str | tuple[str, ...], *rules: Rule, entry: GatewayRef = PUBLIC) -> HostGroup:
    texts = (hosts,) if isinstance(hosts, str) else hosts
    found = tuple(Host(text, "wildcard" if "*" in text else "exact", entry.reach) for text in texts)
    return HostGroup(found, (entry,), rules)


def split(name: str, weight: int | None = None, port: int = 80, **more: Any) -> WeightedBackend:
    return WeightedBackend(Service("ns", name), port, weight, **more)


def rule(name: str, *splits: WeightedBackend, **more: Any) -> Rule:
    return Rule(name, splits, **more)


def to(name: str, **more: Any) -> Rule:
    return rule(f"to-{name}", split(name), **more)


def prefix_match(path: str) -> tuple[Match, ...]:
    return (Match(PathMatch("prefix", path)),)


EVERYTHING = ANY
