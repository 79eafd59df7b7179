"""Read from a cluster the ConfigMaps in the input that the pods of a planned service may use.

Other ConfigMaps of a tenant are not compared, but an edit of these bypasses the plan.
"""

from collections.abc import Iterable

from ingressctl.api import pod_references
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, ref_of
from ingressctl.cli import options
from ingressctl.cli.inputs import cluster_reader
from ingressctl.cli.inputs.cluster_reader import BaseSnapshot
from ingressctl.core.kinds import CLUSTER_SERVING_RUNTIME, CONFIG_MAP, SERVING_RUNTIME
from ingressctl.reconcile.resources import kinds


def add_to_baseline(
    baseline: BaseSnapshot, inputs: Iterable[Raw], base: options.BaselineFlags
) -> BaseSnapshot:
    """Return the baseline with each one that the user may read. Raises CommandError."""
    from ingressctl.cluster.client.lister import ListRequest

    snapshot = baseline.snapshot
    used: set[Ref] = set()
    edited = {ref for ref in map(ref_of, inputs) if ref.group_kind == CONFIG_MAP}
    for namespace in {ref.namespace for ref in edited}:
        services = snapshot.list(kinds.INFERENCE_SERVICE, namespace)
        if planned := [obj for obj in services if PLAN_ANNOTATION in annotations_of(obj)]:
            runtimes = (
                *snapshot.list(SERVING_RUNTIME, namespace),
                *snapshot.list(CLUSTER_SERVING_RUNTIME),
            )
            found = pod_references.find([obj.get("spec") for obj in (*planned, *runtimes)])
            used.update(Ref(*item.kind, namespace, item.name) for item in found)
    resource = kinds.BY_IDENTITY[CONFIG_MAP]
    queries = [
        ListRequest(resource, (ref.namespace,), f"metadata.name={ref.name}")
        for ref in sorted(edited & used)
    ]
    if not queries:
        return baseline
    return replace(
        baseline, snapshot=snapshot.overlay(cluster_reader.list_objects(queries, base).objects)
    )
