"""Decide which hosts a KIngress may serve, and on which gateways."""

from collections.abc import Callable, Iterable, Iterator

from ingressctl.api import limits, service_hosts
from ingressctl.api.knative import ingresses, names
from ingressctl.api.knative.ingresses import CLUSTER_LOCAL, EXTERNAL, KIngress, Rule
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, owner_of
from ingressctl.api.switches import Switch
from ingressctl.core import kinds
from ingressctl.core.model import ACME_PATH
from ingressctl.core.passes import ownership, tenancy
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Claim, Reader
from ingressctl.core.status import conditions, stored_routes
from ingressctl.extensions.kingress import classes
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.finding_codes import codes
from ingressctl.sources.knative.ingress import model_host, problems, status

_ANY_HOST = ("*",)
_PROVIDERS = {
    "kourier": "envoy",
    "istio": "istio",
    "gateway-api": "gateway_api",
    "contour": "contour",
}
"""The provider of each class. Claims are indexed without the providers."""
_CLASSES = {
    kind: ingresses.expand_class(name)
    for kind, name in (
        (kinds.VIRTUAL_SERVICE, "istio"),
        (kinds.HTTP_ROUTE, "gateway-api"),
        (kinds.HTTP_PROXY, "contour"),
        (stored_routes.XDS, "kourier"),
    )
}
"""The ingress class that each kind of stored route belongs to."""


def list_claims(obj: Raw, reader: Reader) -> tuple[Claim, ...]:
    """Return the claims of a KIngress, which compete with other KIngresses of its class.

    It holds the hosts of its stored routes, even if a rejected spec no longer has them. The status
    takes the place of routes that are not in the snapshot.
    """
    stored, owner, ingress_class = obj.get("status") or {}, owner_of(obj), ingresses.get_class(obj)
    reason = conditions.get_reason(stored, "Ready")
    was_served = status.was_served(stored) and reason != problems.DOMAIN_CONFLICT
    is_configured = (
        is_observed(obj)
        and conditions.get_status(stored, status.CONFIGURED) == "True"
        and reason != problems.DOMAIN_CONFLICT
    )
    served = stored_routes.list_served_hosts(obj, reader)
    holds, serves = (False, is_configured) if served else (is_configured, was_served)
    claims: dict[str, Claim] = {}

    def add(keys: Iterable[str], *, holds: bool, serves: bool) -> None:
        claims.update((key, Claim(owner.ref, key, holds, owner.created, serves)) for key in keys)

    is_refused = not serves and (reason == problems.INVALID_SPEC or limits.find_violation(obj))
    rules = () if is_refused else ingresses.parse_rules(obj)
    for rule in rules:
        for host in rule.hosts or _ANY_HOST:
            if _is_permitted(host, rule, owner.ref.namespace, reader):
                keys = _list_claim_keys(ingress_class, host, owner.ref.namespace, reader)
                add(keys if holds or serves else keys[:1], holds=holds, serves=serves)
    for kind, hosts in served.items():
        for host in sorted(hosts):
            keys = _list_claim_keys(_CLASSES.get(kind, ""), host, owner.ref.namespace, reader)
            add(keys, holds=True, serves=True)
    provider = _PROVIDERS.get(ingress_class.removesuffix(ingresses.CLASS_SUFFIX), "")
    is_public = not all(rule.is_local for rule in rules)
    is_eligible = is_public and envoy_hop.reaches_model_host(provider, reader)
    return (*claims.values(), *model_host.list_claims(obj, reader, is_eligible=is_eligible))


def list_served_hosts(obj: Raw) -> frozenset[str]:
    """Return the hosts at which a proxy may already serve the KIngress."""
    stored = obj.get("status") or {}
    has_lost = conditions.get_reason(stored, "Ready") == problems.DOMAIN_CONFLICT
    rules = ingresses.parse_rules(obj) if status.was_served(stored) and not has_lost else ()
    return frozenset(host for rule in rules for host in rule.hosts)


def find_conflicts(
    ingress: KIngress, ingress_class: str, reader: Reader
) -> dict[str, problems.Problem]:
    """Return the hosts that belong to another object."""
    hosts = dict.fromkeys(host for rule in ingress.rules for host in rule.hosts or _ANY_HOST)
    return {
        host: problems.Problem(
            problems.DOMAIN_CONFLICT,
            f"host {host} belongs to {holder}",
            _report_conflict(ingress, host, holder),
        )
        for host in hosts
        if (holder := _find_other_holder(host, ingress, ingress_class, reader))
    }


def can_keep_routes(obj: Raw, lost: Iterable[str], reader: Reader) -> bool:
    """Return whether the stored routes can stay as they are, although these hosts are lost.

    They cannot if they have such a host, or if they were served over xDS and never recorded.
    """
    served = stored_routes.list_served_hosts(obj, reader)
    if not served and ingresses.get_class(obj) == _CLASSES[stored_routes.XDS]:
        return not status.was_served(obj.get("status") or {})
    return all(hosts.isdisjoint(map(str.lower, lost)) for hosts in served.values())


def remove_hosts(ingress: KIngress, is_removed: Callable[[str, Rule], bool]) -> KIngress:
    """Return the KIngress without these hosts, and without the rules that lose all of theirs."""
    rules = tuple(
        replace(rule, hosts=hosts if rule.hosts else ())
        for rule in ingress.rules
        if (hosts := tuple(host for host in rule.hosts or _ANY_HOST if not is_removed(host, rule)))
    )
    return replace(ingress, rules=rules)


def drop_foreign_tls_hosts(
    ingress: KIngress, ingress_class: str, reader: Reader
) -> tuple[KIngress, tuple[Finding, ...]]:
    """Remove other namespaces' hosts from `spec.tls`, where they would capture HTTPS traffic."""
    if not (ingress.tls and reader.is_enabled(Switch.KINGRESS_EXCLUSIVE_HOSTS)):
        return ingress, ()
    foreign = {
        host: _report_conflict(ingress, host, holder)
        for entry in ingress.tls
        for host in entry.hosts
        if (holder := _find_other_holder(host, ingress, ingress_class, reader))
        and holder.namespace != ingress.namespace
    }
    if not foreign:
        return ingress, ()
    return _filter_tls_hosts(ingress, lambda host: host not in foreign), (*foreign.values(),)


def hide_local_hosts(ingress: KIngress, reader: Reader) -> tuple[KIngress, tuple[Finding, ...]]:
    """Move the cluster-local hosts of public rules to cluster-local rules."""
    domain = reader.settings.cluster_domain
    internal = [
        host for host in ingress.list_hosts(EXTERNAL) if service_hosts.is_qualified(host, domain)
    ]
    if not (internal and reader.is_enabled(Switch.KINGRESS_HIDE_LOCAL_HOSTS)):
        return ingress, ()
    local = frozenset(names.expand_hosts(internal, domain))
    rules = tuple(part for rule in ingress.rules for part in _split_rule(rule, local))
    finding = Finding.of(
        codes.LOCAL_HOST_IN_PUBLIC_RULE,
        ingress.owner.ref,
        hosts=", ".join(internal),
        difference=Switch.KINGRESS_HIDE_LOCAL_HOSTS,
    )
    return replace(ingress, rules=rules), (finding,)


def remove_denied_hosts(
    ingress: KIngress, reader: Reader
) -> tuple[KIngress, tuple[problems.Problem, ...]]:
    """Remove the hosts and annotations that the namespace may not use. Raises ConfigError."""
    has_policy = tenancy.find_policy(ingress.namespace, reader) is not None
    if has_policy:
        ingress = replace(ingress, annotations=_filter_annotations(ingress, reader))
    if _has_only_probe_hosts(ingress):
        return ingress, ()
    denied = {
        (host, rule.is_local): _report_denied(host, rule, ingress.owner.ref, reader)
        for rule in ingress.rules
        for host in rule.hosts or _ANY_HOST
        if not _is_permitted(host, rule, ingress.namespace, reader)
    }
    if denied:
        ingress = remove_hosts(ingress, lambda host, rule: (host, rule.is_local) in denied)
    if has_policy:
        local = frozenset(ingress.list_hosts(CLUSTER_LOCAL))
        ingress = _filter_tls_hosts(
            ingress,
            lambda host: host in local or tenancy.can_claim(host, ingress.namespace, reader),
        )
    return ingress, (*denied.values(),)


def _is_permitted(host: str, rule: Rule, namespace: str, reader: Reader) -> bool:
    """Return whether a namespace may claim a host.

    An in-cluster name belongs to its namespace. Any other host is up to the tenant policy.
    """
    holder = _get_namespace(host, reader, is_local=rule.is_local)
    if holder == namespace and rule.is_local:
        return True
    if holder not in ("", namespace) and reader.is_enabled(Switch.KINGRESS_EXCLUSIVE_HOSTS):
        return False
    return tenancy.can_claim(host, namespace, reader)


def _get_namespace(host: str, reader: Reader, *, is_local: bool) -> str:
    """Return the namespace of an in-cluster name, or "". Only a local host can be ``name.ns``."""
    host = host.lower()
    for suffix in (f".svc.{reader.settings.cluster_domain}", ".svc"):
        if host.endswith(suffix):
            return host.removesuffix(suffix).rpartition(".")[2]
    _, namespace, rest = service_hosts.split(host)
    return namespace if is_local and not rest else ""


def _report_denied(host: str, rule: Rule, owner: Ref, reader: Reader) -> problems.Problem:
    holder = f"namespace {_get_namespace(host, reader, is_local=rule.is_local)}"
    finding = tenancy.check_host(host, owner, reader) or Finding.of(
        codes.KINGRESS_HOST_CONFLICT, owner, host=host, holder=holder
    )
    return problems.Problem("HostNotAllowed", f"the namespace may not use host {host}", finding)


def _find_other_holder(
    host: str, ingress: KIngress, ingress_class: str, reader: Reader
) -> Ref | None:
    """Return the KIngress, InferenceService or graph with a stronger claim on the host.

    Services and graphs count only in other namespaces, since their own KIngresses have their hosts.
    """
    claims = reader.claims(classes.get_claim_key(ingress_class, host))
    if claims and claims[0].holder != ingress.owner.ref:
        return claims[0].holder
    if not reader.is_enabled(Switch.KINGRESS_EXCLUSIVE_HOSTS):
        return None
    if _competes_for_shared_paths(host, ingress, reader):
        return Ref(*kinds.CONFIG_MAP, reader.settings.config_namespace, configmaps.NAME)
    rival = ownership.find_service_claim(host.lower(), reader)
    if rival is None:
        is_served = claims and claims[0].is_serving_host
        return None if is_served else _find_shadowed_service(host, ingress, reader)
    if rival.holder.namespace == ingress.namespace:
        return None
    keeps = claims and ownership.rank_across_kinds(claims[0]) < ownership.rank_across_kinds(rival)
    return None if keeps else rival.holder


def _competes_for_shared_paths(host: str, ingress: KIngress, reader: Reader) -> bool:
    """Return whether a KIngress has a path that could shadow a service's on a shared host.

    Only a catch-all rule cannot outrank a path of path-based routing.
    """
    if host.lower() not in tenancy.list_shared_hosts(reader):
        return False
    paths = (path for rule in ingress.rules if host in rule.hosts for path in rule.paths)
    return any(path.path.strip("/") and not path.path.startswith(ACME_PATH) for path in paths)


def _find_shadowed_service(host: str, ingress: KIngress, reader: Reader) -> Ref | None:
    """Return the Service of another namespace whose short name equals a public host.

    Gateways serve public hosts inside the cluster too, where ``name.ns`` names a Service.
    """
    name, namespace, rest = service_hosts.split(host.lower())
    if rest or namespace in ("", ingress.namespace):
        return None
    service = Ref(*kinds.SERVICE, namespace, name)
    return service if reader.exists(service) else None


def _report_conflict(ingress: KIngress, host: str, holder: Ref) -> Finding:
    return Finding.of(
        codes.KINGRESS_HOST_CONFLICT, ingress.owner.ref, holder, host=host, holder=str(holder)
    )


def _filter_tls_hosts(ingress: KIngress, is_kept: Callable[[str], bool]) -> KIngress:
    tls = tuple(
        replace(entry, hosts=hosts)
        for entry in ingress.tls
        if (hosts := tuple(filter(is_kept, entry.hosts)))
    )
    return replace(ingress, tls=tls)


def _has_only_probe_hosts(ingress: KIngress) -> bool:
    """Return whether all hosts of a KIngress are those of Contour's endpoint probes.

    Such hosts contain their namespace, and never resolve.
    """
    suffix = f".{ingress.namespace}.{names.CONTOUR_PROBE_DOMAIN}"
    parts: tuple[Rule | ingresses.Tls, ...] = (*ingress.rules, *ingress.tls)
    return all(host.endswith(suffix) for part in parts for host in part.hosts or _ANY_HOST)


def _filter_annotations(ingress: KIngress, reader: Reader) -> dict[str, str]:
    """Return the annotations that the tenant policy allows.

    Knative's own annotations always stay, because some of them enable authorization.
    """
    allowed = tenancy.filter_annotations(ingress.annotations, ingress.namespace, reader)
    return {
        key: value
        for key, value in ingress.annotations.items()
        if key in allowed or key.partition("/")[0].endswith(".knative.dev")
    }


def _split_rule(rule: Rule, local: frozenset[str]) -> Iterator[Rule]:
    if rule.is_local or local.isdisjoint(rule.hosts):
        yield rule
        return
    if public := tuple(host for host in rule.hosts if host not in local):
        yield replace(rule, hosts=public)
    hidden = tuple(host for host in rule.hosts if host in local)
    yield replace(rule, hosts=hidden, visibility=CLUSTER_LOCAL)


def _list_claim_keys(ingress_class: str, host: str, namespace: str, reader: Reader) -> list[str]:
    """Return the key within the class, then the one against services, unless none could have it."""
    key = classes.get_claim_key(ingress_class, host)
    is_in_cluster = _get_namespace(host, reader, is_local=True) == namespace
    return [key] if is_in_cluster else [key, ownership.SERVED + host.lower()]
