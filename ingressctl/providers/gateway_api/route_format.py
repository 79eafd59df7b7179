"""Read and edit a stored HTTPRoute."""

from collections.abc import Iterator, Sequence, Set
from datetime import datetime
from itertools import filterfalse

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core import waits
from ingressctl.core.kinds import SERVICE
from ingressctl.core.model import VARIANT_HEADER, GatewayRef
from ingressctl.core.route_format import (
    Backend,
    RouteFormat,
    is_generation_observed,
    is_tag_match,
    omit_hosts,
)
from ingressctl.core.routing.stages import Stage
from ingressctl.core.snapshot import Reader
from ingressctl.providers.gateway_api import emit, https_hosts
from ingressctl.providers.gateway_api.envoy_gateway import rule_positions
from ingressctl.providers.gateway_api.inactive_rules import (
    deactivate,
    is_inactive,
    iter_header_matches,
)


class HttpRouteFormat(RouteFormat):
    """The format of Gateway API's HTTPRoute."""

    def list_hosts(self, obj: Raw) -> tuple[str, ...]:
        """Return `spec.hostnames`."""
        return tuple(map(str, get_mapping(obj, "spec").get("hostnames") or ()))

    def is_exposed(self, obj: Raw, cluster_domain: str) -> bool:
        """Return whether the route is public. With only Services as parents, it stays in a mesh."""
        parents = list_items(obj.get("spec"), "parentRefs")
        if parents and all(parent.get("kind") == "Service" for parent in parents):
            return False
        return super().is_exposed(obj, cluster_domain)

    def list_backends(self, obj: Raw) -> Iterator[Backend]:
        """Yield the backends and mirrors of all active rules."""
        namespace, hosts = ref_of(obj).namespace, self.list_hosts(obj)
        for rule in filterfalse(is_inactive, list_items(obj.get("spec"), "rules")):
            mirrors = (get_mapping(mirror, "backendRef") for mirror in _list(rule, "requestMirror"))
            for item in (*list_items(rule, "backendRefs"), *mirrors):
                service = Ref(*SERVICE, item.get("namespace") or namespace, str(item.get("name")))
                weight = None if self.is_pinned(rule) else item.get("weight")
                yield Backend(service, weight, (*_iter_headers(rule), *_iter_headers(item)), hosts)

    def is_pinned(self, rule: Raw) -> bool:
        """Return whether a rule selects one variant or refuses, instead of splitting by weight.

        Such a rule has no backend, or sets the variant header itself. A split sets it per backend.
        """
        names = (name for name, _ in _iter_set(rule, "responseHeaderModifier"))
        return not rule.get("backendRefs") or VARIANT_HEADER in names

    def is_status_current(self, obj: Raw) -> bool | None:
        """Read the status of each current parent. That of a former one is never updated."""
        namespace = ref_of(obj).namespace
        reports: dict[str, list[Raw]] = {
            emit.format_parent_name(parent, namespace): []
            for parent in list_items(obj.get("spec"), "parentRefs")
        }
        for entry in list_items(obj.get("status"), "parents"):
            parent = emit.format_parent_name(get_mapping(entry, "parentRef"), namespace)
            if parent in reports:
                reports[parent] += list_items(entry, "conditions")
        verdicts = {is_generation_observed(obj, found) for found in reports.values()} - {None}
        return all(verdicts) if verdicts else None

    def stage(self, desired: Raw, stored: Raw, reader: Reader, now: datetime | None) -> Stage:
        """Return the next version to write. Envoy Gateway fails requests if rules change places."""
        if not rule_positions.is_staged(stored, reader):
            return Stage(desired)
        if now is None:
            return Stage(rule_positions.finish(desired, stored))
        is_loading = waits.compute_load(stored, self.is_status_current(stored), now)
        return rule_positions.stage(desired, stored, is_loaded=not is_loading)

    def remove_hosts(self, spec: Raw, removed: Set[str], remaining: str) -> Raw:
        """Remove the hosts from `hostnames`."""
        return omit_hosts(spec, "hostnames", removed)

    def remove_tags(self, spec: Raw, tags: Set[str], hosts: Set[str] | None) -> Raw:
        """Deactivate the tags' rules, so that the others keep their positions."""
        rules = [
            deactivate(rule) if _has_tag_match(rule, tags) else rule
            for rule in list_items(spec, "rules")
        ]
        return {**spec, "rules": rules}

    def remove_backends(self, obj: Raw, names: Set[str], hosts: Set[str]) -> Raw | None:
        """Deactivate the rules that lead there, so that the others keep their positions."""
        spec = get_mapping(obj, "spec")
        rules = [
            deactivate(rule) if self.rule_leads_to(obj, "rules", rule, names) else rule
            for rule in list_items(spec, "rules")
        ]
        return None if all(map(is_inactive, rules)) else {**spec, "rules": rules}

    def list_gateways(self, obj: Raw, host: str) -> set[str]:
        """Return the parents, which all hosts share."""
        parents = list_items(obj.get("spec"), "parentRefs")
        return {emit.format_parent_name(parent, ref_of(obj).namespace) for parent in parents}

    def serves_https(self, obj: Raw, host: str, reader: Reader) -> bool | None:
        """Return whether a parent has a working HTTPS listener that admits the route."""
        namespace = ref_of(obj).namespace
        gateways = self.list_gateways(obj, host)
        found = {https_hosts.has_listener(name, host, namespace, reader) for name in gateways}
        return True if True in found else (False if found == {False} else None)

    def move_to_gateways(self, obj: Raw, names: Sequence[str], local: str) -> Raw:
        """Replace the parents. A redirect names a listener, so it can only lose parents."""
        spec, namespace = get_mapping(obj, "spec"), ref_of(obj).namespace
        parents = list_items(spec, "parentRefs")
        stored = [emit.format_parent_name(parent, namespace) for parent in parents]
        if set(stored) == set(names):
            return spec
        kept = [parent for parent, name in zip(parents, stored, strict=True) if name in names]
        if any("sectionName" in parent or "port" in parent for parent in parents):
            return {**spec, "parentRefs": kept}
        added = (GatewayRef("gateway", name) for name in names if name not in stored)
        return {**spec, "parentRefs": [*kept, *map(emit.build_parent_ref, added)]}


def _has_tag_match(rule: Raw, tags: Set[str]) -> bool:
    headers = iter_header_matches(rule)
    return any(is_tag_match(header.get("name"), header.get("value"), tags) for header in headers)


def _list(parent: Raw, field: str) -> list[Raw]:
    """Return the settings of the filters of one type."""
    return [get_mapping(item, field) for item in list_items(parent, "filters") if field in item]


def _iter_set(parent: Raw, modifier: str) -> Iterator[tuple[str, str]]:
    for changes in _list(parent, modifier):
        for header in list_items(changes, "set"):
            yield str(header.get("name")), str(header.get("value"))


def _iter_headers(parent: Raw) -> Iterator[tuple[str, str]]:
    yield from _iter_set(parent, "requestHeaderModifier")
    for rewrite in _list(parent, "urlRewrite"):
        if host := rewrite.get("hostname"):
            yield "host", str(host)
