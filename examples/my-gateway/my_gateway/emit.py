"""Translate a route into Mappings.

A Mapping binds hosts to gateways. The first of its rules that matches handles a request, and the
gateway's default timeout applies unless the rule has one.
"""

from collections.abc import Iterator

from ingressctl.api.refs import Raw
from ingressctl.core import model
from ingressctl.core.emitting import frame


def build_objects(route: model.Route) -> Iterator[Raw]:
    """Yield a Mapping for each group of hosts, and the Service of the in-cluster address."""
    for group in route.groups:
        yield _build_mapping(route, group)
    if route.alias:
        spec = {"type": "ExternalName", "externalName": route.alias}
        yield frame("v1", "Service", route) | {"spec": spec}


def _build_mapping(route: model.Route, group: model.HostGroup) -> Raw:
    # A public and a private group may have the same suffix. No service has a dot in its name.
    reach = "public" if group.has_public_entry else "local"
    name = ".".join(filter(None, (route.ref.name, reach, group.suffix)))
    hosts = [host.name for host in group.hosts]
    spec: dict[str, object] = {
        "hosts": hosts,
        "gateways": [entry.name for entry in group.entries],
        "rules": [_build_rule(rule) for rule in group.rules],
    }
    certificates = [
        {"host": host, "secret": tls.secret}
        for tls in route.tls
        for host in tls.hosts
        if host in hosts
    ]
    if certificates:
        spec["tls"] = certificates
    return frame("gateway.example.org/v1", "Mapping", route, name=name) | {"spec": spec}


def _build_rule(rule: model.Rule) -> Raw:
    built: dict[str, object] = {
        "name": rule.name,
        "matches": [_build_match(match) for match in rule.matches],
        "backends": [_build_backend(split) for split in rule.splits],
    }
    if changes := rule.filter(model.SetHeaders):
        built["setHeaders"] = dict(changes.headers)
    if rewrite := rule.filter(model.RewriteHost):
        built["rewriteHost"] = rewrite.host
    if path := rule.filter(model.RewritePath):
        built["rewritePath"] = {"kind": path.kind, "value": path.value, "pattern": path.pattern}
    if rule.timeout:
        built["timeout"] = rule.timeout
    return built


def _build_match(match: model.Match) -> Raw:
    path = match.path or model.PathMatch("prefix", "/")
    built: dict[str, object] = {"path": {"kind": path.kind, "value": path.value}}
    if match.headers:
        built["headers"] = [
            {"name": header.name, "kind": header.kind, "value": header.value}
            for header in match.headers
        ]
    if match.method:
        built["method"] = match.method
    return built


def _build_backend(split: model.WeightedBackend) -> Raw:
    target = split.target
    if isinstance(target, model.External):
        address = {"host": target.host}
    else:
        address = {"namespace": target.namespace, "service": target.name}
    return {**address, "port": split.port, "weight": 100 if split.weight is None else split.weight}
