"""Select a variant of a Standard-mode service by the tag header, or by the tag's own host."""

from collections.abc import Iterable, Iterator, Mapping, Sequence

from ingressctl.api.kserve.inferenceservices import STABLE_TAG, Canary
from ingressctl.core.model import Host, HostGroup, Rule, WeightedBackend
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext
from ingressctl.sources.kserve.inferenceservice.tags import header_rules, names

Variants = Mapping[str, WeightedBackend]
"""The ready backends of one of the predictor's rules, by the variant's name."""


def build_predictor_rules(
    rule: Rule, variants: Variants, context: RoutingContext
) -> Iterator[Rule]:
    """Yield the rules for the tag header that precede one of the predictor's."""
    by_tag = _add_predictor_name(variants, context)
    tagged = [header_rules.build_tag_rule(rule, *item, context) for item in by_tag.items()]
    return header_rules.select(rule, tagged, context)


def build_component_rules(
    rule: Rule, ready: Iterable[Canary], context: RoutingContext
) -> Iterator[Rule]:
    """Yield the rules that let a tag pass the transformer or the explainer, or refuse it."""
    component, callers = rule.splits[0].role, context.tag_callers
    local = names.list_service_hosts(context.service, ready, context.reader)
    hosts = {tag: context.tags.hosts.get(tag, host) for tag, host in local.items()}
    is_forwarded = component == "transformer" and callers.is_forwarded
    passed = [tag for tag in hosts if is_forwarded or tag in callers.delivered.get(component, ())]
    error = "" if len(passed) == len(hosts) else header_rules.format_redirect(component, hosts)
    tagged = [header_rules.build_forwarding_rule(rule, tag) for tag in passed]
    return header_rules.select(rule, tagged, context, error)


def build_host_groups(
    rules: Sequence[tuple[Rule, Variants]], context: RoutingContext
) -> Iterator[HostGroup]:
    """Yield a host group for each ready variant, given the predictor's unweighted rules."""
    by_tag = [(rule, _add_predictor_name(variants, context)) for rule, variants in rules]
    for tag, host in context.tags.hosts.items():
        tagged = tuple(
            header_rules.build_tag_rule(rule, tag, splits[tag], context)
            for rule, splits in by_tag
            if tag in splits
        )
        if tagged:
            entries = context.select_standard_gateways()
            yield HostGroup((Host(host, origin="tag"),), entries, tagged, f"tag-{tag}")


def _add_predictor_name(variants: Variants, context: RoutingContext) -> Variants:
    """Make a named predictor's name a tag, unless its predecessor still serves in its place."""
    name = context.service.spec.predictor.name
    if not name or name in variants or context.draft.former:
        return variants
    return {**variants, name: variants[STABLE_TAG]}
