"""Give each variant of a Standard-mode service its own host."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.core.model import Host, HostGroup, Rule
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext
from ingressctl.sources.kserve.inferenceservice.routes import canary_weights, variant_rules


def build_groups(rules: tuple[Rule, ...], context: RoutingContext) -> Iterator[HostGroup]:
    """Yield a host group for each ready variant, given the predictor's unweighted rules."""
    hosts = context.tags.hosts
    if not hosts:
        return
    entries = context.select_standard_gateways()
    variants = [canary_weights.list_variants(rule, context) for rule in rules]
    for tag, host in hosts.items():
        tagged = tuple(
            variant_rules.build_tag_rule(rule, tag, splits[tag], context)
            for rule, splits in zip(rules, variants, strict=True)
            if tag in splits
        )
        if tagged:
            yield HostGroup((Host(host, origin="tag"),), entries, tagged, f"tag-{tag}")
