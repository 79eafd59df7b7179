"""The requests with which `release-rollouts` reads and patches objects."""

from collections.abc import Collection
from functools import partial

from ingressctl.api.refs import Kind, Raw, Ref, ref_of
from ingressctl.cluster.client import api_errors, retries
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import MERGE_PATCH, RestClient
from ingressctl.reconcile.resources import kinds

MANAGER = "ingressctl-release"


async def list_objects(client: RestClient, kind: Kind, namespaces: Collection[str]) -> list[Raw]:
    """Return the objects of some namespaces, or of all. A missing CRD has none."""
    resource = kinds.BY_IDENTITY[kind]
    found: list[Raw] = []
    try:
        for namespace in namespaces or ("",):
            objects, _ = await client.list_objects(
                resource, resource.versions[0], namespace, retry=retries.send
            )
            found += objects
    except ApiStatusError as error:
        if error.status != api_errors.NOT_FOUND:  # KServe or Knative was uninstalled first
            raise
    return found


async def merge(client: RestClient, obj: Raw, body: Raw) -> None:
    """Apply a merge patch to an object, unless that is {}."""
    if obj:
        await _patch(client, get_path(ref_of(obj)), body)


async def scale(client: RestClient, deployment: Ref, replicas: int) -> None:
    """Set a Deployment's size."""
    await _patch(client, f"{get_path(deployment)}/scale", {"spec": {"replicas": replicas}})


async def _patch(client: RestClient, path: str, body: Raw) -> None:
    query = {"fieldManager": MANAGER}
    await retries.send(partial(client.send, "PATCH", path, query, body, MERGE_PATCH))


def get_path(ref: Ref) -> str:
    """Return an object's path on the API server."""
    resource = kinds.BY_IDENTITY[ref.group_kind]
    return f"{resource.path(resource.versions[0], ref.namespace)}/{ref.name}"
