"""Add the aliases of the release that leaves the routes to KServe to a prediction of KServe."""

from datetime import datetime

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.reconcile import pipeline
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.sources import registry


def add(
    step: ReconcileResult, obj: Raw, snapshot: Snapshot, settings: Settings, *, now: datetime
) -> ReconcileResult:
    """Run that release's reconciler, and return KServe's result with its objects and changes."""
    own = settings.of_alias_writer
    source = registry.find_source(obj) if own else None
    if not (own and source and source.commands.build_alias):
        return step
    alias = pipeline.reconcile_one(
        obj, source.commands.build_alias, snapshot, own, now=now, providers=step.providers
    )
    changes = replace(
        step.changes,
        created=(*step.changes.created, *alias.changes.created),
        changed=(*step.changes.changed, *alias.changes.changed),
        deleted=tuple(sorted({*step.changes.deleted, *alias.changes.deleted})),
    )
    outcome = replace(
        step.outcome,
        routes=(*step.outcome.routes, *alias.outcome.routes),
        events=(*step.outcome.events, *alias.outcome.events),
    )
    return replace(
        step,
        outcome=outcome,
        output=replace(step.output, objects=(*step.output.objects, *alias.output.objects)),
        changes=changes,
        lookups=(*step.lookups, *alias.lookups),
        requeue_after=step.requeue_after or alias.requeue_after,
    )
