"""Lay out rules so that adding or removing a canary creates no cluster that has traffic at once.

Envoy Gateway names a rule's cluster after the rule's position, and if the backends have filters, it
creates one for each backend. Envoy applies a route before a new cluster has its endpoints, and
responds with 500 until then. With one cluster per rule, a split changes only the endpoints.
"""

from ingressctl.api.gateway_features import ENVOY_GATEWAY
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.model import VARIANT_HEADER, HostGroup, Rule
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes


def arrange(group: HostGroup) -> HostGroup:
    """Return the group with its weighted rules first, and then those of each variant in turn.

    A tag or sticky rule still takes precedence, because it matches one more header.
    """
    tags = [rule.tag for rule in group.rules if rule.tag]
    weighted = (_omit_variant_headers(rule) for rule in group.rules if not rule.pinned)
    pinned = sorted(
        (rule for rule in group.rules if rule.pinned),
        key=lambda rule: tags.index(rule.tag) if rule.tag else len(tags),
    )
    return replace(group, rules=(*weighted, *pinned))


def report_loss(owner: Ref, group: HostGroup) -> tuple[Finding, ...]:
    """Return a notice if `arrange` removes the variant header from a split."""
    if all(len(rule.splits) == 1 or _omit_variant_headers(rule) == rule for rule in group.rules):
        return ()
    finding = Finding.of(
        codes.UNSUPPORTED_FEATURE,
        owner,
        provider="gateway_api",
        what=f"the header {VARIANT_HEADER} in a traffic split on {ENVOY_GATEWAY.title}",
        remedy="select the variant with a tag, or make the canary sticky",
    )
    return (finding.lower_if(is_minor=True),)


def _omit_variant_headers(rule: Rule) -> Rule:
    """Remove the response headers of a rule's backends, unless its split sets cookies.

    Such a split needs filters on its backends in any case.
    """
    if any(split.cookie for split in rule.splits):
        return rule
    return replace(rule, splits=tuple(replace(split, response_headers=()) for split in rule.splits))
