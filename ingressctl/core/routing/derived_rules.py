"""Additional rules for gateways that rank rules by specificity instead of by position."""

from collections.abc import Iterable, Iterator

from ingressctl.api.records import replace
from ingressctl.core.model import ACME_PATH, ANY, HeaderMatch, Match, PathMatch, Rule

_HAS_COOKIE = HeaderMatch("cookie", "present")
_ACME = (Match(PathMatch("prefix", ACME_PATH)),)


def outrank_sticky_rules(rules: tuple[Rule, ...]) -> tuple[Rule, ...]:
    """Give tag rules a match with one more header, so that a tag wins over a sticky cookie."""
    if not any(rule.is_sticky for rule in rules):
        return rules
    return tuple(_add_cookie_matches(rule) if rule.tag or rule.refusal else rule for rule in rules)


def _add_cookie_matches(rule: Rule) -> Rule:
    extra = (replace(match, headers=(*match.headers, _HAS_COOKIE)) for match in rule.matches)
    return replace(rule, matches=(*rule.matches, *extra))


def iter_acme_rules(rules: Iterable[Rule]) -> Iterator[Rule]:
    """Yield the catch-all rule, narrowed to ACME challenges, to be exempted from a redirect.

    The route of a challenge solver has a more specific path, and therefore still wins.
    """
    for rule in rules:
        if rule.matches == ANY:
            yield replace(rule, name="acme", matches=_ACME, mirrors=())
            return
