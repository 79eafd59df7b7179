"""HTTPRoute rules that serve no client: probes, and those that keep a position or a backend."""

from collections.abc import Iterator

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.knative.ingresses import HASH_HEADER
from ingressctl.api.refs import Raw
from ingressctl.core.routing import stages

_NEVER = {"type": "RegularExpression", "name": stages.INACTIVE_HEADER, "value": stages.NO_VALUE}


def is_inactive(rule: Raw) -> bool:
    """Return whether `deactivate` has made the rule unreachable."""
    matches = list_items(rule, "matches")
    return bool(matches) and all(_NEVER in list_items(match, "headers") for match in matches)


def is_probe(rule: Raw) -> bool:
    """Return whether a stored rule matches only Knative's probes."""
    return any(header.get("name") == HASH_HEADER for header in iter_header_matches(rule))


def iter_header_matches(rule: Raw) -> Iterator[Raw]:
    """Yield the header conditions of all the rule's matches."""
    for match in list_items(rule, "matches"):
        yield from list_items(match, "headers")


def deactivate(rule: Raw) -> Raw:
    """Return the rule with a further condition that no request satisfies."""
    matches = list_items(rule, "matches") or [{"path": {"type": "PathPrefix", "value": "/"}}]
    marked = [{**match, "headers": [*list_headers(match), _NEVER]} for match in matches]
    return {**rule, "matches": marked}


def list_headers(match: Raw) -> list[Raw]:
    """Return the header conditions that a match has while its rule is active."""
    return [header for header in list_items(match, "headers") if header != _NEVER]


PLACEHOLDER = deactivate({})
