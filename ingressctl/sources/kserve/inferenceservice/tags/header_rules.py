"""Build the rules for the tag header, so that a tagged request reaches its version or fails.

The rules for the tags that can be served come first. A last rule refuses every other tag, which
would otherwise be split by weight and look as if its version had answered.
"""

from collections.abc import Iterator, Mapping, Sequence
from itertools import islice

from ingressctl.api.kserve.inferenceservices import KNATIVE_TAGS, STABLE_TAG
from ingressctl.api.records import replace
from ingressctl.core.model import TAG_REFUSAL, VARIANT_HEADER, HeaderMatch, Rule, WeightedBackend
from ingressctl.sources.kserve.common import gateways
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext

_ANY_TAG = ".+"
"""An empty header counts as no tag."""
_MAX_HOSTS = 12
"""Envoy limits a direct response to 4,096 bytes, and Gateway API a header's value."""


def select(
    rule: Rule, tagged: Sequence[Rule], context: RoutingContext, error: str = ""
) -> Iterator[Rule]:
    """Yield each of the `tagged` copies of a rule for its tag, and refuse the other tags."""
    if not context.supports("header-match"):
        return
    service, header = context.service, context.tags.header
    for item in tagged:
        yield require_header(item, HeaderMatch(header, "exact", item.tag))
    if not context.supports("refusals"):
        return
    error = error or (
        f"The {TAG_REFUSAL} names no version that is ready at this host. "
        f"To list the tags, run: ingressctl canary {service.name} tags -n {service.namespace}"
    )
    if _can_match_any_tag(context):
        yield build_refusal(rule, header, error)
        return
    for tag in _list_declared(rule, context):
        if all(item.tag != tag for item in tagged):
            yield build_refusal(rule, header, error, tag)


def admit_other_steps(rules: tuple[Rule, ...], context: RoutingContext) -> tuple[Rule, ...]:
    """Return the rules of an in-cluster host, where a graph's tag may be meant for another step."""
    own = {rule.tag for rule in rules}
    foreign = [tag for tag in context.tag_callers.foreign_tags if tag not in own]
    admitted: list[Rule] = []
    for index, rule in enumerate(rules):
        refused = rule.matches[0].headers[-1].value if rule.refusal else ""
        if refused == _ANY_TAG:
            untagged = next(item for item in rules[index:] if not item.pinned)
            for tag in foreign:
                passing = replace(untagged, name=f"step-{tag}-{untagged.name}")
                admitted.append(
                    require_header(passing, HeaderMatch(context.tags.header, "exact", tag))
                )
        if refused not in foreign:
            admitted.append(rule)
    return tuple(admitted)


def build_tag_rule(rule: Rule, tag: str, split: WeightedBackend, context: RoutingContext) -> Rule:
    """Return a copy of the rule that sends all its requests to one variant."""
    return replace(
        rule,
        name=f"tag-{tag}-{rule.name}",
        splits=(add_variant_header(replace(split, weight=None), tag, context),),
        reason=f"tag {tag} of {rule.reason}",
        pinned=True,
        tag=tag,
    )


def add_variant_header(
    split: WeightedBackend, name: str, context: RoutingContext
) -> WeightedBackend:
    """Return the backend with the response header that names its variant."""
    if not context.supports("response-headers"):
        return split
    return replace(split, response_headers=((VARIANT_HEADER, name),))


def require_header(rule: Rule, header: HeaderMatch) -> Rule:
    """Return the rule for only those of its requests that have the header."""
    matches = tuple(replace(match, headers=(*match.headers, header)) for match in rule.matches)
    return replace(rule, matches=matches)


def build_forwarding_rule(rule: Rule, tag: str) -> Rule:
    """Return a copy of a rule that lets a tag pass. It cannot know which variant will answer."""
    reason = f"tag {tag} through {rule.reason}"
    return replace(rule, name=f"tag-{tag}-{rule.name}", reason=reason, pinned=True, tag=tag)


def build_refusal(rule: Rule, header: str, text: str, tag: str = "") -> Rule:
    """Return a rule that refuses those requests of `rule` that have the tag, or else any tag."""
    match = HeaderMatch(header, "exact", tag) if tag else HeaderMatch(header, "regex", _ANY_TAG)
    return Rule(
        f"refuse-{tag or 'tags'}-{rule.name}",
        (),
        require_header(rule, match).matches,
        reason=f"unserved tags of {rule.reason}",
        pinned=True,
        refusal=text,
    )


def format_redirect(caller: str, hosts: Mapping[str, str]) -> str:
    """Return the error of a caller that would drop the tag. `hosts` are those of the tags."""
    listed = ", ".join(f"{host} for {tag}" for tag, host in islice(hosts.items(), _MAX_HOSTS))
    cause = f"The {caller} is not known to forward the {TAG_REFUSAL} to the predictor."
    return f"{cause} Send the predictor's input to the tag's host: {listed}" if hosts else cause


def _can_match_any_tag(context: RoutingContext) -> bool:
    return context.is_for_mesh or gateways.allows_regex(context.ingress, context.traits)


def _list_declared(rule: Rule, context: RoutingContext) -> tuple[str, ...]:
    if rule.splits[0].role == "gateway":  # as in all rules of Knative mode
        return KNATIVE_TAGS
    return tuple(dict.fromkeys((STABLE_TAG, *context.service.list_variant_names())))
