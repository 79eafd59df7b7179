"""Translate a KIngress into the route that Envoy serves.

As in Kourier, the rules that name a host are merged, longer paths come first, and the internal port
serves public hosts too.
"""

from collections.abc import Iterator, Sequence

from ingressctl.api.knative import ingresses
from ingressctl.api.knative.ingresses import KIngress
from ingressctl.api.records import replace
from ingressctl.api.switches import Switch
from ingressctl.core.model import GatewayRef, Host, HostGroup, Redirect, Route, Rule
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress import routes
from ingressctl.providers.envoy.knative import backends, gateways
from ingressctl.providers.envoy.names import PLAIN_HTTP


def build_route(ingress: KIngress, reader: Reader) -> Route:
    """Return the route, including its probe rules. Raises TranslationError."""
    ingress = ingress.with_probe_paths()
    public = gateways.get_public(reader.settings).entry
    local = gateways.get_local(reader.settings).entry
    route = routes.build_route(ingress, public=(public,), local=(local,), reader=reader)
    groups = [
        _resolve_backends(group, rule, ingress, reader)
        for group, rule in zip(route.groups, ingress.rules, strict=True)
    ]
    redirects = is_redirected(ingress, reader)
    if redirects and not reader.is_enabled(Switch.KOURIER_PUBLIC_REDIRECT_ONLY):
        groups = [_redirect_all(group) if public in group.entries else group for group in groups]
        redirects = False
    external = [group for group in groups if public in group.entries]
    merged = (*_merge_by_host(external, public), *_merge_by_host(groups, local))
    # Envoy has no use for metadata, and Knative's rollout annotation is large.
    return replace(route, groups=merged, https_redirect=redirects, labels=(), annotations=())


def is_redirected(ingress: KIngress, reader: Reader) -> bool:
    """Return whether the gateway redirects plain HTTP requests for the public hosts."""
    return ingress.is_redirected and not reader.settings.ignore_http_option


def _resolve_backends(
    group: HostGroup, source: ingresses.Rule, ingress: KIngress, reader: Reader
) -> HostGroup:
    rules = []
    for rule, path in zip(group.rules, source.paths, strict=True):
        pairs = zip(rule.splits, path.splits, strict=True)
        splits = tuple(backends.resolve(*pair, path, ingress, reader) for pair in pairs)
        rules.append(replace(rule, splits=splits))
    return replace(group, rules=tuple(rules))


def _redirect_all(group: HostGroup) -> HostGroup:
    """Put a redirect in front of every rule, so that it applies on both ports."""
    rules: list[Rule] = []
    for rule in group.rules:
        matches = tuple(
            replace(match, headers=(*match.headers, PLAIN_HTTP)) for match in rule.matches
        )
        rules += (Rule(f"{rule.name}-redirect", (), matches, (Redirect("https"),)), rule)
    return replace(group, rules=tuple(rules))


def _merge_by_host(groups: Sequence[HostGroup], entry: GatewayRef) -> Iterator[HostGroup]:
    """Yield one group for each set of hosts that the same rules name."""
    by_host: dict[str, dict[int, Host]] = {}
    for index, group in enumerate(groups):
        for host in group.hosts:
            by_host.setdefault(host.name.lower(), {})[index] = host
    by_indexes: dict[tuple[int, ...], list[Host]] = {}
    for found in by_host.values():
        host = min(found.values(), key=lambda host: host.reach != "local")
        by_indexes.setdefault(tuple(found), []).append(host)
    for indexes, hosts in by_indexes.items():
        rules = _merge_rules([groups[index] for index in indexes])
        yield HostGroup(
            tuple(hosts), (entry,), tuple(sorted(rules, key=_measure_path, reverse=True))
        )


def _merge_rules(groups: Sequence[HostGroup]) -> Sequence[Rule]:
    if len(groups) == 1:
        return groups[0].rules
    return [
        replace(rule, name=rule.name + group.suffix) for group in groups for rule in group.rules
    ]


def _measure_path(rule: Rule) -> int:
    path = rule.matches[0].path
    return len(path.value if path else "/")
