"""Warn that a change to a paused object does not take effect.

The simulation ignores pauses, so that a preview shows what will happen once the pause ends.
"""

from collections.abc import Iterator, Mapping

from ingressctl.api.refs import Ref, owner_of, ref_of
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.finding_codes import codes


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each paused service or graph, and each paused child, that has a change to wait for."""
    previous = context.base.previous
    if previous is None or not context.settings.controller.routes.reads_extensions:
        return
    for ref in context.steps:
        obj, before = context.snapshot.get(ref), previous.get(ref)
        if obj is None or before is None:
            continue
        children = (*previous.owned(owner_of(before)), *context.snapshot.owned(owner_of(obj)))
        if is_paused(obj):
            if any(_is_changed(item, context) for item in (ref, *map(ref_of, children))):
                yield _report(ref, ref)
            continue
        for child in sorted({ref_of(child) for child in children if is_paused(child)}):
            if _is_changed(child, context):
                yield _report(ref, child)


def _is_changed(ref: Ref, context: CheckContext) -> bool:
    before = context.base.previous.get(ref) if context.base.previous else None
    after = context.snapshot.get(ref)
    return _drop_empty(get_spec(before or {})) != _drop_empty(get_spec(after or {}))


def _drop_empty(value: object) -> object:
    """Remove empty fields recursively.

    Admission adds empty fields to a spec that was stored without it.
    """
    if isinstance(value, Mapping):
        return {key: _drop_empty(item) for key, item in value.items() if item not in ("", {}, [])}
    return list(map(_drop_empty, value)) if isinstance(value, list) else value


def _report(owner: Ref, paused: Ref) -> Finding:
    return Finding.of(codes.CHANGE_WAITS_FOR_PAUSE, owner, object=str(paused))
