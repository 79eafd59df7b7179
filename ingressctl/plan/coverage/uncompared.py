"""Name the edits that can change requests although the traffic report does not compare them.

They make no request to a model fail, so they pass a gate. A preview must still not say that
nothing changes.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ingressctl.api.annotations import keys
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.refs import uid_of
from ingressctl.plan.coverage import field_rules, leaves, objects
from ingressctl.plan.coverage.field_rules import FieldRules
from ingressctl.plan.coverage.leaves import Leaf
from ingressctl.plan.manifests.overlay import InputObject

_ANNOTATIONS = (keys.STICKY_COOKIE, keys.STICKY_SECONDS, keys.WEIGHTS, PLAN_ANNOTATION)
_RETRY_FIELDS = frozenset(("retries", "retryPolicy"))


def iter_fields(inputs: Iterable[InputObject]) -> Iterator[str]:
    """Yield each such field with its object, as in ``spec.http.retries.attempts of ...``."""
    for item in inputs:
        rules = objects.get_rules(item.ref)
        if rules is None or item.before is None or item.before == item.obj:
            continue
        old, new = leaves.list_leaves(item.before), leaves.list_leaves(item.obj)
        removed = leaves.subtract(old, new)
        if uid_of(item.before):
            removed = objects.drop_server_fields(removed, item.before, new)
        for leaf in (*leaves.subtract(new, old), *removed):
            if _is_uncompared(leaf, rules):
                yield f"{objects.format_field(leaf)} of {item.ref}"


def _is_uncompared(leaf: Leaf, rules: FieldRules) -> bool:
    if not rules.is_route:
        return field_rules.get_metadata_key(leaf) in _ANNOTATIONS
    is_retry = not _RETRY_FIELDS.isdisjoint(leaf.path)
    return is_retry or field_rules.classify(leaf, rules) in ("additive", "unchecked")
