"""Read from a cluster the ConfigMaps of requests that rollout plans name."""

from collections.abc import Iterable

from ingressctl.api.kserve import rollouts
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cli import options
from ingressctl.cli.inputs import cluster_reader
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.snapshot import Snapshot
from ingressctl.reconcile.resources import kinds


def read(snapshots: Iterable[Snapshot], base: options.BaselineFlags) -> dict[Ref, Raw | None]:
    """Return each one that the user may read, or None if it is missing. Raises CommandError."""
    from ingressctl.cluster.client.lister import ListRequest

    refs = {
        Ref(*CONFIG_MAP, ref_of(obj).namespace, spec.config_map)
        for snapshot in snapshots
        for obj in snapshot.list(kinds.INFERENCE_SERVICE)
        if (spec := rollouts.read_compare(obj))
    }
    if not refs:
        return {}
    resource = kinds.BY_IDENTITY[CONFIG_MAP]
    queries = (ListRequest(resource, (ref.namespace,), f"metadata.name={ref.name}") for ref in refs)
    result = cluster_reader.list_objects(queries, base)
    found = {ref_of(obj): obj for obj in result.objects}
    forbidden = {denial.namespace for denial in result.refused}
    return {ref: found.get(ref) for ref in refs if ref.namespace not in forbidden}
