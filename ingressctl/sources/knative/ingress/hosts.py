"""Decide which hosts a KIngress may serve, and on which gateways."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from ingressctl.api.knative import ingresses, names
from ingressctl.api.knative.ingresses import CLUSTER_LOCAL, EXTERNAL, KIngress, Rule
from ingressctl.api.refs import Raw, Ref, owner_of
from ingressctl.api.switches import Switch
from ingressctl.core import conditions
from ingressctl.core.outcome import Finding
from ingressctl.core.passes import ownership, tenancy
from ingressctl.core.values import replace
from ingressctl.core.world import Claim, Claimant, Reads
from ingressctl.sources.knative.ingress import problems, status
from ingressctl.sources.knative.ingress.problems import Problem

_ANY_HOST = ("*",)


def list_claims(obj: Raw, reads: Reads) -> tuple[Claim, ...]:
    """Return the claims of a KIngress, which compete with other KIngresses of its class.

    The KIngress whose current spec is configured wins, then one that was served before an edit.
    """
    stored, owner = obj.get("status") or {}, owner_of(obj)
    reason = conditions.get_reason(stored, "Ready")
    serves = status.was_served(stored) and reason != problems.DOMAIN_CONFLICT
    if reason == problems.INVALID_SPEC and not serves:
        return ()
    holds = (
        ingresses.is_observed(obj) and conditions.get_status(stored, status.CONFIGURED) == "True"
    )
    ingress_class = ingresses.get_class(obj)
    is_local = {
        host: rule.is_local
        for rule in ingresses.parse_rules(obj)
        for host in rule.hosts or _ANY_HOST
        if rule.is_local or tenancy.can_claim(host, owner.ref.namespace, reads)
    }
    keys = [_get_claim_key(ingress_class, host) for host in is_local]
    if serves or holds:
        public = (host for host in is_local if not is_local[host])
        keys += (ownership.SERVED_BY_KINGRESS + host.lower() for host in public)
    return tuple(Claim(owner.ref, key, holds, owner.created, serves or holds) for key in keys)


CLAIMANT = Claimant(ingresses.KIND, list_claims)


def list_served_hosts(obj: Raw) -> frozenset[str]:
    """Return the hosts at which a proxy may already serve the KIngress."""
    stored = obj.get("status") or {}
    has_lost = conditions.get_reason(stored, "Ready") == problems.DOMAIN_CONFLICT
    rules = ingresses.parse_rules(obj) if status.was_served(stored) and not has_lost else ()
    return frozenset(host for rule in rules for host in rule.hosts)


def find_conflicts(ingress: KIngress, ingress_class: str, reads: Reads) -> Iterator[Problem]:
    """Yield the hosts that belong to another object."""
    for host in dict.fromkeys(host for rule in ingress.rules for host in rule.hosts or _ANY_HOST):
        if holder := _find_other_holder(host, ingress, ingress_class, reads):
            finding = _report_conflict(ingress, host, holder)
            yield Problem(problems.DOMAIN_CONFLICT, f"host {host} belongs to {holder}", finding)


def drop_foreign_tls_hosts(
    ingress: KIngress, ingress_class: str, reads: Reads
) -> tuple[KIngress, tuple[Finding, ...]]:
    """Remove other namespaces' hosts from `spec.tls`, where they would capture HTTPS traffic."""
    if not (ingress.tls and reads.differs(Switch.KINGRESS_EXCLUSIVE_HOSTS)):
        return ingress, ()
    foreign = {
        host: _report_conflict(ingress, host, holder)
        for entry in ingress.tls
        for host in entry.hosts
        if (holder := _find_other_holder(host, ingress, ingress_class, reads))
        and holder.namespace != ingress.namespace
    }
    if not foreign:
        return ingress, ()
    return _filter_tls_hosts(ingress, lambda host: host not in foreign), (*foreign.values(),)


def hide_local_hosts(ingress: KIngress, reads: Reads) -> tuple[KIngress, tuple[Finding, ...]]:
    """Move the cluster-local hosts of public rules to cluster-local rules."""
    domain = reads.settings.cluster_domain
    internal = [host for host in ingress.list_hosts(EXTERNAL) if host.endswith(f".svc.{domain}")]
    if not (internal and reads.differs(Switch.KINGRESS_HIDE_LOCAL_HOSTS)):
        return ingress, ()
    local = frozenset(names.expand_hosts(internal, domain))
    rules = tuple(part for rule in ingress.rules for part in _split_rule(rule, local))
    finding = Finding.of(
        "IC2506",
        ingress.owner.ref,
        hosts=", ".join(internal),
        difference=Switch.KINGRESS_HIDE_LOCAL_HOSTS,
    )
    return replace(ingress, rules=rules), (finding,)


def enforce_tenant_policy(ingress: KIngress, reads: Reads) -> tuple[KIngress, tuple[Problem, ...]]:
    """Remove the public hosts and annotations that the namespace may not use."""
    if tenancy.find_policy(ingress.namespace, reads) is None:
        return ingress, ()
    if _has_only_probe_hosts(ingress):
        return replace(ingress, annotations=_filter_annotations(ingress, reads)), ()
    public = (rule for rule in ingress.rules if not rule.is_local)
    denied = {
        host: Problem("HostNotAllowed", f"the namespace may not use host {host}", finding)
        for rule in public
        for host in rule.hosts or _ANY_HOST
        if (finding := tenancy.check_host(host, ingress.owner.ref, reads))
    }
    rules = tuple(
        replace(rule, hosts=hosts if rule.hosts else ())
        for rule in ingress.rules
        if (hosts := tuple(h for h in rule.hosts or _ANY_HOST if rule.is_local or h not in denied))
    )
    allowed = _filter_tls_hosts(ingress, lambda host: _is_allowed(host, ingress, reads))
    annotations = _filter_annotations(ingress, reads)
    return replace(allowed, rules=rules, annotations=annotations), (*denied.values(),)


def _find_other_holder(
    host: str, ingress: KIngress, ingress_class: str, reads: Reads
) -> Ref | None:
    """Return the KIngress, InferenceService or graph with a stronger claim on the host.

    Services and graphs count only in other namespaces, since their own KIngresses have their hosts.
    """
    claims = reads.claims(_get_claim_key(ingress_class, host))
    if claims and claims[0].holder != ingress.owner.ref:
        return claims[0].holder
    others = reads.claims(host.lower()) if reads.differs(Switch.KINGRESS_EXCLUSIVE_HOSTS) else ()
    if not others or others[0].holder.namespace == ingress.namespace:
        return None
    rival = others[0]
    rank = ownership.rank_across_kinds
    keeps = claims and rank(claims[0].serves, claims[0]) < rank(rival.holds, rival)
    return None if keeps else rival.holder


def _report_conflict(ingress: KIngress, host: str, holder: Ref) -> Finding:
    return Finding.of("IC2503", ingress.owner.ref, holder, host=host, holder=str(holder))


def _filter_tls_hosts(ingress: KIngress, is_kept: Callable[[str], bool]) -> KIngress:
    tls = tuple(
        replace(entry, hosts=hosts)
        for entry in ingress.tls
        if (hosts := tuple(filter(is_kept, entry.hosts)))
    )
    return replace(ingress, tls=tls)


def _has_only_probe_hosts(ingress: KIngress) -> bool:
    """Contour's endpoint probes use hosts that name their namespace and never resolve."""
    suffix = f".{ingress.namespace}.{names.CONTOUR_PROBE_DOMAIN}"
    parts: tuple[Rule | ingresses.Tls, ...] = (*ingress.rules, *ingress.tls)
    return all(host.endswith(suffix) for part in parts for host in part.hosts or _ANY_HOST)


def _is_allowed(host: str, ingress: KIngress, reads: Reads) -> bool:
    is_local = host in ingress.list_hosts(CLUSTER_LOCAL)
    return is_local or tenancy.can_claim(host, ingress.namespace, reads)


def _filter_annotations(ingress: KIngress, reads: Reads) -> dict[str, str]:
    """Knative's own annotations always stay, because some of them enable authorization."""
    allowed = tenancy.filter_annotations(ingress.annotations, ingress.namespace, reads)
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


def _get_claim_key(ingress_class: str, host: str) -> str:
    """The prefix also keeps an InferenceService from competing with its own KIngresses."""
    return f"{ingress_class.removesuffix(ingresses.CLASS_SUFFIX)}/{host.lower()}"
