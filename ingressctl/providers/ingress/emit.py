"""Translate an owner's routes into a single Ingress."""

from typing import Any

from ingressctl.api import service_hosts
from ingressctl.core import emitting
from ingressctl.core.model import HostGroup, Match, Route, Rule, Service, WeightedBackend
from ingressctl.core.provider_support.losses import has_lost_split, merge
from ingressctl.core.results.outcome import Finding

API_VERSION = "networking.k8s.io/v1"


def build_ingress(routes: tuple[Route, ...]) -> dict[str, Any]:
    """Return an Ingress named after the owner, with one rule per host.

    Unsupported features must already have been removed by `core.lowering`.
    """
    first = routes[0]
    obj = emitting.frame(API_VERSION, "Ingress", first, name=first.owner.ref.name)
    spec: dict[str, Any] = {}
    if class_name := _get_class(first):
        spec["ingressClassName"] = class_name
    spec["rules"] = [
        rule for route in routes for group in route.groups for rule in _build_host_rules(group)
    ]
    tls = [
        {"hosts": list(item.hosts), "secretName": item.secret}
        for route in routes
        for item in route.tls
    ]
    if tls:
        spec["tls"] = tls
    obj["spec"] = spec
    return obj


def build_outline(route: Route) -> dict[str, Any]:
    """Return the annotations and the class of a route's Ingress. The route need not be lowered."""
    frame = emitting.frame(API_VERSION, "Ingress", route, name=route.owner.ref.name)
    entries = (entry for group in route.groups for entry in group.entries)
    class_name = next((entry.name for entry in entries if entry.kind == "class"), "")
    return {**frame, "spec": {"ingressClassName": class_name}}


def _get_class(route: Route) -> str:
    return next((entry.name for group in route.groups for entry in group.entries if entry.name), "")


def _build_host_rules(group: HostGroup) -> list[dict[str, Any]]:
    paths = [path for rule in group.rules for path in _build_paths(rule)]
    return [{"host": host.name, "http": {"paths": paths}} for host in group.hosts if paths]


def _build_paths(rule: Rule) -> list[dict[str, Any]]:
    backend = _build_backend(rule.splits[0])
    return [{**_build_path_match(match), "backend": backend} for match in rule.matches]


def _build_path_match(match: Match) -> dict[str, str]:
    if match.path is None:
        return {"path": "/", "pathType": "Prefix"}
    kind = {"exact": "Exact", "prefix": "Prefix"}[match.path.kind]
    return {"path": match.path.value, "pathType": kind}


def _build_backend(split: WeightedBackend) -> dict[str, Any]:
    target = split.target
    name = target.name if isinstance(target, Service) else service_hosts.get_name(target.host)
    return {"service": {"name": name, "port": {"number": split.port}}}


def merge_findings(losses: tuple[Finding, ...]) -> tuple[Finding, ...]:
    """Merge unsupported-feature findings into one, since most repeat for every rule.

    Minor losses are left out beside others, and a lost traffic split comes first.
    """
    if not losses:
        return ()
    serious = [finding for finding in losses if not finding.is_minor] or list(losses)
    serious.sort(key=has_lost_split, reverse=True)
    return (merge(serious),)
