"""Describe what the gateway does with stored Mappings, for `explain`, `check` and the contract."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import product

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core import model
from ingressctl.core.table import TableMatch, TableRule, VirtualHost


def read_hosts(mappings: Iterable[Raw]) -> tuple[VirtualHost, ...]:
    """Return each host at each gateway. Mappings that share one apply in the order of names."""
    served: dict[tuple[str, str], list[TableRule]] = defaultdict(list)
    for mapping in sorted(mappings, key=ref_of):
        spec = mapping.get("spec", {})
        rules = [_read_rule(ref_of(mapping), rule) for rule in spec.get("rules", ())]
        for gateway, host in product(spec.get("gateways", ()), spec.get("hosts", ())):
            served[gateway, host] += rules
    return tuple(
        VirtualHost((gateway,), (host,), tuple(rules)) for (gateway, host), rules in served.items()
    )


def _read_rule(source: Ref, rule: Raw) -> TableRule:
    return TableRule(
        source,
        rule["name"],
        matches=tuple(map(_read_match, rule["matches"])),
        splits=tuple(map(_read_backend, rule["backends"])),
        filters=tuple(_read_filters(rule)),
        timeout=rule.get("timeout", ""),
    )


def _read_match(match: Raw) -> TableMatch:
    path = model.PathMatch(**match["path"])
    headers = tuple(model.HeaderMatch(**header) for header in match.get("headers", ()))
    return TableMatch(model.Match(path, headers, match.get("method", "")))


def _read_filters(rule: Raw) -> Iterator[model.Filter]:
    if "setHeaders" in rule:
        yield model.SetHeaders(tuple(rule["setHeaders"].items()))
    if "rewriteHost" in rule:
        yield model.RewriteHost(rule["rewriteHost"])
    if "rewritePath" in rule:
        yield model.RewritePath(**rule["rewritePath"])


def _read_backend(backend: Raw) -> model.WeightedBackend:
    target: model.Target
    if "host" in backend:
        target = model.External(backend["host"])
    else:
        target = model.Service(backend["namespace"], backend["service"])
    return model.WeightedBackend(target, backend["port"], backend["weight"])
