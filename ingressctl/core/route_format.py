"""Read and edit one stored route object, without building a route table.

`Provider.read` needs Gateways and grants, and is too slow for every reconcile. A provider therefore
declares a `RouteFormat` for each kind that it writes, in its optional `route_formats` attribute.
The base class serves the kinds that have none. It knows no schema, so it errs toward "exposed" and
"in use".

It looks for hosts in the usual fields, treats an object without hosts as public, and treats every
string in the spec as a possible backend.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from datetime import datetime
from typing import Any

import orjson

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Raw, Ref, is_alias, ref_of
from ingressctl.core import naming
from ingressctl.core.model import VARIANT_HEADER, Pairs
from ingressctl.core.routing.stages import Stage
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value

HOSTNAME = re.compile(r"(?<![\w-])[\w-]+(?:\.[\w-]+)+")
_PROBE_HEADER = "k-network-hash"


class Backend(Value, frozen=True):
    """A Service that a route forwards or mirrors requests to."""

    service: Ref
    weight: int | None = None
    """Its share of a traffic split, or None if it is a mirror, pinned, or the only backend."""
    headers: Pairs = ()
    """The request headers that the route sets, with a host rewrite as ``host``."""
    hosts: tuple[str, ...] = ()
    """The hosts whose requests it may receive."""

    @property
    def rewritten_host(self) -> str:
        """The Host that the Service receives, or "" if the route leaves it unchanged."""
        return {header.lower(): value for header, value in self.headers}.get("host", "")

    def leads_to(self, name: str) -> bool:
        """Return whether it is the named Service, or a gateway that gets that Service's host."""
        hosts = (value for header, value in self.headers if header.lower() == "host")
        return name in (self.service.name, *(service_hosts.get_name(host) for host in hosts))


def leads_to_any(backends: Iterable[Backend], names: Set[str]) -> bool:
    """Return whether any of the backends leads to one of the named Services."""
    return any(backend.leads_to(name) for backend in backends for name in names)


def parse_service(address: str, namespace: str) -> Ref:
    """Return the Service of a DNS name such as ``iris`` or ``iris.ml.svc.cluster.local``."""
    return service_hosts.parse(address, namespace)


def has_service_reference(value: Any, name: str) -> bool:
    """Return whether any nested string is the Service name or a host starting with it."""
    return any(service_hosts.get_name(text) == name for text, _ in _iter_strings(value, None))


def is_generation_observed(obj: Raw, conditions: Iterable[Raw]) -> bool | None:
    """Return whether any of the conditions is for the object's generation, or None if unknown."""
    generation = obj["metadata"].get("generation")
    observed = {condition.get("observedGeneration") for condition in conditions} - {None}
    return generation in observed if observed and generation else None


def is_tag_match(header: object, value: object, tags: Set[str]) -> bool:
    """Return whether a header condition selects one of the tags. Users can rename the header."""
    return str(value) in tags and str(header).lower() != _PROBE_HEADER


def omit_hosts(parent: Raw, field: str, removed: Set[str]) -> Raw:
    """Return a copy whose list `field` lacks these hosts."""
    return {**parent, field: [name for name in parent.get(field) or () if name not in removed]}


class RouteFormat:
    """Accessors for the hosts and backends in one kind of route object."""

    def list_hosts(self, obj: Raw) -> tuple[str, ...]:
        """Return the hosts that the object names."""
        spec = get_mapping(obj, "spec")
        single = spec.get("host") or get_mapping(spec, "virtualhost").get("fqdn")
        rules = (rule.get("host") for rule in list_items(spec, "rules"))
        found = (*(spec.get("hosts") or ()), *(spec.get("hostnames") or ()), *rules, single)
        return tuple(str(host) for host in found if host)

    def search_hosts(self, obj: Raw) -> tuple[str, ...]:
        """Return the result of `list_hosts`, or else the host names anywhere in the spec.

        A Traefik route, for example, has them in a match expression.
        """
        return self.list_hosts(obj) or tuple(HOSTNAME.findall(_dump(obj.get("spec"))))

    def list_public_hosts(self, obj: Raw, cluster_domain: str) -> set[str]:
        """Return the hosts, except in-cluster names and their short forms."""
        return naming.select_public(self.list_hosts(obj), cluster_domain)

    def is_exposed(self, obj: Raw, cluster_domain: str) -> bool:
        """Return whether the object may serve a public host. Without hosts, it may serve any."""
        if self.list_hosts(obj):
            return bool(self.list_public_hosts(obj, cluster_domain))
        return not is_alias(obj)

    def list_backends(self, obj: Raw) -> Iterable[Backend]:
        """Return the backends. By default, any string may name one."""
        namespace, hosts = ref_of(obj).namespace, self.list_hosts(obj)
        return (
            Backend(parse_service(text, namespace), weight, hosts=hosts)
            for text, weight in _iter_strings(obj.get("spec"), None)
        )

    def forwards_only_to(self, obj: Raw, service: Ref) -> bool:
        """Return whether no public request reaches another backend through the object."""
        return all(backend.service == service for backend in self.list_backends(obj))

    def is_pinned(self, rule: Raw) -> bool:
        """Return whether a rule selects one variant by tag or cookie, instead of splitting."""
        return VARIANT_HEADER in _dump((rule.get("headers"), rule.get("filters")))

    def is_status_current(self, obj: Raw) -> bool | None:
        """Return whether its gateways have reported on this generation, or None if unknown."""
        return None

    def stage(self, desired: Raw, stored: Raw, reader: Reader, now: datetime | None) -> Stage:
        """Return the next version on the way to the desired object, or without `now` the last."""
        return Stage(desired)

    def move_to_gateways(self, obj: Raw, names: Sequence[str], local: str) -> Raw | None:
        """Return the spec with `names` as its public gateways, or None if the kind has none.

        The gateway `local` and the mesh are not public.
        """
        return None

    def list_gateways(self, obj: Raw, host: str) -> set[str]:
        """Return the gateways at which the object serves a host, if the kind names any."""
        return set()

    def serves_https(self, obj: Raw, host: str, reader: Reader) -> bool | None:
        """Return whether the object's gateway has a certificate for a host, or None if unknown."""
        spec = get_mapping(obj, "spec")
        return True if "tls" in spec else None

    def remove_tags(self, spec: Raw, tags: Set[str], hosts: Set[str] | None) -> Raw | None:
        """Return a spec in which no header selects these tags at `hosts`, or at any host if None.

        The result is None if the spec may select one, but cannot be edited.
        """
        is_mentioned = any(
            text in tags or any(f"`{tag}`" in text for tag in tags)
            for text, _ in _iter_strings(spec, None)
        )
        return None if is_mentioned else spec

    def remove_backends(self, obj: Raw, names: Set[str], hosts: Set[str]) -> Raw | None:
        """Return a spec in which no rule for `hosts` leads to one of the named Services.

        The result is None if no rule would be left, or if the spec cannot be edited.
        """
        return None if leads_to_any(self.list_backends(obj), names) else get_mapping(obj, "spec")

    def rule_leads_to(self, obj: Raw, field: str, rule: Raw, names: Set[str]) -> bool:
        """Return whether one entry of the spec's list `field` leads to a named Service."""
        return leads_to_any(self.list_backends({**obj, "spec": {field: [rule]}}), names)

    def can_remove_hosts(self, obj: Raw, removed: Set[str]) -> bool:
        """Return whether `remove_hosts` closes these hosts without exposing another one."""
        return not any(map(naming.is_service_host, self.list_hosts(obj)))

    def remove_hosts(self, spec: Raw, removed: Set[str], remaining: str) -> Raw:
        """Return the spec without these hosts. `remaining` is a host that stays.

        In an unknown syntax, cutting a host out could widen a match. Repeating another cannot.
        """
        text = HOSTNAME.sub(lambda host: remaining if host[0] in removed else host[0], _dump(spec))
        return dict(orjson.loads(text))


DEFAULT = RouteFormat()


def _dump(spec: object) -> str:
    return orjson.dumps(spec).decode()


def _iter_strings(value: Any, weight: int | None) -> Iterator[tuple[str, int | None]]:
    """Yield each string with the nearest `weight` field around it."""
    if isinstance(value, str):
        yield value, weight
    elif isinstance(value, Mapping):
        own = value.get("weight")
        for part in value.values():
            yield from _iter_strings(part, own if isinstance(own, int) else weight)
    elif isinstance(value, list | tuple):
        for part in value:
            yield from _iter_strings(part, weight)
