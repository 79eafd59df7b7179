"""Read and edit a stored VirtualService."""

from collections.abc import Callable, Iterator, Sequence, Set
from functools import partial

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.model import VARIANT_HEADER, Pairs
from ingressctl.core.route_format import (
    HOSTNAME,
    Backend,
    RouteFormat,
    is_tag_match,
    omit_hosts,
    parse_service,
)
from ingressctl.core.snapshot import Reader
from ingressctl.providers.istio import gateways


class VirtualServiceFormat(RouteFormat):
    """The format of Istio's VirtualService."""

    def list_hosts(self, obj: Raw) -> tuple[str, ...]:
        """Return `spec.hosts`."""
        return tuple(map(str, get_mapping(obj, "spec").get("hosts") or ()))

    def list_backends(self, obj: Raw) -> Iterator[Backend]:
        """Yield the destinations and mirrors of all HTTP rules."""
        namespace, hosts = ref_of(obj).namespace, self.list_hosts(obj)
        for rule in list_items(obj.get("spec"), "http"):
            yield from self._iter_rule_backends(rule, namespace, hosts)

    def forwards_only_to(self, obj: Raw, service: Ref) -> bool:
        """Return whether the public gateways forward only to this Service.

        The gateways with a rule for the Service count as the public ones.
        """
        namespace, every = ref_of(obj).namespace, get_mapping(obj, "spec").get("gateways") or ()
        forwarding: set[str] = set()
        direct: set[str] = set()
        for rule in list_items(obj.get("spec"), "http"):
            matches: list[Raw] = list_items(rule, "match") or [{}]
            gateways = [str(name) for match in matches for name in match.get("gateways") or every]
            for backend in self._iter_rule_backends(rule, namespace, ()):
                (forwarding if backend.service == service else direct).update(gateways)
        return bool(forwarding) and forwarding.isdisjoint(direct)

    def is_pinned(self, rule: Raw) -> bool:
        """Return whether a rule selects one variant or refuses, instead of splitting by weight.

        Such a rule responds directly, or sets the variant header itself. A split sets it per
        backend.
        """
        return "directResponse" in rule or VARIANT_HEADER in _get_changes(rule, "response")

    def remove_hosts(self, spec: Raw, removed: Set[str], remaining: str) -> Raw:
        """Remove the hosts, the matches for them, and the rules that lose all matches."""
        rules = _remove_matches(
            spec, lambda match: not removed.isdisjoint(_list_authorities(match))
        )
        return {**omit_hosts(spec, "hosts", removed), "http": rules}

    def can_remove_hosts(self, obj: Raw, removed: Set[str]) -> bool:
        """Return whether hosts can be removed without exposing the remaining ones.

        A rule that names no host and no gateway would serve in-cluster hosts at all gateways.
        """
        is_bound = all(
            match.get("authority") and match.get("gateways") for match in _iter_matches(obj)
        )
        return is_bound or super().can_remove_hosts(obj, removed)

    def remove_tags(self, spec: Raw, tags: Set[str], hosts: Set[str] | None) -> Raw:
        """Remove the matches for the tags, and the rules that lose all matches."""

        def is_removed(match: Raw) -> bool:
            headers = get_mapping(match, "headers")
            values = ((name, get_mapping(headers, name).get("exact")) for name in headers)
            if not any(is_tag_match(name, value, tags) for name, value in values):
                return False
            return hosts is None or _is_for_any_host(match, hosts)

        return {**spec, "http": _remove_matches(spec, is_removed)}

    def remove_backends(self, obj: Raw, names: Set[str], hosts: Set[str]) -> Raw | None:
        """Remove the hosts' matches from the rules that lead there. In-cluster matches stay."""
        spec = get_mapping(obj, "spec")
        rules: list[Raw] = []
        for rule in list_items(spec, "http"):
            if not self.rule_leads_to(obj, "http", rule, names):
                rules.append(rule)
            elif rule.get("match"):
                rules += _remove_matches({"http": [rule]}, partial(_is_for_any_host, hosts=hosts))
        return {**spec, "http": rules} if rules else None

    def list_gateways(self, obj: Raw, host: str) -> set[str]:
        """Return the gateways of the matches for the host."""
        every = get_mapping(obj, "spec").get("gateways") or ()
        matches = (match for match in _iter_matches(obj) if _is_for_any_host(match, {host}))
        return {str(name) for match in matches for name in match.get("gateways") or every}

    def serves_https(self, obj: Raw, host: str, reader: Reader) -> bool | None:
        """Return whether an HTTPS server of the host's Gateways admits it."""
        namespace = ref_of(obj).namespace
        names = self.list_gateways(obj, host) or get_mapping(obj, "spec").get("gateways") or ()
        public = (gateways.qualify_name(name, namespace) for name in names if name != gateways.MESH)
        stored = [gateways.find(name, reader) for name in public]
        servers = (server for item in stored if item for server in gateways.list_servers(item))
        if any(server.scheme == "https" and server.can_bind(host, namespace) for server in servers):
            return True
        return False if stored and all(stored) else None

    def move_to_gateways(self, obj: Raw, names: Sequence[str], local: str) -> Raw:
        """Replace the public gateways of the VirtualService and of each match."""

        def move(parent: Raw) -> Raw:
            listed = parent.get("gateways") or ()
            kept = [name for name in listed if name in (local, "mesh")]
            public = set(listed) - set(kept)
            if not public or public == set(names):
                return parent
            return {**parent, "gateways": [*kept, *names]}

        spec = get_mapping(obj, "spec")
        rules = [
            {**rule, "match": [move(match) for match in rule["match"]]}
            if rule.get("match")
            else rule
            for rule in list_items(spec, "http")
        ]
        return {**move(spec), "http": rules}

    def _iter_rule_backends(
        self, rule: Raw, namespace: str, hosts: tuple[str, ...]
    ) -> Iterator[Backend]:
        authority = get_mapping(rule, "rewrite").get("authority")
        shared = (*_list_headers(rule), *((("host", str(authority)),) if authority else ()))
        mirrors = [*list_items(rule, "mirrors"), {"destination": rule.get("mirror")}]
        for item in (*list_items(rule, "route"), *mirrors):
            if address := get_mapping(item, "destination").get("host"):
                weight = None if self.is_pinned(rule) else item.get("weight")
                headers = (*shared, *_list_headers(item))
                yield Backend(parse_service(str(address), namespace), weight, headers, hosts)


def _iter_matches(obj: Raw) -> Iterator[Raw]:
    for rule in list_items(obj.get("spec"), "http"):
        yield from list_items(rule, "match") or [{}]


def _remove_matches(spec: Raw, is_removed: Callable[[Raw], bool]) -> list[Raw]:
    rules: list[Raw] = []
    for rule in list_items(spec, "http"):
        matches = list_items(rule, "match")
        if kept := [match for match in matches if not is_removed(match)]:
            rules.append({**rule, "match": kept})
        elif not matches:
            rules.append(rule)
    return rules


def _is_for_any_host(match: Raw, hosts: Set[str]) -> bool:
    authorities = _list_authorities(match)
    return not authorities or not hosts.isdisjoint(authorities)


def _get_changes(parent: Raw, direction: str) -> Raw:
    return get_mapping(parent, "headers", direction, "set")


def _list_headers(parent: Raw) -> Pairs:
    return tuple((name, str(value)) for name, value in _get_changes(parent, "request").items())


def _list_authorities(match: Raw) -> list[str]:
    patterns = (str(text).replace("\\", "") for text in get_mapping(match, "authority").values())
    return [host for pattern in patterns for host in HOSTNAME.findall(pattern)]
