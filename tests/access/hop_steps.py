"""Reconcile one object of a simulated cluster as the controller does."""

from dataclasses import replace
from types import SimpleNamespace

from ingressctl.api.refs import ref_of
from ingressctl.reconcile import pipeline, registry
from ingressctl.reconcile.writes import planner
from tests.access.builders import NOW
from tests.properties.exposure_cluster import PROVIDERS

KINDS = registry.list_routing_kinds(PROVIDERS)


def go_live(cluster):
    """Make the snapshot a controller's, whose probes have no results yet."""
    cluster.snapshot.is_live = True
    cluster.snapshot.probes = SimpleNamespace(get_results=lambda _: {})


def reconcile(cluster, obj, now=NOW, **changes):
    """Return the result and the write plan for the stored object with this one's annotations."""
    stored = cluster.snapshot.get(ref_of(obj))
    obj = {**stored, "metadata": {**stored["metadata"], **obj["metadata"]}}
    options, source = replace(cluster.settings, **changes), pipeline.SOURCES[ref_of(obj)[:2]]
    step = pipeline.reconcile_one(obj, source, cluster.snapshot, options, now=now)
    context = planner.ApplyContext(settle=5)
    return step, planner.build_plan(
        obj, step, cluster.snapshot, options, kinds=KINDS, context=context, now=now
    )
