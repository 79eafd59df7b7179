"""Read HTTPProxies into a route table, with Contour's precedence.

Each ingress class is a gateway. A root HTTPProxy defines a host, and collects the routes of the
HTTPProxies that it includes.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import HTTP_PROXY
from ingressctl.core.model import HeaderMatch, Redirect
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import RejectedRoute, Table, TableRule, VirtualHost
from ingressctl.finding_codes import codes
from ingressctl.providers.contour import conditions, http_proxy, route_rules, warming

BAD_INCLUDE_STATUS = 502
MAX_INCLUDES = 10_000
"""The includes that are followed per host. Their number can grow exponentially with depth."""
MAX_INCLUDE_DEPTH = 100

_NOT_EVALUATED = ("authorization", "ipAllowPolicy", "ipDenyPolicy", "jwtProviders")
_EXACT_ORIGIN = re.compile(r"\*|[A-Za-z][\w+.-]*://[^/?#\\^`{|}\s]+")
"""Contour reads any other origin as a regular expression."""


@dataclass(slots=True)
class _HostReader:
    """Collects the rules of one root HTTPProxy. `insecure` are those that permit plain HTTP."""

    entry: str
    host: str
    proxies: dict[Ref, Raw]
    reader: Reader
    rules: list[TableRule] = field(default_factory=list)
    insecure: set[tuple[Ref, str]] = field(default_factory=set)
    refusals: list[RejectedRoute] = field(default_factory=list)
    includes: int = 0

    def add(self, path: tuple[Ref, ...], inherited: Sequence[Raw]) -> None:
        """Add the routes of the last HTTPProxy on a path of includes."""
        source = path[-1]
        spec = self.proxies[source].get("spec") or {}
        routes = {f"routes[{index}]": item for index, item in enumerate(spec.get("routes") or ())}
        for name, route in routes.items():
            if error := route_rules.find_error(route):
                self._refuse(source, f"spec.{name} {error}")
                return
        for index, include in enumerate(spec.get("includes") or ()):
            if not warming.is_inactive(include):
                self._include(include, f"includes[{index}]", path, inherited)
        for name, route in routes.items():
            if warming.is_inactive(route):
                continue
            self.rules.append(route_rules.read(route, name, source, inherited, self.reader))
            if route.get("permitInsecure"):
                self.insecure.add((source, name))

    def _include(
        self, include: Raw, name: str, path: tuple[Ref, ...], inherited: Sequence[Raw]
    ) -> None:
        parent, own = path[-1], include.get("conditions") or ()
        namespace = include.get("namespace") or parent.namespace
        child = Ref(*HTTP_PROXY, namespace, str(include.get("name")))
        self.includes += 1
        if self.includes > MAX_INCLUDES or len(path) > MAX_INCLUDE_DEPTH:
            return
        if error := conditions.find_path_error(own, is_include=True):
            self._refuse(parent, f"spec.{name} {error}")
        elif child not in self.proxies or _get_host(self.proxies[child]):
            self._refuse(parent, f"spec.{name}: {child} is missing, a root, or of another class")
            if own:
                match = (conditions.read(own),)
                self.rules.append(
                    TableRule(parent, name, match, (), direct_status=BAD_INCLUDE_STATUS)
                )
        elif child in path:
            self._refuse(parent, f"spec.{name} creates a cycle")
        else:
            self.add((*path, child), (*inherited, *own))

    def _refuse(self, source: Ref, reason: str) -> None:
        self.refusals.append(RejectedRoute(source, self.entry, (self.host,), reason))


def build_table(objects: Iterable[Raw], *, reader: Reader) -> Table:
    """Build a table from the HTTPProxies among `objects`."""
    by_class: dict[str, dict[Ref, Raw]] = {}
    roots: dict[tuple[str, str], list[Ref]] = {}
    for proxy in objects:
        if (ref := ref_of(proxy)).group_kind == HTTP_PROXY:
            entry = http_proxy.get_class(proxy)
            by_class.setdefault(entry, {})[ref] = proxy
            if host := _get_host(proxy):
                roots.setdefault((entry, host), []).append(ref)
    readers = {key: _HostReader(*key, by_class[key[0]], reader) for key in roots}
    hosts = tuple(host for key, refs in roots.items() for host in _read_host(readers[key], refs))
    refusals = tuple(
        refusal for proxy_reader in readers.values() for refusal in proxy_reader.refusals
    )
    findings = (item for key, refs in roots.items() for item in _report(readers[key], refs[0]))
    return Table("contour", hosts, refusals, tuple(findings), tuple(by_class))


def _get_virtual_host(proxy: Raw) -> Raw:
    return (proxy.get("spec") or {}).get("virtualhost") or {}


def _get_host(proxy: Raw) -> str:
    return str(_get_virtual_host(proxy).get("fqdn") or "").lower()


def _read_host(reader: _HostReader, roots: list[Ref]) -> Iterator[VirtualHost]:
    """Yield the plain and the secure virtual host. Contour rejects all roots that share a host."""
    if len(roots) > 1:
        reason = f"{reader.host} is the fqdn of several HTTPProxies: {', '.join(map(str, roots))}"
        reader.refusals += (
            RejectedRoute(ref, reader.entry, (reader.host,), reason) for ref in roots
        )
        return
    reader.add((roots[0],), ())
    spec = _get_virtual_host(reader.proxies[roots[0]])
    origins = tuple(map(_read_origin, (spec.get("corsPolicy") or {}).get("allowOrigin") or ()))
    rules = tuple(replace(rule, cors_origins=origins) for rule in _sort_rules(reader.rules))
    if not rules:
        return
    host = VirtualHost((reader.entry,), (reader.host,), rules, (80,), True, "http", reader.entry)
    if spec.get("tls") is None:
        yield host
        return
    yield replace(host, rules=tuple(_upgrade(rule, reader.insecure) for rule in rules))
    yield replace(host, ports=(443,), scheme="https")


def _sort_rules(rules: list[TableRule]) -> list[TableRule]:
    """Deduplicate rules and sort them by Contour's precedence.

    Of several rules with the same conditions, Contour keeps the last.
    """
    expanded = (item for rule in rules for item in route_rules.expand_prefix_rewrites(rule, rules))
    unique = {rule.matches[0]: rule for rule in expanded}
    return [unique[match] for match in sorted(unique, key=conditions.rank)]


def _read_origin(origin: str) -> HeaderMatch:
    return HeaderMatch("origin", "exact" if _EXACT_ORIGIN.fullmatch(origin) else "regex", origin)


def _upgrade(rule: TableRule, insecure: set[tuple[Ref, str]]) -> TableRule:
    if (rule.source, rule.name) in insecure:
        return rule
    return TableRule(rule.source, rule.name, rule.matches, (), (Redirect("https"),))


def _report(reader: _HostReader, root: Ref) -> Iterator[Finding]:
    proxy = reader.proxies[root]
    skipped = [
        f"virtualhost.{name}" for name in _NOT_EVALUATED if _get_virtual_host(proxy).get(name)
    ]
    if proxy["spec"].get("tcpproxy"):
        skipped.append("tcpproxy")
    if reader.includes > MAX_INCLUDES:
        skipped.append(f"includes beyond the first {MAX_INCLUDES}")
    return (Finding.of(codes.NOT_EVALUATED, root, what=f"spec.{name}") for name in skipped)
