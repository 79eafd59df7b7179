"""Add sticky cookies and mirrors to a rule that splits traffic between variants.

A derived rule is the original plus one header match, and is placed directly before it. It thus wins
both where the first match applies and where the most specific one does (Gateway API).
"""

import re
from collections.abc import Iterator, Mapping

from ingressctl.api.records import replace
from ingressctl.core.model import VARIANT_HEADER, HeaderMatch, Rule, WeightedBackend
from ingressctl.core.provider import Capability
from ingressctl.core.provider_support import installed
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext
from ingressctl.sources.kserve.inferenceservice.tags import header_rules
from ingressctl.sources.kserve.inferenceservice.variant_options import VariantOptions

_STICKY: tuple[Capability, ...] = ("weights", "header-match", "response-headers")
_REFUSAL = "the error for a tag that cannot be served, so such a request is split by weight"


def expand(
    rule: Rule,
    variants: Mapping[str, WeightedBackend],
    context: RoutingContext,
) -> Iterator[Rule]:
    """Yield the sticky rules and the split itself, in order of precedence."""
    options = context.variants
    if options.mirrors and context.supports("mirror"):
        mirrors = tuple(
            replace(variants[name], weight=percent)
            for name, percent in options.mirrors
            if name in variants
        )
        rule = replace(rule, mirrors=mirrors)
    labeled = {
        split: header_rules.add_variant_header(split, name, context)
        for name, split in variants.items()
    }
    for name, split in _select_sticky(variants, options, context).items():
        yield _build_sticky_rule(rule, name, labeled[split], options.cookie)
        labeled[split] = replace(labeled[split], cookie=_format_cookie(rule, name, options))
    if context.tags.is_enabled or options.cookie:
        rule = replace(rule, splits=tuple(labeled.get(split, split) for split in rule.splits))
    yield rule


def report_unsupported(context: RoutingContext) -> Iterator[Finding]:
    """Yield a finding for each requested feature that the provider lacks."""
    tags, options = context.tags, context.variants
    features: tuple[tuple[bool, tuple[Capability, ...], str], ...] = (
        (tags.is_enabled, ("header-match",), f"tag routing by the header {tags.header}"),
        (tags.is_enabled, ("response-headers",), f"the response header {VARIANT_HEADER}"),
        (tags.is_enabled and context.supports("header-match"), ("refusals",), _REFUSAL),
        (bool(options.mirrors), ("mirror",), "shadow traffic"),
        (bool(options.cookie), _STICKY, "sticky canaries"),
    )
    for requested, capabilities, what in features:
        if requested and not context.supports(*capabilities):
            capable = installed.list_capable(*capabilities)
            yield Finding.of(
                codes.UNSUPPORTED_FEATURE,
                context.service.ref,
                provider=context.provider,
                what=what,
                remedy=installed.format_suggestion(capable),
                capable=capable,
            )


def _select_sticky(
    variants: Mapping[str, WeightedBackend], options: VariantOptions, context: RoutingContext
) -> Mapping[str, WeightedBackend]:
    """Return the variants that a cookie can select.

    A variant at 0% must lose its clients. While one variant has all traffic, no cookie is set, or
    every client would be pinned to it before the next canary starts.
    """
    if not (options.cookie and context.supports(*_STICKY)):
        return {}
    active = {name: split for name, split in variants.items() if split.weight}
    return active if len(active) > 1 else {}


def _build_sticky_rule(rule: Rule, name: str, split: WeightedBackend, cookie: str) -> Rule:
    # Gateways join repeated HTTP/1.1 Cookie headers with a comma.
    pattern = f"^(.*[;,] *)?{cookie}={re.escape(name)}([;,].*)?$"
    return replace(
        header_rules.require_header(rule, HeaderMatch("cookie", "regex", pattern)),
        name=f"sticky-{name}-{rule.name}",
        splits=(replace(split, weight=None),),
        mirrors=tuple(mirror for mirror in rule.mirrors if mirror.target != split.target),
        pinned=True,
    )


def _format_cookie(rule: Rule, name: str, options: VariantOptions) -> str:
    """Limit the cookie to the rule's path prefix, because services may share a host."""
    path = rule.matches[0].path
    scope = path.value if path is not None and path.kind == "prefix" else "/"
    return f"{options.cookie}={name}; Path={scope}; Max-Age={options.cookie_seconds}; HttpOnly"
