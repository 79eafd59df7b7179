"""State which hosts of a KIngress are private. It may be malformed or oversized."""

from collections import Counter
from collections.abc import Sequence

from ingressctl.api import limits
from ingressctl.api.knative import ingresses
from ingressctl.api.knative.ingresses import KIngress, Rule
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.core import naming
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.visibility import PUBLIC, Visibility
from ingressctl.extensions.kingress import adapter_registry
from ingressctl.sources.knative.common import private_rules


def find_visibility(obj: Raw, reader: Reader) -> Visibility:
    """Return what the rules, and the labels of the objects behind them, make private."""
    if not adapter_registry.find_class_provider(ingresses.get_class(obj), reader):
        return PUBLIC
    is_private = ingresses.has_only_local_rules(obj) or private_rules.inherits_privacy(obj, reader)
    if limits.find_violation(obj):
        return Visibility(is_private=is_private)
    rules = private_rules.remove(obj, ingresses.parse_rules(obj), reader, is_private=is_private)
    tags = private_rules.list_private_tags(obj, rules, reader)
    is_forwarded = False
    if tags:
        is_forwarded = private_rules.is_header_forwarded(obj, rules[0].hosts, tags, reader)
    return Visibility(
        is_private=is_private,
        public_hosts=_list_public_hosts(rules),
        private_tags=tags,
        has_forwarded_requests=is_forwarded,
    )


def remove_private_rules(obj: Raw, ingress: KIngress, reader: Reader) -> KIngress:
    """Return a valid KIngress without the rules that a label forbids but has not yet removed."""
    is_private = private_rules.inherits_privacy(obj, reader)
    rules = private_rules.remove(obj, ingress.rules, reader, is_private=is_private)
    return replace(ingress, rules=rules)


def _list_public_hosts(rules: Sequence[Rule]) -> frozenset[str] | None:
    """Return the only hosts that may be public, or None if no rule can have become private.

    A stored host that the spec no longer lists usually stays until its replacement is written. But
    if a cluster-local rule has no public twin, that host may be the missing twin.
    """
    local = [rule for rule in rules if rule.is_local]
    public = [rule for rule in rules if not rule.is_local]
    has_private_rule = Counter(map(_list_services, local)) - Counter(map(_list_services, public))
    if has_private_rule or not all(map(_has_in_cluster_name, local)):
        return frozenset(host.lower() for rule in public for host in rule.hosts or ("*",))
    return None


def _list_services(rule: Rule) -> frozenset[str]:
    """Return the backends of the last path. The others are for tags and ACME challenges."""
    return frozenset(split.service_name for path in rule.paths[-1:] for split in path.splits)


def _has_in_cluster_name(rule: Rule) -> bool:
    """Return whether a rule has a Service's DNS name among its hosts.

    A rule without one may have been public under the same hosts.
    """
    return any(map(naming.is_service_host, rule.hosts))
